#include "client/operations/dev/process.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <sstream>
#include <string_view>
#include <thread>
#include <utility>

#include "platform/os/process.h"
#include "platform/os/process_info.h"
#include "platform/os/this_process.h"
#include "platform/text/strings.h"

namespace quorate::dev {
namespace {

using boost::asio::ip::tcp;

std::string message_of(int error) { return std::system_category().message(error); }

Result<pid_t> start_with(os::Spawning& spawning, const Path& program,
                         std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), program.string());
  spawning.give_no_input();
  spawning.close_other_files();
  pid_t child = -1;
  const int error =
      spawning.run(std::move(arguments), os::environment_without({"SOFTHSM2_CONF"}), child);
  if (error == 0) return child;
  return fail(Code::tool_failed, "can't start " + program.string() + ": " + message_of(error));
}

// Reads both until both are closed: a program that writes much to one must not wait for ever.
struct Written {
  std::string out;
  std::string complaints;
};

Written read_both(int out, int complaints) {
  Written written;
  std::array<pollfd, 2> watched = {pollfd{out, POLLIN, 0}, pollfd{complaints, POLLIN, 0}};
  std::array<std::string*, 2> texts = {&written.out, &written.complaints};
  while (watched[0].fd >= 0 || watched[1].fd >= 0) {
    if (poll(watched.data(), watched.size(), -1) < 0 && errno != EINTR) break;
    for (std::size_t i = 0; i < watched.size(); ++i) {
      if (watched[i].fd < 0 || watched[i].revents == 0) continue;
      std::array<char, 4096> chunk{};
      const ssize_t count = read(watched[i].fd, chunk.data(), chunk.size());
      if (count > 0) texts[i]->append(chunk.data(), static_cast<std::size_t>(count));
      if (count == 0 || (count < 0 && errno != EINTR)) watched[i].fd = -1;
    }
  }
  return written;
}

std::string without_line_feeds_at_end(std::string text) {
  while (!text.empty() && text.back() == '\n') text.pop_back();
  return text;
}

// Empty where it can't be read.
std::string small_text(const Path& file) {
  return read_path(file, std::size_t{64} * 1024, Pipes::refused).value_or("");
}

// Whether the file was written while this process lived: not by an earlier one that had its number.
bool has_written(pid_t process, const Path& file) {
  const std::optional<os::ProcessInfo> info = os::process_info(process);
  struct stat written{};
  if (!info || stat(file.c_str(), &written) != 0) return false;
  return std::time(nullptr) - written.st_mtime <= info->age_s + 1;  // whole seconds on both sides
}

// As the node itself will bind: a port whose last connections are still fading away is free.
boost::system::error_code bind(tcp::acceptor& acceptor, std::uint16_t port) {
  boost::system::error_code failed;
  acceptor.open(tcp::v4(), failed);
  if (!failed) acceptor.set_option(tcp::acceptor::reuse_address(true), failed);
  if (!failed) acceptor.bind({boost::asio::ip::address_v4::loopback(), port}, failed);
  if (!failed) acceptor.listen(1, failed);
  return failed;
}

template <typename Endpoint>
bool connects_to(const Endpoint& endpoint) {
  boost::asio::io_context loop;
  typename Endpoint::protocol_type::socket connection(loop);
  boost::system::error_code failed;
  connection.connect(endpoint, failed);
  return !failed;
}

}  // namespace

Path program_beside_us(const std::string& name) {
  std::error_code failed;
  const Path ourselves = os::own_program();
  const Path beside = ourselves.parent_path() / name;
  const bool is_there = !ourselves.empty() && std::filesystem::exists(beside, failed);
  return is_there ? beside : Path(name);
}

Result<std::string> run(const Path& program, const std::vector<std::string>& arguments) {
  QUORATE_TRY(Pipe out, open_pipe());
  QUORATE_TRY(Pipe complaints, open_pipe());
  os::Spawning spawning;
  spawning.give(out.writing, STDOUT_FILENO);
  spawning.give(complaints.writing, STDERR_FILENO);
  QUORATE_TRY(const pid_t child, start_with(spawning, program, arguments));
  out.writing.close_now();
  complaints.writing.close_now();
  Written written = read_both(out.reading.number(), complaints.reading.number());

  const std::optional<int> status = os::wait_for(child);
  if (status && WIFEXITED(*status) && WEXITSTATUS(*status) == 0) return std::move(written.out);
  const std::string error_output = without_line_feeds_at_end(std::move(written.complaints));
  return fail(
      Code::tool_failed,
      program.filename().string() + " " + (arguments.empty() ? "" : arguments.front()) +
          " failed: " + (error_output.empty() ? "it printed no error message" : error_output));
}

