// Three node cores with the root `tls`, 2 of 3. The client `desk` is their ACME front end, and the
// test plays their probers.

#pragma once

#include <functional>

#include "proto/acme/finalize.h"
#include "proto/acme/probe.h"
#include "proto/x509/subject.h"
#include "tests/cores/quorum_fixture.h"
#include "tests/support/acme_subscriber.h"
#include "tests/support/saved_as.h"

namespace quorate::testing {

class AcmeNodes : public QuorumFixture, public ::testing::Test {
 public:
  using Prober = std::function<prober::Answer(const prober::Probe&)>;
  static constexpr std::string_view validation_section =
      "[validation]\nresolvers = ['10.0.0.53']\nreach = ['10.0.0.0/8']\n";

  AcmeNodes() : owner(entropy), thief(entropy), server_key(ed25519::SigningKey::draw(entropy)) {
    x509::CaConstraints of_root;
    of_root.subject = x509::subject_of({}, "Root");
    of_root.validity = {now_s(), now_s() + 400 * x509::day_s};
    of_root.scope = {x509::parse_base("corp.example").value()};
    terms = x509::encode(of_root);
    root = create_root("tls", "x509-ca").value();
    terms.clear();
    for (std::size_t host = 0; host < hosts.size(); ++host) {
      configure(host, each(hosts[host]->toml(), "\"auditor\"", "\"auditor\", \"acme\"") +
                          std::string(validation_section));
    }
    allow("accounts = 'any'");
  }

  void configure(std::size_t host, std::string text) {
    hosts[host]->crash();
    hosts[host]->set_toml(std::move(text));
    start(host);
  }
  // The keys of [profile.acme], and what follows the profile.
  void allow(const std::string& keys, const std::string& more = "") {
    const std::string text = policy() + R"(
[[profile]]
name = "acme"
root = "tls"
statement = "x509"
x509 = { usages = ["server"], dns = ["**.corp.example", "bank.example"], max_validity = "90d" }
acme = { )" + keys + " }\n" + more;
    for (const auto& host : hosts) {
      const Status loaded = host->reload(text, now());
      ASSERT_TRUE(loaded) << loaded.error().message;
    }
  }

  acme::OrderParams order_params_for(std::string_view host = "web.corp.example") {
    acme::OrderParams asked{root.root_id(),
                            "tls",
                            "acme",
                            owner.account(),
                            {},
                            now_s(),
                            now_s() + 30 * x509::day_s,
                            x509::Usages::server,
                            {x509::parse_name(host).value()}};
    entropy.fill(asked.random);
    return asked;
  }
  node::Answer stamp(const acme::OrderParams& asked, std::size_t host = 0) {
    return call(host, node::Stamp{acme::encode(asked)});
  }
  acme::Order order_of(const acme::OrderParams& asked,
                       const std::vector<std::size_t>& stampers = {0, 1, 2}) {
    std::vector<acme::Stamp> stamps;
    stamps.reserve(stampers.size());
    for (const std::size_t host : stampers) {
      stamps.push_back(
          {hosts[host]->identity().bytes(), std::get<node::Stamped>(stamp(asked, host)).stamp});
    }
    return acme::make_order(asked, stamps);
  }

  // Every name has the address 10.0.3.7, which serves this page.
  static Prober serving(const prober::Page& page) {
    return [page](const prober::Probe& asked) -> prober::Answer {
      const auto* query = std::get_if<prober::Query>(&asked.what);
      if (query == nullptr) return page;
      if (query->type == prober::RecordType::caa) return prober::CaaSet{};
      if (query->type == prober::RecordType::aaaa) return prober::Addresses{};
      return prober::Addresses{{Bytes{10, 0, 3, 7}}};
    };
  }
  static Prober proving(const acme::Order& order) {
    return serving({200, "", acme::proof(acme::order_id(order), 0, order.terms.account)});
  }
  // Nothing: it is under way.
  std::optional<node::Answer> begin_validation(const acme::Order& order, std::uint32_t method = 1,
                                               std::size_t host = 0) {
    return hosts[host]->handle(desk.public_key(), node::Validate{acme::encode(order), 0, method},
                               now());
  }
  node::Answer validation(const acme::Order& order, const Prober& prober, std::size_t host = 0) {
    if (auto refused = begin_validation(order, 1, host)) return *refused;
    node::Core& core = hosts[host]->core();
    for (;;) {
      const node::ValidationActions actions = core.take_validation_actions();
      if (actions.probes.empty()) return node::answer_of(actions.ended.at(0));
      for (const node::ProbeToSend& one : actions.probes)
        core.probed(one.ticket, prober::encode(prober(one.probe)), now());
    }
  }

  // What an honest front end has after the owner's finalize request.
  acme::Evidence evidence_for(const acme::Order& order,
                              const std::vector<std::size_t>& witnesses = {0, 1}) {
    acme::Evidence evidence{
        order, owner.jwk(), owner.finalize(order, csr_for(server_key, order.terms.names)), {}};
    for (const std::size_t host : witnesses) {
      const node::Answer answer = validation(order, proving(order), host);
      const ed25519::Point& witness = hosts[host]->identity();
      evidence.validations.push_back(
          {witness.bytes(),
           {acme::verify_validation_result(std::get<node::Validated>(answer).result, witness,
                                           acme::order_id(order), 0)
                .value()}});
    }
    return evidence;
  }
  statement::Statement statement_for(const acme::Order& order) const {
    return acme::statement_of(order.terms, ssh::PublicKey::of(server_key.public_key()).blob(), "");
  }
  // At the first node.
  node::Answer finalize(const statement::Statement& asked, const acme::Evidence& evidence) {
    return sign_with(0, root, statement::encode(acme::request_for(asked, evidence).value()));
  }
  node::Answer finalize(const acme::Evidence& evidence) {
    return finalize(statement_for(evidence.order), evidence);
  }

  // `done`, or the name of the refusal's code.
  static std::string outcome(const node::Answer& answer) {
    const auto* refused = std::get_if<node::Refused>(&answer);
    return refused == nullptr ? "done" : std::string(name(refused->refusal.error.code));
  }

  Subscriber owner;
  Subscriber thief;
  ed25519::SigningKey server_key;
  ceremony::EpochRecord root;
};

}  // namespace quorate::testing
