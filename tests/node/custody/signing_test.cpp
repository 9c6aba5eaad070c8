#include <atomic>
#include <bit>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "crypto/frost/aggregator.h"
#include "tests/node/custody/nodes.h"

namespace quorate::custody {
namespace {

using quorate::testing::gateway;
using quorate::testing::noon;
using quorate::testing::Quorum;
using ::testing::HasSubstr;

Result<frost::Partial> one_partial(Custody& custody, const ShareRef& share, const PeerKey& peer,
                                   const frost::Package& package, const Clocks& clocks) {
  const PartialOrder order{peer, package};
  QUORATE_TRY(const PartialResult made, custody.frost_partials(share, {&order, 1}, clocks).front());
  return made.partial;
}

// Nodes 0 and 1 of a 2-of-3, each with one nonce given to the gateway.
struct Session {
  Quorum quorum{2, 3};
  std::vector<frost::Commitment> commitments;

  Session() {
    for (std::size_t node : {0u, 1u}) {
      commitments.push_back(
          custody(node).frost_nonces(quorum.share(node), gateway, 1, noon).value().front());
    }
  }
  Custody& custody(std::size_t node) { return quorum.nodes.at(node).custody; }
  Result<frost::Partial> sign(std::size_t node, const PeerKey& peer = gateway) {
    return one_partial(custody(node), quorum.share(node), peer, quorum.package(commitments), noon);
  }
};

TEST(CustodySigning, InABatchOnlyWhatIsWrongIsRefused) {
  Session session;
  const auto own =
      session.custody(0).frost_nonces(session.quorum.share(0), gateway, 3, noon).value();
  const frost::Commitment other = session.commitments[1];
  // A bit of the decoded coordinate flips in memory; the bytes that everybody else sees stay.
  auto memory = std::bit_cast<ByteArray<64>>(ed25519::Point::parse(other.binding.bytes()).value());
  memory[40] ^= 1;
  const frost::Commitment rotten{other.signer, other.hiding, std::bit_cast<ed25519::Point>(memory)};
  const auto order = [&](std::size_t pair, const frost::Commitment& with) {
    return PartialOrder{gateway, session.quorum.package({own[pair], with}), 1};
  };
  const std::vector orders = {order(0, other), order(0, other), order(1, rotten), order(2, other)};
  const auto made = session.custody(0).frost_partials(session.quorum.share(0), orders, noon);
  ASSERT_FALSE(made[1] || made[2]);
  EXPECT_EQ(made[1].error().code, Code::nonce_spent);
  EXPECT_EQ(made[2].error().code, Code::token_suspect);
  for (const std::size_t i : {0U, 3U}) {
    EXPECT_TRUE(frost::check(made[i].value().partial, orders[i].package,
                             session.quorum.share(0).verification_share));
    EXPECT_EQ(made[i]->fresh.size(), 1U);
  }
}

TEST(CustodySigning, APeerWithPlentyOfYoungPairsGetsOneForEachThatItUses) {
  Session session;
  quorate::testing::SeededEntropy entropy(7);
  Custody custody(session.quorum.nodes.at(0).backend, entropy, {.per_peer = 1024});
  const ShareRef share = session.quorum.share(0);
  auto pairs = custody.frost_nonces(share, gateway, 192, noon).value();
  const auto fresh_pairs_at = [&](const Clocks& clocks) {
    const PartialOrder order{gateway,
                             session.quorum.package({pairs.back(), session.commitments[1]}), 2};
    pairs.pop_back();
    return custody.frost_partials(share, {&order, 1}, clocks).front().value().fresh.size();
  };
  EXPECT_EQ(fresh_pairs_at(noon), 2U);
  EXPECT_EQ(fresh_pairs_at(noon), 1U);
  EXPECT_EQ(fresh_pairs_at(noon), 1U);
  // What ended commands have left behind does not keep a client short for long.
  EXPECT_EQ(fresh_pairs_at({noon.monotonic_ms + 30'000, 0}), 2U);
}

RC_GTEST_PROP(CustodySigning, AnyThresholdOfNodesSigns, ()) {
  const auto threshold = *rc::gen::inRange<std::uint16_t>(2, 4);
  const auto count = *rc::gen::inRange<std::uint16_t>(threshold, 5);
  Quorum quorum(threshold, count);
  std::vector<std::size_t> signers;
  for (std::size_t node = count - threshold; node < count; ++node) signers.push_back(node);
  std::vector<frost::Commitment> commitments;
  commitments.reserve(signers.size());
  for (const std::size_t node : signers) {
    commitments.push_back(quorum.nodes[node]
                              .custody.frost_nonces(quorum.share(node), gateway, 3, noon)
                              .value()
                              .at(1));
  }
  const frost::Package package = quorum.package(commitments);
  std::vector<frost::Partial> partials;
  frost::VerificationShares shares;
  for (const std::size_t node : signers) {
    partials.push_back(
        one_partial(quorum.nodes[node].custody, quorum.share(node), gateway, package, noon)
            .value());
    shares.emplace(quorum.nodes[node].self, quorum.share(node).verification_share);
  }
  const auto signature = frost::aggregate(partials, package, shares);
  RC_ASSERT(signature.has_value());
  RC_ASSERT(ed25519::verifies(quorum.share(0).group_key, Bytes{'m'}, *signature));
}

TEST(CustodySigning, NeverAnswersTwiceWithOneNonce) {
  Session session;
  EXPECT_TRUE(session.sign(0));
  EXPECT_EQ(session.sign(0).error().code, Code::nonce_spent);
}

TEST(CustodySigning, AnswersOnlyThePeerThatGotTheNonce) {
  Session session;
  EXPECT_EQ(session.sign(0, {0x22}).error().code, Code::nonce_spent);
  EXPECT_TRUE(session.sign(0));
}

TEST(CustodySigning, DoesNotSpendTheNonceWhileTheTokenIsAway) {
  Session session;
  session.quorum.nodes[0].backend.set_state(State::absent);
  EXPECT_EQ(session.sign(0).error().code, Code::token_absent);
  session.quorum.nodes[0].backend.set_state(State::ready);
  EXPECT_TRUE(session.sign(0));
}

TEST(CustodySigning, KeepsAShareOpenAsLongAsItIsToldToAndTheTokenIsThere) {
  Session session;
  auto& node = session.quorum.nodes[0];
  const ShareRef share = session.quorum.share(0);
  Custody patient(node.backend, node.entropy, {}, 5000);
  const std::size_t before = node.backend.unwraps();
  const auto opened_until = [&](std::int64_t later_ms) {
    const Clocks clocks{noon.monotonic_ms + later_ms, noon.wall_minus_boot_ms};
    EXPECT_TRUE(patient.frost_nonces(share, gateway, 1, clocks));
    return node.backend.unwraps() - before;
  };
  EXPECT_EQ(opened_until(0), 1U);
  EXPECT_EQ(opened_until(4999), 1U);
  EXPECT_EQ(opened_until(9998), 1U) << "each use counts";
  EXPECT_EQ(opened_until(14'998), 2U);

  node.backend.set_state(State::absent);
  patient.close_shares({noon.monotonic_ms + 15'000, noon.wall_minus_boot_ms});
  node.backend.set_state(State::ready);
  EXPECT_EQ(opened_until(15'001), 3U);
  node.backend.set_state(State::absent);
  const Clocks later{noon.monotonic_ms + 15'002, noon.wall_minus_boot_ms};
  EXPECT_FALSE(patient.frost_nonces(share, gateway, 1, later)) << "without the token, no share";
  node.backend.set_state(State::ready);
  ASSERT_TRUE(patient.frost_nonces(share, gateway, 1, later));
  ASSERT_TRUE(patient.destroy(share.key));
  EXPECT_FALSE(patient.frost_nonces(share, gateway, 1, later));
}

TEST(CustodySigning, OpensAShareWithTheTokenOnceAMinuteHoweverLongItMayStayOpen) {
  Session session;
  auto& node = session.quorum.nodes[0];
  Custody patient(node.backend, node.entropy, {}, OpenShares::always);
  const std::size_t before = node.backend.unwraps();
  const auto opened_until = [&](std::int64_t later_ms) {
    const Clocks clocks{noon.monotonic_ms + later_ms, noon.wall_minus_boot_ms};
    EXPECT_TRUE(patient.frost_nonces(session.quorum.share(0), gateway, 1, clocks));
    return node.backend.unwraps() - before;
  };
  EXPECT_EQ(opened_until(0), 1U);
  EXPECT_EQ(opened_until(59'999), 1U);
  EXPECT_EQ(opened_until(60'000), 2U);
  patient.close_all_shares();
  EXPECT_EQ(opened_until(60'001), 3U);
}

TEST(CustodySigning, SaysOfAShareThatItDoesNotOpenAndNothingOfATokenThatIsAway) {
  Session session;
  auto& node = session.quorum.nodes[0];
  const ShareRef share = session.quorum.share(0);
  node.backend.set_state(State::absent);
  EXPECT_FALSE(session.sign(0));
  EXPECT_EQ(node.custody.share_problem(share.key), "");
  node.backend.set_state(State::ready);

  Bytes damaged(share.sealed.begin(), share.sealed.end());
  damaged.back() ^= 1;
  ShareRef broken = share;
  broken.sealed = damaged;
  EXPECT_FALSE(node.custody.frost_nonces(broken, gateway, 1, noon));
  EXPECT_THAT(node.custody.share_problem(share.key), HasSubstr("the share of root"));
  EXPECT_TRUE(session.sign(0));
  EXPECT_EQ(node.custody.share_problem(share.key), "");
}

TEST(CustodySigning, DoesNotOpenTheShareForANonceItDoesNotHave) {
  Session session;
  ASSERT_TRUE(session.sign(0));
  const std::size_t before = session.quorum.nodes[0].backend.unwraps();
  EXPECT_FALSE(session.sign(0));
  EXPECT_EQ(session.quorum.nodes[0].backend.unwraps(), before);
}

TEST(CustodySigning, OpensTheShareOnceForManyNonces) {
  Session session;
  const std::size_t before = session.quorum.nodes[0].backend.unwraps();
  EXPECT_EQ(
      session.custody(0).frost_nonces(session.quorum.share(0), gateway, 32, noon).value().size(),
      32);
  EXPECT_EQ(session.quorum.nodes[0].backend.unwraps(), before + 1);
}

TEST(CustodySigning, OpensTheShareOnceForTheNoncesOfSeveralPeers) {
  Session session;
  const ShareRef share = session.quorum.share(0);
  const std::size_t before = session.quorum.nodes[0].backend.unwraps();
  const std::vector<NonceOrder> orders = {{gateway, 1}, {PeerKey{0x22}, 2}};
  const auto made = session.custody(0).frost_nonces(share, orders, noon);
  EXPECT_EQ(session.quorum.nodes[0].backend.unwraps(), before + 1);
  for (std::size_t i = 0; i < orders.size(); ++i) {
    ASSERT_EQ(made[i].value().size(), orders[i].count);
    EXPECT_TRUE(session.custody(0).check_nonce(share.root, share.epoch, orders[i].peer,
                                               made[i]->back(), noon));
  }
}

TEST(CustodySigning, IsBusyBeforeItOpensTheShare) {
  Session session;
  ASSERT_TRUE(session.custody(0).frost_nonces(session.quorum.share(0), gateway, 100, noon));
  const std::size_t before = session.quorum.nodes[0].backend.unwraps();
  EXPECT_EQ(session.custody(0)
                .frost_nonces(session.quorum.share(0), gateway, 1, noon, EvictionPolicy::old)
                .error()
                .code,
            Code::busy);
  EXPECT_EQ(session.quorum.nodes[0].backend.unwraps(), before);
}

TEST(CustodySigning, RefusesAPackageOfAnotherEpochOrWithoutThisMember) {
  Session session;
  ShareRef later = session.quorum.share(0);
  later.epoch = frost::Epoch{2};
  const frost::Package package = session.quorum.package(session.commitments);
  EXPECT_EQ(one_partial(session.custody(0), later, gateway, package, noon).error().code,
            Code::wrong_epoch);
  EXPECT_EQ(
      one_partial(session.custody(2), session.quorum.share(2), gateway, package, noon).error().code,
      Code::unknown_participant);
  EXPECT_TRUE(session.sign(0));  // and nothing of that cost the nonce
}

TEST(CustodySigning, RefusesAListWithAnotherBindingCommitmentOfItsOwn) {
  Session session;
  const auto more =
      session.custody(0).frost_nonces(session.quorum.share(0), gateway, 1, noon).value();
  session.commitments[0].binding = more[0].binding;
  EXPECT_EQ(session.sign(0).error().code, Code::commitment_mismatch);
}

TEST(CustodySigning, OpensAShareOnlyInItsOwnRow) {
  Session session;
  session.quorum.make_root({0xbb});
  const ShareRef right = session.quorum.share(0);
  std::vector<ShareRef> wrong(6, right);
  wrong[0].root = session.quorum.share(0, 1).root;
  wrong[1].epoch = frost::Epoch{2};
  wrong[2].holder = session.quorum.nodes[1].self;
  wrong[3].verification_share = session.quorum.share(1).verification_share;
  wrong[4].sealed = session.quorum.share(0, 1).sealed;
  wrong[5].sealed = session.quorum.share(1).sealed;
  for (const ShareRef& share : wrong) {
    const auto nonces = session.custody(0).frost_nonces(share, {0x33}, 1, noon);
    ASSERT_FALSE(nonces);
    EXPECT_EQ(nonces.error().code, Code::blob_damaged);
    EXPECT_THAT(nonces.error().message, HasSubstr("epoch"));
  }
}

TEST(CustodySigning, DoesNotSignWithAShareThatIsNotTheMembers) {
  Session session;
  // Well sealed, in the right place, and wrong: as after a fault before sealing.
  const ShareRef share = session.quorum.share(0);
  quorate::testing::Node& node = session.quorum.nodes[0];
  Bytes context(share.root.begin(), share.root.end());
  append(context, Bytes{0, 0, 0, 0, 0, 0, 0, 1, 0, 1});
  append(context, share.verification_share.bytes());
  for (const ByteArray<32>& secret : {ByteArray<32>{1}, ByteArray<32>{}}) {
    const Bytes rotten =
        seal_blob(node.backend, {share.key, Purpose::frost_share, context}, secret, node.entropy)
            .value();
    ShareRef damaged = share;
    damaged.sealed = rotten;
    EXPECT_EQ(node.custody.frost_nonces(damaged, gateway, 1, noon).error().code,
              Code::blob_damaged);
  }
}

TEST(CustodySigning, EndsWithTheEpochsKeyWhateverCopiesRemain) {
  Session session;
  const ShareRef share = session.quorum.share(0);
  ASSERT_TRUE(session.custody(0).destroy(share.key));
  ASSERT_TRUE(session.custody(0).destroy(share.key));
  EXPECT_EQ(session.sign(0).error().code, Code::key_missing);
  ASSERT_TRUE(
      session.quorum.nodes[0].backend.create_key(share.key, session.quorum.nodes[0].entropy));
  EXPECT_EQ(session.sign(0).error().code, Code::blob_damaged);
}

TEST(CustodySigning, ForgetsTheNoncesOfARootOnRequest) {
  Session session;
  session.custody(0).drop_nonces(session.quorum.share(1).root);
  EXPECT_EQ(session.sign(0).error().code, Code::nonce_spent);
}

TEST(CustodySigning, GivesEachNonceToOneOfManyThreads) {
  Session session;
  constexpr int thread_count = 8;
  std::atomic<int> answers = 0;
  std::atomic<int> spent = 0;
  std::vector<std::thread> threads;
  threads.reserve(thread_count);
  const frost::Package package = session.quorum.package(session.commitments);
  for (int i = 0; i < thread_count; ++i) {
    threads.emplace_back([&] {
      const auto partial =
          one_partial(session.custody(0), session.quorum.share(0), gateway, package, noon);
      if (partial) ++answers;
      if (!partial && partial.error().code == Code::nonce_spent) ++spent;
      EXPECT_TRUE(
          session.custody(0).frost_nonces(session.quorum.share(0), gateway, 2, noon).has_value());
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(answers, 1);
  EXPECT_EQ(spent, thread_count - 1);
}

}  // namespace
}  // namespace quorate::custody
