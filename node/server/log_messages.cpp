#include "node/server/log_messages.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/status/overview.h"

namespace quorate::node {
namespace {

constexpr std::size_t max_named = 40;  // in a line

void add_line(std::vector<std::string>& lines, const std::string& verb,
              std::vector<std::string> names) {
  if (names.empty()) return;
  std::string rest;
  if (names.size() > max_named) {
    rest = " and " + std::to_string(names.size() - max_named) + " more";
    names.resize(max_named);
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
  for (const auto& successor : policy.successors())
    all["successor of root " + successor.root] =
        successor.by + " " + std::to_string(successor.renewals_from);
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
  for (const auto& [label, text] : after) {
    const auto earlier = before.find(label);
    if (earlier == before.end()) {
      added.push_back(label);
    } else if (earlier->second != text) {
      changed.push_back(label);
    }
  }
  for (const auto& [label, text] : before) {
    if (!after.contains(label)) removed.push_back(label);
  }
  std::vector<std::string> lines;
  add_line(lines, "added", std::move(added));
  add_line(lines, "removed", std::move(removed));
  add_line(lines, "changed", std::move(changed));
  return lines;
}

FaultLog::FaultChanges FaultLog::update(const std::vector<wire::HealthFault>& faults) {
  FaultChanges changes;
  const auto before = std::exchange(reported_, {});
  for (const wire::HealthFault& fault : faults) {
    const auto [key, is_first] = reported_.emplace(fault.code.text(), fault.root);
    if (is_first && !before.contains(*key)) changes.begun.push_back(fault);
  }
  for (const auto& [code, root] : before) {
    if (!reported_.contains({code, root}))
      changes.over.push_back(code + (root.empty() ? "" : " of root " + root) + " is over");
  }
  return changes;
}

std::optional<std::string> UnknownClientLog::filter(const ed25519::Point& key, std::string line,
                                                    std::uint64_t now_ms) {
  std::erase_if(logged_ms_,
                [&](const auto& entry) { return now_ms - entry.second >= key_pause_ms; });
  if (logged_ms_.contains(key)) return std::nullopt;
  const auto lately = std::ranges::count_if(
      logged_ms_, [&](const auto& entry) { return now_ms - entry.second < 60'000; });
  if (static_cast<std::size_t>(lately) >= lines_per_minute) {
    ++left_out_;
    return std::nullopt;
  }
  logged_ms_.emplace(key, now_ms);
  if (left_out_ == 0) return line;
  return line + " (" + std::to_string(std::exchange(left_out_, 0)) + " such lines were left out)";
}

void ClientClocks::hear(const ed25519::Point& client, std::uint64_t time_s, const Now& now) {
  if (time_s != 0) heard_.insert_or_assign(client, ClockSample{time_s, ticks(now)});
}

std::optional<wire::HealthFault> ClientClocks::fault(const Now& now) const {
  std::vector<std::uint64_t> times_s;
  for (const auto& [client, last_seen] : heard_) {
    const std::uint64_t since_ms = ticks(now) - last_seen.at_ms;
    if (since_ms <= remembered_ms) times_s.push_back(last_seen.time_s + since_ms / 1000);
  }
  // Its own clock has no vote, or it would always win against a single client.
  const std::uint64_t own_s = now.wall_ms / 1000;
  if (times_s.empty()) return std::nullopt;
  const std::string error = status::format_clock_error(own_s, status::median_time(times_s, own_s));
  if (error.empty()) return std::nullopt;
  return wire::HealthFault{wire::FaultCode::clock_off, "",
                           "its clock is " + error +
                               " that of its clients, so it may refuse their requests: check "
                               "`timedatectl` on its machine and theirs"};
}

}  // namespace quorate::node
