#include "proto/changes/heads.h"

#include <gtest/gtest.h>

#include "tests/support/changes.h"
#include "tests/support/result.h"

namespace quorate::testing {
namespace {

using namespace changes;

class ChangeHeads : public ::testing::Test {
 protected:
  // Each of the drafts follows the present heads, as in concurrent changes.
  void add(const Entries& drafts) {
    for (const Entry& entry : heads_.next(drafts)) heads_.add({}, entry);
  }
  Status check(const Entries& drafts, std::uint64_t now_s = 0) const {
    return heads_.check_next(heads_.next(drafts), now_s);
  }

  Heads heads_;
  Person one_ = numbered_person(1);
  Person other_ = numbered_person(2);
  Attribute key_ = key_attribute(ssh_key(one_));
};

TEST_F(ChangeHeads, AreWhatTheNewestRivalsShareInEveryOrder) {
  Entries entries = {admission("bob", other_, {"a"}), dismissal("bob"),
                     admission("bob", one_, {"a", "b"}), admission("bob", one_, {"b", "c"})};
  std::vector<std::size_t> order = {0, 1, 2, 2, 3};
  for (const std::size_t i : order) entries[i].number = std::min<std::size_t>(i + 1, 3);
  std::set<Hash> hashes;
  do {
    Heads heads;
    for (const std::size_t i : order) heads.add({}, entries[i]);
    EXPECT_EQ(heads.of("bob").agreed, admission("bob", one_, {"b"}).attributes);
    EXPECT_TRUE(heads.is_owner("bob", key_));
    EXPECT_TRUE(heads.names_with(key_attribute(ssh_key(other_))).empty());
    hashes.insert(heads.of("bob").hash());
  } while (std::ranges::next_permutation(order).found);
  EXPECT_EQ(hashes.size(), 1U);
}

TEST_F(ChangeHeads, AreFollowedOnlyByWhoeverHasSeenAllRivals) {
  const Entry late_rival = heads_.next({dismissal("bob")})[0];
  add({admission("bob", one_)});
  Entries next = heads_.next({admission("bob", one_, {"a"})});
  EXPECT_THAT(heads_.check_next(next, 0), IsOk());
  heads_.add({}, late_rival);
  EXPECT_THAT(heads_.check_next(next, 0), FailsWith(Code::field_not_allowed));
  next = heads_.next(next);
  for (const std::uint64_t number : {1U, 2U, 3U}) {
    next[0].number = number;
    EXPECT_EQ(heads_.check_next(next, 0).has_value(), number == 2);
  }
}

TEST_F(ChangeHeads, LetAKeyMoveButNotSpread) {
  EXPECT_THAT(check({admission("bob", one_), admission("eve", one_)}),
              FailsWith(Code::field_not_allowed));
  add({admission("bob", one_)});
  EXPECT_THAT(check({admission("eve", one_)}), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(check({admission("robert", one_), dismissal("bob")}), IsOk());
}

TEST_F(ChangeHeads, GiveAContestedKeyToNobodyUnlessAClaimContestsIt) {
  add({admission("bob", one_, {"a"}), claim("web", one_)});
  EXPECT_TRUE(heads_.is_owner("bob", key_));
  EXPECT_FALSE(heads_.is_owner("web", key_));
  add({admission("eve", one_)});
  EXPECT_FALSE(heads_.is_owner("bob", key_));
  EXPECT_FALSE(heads_.is_owner("eve", key_));
  EXPECT_THAT(check({admission("bob", one_)}), IsOk()) << "a group can still be taken away";
}

TEST_F(ChangeHeads, AllowOneClaimOfAnOpenInvitation) {
  EXPECT_THAT(check({claim("web", one_)}), FailsWith(Code::field_not_allowed));
  add({invitation("web", other_, 100)});
  EXPECT_THAT(check({claim("web", one_)}, 99), IsOk());
  EXPECT_THAT(check({claim("web", one_)}, 100), FailsWith(Code::expired));
  add({claim("web", one_)});
  EXPECT_THAT(check({claim("web", other_)}), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(check({invitation("web", other_, 100)}), FailsWith(Code::field_not_allowed));
}

TEST_F(ChangeHeads, GrantNothingByAnEntryOfANewerRelease) {
  Entry newer = admission("bob", one_);
  newer.attributes.insert({Field{99}, "only on Mondays"});
  add(decode(encode(heads_.next({newer}))).value());
  EXPECT_EQ(heads_.of("bob").number, 1U);
  EXPECT_TRUE(heads_.of("bob").agreed.empty());
}

}  // namespace
}  // namespace quorate::testing
