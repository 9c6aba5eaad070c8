// The next list, as nodes demand it: each must pass the rules of a node that holds those before it.

#include "client/revocation/next_list.h"

#include <gmock/gmock.h>

#include "proto/statement/x509.h"
#include "tests/node/revocation/fixture.h"
#include "tests/support/signed_trust.h"

namespace quorate::testing {
namespace {

using statement::RevocationEntry;
using statement::RevocationType;
using ::testing::ElementsAre;
using Wanted = std::vector<RevocationEntry>;

class NextLists : public HoldingsTest {
 protected:
  NextLists() { use_limits(); }

  void use_limits() {
    limits_ = options_.limits;
    reopen();
    run([&] { return trust_store_->trust_list_root(known_.roots().at(root_id(other_root))); });
  }
  RevocationEntry person(const std::string& who, std::uint64_t days = 30) const {
    return {RevocationType::person, now_ + days * day, who};
  }
  Wanted certificates(std::uint8_t first, std::uint8_t last) const {
    Wanted all;
    for (std::uint8_t serial = first; serial <= last; ++serial)
      all.push_back(person(statement::entry_value({root_id(9), {serial}})));
    return all;
  }

  Result<revocation::NextList> plan(const Wanted& wanted, std::uint8_t root = revocation_root) {
    options_.root_id = root_id(root);
    options_.now_s = now_;
    return revocation::next_list(known_, wanted, options_);
  }
  void hold(const nlohmann::json& payload, std::uint8_t root = revocation_root) {
    EXPECT_THAT(publish_list(payload, root), IsOk());
    known_.add(known_.verify(signed_list(payload, {root})).value());
  }
  revocation::NextList sign(const Wanted& wanted, std::uint8_t root = revocation_root) {
    revocation::NextList next = plan(wanted, root).value();
    for (const Bytes& batch : next.batches) {
      EXPECT_THAT(publish_batch(batch), IsOk());
      EXPECT_THAT(known_.add_batch(batch), IsOk());
    }
    const nlohmann::json payload = nlohmann::json::parse(text_of(next.payload));
    EXPECT_THAT(approve(list_statement(payload, root)), IsOk());
    hold(payload, root);
    return next;
  }

  const statement::RevocationContents& newest() const {
    return known_.newest(root_id(revocation_root)).front()->contents;
  }
  std::vector<std::string> values() const {
    std::vector<std::string> out;
    for (const RevocationEntry& one : newest().entries) out.push_back(one.value);
    return out;
  }
  std::size_t count_listed(const Wanted& wanted) const {
    const statement::Entries& listed = known_.entries(root_id(revocation_root));
    return static_cast<std::size_t>(std::ranges::count_if(wanted, [&](const RevocationEntry& one) {
      return listed.find(one.type, one.value).on_newest == one.until;
    }));
  }

