#include "client/cli/agent_server.h"

#include <fcntl.h>
#include <poll.h>
#include <sodium/utils.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <optional>
#include <string>
#include <thread>

#include "client/agent/protocol.h"
#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/net/unix_socket.h"
#include "platform/os/clock.h"
#include "platform/os/durable.h"
#include "platform/os/open_file.h"
#include "platform/os/process_info.h"
#include "platform/os/this_process.h"
#include "platform/text/display.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::cli {

// Messages with a u32 length in front, on a socket that is never waited for. It holds one message
// in each direction, and wipes them: `ssh-add` sends private keys through.

class Stream {
 public:
  explicit Stream(OpenFile socket) : socket_(std::move(socket)) {}
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;
  ~Stream();

  int number() const { return socket_.number(); }
  // It closes itself at its end, at an error, and at a length of 0 or above message_limit.
  bool is_open() const { return number() >= 0; }
  bool is_sending() const { return !out_.empty(); }

  void send(ByteView message);
  void flush();
  // The next message, once it is whole and all was sent.
  std::optional<Bytes> receive();

 private:
  bool fill(std::span<std::uint8_t> buffer);

  OpenFile socket_;
  ByteArray<4> length_{};
  Bytes in_;  // empty while the length is read
  std::size_t filled_ = 0;
  Bytes out_;
  std::size_t sent_ = 0;
};

// A job in a forked process: whatever it waits for, a name server, a node or a person, the agent
// does not, and can end it with all that it started. The caller has one thread.

class Process {
 public:
  explicit Process(const std::function<agent::JobEnd()>& work);
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  ~Process();

  // Readable when end() has news; below 0 where the process did not start.
  int number() const { return stream_.number(); }
  std::optional<agent::JobEnd> end();

 private:
  OpenFile start(const std::function<agent::JobEnd()>& work);

  pid_t child_ = -1;
  Stream stream_;
  bool has_ended_ = false;
};

// The agent's Unix sockets. None of them blocks.

struct Listening {
  OpenFile lock;  // on PATH.lock: of two that find a dead agent's socket, one replaces it
  OpenFile socket;
};

// For this user alone. `configuration` where an agent runs there; else as net::listen().
Result<Listening> listen_at(const std::filesystem::path& path);

namespace {

constexpr std::string_view speaker = "quorate agent: ";

agent::Time time_now() { return {steady_ms(), unix_s()}; }

// Takes over what socket() or accept() returned.
OpenFile non_blocking(int number) {
  OpenFile socket = closed_on_exec(number);
  if (number >= 0 && ::fcntl(number, F_SETFL, O_NONBLOCK) != 0) socket.close_now();
  return socket;
}

// No file where nobody listens.
OpenFile connect_to(const std::filesystem::path& path) {
  if (path.empty() || path.native().size() >= sizeof(sockaddr_un::sun_path)) return OpenFile();
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.native().copy(address.sun_path, sizeof address.sun_path);
  OpenFile socket = non_blocking(::socket(AF_UNIX, SOCK_STREAM, 0));
  if (::connect(socket.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) !=
      0) {
    socket.close_now();
  }
  return socket;
}

struct Caller {
  enum class Turn { client, upstream, agent };

  Caller(pid_t its_process, OpenFile socket, const std::filesystem::path& behind)
      : process(its_process), client(std::move(socket)), upstream(connect_to(behind)) {}

