// One attestation, asked about in every shape that proxies and programs have for it.

#include <gmock/gmock.h>

#include "tests/client/gateway/site.h"

namespace quorate::gateway {
namespace {

using nlohmann::json;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Pair;

class Endpoints : public Site {
 protected:
  http::Request forward() {
    http::Request request = nginx_with_attestation();
    request.path = request.target = "/v1/forward";
    request.headers.erase("x-original-method");
    request.headers.erase("x-original-uri");
    request.headers["x-forwarded-method"] = "GET";
    request.headers["x-forwarded-uri"] = "/reports?page=2";
    return request;
  }
  // https://www.envoyproxy.io/docs: with path_prefix /v1/envoy, and the headers that are allowed.
  http::Request envoy() {
    http::Request request;
    request.method = "GET";
    request.path = "/v1/envoy/reports";
    request.target = "/v1/envoy/reports?page=2";
    request.peer = "127.0.0.1";
    request.headers = {{"host", "wiki.example"},
                       {"content-length", "0"},
                       {"x-client-cert", certificate},
                       {"quorate-attestation", base64url(envelope())}};
    return request;
  }
  // As its template nginx.tmpl makes it of `auth-url`; what the client sends comes along.
  http::Request ingress_nginx() {
    http::Request request = nginx_with_attestation();
    request.path = request.target = "/v1/ingress-nginx/wiki.example";
    request.headers = {{"host", "quorate-gateway"},
                       {"x-original-url", "https://wiki.example/reports?page=2"},
                       {"x-original-method", "GET"},
                       {"x-sent-from", "nginx-ingress-controller"},
                       {"x-real-ip", "192.0.2.7"},
                       {"x-forwarded-for", "192.0.2.7"},
                       {"x-auth-request-redirect", "/reports?page=2"},
                       {"x-forwarded-host", "the.client.says"},
                       {"x-original-uri", "/what/the/client/says"},
                       {"x-client-cert", certificate},
                       {"quorate-attestation", request.headers["quorate-attestation"]}};
    return request;
  }
  json decision() {
    return {{"resource", "https://wiki.example/reports"},
            {"action", "read"},
            {"attestation", base64url(envelope())},
            {"certificate", certificate}};
  }
  json evaluation() {
    json shown = decision();
    shown.erase("resource");
    shown.erase("action");
    return {{"subject", {{"type", "user"}, {"id", "alice"}}},
            {"action", {{"name", "read"}}},
            {"resource", {{"type", "https:"}, {"id", "/wiki.example/reports"}}},
            {"context", {{"quorate", shown}, {"time", "now"}}}};
  }
  json told(const std::string& path, const json& question) {
    const http::Answer answer = call(post(path, question.dump()));
    EXPECT_EQ(answer.type, "application/json") << answer.status << answer.body;
    return json::parse(answer.body, nullptr, false);
  }
};

TEST_F(Endpoints, OpenForWhomTwoRootsVouch) {
  const http::Answer answer = call(nginx_with_attestation());
  EXPECT_EQ(answer.status, 200U) << last_.record->decision.why;
  EXPECT_THAT(answer.headers, Contains(Pair("Quorate-Subject", "alice")));
  EXPECT_EQ(reason(call(forward())), "allowed");
  EXPECT_EQ(reason(call(envoy())), "allowed");
  EXPECT_EQ(reason(call(ingress_nginx())), "allowed") << last_.record->decision.why;
  EXPECT_EQ(told("/v1/decision", decision()),
            (json{{"allow", true}, {"subject", "alice"}, {"expires", person_.statement["exp"]}}));
  EXPECT_EQ(told("/access/v1/evaluation", evaluation()), (json{{"decision", true}}));
}

TEST_F(Endpoints, TellTheReasonAndNothingMore) {
  person_.signers = {"eu"};
  for (const http::Request& request : {nginx_with_attestation(), forward(), envoy()}) {
    const http::Answer answer = call(request);
    EXPECT_EQ(answer.status, 403U);
    EXPECT_EQ(answer.body, "rule_unmet\n");
    EXPECT_THAT(answer.headers, ::testing::ElementsAre(Pair("Quorate-Reason", "rule_unmet")));
  }
  EXPECT_EQ(told("/v1/decision", decision()), (json{{"allow", false}, {"reason", "rule_unmet"}}));
  EXPECT_EQ(told("/access/v1/evaluation", evaluation()),
            (json{{"decision", false}, {"context", {{"reason", "rule_unmet"}}}}));
  // The log has the rest.
  const json record = json::parse(to_json(*last_.record));
  EXPECT_EQ(record["door"], "authzen");
  EXPECT_EQ(record["peer"], "127.0.0.1");
  EXPECT_THAT(record["why"], HasSubstr("vouched for by eu"));
}

TEST_F(Endpoints, LogAnyTextAsOneLineOfAsciiJson) {
  call(nginx_with_attestation());
  Record record = *last_.record;
  record.path = "/\"a\\b\"\n\x7f\xc3\xa4\xff";
  const std::string line = to_json(record);
  const json read = json::parse(line);
  EXPECT_EQ(read["path"], "/\"a\\b\"\n\x7f\xc3\xa4\xef\xbf\xbd");
  EXPECT_EQ(read["answer"], "allow");
  EXPECT_EQ(read["exp"], record.decision.access->exp);
  EXPECT_EQ(read["aud"], record.decision.access->aud);
  EXPECT_EQ(read["roots"].size(), record.decision.roots.size());
  EXPECT_EQ(line, read.dump(-1, ' ', true));
}

TEST_F(Endpoints, TakeAnAttestationInBase64UrlAlone) {
  for (const char* text : {"e30=", "e3+9", "e3/9", "e31", "e", "e3 0", "e30\xc3"}) {
    http::Request request = nginx_with_attestation();
    request.headers["quorate-attestation"] = text;
    last_ = {};
    EXPECT_EQ(call(request).body, "malformed\n") << text;
    EXPECT_FALSE(last_.record) << text;  // it was not even judged
  }
}

TEST_F(Endpoints, AskForAnAttestationWhereNoneIsShown) {
  EXPECT_EQ(call(nginx()).status, 401U);
  EXPECT_EQ(told("/v1/decision", {{"resource", "r"}, {"action", "a"}}),
            (json{{"allow", false}, {"reason", "unshown"}}));
}

TEST_F(Endpoints, OpenOnceForOneAttestation) {
  const http::Request request = nginx_with_attestation();
  EXPECT_EQ(reason(call(request)), "allowed");
  EXPECT_EQ(reason(call(request)), "replay");
  open();  // another process, on the same memory
  EXPECT_EQ(reason(call(request)), "replay");
}

TEST_F(Endpoints, StayShutForWhatNoRouteNames) {
  http::Request request = nginx_with_attestation();
  request.headers["x-original-uri"] = "/reports/2";
  EXPECT_EQ(reason(call(request)), "resource");
  request.headers["x-original-uri"] = "/reports";
  request.headers["x-original-method"] = "POST";  // which is for writing
  EXPECT_EQ(reason(call(request)), "resource");
  request.headers["x-original-method"] = "GET";
  request.headers["x-forwarded-host"] = "wiki.example.";
  EXPECT_EQ(reason(call(request)), "resource");
  request.headers["x-forwarded-host"] = "WIKI.example";
  EXPECT_EQ(reason(call(request)), "allowed");
}

TEST_F(Endpoints, TakeAnEscapedSlashUnlessTheRouteRefusesIt) {
  const std::string reports =
      "[[route]]\nhost = \"wiki.example\"\npath = \"/reports/*\"\n"
      "resource = \"https://wiki.example/reports\"\naction = \"read\"\n";
  toml_ += reports;
  open();
  const auto asked = [&] {
    http::Request request = nginx_with_attestation();
    request.headers["x-original-uri"] = "/reports/2026%2F12";
    return reason(call(request));
  };
  EXPECT_EQ(asked(), "allowed");
  toml_ += "escaped_slashes = false\n";
  open();
  EXPECT_EQ(asked(), "malformed");
  EXPECT_EQ(last_.record->path, "/reports/2026%2F12");
}

// Mallory may read everything but the reports, and the program behind does not tell case apart.
TEST_F(Endpoints, StayShutForWhatNearlyFitsAStricterRoute) {
  toml_ +=
      "[[route]]\nhost = \"wiki.example\"\npath = \"/*\"\nresource = \"wiki\"\naction = \"read\"\n";
  open();
  person_.statement["res"] = "wiki";
  http::Request request = nginx_with_attestation();
  for (const char* uri : {"/REPORTS", "/reports/", "/Reports?page=2"}) {
    request.headers["x-original-uri"] = uri;
    EXPECT_EQ(reason(call(request)), "resource") << uri;
    EXPECT_THAT(last_.record->decision.why, HasSubstr("the route wiki.example/reports "));
  }
  request.headers["x-original-uri"] = "/reports/2";
  EXPECT_EQ(reason(call(request)), "allowed") << last_.record->decision.why;
}

TEST_F(Endpoints, AreNotForStrangers) {
  http::Request request = nginx_with_attestation();
  request.peer = "192.0.2.1";
  EXPECT_EQ(call(request).status, 403U);
  EXPECT_EQ(reason(call(request)), "requester_not_allowed");
}

// A client that gets a header of its own past the proxy must not choose what is judged.
TEST_F(Endpoints, RefuseWhatIsThereTwiceOrMissing) {
  for (const char* name : {"x-original-uri", "x-original-method", "x-forwarded-host",
                           "quorate-attestation", "x-client-cert"}) {
    http::Request request = nginx_with_attestation();
    request.headers.erase(name);
    request.repeated = {name};
    EXPECT_EQ(reason(call(request)), "malformed") << name;
  }
  for (const char* name : {"x-original-uri", "x-original-method", "x-forwarded-host"}) {
    http::Request request = nginx_with_attestation();
    request.headers.erase(name);
    EXPECT_EQ(reason(call(request)), "malformed") << name;
  }
  http::Request request = nginx_with_attestation();
  request.headers["x-original-uri"] = "/public/../reports";
  EXPECT_EQ(reason(call(request)), "malformed");
}

TEST_F(Endpoints, RefuseJsonThatTheyDoNotUnderstand) {
  json misspelt = decision();
  misspelt["atestation"] = misspelt["attestation"];
  misspelt.erase("attestation");
  for (const std::string& body :
       {misspelt.dump(), std::string("[]"), std::string(""), std::string("{\"action\":\"a\"}"),
        std::string(R"({"resource":"a","resource":"b","action":"a"})"),
        std::string(100'000, '[')}) {
    EXPECT_EQ(call(post("/v1/decision", body)).status, 400U) << body.substr(0, 100);
  }
}

TEST_F(Endpoints, RefuseAProgramThatTakesThePersonForSomebodyElse) {
  json question = evaluation();
  question["subject"]["id"] = "bob";
  EXPECT_EQ(told("/access/v1/evaluation", question)["decision"], false);
}

TEST_F(Endpoints, HaveOneNameForEachResourceOfAProgram) {
  json question = evaluation();
  question["resource"] = {{"type", "https:/"}, {"id", "wiki.example/reports"}};
  EXPECT_EQ(call(post("/access/v1/evaluation", question.dump())).status, 400U);
}

TEST_F(Endpoints, EscapeNamesThatNoHeaderCanHold) {
  person_.statement["sub"]["id"] = "J\xc3\xbcrg 100%\r\nEvil: 1";
  EXPECT_THAT(call(nginx_with_attestation()).headers,
              Contains(Pair("Quorate-Subject", "J%C3%BCrg%20100%25%0D%0AEvil:%201")));
}

// nginx chooses the site by the request's first line, and tells us of the header `Host`.
TEST_F(Endpoints, LetNobodyChooseByWhichSiteOfAnIngressHeIsJudged) {
  for (const char* site : {"secret.example", "wiki.example.", "wiki", ""}) {
    http::Request request = ingress_nginx();
    request.path = request.target = std::string("/v1/ingress-nginx/") + site;
    EXPECT_EQ(reason(call(request)), "malformed") << site;
  }
  http::Request request = ingress_nginx();
  request.path = request.target = "/v1/ingress-nginx";
  EXPECT_EQ(reason(call(request)), "malformed");
  request = ingress_nginx();
  request.headers["x-original-url"] = "https://Wiki.example:443/reports";
  EXPECT_EQ(reason(call(request)), "allowed") << last_.record->decision.why;
}

// What takes no 303 from us finds the URL beside the 401.
TEST_F(Endpoints, TellNginxWhereBrowsersLogIn) {
  const Verdict verdict{Verdict::Kind::unshown};
  const auto told_to = [&](const std::string& accept, const std::string& mode,
                           const std::string& method) {
    http::Request request = nginx();
    request.headers["accept"] = accept;
    request.headers["x-original-method"] = method;
    if (!mode.empty()) request.headers["sec-fetch-mode"] = mode;
    const auto question = read_question(request, Endpoint::nginx, *config_);
    const http::Answer answer = answer_of(*question, verdict, "https://wiki.example/quorate/login");
    EXPECT_EQ(answer.status, 401U);
    return answer.headers;
  };
  const auto login = Contains(Pair("Quorate-Login", "https://wiki.example/quorate/login"));
  EXPECT_THAT(told_to("text/html,*/*", "navigate", "GET"), login);
  EXPECT_THAT(told_to("text/html,*/*", "", "GET"), login);
  EXPECT_THAT(told_to("text/html,*/*", "navigate", "POST"), login);  // a form
  EXPECT_THAT(told_to("text/html,*/*", "", "POST"), ::testing::Not(login));
  EXPECT_THAT(told_to("text/html,*/*", "cors", "GET"), ::testing::Not(login));
  EXPECT_THAT(told_to("*/*", "", "GET"), ::testing::Not(login));
}

TEST_F(Endpoints, SendBrowsersToTheLoginWhereTheProxyHandsThatOn) {
  http::Request request = forward();
  request.headers.erase("quorate-attestation");
  request.headers["accept"] = "text/html,*/*";
  const auto question = read_question(request, Endpoint::forward, *config_);
  ASSERT_TRUE(question);
  const Verdict verdict{Verdict::Kind::unshown};
  const http::Answer answer = answer_of(*question, verdict, "/quorate/login?to=/reports");
  EXPECT_EQ(answer.status, 303U);
  EXPECT_THAT(answer.headers, Contains(Pair("Location", "/quorate/login?to=/reports")));
  EXPECT_EQ(answer_of(*question, verdict, "").status, 401U);
}

TEST_F(Endpoints, TakeNoStatementOfMoreThanAnHourFromACaller) {
  last_all_day();
  EXPECT_EQ(reason(call(nginx_with_attestation())), "life");
  EXPECT_EQ(reason(call(post("/quorate/attestation", envelope()))), "life");
  const nlohmann::json asked = {{"resource", "https://wiki.example/reports"},
                                {"action", "read"},
                                {"attestation", base64url(envelope())},
                                {"certificate", certificate}};
  EXPECT_THAT(call(post("/v1/decision", asked.dump())).body, HasSubstr(R"("reason":"life")"));
}

}  // namespace
}  // namespace quorate::gateway
