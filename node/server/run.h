// `quorate-node run DIR`: serves until SIGTERM or SIGINT.

#pragma once

#include <chrono>
#include <filesystem>
#include <optional>

#include "crypto/base/plant.h"
#include "crypto/base/result.h"
#include "node/server/rudeness.h"
#include "proto/encoding/recording.h"

namespace quorate::node {

enum class AcceptClock { no, yes };

// Where to record what goes into the core, and how long the file may become.
struct RecordingParams {
  std::filesystem::path file;
  std::uint64_t limit_bytes = recording::Writer::usual_limit;
};

struct RunOptions {
  std::filesystem::path directory;
  AcceptClock accept_clock = AcceptClock::no;
  // For each of its address, its status page's address and its clock. Nothing: without an end. It
  // has one unless asked, because a mistyped name looks like a late network, and scripts want to
  // hear.
  std::optional<std::chrono::seconds> wait = std::chrono::minutes(5);
  std::optional<RecordingParams> record = {};
  // Only on a loopback address: for clients that are to meet bad days early.
  std::optional<server::Rudeness> rude = {};
  // Only in builds with QUORATE_PLANT, and only on a loopback address.
  plant::Bug planted = plant::Bug::none;
  // For tests, and only on a loopback address: an archive begins with segments of 16 leaves.
  bool has_small_segments = false;
};

// Logs to standard error. While the database's server, the token, the address or the right time is
// missing at the start it waits, and says so. Fails with `configuration` for what a person must
// mend, `io`, `clock_behind`. Once it listens, nothing that happens to a database's server ends it.
Status run(const RunOptions& options);

}  // namespace quorate::node
