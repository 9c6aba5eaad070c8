#include "client/gateway/program_question.h"

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

#include "platform/text/lower_case.h"
#include "proto/attestation/url_base64.h"
#include "proto/oidc/strict_json.h"
#include "proto/ssh/armour.h"

namespace quorate::gateway {
namespace {

using nlohmann::json;

constexpr std::array shown_members = {"attestation", "session",     "dpop",   "challenge",
                                      "signature",   "certificate", "method", "url"};

Result<std::string> text(const json& object, const char* member, std::string_view where) {
  const auto found = object.find(member);
  if (found == object.end() || !found->is_string() ||
      found->get_ref<const std::string&>().empty()) {
    return fail(Code::malformed, std::string(where) + "`" + member + "` is missing, or not text");
  }
  return found->get<std::string>();
}

Result<std::string> text_if_there(const json& object, const char* member, std::string_view where) {
  if (!object.contains(member)) return std::string();
  return text(object, member, where);
}

Unexpected<Error> no_object(std::string_view member) {
  return fail(Code::malformed, "`" + std::string(member) + "` is missing, or not an object");
}

// What DPoP binds a proof to: "https://host/path".
Status read_original(const json& shown, std::optional<OriginalRequest>& original) {
  if (!shown.contains("url") && !shown.contains("method")) return Done{};
  QUORATE_TRY(std::string method, text(shown, "method", ""));
  QUORATE_TRY(const std::string url, text(shown, "url", ""));
  QUORATE_TRY(original, OriginalRequest::of(std::move(method), url));
  return Done{};
}

Status read_members(const json& from, Shown& shown, std::optional<OriginalRequest>& original) {
  const auto find = [&](const std::string& member) {
    return text_if_there(from, member.c_str(), "");
  };
  QUORATE_CHECK(read_shown(find, shown));
  return read_original(from, original);
}

// A misspelt member would silently mean that nothing was shown.
Status check_known(const json& object, std::initializer_list<std::string_view> others) {
  for (const auto& [name, value] : object.items()) {
    const bool is_known = std::ranges::find(shown_members, name) != shown_members.end() ||
                          std::ranges::find(others, name) != others.end();
    if (!is_known) return fail(Code::malformed, "there is no member `" + name + "`");
  }
  return Done{};
}

Status read_decision(const json& asked, Question& question) {
  QUORATE_CHECK(check_known(asked, {"resource", "action"}));
  QUORATE_TRY(question.resource, text(asked, "resource", ""));
  QUORATE_TRY(question.action, text(asked, "action", ""));
  return read_members(asked, question.shown, question.original);
}

Result<std::string> read_subject(const json& subject) {
  QUORATE_CHECK(text(subject, "type", "subject: "));
  return text(subject, "id", "subject: ");
}

Result<std::string> read_action(const json& action) { return text(action, "name", "action: "); }

Result<std::string> read_resource(const json& resource) {
  QUORATE_TRY(const std::string type, text(resource, "type", "resource: "));
  // Else two resources would have one name.
  if (type.find('/') != type.npos) return fail(Code::malformed, "resource: `type` has a slash");
  QUORATE_TRY(const std::string id, text(resource, "id", "resource: "));
  return type + "/" + id;
}

Result<Evaluation::Context> read_context(const json& context) {
  Evaluation::Context out;
  const auto shown = context.find("quorate");
  if (shown == context.end()) return out;
  if (!shown->is_object()) return no_object("quorate");
  QUORATE_CHECK(check_known(*shown, {}));
  QUORATE_CHECK(read_members(*shown, out.shown.emplace(), out.original));
  return out;
}

// What `read` makes of this member, which must be an object.
template <typename Value>
std::optional<Result<Value>> member(const json& asked, const char* name,
                                    Result<Value> (*read)(const json&)) {
  const auto found = asked.find(name);
  if (found == asked.end()) return std::nullopt;
  return found->is_object() ? read(*found) : Result<Value>(no_object(name));
}

template <typename Value>
Result<Value> one_of(const std::optional<Result<Value>>& own,
                     const std::optional<Result<Value>>& shared, std::string_view name) {
  if (own) return *own;
  return shared ? *shared : Result<Value>(no_object(name));
}

// Or nothing, or a form, which is what curl calls all that it sends.
bool is_called_json(const http::Request& request) {
  std::string type = in_lower_case(request.header("content-type").value_or("application/json"));
  type.resize(std::min(type.find_first_of("; "), type.size()));
  return type == "application/json" || type == "application/x-www-form-urlencoded";
}

// Not in constant time: an attestation opens nothing without its holder's key.
Result<Bytes> attestation_bytes(std::string_view base64url) {
  Result<Bytes> bytes = attestation::from_url_base64(base64url, attestation::Padding::forbidden);
  if (bytes) return bytes;
  return fail(Code::malformed, "the attestation is not base64url in its one form without padding");
}

}  // namespace

Evaluation read_evaluation(const json& asked) {
  return {member(asked, "subject", read_subject), member(asked, "action", read_action),
          member(asked, "resource", read_resource), member(asked, "context", read_context)};
}

Status ask(const Evaluation& own, const Evaluation& shared, Question& question) {
  QUORATE_TRY(question.subject, one_of(own.subject, shared.subject, "subject"));
  QUORATE_TRY(question.action, one_of(own.action, shared.action, "action"));
  QUORATE_TRY(question.resource, one_of(own.resource, shared.resource, "resource"));
  if (!own.context && !shared.context) return Done{};
  QUORATE_TRY(Evaluation::Context context, one_of(own.context, shared.context, "context"));
  if (!context.shown) return Done{};
  // These may also come in headers.
  if (context.shown->attestation.empty()) context.shown->attestation = question.shown.attestation;
  if (context.shown->signature.empty()) context.shown->signature = question.shown.signature;
  question.shown = *std::move(context.shown);
  question.original = std::move(context.original);
  return Done{};
}

Result<json> read_json(const http::Request& request, Endpoint endpoint) {
  if (request.method != "POST") return fail(Code::malformed, "only POST is accepted here");
  if (endpoint == Endpoint::authzen && !is_called_json(request)) {
    return fail(Code::malformed, "the question is not of the type application/json");
  }
  return jose::parse_object(request.body, "the question");
}

Status read_shown(const FindText& find, Shown& shown) {
  QUORATE_TRY(const std::string base64url, find("attestation"));
  if (!base64url.empty()) {
    QUORATE_TRY(const Bytes envelope, attestation_bytes(base64url));
    shown.attestation = text_of(envelope);
  }
  QUORATE_TRY(shown.session, find("session"));
  QUORATE_TRY(shown.dpop, find("dpop"));
  QUORATE_TRY(shown.challenge, find("challenge"));
  QUORATE_TRY(const std::string base64, find("signature"));
  if (!base64.empty()) {
    QUORATE_TRY(const Bytes blob, ssh::from_base64(base64));
    shown.signature = text_of(blob);
  }
  QUORATE_TRY(shown.certificate, find("certificate"));
  return Done{};
}

Status read_program_question(const http::Request& request, Question& question) {
  QUORATE_TRY(const json asked, read_json(request, question.endpoint));
  return question.endpoint == Endpoint::authzen ? ask(read_evaluation(asked), {}, question)
                                                : read_decision(asked, question);
}

}  // namespace quorate::gateway
