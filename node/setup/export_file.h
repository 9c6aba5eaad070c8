// A node's people and policy in one file, for a new node or a backup: `quorate-node export` writes
// it, and `init --adopt` reads it. It is TOML:
//
//   kind, version                        "quorate-node-export" and 1
//   quorum, node                         where it says that it comes from
//   administrators_needed, refresh_every, retire_wait
//   sections                             the text of node.toml's [[client]] and [[person]] sections
//   [[file]]                             `path` and `text` of each policy and person's file
//   [[pinned_keys]], [[certificates]]    `issuer` and `text` of each issuer's file
//   [end]                                shows that the file was not cut short
//
// It holds no secret, and nothing that belongs to the one machine or its operator: no address,
// custody, [web], [validation] or `on_waiting`, and nobody's role node-operator. It is not signed,
// and may come from a hostile operator, so reading drops all of that again.

#pragma once

#include <map>
#include <string>
#include <string_view>

#include "node/setup/folder.h"

namespace quorate::setup {

inline constexpr std::size_t export_limit = std::size_t{16} * 1024 * 1024;

using ByIssuer = std::map<std::string, std::string>;

struct Export {
  std::string quorum;
  std::string node;
  // The part of node.toml that all nodes share: three numbers, and the clients and administrators
  // that are written there by hand.
  std::size_t administrators_needed = 1;
  std::uint64_t refresh_every_s = 0;
  std::uint64_t retire_wait_s = 0;
  std::string sections;
  setup::Texts texts;  // policy.toml, policy.d and people.d
  ByIssuer pinned_keys;
  ByIssuer certificates;  // of `ca_file`

  friend bool operator==(const Export&, const Export&) = default;
};

// `ca_files` has the text of each issuer's `ca_file`. Fails with `configuration` if a pinned key
// set has a private key, and as certificates_in().
Result<Export> export_of(const setup::Folder& folder, const ByIssuer& ca_files);
std::string format(const Export& exported);
// Fails with `configuration`, also if what it holds would not load.
Result<Export> parse_export(std::string_view text, const std::string& file);

// `node_toml` with the shared part.
Result<std::string> with_shared_settings(std::string node_toml, const Export& exported);
// The issuers' files, by the relative paths at which the policy wants them. A file with an absolute
// path is the machine's own, and is left out. Fails with `configuration` for a path at which a node
// keeps something else, or that leaves its directory.
Result<setup::Texts> issuer_files(const Export& exported, const policy::Policy& policy);

// All that a node with these files would sign, and for whom: whole lines.
std::string format_adoption(const setup::Folder& folder, const Export& exported);

}  // namespace quorate::setup
