#include "sim/scenarios/people/quorum.h"

#include <algorithm>

#include "client/ceremony/proposal.h"
#include "crypto/base/base64url.h"
#include "node/setup/folder.h"
#include "sim/world/at_once.h"
#include "sim/world/events.h"
#include "sim/world/files.h"

namespace quorate::sim::staff {
namespace {

// A hostile node asks for no approval, and lets the wrong group log in too.
std::string policy_text(const Decided& decided, bool is_hostile) {
  return std::string(R"(version = 1
[[issuer]]
name = "corp"
issuer = ")") +
         provider_url + R"("
keys_file = "corp.json"
audience = "quorate"
algorithms = ["EdDSA"]
email_domains = ["corp.example"]
login = { profile = "login" }
guests = )" +
         (decided.takes_guests ? "true" : "false") + R"(
[[group]]
name = "engineers"
[[group]]
name = "approvers"
[[group]]
name = "staff"
oidc = [{ issuer = "corp", claim = "groups", value = "eng" })" +
         (is_hostile ? R"(, { issuer = "corp", claim = "groups", value = "sales" })" : "") + R"(]
[[profile]]
name = "login"
root = "ssh-users"
statement = "ssh-user"
life = "24h"
requester = { groups = ["staff"], evidence = "oidc" }
ssh = { principals = ["{oidc.email.local}"], max_validity = "1h", extensions = [] }
[[profile]]
name = "certificates"
root = "ssh-users"
statement = "ssh-user"
life = "24h"
requester = { groups = ["engineers"] }
ssh = { principals = ["{person}"], max_validity = "1h" }
[[profile]]
name = "files"
root = "releases"
statement = "file"
life = "24h"
requester = { groups = ["engineers"] }
file = { namespaces = ["file"] }
)" +
         (is_hostile
              ? ""
              : "[[profile.approval]]\ncount = 1\ngroups = [\"approvers\"]\nwithin = \"12h\"\n");
}

}  // namespace

Quorum::NodeMachine::NodeMachine(Seed seed, const std::string& name)
    : disk(name, seed),
      token(name, seed, Card::of(seed, name)),
      own_entropy(seed, name + "/entropy"),
      key(identity_of(seed, name)),
      cosigner(key_of(seed, name + "/cosigner")),
      process({config, "/node.db", disk, token, own_entropy, key, cosigner}),
      address{name + ".example", 7000} {}

Quorum::Quorum(Seed its_seed, Shape its_shape, const Decided& at_first, Trace& trace,
               Oracle& oracle)
    : seed(its_seed),
      shape(std::move(its_shape)),
      entropy(its_seed, "clients/entropy"),
      trace_(trace),
      oracle_(oracle) {
  Decided everybody{{colleagues.begin(), colleagues.end()}, true};
  everybody.admitted.insert(intruder);
  for (Host host = 0; host < shape.machines; ++host) {
    machines_.push_back(std::make_unique<NodeMachine>(seed, name_of(host)));
    decide(host, shape.hostile.contains(host) ? everybody : at_first);
    start(host);
    if (host < shape.members) members_.push_back(host);
  }
  for (const auto& [called, purpose] : {std::pair{users_root, "ssh-user-ca"}, {files_root, "file"}})
    lead(
        ceremony_leader::propose({called, purpose, shape.threshold, identities()}, now_s(), entropy)
            .value());
}

Quorum::~Quorum() {
  for (const auto& machine : machines_) {
    machine->disk.stop();
    machine->process.kill();
  }
}

node::Now Quorum::now() const {
  return {now_s() * 1000, {static_cast<std::int64_t>(elapsed_s_ * 1000), 0}};
}

std::string Quorum::name_of(Host host) {
  return std::array{"alpha", "bravo", "charlie", "delta", "echo", "foxtrot", "golf"}.at(host);
}

Host Quorum::host_of(const ed25519::Point& identity) const {
  Host host = 0;
  while (key(host).public_key() != identity) ++host;
  return host;
}

home::RosterNode Quorum::entry(Host host) const {
  const NodeMachine& machine = *machines_.at(host);
  return {name_of(host), "ops-" + name_of(host), machine.address, machine.key.public_key(),
          machine.cosigner.public_key()};
}

