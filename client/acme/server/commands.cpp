#include "client/acme/server/commands.h"

#include <fcntl.h>
#include <sodium.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include <boost/asio/signal_set.hpp>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "client/acme/invitations.h"
#include "client/acme/server/front_end.h"
#include "client/operations/base/client.h"
#include "client/operations/base/validity.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "platform/net/systemd.h"
#include "platform/os/durable.h"
#include "platform/os/open_file.h"
#include "proto/statement/statement.h"

namespace quorate::front_end {

std::string json_of(const Error& error) {
  nlohmann::json json;
  json["error"] = {{"code", std::string(name(error.code))}, {"message", printable(error.message)}};
  return json.dump();
}

Result<Config> read_config(const Path& folder) {
  const Path file = folder / config_file;
  const Result<std::string> text = read_path(file, settings::file_limit, Pipes::refused);
  if (text) return parse_config(*text, file.string());
  return fail(Code::configuration,
              text.error().message + "; DIR is the folder that `quorate-acme init` makes");
}

Result<Printed> run_invite(const InviteOptions& options) {
  constexpr std::uint64_t longest_s = std::uint64_t{3'660} * 86'400;
  QUORATE_TRY(const Config config, read_config(options.folder));
  const Result<std::uint64_t> period_s = operations::parse_days(options.period, 366);
  if (!period_s) return fail(Code::usage, "--for: " + period_s.error().message);
  if (*period_s == 0 || *period_s > longest_s)
    return fail(Code::usage, "--for takes a period of up to ten years, as in 7d");
  const std::uint64_t until_s = operations::now_s() + *period_s;
  SystemEntropy entropy;
  QUORATE_TRY(const Invitation invitation,
              add_invitation(options.folder, {options.name, options.uses, until_s}, entropy));

  constexpr int variant = sodium_base64_VARIANT_URLSAFE_NO_PADDING;
  char encoded[sodium_base64_ENCODED_LEN(32U, variant)];
  const std::string key = sodium_bin2base64(encoded, sizeof encoded, invitation.key.expose().data(),
                                            invitation.key.expose().size(), variant);
  std::string text = "key id:  " + invitation.id + "\nMAC key: " + key + "\nIt makes " +
                     std::to_string(options.uses) + (options.uses == 1 ? " account" : " accounts") +
                     " at " + config.url + "/directory, until " + statement::utc(until_s) + ".\n";
  if (!config.needs_invitations)
    text += "Accounts need no invitation until acme.toml has `invitations = true`.\n";
  const nlohmann::json json = {{"name", options.name},
                               {"key_id", invitation.id},
                               {"mac_key", key},
                               {"uses", options.uses},
                               {"expires", until_s}};
  return Printed{text, json.dump()};
}

namespace {

Result<OpenFile> lock_folder(const Path& folder) {
  const Path path = folder / "run.lock";
  OpenFile file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (file.number() < 0) return cannot("open", path.string());
  if (lock_file(file, IfLocked::give_up)) return file;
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
  Status run(const Config& config, const Path& folder) {
    const auto listening = [this, url = config.url](const Result<std::string>& address) {
      on_listening(address, url);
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
  void on_listening(const Result<std::string>& address, const std::string& url) {
    if (!address) {
      end_ = Unexpected(address.error());
      return io_.stop();
    }
    const std::string line =
        "listening on " + *address + "; the directory is " + url + "/directory";
    spdlog::info("{}", line);
    static_cast<void>(std::puts(line.c_str()));
    static_cast<void>(std::fflush(stdout));
    notify_systemd("READY=1");
  }

  void watch_signals() {
    signals_.async_wait([this](boost::system::error_code cancelled, int signal) {
      if (cancelled) return;
      if (signal == SIGHUP) {
        front_end_->refresh();
        return watch_signals();
      }
      notify_systemd("STOPPING=1");
      front_end_->stop([this] { io_.stop(); });
    });
  }

  boost::asio::io_context io_;
  boost::asio::signal_set signals_{io_, SIGTERM, SIGINT, SIGHUP};
  std::unique_ptr<front_end::FrontEnd> front_end_;
  Status end_ = Done{};
};

}  // namespace

Status run_server(const Path& folder) {
  spdlog::set_default_logger(
      std::make_shared<spdlog::logger>("acme", std::make_shared<spdlog::sinks::stderr_sink_mt>()));
  spdlog::set_pattern("%Y-%m-%dT%H:%M:%S.%eZ %l %v", spdlog::pattern_time_type::utc);
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));  // whoever reads our output may go away
  allow_all_descriptors();
  QUORATE_TRY(const Config config, read_config(folder));
  QUORATE_TRY(const OpenFile lock, lock_folder(folder));
  return Serving().run(config, folder);
}

}  // namespace quorate::front_end
