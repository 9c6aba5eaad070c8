#include "node/server/changes.h"

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/joined.h"

namespace quorate::node {
namespace {

constexpr std::size_t most_named = 40;  // in a line

void add_line(std::vector<std::string>& lines, const std::string& verb,
              std::vector<std::string> names) {
  if (names.empty()) return;
  std::string rest;
  if (names.size() > most_named) {
    rest = " and " + std::to_string(names.size() - most_named) + " more";
    names.resize(most_named);
  }
  lines.push_back(verb + ": " + printable(joined(names)) + rest);
}

}  // namespace

Inventory inventory_of(const config::NodeConfig& config, const policy::Policy& policy) {
  Inventory all;
  for (const config::Client& client : config.clients) {
    std::string& text = all["client " + client.name];
    text += to_hex(client.identity.bytes()) + client.person;
    for (const config::ClientRole role : client.roles) text += config::name(role);
  }
  for (const auto& [key, person] : config.people.keys()) {
    for (const auto role : {config::PersonRole::administrator, config::PersonRole::operator_}) {
      if (config.people.has_role(person, role))
        all[std::string(config::name(role)) + " " + person] += key.fingerprint();
    }
  }
  for (const auto& profile : policy.profile_digests())
    all["profile " + profile.name] = to_hex(profile.hash);
  for (const auto& group : policy.group_digests()) all["group " + group.name] = to_hex(group.hash);
  for (const auto& one : policy.successors())
    all["successor of root " + one.root] = one.by + " " + std::to_string(one.renewals_from);
  for (const auto& login : policy.logins()) all["login with " + login.issuer] = login.profile;
  if (policy.admits_guests()) all["guests"] = "";
  if (!config.on_waiting.empty()) all["on_waiting"] = joined(config.on_waiting);
  if (config.address)
    all["address"] = config.address->host + ":" + std::to_string(config.address->port);
  all["administrators_needed"] = std::to_string(config.administrators_needed);
  all["refresh_every"] = std::to_string(config.refresh_every_s);
  all["retire_wait"] = std::to_string(config.retire_wait_s);
  return all;
}

std::vector<std::string> format_changes(const Inventory& before, const Inventory& after) {
  std::vector<std::string> added;
  std::vector<std::string> removed;
  std::vector<std::string> changed;
  for (const auto& [what, text] : after) {
    const auto earlier = before.find(what);
    if (earlier == before.end()) {
      added.push_back(what);
    } else if (earlier->second != text) {
      changed.push_back(what);
    }
  }
  for (const auto& [what, text] : before) {
    if (!after.contains(what)) removed.push_back(what);
  }
  std::vector<std::string> lines;
  add_line(lines, "added", std::move(added));
  add_line(lines, "removed", std::move(removed));
  add_line(lines, "changed", std::move(changed));
  return lines;
}

}  // namespace quorate::node
