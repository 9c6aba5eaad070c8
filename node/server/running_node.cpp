#include "node/server/running_node.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cctype>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "node/core/codec.h"
#include "node/server/clocks.h"
#include "node/server/service.h"
#include "node/server/waiting_folder.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/ceremony/format.h"
#include "proto/encoding/sha256.h"
#include "proto/wire/cards.h"

namespace quorate::node {

// Their public records. A database that fails here fails the core as well, which says so.
std::vector<Bytes> RunningNode::root_records() {
  std::vector<Bytes> records;
  if (const auto rows = store_->roots().all()) {
    for (const store::RootRow& row : *rows) records.push_back(row.record);
  }
  return records;
}

// Where they may have changed.
void RunningNode::note_roots(const Now& now) {
  const std::vector<Bytes> roots = root_records();
  for (const Bytes& record : roots) status_page_.know(record);
  if (recorder_.is_on()) recorder_.roots(roots, now);
  update_known_file();
}

namespace {

bool is_for_guests(const wire::v1::Ask& call) {
  return call.has_describe() || call.has_visit() || call.has_commit() || call.has_sign() ||
         call.ceremony().has_fetch();
}

std::optional<wire::v1::Answer> refusal_of_guest(Core& core,
                                                 const server::Worker::IncomingCall& incoming,
                                                 const Call& call) {
  if (!incoming.is_guest) return std::nullopt;
  Answered<Done> allowed =
      core.check_call_allowed({incoming.client, call, incoming.protocol}, read_clocks());
  if (allowed) return std::nullopt;
  return encode(Answer(Refused{std::move(allowed).error()}));
}

Status keep_card_file(const std::filesystem::path& file, const encoding::Signed& own) {
  QUORATE_TRY(const std::string text, wire::format_card(own));
  if (const Result<std::string> before = read_text(file); before && *before == text) return Done{};
  return write_replacing(file, bytes_of(text), 0644);
}

void log_what_was_read(const setup::Folder& read) {
  for (const oidc::Issuer& issuer : read.policy.issuers) {
    const auto keys = read.policy.pinned_keys.find(issuer.name);
    if (keys == read.policy.pinned_keys.end()) continue;
    spdlog::info("provider {}: keys pinned in {}, SHA-256 {}", issuer.name, issuer.keys_file,
                 to_hex(encoding::sha256({bytes_of(keys->second)})));
  }
  for (const std::string& warning : read.warnings) spdlog::warn("{}", printable(warning));
}

}  // namespace

// On the worker's thread, like everything that touches the core.
std::vector<std::optional<wire::v1::Answer>> RunningNode::answer(
    std::span<const server::Worker::IncomingCall> calls) {
  std::vector<std::optional<wire::v1::Answer>> answers(calls.size());
  std::vector<ClientCall> decoded;
  std::vector<const server::Worker::IncomingCall*> formatted;  // of the wire
  std::vector<std::size_t> indexes;
  bool has_ceremony = false;
  bool has_cards = false;
  decoded.reserve(calls.size());
  acme_.begin_batch();
  for (std::size_t i = 0; i < calls.size(); ++i) {
    // It is not decoded. An ask that no guest may make stands in for it.
    if (!is_for_guests(calls[i].call)) answers[i] = refusal_of_guest(*core_, calls[i], Publish{});
    if (answers[i]) continue;
    Result<Call> call = decode(calls[i].call);
    if (call) answers[i] = refusal_of_guest(*core_, calls[i], *call);
    if (answers[i]) continue;
    if (call && acme_.takes(calls[i], *call, i)) continue;
    // Before the recording, which then has the ask once.
    if (auto job = call && !calls[i].is_guest ? core_->job_before(*call) : std::nullopt) {
      retry_after_job(*rsa_, *worker_, *std::move(job), calls[i], worker_->take_reply(i));
      continue;
    }
    if (call) {
      if (!calls[i].is_guest && std::holds_alternative<CeremonyCall>(*call)) has_ceremony = true;
      const auto* const cards_call = std::get_if<CardsCall>(&*call);
      if (cards_call != nullptr && !cards_call->cards.empty()) has_cards = true;
      decoded.push_back({calls[i].client, *std::move(call), calls[i].protocol});
      formatted.push_back(&calls[i]);
      indexes.push_back(i);
    } else {
      answers[i] = server::refusal(call.error());
    }
  }
  if (decoded.empty()) return answers;
  const Now now = read_clocks();
  health_.before(calls, store_->database(), now);
  recorder_.calls(formatted, now);
  const std::int64_t began_us = read_clock_us(CLOCK_MONOTONIC);
  std::vector<RsaWork> deferred;
  std::vector<PostponedStep> postponed;
  auto responses = core_->handle(decoded, now, &deferred, &postponed);
  std::vector<PendingPartial> owed;
  for (RsaWork& work : deferred) {
    server::Service::Reply reply = worker_->take_reply(indexes[work.call_index]);
    owed.push_back({std::move(work), std::move(reply)});
  }
  if (!owed.empty()) answer_later(*rsa_, *owed_partials_, std::move(owed));
  for (PostponedStep& step : postponed) {
    retry_after_job(*rsa_, *worker_, std::move(step.job), *formatted[step.call_index],
                    worker_->take_reply(indexes[step.call_index]));
  }
  recorder_.answers(responses, now);
  // A newcomer's card comes after the proposal, and gives `accept` its name.
  if (has_ceremony || has_cards) show_waiting();
  if (has_ceremony) note_roots(now);
  if (std::ranges::any_of(formatted,
                          [](const auto* incoming) { return incoming->call.has_publish(); }))
    update_known_file();
  admit_shared_clients();
  follow_replicas();
  const auto took_us = static_cast<std::uint64_t>(read_clock_us(CLOCK_MONOTONIC) - began_us);
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    if (responses[i])
      answers[indexes[i]] = send_off(*formatted[i], *std::move(responses[i]), now, took_us);
  }
  notify_of_pending();
  log_alarms();
  for (const oidc::Fetch& fetch : core_->take_fetches()) fetcher_->start(fetch);
  return answers;
}

