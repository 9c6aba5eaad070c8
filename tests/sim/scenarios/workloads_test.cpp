// The workloads, alone and together: the promises hold while real work is done, and the oracles see
// where a planted bug breaks one.

#include "sim/cli/run/workloads.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "sim/cli/run/mutants.h"
#include "sim/cli/run/shrink.h"
#include "sim/cli/run/simulation.h"
#include "sim/cli/run/sweep.h"

namespace quorate::sim {
namespace {

// Without the plain requests and the changes of their root, which other tests have.
Overrides only(std::set<std::string> workloads) {
  Overrides overrides;
  overrides.workloads = std::move(workloads);
  overrides.requests = 0;
  overrides.epochs = false;
  return overrides;
}

Overrides everything() {
  Overrides overrides;
  for (const WorkloadKind& kind : workload_kinds()) overrides.with_workloads.insert(kind.name);
  overrides.epochs = true;
  return overrides;
}

RunResult holding_run(Seed seed, const Overrides& overrides) {
  RunResult result = simulate(draw_plan(seed, overrides), {});
  for (const Violation& one : result.violations)
    ADD_FAILURE() << "seed " << seed << ", " << one.property << ": " << one.what;
  return result;
}

struct Counted {
  const char* workload;
  std::set<std::string> counted;
};

class Alone : public ::testing::TestWithParam<Counted> {};

TEST_P(Alone, ItDoesAllItsWorkAndBreaksNoPromise) {
  std::set<std::string> missing = GetParam().counted;
  for (Seed seed = 1; seed <= 8 || (!missing.empty() && seed <= 100); ++seed) {
    for (const auto& [what, count] : holding_run(seed, only({GetParam().workload})).counts) {
      if (count > 0) missing.erase(what);
    }
  }
  EXPECT_EQ(missing, std::set<std::string>());
}

TEST_P(Alone, ItIsInAFileThatNamesItAndInNoOther) {
  const std::string head = "seed = \"4\"\nrelease = \"0.1.0\"\nproperty = \"P5\"\n";
  const std::string workload = GetParam().workload;
  const Case named =
      read_case(head + "[overrides]\n" + workload + " = true\n", "case.toml").value();
  EXPECT_EQ(draw_plan(named.seed, named.overrides).workloads, std::set{workload});
  EXPECT_EQ(read_case(write_case(named), "case.toml").value().overrides, named.overrides);
  ASSERT_TRUE(draw_plan(4).is_mixed());
  EXPECT_FALSE(draw_plan(4, read_case(head, "case.toml").value().overrides).is_mixed());
}

INSTANTIATE_TEST_SUITE_P(
    Workloads, Alone,
    ::testing::Values(
        Counted{"revocation",
                {"KRLs", "keys found in KRLs", "trust bundles", "issuing CAs", "container images",
                 "ceremonies that compete", "successors of a revocation root",
                 "thresholds that are a minority"}},
        Counted{"acme",
                {"certificates by ACME", "revocations by ACME", "attacks refused", "traps refused",
                 "the thief's own orders", "power cuts of front end"}},
        Counted{"people",
                {"SSH certificates", "SSH certificates refused", "logins", "logins refused",
                 "files", "files refused", "approvals", "declines", "operators' decisions", "moves",
                 "replacements", "rosters that grew", "inboxes checked", "forged cards",
                 "forged letters"}},
        Counted{"operators",
                {"changes in force", "changes withheld", "shared people served", "removals checked",
                 "reshares of followers", "claims", "attacks of operators", "set-ups stopped",
                 "set-ups finished", "operators dismissed"}},
        Counted{"years",
                {"segments", "statements erased", "downgrades", "starts refused for the clock",
                 "starts with --accept-clock", "serials refused", "faults in the archive",
                 "faults while the log is emptied"}},
        Counted{
            "replicas",
            {"kills within a turn", "locks taken away", "connections lost", "cancelled waits",
             "server outages", "failovers to the standby", "dumps restored",
             "returns to the former primary", "replicas added", "replicas struck off",
             "reloads of replicas", "wrong clocks", "lists at replicas", "refreshes of replicas",
             "faults in others' turns", "a replica refuses: rolled_back",
             "a replica refuses: ledger_unavailable", "a replica refuses: serial_taken"}}),
    [](const auto& one) { return one.param.workload; });

TEST(Together, TheyAreTheSameTwiceAndOthersForAnotherSeed) {
  const auto hash = holding_run(1, everything()).hash;
  EXPECT_EQ(holding_run(1, everything()).hash, hash);
  EXPECT_NE(holding_run(2, everything()).hash, hash);
}

TEST(Together, TheyMeet) {
  const auto bit = [](Activity one, Activity other) {
    return static_cast<std::size_t>(one) * activity_count + static_cast<std::size_t>(other);
  };
  Overlaps wanted;
  wanted.set(bit(Activity::reshare, Activity::acme_order))
      .set(bit(Activity::revoking, Activity::login));
  wanted.set(bit(Activity::approval, Activity::failover));
  for (Seed seed = 1; seed <= 40 && wanted.any(); ++seed)
    wanted &= ~holding_run(seed, everything()).overlaps;
  EXPECT_TRUE(wanted.none());
}

TEST(Together, EachIsDrawnAndAFlagOnlyAddsIt) {
  std::set<std::string> drawn;
  for (Seed seed = 1; seed <= 30; ++seed) {
    std::set<std::string> own = draw_plan(seed).workloads;
    drawn.insert(own.begin(), own.end());
    Overrides flagged;
    flagged.with_workloads = {"acme", "years"};
    own.insert({"acme", "years"});
    EXPECT_EQ(draw_plan(seed, flagged).workloads, own);
  }
  EXPECT_EQ(drawn.size(), workload_kinds().size());
}

TEST(WorkloadSweeps, FinishACommandThatWasInterrupted) {
  for (const char* command : {"revoke", "reshare-handover", "repair-handover"}) {
    const SweepReport report = sweep(command, Cut::torn, 1, 12).value();
    for (const std::string& failure : report.failures) ADD_FAILURE() << command << ": " << failure;
    EXPECT_EQ(report.runs, 3U);
  }
}

TEST(WorkloadSweeps, LoseNothingWhileArchivingAndMigrating) {
  for (const char* what : {"archive", "migration"}) {
    const SweepReport report = sweep(what, Cut::torn, 1, 18).value();
    for (const std::string& failure : report.failures) ADD_FAILURE() << what << ": " << failure;
    EXPECT_EQ(report.runs, 4U);
    EXPECT_GT(report.points, 50U);
  }
}

#if QUORATE_PLANT

class Planted : public ::testing::Test {
 protected:
  void TearDown() override { plant::plant(plant::Bug::none); }

