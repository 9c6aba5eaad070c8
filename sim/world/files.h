// What the nodes of a simulated quorum are told: node.toml and policy.toml as texts.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/core/core.h"

namespace quorate::sim {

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
std::string person_table(const Listed& who);
std::string group_table(const std::string& name, const std::vector<std::string>& members);

// `users` may have certificates for `alice` from the root ssh-users, files from the plain roots, and
// files from `releases` where others approve: carol, dave and `requester` may.
struct PolicyToml {
  std::vector<Listed> people;
  std::vector<std::string> users;
  std::vector<std::string> plain_roots;
  int approvals_of_releases;
};
std::string text(const PolicyToml& file);

// As node/server reads it. Fails as Policy::load() does.
[[nodiscard]] Result<node::PolicyFiles> read_policy(
    const std::string& text, std::map<std::string, std::string> pinned_keys = {});

}  // namespace quorate::sim
