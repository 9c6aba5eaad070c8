// The rows of node/revocation, here since they must be the same on both drivers.

#include "node/revocation/rows.h"
#include "tests/node/store/test_database.h"

namespace quorate::revocation {
namespace {

class TrustRows : public store::WithStore {
 protected:
  ListRow list(std::uint64_t number, std::uint8_t document) const {
    return {root_, number, {document}, "main", 1, 2, {document}, {4}};
  }

  Rows rows_{database()};
  const RootId root_{1};
};

TEST_F(TrustRows, ListsThatWereOvertakenAreKeptAndStillFound) {
  commit([&]() -> Status {
    QUORATE_CHECK(rows_.put_retained_list(list(9, 1)));
    QUORATE_CHECK(rows_.put_list(list(1, 1), {{RevocationType::person, 5, "alice"}}));
    QUORATE_CHECK(rows_.put_list(list(2, 3), {{RevocationType::person, 5, "bob"}}));
    QUORATE_CHECK(rows_.put_list(list(2, 2), {}));
    return rows_.keep_older_lists(root_, 2);
  });
  EXPECT_EQ(rows_.list_roots().value(), std::vector{root_});
  EXPECT_EQ(rows_.lists(root_).value().at(0).document, Hash{2});
  EXPECT_EQ(rows_.retained_lists(root_).value().at(0).number, 1u);
  EXPECT_EQ(rows_.list(root_, {1}).value().payload, Bytes{1});
  EXPECT_EQ(rows_.list(root_, {3}).value().payload, Bytes{3});
  EXPECT_EQ(rows_.entries(root_).value().at(0).entry.value, "bob");
  commit([&] { return rows_.drop_lists(root_); });
  EXPECT_TRUE(rows_.list_roots().value().empty());
}

TEST_F(TrustRows, AnEntryKeepsItsLatestEndAndItsNewestList) {
  commit([&]() -> Status {
    QUORATE_CHECK(rows_.put_entries(root_, {{RevocationType::person, 5, "alice"}}, 1));
    QUORATE_CHECK(rows_.put_entries(root_, {{RevocationType::person, 9, "alice"}}, 3));
    return rows_.put_entries(root_, {{RevocationType::person, 7, "alice"}}, 2);
  });
  const EntryRow row = rows_.entries(root_).value().at(0);
  EXPECT_EQ(row.entry.until, 9u);
  EXPECT_EQ(row.listed, 3u);
}

TEST_F(TrustRows, WhatIsPutAgainIsReplacedButTheFirstBundleOfAVersionStays) {
  for (const std::uint8_t value : ByteArray<2>{1, 2}) {
    const BundleRow bundle{value, {value}, 9, "main", root_, {value}, {{value}}};
    commit([&]() -> Status {
      QUORATE_CHECK(rows_.put_list_name(root_, std::to_string(value)));
      QUORATE_CHECK(rows_.put_freed_up_to(root_, value));
      QUORATE_CHECK(rows_.put_batch({7}, Bytes{value}));
      QUORATE_CHECK(rows_.put_trusted({root_, {value}, value == 2}));
      QUORATE_CHECK(rows_.put_trusted_bundle({value}));
      QUORATE_CHECK(rows_.put_approved_bundle(1, {value}));
      QUORATE_CHECK(rows_.put_split(bundle));
      return rows_.put_bundle(bundle);
    });
  }
  EXPECT_EQ(rows_.list_name(root_).value(), "2");
  EXPECT_EQ(rows_.freed_up_to(root_).value(), 2u);
  EXPECT_EQ(rows_.batch({7}).value(), Bytes{2});
  EXPECT_TRUE(rows_.trusted().value().at(0).is_forgotten);
  EXPECT_EQ(rows_.trusted_bundle().value(), Hash{2});
  EXPECT_EQ(rows_.approved_bundle(1).value(), Hash{1});
  EXPECT_EQ(rows_.split().value(), 1u);
  EXPECT_EQ(rows_.newest_bundle().value().value().payload, Bytes{2});
}

}  // namespace
}  // namespace quorate::revocation
