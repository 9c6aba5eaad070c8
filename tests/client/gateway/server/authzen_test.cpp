// What a policy decision point MUST do by the OpenID Authorization API 1.0, a line for each, with
// the specification's section. Where it leaves a status open, its certification scenario has it.

#include <gmock/gmock.h>

#include <future>

#include "client/gateway/server/gateway.h"
#include "tests/client/gateway/site.h"

namespace quorate::gateway {
namespace {

using nlohmann::json;
using ::testing::Contains;
using ::testing::Not;
using ::testing::Pair;

class AuthZen : public Site {
 protected:
  void SetUp() override {
    person_.statement["res"] = "record/record-1";
    person_.statement["act"] = "read";
    Site::SetUp();
    gateway_ = std::make_unique<Gateway>(io_, *config_, *validator_, *memory_, [] { return now; });
    gateway_->learn(trust_state_);
  }
  void TearDown() override { gateway_.reset(); }

  http::Answer tell(const http::Request& request) {
    auto answered = std::make_shared<std::promise<http::Answer>>();
    std::future<http::Answer> answer = answered->get_future();
    gateway_->answer(request, [answered](const http::Answer& said) { answered->set_value(said); });
    return answer.get();
  }
  http::Answer call(const std::string& path, const std::string& body) {
    http::Request request = post(path, body);
    request.headers["content-type"] = "application/json";
    request.headers["x-request-id"] = "bfe9eb29";
    http::Answer answer = tell(request);
    EXPECT_THAT(answer.headers, Contains(Pair("X-Request-ID", "bfe9eb29"))) << body;  // 10.1.4
    return answer;
  }

  // What she shows. A new one each time: it is good for one question.
  json proof() {
    const std::string number = std::to_string(++proofs_);
    person_.statement["jti"] = std::string(32 - number.size(), '0') + number;
    const std::string attestation = base64url(attestation::write(person_.envelope()));
    return {{"quorate", {{"attestation", attestation}, {"certificate", certificate}}}};
  }
  // May alice read record-1? She may.
  json question() {
    return {{"subject", alice}, {"action", reading}, {"resource", record}, {"context", proof()}};
  }
  json about(const json& resource) { return {{"resource", resource}, {"context", proof()}}; }
  static json with(json object, const std::string& pointer, json value) {
    object[json::json_pointer(pointer)] = std::move(value);
    return object;
  }
  static json without(json object, const std::string& pointer) {
    const json::json_pointer at(pointer);
    object[at.parent_pointer()].erase(at.back());
    return object;
  }

  const json alice = {{"type", "user"}, {"id", "alice"}};
  const json reading = {{"name", "read"}};
  const json record = {{"type", "record"}, {"id", "record-1"}};
  boost::asio::io_context io_;
  std::unique_ptr<Gateway> gateway_;

