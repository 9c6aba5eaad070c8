#include "sim/scenarios/acme/scene.h"

#include <algorithm>
#include <array>
#include <limits>
#include <numeric>

#include "crypto/base/invariant.h"

namespace quorate::sim::orders {
namespace {

Shape draw_shape(Seed seed) {
  // Mostly the smallest, which costs least.
  constexpr std::array<std::pair<std::size_t, std::uint16_t>, 8> sizes = {
      {{3, 2}, {3, 2}, {3, 2}, {3, 2}, {3, 2}, {4, 2}, {4, 3}, {5, 3}}};
  Stream stream(seed, "acme/shape");
  Shape shape;
  const auto& [nodes, threshold] = sizes.at(stream.below(sizes.size()));
  shape.nodes = nodes;
  shape.threshold = threshold;
  shape.views = stream.chance(percent(60)) ? threshold : stream.between(threshold + 1U, nodes);
  std::vector<Host> hosts(nodes);
  std::iota(hosts.begin(), hosts.end(), Host{0});
  stream.shuffle(hosts);
  for (std::size_t i = 1; i < threshold; ++i) shape.corrupt.insert(hosts[i]);
  if (stream.chance(one_in(3))) shape.robbed = hosts[0];
  if (stream.chance(one_in(3)))
    shape.conduct = stream.chance(one_in(3)) ? Shape::Conduct::silent : Shape::Conduct::lying;
  shape.reaches_everywhere = stream.chance(one_in(3));
  return shape;
}

}  // namespace

std::string node_name(Host host) {
  return std::array{"alpha", "bravo", "charlie", "delta", "echo"}.at(host);
}

Scene::Scene(Seed its_seed, Trace& trace)
    : seed(its_seed),
      shape(draw_shape(its_seed)),
      entropy(its_seed, "clients/entropy"),
      trace_(trace),
      delays_(its_seed, "acme/delays") {
  std::string words = std::to_string(shape.threshold) + " of " + std::to_string(shape.nodes) +
                      ", views = " + std::to_string(shape.views) + "; the thief holds";
  for (const Host host : shape.corrupt) words += " " + node_name(host);
  if (shape.robbed) words += ", and the identity key of " + node_name(*shape.robbed);
  say("world", words);
}

std::uint64_t Scene::unix_ms() const { return 1'800'000'000'000 + now_ms(); }

void Scene::run_until(const std::function<bool()>& is_reached) {
  while (!is_reached()) {
    const bool has_run = queue.run_next(std::numeric_limits<Time>::max());
    QUORATE_INVARIANT(has_run);  // whoever waits has a timer
  }
}

void Scene::pass(Time time) {
  const Time until = queue.now() + time;
  while (queue.run_next(until)) {
  }
}

void Scene::record(std::string_view who, std::string_view what, ByteView data) {
  trace_.event(queue.now(), who, what, data);
}

void Scene::say(std::string_view who, const std::string& words) {
  trace_.say(queue.now(), who, [&] { return words; });
}

void Scene::violate(const std::string& property, const std::string& what) {
  say("oracle", "BROKEN " + property + ": " + what);
  tally.broken.push_back({property, queue.now(), what});
}

}  // namespace quorate::sim::orders
