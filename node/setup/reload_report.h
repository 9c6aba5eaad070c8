// DIR/reload.json, in which the running node says what its last start or reload did.
//
// The node writes it after each. A command that changed files reads it, sends SIGHUP to `process` if
// that is_running(), and reads it again until `count` has grown. The change is in force once
// `digest` is that of folder::load().

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::folder {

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
[[nodiscard]] Result<ReloadReport> parse_reload_report(std::string_view text);

// By rename. Fails with `io`.
[[nodiscard]] Status write_reload_report(const std::filesystem::path& directory,
                                         const ReloadReport& report);
// None: no node has run here, or only a release that writes no report.
[[nodiscard]] Result<std::optional<ReloadReport>> read_reload_report(
    const std::filesystem::path& directory);

}  // namespace quorate::folder
