#include "client/operations/dev/service.h"

#include <thread>

#include "client/home/files.h"

namespace quorate::dev {
namespace {

constexpr std::chrono::seconds service_starts_within(60);
constexpr std::chrono::seconds service_stops_within(10);
constexpr std::chrono::milliseconds between_tries(20);

}  // namespace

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
    const std::string reason =
        is_gone ? " exited before it answered" : " is not ready: " + ready.error().message;
    return fail(is_gone ? Code::tool_failed : Code::timed_out,
                service.program + reason + "; the end of " + log.string() + ":\n" + tail(log, 10));
  }
}

Result<StoppedNode> halt(const Service& service) {
  using How = StoppedNode::How;
  const std::optional<pid_t> process = service.running();
  if (!process) return StoppedNode{service.name(), How::was_not_running};
  Result<Stopping> stopping = Stopping::of(*process);
  if (!stopping || service.running() != process)
    return StoppedNode{service.name(), How::was_not_running};
  QUORATE_CHECK(stopping->call());
  QUORATE_TRY(const Stopped stopped, stopping->wait(service_stops_within));
  return StoppedNode{service.name(),
                     stopped == Stopped::by_force ? How::by_force : How::on_request};
}

}  // namespace quorate::dev
