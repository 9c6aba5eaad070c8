// login.toml in the home: what the last login that succeeded has used. It grants nothing, and may be
// deleted.

#pragma once

#include <string>

#include "client/home/home.h"
#include "client/operations/login/provider_trip.h"
#include "proto/oidc/offer.h"

namespace quorate::operations {

struct LastLogin {
  std::string provider{};  // as the person chose it; empty: the nodes' only one
  std::string issuer{};    // the provider that was used: `access` and the device flow are its own
  login::Names names{};
  ProviderAccess access{};
  bool has_useless_device_flow = false;  // it refuses this client, or its tokens lack the nonce
  std::string key{};                     // as --key named it
};

// What still holds if `issuer` is the provider now: what was given for one, above all its secret, never
// goes to another.
LastLogin for_issuer(LastLogin last, const std::string& issuer);

// Nothing is set where there is no file. Fails with `configuration`.
[[nodiscard]] Result<LastLogin> load_last_login(const home::Home& home);
[[nodiscard]] Status store_last_login(const home::Home& home, const LastLogin& last);

}  // namespace quorate::operations
