#include "proto/attestation/dsse_envelope.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "tests/support/gateway_fixture.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;

Result<Envelope> read_access(const std::string& text) {
  return parse_envelope(bytes_of(text), access_form);
}

// The example that DSSE's own protocol page publishes: a payload type of others, so another form.
TEST(Envelope, IsTheOneOfTheSpecification) {
  const std::string text =
      R"({"payload": "aGVsbG8gd29ybGQ=", "payloadType": "http://example.com/HelloWorld",)"
      R"( "signatures": [{"sig": "A3JqsQGtVsJ2O2xqrI5IcnXip5GToJ3F+FnZ+O88SjtR6rDAajabZKciJTfUiHqJPcIAriEGAHTVeCUjW2JIZA=="}]})";
  const auto envelope = parse_envelope(bytes_of(text), {"http://example.com/HelloWorld", 100});
  ASSERT_TRUE(envelope.has_value()) << envelope.error().message;
  EXPECT_EQ(text_of(envelope->payload), "hello world");
  EXPECT_EQ(envelope->signatures.at(0).sig.size(), 64U);
}

RC_GTEST_PROP(Envelope, ReadsWhatItWrote, ()) {
  const auto bytes = rc::gen::container<Bytes>(rc::gen::arbitrary<std::uint8_t>());
  Envelope envelope{std::string(statement::access_type), *bytes, {}};
  const auto signatures = *rc::gen::inRange(0, 17);
  for (int i = 0; i < signatures; ++i) {
    const auto keyid = rc::gen::string<std::string>();
    const std::string name = *rc::gen::map(keyid, [](std::string text) {
      for (char& c : text) c = static_cast<char>(c & 0x7f);
      return text.substr(0, keyid_limit);
    });
    envelope.signatures.push_back({name, *bytes});
  }
  const auto again = read_access(write(envelope));
  RC_ASSERT(again.has_value());
  RC_ASSERT(*again == envelope);
}

TEST(Envelope, TakesEitherAlphabetAndPassesOverWhatItDoesNotKnow) {
  testing::GatewayFixture fixture;
  const Envelope envelope = fixture.envelope();
  json text = json::parse(write(envelope));
  text["note"] = {{"of", {"a", "proxy", json::object()}}, {"sig", 1}};
  text["signatures"][0]["cert"] = json::array({1, 2.5, nullptr, "x"});
  auto sig = text["signatures"][0]["sig"].get<std::string>();
  for (char& c : sig) c = c == '+' ? '-' : c == '/' ? '_' : c;
  text["signatures"][0]["sig"] = sig;
  const auto again = read_access(text.dump(2));
  ASSERT_TRUE(again.has_value()) << again.error().message;
  EXPECT_EQ(*again, envelope);
}

TEST(Envelope, HoldsTheLongestSignatures) {
  Envelope envelope{std::string(statement::access_type), Bytes(access_form.payload_limit), {}};
  envelope.signatures.assign(signature_count_limit,
                             {std::string(keyid_limit, 'k'), Bytes(signature_limit)});
  const auto again = read_access(write(envelope));
  ASSERT_TRUE(again.has_value()) << again.error().message;
  EXPECT_EQ(*again, envelope);
}

}  // namespace
}  // namespace quorate::attestation
