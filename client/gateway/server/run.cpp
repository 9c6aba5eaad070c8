#include "client/gateway/server/run.h"

#include <spdlog/sinks/ostream_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/signal_set.hpp>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <limits>
#include <memory>
#include <sstream>
#include <string>
#include <system_error>

#include "client/gateway/authorizer.h"
#include "client/gateway/config.h"
#include "client/gateway/server/gateway.h"
#include "client/gateway/server/grants.h"
#include "client/gateway/server/login_pages.h"
#include "client/gateway/server/refresher.h"
#include "client/gateway/server/status_page.h"
#include "client/gateway/trust_state.h"
#include "crypto/base/invariant.h"
#include "crypto/base/system_entropy.h"
#include "platform/net/listen.h"
#include "platform/net/server.h"
#include "platform/net/systemd.h"
#include "platform/os/clock.h"
#include "platform/os/heap.h"
#include "platform/os/open_file.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "proto/attestation/policy_lint.h"

namespace quorate::gateway {

// A gateway's configuration in words, for whoever is about to rely on it.

// Lines that end with a line feed.
std::string formatted(const Config& config, const TrustState& trust_state,
                      const std::filesystem::path& folder, std::uint64_t now_s);

namespace {

namespace asio = boost::asio;
namespace fs = std::filesystem;

Result<Config> read_config(const fs::path& file) {
  const Result<std::string> text = read_path(file, settings::file_limit, Pipes::read);
  if (!text) return fail(Code::configuration, text.error().message);
  return parse(*text, file.string());
}

void write_to_log(const std::string& line) { spdlog::info("{}", line); }

// Its section [login], if it has one.
Result<std::optional<login::Settings>> read_login(Config& config) {
  if (!config.login) return std::optional<login::Settings>{};
  QUORATE_TRY(login::Settings settings, login::read_settings(*std::move(config.login)));
  if (settings.ttl_s > statement::longest_access_s &&
      (!config.trust || config.trust->quorum.empty() || !config.needs_revocation))
    return fail(Code::configuration,
                "[login]: a `life` of more than 1h needs `quorum` in [trust], whose nodes confirm "
                "the revocation list, and no `revocation` in not_demanded");
  config.provider_names[settings.provider.identifier] = settings.provider.name;
  return std::optional(std::move(settings));
}

void set_log_pattern(spdlog::logger& logger) {
  logger.set_pattern("%Y-%m-%dT%H:%M:%S.%eZ %l %v", spdlog::pattern_time_type::utc);
}

// Of each decision one line, a JSON object, among the others.
class LogBook final : public GatewayObserver {
 public:
  LogBook() { set_log_pattern(gatherer_); }

  void saw(const Record& record) override { spdlog::info("decision {}", to_json(record)); }
  // One system call for all lines. The stream's lock keeps other threads' lines out of them.
  Status saw_all(const std::vector<const Record*>& records) override {
    if (records.empty()) return Done{};
    for (const Record* record : records) gatherer_.info("decision {}", to_json(*record));
    const std::string_view lines = gathered_.view();
    const bool is_written = std::fwrite(lines.data(), 1, lines.size(), stderr) == lines.size();
    const std::error_code error(errno, std::generic_category());
    gathered_.str("");
    if (is_written) return Done{};
    gathered_ << '\n';  // the next line must not go on from half of one
    return fail(Code::io,
                "decisions could not be written to the log, and were answered with 503: " +
                    error.message() + ". Free up space where standard error is written");
  }
  // One line for many: who can make us busy must not fill the disk as well.
  void turned_away() override {
    const std::uint64_t now_s = unix_s();
    const std::lock_guard lock(mutex_);
    ++turned_away_;
    if (now_s == last_s_) return;
    last_s_ = now_s;
    spdlog::warn("{} request(s) answered with 503: the gateway is busy or can't check access",
                 std::exchange(turned_away_, 0));
  }
  void alarm(const std::string& message) override { spdlog::error("{}", message); }

 private:
  std::ostringstream gathered_;
  spdlog::logger gatherer_{"gateway", std::make_shared<spdlog::sinks::ostream_sink_st>(gathered_)};
  std::mutex mutex_;  // guards what follows
  std::uint64_t last_s_ = 0;
  std::uint64_t turned_away_ = 0;
};

class Process {
 public:
  Process(Config config, std::optional<login::Settings> login)
      : config_(std::move(config)),
        login_settings_(std::move(login)),
        signals_(io_, SIGTERM, SIGINT, SIGHUP) {}

  Status run(const RunOptions& options);

 private:
  Status open_login(const fs::path& folder);
  Status open_status(const fs::path& folder);
  Result<std::string> open_servers(const fs::path& folder);
  void watch_signals();
  void stop();

