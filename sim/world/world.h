// What all actors of one simulation share.

#pragma once

#include <cstdint>

#include "client/ceremony/leader.h"
#include "client/signing/coordinator.h"
#include "node/core/core.h"
#include "sim/world/disk.h"
#include "sim/world/network.h"
#include "sim/world/queue.h"
#include "sim/world/stream.h"

namespace quorate::sim {

// Whoever looks on: told of everything as it happens, changes nothing. The properties are checked
// by what stands behind this.

class NodeHost;
class ClientHost;

// A request as its client knows it.
struct Request {
  std::uint64_t number;  // of the run
  ceremony::EpochRecord root;
  Bytes statement;
  Bytes bytes;         // with the evidence
  Bytes to_be_signed;  // built by the client
};

class Witness {
 public:
  virtual ~Witness() = default;
  // A core was handed these asks and gave these answers, which nobody has seen yet.
  virtual void judged(NodeHost& /*node*/, std::span<const node::ClientCall> /*asks*/,
                      std::span<const std::optional<node::Answer>> /*answers*/) {}
  // An answer of the node's core leaves it, just now. What a liar makes of it comes after.
  virtual void leaves(NodeHost& /*node*/, const node::ClientCall& /*ask*/,
                      const node::Answer& /*answer*/) {}
  // Bytes on the wire that a node sent, whoever made them.
  virtual void sent(NodeHost& /*node*/, ByteView /*frame*/) {}
  virtual void crashed(NodeHost& /*node*/, Cut /*cut*/) {}
  virtual void started(NodeHost& /*node*/) {}
  virtual void failed_to_start(NodeHost& /*node*/, const Error& /*why*/) {}
  virtual void requested(ClientHost& /*client*/, const Request& /*request*/) {}
  virtual void signed_by_quorum(ClientHost& /*client*/, const Request& /*request*/,
                                const signing::Finished& /*end*/, std::size_t /*sessions*/) {}
  virtual void gave_up(ClientHost& /*client*/, const Request& /*request*/,
                       const signing::Report& /*report*/) {}
  // A client asked one node this often for one request.
  virtual void pressed(ClientHost& /*client*/, const Request& /*request*/, std::size_t /*asks*/) {}
  // A ceremony of any kind is finished.
  virtual void created(ClientHost& /*client*/, const ceremony::Finished& /*end*/) {}
  virtual void broke_off(ClientHost& /*client*/, const ceremony::Id& /*id*/,
                         const ceremony::Report& /*report*/) {}
};

// When a simulation begins, for wall clocks: unix time.
inline constexpr std::uint64_t begin_of_time_s = 1'800'000'000;

struct World {
  World(Seed run_seed, Trace::Reader reader, Witness& observer, Trace::Watcher watcher = {})
      : seed(run_seed),
        trace(std::move(reader), std::move(watcher)),
        network(queue, trace, run_seed),
        witness(observer) {}

  std::uint64_t true_ms() const { return begin_of_time_s * 1000 + queue.now() / millisecond; }

  Seed seed;
  Queue queue;
  Trace trace;
  Network network;
  Witness& witness;
  Fibers fibers{queue};
  Activities activities{queue};
};

// A host's clocks: wrong in all the ways in which clocks are.

class HostClock {
 public:
  // wall = true + offset + drift·t + steps. Monotonic time never goes back, and does not count
  // pauses of the machine.
  void set_drift_ppm(std::int64_t drift) { drift_ppm_ = drift; }
  void jump_ms(std::int64_t by) { offset_ms_ += by; }
  void pause(Time time) { paused_ += time; }
  void set_right() {
    offset_ms_ = 0;
    drift_ppm_ = 0;
  }
  bool is_wrong() const { return offset_ms_ != 0 || drift_ppm_ != 0; }

  node::Now read(Time now) const {
    const auto true_ms = static_cast<std::int64_t>(now / millisecond);
    const std::int64_t wall = static_cast<std::int64_t>(begin_of_time_s) * 1000 + true_ms +
                              offset_ms_ + true_ms * drift_ppm_ / 1'000'000;
    const auto running_ms = static_cast<std::int64_t>((now - paused_) / millisecond);
    return {static_cast<std::uint64_t>(wall), {running_ms, wall - true_ms}};
  }

 private:
  std::int64_t offset_ms_ = 0;
  std::int64_t drift_ppm_ = 0;
  Time paused_ = 0;
};

}  // namespace quorate::sim
