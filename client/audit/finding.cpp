#include "client/audit/finding.h"

#include "crypto/base/hex.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/writer.h"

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
  }
  return "unknown";
}

std::optional<Kind> kind_of_name(std::string_view name) {
  for (int i = 0; i <= static_cast<int>(Kind::clocks_disagree); ++i) {
    const auto kind = static_cast<Kind>(i);
    if (audit::name(kind) == name) return kind;
  }
  return std::nullopt;
}

ByteArray<32> digest_of(const Finding& finding) {
  layout::Writer out;
  out.str(name(finding.kind)).blob(bytes_of(finding.subject)).u64(finding.nodes.size());
  for (const std::string& node : finding.nodes) out.blob(bytes_of(node));
  out.u64(finding.records.size());
  for (const RecordPlace& place : finding.records) out.blob(bytes_of(place.node)).u64(place.index);
  if (finding.subject.empty()) {
    out.blob(bytes_of(finding.what));
    for (const Proof& proof : finding.proofs) out.blob(bytes_of(proof.text));
  }
  return layout::hash("finding", out.bytes());
}

std::string id_of(const Finding& finding) {
  return to_hex(digest_of(finding)).substr(0, finding_id_digits);
}

}  // namespace quorate::audit
