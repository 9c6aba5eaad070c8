// X.509 at the nodes: what takes a clock, or a client that checks nothing itself.

#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"
#include "tests/cores/gather.h"
#include "tests/support/saved_as.h"

namespace quorate::testing {

namespace {

class X509Ca : public ::testing::Test {
 protected:
  void SetUp() override {
    terms_.subject = x509::subject_of({}, "Root");
    terms_.validity = for_days(100);
    terms_.scope = {x509::parse_base("corp.example").value()};
    world_.terms = encode(terms_);
    root_ = world_.create_root("tls", "x509-ca");
    ASSERT_TRUE(root_);
    const std::string policy = world_.policy() + R"([[profile]]
name = "servers"
root = "tls"
statement = "x509"
requester = { groups = ["users"] }
x509 = { usages = ["server"], dns = ["*.corp.example", "bank.example"], max_validity = "90d" }
)";
    for (const auto& host : world_.hosts) ASSERT_TRUE(host->reload(policy, world_.now()));
  }

  x509::Validity for_days(std::uint64_t days) const {
    return {world_.now_s(), world_.now_s() + days * x509::day_s};
  }
  statement::Statement own(const x509::Validity& validity) {
    statement::Statement asked = world_.file_statement(*root_);
    asked.kind = statement::Kind::x509_root;
    asked.body = x509::RootCertificate{validity};
    return asked;
  }
  statement::Statement server(std::string_view host, std::uint64_t days) {
    statement::Statement asked = world_.file_statement(*root_);
    asked.kind = statement::Kind::x509;
    asked.body = x509::Leaf{{ssh::PublicKey::of(world_.desk.public_key()).blob(), {}, ""},
                            {x509::parse_name(host).value()},
                            for_days(days)};
    return asked;
  }
  // None: it signed.
  std::optional<Code> refusal_of(const statement::Statement& asked, const Person& who) {
    const node::Answer answer = world_.sign_with(0, *root_, world_.request_for(asked, who));
    return std::holds_alternative<node::Refused>(answer) ? std::optional(code_of(answer))
                                                         : std::nullopt;
  }
  Bytes certified(const x509::Validity& validity) {
    const statement::Statement asked = own(validity);
    const auto made =
        std::get<signing::Finished>(gather(world_, *root_, asked, &world_.administrator));
    return x509::assemble(to_be_signed(asked, root_->public_key(), root_->terms).value(),
                          root_->public_key(), made.signature);
  }
  statement::Statement about_parent(statement::Kind kind, statement::Body body) {
    statement::Statement asked = world_.file_statement(*root_);
    asked.kind = kind;
    asked.body = std::move(body);
    return asked;
  }
  Bytes signed_chain(const x509::Chain& chain) {
    const statement::Statement asked = about_parent(statement::Kind::x509_chain, chain);
    const auto made =
        std::get<signing::Finished>(gather(world_, *root_, asked, &world_.administrator));
    return encode(x509::SignedChain{asked.root_id, asked.not_before, chain, made.signature});
  }
  node::Answer bring_chain(const Bytes& chain) {
    return world_.call(0, node::Publish{std::string(x509::chain_type), chain, {}});
  }
  node::Answer bring(const Bytes& der) {
    return world_.call(0, node::Publish{std::string(x509::certificate_type), der, {}});
  }
  Bytes held(std::string_view type = x509::certificate_type) {
    const statement::RootId id = root_->root_id();
    const auto holding = std::get<node::TrustDocument>(world_.call(
        0, node::TrustDocumentQuery{std::string(type), Bytes(id.begin(), id.end()), 0, 0}));
    return holding.envelope ? holding.envelope->payload : Bytes();
  }
  node::RootLine line() {
    return std::get<node::Description>(world_.call(0, node::Describe{.with_certificates = true}))
        .roots.at(0);
  }

