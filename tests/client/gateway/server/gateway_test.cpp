// Threads around the judge: nobody is let in for want of time, and pages stand behind the rule.

#include "client/gateway/server/gateway.h"

#include <gmock/gmock.h>

#include <boost/asio/executor_work_guard.hpp>
#include <future>

#include "tests/client/gateway/site.h"

namespace quorate::gateway {
namespace {

class Counter final : public GatewayObserver {
 public:
  void saw(const Record& record) override { ++(record.decision.is_allowed() ? allowed : denied); }
  void turned_away() override { ++shed; }
  void alarm(const std::string&) override { ++alarms; }
  std::atomic<int> allowed{0}, denied{0}, shed{0}, alarms{0};
};

class Log final : public GatewayObserver {
 public:
  void saw(const Record&) override {}
  Status saw_all(const std::vector<const Record*>&) override {
    if (is_full) return fail(Code::io, "no space left");
    return Done{};
  }
  void turned_away() override {}
  std::atomic<bool> is_full{false};
};

class Page final : public net::Service {
 public:
  void answer(net::Request, Reply reply) override { reply({200, "text/plain", "the page", {}}); }
};

class Doorkeeper : public Site {
 protected:
  void SetUp() override {
    toml_ +=
        "[[route]]\nhost = \"wiki.example\"\npath = \"/status\"\n"
        "resource = \"https://wiki.example/reports\"\naction = \"read\"\n";
    Site::SetUp();
    start({});
  }
  void start(Gateway::Limits limits) {
    gateway_.reset();
    gateway_ =
        std::make_unique<Gateway>(io_, *config_, *validator_, *memory_, [] { return now; }, limits);
    gateway_->add(log_);
    gateway_->add(counter_);
    gateway_->add_pages("/status", page_, Guard::rule);
    gateway_->add_pages("/open", page_, Guard::none);
  }
  ~Doorkeeper() override {
    gateway_.reset();
    work_.reset();
    thread_.join();
  }

  std::future<http::Answer> begin(const http::Request& request) {
    auto answered = std::make_shared<std::promise<http::Answer>>();
    gateway_->answer(request,
                     [answered](const http::Answer& answer) { answered->set_value(answer); });
    return answered->get_future();
  }
  http::Answer tell(const http::Request& request) { return begin(request).get(); }
  http::Request status() {
    http::Request request = nginx_with_attestation();
    request.method = "GET";
    request.path = request.target = "/status";
    request.headers["host"] = "wiki.example";
    return request;
  }

  boost::asio::io_context io_;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{
      io_.get_executor()};
  std::thread thread_{[this] { io_.run(); }};
  Log log_;
  Counter counter_;
  Page page_;
  std::unique_ptr<Gateway> gateway_;
};

TEST_F(Doorkeeper, KeepsTheDoorShutUntilItHasLearnedSomething) {
  EXPECT_EQ(tell(nginx_with_attestation()).status, 503U);
  gateway_->learn(trust_state_);
  EXPECT_EQ(tell(nginx_with_attestation()).status, 200U);
  EXPECT_EQ(tell(nginx()).status, 401U);
  gateway_->learn(nullptr);
  EXPECT_EQ(tell(nginx_with_attestation()).status, 503U);
  EXPECT_EQ(counter_.allowed, 1);
  EXPECT_EQ(counter_.shed, 2);
}

TEST_F(Doorkeeper, LetsNobodyInWhileItsLogCannotBeWritten) {
  gateway_->learn(trust_state_);
  log_.is_full = true;
  EXPECT_EQ(tell(nginx_with_attestation()).status, 503U);
  EXPECT_EQ(counter_.allowed, 0);
  EXPECT_EQ(counter_.alarms, 1);
  log_.is_full = false;
  EXPECT_EQ(tell(nginx_with_attestation()).status, 200U);
}

TEST_F(Doorkeeper, TurnsAwayAtOnceWhenTooManyWait) {
  start({2, 1});
  gateway_->learn(trust_state_);
  std::promise<void> release;
  std::promise<void> busy;
  std::thread holder([&] {
    EXPECT_TRUE(gateway_->with_memory([&](Memory&) -> Status {
      busy.set_value();
      release.get_future().wait();
      return Done{};
    }));
  });
  busy.get_future().wait();
  std::vector<std::future<http::Answer>> waiting;
  waiting.push_back(begin(nginx_with_attestation()));
  waiting.push_back(begin(nginx_with_attestation()));
  EXPECT_EQ(tell(nginx_with_attestation()).status, 503U);  // though nobody can judge
  release.set_value();
  for (auto& answer : waiting) EXPECT_EQ(answer.get().status, 200U);
  holder.join();
}

TEST_F(Doorkeeper, LetsOneOfManyInWhoShowTheSameAttestation) {
  gateway_->learn(trust_state_);
  const http::Request request = nginx_with_attestation();
  std::vector<std::future<http::Answer>> answers;
  for (int i = 0; i < 100; ++i) answers.push_back(begin(request));
  int in = 0;
  for (auto& answer : answers) in += answer.get().status == 200 ? 1 : 0;
  EXPECT_EQ(in, 1);
}

TEST_F(Doorkeeper, ShowsPagesToWhomTheirGuardLetsIn) {
  gateway_->learn(trust_state_);
  http::Request request = status();
  EXPECT_EQ(tell(request).body, "the page");
  EXPECT_EQ(tell(request).status, 403U);  // a replay
  request.headers.erase("quorate-attestation");
  EXPECT_EQ(tell(request).status, 401U);
  request.path = request.target = "/open";
  EXPECT_EQ(tell(request).body, "the page");
  request.path = request.target = "/elsewhere";
  EXPECT_EQ(tell(request).status, 404U);
}

TEST_F(Doorkeeper, AnswersWhoeverWaitsWhenItStops) {
  gateway_->learn(trust_state_);
  std::vector<std::future<http::Answer>> answers;
  for (int i = 0; i < 16; ++i) answers.push_back(begin(nginx_with_attestation()));
  gateway_->stop();
  for (auto& answer : answers) EXPECT_EQ(answer.get().status, 200U);
  EXPECT_EQ(tell(nginx_with_attestation()).status, 503U);
  EXPECT_FALSE(gateway_->with_memory([](Memory&) -> Status { return Done{}; }));
}

}  // namespace
}  // namespace quorate::gateway
