// A node's own policy together with the shared people and policy: docs/protocol/changes.md.
//
// Merging never fails, since a node that refused a change would keep a dismissed person in. What a
// local file hides, or what this release can't read, is left out and listed in problems().

#pragma once

#include "node/config/config.h"
#include "node/policy/policy.h"
#include "proto/changes/change_set.h"

namespace quorate::policy {

// The client of the servers that have not yet claimed their invitations.
struct TokenClient {
  config::Client client;
  std::map<std::string, std::uint64_t> ends;  // of the invitations, by name
};

class MergedPolicy {
 public:
  MergedPolicy(Policy local, const changes::ChangeSet& set);

  // The fast path for admissions. `names` are those with new entries in `set`. If they affect
  // nobody who is here, it appends them to the persons of policy(). Otherwise it changes nothing
  // and returns false, and the caller merges anew.
  [[nodiscard]] bool add_newcomers(const changes::ChangeSet& set,
                                   const std::set<std::string>& names);

  // add_newcomers() changes it, and its copies too. Its people_json() has only the local people.
  Policy policy() const { return Policy(contents_); }
  const std::map<ed25519::Point, config::Client>& clients() const { return clients_; }
  const std::map<ed25519::Point, TokenClient>& tokens() const { return tokens_; }
  // For each name that is not fully applied, the first reason.
  const std::map<std::string, std::string>& problems() const { return problems_; }

 private:
  void check_head(const std::string& name, const changes::Head& head);
  void add_name(const std::string& name, const changes::Heads& heads);
  void update_tokens(const std::string& name, const changes::Head& head);
  bool add_attribute(const changes::Attribute& attribute, Person& person);
  std::optional<std::string> local_owner(const changes::Attribute& attribute) const;
  void update_hashes(const changes::ChangeSet& set);

  Policy local_;
  std::shared_ptr<Contents> contents_;
  std::map<ed25519::Point, config::Client> clients_;
  std::map<ed25519::Point, TokenClient> tokens_;
  std::map<std::string, std::string> problems_;
};

// Whether a node without local files would apply all of these entries. Fails with
// `field_not_allowed`.
Status check_applies(const changes::Entries& entries);

}  // namespace quorate::policy
