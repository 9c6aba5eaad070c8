#include "client/gateway/answer.h"

#include <nlohmann/json.hpp>

#include "client/gateway/login/pages.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::gateway {
namespace {

using http::Answer;
using nlohmann::json;

constexpr const char* json_type = "application/json";
constexpr const char* text_type = "text/plain; charset=utf-8";

// Names may hold anything that JSON can, and a header only printable ASCII.
std::string as_header(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool is_plain = is_printable(c) && c != ' ' && c != '%';
    if (is_plain) {
      out += c;
    } else {
      out += http::percent_encode({&c, 1});
    }
  }
  return out;
}

Answer unavailable() { return {503, text_type, "unavailable\n", {{"Retry-After", "1"}}}; }

Answer admission(const Question& question, const Verdict& verdict) {
  std::string email;
  std::vector<std::string> groups;
  if (verdict.record && verdict.record->decision.access) {
    const statement::AccessPayload& access = *verdict.record->decision.access;
    email = as_header(access.sub_email.value_or(""));
    for (const std::string& group : access.sub_groups)
      replace_all(groups.emplace_back(as_header(group)), ",", "%2C");
  }
  return {200,
          text_type,
          question.endpoint == Endpoint::ssh_principals ? verdict.text + "\n" : "",
          {{"Quorate-Subject", as_header(verdict.subject)},
           {"Quorate-Email", std::move(email)},
           {"Quorate-Groups", joined(groups, ",")}}};
}

// To a person or a proxy.
Answer formatted(const Question& question, const Verdict& verdict, const std::string& login) {
  const bool may_log_in = !login.empty() && question.wants_page;
  switch (verdict.wants_login && may_log_in ? Verdict::Kind::unshown : verdict.kind) {
    case Verdict::Kind::allowed: return admission(question, verdict);
    case Verdict::Kind::refused:
      return refusal_of(std::string(attestation::name(verdict.reason)), question.wants_page);
    case Verdict::Kind::unshown: {
      if (may_log_in && !is_auth_request(question.endpoint)) {
        return {303, "", "", {{"Location", login}, {"Cache-Control", "no-store"}}};
      }
      Answer answer = {
          401,
          text_type,
          "no attestation\n",
          {{"WWW-Authenticate", question.takes_basic ? "Basic realm=\"quorate\"" : "Quorate"}}};
      if (may_log_in) answer.headers.emplace_back("Quorate-Login", login);  // for its error_page
      return answer;
    }
    case Verdict::Kind::given:
      return {200, text_type, verdict.text + "\n", {{"Cache-Control", "no-store"}}};
    case Verdict::Kind::unavailable: break;
  }
  return unavailable();
}

}  // namespace

Answer answer_of(const Question& question, const Verdict& verdict, const std::string& login) {
  const bool is_json =
      question.endpoint == Endpoint::authzen || question.endpoint == Endpoint::decision;
  if (!is_json) return formatted(question, verdict, login);
  if (verdict.kind == Verdict::Kind::unavailable) return unavailable();
  const bool is_allowed = verdict.kind == Verdict::Kind::allowed;
  const std::string reason = verdict.kind == Verdict::Kind::unshown
                                 ? "unshown"
                                 : std::string(attestation::name(verdict.reason));
  json body;
  if (question.endpoint == Endpoint::authzen) {
    body = {{"decision", is_allowed}};
    if (!is_allowed) body["context"] = {{"reason", reason}};
  } else if (is_allowed) {
    body = {{"allow", true}, {"subject", verdict.subject}, {"expires", verdict.expires_s}};
  } else {
    body = {{"allow", false}, {"reason", reason}};
  }
  return {200, json_type, body.dump() + "\n", {{"Cache-Control", "no-store"}}};
}

Answer refusal_of(const std::string& code, bool wants_page) {
  Answer answer = wants_page ? login::Pages::refused(code) : Answer{403, text_type, code + "\n"};
  answer.headers.emplace_back("Quorate-Reason", code);
  return answer;
}

Answer answer_of(const Error& error, Endpoint endpoint) {
  const bool is_of_a_program = endpoint == Endpoint::authzen || endpoint == Endpoint::decision;
  const bool is_requester_allowed = error.code != Code::requester_not_allowed;
  const unsigned status = is_of_a_program && is_requester_allowed ? 400 : 403;
  const std::string code(name(error.code));
  return {status, text_type, code + "\n", {{"Quorate-Reason", code}}};
}

}  // namespace quorate::gateway
