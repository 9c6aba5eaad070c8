// The folder of a quorum to try out, which others rely on:
//
//   D/nodes/alpha, bravo, ...   each a node's DIR: node.toml, policy.toml, pid, log, token/ or
//                               passphrase
//   D/client/                   a client home: roster.toml, identity.key, admin, requester,
//                               approver, roots/
//
// With ACME, each of the first three with `pid` and `log`:
//
//   D/prober/                   socket
//   D/acme/                     the front end's DIR, and dev.json with the options of `dev up`
//   D/renewer/                  a client home
//   D/trust/                    the renewer's trust folder: acme.pem, acme.crl

#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"

namespace quorate::dev {

using Path = std::filesystem::path;

inline constexpr std::uint16_t max_nodes = 26;

// alpha, bravo, charlie, ... zulu: the spelling alphabet, for `number` from 0.
std::string node_name(std::size_t number);

class QuorumFolder {
 public:
  explicit QuorumFolder(const Path& folder);  // absolute from here on, wherever the nodes run

  const Path& folder() const { return folder_; }
  Path nodes() const { return folder_ / "nodes"; }
  Path node(const std::string& name) const { return nodes() / name; }
  Path client() const { return folder_ / "client"; }
  Path prober() const { return folder_ / "prober"; }
  Path prober_socket() const { return prober() / "socket"; }
  Path front_end() const { return folder_ / "acme"; }
  Path renewer() const { return folder_ / "renewer"; }
  Path trust() const { return folder_ / "trust"; }
  // Held while `up` or `down` is at work.
  Path lock() const { return folder_ / "lock"; }

  // The nodes that were made here, in the order of their names. Fails with `io`.
  Result<std::vector<std::string>> node_names() const;

 private:
  Path folder_;
};

// What `dev up` adds to the node.toml that `quorate-node init` wrote, who may connect and who
// administrates; and the policy.toml that it puts beside it, who may ask for what.

struct People {
  ed25519::Point client;      // identity.key of the client home
  std::string administrator;  // public key lines
  std::string requester;
  std::string approver;
};

std::string sections(const People& people);

// SSH certificates for alice and deploy, and files, for the requester alone; releases only with the
// approver's word. Revocation lists and trust bundles for the administrator, too: whoever revoked
// himself by mistake must be able to go on.
std::string policy(const People& people);

// The file's text with another address to listen on. `configuration` where it has none.
Result<std::string> with_listen(std::string_view node_toml, std::string_view address);

}  // namespace quorate::dev