  pid_t process;
  Stream client;
  Stream upstream;  // never opened again: a new connection would have lost its bindings
  Turn turn = Turn::client;
};

pollfd watch(const Stream& stream) {
  return {stream.number(), static_cast<short>(stream.is_sending() ? POLLOUT : POLLIN), 0};
}

// Nothing where it is another user's and not root's, or this very process.
std::optional<pid_t> admitted_peer(const OpenFile& socket) {
  const std::optional<os::Peer> peer = os::peer_of(socket);
  if (!peer || (peer->user != ::geteuid() && peer->user != 0) || peer->process == ::getpid())
    return std::nullopt;
  return peer->process;
}

// Empty where the system does not say.
std::string program_of(pid_t caller) {
  const std::string name = os::process_info(caller).value_or(os::ProcessInfo{}).name;
  return name.substr(0, name.find('\n'));
}

// On its controlling terminal, where it has one of this user's that is not our standard error.
void write_to_terminal(pid_t caller, const std::string& text) {
  const dev_t device = os::process_info(caller).value_or(os::ProcessInfo{}).terminal;
  struct stat found{};
  if (device == 0 || (::fstat(STDERR_FILENO, &found) == 0 && found.st_rdev == device)) return;
  const std::filesystem::path path = os::terminal_file(device);
  if (::stat(path.c_str(), &found) != 0 || found.st_uid != ::geteuid()) return;
  const OpenFile terminal(::open(path.c_str(), O_WRONLY | O_NOCTTY | O_NONBLOCK | O_CLOEXEC));
  (void)write_all(terminal.number(), bytes_of(text));
}

void wipe(Bytes& bytes) {
  if (!bytes.empty()) sodium_memzero(bytes.data(), bytes.size());
  bytes.clear();
}

class Server {
 public:
  Server(agent::Agent& agent, const ServerOptions& surroundings, const Listening& listening)
      : agent_(agent), surroundings_(surroundings), listening_(listening) {}

  // Waits for something to happen, and deals with it. False once `stop` is readable.
  bool step(const OpenFile& stop) {
    const agent::Time now = time_now();
    perform(agent_.tick(now));
    const std::optional<std::uint64_t> next = agent_.next_tick_ms(now);
    int timeout_ms = next ? static_cast<int>(*next - std::min(*next, now.monotonic_ms)) : -1;

    const bool has_capacity = callers_.size() < capacity_;
    std::vector<pollfd> watched = {{stop.number(), POLLIN, 0},
                                   {has_capacity ? listening_.socket.number() : -1, POLLIN, 0}};
    std::map<agent::ConnectionId, std::size_t> poll_indexes;
    for (const auto& [id, caller] : callers_) {
      poll_indexes[id] = watched.size();
      watched.push_back(watch(caller.client));
      if (caller.turn != Caller::Turn::client) watched.back().events = POLLHUP;
      if (caller.turn == Caller::Turn::upstream) watched.push_back(watch(caller.upstream));
      if (!caller.client.is_open() || watched.back().fd < 0) timeout_ms = 0;
    }
    std::vector<agent::JobId> running;
    for (const auto& [id, job] : jobs_) {
      running.push_back(id);
      watched.push_back({job.number(), POLLIN, 0});
      if (job.number() < 0) timeout_ms = 0;
    }
    ::poll(watched.data(), static_cast<nfds_t>(watched.size()), timeout_ms);

    for (const agent::JobId id : running) attend_job(id);
    for (const auto& [id, index] : poll_indexes) attend_caller(id, watched[index]);
    if (watched[1].revents != 0) accept();
    return watched[0].revents == 0;
  }

 private:
  void accept() {
    OpenFile socket = non_blocking(::accept(listening_.socket.number(), nullptr, nullptr));
    const bool lacks_files = socket.number() < 0 && errno == EMFILE && !callers_.empty();
    capacity_ = lacks_files ? callers_.size() : connections_limit;
    const std::optional<pid_t> peer = admitted_peer(socket);
    if (!peer) return;
    // Or one host that the agent is forwarded to could take all. 0 is every process of another
    // namespace.
    constexpr std::ptrdiff_t max_per_process = 100;
    const auto is_its = [&](const auto& entry) { return entry.second.process == *peer; };
    if (*peer != 0 && std::ranges::count_if(callers_, is_its) >= max_per_process) return;
    callers_.try_emplace(++last_id_, *peer, std::move(socket), surroundings_.upstream);
    agent_.set_hosts(surroundings_.hosts());
    agent_.opened(last_id_, program_of(*peer));
  }

