#include "client/cli/request/format_waiting.h"

#include <algorithm>

#include "client/operations/base/validity.h"
#include "crypto/base/hex.h"
#include "platform/text/joined.h"

namespace quorate::cli {
namespace {

std::string format_answers(const letters::Summary& one, std::uint64_t now_s) {
  std::vector<std::string> parts;
  if (!one.is_confirmed) parts.push_back("NOT confirmed, listed by " + joined(one.nodes));
  if (!one.approved_by.empty()) parts.push_back("approved by " + joined(one.approved_by));
  for (const inbox::Declined& declined : one.declined)
    parts.push_back("declined by " + declined.person);
  if (one.state == inbox::State::waiting && !one.may_approve.empty())
    parts.push_back("may approve: " + joined(one.may_approve));
  parts.push_back((one.not_after > now_s ? "ends " : "ended ") + relative(one.not_after, now_s));
  return joined(parts, "; ");
}

}  // namespace

Json json_of(const letters::Summary& summary) {
  Json declined = Json::array();
  for (const inbox::Declined& one : summary.declined)
    declined.push_back({{"person", one.person}, {"reason", one.reason}});
  return {{"request", to_hex(summary.id)},
          {"state", inbox::name(summary.state)},
          {"requester", summary.requester ? Json(*summary.requester) : Json()},
          {"root", summary.root},
          {"profile", summary.profile},
          {"what", summary.what},
          {"since", summary.since},
          {"not_after", summary.not_after},
          {"approved_by", summary.approved_by},
          {"may_approve", summary.may_approve},
          {"declined", declined},
          {"nodes", summary.nodes},
          {"confirmed", summary.is_confirmed}};
}

Json json_of(const Delivered& delivered) {
  Json others = Json::array();
  for (const NodeOutcome& node : delivered.other_nodes) others.push_back(json_of(node));
  return {{"request", to_hex(delivered.summary.id)},
          {"nodes", delivered.summary.nodes},
          {"other_nodes", others}};
}

std::string format_waiting(const std::vector<letters::Summary>& requests, std::uint64_t now_s) {
  if (requests.empty()) return "no request waits for you\n";
  std::string text;
  for (const letters::Summary& one : requests) {
    text += letters::short_id(one.id) + "  " + padded(inbox::name(one.state), 7) + "  " +
            one.requester.value_or("somebody") + ", " +
            relative(std::min(one.since, now_s - 1), now_s) + ", for " + one.root + ": " +
            one.what + "\n  " + format_answers(one, now_s) + "\n";
  }
  const auto has = [&](inbox::State state) {
    return std::ranges::count(requests, state, &letters::Summary::state) > 0;
  };
  if (has(inbox::State::waiting))
    text +=
        "next: `quorate approve ID` shows a request and asks; `quorate decline ID --reason TEXT` "
        "declines it\n";
  if (has(inbox::State::ready))
    text += "next: its requester finishes one that is ready with `quorate request sign ID`\n";
  return text;
}

}  // namespace quorate::cli
