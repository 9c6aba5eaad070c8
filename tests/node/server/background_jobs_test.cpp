// A core's background jobs, on the threads that the program gives them.

#include "platform/containers/background_jobs.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <memory>
#include <vector>

#include "node/server/rsa_queue.h"
#include "node/server/worker.h"
#include "tests/proto/io/loopback.h"

namespace quorate::server {
namespace {

using containers::BackgroundJobs;

// An ask's epoch names the result that it needs, and 0 needs none. An answer's `wait_s` carries it.
class ErrandsOnThreads : public ::testing::Test {
 protected:
  ~ErrandsOnThreads() override {
    worker_.stop();
    queue_.stop();
  }

  std::future<std::uint32_t> ask_for(std::uint8_t number) {
    wire::v1::Ask asked;
    asked.mutable_commit()->set_epoch(number);
    const auto said = std::make_shared<std::promise<std::uint32_t>>();
    auto answered = said->get_future();
    queue_.call({testing::key(1).public_key()}, asked, [said](const wire::v1::Answer& answer) {
      said->set_value(answer.refused().wait_s());
    });
    return answered;
  }

  // 0 where the ask has gone to wait for a background job.
  std::uint32_t judge(const Worker::IncomingCall& asked, std::size_t index) {
    const auto number = static_cast<std::uint8_t>(asked.call.commit().epoch());
    if (number == 0) return 0;
    ++judged_;
    if (const auto* found = jobs_.find<std::uint32_t>({number})) return *found;
    const auto work = [this, number] {
      may_compute_.wait();
      ++computed_;
      return std::uint32_t{number} * 100;
    };
    queue_.post_job([this, job = jobs_.job_for({number}, work).value()] { worker_.post(job()); },
                    {asked.client}, asked.call, worker_.take_reply(index));
    return 0;
  }

  std::vector<std::optional<wire::v1::Answer>> handle(std::span<const Worker::IncomingCall> calls) {
    std::vector<std::optional<wire::v1::Answer>> answers(calls.size());
    for (std::size_t i = 0; i < calls.size(); ++i)
      answers[i].emplace().mutable_refused()->set_wait_s(judge(calls[i], i));
    return answers;
  }

  std::promise<void> go_;
  const std::shared_future<void> may_compute_ = go_.get_future();
  std::atomic<int> judged_ = 0;
  std::atomic<int> computed_ = 0;
  BackgroundJobs jobs_;
  Worker worker_{[this](std::span<const Worker::IncomingCall> calls) { return handle(calls); }, {}};
  RsaQueue queue_{worker_, {}};
};

TEST_F(ErrandsOnThreads, AsksShareOneComputationAndOthersAreAnsweredMeanwhile) {
  auto first = ask_for(1);
  auto other = ask_for(2);
  auto second = ask_for(1);
  EXPECT_EQ(ask_for(0).get(), 0U);
  go_.set_value();
  EXPECT_EQ(first.get(), 100U);
  EXPECT_EQ(other.get(), 200U);
  EXPECT_EQ(second.get(), 100U);
  EXPECT_EQ(computed_, 2);
  EXPECT_EQ(judged_, 6);  // each found its result when it came again
}

TEST(BackgroundJobs, AnErrandChangesNothingBeforeItIsFinished) {
  BackgroundJobs jobs;
  const auto one = [] { return 1; };
  const containers::Finish finish =
      std::async(std::launch::async, jobs.job_for({0}, one).value()).get();
  EXPECT_EQ(jobs.find<int>({0}), nullptr);
  for (std::uint8_t i = 1; i < BackgroundJobs::max_in_progress; ++i)
    EXPECT_TRUE(jobs.job_for({i}, one));
  EXPECT_FALSE(jobs.job_for({99}, one));

  finish();
  EXPECT_NE(jobs.find<int>({0}), nullptr);
  EXPECT_TRUE(jobs.job_for({99}, one));
}

// For the sanitizers.
TEST(BackgroundJobs, AnErrandMayOutliveItsOwner) {
  auto jobs = std::make_unique<BackgroundJobs>();
  auto running = std::async(std::launch::async, jobs->job_for({0}, [] { return 1; }).value());
  jobs.reset();
  running.get()();
}

}  // namespace
}  // namespace quorate::server