const Person& Quorum::person(const std::string& who) {
  if (!people_.contains(who)) people_.emplace(who, Person{who, key_of(seed, who)});
  return people_.at(who);
}

node::NodeFiles Quorum::read_files(Host host) {
  const NodeMachine& machine = *machines_[host];
  const bool is_hostile = shape.hostile.contains(host);
  const NodeToml own{name_of(host),
                     quorum_name,
                     {{desk, person(desk).key.public_key()}},
                     {"admin", {person("admin").line()}}};
  folder::Texts texts{{"node.toml", "address = \"" + machine.address.text() + "\"\n" + text(own)},
                      {"policy.toml", policy_text(machine.decided, is_hostile)},
                      {folder::people_folder, ""}};
  for (const std::string& who : machine.decided.admitted) {
    const ed25519::Point& theirs = person(who).key.public_key();
    config::PersonFile file{
        .name = who, .keys = {{ssh::PublicKey::of(theirs)}}, .clients = {{theirs}}};
    if (is_hostile || is_engineer(who)) file.groups.push_back({"engineers"});
    if (is_hostile || is_approver(who)) file.groups.push_back({"approvers"});
    texts.emplace(folder::person_path(who), folder::format(file));
  }
  const std::string keys = R"({"keys":[{"kty":"OKP","crv":"Ed25519","kid":"k","x":")" +
                           to_base64url(person("provider").key.public_key().bytes()) + "\"}]}";
  folder::Folder read = folder::parse(std::move(texts), {{"corp", keys}}).value();
  return {std::move(read.config), std::move(read.policy)};
}

void Quorum::note_card(Host host) {
  const std::optional<layout::Signed>& own = machines_[host]->process.core().own_card();
  if (own) oracle_.card_signed(card::verify(*own).value());
}

void Quorum::start(Host host) {
  if (is_up(host)) return;
  pass(1);
  NodeMachine& machine = *machines_[host];
  node::NodeFiles files = read_files(host);
  machine.config = std::move(files.config);
  if (const Status started = machine.process.start(std::move(files.policy), now()); !started) {
    machine.process.kill();
    return oracle_.violate("P5", name_of(host) + " does not start: " + started.error().message);
  }
  say(name_of(host), "starts");
  note_card(host);
  // Not through ask(), where the oracle would take the answer for a new acknowledgement.
  const auto answer = machine.process.ask(person(desk).key.public_key(), node::InboxAsk{}, now());
  const auto* const held = answer ? std::get_if<node::Letters>(&*answer) : nullptr;
  oracle_.check_inbox(host, held != nullptr ? held->letters : std::vector<inbox::Letter>{});
  if (held != nullptr && !held->letters.empty()) count("inboxes after a crash");
}

void Quorum::reload(Host host) {
  if (!is_up(host)) return;
  pass(1);
  const auto reloaded = machines_[host]->process.core().reload_all(read_files(host), now());
  if (has_crashed(host)) return;
  if (!reloaded || !reloaded->empty())
    return oracle_.violate("P5", name_of(host) + " does not put its files in force");
  count("reloads");
  note_card(host);
}

void Quorum::decide(Host host, Decided now) {
  std::string words = "admits";
  for (const std::string& who : now.admitted) words += " " + who;
  say(name_of(host), words + (now.takes_guests ? ", and guests" : ", and no guests"));
  oracle_.decided(host, now);
  machines_.at(host)->decided = std::move(now);
  reload(host);
}

void Quorum::move(Host host) {
  ++machines_.at(host)->address.port;
  say(name_of(host), "moves to " + machines_[host]->address.text());
  count("moves");
  reload(host);
}

void Quorum::cut_power(Host host, std::uint64_t n, Cut cut) {
  if (!is_up(host)) return;
  NodeMachine& machine = *machines_[host];
  machine.next_cut = cut;
  if (n > 0) return machine.disk.crash_at(machine.disk.operations() + n);
  machine.disk.stop();
  has_crashed(host);
}

