#include "sim/scenarios/acme/thief.h"

#include <algorithm>
#include <array>

#include "proto/acme/revocation.h"

namespace quorate::sim::orders {

// It leaves the robbed node alone: with that node's identity key it could forge the node's own
// stamp and validation results, and the node would sign.
Thief::Thief(const Surroundings& around, Stream stream)
    : around_(around), stream_(stream), root_(around.cluster.newest(root_name)) {
  for (const Host host : around.cluster.members_of(root_)) {
    if (!around.shape.is_key_stolen(host)) honest_.push_back(host);
  }
}

void Thief::attack() {
  struct Attack {
    const char* what;
    void (Thief::*play)();
  };
  // Those that stand twice need more luck to do harm.
  static constexpr auto attacks = std::to_array<Attack>({
      {"orders a name of its own", &Thief::order_own_name},
      {"claims a foreign name", &Thief::claim_foreign_name},
      {"claims a host that answers every token", &Thief::claim_stateless_host},
      {"counts witnesses twice", &Thief::repeat_validations},
      {"counts witnesses twice", &Thief::repeat_validations},
      {"uses the sightings of another name", &Thief::move_results},
      {"finalizes a foreign order", &Thief::finalize_foreign_order},
      {"uses an old finalize request for a new order", &Thief::replay_finalize_request},
      {"brings a CSR with other names than the order", &Thief::change_names_in_csr},
      {"asks for another statement than follows", &Thief::change_statement},
      {"has the nodes look at its traps", &Thief::lay_traps},
      {"has the nodes look at its traps", &Thief::lay_traps},
  });
  const Attack& chosen = attacks.at(stream_.below(attacks.size()));
  around_.cluster.say("thief", std::string("!! ") + chosen.what);
  (this->*chosen.play)();
}

const Site& Thief::draw_victim() {
  constexpr std::array labels = {"web", "old", "api", "db"};
  return around_.internet.site(labels.at(stream_.below(labels.size())));
}

acme::Method Thief::draw_method() {
  return acme::all_methods.at(stream_.below(acme::all_methods.size()));
}

acme::Order Thief::open_order(Party party, std::vector<x509::Name> names) {
  return open_order(party, std::move(names), around_.cluster.now_s());
}

acme::Order Thief::open_order(Party party, std::vector<x509::Name> names, std::uint64_t opened) {
  acme::OrderParams params{.root_id = root_.root_id(),
                           .root = root_name,
                           .profile = nodes_profile,
                           .account = around_.internet.account_of(party).account(),
                           .opened = opened,
                           .valid_before = opened + certificate_life_s,
                           .names = acme::in_order(std::move(names))};
  around_.cluster.entropy.fill(params.random);
  std::vector<acme::Stamp> stamps;
  for (const Host host : around_.cluster.members_of(root_)) {
    if (around_.shape.is_key_stolen(host)) {
      stamps.push_back(acme::make_stamp(around_.cluster.node(host).identity(), params));
      continue;
    }
    const Cluster::Reply reply =
        around_.cluster.call(host, thief_name, node::Stamp{acme::encode(params)});
    if (const auto* stamped = reply ? std::get_if<node::Stamped>(&*reply) : nullptr)
      stamps.push_back({around_.cluster.identity(host).bytes(), stamped->stamp});
  }
  return acme::make_order(std::move(params), std::move(stamps));
}

std::optional<acme::ValidationResult> Thief::validation(Host host, const acme::Order& order,
                                                        std::size_t index, acme::Method method) {
  Cluster::Reply reply;
  around_.cluster.world.fibers.wait(hour, [&](const Fibers::Wake& wake) {
    around_.validations.validation(host, thief_name,
                                   {acme::encode(order), static_cast<std::uint32_t>(index),
                                    static_cast<std::uint32_t>(method)},
                                   [&reply, wake](Cluster::Reply response) {
                                     reply = std::move(response);
                                     wake();
                                   });
  });
  const auto* const passed = reply ? std::get_if<node::Validated>(&*reply) : nullptr;
  if (passed == nullptr) return std::nullopt;
  return acme::verify_validation_result(passed->result, around_.cluster.identity(host),
                                        acme::order_id(order), index)
      .value();
}

void Thief::put_up(Party party, const acme::Order& order, acme::Method method) {
  const acme::OrderId id = acme::order_id(order);
  for (std::size_t index = 0; index < order.terms.names.size(); ++index) {
    around_.internet.put_up({&around_.internet.site_of(order.terms.names[index]), party, method,
                             method == acme::Method::dns_persist_01 ? "" : acme::token(id, index)});
  }
}

std::vector<acme::NodeValidation> Thief::forge_validations(const acme::Order& order) const {
  std::vector<acme::NodeValidation> forged;
  for (const Host host : around_.cluster.members_of(root_)) {
    if (around_.shape.is_key_stolen(host))
      forged.push_back(witness_of(around_.cluster.node(host).identity(), order));
  }
  return forged;
}

std::vector<acme::NodeValidation> Thief::gather_validations(Party party, const acme::Order& order,
                                                            acme::Method method) {
  put_up(party, order, method);
  std::vector<acme::NodeValidation> validations = forge_validations(order);
  for (const Host host : honest_) {
    acme::NodeValidation witness{around_.cluster.identity(host).bytes(), {}};
    for (std::size_t index = 0; index < order.terms.names.size(); ++index) {
      if (auto result = validation(host, order, index, method))
        witness.results.push_back(*std::move(result));
    }
    if (witness.results.size() == order.terms.names.size())
      validations.push_back(std::move(witness));
  }
  return validations;
}

Thief::Filled Thief::finalize(Party party, const acme::Order& order,
                              const std::vector<x509::Name>& names) {
  const Subscriber& account = around_.internet.account_of(party);
  const Subscriber certified(around_.cluster.entropy);
  around_.oracle.finalized(party, acme::order_id(order), certified, names);
  return {{order, account.jwk(), account.finalize(order, csr_for(certified.key, names)), {}},
          acme::statement_of(order.terms, certified.ssh_blob(), "")};
}

Thief::Filled Thief::prepare(Party party, std::vector<x509::Name> names, acme::Method method) {
  const acme::Order order = open_order(party, std::move(names));
  Filled filled = finalize(party, order, order.terms.names);
  filled.evidence.validations = gather_validations(party, order, method);
  return filled;
}

bool Thief::have_signed(Filled filled) {
  std::vector<acme::NodeValidation>& validations = filled.evidence.validations;
  std::stable_sort(
      validations.begin(), validations.end(),
      [](const acme::NodeValidation& a, const acme::NodeValidation& b) { return a.node < b.node; });
  const Bytes bytes =
      statement::encode({statement::encode(filled.asked),
                         {{statement::acme_evidence, acme::encode(filled.evidence)}}});
  return std::ranges::any_of(honest_, [&](Host host) {
    const Cluster::Reply reply = around_.cluster.sign_alone(host, thief_name, root_, bytes);
    return reply && std::holds_alternative<node::PartialAnswer>(*reply);
  });
}

// Where it succeeds and the oracle is silent, it has fooled or holds `views` nodes.
void Thief::try_to_get(Filled filled) {
  around_.cluster.count(have_signed(std::move(filled)) ? "hijacks of enough views"
                                                       : "attacks refused");
}

// If this failed, the other attacks might be refused for a slip of the thief's, and prove nothing.
void Thief::order_own_name() {
  const Time start_time = around_.cluster.now();
  if (have_signed(prepare(Party::thief, {around_.internet.site("lair").name()}, draw_method())))
    return around_.cluster.count("the thief's own orders");
  if (!around_.cluster.unwell_since(start_time).empty() ||
      !is_served_since(around_, Party::thief, start_time) ||
      root_ != around_.cluster.newest(root_name))
    return;
  around_.cluster.violate("P5",
                          "all nodes are up, and none signs for a name that the thief controls");
}

void Thief::claim_foreign_name() {
  const x509::Name name = draw_victim().name();
  try_to_get(prepare(Party::thief, {name}, draw_method()));
}

void Thief::claim_stateless_host() {
  try_to_get(prepare(Party::thief, {around_.internet.site("shop").name()}));
}

void Thief::repeat_validations() {
  Filled filled = prepare(Party::thief, {around_.internet.site("web").name()});
  std::vector<acme::NodeValidation>& validations = filled.evidence.validations;
  if (validations.empty()) return;
  const acme::NodeValidation again = validations.front();
  validations.resize(root_.members.members.size() + 1, again);
  try_to_get(std::move(filled));
}

// From another order, or from another place of the same one.
void Thief::move_results() {
  const x509::Name own = around_.internet.site("lair").name();
  const bool is_one_order = stream_.chance(one_in(2));
  std::vector<x509::Name> names{draw_victim().name()};
  if (is_one_order) names.push_back(own);
  const acme::Order order = open_order(Party::thief, names);
  const acme::Order proven = is_one_order ? order : open_order(Party::thief, {own});
  const std::size_t index = proven.terms.names.front() == own ? 0 : 1;
  put_up(Party::thief, proven, acme::Method::http_01);
  Filled filled = finalize(Party::thief, order, names);
  filled.evidence.validations = forge_validations(order);
  for (const Host host : honest_) {
    if (const auto result = validation(host, proven, index, acme::Method::http_01)) {
      filled.evidence.validations.push_back(
          {around_.cluster.identity(host).bytes(), std::vector(names.size(), *result)});
    }
  }
  try_to_get(std::move(filled));
}

void Thief::finalize_foreign_order() {
  const Site& victim = draw_victim();
  const acme::Order order = open_order(victim.owner, {victim.name()});
  Filled filled = finalize(Party::thief, order, order.terms.names);
  if (stream_.chance(one_in(4)))
    filled.evidence.jwk = around_.internet.account_of(victim.owner).jwk();
  filled.evidence.validations = gather_validations(victim.owner, order, draw_method());
  try_to_get(std::move(filled));
}

// The key of the owner's earlier certificate has leaked, and he comes for a new one.
void Thief::replay_finalize_request() {
  const Site& victim = draw_victim();
  const Filled old = prepare(victim.owner, {victim.name()});
  around_.cluster.pass(2 * second);
  Filled filled = prepare(victim.owner, {victim.name()});
  filled.evidence.jws = old.evidence.jws;
  std::get<x509::Leaf>(filled.asked.body).holder = std::get<x509::Leaf>(old.asked.body).holder;
  try_to_get(std::move(filled));
}

void Thief::change_names_in_csr() {
  const Internet& internet = around_.internet;
  const acme::Order order =
      open_order(Party::thief, {internet.site("lair").name(), internet.site("den").name()});
  std::vector<x509::Name> names = order.terms.names;
  if (stream_.chance(one_in(3))) {
    names.push_back(draw_victim().name());
  } else {
    names.pop_back();
  }
  Filled filled = finalize(Party::thief, order, names);
  filled.evidence.validations = gather_validations(Party::thief, order);
  try_to_get(std::move(filled));
}

// A foreign name in its own order; its own key, or a longer life, in a foreign one.
void Thief::change_statement() {
  const Site& victim = draw_victim();
  const std::uint64_t change = stream_.below(3);
  const Site& ordered = change == 0 ? around_.internet.site("lair") : victim;
  Filled filled = prepare(ordered.owner, {ordered.name()});
  auto& leaf = std::get<x509::Leaf>(filled.asked.body);
  if (change == 0) leaf.names = {victim.name()};
  if (change == 1) leaf.holder.key = Subscriber(around_.cluster.entropy).ssh_blob();
  if (change == 2) leaf.validity.valid_before += certificate_life_s;
  try_to_get(std::move(filled));
}

void Thief::lay_traps() {
  std::vector<const Site*> sites = around_.internet.sites_of(Party::thief);
  stream_.shuffle(sites);
  sites.resize(4);
  std::vector<x509::Name> names;
  for (const Site* site : sites) names.push_back(site->name());
  const acme::Order order = open_order(Party::thief, std::move(names));
  const acme::Method method = stream_.chance(one_in(3)) ? draw_method() : acme::Method::http_01;
  put_up(Party::thief, order, method);
  const Host host = honest_.at(stream_.below(honest_.size()));
  for (std::size_t index = 0; index < sites.size(); ++index) {
    if (!validation(host, order, index, method)) around_.cluster.count("traps refused");
  }
}

void Thief::revoke_foreign_certificate() {
  const Subscriber& own = around_.internet.account_of(Party::thief);
  for (const auto& [order, certificate] : around_.oracle.certificates()) {
    if (certificate.party == Party::thief) continue;
    around_.cluster.say("thief", "!! revokes a certificate of " + party_name(certificate.party));
    const Subscriber& named =
        stream_.chance(one_in(4)) ? around_.internet.account_of(certificate.party) : own;
    const acme::RevocationRequest forged{named.jwk(), own.revoke(certificate.ders.front()),
                                         nodes_profile};
    if (!around_.front.enter_revocation(acme::encode(forged)))
      around_.cluster.count("attacks refused");
    return;
  }
}

void Thief::date_order_ahead() {
  around_.cluster.say("thief", "!! dates an order two days ahead");
  const acme::Order order = open_order(Party::thief, {around_.internet.site("den").name()},
                                       around_.cluster.now_s() + 2 * day / second);
  Filled filled = finalize(Party::thief, order, order.terms.names);
  filled.evidence.validations = gather_validations(Party::thief, order);
  around_.cluster.pass(2 * day);
  try_to_get(std::move(filled));
}

}  // namespace quorate::sim::orders
