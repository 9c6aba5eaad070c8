// Writes metrics in Prometheus' text format, version 0.0.4.
//
//   MetricsWriter writer;
//   writer.begin("quorate_node_up", MetricType::gauge, "Whether the node answers");
//   writer.gauge({{"node", "alpha"}}, 1);
//
// Label values may hold any text, which is escaped. Metric names, label names and help texts are
// written as they are, so they must not come from users.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::text {

enum class MetricType { counter, gauge, histogram };

struct MetricLabel {
  std::string name;
  std::string value;
};
using MetricLabels = std::vector<MetricLabel>;

struct HistogramBucket {
  double upper_bound;
  std::uint64_t cumulative_count;
};

class MetricsWriter {
 public:
  // Starts a metric, to which the following samples belong. A metric without samples is omitted.
  void begin(std::string_view name, MetricType type, std::string_view help);

  void count(const MetricLabels& labels, std::uint64_t value);
  // `value` must be finite.
  void gauge(const MetricLabels& labels, double value);
  // `buckets` must ascend. The bucket without an upper bound is added, with `total_count`.
  void histogram(const std::vector<HistogramBucket>& buckets, std::uint64_t total_count,
                 double sum);

  const std::string& text() const { return text_; }

 private:
  void write_sample(std::string_view suffix, const MetricLabels& labels, const std::string& value);

  std::string text_;
  std::string name_;
  std::string header_;  // the current metric's HELP and TYPE lines, until its first sample
};

}  // namespace quorate::text
