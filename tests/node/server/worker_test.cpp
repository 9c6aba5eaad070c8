#include "node/server/worker.h"

#include <gtest/gtest.h>

#include <atomic>
#include <condition_variable>
#include <future>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "crypto/base/code.h"
#include "tests/node/server/gate.h"
#include "tests/proto/io/loopback.h"

namespace quorate::server {
namespace {

using testing::Gate;
using testing::key;

class Replies {
 public:
  Service::Reply next() {
    return [this](wire::v1::Answer answer) {
      const std::lock_guard lock(mutex_);
      answers_.push_back(std::move(answer));
      changed_.notify_all();
    };
  }
  std::vector<wire::v1::Answer> await(std::size_t count) {
    std::unique_lock lock(mutex_);
    EXPECT_TRUE(changed_.wait_for(lock, std::chrono::seconds(30),
                                  [&] { return answers_.size() >= count; }));
    return answers_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<wire::v1::Answer> answers_;
};

wire::v1::Ask call(std::uint64_t epoch) {
  wire::v1::Ask out;
  out.mutable_commit()->set_epoch(epoch);
  return out;
}

std::vector<std::optional<wire::v1::Answer>> answer_all(std::size_t count) {
  return std::vector<std::optional<wire::v1::Answer>>(count, wire::v1::Answer());
}

std::optional<wire::v1::Answer> echo(const wire::v1::Ask& one) {
  wire::v1::Answer out;
  out.mutable_commitments()->set_epoch(one.commit().epoch());
  return out;
}

TEST(Worker, AnswersLeaveBeforeWhatComesAfterTheirBatch) {
  Replies replies;
  Gate gate;
  std::vector<std::pair<std::size_t, bool>> served;  // the asks, and whether others waited
  Worker worker(
      [](std::span<const Worker::IncomingCall> calls) { return answer_all(calls.size()); },
      {.batch = 2},
      [&](std::size_t calls) {
        served.emplace_back(calls, worker.has_waiting_calls());
        gate.pass();
      });
  worker.call({key(1).public_key()}, call(0), replies.next());
  gate.await_arrival();
  EXPECT_EQ(replies.await(1).size(), 1U);
  for (std::uint64_t i = 1; i <= 3; ++i)
    worker.call({key(1).public_key()}, call(i), replies.next());
  gate.open();
  replies.await(4);
  worker.stop();
  ASSERT_EQ(served.size(), 3U);
  EXPECT_EQ(served[1].first, 2U);
  EXPECT_TRUE(served[1].second);
  EXPECT_FALSE(served[2].second);
}

TEST(Worker, AsksGetABatchBetweenAnyTwoChoresAndTasksComeBeforeBoth) {
  Replies replies;
  Gate gate;
  std::string order;
  const auto core = [&](std::span<const Worker::IncomingCall> calls) {
    order += "ask ";
    return answer_all(calls.size());
  };
  Worker worker(core, {.batch = 1});
  worker.post([&] { gate.pass(); });
  gate.await_arrival();
  for (std::uint64_t i = 0; i < 3; ++i) worker.call({key(1).public_key()}, call(i), replies.next());
  for (int i = 0; i < 2; ++i) worker.post_chore([&] { order += "chore "; });
  worker.post([&] { order += "task "; });
  gate.open();
  replies.await(3);
  worker.stop();
  EXPECT_EQ(order, "task chore ask chore ask ask ");
}

TEST(Worker, ChoresWaitForNoAskThatNeverComes) {
  std::promise<void> second;
  Worker worker(
      [](std::span<const Worker::IncomingCall> calls) { return answer_all(calls.size()); }, {});
  worker.post_chore([] {});
  worker.post_chore([&] { second.set_value(); });
  EXPECT_EQ(second.get_future().wait_for(std::chrono::seconds(30)), std::future_status::ready);
}

TEST(Worker, HandsOverWithTheClientsKeyAndAnswersEachAskWithItsOwn) {
  Replies replies;
  const auto core = [](std::span<const Worker::IncomingCall> calls) {
    std::vector<std::optional<wire::v1::Answer>> out;
    for (const Worker::IncomingCall& asked : calls) {
      EXPECT_EQ(asked.client, key(2).public_key());
      out.push_back(echo(asked.call));
    }
    return out;
  };
  Worker worker(core, {});
  for (std::uint64_t i = 0; i < 100; ++i)
    worker.call({key(2).public_key()}, call(i), replies.next());
  const auto answers = replies.await(100);
  ASSERT_EQ(answers.size(), 100U);
  for (std::uint64_t i = 0; i < 100; ++i) EXPECT_EQ(answers[i].commitments().epoch(), i);
}

TEST(Worker, HandsOverTogetherWhatCameMeanwhileAndNoMoreThanABatch) {
  Gate gate;
  Replies replies;
  std::vector<std::size_t> batches;
  const auto core = [&](std::span<const Worker::IncomingCall> calls) {
    gate.pass();
    batches.push_back(calls.size());
    return answer_all(calls.size());
  };
  Worker worker(core, {.batch = 4});
  worker.call({key(2).public_key()}, call(0), replies.next());
  gate.await_arrival();
  for (int i = 0; i < 6; ++i) worker.call({key(2).public_key()}, call(0), replies.next());
  gate.open();
  replies.await(7);
  worker.stop();
  EXPECT_EQ(batches, (std::vector<std::size_t>{1, 4, 2}));
}

TEST(Worker, ParksAnAskUntilItIsToldToTryAgain) {
  Replies parked, served;
  bool is_ready = false;  // the worker's thread alone looks
  const auto core = [&](std::span<const Worker::IncomingCall> calls) {
    std::vector<std::optional<wire::v1::Answer>> out;
    for (const Worker::IncomingCall& asked : calls) {
      const bool may_wait = asked.call.commit().epoch() == 7;
      out.push_back(may_wait && !is_ready ? std::nullopt : echo(asked.call));
    }
    return out;
  };
  Worker worker(core, {.queue = 2});
  worker.call({key(2).public_key()}, call(7), parked.next());
  worker.call({key(2).public_key()}, call(8), served.next());
  EXPECT_EQ(served.await(1).at(0).commitments().epoch(), 8U);
  worker.post([&] {
    is_ready = true;
    worker.retry_parked();
  });
  EXPECT_EQ(parked.await(1).at(0).commitments().epoch(), 7U);
}

// Hands over `calls` of one client, all of which the core parks, and returns when it has.
void park(Worker& worker, std::uint8_t client, int calls, Replies& replies) {
  std::promise<void> are_queued;
  // A task runs before asks that wait, and when what was in hand has been parked.
  worker.post([&] { are_queued.get_future().wait(); });
  for (int i = 0; i < calls; ++i) {
    worker.call({key(client).public_key()}, call(0), replies.next());
  }
  are_queued.set_value();
  Replies last;
  worker.call({key(client).public_key()}, call(1), last.next());
  last.await(1);
  const auto are_parked =
      std::make_shared<std::promise<void>>();  // outlives this call for a moment
  worker.post([are_parked] { are_parked->set_value(); });
  are_parked->get_future().wait();
}

// Parks the asks of epoch 0.
std::vector<std::optional<wire::v1::Answer>> park_first_epoch(
    std::span<const Worker::IncomingCall> calls) {
  std::vector<std::optional<wire::v1::Answer>> out;
  for (const Worker::IncomingCall& asked : calls) {
    out.push_back(asked.call.commit().epoch() == 0 ? std::nullopt : echo(asked.call));
  }
  return out;
}

TEST(Worker, RefusesWhatIsParkedWhenItStops) {
  Replies parked;
  Worker worker(park_first_epoch, {});
  park(worker, 2, 3, parked);
  worker.stop();
  for (const auto& answer : parked.await(3)) {
    EXPECT_EQ(answer.refused().code(), number(Code::stopping));
  }
}

TEST(Worker, LetsWhatIsParkedTakeNoPlaceInTheQueue) {
  Replies parked, served;
  Worker worker(park_first_epoch, {.queue = 2, .per_client = 2});
  for (int i = 0; i < 4; ++i) park(worker, 2, 1, parked);
  for (const std::uint8_t client : {std::uint8_t{2}, std::uint8_t{3}}) {
    worker.call({key(client).public_key()}, call(1), served.next());
  }
  for (const auto& answer : served.await(2)) EXPECT_TRUE(answer.has_commitments());
  worker.stop();
  for (const auto& answer : parked.await(4)) {
    EXPECT_EQ(answer.refused().code(), number(Code::stopping));
  }
}

TEST(Worker, ParksOnlySoManyOfOneClientAndOfAll) {
  Replies of_2, of_3, of_4;
  Worker worker(park_first_epoch, {.parked = 5, .parked_per_client = 3, .wait_s = 4});
  park(worker, 2, 4, of_2);
  const auto refused = of_2.await(1).at(0).refused();
  EXPECT_EQ(refused.code(), number(Code::provider_unavailable));
  EXPECT_EQ(refused.wait_s(), 4U);
  EXPECT_EQ(refused.reason(), "too many requests wait for this provider's keys; ask again in 4 s");
  park(worker, 3, 2, of_3);
  park(worker, 4, 1, of_4);
  EXPECT_EQ(of_4.await(1).at(0).refused().code(), number(Code::provider_unavailable));
  worker.stop();
  const auto last_of_2 = of_2.await(4);
  for (std::size_t i = 1; i < 4; ++i) {
    EXPECT_EQ(last_of_2.at(i).refused().code(), number(Code::stopping));
  }
  for (const auto& answer : of_3.await(2)) {
    EXPECT_EQ(answer.refused().code(), number(Code::stopping));
  }
}

TEST(Worker, HandsOverWhatWasParkedBeforeItsClientsOtherAsksInOrderOfArrival) {
  Replies replies;
  std::promise<void> are_parked;
  std::vector<std::uint64_t> epochs;
  bool is_ready = false;
  const auto core = [&](std::span<const Worker::IncomingCall> calls) {
    std::vector<std::optional<wire::v1::Answer>> out;
    for (const Worker::IncomingCall& asked : calls) {
      if (is_ready) epochs.push_back(asked.call.commit().epoch());
      out.push_back(is_ready ? echo(asked.call) : std::nullopt);
      if (!is_ready && asked.call.commit().epoch() == 2) are_parked.set_value();
    }
    return out;
  };
  Worker worker(core, {});
  for (const std::uint64_t epoch : {1U, 2U}) {
    worker.call({key(2).public_key()}, call(epoch), replies.next());
  }
  are_parked.get_future().wait();
  std::promise<void> is_queued;
  worker.post([&] {
    is_queued.get_future().wait();
    is_ready = true;
    worker.retry_parked();
  });
  worker.call({key(2).public_key()}, call(3), replies.next());
  is_queued.set_value();
  replies.await(3);
  worker.stop();
  EXPECT_EQ(epochs, (std::vector<std::uint64_t>{1, 2, 3}));
}

// Holds the first ask, of epoch 0, until the gate opens; writes down what comes then.
struct Batches {
  using Batch = std::vector<std::pair<ed25519::Point, std::uint64_t>>;
  Gate gate;
  std::vector<Batch> seen;

