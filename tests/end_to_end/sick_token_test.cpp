// What happens to devices under load, and what `quorate status` says of the node meanwhile.

#include <gmock/gmock.h>
#include <signal.h>

#include <chrono>
#include <nlohmann/json.hpp>

#include "tests/end_to_end/dev_quorum.h"
#include "tests/support/places.h"

namespace quorate::testing {
namespace {

using std::chrono::steady_clock;
using ::testing::HasSubstr;

// The truth is there within five seconds. A machine that runs other tests gets three times that.
constexpr std::chrono::seconds patience(15);

class SickToken : public DevQuorum {
 protected:
  void SetUp() override {
    DevQuorum::SetUp();
    shell().write("note.txt", "a note\n");
    stop_node("charlie");
    const Ended started =
        run("sed -i 's|module-path=[^\"&]*|module-path=" + places::programs() +
            "/../tests/end_to_end/libquorate_sick_token.so" +
            "|' d/nodes/charlie/node.toml && QUORATE_TEST_TOKEN=\"$PWD/plight\" setsid quorate-node"
            " run d/nodes/charlie >charlie.log 2>&1 &");
    ASSERT_EQ(started.exit, 0) << shown(started);
    ASSERT_TRUE(is("ready")) << shown(run("cat charlie.log"));
    shell().write("load", "");
    run("flock load sh -c 'while test -e load; do quorate sign --root files --force --timeout 2 "
        "--nodes alpha,charlie note.txt; done' >load.log 2>&1 &");
  }
  void TearDown() override {
    std::filesystem::remove(shell().folder() / "plight");
    run("exec 9<load && rm load && flock 9");  // until the last has ended
  }

  // What status says of charlie's keys, once that begins like this; false after a minute.
  ::testing::AssertionResult is(const std::string& beginning) {
    const auto until = steady_clock::now() + std::chrono::minutes(1);
    do {
      const auto status = nlohmann::json::parse(run("quorate status --json --timeout 5").out);
      for (const auto& node : status["nodes"]) {
        if (node["name"] == "charlie") state_ = node["custody_state"];
      }
      usable_ = status["roots"][0]["usable"];
      if (state_.starts_with(beginning)) return ::testing::AssertionSuccess();
    } while (steady_clock::now() < until);
    return ::testing::AssertionFailure() << state_ << "\n" << run("cat charlie.log").out;
  }

  void expect_truth(const std::string& plight, const std::string& beginning) {
    ASSERT_TRUE(is("ready"));
    EXPECT_EQ(usable_, 3);
    shell().write("plight.new", plight);
    std::filesystem::rename(shell().folder() / "plight.new", shell().folder() / "plight");
    const auto began = steady_clock::now();
    EXPECT_TRUE(is(beginning));
    const std::chrono::duration<double> took = steady_clock::now() - began;
    EXPECT_LT(took, patience) << state_;
    RecordProperty(plight + "_ms", static_cast<int>(took.count() * 1000));
    EXPECT_EQ(usable_, 2);
  }
  void mend() {
    std::filesystem::remove(shell().folder() / "plight");
    kill(process_of("charlie"), SIGHUP);
  }

  std::string state_;
  int usable_ = 0;
};

TEST_F(SickToken, IsNeverShownAsReady) {
  expect_truth("pulled", "absent: ");
  mend();
  expect_truth("full", "suspect: ");
  EXPECT_THAT(state_, HasSubstr("CKR_DEVICE_MEMORY (is its store, or its audit log, full?)"));
  EXPECT_THAT(run("cat charlie.log").out, HasSubstr("CKR_DEVICE_MEMORY"));
  mend();
  expect_truth("slow", "suspect: ");
  mend();
  expect_truth("locked", "pin-locked: ");
  EXPECT_THAT(run("cat charlie.log").out, HasSubstr("custody: pin-locked"));
}

}  // namespace
}  // namespace quorate::testing