  static statement::ListRoots both_roots() {
    statement::ListRoots roots;
    for (const std::uint8_t root : {revocation_root, other_root})
      roots.emplace(root_id(root), ssh::PublicKey::of(root_key(root).public_key()));
    return roots;
  }
  revocation::KnownLists known_{both_roots()};
  revocation::ListOptions options_{{}, "people", 0, day, {root_id(9)}};
};

TEST_F(NextLists, TheFirstIsNumberOneAndInOrder) {
  const std::string key = "SHA256:" + std::string(43, 'A');
  sign({person("zoe"), person("alice"), {RevocationType::key, now_ + day, key}});
  EXPECT_EQ(newest().number, 1u);
  EXPECT_EQ(newest().list, "people");
  EXPECT_THAT(values(), ElementsAre(key, "alice", "zoe"));
}

TEST_F(NextLists, ForgetNothingButWhatHasHadItsTime) {
  sign({person("alice", 1), person("bob")});
  set_time(now_ + day);
  sign({person("carol")});
  EXPECT_EQ(newest().number, 2u);
  EXPECT_THAT(values(), ElementsAre("bob", "carol"));
}

TEST_F(NextLists, AnEntryNeverEndsEarlierNorAfterTenYears) {
  sign({person("alice", 9)});
  EXPECT_FALSE(sign({person("alice", 2)}).is_needed);
  EXPECT_EQ(newest().entries.at(0).until, now_ + 9 * day);
  EXPECT_TRUE(sign({person("alice", 20)}).is_needed);
  EXPECT_EQ(newest().entries.at(0).until, now_ + 20 * day);
  sign({person("alice", 5000)});
  EXPECT_EQ(newest().entries.at(0).until, now_ + statement::max_entry_lifetime_s);
}

TEST_F(NextLists, HealTwoListsOfOneNumberAndOneThatForgot) {
  hold(list(1, {entry("person", "alice", now_ + day)}));
  hold(list(1, {entry("person", "bob", now_ + day)}));
  EXPECT_TRUE(plan({}).value().is_needed);
  hold(list(2));
  EXPECT_TRUE(sign({}).is_needed);
  EXPECT_EQ(newest().number, 3u);
  EXPECT_THAT(values(), ElementsAre("alice", "bob"));
  EXPECT_FALSE(plan({}).value().is_needed);
}

TEST_F(NextLists, WhatIsTooMuchForOneWaitsForTheNext) {
  Wanted wanted;
  for (int i = 0; i < 1000; ++i)
    wanted.push_back(person(std::string(100, 'x') + std::to_string(i)));
  for (int lists = 0; lists < 5 && plan(wanted).value().is_needed; ++lists) sign(wanted);
  EXPECT_EQ(count_listed(wanted), 1000u);
  EXPECT_GT(newest().number, 1u);
  EXPECT_FALSE(plan(wanted).value().is_needed);
}

TEST_F(NextLists, WhatNoNodeWouldSignIsRefused) {
  EXPECT_THAT(plan({{RevocationType::key, now_ + day, "no fingerprint"}}),
              FailsWith(Code::malformed));
  options_.valid_s = 8 * day;
  EXPECT_THAT(plan({}), FailsWith(Code::field_not_allowed));
}

TEST_F(NextLists, AClockThatIsALittleBehindTakesTheTimeOfTheLastList) {
  sign({});
  set_time(now_ - statement::ahead_s);
  EXPECT_EQ(sign({person("alice")}).issued, now_ + statement::ahead_s);
  EXPECT_THAT(values(), ElementsAre("alice"));
}

TEST_F(NextLists, BringBackWhatAWrongClockDropped) {
  sign({person("alice")});
  set_time(now_ + 60 * day);
  sign({});
  EXPECT_TRUE(values().empty());
  set_time(now_ - 60 * day);
  EXPECT_TRUE(sign({}).is_needed);
  EXPECT_EQ(newest().issued, now_);
  EXPECT_THAT(values(), ElementsAre("X509:CLOCK", "alice"));
  EXPECT_FALSE(sign({}).is_needed);
}

class SmallLists : public NextLists {
 protected:
  // Room for some ten certificates.
  SmallLists() {
    options_.limits.bytes_with_certificates = 1500;
    options_.limits.bytes_with_others = 2500;
    options_.limits.loose_bytes = 500;
    options_.limits.in_a_batch = 20;
    options_.limits.certificates_of_a_root = 100;
    use_limits();
  }
};

TEST_F(SmallLists, SayWhatFindsNoRoomAndStillTakeAPerson) {
  const Wanted wanted = certificates(1, 30);
  const std::size_t left_out = sign(wanted).over_capacity.size();
  EXPECT_GT(left_out, 0u);
  EXPECT_EQ(count_listed(wanted) + left_out, wanted.size());
  EXPECT_TRUE(sign({person("alice")}).over_capacity.empty());
  EXPECT_EQ(values().back(), "alice");
}

TEST_F(SmallLists, BatchesOnceBegunGoOnUpToTheLimitOfARoot) {
  sign(certificates(1, 5));
  options_.batching = revocation::Batching::always;
  EXPECT_EQ(sign(certificates(6, 30)).batches.size(), 2u);
  EXPECT_EQ(values().size(), 2u);
  EXPECT_FALSE(plan(certificates(6, 30)).value().is_needed);
  options_.batching = revocation::Batching::never;
  EXPECT_TRUE(sign(certificates(31, 31)).batches.empty());
  EXPECT_EQ(sign(certificates(32, 103)).over_capacity.size(), 3u);
  EXPECT_EQ(count_listed(certificates(1, 100)), 100u);
}

TEST_F(SmallLists, ManySmallBatchesArePackedAnew) {
  options_.limits.bytes_with_certificates = options_.limits.bytes_with_others = 100'000;
  use_limits();
  options_.batching = revocation::Batching::always;
  for (std::uint8_t serial = 1; serial <= 66; ++serial) sign(certificates(serial, serial));
  EXPECT_LT(values().size(), 10u);
  EXPECT_EQ(count_listed(certificates(1, 66)), 66u);
}

TEST_F(SmallLists, TwoFullListsAreRenewedAndWithBatchesCopied) {
  sign(certificates(1, 10));
  sign(certificates(11, 20), other_root);
  EXPECT_TRUE(sign({}).over_capacity.empty());
  EXPECT_LT(count_listed(certificates(1, 20)), 20u);
  options_.batching = revocation::Batching::for_copies;
  EXPECT_GT(sign({}).copied, 0u);
  EXPECT_EQ(count_listed(certificates(1, 20)), 20u);
}

}  // namespace
}  // namespace quorate::testing
