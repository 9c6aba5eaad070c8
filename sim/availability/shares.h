// The life of the shares in the years of a timeline: how old they get, and what losing one costs.
//
// The refresh timer runs once in every hour, at a random time. It makes new shares if they are
// `refresh_every` old and every member is there; so does every repair. Ceremonies take no time, and
// signing waits for none.
//
// A repair follows `mttr` and `repair_takes`, once that node and t others with shares are up. A
// member that was down meanwhile needs no further ceremony. With fewer than t shares the root
// counts as lost, and the run goes on with a new one. Nobody follows the advice to reshare.
//
// The formulas, with R for `refresh_every`:
// - An outage of length x raises an alert with the probability (x - R) / R, and the advice to
//   reshare with (x - 2R) / R, within 0 and 1. That ignores overlapping outages and upgrades.
// - A node loses its share once in `mtbf` + `mttr` + `repair_takes`. That loses the root if exactly
//   n - t other shares are lost at the time. This is exact while no repair waits for a node.

#pragma once

#include <cstdint>

#include "sim/availability/availability.h"
#include "sim/availability/timeline.h"
#include "sim/world/stream.h"

namespace quorate::sim::availability {

// Ages of shares, in `refresh_every`.
inline constexpr unsigned alert_age = 2;
inline constexpr unsigned reshare_age = 3;

struct Years {
  std::uint64_t each;
  std::uint64_t seeds;
  Seed first_seed;
};

// The same years as a Study of these seeds sees, with the formulas beside.
ShareFigures share_figures(const Quorum& quorum, const Years& years);

}  // namespace quorate::sim::availability
