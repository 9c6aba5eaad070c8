// quorate-sim as people and scripts use it: the program itself, by its command line.

#include <gmock/gmock.h>
#include <sys/wait.h>

#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include <nlohmann/json.hpp>

#include "tests/support/places.h"
#include "tests/support/temporary_folder.h"

namespace {

using quorate::testing::TemporaryFolder;
using testing::AllOf;
using testing::AnyOf;
using testing::HasSubstr;
using testing::Not;

struct Ended {
  int exit = -1;
  std::string out;  // and errors
};

Ended shell(const std::string& commands) {
  Ended ended;
  FILE* pipe = ::popen(("{ " + commands + "; } 2>&1").c_str(), "r");
  if (pipe == nullptr) return ended;
  std::array<char, 4096> part{};
  while (const std::size_t size = std::fread(part.data(), 1, part.size(), pipe)) {
    ended.out.append(part.data(), size);
  }
  const int status = ::pclose(pipe);
  if (WIFEXITED(status)) ended.exit = WEXITSTATUS(status);
  return ended;
}

Ended sim(const std::string& words) {
  Ended ended = shell("'" + quorate::places::programs() + "/quorate-sim' " + words);
  // ASan warns of fibers in each process, and has no option against that.
  for (std::size_t at = 0;
       (at = ended.out.find("==WARNING: ASan doesn't fully support")) != std::string::npos;) {
    const std::size_t begin = ended.out.rfind("==", at - 1);
    ended.out.erase(begin, ended.out.find('\n', at) + 1 - begin);
  }
  return ended;
}

// Files as a shell reads them: their folders may have any name.
std::string shell_argument(const std::filesystem::path& file) { return "'" + file.string() + "'"; }
std::string scenario(const std::string& name) {
  return shell_argument(quorate::places::tree() + "/docs/scenarios/" + name + ".toml");
}

TEST(QuorateSim, HelpsWithEveryCommand) {
  const Ended help = sim("--help");
  EXPECT_EQ(help.exit, 0);
  for (const char* command : {"run", "swarm", "sweep", "mutants", "shrink", "replay", "hashes",
                              "list", "availability", "scenario"}) {
    EXPECT_THAT(help.out, HasSubstr(command));
    EXPECT_EQ(sim(std::string(command) + " --help").exit, 0) << command;
  }
}

TEST(QuorateSim, PlaysEpochsWhereTheSeedOrAFlagSaysSo) {
  const auto has_epochs = [&](const std::string& words) {
    return sim("swarm --seeds 1 --jobs 1 --requests 0 --only " + words)
               .out.find("ceremonies finished") != std::string::npos;
  };
  EXPECT_TRUE(has_epochs("--first 5"));
  EXPECT_FALSE(has_epochs("--first 5 --no-epochs"));
  EXPECT_TRUE(has_epochs("--first 2 --epochs"));
}

TEST(QuorateSim, SaysWhatWasWrongWithTheWords) {
  EXPECT_EQ(sim("").exit, 2);
  EXPECT_EQ(sim("frobnicate").exit, 2);
  const Ended sweep = sim("sweep nothing");
  EXPECT_EQ(sweep.exit, 2);
  EXPECT_THAT(sweep.out, AllOf(HasSubstr("signing"), HasSubstr("--help")));
  const Ended bug = sim("run --plant B99");
  EXPECT_EQ(bug.exit, 2);
  EXPECT_THAT(bug.out, HasSubstr("list bugs"));
  const Ended choice = sim("availability " + scenario("hsm") + " --compare three");
  EXPECT_EQ(choice.exit, 2);
  EXPECT_THAT(choice.out, HasSubstr("3of5"));
}

TEST(QuorateSim, TellsOneSeedTheSameWayTwice) {
  const Ended once = sim("run --seed 7 --trace short");
  EXPECT_EQ(once.exit, 0) << once.out;
  EXPECT_THAT(once.out, AllOf(HasSubstr("all faults end"), HasSubstr("all promises hold")));
  EXPECT_EQ(sim("run --seed 7 --trace short").out, once.out);
  EXPECT_EQ(sim("run --seed 7 --twice").exit, 0);
}

TEST(QuorateSim, ReportsWhatASwarmHasSeenWhenItIsStoppedByHand) {
  const TemporaryFolder folder;
  const std::string failures = shell_argument(folder / "failures");
  const Ended ended =
      sim("swarm --minutes 60 --jobs 2 --save " + failures + " & until [ -d " + failures +
          " ] || ! kill -0 $!; do sleep 0.01; done; kill -TERM $!; wait $!");
  EXPECT_EQ(ended.exit, 130) << ended.out;
  EXPECT_THAT(ended.out, AllOf(HasSubstr("all promises hold"), HasSubstr("stopped by hand")));
  EXPECT_EQ(sim("swarm --seeds 1 --save /dev/null/failures").exit, 2);
  EXPECT_EQ(sim("swarm --seeds 1 --save /dev/null").exit, 2);
}

TEST(QuorateSim, FollowsOneRequestAndNoOther) {
  const Ended told = sim("run --seed 7 --trace short --follow '#1'");
  EXPECT_EQ(told.exit, 0);
  const std::string trace = told.out.substr(0, told.out.find("seed 7:"));
  EXPECT_THAT(trace, AllOf(HasSubstr("#1 is to be signed"), HasSubstr("node")));
  std::istringstream lines(trace);
  for (std::string line; std::getline(lines, line);) {
    EXPECT_THAT(line, AnyOf(HasSubstr("#1 "), HasSubstr("lines as before")));
  }
}

TEST(QuorateSim, NamesTheFirstEventThatDiffersBetweenTwoTraces) {
  const TemporaryFolder folder;
  const auto trace_of = [&](const std::string& words, const std::string& name) {
    return sim("run --trace json " + words + " >" + shell_argument(folder / name)).exit;
  };
  ASSERT_EQ(trace_of("--seed 7 --requests 10", "a"), 0);
  ASSERT_EQ(trace_of("--seed 7 --requests 10", "b"), 0);
  ASSERT_EQ(trace_of("--seed 7 --requests 11", "c"), 0);
  const auto compare = [&](const std::string& a, const std::string& b) {
    return sim("replay --diff " + shell_argument(folder / a) + " " + shell_argument(folder / b));
  };
  EXPECT_EQ(compare("a", "b").exit, 0);
  const Ended other = compare("a", "c");
  EXPECT_EQ(other.exit, 1);
  EXPECT_THAT(other.out, AllOf(HasSubstr("is the first that differs"), HasSubstr("both "),
                               HasSubstr("\nA "), HasSubstr("\nB ")));
  EXPECT_EQ(sim("replay --diff " + scenario("hsm") + " " + shell_argument(folder / "a")).exit, 2);
}

// Which promise, who knew what of the request, and what had gone wrong before.
TEST(QuorateSim, TellsWhatHappenedWhereAPromiseIsBroken) {
  Ended broken;
  for (int seed = 1; seed <= 10 && broken.exit != 1; ++seed) {
    broken = sim("run --only --plant late_commit --seed " + std::to_string(seed));
  }
  ASSERT_EQ(broken.exit, 1);
  EXPECT_THAT(broken.out, AllOf(HasSubstr("BROKEN P3"), HasSubstr("P3: recorded first"),
                                HasSubstr("what is known of #"), HasSubstr("\n=>")));
}

// Who changes what nodes or clients do changes these on purpose; the program says how.
TEST(QuorateSim, DoesWhatItDidBefore) {
  const Ended compared = sim("hashes --golden " + shell_argument(quorate::places::tree() +
                                                                 "/tests/sim/regressions/traces"));
  EXPECT_EQ(compared.exit, 0) << compared.out;
}

TEST(QuorateSim, HashesOneByOneAndAllTogether) {
  const Ended three = sim("hashes --first 1 --seeds 3");
  const Ended two = sim("hashes --first 2 --seeds 2");
  EXPECT_EQ(three.exit, 0);
  EXPECT_THAT(three.out, AllOf(HasSubstr("1 "), HasSubstr("all ")));
  const std::string second = two.out.substr(0, two.out.find('\n'));
  EXPECT_THAT(three.out, HasSubstr(second));
  EXPECT_THAT(three.out, Not(HasSubstr(two.out.substr(two.out.find("all ")))));
}

TEST(QuorateSim, SweepsAndCounts) {
  const Ended table = sim("sweep signing --cut torn,drop --most 3 --json");
  ASSERT_EQ(table.exit, 0) << table.out;
  const auto rows = nlohmann::json::parse(table.out);
  ASSERT_EQ(rows.size(), 2u);
  EXPECT_EQ(rows[0]["cut"], "torn");
  EXPECT_EQ(rows[0]["lost"], 0);
  EXPECT_EQ(rows[0]["tried"], 3);
  EXPECT_GT(rows[0]["points"], 100);
}

TEST(QuorateSim, SaysWhichActivitiesMetAndWhichDidNot) {
  const std::string words = "swarm --seeds 4 --only --acme --people --no-epochs";
  EXPECT_THAT(sim(words).out, AllOf(HasSubstr("never met: revoking + ACME order"),
                                    ::testing::Not(HasSubstr("never met: signing + ACME order"))));
  const auto overlaps = nlohmann::json::parse(sim(words + " --json").out).at("overlaps");
  EXPECT_EQ(overlaps.at("revoking + ACME order"), 0);
  EXPECT_GT(overlaps.at("signing + ACME order"), 0);
}

TEST(QuorateSim, ListsWhatThereIs) {
  EXPECT_THAT(sim("list faults").out, HasSubstr("power-cut"));
  EXPECT_THAT(sim("list strategies").out, AllOf(HasSubstr("rogue-key"), HasSubstr("ros")));
  EXPECT_THAT(sim("list properties").out, AllOf(HasSubstr("P1a"), HasSubstr("P14")));
  EXPECT_THAT(sim("list probes").out, HasSubstr("coordinator"));
  EXPECT_THAT(sim("list bugs").out, AllOf(HasSubstr("nonce_kept_after_use"), HasSubstr("P4")));
  EXPECT_EQ(sim("list everything").exit, 2);
}

// What the page of scenarios promises to scripts.
TEST(QuorateSim, AnswersTheOperatorsQuestionAsJson) {
  const TemporaryFolder folder;
  const std::filesystem::path page = folder / "report.html";
  const Ended answer = sim("availability " + scenario("one-site-too-few") +
                           " --years 1 --seeds 2 --json --report " + shell_argument(page));
  ASSERT_EQ(answer.exit, 0) << answer.out;
  const auto report = nlohmann::json::parse(
      answer.out.substr(answer.out.find('{'), answer.out.rfind('}') + 1 - answer.out.find('{')));
  const auto& first = report["choices"][0];
  EXPECT_EQ(first["t"], 2);
  EXPECT_EQ(first["n"], 3);
  for (const char* key :
       {"availability", "analytic", "minutes_down_per_year", "outages_per_year"}) {
    EXPECT_TRUE(first[key].is_number()) << key;
  }
  EXPECT_EQ(first["ci95"].size(), 2u);
  for (const char* key : {"p50", "p95", "p99", "p999"}) {
    EXPECT_GT(first["latency_ms"][key], 0) << key;
  }
  EXPECT_TRUE(report["cuts"].is_array());
  EXPECT_GT(std::filesystem::file_size(page), 10'000u);
}

TEST(QuorateSim, NamesTheLineOfAScenarioThatIsWrong) {
  const TemporaryFolder folder;
  const std::filesystem::path broken = folder.write(
      "case.toml", "root = { threshold = 2 }\n[[node]]\nname = \"a\"\nmtbv = \"30d\"\n");
  const Ended answer = sim("availability " + shell_argument(broken));
  EXPECT_EQ(answer.exit, 2);
  EXPECT_THAT(answer.out, AllOf(HasSubstr(":4"), HasSubstr("mtbv")));
  EXPECT_EQ(sim("availability /nowhere.toml").exit, 2);
}

TEST(QuorateSim, TellsAStory) {
  const Ended story = sim("scenario " + scenario("maintenance") + " --days 30");
  EXPECT_EQ(story.exit, 0);
  EXPECT_THAT(story.out, AllOf(HasSubstr("day"), HasSubstr("maintenance")));
}

}  // namespace
