#include "sim/scenarios/replicas/site.h"

#include <algorithm>
#include <limits>

#include "client/ceremony/proposal.h"
#include "crypto/base/invariant.h"
#include "node/replication/administer.h"
#include "node/revocation/held_trust.h"
#include "proto/ledger/checkpoint.h"
#include "proto/ssh/ssh_key.h"
#include "sim/world/at_once.h"
#include "sim/world/events.h"
#include "sim/world/files.h"

namespace quorate::sim::replicated {
namespace {

constexpr const char* own_name = "alpha";
constexpr const char* other_name = "bravo";
constexpr std::uint64_t call_ms = 20;
constexpr store::Server::Patience patience_of_command{.wait_ms = 2000, .idle_ms = 60'000};

std::string own_origin() { return record::origin_of("sim", own_name); }

replicas::Own own_of(const Host& host) { return {host.name, "sim", "/"}; }

std::string profile_text(const std::string& name) {
  return "[[profile]]\nname = \"" + name + "\"\nroot = \"" + root_name + R"("
statement = "ssh-user"
life = "24h"
requester = { groups = ["users"] }
ssh = { principals = ["staff"], max_validity = "24h", chosen_serials = true }
)";
}

}  // namespace

struct Site::OtherNode {
  OtherNode(Seed seed, config::NodeConfig its_config)
      : disk(other_name, seed),
        token(other_name, seed, Card::of(seed, other_name)),
        own_entropy(seed, "bravo/entropy"),
        key(identity_of(seed, other_name)),
        cosigner(key_of(seed, "bravo/cosigner")),
        config(std::move(its_config)),
        process({config, database_file, disk, token, own_entropy, key, cosigner}) {}

