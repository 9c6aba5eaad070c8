#include "proto/status/metrics.h"

#include <algorithm>
#include <set>
#include <tuple>

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

namespace quorate::status {
namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;
using Labels = std::vector<ClientMetric::Label>;

constexpr double a_second_us = 1e6;

class Families {
 public:
  // What follows belongs to this name.
  void begin(const char* name, MetricType type, const char* help) {
    all_.push_back({name, help, type, {}});
  }

  void count(Labels labels, std::uint64_t value) {
    ClientMetric metric;
    metric.label = std::move(labels);
    metric.counter.value = static_cast<double>(value);
    all_.back().metric.push_back(std::move(metric));
  }

  void gauge(Labels labels, double value) {
    ClientMetric metric;
    metric.label = std::move(labels);
    metric.gauge.value = value;
    all_.back().metric.push_back(std::move(metric));
  }

  void histogram(const Tally::Durations& durations) {
    ClientMetric metric;
    std::uint64_t below = 0;
    for (std::size_t i = 0; i < Tally::bounds_us.size(); ++i) {
      below += durations.counts[i];
      metric.histogram.bucket.push_back(
          {below, static_cast<double>(Tally::bounds_us[i]) / a_second_us});
    }
    metric.histogram.sample_count = below + durations.counts.back();
    if (metric.histogram.sample_count == 0) return;  // nobody measures it here, or not yet
    metric.histogram.sample_sum = static_cast<double>(durations.sum_us) / a_second_us;
    all_.back().metric.push_back(std::move(metric));
  }

  // Names under which there is nothing to say are left out.
  std::string text() {
    std::erase_if(all_, [](const MetricFamily& family) { return family.metric.empty(); });
    return prometheus::TextSerializer().Serialize(all_);
  }

