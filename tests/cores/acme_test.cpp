// Stamps, looks and evidence 5 at a node's core, from a front end that keeps the rules and from one
// that does not.

#include <gmock/gmock.h>

#include "crypto/base/hex.h"
#include "proto/ledger/receipt.h"
#include "proto/statement/access_payload.h"
#include "tests/cores/acme_fixture.h"
#include "tests/cores/gather.h"
#include "tests/support/planted.h"

namespace quorate::testing {
namespace {

TEST_F(AcmeNodes, AnOrderIsSignedAndOnlyItsApprovalIsWritten) {
  const std::uint64_t before = hosts[0]->records();
  const acme::Evidence evidence = evidence_for(order_of(order_params_for()));
  EXPECT_EQ(hosts[0]->records(), before);
  const node::Answer answer = finalize(evidence);
  ASSERT_EQ(outcome(answer), "done");
  EXPECT_EQ(outcome(finalize(evidence)), "done");
  EXPECT_EQ(hosts[0]->records(), before + 1);

  const Bytes written =
      ledger::decode_signed_verdict(std::get<node::PartialAnswer>(answer).verdict).value().record;
  const auto verdict = std::get<ledger::Verdict>(ledger::decode_record(written).value().body);
  EXPECT_EQ(verdict.evidence.at(0).type, 3);
  const auto history = std::get<node::HistoryAnswer>(call(0, node::History{before, 1, 0}));
  std::vector<acme::Evidence> shown;
  for (const ledger::TextView text : history.texts) {
    if (auto one = acme::evidence_behind(3, text.text)) shown.push_back(*one);
  }
  ASSERT_EQ(shown.size(), 1U);
  EXPECT_EQ(shown[0].validations.at(0).results.at(0).seen,
            (acme::Seen{acme::Method::http_01, now_s(), {10, 0, 3, 7}}));

  const auto self = std::get<node::Description>(call(0, node::Describe{.with_certificates = true}));
  EXPECT_TRUE(self.roots.at(0).certificates.empty());
}

TEST_F(AcmeNodes, AStampSaysWhatTheProfileDemands) {
  const auto usual = std::get<node::Stamped>(stamp(order_params_for()));
  EXPECT_EQ(usual.methods, 0b1110U);
  EXPECT_EQ(usual.views, 2U);
  allow("accounts = 'any', methods = ['dns-01'], views = 'all'");
  const auto strict = std::get<node::Stamped>(stamp(order_params_for()));
  EXPECT_EQ(strict.methods, 0b100U);
  EXPECT_EQ(strict.views, 3U);
}

TEST_F(AcmeNodes, TermsThatWouldNotBeSignedGetNoStamp) {
  const auto with = [&](const std::function<void(acme::OrderParams&)>& change) {
    acme::OrderParams asked = order_params_for();
    change(asked);
    return outcome(stamp(asked));
  };
  EXPECT_EQ(outcome(call(0, node::Stamp{{1, 2, 3}})), "malformed");
  EXPECT_EQ(with([](acme::OrderParams& asked) { asked.root_id[0] ^= 1; }), "unknown_root");
  EXPECT_EQ(with([](acme::OrderParams& asked) { asked.root = "other"; }), "unknown_root");
  EXPECT_EQ(with([](acme::OrderParams& asked) { asked.opened += 120; }), "done");
  EXPECT_EQ(with([](acme::OrderParams& asked) { asked.opened += 121; }), "not_yet");
  EXPECT_EQ(with([](acme::OrderParams& asked) { asked.opened -= 120; }), "done");
  EXPECT_EQ(with([](acme::OrderParams& asked) { asked.opened -= 121; }), "expired");
  EXPECT_EQ(with([](acme::OrderParams& asked) { asked.profile = "other"; }), "profile_unknown");
  EXPECT_EQ(with([](acme::OrderParams& asked) { asked.valid_before += 70 * x509::day_s; }),
            "validity_not_allowed");
  EXPECT_EQ(outcome(stamp(order_params_for("corp.example"))),
            "name_not_allowed");  // by the profile
  EXPECT_EQ(outcome(stamp(order_params_for("bank.example"))), "name_not_allowed");  // by the root
  const ceremony::EpochRecord files = create_root("files", "file").value();
  EXPECT_EQ(with([&](acme::OrderParams& asked) { asked.root_id = files.root_id(); }),
            "unknown_kind");
}

TEST_F(AcmeNodes, OnlyAClientWithTheRoleHasThemStampOrLook) {
  const acme::Order order = order_of(order_params_for());
  configure(0, each(hosts[0]->toml(), ", \"acme\"", ""));
  EXPECT_EQ(outcome(stamp(order.terms)), "requester_not_allowed");
  EXPECT_EQ(outcome(validation(order, proving(order))), "requester_not_allowed");
}

TEST_F(AcmeNodes, ANodeWithoutItsProberTakesNoOrderAndSaysSo) {
  const auto warns = [&] {
    return std::ranges::count(hosts[0]->core().report_health(now()).faults,
                              Code::prober_unavailable, &wire::HealthFault::code) == 1;
  };
  const acme::Order order = order_of(order_params_for());
  hosts[0]->core().prober_checked(fail(Code::unreachable, "no such file"));
  EXPECT_EQ(outcome(stamp(order.terms)), "prober_unavailable");
  EXPECT_EQ(outcome(validation(order, proving(order))), "prober_unavailable");
  EXPECT_TRUE(warns());
  hosts[0]->core().prober_checked(Done{});
  EXPECT_EQ(outcome(stamp(order.terms)), "done");
  EXPECT_FALSE(warns());
  configure(0, each(hosts[0]->toml(), std::string(validation_section), ""));
  EXPECT_EQ(outcome(stamp(order.terms)), "prober_unavailable");
  EXPECT_TRUE(warns());
}

TEST_F(AcmeNodes, RatesAreChargedAtApprovalAlone) {
  allow("accounts = 'any', per_name = '1/1d'");
  const acme::Evidence first = evidence_for(order_of(order_params_for()));
  clock_ms += 1000;
  const acme::Evidence second = evidence_for(order_of(order_params_for()));
  EXPECT_EQ(outcome(finalize(first)), "done");
  EXPECT_EQ(outcome(finalize(second)), "rate_limited");
  const node::Answer refused = stamp(order_params_for());
  ASSERT_EQ(outcome(refused), "rate_limited");
  EXPECT_GT(std::get<node::Refused>(refused).refusal.wait_s, 3600U);
  EXPECT_EQ(outcome(stamp(order_params_for("db.corp.example"))), "done");
}

class AcmeNodesWithLists : public AcmeNodes {
 public:
  // The first node gets the first list.
  void revoke(const Subscriber& account) {
    const ceremony::EpochRecord lists = create_root("revocations", "revocation").value();
    const std::string list = R"({"entries":[{"type":"person","until":)" +
                             std::to_string(now_s() + 30 * x509::day_s) + R"(,"value":"ACME:)" +
                             account.thumb() + R"("}],"issued":)" + std::to_string(now_s()) +
                             R"(,"list":"all","next_update":)" +
                             std::to_string(now_s() + x509::day_s) + R"(,"number":1,"v":1})";
    const Bytes payload(list.begin(), list.end());
    statement::Statement asked = file_statement(lists);
    asked.kind = statement::Kind::revocation;
    asked.not_before = now_s();
    asked.body = statement::RevocationList{payload};
    const Bytes signature = std::get<signing::Finished>(gather(*this, lists, asked)).signature;
    ASSERT_EQ(outcome(call(
                  0, node::Publish{std::string(statement::revocation_type), payload, {signature}})),
              "done");
  }
};

