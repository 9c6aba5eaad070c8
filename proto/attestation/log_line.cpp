#include "proto/attestation/log_line.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"

namespace quorate::attestation {
namespace {

constexpr std::size_t usual_members = 24;
constexpr std::size_t usual_line_bytes = 768;

std::string json_string(std::string_view text) {
  const bool needs_no_escape = std::ranges::all_of(
      text, [](char c) { return c >= 0x20 && c < 0x7f && c != '"' && c != '\\'; });
  if (!needs_no_escape) {
    // A line is written whatever a library or a caller put into a text.
    return nlohmann::json(text).dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
  }
  std::string out;
  out.reserve(text.size() + 2);
  out.append(1, '"').append(text).append(1, '"');
  return out;
}

std::string json_root(const RootReport& root) {
  std::string out = R"({"name":)" + json_string(root.name);
  if (root.vouched) return out += R"(,"vouched":true})";
  return out += R"(,"vouched":false,"why":)" + json_string(root.why) + "}";
}

template <typename Items, typename Write>
std::string json_array(const Items& items, Write write) {
  std::string out = "[";
  for (const auto& item : items) {
    if (out.size() > 1) out += ',';
    out += write(item);
  }
  out += ']';
  return out;
}

}  // namespace

LogLine::LogLine(const Decision& decision) {
  members_.reserve(usual_members);
  add("answer", decision.is_allowed() ? "allow" : "deny");
  if (!decision.is_allowed()) {
    add("reason", name(decision.reason));
    add("why", decision.why);
  }
  members_.emplace_back("roots", json_array(decision.roots, json_root));
  if (decision.document) add("document", to_hex(*decision.document));
  if (const auto& access = decision.access) {
    add("sub", access->sub_id);
    members_.emplace_back("aud", json_array(access->aud, json_string));
    add("res", access->res);
    add("act", access->act);
    add("jti", access->jti);
    add("exp", access->exp);
    add("req", decision.req);
  }
  if (!decision.not_checked.empty()) {
    members_.emplace_back("not_checked", json_array(decision.not_checked, json_string));
  }
}

void LogLine::add(std::string_view name, std::string_view text) {
  members_.emplace_back(name, json_string(text));
}

void LogLine::add(std::string_view name, std::uint64_t number) {
  members_.emplace_back(name, std::to_string(number));
}

std::string LogLine::json() && {
  std::ranges::sort(members_, {}, [](const auto& member) { return member.first; });
  std::string out = "{";
  out.reserve(usual_line_bytes);
  for (const auto& [name, value] : members_) {
    out.append(out.size() > 1 ? ",\"" : "\"").append(name).append("\":").append(value);
  }
  out += '}';
  return out;
}

}  // namespace quorate::attestation
