#include "proto/statement/request.h"

#include <utility>

#include "crypto/base/invariant.h"
#include "platform/text/calendar.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/protocol.h"
#include "proto/ssh/armour.h"

namespace quorate::statement {
namespace {

constexpr std::string_view armour_label = "QUORATE REQUEST";
constexpr std::size_t sshsig_limit = 4096;
constexpr std::size_t other_limit = 8192;
constexpr std::size_t max_request_size = largest_statement + size_beyond_statement;

// By the kind in the statement's second byte; one that has none is refused when it is parsed.
std::size_t request_size_limit(ByteView statement) {
  const std::uint8_t kind = statement.size() < 2 ? 0 : statement[1];
  return statement::size_limit(kind) + size_beyond_statement;
}

// The one field of evidence with a form among the codes below 200.
Status check_evidence_times(const Evidence& evidence) {
  if (evidence.type != approval_evidence || evidence.data.size() < approval_size) return Done{};
  QUORATE_CHECK(decode_approval(ByteView(evidence.data).first(approval_size)));
  return Done{};
}

std::size_t encoded_size(const Request& request) {
  std::size_t size = 1 + 4 + request.statement.size() + 2;
  for (const Evidence& evidence : request.evidence) size += 1 + 4 + evidence.data.size();
  return size;
}

Unexpected<Error> too_large(std::size_t limit) {
  return fail(Code::too_large, reasons::request_too_large + std::to_string(limit) + " bytes");
}

// Bytes of one.
std::size_t data_limit(std::uint8_t type) {
  switch (type) {
    case requester_evidence: return sshsig_limit;
    case approval_evidence: return approval_size + sshsig_limit;
    case oidc_evidence: return token_limit;
    case acme_evidence: return acme_limit;
    default: return other_limit;
  }
}

}  // namespace

Result<Request> decode_request(ByteView request) {
  if (request.size() > max_request_size) return too_large(max_request_size);
  encoding::Reader in(request);
  QUORATE_TRY(const std::uint8_t version, in.u8("the request's version"));
  if (version != 1) {
    return fail(Code::malformed, "unknown request version " + std::to_string(version) +
                                     ": the request is damaged, or was made by a newer release");
  }
  QUORATE_TRY(const ByteView statement, in.blob(largest_statement, "the statement"));
  if (request.size() > request_size_limit(statement))
    return too_large(request_size_limit(statement));
  Request out;
  out.statement.assign(statement.begin(), statement.end());
  QUORATE_TRY(const std::uint16_t count, in.count(evidence_limit, "the evidence"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const std::uint8_t type, in.u8("the evidence's type"));
    QUORATE_TRY(const ByteView data, in.blob(data_limit(type), "the evidence's data"));
    out.evidence.push_back({type, Bytes(data.begin(), data.end())});
  }
  QUORATE_CHECK(in.finish("the request"));

  for (std::size_t i = 1; i < out.evidence.size(); ++i) {
    if (!(out.evidence[i - 1] < out.evidence[i])) {
      return fail(Code::malformed,
                  "malformed request: its evidence is not sorted by type and data, or has "
                  "duplicates; it is damaged, or the program that made it has a bug");
    }
  }
  for (const Evidence& evidence : out.evidence) QUORATE_CHECK(check_evidence_times(evidence));
  return out;
}

Bytes encode(const Request& request) {
  QUORATE_INVARIANT(request.evidence.size() <= evidence_limit);
  encoding::Writer out;
  out.u8(1).blob(request.statement).count(request.evidence.size());
  const Evidence* before = nullptr;
  for (const Evidence& evidence : request.evidence) {
    QUORATE_INVARIANT(before == nullptr || *before < evidence);
    QUORATE_INVARIANT(evidence.data.size() <= data_limit(evidence.type));
    out.u8(evidence.type).blob(evidence.data);
    before = &evidence;
  }
  return std::move(out).bytes();
}

Status add_evidence(Request& request, Evidence evidence) {
  if (evidence.data.size() > data_limit(evidence.type)) {
    return fail(Code::too_large,
                "a signature or token that is added to the request may have at most " +
                    std::to_string(data_limit(evidence.type)) + " bytes");
  }
  QUORATE_CHECK(check_evidence_times(evidence));
  const auto position =
      std::lower_bound(request.evidence.begin(), request.evidence.end(), evidence);
  if (position != request.evidence.end() && *position == evidence) return Done{};
  if (request.evidence.size() == evidence_limit) {
    return fail(Code::too_large, "a request may hold at most " + std::to_string(evidence_limit) +
                                     " pieces of evidence (signatures, tokens and approvals)");
  }
  const std::size_t limit = request_size_limit(request.statement);
  if (encoded_size(request) + 1 + 4 + evidence.data.size() > limit) return too_large(limit);
  request.evidence.insert(position, std::move(evidence));
  return Done{};
}

bool has_acme(const Request& request) {
  return std::ranges::count(request.evidence, acme_evidence, &Evidence::type) > 0;
}

std::string armour_request(const Request& request) {
  return ssh::armour(armour_label, encode(request));
}

bool is_armoured_request(std::string_view text) { return ssh::has_armour(armour_label, text); }

Result<Request> decode_armoured_request(std::string_view file) {
  QUORATE_TRY(const Bytes bytes, ssh::from_armour(armour_label, file, max_request_size));
  return decode_request(bytes);
}

encoding::Hash shown_hash(std::string_view screen) {
  return encoding::hash("shown", bytes_of(screen));
}

ByteArray<approval_size> encode(const Approval& approval) {
  encoding::Writer out;
  out.raw(approval.request_id).raw(approval.root_id).u64(approval.time).u64(approval.expires);
  out.raw(approval.shown);
  ByteArray<approval_size> bytes{};
  QUORATE_INVARIANT(out.bytes().size() == bytes.size());
  std::copy(out.bytes().begin(), out.bytes().end(), bytes.begin());
  return bytes;
}

Result<Approval> decode_approval(ByteView approval) {
  if (approval.size() != approval_size) {
    return fail(Code::evidence_malformed, "an approval must have " + std::to_string(approval_size) +
                                              " bytes, not " + std::to_string(approval.size()) +
                                              ": the approval in the request is damaged");
  }
  encoding::Reader in(approval);
  Approval out{};
  QUORATE_TRY(out.request_id, in.array<32>("the request id"));
  QUORATE_TRY(out.root_id, in.array<32>("the root id"));
  QUORATE_TRY(out.time, in.u64("the approval's time"));
  QUORATE_TRY(out.expires, in.u64("the approval's expiry"));
  QUORATE_TRY(out.shown, in.array<32>("the hash of what the approver was shown"));
  if (out.time > last_second || out.expires > last_second) {
    return fail(Code::malformed,
                "the approval's time or expiry is after the year 9999: it is damaged, or the "
                "approver's clock is wrong");
  }
  return out;
}

Status check_approval_time(const Approval& approval, std::uint64_t now_s) {
  if (now_s < approval.time && approval.time - now_s > clock_skew_s) {
    return fail(Code::approval_expired, "the approval is not valid yet: the approver's clock is " +
                                            text::format_span(approval.time - now_s) +
                                            " ahead of this one");
  }
  if (now_s >= approval.expires)
    return fail(Code::approval_expired,
                "the approval has expired; the approver must approve the request again");
  // Now expires > time - 120, so a difference can only be negative by the allowed skew.
  if (approval.expires > approval.time && approval.expires - approval.time > longest_approval_s) {
    return fail(Code::approval_expired, "an approval may be valid for at most seven days");
  }
  return Done{};
}

}  // namespace quorate::statement
