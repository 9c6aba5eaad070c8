// Entries of shared people and policy, for tests.

#pragma once

#include "proto/changes/change_set.h"
#include "proto/statement/access_payload.h"
#include "tests/support/person.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::testing {

inline Person numbered_person(std::uint64_t number) {
  SeededEntropy entropy(1000 + number);
  return {ed25519::SigningKey::draw(entropy)};
}

inline ssh::PublicKey ssh_key(const Person& person) {
  return ssh::PublicKey::of(person.key.public_key());
}

// The person's key is also their client's identity.
inline changes::Entry admission(const std::string& name, const Person& person,
                                const std::vector<std::string>& groups = {}) {
  changes::Entry entry{changes::EntryType::person,
                       name,
                       {changes::key_attribute(ssh_key(person)),
                        changes::client_attribute(person.key.public_key())}};
  for (const std::string& group : groups) entry.attributes.insert({changes::Field::group, group});
  return entry;
}

inline changes::Entry dismissal(const std::string& name) {
  return {changes::EntryType::person, name};
}

inline changes::Entry shared_policy(const std::string& text) {
  return {changes::EntryType::policy, changes::policy_name, {{changes::Field::text, text}}};
}

inline changes::Entry invitation(const std::string& name, const Person& token,
                                 std::uint64_t until_s) {
  return changes::invitation_entry(name, ssh_key(token), token.key.public_key(), until_s);
}

inline changes::Entry claim(const std::string& name, const Person& server) {
  return changes::claim_entry(name, ssh_key(server), server.key.public_key());
}

// A single key stands in for the root.
inline changes::VerifiedChange signed_change(const Person& root, const changes::Entries& entries) {
  const Bytes payload = changes::encode(entries);
  return {changes::change_id(payload),
          {payload, root.key.sign(statement::pae(changes::change_type, payload))},
          entries};
}

}  // namespace quorate::testing
