#include "node/server/health_watch.h"

#include <gtest/gtest.h>

#include "tests/node/server/running_server.h"

namespace quorate::server {
namespace {

class StandInTest : public ::testing::Test {
 protected:
  // It has said once how it is, with a token that was well.
  StandInTest() {
    wire::v1::Answer before;
    before.mutable_description()->set_name("alpha");
    before.mutable_description()->set_custody_state("ready");
    before.mutable_description()->set_checkpoint("of a ledger that may have grown");
    fallback_.remember(before);
  }
  void call() {
    wire::v1::Ask describe;
    describe.mutable_describe();
    fallback_.call({key(2).public_key()}, describe,
                   [this](wire::v1::Answer answer) { answers_.push_back(std::move(answer)); });
  }
  bool is_answered() {
    return run_until(io_, [this] { return !answers_.empty(); });
  }

  boost::asio::io_context io_;
  CallRecorder core_;
  FallbackService::Keys keys_{"pkcs11", "ready", true};
  int polls_ = 0;
  FallbackService fallback_{io_, core_, [this] {
                              ++polls_;
                              return keys_;
                            }};
  std::vector<wire::v1::Answer> answers_;
};

TEST_F(StandInTest, TellsOfASickTokenWhileTheCoreWaitsForIt) {
  keys_ = {"pkcs11", "suspect: it has not answered", false};
  call();
  ASSERT_TRUE(is_answered());
  EXPECT_EQ(answers_[0].description().name(), "alpha");
  EXPECT_EQ(answers_[0].description().custody_state(), "suspect: it has not answered");
  EXPECT_EQ(answers_[0].description().checkpoint(), "");
  core_.answer(0, "late");  // and nobody hears it
  io_.restart();
  io_.poll();
  EXPECT_EQ(answers_.size(), 1U);
}

TEST_F(StandInTest, LeavesItToTheCoreAsLongAsTheTokenIsWell) {
  call();
  ASSERT_TRUE(run_until(io_, [this] { return polls_ == 2; }));
  EXPECT_TRUE(answers_.empty());
  core_.answer(0, "alpha, by itself");
  ASSERT_TRUE(is_answered());
  EXPECT_EQ(answers_[0].description().name(), "alpha, by itself");
}

}  // namespace
}  // namespace quorate::server
