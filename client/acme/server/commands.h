// The commands of `quorate-acme`: docs/reference/acme-commands.md. Only run() prints.

#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "client/acme/config.h"
#include "crypto/base/result.h"

namespace quorate::acme_program {

using Path = std::filesystem::path;

// What a command has to say, in both forms.
struct Printed {
  std::string text;
  std::string json;
  int exit = 0;
};
std::string json_of(const Error& error);

// FOLDER/acme.toml. Fails with `configuration`.
[[nodiscard]] Result<front_end::Config> read_config(const Path& folder);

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
[[nodiscard]] Result<Printed> init(const InitOptions& options);

// Serves until SIGTERM.
[[nodiscard]] Status run(const Path& folder);

struct CheckOptions {
  Path folder;
  std::string name;
  std::string profile;  // empty: the first
};
[[nodiscard]] Result<Printed> check(const CheckOptions& options);

struct InviteOptions {
  Path folder;
  std::string name;
  std::uint32_t uses = 1;
  std::string period = "7d";
};
[[nodiscard]] Result<Printed> invite(const InviteOptions& options);

}  // namespace quorate::acme_program
