// The commands of `quorate-acme`: docs/reference/commands/quorate-acme.md. Only run_server()
// prints.

#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "client/acme/config.h"
#include "crypto/base/result.h"

namespace quorate::front_end {

using Path = std::filesystem::path;

// What a command has to say, in both forms.
struct Printed {
  std::string text;
  std::string json;
  int exit = 0;
};
std::string json_of(const Error& error);

// FOLDER/acme.toml. Fails with `configuration`.
Result<Config> read_config(const Path& folder);

struct InitOptions {
  Path folder;
  std::string url;
  Path roster;
  std::string root;
  std::string listen;
  std::string tls;  // own, files or none; empty: files if they are given, else own
  Path certificate;
  Path key;
  std::string identity;
  std::string metrics;
  bool needs_invitations = false;
  std::string name = "acme-front";
  std::string profile = "acme";
  std::vector<std::string> dns;
};
// Refuses a folder that has an acme.toml, and keeps keys that are in `client` already. Writes one
// profile, `servers`, for 90 days. Needs ssh-keygen, as does signing the front end's certificate.
Result<Printed> run_init(const InitOptions& options);

// Serves until SIGTERM, and then answers for 3 s at most. Starts even if no node answers, but waits
// for a certificate of its own, with pauses from 2 s to a minute. That lasts 30 days, and gets
// a new key after 20. If SIGHUP finds wrong certificate files, the old certificate stays.
Status run_server(const Path& folder);

struct CheckOptions {
  Path folder;
  std::string name;
  std::string profile;  // empty: the first
};
// Orders with a new account key, which a profile that pins accounts refuses. Stores nothing, and
// needs no run_server(). Exits with 0 if at each root enough nodes stamp and reach the host. For a
// wildcard, or where http-01 is not allowed, the stamps alone count.
Result<Printed> run_check(const CheckOptions& options);

struct InviteOptions {
  Path folder;
  std::string name;
  std::uint32_t uses = 1;
  std::string period = "7d";
};
Result<Printed> run_invite(const InviteOptions& options);

}  // namespace quorate::front_end