 private:
  std::vector<MetricFamily> all_;
};

double truth(bool value) { return value ? 1 : 0; }

void add_roots(Families& families, const std::vector<Root>& roots) {
  families.begin("quorate_root_spare_nodes", MetricType::Gauge,
                 "How many more members may fail before the root can't sign; below 0: it can't");
  for (const Root& root : roots) {
    if (root.usable && root.life.is_in_use()) {
      families.gauge({{"root", root.name}}, static_cast<double>(root.spare()));
    }
  }
  families.begin("quorate_root_share_usable", MetricType::Gauge,
                 "Whether this node can sign with its share of the root");
  for (const Root& root : roots) {
    if (!root.usable && root.life.is_in_use())
      families.gauge({{"root", root.name}}, truth(root.missing.empty()));
  }
  families.begin("quorate_root_redundancy", MetricType::Gauge,
                 "How many members of the root may fail: their number less the threshold");
  for (const Root& root : roots) {
    if (!root.usable && root.life.is_in_use())
      families.gauge({{"root", root.name}}, root.members - root.threshold);
  }
  families.begin("quorate_handover_pending", MetricType::Gauge,
                 "Whether a member signs nothing until it has had the hand-over of a reshare");
  for (const Root& root : roots) {
    const auto waiting = std::ranges::count(root.life.notices, "handover_pending", &Notice::code);
    if (root.life.is_in_use()) families.gauge({{"root", root.name}}, truth(waiting > 0));
  }
  families.begin("quorate_root_reshares_left", MetricType::Gauge,
                 "How many reshares or repairs an RSA root has left at least");
  for (const Root& root : roots) {
    if (root.life.reshares_left)
      families.gauge({{"root", root.name}}, static_cast<double>(*root.life.reshares_left));
  }
}

void add_lifecycles(Families& families, const std::vector<Root>& roots) {
  families.begin("quorate_root_info", MetricType::Gauge,
                 "1, with the root's state and whether it was imported");
  for (const Root& root : roots) {
    families.gauge({{"root", root.name},
                    {"state", name(root.life.state)},
                    {"imported", root.life.is_imported ? "true" : "false"}},
                   1);
  }
  const auto where_known = [&](std::uint64_t Lifecycle::* value) {
    for (const Root& root : roots) {
      if (!root.life.is_in_use() || root.life.*value == 0) continue;
      families.gauge({{"root", root.name}}, static_cast<double>(root.life.*value));
    }
  };
  families.begin("quorate_root_epoch", MetricType::Gauge, "The epoch of the root's shares");
  where_known(&Lifecycle::epoch);
  families.begin("quorate_root_shares_timestamp_seconds", MetricType::Gauge,
                 "When the ceremony began that made the shares");
  where_known(&Lifecycle::shares_since_s);
  families.begin("quorate_root_refresh_interval_seconds", MetricType::Gauge,
                 "How often the shares are to be refreshed");
  where_known(&Lifecycle::refresh_every_s);
  families.begin("quorate_root_expiry_timestamp_seconds", MetricType::Gauge,
                 "When the own certificate of an X.509 root ends");
  where_known(&Lifecycle::certificate_until_s);
  families.begin("quorate_root_missing_from_refresh", MetricType::Gauge,
                 "1 for each member that would hold a refresh up");
  for (const Root& root : roots) {
    for (const Missing& missing : root.life.missing_from_refresh) {
      families.gauge({{"root", root.name}, {"node", missing.node}}, 1);
    }
  }
  families.begin("quorate_root_notice", MetricType::Gauge,
                 "1 for each notice about the root, by its stable code");
  for (const Root& root : roots) {
    std::set<std::pair<std::string, std::string>> once;
    for (const Notice& notice : root.life.notices) once.emplace(notice.code, notice.node);
    for (const auto& [code, node] : once) {
      families.gauge({{"root", root.name}, {"code", code}, {"node", node}}, 1);
    }
  }
}

void add_issued(Families& families, const std::vector<Root>& roots) {
  const auto add_gauges = [&](std::uint64_t Issued::* time) {
    for (const Root& root : roots) {
      for (const Issued& issued : root.issued)
        families.gauge({{"root", root.name}, {"name", issued.name}},
                       static_cast<double>(issued.*time));
    }
  };
  families.begin("quorate_certificate_start_timestamp_seconds", MetricType::Gauge,
                 "When the newest certificate begins that this node signed for the name");
  add_gauges(&Issued::from_s);
  families.begin("quorate_certificate_expiry_timestamp_seconds", MetricType::Gauge,
                 "When that newest certificate ends; other nodes may have signed a newer one");
  add_gauges(&Issued::until_s);
}

void add_nodes(Families& families, const std::vector<Node>& nodes) {
  families.begin("quorate_node_up", MetricType::Gauge, "Whether the node answers");
  for (const Node& node : nodes) families.gauge({{"node", node.name}}, truth(node.is_reachable));
  families.begin("quorate_custody_ready", MetricType::Gauge, "Whether the node can use its keys");
  for (const Node& node : nodes) {
    if (node.is_reachable) families.gauge({{"node", node.name}}, truth(node.has_custody()));
  }
  families.begin("quorate_ceremonies_waiting", MetricType::Gauge,
                 "Ceremonies and retirements that lack only the word of the node's operator");
  for (const Node& node : nodes) {
    if (!node.is_reachable) continue;
    families.gauge({{"node", node.name}}, static_cast<double>(node.unaccepted.size()));
  }
  families.begin("quorate_ledger_records", MetricType::Gauge, "Size of the node's ledger");
  for (const Node& node : nodes) {
    if (node.ledger) {
      families.gauge({{"node", node.name}}, static_cast<double>(node.ledger->records));
    }
  }
  families.begin("quorate_ledger_rewritten", MetricType::Gauge,
                 "Whether the node showed a smaller ledger than before, or another one");
  for (const Node& node : nodes) {
    families.gauge({{"node", node.name}}, truth(node.is_rewritten));
  }
}

void add_faults(Families& families, const std::vector<Node>& nodes) {
  families.begin("quorate_node_fault", MetricType::Gauge,
                 "1 for each reason for which the node refuses, and each warning, by stable code");
  std::set<std::tuple<std::string, std::string, std::string, bool>> once;
  for (const Node& node : nodes) {
    for (const wire::HealthFault& fault : node.faults)
      once.emplace(node.name, fault.code, fault.root, fault.refuses);
  }
  for (const auto& [node, code, root, refuses] : once) {
    families.gauge(
        {{"node", node}, {"code", code}, {"root", root}, {"refuses", refuses ? "true" : "false"}},
        1);
  }
}

void add_replicas(Families& families, const std::vector<Node>& nodes) {
  families.begin("quorate_replica_info", MetricType::Gauge,
                 "1 for each replica of the node, with its state and its release");
  for (const Node& node : nodes) {
    for (const wire::ReplicaHealth& replica : node.replicas) {
      families.gauge({{"node", node.name},
                      {"replica", replica.name},
                      {"state", replica.state},
                      {"release", replica.release}},
                     1);
    }
  }
  families.begin("quorate_replica_serving", MetricType::Gauge, "Whether the replica serves");
  for (const Node& node : nodes) {
    for (const wire::ReplicaHealth& replica : node.replicas)
      families.gauge({{"node", node.name}, {"replica", replica.name}}, truth(is_serving(replica)));
  }
  families.begin("quorate_replica_heard_timestamp_seconds", MetricType::Gauge,
                 "When the replica last had its turn, by the clock of the database's server");
  for (const Node& node : nodes) {
    for (const wire::ReplicaHealth& replica : node.replicas)
      families.gauge({{"node", node.name}, {"replica", replica.name}},
                     static_cast<double>(replica.heard_s));
  }
}

void add_own_health(Families& families, const std::string& node, const wire::Health& own) {
  families.begin("quorate_own_replica_info", MetricType::Gauge,
                 "1, with the node that this process is a replica of, and its name there");
  for (const wire::ReplicaHealth& replica : own.replicas) {
    if (replica.is_self) families.gauge({{"node", node}, {"replica", replica.name}}, 1);
  }
  families.begin("quorate_clock_timestamp_seconds", MetricType::Gauge, "The node's clock");
  if (own.time_s != 0) families.gauge({{"node", node}}, static_cast<double>(own.time_s));
  const auto add_gauges = [&](std::uint64_t wire::ListHealth::* value) {
    for (const wire::ListHealth& list : own.lists)
      families.gauge({{"root", list.root}}, static_cast<double>(list.*value));
  };
  families.begin("quorate_list_next_update_timestamp_seconds", MetricType::Gauge,
                 "When the node's newest revocation list is overdue, and its CRLs end");
  add_gauges(&wire::ListHealth::next_update);
  families.begin("quorate_list_bytes", MetricType::Gauge, "The size of that list");
  add_gauges(&wire::ListHealth::bytes);
  families.begin("quorate_bundle_expiry_timestamp_seconds", MetricType::Gauge,
                 "When the node's newest trust bundle expires");
  if (own.bundle_version != 0) families.gauge({}, static_cast<double>(own.bundle_expires));
}

void add_documents(Families& families, const std::vector<Document>& documents) {
  families.begin("quorate_document_valid_until_timestamp_seconds", MetricType::Gauge,
                 "When the trust bundle or the revocation list is too old, and nobody is let in");
  for (const Document& document : documents) {
    const bool is_bundle = document.kind == Document::Kind::bundle;
    families.gauge({{"document", is_bundle ? "bundle" : "revocation"}},
                   static_cast<double>(document.until_s));
  }
}

void add_waiting(Families& families, const std::vector<Waiting>& waiting) {
  families.begin("quorate_requests_waiting", MetricType::Gauge,
                 "Requests that only approvals are missing for");
  families.gauge({}, static_cast<double>(waiting.size()));
  families.begin("quorate_oldest_waiting_request_timestamp_seconds", MetricType::Gauge,
                 "Since when the oldest of those requests waits");
  if (waiting.empty()) return;
  const auto oldest = std::ranges::min_element(waiting, {}, &Waiting::since_s);
  families.gauge({}, static_cast<double>(oldest->since_s));
}

void add_connections(Families& families, const Connections& counts) {
  families.begin("quorate_connections", MetricType::Gauge,
                 "Open connections, of known clients and of guests");
  families.gauge({{"kind", "client"}}, static_cast<double>(counts.clients));
  families.gauge({{"kind", "guest"}}, static_cast<double>(counts.guests));
  families.begin("quorate_guests_total", MetricType::Counter,
                 "Connections of guests since the start");
  families.count({}, counts.guests_admitted);
  families.begin("quorate_guests_displaced_total", MetricType::Counter,
                 "Connections of guests that were closed to make room for newer ones");
  families.count({}, counts.guests_displaced);
  families.begin("quorate_clients_turned_away_total", MetricType::Counter,
                 "Handshakes that ended because the node does not know the key");
  families.count({}, counts.turned_away);
}

void add_figure(Families& families, const Figure& figure) {
  const bool is_counter = figure.kind == Figure::Kind::counter;
  families.begin(figure.name.c_str(), is_counter ? MetricType::Counter : MetricType::Gauge,
                 figure.help.c_str());
  for (const Figure::Value& value : figure.values) {
    Labels labels;
    for (const auto& [label, text] : value.labels) labels.push_back({label, text});
    if (is_counter) {
      families.count(std::move(labels), value.number);
    } else {
      families.gauge(std::move(labels), static_cast<double>(value.number));
    }
  }
}

}  // namespace

