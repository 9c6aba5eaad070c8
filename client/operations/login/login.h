// Logs a person in at the company's identity provider, and gets them an SSH certificate. No operator
// has to know the person: the nodes name the provider, and judge its ID token.
//
// The token is bound to the request, so the request has to name the person before the provider does.
// The first login guesses the name from the local account. If that is wrong it asks the provider a
// second time, and the home remembers the name.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/operations/login/provider_trip.h"
#include "client/operations/signing/artifact.h"

namespace quorate::operations {

struct LoginParams {
  ClientOptions client;
  std::vector<Path> roster{};  // for a home that has none yet
  std::optional<Path> key{};   // none: the home's, else ~/.ssh/id_ed25519; a missing one is made
  std::string validity{};      // as in validity.h; empty: the home's, else as long as nodes allow
  std::optional<LoginWay> way{};  // none: the best that this machine and the provider have
  ReadLine read_line{};           // for LoginWay::paste
  bool may_ask_passphrase = false;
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

[[nodiscard]] CommandResult<LoggedIn> log_in(const LoginParams& params, const Observer& observer);

}  // namespace quorate::operations
