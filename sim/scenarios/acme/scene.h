// What all who take part in a run with ACME share: the shape of the quorum, the clock, and the record of
// what happened.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/world/stream.h"
#include "sim/world/trace.h"

namespace quorate::sim::orders {

using Host = std::size_t;  // a node
using Hosts = std::set<Host>;

inline constexpr const char* root_name = "tls";
inline constexpr const char* nodes_profile = "acme";
inline constexpr const char* zone = "corp.example";  // the root's scope, beside 10.0.0.0/8
inline constexpr const char* ca_identity = "ca.corp.example";
inline constexpr const char* front_end_url = "https://acme.corp.example";
inline constexpr std::uint64_t certificate_life_s = std::uint64_t{30} * 86'400;

struct Shape {
  // How the thief's nodes treat the real front end.
  enum class Conduct { correct, silent, lying };

  std::size_t nodes = 0;
  std::uint16_t threshold = 0;
  std::size_t views = 0;
  Hosts corrupt;               // t - 1, which the thief holds whole
  std::optional<Host> robbed;  // an honest one whose identity key he has too
  Conduct conduct = Conduct::correct;
  bool reaches_everywhere = false;  // otherwise 10.0.0.0/8 and fd10::/16

  bool is_key_stolen(Host host) const { return corrupt.contains(host) || robbed == host; }
};

std::string node_name(Host host);

struct Broken {
  std::string property;
  Time time;
  std::string what;
};

struct Tally {
  std::uint64_t signatures = 0;
  std::uint64_t failures = 0;  // orders that ended without a certificate
  std::uint64_t crashes = 0;
  std::map<std::string, std::uint64_t> counts;
  std::vector<Broken> broken;
};

class Scene {
 public:
  // The trace outlives it.
  Scene(Seed its_seed, Trace& trace);

  std::uint64_t now_ms() const { return queue.now() / millisecond; }
  std::uint64_t unix_ms() const;
  std::uint64_t unix_s() const { return unix_ms() / 1000; }
  // What one message takes.
  Time delay() { return delays_.between(1, 25) * millisecond; }

  // These two run the queue, so no event may call them.
  void run_until(const std::function<bool()>& is_reached);
  void pass(Time time);

  // Goes into the trace's hash.
  void record(std::string_view who, std::string_view what, ByteView data);
  void say(std::string_view who, const std::string& words);
  void count(const std::string& what) { ++tally.counts[what]; }
  void violate(const std::string& property, const std::string& what);
  bool is_broken() const { return !tally.broken.empty(); }

  const Seed seed;
  const Shape shape;
  Queue queue;
  StreamEntropy entropy;  // of all but the nodes and the front end
  Tally tally;

 private:
  Trace& trace_;
  Stream delays_;
};

}  // namespace quorate::sim::orders
