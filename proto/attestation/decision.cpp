#include "proto/attestation/decision.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "platform/text/strings.h"

namespace quorate::attestation {

std::string_view name(Reason reason) {
  switch (reason) {
    case Reason::malformed: return "malformed";
    case Reason::too_large: return "too_large";
    case Reason::bundle_expired: return "bundle_expired";
    case Reason::rule_unmet: return "rule_unmet";
    case Reason::audience: return "audience";
    case Reason::not_yet: return "not_yet";
    case Reason::expired: return "expired";
    case Reason::life: return "life";
    case Reason::bundle_old: return "bundle_old";
    case Reason::revocation_stale: return "revocation_stale";
    case Reason::possession: return "possession";
    case Reason::resource: return "resource";
    case Reason::replay: return "replay";
    case Reason::revoked: return "revoked";
  }
  QUORATE_INVARIANT(false);
}

std::set<std::string> Decision::vouched() const {
  std::set<std::string> out;
  for (const RootReport& root : roots) {
    if (root.vouched) out.insert(root.name);
  }
  return out;
}

std::set<std::string> Decision::missing() const {
  std::set<std::string> out;
  for (const RootReport& root : roots) {
    if (!root.vouched) out.insert(root.name);
  }
  return out;
}

std::string to_json(const Decision& decision) { return LogLine(decision).json(); }

namespace {

constexpr std::size_t usual_members = 24;
constexpr std::size_t usual_line_bytes = 768;

void write_text(std::string& out, std::string_view text) {
  const bool needs_no_escape = std::ranges::all_of(
      text, [](char c) { return c >= 0x20 && c < 0x7f && c != '"' && c != '\\'; });
  if (!needs_no_escape) {
    // A line is written whatever a library or a caller put into a text.
    out += nlohmann::json(text).dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
    return;
  }
  out += '"';
  out += text;
  out += '"';
}

void write_number(std::string& out, std::uint64_t number) { out += std::to_string(number); }

void write_root(std::string& out, const RootReport& root) {
  out += R"({"name":)";
  write_text(out, root.name);
  out += root.vouched ? R"(,"vouched":true)" : R"(,"vouched":false,"why":)";
  if (!root.vouched) write_text(out, root.why);
  out += '}';
}

template <typename Write>
auto list_by(Write write) {
  return [write](std::string& out, const auto& items) {
    out += '[';
    for (const auto& item : items) {
      if (&item != &items.front()) out += ',';
      write(out, item);
    }
    out += ']';
  };
}

}  // namespace

template <typename Value, typename Write>
void LogLine::add(std::string_view name, const Value& value, Write write) {
  const std::size_t at = values_.size();
  write(values_, value);
  members_.push_back({name, at, values_.size() - at});
}

LogLine::LogLine(const Decision& decision) {
  members_.reserve(usual_members);
  values_.reserve(usual_line_bytes);
  add("answer", decision.is_allowed() ? "allow" : "deny");
  if (!decision.is_allowed()) {
    add("reason", name(decision.reason));
    add("why", decision.why);
  }
  add("roots", decision.roots, list_by(write_root));
  if (decision.document) add("document", to_hex(*decision.document));
  if (const auto& access = decision.access) {
    add("sub", access->sub_id);
    add("aud", access->aud, list_by(write_text));
    add("res", joined(access->res));
    add("act", joined(access->act));
    add("jti", access->jti);
    add("exp", access->exp);
    add("req", decision.req);
  }
  if (!decision.not_checked.empty()) {
    add("not_checked", decision.not_checked, list_by(write_text));
  }
}

void LogLine::add(std::string_view name, std::string_view text) { add(name, text, write_text); }

void LogLine::add(std::string_view name, std::uint64_t number) { add(name, number, write_number); }

std::string LogLine::json() && {
  std::ranges::sort(members_, {}, &Member::name);
  std::string out = "{";
  out.reserve(usual_line_bytes);
  for (const auto& [name, at, size] : members_) {
    out.append(out.size() > 1 ? ",\"" : "\"").append(name).append("\":").append(values_, at, size);
  }
  out += '}';
  return out;
}

}  // namespace quorate::attestation
