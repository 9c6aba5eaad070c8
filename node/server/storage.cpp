#include "node/server/storage.h"

#include <algorithm>

namespace quorate::node {

status::Extras extras_of_storage(const Upkeep::Figures& figures, std::uint64_t now_ms) {
  status::Extras extras;
  extras.title = "Storage";
  const std::uint64_t megabytes = (figures.database_bytes + 999'999) / 1'000'000;
  extras.facts.emplace_back("database", std::to_string(megabytes) + " MB in use");
  const archive::State& archived = figures.archive;
  extras.facts.emplace_back(
      "archive", archived.segments == 0 ? "empty" : std::to_string(archived.leaves) + " records");
  const std::uint64_t lag_s = (now_ms - std::min(now_ms, figures.horizon_ms)) / 1000;
  // Not "up to date": the horizon keeps up also while pruning fails, which is a fault of its own.
  extras.facts.emplace_back(
      "pruning horizon",
      lag_s < 3600 ? "follows the clock" : status::format_span(lag_s) + " behind the clock");

  const auto gauge = [&extras](const char* metric, const char* help, std::uint64_t value) {
    extras.figures.push_back({metric, status::Figure::Kind::gauge, help});
    extras.figures.back().values.push_back({{}, value});
  };
  gauge("quorate_database_bytes", "How many bytes of the database are in use",
        figures.database_bytes);
  gauge("quorate_horizon_lag_seconds",
        "How far the time by which the node prunes, erases and archives is behind its clock",
        lag_s);
  gauge("quorate_archive_records", "Records of the ledger that have moved to the archive",
        archived.leaves);
  gauge("quorate_archive_bad_files", "Files of the archive that are known to be missing or damaged",
        archived.bad_files);
  return extras;
}

}  // namespace quorate::node
