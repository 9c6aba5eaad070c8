// What members of an RSA root make of a dealer and a relay who lie. No leader stands between, who
// would find most of it first.

#include <gtest/gtest.h>

#include "client/ceremony/dealer.h"
#include "client/ceremony/proposal.h"
#include "crypto/rsa/envelope.h"
#include "proto/ceremony/rsa.h"
#include "tests/cores/quorum_fixture.h"
#include "tests/support/rsa_vectors.h"

namespace quorate::testing {

namespace {

class RsaCeremony : public ::testing::Test, public QuorumFixture {
 protected:
  void propose_root(const std::string& root, std::optional<ByteArray<32>> imported = {}) {
    ceremony::NewRoot wanted{root, "x509-ca", 2, {}};
    wanted.terms = bytes(known_answers("x509.json", "terms").at("rsa"));
    for (const auto& host : hosts) wanted.members.push_back(host->identity());
    proposal =
        propose_rsa(wanted, {2048, dealer.public_key(), imported}, {}, now_s(), entropy).value();
  }
  ceremony::call::Open opening() const {
    return {encode(proposal),
            {administrator.sshsig(ceremony::proposal_namespace, encode(proposal))},
            administrator.sshsig(ceremony::operator_namespace, id(proposal))};
  }
  std::vector<encoding::Signed> of_all(const ceremony::Call& step) {
    std::vector<encoding::Signed> messages;
    for (std::size_t i = 0; i < hosts.size(); ++i)
      messages.push_back(std::get<encoding::Signed>(std::get<node::CeremonyAnswer>(call(i, step))));
    return messages;
  }
  void begin(const std::string& root, std::optional<ByteArray<32>> imported = {}) {
    propose_root(root, imported);
    hellos = of_all(opening());
    openings = of_all(ceremony::call::Hellos{id(proposal), hellos});
  }
  ceremony::Deal deal_of(const rsa::Dealt& dealt) {
    const ceremony::Hellos heard = check_hellos(proposal, hellos).value();
    ceremony::RsaDeal deal{dealt.sharing, {}};
    for (const rsa::Share& share : dealt.shares) {
      deal.envelopes.push_back(seal(share, {id(proposal), {2048, 2, 3}},
                                    heard.messages[share.holder - 1U].receive_keys[0], entropy)
                                   .value());
    }
    return {id(proposal), heard.hash, proposal.base.members[0].index, deal};
  }
  rsa::Dealt shares() { return rsa::deal(key, 2, 3, entropy).value(); }
  ceremony::call::Deals signed_by(const ed25519::SigningKey& signer,
                                  const ceremony::Deal& deal) const {
    return {id(proposal), {{encode(deal), encoding::sign(signer, "rsa-deal", encode(deal))}}};
  }

  // Of the first member, as a running node hands it over: an answer, or none and a background job.
  std::optional<node::Answer> offer(const ceremony::Call& step) {
    const node::ClientCall asked{desk.public_key(), step};
    return hosts[0]->core().handle({&asked, 1}, now(), nullptr, &postponed).front();
  }
  void run_errands() {
    for (const node::PostponedStep& step : std::exchange(postponed, {})) step.job()();
  }
  node::Answer after_errands(const ceremony::Call& step, int jobs) {
    for (int i = 0; i < jobs; ++i) {
      const std::uint64_t before = hosts[0]->records();
      EXPECT_FALSE(offer(step).has_value());
      run_errands();
      EXPECT_EQ(hosts[0]->records(), before);
    }
    return offer(step).value();
  }