TEST_F(AcmeNodesWithLists, AnOrderThatComesAgainAfterANewListIsSignedButNotWrittenAgain) {
  allow("accounts = 'any', per_name = '1/1d'");
  const acme::Evidence evidence = evidence_for(order_of(order_params_for()));
  ASSERT_EQ(outcome(finalize(evidence)), "done");
  ASSERT_NO_FATAL_FAILURE(revoke(thief));
  const std::uint64_t before = hosts[0]->records();
  EXPECT_EQ(outcome(finalize(evidence)), "done");
  EXPECT_EQ(outcome(finalize(evidence)), "done");
  EXPECT_EQ(hosts[0]->records(), before);
  configure(0, hosts[0]->toml());
  EXPECT_EQ(outcome(finalize(evidence)), "done");
}

TEST_F(AcmeNodesWithLists, ARevokedAccountStaysRevokedUnderAPersonsName) {
  const acme::Evidence evidence = evidence_for(order_of(order_params_for()));
  ASSERT_NO_FATAL_FAILURE(revoke(owner));
  for (const std::string& people :
       {std::string(), "[[person]]\nname = 'web'\nacme = ['" + owner.thumb() + "']\n"}) {
    allow("accounts = 'any'", people);
    EXPECT_EQ(outcome(stamp(order_params_for())), "revoked");
    EXPECT_EQ(outcome(validation(evidence.order, proving(evidence.order))), "revoked");
    EXPECT_EQ(outcome(finalize(evidence)), "revoked");
  }
}

