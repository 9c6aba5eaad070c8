#include <fcntl.h>
#include <sys/file.h>
#include <sys/resource.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <cstdlib>

#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>
#include <boost/asio/signal_set.hpp>

#include "client/acme/server/commands.h"
#include "client/acme/server/front_end.h"
#include "platform/net/systemd.h"
#include "platform/os/open_file.h"

namespace quorate::acme_program {
namespace {

Result<OpenFile> lock_folder(const Path& folder) {
  const Path path = folder / "run.lock";
  OpenFile file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (file.number() < 0) return cannot("open", path.string());
  if (::flock(file.number(), LOCK_EX | LOCK_NB) == 0) return file;
  if (errno != EWOULDBLOCK) return cannot("lock", path.string());
  return fail(Code::usage, "another `quorate-acme run` uses " + folder.string());
}

// The usual 1,024 are fewer than the connections that strangers may hold open.
void allow_all_descriptors() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

void write_to_log(const front_end::Log& line) {
  switch (line.level) {
    case front_end::Log::Level::info: return spdlog::info("{}", line.text);
    case front_end::Log::Level::warning: return spdlog::warn("{}", line.text);
    case front_end::Log::Level::error: return spdlog::error("{}", line.text);
  }
}

class Serving {
 public:
  Status run(const front_end::Config& config, const Path& folder) {
    const auto listening = [this, url = config.url](const Result<std::string>& place) {
      on_listening(place, url);
    };
    QUORATE_TRY(front_end_,
                front_end::FrontEnd::open(io_, config, folder, {write_to_log, listening}));
    watch_signals();
    io_.run();
    front_end_.reset();
    if (end_) spdlog::info("stopped");
    return end_;
  }

 private:
  void on_listening(const Result<std::string>& place, const std::string& url) {
    if (!place) {
      end_ = Unexpected(place.error());
      return io_.stop();
    }
    const std::string line = "listening on " + *place + "; the directory is " + url + "/directory";
    spdlog::info("{}", line);
    static_cast<void>(std::puts(line.c_str()));
    static_cast<void>(std::fflush(stdout));
    tell_systemd("READY=1");
  }

  void watch_signals() {
    signals_.async_wait([this](boost::system::error_code cancelled, int signal) {
      if (cancelled) return;
      if (signal == SIGHUP) {
        front_end_->refresh();
        return watch_signals();
      }
      tell_systemd("STOPPING=1");
      front_end_->stop([this] { io_.stop(); });
    });
  }

  boost::asio::io_context io_;
  boost::asio::signal_set signals_{io_, SIGTERM, SIGINT, SIGHUP};
  std::unique_ptr<front_end::FrontEnd> front_end_;
  Status end_ = Done{};
};

}  // namespace

Status run(const Path& folder) {
  spdlog::set_default_logger(
      std::make_shared<spdlog::logger>("acme", std::make_shared<spdlog::sinks::stderr_sink_mt>()));
  spdlog::set_pattern("%Y-%m-%dT%H:%M:%S.%eZ %l %v", spdlog::pattern_time_type::utc);
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));  // whoever reads our output may go away
  allow_all_descriptors();
  QUORATE_TRY(const front_end::Config config, read_config(folder));
  QUORATE_TRY(const OpenFile lock, lock_folder(folder));
  return Serving().run(config, folder);
}

}  // namespace quorate::acme_program
