#include "node/policy/format.h"
#include "node/policy/profile.h"

namespace quorate::policy {

std::string initial_text() {
  std::string kinds;
  for (const std::string_view kind : kind_words()) kinds.append(" ").append(kind);
  return R"(# This file says what this node signs, and for whom. The node refuses whatever no profile allows, so
# it signs nothing until you add one. Every operator writes their own file.
# `quorate-node policy check DIR` shows what it allows; docs/reference/settings/policy.md lists every key.
version = 1

# [[group]]                    # `quorate-node admit DIR CARD --group engineers` adds a member
# name = "engineers"
#
# [[profile]]
# name = "engineer-ssh"
# root = "ssh-users"
# statement = "ssh-user"
#   # or another of:)" +
         kinds +
         R"(
# requester = { groups = ["engineers"] }
# [profile.ssh]
# principals = ["{person}", "deploy"]
# max_validity = "24h"
#
# [[profile]]
# name = "release-files"
# root = "files"
# statement = "file"
# requester = { groups = ["engineers"] }
# [profile.file]
# namespaces = ["file", "git"]
)";
}

}  // namespace quorate::policy