  Config config_;  // its section [status] is read late
  const std::optional<login::Settings> login_settings_;
  asio::io_context io_;
  asio::signal_set signals_;
  SystemEntropy entropy_;
  LogBook log_;
  std::unique_ptr<StatusPage> status_;  // hears of decisions until the gateway has stopped
  std::unique_ptr<Memory> memory_;
  std::unique_ptr<Authorizer> validator_;
  std::unique_ptr<Gateway> gateway_;
  std::unique_ptr<login::LoginPages> login_;
  std::unique_ptr<Refresher> refresher_;
  std::vector<std::unique_ptr<net::Server>> servers_;  // one for each place
  std::size_t stopped_servers_ = 0;
  std::unique_ptr<net::Server> status_server_;
};

// Logging in with a browser, where the configuration has it.
Status Process::open_login(const fs::path& folder) {
  if (!login_settings_) return Done{};
  QUORATE_TRY(login_, login::LoginPages::open(io_, config_, *login_settings_, folder, *gateway_,
                                              entropy_, write_to_log));
  gateway_->add_pages("/quorate/", *login_, Guard::none);
  gateway_->use(*login_);
  return Done{};
}

// The page behind the gateway's own rule; and where [status] says so, with the metrics, for this
// machine.
Status Process::open_status(const fs::path& folder) {
  if (!config_.status) return Done{};
  QUORATE_TRY(const StatusSettings settings, StatusSettings::read(*config_.status, folder));
  QUORATE_TRY(status_,
              StatusPage::open(settings, config_.name, [this] { return gateway_->trust_state(); }));
  gateway_->add(*status_);
  gateway_->add_pages(StatusPage::path, *status_, Guard::rule);
  if (!settings.listen) return Done{};
  QUORATE_TRY(const net::Endpoint endpoint,
              net::resolve(settings.listen->host, settings.listen->port));
  if (!endpoint.address.address().is_loopback()) {
    return fail(Code::configuration,
                "gateway.toml: [status] listens on a loopback address only, not on " +
                    settings.listen->host);
  }
  QUORATE_TRY(status_server_, net::Server::open(io_, {endpoint.address}, status_->endpoint()));
  spdlog::info("status page on {}", endpoint.text());
  return Done{};
}

// Where it is asked, as proxies and sshd must be told. `folder`: of gateway.toml.
std::filesystem::path absolute_socket(const Config& config, const std::filesystem::path& folder) {
  std::error_code unknown;
  return std::filesystem::absolute(folder / config.socket_file, unknown).lexically_normal();
}

// Says where they listen.
Result<std::string> Process::open_servers(const fs::path& folder) {
  std::string bound;
  if (!config_.socket_file.empty()) {
    bound = absolute_socket(config_, folder).string();
    net::Settings settings;
    settings.socket = folder / config_.socket_file;
    QUORATE_TRY(servers_.emplace_back(), net::Server::open(io_, settings, *gateway_));
  }
  if (config_.listen_port != 0) {
    net::Settings settings;
    QUORATE_TRY(const auto endpoint, net::resolve(config_.listen_host, config_.listen_port));
    settings.listen = endpoint.address;
    QUORATE_TRY(servers_.emplace_back(), net::Server::open(io_, settings, *gateway_));
    if (const auto warning = endpoint.loopback_warning()) spdlog::warn("{}", *warning);
    bound += (bound.empty() ? "" : " and ") + endpoint.text();
  }
  return bound;
}

void Process::watch_signals() {
  signals_.async_wait([this](boost::system::error_code cancelled, int signal) {
    if (cancelled) return;
    if (signal == SIGHUP) {
      refresher_->hurry();
      return watch_signals();
    }
    stop();
  });
}

void Process::stop() {
  for (const auto& server : servers_) {
    server->stop([this] {
      if (++stopped_servers_ == servers_.size()) io_.stop();
    });
  }
}

Status Process::run(const RunOptions& options) {
  const fs::path folder = options.config.parent_path();
  QUORATE_TRY(memory_, Memory::open(folder / config_.memory_file));
  if (options.restored == Restored::yes) {
    // As long as verify() has anything remembered that it allows at this moment, and a second.
    QUORATE_CHECK(memory_->forget_until(unix_s() + statement::longest_access_s +
                                        2 * attestation::max_skew_s + 1));
  }
  refresher_ = std::make_unique<Refresher>(config_, folder, write_to_log);
  QUORATE_TRY(auto trust_state, refresher_->begin(*memory_));
  validator_ = std::make_unique<Authorizer>(config_, *memory_, entropy_);
  gateway_ = std::make_unique<Gateway>(io_, config_, *validator_, *memory_, unix_s);
  gateway_->add(log_);  // first: what it fails to write is no decision for the others
  gateway_->add(*refresher_);
  gateway_->learn(std::move(trust_state));
  QUORATE_CHECK(open_login(folder));
  QUORATE_CHECK(open_status(folder));
  QUORATE_TRY(const std::string bound, open_servers(folder));
  refresher_->follow(*gateway_);
  watch_signals();
  spdlog::info("{} listens on {}", config_.name, bound);
  notify_systemd("READY=1");
  io_.run();
  refresher_->stop();
  gateway_->stop();
  spdlog::info("stopped");
  return Done{};
}

std::string line_of(const Route& route) {
  const std::string methods = joined(route.methods, ",");
  return "  " + (methods.empty() ? "any method" : methods) + " " + route.pattern() +
         (route.is_public() ? "   is PUBLIC"
                            : "   takes " + route.action + " on " + route.resource) +
         "\n";
}

std::string listen_addresses_text(const Config& config, const std::filesystem::path& folder) {
  const std::string socket =
      config.socket_file.empty() ? "" : absolute_socket(config, folder).string();
  if (config.listen_port == 0) return socket;
  return socket + (socket.empty() ? "" : " and ") + config.listen_host + ":" +
         std::to_string(config.listen_port);
}

}  // namespace

Status run(const RunOptions& options) {
  keep_freed_memory();
  spdlog::set_default_logger(std::make_shared<spdlog::logger>(
      "gateway", std::make_shared<spdlog::sinks::stderr_sink_mt>()));
  set_log_pattern(*spdlog::default_logger());
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));  // whoever reads the log may go away
  QUORATE_TRY(Config config, read_config(options.config));
  for (const std::string& note : config.notes) spdlog::warn("{}", note);
  QUORATE_TRY(std::optional<login::Settings> login, read_login(config));
  if (login) {
    for (const std::string& note : login->notes) spdlog::warn("{}", note);
  }
  return Process(std::move(config), std::move(login)).run(options);
}

