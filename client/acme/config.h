// acme.toml, the settings of `quorate-acme`: docs/reference/settings/acme.md. Reads no file. Paths
// stand here as they were written; a relative one is meant from the folder of acme.toml.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "crypto/base/result.h"
#include "platform/text/address.h"
#include "platform/text/settings.h"

namespace quorate::front_end {

inline constexpr std::string_view config_file = "acme.toml";

// A [[root]], and a profile of its nodes' policies.
struct Source {
  std::string root;
  std::string profile;
};

struct NoTls {};  // behind a proxy
struct TlsFiles {
  std::string certificate;
  std::string key;
};
// Source: the front end has its own certificate signed there.
using Tls = std::variant<NoTls, Source, TlsFiles>;

struct RootSettings {
  std::string name;  // each once
  std::string home;
  std::optional<std::uint64_t> leave_by_s = {};  // unix seconds; such a root gets no orders
};

struct Profile {
  std::string name;
  std::uint64_t validity_s = 0;
  bool is_for_clients_too = false;
  std::vector<Source> from;  // in the order in which they are asked; at least one
  bool has_common_name = false;
};

// The rates are for each subscriber's address.
struct Limits {
  settings::Rate accounts{100, 3'600};
  settings::Rate orders{1'000, 3'600};
  settings::Rate certificates{1'000, 86'400};
  settings::Rate revocations{100, 86'400};
  std::uint64_t storage_bytes = std::uint64_t{4} << 30;  // beyond it: no new orders or accounts
};

// The status page and the metrics.
struct Config {
  std::string url;   // `https://acme.corp.example:8443`: no path, and no slash at its end
  std::string host;  // of `url`: a name in lower case, or an address without brackets
  settings::Address listen;
  Tls tls;
  std::string identity;  // the CA's name in CAA records; may be empty
  bool needs_invitations = false;
  Limits limits;
  std::optional<settings::Web> web;
  std::vector<RootSettings> roots;  // at least one
  std::vector<Profile> profiles;    // at least one; the first is the default

  // Null where there is none of that name.
  const RootSettings* root(std::string_view name) const;
  const Profile* profile(std::string_view name) const;
};

// `configuration`, with the line. `file` is what messages call it.
Result<Config> parse_config(std::string_view text, const std::string& file);

}  // namespace quorate::front_end
