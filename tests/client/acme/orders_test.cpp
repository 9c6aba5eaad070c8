#include <gmock/gmock.h>

#include "platform/text/calendar.h"
#include "proto/acme/finalize.h"
#include "proto/acme/revocation.h"
#include "proto/statement/x509.h"
#include "tests/support/acme_front_end.h"
#include "tests/support/result.h"

namespace quorate::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class AcmeOrders : public ::testing::Test {
 protected:
  std::string csr(const std::vector<std::string>& hosts = {"a.test"}) const {
    std::vector<x509::Name> names;
    for (const std::string& host : hosts) names.push_back(x509::parse_name(host).value());
    return R"({"csr":")" + to_base64url(csr_for(server.subscriber.key, names)) + "\"}";
  }
  Answered prove(const Answered& order, std::size_t index = 0, const char* method = "http-01") {
    return site.post(alice, ScriptedFrontEnd::challenge_url(order, index, method), "{}");
  }
  Answered ready_order(const nlohmann::json& more = {}) {
    const Answered order = site.order(alice, {"a.test"}, more);
    prove(order);
    return order;
  }
  Answered finalize(const Answered& order) {
    return site.post(alice, order.at("/finalize"), csr());
  }
  Answered again(const Answered& order) { return site.post(alice, order.header("Location")); }
  std::vector<Bytes> chain_of(const Answered& order) {
    const std::string pem = site.post(alice, again(order).at("/certificate")).answer.body;
    return x509::documents_in(x509::certificate_label, bytes_of(pem)).value();
  }
  Bytes certificate(const nlohmann::json& more = {}) {
    return chain_of(finalize(ready_order(more))).at(0);
  }
  std::string id_of(const Bytes& der) const {
    return to_base64url(site.root("tls").issuer.key_id()) + "." +
           to_base64url(x509::read_certificate(der)->serial);
  }
  std::string revoke(const AcmeCaller& caller, const Bytes& der, int reason = 0) {
    const nlohmann::json payload = {{"certificate", to_base64url(der)}, {"reason", reason}};
    return site.post(caller, "/revoke", payload.dump()).outcome();
  }
  // Of the root `tls`, on the list in the home of the root `of`.
  void list(const Bytes& der, std::uint64_t until_s, const std::string& of = "tls") {
    const auto entries = std::make_shared<statement::Entries>();
    const statement::RevokedCertificate listed{site.root("tls").id,
                                               x509::read_certificate(der)->serial};
    entries->add(
        statement::RevocationEntry{statement::RevocationType::person, until_s, entry_value(listed)},
        {}, statement::Entries::Age::newest);
    site.tell({front_end::ListsFetched{of, entries}});
  }
  std::vector<Bytes> waiting_certificates() {
    std::vector<Bytes> all;
    for (const nlohmann::json& one : site.get("/revocations/tls").json()) {
      const auto request = acme::decode_revocation(from_base64url(one.get<std::string>()).value());
      all.push_back(acme::check_revocation(request.value(), "tls", site.root("tls").issuer,
                                           ScriptedFrontEnd::first_s)
                        .value()
                        .der);
    }
    return all;
  }
  Bytes another_certificate() {
    site.wait(1'000);
    return certificate();
  }
  static std::vector<std::string> hundred_hosts() {
    std::vector<std::string> hosts;
    for (int i = 100; i < 200; ++i) hosts.push_back("h" + std::to_string(i) + ".test");
    return hosts;
  }
  std::uint64_t unrenewed() { return site.core->snapshot().unrenewed.at(0).count; }
  void each_of_first_root(std::uint32_t ScriptedNode::* what, std::uint32_t value) {
    for (std::size_t i = 0; i < 3; ++i) site.nodes[i].*what = value;
  }

  ScriptedFrontEnd site;
  AcmeCaller alice = site.account();
  AcmeCaller server = site.stranger();  // the certificates' key
  ScriptedNode& bravo = site.nodes[1];
  ScriptedNode& charlie = site.nodes[2];
};