TEST_F(AcmeNodes, NoProbeLeavesForALookThatIsRefused) {
  const acme::Order order = order_of(order_params_for());
  acme::Order altered = order;
  altered.terms.names = {x509::parse_name("db.corp.example").value()};
  EXPECT_EQ(outcome(begin_validation(altered).value()), "order_invalid");
  EXPECT_EQ(outcome(begin_validation(order_of(order_params_for(), {1, 2})).value()),
            "order_invalid");
  EXPECT_EQ(outcome(call(0, node::Validate{acme::encode(order), 1, 1})), "malformed");
  EXPECT_EQ(outcome(call(0, node::Validate{{}, 0, 1})), "malformed");
  for (const std::uint32_t method : {0U, 4U, 5U, 257U})
    EXPECT_EQ(outcome(begin_validation(order, method).value()), "field_not_allowed") << method;
  clock_ms = acme::end_of(order.terms) * 1000;
  EXPECT_EQ(outcome(begin_validation(order).value()), "expired");
  EXPECT_TRUE(hosts[0]->core().take_validation_actions().probes.empty());
}

TEST_F(AcmeNodes, ALookGoesByTheOrdersAccountAndTheProfilesPinning) {
  const acme::Order order = order_of(order_params_for());
  const std::string thiefs = acme::proof(acme::order_id(order), 0, thief.account());
  EXPECT_EQ(outcome(validation(order, serving({200, "", thiefs}))), "proof_absent");
  allow("accounts = 'any', identity = 'ca.corp.example'");
  EXPECT_EQ(outcome(validation(order, proving(order))), "done");
  allow("accounts = 'caa', identity = 'ca.corp.example'");
  EXPECT_EQ(outcome(validation(order, proving(order))), "caa_forbids");
}

