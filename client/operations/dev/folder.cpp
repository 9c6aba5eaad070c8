#include "client/operations/dev/folder.h"

#include <algorithm>
#include <array>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"

namespace quorate::dev {
namespace {

constexpr std::array<std::string_view, max_nodes> alphabet = {
    "alpha",   "bravo", "charlie", "delta",  "echo",     "foxtrot", "golf",   "hotel",  "india",
    "juliett", "kilo",  "lima",    "mike",   "november", "oscar",   "papa",   "quebec", "romeo",
    "sierra",  "tango", "uniform", "victor", "whiskey",  "xray",    "yankee", "zulu"};

std::string person(std::string_view name, std::string_view key) {
  return "\n[[person]]\nname = \"" + std::string(name) + "\"\nkeys = [\"" + std::string(key) +
         "\"]\n";
}

constexpr std::string_view groups_and_profiles = R"(
[[group]]
name = "requesters"
members = ["requester"]

[[group]]
name = "approvers"
members = ["approver"]

[[group]]
name = "keepers"
members = ["requester", "admin"]

[[profile]]
name = "people"
root = "ssh-users"
statement = "ssh-user"
requester = { groups = ["requesters"] }
[profile.ssh]
principals = ["alice", "deploy"]
max_validity = "24h"
extensions = ["permit-X11-forwarding", "permit-agent-forwarding", "permit-port-forwarding",
              "permit-pty", "permit-user-rc"]
force_command = "allowed"

[[profile]]
name = "any-file"
root = "files"
statement = "file"
requester = { groups = ["requesters"] }
[profile.file]
namespaces = ["file", "git"]

[[profile]]
name = "with-a-second-person"
root = "releases"
statement = "file"
requester = { groups = ["requesters"] }
[profile.file]
namespaces = ["file"]
[[profile.approval]]
count = 1
groups = ["approvers"]
within = "12h"

[[profile]]
name = "visitors"
root = "access"
statement = "access"
requester = { groups = ["requesters"] }
[profile.access]
audiences = ["https://gateway.dev"]
resources = ["wiki/*", "ssh/*", "ssh/bastion/*"]
actions = ["read", "login"]
subject = "{person}"
max_life = "1h"

[[profile]]
name = "who-is-revoked"
root = "revocations"
statement = "revocation"
requester = { groups = ["keepers"] }

[[profile]]
name = "who-is-revoked-for-sshd"
root = "revocations"
statement = "krl"
requester = { groups = ["keepers"] }

[[profile]]
name = "which-roots-there-are"
root = "trust"
statement = "bundle"
requester = { groups = ["keepers"] }

# For roots that you may create: docs/use/releases.md.
[[profile]]
name = "archive"
root = "archive"
statement = "apt"
requester = { groups = ["requesters"] }
[profile.apt]
suites = ["stable", "./"]

[[profile]]
name = "downloads"
root = "downloads"
statement = "sums"
requester = { groups = ["requesters"] }
[profile.sums]
files = ["**"]
)";

}  // namespace

std::string node_name(std::size_t number) {
  QUORATE_INVARIANT(number < alphabet.size());
  return std::string(alphabet[number]);
}

QuorumFolder::QuorumFolder(const Path& folder)
    : folder_(std::filesystem::absolute(folder).lexically_normal()) {
  if (!folder_.has_filename()) folder_ = folder_.parent_path();  // without a slash at the end
}

Result<std::vector<std::string>> QuorumFolder::node_names() const {
  std::vector<std::string> names;
  std::error_code failed;
  if (!std::filesystem::exists(nodes(), failed)) return names;
  for (std::filesystem::directory_iterator entry(nodes(), failed), end; !failed && entry != end;
       entry.increment(failed)) {
    std::error_code ignored;
    if (std::filesystem::exists(entry->path() / "node.toml", ignored)) {
      names.push_back(entry->path().filename().string());
    }
  }
  if (failed) return fail(Code::io, "can't read " + nodes().string() + ": " + failed.message());
  std::sort(names.begin(), names.end());
  return names;
}

std::string sections(const People& people) {
  return "\n# Added by `quorate dev up`.\n"
         "[[client]]\n"
         "name = \"dev\"\n"
         "identity = \"" +
         to_hex(people.client.bytes()) +
         "\"\n"
         "roles = [\"operator\", \"auditor\"]\n" +
         person("admin", people.administrator) + "roles = [\"administrator\", \"operator\"]\n";
}

std::string policy(const People& people) {
  return "# Made by `quorate dev up`. Change it as you like, then send the node SIGHUP; "
         "docs/reference/policy.md\n"
         "# has every key.\n"
         "version = 1\n" +
         person("requester", people.requester) + person("approver", people.approver) +
         person("admin", people.administrator) + std::string(groups_and_profiles);
}

Result<std::string> with_listen(std::string_view node_toml, std::string_view address) {
  std::size_t at = 0;
  while (at < node_toml.size()) {
    const std::size_t end = std::min(node_toml.find('\n', at), node_toml.size());
    const std::string_view line = node_toml.substr(at, end - at);
    if (line.starts_with("listen ") || line.starts_with("listen=")) {
      return std::string(node_toml.substr(0, at)) + "listen = \"" + std::string(address) + "\"" +
             std::string(node_toml.substr(end));
    }
    at = end + 1;
  }
  return fail(Code::configuration,
              "node.toml has no line that begins with `listen =`, so `quorate dev up` can't move "
              "the node to a free port; restore that line");
}

}  // namespace quorate::dev