std::string metrics(const Overview& overview) {
  Families families;
  families.begin("quorate_build_info", MetricType::Gauge, "1, with the version that runs");
  families.gauge({{"version", overview.version}}, 1);
  families.begin("quorate_start_time_seconds", MetricType::Gauge, "When it was started");
  families.gauge({}, static_cast<double>(overview.started_ms) / 1000);
  families.begin("quorate_disk_failed", MetricType::Gauge,
                 "Whether its disk or database fails now, or a sync failed since it was started");
  const bool is_failing =
      std::ranges::any_of(overview.own.faults, [](const wire::HealthFault& fault) {
        return fault.code == wire::disk_unwritable || fault.code == name(Code::ledger_unavailable);
      });
  families.gauge({}, truth(is_failing || !overview.disk_problem.empty()));
  families.begin("quorate_decisions_total", MetricType::Counter,
                 "Decisions since the start, by outcome and stable code");
  for (const auto& [key, count] : overview.tally.totals()) {
    families.count({{"outcome", std::string(name(key.first))}, {"code", key.second}}, count);
  }
  families.begin("quorate_decision_duration_seconds", MetricType::Histogram,
                 "From the question to the decision");
  families.histogram(overview.tally.durations());
  add_waiting(families, overview.waiting);
  if (overview.connections) add_connections(families, *overview.connections);
  families.begin("quorate_acme_looks_total", MetricType::Counter,
                 "Validations of ACME challenges since the start, by method and stable code");
  for (const auto& [key, count] : overview.validations)
    families.count({{"method", key.first}, {"code", key.second}}, count);
  add_roots(families, overview.roots);
  add_lifecycles(families, overview.roots);
  add_issued(families, overview.roots);
  add_nodes(families, overview.nodes);
  add_faults(families, overview.nodes);
  add_replicas(families, overview.nodes);
  add_own_health(families, overview.name, overview.own);
  add_documents(families, overview.documents);
  for (const Figure& figure : overview.extras.figures) add_figure(families, figure);
  return families.text();
}

}  // namespace quorate::status
