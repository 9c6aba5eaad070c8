#include "client/signing/report.h"

#include <algorithm>

#include "client/signing/recording.h"
#include "crypto/base/code.h"
#include "crypto/base/printable.h"
#include "crypto/base/refusal_class.h"
#include "proto/ledger/salted_hash.h"

namespace quorate::signing {

std::string_view name(SignerStatus signer_status) {
  switch (signer_status) {
    case SignerStatus::answered: return "answered";
    case SignerStatus::silent: return "silent";
    case SignerStatus::unreachable: return "unreachable";
    case SignerStatus::refused: return "refused";
    case SignerStatus::unstable: return "unstable";
    case SignerStatus::malformed: return "malformed";
    case SignerStatus::lied: return "lied";
    case SignerStatus::not_asked: return "not asked";
  }
  return "unknown";
}

std::string text(const NodeReport& report) {
  std::string out = report.name + ' ' + std::string(name(report.status));
  if (report.code != 0) out += ": " + code_name(report.code);
  if (!report.reason.empty()) out += ": " + report.reason;
  return out;
}

std::string Report::summary() const {
  std::string out = outcome == Outcome::refused ? "refused: " : "too few nodes: ";
  out += std::to_string(threshold) + " of " + std::to_string(nodes.size()) + " are needed";
  for (const SignerStatus signer_status :
       {SignerStatus::refused, SignerStatus::lied, SignerStatus::unreachable, SignerStatus::silent,
        SignerStatus::unstable, SignerStatus::malformed, SignerStatus::not_asked}) {
    const auto count = std::ranges::count_if(
        nodes, [&](const NodeReport& node) { return node.status == signer_status; });
    if (count > 0) out += ", " + std::to_string(count) + ' ' + std::string(name(signer_status));
  }
  return out;
}

}  // namespace quorate::signing

namespace quorate::recording {
namespace {

std::string who(const signing::Task& task, frost::Identifier node) {
  const auto found = task.names.find(node);
  if (found != task.names.end()) return signing::fit_to_show(found->second);
  return "participant " + std::to_string(node.number());
}

std::string pairs(std::size_t count) {
  return std::to_string(count) + (count == 1 ? " commitment" : " commitments");
}

std::string format_one_event(const signing::Task& /*task*/, const signing::Start& event) {
  return "start, with " + pairs(event.cached.size()) + " in hand";
}
std::string format_one_event(const signing::Task& task, const signing::CommitmentsArrived& event) {
  return who(task, event.node) + " sent " + pairs(event.fresh.pairs.size());
}
std::string format_one_event(const signing::Task& task, const signing::PartialArrived& event) {
  return who(task, event.node) + " sent a partial signature" +
         (event.proof ? " and its proof" : "");
}
std::string format_one_event(const signing::Task& task, const signing::Refused& event) {
  std::string text = who(task, event.node) + " refused: " + signing::code_name(event.code) + " (" +
                     signing::fit_to_show(event.reason) + ")";
  if (event.wait_s > 0) text += ", to be asked again in " + std::to_string(event.wait_s) + " s";
  return text;
}
std::string format_one_event(const signing::Task& task, const signing::MalformedAnswer& event) {
  return who(task, event.node) + " sent what does not decode: " + signing::fit_to_show(event.why);
}
std::string format_one_event(const signing::Task& task, const signing::Lost& event) {
  return who(task, event.node) + " is lost: " + signing::fit_to_show(event.why);
}
std::string format_one_event(const signing::Task& task, const signing::Reconnected& event) {
  return who(task, event.node) + " is back";
}
std::string format_one_event(const signing::Task& /*task*/, const signing::Tick& /*event*/) {
  return "the time has come";
}
std::string format_one_event(const signing::Task& /*task*/, const signing::Deadline& /*event*/) {
  return "the caller's patience is over";
}

std::string done(const signing::Task& task, const signing::RequestCommitments& action) {
  return "asks " + who(task, action.node) + " for commitments";
}
std::string done(const signing::Task& task, const signing::RequestPartial& action) {
  if (!task.record.signs_in_sessions())
    return "asks " + who(task, action.node) + (action.wants_proof ? " for its proof" : " to sign");
  std::string text = "asks " + who(task, action.node) + " to sign in the session of";
  for (const frost::EncodedCommitment& member : action.commitments) {
    text += " " + who(task, member.signer);
  }
  return text;
}
std::string done(const signing::Task& /*task*/, const signing::WakeAt& action) {
  return "wants to be woken at " + std::to_string(action.time_ms) + " ms";
}
std::string done(const signing::Task& /*task*/, const signing::Finished& action) {
  return "has a signature, of " + std::to_string(action.verdicts.size());
}
std::string done(const signing::Task& /*task*/, const signing::Failed& action) {
  return "gives up: " + action.report.summary();
}

}  // namespace

std::string formatted(const signing::Task& task, const signing::Event& event) {
  return std::visit(
      [&task](const auto& alternative) { return format_one_event(task, alternative); }, event);
}

std::string formatted(const signing::Task& task, const signing::Action& action) {
  return std::visit([&task](const auto& alternative) { return done(task, alternative); }, action);
}

}  // namespace quorate::recording

