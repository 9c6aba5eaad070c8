#include "client/audit/change_check.h"

#include "client/home/files.h"
#include "crypto/base/hex.h"
#include "proto/encoding/layout.h"

namespace quorate::audit {

Result<SeenChanges> read_seen_changes(const std::filesystem::path& audit_folder) {
  SeenChanges seen;
  if (!home::is_there(audit_folder / "changes")) return seen;
  QUORATE_TRY(const std::string text,
              home::read_file(audit_folder / "changes", std::size_t{256} << 20));
  encoding::Reader in(bytes_of(text));
  constexpr const char* label = "the file audit/changes, which you may remove";
  QUORATE_TRY(seen.root_id, in.array<32>(label));
  QUORATE_TRY(seen.fetched_s, in.u64(label));
  while (!in.finish(label)) {
    QUORATE_TRY(const Hash document, in.array<32>(label));
    SeenChanges::Change& change = seen.by_document[document];
    QUORATE_TRY(change.first_seen_s, in.u64(label));
    QUORATE_TRY(change.names, in.text(UINT8_MAX, label));
  }
  return seen;
}

Status write_seen_changes(const std::filesystem::path& audit_folder, const SeenChanges& seen) {
  encoding::Writer out;
  out.raw(seen.root_id).u64(seen.fetched_s);
  for (const auto& [document, change] : seen.by_document)
    out.raw(document).u64(change.first_seen_s).text(change.names.substr(0, UINT8_MAX));
  return home::write_file(audit_folder / "changes", text_of(out.bytes()), 0600,
                          home::Existing::replace);
}

void ChangeCheck::take(const std::string& node, const Approved& approved, std::uint32_t ledger) {
  constexpr std::uint64_t time_to_publish_s = 600;
  if (statement::Kind{approved.kind} != statement::Kind::change ||
      approved.root_id != seen_.root_id)
    return;
  if (seen_.by_document.contains(approved.document)) {
    recorded_.insert(approved.document);
  } else if (approved.time_ms / 1000 + time_to_publish_s < seen_.fetched_s &&
             ++withheld_counts_[ledger] <= max_withheld) {
    withheld_.try_emplace({approved.document, ledger},
                          Finding{Kind::change_withheld,
                                  {node},
                                  node + " approved the change " + to_hex(approved.request_id) +
                                      ", which no node holds",
                                  {{node, approved.index}},
                                  {},
                                  to_hex(approved.document)});
  }
}

std::vector<Finding> ChangeCheck::findings(std::uint64_t pulled_s) const {
  std::vector<Finding> all;
  for (const auto& [key, finding] : withheld_) {
    if (all.empty() || all.back().subject != finding.subject) all.push_back(finding);
  }
  for (const auto& [document, change] : seen_.by_document) {
    if (change.first_seen_s < pulled_s && !recorded_.contains(document))
      all.push_back({Kind::change_unrecorded,
                     {},
                     "a signed change of " + change.names + " is in no ledger",
                     {},
                     {},
                     to_hex(document)});
  }
  return all;
}

}  // namespace quorate::audit
