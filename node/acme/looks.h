// The looks that are under way at a node, and the limits on them. node/acme decides what each
// look probes and what it proves.
//
//   QUORATE_CHECK(looks.begin(asked, settings, time));
//   LookActions actions = looks.take_actions();    // after begin(), and after each probed()
//   looks.probed(ticket, answer, time);            // once for each probe that was not dropped
//
// A look under way always has a probe open, and each probe says how long to wait for it. So there is
// no other timer.

#pragma once

#include <map>
#include <vector>

#include "node/acme/look.h"
#include "platform/containers/attempts.h"
#include "proto/acme/sighting.h"
#include "proto/wire/refusal.h"

namespace quorate::node {

struct ProbeToSend {
  std::uint64_t ticket;
  probe::Probe probe;
  std::uint32_t wait_ms;  // then its look is over: tell probed() `expired`
};

struct EndedLook {
  std::uint64_t tag;  // as it was begun
  acme::Method method;
  Answered<layout::Signed> sighting;
};

// To be done in this order.
struct LookActions {
  std::vector<ProbeToSend> probes;     // each on a connection of its own
  std::vector<std::uint64_t> dropped;  // tickets whose answers nobody needs any more
  std::vector<EndedLook> ended;
};

// From [limits] of node.toml.
struct LookLimits {
  std::size_t under_way = 128;
  std::size_t of_a_client = 48;
  std::size_t connections_a_minute = 600;  // to one address
};

class Looks {
 public:
  struct Time {
    std::uint64_t unix_s;
    std::uint64_t monotonic_ms;
  };
  struct Wanted {
    std::uint64_t tag;
    ByteArray<32> client;
    acme::OrderId order;
    std::size_t place;
    validation::Task task;
  };

  // The key signs the sightings, and outlives this.
  explicit Looks(const ed25519::SigningKey& identity);

  // Fails with `busy`. Otherwise the look ends in the actions, perhaps in the very next ones.
  [[nodiscard]] Status begin(Wanted wanted, const validation::Settings& settings, const Time& time,
                             const LookLimits& limits = {});
  // `answer` is what the prober sent, without the length in front; or `expired`; or any other error,
  // if the prober could not be reached or hung up. Tickets that are not open are passed over.
  void probed(std::uint64_t ticket, const Result<Bytes>& answer, const Time& time);
  LookActions take_actions();

 private:
  struct Running {
    std::uint64_t tag;
    ByteArray<32> client;
    acme::OrderId order;
    std::size_t place;
    acme::Method method;
    std::uint64_t deadline_ms;
    std::size_t connections_a_minute;  // the limit when it began
    validation::Look look;
    std::vector<std::uint64_t> tickets{};  // that are open
  };
  struct Open {
    std::uint64_t look;  // its key in `running_`
    std::uint32_t id;    // within that look
  };
  void take_step(std::uint64_t key, validation::Step step, const Time& time);
  void end(std::uint64_t key, const Result<validation::Saw>& outcome, const Time& time);

  const ed25519::SigningKey& identity_;
  std::map<std::uint64_t, Running> running_;
  std::map<std::uint64_t, Open> open_;  // by ticket
  std::uint64_t last_number_ = 0;       // of keys and tickets
  Attempts connections_;                // per address
  LookActions actions_;
};

}  // namespace quorate::node
