#include "sim/scenarios/revocation/quorum.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "proto/ceremony/handover.h"
#include "sim/world/files.h"

namespace quorate::sim::lists {
namespace {

constexpr std::uint64_t first_second = 1'800'000'000;

constexpr const char* groups_and_profiles = R"(
[[group]]
name = "users"
members = [USERS]
[[group]]
name = "keepers"
members = ["keeper", "mallory"]
[[group]]
name = "timers"
members = ["timer"]

[[profile]]
name = "servers"
root = "tls"
statement = "x509"
requester = { groups = ["users"] }
x509 = { usages = ["server"], dns = ["*.corp.example"], max_validity = "90d" }

[[profile]]
name = "crls"
root = "tls"
statement = "crl"
requester = { groups = ["keepers", "timers"] }

[[profile]]
name = "releases"
root = "sums"
statement = "sums"
requester = { groups = ["users"] }
sums = { files = ["*"], final_after = "0s" }
)";

std::string list_profiles(const std::string& root) {
  const std::string common = "\"\nroot = \"" + root + "\"\nstatement = \"revocation\"\n";
  return "[[profile]]\nname = \"keep-" + root + common +
         "requester = { groups = [\"keepers\"] }\n[[profile]]\nname = \"renew-" + root + common +
         "requester = { groups = [\"timers\"] }\nrevocation = { adds = \"nothing\" }\n";
}

}  // namespace

Quorum::NodeMachine::NodeMachine(Seed seed, std::string called)
    : name(std::move(called)),
      disk(name, seed),
      token(name, seed, Card::of(seed, name)),
      own_entropy(seed, name + "/entropy"),
      key(identity_of(seed, name)),
      cosigner(key_of(seed, name + "/cosigner")),
      process({config, "/node.db", disk, token, own_entropy, key, cosigner, small_limits}) {}

Quorum::Quorum(Seed seed, Trace& trace, std::optional<Corruption> corruption)
    : entropy(seed, "clients/entropy"), trace_(trace), corruption_(corruption) {
  std::vector<std::string> everybody = {"admin",   "keeper",  "timer",
                                        "mallory", bystander, last_leaver};
  everybody.insert(everybody.end(), users.begin(), users.end());
  for (const std::string& who : everybody) people_.emplace(who, Person{who, key_of(seed, who)});
  for (const char* client : {"desk", "laptop", "office", "timer", "guest", "intruder"})
    clients_.emplace(client, identity_of(seed, client).public_key());
  policy_ = read_policy(policy_text(false)).value();
  if (corruption_) false_policy_ = read_policy(policy_text(true)).value();

  for (const char* called : {"alpha", "bravo", "charlie", "delta", "echo"}) {
    NodeMachine& machine = *machines_.emplace_back(std::make_unique<NodeMachine>(seed, called));
    const NodeToml file{
        called, "sim", {clients_.begin(), clients_.end()}, {"admin", {person("admin").line()}}};
    machine.config = config::parse(text(file), "node.toml").value();
    const Status started = start(machines_.size() - 1, {});
    QUORATE_INVARIANT(started.has_value());
  }
}

Quorum::~Quorum() {
  for (const auto& machine : machines_) {
    machine->disk.stop();
    machine->process.kill();
  }
}

std::string Quorum::policy_text(bool is_false) const {
  std::string toml = "version = 1\n";
  std::string members;
  for (const auto& [who, one] : people_) {
    if (who == "admin" || (is_false && who == "bob")) continue;
    toml += "[[person]]\nname = \"" + who + "\"\nkeys = [\"" + one.line() + "\"";
    if (is_false && who == "alice") toml += ", \"" + person("bob").line() + "\"";
    toml += "]\n";
    if (who != "keeper" && who != "timer" && who != "mallory")
      members += (members.empty() ? "\"" : ", \"") + who + "\"";
  }
  std::string rest = groups_and_profiles;
  constexpr std::string_view placeholder = "USERS";
  rest.replace(rest.find(placeholder), placeholder.size(), members);
  return toml + rest + list_profiles(first_lists) + list_profiles(second_lists);
}

std::uint64_t Quorum::now_s() const { return first_second + elapsed_s_ + ahead_s_; }

node::Now Quorum::now() const {
  return {
      now_s() * 1000,
      {static_cast<std::int64_t>(elapsed_s_ * 1000), static_cast<std::int64_t>(ahead_s_ * 1000)}};
}

