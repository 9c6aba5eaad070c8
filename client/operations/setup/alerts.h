// The files with which Prometheus watches a quorum.
//
//   quorate.rules.yml     the alerts of deploy/prometheus/
//   quorate.targets.yml   the nodes; Prometheus reads it again by itself
//   prometheus.yml        names both

#pragma once

#include "client/operations/base/client.h"
#include "proto/wire/cards.h"

namespace quorate::operations {

struct ScrapeTarget {
  std::string node;
  std::string address;  // HOST:PORT

  friend bool operator==(const ScrapeTarget&, const ScrapeTarget&) = default;
};

// A node, and the address that its card has for metrics.
struct WatchedNode {
  std::string name;
  std::optional<settings::Address> web;
};
// `typed` are NODE=HOST:PORT, and go before the cards. Fails with `usage` unless every node has an
// address of its own: a node that nobody watches would fail unnoticed.
CommandResult<std::vector<ScrapeTarget>> scrape_targets(const std::vector<WatchedNode>& nodes,
                                                        const std::vector<std::string>& typed);

struct AlertParams {
  std::vector<std::string> cards;    // files; none: the nodes of the home's roster are asked
  std::vector<std::string> targets;  // NODE=HOST:PORT
  std::string alertmanager = "localhost:9093";
  Path folder = ".";
  bool is_forced = false;  // replace a prometheus.yml that somebody else wrote
};

struct WrittenAlerts {
  std::vector<ScrapeTarget> targets;
  std::vector<Path> files{};
  bool needs_merge = false;  // prometheus.yml was kept, and the last of `files` has what it lacks
};
// Writes nothing unless all targets are known.
CommandResult<WrittenAlerts> set_up_alerts(const ClientOptions& options, const Observer& observer,
                                           const AlertParams& params);

}  // namespace quorate::operations
