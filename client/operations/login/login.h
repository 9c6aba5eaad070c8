// Logs a person in at the company's identity provider, and gets them an SSH certificate. No
// operator has to know the person: the nodes name the provider, and judge its ID token.
//
// The token is bound to the request, so the request has to name the person before the provider
// does. The first login guesses the name from the local account. If that is wrong it asks the
// provider a second time, and the home remembers the name.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/home/home.h"
#include "client/operations/login/provider_login.h"
#include "client/operations/signing/job.h"
#include "proto/oidc/login_offer.h"

namespace quorate::operations {

struct LoginParams {
  ClientOptions client;
  std::vector<Path> roster{};  // for a home that has none yet
  std::optional<Path> key{};   // none: the home's, else ~/.ssh/id_ed25519; a missing one is made
  std::string validity{};      // as in validity.h; empty: the home's, else as long as nodes allow
  std::optional<LoginFlow> login_flow{};  // none: the best that this machine and the provider have
  ReadLine read_line{};                   // for LoginFlow::paste
  bool may_prompt_passphrase = false;
  // The home remembers all that follows for the next login.
  std::string provider{};  // its URL, where the nodes offer several
  std::string user{};      // the person's name on servers
  std::optional<Path> ca_file{};
  std::string client_secret{};
  std::optional<std::uint16_t> port{};
};

struct LoggedIn {
  Signed certificate;  // written beside the key, where ssh looks for it
  std::string provider;
  std::string user;
  Path key;  // the private one
  std::uint64_t valid_before;
};

CommandResult<LoggedIn> log_in(const LoginParams& params, const Observer& observer);

// login.toml in the home: what the last login that succeeded has used. It grants nothing, and may
// be deleted.

struct LastLogin {
  std::string provider{};  // as the person chose it; empty: the nodes' only one
  std::string issuer{};    // the provider that was used: `access` and the device flow are its own
  oidc::Names names{};
  ProviderAccess access{};
  bool has_useless_device_flow = false;  // it refuses this client, or its tokens lack the nonce
  std::string key{};                     // as --key named it
};

// What still holds if `issuer` is the provider now: what was given for one, above all its secret,
// never goes to another.
LastLogin for_issuer(LastLogin last, const std::string& issuer);

// Nothing is set where there is no file. Fails with `configuration`.
Result<LastLogin> load_last_login(const home::Home& home);
Status store_last_login(const home::Home& home, const LastLogin& last);

}  // namespace quorate::operations
