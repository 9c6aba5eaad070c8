#include "client/changes/change_screen.h"

#include <algorithm>

#include <algorithm>
#include "platform/text/strings.h"
#include "proto/policy/sections.h"
#include "proto/statement/evidence.h"
#include "proto/wire/cards.h"

namespace quorate::changes {
namespace {

Attributes without(Attributes all, const Attributes& others) {
  std::erase_if(all, [&](const Attribute& attribute) { return others.contains(attribute); });
  return all;
}

// The card that has all new keys and clients. None if there are none, or if no single card could.
std::optional<wire::PersonCard> card_behind(const Entry& entry, const Attributes& added) {
  std::vector<std::string> keys = values_of(added, Field::key);
  std::vector<std::string> clients = values_of(added, Field::client);
  if (keys.empty() && clients.empty()) return std::nullopt;
  if (keys.empty()) keys = values_of(entry.attributes, Field::key);
  if (clients.empty()) clients = values_of(entry.attributes, Field::client);
  const auto kind = wire::card_kind(joined(values_of(entry.attributes, Field::kind)));
  if (keys.size() != 1 || clients.size() != 1 || !kind) return std::nullopt;
  wire::PersonCard card{entry.name,
                        ed25519::Point::parse(bytes_of(clients.front())).value(),
                        {ssh::PublicKey::parse(bytes_of(keys.front())).value()},
                        *kind};
  return wire::check_card(card) ? std::optional(std::move(card)) : std::nullopt;
}

std::string format_person(const Entry& entry, const Head& head, std::set<std::string>& advice) {
  if (without(head.agreed, entry.attributes).contains({Field::group, operators_group}))
    advice.insert(
        "The timer of a former operator's node can void revocations until it is dismissed too.");
  if (entry.attributes.empty()) {
    const std::string groups = joined(values_of(head.agreed, Field::group));
    return "  " + entry.name + "  DISMISSED" + (groups.empty() ? "" : ", was in " + groups) + "\n";
  }
  std::string text = "  " + entry.name +
                     (head.is_present() ? "  changed"
                      : head.number > 0 ? "  new, under a name that was used before"
                                        : "  new");
  const Attributes added = without(entry.attributes, head.agreed);
  if (added.contains({Field::group, operators_group}))
    advice.insert(
        entry.name +
        " becomes an OPERATOR. Whoever has two operators' keys counts twice in revocations.");
  const std::optional<wire::PersonCard> card = card_behind(entry, added);
  if (card) {
    text += "  check code " + wire::check_code(*card);
    advice.insert(
        "Anybody can write a card. Continue only if its owner has read you its check code.");
  }
  text += "\n";
  for (const Attribute& attribute : without(head.agreed, entry.attributes))
    text += "    - " + format(attribute) + "\n";
  for (const Attribute& attribute : added) {
    const bool is_in_code =
        card && (attribute.field == Field::key || attribute.field == Field::client ||
                 attribute.field == Field::kind);
    if (!is_in_code) text += "    + " + format(attribute) + "\n";
  }
  // A new key gets these too.
  const Attributes unchanged = without(entry.attributes, added);
  for (const Attribute& attribute : unchanged) {
    if (attribute.field == Field::group || attribute.field == Field::account)
      text += "      " + format(attribute) + "\n";
  }
  std::vector<std::string> accounts = values_of(entry.attributes, Field::account);
  if (!accounts.empty()) accounts.push_back(entry.name);  // for profiles with {person}
  for (const std::string& account : accounts) {
    if (statement::is_system_account(account))
      advice.insert("WARNING: " + entry.name + " could log in to the system account " + account +
                    ".");
  }
  return text;
}

// Each operator also has the key of a timer, and can become the servers that they invite.
bool admits_machines(settings::Section& rule) {
  const std::vector<std::string> groups = rule.texts("groups").value_or(std::vector<std::string>());
  return std::ranges::count(groups, timers_group) + std::ranges::count(groups, servers_group) > 0;
}

// Estimates how few people can get a signature under a profile. It recognises machines only by the
// groups that admits_machines() knows, so a machine in another group counts as a person.
std::size_t min_people(settings::Section& profile) {
  Result<settings::Section> requester = profile.section("requester");
  std::size_t approvers = 0;
  for (settings::Section& rule :
       profile.sections("approval").value_or(std::vector<settings::Section>())) {
    if (!admits_machines(rule))
      approvers = std::max(approvers, rule.integer<std::size_t>("count", 0, INT32_MAX).value_or(0));
  }
  return std::max<std::size_t>(
      1, requester && admits_machines(*requester) ? approvers : approvers + 1);
}

std::string format_policy(const std::string& policy, const Head& head, std::size_t threshold,
                          std::set<std::string>& advice) {
  for (const std::string& warning : weak_revocation_profiles(policy, threshold))
    advice.insert("WARNING: " + warning + ".");
  const std::string difference = policy::format_difference(policy::policy_of(head), policy);
  if (difference.find("[[issuer]]") != std::string::npos)
    advice.insert(
        "WARNING: whoever controls the provider of an [[issuer]] can act as anybody who logs in "
        "there.");
  return difference.empty() ? "  the policy: its rules stay the same\n"
                            : "  the policy:\n\n" + difference;
}

}  // namespace

std::vector<std::string> weak_revocation_profiles(std::string_view policy, std::size_t threshold) {
  std::vector<std::string> warnings;
  for (const policy::SectionText& text : policy::split_sections(policy)) {
    Result<settings::Section> profile = text.parse();
    if (!profile || profile->text("statement").value_or("") != "revocation") continue;
    Result<settings::Section> rules = profile->section("revocation");
    if (rules && rules->text("adds").value_or("all") != "all") continue;
    if (const std::size_t people = min_people(*profile); people < threshold)
      warnings.push_back(
          "under the " + utf8::printable(text.title()) +
          (people == 1 ? " one person alone" : " just " + std::to_string(people) + " people") +
          " can revoke, which can't be undone");
  }
  return warnings;
}

std::string format_change(const Entries& entries, const Heads& heads, std::size_t threshold) {
  std::string text;
  std::set<std::string> advice;
  std::map<Attributes, std::vector<std::string>> invited;
  for (const Entry& entry : entries) {
    const Head& head = heads.of(entry.name);
    if (head.entries.size() > 1)
      advice.insert("This ends the conflict between concurrent changes of " +
                    display_name(entry.name) + ".");
    switch (entry.type) {
      case EntryType::policy:
        text += format_policy(entry.attributes.begin()->value, head, threshold, advice);
        break;
      case EntryType::invitation: invited[entry.attributes].push_back(entry.name); break;
      case EntryType::person:
      case EntryType::claim: text += format_person(entry, head, advice);
    }
  }
  for (const auto& [token, names] : invited) {
    text += "  invited: " + joined(names) + "\n    Whoever has the proposer's token can become " +
            (names.size() == 1 ? "this server"
                               : "each of these " + std::to_string(names.size()) + " servers") +
            ", " + format(*token.rbegin()) + ".\n";
  }
  for (const std::string& line : advice) text += line + "\n";
  return text;
}

std::vector<statement::RevocationEntry> added_entries(
    const statement::RevocationContents& proposed,
    std::span<const statement::RevocationEntry> current) {
  std::map<std::pair<statement::RevocationType, std::string>, std::uint64_t> ends;
  for (const statement::RevocationEntry& entry : current)
    ends[{entry.type, entry.value}] = entry.until;
  std::vector<statement::RevocationEntry> added = proposed.entries;
  std::erase_if(added, [&](const statement::RevocationEntry& entry) {
    return entry.until > proposed.issued && entry.until <= ends[{entry.type, entry.value}];
  });
  return added;
}

}  // namespace quorate::changes
