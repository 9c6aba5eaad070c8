// The gateway at work: a net::Service that reads questions on the socket's thread and has one
// thread judge them, many at a time, with one sync for each batch (client/gateway). When more
// wait than can be answered soon, the next is told 503 at once; nobody is let in for want of time.
//
// Two modules plug in. Their pages are asked on the server's thread:
//
//   login     answers under its own paths, and knows browsers by their cookies:
//                 gateway.add_pages("/quorate/", pages, Guard::none);  gateway.use(browsers);
//   status    a page behind the gateway's own rule, and a witness of every decision:
//                 gateway.add_pages("/status", pages, Guard::rule);    gateway.add(witness);

#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "client/gateway/authorizer.h"
#include "client/gateway/authzen.h"
#include "platform/net/server.h"

namespace quorate::gateway {

// Who is logged in, by the login pages. On the server's thread.
class Browsers {
 public:
  virtual ~Browsers() = default;
  // By the question's host and cookies. None: no cookie of ours.
  virtual std::optional<Visitor> visitor(const Question& question) = 0;
  // Where to send a browser that wants this, and has no session or should renew it; empty: nowhere.
  virtual std::string login_url(const OriginalRequest& original, bool is_renewal) = 0;
};

// Hears of what the gateway does, on the judging thread and on the server's, and must keep neither.
class GatewayObserver {
 public:
  virtual ~GatewayObserver() = default;
  virtual void saw(const Record& record) = 0;
  // Those of one batch, on the judging thread, before any of them is answered. If it fails, the
  // batch is told 503, and witnesses that were added later hear only that, and an alarm.
  virtual Status saw_all(const std::vector<const Record*>& records) {
    for (const Record* record : records) saw(*record);
    return Done{};
  }
  // Somebody was told 503: too many waited, or the memory or the log can't be written.
  virtual void turned_away() = 0;
  // The disk: what an operator must hear of.
  virtual void alarm(const std::string& /*what*/) {}
};

enum class Guard {
  none,  // anybody may ask for the page
  rule,  // as if it stood behind a proxy: a route of gateway.toml must fit, and the policy be met
};

class Gateway final : public net::Service {
 public:
  struct Limits {                 // of questions; of connections and bytes: platform/net/server.h
    std::size_t waiting = 2'048;  // questions, before the next is told 503
    std::size_t batch = 128;
  };
  using Clock = std::function<std::uint64_t()>;  // unix seconds
  using VerdictCallback = std::function<void(const Verdict&)>;

  // All of them outlive it. Until it has learned something everybody is told 503.
  Gateway(boost::asio::io_context& io, const Config& config, Authorizer& authorizer, Memory& memory,
          Clock clock, Limits limits = default_limits());
  ~Gateway() override;
  Gateway(const Gateway&) = delete;
  Gateway& operator=(const Gateway&) = delete;
  static Limits default_limits() { return {}; }

  // Before the server listens. Of several prefixes that fit the longest counts.
  void add_pages(std::string path_prefix, net::Service& pages, Guard guard);
  void use(Browsers& browsers) { browsers_ = &browsers; }
  void add(GatewayObserver& observer) { observers_.push_back(&observer); }

  // From any thread: the next batch rests on this. What is under way keeps what it began with.
  // Nothing: the door stays shut.
  void learn(std::shared_ptr<const TrustState> trust_state);
  std::shared_ptr<const TrustState> trust_state() const;

  void answer(net::Request request, Reply reply) override;
  bool takes_any_path(std::string_view target) const override;

  // Has the judging thread, whose the memory is, do this between two batches, and waits for it.
  // From any other thread. `stopping`.
  Status with_memory(const std::function<Status(Memory&)>& task);

  // For whoever holds an attestation that nobody has shown yet, as the login pages do. `on_verdict`
  // is called on the judging thread, or at once where too many wait.
  void submit_question(Question question, VerdictCallback on_verdict);

  // Answers what waits; later questions are told 503. Returns when the thread has ended.
  void stop();

 private:
  struct Waiting {
    Question question;
    VerdictCallback on_verdict;
  };
  struct Pages {
    std::string prefix;
    net::Service* service;
    Guard guard;
  };

  const Pages* pages_at(std::string_view path) const;
  // `admitted`, if given, answers in the place of `reply` where the verdict lets the request pass.
  void call(const net::Request& request, Endpoint endpoint, Reply reply,
            VerdictCallback admitted = {});
  void call_many(const net::Request& request, const Reply& reply);
  void go_on(const std::shared_ptr<Evaluations>& evaluations, const std::string& peer,
             const Reply& reply);
  net::Answer readiness() const;
  void note(const std::string& peer, Endpoint endpoint, const Error& error);
  net::Answer unreadable(const net::Request& request, Endpoint endpoint, const Error& error);
  void run();
  void serve(const std::vector<Waiting>& batch, const TrustState* trust_state);
  std::vector<Verdict> authorize_all(const std::vector<Waiting>& batch,
                                     const TrustState& trust_state);
  Status notify_observers(const std::vector<Verdict>& verdicts);
  void raise_alarm(const std::string& message);
  void reject_client(const VerdictCallback& on_verdict);

  boost::asio::io_context& io_;
  const Config& config_;
  Authorizer& validator_;
  Memory& memory_;
  const Clock clock_;
  const Limits limits_;
  std::vector<Pages> pages_;
  Browsers* browsers_ = nullptr;
  std::vector<GatewayObserver*> observers_;
  std::atomic<std::uint64_t> write_failed_s_{0};  // when the memory or the log last did

  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  std::shared_ptr<const TrustState> trust_state_;
  std::deque<Waiting> waiting_;
  std::deque<std::function<void()>> tasks_;
  bool is_stopping_ = false;
  std::thread thread_;
};

}  // namespace quorate::gateway
