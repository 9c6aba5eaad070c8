#include "node/server/notifier.h"

#include <gmock/gmock.h>

namespace quorate::server {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::StartsWith;

NotifyOutcome outcome_of(std::vector<std::string> words, const Notification& event = {},
                         std::chrono::milliseconds time_limit = std::chrono::minutes(1)) {
  const std::atomic<bool> is_stopping = false;
  return run_program({std::move(words), "/", variables_of(event), json_of(event), time_limit},
                     is_stopping);
}

TEST(OnWaiting, NoShellReadsArgumentsOrTexts) {
  const std::string typed = "$(echo a) `echo b`; echo 'c' \"d\" *";
  EXPECT_EQ(outcome_of({"/bin/echo", typed}).output, typed);
  EXPECT_EQ(outcome_of({"printenv", "QUORATE_WHAT"}, {.what = typed}).output, typed);
}

TEST(OnWaiting, TheProgramReadsTheEventAsJson) {
  EXPECT_THAT(outcome_of({"cat"}, {.requester = "bob"}).output, HasSubstr(R"("requester":"bob")"));
}

TEST(OnWaiting, TheProgramHasNoneOfTheNodesEnvironment) {
  EXPECT_EQ(outcome_of({"printenv", "HOME"}).failure, "ended with status 1");
}

TEST(OnWaiting, TextsHaveNoControlCharactersAndAnEnd) {
  EXPECT_THAT(variables_of({.what = "a\x1b[2J"}), Contains("QUORATE_WHAT=a\\x1b[2J"));
  for (const std::string& variable : variables_of({.requester = std::string("b\nBcc: e\r\0", 10)}))
    EXPECT_EQ(variable.find_first_of(std::string("\n\r\0", 3)), std::string::npos);
  EXPECT_THAT(variables_of({.what = std::string(5000, 'x')}),
              Contains("QUORATE_WHAT=" + std::string(max_text_length, 'x') + "..."));
}

TEST(OnWaiting, AProgramThatIsMissingOrHangsHasFailed) {
  EXPECT_THAT(outcome_of({"/dev/null/missing"}).failure, StartsWith("did not start"));
  EXPECT_EQ(outcome_of({"sleep", "600"}, {}, std::chrono::milliseconds(1)).failure,
            "took too long, and was killed");
}

class Reports {
 public:
  Notifier::Report take() {
    return [this](const Notification& event, const NotifyOutcome& outcome) {
      const std::lock_guard lock(mutex_);
      lines_.push_back(event.id + ": " + outcome.failure);
      changed_.notify_all();
    };
  }
  std::vector<std::string> await(std::size_t count) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return lines_.size() >= count; });
    return lines_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<std::string> lines_;
};

TEST(Notifier, RemembersAFailureUntilARunSucceeds) {
  Reports reports;
  Notifier notifier("/", {}, reports.take());
  notifier.send({.id = "ignored"});
  notifier.use({"sh", "-c", "test \"$QUORATE_ID\" = good"});
  notifier.send({.id = "bad"});
  EXPECT_EQ(reports.await(1).at(0), "bad: ended with status 1");
  EXPECT_EQ(notifier.failure(), "ended with status 1");
  notifier.send({.id = "good"});
  EXPECT_EQ(reports.await(2).at(1), "good: ");
  EXPECT_EQ(notifier.failure(), "");
}

TEST(Notifier, NeitherSendingNorStoppingWaitsForAProgramThatHangs) {
  Reports reports;
  Notifier notifier("/", {.queue = 1, .time_limit = std::chrono::hours(1)}, reports.take());
  notifier.use({"sleep", "3600"});
  for (int i = 0; i < 3; ++i) notifier.send({.id = "one"});
  EXPECT_EQ(reports.await(1).at(0), "one: was not run, because too many notifications wait");
}

}  // namespace
}  // namespace quorate::server
