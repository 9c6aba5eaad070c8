// kill -9 in the middle of a burst: what a client received was written down before, everywhere.

#include <gmock/gmock.h>

#include <algorithm>
#include <cstdlib>
#include <future>
#include <nlohmann/json.hpp>
#include <random>

#include "client/audit/ledger_check.h"
#include "client/audit/pull.h"
#include "client/rpc/answer.h"
#include "proto/ledger/checkpoint.h"
#include "tests/end_to_end/burst.h"
#include "tests/end_to_end/dev_quorum.h"
#include "tests/end_to_end/port.h"
#include "tests/support/places.h"
#include "tests/support/policy_text.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::testing {
namespace {

using statement::Kind;
using statement::Statement;
using ::testing::HasSubstr;

// Of the one whom a limit holds back.
constexpr std::size_t limit = 20;

// A sanitizer makes the nodes several times slower; what is to be seen is the same. g++ says by a
// macro that there is one, and clang by a feature.
#if defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define QUORATE_SANITIZED
#endif
#elif defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define QUORATE_SANITIZED
#endif
#ifdef QUORATE_SANITIZED
constexpr std::size_t usual_size = 2'000;
#else
constexpr std::size_t usual_size = 10'000;
#endif

std::size_t burst_size() {
  const char* wanted = std::getenv("QUORATE_BURST");  // NOLINT(concurrency-mt-unsafe): one thread
  return wanted == nullptr ? usual_size : std::stoul(wanted);
}

struct Ledger {
  audit::LedgerCheck check;
  std::set<std::pair<encoding::Hash, encoding::Hash>> approved;  // request ids and documents
};

class KilledInABurst : public DevQuorum {
 protected:
  static void SetUpTestSuite() { begin("--custody file"); }

  void SetUp() override {
    DevQuorum::SetUp();
    SeededEntropy entropy(std::random_device{}());
    std::vector<std::string> names;
    std::string people;
    for (int i = 0; i < 4; ++i) {  // no person gets all of this within a minute
      many_.push_back({ed25519::SigningKey::draw(entropy)});
      names.push_back("builder-" + std::to_string(i));
      people += person(names.back(), {many_.back().line("builder")});
    }
    eve_.push_back({ed25519::SigningKey::draw(entropy)});
    set_policy({"alpha", "bravo", "charlie"},
               "version = 1\n" + people + person("eve", {eve_.front().line("eve")}) +
                   group("builders", names) + group("limited", {"eve"}) +
                   profile("builds", "files", "file", "builders") + requests_live_a_day +
                   "[profile.file]\nnamespaces = [\"file\"]\n" +
                   profile("few", "files", "file", "limited") + requests_live_a_day +
                   "[profile.file]\nnamespaces = [\"file\"]\n[profile.limits]\nper_requester = \"" +
                   std::to_string(limit) + "/24h\"\n");
  }

  static Params params(const ceremony::EpochRecord& root, const Person& who, std::size_t number) {
    statement::File file{"file", {}, number, "build-" + std::to_string(number)};
    const Statement asked = statement_for(root, Kind::file, std::move(file));
    return {asked, request_of(asked, {requested_by(who, statement::encode(asked))})};
  }

  // Eve's twenty come early, and bravo is asked for each of them.
  std::vector<Params> all_params(const ceremony::EpochRecord& root) const {
    const std::size_t many = burst_size();
    std::vector<Params> all;
    for (std::size_t i = 0; i < many; ++i) {
      const bool is_eves = i % 8 == 0 && i / 8 < limit;
      all.push_back(params(root, is_eves ? eve_.front() : many_[i % many_.size()], i));
      if (is_eves) all.back().nodes = {"alpha", "bravo"};
    }
    return all;
  }

