#include "proto/status/metrics.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "platform/text/metrics_writer.h"

namespace quorate::status {
namespace {

using text::MetricsWriter;
using text::MetricType;

void add_durations(MetricsWriter& writer, const Tally::Durations& durations) {
  constexpr double us_per_second = 1e6;
  std::vector<text::HistogramBucket> buckets;
  std::uint64_t count = 0;
  for (std::size_t i = 0; i < Tally::bounds_us.size(); ++i) {
    count += durations.counts[i];
    buckets.push_back({static_cast<double>(Tally::bounds_us[i]) / us_per_second, count});
  }
  count += durations.counts.back();
  if (count == 0) return;  // This program does not measure durations, or has decided nothing yet.
  writer.histogram(buckets, count, static_cast<double>(durations.sum_us) / us_per_second);
}

double truth(bool value) { return value ? 1 : 0; }

void add_roots(MetricsWriter& writer, const std::vector<Root>& roots) {
  writer.begin("quorate_root_spare_nodes", MetricType::gauge,
               "How many more members may fail before the root can't sign; below 0: it can't");
  for (const Root& root : roots) {
    if (root.usable && root.lifecycle.is_in_use()) {
      writer.gauge({{"root", root.name}}, static_cast<double>(root.spare()));
    }
  }
  writer.begin("quorate_root_share_usable", MetricType::gauge,
               "Whether this node can sign with its share of the root");
  for (const Root& root : roots) {
    if (!root.usable && root.lifecycle.is_in_use())
      writer.gauge({{"root", root.name}}, truth(root.missing.empty()));
  }
  writer.begin("quorate_root_redundancy", MetricType::gauge,
               "How many members of the root may fail: their number less the threshold");
  for (const Root& root : roots) {
    if (!root.usable && root.lifecycle.is_in_use())
      writer.gauge({{"root", root.name}}, root.members - root.threshold);
  }
  writer.begin("quorate_handover_pending", MetricType::gauge,
               "Whether a member signs nothing until it has had the hand-over of a reshare");
  for (const Root& root : roots) {
    const auto waiting = std::ranges::count(root.lifecycle.notices,
                                            wire::RootState::handover_pending, &Notice::code);
    if (root.lifecycle.is_in_use()) writer.gauge({{"root", root.name}}, truth(waiting > 0));
  }
  writer.begin("quorate_root_reshares_left", MetricType::gauge,
               "How many reshares or repairs an RSA root has left at least");
  for (const Root& root : roots) {
    if (root.lifecycle.reshares_left)
      writer.gauge({{"root", root.name}}, static_cast<double>(*root.lifecycle.reshares_left));
  }
}

void add_lifecycles(MetricsWriter& writer, const std::vector<Root>& roots) {
  writer.begin("quorate_root_info", MetricType::gauge,
               "1, with the root's state and whether it was imported");
  for (const Root& root : roots) {
    writer.gauge({{"root", root.name},
                  {"state", name(root.lifecycle.state)},
                  {"imported", root.lifecycle.is_imported ? "true" : "false"}},
                 1);
  }
  const auto where_known = [&](std::uint64_t Lifecycle::* value) {
    for (const Root& root : roots) {
      if (!root.lifecycle.is_in_use() || root.lifecycle.*value == 0) continue;
      writer.gauge({{"root", root.name}}, static_cast<double>(root.lifecycle.*value));
    }
  };
  writer.begin("quorate_root_epoch", MetricType::gauge, "The epoch of the root's shares");
  where_known(&Lifecycle::epoch);
  writer.begin("quorate_root_shares_timestamp_seconds", MetricType::gauge,
               "When the ceremony began that made the shares");
  where_known(&Lifecycle::shares_since_s);
  writer.begin("quorate_root_refresh_interval_seconds", MetricType::gauge,
               "How often the shares are to be refreshed");
  where_known(&Lifecycle::refresh_every_s);
  writer.begin("quorate_root_expiry_timestamp_seconds", MetricType::gauge,
               "When the own certificate of an X.509 root ends");
  where_known(&Lifecycle::certificate_until_s);
  writer.begin("quorate_root_missing_from_refresh", MetricType::gauge,
               "1 for each member that would hold a refresh up");
  for (const Root& root : roots) {
    for (const Missing& missing : root.lifecycle.missing_from_refresh) {
      writer.gauge({{"root", root.name}, {"node", missing.node}}, 1);
    }
  }
  writer.begin("quorate_root_notice", MetricType::gauge,
               "1 for each notice about the root, by its stable code");
  for (const Root& root : roots) {
    std::set<std::pair<std::string, std::string>> once;
    for (const Notice& notice : root.lifecycle.notices)
      once.emplace(notice.code.text(), notice.node);
    for (const auto& [code, node] : once) {
      writer.gauge({{"root", root.name}, {"code", code}, {"node", node}}, 1);
    }
  }
}

void add_issued(MetricsWriter& writer, const std::vector<Root>& roots) {
  const auto add_gauges = [&](std::uint64_t Issued::* time) {
    for (const Root& root : roots) {
      for (const Issued& issued : root.issued)
        writer.gauge({{"root", root.name}, {"name", issued.name}},
                     static_cast<double>(issued.*time));
    }
  };
  writer.begin("quorate_certificate_start_timestamp_seconds", MetricType::gauge,
               "When the newest certificate begins that this node signed for the name");
  add_gauges(&Issued::from_s);
  writer.begin("quorate_certificate_expiry_timestamp_seconds", MetricType::gauge,
               "When that newest certificate ends; other nodes may have signed a newer one");
  add_gauges(&Issued::until_s);
}

void add_nodes(MetricsWriter& writer, const std::vector<Node>& nodes) {
  writer.begin("quorate_node_up", MetricType::gauge, "Whether the node answers");
  for (const Node& node : nodes) writer.gauge({{"node", node.name}}, truth(node.is_reachable));
  writer.begin("quorate_custody_ready", MetricType::gauge, "Whether the node can use its keys");
  for (const Node& node : nodes) {
    if (node.is_reachable) writer.gauge({{"node", node.name}}, truth(node.has_custody()));
  }
  writer.begin("quorate_ceremonies_waiting", MetricType::gauge,
               "Ceremonies and retirements that lack only the word of the node's operator");
  for (const Node& node : nodes) {
    if (!node.is_reachable) continue;
    writer.gauge({{"node", node.name}}, static_cast<double>(node.unaccepted.size()));
  }
  writer.begin("quorate_ledger_records", MetricType::gauge, "Size of the node's ledger");
  for (const Node& node : nodes) {
    if (node.ledger) {
      writer.gauge({{"node", node.name}}, static_cast<double>(node.ledger->records));
    }
  }
  writer.begin("quorate_ledger_rewritten", MetricType::gauge,
               "Whether the node showed a smaller ledger than before, or another one");
  for (const Node& node : nodes) {
    writer.gauge({{"node", node.name}}, truth(node.is_rewritten));
  }
}

void add_faults(MetricsWriter& writer, const std::vector<Node>& nodes) {
  writer.begin("quorate_node_fault", MetricType::gauge,
               "1 for each reason for which the node refuses, and each warning, by stable code");
  std::set<std::tuple<std::string, std::string, std::string, bool>> once;
  for (const Node& node : nodes) {
    for (const wire::HealthFault& fault : node.faults)
      once.emplace(node.name, fault.code.text(), fault.root, fault.refuses);
  }
  for (const auto& [node, code, root, refuses] : once) {
    writer.gauge(
        {{"node", node}, {"code", code}, {"root", root}, {"refuses", refuses ? "true" : "false"}},
        1);
  }
}

void add_replicas(MetricsWriter& writer, const std::vector<Node>& nodes) {
  writer.begin("quorate_replica_info", MetricType::gauge,
               "1 for each replica of the node, with its state and its release");
  for (const Node& node : nodes) {
    for (const wire::ReplicaHealth& replica : node.replicas) {
      writer.gauge({{"node", node.name},
                    {"replica", replica.name},
                    {"state", replica.state.text()},
                    {"release", replica.release}},
                   1);
    }
  }
  writer.begin("quorate_replica_serving", MetricType::gauge, "Whether the replica serves");
  for (const Node& node : nodes) {
    for (const wire::ReplicaHealth& replica : node.replicas)
      writer.gauge({{"node", node.name}, {"replica", replica.name}}, truth(is_serving(replica)));
  }
  writer.begin("quorate_replica_heard_timestamp_seconds", MetricType::gauge,
               "When the replica last had its turn, by the clock of the database's server");
  for (const Node& node : nodes) {
    for (const wire::ReplicaHealth& replica : node.replicas)
      writer.gauge({{"node", node.name}, {"replica", replica.name}},
                   static_cast<double>(replica.heard_s));
  }
}

void add_own_health(MetricsWriter& writer, const std::string& node, const wire::Health& own) {
  writer.begin("quorate_own_replica_info", MetricType::gauge,
               "1, with the node that this process is a replica of, and its name there");
  for (const wire::ReplicaHealth& replica : own.replicas) {
    if (replica.is_self) writer.gauge({{"node", node}, {"replica", replica.name}}, 1);
  }
  writer.begin("quorate_clock_timestamp_seconds", MetricType::gauge, "The node's clock");
  if (own.time_s != 0) writer.gauge({{"node", node}}, static_cast<double>(own.time_s));
  const auto add_gauges = [&](std::uint64_t wire::ListHealth::* value) {
    for (const wire::ListHealth& list : own.lists)
      writer.gauge({{"root", list.root}}, static_cast<double>(list.*value));
  };
  writer.begin("quorate_list_next_update_timestamp_seconds", MetricType::gauge,
               "When the node's newest revocation list is overdue, and its CRLs end");
  add_gauges(&wire::ListHealth::next_update);
  writer.begin("quorate_list_bytes", MetricType::gauge, "The size of that list");
  add_gauges(&wire::ListHealth::bytes);
  writer.begin("quorate_bundle_expiry_timestamp_seconds", MetricType::gauge,
               "When the node's newest trust bundle expires");
  if (own.bundle_version != 0) writer.gauge({}, static_cast<double>(own.bundle_expires));
}

void add_documents(MetricsWriter& writer, const std::vector<Document>& documents) {
  writer.begin("quorate_document_valid_until_timestamp_seconds", MetricType::gauge,
               "When the trust bundle or the revocation list is too old, and nobody is let in");
  for (const Document& document : documents) {
    const bool is_bundle = document.kind == Document::Kind::bundle;
    writer.gauge({{"document", is_bundle ? "bundle" : "revocation"}},
                 static_cast<double>(document.until_s));
  }
}

void add_waiting(MetricsWriter& writer, const std::vector<Waiting>& waiting) {
  writer.begin("quorate_requests_waiting", MetricType::gauge,
               "Requests that only approvals are missing for");
  writer.gauge({}, static_cast<double>(waiting.size()));
  writer.begin("quorate_oldest_waiting_request_timestamp_seconds", MetricType::gauge,
               "Since when the oldest of those requests waits");
  if (waiting.empty()) return;
  const auto oldest = std::ranges::min_element(waiting, {}, &Waiting::since_s);
  writer.gauge({}, static_cast<double>(oldest->since_s));
}

void add_connections(MetricsWriter& writer, const Connections& counts) {
  writer.begin("quorate_connections", MetricType::gauge,
               "Open connections, of known clients and of guests");
  writer.gauge({{"kind", "client"}}, static_cast<double>(counts.clients));
  writer.gauge({{"kind", "guest"}}, static_cast<double>(counts.guests));
  writer.begin("quorate_guests_total", MetricType::counter,
               "Connections of guests since the start");
  writer.count({}, counts.guests_admitted);
  writer.begin("quorate_guests_displaced_total", MetricType::counter,
               "Connections of guests that were closed to make room for newer ones");
  writer.count({}, counts.guests_displaced);
  writer.begin("quorate_clients_turned_away_total", MetricType::counter,
               "Handshakes that ended because the node does not know the key");
  writer.count({}, counts.turned_away);
}

void add_figure(MetricsWriter& writer, const Figure& figure) {
  const bool is_counter = figure.kind == Figure::Kind::counter;
  writer.begin(figure.name, is_counter ? MetricType::counter : MetricType::gauge, figure.help);
  for (const Figure::Value& value : figure.values) {
    text::MetricLabels labels;
    for (const auto& [label, text] : value.labels) labels.push_back({label, text});
    if (is_counter) {
      writer.count(labels, value.number);
    } else {
      writer.gauge(labels, static_cast<double>(value.number));
    }
  }
}

}  // namespace

std::string metrics(const Overview& overview) {
  MetricsWriter writer;
  writer.begin("quorate_build_info", MetricType::gauge, "1, with the version that runs");
  writer.gauge({{"version", overview.version}}, 1);
  writer.begin("quorate_start_time_seconds", MetricType::gauge, "When it was started");
  writer.gauge({}, static_cast<double>(overview.started_ms) / 1000);
  writer.begin("quorate_disk_failed", MetricType::gauge,
               "Whether its disk or database fails now, or a sync failed since it was started");
  const bool is_failing =
      std::ranges::any_of(overview.own.faults, [](const wire::HealthFault& fault) {
        return fault.code == wire::FaultCode::disk_unwritable ||
               fault.code == Code::ledger_unavailable;
      });
  writer.gauge({}, truth(is_failing || !overview.disk_problem.empty()));
  writer.begin("quorate_decisions_total", MetricType::counter,
               "Decisions since the start, by outcome and stable code");
  for (const auto& [key, count] : overview.tally.totals()) {
    writer.count({{"outcome", std::string(name(key.first))}, {"code", key.second}}, count);
  }
  writer.begin("quorate_decision_duration_seconds", MetricType::histogram,
               "From the question to the decision");
  add_durations(writer, overview.tally.durations());
  add_waiting(writer, overview.waiting);
  if (overview.connections) add_connections(writer, *overview.connections);
  writer.begin("quorate_acme_looks_total", MetricType::counter,
               "Validations of ACME challenges since the start, by method and stable code");
  for (const auto& [key, count] : overview.validations)
    writer.count({{"method", key.first}, {"code", key.second}}, count);
  add_roots(writer, overview.roots);
  add_lifecycles(writer, overview.roots);
  add_issued(writer, overview.roots);
  add_nodes(writer, overview.nodes);
  add_faults(writer, overview.nodes);
  add_replicas(writer, overview.nodes);
  add_own_health(writer, overview.name, overview.own);
  add_documents(writer, overview.documents);
  for (const Figure& figure : overview.extras.figures) add_figure(writer, figure);
  return writer.text();
}

}  // namespace quorate::status
