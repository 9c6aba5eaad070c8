#include "client/gateway/authzen.h"

#include <algorithm>
#include <array>
#include <utility>

#include <nlohmann/json.hpp>

#include "client/gateway/answer.h"

namespace quorate::gateway {
namespace {

using nlohmann::json;

Result<Evaluation> read_entry(const json& entry) {
  if (!entry.is_object())
    return fail(Code::malformed, "an evaluation in the AuthZEN request is not a JSON object");
  return read_evaluation(entry);
}

std::string denied(std::string_view reason) {
  return json{{"decision", false}, {"context", {{"reason", reason}}}}.dump();
}

}  // namespace

std::optional<std::string> request_id(const http::Request& request) {
  if (!request.path.starts_with("/access/") && request.path != metadata_path) return std::nullopt;
  const auto id = request.header("x-request-id");
  const bool is_text =
      id && std::all_of(id->begin(), id->end(), [](char c) { return c >= 0x20 && c < 0x7f; });
  return is_text ? std::optional(std::string(*id)) : std::nullopt;
}

http::Answer metadata(const http::Request& request, const Config& config) {
  const auto parsed_question = read_question(request, Endpoint::page, config);
  if (!parsed_question) return answer_of(parsed_question.error(), Endpoint::page);
  if (request.method != "GET" && request.method != "HEAD") {
    return {405, "", "", {{"Allow", "GET, HEAD"}}};
  }
  const bool is_tls = request.header("x-forwarded-proto") == "https";
  const std::string base = (is_tls ? "https://" : "http://") + parsed_question->original->host;
  const json body = {{"policy_decision_point", base},
                     {"access_evaluation_endpoint", base + "/access/v1/evaluation"},
                     {"access_evaluations_endpoint", base + std::string(evaluations_path)}};
  return {200, "application/json", body.dump() + "\n", {{"Cache-Control", "no-store"}}};
}

Result<Evaluations> Evaluations::read(const http::Request& request, const Config& config) {
  Evaluations evaluations;
  QUORATE_TRY(evaluations.caller_, read_caller(request, Endpoint::authzen, config));
  QUORATE_TRY(const json body, read_json(request, Endpoint::authzen));
  const auto entries = body.find("evaluations");
  if (entries == body.end()) return evaluations;
  if (!entries->is_array())
    return fail(Code::malformed, "`evaluations` in the AuthZEN request is not an array");
  if (entries->size() > limit) {
    return fail(Code::too_large, "the AuthZEN request has more than " + std::to_string(limit) +
                                     " `evaluations`; split it into several requests");
  }
  if (const auto options = body.find("options"); options != body.end()) {
    constexpr std::array names = {"execute_all", "deny_on_first_deny", "permit_on_first_permit"};
    if (!options->is_object())
      return fail(Code::malformed, "`options` in the AuthZEN request is not an object");
    const json semantic = options->value("evaluations_semantic", json(names[0]));
    const auto found = std::find(names.begin(), names.end(), semantic);
    if (found == names.end()) {
      return fail(Code::malformed,
                  "`evaluations_semantic` must be execute_all, deny_on_first_deny or "
                  "permit_on_first_permit");
    }
    evaluations.semantic_ = static_cast<Semantic>(found - names.begin());
  }
  evaluations.shared_ = read_evaluation(body);
  for (const json& entry : *entries) evaluations.entries_.push_back(read_entry(entry));
  return evaluations;
}

std::optional<Result<Question>> Evaluations::next() {
  if (next_ == entries_.size()) return std::nullopt;
  const Result<Evaluation>& own = entries_[next_++];
  if (!own) return Result<Question>(Unexpected(own.error()));
  Question question = caller_;
  if (const Status status = call(*own, shared_, question); !status) {
    return Result<Question>(Unexpected(status.error()));
  }
  return Result<Question>(std::move(question));
}

void Evaluations::add(std::string answer, bool is_allowed) {
  answers_ += (answers_.empty() ? "" : ",") + std::move(answer);
  const bool is_last = (semantic_ == Semantic::deny_on_first_deny && !is_allowed) ||
                       (semantic_ == Semantic::permit_on_first_permit && is_allowed);
  if (is_last) next_ = entries_.size();
}

void Evaluations::add(const Verdict& verdict) {
  if (verdict.kind == Verdict::Kind::unavailable) return add(denied("unavailable"), false);
  std::string body = answer_of(Question{Endpoint::authzen}, verdict, "").body;
  body.pop_back();  // the line feed
  add(std::move(body), verdict.kind == Verdict::Kind::allowed);
}

void Evaluations::add(const Error& error) { add(denied(name(error.code)), false); }

http::Answer Evaluations::answer() const {
  return {200,
          "application/json",
          "{\"evaluations\":[" + answers_ + "]}\n",
          {{"Cache-Control", "no-store"}}};
}

}  // namespace quorate::gateway