// Counts and logs an answer, and adds what only the process knows.
wire::v1::Answer RunningNode::send_off(const server::Worker::IncomingCall& incoming,
                                       Answer response, const Now& now, std::uint64_t took_us) {
  if (incoming.call.has_sign()) status_page_.count(response, now.wall_ms, took_us);
  if (incoming.call.has_sign() || incoming.call.has_visit()) {
    std::optional<std::string> line = format_refused_token(response);
    if (line && incoming.is_guest) line = guest_log_.filter(incoming.client, *line, ticks(now));
    if (line) spdlog::warn("{}", *line);
  }
  auto* const description = std::get_if<Description>(&response);
  if (description == nullptr || incoming.is_guest) return encode(response);
  health_.add_warnings(description->health);
  description->uses_softhsm =
      in_lower_case(config_.custody.uri).find("softhsm") != std::string::npos;
  return encode(response);
}

void RunningNode::log_alarms() {
  for (const std::string& alarm : core_->take_alarms()) spdlog::error("{}", utf8::printable(alarm));
}

void RunningNode::on_fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer) {
  const Now now = read_clocks();
  recorder_.fetched(ticket, answer, now);
  if (const Status fetched = core_->fetched(ticket, answer, now); !fetched) {
    spdlog::warn("{}", fetched.error().message);
  }
  worker_->retry_parked();
}

// On the worker's thread.
Answer RunningNode::call_self(Call body, const Now& now) {
  const ClientCall call{keys_->identity.public_key(), std::move(body)};
  return *core_->handle({&call, 1}, now).front();
}

