// What nodes refuse of container images and of CAs for mutual TLS, from a client that checks
// nothing.

#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "tests/cores/gather.h"
#include "tests/proto/statement/vectors.h"

namespace quorate::testing {
namespace {

class Integrating : public ::testing::Test {
 protected:
  using Kind = statement::Kind;

  static std::string profile(const std::string& name, const std::string& kind,
                             const std::string& rules) {
    return "[[profile]]\nname = '" + name + "'\nroot = 'new'\nstatement = '" + kind +
           "'\nrequester = { groups = ['users'] }\n" + rules + "\n";
  }
  Status allow(const std::string& profiles) {
    return world_.hosts[0]->reload(world_.policy() + profiles, world_.now());
  }
  void allow_cas(const std::string& usages) {
    ASSERT_TRUE(
        allow(profile("cas", "issuing-ca",
                      "x509 = { " + usages +
                          "dns = ['a.local'], common_name = 'CA', max_validity = '1d' }\napproval "
                          "= [{ count = 1, groups = ['approvers'] }]") +
              profile("clients", "x509",
                      "x509 = { usages = ['client'], common_name = 'CA', max_validity = '1d' }")));
  }
  x509::CaConstraints terms(x509::Issuing issuing) const {
    return {x509::subject_of({}, "Root"),        {}, validity_, issuing,
            {x509::parse_base("local").value()}, ""};
  }
  void create_ca(x509::Issuing issuing) {
    world_.terms = encode(terms(issuing));
    root_ = world_.create_root("new", "x509-ca").value();
  }
  statement::Statement statement_of(Kind kind, statement::Body body) {
    statement::Statement out = world_.file_statement(root_);
    out.kind = kind;
    out.body = std::move(body);
    return out;
  }
  // `signed`, or the code of the refusal.
  std::string send(Kind kind, statement::Body body, const Person* approver = nullptr) {
    world_.clock_ms += 1000;
    const Person& requester = is_root_certificate(kind) ? world_.administrator : world_.requester;
    const node::Answer answer = world_.sign_with(
        0, root_, world_.request_for(statement_of(kind, std::move(body)), requester, approver));
    return std::holds_alternative<node::Refused>(answer) ? std::string(name(code_of(answer)))
                                                         : "signed";
  }
  std::string send_ca(const std::vector<std::string>& scope, const Person* approver) {
    x509::IssuingCa ca{holder_, {}, validity_, x509::Usages::both};
    for (const std::string& base : scope) ca.scope.push_back(x509::parse_base(base).value());
    return send(Kind::issuing_ca_mutual_tls, ca, approver);
  }
  // The vector's payload, in which `from` is replaced by `to`.
  std::string send_payload(const nlohmann::json& vector, const std::string& from = "",
                           const std::string& to = "") {
    std::string payload = vector.at("payload");
    payload.replace(payload.find(from), from.size(), to);
    return send(Kind::cosign, statement::Cosign{vector.at("form").get<statement::Cosign::Form>(),
                                                Bytes(payload.begin(), payload.end())});
  }

