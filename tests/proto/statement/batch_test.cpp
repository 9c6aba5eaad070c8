// Batches, and what a CRL makes of them. tests/hostile has the batches that are refused.

#include "proto/statement/revocation_list.h"

#include <gmock/gmock.h>

#include "crypto/base/hex.h"
#include "proto/statement/x509.h"
#include "tests/support/result.h"

namespace quorate::statement {
namespace {

Batch::Certificate batched(const Bytes& serial, std::uint64_t until) {
  return {PackedSerial::of(serial).value(), until};
}

RevocationContents list_issued_at(std::uint64_t issued, std::vector<RevocationEntry> entries) {
  RevocationContents list{};
  list.number = 1;
  list.issued = issued;
  list.next_update = issued + 100;
  list.entries = std::move(entries);
  return list;
}

TEST(BatchOfCertificates, HaveTheLayoutOfTheReferenceAndAscendAsNumbers) {
  const Bytes written = encode(Batch{RootId{7}, {batched({0xff}, 5), batched({1, 0}, 0x0102)}});
  EXPECT_EQ(to_hex(written), "07" + std::string(62, '0') +
                                 "0002"
                                 "00000001ff0000000000000005"
                                 "0000000201000000000000000102");
  EXPECT_EQ(encode(decode_batch(written).value()), written);
}

TEST(BatchOfCertificates, TheLargestFitsAMessage) {
  Batch batch{RootId{7}, {}};
  for (std::size_t i = 0; i < max_per_batch; ++i) {
    Bytes serial(x509::serial_limit, 0x40);
    serial[1] = static_cast<std::uint8_t>(i / 256);
    serial[2] = static_cast<std::uint8_t>(i % 256);
    batch.certificates.push_back(batched(serial, 1));
  }
  const Bytes written = encode(batch);
  EXPECT_THAT(decode_batch(written), IsOk());
  EXPECT_LE(written.size(), largest_statement);
}

TEST(BatchOfCertificates, AreNamedWithTheirLatestEndAndAreNoCertificate) {
  const RevocationEntry named =
      entry_of(Batch{RootId{7}, {batched({1}, 9), batched({2}, 5)}}, Hash{8});
  EXPECT_EQ(named.value, "X509:BATCH:" + to_hex(RootId{7}) + ":" + to_hex(Hash{8}));
  EXPECT_EQ(named.until, 9U);
  EXPECT_EQ(batch_in(named).value().hash, Hash{8});
  EXPECT_FALSE(certificate_in(named));
  EXPECT_FALSE(batch_in({RevocationType::person, 9, named.value + "0"}));
  EXPECT_FALSE(batch_in({RevocationType::request, 9, named.value}));
}

TEST(BatchOfCertificates, ACrlHasTheirLivingCertificatesOnceAndInOrder) {
  const RootId root{7};
  const Batch batch{root, {batched({1}, 1000), batched({2}, 1001), batched({4}, 1001)}};
  const RevocationContents list =
      list_issued_at(1000, {{RevocationType::person, 2000, entry_value({root, {3}})},
                            {RevocationType::person, 2000, entry_value({root, {4}})},
                            entry_of(batch, Hash{8})});
  EXPECT_THAT(crl_of(root, list, {}), FailsWith(Code::batch_missing));
  const Batches known = {{Hash{8}, std::make_shared<const Batch>(batch)}};
  EXPECT_THAT(crl_of(root, list, known).value().serials,
              ::testing::ElementsAre(Bytes{2}, Bytes{3}, Bytes{4}));
  EXPECT_TRUE(crl_of(RootId{6}, list, {}).value().serials.empty());
}

TEST(BatchOfCertificates, TheNumberOfACrlRisesAfterAWrongClock) {
  RevocationContents after =
      list_issued_at(1000, {{RevocationType::person, 9001, std::string(clock_mark)}});
  after.number = 2;
  EXPECT_GT(to_hex(crl_of(RootId{7}, after, {}).value().number),
            to_hex(crl_of(RootId{7}, list_issued_at(9000, {}), {}).value().number));
}

}  // namespace
}  // namespace quorate::statement
