#include "node/program/run.h"

#include <csignal>

#include <spdlog/spdlog.h>
#include <boost/asio.hpp>

#include "crypto/base/hex.h"
#include "crypto/base/system_entropy.h"
#include "crypto/rsa/integer.h"
#include "node/codec/codec.h"
#include "node/config/web.h"
#include "node/core/core.h"
#include "node/custody/memory.h"
#include "node/custody/pkcs11/softhsm.h"
#include "node/program/acme_driver.h"
#include "node/program/clocks.h"
#include "node/program/health_watch.h"
#include "node/program/keys.h"
#include "node/program/log.h"
#include "node/program/page_server.h"
#include "node/program/patience.h"
#include "node/program/pid_file.h"
#include "node/program/policy_files.h"
#include "node/program/recorder.h"
#include "node/program/rsa_signer.h"
#include "node/program/system.h"
#include "node/program/test_modes.h"
#include "node/program/waiting_folder.h"
#include "node/server/batch_threads.h"
#include "node/server/refusal.h"
#include "node/server/rude_service.h"
#include "node/server/server.h"
#include "node/server/stand_in.h"
#include "node/server/worker.h"
#include "node/status/status_page.h"
#include "node/store/newest_verdicts.h"
#include "platform/listener/place.h"
#include "proto/oidc/fetch/fetcher.h"
#include "version.h"

namespace quorate::node {

namespace asio = boost::asio;
namespace fs = std::filesystem;

namespace {

constexpr auto custody_poll = std::chrono::seconds(1);
constexpr auto idle_poll = std::chrono::minutes(1);
constexpr std::size_t verdicts_remembered = 256;  // for what waits for approval

class Node {
 public:
  explicit Node(const RunOptions& options)
      : options_(options), signals_(io_, SIGTERM, SIGINT, SIGHUP) {}

  Status run();

 private:
  Status open_custody();
  Result<bool> try_custody(Complaint& complaint);
  Status wait_out(Code passing, const std::function<Status()>& attempt);
  Status start_core(const std::string& node_toml);
  Status start_worker();
  std::vector<Bytes> root_records();
  server::Service& service();
  Answer ask_self(Ask what, const Now& now);
  Status listen();
  void open_status_page();
  void close_shares();
  void keep_time();
  void take_words();
  void show_waiting();
  void watch_signals();
  void stop();
  void reload();
  std::vector<std::optional<wire::v1::Answer>> answer(std::span<const server::Worker::Asked> asks);
  void say_alarms();
  void start_fetches();
  void on_fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer);

