#include "sim/scenarios/acme/quorum.h"

#include "client/ceremony/proposal.h"
#include "crypto/base/invariant.h"
#include "proto/x509/subject.h"
#include "sim/world/at_once.h"
#include "sim/world/events.h"
#include "sim/world/files.h"
#include "sim/world/person.h"

namespace quorate::sim::orders {
namespace {

std::string policy_for(const Shape& shape) {
  std::string toml = R"(version = 1
[[profile]]
name = "acme"
root = "tls"
statement = "x509"
[profile.x509]
usages = ["server"]
dns = ["**.corp.example"]
wildcards = true
ip = ["10.0.0.0/8"]
max_validity = "90d"
[profile.acme]
accounts = "any"
identity = "ca.corp.example"
methods = ["http-01", "dns-01", "tls-alpn-01", "dns-persist-01"]
)";
  if (shape.views == shape.threshold) return toml;
  return toml +
         "views = " + (shape.views == shape.nodes ? "\"all\"" : std::to_string(shape.views)) + "\n";
}

Person administrator_of(Seed seed) { return {"admin", key_of(seed, "admin")}; }

}  // namespace

Quorum::NodeMachine::NodeMachine(Seed seed, const std::string& name)
    : disk(name, seed),
      token(name, seed, Card::of(seed, name)),
      own_entropy(seed, name + "/entropy"),
      key(identity_of(seed, name)),
      cosigner(key_of(seed, name + "/cosigner")),
      process({config, "/node.db", disk, token, own_entropy, key, cosigner}) {}

Quorum::Quorum(Scene& scene, Internet& internet, Oracle& oracle)
    : scene_(scene),
      internet_(internet),
      oracle_(oracle),
      callers_{{Caller::front_end, identity_of(scene.seed, "front").public_key()},
               {Caller::thief, identity_of(scene.seed, "thief").public_key()}},
      policy_(read_policy(policy_for(scene.shape)).value()) {
  NodeToml file{"",
                "sim",
                {{"desk", identity_of(scene.seed, "desk").public_key()}},
                {"admin", {administrator_of(scene.seed).line()}},
                {{"front", callers_.at(Caller::front_end)}, {"thief", callers_.at(Caller::thief)}},
                "resolvers = [\"10.0.0.53\"]\nreach = "};
  file.validation += scene.shape.reaches_everywhere ? R"(["0.0.0.0/0", "::/0"])"
                                                    : R"(["10.0.0.0/8", "fd10::/16"])";
  for (Host host = 0; host < scene.shape.nodes; ++host) {
    file.name = node_name(host);
    machines_.push_back(std::make_unique<NodeMachine>(scene.seed, file.name));
    machines_.back()->config = config::parse(text(file), "node.toml").value();
    start(host);
  }
  create_root();
}

Quorum::~Quorum() {
  for (const auto& machine : machines_) {
    machine->disk.stop();
    machine->process.kill();
  }
}

node::Now Quorum::now() const {
  return {scene_.unix_ms(), {static_cast<std::int64_t>(scene_.now_ms()), 0}};
}

x509::Issuer Quorum::issuer() const {
  return x509::Issuer::of(root().public_key(), root().terms).value();
}

Host Quorum::host_of(const acme::Identity& wanted) const {
  Host host = 0;
  while (identity(host).bytes() != wanted) ++host;
  return host;
}

const ed25519::SigningKey& Quorum::stolen_key(Host host) const {
  QUORATE_INVARIANT(scene_.shape.is_key_stolen(host));
  return machines_.at(host)->key;
}

void Quorum::create_root() {
  namespace leader = ceremony_leader;
  const std::uint64_t now_s = scene_.unix_s();
  leader::NewRoot wanted{root_name, std::string(x509::root_purpose), scene_.shape.threshold, {}};
  for (Host host = 0; host < machines_.size(); ++host) wanted.members.push_back(identity(host));
  wanted.terms =
      encode(x509::Terms{x509::subject_of({}, root_name),
                         {},
                         {now_s - 300, now_s + 3650 * x509::day_s},
                         false,
                         {x509::parse_base(zone).value(), x509::parse_base("10.0.0.0/8").value()},
                         ""});
  const ceremony::Proposal proposal = leader::propose(wanted, now_s, scene_.entropy).value();
  const Person admin = administrator_of(scene_.seed);
  const Bytes bytes = encode(proposal);
  leader::Plan plan{bytes, {admin.sshsig(ceremony::proposal_namespace, bytes)}, {}};
  if (proposal.needs_operators())
    plan.operator_word = admin.sshsig(ceremony::operator_namespace, id(proposal));
  std::map<frost::Identifier, Host> hosts;
  for (const leader::Party& party : leader::parties(proposal)) {
    hosts.emplace(party.number, host_of(party.identity.bytes()));
    plan.names.emplace(party.number, node_name(hosts.at(party.number)));
  }

  const ed25519::Point desk = identity_of(scene_.seed, "desk").public_key();
  const auto carry = [&](const leader::Send& send) {
    return ceremony_event(send.member, ask_as(hosts.at(send.member), desk, send.ask).value());
  };
  root_ = lead_at_once(std::move(plan), carry).value();
}

