// The real core and store of `quorate-acme` on a disk whose power fails, with what its driver does
// around them; and the timer that takes revocation requests from it.

#pragma once

#include "client/acme/core.h"
#include "sim/scenarios/acme/oracle.h"

namespace quorate::sim::orders {

// Carries a node's validation of a challenge, probe by probe, to the internet as that node sees it.
// It does what node/server does with `quorate-prober`. The oracle hears of each probe and reason.

class Validations {
 public:
  Validations(Cluster& cluster, Internet& internet, Oracle& oracle)
      : cluster_(cluster),
        internet_(internet),
        oracle_(oracle),
        delays_(cluster.seed, "acme/delays") {}

  // `ended` is called once, by the queue. Nothing: the node was not reached, or went down.
  void validation(Host host, const char* client, const node::Validate& rpc,
                  NodeHost::Answered ended);
  // What one message takes.
  Time delay() { return delays_.between(1, 25) * millisecond; }

 private:
  struct OpenValidation {
    Validating looking;
    acme::OrderParams terms;
    NodeHost::Answered ended;
    ProcessId process = no_process;
  };

  // Calls the core, and does what it wants then.
  void carry_on(std::uint64_t tag,
                const std::function<Cluster::Reply(node::Core&, const node::Now&)>& http_call);
  void end(std::uint64_t tag, const Cluster::Reply& answer);

  Cluster& cluster_;
  Internet& internet_;
  Oracle& oracle_;
  Stream delays_;
  std::map<std::uint64_t, OpenValidation> validations_;  // by their tags
  std::uint64_t last_tag_ = 0;
};

class FrontEndHost {
 public:
  // It starts at once.
  FrontEndHost(Cluster& cluster, const Shape& shape, Validations& validations, Oracle& oracle);
  FrontEndHost(const FrontEndHost&) = delete;
  FrontEndHost& operator=(const FrontEndHost&) = delete;
  ~FrontEndHost() { stop(); }

  // Called once, by the queue. Nothing: it is down, or went down before its answer left.
  using Answered = std::function<void(std::optional<http::Answer>)>;
  void request(http::Request http_request, Answered answered);

  // The power fails at the n-th operation of its disk from now, or with 0 at once.
  void cut_power(std::uint64_t n, Cut cut, Time downtime);
  bool is_up() const { return core_ != nullptr; }
  void stop();
  // While nobody orders, its timer would only cost time.
  void set_idle(bool is_idle);
  // As when its home has followed the root to a new epoch.
  void learn_root();

  // As `quorate revoke --renew --acme`, but its list is a table that nobody signs. It waits for the
  // answer, and returns how many requests there were.
  std::size_t run_timer();
  // What the timer does with one request, from whichever front end. Whether it entered it.
  bool enter_revocation(ByteView request);

 private:
  void start();
  void go_down();
  // Dropped if the power fails meanwhile.
  void later(Time wait, Queue::Action action);
  void tell(front_end::Event event);
  void handle_inbox();
  void answer_call(front_end::HttpCallId http_call, std::optional<http::Answer> answer);

  void perform(const front_end::Respond& action);
  void perform(const front_end::RequestStamp& action);
  void perform(const front_end::RequestValidation& action);
  void perform(const front_end::RequestSignature& action);
  void perform(const front_end::FetchLists& action);
  void perform(const front_end::WakeAt& action);
  void perform(const front_end::Log& action);

  bool is_mute(Host host) const;
  front_end::Event event_of(front_end::NodeCallId call, Host host, const Cluster::Reply& reply);

  Cluster& cluster_;
  const Shape& shape_;
  Validations& validations_;
  Oracle& oracle_;
  Disk disk_;
  StreamEntropy entropy_;
  Stream lies_;
  front_end::Config config_;
  front_end::Root root_;
  statement::Entries list_;
  std::unique_ptr<front_end::Store> store_;
  std::unique_ptr<front_end::Core> core_;
  std::vector<front_end::Event> inbox_;
  std::map<front_end::HttpCallId, Answered> http_calls_;
  front_end::HttpCallId last_call_ = 0;
  std::uint64_t boots_ = 0;
  std::uint64_t wakes_ = 0;
  Cut next_cut_ = Cut::keep;
  Time downtime_ = 0;
  bool is_idle_ = true;
};

}  // namespace quorate::sim::orders
