// What `dev up` and `dev down` do each time for a quorum with ACME.

#include <thread>

#include "client/home/file.h"
#include "client/home/home.h"
#include "client/operations/dev/acme.h"
#include "client/operations/dev/port.h"
#include "client/operations/dev/process.h"
#include "proto/io/page.h"

namespace quorate::dev {
namespace {

constexpr std::chrono::seconds service_starts_within(60);
constexpr std::chrono::seconds service_stops_within(10);
constexpr std::chrono::seconds directory_answers_within(5);
constexpr std::chrono::milliseconds between_tries(20);
constexpr std::size_t roster_copy_limit = std::size_t{1024} * 1024;

struct Service {
  Path dir;  // has its `pid` and `log`, and its name
  std::string program;

  std::string name() const { return dir.filename().string(); }
  std::optional<pid_t> running() const { return running_service(dir, program); }
};

Service prober_of(const Place& place) { return {place.prober(), "quorate-prober"}; }
Service front_end_of(const Place& place) { return {place.front_end(), "quorate-acme"}; }
Service renewer_of(const Place& place) { return {place.renewer(), "quorate"}; }

Result<LocalService> launch(const Service& service, const std::vector<std::string>& arguments,
                            const Progress& progress) {
  if (const std::optional<pid_t> process = service.running())
    return LocalService{service.name(), *process, true};
  progress("starting " + service.name());
  QUORATE_TRY(const pid_t process, start_in_background(program_beside_us(service.program),
                                                       arguments, service.dir / "log"));
  QUORATE_CHECK(home::write_file(service.dir / "pid", std::to_string(process) + "\n", 0600,
                                 home::Existing::replace));
  return LocalService{service.name(), process, false};
}

Status await(const Service& service, const LocalService& started,
             const std::function<Status()>& is_ready) {
  const auto until = std::chrono::steady_clock::now() + service_starts_within;
  const Path log = service.dir / "log";
  for (;; std::this_thread::sleep_for(between_tries)) {
    const Status ready = is_ready();
    if (ready) return ready;
    const bool is_gone = !started.was_running && has_ended(started.process);
    if (!is_gone && std::chrono::steady_clock::now() < until) continue;
    const std::string why =
        is_gone ? " exited before it answered" : " is not ready: " + ready.error().message;
    return fail(is_gone ? Code::tool_failed : Code::timed_out,
                service.program + why + "; the end of " + log.string() + ":\n" + tail(log, 10));
  }
}

Result<StoppedNode> halt(const Service& service) {
  using How = StoppedNode::How;
  const std::optional<pid_t> process = service.running();
  if (!process) return StoppedNode{service.name(), How::was_not_running};
  Result<Stopping> stopping = Stopping::of(*process);
  if (!stopping || service.running() != process)
    return StoppedNode{service.name(), How::was_not_running};
  QUORATE_CHECK(stopping->ask());
  QUORATE_TRY(const Stopped stopped, stopping->wait(service_stops_within));
  return StoppedNode{service.name(),
                     stopped == Stopped::by_force ? How::by_force : How::on_request};
}

// A node may have moved to another port. The service is stopped then, so that it starts anew.
Status follow_roster(const Place& place, const Service& service, const home::Home& own) {
  QUORATE_TRY(const std::string roster,
              home::read_file(home::Home(place.client()).roster(), roster_copy_limit));
  if (home::read_file(own.roster(), roster_copy_limit).value_or("") == roster) return Done{};
  QUORATE_CHECK(halt(service));
  return home::write_file(own.roster(), roster, 0644, home::Existing::replace);
}

Status fetch_directory(const Place& place, const AcmeSetup& setup) {
  // Setting TLS up costs far more than finding that nobody listens yet.
  if (!is_listening(setup.port)) return fail(Code::io, "it does not listen");
  const std::atomic<bool> is_stopping{false};
  oidc::Connection connection(acme_root_certificate(place).string(),
                              oidc::Connection::Clock::now() + directory_answers_within,
                              is_stopping);
  QUORATE_CHECK(connection.get(setup.directory()));
  return Done{};
}

}  // namespace

Result<LocalService> start_prober(const Place& place, const Progress& progress) {
  const Service service = prober_of(place);
  const Path socket = place.prober_socket();
  QUORATE_TRY(LocalService started, launch(service, {"--socket", socket.string()}, progress));
  QUORATE_CHECK(await(service, started, [&]() -> Status {
    if (is_listening(socket)) return Done{};
    return fail(Code::io, "it does not listen at " + socket.string());
  }));
  return started;
}

Result<std::vector<LocalService>> start_front_end(const Place& place, const AcmeSetup& setup,
                                                  const Progress& progress) {
  const Service front = front_end_of(place);
  const Service renewer = renewer_of(place);
  QUORATE_CHECK(follow_roster(place, front, home::Home(front.dir / "client")));
  QUORATE_CHECK(follow_roster(place, renewer, home::Home(renewer.dir)));
  if (!front.running() && !is_free(setup.port)) {
    return fail(Code::usage, "another program has taken port " + std::to_string(setup.port) +
                                 ", which ACME clients know this quorum by; stop that program");
  }
  QUORATE_TRY(const LocalService serving, launch(front, {"run", front.dir.string()}, progress));

  // Once in the foreground, so that the root's certificate and a fresh CRL are there.
  std::vector<std::string> renewal{"revoke", "--renew", "--home", renewer.dir.string(), "--to"};
  renewal.push_back(place.trust().string());
  if (!home::is_there(acme_crl(place)) || !home::is_there(acme_root_certificate(place)))
    QUORATE_CHECK(halt(renewer));
  if (!renewer.running()) {
    progress("making the revocation list and the CRL");
    QUORATE_CHECK(run(program_beside_us(renewer.program), renewal));
  }
  QUORATE_CHECK(await(front, serving, [&] { return fetch_directory(place, setup); }));
  renewal.insert(renewal.end(), {"--acme", setup.url(), "--gap", "0s", "--every", "2s"});
  QUORATE_TRY(const LocalService renewing, launch(renewer, renewal, progress));
  return std::vector{serving, renewing};
}

Result<std::vector<StoppedNode>> stop_services(const Place& place) {
  std::vector<StoppedNode> out;
  for (const Service& service : {renewer_of(place), front_end_of(place), prober_of(place)}) {
    if (!home::is_there(service.dir / "pid")) continue;  // it never ran here
    QUORATE_TRY(StoppedNode stopped, halt(service));
    out.insert(out.begin(), std::move(stopped));
  }
  return out;
}

}  // namespace quorate::dev