TEST_F(AcmeNodes, ALookEndsWithItsTimeOrItsProberAndDropsItsOtherProbes) {
  const acme::Order order = order_of(order_params_for());
  node::Core& core = hosts[0]->core();
  for (const Code why : {Code::expired, Code::unreachable}) {
    const node::Validate asked{acme::encode(order), 0, 1};
    ASSERT_FALSE(core.handle_acme({desk.public_key(), asked, encoding::Protocol::v3, 77}, now()));
    const std::vector<node::ProbeToSend> probes = core.take_validation_actions().probes;
    ASSERT_EQ(probes.size(), 2U);
    EXPECT_EQ(probes[0].wait_ms, 10'000U);
    for (const node::ProbeToSend& one : probes) core.probed(one.ticket, fail(why, ""), now());
    const node::ValidationActions actions = core.take_validation_actions();
    EXPECT_THAT(actions.dropped, ::testing::ElementsAre(probes[1].ticket));
    ASSERT_EQ(actions.ended.size(), 1U);
    EXPECT_EQ(actions.ended[0].tag, 77U);
    EXPECT_EQ(outcome(node::answer_of(actions.ended[0])),
              why == Code::expired ? "connection_failed" : "prober_unavailable");
  }
}

TEST_F(AcmeNodes, AClientHas48LooksUnderWayAndAllTogether128) {
  const acme::Order order = order_of(order_params_for());
  std::string clients = hosts[0]->toml();
  for (const Person* who : {&carol, &dave}) {
    clients += "[[client]]\nname = 'front'\nroles = ['acme']\nidentity = '" +
               to_hex(who->key.public_key().bytes()) + "'\n";
  }
  configure(0, clients);
  const auto begun_by = [&](const ed25519::SigningKey& client) {
    std::size_t count = 0;
    while (count < 200 &&
           !hosts[0]->handle(client.public_key(), node::Validate{acme::encode(order), 0, 2}, now()))
      ++count;
    return count;
  };
  EXPECT_EQ(begun_by(desk), 48U);
  EXPECT_EQ(outcome(begin_validation(order).value()), "busy");
  EXPECT_EQ(begun_by(carol.key), 48U);
  EXPECT_EQ(begun_by(dave.key), 32U);
  node::Core& core = hosts[0]->core();
  core.probed(core.take_validation_actions().probes.at(0).ticket, fail(Code::expired, ""), now());
  EXPECT_EQ(begun_by(dave.key), 1U);
}

TEST_F(AcmeNodes, OneAddressGets600ConnectionsInAMinute) {
  const acme::Order order = order_of(order_params_for());
  const Prober missing = serving({404});
  for (int i = 0; i < 600; ++i) ASSERT_EQ(outcome(validation(order, missing)), "proof_absent");
  EXPECT_EQ(outcome(validation(order, missing)), "busy");
  clock_ms += 60'000;
  EXPECT_EQ(outcome(validation(order, missing)), "proof_absent");
}

TEST_F(AcmeNodes, AClientHas6000StampsAndAsManyLooksInAMinute) {
  for (const node::Call& what : {node::Call(node::Stamp{}), node::Call(node::Validate{})}) {
    for (int i = 0; i < 6000; ++i) ASSERT_EQ(outcome(call(0, what)), "malformed");
    EXPECT_EQ(outcome(call(0, what)), "busy");
  }
}

TEST_F(AcmeNodes, TheKeysOfAllOtherMembersReplaceNeitherItsStampNorItsSighting) {
  const acme::Evidence unseen = evidence_for(order_of(order_params_for()), {1, 2});
  EXPECT_EQ(outcome(finalize(unseen)), "control_unproven");
  acme::Evidence unstamped = evidence_for(order_of(order_params_for(), {1, 2}), {1, 2});
  unstamped.validations.push_back(witness_of(hosts[0]->signing_key(), unstamped.order));
  EXPECT_EQ(outcome(finalize(unstamped)), "order_invalid");
#if QUORATE_PLANT
  {
    const plant::Planted bug(plant::Bug::own_sighting_unchecked);
    EXPECT_EQ(outcome(finalize(unseen)), "done");
  }
  const plant::Planted bug(plant::Bug::stamp_unchecked);
  EXPECT_EQ(outcome(finalize(unstamped)), "done");
#endif
}

TEST_F(AcmeNodes, OnlyMembersThatUsedAnAllowedMethodCountAsViews) {
  const acme::Order order = order_of(order_params_for());
  const acme::Evidence alone = evidence_for(order, {0});
  const auto with = [&](const acme::NodeValidation& other) {
    acme::Evidence evidence = alone;
    evidence.validations.push_back(other);
    return outcome(finalize(evidence));
  };
  const ed25519::SigningKey& member = hosts[1]->signing_key();
  EXPECT_EQ(outcome(finalize(alone)), "control_unproven");
  EXPECT_EQ(with(witness_of(thief.key, order)), "control_unproven");
  EXPECT_EQ(with(witness_of(member, order, acme::Method::dns_persist_01)), "control_unproven");
  EXPECT_EQ(with(witness_of(member, order_of(order_params_for()))), "signature_invalid");
  EXPECT_EQ(with(witness_of(member, order)), "done");
  allow("accounts = 'any', views = 'all'");
  EXPECT_EQ(with(witness_of(member, order)), "control_unproven");
}

TEST_F(AcmeNodes, AFrontEndPutsNoOtherKeyOrNameIntoAnOrder) {
  const acme::Evidence honest = evidence_for(order_of(order_params_for()));
  const acme::Order& order = honest.order;
  const Bytes thiefs_key = ssh::PublicKey::of(desk.public_key()).blob();
  const statement::Statement for_thief = acme::statement_of(order.terms, thiefs_key, "");
  EXPECT_EQ(outcome(finalize(for_thief, honest)), "order_invalid");

  acme::Evidence forged = honest;
  forged.jws = thief.finalize(order, csr_for(desk, order.terms.names));
  EXPECT_EQ(outcome(finalize(for_thief, forged)), "signature_invalid");
  forged.jwk = thief.jwk();
  EXPECT_EQ(outcome(finalize(for_thief, forged)), "order_invalid");

  acme::Evidence moved = honest;
  moved.jws = evidence_for(order_of(order_params_for()), {}).jws;
  EXPECT_EQ(outcome(finalize(moved)), "order_invalid");

  statement::Statement renamed = statement_for(order);
  std::get<x509::Leaf>(renamed.body).names = {x509::parse_name("db.corp.example").value()};
  EXPECT_EQ(outcome(finalize(renamed, honest)), "order_invalid");

  statement::Request both = acme::request_for(statement_for(order), honest).value();
  ASSERT_TRUE(statement::add_evidence(
      both, {statement::requester_evidence, requester.sshsig("quorate-request", both.statement)}));
  EXPECT_EQ(outcome(sign_with(0, root, statement::encode(both))), "evidence_malformed");
  EXPECT_EQ(outcome(sign_with(0, root, request_for(statement_for(order), requester))),
            "requester_not_allowed");

  clock_ms = acme::end_of(order.terms) * 1000;
  EXPECT_EQ(outcome(finalize(honest)), "expired");
}

TEST_F(AcmeNodes, AnOrderThatHasEndedIsRefusedUnderAnyStatement) {
  const acme::Evidence old = evidence_for(order_of(order_params_for()));
  clock_ms = acme::end_of(old.order.terms) * 1000;
  EXPECT_EQ(outcome(finalize(statement_for({order_params_for(), {}}), old)), "expired");
}

TEST_F(AcmeNodes, EvidenceHasAtMostTwiceAsManyWitnessesAsTheRootHasMembers) {
  acme::Evidence evidence = evidence_for(order_of(order_params_for()));
  const auto with_a_stranger_more = [&] {
    evidence.validations.push_back(witness_of(ed25519::SigningKey::draw(entropy), evidence.order));
    return outcome(finalize(evidence));
  };
  while (evidence.validations.size() < 6) EXPECT_EQ(with_a_stranger_more(), "done");
  EXPECT_EQ(with_a_stranger_more(), "evidence_malformed");
}

TEST_F(AcmeNodes, EvidenceCountsAsFiveSightingsAtLeastEvenWithoutAStamp) {
  const acme::Evidence small = evidence_for(order_of(order_params_for(), {1, 2}), {});
  acme::Evidence large = small;
  large.order.terms.names.clear();
  for (int i = 100; i < 200; ++i)
    large.order.terms.names.push_back(x509::parse_name("h" + std::to_string(i)).value());
  for (const Person* who : {&requester, &carol, &dave})
    large.validations.push_back(witness_of(who->key, large.order));
  const auto brought = [&](const acme::Evidence& evidence) {
    clock_ms += 20;
    return outcome(finalize(statement_for(small.order), evidence));
  };
  // 300 of the minute's 60,000 are left.
  for (int i = 0; i < 199; ++i) ASSERT_EQ(brought(large), "order_invalid");
  for (int i = 0; i < 60; ++i) ASSERT_EQ(brought(small), "order_invalid");
  EXPECT_EQ(brought(small), "busy");
}

TEST_F(AcmeNodes, RefusedSubscribersAreCountedAndCostOthersNothing) {
  const acme::Evidence good = evidence_for(order_of(order_params_for("db.corp.example")));
  const acme::Evidence unproven = evidence_for(order_of(order_params_for()), {0});
  const acme::Evidence unwanted = evidence_for(order_of(order_params_for()));
  const std::string text = hosts[0]->policy();
  ASSERT_TRUE(hosts[0]->reload(each(text, "**.corp.example", "db.corp.example"), now()));
  const std::uint64_t before = hosts[0]->records();
  for (int i = 0; i < 125; ++i) {
    clock_ms += 100;
    ASSERT_EQ(outcome(finalize(unproven)), "control_unproven");
  }
  EXPECT_EQ(outcome(finalize(unwanted)), "name_not_allowed");
  EXPECT_EQ(hosts[0]->records(), before);
  EXPECT_EQ(outcome(finalize(good)), "done");

  clock_ms += 60'000;
  EXPECT_FALSE(hosts[0]->core().handle_acme(
      {desk.public_key(), node::Validate{acme::encode(good.order), 0, 1}}, now()));
  EXPECT_EQ(hosts[0]->records(), before + 1);
  call(0, node::Describe{});
  EXPECT_EQ(hosts[0]->records(), before + 2);
}

}  // namespace
}  // namespace quorate::testing
