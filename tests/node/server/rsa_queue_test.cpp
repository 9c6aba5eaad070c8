#include "node/server/rsa_queue.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <atomic>
#include <future>
#include <memory>
#include <vector>

#include "crypto/base/code.h"
#include "node/server/worker.h"
#include "tests/node/server/gate.h"
#include "tests/proto/io/loopback.h"

namespace quorate::server {
namespace {

using testing::Gate;
using testing::key;

TEST(RsaQueue, ItsThreadsAloneGiveWay) {
  const int usual = ::getpriority(PRIO_PROCESS, 0);
  std::promise<int> niceness;
  Worker worker({}, {});
  RsaQueue rsa(worker, {});
  rsa.post([] {});
  rsa.post([&] { niceness.set_value(::getpriority(PRIO_PROCESS, 0)); });
  EXPECT_EQ(niceness.get_future().get(), std::min(usual + 10, 19));
  EXPECT_EQ(::getpriority(PRIO_PROCESS, 0), usual);
}

TEST(RsaQueue, OnlySoManyAsksWaitForErrandsAndEachErrandIsRun) {
  Gate gate;
  std::atomic<int> run = 0;
  Worker worker(
      [](std::span<const Worker::IncomingCall> calls) {
        return std::vector<std::optional<wire::v1::Answer>>(calls.size(), wire::v1::Answer());
      },
      {});
  RsaQueue rsa(worker, {.waiting = 3, .waiting_per_client = 2});
  const auto send = [&](std::uint8_t client) {
    const auto code = std::make_shared<std::promise<std::uint32_t>>();
    auto answered = code->get_future();
    const auto job = [&] {
      gate.pass();
      ++run;
    };
    rsa.post_job(job, {key(client).public_key()}, {}, [code](const wire::v1::Answer& answer) {
      code->set_value(answer.refused().code());
    });
    return answered;
  };

  auto first = send(1);
  auto second = send(1);
  EXPECT_EQ(send(1).get(), number(Code::busy));
  auto third = send(2);
  EXPECT_EQ(send(3).get(), number(Code::busy));
  gate.open();
  EXPECT_EQ(first.get() + second.get() + third.get(), 0U);
  EXPECT_EQ(send(1).get(), 0U);
  EXPECT_EQ(run, 6);
}

TEST(RsaQueue, OthersAreAnsweredWhileItIsStuckAndFull) {
  Gate gate;
  std::optional<RsaQueue> rsa;
  Worker worker(
      [&](std::span<const Worker::IncomingCall> calls) {
        for (std::size_t i = 0; i < calls.size(); ++i) {
          if (calls[i].call.sign().commitments_size() > 0) continue;
          rsa->post([&gate, reply = worker.take_reply(i)] {
            gate.pass();
            reply({});
          });
        }
        return std::vector<std::optional<wire::v1::Answer>>(calls.size(), wire::v1::Answer());
      },
      {});
  rsa.emplace(worker, RsaQueue::Limits{.threads = 1, .calls = 3, .per_client = 2});
  wire::v1::Ask certificate;
  certificate.mutable_sign();
  wire::v1::Ask login;
  login.mutable_sign()->add_commitments();
  const auto send = [&](std::uint8_t client, const wire::v1::Ask& what) {
    const auto code = std::make_shared<std::promise<std::uint32_t>>();
    auto answered = code->get_future();
    rsa->call({key(client).public_key()}, what,
              [code](const wire::v1::Answer& answer) { code->set_value(answer.refused().code()); });
    return answered;
  };

  auto first = send(1, certificate);
  auto second = send(1, certificate);
  EXPECT_EQ(send(1, certificate).get(), number(Code::busy));
  auto third = send(2, certificate);
  EXPECT_EQ(send(3, certificate).get(), number(Code::busy));
  gate.await_arrival();
  EXPECT_EQ(send(1, login).get(), 0U);
  gate.open();
  EXPECT_EQ(first.get() + second.get() + third.get(), 0U);
  EXPECT_EQ(send(1, certificate).get(), 0U);
}

}  // namespace
}  // namespace quorate::server