// After listen(), so that a status page always belongs to a node that is serving.
void RunningNode::open_status_page() {
  if (!config_.web || !page_server_) return;
  const ShowNames names = config_.web->is_public ? ShowNames::no : ShowNames::yes;
  const std::uint64_t started_ms = read_clocks().wall_ms;
  const auto poll = [this, started_ms, names](io::Endpoint::OverviewCallback respond) {
    const status::Connections connections{.clients = server_->connections(),
                                          .guests = server_->guests().size(),
                                          .guests_admitted = server_->guests_admitted(),
                                          .guests_displaced = server_->guests().displaced(),
                                          .turned_away = server_->turned_away()};
    worker_->post_chore([this, started_ms, names, connections, respond = std::move(respond)] {
      const Now now = read_clocks();
      store_->database().inspect_disk();
      Describe everything{.with_certificates = true, .with_pending = true};
      everything.with_replicas = true;
      Answer self = call_self(everything, now);
      if (auto* const description = std::get_if<Description>(&self)) {
        health_.add_clock(description->health, now);
        health_.add_warnings(description->health);
      }
      status::Overview seen =
          status_page_.overview(self, config_.quorum, started_ms, now.wall_ms, names);
      seen.connections = connections;
      seen.extras = extras_of_storage(core_->storage(), now.wall_ms);
      // A core whose disk fails can't describe itself.
      seen.disk_problem = store_->database().problem();
      respond(std::move(seen));
      log_alarms();
    });
  };
  page_server_->open(
      poll, [this] { return obstacle(); }, StartupWait(options_.wait),
      [this](const Error& error) {
        if (is_stopping_) return;
        page_outcome_ = Unexpected(error);
        stop();
      });
}

// On the thread of the sockets.
std::string RunningNode::obstacle() const {
  if (is_stopping_) return "stopping";
  if (custody_->health().state != custody::State::ready) return "custody";
  return health_.readiness().obstacle(std::chrono::steady_clock::now());
}

void RunningNode::log_unknown_client(const ed25519::Point& key,
                                     const boost::asio::ip::address& from,
                                     server::UnknownClient stranger) {
  const bool is_guest = stranger == server::UnknownClient::guest;
  const std::string client_text =
      "an unknown client from " + from.to_string() + " with the key " + to_hex(key.bytes());
  const auto line = unknown_client_log_.filter(
      key,
      is_guest
          ? client_text + " connected as a guest"
          : "turned away " + client_text + "; if it is a newcomer, the operators admit their card",
      ticks(read_clocks()));
  if (line) spdlog::log(is_guest ? spdlog::level::info : spdlog::level::warn, "{}", *line);
}

void RunningNode::log_notification(const server::Notification& event,
                                   const server::NotifyOutcome& outcome) {
  if (outcome.failure.empty()) {
    spdlog::info("on_waiting ran for {}", event.id);
  } else {
    spdlog::warn("on_waiting for {} {}{}{}", event.id, outcome.failure,
                 outcome.output.empty() ? "" : "; it printed: ", outcome.output);
  }
}

void RunningNode::update_known_file() {
  if (replica_ && !is_serving_) return;
  auto revoked = core_->revoked_names();
  if (!revoked) return;
  setup::Known known{{}, *std::move(revoked)};
  const auto rows = store_->roots().all();
  if (!rows) return;
  for (const store::RootRow& row : *rows) {
    known.roots.insert(row.name);
    if (row.share) known.records.insert(to_hex(row.record));
  }
  // After a failure, which the node's health reports, the next call tries again.
  if (known != known_ && setup::write_known(options_.directory, known)) known_ = std::move(known);
}

void RunningNode::take_decisions() {
  const Status applied =
      WaitingFolder(options_.directory).take_decisions([this](ceremony::Call step) {
        return call_self(std::move(step), read_clocks());
      });
  if (!applied) spdlog::warn("{}", applied.error().message);
  show_waiting();
  update_known_file();
  log_alarms();
}