 private:
  int proofs_ = 0;
};

TEST_F(AuthZen, AnswersOneQuestion) {
  const struct {
    const char* section;
    std::string body;
    unsigned status;
    json decision;
  } all[] = {
      {"5.5 true: may go forward", question().dump(), 200, true},
      {"5.5 false: must not", with(question(), "/action/name", "write").dump(), 200, false},
      {"5.5 false: nothing is shown", without(question(), "/context").dump(), 200, false},
      {"5.1.1 properties", with(question(), "/subject/properties", {{"role", "x"}}).dump(), 200,
       true},
      {"10.1.1 unknown fields are ignored", with(question(), "/future", {{"a", 1}}).dump(), 200,
       true},
      {"10.1.1 subject is required", without(question(), "/subject").dump(), 400, {}},
      {"10.1.1 action is required", without(question(), "/action").dump(), 400, {}},
      {"10.1.1 resource is required", without(question(), "/resource").dump(), 400, {}},
      {"5.1 subject.type", without(question(), "/subject/type").dump(), 400, {}},
      {"5.1 subject.id", without(question(), "/subject/id").dump(), 400, {}},
      {"5.2 resource.type", without(question(), "/resource/type").dump(), 400, {}},
      {"5.2 resource.id", without(question(), "/resource/id").dump(), 400, {}},
      {"5.3 action.name", without(question(), "/action/name").dump(), 400, {}},
      {"5.1 subject is an object", with(question(), "/subject", "alice").dump(), 400, {}},
      {"5.3 action.name is a string", with(question(), "/action/name", 123).dump(), 400, {}},
      {"10.1.1 the body is a JSON object", "[]", 400, {}},
      {"10.1.2 not JSON", "{\"subject\":", 400, {}},
      {"10.1.2 no body", "", 400, {}},
  };
  for (const char* path : {"/access/v1/evaluation", "/access/v1/evaluations"}) {
    for (const auto& one : all) {
      // On the second path the same, with a proof that is new (7.1).
      json body = json::parse(one.body, nullptr, false);
      if (body.is_object() && body.contains("context")) body["context"] = proof();
      const http::Answer answer = call(path, body.is_discarded() ? one.body : body.dump());
      EXPECT_EQ(answer.status, one.status) << path << " " << one.section;
      if (one.status != 200) continue;
      EXPECT_EQ(answer.type, "application/json");
      EXPECT_EQ(json::parse(answer.body)["decision"], one.decision) << path << " " << one.section;
    }
  }
}

// 10.1: requests MUST say that they are JSON.
TEST_F(AuthZen, TakesJsonUnderItsOwnName) {
  for (const auto& [type, status] : {std::pair{"application/json", 200U},
                                     {"Application/JSON; charset=utf-8", 200U},
                                     {"text/plain", 400U},
                                     {"application/jsonp", 400U}}) {
    http::Request request = post("/access/v1/evaluation", question().dump());
    request.headers["content-type"] = type;
    EXPECT_EQ(tell(request).status, status) << type;
  }
}

// 10.1.4: none was given, so none is made up.
TEST_F(AuthZen, NeedsNoNameForARequest) {
  const http::Answer answer = tell(post("/access/v1/evaluation", question().dump()));
  EXPECT_EQ(answer.status, 200U);
  EXPECT_THAT(answer.headers, Not(Contains(Pair("X-Request-ID", ::testing::_))));
}

TEST_F(AuthZen, AnswersManyInTheirOrder) {
  const json other = with(record, "/id", "record-2");
  const auto decisions = [&](const json& body) {
    const http::Answer answer = call("/access/v1/evaluations", body.dump());
    EXPECT_EQ(answer.status, 200U) << answer.body;
    std::vector<bool> out;
    const json said = json::parse(answer.body);
    for (const json& one : said["evaluations"]) {
      out.push_back(one["decision"].get<bool>());
    }
    return out;
  };
  const auto asked = [&](const std::vector<json>& entries, const char* semantic) {
    json body = {{"subject", alice}, {"action", reading}, {"evaluations", entries}};
    if (semantic != nullptr) body["options"] = {{"evaluations_semantic", semantic}};
    return body;
  };
  using Decisions = std::vector<bool>;
  // 7.1.1: the request's own values are the defaults, and an entry's replace them whole.
  EXPECT_EQ(
      decisions(asked({about(other), about(record), {{"action", {{"name", "write"}}}}}, nullptr)),
      (Decisions{false, true, false}));
  EXPECT_EQ(
      decisions(with(asked({about(record)}, nullptr), "/evaluations/0/action", json::object())),
      (Decisions{false}));
  // 7.2.1: what is wrong with one is that one's answer.
  EXPECT_EQ(decisions(asked({json::object(), "record-1", about(record)}, nullptr)),
            (Decisions{false, false, true}));
  // 7.1.2.1
  const std::vector<json> mixed = {about(record), about(other), about(record)};
  EXPECT_EQ(decisions(asked(mixed, "deny_on_first_deny")), (Decisions{true, false}));
  // The third was not judged, and so its attestation is not used up.
  EXPECT_EQ(decisions(asked({mixed[2]}, "execute_all")), (Decisions{true}));
  EXPECT_EQ(
      decisions(asked({about(other), about(record), about(record)}, "permit_on_first_permit")),
      (Decisions{false, true}));
  // As if they were asked one after another: one attestation lets in once.
  const json same = about(record);
  EXPECT_EQ(decisions(asked({same, same}, nullptr)), (Decisions{true, false}));
  // 7.1: an empty array is no array.
  json single = question();
  single["evaluations"] = json::array();
  EXPECT_EQ(json::parse(call("/access/v1/evaluations", single.dump()).body),
            (json{{"decision", true}}));
}

TEST_F(AuthZen, RefusesWholeWhatIsWrongAsAWhole) {
  for (const json& body :
       {json{{"evaluations", json::object()}},
        json{{"evaluations", json::array({json::object()})}, {"options", "execute_all"}},
        json{{"evaluations", json::array({json::object()})},
             {"options", {{"evaluations_semantic", "any"}}}},
        json{{"evaluations", std::vector<json>(Evaluations::limit + 1, json::object())}}}) {
    EXPECT_EQ(call("/access/v1/evaluations", body.dump()).status, 400U);
  }
  http::Request stranger = post("/access/v1/evaluations", "{}");
  stranger.peer = "192.0.2.1";
  EXPECT_EQ(tell(stranger).status, 403U);
}

// 9.2.2 and 9.2.3
TEST_F(AuthZen, SaysWhereToAskWhat) {
  http::Request request;
  request.method = "GET";
  request.path = request.target = "/.well-known/authzen-configuration";
  request.peer = "127.0.0.1";
  request.headers = {{"host", "pdp.example:8443"}, {"x-forwarded-proto", "https"}};
  const http::Answer answer = tell(request);
  EXPECT_EQ(answer.status, 200U);
  EXPECT_EQ(answer.type, "application/json");
  EXPECT_EQ(
      json::parse(answer.body),
      (json{{"policy_decision_point", "https://pdp.example:8443"},
            {"access_evaluation_endpoint", "https://pdp.example:8443/access/v1/evaluation"},
            {"access_evaluations_endpoint", "https://pdp.example:8443/access/v1/evaluations"}}));
  request.method = "HEAD";
  EXPECT_EQ(tell(request).status, 200U);
  request.method = "POST";
  EXPECT_EQ(tell(request).status, 405U);
  request.method = "GET";
  request.peer = "192.0.2.1";
  EXPECT_EQ(tell(request).status, 403U);
}

}  // namespace
}  // namespace quorate::gateway