void Quorum::set_clocks_ahead(std::uint64_t seconds) {
  say("world", seconds == 0 ? "!! the clocks are set right"
                            : "!! all clocks are " + std::to_string(seconds) + " s ahead");
  ahead_s_ = seconds;
  for (Host host = 0; host < machine_count; ++host) restart(host);
}

Host Quorum::host_of(const ed25519::Point& wanted) const {
  Host host = 0;
  while (identity(host) != wanted) ++host;
  return host;
}

Status Quorum::start(Host host, const std::vector<ssh::PublicKey>& list_roots) {
  NodeProcess& process = machines_[host]->process;
  QUORATE_CHECK(process.open());
  if (!list_roots.empty()) {
    QUORATE_TRY(node::trust::HeldTrust held,
                node::trust::HeldTrust::open(process.store().database(), small_limits));
    QUORATE_TRY(store::Transaction transaction, process.store().begin());
    for (const ssh::PublicKey& key : list_roots) QUORATE_CHECK(held.heed(key));
    QUORATE_CHECK(transaction.commit());
  }
  return process.start(is_corrupt(host) ? false_policy_ : policy_, now(), node::ClockWord::given);
}

void Quorum::restart(Host host, const std::vector<ssh::PublicKey>& list_roots) {
  NodeMachine& machine = *machines_.at(host);
  machine.disk.stop();
  machine.process.kill();
  machine.disk.power_cut(std::exchange(machine.next_cut, Cut::keep));
  if (const Status started = start(host, list_roots); !started)
    violate("P19", machine.name + " does not start: " + started.error().message);
}

void Quorum::crash_within(Host host, std::uint64_t n, Cut cut) {
  NodeMachine& machine = *machines_.at(host);
  machine.next_cut = cut;
  machine.disk.crash_at(machine.disk.operations() + n);
}

std::optional<node::Answer> Quorum::ask(Host host, const std::string& client, node::Ask what) {
  NodeMachine& machine = *machines_.at(host);
  if (!machine.process.is_up()) return std::nullopt;
  ++tally.asks;
  std::optional<node::Answer> answer =
      machine.process.ask(clients_.at(client), std::move(what), now());
  if (machine.disk.is_down()) {
    ++tally.crashes;
    say(machine.name, "** power cut (" + std::string(name(machine.next_cut)) + ") **");
    restart(host);
    return std::nullopt;
  }
  if (answer && is_corrupt(host)) falsify_note(host, *answer);
  return answer;
}

// Trial notes stay true, so that the reshare goes ahead.
void Quorum::falsify_note(Host host, node::Answer& answer) const {
  auto* const given = std::get_if<node::Given>(&answer);
  if (given == nullptr || !given->note) return;
  handover::Note note = handover::open_note(*given->note).value();
  if (note.transcript == layout::Hash{}) return;
  switch (corruption_->notes) {
    case Corruption::Notes::true_ones: return;
    case Corruption::Notes::empty:
      note.parts.clear();
      note.list_roots.clear();
      note.retirements.clear();
      break;
    case Corruption::Notes::with_own_list_root:
      note.list_roots.insert(ssh::PublicKey::of(person("mallory").key.public_key()));
      break;
  }
  given->note = handover::sign(machines_[host]->key, note);
}

void Quorum::end_false_notes() {
  if (corruption_) corruption_->notes = Corruption::Notes::true_ones;
}

std::size_t Quorum::corrupt_members(const EpochRecord& record) const {
  return corruption_ && record.members.find(identity(corruption_->host)) != nullptr ? 1 : 0;
}

std::optional<node::RootLine> Quorum::line_at(Host host, const std::string& root) {
  const std::optional<node::Answer> answer = ask(host, "desk", node::Describe{});
  const auto* const description = answer ? std::get_if<node::Description>(&*answer) : nullptr;
  if (description == nullptr) return std::nullopt;
  for (const node::RootLine& line : description->roots) {
    if (ceremony::root_name(line.record) == root) return line;
  }
  return std::nullopt;
}

void Quorum::say(std::string_view who, const std::string& words) {
  trace_.say(true_time(), who, [&] { return words; });
}

void Quorum::violate(const std::string& property, const std::string& what) {
  say("oracle", "BROKEN " + property + ": " + what);
  tally.broken.push_back({property, true_time(), what});
}

}  // namespace quorate::sim::lists