void RunningNode::show_waiting(Notify of_new) {
  if (replica_ && !is_serving_) return;  // follow_database() makes up for it
  const WaitingFolder waiting(options_.directory);
  const Status published = waiting.show(*store_, keys_->identity.public_key(), config_.name);
  if (!published)
    spdlog::warn("can't update the list of ceremonies that wait for the operator: {}",
                 published.error().message);
  const std::vector<ceremony::Id> ids = waiting.ids();
  if (of_new == Notify::no) notified_.insert(ids.begin(), ids.end());
  notify_of_ceremonies(ids);
}

// A replica that refuses reads nothing beside its turns: its database is away, or not to be
// believed. That also holds back what a node on SQLite does at its start, so that no word is spent
// on a refusal.
void RunningNode::follow_database(bool serves) {
  admit_shared_clients();
  if (!replica_) return;
  log_alarms();
  const bool has_returned = !std::exchange(is_serving_, serves) && serves;
  if (!has_returned) return follow_replicas();
  (void)core_->take_replica_changes();
  note_roots(read_clocks());
  if (std::exchange(has_served_, true)) return show_waiting();
  check_rsa_shares(*rsa_, *core_, *custody_);
  take_decisions();
}

// Before the responses leave, so that whoever hears of a change finds it in force at the sockets
// too.
void RunningNode::admit_shared_clients() {
  if (std::exchange(admitted_revision_, core_->changes_revision()) == core_->changes_revision())
    return;
  boost::asio::post(
      io_, [this, admission = core_->admission()]() mutable { admit(std::move(admission)); });
}

// The replica that took a proposal has told the operator of it.
void RunningNode::follow_replicas() {
  if (!is_serving_ || !core_->take_replica_changes()) return;
  note_roots(read_clocks());
  show_waiting(Notify::no);
}

void RunningNode::notify_of_pending() {
  for (const wire::PendingRequest& pending : core_->take_newly_pending()) {
    const status::Waiting waiting = waiting_of(pending, ShowNames::yes);
    notifier_.send({.kind = server::Notification::Kind::approval,
                    .quorum = config_.quorum,
                    .node = config_.name,
                    .id = waiting.request,
                    .requester = pending.requester,
                    .what = pending.what,
                    .root = pending.root,
                    .may_approve = pending.may_approve,
                    .until_s = pending.not_after,
                    .command = waiting.command()});
  }
}

// By the folder, because `quorate-node accept` finds a ceremony only there.
void RunningNode::notify_of_ceremonies(const std::vector<ceremony::Id>& ids) {
  const std::set<ceremony::Id> before = std::exchange(notified_, {ids.begin(), ids.end()});
  if (core_->config().on_waiting.empty() || std::ranges::includes(before, notified_)) return;
  const Answer self = call_self(Describe{}, read_clocks());
  const auto* const description = std::get_if<Description>(&self);
  if (description == nullptr) return;
  std::error_code ignored;  // the path as it was typed is the next best
  const std::filesystem::path whole = std::filesystem::canonical(options_.directory, ignored);
  const std::string directory = shell_argument(whole.empty() ? options_.directory : whole);
  for (const ceremony::Waiting& waiting : description->waiting) {
    if (before.contains(waiting.id) || !notified_.contains(waiting.id)) continue;
    const std::string id = ceremony::short_id(waiting.id);
    notifier_.send({.kind = server::Notification::Kind::ceremony,
                    .quorum = config_.quorum,
                    .node = config_.name,
                    .id = id,
                    .what = waiting.what,
                    .root = waiting.root,
                    .may_approve = {config_.operator_name},
                    .until_s = waiting.not_after,
                    .command = "quorate-node accept " + directory + " " + id + " --key KEY"});
  }
}

