#include "sim/world/files.h"

#include "crypto/base/hex.h"

namespace quorate::sim {
namespace {

std::string quoted(const std::vector<std::string>& items) {
  std::string list;
  for (const std::string& item : items) list += (list.empty() ? "\"" : ", \"") + item + "\"";
  return "[" + list + "]";
}

}  // namespace

std::string person_table(const Listed& who) {
  return "[[person]]\nname = \"" + who.name + "\"\nkeys = " + quoted(who.keys) + "\n";
}

std::string group_table(const std::string& name, const std::vector<std::string>& members) {
  return "[[group]]\nname = \"" + name + "\"\nmembers = " + quoted(members) + "\n";
}

std::string client_table(const std::string& name, const ed25519::Point& identity,
                         const std::vector<std::string>& roles) {
  return "[[client]]\nname = \"" + name + "\"\nidentity = \"" + to_hex(identity.bytes()) +
         "\"\nroles = " + quoted(roles) + "\n";
}

std::string text(const NodeToml& file) {
  std::string toml = "version = 1\nname = \"" + file.name + "\"\nquorum = \"" + file.quorum +
                     "\"\noperator = \"ops-" + file.name +
                     "\"\nlisten = \"127.0.0.1:1\"\nadministrators_needed = 1\n"
                     "[custody]\nkind = \"file\"\n";
  for (const auto& [name, identity] : file.clients) toml += client_table(name, identity);
  return toml + person_table(file.administrator) + "roles = [\"administrator\", \"operator\"]\n";
}

std::string text(const PolicyToml& file) {
  std::string toml = "version = 1\n";
  for (const Listed& who : file.people) toml += person_table(who);
  for (const std::string& root : file.plain_roots) {
    toml += "[[profile]]\nname = \"plain-" + root + "\"\nroot = \"" + root + R"("
statement = "file"
life = "24h"
requester = { groups = ["users"], evidence = "key" }
[profile.file]
namespaces = ["file", "git"]
max_size = "4GiB"
)";
  }
  return toml + R"(
[[group]]
name = "users"
members = )" +
         quoted(file.users) + R"(
[[group]]
name = "approvers"
members = ["carol", "dave", "requester"]

[[profile]]
name = "certificates"
root = "ssh-users"
statement = "ssh-user"
life = "24h"
requester = { groups = ["users"], evidence = "key" }
[profile.ssh]
principals = ["alice"]
max_validity = "24h"
subject_keys = ["ed25519"]
extensions = ["permit-pty"]
force_command = "forbidden"

[[profile]]
name = "releases"
root = "releases"
statement = "file"
life = "24h"
requester = { groups = ["users"], evidence = "key" }
[profile.file]
namespaces = ["file"]
max_size = "4GiB"
[[profile.approval]]
count = )" +
         std::to_string(file.approvals_of_releases) + R"(
groups = ["approvers"]
within = "12h"
evidence = "key"
)";
}

Result<node::PolicyFiles> read_policy(const std::string& text,
                                      std::map<std::string, std::string> pinned_keys) {
  node::PolicyFiles files;
  QUORATE_TRY(files.policy, policy::Policy::load(text, "policy.toml"));
  files.issuers = files.policy.issuers();
  files.pinned_keys = std::move(pinned_keys);
  return files;
}

}  // namespace quorate::sim
