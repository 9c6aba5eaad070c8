#include "node/server/running_node.h"

#include <spdlog/spdlog.h>

#include "crypto/base/hex.h"
#include "node/core/codec.h"
#include "node/server/clocks.h"
#include "node/server/refusal.h"
#include "node/server/rsa_signer.h"
#include "node/server/storage.h"
#include "platform/text/utf8.h"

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
}

namespace {

bool is_for_guests(const wire::v1::Ask& ask) {
  return ask.has_describe() || ask.has_visit() || ask.has_commit() || ask.has_sign() ||
         ask.ceremony().has_fetch();
}

std::optional<wire::v1::Answer> refusal_of_guest(Core& core, const server::Worker::Asked& asked,
                                                 const Ask& ask) {
  if (!asked.is_guest) return std::nullopt;
  Answered<Done> allowed = core.may_ask({asked.client, ask, asked.protocol}, read_clocks());
  if (allowed) return std::nullopt;
  return encode(Answer(Refused{std::move(allowed).error()}));
}

}  // namespace

// On the worker's thread, like everything that touches the core.
std::vector<std::optional<wire::v1::Answer>> RunningNode::answer(
    std::span<const server::Worker::Asked> asks) {
  std::vector<std::optional<wire::v1::Answer>> answers(asks.size());
  std::vector<Asked> decoded;
  std::vector<const server::Worker::Asked*> formatted;  // of the wire
  std::vector<std::size_t> places;
  bool has_ceremony = false;
  bool has_cards = false;
  decoded.reserve(asks.size());
  acme_.begin_batch();
  for (std::size_t i = 0; i < asks.size(); ++i) {
    // It is not decoded. An ask that no guest may make stands in for it.
    if (!is_for_guests(asks[i].ask)) answers[i] = refusal_of_guest(*core_, asks[i], Publish{});
    if (answers[i]) continue;
    Result<Ask> ask = decode(asks[i].ask);
    if (ask) answers[i] = refusal_of_guest(*core_, asks[i], *ask);
    if (answers[i]) continue;
    if (ask && acme_.takes(asks[i], *ask, i)) continue;
    // Before the recording, which then has the ask once.
    if (auto errand = ask && !asks[i].is_guest ? core_->errand_before(*ask) : std::nullopt) {
      ask_again_after(*rsa_, *worker_, *std::move(errand), asks[i], worker_->take_reply(i));
      continue;
    }
    if (ask) {
      if (!asks[i].is_guest && std::holds_alternative<CeremonyAsk>(*ask)) has_ceremony = true;
      const auto* const brought = std::get_if<CardsAsk>(&*ask);
      if (brought != nullptr && !brought->cards.empty()) has_cards = true;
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
  std::vector<PutOff> put_off;
  auto said = core_->handle(decoded, now, &deferred, &put_off);
  std::vector<OwedPartial> owed;
  for (RsaWork& work : deferred) {
    server::Service::Reply reply = worker_->take_reply(places[work.place]);
    owed.push_back({std::move(work), std::move(reply)});
  }
  if (!owed.empty()) answer_later(*rsa_, *owed_partials_, std::move(owed));
  for (PutOff& step : put_off) {
    ask_again_after(*rsa_, *worker_, std::move(step.errand), *formatted[step.place],
                    worker_->take_reply(places[step.place]));
  }
  recorder_.answers(said, now);
  // A newcomer's card comes after the proposal, and gives `accept` its name.
  if (has_ceremony || has_cards) show_waiting();
  if (has_ceremony) note_roots(now);
  follow_replicas();
  const auto took_us = static_cast<std::uint64_t>(read_clock_us(CLOCK_MONOTONIC) - began_us);
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (said[i]) answers[places[i]] = send_off(*formatted[i], *std::move(said[i]), now, took_us);
  }
  notify_of_letters();
  say_alarms();
  for (const oidc::Fetch& fetch : core_->take_fetches()) fetcher_->start(fetch);
  return answers;
}

// Counts and logs an answer, and adds what only the process knows.
wire::v1::Answer RunningNode::send_off(const server::Worker::Asked& asked, Answer said,
                                       const Now& now, std::uint64_t took_us) {
  if (asked.ask.has_sign()) status_page_.count(said, now.wall_ms, took_us);
  if (asked.ask.has_sign() || asked.ask.has_visit()) {
    std::optional<std::string> line = format_refused_token(said);
    if (line && asked.is_guest) line = guest_log_.filter(asked.client, *line, ticks(now));
    if (line) spdlog::warn("{}", *line);
  }
  auto* const description = std::get_if<Description>(&said);
  if (description != nullptr && !asked.is_guest) health_.add_warnings(description->health);
  return encode(said);
}

void RunningNode::say_alarms() {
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
Answer RunningNode::ask_self(Ask what, const Now& now) {
  const Asked ask{keys_->identity.public_key(), std::move(what)};
  return *core_->handle({&ask, 1}, now).front();
}

// After listen(), so that a status page always belongs to a node that is serving.
void RunningNode::open_status_page() {
  if (!config_.web) return;
  const ShowNames names = config_.web->is_public ? ShowNames::no : ShowNames::yes;
  const std::uint64_t started_ms = read_clocks().wall_ms;
  const auto look = [this, started_ms, names](status::Endpoint::Tell tell) {
    const status::Connections connections{.clients = server_->connections(),
                                          .guests = server_->guests().size(),
                                          .guests_admitted = server_->guests_admitted(),
                                          .guests_displaced = server_->guests().displaced(),
                                          .turned_away = server_->turned_away()};
    worker_->post_chore([this, started_ms, names, connections, tell = std::move(tell)] {
      const Now now = read_clocks();
      store_->database().look_at_disk();
      Describe everything{.with_certificates = true, .with_letters = true};
      everything.with_replicas = true;
      Answer self = ask_self(everything, now);
      if (auto* const said = std::get_if<Description>(&self)) {
        health_.add_clock(said->health, now);
        health_.add_warnings(said->health);
      }
      status::Overview seen =
          status_page_.overview(self, config_.quorum, started_ms, now.wall_ms, names);
      seen.connections = connections;
      seen.extras = extras_of_storage(core_->storage(), now.wall_ms);
      // A core whose disk fails can't describe itself.
      seen.disk_problem = store_->database().problem();
      tell(std::move(seen));
      say_alarms();
    });
  };
  page_server_.emplace(
      io_, *config_.web, look, [this] { return obstacle(); }, Patience(options_.wait),
      [this](const Error& error) {
        if (is_stopping_) return;
        page_outcome_ = Unexpected(error);
        stop();
      });
  page_server_->open();
}

// On the thread of the sockets.
std::string RunningNode::obstacle() const {
  if (is_stopping_) return "stopping";
  if (custody_->health().state != custody::State::ready) return "custody";
  return health_.readiness().obstacle(std::chrono::steady_clock::now());
}

void RunningNode::log_stranger(const ed25519::Point& key, const boost::asio::ip::address& from,
                               server::Stranger stranger) {
  const bool is_guest = stranger == server::Stranger::guest;
  const std::string who =
      "an unknown client from " + from.to_string() + " with the key " + to_hex(key.bytes());
  const auto line = stranger_log_.filter(
      key,
      is_guest
          ? who + " connected as a guest"
          : "turned away " + who + "; if it is a newcomer, `quorate-node admit` takes their card",
      ticks(read_clocks()));
  if (line) spdlog::log(is_guest ? spdlog::level::info : spdlog::level::warn, "{}", *line);
}

}  // namespace quorate::node