  RunOptions options_;
  asio::io_context io_;
  asio::signal_set signals_;
  SystemEntropy entropy_;
  config::NodeConfig config_;
  std::optional<config::WebSettings> web_;
  std::unique_ptr<store::Store> store_;
  std::unique_ptr<custody::Backend> backend_;
  std::unique_ptr<custody::Custody> custody_;
  std::optional<Keys> keys_;
  std::optional<server::BatchThreads> threads_;
  std::unique_ptr<Core> core_;
  Recorder recorder_;
  HealthWatch health_{io_};
  StatusPage status_page_;  // on the worker's thread, as the core is
  AcmeDriver acme_{io_, recorder_, status_page_};
  std::optional<server::RsaQueue> rsa_;  // outlives the worker, whose replies come through it
  std::unique_ptr<server::Worker> worker_;
  std::unique_ptr<oidc::Fetcher> fetcher_;
  asio::steady_timer closing_{io_};  // of shares
  asio::steady_timer idle_{io_};
  std::unique_ptr<server::StandIn> stand_in_;
  std::unique_ptr<server::RudeService> rude_;  // almost always none
  std::unique_ptr<server::Server> server_;
  std::optional<PageServer> page_server_;
  Status page_outcome_ = Done{};
  bool is_stopping_ = false;
};

Status Node::run() {
  const fs::path& directory = options_.directory;
  QUORATE_TRY(const std::string text, read_text(directory / "node.toml"));
  const std::string file = (directory / "node.toml").string();
  QUORATE_TRY(config_, config::parse(text, file));
  QUORATE_CHECK(complete_validation(config_, directory));
  QUORATE_TRY(web_, config::parse_web(text, file));
  if (config_.requires_memory_lock) QUORATE_CHECK(custody::check_memory_lock());
  QUORATE_CHECK(begin_test_modes(options_, config_.listen_host));
  custody::pkcs11::use_softhsm_configuration(directory);
  QUORATE_TRY(store_, store::Store::open(directory / "node.db"));
  const PidFile pid(directory / "pid");
  watch_signals();
  QUORATE_CHECK(open_custody());
  if (is_stopping_) return Done{};
  threads_.emplace(config_.threads);
  QUORATE_CHECK(wait_out(Code::clock_behind, [&] { return start_core(text); }));
  if (!core_) return Done{};
  QUORATE_CHECK(start_worker());
  QUORATE_CHECK(listen());
  io_.restart();
  if (server_) {
    open_status_page();
    io_.run();
  }
  fetcher_.reset();  // it calls the worker
  worker_->stop();
  rsa_->stop();
  Status stopped = core_->stop(read_clocks());
  say_alarms();
  if (stopped) spdlog::info("stopped");
  return page_outcome_ ? stopped : page_outcome_;
}

Status Node::open_custody() {
  // Without its token the node can't even show who it is. It waits, and says for what.
  Complaint complaint;
  for (;;) {
    QUORATE_TRY(const bool is_open, try_custody(complaint));
    if (is_open || is_stopping_) return Done{};
    io_.restart();
    io_.run_for(custody_poll);  // signals are heard meanwhile
  }
}

Result<bool> Node::try_custody(Complaint& complaint) {
  const auto failed = [&](const Error& error) -> Result<bool> {
    if (error.code == Code::configuration || error.code == Code::io) {
      return tl::unexpected(error);
    }
    complaint.say("custody: " + error.message);
    return false;
  };
  if (!backend_) {
    auto backend = open_backend(options_.directory, config_.custody, *store_,
                                [](const std::string& line) { spdlog::info("{}", line); });
    if (!backend) return failed(backend.error());
    backend_ = std::move(*backend);
    // The oldest pairs give way to the newest: among so many, none that a command of the same home
    // is about to use.
    custody::NonceLimits limits;
    limits.per_peer = 1024;
    custody_ = std::make_unique<custody::Custody>(*backend_, entropy_, limits,
                                                  config_.custody.share_idle_ms);
  }
  auto keys = open_keys(*custody_, *store_);
  if (!keys) return failed(keys.error());
  keys_.emplace(std::move(*keys));
  return true;
}

// Tries until `attempt` no longer fails with `passing`, the wait is over, or the node is told to stop.
Status Node::wait_out(Code passing, const std::function<Status()>& attempt) {
  for (Patience patience(options_.wait); !is_stopping_;) {
    Status done = attempt();
    if (done || done.error().code != passing || !patience.bears(done.error())) return done;
    io_.restart();
    io_.run_for(retry_pause);
  }
  return Done{};
}

Status Node::start_core(const std::string& node_toml) {
  const auto spread = [this](std::size_t count, const auto& work) {
    threads_->spread(count, work);
  };
  const Parts parts{config_,   keys_->identity, keys_->cosigner, *store_,
                    *custody_, entropy_,        spread};
  const ClockWord word =
      options_.accept_clock == AcceptClock::yes ? ClockWord::given : ClockWord::none;
  Result<PolicyFiles> policy = read_policy(options_.directory);
  if (!policy) return tl::unexpected(std::move(policy).error());
  const Now now = read_clocks();
  std::optional<recording::Begin> begin;
  if (options_.record) {
    if (!recorder_.is_on()) {
      QUORATE_TRY(recorder_, Recorder::create(options_.record->file, options_.record->limit_bytes));
    }
    begin = recording::Begin{std::string(version),
                             node_toml,
                             keys_->identity.public_key(),
                             now,
                             word,
                             texts_of(options_.directory, policy),
                             root_records()};
  }
  QUORATE_TRY(core_, Core::start(parts, *std::move(policy), now, word));
  if (begin) recorder_.begin(*begin);  // of the attempt that succeeded
  return Done{};
}

Status Node::start_worker() {
  QUORATE_TRY(const auto verdicts, store::newest_verdicts(*store_, verdicts_remembered));
  for (const Bytes& record : root_records()) status_page_.know(record);
  for (const Bytes& record : verdicts) status_page_.remember(record);
  worker_ = std::make_unique<server::Worker>(
      [this](std::span<const server::Worker::Asked> asks) { return answer(asks); },
      server::Worker::Limits{});
  rsa_.emplace(*worker_, rsa_limits(config_, threads_->count()));
  check_rsa_shares(*rsa_, *core_, *custody_);
  fetcher_ = std::make_unique<oidc::Fetcher>(
      [this](std::uint64_t ticket, const Result<oidc::Documents>& answer) {
        worker_->post([this, ticket, answer] { on_fetched(ticket, answer); });
      },
      [](const std::string& line) { spdlog::info("{}", line); });
  return acme_.start(config_, *core_, *worker_);
}

// Their public records. A database that fails here fails the core as well, which says so.
std::vector<Bytes> Node::root_records() {
  std::vector<Bytes> records;
  if (const auto rows = store_->roots().all()) {
    for (const store::RootRow& row : *rows) records.push_back(row.record);
  }
  return records;
}

// On the worker's thread, like everything that touches the core.
std::vector<std::optional<wire::v1::Answer>> Node::answer(
    std::span<const server::Worker::Asked> asks) {
  std::vector<std::optional<wire::v1::Answer>> answers(asks.size());
  std::vector<Asked> decoded;
  std::vector<const server::Worker::Asked*> formatted;  // of the wire
  std::vector<std::size_t> places;
  bool has_ceremony = false;
  std::vector<Result<Ask>> all(asks.size());
  threads_->spread(asks.size(), [&](std::size_t begin, std::size_t end) {
    for (std::size_t i = begin; i < end; ++i) all[i] = decode(asks[i].ask);
  });
  for (std::size_t i = 0; i < asks.size(); ++i) {
    Result<Ask>& ask = all[i];
    if (ask && acme_.takes(asks[i], *ask, i)) continue;
    if (ask) {
      has_ceremony = has_ceremony || std::holds_alternative<CeremonyAsk>(*ask);
      decoded.push_back({asks[i].client, *std::move(ask), asks[i].protocol});
      formatted.push_back(&asks[i]);
      places.push_back(i);
    } else {
      answers[i] = server::refusal(ask.error());
    }
  }
  if (decoded.empty()) return answers;
  const Now now = read_clocks();
  health_.before(asks, store_->database(), now);
  recorder_.asks(formatted, now);
  const std::int64_t began_us = read_clock_us(CLOCK_MONOTONIC);
  std::vector<RsaWork> deferred;
  const auto said = core_->handle(decoded, now, &deferred);
  for (const RsaWork& work : deferred)
    answer_later(*rsa_, work, worker_->take_reply(places[work.place]));
  recorder_.answers(said, now);
  if (has_ceremony) {
    show_waiting();
    const std::vector<Bytes> roots = root_records();
    for (const Bytes& record : roots) status_page_.know(record);
    if (recorder_.is_on()) recorder_.roots(roots, now);
  }
  const auto took_us = static_cast<std::uint64_t>(read_clock_us(CLOCK_MONOTONIC) - began_us);
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (!said[i]) continue;
    answers[places[i]] = encode(*said[i]);
    if (std::holds_alternative<SignAsk>(decoded[i].ask)) {
      status_page_.count(*said[i], now.wall_ms, took_us);
      log_refused_token(*said[i]);
    }
  }
  say_alarms();
  start_fetches();
  return answers;
}

