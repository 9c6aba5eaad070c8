// defaults.toml: what a command takes where its command line says nothing.
//
//   name = "bob"
//   key = "/home/bob/.ssh/id_ed25519"
//   ssh_user_root = "ssh-users"
//   ssh_user_validity = "+8h"
//
// Every key may be missing, and so may the file. It is read strictly, as the roster is. A default
// grants nothing: the nodes judge a request as if its values had been typed.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "client/home/home.h"
#include "crypto/base/result.h"

namespace quorate::home {

// An empty text or list, or no path: not set. Paths are as load_defaults() resolved them.
struct Defaults {
  std::string name{};  // the person or server whose home this is
  std::optional<Path> key{};
  std::optional<Path> admin_key{};
  std::optional<Path> approver_key{};
  std::string ssh_user_root{};
  std::string ssh_host_root{};
  std::string x509_root{};
  std::string sign_root{};
  std::string revocation_root{};
  std::vector<std::string> principals{};       // of user certificates; else `name`
  std::vector<std::string> host_principals{};  // of host certificates
  std::string ssh_user_validity{};             // each as -V takes it
  std::string ssh_host_validity{};
  std::string x509_validity{};
  std::string name_space{};  // `namespace`, of `quorate sign`

  friend bool operator==(const Defaults&, const Defaults&) = default;
};

// The key that names the default root of a purpose: `ssh_user_root` for ssh-user-ca, `sign_root`
// for file. Empty for a purpose that has none.
std::string_view root_key(std::string_view purpose);

struct DefaultKey {
  std::string_view key;
  std::string_view what;  // one line, for the file's comments and for `quorate defaults`
};
// In the order in which they are shown.
std::vector<DefaultKey> default_keys();

// The value as `quorate defaults` shows and takes it: a list has commas. Empty: not set, or no such
// key.
std::string value_of(const Defaults& defaults, std::string_view key);

// `file` is what messages call it. Paths stay as they are written. Fails with `configuration`.
Result<Defaults> parse_defaults(std::string_view text, std::string_view file);
// Nothing is set where there is no file. A relative path is one in the home, and `~/` is $HOME.
Result<Defaults> load_defaults(const Home& home);

struct DefaultChange {
  std::string key;
  std::string value;  // as value_of() gives it; empty: unset
};
// The file's text after the changes, with its comments and other lines as they were. An empty
// `text` becomes a file that explains every key. Fails with `usage` for an unknown key or a wrong
// value.
Result<std::string> with_changes(std::string text, std::span<const DefaultChange> changes);
// The same in the home's file. Writes all changes or none.
Status change_defaults(const Home& home, std::span<const DefaultChange> changes);

}  // namespace quorate::home
