#include "client/audit/finding.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "client/home/files.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/read_json.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"

namespace quorate::audit {

std::string_view name(Kind kind) {
  switch (kind) {
    case Kind::file_damaged: return "file_damaged";
    case Kind::record_malformed: return "record_malformed";
    case Kind::tree_differs: return "tree_differs";
    case Kind::note_invalid: return "note_invalid";
    case Kind::start_differs: return "start_differs";
    case Kind::time_went_back: return "time_went_back";
    case Kind::approved_too_late: return "approved_too_late";
    case Kind::order_broken: return "order_broken";
    case Kind::shrunk: return "shrunk";
    case Kind::rewritten: return "rewritten";
    case Kind::split: return "split";
    case Kind::two_documents: return "two_documents";
    case Kind::too_few_ledgers: return "too_few_ledgers";
    case Kind::clocks_disagree: return "clocks_disagree";
    case Kind::change_unrecorded: return "change_unrecorded";
    case Kind::change_withheld: return "change_withheld";
  }
  return "unknown";
}

std::optional<Kind> kind_of_name(std::string_view name) {
  for (int i = 0; i <= static_cast<int>(Kind::change_withheld); ++i) {
    const auto kind = static_cast<Kind>(i);
    if (audit::name(kind) == name) return kind;
  }
  return std::nullopt;
}

ByteArray<32> digest_of(const Finding& finding) {
  encoding::Writer out;
  out.str(name(finding.kind)).blob(bytes_of(finding.subject)).u64(finding.nodes.size());
  for (const std::string& node : finding.nodes) out.blob(bytes_of(node));
  out.u64(finding.records.size());
  for (const RecordPosition& position : finding.records)
    out.blob(bytes_of(position.node)).u64(position.index);
  if (finding.subject.empty()) {
    out.blob(bytes_of(finding.what));
    for (const Proof& proof : finding.proofs) out.blob(bytes_of(proof.text));
  }
  return encoding::hash("finding", out.bytes());
}

std::string id_of(const Finding& finding) {
  return to_hex(digest_of(finding)).substr(0, finding_id_digits);
}

Result<std::optional<Explanation>> Explanations::find(const Finding& finding) const {
  constexpr std::size_t file_limit = std::size_t{64} * 1024;
  const std::filesystem::path file = folder_ / to_hex(digest_of(finding));
  if (!can_be_explained(finding.kind) || !home::is_there(file)) return std::optional<Explanation>();
  QUORATE_TRY(const std::string text, home::read_file(file, file_limit));
  nlohmann::json json = json_or_null(text);
  if (!json.is_object() || !json["who"].is_string() || !json["time"].is_number_unsigned() ||
      !json["reason"].is_string()) {
    return fail(Code::malformed,
                file.string() + " is damaged: explain the finding " + id_of(finding) + " again");
  }
  return std::optional(Explanation{json["who"].get<std::string>(),
                                   json["time"].get<std::uint64_t>(),
                                   json["reason"].get<std::string>()});
}

Status Explanations::keep(const Finding& finding, const Explanation& explanation) const {
  constexpr std::size_t max_text_bytes = 4096;
  const nlohmann::ordered_json json = {{"who", explanation.who},
                                       {"time", explanation.time_s},
                                       {"reason", explanation.reason},
                                       {"kind", name(finding.kind)},
                                       {"what", printable(finding.what.substr(0, max_text_bytes))}};
  return home::write_file(folder_ / to_hex(digest_of(finding)), json.dump(1) + "\n", 0600,
                          home::Existing::replace);
}

std::vector<std::string> Explanations::beginning_with(std::string_view id) const {
  std::vector<std::string> digests;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(folder_, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    std::string digest = entry->path().filename().string();
    if (digest.starts_with(id) && from_hex_exactly<32>(digest))
      digests.push_back(std::move(digest));
  }
  std::ranges::sort(digests);
  return digests;
}

Status Explanations::remove(const std::string& digest) const {
  std::error_code failed;
  std::filesystem::remove(folder_ / digest, failed);
  if (!failed) return Done{};
  return fail(Code::io, "can't remove " + (folder_ / digest).string() + ": " + failed.message());
}

}  // namespace quorate::audit
