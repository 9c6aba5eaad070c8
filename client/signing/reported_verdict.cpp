#include "client/signing/reason.h"
#include "client/signing/report.h"

namespace quorate::coordinator {
namespace {

bool is_recorded(std::uint32_t code) { return code >= 100 && code < 400; }

// What a refusal says in clear must be what stands behind the veil of its verdict.
std::string difference(const record::Verdict& decided, const SaidRefusal& said) {
  if (is_recorded(said.code) && decided.code != said.code) {
    return "it said " + code_name(said.code) + " and wrote down " + code_name(decided.code);
  }
  const bool has_reason = decided.decision != record::Decision::approve;
  if (has_reason && decided.reason != record::veil(said.salt, bytes_of(said.reason))) {
    return "the reason that it gave is not the one that it wrote down";
  }
  return {};
}

}  // namespace

ReportedVerdict report_of(const record::SignedVerdict& verdict) {
  ReportedVerdict out{record::encode(verdict), {}, {}, {}};
  if (Result<record::Record> record = record::decode(verdict.record))
    out.record = *std::move(record);
  if (const auto receipt = record::decode_receipt(verdict.receipt))
    out.in_ledger = LedgerPlace{receipt->index, receipt->size};
  return out;
}

ReportedVerdict read_verdict(ByteView signed_verdict, const record::Asked& asked,
                             record::Receipts receipts) {
  const Result<record::SignedVerdict> decoded = record::decode_signed_verdict(signed_verdict);
  if (!decoded)
    return {Bytes(signed_verdict.begin(), signed_verdict.end()),
            {},
            {},
            fit_to_show(decoded.error().message)};
  ReportedVerdict out = report_of(*decoded);
  const Result<record::Verdict> holds = record::check(*decoded, asked, receipts);
  if (!holds) out.problem = fit_to_show(holds.error().message);
  return out;
}

ReportedVerdict read_verdict(ByteView signed_verdict, const record::Asked& asked,
                             const SaidRefusal& said) {
  ReportedVerdict out = read_verdict(signed_verdict, asked, approval_receipts);
  const record::Verdict* decided = out.decided();
  if (out.problem.empty() && decided != nullptr) out.problem = difference(*decided, said);
  return out;
}

}  // namespace quorate::coordinator