  std::vector<node::PostponedStep> postponed;
  rsa::PrivateKey key = rsa_key();
  ed25519::SigningKey dealer = ed25519::SigningKey::draw(entropy);
  ceremony::Proposal proposal;
  std::vector<encoding::Signed> hellos;
  std::vector<encoding::Signed> openings;
};

TEST_F(RsaCeremony, EachLieOfTheDealerEndsTheCeremony) {
  const std::map<std::string, std::function<void(rsa::Dealt&)>> lies = {
      {"share", [&](rsa::Dealt& dealt) { dealt.shares[0] = std::move(shares().shares[0]); }},
      {"polynomial", [](rsa::Dealt& dealt) { dealt.sharing.verification_keys[2].back() ^= 1U; }},
      {"threshold", [&](rsa::Dealt& dealt) { dealt = rsa::deal(key, 3, 3, entropy).value(); }},
      {"modulus", [](rsa::Dealt& dealt) { dealt.sharing.modulus.back() ^= 1U; }},
      {"key",
       [&](rsa::Dealt& dealt) { dealt = rsa::deal(rsa_key("imported"), 2, 3, entropy).value(); }}};
  for (const auto& [what, lie] : lies) {
    begin(what, ceremony::rsa_root_id(key.modulus()));
    rsa::Dealt dealt = shares();
    lie(dealt);
    EXPECT_EQ(code_of(call(0, signed_by(dealer, deal_of(dealt)))), Code::deal_invalid) << what;
    EXPECT_EQ(code_of(call(0, signed_by(dealer, deal_of(shares())))), Code::ceremony_ended) << what;
  }
}

TEST_F(RsaCeremony, TheRelayCanNeitherDealNorEndIt) {
  begin("tls");
  const ceremony::Deal deal = deal_of(shares());
  EXPECT_EQ(code_of(call(0, signed_by(desk, deal))), Code::signature_invalid);
  EXPECT_EQ(code_of(call(0, ceremony::call::Evidence{id(proposal), {openings[1]}})),
            Code::malformed);
  const ceremony::call::Deals deals = signed_by(dealer, deal);
  EXPECT_EQ(code_of(call(0, ceremony::call::Evidence{id(proposal), deals.messages})),
            Code::malformed);
  const ceremony::SignedTranscript whole{encode(proposal), hellos, deals.messages, of_all(deals)};
  EXPECT_EQ(verify(whole).value().rsa_key().sharing.modulus, key.modulus());
  EXPECT_EQ(std::get<std::string>(
                std::get<node::CeremonyAnswer>(call(0, ceremony::call::Activate{whole}))),
            "active");
  const auto found = call(0, ceremony::call::Fetch{verify(whole).value().transcript});
  EXPECT_EQ(std::get<ceremony::SignedTranscript>(std::get<node::CeremonyAnswer>(found)).confirms,
            whole.confirms);
}

TEST_F(RsaCeremony, TwoDealsGiveNoCertificateAndAKeyIsDealtOnce) {
  begin("tls");
  (void)of_all(signed_by(dealer, deal_of(shares())));
  EXPECT_EQ(code_of(call(0, signed_by(dealer, deal_of(shares())))), Code::message_differs);
  begin("again");
  EXPECT_EQ(code_of(call(0, signed_by(dealer, deal_of(shares())))), Code::deal_invalid);
}

TEST_F(RsaCeremony, ItsArithmeticIsLeftToErrands) {
  begin("tls");
  const ceremony::call::Deals deals = signed_by(dealer, deal_of(shares()));
  const auto confirm = std::get<node::CeremonyAnswer>(after_errands(deals, 2));
  const ceremony::SignedTranscript whole{encode(proposal), hellos, deals.messages, of_all(deals)};
  EXPECT_EQ(std::get<encoding::Signed>(confirm), whole.confirms[0]);
  const auto state =
      std::get<node::CeremonyAnswer>(after_errands(ceremony::call::Activate{whole}, 1));
  EXPECT_EQ(std::get<std::string>(state), "active");
}

TEST_F(RsaCeremony, AnErrandsResultServesNoOtherDeal) {
  begin("tls");
  EXPECT_FALSE(offer(signed_by(dealer, deal_of(shares()))).has_value());
  run_errands();
  rsa::Dealt wrong = shares();
  wrong.sharing.verification_keys[2].back() ^= 1U;
  EXPECT_EQ(code_of(after_errands(signed_by(dealer, deal_of(wrong)), 1)), Code::deal_invalid);
}

TEST_F(RsaCeremony, OneThatEndsDuringItsLastErrandLeavesNoShareKey) {
  begin("tls");
  const ceremony::call::Deals deals = signed_by(dealer, deal_of(shares()));
  for (int i = 0; i < 2; ++i) {
    EXPECT_FALSE(offer(deals).has_value());
    run_errands();
  }
  rsa::Dealt wrong = shares();
  wrong.sharing.verification_keys[2].back() ^= 1U;
  ASSERT_EQ(code_of(call(0, signed_by(dealer, deal_of(wrong)))), Code::deal_invalid);
  EXPECT_EQ(code_of(offer(deals).value()), Code::ceremony_ended);
  EXPECT_FALSE(hosts[0]
                   ->token.has_key(custody::key_of_ceremony(custody::KeyKind::share, id(proposal)))
                   .value());
}

TEST_F(RsaCeremony, NeedsTheOperatorsWord) {
  propose_root("tls");
  ceremony::call::Open open = opening();
  open.operator_confirmation.clear();
  EXPECT_EQ(code_of(call(0, open)), Code::operator_missing);
}

TEST_F(RsaCeremony, RandomBytesAreFixedByTheHelloAndShownToNoReader) {
  begin("tls", ceremony::rsa_root_id(key.modulus()));
  const auto known = std::get<node::CeremonyAnswer>(call(0, ceremony::call::Fetch{id(proposal)}));
  EXPECT_TRUE(std::get<ceremony::SignedTranscript>(known).deals.empty());

  encoding::Signed& late = openings[1];
  late.body.back() ^= 1U;
  late.signature = encoding::sign(hosts[1]->signing_key(), ceremony::opening_label, late.body);
  ceremony::ToDealer asked{proposal, hellos};
  asked.messages.insert(asked.messages.end(), openings.begin(), openings.end());
  EXPECT_EQ(ceremony::deal_rsa(asked, {dealer, &key}, entropy).error().code, Code::guilty);
  for (const encoding::Signed& answer : of_all(ceremony::call::Evidence{id(proposal), {late}}))
    EXPECT_TRUE(ceremony::decode_abort(answer.body));
}

TEST_F(RsaCeremony, ADealerWhoseGeneratorRepeatsItselfDealsOtherSharesEachTime) {
  std::set<Bytes> bases;
  for (const char* root : {"one", "two"}) {
    begin(root, ceremony::rsa_root_id(key.modulus()));
    hellos.insert(hellos.end(), openings.begin(), openings.end());
    SeededEntropy stuck(7);
    const encoding::Signed deal =
        ceremony::deal_rsa({proposal, hellos}, {dealer, &key}, stuck).value();
    bases.insert(
        std::get<ceremony::RsaDeal>(decode_deal(proposal, deal.body).value().dealt).sharing.base);
  }
  EXPECT_EQ(bases.size(), 2U);
}

}  // namespace

}  // namespace quorate::testing
