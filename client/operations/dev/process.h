// Other programs: run to their end, or started to outlive us; and processes that an earlier run
// left.

#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::dev {

using Path = std::filesystem::path;

// The program beside this one, else the one that PATH finds.
[[nodiscard]] Path program_beside_us(const std::string& name);

// Runs it to its end with nothing on standard input. What it wrote to standard output, when it
// ended with 0; otherwise `tool_failed` with what it said on standard error.
Result<std::string> run(const Path& program, const std::vector<std::string>& arguments);

// Starts it in a session of its own, so that it outlives us and our terminal: nothing on standard
// input, all it writes appended to `log`. None of our files stay open in it, and SOFTHSM2_CONF is
// not handed on: a node has a token of its own. `tool_failed`, `io`.
Result<pid_t> start_in_background(const Path& program, const std::vector<std::string>& arguments,
                                  const Path& log);

// Has ssh-keygen make the key NAME in the folder. Returns the line of NAME.pub as it goes into
// TOML:
// printable, and without quotes.
Result<std::string> make_ssh_key(const Path& folder, const std::string& name);

// Whether a child of ours has ended.
[[nodiscard]] bool has_ended(pid_t child);

// The last lines of a file, for messages.
std::string tail(const Path& file, std::size_t lines);

// The process that runs `quorate-node run DIR`, by DIR/pid; none where there is no such file, or
// the number now belongs to something else.
std::optional<pid_t> running_node(const Path& dir);

// The same for a program that was given DIR, or a file in it, by an absolute path.
std::optional<pid_t> running_service(const Path& dir, const std::string& program);

enum class Stopped { on_request, by_force };

// One process, and its end: its start time tells it from a later one with the same number.
//
//   Stopping::of(process)   and then look whether it is still who it was
//   call()                   SIGTERM
//   wait(timeout)           SIGKILL when it takes longer
//
// All fail with `io`.
class Stopping {
 public:
  static Result<Stopping> of(pid_t process);
  Status call() const;
  Result<Stopped> wait(std::chrono::milliseconds timeout);

 private:
  Stopping(pid_t process, std::uint64_t start_time) : process_(process), start_time_(start_time) {}
  bool is_running() const;
  Status send(int signal) const;

  pid_t process_;
  std::uint64_t start_time_;
};

// Ports on loopback, and Unix sockets.

// That many different ports that nobody listens on now. `io`.
Result<std::vector<std::uint16_t>> free_ports(std::size_t count);

// Whether a node could listen there now.
[[nodiscard]] bool is_free(std::uint16_t port);

// Whether a connection is taken there.
[[nodiscard]] bool is_listening(std::uint16_t port);
[[nodiscard]] bool is_listening(const std::filesystem::path& socket);

[[nodiscard]] bool is_ip_address(const std::string& text);

}  // namespace quorate::dev
