// "With these nodes, what availability and latency do I get, and which failures stop signing?"
//
//   QUORATE_TRY(const Scenario scenario, load(text, file));
//   QUORATE_TRY(const AvailabilityReport report, availability(scenario, options));
//   std::cout << report::text(report);                       sim/availability
//   exit(report.holds() ? 0 : 1);
//
// Years of ups and downs are drawn from the scenario, and cost little. In them, requests go through
// the client's real coordinator: each state that the quorum is ever in (who is up, silent, without
// a token, slow, lying) is tried, and what the protocol says of it is what counts; around changes
// of state requests come densely, in flight while a node goes and before the client knows. Beside
// every simulated figure stands the formula's.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "sim/availability/scenario.h"
#include "sim/world/stream.h"

namespace quorate::sim::availability {

// What came of a scenario: the figures that the report module lays out.

struct LatencyFigures {
  double p50 = 0;
  double p95 = 0;
  double p99 = 0;
  double p999 = 0;
};

// A smallest set of failures that together stop signing.
struct Cut {
  std::vector<std::string> names;  // nodes and shared causes
  std::string text;                // "both nodes in ams", "ams (site)", "a and c"
  double minutes_per_year = 0;     // simulated; shared between the cuts that were there at once
};

struct Share {
  double at;     // milliseconds
  double below;  // of the requests that were signed, 0 to 1
};

struct Step {
  double day;     // since the year began
  unsigned able;  // nodes that can sign, from here on
};

struct Compared {
  double simulated;
  double analytic;
};

struct RefreshFigures {
  double every_hours;
  double may_be_away_hours;  // one absence no longer than this never raises the alert
  double refreshes_per_year;
  double mean_age_hours;  // of the shares, at any moment
  double oldest_hours;
  Compared all_there;  // share of the time
  Compared alerts_per_year;
  Compared reshares_advised_per_year;
};

struct LossFigures {
  Compared losses_per_year;
  Compared mean_hours_without_share;
  double longest_hours_without_share;
  Compared minutes_down_per_year;  // in which the lost shares would have been enough to sign
  std::uint64_t roots_lost;        // in all years of all seeds
  Compared roots_lost_per_year;
};

struct ShareFigures {
  std::optional<RefreshFigures> refresh;  // with `refresh_every`
  std::optional<LossFigures> loss;        // where a node has `hsm_loss`
};

struct ChoiceReport {
  Threshold choice{};
  std::vector<std::string> nodes;
  ShareFigures shares;
  // Simulated.
  double availability = 0;
  double ci95_low = 0;
  double ci95_high = 0;
  double minutes_down_per_year = 0;
  double outages_per_year = 0;
  double mean_outage_hours = 0;
  double longest_outage_hours = 0;
  LatencyFigures latency_ms;
  double second_session = 0;     // share of requests that opened another ROAST session
  double failed_while_able = 0;  // share of requests that failed though enough nodes could sign
  LatencyFigures burst_ms;       // of the requests of one burst; all 0 without bursts
  std::vector<Share> latencies;
  std::vector<Step> worst_year;
  std::vector<Cut> cuts;            // by size, then by minutes
  std::uint64_t requests = 0;       // that went through the protocol
  std::uint64_t states = 0;         // distinct ones, each tried with the protocol
  double every_request_signed = 0;  // with every_request: the share that was signed
  // Computed.
  double analytic = 0;
  double analytic_minutes = 0;
  double analytic_outages = 0;
  double analytic_mean_outage_hours = 0;
  double all_asked = 0;      // of n exponential answers with mean 1, the t-th
  double exactly_asked = 0;  // of t, the last
  double standard_error = 0;
  bool is_exact = false;  // nothing in the scenario that the formula only approximates
  bool agrees = true;     // within four standard errors, where it is exact
};

struct AvailabilityReport {
  std::string title;
  std::string file;
  std::string answer;  // what the quorum survives, in a sentence
  std::uint64_t years = 0;
  std::uint64_t seeds = 0;
  bool every_request = false;
  std::vector<ChoiceReport> choices;  // the file's own first
  std::vector<std::string> lessons;   // sentences
  std::vector<std::string> notes;     // what the reader should know about how it was made

  // False: simulation and formula differ where they must not. The command fails then.
  bool holds() const;
};

struct AvailabilityOptions {
  std::optional<std::uint64_t> years;  // instead of the file's, as the next two
  std::optional<std::uint64_t> seeds;
  std::optional<std::vector<Threshold>> compare;
  Seed first_seed = 1;
  // Every request of the load, and not a sample: to confirm the sampling. Days, not years: see
  // `every_request_days`.
  bool every_request = false;
  std::uint64_t every_request_days = 30;
  std::uint64_t requests = 4000;  // of the sample, about, for each choice
  // Now and then, with what is being done: `3 of 5: year 80 of 640`.
  std::function<void(const std::string& doing)> progress{};
};

// Fails with `configuration` for a choice that no quorum can have, and with `internal` where the
// protocol made a signature that does not verify.
Result<AvailabilityReport> availability(const Scenario& scenario,
                                        const AvailabilityOptions& options = {});

struct StoryOptions {
  Seed seed = 1;
  Time length = year;
  std::size_t lines = 200;  // and no more
};

// The described situation once: what failed when, what that did to a request, and when signing
// stopped, by name.
Result<std::string> story(const Scenario& scenario, const StoryOptions& options = {});

}  // namespace quorate::sim::availability