  void attend_caller(agent::ConnectionId id, const pollfd& client) {
    Caller& caller = callers_.at(id);
    if (!caller.client.is_open() || (client.revents & (POLLHUP | POLLERR)) != 0) {
      callers_.erase(id);
      perform(agent_.closed(id));
    } else if (caller.turn == Caller::Turn::upstream) {
      const std::optional<Bytes> answer = caller.upstream.receive();
      if (!answer && caller.upstream.is_open()) return;
      caller.turn = Caller::Turn::agent;
      perform(agent_.answered(id, answer, time_now()));
    } else if (caller.turn == Caller::Turn::client && client.revents != 0) {
      std::optional<Bytes> message = caller.client.receive();
      if (!message) return;
      caller.turn = Caller::Turn::agent;
      perform(agent_.received(id, *message, time_now()));
      wipe(*message);
    }
  }

  void attend_job(agent::JobId id) {
    const std::optional<agent::JobEnd> end = jobs_.at(id).end();
    if (!end) return;
    jobs_.erase(id);
    perform(agent_.ended(id, *end, time_now()));
  }

  void perform(agent::Actions actions) {
    for (agent::Action& action : actions)
      std::visit([this](auto& alternative) { this->act(alternative); }, action);
  }
  void act(const agent::Reply& reply) {
    Caller& caller = callers_.at(reply.connection);
    caller.turn = Caller::Turn::client;
    caller.client.send(reply.message);
  }
  void act(agent::Forward& pass) {
    Caller& caller = callers_.at(pass.connection);
    caller.turn = Caller::Turn::upstream;
    caller.upstream.send(pass.message);
    wipe(pass.message);
  }
  void act(const agent::Start& start) {
    jobs_.try_emplace(start.id, [&] { return surroundings_.work(start.job); });
  }
  void act(const agent::Cancel& cancel) { jobs_.erase(cancel.id); }
  void act(const agent::Log& log) { surroundings_.log(std::string(speaker) + log.message); }
  void act(const agent::NotifyUser& notice) {
    write_to_terminal(callers_.at(notice.connection).process,
                      std::string(speaker) + notice.message + "\r\n");
  }

  agent::Agent& agent_;
  const ServerOptions& surroundings_;
  const Listening& listening_;
  std::size_t capacity_ = connections_limit;
  agent::ConnectionId last_id_ = 0;
  std::map<agent::ConnectionId, Caller> callers_;
  std::map<agent::JobId, Process> jobs_;
};

void end_group(int /*signal*/) { ::kill(0, SIGKILL); }

// Nothing of a job outlives an agent that is killed. The agent never writes to the job's socket, so
// a read returns only when the agent is gone.
void end_group_with_agent(int socket) {
  char ignored = 0;
  while (::recv(socket, &ignored, 1, 0) < 0 && errno == EINTR) {
  }
  end_group(SIGTERM);
}

// noexcept: nothing may unwind into the copy of the agent, whose destructors remove its socket.
[[noreturn]] void run_child(const std::function<agent::JobEnd()>& work,
                            const OpenFile& socket) noexcept {
  constexpr int socket_fd = 3;
  // In a session of its own, a passphrase is asked by SSH_ASKPASS, and not on a terminal that the
  // agent shares with a shell.
  if (::setsid() < 0 || std::signal(SIGTERM, end_group) == SIG_ERR ||
      ::dup2(socket.number(), socket_fd) < 0)
    ::_exit(1);
  Stream to_agent(closed_on_exec(socket_fd));
  for (const int number : os::open_files_from(socket_fd + 1)) ::close(number);
  std::thread(end_group_with_agent, socket_fd).detach();
  ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  const agent::JobEnd end = work();
  ssh::Writer out;
  out.u8(static_cast<std::uint8_t>(end.ending)).text(end.message);
  to_agent.send(out.string(end.bytes).string(end.signature).bytes());
  ::_exit(0);
}

Result<agent::JobEnd> read_end(ByteView message) {
  ssh::Reader in(message);
  QUORATE_TRY(const std::uint8_t ending, in.u8("the ending"));
  QUORATE_TRY(const ByteView text, in.string(ssh::no_limit, "the words"));
  QUORATE_TRY(const ByteView bytes, in.string(ssh::no_limit, "the bytes"));
  QUORATE_TRY(const ByteView signature, in.string(ssh::no_limit, "the signature"));
  return agent::JobEnd{static_cast<agent::Ending>(ending), std::string(text_of(text)),
                       Bytes(bytes.begin(), bytes.end()),
                       Bytes(signature.begin(), signature.end())};
}

}  // namespace

