#include "node/server/event.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "platform/text/calendar.h"
#include "platform/text/joined.h"
#include "platform/text/utf8.h"

namespace quorate::notify {
namespace {

std::string as_text(std::string_view raw) {
  return utf8::printable(raw.substr(0, longest_text)) + (raw.size() > longest_text ? "..." : "");
}

struct Fact {
  const char* key;
  const char* variable;
  std::string text;
};

std::vector<Fact> facts_of(const Event& event) {
  return {
      {"event", "QUORATE_EVENT", event.kind == Event::Kind::approval ? "approval" : "ceremony"},
      {"quorum", "QUORATE_QUORUM", as_text(event.quorum)},
      {"node", "QUORATE_NODE", as_text(event.node)},
      {"id", "QUORATE_ID", as_text(event.id)},
      {"requester", "QUORATE_REQUESTER", as_text(event.requester)},
      {"what", "QUORATE_WHAT", as_text(event.what)},
      {"root", "QUORATE_ROOT", as_text(event.root)},
      {"until", "QUORATE_UNTIL", calendar::rfc3339(std::min(event.until_s, calendar::last_second))},
      {"command", "QUORATE_COMMAND", as_text(event.command)}};
}

std::vector<std::string> approvers_of(const Event& event) {
  std::vector<std::string> names;
  for (const std::string& name : event.may_approve) {
    if (names.size() == most_approvers) break;
    names.push_back(as_text(name));
  }
  return names;
}

}  // namespace

std::string json_of(const Event& event) {
  nlohmann::json object;
  for (const Fact& fact : facts_of(event)) object[fact.key] = fact.text;
  object["may_approve"] = approvers_of(event);
  return object.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace) + "\n";
}

std::vector<std::string> variables_of(const Event& event) {
  std::vector<std::string> variables = {"QUORATE_MAY_APPROVE=" + joined(approvers_of(event))};
  for (const Fact& fact : facts_of(event)) variables.push_back(fact.variable + ("=" + fact.text));
  return variables;
}

}  // namespace quorate::notify
