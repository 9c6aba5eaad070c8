// Where a person's things are: `$QUORATE_HOME`, else `$XDG_CONFIG_HOME/quorate`, else
// `~/.config/quorate`.
//
//   roster.toml                the nodes (roster.h)
//   roster.learned             what the nodes' cards have added to it (roster_updates.h)
//   defaults.toml              what commands take where no option says it (defaults.h)
//   card                       what `quorate join` printed last
//   domain                     of the servers, where the nodes share their people and policy
//   identity.key               who we are to them
//   roots/NAME                 epoch records that we trust (known_roots.h)
//   roots/NAME.certificate     of the ceremony that the record came from
//   roots/NAME.public          of an imported key for releases: as its users have it
//   trust/                     bundles and revocation lists (trust_folder.h)
//   blame/                     proofs against nodes that lied (blames.h)
//   requester, requester.pub   the key that asks
//   approver, approver.pub     the key that approves, where it is another one
//   ceremonies/                what was proposed here (proposals.h)
//   requests/                  request files (request_file.h)
//   ledgers/NODE               the newest checkpoint that this client saw (seen_ledgers.h)
//   audit/                     copies of the nodes' ledgers (client/audit)
//   admin, admin.pub           in dev quorums: the key that signs proposals

#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "client/home/files.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/signing_key.h"

namespace quorate::home {

using Path = std::filesystem::path;

struct Environment {
  std::optional<std::string> quorate_home;
  std::optional<std::string> xdg_config_home;
  std::optional<std::string> home;

  static Environment of_process();
};

class Home {
 public:
  // `option` is --home, or empty. Empty variables count as unset, as XDG says. Fails with
  // `configuration` where nothing says where the home is. Creates nothing.
  static Result<Home> locate(const std::optional<Path>& option, const Environment& environment);
  explicit Home(Path folder) : folder_(std::move(folder)) {}

  const Path& folder() const { return folder_; }
  Path roster() const { return folder_ / "roster.toml"; }
  Path learned() const { return folder_ / "roster.learned"; }
  Path defaults() const { return folder_ / "defaults.toml"; }
  Path card() const { return folder_ / "card"; }
  Path domain() const { return folder_ / "domain"; }
  Path identity() const { return folder_ / "identity.key"; }
  Path roots() const { return folder_ / "roots"; }
  Path requests() const { return folder_ / "requests"; }
  Path ledgers() const { return folder_ / "ledgers"; }
  Path audit() const { return folder_ / "audit"; }
  Path blames() const { return folder_ / "blame"; }
  Path trust() const { return folder_ / "trust"; }

  // The key to ask with: `option` (--key), else the default `key`, else `requester` in the home.
  // Fails with `configuration` where there is no such file; the message says how to make one.
  Result<Path> requester_key(const std::optional<Path>& option) const;
  // The key to approve with: `option` (--key), else the default `approver_key`, else `approver` in
  // the home, else the key to ask with: most people have one key, and both ask and approve with it.
  Result<Path> approver_key(const std::optional<Path>& option) const;
  // The key to sign proposals with: `option` (--admin-key), else the default `admin_key`, else
  // `admin` in the home.
  Result<Path> administrator_key(const std::optional<Path>& option) const;

 private:
  Path folder_;
};

// identity.key: the key of a client's channels, 32-byte seed in hex and a line feed, mode 0600. It
// is who the nodes' lists of clients know, and no authority to ask for anything.

// Fails with `io`, and with `configuration` where others than its owner may read the file, or it
// holds no seed.
Result<ed25519::SigningKey> load_identity(const Path& path);

// As load_identity(), but makes a new key where there is no file. Two programs that do so at once
// end with one key.
Result<ed25519::SigningKey> load_or_create_identity(const Path& path, Entropy& entropy);

}  // namespace quorate::home