namespace quorate::signing {

std::string fit_to_show(std::string_view untrusted) {
  return printable(untrusted).substr(0, ledger::reason_limit);
}

std::string code_name(std::uint32_t code) {
  const std::optional<Code> known = code_of_number(code);
  return known ? std::string(name(*known)) : std::to_string(code);
}

namespace {

// Returns whether a refusal with this code must match its verdict's code. That applies to decisions
// on the request's form (1xx), its evidence (2xx) and policy (3xx).
bool is_recorded(std::uint32_t code) {
  return refusal_class(code) != RefusalClass::none && !is_about_node(refusal_class(code));
}

// Describes how a refusal differs from its verdict, or returns an empty string if they agree. The
// verdict holds only a salted hash of the reason. Comparing the two detects a node that tells the
// client one thing and its auditors another.
std::string difference(const ledger::Verdict& verdict, const ReportedRefusal& refusal) {
  if (is_recorded(refusal.code) && verdict.code != refusal.code) {
    return "it responded with " + code_name(refusal.code) + " but recorded " +
           code_name(verdict.code);
  }
  const bool has_reason = verdict.decision != ledger::Decision::approve;
  if (has_reason && verdict.reason != ledger::salted_hash(refusal.salt, bytes_of(refusal.reason))) {
    return "the reason that it gave is not the one that it recorded";
  }
  return {};
}

}  // namespace

ReportedVerdict report_of(const ledger::SignedVerdict& verdict) {
  ReportedVerdict out{ledger::encode(verdict), {}, {}, {}};
  if (Result<ledger::Record> record = ledger::decode_record(verdict.record))
    out.record = *std::move(record);
  if (const auto receipt = ledger::decode_receipt(verdict.receipt))
    out.in_ledger = LedgerPosition{receipt->index, receipt->size};
  return out;
}

ReportedVerdict read_verdict(ByteView signed_verdict, const ledger::ReceiptContext& expected,
                             ledger::Receipts receipts) {
  const Result<ledger::SignedVerdict> decoded = ledger::decode_signed_verdict(signed_verdict);
  if (!decoded)
    return {Bytes(signed_verdict.begin(), signed_verdict.end()),
            {},
            {},
            fit_to_show(decoded.error().message)};
  ReportedVerdict out = report_of(*decoded);
  const Result<ledger::Verdict> checked = ledger::check(*decoded, expected, receipts);
  if (!checked) out.problem = fit_to_show(checked.error().message);
  return out;
}

ReportedVerdict read_verdict(ByteView signed_verdict, const ledger::ReceiptContext& expected,
                             const ReportedRefusal& refusal) {
  ReportedVerdict out = read_verdict(signed_verdict, expected, approval_receipts);
  const ledger::Verdict* verdict = out.decided();
  if (out.problem.empty() && verdict != nullptr) out.problem = difference(*verdict, refusal);
  return out;
}

}  // namespace quorate::signing