void Node::say_alarms() {
  for (const std::string& alarm : core_->take_alarms()) spdlog::error("{}", alarm);
}

void Node::start_fetches() {
  for (const oidc::Fetch& fetch : core_->take_fetches()) fetcher_->start(fetch);
}

void Node::on_fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer) {
  const Now now = read_clocks();
  recorder_.fetched(ticket, answer, now);
  if (const Status fetched = core_->fetched(ticket, answer, now); !fetched) {
    spdlog::warn("{}", fetched.error().message);
  }
  worker_->retry_parked();
}

void Node::reload() {
  worker_->post([this] {
    const Now now = read_clocks();
    Result<PolicyFiles> files = read_policy(options_.directory);
    if (recorder_.is_on()) recorder_.reload({now, texts_of(options_.directory, files)});
    const Status loaded = core_->reload(std::move(files), now);
    if (loaded) {
      spdlog::info("policy.toml is in force");
    } else {
      spdlog::error("policy.toml is not loaded, so the previous policy stays in force: {}",
                    loaded.error().message);
    }
    worker_->retry_parked();
  });
}

server::Service& Node::service() {
  stand_in_ = std::make_unique<server::StandIn>(io_, *rsa_, [this] {
    const custody::Health health = custody_->health();
    const bool are_well = health.state == custody::State::ready && health.note.empty();
    return server::StandIn::Keys{custody_->description(), custody::formatted(health), are_well};
  });
  worker_->post([this] {
    const Answer self = ask_self(Describe{}, read_clocks());
    asio::post(io_, [this, answer = encode(self)] { stand_in_->remember(answer); });
  });
  if (!options_.rude) return *stand_in_;
  rude_ = std::make_unique<server::RudeService>(io_, *options_.rude, *stand_in_);
  return *rude_;
}

// On the worker's thread.
Answer Node::ask_self(Ask what, const Now& now) {
  const Asked ask{keys_->identity.public_key(), std::move(what)};
  return *core_->handle({&ask, 1}, now).front();
}

