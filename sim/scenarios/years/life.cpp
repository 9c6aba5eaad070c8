#include "sim/scenarios/years/life.h"

#include <algorithm>

#include "client/ceremony/proposal.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "sim/world/at_once.h"
#include "sim/world/events.h"
#include "sim/world/world.h"

namespace quorate::sim::years {
namespace {

constexpr const char* node_name = "alpha";
constexpr std::uint64_t all_slices = 1000;

}  // namespace

Life::Life(Seed seed, const Settings& settings, Trace& trace)
    : oracle(settings.keep_texts_days * day_s),
      settings_(settings),
      trace_(trace),
      entropy_(seed, "alice/entropy"),
      alice_{"alice", key_of(seed, "alice")},
      host_(seed, node_name, settings, alice_) {
  start();
  if (is_up()) create_root(seed);
}

void Life::create_root(Seed seed) {
  namespace leader = ceremony_leader;
  Host other(seed, "bravo", {}, alice_);
  other.start(now(), node::ClockWord::none).value();
  const ceremony::Proposal proposal =
      leader::propose({root_name, "ssh-user-ca", 2, {host_.identity(), other.identity()}}, true_s(),
                      entropy_)
          .value();
  const Bytes bytes = encode(proposal);
  leader::Plan plan{bytes, {alice_.sshsig(ceremony::proposal_namespace, bytes)}, {}};
  if (proposal.needs_operators())
    plan.operator_word = alice_.sshsig(ceremony::operator_namespace, id(proposal));
  std::map<frost::Identifier, Host*> hosts;
  for (const leader::Party& party : leader::parties(proposal)) {
    const bool is_first = party.identity == host_.identity();
    hosts.emplace(party.number, is_first ? &host_ : &other);
    plan.names.emplace(party.number, is_first ? node_name : "bravo");
  }
  auto made = lead_at_once(std::move(plan), [&](const leader::Send& send) {
    return ceremony_event(send.member, hosts.at(send.member)->ask(send.ask, now()));
  });
  if (!made) return oracle.violate("P5", "a ceremony fails: " + made.error().message);
  const node::Answer given =
      other.ask(node::Commit{made->root_id(), made->members.epoch, 1}, now());
  of_other_member_ = frost::encoded(std::get<node::Commitments>(given).pairs);
  root_ = *std::move(made);
}

void Life::say(std::string_view who, const std::string& words) {
  trace_.event(true_time(), who, words);
  trace_.say(true_time(), who, [&] { return words; });
}

// --- time

std::uint64_t Life::true_s() const { return begin_of_time_s + elapsed_s_; }

std::uint64_t Life::clock_s() const {
  return static_cast<std::uint64_t>(static_cast<std::int64_t>(true_s()) + clock_ahead_s_);
}

node::Now Life::now() const {
  const auto running_ms = static_cast<std::int64_t>(elapsed_s_ * 1000);
  return {clock_s() * 1000, {running_ms, static_cast<std::int64_t>(clock_s() * 1000) - running_ms}};
}

void Life::set_clock(std::uint64_t unix_s) {
  if (unix_s == clock_s()) return;
  clock_ahead_s_ = static_cast<std::int64_t>(unix_s) - static_cast<std::int64_t>(true_s());
  oracle.clock_shows(now().wall_ms);
  say(node_name, clock_ahead_s_ == 0
                     ? std::string("its clock is right again")
                     : "its clock is wrong by " + std::to_string(clock_ahead_s_) + " s");
}

void Life::pass(std::uint64_t seconds, std::uint64_t steps) {
  for (std::uint64_t step = 0; step < steps; ++step) {
    elapsed_s_ += seconds / steps;
    oracle.clock_shows(now().wall_ms);
    tidy_up(all_slices);
  }
}

void Life::tidy_up(std::uint64_t most_slices) {
  if (!is_up()) return;
  bool is_more_due = true;
  for (std::uint64_t slice = 0; slice < most_slices && is_more_due; ++slice) {
    is_more_due = host_.core().tidy_up(now());
    if (was_restarted()) return;
  }
  if (is_more_due && most_slices == all_slices) oracle.violate("P5", "the upkeep does not end");
  empty_log(settings_.log_pages);
}

void Life::empty_log(int least_pages) {
  if (!is_up()) return;
  const Status emptied = host_.store().database().empty_log(least_pages);
  if (was_restarted()) return;
  if (!emptied && !may_disk_fail)
    oracle.violate("P5", "the log is not emptied: " + emptied.error().message);
  for (const std::string& alarm : host_.core().take_alarms()) say(node_name, alarm);
}

// --- requests

const Wish& Life::new_wish(std::uint64_t from_s, std::uint64_t serial) {
  const std::uint64_t valid_before = from_s + 23 * hour_s;
  const statement::SshCertificate certificate{ssh::CertificateType::user,
                                              ssh::PublicKey::of(alice_.key.public_key()).blob(),
                                              alice_.name,
                                              {alice_.name},
                                              from_s,
                                              valid_before,
                                              {},
                                              {}};
  statement::Statement asked{statement::Kind::ssh_user,
                             root_.value().root_id(),
                             root_name,
                             profile_name,
                             {},
                             from_s,
                             from_s + 20 * hour_s,
                             certificate};
  entropy_.fill(asked.nonce);
  if (serial != 0) {
    asked.kind = statement::Kind::ssh_user_chosen;
    asked.chosen = statement::ChosenSerial{{}, serial};
    entropy_.fill(asked.chosen->nonce);
  }
  const Bytes bytes = statement::encode(asked);
  const record::Hash request_id = statement::request_id(bytes);
  const request::Request signed_by_alice{
      bytes, {{request::requester, alice_.sshsig(request::requester_namespace, bytes)}}};
  wishes_.push_back({wishes_.size() + 1, request_id, bytes, request::encode(signed_by_alice),
                     asked.root_id, statement::serial_of(asked, request_id), serial != 0, from_s,
                     valid_before});
  oracle.requested(wishes_.back());
  return wishes_.back();
}

bool Life::ask(const Wish& wish) {
  if (!is_up()) return false;
  elapsed_s_ += 120;  // so that it meets no limit of sessions
  oracle.clock_shows(now().wall_ms);
  ++tally.asks;
  const std::uint64_t epoch = root_.value().members.epoch;
  node::Answer answer = host_.ask(node::Commit{wish.root_id, epoch, 1}, now());
  if (const auto* const own = std::get_if<node::Commitments>(&answer)) {
    std::vector<frost::EncodedCommitment> session = of_other_member_;
    session.push_back(frost::encoded(own->pairs.front()));
    std::ranges::sort(session, {}, &frost::EncodedCommitment::signer);
    answer = host_.ask(node::SignAsk{wish.request, wish.root_id, epoch, session}, now());
  }
  if (was_restarted()) return false;
  const auto* const partial = std::get_if<node::PartialAnswer>(&answer);
  if (partial == nullptr) {
    refused(wish, std::get<node::Refused>(answer).refusal.error);
    return false;
  }
  ++tally.partials;
  trace_.event(true_time(), node_name, "partial", partial->verdict);
  say(node_name, "signs " + wish.name());
  oracle.follow(host_.core().ledger());
  oracle.sent(wish, partial->verdict);
  oracle.check_serials(host_.store().verdicts().serials(), clock_s());
  return true;
}

void Life::refused(const Wish& wish, const Error& why) {
  ++tally.refusals;
  say(node_name, "does not sign " + wish.name() + ": " + why.message);
  count("refused: " + std::string(name(why.code)));
  oracle.refused(wish, why, may_disk_fail);
  if (why.code != Code::clock_behind || clock_ahead_s_ != 0) return;
  repair_disk();
  stop();
  start();
}

bool Life::serve(const Wish& wish) {
  const bool is_signed = ask(wish);
  tidy_up(1);
  return is_signed;
}

// --- the operator

bool Life::has_lost_power() {
  if (!host_.disk.is_down()) return false;
  say(node_name, "** power cut (" + std::string(name(next_cut)) + ") **");
  ++tally.crashes;
  host_.close();
  host_.disk.power_cut(next_cut);
  return true;
}

bool Life::was_restarted() {
  if (!has_lost_power()) return false;
  start();
  return true;
}

void Life::cut_power() {
  host_.disk.stop();
  has_lost_power();
}

void Life::stop() {
  if (!is_up()) return;
  say(node_name, "stops");
  const Status stopped = host_.core().stop(now());
  host_.close();
  if (!has_lost_power() && !stopped)
    oracle.violate("P5", "the node does not stop: " + stopped.error().message);
}

void Life::start(node::ClockWord word) {
  host_.disk.set_capacity(std::nullopt);
  while (!host_.is_up() && !is_broken()) {
    const Status started = host_.start(now(), word);
    if (!started) host_.close();
    if (has_lost_power() || started) continue;
    const Error& why = started.error();
    say(node_name, "does not start: " + why.message);
    if (why.code != Code::clock_behind || word == node::ClockWord::given) {
      return oracle.violate(why.code == Code::ledger_rewritten ? "P11" : "P5",
                            "the node does not start: " + why.message);
    }
    count("starts refused for the clock");
    if (clock_ahead_s_ == 0) word = node::ClockWord::given;
    set_clock(true_s());
  }
  if (!is_up()) return;
  const bool is_vouched = word == node::ClockWord::given;
  say(node_name, is_vouched ? "starts with --accept-clock" : "starts");
  oracle.audit(host_.core().ledger());
  if (!is_vouched) return;
  count("starts with --accept-clock");
  oracle.vouched();
}

void Life::downgrade() {
  if (is_broken()) return;
  say(node_name, "$ database downgrade");
  const Status downgraded = host_.downgrade();
  host_.close();
  if (has_lost_power()) return;
  if (downgraded) return count("downgrades");
  const Error& why = downgraded.error();
  if (why.code == Code::usage && !host_.disk.names_in("/archive").empty()) return;
  oracle.violate(why.code == Code::ledger_rewritten ? "P11" : "P5",
                 "the downgrade fails: " + why.message);
}

void Life::repair_disk() {
  host_.disk.set_witness({});
  host_.disk.crash_at(0);
  host_.disk.fail_syncs(0);
  host_.disk.set_capacity(std::nullopt);
  may_disk_fail = false;
}

void Life::settle() {
  if (is_broken()) return;
  say("world", "all faults end");
  repair_disk();
  set_clock(true_s());
  next_cut = Cut::drop;
  cut_power();
  start();
  if (!serve(new_wish(true_s())) && !is_broken())
    oracle.violate("P5", "all faults have ended, and the node does not sign");
  if (!is_up()) return;
  tally.counts["statements erased"] += oracle.check_statements(host_.core().ledger());
  tally.counts["segments"] += segments();
}

}  // namespace quorate::sim::years