// Each thread takes its step in turn, and each keeps the order, so reloads never overtake each
// other. The log and the report come last: whoever reads either finds the change in force at the
// sockets too.
void RunningNode::reload() {
  const auto finish = [this](const Loaded& loaded) {
    publish(loaded);
    for (const std::string& line : loaded.changes) spdlog::info("{}", line);
    if (!loaded.report.needs_restart.empty()) {
      spdlog::warn("these keys of node.toml keep their old values until a restart: {}",
                   joined(loaded.report.needs_restart));
    }
    if (loaded.report.error.empty()) {
      spdlog::info("policy.toml is in force, with node.toml and {} files of people.d and policy.d",
                   loaded.drop_ins);
    } else {
      spdlog::error(
          "policy.toml is not loaded, nor is any other file, so the previous policy stays in "
          "force: {}",
          loaded.report.error);
    }
  };
  const auto at_sockets = [this, finish](const Loaded& loaded) {
    admit(loaded.admission);
    boost::asio::post(files_, std::bind_front(finish, loaded));
  };
  boost::asio::post(files_, [this, at_sockets] {
    Result<setup::Folder> read = setup::load_folder(options_.directory);
    recording::PolicyTexts texts;
    if (options_.record) texts = texts_of(options_.directory, read);
    worker_->post([this, at_sockets, read = std::move(read), texts = std::move(texts)]() mutable {
      // `accept` sends SIGHUP too. A reload makes this replica's files the node's, and they may be
      // older than those of the others.
      if (replica_ && read && read->digest == report_.digest &&
          WaitingFolder(options_.directory).has_decisions()) {
        return take_decisions();
      }
      boost::asio::post(io_, std::bind_front(at_sockets, hand_to_core(std::move(read), texts)));
      worker_->retry_parked();
      take_decisions();
    });
  });
}

RunningNode::Loaded RunningNode::hand_to_core(Result<setup::Folder> read,
                                              const recording::PolicyTexts& texts) {
  const Now now = read_clocks();
  if (recorder_.is_on()) recorder_.reload({now, texts});
  Result<std::vector<std::string>> needs_restart =
      core_->reload_all(read ? Result<NodeFiles>(NodeFiles{std::move(read->config), read->policy})
                             : Unexpected(read.error()),
                        now);
  if (read && needs_restart) return note_loaded(*read, *std::move(needs_restart), now);
  ++report_.count;
  report_.at_ms = now.wall_ms;
  report_.error = (read ? needs_restart.error() : read.error()).message;
  notifier_.use(core_->config().on_waiting);
  return {report_, core_->admission(), core_->own_card()};
}

// Once the core has taken the files, at the start too.
RunningNode::Loaded RunningNode::note_loaded(const setup::Folder& read,
                                             std::vector<std::string> needs_restart,
                                             const Now& now) {
  log_what_was_read(read);
  health_.note_restart(needs_restart);
  notifier_.use(core_->config().on_waiting);
  report_ = {setup::this_process(),   report_.count + 1, now.wall_ms, read.digest, "",
             std::move(needs_restart)};
  Loaded loaded{report_, core_->admission(), core_->own_card()};
  for (const auto& [path, text] : read.texts) {
    if (path.find('/') != std::string::npos && path != setup::people_folder) ++loaded.drop_ins;
  }
  const Inventory before =
      std::exchange(inventory_, inventory_of(core_->config(), read.policy.policy));
  loaded.changes = format_changes(before, inventory_);
  return loaded;
}

void RunningNode::admit(Admission admission) {
  admission_ = std::move(admission);
  if (!server_) return;
  server_->admit_guests(admission_.admits_guests ? server::AdmitGuests::yes
                                                 : server::AdmitGuests::no);
  server_->recheck_clients();
}

// A node whose folder takes no writes still runs, and says so in its health.
void RunningNode::publish(const Loaded& loaded) const {
  if (loaded.card) {
    if (const Status written = keep_card_file(options_.directory / "card", *loaded.card); !written)
      spdlog::warn("can't update the node's card file; the node keeps running: {}",
                   written.error().message);
  }
  if (const Status written = setup::write_reload_report(options_.directory, loaded.report);
      !written) {
    spdlog::warn(
        "can't write the report that `quorate-node reload` reads; the node keeps running: {}",
        written.error().message);
  }
}

}  // namespace quorate::node
