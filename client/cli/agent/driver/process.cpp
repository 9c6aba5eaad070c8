#include "client/cli/agent/driver/process.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>

#include "proto/ssh/ssh_buffer.h"

namespace quorate::agent {
namespace {

void end_group(int /*signal*/) { ::kill(0, SIGKILL); }

// In a session of its own: a passphrase is then asked by SSH_ASKPASS, and not on a terminal that
// the agent shares with a shell. Nothing of it outlives an agent that is killed.
bool detach_from(pid_t agent) {
  sigset_t none;
  ::sigemptyset(&none);
  return ::setsid() >= 0 && std::signal(SIGTERM, end_group) != SIG_ERR &&
         ::pthread_sigmask(SIG_SETMASK, &none, nullptr) == 0 &&
         ::prctl(PR_SET_PDEATHSIG, SIGTERM) == 0 && ::getppid() == agent;
}

// noexcept: nothing may unwind into the copy of the agent, whose destructors remove its socket.
[[noreturn]] void run_child(const std::function<JobEnd()>& work, const OpenFile& socket,
                            pid_t agent) noexcept {
  constexpr int kept = 3;
  if (!detach_from(agent) || ::dup2(socket.number(), kept) < 0) ::_exit(1);
  ::fcntl(kept, F_SETFD, FD_CLOEXEC);
  ::closefrom(kept + 1);
  ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  const JobEnd end = work();
  ssh::Writer out;
  out.u8(static_cast<std::uint8_t>(end.ending)).text(end.words);
  Stream(OpenFile(kept)).send(out.string(end.bytes).string(end.signature).bytes());
  ::_exit(0);
}

Result<JobEnd> read_end(ByteView message) {
  ssh::Reader in(message);
  QUORATE_TRY(const std::uint8_t ending, in.u8("the ending"));
  QUORATE_TRY(const ByteView words, in.string(ssh::no_limit, "the words"));
  QUORATE_TRY(const ByteView bytes, in.string(ssh::no_limit, "the bytes"));
  QUORATE_TRY(const ByteView signature, in.string(ssh::no_limit, "the signature"));
  return JobEnd{static_cast<Ending>(ending), std::string(text_of(words)),
                Bytes(bytes.begin(), bytes.end()), Bytes(signature.begin(), signature.end())};
}

}  // namespace

Process::Process(const std::function<JobEnd()>& work) : stream_(start(work)) {}

OpenFile Process::start(const std::function<JobEnd()>& work) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return OpenFile();
  OpenFile ours(ends[0]);
  const OpenFile theirs(ends[1]);
  const pid_t agent = ::getpid();
  child_ = ::fork();
  if (child_ == 0) run_child(work, theirs, agent);
  return ours;
}

Process::~Process() {
  if (child_ < 0) return;
  ::kill(child_, SIGKILL);
  // What a finished job leaves stays: a token's command may have opened the user's browser.
  if (!has_ended_) ::kill(-child_, SIGKILL);
  ::waitpid(child_, nullptr, 0);
}

std::optional<JobEnd> Process::end() {
  const std::optional<Bytes> message = stream_.receive();
  if (!message && stream_.is_open()) return std::nullopt;
  has_ended_ = message.has_value();
  return read_end(message.value_or(Bytes()))
      .value_or(JobEnd{Ending::refused, "the process that asks the quorum died, or did not start"});
}

}  // namespace quorate::agent
