#include "proto/changes/heads.h"

#include <algorithm>

#include "crypto/base/plant.h"
#include "platform/text/strings.h"
#include "proto/encoding/layout.h"

namespace quorate::changes {

Hash Head::hash() const {
  if (entries.empty()) return {};
  encoding::Writer out;
  for (const auto& [entry_hash, entry] : entries) out.raw(entry_hash);
  return encoding::hash("change-head", out.bytes());
}

bool Head::is_present() const {
  return std::ranges::any_of(agreed, is_exclusive, &Attribute::field);
}

const Entry* Head::only_entry() const {
  return entries.size() == 1 ? &entries.begin()->second : nullptr;
}

void Heads::add(const Hash& change_id, const Entry& entry) {
  Head& head = heads_[entry.name];
  head.ever.insert(entry.attributes.begin(), entry.attributes.end());
  if (entry.number < head.number) return;
  if (QUORATE_PLANTED(first_rival_wins) && entry.number == head.number) return;
  for (const Attribute& attribute : head.agreed) {
    if (is_exclusive(attribute.field)) names_by_attribute_[attribute].erase(entry.name);
  }
  if (entry.number > head.number)
    head = {entry.number, {}, {}, entry.attributes, std::move(head.ever)};
  head.entries.emplace(encoding::hash("change-entry", encode({&entry, 1})), entry);
  head.change_ids.insert(change_id);
  // A field of a newer release might restrict the others.
  if (!has_known_form(entry)) head.agreed.clear();
  std::erase_if(head.agreed,
                [&](const Attribute& attribute) { return !entry.attributes.contains(attribute); });
  for (const Attribute& attribute : head.agreed) {
    if (is_exclusive(attribute.field)) names_by_attribute_[attribute].insert(entry.name);
  }
}

const Head& Heads::of(const std::string& name) const {
  static const Head none;
  const auto found = heads_.find(name);
  return found == heads_.end() ? none : found->second;
}

const std::set<std::string>& Heads::names_with(const Attribute& attribute) const {
  static const std::set<std::string> none;
  const auto found = names_by_attribute_.find(attribute);
  return found == names_by_attribute_.end() ? none : found->second;
}

bool Heads::is_owner(const std::string& name, const Attribute& attribute) const {
  const auto is_claimed = [&](const std::string& candidate) {
    return std::ranges::any_of(of(candidate).entries, [](const auto& item) {
      return item.second.type == EntryType::claim;
    });
  };
  const std::set<std::string>& names = names_with(attribute);
  return names.contains(name) && std::ranges::all_of(names, [&](const std::string& other) {
           return other == name || (is_claimed(other) && !is_claimed(name));
         });
}

Entries Heads::next(Entries entries) const {
  std::ranges::sort(entries, {}, &Entry::name);
  for (Entry& entry : entries) {
    entry.number = of(entry.name).number + 1;
    entry.replaces = of(entry.name).hash();
  }
  return entries;
}

Status Heads::check_follows_head(const Entry& entry, std::uint64_t now_s) const {
  const Head& head = of(entry.name);
  const std::string name = display_name(entry.name);
  if (entry.number > head.number + 1)
    return fail(Code::field_not_allowed,
                "this node lacks earlier changes of " + name +
                    "; it gets them when the quorum's timers next run, within minutes");
  if (entry.number <= head.number || entry.replaces != head.hash())
    return fail(Code::field_not_allowed, name + " has changed meanwhile; propose this again");
  if (entry.type == EntryType::invitation && head.is_present())
    return fail(
        Code::field_not_allowed,
        name + " is in use; invite under another name, or run `quorate dismiss` on it first");
  if (entry.type != EntryType::claim) return Done{};
  const std::vector<std::string> expires = values_of(head.agreed, Field::expires);
  if (head.only_entry() == nullptr || expires.empty())
    return fail(Code::field_not_allowed,
                name + " is not invited; ask an operator to run `quorate invite`");
  if (now_s < whole_number(expires.front()).value_or(0)) return Done{};
  return fail(Code::expired,
              "the invitation of " + name + " has ended; ask an operator for a new one");
}

Status Heads::check_next(const Entries& entries, std::uint64_t now_s) const {
  std::map<Attribute, std::set<std::string>> afterwards;
  for (const Entry& entry : entries) {
    QUORATE_CHECK(check_follows_head(entry, now_s));
    for (const Attribute& attribute : entry.attributes) {
      if (is_exclusive(attribute.field)) afterwards[attribute].insert(entry.name);
    }
  }
  for (auto& [attribute, names] : afterwards) {
    // A conflict that concurrent changes have left must not block a removal.
    if (std::ranges::includes(names_with(attribute), names)) continue;
    for (const std::string& name : names_with(attribute)) {
      if (!std::ranges::binary_search(entries, name, {}, &Entry::name)) names.insert(name);
    }
    if (names.size() == 1) continue;
    return fail(Code::field_not_allowed, "the " + format(attribute) + " would belong to both " +
                                             *names.begin() + " and " + *names.rbegin());
  }
  return Done{};
}

}  // namespace quorate::changes
