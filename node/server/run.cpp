#include "node/server/run.h"

#include <sys/resource.h>

#include <csignal>

#include <spdlog/spdlog.h>
#include <boost/asio/post.hpp>

#include "crypto/base/hex.h"
#include "crypto/rsa/integer.h"
#include "node/core/codec.h"
#include "node/custody/memory.h"
#include "node/custody/pkcs11/softhsm.h"
#include "node/server/clocks.h"
#include "node/server/directory.h"
#include "node/server/rsa_queue.h"
#include "node/server/running_node.h"
#include "node/server/startup_wait.h"
#include "node/server/test_modes.h"
#include "node/server/waiting_folder.h"
#include "platform/net/listen.h"
#include "platform/net/systemd.h"
#include "platform/os/heap.h"
#include "platform/sql/database.h"
#include "version.h"

namespace quorate::node {

namespace asio = boost::asio;
namespace fs = std::filesystem;

namespace {

constexpr auto custody_poll = std::chrono::seconds(1);
constexpr auto idle_poll = std::chrono::minutes(1);

// With the usual 1,024 descriptors, strangers could use up those that clients need before any limit
// of the server is reached.
void allow_enough_sockets() {
  constexpr rlim_t enough = 16'384;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= enough) return;
  limit.rlim_cur = std::min(enough, limit.rlim_max);
  (void)::setrlimit(RLIMIT_NOFILE, &limit);  // where it is forbidden, the limit is the operator's
}

// A node that waits reads its files again when it starts, but keeps what only a restart changes.
void report_while_waiting(const fs::path& directory, const config::NodeConfig& first) {
  const Result<setup::Folder> read = setup::load_folder(directory);
  if (!read) return;
  (void)setup::write_reload_report(directory,
                                   {setup::this_process(), 0, 0, read->digest, "",
                                    config::apply_changes(first, read->config).needs_restart});
}

// What a replica meets where its server is away, or its lock is kept.
bool may_pass(const Error& error) {
  return error.code == Code::io || error.code == Code::busy ||
         error.code == Code::ledger_unavailable || error.code == Code::rolled_back;
}

}  // namespace

RunningNode::RunningNode(const RunOptions& options)
    : options_(options),
      signals_(io_, SIGTERM, SIGINT, SIGHUP),
      notifier_(options.directory, {}, log_notification) {}

Status RunningNode::run() {
  const fs::path& directory = options_.directory;
  QUORATE_TRY(setup::Folder first, setup::load_folder(directory));
  config_ = std::move(first.config);
  QUORATE_CHECK(complete_validation(config_, directory));
  if (config_.requires_memory_lock) QUORATE_CHECK(custody::check_memory_lock());
  if (config_.database) QUORATE_CHECK(become_replica());
  QUORATE_CHECK(begin_test_modes(options_, config_.listen_host));
  custody::pkcs11::use_softhsm_configuration(directory);
  const auto open = [&]() -> Status {
    QUORATE_TRY(store_, open_store(directory, config_));
    return Done{};
  };
  if (!replica_) QUORATE_CHECK(open());  // which locks the folder, too
  const PidFile pid(directory / "pid");
  // Tells commands that the files are yet to be read. If it can't be written, the next report says
  // so.
  (void)setup::write_reload_report(directory, {setup::this_process(), 0, 0, first.digest});
  watch_signals();
  if (config_.web) page_server_.emplace(io_, *config_.web);
  if (replica_) QUORATE_CHECK(await_database(open));
  if (is_stopping_) return Done{};
  QUORATE_CHECK(open_custody());
  if (is_stopping_) return Done{};
  threads_.emplace(config_.threads);
  const auto start = [this] { return start_core(); };
  QUORATE_CHECK(
      wait_out(Code::clock_behind, [&] { return replica_ ? await_database(start) : start(); }));
  if (!core_) return Done{};
  QUORATE_CHECK(start_worker());
  QUORATE_CHECK(listen());
  io_.restart();
  if (server_) {
    open_status_page();
    if (!is_stopping_) notify_systemd("READY=1\nSTATUS=listening");
    io_.run();
  }
  fetcher_.reset();  // it calls the worker
  files_.stop();
  files_.join();
  worker_->stop();
  rsa_->stop();
  const Status stopped = stop_core();
  return page_outcome_ ? stopped : page_outcome_;
}

Status RunningNode::become_replica() {
  if (options_.record) {
    return fail(Code::configuration,
                "--record is for a node on SQLite: a replica's recording would lack what the other "
                "replicas did, and could not be replayed. Run it without --record");
  }
  QUORATE_TRY(replica_, own_replica(options_.directory, config_));
  QUORATE_TRY(folder_lock_, lock_replica_folder(options_.directory));
  return Done{};
}

// Without an end, as for the token. Succeeds also where the node is told to stop.
Status RunningNode::await_database(const std::function<Status()>& attempt) {
  for (Complaint complaint; !is_stopping_;) {
    Status done = attempt();
    if (done || !may_pass(done.error())) return done;
    complaint.warn_if_changed("database: " + done.error().message);
    io_.restart();
    io_.run_for(retry_pause);
  }
  return Done{};
}

Status RunningNode::open_custody() {
  // Without its token the node can't even show who it is. It waits, and says for what.
  Complaint complaint;
  for (;;) {
    if (replica_) {
      QUORATE_CHECK(await_database([this] { return store_->database().server()->connect(); }));
      if (is_stopping_) return Done{};
    }
    QUORATE_TRY(const bool is_open, try_custody(complaint));
    if (is_open || is_stopping_) return Done{};
    io_.restart();
    io_.run_for(custody_poll);  // signals are heard meanwhile
  }
}

Result<bool> RunningNode::try_custody(Complaint& complaint) {
  const auto failed = [&](const Error& error) -> Result<bool> {
    if (error.code == Code::io && has_lost_database()) {
      complaint.warn_if_changed("database: " + error.message);
      return false;
    }
    if (error.code == Code::configuration || error.code == Code::io) {
      return Unexpected(error);
    }
    complaint.warn_if_changed("custody: " + error.message);
    return false;
  };
  if (!backend_) {
    auto backend = open_backend(
        options_.directory, config_.custody, *store_,
        [](const std::string& line) { spdlog::info("{}", line); }, config_.limits.token_sessions);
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

// A connection that is lost stays lost until somebody connects again.
bool RunningNode::has_lost_database() { return replica_ && !store_->fact(token_fact); }

// Tries until `attempt` no longer fails with `passing`, the wait is over, or the node is told to
// stop.
Status RunningNode::wait_out(Code passing, const std::function<Status()>& attempt) {
  for (StartupWait startup_wait(options_.wait); !is_stopping_;) {
    Status done = attempt();
    if (done || done.error().code != passing || !startup_wait.bears(done.error())) return done;
    io_.restart();
    io_.run_for(retry_pause);
  }
  return Done{};
}

Status RunningNode::start_core() {
  const auto spread = [this](std::size_t count, const auto& work) {
    threads_->spread(count, work);
  };
  Parts parts{config_, keys_->identity, keys_->cosigner, *store_, *custody_, entropy_, spread};
  parts.replica = replica_;
  const Result<std::string> card_text =
      read_text(options_.directory / card_file, Pipes::refused, wire::card_file_limit);
  if (const auto stored = wire::parse_node_card(card_text.value_or("")))
    parts.earlier_card = stored->card;
  if (options_.has_small_segments) parts.segments = {.level = 4, .newest_retained = 16};
  const ClockConfirmation confirmation = options_.accept_clock == AcceptClock::yes
                                             ? ClockConfirmation::given
                                             : ClockConfirmation::none;
  // Once more: the node may have waited long for its token or its clock.
  const Result<setup::Folder> read = setup::load_folder(options_.directory);
  if (!read) return Unexpected(read.error());
  config::Applied applied = config::apply_changes(config_, read->config);
  config_ = std::move(applied.config);
  const Now now = read_clocks();
  std::optional<recording::Begin> begin;
  if (options_.record) {
    if (!recorder_.is_on()) {
      QUORATE_TRY(recorder_, Recorder::create(options_.record->file, options_.record->limit_bytes));
    }
    begin = recording::Begin{std::string(version),
                             read->texts.at("node.toml"),
                             keys_->identity.public_key(),
                             now,
                             confirmation,
                             texts_of(options_.directory, read),
                             root_records()};
  }
  QUORATE_TRY(core_, Core::start(parts, read->policy, now, confirmation));
  log_alarms();
  if (begin) recorder_.begin(*begin);  // of the attempt that succeeded
  Loaded loaded = note_loaded(*read, std::move(applied.needs_restart), now);
  publish(loaded);
  admit(std::move(loaded.admission));
  return Done{};
}

Status RunningNode::start_worker() {
  if (!replica_) {
    for (const Bytes& record : root_records()) status_page_.know(record);
  }
  // The operator has heard of those from the process before.
  for (const ceremony::Id& id : WaitingFolder(options_.directory).ids()) notified_.insert(id);
  worker_ = std::make_unique<server::Worker>(
      [this](std::span<const server::Worker::IncomingCall> calls) { return answer(calls); },
      server::Worker::Limits{.queue = config_.limits.queue,
                             .per_client = config_.limits.queue_of_a_client},
      [this](std::size_t calls) { maintenance_.after_batch(calls); });
  const server::RsaQueue::Limits of_rsa = rsa_limits(config_, threads_->count());
  owed_partials_.emplace(PendingPartials::Limits{of_rsa.threads, RsaWork::max_together});
  rsa_.emplace(*worker_, of_rsa);
  if (!replica_) check_rsa_shares(*rsa_, *core_, *custody_);
  fetcher_ = std::make_unique<io::Fetcher>(
      [this](std::uint64_t ticket, const Result<oidc::Documents>& answer) {
        worker_->post([this, ticket, answer] { on_fetched(ticket, answer); });
      },
      [](const std::string& line) { spdlog::info("{}", line); });
  return acme_.start(config_, *core_, *worker_);
}

server::Service& RunningNode::service() {
  fallback_ = std::make_unique<server::FallbackService>(io_, *rsa_, [this] {
    const custody::Health health = custody_->health();
    const bool are_well = health.state == custody::State::ready && health.note.empty();
    return server::FallbackService::Keys{custody_->description(), custody::formatted(health),
                                         are_well};
  });
  worker_->post([this] {
    const Answer self = call_self(Describe{}, read_clocks());
    asio::post(io_, [this, answer = encode(self)] { fallback_->remember(answer); });
  });
  if (!options_.rude) return *fallback_;
  rude_ = std::make_unique<server::RudeService>(io_, *options_.rude, *fallback_);
  return *rude_;
}

Status RunningNode::listen() {
  net::Endpoint endpoint;
  QUORATE_CHECK(wait_out(Code::io, [&]() -> Status {
    QUORATE_TRY(endpoint, net::resolve(config_.listen_host, config_.listen_port));
    return net::check_is_up(endpoint);
  }));
  if (is_stopping_) return Done{};
  maintenance_.start(*worker_, *core_, store_->database(), [this] { log_alarms(); });
  server::Settings settings;
  settings.listen = endpoint.address;
  settings.limits.connections = config_.limits.connections;
  settings.limits.connections_per_client = config_.limits.connections_of_a_client;
  settings.limits.calls_in_flight = config_.limits.calls_per_connection;
  settings.met_stranger = std::bind_front(&RunningNode::log_unknown_client, this);
  QUORATE_TRY(server_, server::Server::open(
                           io_, keys_->identity, settings,
                           [this](const ed25519::Point& client) {
                             return admission_.of(client) == Admitted::known;
                           },
                           service()));
  admit(admission_);
  if (const auto warning = endpoint.loopback_warning()) spdlog::warn("{}", *warning);
  spdlog::info("{} of quorum {}, custody {}, listening on {}", config_.name, config_.quorum,
               custody_->description(), endpoint.text());
  spdlog::info("identity {}", to_hex(keys_->identity.public_key().bytes()));
  if (replica_) spdlog::info("replica {}, on PostgreSQL", replica_->name);
  if (rude_) start_rudeness(*rude_, *server_, options_.rude->seed);
  close_shares();
  if (!replica_) worker_->post([this] { take_decisions(); });
  keep_time();
  health_.keep_looking(*worker_, *core_, store_->database(),
                       [this](bool serves) { follow_database(serves); });
  if (admission_.clients.empty() && !admission_.admits_guests) {
    spdlog::warn("this node knows no client, so nobody may connect: `quorate-node admit` adds one");
  }
  return Done{};
}

// On a timer, because no further request may come to close an idle share.
void RunningNode::close_shares() {
  if (config_.custody.share_idle_ms == 0) return;
  custody_->close_shares(read_clocks().clocks);
  closing_.expires_after(custody_poll);
  closing_.async_wait([this](const boost::system::error_code& cancelled) {
    if (!cancelled) close_shares();
  });
}

// Ceremonies expire and roots retire where nobody asks for anything, too.
void RunningNode::keep_time() {
  idle_.expires_after(idle_poll);
  idle_.async_wait([this](const boost::system::error_code& cancelled) {
    if (cancelled) return;
    worker_->post_chore([this] {
      if (replica_ && !is_serving_) return;
      core_->handle({}, read_clocks());
      follow_replicas();
      show_waiting();
      log_alarms();
    });
    keep_time();
  });
}

void RunningNode::watch_signals() {
  signals_.async_wait([this](const boost::system::error_code& failed, int signal) {
    if (failed) return;
    if (signal == SIGHUP) {
      spdlog::info("SIGHUP: reading the node's files again, and trying custody again");
      if (custody_) custody_->retry_now();
      if (worker_) {
        reload();
      } else {
        report_while_waiting(options_.directory, config_);
      }
      watch_signals();
      return;
    }
    spdlog::info("stopping");
    stop();
  });
}

void RunningNode::stop() {
  if (std::exchange(is_stopping_, true)) return;
  if (rude_) rude_->stop();
  if (server_) {
    server_->stop([this] { io_.stop(); });
  } else {
    io_.stop();
  }
}

Status RunningNode::stop_core() {
  Status stopped = core_->stop(read_clocks());
  log_alarms();
  if (!stopped && replica_) {  // to the others it is as if the machine had gone
    spdlog::warn(
        "this replica stops anyway, but the stop may not be recorded in the database; to the other "
        "replicas it then looks like a crash: {}",
        stopped.error().message);
    stopped = Done{};
  }
  if (stopped) spdlog::info("stopped");
  return stopped;
}

Status run(const RunOptions& options) {
  keep_freed_memory();
  start_log();
  if (const Status locked = custody::check_memory_lock(); !locked) {
    spdlog::warn("{}", locked.error().message);
  }
  (void)rsa::lock_secrets();  // that memory is not locked was just said
  allow_enough_sockets();
  RunningNode node(options);
  return node.run();
}

}  // namespace quorate::node
