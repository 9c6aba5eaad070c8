// `quorate-gateway run` and `check`: the process around the gateway. Files, signals and the clock
// are at home here, and nothing is decided.

#pragma once

#include <filesystem>

#include "crypto/base/result.h"

namespace quorate::gateway {

// `yes`: the memory came from a backup. What was used since nobody knows, so everything that may
// have been issued before now counts as used.
enum class Restored { no, yes };

struct RunOptions {
  std::filesystem::path config;
  Restored restored = Restored::no;
};

// Serves until SIGTERM. SIGHUP reads the policy, bundles and lists at once.
Status run(const RunOptions& options);

// Reads everything as run() would, and says in words who opens which door. Writes nothing but the
// text, and needs no memory of its own: a gateway may be running.
Result<std::string> check(const std::filesystem::path& config);

// Where sshd asks the gateway of this configuration: an absolute path, or empty where it can't.
Result<std::filesystem::path> socket_of(const std::filesystem::path& config);

}  // namespace quorate::gateway
