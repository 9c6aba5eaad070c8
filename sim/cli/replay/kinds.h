// The two kinds of recordings. The module's own.

#pragma once

#include "proto/encoding/recording_reader.h"
#include "sim/cli/replay/replay.h"

namespace quorate::sim::replay {

// Both fill in the report as far as they come; an error is what keeps them from going on.
[[nodiscard]] Status replay_client(recording::Reader& reader, const LinePrinter& tell,
                                   Report& report);
[[nodiscard]] Status replay_node(recording::Reader& reader, const std::filesystem::path& folder,
                                 const LinePrinter& tell, Report& report);

// `12.304 s`, since the first entry.
std::string format_time(std::uint64_t time_ms, std::uint64_t begin_ms);

// The first difference counts.
void differs(Report& report, std::size_t entry, std::string what);

}  // namespace quorate::sim::replay