  // The whole of it, as an auditor gets it from the node itself.
  static Ledger pull(RawClient& hand, const std::string& name) {
    const home::RosterNode& place = hand.node(name);
    const audit::Node node{name, ledger::origin_of(hand.roster().quorum, name), place.identity,
                           place.cosigner};
    const auto approved = std::make_shared<std::set<std::pair<encoding::Hash, encoding::Hash>>>();
    const auto tell = [approved](const encoding::Hash& request_id, const audit::Approved* each) {
      if (each != nullptr) approved->emplace(request_id, each->document);
    };
    Ledger ledger{audit::LedgerCheck(node, tell), {}};
    audit::Pull pull(node, {});
    while (const auto call = pull.next()) {
      const auto page = rpc::decode_history(hand.call(name, rpc::history_call(*call)));
      if (!page) throw std::runtime_error(name + ": " + page.error().message);
      const auto grown = pull.take(*call, *page);
      if (!grown) throw std::runtime_error(name + ": " + grown.error().message);
      for (const ByteView leaf : grown->leaves) ledger.check.take(leaf);
    }
    EXPECT_FALSE(pull.finding().has_value()) << pull.finding()->what;
    ledger.check.finish(pull.position().note);
    ledger.approved = *approved;
    return ledger;
  }

  std::vector<Person> many_;
  std::vector<Person> eve_;
};

TEST_F(KilledInABurst, EveryArtifactIsInTheLedgersOfItsSignersTheTreesVerifyAndNoLimitIsForgotten) {
  const std::filesystem::path home = shell().folder() / "d/client";
  RawClient hand(home);
  const ceremony::EpochRecord root = hand.root("files");
  const std::vector<Params> all = all_params(root);

  Burst burst(home, root);
  std::future<Ended> restarted;
  const Burst::Outcome outcome = burst.run(all, [&](std::size_t received) {
    if (received != all.size() / 2) return;
    kill_node("bravo");
    restarted = std::async(std::launch::async, [&burst] {
      Ended up = run("quorate dev up --dir d");
      burst.node_is_back("bravo");
      return up;
    });
  });
  const Ended up = restarted.get();
  ASSERT_EQ(up.exit, 0) << shown(up);
  ASSERT_EQ(outcome.artifacts.size(), all.size());
  EXPECT_TRUE(outcome.refusals.empty());

  std::map<std::string, Ledger> ledgers;
  for (const home::RosterNode& node : hand.roster().nodes) {
    const auto [ledger, is_new] = ledgers.emplace(node.name, pull(hand, node.name));
    for (const audit::Finding& finding : ledger->second.check.findings()) {
      ADD_FAILURE() << finding.what;
    }
  }
  EXPECT_EQ(ledgers.at("bravo").check.counts().crashes, 1u);
  EXPECT_EQ(ledgers.at("alpha").check.counts().crashes, 0u);

  std::size_t missing = 0;
  std::size_t made_with_bravo = 0;
  for (const Artifact& artifact : outcome.artifacts) {
    EXPECT_EQ(artifact.signers.size(), root.members.threshold);
    made_with_bravo += artifact.signers.contains("bravo") ? 1 : 0;
    for (const std::string& signer : artifact.signers) {
      const auto& approved = ledgers.at(signer).approved;
      missing += approved.contains({artifact.request_id, artifact.document}) ? 0 : 1;
    }
  }
  EXPECT_EQ(missing, 0u);
  EXPECT_GT(made_with_bravo, all.size() / 4) << "the node that was killed had little to lose";

  // Sent again, each of eve's counts once, as before; one more is too many.
  std::vector<Params> eves;
  std::ranges::copy_if(all, std::back_inserter(eves),
                       [](const Params& sent) { return !sent.nodes.empty(); });
  burst.wait_for_all_nodes();
  const Burst::Outcome again = burst.run(eves);
  EXPECT_TRUE(again.refusals.empty());
  ASSERT_EQ(again.artifacts.size(), limit);
  for (const Artifact& artifact : again.artifacts) {
    EXPECT_EQ(artifact.signers, (std::set<std::string>{"alpha", "bravo"}));
  }
  Params one_more = params(root, eve_.front(), all.size());
  one_more.nodes = {"alpha", "bravo"};
  EXPECT_EQ(burst.run({one_more}).refusals, (std::multiset<std::string>{"rate_limited"}));

  ASSERT_EQ(run("quorate dev down --dir d").exit, 0);
  for (const auto& [name, ledger] : ledgers) {
    const Ended verified = run("quorate-node ledger verify d/nodes/" + name);
    EXPECT_EQ(verified.exit, 0) << shown(verified);
  }
}

class OnAFailingDisk : public KilledInABurst {
 protected:
  // Starts charlie anew on such a disk, with a status page.
  void SetUp() override {
    KilledInABurst::SetUp();
    stop_node("charlie");
    web_ = "http://127.0.0.1:" + free_port();
    const Ended started = run(
        "printf '\\n[web]\\nlisten = \"%s\"\\n' " + web_.substr(7) +
        " >>d/nodes/charlie/node.toml && setsid sh -c 'QUORATE_TEST_SYNCS_FAIL=" + fails_.string() +
        " LD_PRELOAD=" + places::programs() + "/../tests/end_to_end/libquorate_failing_syncs.so" +
        " exec quorate-node run d/nodes/charlie' >charlie.log 2>&1 &");
    ASSERT_EQ(started.exit, 0) << shown(started);
    const Ended answers = until(0, "test $(quorate status | grep -c answers) = 3");
    ASSERT_EQ(answers.exit, 0) << shown(run("cat charlie.log; quorate status"));
  }

