// Moves people and policy between a node's own files and the shared changes. Nothing here reads or
// writes a file.

#pragma once

#include "node/setup/folder.h"
#include "proto/changes/change_set.h"

namespace quorate::setup {

// node.toml with this person as its operator and administrator, in the place of the one whom an
// earlier call wrote. There they hide no shared entry.
std::string with_operator(const std::string& node_toml, const config::PersonFile& person);
// node.toml with what `quorate setup quorum` needs for a while: the offer, and the other operators'
// clients, in hex. An empty offer removes both.
Result<std::string> with_offer(const std::string& node_toml, const std::string& offer,
                               const std::vector<std::string>& clients);

struct SharedDrafts {
  changes::Entries entries;
  std::vector<std::string> left_out;  // files of policy.d that name other local files
};
// The local people and policy as entries, without anybody's roles at this node. Fails with
// `field_not_allowed` if a node could not apply them.
Result<SharedDrafts> drafts_of(const setup::Folder& files);

// Renames to FILE.old each file all of whose people and sections are shared. A shared operator who
// has the role node-operator here moves to node.toml.
setup::Changes tidy(const setup::Folder& files, const changes::ChangeSet& set);

// Writes out what the node applies of `set`, and removes `follow`.
Result<setup::Changes> stop_following(const setup::Folder& files, const changes::ChangeSet& set);
inline constexpr const char* former_shared_policy = "policy.d/shared.toml";

}  // namespace quorate::setup