Result<std::string> check(const fs::path& file) {
  QUORATE_TRY(Config config, read_config(file));
  QUORATE_TRY(const auto login, read_login(config));
  if (config.status) {
    QUORATE_TRY(const auto status, StatusSettings::read(*config.status, file.parent_path()));
    (void)status;  // only that it is accepted
  }
  std::string notes;
  Refresher refresher(config, file.parent_path(),
                      [&notes](const std::string& line) { notes += "note: " + line + "\n"; });
  QUORATE_TRY(const auto trust_state, refresher.peek());
  if (login) {
    for (const std::string& note : login->notes) notes += "warning: " + note + "\n";
    const oidc::Issuer& provider = login->provider;
    for (const login::Site& site : login->sites) {
      const bool leads_somewhere =
          std::any_of(config.routes.begin(), config.routes.end(),
                      [&](const Route& route) { return route.nearly_fits(site.host, route.path); });
      notes += "browsers at " + site.url + " log in with " + provider.name +
               (leads_somewhere ? "" : ", but can reach nothing: no [[route]] has that host") +
               "\n";
    }
    notes +=
        attestation::format_browsers({provider.name, provider.identifier}, trust_state->policy);
  }
  return formatted(config, *trust_state, file.parent_path(), unix_s()) + notes +
         format_grants(config, login, trust_state->policy, file.parent_path());
}

Result<fs::path> socket_of(const fs::path& file) {
  QUORATE_TRY(const Config config, read_config(file));
  return config.socket_file.empty() ? fs::path() : absolute_socket(config, file.parent_path());
}

std::string formatted(const Config& config, const TrustState& trust_state,
                      const std::filesystem::path& folder, std::uint64_t now_s) {
  std::string out = config.name + ", asked at " + listen_addresses_text(config, folder) + "\n\n";
  for (const Route& route : config.routes) out += line_of(route);
  out += "  anything else   nobody\n";
  if (config.ssh) {
    out += "  ssh   takes " + config.ssh->action + " on " + config.ssh->resource +
           " beside the certificate\n";
    if (config.socket_file.empty()) out += "  but sshd can't ask the gateway without a `socket`\n";
  }
  for (const ssh::PublicKey& root : config.tls_roots)
    out += "  tls   takes the person's own client certificate by " + root.fingerprint() + "\n";
  for (const std::string& note : config.notes) out += "warning: " + note + "\n";
  out += "\n" + attestation::formatted(attestation::lint(trust_state.policy), trust_state.policy) +
         "\n";
  if (!config.needs_bundle) out += "Trust bundles are not checked.\n";
  if (!config.needs_revocation) out += "Nobody can be revoked: there is no revocation list.\n";
  const std::uint64_t until = trust_state.open_until_s();
  if (until <= now_s) {
    out += "Nobody is let in: the trust bundle or the revocation list is missing, or too old.\n";
  } else if (until != std::numeric_limits<std::uint64_t>::max()) {
    out += "In " + std::to_string((until - now_s) / 60) +
           " minutes nobody is let in any more, unless a newer bundle or list arrives.\n";
  }
  return out;
}

}  // namespace quorate::gateway