  std::vector<Params> some(const ceremony::EpochRecord& root, std::size_t count) {
    std::vector<Params> all;
    for (std::size_t i = 0; i < count; ++i) {
      all.push_back(params(root, many_[i % many_.size()], ++wished_));
      all.back().nodes = {"bravo", "charlie"};
    }
    return all;
  }
  static nlohmann::json charlie() {
    const auto status = nlohmann::json::parse(run("quorate status --json").out);
    for (const auto& node : status["nodes"]) {
      if (node["name"] == "charlie") return node;
    }
    return {};
  }

  const std::filesystem::path fails_ = shell().folder() / "syncs-fail";
  std::string web_;
  std::size_t wished_ = 0;
};

TEST_F(OnAFailingDisk, NothingIsSignedAfterASyncThatFailedUntilAllWasCopied) {
  const std::filesystem::path home = shell().folder() / "d/client";
  RawClient hand(home);
  const ceremony::EpochRecord root = hand.root("files");
  Burst burst(home, root);
  burst.wait_for_all_nodes();
  shell().write(fails_, "");

  // SQLite empties the log after so many pages, and only then the disk is asked.
  std::vector<Artifact> made;
  const auto sign = [&](std::size_t count) {
    const Burst::Outcome outcome = burst.run(some(root, count));
    made.insert(made.end(), outcome.artifacts.begin(), outcome.artifacts.end());
    return outcome;
  };
  while (!std::filesystem::exists(fails_.string() + ".hits")) {
    ASSERT_LT(wished_, 20'000u) << "the log was never emptied";
    sign(200);
  }
  const Burst::Outcome refused = sign(20);
  EXPECT_TRUE(refused.artifacts.empty());
  EXPECT_EQ(refused.refusals.count("ledger_unavailable"), 20u);
  EXPECT_EQ(charlie()["reachable"], false);
  EXPECT_THAT(charlie()["trouble"], HasSubstr("a write to the disk failed"));
  EXPECT_THAT(run("cat charlie.log").out, HasSubstr("error a write to the disk failed"));
  EXPECT_THAT(run("curl -s " + web_ + "/metrics").out, HasSubstr("\nquorate_disk_failed 1\n"));

  std::filesystem::remove(fails_);
  EXPECT_EQ(sign(20).artifacts.size(), 20u);
  EXPECT_EQ(charlie()["trouble"], "");
  EXPECT_THAT(run("cat charlie.log").out, HasSubstr("and is now in"));
  EXPECT_TRUE(std::filesystem::exists(node("charlie") / "node.db.moved-2"));

  kill_node("charlie");
  const Ended up = run("quorate dev up --dir d");
  ASSERT_EQ(up.exit, 0) << shown(up);
  RawClient again(home);
  const Ledger ledger = pull(again, "charlie");
  EXPECT_TRUE(ledger.check.findings().empty());
  for (const Artifact& artifact : made) {
    if (!artifact.signers.contains("charlie")) continue;
    ASSERT_TRUE(ledger.approved.contains({artifact.request_id, artifact.document}));
  }
}

}  // namespace
}  // namespace quorate::testing
