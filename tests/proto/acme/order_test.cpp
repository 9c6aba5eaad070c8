#include <gmock/gmock.h>

#include "crypto/base/hex.h"
#include "proto/ledger/record.h"
#include "tests/proto/acme/ordered.h"
#include "tests/support/planted.h"
#include "tests/support/result.h"

namespace quorate::acme {
namespace {

using testing::host;
using testing::Ordered;

template <std::size_t n>
ByteArray<n> all_of_byte(std::uint8_t value) {
  ByteArray<n> out;
  out.fill(value);
  return out;
}

TEST(AcmeOrder, HasTheIdAndTokenOfTheProtocolsExample) {
  const OrderParams terms{
      all_of_byte<32>(0x11),     "tls",         "servers",     all_of_byte<32>(0x22),
      all_of_byte<16>(0x33),     1'800'000'000, 1'807'776'000, x509::Usages::server,
      {host("web.corp.example")}};
  const Order order{terms, {{all_of_byte<32>(0x44), all_of_byte<64>(0x55)}}};
  const OrderId id = order_id(order);
  EXPECT_EQ(to_hex(id), "c2625d776d922703bb17e6acaf010eccd2980b0bbea7641092507f6dda62cc96");
  EXPECT_EQ(
      proof(id, 0, terms.account),
      "YGslH-roL_DHRE6Jv-0zc_LlYWOzY7uCZxg2qHICpCI.IiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiI");
  EXPECT_NE(token(id, 1), token(id, 0));
  EXPECT_EQ(id_of_text(id_text(id)), id);
  EXPECT_EQ(decode_order(encode(order)).value(), order);
}

TEST(AcmeOrder, EndsAfterEightHoursOrHalfwayThroughItsCertificate) {
  OrderParams terms = Ordered().order.terms;
  EXPECT_EQ(end_of(terms), terms.opened + 28'800);
  terms.valid_before = terms.opened + 601;
  EXPECT_EQ(end_of(terms), terms.opened + 300);
  EXPECT_THAT(statement::compose(trial_statement(terms)), IsOk());
}

TEST(AcmeOrder, AStampHoldsOnlyForItsTermsAndItsNode) {
  Ordered it;
  EXPECT_TRUE(has_stamp_of(it.order, it.nodes[1].public_key()));
  EXPECT_FALSE(has_stamp_of(it.order, it.root.public_key()));
  ++it.order.terms.opened;
  EXPECT_FALSE(has_stamp_of(it.order, it.nodes[1].public_key()));
}

TEST(AcmeIdentifier, IsBroughtIntoItsOneForm) {
  EXPECT_EQ(name_of_identifier("dns", "*.Web.CORP.example").value(), host("*.web.corp.example"));
  EXPECT_EQ(name_of_identifier("dns", "db").value(), host("db"));
  EXPECT_EQ(x509::text(name_of_identifier("ip", "2001:DB8:0::1").value()), "2001:db8::1");
  const x509::Name low = name_of_identifier("ip", "10.0.0.1").value();
  const x509::Name high = name_of_identifier("ip", "192.168.0.1").value();
  EXPECT_EQ(in_order({high, host("b"), low, host("a.b"), host("b")}),
            (std::vector{host("a.b"), host("b"), low, high}));
}

TEST(AcmeIdentifier, IsRefusedWithTheRuleThatItBreaks) {
  const std::vector<std::array<std::string, 3>> rows = {
      {"dns", "a.b.c.d.e.f.g.h.i.j.k", "10 labels"},
      {"dns", "web.example.", "dot at its end"},
      {"dns", "b\xc3\xbc.example", "xn--"},
      {"dns", "10.0.0.1", "type `ip`"},
      {"dns", "a.*.example", "wildcard"},
      {"dns", "alice@corp.example", "only hosts and addresses"},
      {"dns", "", "no empty label"},
      {"dns", std::string(60'000, 'a'), "253"},
      {"ip", "web.example", "IPv4 or IPv6"},
      {"ip", "10.0.0.0/8", "IPv4 or IPv6"},
      {"ip", "::ffff:10.0.0.1", "not IPv4-mapped"}};
  for (const auto& row : rows) {
    const Result<x509::Name> read = name_of_identifier(row[0], row[1]);
    ASSERT_THAT(read, FailsWith(Code::name_not_allowed)) << row[2];
    EXPECT_THAT(read.error().message, ::testing::HasSubstr(row[2]));
  }
  EXPECT_THAT(name_of_identifier("email", "a@b.example"), FailsWith(Code::unknown_kind));
}

TEST(AcmeSighting, HoldsOnlyForItsNodeOrderAndPlace) {
  const Ordered it;
  const OrderId id = order_id(it.order);
  const ed25519::Point& node = it.nodes[0].public_key();
  const Seen seen{Method::dns_01, Ordered::opened, {}};
  const encoding::Signed answer = sign_validation_result(it.nodes[0], id, 1, seen);
  const ValidationResult result = verify_validation_result(answer, node, id, 1).value();
  EXPECT_EQ(result.seen, seen);
  EXPECT_EQ(decode_result(encode(result)).value(), result);
  EXPECT_THAT(verify_validation_result(answer, node, id, 0), FailsWith(Code::signature_invalid));
  EXPECT_THAT(verify_validation_result(answer, node, OrderId{}, 1),
              FailsWith(Code::signature_invalid));
  EXPECT_THAT(verify_validation_result(answer, it.nodes[1].public_key(), id, 1),
              FailsWith(Code::signature_invalid));
}

TEST(AcmeEvidence, CountsMembersThatUsedAllowedMethodsAlone) {
  const Ordered it;
  Evidence evidence = it.evidence();
  evidence.validations[1].results[1].seen.method = Method::dns_01;
  const auto is_member = [&](const Identity& node) { return node != evidence.validations[2].node; };
  EXPECT_EQ(counted_validators(evidence, is_member, bit(Method::http_01)),
            std::vector{evidence.validations[0].node});
  EXPECT_THAT(verify_validation_results(evidence), FailsWith(Code::signature_invalid));
}

TEST(AcmeEvidence, StandsAloneAndUnderALeaf) {
  const Ordered it;
  Evidence shuffled = it.evidence();
  std::swap(shuffled.validations[0], shuffled.validations[2]);
  const statement::Request good = request_for(it.finalized(it.csr()).value(), shuffled).value();
  EXPECT_EQ(evidence_in(statement::decode_request(encode(good)).value()).value(), it.evidence());

  statement::Request other = good;
  other.statement[1] = static_cast<std::uint8_t>(statement::Kind::ssh_user);
  EXPECT_THAT(evidence_in(other), FailsWith(Code::evidence_malformed));
  other = good;
  ASSERT_THAT(add_evidence(other, {statement::oidc_evidence, {'a'}}), IsOk());
  EXPECT_THAT(evidence_in(other), FailsWith(Code::evidence_malformed));
}

TEST(AcmeEvidence, IsReadBackFromAVerdictAndNoTokenPassesForIt) {
  const Evidence evidence = Ordered().evidence();
  const std::uint8_t type = ledger::type_in_verdict(statement::acme_evidence);
  EXPECT_EQ(evidence_behind(type, encode(evidence)), evidence);
  EXPECT_FALSE(evidence_behind(type, bytes_of(evidence.jws)));
  EXPECT_FALSE(evidence_behind(statement::requester_evidence, encode(evidence)));
}

#if QUORATE_PLANT
TEST(AcmeEvidence, PlantedBugsLetAnotherOrdersSightingsAndOneWitnessTwiceThrough) {
  const Ordered it;
  {
    const plant::Planted bug(plant::Bug::sighting_unbound);
    Evidence evidence = it.evidence();
    evidence.order = Ordered({host("c.example"), host("d.example")}).order;
    EXPECT_THAT(verify_validation_results(evidence), IsOk());
  }
  const plant::Planted bug(plant::Bug::witness_twice);
  Evidence evidence = it.evidence();
  evidence.validations = {evidence.validations[0], evidence.validations[0]};
  const auto anybody = [](const Identity&) { return true; };
  EXPECT_THAT(
      counted_validators(decode_evidence(encode(evidence)).value(), anybody, bit(Method::http_01)),
      ::testing::SizeIs(2));
}
#endif

}  // namespace
}  // namespace quorate::acme