  QuorumFixture world_;
  x509::CaConstraints terms_;
  std::optional<ceremony::EpochRecord> root_;
};

TEST_F(X509Ca, TheScopeHoldsWhateverThePolicyAllows) {
  EXPECT_EQ(refusal_of(server("db.corp.example", 1), world_.requester), std::nullopt);
  EXPECT_EQ(refusal_of(server("bank.example", 1), world_.requester), Code::name_not_allowed);
}

TEST_F(X509Ca, OneAdministratorIsEnoughForTheTimesOfTheTermsAlone) {
  Host& host = *world_.hosts[0];
  host.crash();
  host.set_toml(each(host.toml(), "needed = 1", "needed = 2") +
                "[[person]]\nname = 'carol'\nroles = ['administrator']\nkeys = ['" +
                world_.carol.line("carol") + "']\n");
  world_.clock_ms += 1000 * x509::day_s;
  world_.start(0);
  EXPECT_EQ(refusal_of(own(terms_.validity), world_.administrator), std::nullopt);
  EXPECT_EQ(refusal_of(own(for_days(200)), world_.administrator), Code::approval_missing);
  EXPECT_NE(refusal_of(own(terms_.validity), world_.requester), std::nullopt);
  for (const auto& asked : {about_parent(statement::Kind::x509_request, x509::ParentRequest{}),
                            about_parent(statement::Kind::x509_chain, x509::Chain{})})
    EXPECT_EQ(refusal_of(asked, world_.administrator), Code::approval_missing);
  ++terms_.validity.valid_before;
  EXPECT_EQ(refusal_of(own(terms_.validity), world_.administrator), Code::validity_not_allowed);
}

TEST_F(X509Ca, ANodeKeepsTheValidCertificateThatLastsLongest) {
  const Bytes first = certified(terms_.validity);
  const Bytes renewed = certified(for_days(200));
  const Bytes future = certified({for_days(150).valid_before, for_days(300).valid_before});
  Bytes damaged = first;
  damaged.back() ^= 1;
  EXPECT_EQ(code_of(bring(damaged)), Code::signature_invalid);
  EXPECT_EQ(code_of(bring({})), Code::malformed);
  EXPECT_EQ(held(), Bytes());
  for (const Bytes& der : {first, renewed, first, future})
    EXPECT_TRUE(std::holds_alternative<node::Published>(bring(der)));
  world_.hosts[0]->crash();
  world_.start(0);
  EXPECT_EQ(held(), renewed);
  EXPECT_EQ(held(openpgp::certificate_type), Bytes());
  EXPECT_EQ(line().ending.until_s, for_days(200).valid_before);
}

TEST_F(X509Ca, ANodeWhoseClockIsBehindTakesNoOlderChain) {
  const Bytes older = signed_chain({{certified(terms_.validity)}});
  world_.clock_ms += 86'400'000;
  const Bytes later = signed_chain({});
  ASSERT_EQ(refusal_of(server("db.corp.example", 1), world_.requester), std::nullopt);
  ASSERT_TRUE(std::holds_alternative<node::Published>(bring_chain(later)));
  world_.clock_ms -= 43'200'000;
  EXPECT_EQ(code_of(bring_chain(older)), Code::clock_behind);
  world_.clock_ms += 43'200'000;
  EXPECT_EQ(held(x509::chain_type), later);
}

TEST_F(X509Ca, ANodeKeepsTheLatestChainThatTheRootSignedHoweverLongItLasts) {
  const Bytes longer = signed_chain({{certified(for_days(200))}});
  world_.clock_ms += 1000;
  const Bytes later = signed_chain({{certified(terms_.validity)}});
  x509::SignedChain forged = x509::decode_chain(longer).value();
  forged.issued += 2;
  EXPECT_EQ(code_of(bring_chain(encode(forged))), Code::signature_invalid);
  EXPECT_EQ(held(x509::chain_type), Bytes());
  for (const Bytes& chain : {longer, later, longer})
    EXPECT_TRUE(std::holds_alternative<node::Published>(bring_chain(chain)));
  world_.hosts[0]->crash();
  world_.start(0);
  EXPECT_EQ(held(x509::chain_type), later);
  EXPECT_EQ(line().ending.until_s, terms_.validity.valid_before);
  EXPECT_EQ(x509::verify_chain(later, root_->public_key(), 0).error().code, Code::not_yet);
}

TEST_F(X509Ca, ANodeTellsWhichServersCertificatesEndNext) {
  for (const auto& asked :
       {server("db.corp.example", 1), server("web.corp.example", 2), server("db.corp.example", 30)})
    ASSERT_EQ(refusal_of(asked, world_.requester), std::nullopt);
  const std::vector<node::CertificateLine> ending = line().certificates;
  ASSERT_EQ(ending.size(), 2U);
  EXPECT_EQ(ending[0].name, "web.corp.example");
  EXPECT_EQ(ending[1].validity, for_days(30));
  world_.clock_ms += 9000 * x509::day_s;
  EXPECT_EQ(line().certificates.size(), 1U);
}

}  // namespace

}  // namespace quorate::testing