Status serve(agent::Agent& agent, const ServerOptions& surroundings) {
  (void)os::hide_memory();  // `ssh-add` sends private keys through
  QUORATE_TRY(const OpenFile stop, os::catch_stop_signals());
  QUORATE_TRY(const Listening listening, listen_at(surroundings.socket));
  surroundings.listening();
  Server server(agent, surroundings, listening);
  while (server.step(stop)) {
  }
  ::unlink(surroundings.socket.c_str());
  return Done{};
}

Process::Process(const std::function<agent::JobEnd()>& work) : stream_(start(work)) {}

OpenFile Process::start(const std::function<agent::JobEnd()>& work) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) != 0) return OpenFile();
  OpenFile parent_end = closed_on_exec(ends[0]);
  const OpenFile child_end(ends[1]);
  child_ = ::fork();
  if (child_ == 0) run_child(work, child_end);
  return parent_end;
}

Process::~Process() {
  if (child_ < 0) return;
  ::kill(child_, SIGKILL);
  // What a finished job leaves stays: a token's command may have opened the user's browser.
  if (!has_ended_) ::kill(-child_, SIGKILL);
  ::waitpid(child_, nullptr, 0);
}

std::optional<agent::JobEnd> Process::end() {
  const std::optional<Bytes> message = stream_.receive();
  if (!message && stream_.is_open()) return std::nullopt;
  has_ended_ = message.has_value();
  return read_end(message.value_or(Bytes()))
      .value_or(agent::JobEnd{agent::Ending::refused,
                              "the process that asks the quorum died, or did not start"});
}

Result<Listening> listen_at(const std::filesystem::path& path) {
  const auto failed = [&] {
    const std::string reason = std::generic_category().message(errno);
    return fail(Code::configuration, "cannot listen on " + display(path) + ": " + reason);
  };
  const std::string lock_path = path.string() + ".lock";
  OpenFile lock(::open(lock_path.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (lock.number() < 0) return failed();
  if (!lock_file(lock, IfLocked::give_up)) {
    return fail(Code::configuration, "another agent is already listening on " + display(path) +
                                         "; stop it, or use another socket");
  }
  QUORATE_TRY(OpenFile socket, net::listen_at(path, 0600));
  if (::fcntl(socket.number(), F_SETFL, O_NONBLOCK) != 0) return failed();
  return Listening{std::move(lock), std::move(socket)};
}

Stream::~Stream() {
  wipe(in_);
  wipe(out_);
}

void Stream::send(ByteView message) {
  ssh::Writer frame;
  frame.string(message);
  wipe(out_);
  out_ = std::move(frame).bytes();
  sent_ = 0;
  flush();
}

void Stream::flush() {
  while (is_open() && sent_ < out_.size()) {
    const ssize_t sent = ::send(number(), &out_[sent_], out_.size() - sent_, MSG_NOSIGNAL);
    if (sent < 0 && errno == EAGAIN) return;
    if (sent < 0) return socket_.close_now();
    sent_ += static_cast<std::size_t>(sent);
  }
  wipe(out_);
}

bool Stream::fill(std::span<std::uint8_t> buffer) {
  while (filled_ < buffer.size()) {
    const ssize_t bytes_read =
        ::recv(number(), &buffer[filled_], buffer.size() - filled_, MSG_DONTWAIT);
    if (bytes_read <= 0) {
      if (bytes_read == 0 || errno != EAGAIN) socket_.close_now();
      return false;
    }
    filled_ += static_cast<std::size_t>(bytes_read);
  }
  filled_ = 0;
  return true;
}

std::optional<Bytes> Stream::receive() {
  flush();
  if (!is_open() || is_sending()) return std::nullopt;
  if (in_.empty()) {
    if (!fill(length_)) return std::nullopt;
    const std::uint32_t length = ssh::Reader(length_).u32("the length").value_or(0);
    if (length == 0 || length > agent::message_limit) {
      socket_.close_now();
      return std::nullopt;
    }
    in_.resize(length);
  }
  if (!fill(in_)) return std::nullopt;
  return std::exchange(in_, {});
}

}  // namespace quorate::cli