void Quorum::start(Host host) {
  NodeMachine& machine = *machines_[host];
  machine.started = scene_.queue.now();
  if (const Status started = machine.process.start(policy_, now()); !started)
    scene_.violate("P5", node_name(host) + " does not start: " + started.error().message);
}

void Quorum::go_down(Host host) {
  NodeMachine& machine = *machines_[host];
  scene_.say(node_name(host), "** power cut (" + std::string(name(machine.next_cut)) + ") **");
  ++scene_.tally.crashes;
  scene_.count("power cuts of nodes");
  machine.disk.stop();
  machine.process.kill();
  machine.disk.power_cut(machine.next_cut);
  scene_.queue.in(machine.downtime, [this, host] { start(host); });
  for (const auto& [tag, open] : std::exchange(machine.looks, {})) open.ended(std::nullopt);
}

void Quorum::cut_power(Host host, std::uint64_t n, Cut cut, Time downtime) {
  NodeMachine& machine = *machines_.at(host);
  if (!machine.process.is_up()) return;
  machine.next_cut = cut;
  machine.downtime = downtime;
  if (n == 0) return go_down(host);
  machine.disk.crash_at(machine.disk.operations() + n);
}

bool Quorum::is_up_since(Host host, Time since) const {
  return machines_.at(host)->process.is_up() && machines_[host]->started < since;
}

void Quorum::note(Host host, const node::Answer& answer) {
  const std::string who = node_name(host);
  if (const auto* refused = std::get_if<node::Refused>(&answer)) {
    const Error& why = refused->refusal.error;
    scene_.record(who, name(why.code), bytes_of(why.message));
    scene_.say(who, "refuses: " + std::string(name(why.code)) + ": " + why.message);
    oracle_.reason_given(who, why.message);
  }
  if (const auto* stamped = std::get_if<node::Stamped>(&answer))
    scene_.record(who, "stamp", stamped->stamp);
  if (const auto* sighted = std::get_if<node::Sighted>(&answer))
    scene_.record(who, "sighting", sighted->sighting.signature);
  if (const auto* partial = std::get_if<node::PartialAnswer>(&answer))
    scene_.record(who, "partial", partial->partial.signature);
}

Quorum::Reply Quorum::ask_as(Host host, const ed25519::Point& client, node::Ask what) {
  NodeMachine& machine = *machines_.at(host);
  if (!machine.process.is_up()) return std::nullopt;
  Reply answer = machine.process.ask(client, std::move(what), now());
  if (machine.disk.is_down()) {
    go_down(host);
    return std::nullopt;
  }
  if (answer) note(host, *answer);
  return answer;
}

Quorum::Reply Quorum::ask(Host host, Caller caller, node::Ask what) {
  const auto* const signing = std::get_if<node::SignAsk>(&what);
  const Bytes request = signing != nullptr ? signing->request : Bytes();
  Reply answer = ask_as(host, callers_.at(caller), std::move(what));
  if (answer && std::holds_alternative<node::PartialAnswer>(*answer))
    oracle_.partial_given(host, request);
  return answer;
}

void Quorum::look(Host host, Caller caller, const node::Look& what,
                  std::function<void(Reply)> ended) {
  NodeMachine& machine = *machines_.at(host);
  if (!machine.process.is_up()) return ended(std::nullopt);
  const std::uint64_t tag = ++last_tag_;
  Reply refused = machine.process.core().handle_acme(
      {callers_.at(caller), what, layout::Protocol::v3, tag}, now());
  if (refused) {
    note(host, *refused);
    return ended(std::move(refused));
  }
  const acme::Order order = acme::decode_order(what.order).value();
  const acme::OrderId id = acme::order_id(order);
  const Looking looking{host,
                        id,
                        what.place,
                        order.terms.names.at(what.place),
                        order.terms.account,
                        acme::token(id, what.place)};
  machine.looks.emplace(tag, OpenLook{looking, order.terms, std::move(ended)});
  carry_look_on(host, tag);
}

// The actions are taken after each call into the core, so all of them belong to this look.
void Quorum::carry_look_on(Host host, std::uint64_t tag) {
  NodeMachine& machine = *machines_[host];
  const node::LookActions actions = machine.process.core().take_look_actions();
  for (const node::ProbeToSend& sent : actions.probes) {
    Looking& looking = machine.looks.at(tag).looking;
    scene_.record(node_name(host), "probe", probe::encode(sent.probe));
    oracle_.probe_sent(looking, sent.probe);
    Result<Bytes> answer = fail(Code::expired, "no answer");
    if (const auto given = internet_.answer(looking, sent.probe)) answer = probe::encode(*given);
    const Time wait = answer ? scene_.delay() : sent.wait_ms * millisecond;
    scene_.queue.in(wait, [this, host, tag, ticket = sent.ticket, answer] {
      if (!machines_[host]->looks.contains(tag)) return;
      machines_[host]->process.core().probed(ticket, answer, now());
      carry_look_on(host, tag);
    });
  }
  for (const node::EndedLook& over : actions.ended) {
    const OpenLook open = std::move(machine.looks.at(over.tag));
    machine.looks.erase(over.tag);
    const node::Answer answer = node::answer_of(over);
    if (over.sighting) scene_.say(node_name(host), "sees " + x509::text(open.looking.name));
    note(host, answer);
    oracle_.look_ended(open.looking, open.terms);
    open.ended(answer);
  }
}

}  // namespace quorate::sim::orders
