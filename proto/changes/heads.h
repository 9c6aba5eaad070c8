// The state that follows from signed entries, whatever their order. A name's *head* is its entries
// with the highest number. Usually there is one. Of several *rivals*, only what all of them say
// counts.

#pragma once

#include <map>

#include "proto/statement/change.h"

namespace quorate::changes {

struct Head {
  std::uint64_t number = 0;       // 0: the name has no entry
  std::map<Hash, Entry> entries;  // by their hashes
  std::set<Hash> change_ids;      // of the changes that have those entries
  Attributes agreed;              // empty if this release does not know an entry's form
  Attributes ever;                // of all the name's entries, also the replaced ones

  // What the next entry `replaces`. Zeros if there is no entry.
  Hash hash() const;
  // Whether somebody has this name: it is neither dismissed nor only invited.
  bool is_present() const;
  // Null unless there is exactly one.
  const Entry* only_entry() const;
};

class Heads {
 public:
  void add(const Hash& change_id, const Entry& entry);

  const std::map<std::string, Head>& all() const { return heads_; }
  const Head& of(const std::string& name) const;

  // The names whose heads agree on this exclusive attribute.
  const std::set<std::string>& names_with(const Attribute& attribute) const;
  // Whether it counts for `name`. If several names have it, it counts for none of them, except that
  // a claim takes nothing from a person.
  bool is_owner(const std::string& name, const Attribute& attribute) const;

  // Sorts the entries, and sets `number` and `replaces` so that they follow these heads.
  Entries next(Entries entries) const;
  // Whether they follow these heads, and take no attribute of another name. They must pass check().
  // Fails with `field_not_allowed`, and with `expired` for a claim whose invitation has ended.
  Status check_next(const Entries& entries, std::uint64_t now_s) const;

 private:
  Status check_follows_head(const Entry& entry, std::uint64_t now_s) const;

  std::map<std::string, Head> heads_;
  std::map<Attribute, std::set<std::string>> names_by_attribute_;
};

}  // namespace quorate::changes
