// Kinds 33 and 51 against tests/vectors/integrations.json. tests/cores has the refused payloads.

#include "proto/statement/access_payload.h"
#include "proto/statement/cosign.h"
#include "proto/statement/root_id.h"
#include "tests/proto/statement/vectors.h"

namespace quorate::statement {
namespace {

TEST(IntegrationVectors, EachStatementGivesItsBytesOrItsCode) {
  const nlohmann::json vectors = testing::known_answers("integrations.json");
  for (const char* part : {"mutual_tls", "cosign"}) {
    ASSERT_GE(vectors.at(part).size(), 5U);
    for (const nlohmann::json& vector : vectors.at(part)) {
      const Bytes encoded = testing::bytes(vector.at("statement"));
      const Result<Bytes> message = [&]() -> Result<Bytes> {
        QUORATE_TRY(const Statement decoded, decode(encoded));
        EXPECT_EQ(compose(decoded).value(), encoded);
        return to_be_signed(decoded, ed25519_root(decoded.root_id).value(),
                            from_hex(vector.value("terms", "")).value());
      }();
      EXPECT_EQ(message ? to_hex(*message) : std::string(name(message.error().code)),
                vector.value("to_be_signed", vector.value("code", "")))
          << vector.at("name");
    }
  }
}

TEST(CosignMessage, OnlyTheExactBytesThatARootSignsAreTakenApart) {
  const nlohmann::json vectors = testing::known_answers("integrations.json").at("cosign");
  for (const nlohmann::json& vector : vectors) {
    EXPECT_EQ(cosign_body(testing::bytes(vector.at("to_be_signed"))).value(),
              std::get<Cosign>(decode(testing::bytes(vector.at("statement"))).value().body));
  }
  const std::string payload = vectors.at(0).at("payload");
  const std::string good(quorate::text_of(pae(in_toto_type, bytes_of(payload))));
  for (const std::string& bad :
       {good + " ", good.substr(0, 9), payload,
        std::string(quorate::text_of(pae(access_type, bytes_of(payload))))})
    EXPECT_FALSE(cosign_body(bytes_of(bad))) << bad;
}

TEST(CosignMessage, ARepositoryKeepsItsPortAndLosesTagAndDigest) {
  for (const char* reference : {"host:5000/a/b", "host:5000/a/b:v1", "host:5000/a/b@sha256:00",
                                "host:5000/a/b:v1@sha256:00"})
    EXPECT_EQ(repository_of(reference), "host:5000/a/b");
  EXPECT_EQ(repository_of("app:v1"), "app");
}

}  // namespace
}  // namespace quorate::statement