  Disk disk;
  SimToken token;
  StreamEntropy own_entropy;
  ed25519::SigningKey key;
  ed25519::SigningKey cosigner;
  config::NodeConfig config;
  NodeProcess process;
};

Host::Host(Seed seed, std::string called, const std::string& label)
    : name(std::move(called)), disk(label, seed), entropy(seed, label + "/entropy") {}

Site::Site(Seed seed, Trace& trace)
    : seed_(seed),
      identity_(identity_of(seed, own_name)),
      cosigner_(key_of(seed, "alpha/cosigner")),
      oracle({own_name, own_origin(), identity_.public_key(), cosigner_.public_key()}),
      entropy(seed, "clients/entropy"),
      trace_(trace),
      config_(config_of(own_name)),
      token_(own_name, seed, Card::of(seed, own_name)),
      bravo_(std::make_unique<OtherNode>(seed, config_of(other_name))) {
  bravo_->process.start(policy(Rules::with_visitor), now()).value();
  promote(live_on_sqlite());
  token_.around_write = [this] { before_and_after_token_write(); };
  if (const Status moved = enable(add_host()); !moved)
    oracle.violate("P5", "the node does not move to a server: " + moved.error().message);
}

Site::~Site() {
  bravo_->disk.stop();
  for (const auto& host : machines_) {
    host->disk.stop();
    close(*host);
  }
}

node::Now Site::now(std::int64_t ahead_s) const {
  const auto running_ms = static_cast<std::int64_t>(elapsed_ms_);
  const std::int64_t offset_ms = (static_cast<std::int64_t>(first_second) + ahead_s) * 1000;
  return {static_cast<std::uint64_t>(running_ms + offset_ms), {running_ms, offset_ms}};
}

void Site::say(std::string_view who, const std::string& words) {
  trace_.event(true_time(), who, words);
  trace_.say(true_time(), who, [&] { return words; });
}

// --- the quorum

const Person& Site::person(const std::string& name) {
  if (!people_.contains(name)) people_.emplace(name, Person{name, key_of(seed_, name)});
  return people_.at(name);
}

config::NodeConfig Site::config_of(const std::string& name) {
  const Person& admin = person(owner);
  const NodeToml file{name, "sim", {{"desk", admin.key.public_key()}}, {owner, {admin.line()}}};
  return config::parse(text(file), "node.toml").value();
}

const node::PolicyFiles& Site::policy(Rules rules) {
  if (policies_.contains(rules)) return policies_.at(rules);
  std::vector<std::string> users{owner};
  users.insert(users.end(), colleagues.begin(), colleagues.end());
  users.insert(users.end(), leavers.begin(), leavers.end());
  if (rules == Rules::with_visitor) users.emplace_back(visitor);
  std::string toml = "version = 1\n";
  std::string members;
  for (const std::string& user : users) {
    toml += "[[person]]\nname = \"" + user + "\"\nkeys = [\"" + person(user).line() + "\"]\n";
    members += (members.empty() ? "\"" : ", \"") + user + "\"";
  }
  toml += "[[group]]\nname = \"users\"\nmembers = [" + members + "]\n";
  toml += profile_text(open_profile) + profile_text(limited_profile);
  toml += "limits = { per_requester = \"" + std::to_string(limit_a_day) + "/1d\" }\n";
  return policies_.emplace(rules, read_policy(toml).value()).first->second;
}

node::Answer Site::ask_bravo(node::Ask what) {
  return bravo_->process.ask(person(owner).key.public_key(), std::move(what), now()).value();
}

void Site::lead(const ceremony::Proposal& proposal, const Carry& ask_alpha) {
  namespace leader = ceremony_leader;
  const Person& admin = person(owner);
  const Bytes bytes = encode(proposal);
  leader::Plan plan{bytes, {admin.sshsig(ceremony::proposal_namespace, bytes)}, {}};
  if (proposal.needs_operators())
    plan.operator_word = admin.sshsig(ceremony::operator_namespace, id(proposal));
  for (const leader::Party& party : leader::parties(proposal))
    plan.names.emplace(party.number, party.identity == identity() ? own_name : other_name);
  const auto names = plan.names;
  auto made = lead_at_once(std::move(plan), [&](const leader::Send& send) -> leader::Event {
    if (names.at(send.member) != own_name) return ceremony_event(send.member, ask_bravo(send.ask));
    const std::optional<node::Answer> answer = ask_alpha(send.ask);
    return answer ? ceremony_event(send.member, *answer) : leader::Lost{send.member, "no answer"};
  });
  if (!made) return oracle.violate("P5", "a ceremony fails: " + made.error().message);
  root_ = *std::move(made);
  oracle.epoch_began(root_->members.epoch);
}

// --- the move

Copy Site::live_on_sqlite() {
  Disk disk(own_name, seed_);
  StreamEntropy own_entropy(seed_, "alpha/entropy");
  NodeProcess process({config_, database_file, disk, token_, own_entropy, identity_, cosigner_});
  process.open().value();
  {
    auto held = node::trust::HeldTrust::open(process.store().database(), {}).value();
    store::Transaction transaction = process.store().begin().value();
    held.heed(ssh::PublicKey::of(person(list_signer).key.public_key())).value();
    transaction.commit().value();
  }
  process.start(policy(Rules::with_visitor), now()).value();
  const ceremony_leader::NewRoot wanted{
      root_name, "ssh-user-ca", 2, {identity(), bravo_->key.public_key()}};
  lead(ceremony_leader::propose(wanted, true_s(), entropy).value(), [&](const ceremony::Ask& step) {
    return process.ask(person(owner).key.public_key(), step, now());
  });
  process.stop(now()).value();
  process.kill();
  return {disk.snapshot()};
}

Wiring Site::wiring_of_command(Disk& disk) {
  return {disk, [this]() -> Instance& { return *primary_; }, [this] { return now().wall_ms; }};
}

// The last steps of `quorate-node database move`. The server has begun with the node's file.
Status Site::enable(Host& first) {
  Connection database(wiring_of_command(first.disk));
  QUORATE_CHECK(database.lock(patience_of_command));
  QUORATE_CHECK(database.begin());
  QUORATE_CHECK(replicas::create_tables(database, own_origin(), {1}));
  QUORATE_CHECK(database.commit());
  QUORATE_TRY(const auto opened, ledger::Ledger::open(database, own_origin(), identity()));
  return replicas::enable(database, *opened, entropy, own_of(first));
}

// --- replicas

Host& Site::add_host() {
  std::string name = "a";
  while (std::ranges::find(hosts_, name, &Host::name) != hosts_.end()) ++name.front();
  const std::string label = "replica" + std::to_string(machines_.size());
  hosts_.push_back(machines_.emplace_back(std::make_unique<Host>(seed_, name, label)).get());
  return *hosts_.back();
}

void Site::remove_host(Host& host) {
  kill(host);
  std::erase(hosts_, &host);
}

void Site::close(Host& host) {
  host.core.reset();
  host.custody.reset();
  host.store.reset();
  host.connection = nullptr;
}

void Site::before_and_after_token_write() {
  if (running_ == nullptr) return;
  running_->connection->reach(Point::token);
  // A dead process changes no key. Nobody else runs until its call has returned.
  if (running_->disk.is_down())
    token_.fail_until(std::numeric_limits<Time>::max(), custody::State::absent);
}

bool Site::call(Host& host, const std::function<void()>& work) {
  QUORATE_INVARIANT(!host.is_in_call);
  pass_ms(call_ms);
  host.is_in_call = true;
  Host* const outer = std::exchange(running_, &host);
  work();
  running_ = outer;
  host.is_in_call = false;
  if (!host.disk.is_down()) return true;
  say(host.name, "** dies (" + std::string(name(host.next_cut)) + ") **");
  ++tally.crashes;
  close(host);
  host.disk.power_cut(host.next_cut);
  token_.fail_until(0, custody::State::ready);
  return false;
}

Status Site::open(Host& host) {
  const auto route = [this, &host]() -> Instance& {
    return host.reaches_former && former_ ? *former_ : *primary_;
  };
  const auto at = [&host](Point point) {
    if (!host.trap || host.trap->point != point || --host.trap->n > 0) return;
    const std::function<void()> action = std::move(host.trap->action);
    host.trap.reset();
    action();
  };
  auto connection =
      std::make_unique<Connection>(Wiring{host.disk, route, [this] { return now().wall_ms; }, at});
  host.connection = connection.get();
  QUORATE_TRY(host.store, store::Store::open(std::move(connection)));
  host.custody = std::make_unique<custody::Custody>(token_, host.entropy);
  node::Parts parts{config_, identity_, cosigner_, *host.store, *host.custody, host.entropy};
  parts.replica = own_of(host);
  host.rules_loaded = host.rules_on_disk;
  QUORATE_TRY(host.core, node::Core::start(parts, policy(host.rules_loaded),
                                           now(host.clock_ahead_s), node::ClockWord::none));
  return Done{};
}

void Site::start(Host& host) {
  if (host.is_up() || host.is_in_call) return;
  Status started = Done{};
  if (!call(host, [&] { started = open(host); })) return;
  if (started) return say(host.name, "starts");
  close(host);
  say(host.name, "does not start: " + started.error().message);
  if (started.error().code == Code::ledger_rewritten)
    oracle.violate("P11", host.name + " does not start: " + started.error().message);
}

void Site::stop(Host& host) {
  if (!host.is_idle()) return;
  say(host.name, "stops");
  // Without a server the stop is not recorded, and the program ends all the same.
  if (call(host, [&] { (void)host.core->stop(now(host.clock_ahead_s)); })) close(host);
}

void Site::kill(Host& host) {
  if (host.is_in_call) return host.disk.stop();
  if (host.is_up()) call(host, [&] { host.disk.stop(); });
}

void Site::reload(Host& host) {
  if (!host.is_idle()) return;
  const Rules rules = host.rules_on_disk;
  Status loaded = Done{};
  if (!call(host, [&] { loaded = host.core->reload(policy(rules), now(host.clock_ahead_s)); }))
    return;
  if (!loaded) return say(host.name, "does not reload: " + loaded.error().message);
  host.rules_loaded = rules;
  say(host.name, "reloads");
  count("reloads");
}

void Site::beat(Host& host) {
  if (!host.is_idle()) return;
  call(host, [&] {
    (void)host.core->report_health(now(host.clock_ahead_s));
    (void)host.core->tidy_up(now(host.clock_ahead_s));
    for (const std::string& alarm : host.core->take_alarms()) say(host.name, alarm);
  });
}

std::vector<node::Answer> Site::ask_all(Host& host, std::vector<node::Ask> batch) {
  if (!host.is_idle()) return {};
  std::vector<node::Asked> asks;
  asks.reserve(batch.size());
  for (node::Ask& one : batch) asks.push_back({person(owner).key.public_key(), std::move(one)});
  tally.asks += asks.size();
  const std::uint64_t shown_before = oracle.shown();
  std::vector<std::optional<node::Answer>> slots;
  if (!call(host, [&] { slots = host.core->handle(asks, now(host.clock_ahead_s)); })) return {};
  std::vector<node::Answer> answers;
  for (std::optional<node::Answer>& slot : slots) {
    const node::Answer& answer = answers.emplace_back(std::move(slot).value());
    const auto* const partial = std::get_if<node::PartialAnswer>(&answer);
    trace_.event(true_time(), host.name, std::to_string(answer.index()),
                 partial != nullptr ? ByteView(partial->verdict) : ByteView());
    if (const auto* const refused = std::get_if<node::Refused>(&answer)) {
      const Error& why = refused->refusal.error;
      ++tally.refusals;
      count("refused: " + std::string(name(why.code)));
      say(host.name, "refuses: " + why.message);
    }
    oracle.leaves(answer, shown_before);
  }
  return answers;
}

std::optional<node::Answer> Site::ask(Host& host, node::Ask what) {
  std::vector<node::Answer> answers = ask_all(host, {std::move(what)});
  if (answers.empty()) return std::nullopt;
  return std::move(answers.front());
}

// --- servers

void Site::promote(const Copy& copy) {
  QUORATE_INVARIANT(!former_);
  const std::string name = "server" + std::to_string(++servers_);
  former_ = std::exchange(primary_, std::make_unique<Instance>(seed_, name, copy, oracle));
  say(name, "is the primary");
}

void Site::return_to_former() {
  QUORATE_INVARIANT(former_ != nullptr);
  std::swap(primary_, former_);
  say(primary_->name(), "is the primary again");
}

void Site::drop_former() { former_.reset(); }

Status Site::strike_off(const std::string& name) {
  say("operator", "$ database accept " + name);
  Disk disk("operator", seed_);
  Connection database(wiring_of_command(disk));
  QUORATE_TRY(const store::Server::Locked locked, database.lock(patience_of_command));
  return replicas::strike_off(database, name, locked.time_ms);
}

}  // namespace quorate::sim::replicated