  // The first seed that breaks a promise which the table of mutants names for this bug.
  static std::optional<Seed> caught(plant::Bug bug, const Overrides& overrides) {
    const std::set<std::string>& properties =
        std::ranges::find(mutants(), bug, &Mutant::bug)->properties;
    plant::plant(bug);
    for (Seed seed = 1; seed <= 200; ++seed) {
      for (const Violation& one : simulate(draw_plan(seed, overrides), {}).violations) {
        if (properties.contains(one.property)) return seed;
      }
    }
    return std::nullopt;
  }
};

using Bug = plant::Bug;
using BugIn = std::pair<Bug, std::set<std::string>>;
class WorkloadWithBug : public Planted, public ::testing::WithParamInterface<BugIn> {};

TEST_P(WorkloadWithBug, BreaksThePromiseThatTheTableNames) {
  EXPECT_TRUE(caught(GetParam().first, only(GetParam().second)));
}

INSTANTIATE_TEST_SUITE_P(
    Planted, WorkloadWithBug,
    ::testing::Values(
        BugIn{Bug::proof_by_prefix, {"acme"}}, BugIn{Bug::redirect_unchecked, {"acme"}},
        BugIn{Bug::serials_survive_rollback, {"years"}}, BugIn{Bug::prunes_by_clock, {"years"}},
        BugIn{Bug::horizon_forgotten, {"years"}}, BugIn{Bug::segment_not_synced, {"years"}},
        BugIn{Bug::rows_deleted_first, {"years"}}, BugIn{Bug::reopen_after_failed_sync, {"years"}},
        BugIn{Bug::unproved_connection, {"replicas"}},
        BugIn{Bug::serves_before_proofs, {"replicas"}},
        BugIn{Bug::shows_without_turn, {"replicas"}}, BugIn{Bug::hello_outside_turn, {"replicas"}},
        BugIn{Bug::bucket_cached, {"replicas"}}, BugIn{Bug::any_operator_agrees, {"operators"}},
        BugIn{Bug::first_rival_wins, {"operators"}},
        BugIn{Bug::changes_not_handed_over, {"operators"}},
        BugIn{Bug::claim_forgotten, {"operators"}},
        BugIn{Bug::bundle_without_operator, {"operators"}},
        BugIn{Bug::proposer_unchecked, {"operators"}},
        BugIn{Bug::founded_by_threshold, {"operators"}},
        BugIn{Bug::revoked_account_orders, {"acme", "revocation"}},
        BugIn{Bug::revoked_approver_counts, {"people", "revocation"}},
        BugIn{Bug::inbox_not_reread, {"people", "replicas"}}),
    [](const auto& one) { return std::string(plant::name(one.param.first)); });

TEST_F(Planted, AHandOverThatForgetsIsSeen) {
  for (const Bug bug : {Bug::lists_not_handed_over, Bug::names_not_handed_over}) {
    plant::plant(bug);
    EXPECT_GT(sweep("reshare-handover", Cut::drop, 1, 1).value().lost, 0U) << plant::name(bug);
  }
}

TEST_F(Planted, AMixedRunShrinksToTheTwoWorkloadsThatMustMeet) {
  const Overrides three = only({"acme", "people", "replicas"});
  const Seed seed = caught(Bug::inbox_not_reread, three).value();
  const Shrunk shrunk =
      shrink({seed, Bug::inbox_not_reread, "P22", three, std::chrono::minutes(10)}, {}).value();
  EXPECT_EQ(shrunk.after.workloads, (std::set<std::string>{"people", "replicas"}));
  EXPECT_LT(shrunk.after.scenes.size(), shrunk.before.scenes.size());
  const Case read = read_case(write_case(shrunk.result), "case.toml").value();
  EXPECT_TRUE(breaks(simulate(draw_plan(read.seed, read.overrides), {}), "P22"));
}

#endif

}  // namespace
}  // namespace quorate::sim
