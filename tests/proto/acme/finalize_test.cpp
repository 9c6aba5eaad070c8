#include <gmock/gmock.h>

#include "tests/proto/acme/ordered.h"
#include "tests/support/planted.h"
#include "tests/support/provider_key.h"
#include "tests/support/result.h"
#include "tests/support/shell_test.h"

namespace quorate::acme {
namespace {

using testing::csr_for;
using testing::host;
using testing::Ordered;

std::string common_name_for(const Ordered& it, const std::string& asked) {
  const Bytes csr = csr_for(it.server.key, it.order.terms.names, x509::attributes_of({}, asked));
  return std::get<x509::Leaf>(it.finalized(csr).value().body).holder.common_name();
}

TEST(AcmeFinalize, TheStatementFollowsFromTermsAndCsr) {
  const Ordered it;
  const OrderParams& terms = it.order.terms;
  const statement::Statement asked =
      it.finalized(csr_for(it.server.key, {host("b.corp.example")},
                           x509::attributes_of({"system:masters"}, "A.Corp.Example")))
          .value();
  EXPECT_EQ(statement::decode(encode(asked)).value(), asked);
  EXPECT_EQ(asked.kind, statement::Kind::x509);
  EXPECT_EQ(asked.profile, "servers");
  EXPECT_TRUE(std::equal(asked.nonce.begin(), asked.nonce.end(), terms.account.begin()));
  EXPECT_EQ(asked.not_before, terms.opened);
  EXPECT_EQ(asked.not_after, terms.opened + 28'800);
  const x509::Leaf leaf{{ssh::PublicKey::of(it.server.key.public_key()).blob(),
                         x509::attributes_of({}, "a.corp.example")},
                        terms.names,
                        {terms.opened - 60, terms.valid_before}};
  EXPECT_EQ(std::get<x509::Leaf>(asked.body), leaf);
}

TEST(AcmeFinalize, KeepsACommonNameOnlyIfItIsAServersHost) {
  const std::string long_host = std::string(60, 'x') + ".example";
  Ordered it({host("*.corp.example"), host(long_host), x509::parse_name("10.0.0.1").value()});
  EXPECT_EQ(common_name_for(it, "*.corp.example"), "*.corp.example");
  EXPECT_EQ(common_name_for(it, ""), "");
  EXPECT_EQ(common_name_for(it, "10.0.0.1"), "");
  EXPECT_EQ(common_name_for(it, long_host), "");
  it.order.terms.usages = x509::Usages::both;
  EXPECT_EQ(common_name_for(it, "*.corp.example"), "");
}

TEST(AcmeFinalize, TakesEachTypeOfAccountKeyWithItsOneAlgorithm) {
  using Type = testing::ProviderKey::Type;
  Ordered it;
  for (const Type type : {Type::rsa_2048, Type::p256, Type::p384, Type::p521, Type::ed25519}) {
    const auto theirs = testing::ProviderKey::make(type);
    const AccountKey key = AccountKey::parse(theirs.jwk("any").dump(2)).value();
    it.order.terms.account = key.account();
    const auto finalized_with = [&](const std::string& algorithm) {
      const nlohmann::json header = {{"alg", algorithm},
                                     {"url", "/finalize/" + id_text(order_id(it.order))}};
      const nlohmann::json payload = {{"csr", to_base64url(it.csr())}};
      return check_finalize(it.order, key.jwk(),
                            theirs.token(algorithm, header.dump(), payload.dump()));
    };
    EXPECT_THAT(finalized_with(std::string(jose::name(key.algorithm()))), IsOk());
    if (type == Type::rsa_2048) {
      EXPECT_THAT(finalized_with("PS256"), FailsWith(Code::signature_invalid));
    }
  }
  EXPECT_THAT(AccountKey::parse(testing::ProviderKey::make(Type::rsa_1024).jwk("").dump()),
              FailsWith(Code::key_not_allowed));
}

TEST(AcmeFinalize, HasRoomForTheLargestKeysAndNamesButNotForPadding) {
  const auto padded = [](const Ordered& it, std::size_t bytes) {
    const nlohmann::json header = {{"alg", "EdDSA"},
                                   {"url", "/finalize/" + id_text(order_id(it.order))},
                                   {"x", std::string(bytes, 'x')}};
    const nlohmann::json payload = {{"csr", to_base64url(it.csr())}};
    return check_finalize(it.order, it.owner.jwk(), it.owner.sign(header.dump(), payload.dump()));
  };
  // Making RSA keys of 8,192 bits takes minutes. This stands in for the CSR's key and signature and
  // a long subject, which are encoded once more, for the account's signature, and for long URLs.
  constexpr std::size_t largest_keys = (2 * 1100 + 500) * 4 / 3 + 1024 + 1000;
  std::vector<x509::Name> names;
  for (int i = 100; i < 200; ++i) {
    names.push_back(
        host(std::to_string(i) + std::string(52, 'a') + "." + std::string(56, 'b') + ".example"));
  }
  EXPECT_THAT(padded(Ordered(), largest_keys), IsOk());
  EXPECT_THAT(padded(Ordered(names), largest_keys), IsOk());
  EXPECT_THAT(padded(Ordered(), 8'000), FailsWith(Code::order_invalid));
}

using AcmeCsr = testing::ShellTest;

TEST_F(AcmeCsr, OfOpenSslIsTakenWhateverElseItAsksFor) {
  const Ordered it({host("a.corp.example"), x509::parse_name("::1").value()});
  const auto finalized = [&](const std::string& key, const std::string& more_names) {
    return it.finalized(bytes_of(
        sh("openssl req -new -nodes -keyout key -outform DER -subj /O=Corp/CN=A.corp.example "
           "-addext basicConstraints=CA:TRUE -addext extendedKeyUsage=codeSigning -newkey " +
           key + " -addext subjectAltName=IP:::1" + more_names)));
  };
  for (const char* key : {"rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-384", "ed25519"})
    EXPECT_THAT(finalized(key, ""), IsOk()) << key;
  EXPECT_THAT(finalized("rsa:1024", ""), FailsWith(Code::order_invalid));
  EXPECT_THAT(finalized("ed25519", ",RID:1.2.3"), FailsWith(Code::order_invalid));
}

// Each attack is refused, and gets through where its bug is planted.
void expect_only_with([[maybe_unused]] plant::Bug bug, const Evidence& evidence,
                      const statement::Statement& asked) {
  EXPECT_THAT(check_request(evidence, encode(asked)), FailsWith(Code::order_invalid));
#if QUORATE_PLANT
  const plant::Planted planted(bug);
  EXPECT_THAT(check_request(evidence, encode(asked)), IsOk()) << plant::name(bug);
#endif
}

TEST(AcmeFinalize, TheFrontEndChangesNeitherKeyNorNamesNorOrder) {
  const Ordered it;
  const OrderParams& terms = it.order.terms;
  const statement::Statement honest = it.finalized(it.csr()).value();
  EXPECT_THAT(check_request(it.evidence(), encode(honest)), IsOk());
  const Bytes thiefs_key = ssh::PublicKey::of(it.root.public_key()).blob();
  expect_only_with(plant::Bug::statement_not_rebuilt, it.evidence(),
                   statement_of(terms, thiefs_key, ""));

  Evidence evidence = it.evidence();
  evidence.jws = it.owner.finalize(it.order, csr_for(it.server.key, {terms.names[0]}));
  expect_only_with(plant::Bug::csr_subset, evidence, honest);

  OrderParams earlier = terms;
  --earlier.opened;
  evidence.jws = it.owner.finalize(it.stamped(earlier), it.csr());
  expect_only_with(plant::Bug::finalize_url_unchecked, evidence, honest);

  evidence.jwk = it.thief.jwk();
  evidence.jws = it.thief.finalize(it.order, it.csr());
  expect_only_with(plant::Bug::jwk_unchecked, evidence, honest);
}

}  // namespace
}  // namespace quorate::acme