TEST_F(AcmeOrders, AnOrderLeadsToAChainByEvidenceThatNodesAccept) {
  const Answered order = site.order(alice, {"B.test", "*.a.test", "B.test"});
  ASSERT_EQ(order.outcome(), "201");
  EXPECT_EQ(order.json()["identifiers"].size(), 2u);
  EXPECT_EQ(order.at("/identifiers/0/value"), "B.test");
  EXPECT_EQ(order.header("Retry-After"), "1");
  const Answered wildcard = site.post(alice, order.at("/authorizations/0"));
  EXPECT_EQ(wildcard.at("/identifier/value"), "a.test");
  EXPECT_EQ(wildcard.json()["wildcard"], true);
  EXPECT_EQ(wildcard.at("/challenges/1/accounturi"), alice.kid);
  EXPECT_EQ(prove(order).outcome(), "404 malformed");
  EXPECT_THAT(prove(order, 0, "dns-01").header("Link"), HasSubstr("/0>;rel=\"up\""));
  const std::string both = csr({"*.a.test", "b.test"});
  EXPECT_EQ(site.post(alice, order.at("/finalize"), both).outcome(), "403 orderNotReady");
  EXPECT_EQ(prove(order, 1).at("/status"), "valid");
  EXPECT_EQ(site.post(alice, order.at("/finalize"), both).at("/status"), "valid");
  EXPECT_EQ(site.now_ms, 0u);

  const std::vector<Bytes> chain = chain_of(order);
  ASSERT_EQ(chain.size(), 2u);
  EXPECT_TRUE(x509::is_signed_by(chain[0], site.root("tls").issuer.key));
  EXPECT_EQ(chain[1], site.root("tls").chain[0]);
  const statement::Request sent = statement::decode_request(site.signings.at(0).request).value();
  const acme::Evidence evidence = acme::evidence_in(sent).value();
  EXPECT_EQ(evidence.validations.size(), 3u);
  EXPECT_THAT(acme::verify_validation_results(evidence), IsOk());
  EXPECT_THAT(acme::check_request(evidence, sent.statement), IsOk());
}

TEST_F(AcmeOrders, WhatIsAnotherAccountsIsUnauthorized) {
  const Answered order = finalize(ready_order());
  const AcmeCaller bob = site.account();
  for (const std::string& url : {order.header("Location"), order.at("/certificate"), alice.kid,
                                 order.at("/authorizations/0")}) {
    EXPECT_EQ(site.post(bob, url).outcome(), "403 unauthorized") << url;
  }
}

