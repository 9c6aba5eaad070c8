// One validation: whether the proof for one name of an ACME order is there, as this node sees it.
// docs/protocol/acme-validation.md has the rules.
//
//   ChallengeValidation validation(settings, task);
//   Step step = validation.start(now_ms);
//   // Send each of step.probes to the prober, on a connection of its own. Then, until a step has
//   // an outcome, whichever happens first:
//   step = validation.answered(id, bytes, now_ms);
//   step = validation.unanswered(id);
//   step = validation.expired();  // validation_limit_ms after the start
//
// After the outcome the caller closes the connections that are still open; further calls return an
// empty step. `now_ms` is any clock that does not go back.
//
// Refusals: `caa_forbids`, `address_not_allowed`, `proof_absent`, `dns_failed`,
// `connection_failed`, `prober_unavailable`. A reason names addresses, statuses and sizes. It never
// holds what a server sent, but for the thumbprint in a well-formed proof of another account.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/acme/settings.h"
#include "platform/containers/rate_limiter.h"
#include "proto/acme/evidence.h"
#include "proto/acme/order.h"
#include "proto/acme/probe.h"
#include "proto/wire/refusal.h"
#include "proto/x509/name_constraints.h"

namespace quorate::validation {

inline constexpr std::uint32_t validation_limit_ms = 10'000;
// A validation has no more probes under way than this: A and AAAA.
inline constexpr std::size_t probes_at_once = 2;

enum class Pinning : bool {
  none,
  caa,  // a CAA record must name the account by `accounturi`
};

struct Task {
  x509::Name name;      // a host, a wildcard or an address, as the order's terms have it
  acme::Method method;  // one that such a name takes
  std::string token;
  std::string thumbprint;  // the account's, in base64url
  x509::Scope scope{};     // the root's
  std::string identity{};  // the profile's; if it is empty, CAA is not read
  Pinning pinning = Pinning::none;
  std::uint64_t time_s = 0;  // unix time, for `persistUntil`
};

struct Request {
  std::uint32_t id;  // each once within a validation
  prober::Probe probe;
};

// The proof is there.
struct ProofFound {
  Bytes address;  // connected to last; empty for the methods of DNS
};

// Either probes or an outcome; or neither, while an earlier probe is still under way.
struct Step {
  std::vector<Request> probes{};
  std::optional<Result<ProofFound>> outcome{};
};

class ChallengeValidation {
 public:
  // Keeps a copy of what it needs of the settings, which have passed check().
  ChallengeValidation(const Settings& settings, Task task);
  ChallengeValidation(ChallengeValidation&&) noexcept;
  ChallengeValidation& operator=(ChallengeValidation&&) noexcept;
  ChallengeValidation(const ChallengeValidation&) = delete;
  ChallengeValidation& operator=(const ChallengeValidation&) = delete;
  ~ChallengeValidation();

  // Once. It may have the outcome already.
  Step start(std::uint64_t now_ms);
  // What the prober sent, without the length in front and not yet decoded.
  Step answered(std::uint32_t id, ByteView answer, std::uint64_t now_ms);
  // The prober could not be reached, or closed the connection without an answer.
  Step unanswered(std::uint32_t id);
  Step expired();

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::validation

namespace quorate::node {

// The validations that are under way at a node, and the limits on them. node/acme decides what each
// of them probes and what it proves.
//
//   QUORATE_CHECK(validations.begin(asked, settings, time));
//   ValidationActions actions = validations.take_actions();  // after begin(), and each probed()
//   validations.probed(ticket, answer, time);                // for each probe that was not dropped
//
// A validation under way always has a probe open, and each probe says how long to wait for it. So
// there is no other timer.

struct ProbeToSend {
  std::uint64_t ticket;
  prober::Probe probe;
  std::uint32_t wait_ms;  // then its validation is over: tell probed() `expired`
};

struct EndedValidation {
  std::uint64_t tag;  // as it was begun
  acme::Method method;
  Answered<encoding::Signed> result;
};

// To be done in this order.
struct ValidationActions {
  std::vector<ProbeToSend> probes;     // each on a connection of its own
  std::vector<std::uint64_t> dropped;  // tickets whose answers nobody needs any more
  std::vector<EndedValidation> ended;
};

// From [limits] of node.toml.
struct ValidationLimits {
  std::size_t under_way = 128;
  std::size_t of_a_client = 48;
  std::size_t connections_per_minute = 600;  // to one address
};

class Validations {
 public:
  struct Time {
    std::uint64_t unix_s;
    std::uint64_t monotonic_ms;
  };
  struct Wanted {
    std::uint64_t tag;
    ByteArray<32> client;
    acme::OrderId order;
    std::size_t name_index;
    validation::Task task;
  };

  // The key signs the validation results, and outlives this.
  explicit Validations(const ed25519::SigningKey& identity);

  // Fails with `busy`. Otherwise the validation ends in the actions, perhaps in the very next ones.
  Status begin(Wanted wanted, const validation::Settings& settings, const Time& time,
               const ValidationLimits& limits = {});
  // `answer` is what the prober sent, without the length in front; or `expired`; or any other
  // error, if the prober could not be reached or hung up. Tickets that are not open are passed
  // over.
  void probed(std::uint64_t ticket, const Result<Bytes>& answer, const Time& time);
  ValidationActions take_actions();

 private:
  struct Running {
    std::uint64_t tag;
    ByteArray<32> client;
    acme::OrderId order;
    std::size_t name_index;
    acme::Method method;
    std::uint64_t deadline_ms;
    std::size_t connections_per_minute;  // the limit when it began
    validation::ChallengeValidation at_node;
    std::vector<std::uint64_t> tickets{};  // that are open
  };
  struct Open {
    std::uint64_t at_node;  // its key in `running_`
    std::uint32_t id;       // within that validation
  };
  void take_step(std::uint64_t key, validation::Step step, const Time& time);
  void end(std::uint64_t key, const Result<validation::ProofFound>& outcome, const Time& time);

  const ed25519::SigningKey& identity_;
  std::map<std::uint64_t, Running> running_;
  std::map<std::uint64_t, Open> open_;   // by ticket
  std::uint64_t last_number_ = 0;        // of keys and tickets
  containers::RateLimiter connections_;  // per address
  ValidationActions actions_;
};

}  // namespace quorate::node
