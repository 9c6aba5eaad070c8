#include "client/changes/drafts.h"

#include <algorithm>

#include "client/changes/founding.h"
#include "crypto/base/printable.h"

namespace quorate::changes {
namespace {

// The roles are those of the clients in `person`.
Attributes granted(Grants grants, const Attributes& person) {
  if (std::ranges::count(grants.groups, operators_group) > 0)
    grants.roles.insert(grants.roles.end(), {"auditor", "operator"});
  Attributes all;
  for (const std::string& group : grants.groups) all.insert({Field::group, group});
  for (const std::string& subject : grants.subjects) all.insert({Field::subject, subject});
  for (const std::string& thumb : grants.acme_accounts) all.insert({Field::acme, thumb});
  for (const Attribute& attribute : person) {
    const auto parts = client_and_role(attribute);
    if (!parts) continue;
    for (const std::string& role : grants.roles) all.insert(role_attribute(parts->client, role));
  }
  return all;
}

Status check_roles(const Grants& grants) {
  for (const std::string& role : grants.roles) {
    if (role != "auditor" && role != "operator" && role != "acme")
      return fail(Code::usage, "--role takes auditor, acme or operator, and not `" +
                                   printable(role) +
                                   "`; for somebody who runs a node, use --group operators");
  }
  return Done{};
}

bool is_of_a_card(const Attribute& attribute) {
  return attribute.field == Field::key || attribute.field == Field::client ||
         attribute.field == Field::role;
}

Status take_second_card(const wire::PersonCard& card, Admission::SecondCard mode,
                        Attributes& person) {
  if (!person.contains({Field::kind, std::string(name(card.kind))}))
    return fail(Code::usage,
                card.name +
                    " is admitted already with another kind of card, and the new card is for a " +
                    std::string(name(card.kind)) + "; make the new card under another name");
  Attributes card_attributes = entry_of(card, {}).attributes;
  std::erase_if(card_attributes, std::not_fn(is_of_a_card));
  if (mode == Admission::SecondCard::refuse && !std::ranges::includes(person, card_attributes))
    return fail(Code::usage, card.name +
                                 " is admitted with another card. If this is the same person, "
                                 "--add keeps the earlier keys, and --replace removes them");
  for (const Attribute& attribute : person) {
    if (const auto parts = client_and_role(attribute); parts && !parts->role.empty())
      card_attributes.insert(role_attribute(card.identity, parts->role));
  }
  if (mode == Admission::SecondCard::replace) std::erase_if(person, is_of_a_card);
  person.merge(card_attributes);
  return Done{};
}

}  // namespace

Result<Entry> admit(const std::string& name, const Head& head, const wire::PersonCard* card,
                    const Admission& admission) {
  QUORATE_CHECK(check_roles(admission.grants));
  if (card == nullptr && !head.is_present() && admission.grants.subjects.empty() &&
      admission.grants.acme_accounts.empty())
    return fail(Code::usage,
                "there is no file " + name + ", and `quorate people` lists nobody of that name");
  Attributes person = {{Field::kind, "person"}, {Field::account, name}};
  if (card != nullptr) person = entry_of(*card, {}).attributes;
  if (head.is_present()) person = head.agreed;
  if (card != nullptr) QUORATE_CHECK(take_second_card(*card, admission.second_card, person));
  const bool is_timer = card != nullptr && card->kind == wire::CardKind::timer;
  person.merge(granted(is_timer ? Grants{{timers_group}} : admission.grants, person));
  if (!admission.account.empty()) {
    std::erase_if(person,
                  [](const Attribute& attribute) { return attribute.field == Field::account; });
    person.insert({Field::account, admission.account});
  }
  return Entry{EntryType::person, name, std::move(person)};
}

Result<Entry> remove(const std::string& name, const Head& head, const Removal& removal) {
  QUORATE_CHECK(check_roles(removal.grants));
  if (removal == Removal() || !head.is_present()) return Entry{EntryType::person, name};
  Attributes removed = granted(removal.grants, head.ever);
  // By their lines in `quorate people`, which is how people name them.
  std::set<std::string> unmatched;
  for (const Attribute& attribute : granted(removal.grants, {}))
    unmatched.insert(format(attribute));
  for (const std::string& key : removal.keys) unmatched.insert("key " + key);
  for (const std::string& client : removal.clients) unmatched.insert("client " + client);
  for (const Attribute& attribute : head.ever) {
    if (unmatched.erase(format(attribute)) > 0) removed.insert(attribute);
  }
  if (!unmatched.empty())
    return fail(Code::usage, name + " never had the " + printable(*unmatched.begin()) +
                                 "; see `quorate people " + name + "`");
  Attributes remaining = head.agreed;
  std::erase_if(remaining, [&](const Attribute& attribute) {
    const auto parts = client_and_role(attribute);
    return removed.contains(attribute) ||
           (parts && removed.contains(client_attribute(parts->client)));
  });
  return Entry{EntryType::person, name, std::move(remaining)};
}

bool is_unchanged(const Entry& draft, const Head& head) {
  return head.only_entry() != nullptr && head.only_entry()->attributes == draft.attributes;
}

}  // namespace quorate::changes