Result<pid_t> start_in_background(const Path& program, const std::vector<std::string>& arguments,
                                  const Path& log) {
  const OpenFile output(::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (output.number() < 0) return cannot("write", log);
  os::Spawning spawning;
  spawning.start_own_session();
  spawning.give(output, STDOUT_FILENO);
  spawning.give(output, STDERR_FILENO);
  return start_with(spawning, program, arguments);
}

Result<std::string> make_ssh_key(const Path& folder, const std::string& name) {
  const Path key = folder / name;
  QUORATE_CHECK(
      run("ssh-keygen", {"-q", "-t", "ed25519", "-N", "", "-C", name, "-f", key.string()}));
  QUORATE_TRY(std::string line,
              read_path(key.string() + ".pub", std::size_t{64} * 1024, Pipes::refused));
  return without_line_feeds_at_end(std::move(line));
}

// It is left as it is, so that nobody else gets its number while we may still name it.
bool has_ended(pid_t child) {
  siginfo_t ended{};
  return waitid(P_PID, static_cast<id_t>(child), &ended, WEXITED | WNOHANG | WNOWAIT) == 0 &&
         ended.si_pid == child;
}

std::string tail(const Path& file, std::size_t lines) {
  constexpr off_t last_bytes = off_t{64} * 1024;
  const OpenFile log(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  ::lseek(log.number(), -last_bytes, SEEK_END);  // a shorter file stays at its beginning
  std::istringstream in(read_all(log, file, std::size_t{1} << 20).value_or(""));  // it may grow
  std::vector<std::string> all;
  for (std::string line; std::getline(in, line);) {
    all.push_back(line);
    if (all.size() > lines) all.erase(all.begin());
  }
  return joined(all, "\n");
}

std::optional<pid_t> running_node(const Path& dir) {
  pid_t process = 0;
  if (!(std::istringstream(small_text(dir / "pid")) >> process) || process <= 0)
    return std::nullopt;
  const std::vector<std::string> line = os::command_line_of(process);
  const bool is_node =
      line.size() >= 3 && Path(line[0]).filename() == "quorate-node" && line[1] == "run";
  if (!is_node) return std::nullopt;
  // A path that a person typed is relative to where that process runs; which only root may see,
  // since a node hides its memory from everybody else of its user.
  const Path where = os::working_folder_of(process);
  for (std::size_t i = 2; i < line.size(); ++i) {
    std::error_code ignored;
    if (std::filesystem::equivalent(where / line[i], dir, ignored)) return process;
  }
  const bool is_relative = !Path(line.back()).is_absolute();
  if (where.empty() && is_relative && has_written(process, dir / "pid")) return process;
  return std::nullopt;
}

std::optional<pid_t> running_service(const Path& dir, const std::string& program) {
  pid_t process = 0;
  if (!(std::istringstream(small_text(dir / "pid")) >> process) || process <= 0)
    return std::nullopt;
  const std::vector<std::string> line = os::command_line_of(process);
  if (line.empty() || Path(line[0]).filename() != program) return std::nullopt;
  const bool names_dir = std::ranges::any_of(line, [&](const Path& argument) {
    std::error_code ignored;
    for (Path ancestor = argument; ancestor.is_absolute() && ancestor.has_relative_path();
         ancestor = ancestor.parent_path()) {
      if (std::filesystem::equivalent(ancestor, dir, ignored)) return true;
    }
    return false;
  });
  return names_dir ? std::optional(process) : std::nullopt;
}

Result<Stopping> Stopping::of(pid_t process) {
  if (const std::optional<os::ProcessInfo> info = os::process_info(process))
    return Stopping(process, info->start_time);
  return fail(Code::io, "can't find process " + std::to_string(process) +
                            " to stop it; it may have exited already");
}

bool Stopping::is_running() const {
  const std::optional<os::ProcessInfo> info = os::process_info(process_);
  return info && info->start_time == start_time_;
}

Status Stopping::send(int signal) const {
  if (!is_running() || ::kill(process_, signal) == 0 || errno == ESRCH) return Done{};
  return cannot("stop", "process " + std::to_string(process_));
}

Status Stopping::call() const { return send(SIGTERM); }

// POSIX lets only a parent wait for a process, so this polls.
Result<Stopped> Stopping::wait(std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  Stopped how = Stopped::on_request;
  while (is_running()) {
    if (how == Stopped::on_request && std::chrono::steady_clock::now() >= deadline) {
      QUORATE_CHECK(send(SIGKILL));
      how = Stopped::by_force;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return how;
}

Result<std::vector<std::uint16_t>> free_ports(std::size_t count) {
  boost::asio::io_context loop;
  std::vector<tcp::acceptor> acceptors;  // until all are found, so that they differ
  std::vector<std::uint16_t> ports;
  for (std::size_t i = 0; i < count; ++i) {
    acceptors.emplace_back(loop);
    boost::system::error_code failed = bind(acceptors.back(), 0);
    const std::uint16_t port = failed ? 0 : acceptors.back().local_endpoint(failed).port();
    if (failed) return fail(Code::io, "no free port on 127.0.0.1: " + failed.message());
    ports.push_back(port);
  }
  return ports;
}

bool is_free(std::uint16_t port) {
  boost::asio::io_context loop;
  tcp::acceptor acceptor(loop);
  return !bind(acceptor, port);
}

bool is_listening(std::uint16_t port) {
  return connects_to(tcp::endpoint(boost::asio::ip::address_v4::loopback(), port));
}

bool is_listening(const std::filesystem::path& socket) {
  return socket.native().size() < sizeof(sockaddr_un::sun_path) &&  // else Asio throws
         connects_to(boost::asio::local::stream_protocol::endpoint(socket.native()));
}

bool is_ip_address(const std::string& text) {
  in6_addr address{};
  return inet_pton(AF_INET, text.c_str(), &address) == 1 ||
         inet_pton(AF_INET6, text.c_str(), &address) == 1;
}

}  // namespace quorate::dev
