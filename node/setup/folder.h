// The files that an operator writes in a node's directory, read together:
//
//   node.toml    policy.toml    policy.d/*.toml    people.d/NAME.toml
//   and the key sets that issuers pin
//
//   QUORATE_TRY(Folder now, setup::load_folder(directory));
//   const Changes changes = {{person_path("bob"), format(bob)}};
//   // a trial: nothing is written
//   QUORATE_TRY(Folder then, setup::load_folder(directory, changes));
//   QUORATE_CHECK(setup::write(directory, changes));
//
// Errors are `configuration` and name the file and line; where two files clash, they name both.
// In the two folders, hidden files and what editors leave behind are passed over, and any other
// file that does not end in .toml gives a warning. Nothing here prints or logs.

#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/config/config.h"
#include "node/core/core.h"
#include "node/setup/person_file.h"

namespace quorate::setup {

inline constexpr std::size_t max_people = 20'000;       // files in people.d
inline constexpr std::size_t max_policy_files = 1'000;  // in policy.d
inline constexpr std::size_t drop_ins_size_limit = std::size_t{64} * 1024 * 1024;  // all of those

using Digest = ByteArray<32>;

// Texts by their paths relative to the directory: "node.toml", "policy.toml",
// "policy.d/login.toml", "people.d/bob.toml". The entry `people_folder`, with an empty text, says
// that people.d exists.
using Texts = std::map<std::string, std::string>;
inline constexpr const char* people_folder = "people.d/";

// Files to add or replace, by such paths; none: to remove. A path may also be the `keys_file` or
// `ca_file` of an issuer.
using Changes = std::map<std::string, std::optional<std::string>>;

struct Folder {
  config::NodeConfig config;       // with the clients and roles of people.d
  node::PolicyFiles policy;        // without policy.toml it allows nothing
  std::vector<PersonFile> people;  // people.d, ascending by name
  Texts texts;                     // exactly what was read
  Digest digest{};  // of `texts` and the pinned key sets; not of the directory's name
  // A sentence each, about node.toml and the folders. policy::warnings() has those of the policy.
  std::vector<std::string> warnings;

  const PersonFile* person(std::string_view name) const;
};

Result<Folder> load_folder(const std::filesystem::path& directory, const Changes& trial = {});

// `configuration`. For a missing node.toml it adds where a node's directory usually is.
Unexpected<Error> unreadable(const std::filesystem::path& file, const Error& cause);

// The policy alone, with its drop-ins: the directory needs no node.toml.
Result<node::PolicyFiles> load_policy(const std::filesystem::path& directory);

// The files without judging them, for a recording of a load that failed.
Result<Texts> read_texts(const std::filesystem::path& directory);

// As load_folder(), of texts from elsewhere, such as a recording or an export. It reads no file:
// the pinned key sets are given by the issuers' names, and messages call the files by their
// relative paths.
Result<Folder> parse_folder(Texts texts,
                            const std::map<std::string, std::string>& pinned_keys = {});
// The same for the policy alone: `texts` needs no node.toml.
Result<node::PolicyFiles> parse_policy(const Texts& texts,
                                       const std::map<std::string, std::string>& pinned_keys = {});

// Writes each file under a hidden name and renames it, so that a reader sees the old text or the
// new. Makes people.d and policy.d if they are needed. A replaced file keeps its mode; a new one
// has
// 0644. Durable when it returns. Fails with `io`, also for a path that leaves the directory.
Status write(const std::filesystem::path& directory, const Changes& changes);

// DIR/reload.json, in which the running node says what its last start or reload did.
//
// The node writes it after each. A command that changed files reads it, sends SIGHUP to `process`
// if that is_running(), and reads it again until `count` has grown. The change is in force once
// `digest` is that of setup::load_folder().

// A process id alone may belong to another program by now.
struct Process {
  std::int64_t id = 0;
  std::uint64_t start_ticks = 0;  // since the machine started, as /proc tells it

  friend bool operator==(const Process&, const Process&) = default;
};
Process this_process();
// False also for one that has ended and was not waited for, and for one that /proc does not show.
bool is_running(const Process& process);

struct ReloadReport {
  Process process{};
  std::uint64_t count = 0;  // of this process's attempts: 1 at its start, 0 while it waits to start
  std::uint64_t at_ms = 0;  // unix time of the last
  ByteArray<32> digest{};  // Folder::digest of the files in force: after an error, the earlier ones
  std::string error{};     // why the last attempt changed nothing; empty if it succeeded
  std::vector<std::string> needs_restart{};  // keys of node.toml, from config::apply_changes()

  friend bool operator==(const ReloadReport&, const ReloadReport&) = default;
};

inline constexpr const char* reload_report_file = "reload.json";

std::string format(const ReloadReport& report);
// `malformed`. Fields that it does not know are passed over.
Result<ReloadReport> parse_reload_report(std::string_view text);

// By rename. Fails with `io`.
Status write_reload_report(const std::filesystem::path& directory, const ReloadReport& report);
// None: no node has run here, or only a release that writes no report.
Result<std::optional<ReloadReport>> read_reload_report(const std::filesystem::path& directory);

}  // namespace quorate::setup
