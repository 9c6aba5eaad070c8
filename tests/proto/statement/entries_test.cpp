// What several lists say together.

#include "proto/statement/revocation_entries.h"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "proto/statement/x509.h"

namespace quorate::revocation {
namespace {

using Age = statement::Entries::Age;
constexpr statement::RevocationType of_person = statement::RevocationType::person;

statement::RevocationEntry certificate_until(std::uint8_t serial, std::uint64_t until) {
  return {of_person, until, statement::entry_value({statement::RootId{7}, {serial}})};
}

TEST(EntriesOfLists, TheLatestEndCountsAndTheNewestListIsToldApart) {
  for (statement::RevocationEntry entry :
       {statement::RevocationEntry{of_person, 5, "alice"}, certificate_until(1, 5)}) {
    statement::Entries all;
    EXPECT_EQ(all.add(entry, {}, Age::newest), 5U);
    EXPECT_EQ(all.add(entry, {}, Age::older), 0U);
    entry.until = 9;
    EXPECT_EQ(all.add(entry, {}, Age::older), 9U);
    EXPECT_EQ(all.find(of_person, entry.value).until, 9U);
    EXPECT_EQ(all.find(of_person, entry.value).on_newest, 5U);
    EXPECT_EQ(all.find(statement::RevocationType::request, entry.value).until, 0U);
  }
}

TEST(EntriesOfLists, ABatchCountsAsItsCertificatesAndAMissingOneAsItsName) {
  const statement::Batch batch{statement::RootId{7},
                               {{statement::PackedSerial::of(Bytes{1}).value(), 5},
                                {statement::PackedSerial::of(Bytes{2}).value(), 9}}};
  const statement::RevocationEntry named = entry_of(batch, statement::Hash{8});
  const statement::Batches batches = {
      {statement::Hash{8}, std::make_shared<const statement::Batch>(batch)}};
  statement::Entries with;
  with.add(certificate_until(2, 9), batches, Age::newest);
  EXPECT_EQ(with.add(named, batches, Age::older), 5U) << "only the first was not there";
  EXPECT_EQ(with.find(of_person, certificate_until(1, 0).value).until, 5U);
  EXPECT_EQ(with.find(of_person, named.value).until, 0U);
  EXPECT_EQ(with.count_certificates(statement::RootId{7}, 4), 2U);
  EXPECT_EQ(with.count_certificates(statement::RootId{7}, 5), 1U);

  statement::Entries without;
  without.add(named, {}, Age::newest);
  EXPECT_EQ(without.find(of_person, named.value).until, 9U);
  without.add(certificate_until(1, 5), {}, Age::newest);
  const auto lacking =
      with.select(without, [](statement::EntryExpiry here, statement::EntryExpiry there) {
        return there.until < here.until;
      });
  ASSERT_EQ(lacking.size(), 1U);
  EXPECT_EQ(lacking.front().value, certificate_until(2, 9).value);
}

TEST(EntriesOfLists, TheSizeOfOneIsThatOfItsJsonAndAComma) {
  for (const char* value : {"alice", R"(a "b" \c)"}) {
    const nlohmann::json written = {{"type", "person"}, {"until", 1234}, {"value", value}};
    EXPECT_EQ(statement::size_on_list({of_person, 1234, value}), written.dump().size() + 1);
  }
}

}  // namespace
}  // namespace quorate::revocation