  Worker::Handle handle() {
    return [this](std::span<const Worker::IncomingCall> calls) {
      gate.pass();
      Batch batch;
      for (const Worker::IncomingCall& asked : calls) {
        batch.emplace_back(asked.client, asked.call.has_history() ? asked.call.history().from()
                                                                  : asked.call.commit().epoch());
      }
      seen.push_back(std::move(batch));
      return answer_all(calls.size());
    };
  }
};

TEST(Worker, LetsClientsTakeTurns) {
  Batches batches;
  Replies replies;
  Worker worker(batches.handle(), {.batch = 4});
  const auto two = key(2).public_key();
  const auto three = key(3).public_key();
  const auto four = key(4).public_key();
  worker.call({two}, call(0), replies.next());
  batches.gate.await_arrival();
  for (std::uint64_t i = 1; i <= 5; ++i) worker.call({two}, call(i), replies.next());
  for (std::uint64_t i = 1; i <= 2; ++i) worker.call({three}, call(i), replies.next());
  worker.call({four}, call(1), replies.next());
  batches.gate.open();
  replies.await(9);
  worker.stop();
  EXPECT_EQ(batches.seen, (std::vector<Batches::Batch>{
                              {{two, 0}},
                              {{two, 1}, {three, 1}, {four, 1}, {two, 2}},
                              {{three, 2}, {two, 3}, {two, 4}, {two, 5}},
                          }));
}

TEST(Worker, HandsOverOnlySoManyHistoriesTogetherAndLetsOthersPass) {
  Batches batches;
  Replies replies;
  Worker worker(batches.handle(), {.histories = 2});
  const auto two = key(2).public_key();
  const auto three = key(3).public_key();
  worker.call({two}, call(0), replies.next());
  batches.gate.await_arrival();
  for (std::uint64_t i = 1; i <= 5; ++i) {
    wire::v1::Ask history;
    history.mutable_history()->set_from(i);
    worker.call({two}, history, replies.next());
  }
  worker.call({two}, call(6), replies.next());
  for (std::uint64_t i = 1; i <= 4; ++i) worker.call({three}, call(i), replies.next());
  batches.gate.open();
  replies.await(11);
  worker.stop();
  EXPECT_EQ(batches.seen, (std::vector<Batches::Batch>{
                              {{two, 0}},
                              {{two, 1}, {three, 1}, {two, 2}, {three, 2}, {three, 3}, {three, 4}},
                              {{two, 3}, {two, 4}},
                              {{two, 5}, {two, 6}},
                          }));
}

TEST(Worker, HandsOverOneSearchForAStatementABatchAndLetsOthersPass) {
  Batches batches;
  Replies replies;
  Worker worker(batches.handle(), {});
  const auto two = key(2).public_key();
  const auto three = key(3).public_key();
  const auto four = key(4).public_key();
  worker.call({two}, call(0), replies.next());
  batches.gate.await_arrival();
  wire::v1::Ask search;
  search.mutable_held()->set_type("statement");
  for (const auto& client : {two, two, four}) worker.call({client}, search, replies.next());
  for (std::uint64_t i = 1; i <= 3; ++i) worker.call({three}, call(i), replies.next());
  batches.gate.open();
  replies.await(7);
  worker.stop();
  EXPECT_EQ(batches.seen, (std::vector<Batches::Batch>{
                              {{two, 0}},
                              {{two, 0}, {three, 1}, {three, 2}, {three, 3}},
                              {{four, 0}},
                              {{two, 0}},
                          }));
}

TEST(Worker, ServesAClientBeforeAllGuestsAndKeepsItsPlace) {
  Batches batches;
  Replies served, refused;
  Worker worker(batches.handle(), {.queue = 1, .guest_queue = 3, .guests_per_batch = 2});
  const auto two = key(2).public_key();
  const Caller guest{.identity = key(7).public_key(), .is_guest = true};
  worker.call({two}, call(0), served.next());
  batches.gate.await_arrival();
  for (std::uint64_t i = 1; i <= 3; ++i) worker.call(guest, call(i), served.next());
  worker.call(guest, call(4), refused.next());
  worker.call({two}, call(9), served.next());
  batches.gate.open();
  EXPECT_EQ(refused.await(1).at(0).refused().code(), number(Code::busy));
  served.await(5);
  worker.stop();
  EXPECT_EQ(batches.seen, (std::vector<Batches::Batch>{
                              {{two, 0}},
                              {{two, 9}, {guest.identity, 1}, {guest.identity, 2}},
                              {{guest.identity, 3}},
                          }));
}

TEST(Worker, RefusesAtOnceWhatItsQueueDoesNotHold) {
  Gate gate;
  Replies served, refused;
  const auto core = [&](std::span<const Worker::IncomingCall> calls) {
    gate.pass();
    return answer_all(calls.size());
  };
  Worker worker(core, {.queue = 2, .wait_s = 3});
  worker.call({key(2).public_key()}, call(0), served.next());
  gate.await_arrival();  // so that it is in hand, not in the queue
  for (int i = 0; i < 2; ++i) worker.call({key(2).public_key()}, call(0), served.next());
  worker.call({key(2).public_key()}, call(0), refused.next());
  const auto answer = refused.await(1).at(0);
  EXPECT_EQ(answer.refused().code(), number(Code::busy));
  EXPECT_EQ(answer.refused().wait_s(), 3U);
  gate.open();
  for (const auto& one : served.await(3)) EXPECT_FALSE(one.has_refused());
}

TEST(Worker, LetsTheAskInHandEndWhenItStopsAndRefusesTheRest) {
  Gate gate;
  Replies in_hand, waiting;
  const auto core = [&](std::span<const Worker::IncomingCall> calls) {
    gate.pass();
    return answer_all(calls.size());
  };
  Worker worker(core, {});
  worker.call({key(2).public_key()}, call(0), in_hand.next());
  gate.await_arrival();
  worker.call({key(2).public_key()}, call(0), waiting.next());
  // The gate opens when the worker is known to be stopping: it says so to whoever asks.
  std::atomic<bool> is_stopping = false;
  std::thread opener([&] {
    while (!is_stopping) {
      worker.call({key(2).public_key()}, call(0), [&](const wire::v1::Answer& answer) {
        if (answer.refused().code() == number(Code::stopping)) is_stopping = true;
      });
      std::this_thread::yield();
    }
    gate.open();
  });
  worker.stop();
  opener.join();
  EXPECT_FALSE(in_hand.await(1).at(0).has_refused());
  EXPECT_EQ(waiting.await(1).at(0).refused().code(), number(Code::stopping));
}

}  // namespace
}  // namespace quorate::server