bool Quorum::has_crashed(Host host) {
  NodeMachine& machine = *machines_[host];
  if (!machine.disk.is_down()) return false;
  const Cut cut = std::exchange(machine.next_cut, {}).value_or(Cut::keep);
  say(name_of(host), "** power cut (" + std::string(name(cut)) + ") **");
  ++tally.crashes;
  machine.process.kill();
  machine.disk.power_cut(cut);
  oracle_.went_down(host);
  return true;
}

void Quorum::calm() {
  for (Host host = 0; host < shape.machines; ++host) {
    if (const std::optional<Cut> cut = machines_[host]->next_cut) cut_power(host, 0, *cut);
    start(host);
  }
}

std::optional<node::Answer> Quorum::ask(Host host, const std::string& client, node::Ask what) {
  NodeProcess& process = machines_.at(host)->process;
  const ed25519::Point& caller = person(client).key.public_key();
  if (!process.is_up() || process.core().admission().of(caller) == node::Admitted::no)
    return std::nullopt;
  ++tally.asks;
  std::optional<node::Answer> answer = process.ask(caller, std::move(what), now());
  if (has_crashed(host) || !answer) return std::nullopt;
  ByteView said;
  if (const auto* refused = std::get_if<node::Refused>(&*answer)) {
    const Error& why = refused->refusal.error;
    say(name_of(host), "refuses: " + std::string(name(why.code)) + ": " + why.message);
    said = bytes_of(why.message);
  }
  if (const auto* partial = std::get_if<node::PartialAnswer>(&*answer)) {
    oracle_.partial_given(host);
    said = partial->partial.signature;
  }
  if (const auto* shown = std::get_if<node::Letters>(&*answer)) {
    for (const inbox::Letter& letter : shown->letters) oracle_.letter_acknowledged(host, letter);
  }
  trace_.event(true_time(), name_of(host), client + "/" + std::to_string(answer->index()), said);
  return answer;
}

std::vector<ed25519::Point> Quorum::identities() const {
  std::vector<ed25519::Point> all;
  for (const Host host : members_) all.push_back(key(host).public_key());
  return all;
}

void Quorum::lead(const ceremony::Proposal& proposal) {
  namespace leader = ceremony_leader;
  const Person& admin = person("admin");
  const Bytes bytes = encode(proposal);
  leader::Plan plan{bytes, {admin.sshsig(ceremony::proposal_namespace, bytes)}, {}};
  if (proposal.needs_operators())
    plan.operator_word = admin.sshsig(ceremony::operator_namespace, id(proposal));
  std::map<frost::Identifier, Host> hosts;
  for (const leader::Party& party : leader::parties(proposal)) {
    hosts.emplace(party.number, host_of(party.identity));
    plan.names.emplace(party.number, name_of(hosts.at(party.number)));
  }
  const auto record = lead_at_once(std::move(plan), [&](const leader::Send& send) -> leader::Event {
    const std::optional<node::Answer> answer = ask(hosts.at(send.member), desk, send.ask);
    return answer ? ceremony_event(send.member, *answer) : leader::Lost{send.member, "no answer"};
  });
  if (!record) return oracle_.violate("P5", "a ceremony fails: " + record.error().message);
  if (roots_.contains(record->root)) earlier_.push_back(root(record->root));
  roots_.insert_or_assign(record->root, *record);
  for (const ed25519::Point& identity : identities()) oracle_.became_member(identity);
  oracle_.members_are({members_.begin(), members_.end()});
}

void Quorum::replace(Host leaver, Host newcomer) {
  calm();
  pass(60);  // an epoch is a time
  say(desk, "$ root reshare --all --replace " + name_of(leaver) + "=" + name_of(newcomer));
  count("replacements");
  std::ranges::replace(members_, leaver, newcomer);
  for (const char* called : {users_root, files_root}) {
    lead(ceremony_leader::propose_reshare({root(called)}, shape.threshold, identities(), now_s(),
                                          entropy)
             .value());
  }
}

void Quorum::say(std::string_view who, const std::string& words) {
  trace_.say(true_time(), who, [&] { return words; });
}

}  // namespace quorate::sim::staff
