#include "platform/text/metrics_writer.h"

#include <locale>
#include <sstream>
#include <utility>

namespace quorate::text {
namespace {

const char* metric_type_name(MetricType type) {
  switch (type) {
    case MetricType::counter: return "counter";
    case MetricType::gauge: return "gauge";
    case MetricType::histogram: break;
  }
  return "histogram";
}

// Sixteen digits keep a timestamp in milliseconds exact, and still print 0.0003 as it is written.
// Prometheus identifies a bucket by the text of its bound, so this format must stay the same.
std::string format_metric_value(double value) {
  std::ostringstream out;
  out.imbue(std::locale::classic());
  out.precision(16);
  out << value;
  return out.str();
}

std::string escape_label_value(std::string_view value) {
  std::string escaped;
  for (const char c : value) {
    if (c == '\\' || c == '"' || c == '\n') escaped += '\\';
    escaped += c == '\n' ? 'n' : c;
  }
  return escaped;
}

}  // namespace

void MetricsWriter::begin(std::string_view name, MetricType type, std::string_view help) {
  name_ = name;
  header_ = "# HELP " + name_ + " " + std::string(help) + "\n# TYPE " + name_ + " " +
            metric_type_name(type) + "\n";
}

void MetricsWriter::count(const MetricLabels& labels, std::uint64_t value) {
  write_sample("", labels, std::to_string(value));
}

void MetricsWriter::gauge(const MetricLabels& labels, double value) {
  write_sample("", labels, format_metric_value(value));
}

void MetricsWriter::histogram(const std::vector<HistogramBucket>& buckets,
                              std::uint64_t total_count, double sum) {
  write_sample("_count", {}, std::to_string(total_count));
  write_sample("_sum", {}, format_metric_value(sum));
  for (const HistogramBucket& bucket : buckets) {
    write_sample("_bucket", {{"le", format_metric_value(bucket.upper_bound)}},
                 std::to_string(bucket.cumulative_count));
  }
  write_sample("_bucket", {{"le", "+Inf"}}, std::to_string(total_count));
}

void MetricsWriter::write_sample(std::string_view suffix, const MetricLabels& labels,
                                 const std::string& value) {
  text_.append(std::exchange(header_, {})).append(name_).append(suffix);
  const char* separator = "{";
  for (const MetricLabel& label : labels) {
    text_ +=
        std::exchange(separator, ",") + label.name + "=\"" + escape_label_value(label.value) + "\"";
  }
  text_ += (labels.empty() ? " " : "} ") + value + "\n";
}

}  // namespace quorate::text
