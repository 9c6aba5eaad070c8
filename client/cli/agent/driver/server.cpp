#include "client/cli/agent/driver/server.h"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>

#include "client/cli/agent/driver/peer.h"
#include "client/cli/agent/driver/process.h"
#include "client/cli/agent/driver/socket.h"

namespace quorate::agent {
namespace {

constexpr std::string_view speaker = "quorate agent: ";

Time time_now() {
  using namespace std::chrono;
  return {static_cast<std::uint64_t>(steady_clock::now().time_since_epoch() / milliseconds(1)),
          static_cast<std::uint64_t>(system_clock::now().time_since_epoch() / seconds(1))};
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

class Server {
 public:
  Server(Agent& agent, const ServerOptions& surroundings, const Listening& listening)
      : agent_(agent), surroundings_(surroundings), listening_(listening) {}

  // Waits for something to happen, and deals with it. False once `stop` is readable.
  bool step(const OpenFile& stop) {
    const Time now = time_now();
    perform(agent_.tick(now));
    const std::optional<std::uint64_t> next = agent_.next_tick_ms(now);
    int timeout_ms = next ? static_cast<int>(*next - std::min(*next, now.monotonic_ms)) : -1;

    const bool has_room = callers_.size() < room_;
    std::vector<pollfd> watched = {{stop.number(), POLLIN, 0},
                                   {has_room ? listening_.socket.number() : -1, POLLIN, 0}};
    std::map<ConnectionId, std::size_t> places;
    for (const auto& [id, caller] : callers_) {
      places[id] = watched.size();
      watched.push_back(watch(caller.client));
      if (caller.turn != Caller::Turn::client) watched.back().events = 0;  // only its hanging up
      if (caller.turn == Caller::Turn::upstream) watched.push_back(watch(caller.upstream));
      if (!caller.client.is_open() || watched.back().fd < 0) timeout_ms = 0;
    }
    std::vector<JobId> running;
    for (const auto& [id, job] : jobs_) {
      running.push_back(id);
      watched.push_back({job.number(), POLLIN, 0});
      if (job.number() < 0) timeout_ms = 0;
    }
    ::poll(watched.data(), watched.size(), timeout_ms);

    for (const JobId id : running) attend_job(id);
    for (const auto& [id, place] : places) attend_caller(id, watched[place]);
    if (watched[1].revents != 0) accept();
    return watched[0].revents == 0;
  }

 private:
  void accept() {
    OpenFile socket(
        ::accept4(listening_.socket.number(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    const bool lacks_files = socket.number() < 0 && errno == EMFILE && !callers_.empty();
    room_ = lacks_files ? callers_.size() : connections_limit;
    const std::optional<pid_t> peer = admitted_peer(socket);
    if (!peer) return;
    // Or one host that the agent is forwarded to could take all. 0 is every process of another namespace.
    constexpr std::ptrdiff_t most_of_one_process = 100;
    const auto is_its = [&](const auto& one) { return one.second.process == *peer; };
    if (*peer != 0 && std::ranges::count_if(callers_, is_its) >= most_of_one_process) return;
    callers_.try_emplace(++last_id_, *peer, std::move(socket), surroundings_.upstream);
    agent_.set_hosts(surroundings_.hosts());
    agent_.opened(last_id_, program_of(*peer));
  }

  void attend_caller(ConnectionId id, const pollfd& client) {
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

  void attend_job(JobId id) {
    const std::optional<JobEnd> end = jobs_.at(id).end();
    if (!end) return;
    jobs_.erase(id);
    perform(agent_.ended(id, *end, time_now()));
  }

  void perform(Actions actions) {
    for (Action& action : actions) std::visit([this](auto& one) { this->act(one); }, action);
  }
  void act(const Reply& reply) {
    Caller& caller = callers_.at(reply.connection);
    caller.turn = Caller::Turn::client;
    caller.client.send(reply.message);
  }
  void act(PassOn& pass) {
    Caller& caller = callers_.at(pass.connection);
    caller.turn = Caller::Turn::upstream;
    caller.upstream.send(pass.message);
    wipe(pass.message);
  }
  void act(const Start& start) {
    jobs_.try_emplace(start.id, [&] { return surroundings_.work(start.job); });
  }
  void act(const Cancel& cancel) { jobs_.erase(cancel.id); }
  void act(const Log& log) { surroundings_.log(std::string(speaker) + log.words); }
  void act(const Tell& tell) {
    write_to_terminal(callers_.at(tell.connection).process,
                      std::string(speaker) + tell.words + "\r\n");
  }

  Agent& agent_;
  const ServerOptions& surroundings_;
  const Listening& listening_;
  std::size_t room_ = connections_limit;
  ConnectionId last_id_ = 0;
  std::map<ConnectionId, Caller> callers_;
  std::map<JobId, Process> jobs_;
};

}  // namespace

Status serve(Agent& agent, const ServerOptions& surroundings) {
  ::prctl(PR_SET_DUMPABLE, 0);  // no core file, and no debugger of the user's reads a key
  sigset_t ending;
  ::sigemptyset(&ending);
  for (const int signal : {SIGTERM, SIGINT, SIGHUP}) {
    struct sigaction inherited {};
    ::sigaction(signal, nullptr, &inherited);
    if (inherited.sa_handler != SIG_IGN) ::sigaddset(&ending, signal);  // nohup
  }
  const OpenFile stop(::signalfd(-1, &ending, SFD_CLOEXEC));
  if (stop.number() < 0 || ::pthread_sigmask(SIG_BLOCK, &ending, nullptr) != 0) {
    return fail(Code::io, "cannot wait for signals");
  }
  QUORATE_TRY(const Listening listening, listen_at(surroundings.socket));
  surroundings.listening();
  Server server(agent, surroundings, listening);
  while (server.step(stop)) {
  }
  ::unlink(surroundings.socket.c_str());
  return Done{};
}

}  // namespace quorate::agent
