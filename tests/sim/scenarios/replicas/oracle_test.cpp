// The oracle of the runs with replicas sees each kind of breach, also those for which no bug is
// planted.

#include "sim/scenarios/replicas/oracle.h"

#include <gtest/gtest.h>

#include "client/audit/pull.h"
#include "proto/ledger/checkpoint.h"
#include "sim/world/setting.h"

namespace quorate::sim::replicated {
namespace {

class OracleOfReplicas : public ::testing::Test {
 protected:
  // Each letter is a leaf.
  ledger::Tree commit(std::string_view ledger) {
    audit::Frontier frontier;
    for (std::size_t i = 0; i < ledger.size(); ++i) {
      const ledger::Tree before = frontier.tree();
      frontier.add(ledger::leaf_hash(bytes_of(ledger.substr(i, 1))));
      oracle.committed(before, frontier.tree());
    }
    return frontier.tree();
  }
  void show(const ledger::Tree& tree, std::uint64_t shown_before) {
    oracle.leaves(node::HistoryAnswer{{}, ledger::sign_note({"sim/alpha", tree}, key), {}, {}},
                  shown_before);
  }
  static SampleRequest sample(std::size_t number, std::uint64_t serial, bool is_limited = false) {
    return {number, "bob", is_limited ? limited_profile : "", serial};
  }

  std::string broken;
  ed25519::SigningKey key = key_of(1, "alpha");
  Oracle oracle{audit::Node{"alpha", "sim/alpha", key.public_key(), key.public_key()},
                [this](const std::string& property, const std::string&) { broken += property; }};
};

TEST_F(OracleOfReplicas, AllowsALostCommitThatNobodyWasShown) {
  commit("abc");
  show(commit("ab"), 0);
  show(commit("abd"), 2);
  EXPECT_EQ(broken, "");
}

TEST_F(OracleOfReplicas, SeesAForkThatHasGrownPastTheOtherBranch) {
  show(commit("abc"), 0);
  show(commit("abde"), 3);
  EXPECT_EQ(broken, "P11");
}

TEST_F(OracleOfReplicas, AllowsAnOlderCheckpointOnlyInTheAnswerToAnOlderAsk) {
  show(commit("abc"), 0);
  show(commit("ab"), 2);
  EXPECT_EQ(broken, "");
  show(commit("ab"), 3);
  EXPECT_EQ(broken, "P11");
}

TEST_F(OracleOfReplicas, SeesACheckpointThatWasNeverCommitted) {
  show({1, ledger::leaf_hash(bytes_of("x"))}, 0);
  EXPECT_EQ(broken, "P11");
}

TEST_F(OracleOfReplicas, SeesASerialTwiceButAllowsARepeatedRequest) {
  oracle.partial_given(sample(1, 7), 0);
  oracle.partial_given(sample(1, 7), 0);
  EXPECT_EQ(broken, "");
  oracle.partial_given(sample(3, 7), 0);
  EXPECT_EQ(broken, "P23");
}

TEST_F(OracleOfReplicas, AllowsWhatALimitHasPaidBackAndNoMore) {
  for (std::uint8_t n = 1; n <= limit_a_day; ++n) oracle.partial_given(sample(n, n, true), 0);
  oracle.partial_given(sample(10, 10, true), day_s / limit_a_day);
  EXPECT_EQ(broken, "");
  oracle.partial_given(sample(11, 11, true), day_s / limit_a_day);
  EXPECT_EQ(broken, "P24");
}

TEST_F(OracleOfReplicas, ObjectsToWhatAnyReplicaHasRuledOut) {
  EXPECT_FALSE(oracle.objection(sample(1, 1), 1));
  oracle.dismissed("bob");
  EXPECT_EQ(oracle.objection(sample(1, 1), 1).value().property, "P1");
  oracle.revoked("bob");
  EXPECT_EQ(oracle.objection(sample(1, 1), 1).value().property, "P17");
  oracle.epoch_began(2);
  EXPECT_EQ(oracle.objection(sample(1, 1), 1).value().property, "P7");
}

}  // namespace
}  // namespace quorate::sim::replicated