  QuorumFixture world_;
  ceremony::EpochRecord root_;
  const nlohmann::json vectors_ = known_answers("integrations.json");
  const x509::Validity validity_{world_.now_s(), world_.now_s() + 3600};
  const x509::Holder holder_{ssh::PublicKey::of(world_.desk.public_key()).blob(), {}, "CA"};
  const std::string by_type_ =
      profile("by-type", "cosign", "cosign.types = ['https://sigstore.dev/cosign/sign/v1']");
  const std::string by_name_ =
      profile("by-name", "cosign", "cosign.repositories = ['images.corp.example/shop/*']");
};

TEST_F(Integrating, ANodeSignsOnlyPayloadsOfCosignAndFindsTheirProfile) {
  root_ = world_.create_root("new", "cosign").value();
  ASSERT_TRUE(allow(by_type_ + by_name_));
  for (const auto& vector : vectors_.at("cosign"))
    EXPECT_EQ(send_payload(vector), "signed") << vector.at("name");
  ASSERT_EQ(vectors_.at("refused_cosign").size(), 34U);
  for (const auto& vector : vectors_.at("refused_cosign"))
    EXPECT_EQ(send_payload(vector), vector.at("code").get<std::string>()) << vector.at("name");
  const nlohmann::json& image = vectors_.at("cosign").at(0);
  EXPECT_EQ(send_payload(image, "{}", R"({"a":")" + std::string(16'384, 'x') + "\"}"), "too_large");
  EXPECT_EQ(send_payload(image, " ", std::string(statement::largest_statement - 1024, ' ')),
            "signed");
  EXPECT_EQ(send_payload(image, " ", std::string(statement::largest_statement, ' ')), "too_large");
}

TEST_F(Integrating, AProfileAllowsOnlyItsTypesAndRepositories) {
  root_ = world_.create_root("new", "cosign").value();
  const nlohmann::json& in_toto = vectors_.at("cosign").at(0);
  const nlohmann::json& simple = vectors_.at("cosign").at(3);
  ASSERT_TRUE(allow(by_type_));
  EXPECT_EQ(send_payload(in_toto, "sign/v1", "sign/v11"), "field_not_allowed");
  EXPECT_EQ(send_payload(simple), "field_not_allowed");
  ASSERT_TRUE(allow(by_name_));
  EXPECT_EQ(send_payload(in_toto), "field_not_allowed");
  for (const char* path :
       {"/bank/app", "/shop/a/b", "/shop/a:1/b", ".evil/shop/app", ":1/shop/app"})
    EXPECT_EQ(send_payload(simple, "/shop/app", path), "field_not_allowed") << path;
}

TEST_F(Integrating, AProfileThatCouldMatchNothingDoesNotLoad) {
  for (const std::string rules :
       {"", "types = []", "types = ['slsaprovenance1']", "types = ['https://*']",
        "repositories = ['docker://a/b']", "repositories = ['a/b:v*']"})
    EXPECT_FALSE(allow(profile("images", "cosign", "[profile.cosign]\n" + rules))) << rules;
}

TEST_F(Integrating, ACaForMutualTlsNeedsItsUsageAScopeAndAnApproval) {
  create_ca(x509::Issuing::mutual_tls);
  allow_cas("");
  EXPECT_EQ(send_ca({"a.local"}, &world_.carol), "field_not_allowed");
  allow_cas("usages = ['server', 'client'], ");
  EXPECT_EQ(send_ca({"a.local"}, &world_.carol), "signed");
  EXPECT_EQ(send_ca({"a.local"}, nullptr), "approval_missing");
  EXPECT_EQ(send_ca({}, &world_.carol), "malformed");
  EXPECT_EQ(send_ca({"local"}, &world_.carol), "name_not_allowed");
  EXPECT_EQ(send_ca({"a.local", "bank.example"}, &world_.carol), "name_not_allowed");
  EXPECT_EQ(send(Kind::x509, x509::Leaf{holder_, {}, validity_, x509::Usages::client}),
            "field_not_allowed");
}

TEST_F(Integrating, NoPolicyGetsSuchACaFromARootForServers) {
  create_ca(x509::Issuing::servers);
  allow_cas("usages = ['server', 'client'], ");
  EXPECT_EQ(send_ca({"a.local"}, &world_.carol), "field_not_allowed");
}

// A node can't verify the parent's signature in a chain of one certificate, so this has none.
TEST_F(Integrating, AChainNeedsRoomForTwoCasBelowTheRoot) {
  create_ca(x509::Issuing::mutual_tls);
  const auto send_chain = [&](x509::Issuing path_length) {
    Bytes body = x509::to_be_signed(x509::RootCertificate{validity_},
                                    {root_.public_key(), terms(path_length)}, Bytes{1});
    body.at(text_of(body).find("Root")) = 'B';  // in the issuer's name
    return send(Kind::x509_chain,
                x509::Chain{{x509::assemble(body, root_.public_key(), Bytes(64))}});
  };
  EXPECT_EQ(send_chain(x509::Issuing::servers), "field_not_allowed");
  EXPECT_EQ(send_chain(x509::Issuing::mutual_tls), "signed");
}

}  // namespace
}  // namespace quorate::testing