TEST_F(AcmeOrders, ANodeThatHangsCostsOneSecondAndHasNoPartInTheOrder) {
  charlie.at_stamp = ScriptedNode::hangs;
  EXPECT_EQ(finalize(ready_order()).at("/status"), "valid");
  EXPECT_EQ(site.now_ms, 1'000u);
  EXPECT_TRUE(charlie.validations_ms.empty());
}

TEST_F(AcmeOrders, AWrongStampOrSightingCountsAsSilence) {
  const Answered order = site.order(alice, {"a.test"});
  bravo.forges = charlie.forges = true;
  EXPECT_EQ(site.order(alice, {"a.test"}, {{"profile", "short"}}).outcome(), "503 serverInternal");
  prove(order);
  site.wait(27'000);
  EXPECT_EQ(again(order).at("/status"), "pending");
  site.wait(2'000);
  EXPECT_EQ(again(order).at("/status"), "invalid");
}

TEST_F(AcmeOrders, TheSecondRootIssuesWhileTheFirstIsDownButNotWhatThatRefuses) {
  each_of_first_root(&ScriptedNode::at_stamp, ScriptedNode::hangs);
  EXPECT_TRUE(x509::is_signed_by(certificate(), site.root("second").issuer.key));
  EXPECT_EQ(site.now_ms, 5'000u);
  bravo.at_stamp = charlie.at_stamp = 307;
  const Answered refused = site.order(alice, {"a.test"});
  EXPECT_EQ(refused.outcome(), "429 rateLimited");
  EXPECT_EQ(refused.header("Retry-After"), "77");
  EXPECT_EQ(refused.at("/detail"), "alpha: no answer; bravo, charlie: code 307");
}

TEST_F(AcmeOrders, OneFooledNodeIsCountedAndDoesNotStopTheOwner) {
  charlie.at_validation = 314;
  EXPECT_EQ(finalize(ready_order()).at("/status"), "valid");
  EXPECT_EQ(site.signings.at(0).validators.size(), 2u);
  std::vector<std::string> differing;
  for (const auto& one : site.core->snapshot().views_differ) {
    if (one.count > 0) differing.push_back(one.node + " " + one.method);
  }
  EXPECT_THAT(differing, ElementsAre("charlie http-01"));
  EXPECT_THAT(site.log, HasSubstr("views differ for a.test"));
  EXPECT_THAT(site.log, HasSubstr(alice.subscriber.thumb() + " from 192.0.2.1: alpha, bravo: saw"));
  const auto is_shown = [&] {
    return std::ranges::any_of(site.core->snapshot().views_differ,
                               &front_end::DifferingViews::is_recent);
  };
  EXPECT_TRUE(is_shown());
  site.skip_days(2);
  EXPECT_FALSE(is_shown());
}

TEST_F(AcmeOrders, WhereAllMustSeeOneThatDoesNotFailsTheOrderAfterItsRetries) {
  each_of_first_root(&ScriptedNode::views, 3);
  charlie.at_validation = 314;
  const Answered order = site.order(alice, {"a.test"});
  EXPECT_EQ(prove(order, 0, "dns-01").at("/status"), "processing");
  site.wait(30'000);
  EXPECT_THAT(charlie.validations_ms, ElementsAre(0u, 1'000u, 3'000u, 7'000u, 15'000u, 23'000u));
  const Answered failed = site.post(alice, order.at("/authorizations/0"));
  EXPECT_EQ(failed.at("/challenges/0/error/type"), "urn:ietf:params:acme:error:incorrectResponse");
  EXPECT_EQ(failed.at("/challenges/0/error/detail"), "alpha, bravo: saw it; charlie: code 314");
  EXPECT_EQ(again(order).at("/error/subproblems/0/identifier/value"), "a.test");
}

TEST_F(AcmeOrders, AWitnessMustHaveSeenEveryName) {
  const Answered order = site.order(alice, {"a.test", "b.test"});
  charlie.at_validation = 312;
  EXPECT_EQ(prove(order, 0).at("/status"), "valid");
  std::swap(bravo.at_validation, charlie.at_validation);
  EXPECT_EQ(prove(order, 1).at("/status"), "invalid");
  EXPECT_EQ(charlie.validations_ms.size(), 1u);
}

TEST_F(AcmeOrders, DeactivatingAnAuthorizationEndsItsOrder) {
  const Answered order = ready_order();
  EXPECT_EQ(
      site.post(alice, order.at("/authorizations/0"), R"({"status":"deactivated"})").at("/status"),
      "deactivated");
  EXPECT_EQ(finalize(order).outcome(), "403 orderNotReady");
}

TEST_F(AcmeOrders, ABadCsrLeavesTheOrderReadyAndAnotherRefusalEndsIt) {
  const Answered order = ready_order();
  EXPECT_EQ(site.post(alice, order.at("/finalize"), csr({"b.test"})).outcome(), "400 badCSR");
  EXPECT_TRUE(site.signings.empty());
  site.at_sign = 304;
  EXPECT_EQ(finalize(order).outcome(), "400 badCSR");
  EXPECT_EQ(again(order).at("/status"), "ready");
  site.at_sign = 300;
  EXPECT_EQ(finalize(order).outcome(), "403 unauthorized");
  EXPECT_EQ(again(order).at("/status"), "invalid");
}

TEST_F(AcmeOrders, BusyNodesAreAskedToSignAgainFor25Seconds) {
  site.at_sign = 404;
  const Answered order = finalize(ready_order());
  EXPECT_EQ(order.at("/status"), "processing");
  EXPECT_EQ(site.now_ms, 5'000u);
  site.wait(19'999);
  EXPECT_EQ(again(order).at("/status"), "processing");
  site.wait(1);
  EXPECT_EQ(again(order).at("/error/detail"), "alpha, bravo: no");
  EXPECT_EQ(site.signings.size(), 25u);
}

TEST_F(AcmeOrders, WhatACrashCutOffIsDoneAgainWithTheSameRequest) {
  each_of_first_root(&ScriptedNode::at_validation, ScriptedNode::hangs);
  const Answered order = ready_order();
  each_of_first_root(&ScriptedNode::at_validation, 0);
  site.restart();
  site.at_sign = ScriptedNode::hangs;
  EXPECT_EQ(finalize(order).at("/status"), "processing");
  site.at_sign = 0;
  site.restart();
  EXPECT_EQ(again(order).at("/status"), "valid");
  EXPECT_EQ(finalize(order).at("/status"), "valid");
  ASSERT_EQ(site.signings.size(), 2u);
  EXPECT_EQ(site.signings[0].request, site.signings[1].request);
}

TEST_F(AcmeOrders, TwoLikeOrdersOfOneSecondShareACertificate) {
  const Bytes first = certificate();
  EXPECT_EQ(certificate(), first);
}

TEST_F(AcmeOrders, ARevocationWaitsUntilItsCertificateIsOnTheList) {
  const Bytes der = certificate();
  EXPECT_EQ(revoke(site.account(), der), "403 unauthorized");
  EXPECT_EQ(revoke(alice, der, 2), "400 badRevocationReason");
  EXPECT_EQ(revoke(alice, der, 1), "200");
  EXPECT_EQ(revoke(server, der), "400 alreadyRevoked");
  EXPECT_EQ(finalize(ready_order()).outcome(), "400 badCSR");
  EXPECT_EQ(site.get("/renewal/" + id_of(der)).at("/suggestedWindow/end"),
            text::rfc3339(ScriptedFrontEnd::first_s));

  site.restart();
  const front_end::Root root = site.root("tls");
  const Bytes waiting =
      from_base64url(site.get("/revocations/tls").json().at(0).get<std::string>()).value();
  EXPECT_THAT(acme::check_revocation(acme::decode_revocation(waiting).value(), "tls", root.issuer,
                                     ScriptedFrontEnd::first_s),
              IsOk());
  EXPECT_EQ(site.core->snapshot().roots.at(1).oldest_revocation_s, ScriptedFrontEnd::first_s);
  list(der, 2 * ScriptedFrontEnd::first_s);
  EXPECT_EQ(site.get("/revocations/tls").answer.body, "[]");
  EXPECT_EQ(site.core->snapshot().roots.at(1).oldest_revocation_s, std::nullopt);
}

TEST_F(AcmeOrders, AnEntryThatEndsSoonerOrIsAnotherQuorumsDropsNoRevocation) {
  const Bytes der = certificate();
  list(der, ScriptedFrontEnd::first_s + 86'400);
  EXPECT_EQ(revoke(alice, der), "200");
  list(der, ScriptedFrontEnd::first_s + 86'400);
  list(der, 2 * ScriptedFrontEnd::first_s, "second");
  EXPECT_THAT(waiting_certificates(), ElementsAre(der));
  list(der, 2 * ScriptedFrontEnd::first_s);
  EXPECT_THAT(waiting_certificates(), ElementsAre());
}

TEST_F(AcmeOrders, RevocationsAreNotPaddedAndAddressesTakeTurns) {
  const std::vector<Bytes> ders = {certificate(), another_certificate(), another_certificate()};
  const std::string padded =
      R"({"certificate":")" + to_base64url(ders[0]) + '"' + std::string(8'000, ' ') + "}";
  EXPECT_EQ(site.post(alice, "/revoke", padded).outcome(), "400 malformed");
  revoke(alice, ders[0]);
  revoke(alice, ders[1]);
  EXPECT_THAT(waiting_certificates(), ElementsAre(ders[0], ders[1]));
  server.peer = "192.0.2.2";
  revoke(server, ders[2]);
  EXPECT_THAT(waiting_certificates(), ElementsAre(ders[0], ders[2], ders[1]));
}

TEST_F(AcmeOrders, OneAddressGetsALongListOfRevocationsThirtyTimesAMinute) {
  for (int i = 0; i < 40; ++i) ASSERT_EQ(site.get("/revocations/tls").outcome(), "200");
  for (int i = 0; i < 20; ++i) revoke(alice, another_certificate());
  for (int i = 0; i < 30; ++i) ASSERT_EQ(site.get("/revocations/tls").outcome(), "200");
  http::Request request = ScriptedFrontEnd::request("HEAD", "/revocations/tls");
  EXPECT_EQ(site.send(request).answer.status, 429u);
  request.peer = "192.0.2.2";
  EXPECT_EQ(site.send(request).answer.status, 200u);
}

TEST_F(AcmeOrders, AnAccountKeyThatWasDeactivatedOrReplacedRevokesNothing) {
  const Bytes der = certificate();
  const std::string kid = alice.kid;
  const front_end::Account account = site.store->account(alice.subscriber.account()).value();
  site.post(alice, kid, R"({"status":"deactivated"})");
  alice.kid.clear();
  EXPECT_EQ(revoke(alice, der), "403 unauthorized");
  const AcmeCaller next = site.stranger();
  site.store->put({account.id, next.subscriber.jwk(), "[]"}, next.subscriber.account());
  EXPECT_EQ(revoke(alice, der), "403 unauthorized");
  EXPECT_EQ(revoke(server, der), "200");
}

TEST_F(AcmeOrders, ARevokedCertificateIsNotCountedAsUnrenewed) {
  const Bytes by_subscriber = certificate();
  site.skip_days(76);
  EXPECT_EQ(unrenewed(), 1u);
  revoke(alice, by_subscriber);
  EXPECT_EQ(unrenewed(), 0u);
  const Bytes by_operator = certificate();
  site.skip_days(76);
  EXPECT_EQ(unrenewed(), 1u);
  list(by_operator, 2 * ScriptedFrontEnd::first_s);
  EXPECT_EQ(unrenewed(), 0u);
}

TEST_F(AcmeOrders, AWitnessThatDoesNotSignALargeOrderIsReplaced) {
  front_end::Root root = site.root("tls");
  for (const front_end::Member& member : site.root("second").members)
    root.members.push_back(member);
  root.threshold = 4;
  site.tell({front_end::RootKnown{root}});
  ScriptedNode& first = *std::ranges::min_element(
      site.nodes, {}, [](const ScriptedNode& node) { return node.key.public_key().bytes(); });
  first.views = 0;
  first.signs = false;
  const Answered order = site.order(alice, hundred_hosts());
  for (std::size_t index = 0; index < 100; ++index) prove(order, index);
  EXPECT_EQ(site.post(alice, order.at("/finalize"), csr(hundred_hosts())).at("/status"), "valid");
  ASSERT_EQ(site.signings.size(), 2u);
  EXPECT_EQ(site.signings[1].request_id, site.signings[0].request_id);
}

TEST_F(AcmeOrders, ALargeOrderCountsAsSeveral) {
  site.restart(R"(limits = { orders = "10/1h" })");
  EXPECT_EQ(site.order(alice, hundred_hosts()).outcome(), "201");
  EXPECT_EQ(site.order(alice, hundred_hosts()).outcome(), "429 rateLimited");
  EXPECT_EQ(site.order(alice, {"a.test"}).outcome(), "201");
}

TEST_F(AcmeOrders, AFullDatabaseTakesRevocationsButNoOrdersOrAccountsAndSaysSo) {
  const Bytes der = certificate();
  EXPECT_TRUE(site.core->snapshot().roots.at(1).is_ready);
  site.restart(R"(limits = { storage = "16KiB" })");
  EXPECT_EQ(site.order(alice, {"a.test"}).outcome(), "503 serverInternal");
  EXPECT_EQ(site.post(server, "/new-account", "{}").outcome(), "503 serverInternal");
  EXPECT_EQ(revoke(alice, der), "200");
  EXPECT_FALSE(site.core->snapshot().roots.at(1).is_ready);
}

TEST_F(AcmeOrders, AProfileWhoseOnlyRootLeavesIsShown) {
  site.restart("", R"(leave_by = "2027-02-10")");
  const front_end::RootFigures root = site.core->snapshot().roots.at(1);
  EXPECT_FALSE(root.is_ready);
  EXPECT_THAT(root.stranded, ElementsAre("short"));
}

TEST_F(AcmeOrders, RenewalIsAdvisedFromHalfToTwoThirdsOrBeforeTheRootLeaves) {
  const std::string id = id_of(certificate());
  const Answered advice = site.get("/renewal/" + id);
  EXPECT_EQ(advice.at("/suggestedWindow/start"), "2027-03-01T07:59:30Z");
  EXPECT_EQ(advice.at("/suggestedWindow/end"), "2027-03-16T07:59:40Z");
  EXPECT_EQ(advice.header("Retry-After"), "21600");
  EXPECT_EQ(site.order(alice, {"a.test"}, {{"replaces", id}}).at("/replaces"), id);
  EXPECT_EQ(site.order(site.account(), {"a.test"}, {{"replaces", id}}).at("/replaces"), id);
  site.restart("", R"(leave_by = "2027-02-10")");
  EXPECT_EQ(site.get("/renewal/" + id).at("/suggestedWindow/start"), "2027-02-03T00:00:00Z");
  EXPECT_TRUE(x509::is_signed_by(certificate(), site.root("second").issuer.key));
}

TEST_F(AcmeOrders, WhatIsOverGoesAndWhatIsNotRenewedIsCounted) {
  const Answered order = finalize(ready_order());
  site.skip_days(74);
  EXPECT_EQ(again(order).outcome(), "404 malformed");
  EXPECT_EQ(unrenewed(), 0u);
  site.skip_days(2);
  EXPECT_EQ(unrenewed(), 1u);
  certificate();
  EXPECT_EQ(unrenewed(), 0u);
  site.skip_days(21);
  EXPECT_EQ(site.post(alice, order.at("/certificate")).outcome(), "200");
  site.skip_days(2);
  EXPECT_EQ(site.post(alice, order.at("/certificate")).outcome(), "404 malformed");
}

}  // namespace
}  // namespace quorate::testing
