#include "platform/text/metrics_writer.h"

#include <gtest/gtest.h>

namespace quorate::text {
namespace {

TEST(MetricsWriters, EscapeLabelValuesAndOmitMetricsWithoutSamples) {
  MetricsWriter writer;
  writer.begin("unused", MetricType::gauge, "Has no sample");
  writer.begin("requests_total", MetricType::counter, "Requests");
  writer.count({{"who", "a\"} 1\nb\\"}, {"code", ""}}, 3);
  writer.count({}, 4);
  EXPECT_EQ(writer.text(), R"(# HELP requests_total Requests
# TYPE requests_total counter
requests_total{who="a\"} 1\nb\\",code=""} 3
requests_total 4
)");
}

TEST(MetricsWriters, KeepTimestampsAndBucketBoundsExact) {
  MetricsWriter writer;
  writer.begin("start_seconds", MetricType::gauge, "Start");
  writer.gauge({}, 1'799'041'390'123.0 / 1000);
  writer.begin("duration_seconds", MetricType::histogram, "Duration");
  writer.histogram({{300 / 1e6, 1}, {3, 2}}, 5, 40.5);
  EXPECT_EQ(writer.text(), R"(# HELP start_seconds Start
# TYPE start_seconds gauge
start_seconds 1799041390.123
# HELP duration_seconds Duration
# TYPE duration_seconds histogram
duration_seconds_count 5
duration_seconds_sum 40.5
duration_seconds_bucket{le="0.0003"} 1
duration_seconds_bucket{le="3"} 2
duration_seconds_bucket{le="+Inf"} 5
)");
}

}  // namespace
}  // namespace quorate::text
