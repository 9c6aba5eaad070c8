// The certificate that logins share: when it is asked for, and how long a login waits for it.

#pragma once

#include "client/agent/action.h"
#include "client/agent/hosts.h"

namespace quorate::agent {

class Login {
 public:
  Login(std::string root, std::uint64_t wait_ms) : root_(std::move(root)), wait_ms_(wait_ms) {}

  // Empty where there is none that would last through a login.
  Bytes certificate(Time now) const;
  // Why there is none.
  const std::string& problem() const { return problem_; }
  bool is_worth_waiting(Destination destination, Time now) const;
  std::optional<std::uint64_t> next_tick_ms(Time now) const;

  // A login begins: asks for a certificate, unless one is fresh, on its way, or was just refused.
  void need(Destination destination, Time now, Actions& out);
  void ended(const JobEnd& end, Time now, Actions& out);
  void tick(Time now, Actions& out);
  void forget(Actions& out);

 private:
  // `resting`, `pending`: the request is kept, for nodes that are away or for approvals.
  enum class Stage { idle, making, sending, resting, pending };

  void send(Time now, Actions& out);
  void take(const JobEnd& end, Time now, Actions& out);
  void give_up(Time now);
  void complain(std::string words, Actions& out);

  std::string root_;
  std::uint64_t wait_ms_;

  Bytes certificate_;
  std::uint64_t renew_s_ = 0;
  std::uint64_t offered_until_s_ = 0;

  Stage stage_ = Stage::idle;
  std::uint64_t since_ms_ = 0;   // in this stage
  std::uint64_t needed_ms_ = 0;  // when a login set it going
  Bytes request_;
  std::uint64_t request_until_s_ = 0;
  unsigned sendings_ = 0;   // of this request
  unsigned refusals_ = 0;   // in a row
  bool is_silent_ = false;  // the quorum let its time pass, and has not been quicker since
  std::string problem_;
};

}  // namespace quorate::agent
