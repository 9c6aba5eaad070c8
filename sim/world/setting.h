// A quorum that exists on paper: names, people, policy, and what clients ask of it. From a seed and
// a few numbers come node.toml, policy.toml, requests with their evidence, proposals.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/ceremony/leader.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/statement/statement.h"
#include "sim/world/stream.h"
#include "sim/world/world.h"

namespace quorate::sim {

// A person with an SSH key, as requesters, approvers and administrators have one.

// The key that is drawn first from the stream of this label.
ed25519::SigningKey key_of(Seed seed, const std::string& label);
// The identity key of the host of this name: known before the host exists.
inline ed25519::SigningKey identity_of(Seed seed, const std::string& host) {
  return key_of(seed, host + "/identity");
}

struct Person {
  std::string name;
  ed25519::SigningKey key;

  Bytes sshsig(std::string_view name_space, ByteView message) const;
  // As in authorized_keys.
  std::string line() const;
};

class Setting {
 public:
  Setting(Seed seed, std::vector<std::string> node_names, std::vector<ed25519::Point> clients,
          std::string more_profiles = "");

  const std::vector<std::string>& nodes() const { return nodes_; }
  std::string node_toml(const std::string& name) const;
  // The same, with `refresh_every` and `retire_wait` short enough for a run to see them.
  std::string node_toml_with_timers(const std::string& name) const;
  // What all honest nodes have in force, and another text that means the same.
  const node::PolicyFiles& policy() const { return policy_; }
  const node::PolicyFiles& reworded_policy();
  std::string policy_toml() const;

  // What the administrators sign to create a root.
  ceremony::Plan propose(const std::string& root, const std::string& purpose,
                         std::uint16_t threshold,
                         const std::map<std::string, ed25519::Point>& members, std::uint64_t now_s);

  // --- requests. The client builds the to-be-signed bytes itself, as the real one does.
  statement::Statement file(const ceremony::EpochRecord& root, std::uint64_t now_s);
  statement::Statement certificate(const ceremony::EpochRecord& root, std::uint64_t now_s,
                                   const std::string& principal = "alice");
  // Signed by the requester, and by `approvers` of those who may approve.
  Request request(std::uint64_t number, const ceremony::EpochRecord& root,
                  const statement::Statement& statement, const Person& requester,
                  std::size_t approvers, std::uint64_t now_s);
  // The same, with another request's approvals in place of its own.
  Request with_approvals_of(std::uint64_t number, const ceremony::EpochRecord& root,
                            const statement::Statement& statement, const Person& requester,
                            const Request& other);

  // Without an approval, and with an id that begins with the same byte as the other's.
  Request request_like(std::uint64_t number, const Request& like, const Person& requester,
                       std::uint64_t now_s);
  // Whether the policy lets somebody ask for files of the root that is called so.
  static bool has_files(std::string_view root);

  const Person& requester() const { return people_[0]; }
  const Person& other_requester() const { return people_[1]; }
  const Person& administrator() const { return people_[4]; }  // and every node's operator
  const Person& stranger() const { return people_[5]; }
  const Person& approver(std::size_t i) const { return people_[2 + i % 2]; }

 private:
  StreamEntropy entropy_;
  std::vector<std::string> nodes_;
  std::vector<ed25519::Point> clients_;
  std::string more_profiles_;   // at the end of policy.toml
  std::vector<Person> people_;  // requester, other, two approvers, administrator, stranger
  node::PolicyFiles policy_;
  std::optional<node::PolicyFiles> reworded_;
};

// What the nodes of a simulated quorum are told: node.toml and policy.toml as texts.

// Somebody whom a node knows, with lines as in authorized_keys.
struct Listed {
  std::string name;
  std::vector<std::string> keys;
};

struct NodeToml {
  std::string name;
  std::string quorum;
  std::vector<std::pair<std::string, ed25519::Point>> clients;  // each is operator and auditor
  Listed administrator;
};
std::string text(const NodeToml& file);
// Tables, for the end of such a file and of a policy.
std::string client_table(const std::string& name, const ed25519::Point& identity,
                         const std::vector<std::string>& roles = {"operator", "auditor"});
std::string person_table(const Listed& person);
std::string group_table(const std::string& name, const std::vector<std::string>& members);
// `groups` are in quotes, and `rest` is TOML.
std::string profile_table(const std::string& name, const std::string& root, const char* kind,
                          const char* groups, const char* rest = "");

// `users` may have certificates for `alice` from the root ssh-users, files from the plain roots,
// and files from `releases` where others approve: carol, dave and `requester` may.
struct PolicyToml {
  std::vector<Listed> people;
  std::vector<std::string> users;
  std::vector<std::string> plain_roots;
  int approvals_of_releases;
};
std::string text(const PolicyToml& file);

// As node/server reads it. Fails as Policy::load() does.
Result<node::PolicyFiles> read_policy(const std::string& text,
                                      std::map<std::string, std::string> pinned_keys = {});

}  // namespace quorate::sim