Status Node::listen() {
  listener::Place place;
  QUORATE_CHECK(wait_out(Code::io, [&]() -> Status {
    QUORATE_TRY(place, listener::resolve(config_.listen_host, config_.listen_port));
    return listener::check_is_up(place);
  }));
  if (is_stopping_) return Done{};
  server::Settings settings;
  settings.listen = place.address;
  QUORATE_TRY(server_, server::Server::open(
                           io_, keys_->identity, settings,
                           [this](const ed25519::Point& client) {
                             return config_.find_client(client) != nullptr;
                           },
                           service()));
  if (const auto warning = place.loopback_warning()) spdlog::warn("{}", *warning);
  spdlog::info("{} of quorum {}, custody {}, listening on {}", config_.name, config_.quorum,
               custody_->description(), place.text());
  spdlog::info("identity {}", to_hex(keys_->identity.public_key().bytes()));
  if (rude_) start_rudeness(*rude_, *server_, options_.rude->seed);
  close_shares();
  worker_->post([this] { take_words(); });
  keep_time();
  health_.keep_looking(*worker_, *core_, store_->database());
  if (config_.clients.empty()) {
    spdlog::warn("node.toml has no [[client]]: nobody may connect; `quorate introduce` prints one");
  }
  return Done{};
}

// After listen(), so that a status page always belongs to a node that is serving.
void Node::open_status_page() {
  if (!web_) return;
  const std::uint64_t started_ms = read_clocks().wall_ms;
  const auto look = [this, started_ms](status::Endpoint::Tell tell) {
    worker_->post([this, started_ms, tell = std::move(tell)] {
      const Now now = read_clocks();
      store_->database().look_at_disk();
      Answer self = ask_self(Describe{.with_certificates = true}, now);
      if (auto* const said = std::get_if<Description>(&self)) health_.add_clock(said->health, now);
      status::Overview seen = status_page_.overview(self, config_.quorum, started_ms, now.wall_ms);
      // A core whose disk fails can't describe itself.
      seen.disk_problem = store_->database().problem();
      tell(std::move(seen));
      say_alarms();
    });
  };
  page_server_.emplace(io_, *web_, look, Patience(options_.wait), [this](const Error& error) {
    if (is_stopping_) return;
    page_outcome_ = tl::unexpected(error);
    stop();
  });
  page_server_->open();
}

// On a timer, because no further request may come to close an idle share.
void Node::close_shares() {
  if (config_.custody.share_idle_ms == 0) return;
  custody_->close_shares(read_clocks().clocks);
  closing_.expires_after(custody_poll);
  closing_.async_wait([this](const boost::system::error_code& cancelled) {
    if (!cancelled) close_shares();
  });
}

// Ceremonies expire and roots retire where nobody asks for anything, too.
void Node::keep_time() {
  idle_.expires_after(idle_poll);
  idle_.async_wait([this](const boost::system::error_code& cancelled) {
    if (cancelled) return;
    worker_->post([this] {
      core_->handle({}, read_clocks());
      show_waiting();
      say_alarms();
    });
    keep_time();
  });
}

void Node::take_words() {
  const Status taken = WaitingFolder(options_.directory).take_words([this](ceremony::Ask step) {
    return ask_self(std::move(step), read_clocks());
  });
  if (!taken) spdlog::warn("{}", taken.error().message);
  show_waiting();
  say_alarms();
}

void Node::show_waiting() {
  const Status shown =
      WaitingFolder(options_.directory).show(*store_, keys_->identity.public_key(), config_.name);
  if (!shown)
    spdlog::warn("can't update the list of ceremonies that wait for the operator: {}",
                 shown.error().message);
}

void Node::watch_signals() {
  signals_.async_wait([this](const boost::system::error_code& failed, int signal) {
    if (failed) return;
    if (signal == SIGHUP) {
      spdlog::info("SIGHUP: reading policy.toml again, and trying custody again");
      if (custody_) custody_->retry_now();
      if (worker_) reload();
      if (worker_) worker_->post([this] { take_words(); });
      watch_signals();
      return;
    }
    spdlog::info("stopping");
    stop();
  });
}

void Node::stop() {
  if (std::exchange(is_stopping_, true)) return;
  if (rude_) rude_->stop();
  if (server_) {
    server_->stop([this] { io_.stop(); });
  } else {
    io_.stop();
  }
}

}  // namespace

Status run(const RunOptions& options) {
  start_log();
  if (const Status locked = custody::check_memory_lock(); !locked) {
    spdlog::warn("{}", locked.error().message);
  }
  (void)rsa::lock_secrets();  // that memory is not locked was just said
  Node node(options);
  return node.run();
}

}  // namespace quorate::node
