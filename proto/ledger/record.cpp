#include "proto/ledger/record.h"

#include "crypto/base/code.h"
#include "crypto/base/invariant.h"
#include "proto/encoding/layout.h"

namespace quorate::ledger {

// What a verdict's decision implies for its other fields. It is checked before a record is written,
// and after one is read.

// Older auditors call every kind above 7 forged. So in bytes such a verdict is one of a file, with
// its kind in the top byte of `revocation`, which no list's number reaches.
inline constexpr std::uint8_t last_plain_kind = 7;
inline constexpr std::uint8_t file_kind = 3;
inline constexpr unsigned kind_shift = 56;

namespace {

using encoding::Reader;
using encoding::Writer;

constexpr std::uint8_t last_evidence_type = 3;

constexpr std::uint16_t first_refusal = 100;

constexpr std::uint16_t last_refusal = 399;  // 4xx is about the node's state and never recorded

bool is_zero(const Hash& hash) { return hash == Hash{}; }

bool is_consistent(const Verdict& verdict) {
  const bool shares_top_byte = verdict.kind == file_kind || verdict.kind > last_plain_kind;
  if (verdict.kind < 1 || (shares_top_byte && verdict.revocation >> kind_shift != 0)) return false;
  if (verdict.evidence.size() > verdict_evidence_limit) return false;
  std::uint8_t type_before = 1;  // a request's evidence ascends by type
  for (const SeenEvidence& seen : verdict.evidence) {
    if (seen.type < type_before || seen.type > last_evidence_type) return false;
    type_before = seen.type;
  }
  switch (verdict.decision) {
    case Decision::approve:
      return verdict.code == 0 && is_zero(verdict.reason) && !is_zero(verdict.document);
    case Decision::refuse:
      return verdict.code >= first_refusal && verdict.code <= last_refusal &&
             is_zero(verdict.document);
    case Decision::pending:
      return verdict.code == number(Code::approval_missing) && !is_zero(verdict.document);
  }
  return false;
}

void write(Writer& out, const Verdict& verdict) {
  QUORATE_INVARIANT(is_consistent(verdict));
  const bool is_plain = verdict.kind <= last_plain_kind;
  const std::uint64_t top = is_plain ? 0 : std::uint64_t{verdict.kind} << kind_shift;
  out.raw(verdict.request_id)
      .raw(verdict.root_id)
      .u64(verdict.epoch)
      .u8(is_plain ? verdict.kind : file_kind);
  out.u8(static_cast<std::uint8_t>(verdict.decision)).u16(verdict.code).raw(verdict.document);
  out.raw(verdict.profile).u64(top | verdict.revocation).u64(verdict.not_after).raw(verdict.reason);
  out.count(verdict.evidence.size());
  for (const SeenEvidence& seen : verdict.evidence) {
    out.u8(seen.type).raw(seen.data).raw(seen.person);
  }
}

void write(Writer& out, const Ceremony& ceremony) {
  out.raw(ceremony.ceremony).u8(static_cast<std::uint8_t>(ceremony.event));
  out.u64(ceremony.epoch).raw(ceremony.object);
}

void write(Writer& out, const PolicyChange& change) { out.raw(change.before).raw(change.now); }

void write(Writer& out, const Start& start) {
  QUORATE_INVARIANT(start.version.size() <= version_limit);
  out.text(start.version).raw(start.policies).u64(start.tree_size).raw(start.tree_root);
}

void write(Writer&, const Stop&) {}

void write(Writer& out, const Refusals& refusals) {
  out.u64(refusals.since_ms).u64(refusals.count);
}

void write(Writer& out, const People& people) { out.raw(people.before).raw(people.now); }

Result<Verdict> read_verdict(Reader& in) {
  Verdict verdict;
  QUORATE_TRY(verdict.request_id, in.array<32>("the request id"));
  QUORATE_TRY(verdict.root_id, in.array<32>("the root id"));
  QUORATE_TRY(verdict.epoch, in.u64("the epoch"));
  QUORATE_TRY(verdict.kind, in.u8("the kind"));
  QUORATE_TRY(const std::uint8_t decision, in.u8("the decision"));
  QUORATE_TRY(verdict.code, in.u16("the code"));
  QUORATE_TRY(verdict.document, in.array<32>("the document"));
  QUORATE_TRY(verdict.profile, in.array<32>("the profile"));
  QUORATE_TRY(verdict.revocation, in.u64("the revocation number"));
  QUORATE_TRY(verdict.not_after, in.u64("not_after"));
  QUORATE_TRY(verdict.reason, in.array<32>("the reason"));
  QUORATE_TRY(const std::uint16_t seen, in.count(verdict_evidence_limit, "the evidence"));
  for (std::uint16_t i = 0; i < seen; ++i) {
    SeenEvidence evidence;
    QUORATE_TRY(evidence.type, in.u8("the evidence's type"));
    QUORATE_TRY(evidence.data, in.array<32>("the evidence's data"));
    QUORATE_TRY(evidence.person, in.array<32>("the evidence's person"));
    verdict.evidence.push_back(evidence);
  }
  if (verdict.kind > last_plain_kind)
    return fail(Code::malformed, "no verdict has this kind in that place");
  const std::uint64_t top = verdict.revocation >> kind_shift;
  if (verdict.kind == file_kind && top > last_plain_kind) {
    verdict.kind = static_cast<std::uint8_t>(top);
    verdict.revocation -= top << kind_shift;
  }
  if (decision < 1 || decision > 3) {
    return fail(Code::malformed, "there is no decision " + std::to_string(decision));
  }
  verdict.decision = static_cast<Decision>(decision);
  if (!is_consistent(verdict)) {
    return fail(Code::malformed, "the verdict's fields do not fit its decision");
  }
  return verdict;
}

Result<Ceremony> read_ceremony(Reader& in) {
  Ceremony ceremony;
  QUORATE_TRY(ceremony.ceremony, in.array<32>("the ceremony"));
  QUORATE_TRY(const std::uint8_t event, in.u8("the event"));
  QUORATE_TRY(ceremony.epoch, in.u64("the epoch"));
  QUORATE_TRY(ceremony.object, in.array<32>("the object"));
  if (event < 1 || event > static_cast<std::uint8_t>(CeremonyEvent::sum)) {
    return fail(Code::malformed, "there is no ceremony event " + std::to_string(event));
  }
  ceremony.event = static_cast<CeremonyEvent>(event);
  return ceremony;
}

Result<PolicyChange> read_policy_change(Reader& in) {
  PolicyChange change;
  QUORATE_TRY(change.before, in.array<32>("the policies before"));
  QUORATE_TRY(change.now, in.array<32>("the policies now"));
  return change;
}

Result<Start> read_start(Reader& in) {
  Start start;
  QUORATE_TRY(start.version, in.text(version_limit, "the version"));
  QUORATE_TRY(start.policies, in.array<32>("the policies"));
  QUORATE_TRY(start.tree_size, in.u64("the tree's size"));
  QUORATE_TRY(start.tree_root, in.array<32>("the tree's root"));
  return start;
}

Result<Refusals> read_refusals(Reader& in) {
  Refusals refusals;
  QUORATE_TRY(refusals.since_ms, in.u64("since"));
  QUORATE_TRY(refusals.count, in.u64("the count"));
  return refusals;
}

Result<People> read_people(Reader& in) {
  People people;
  QUORATE_TRY(people.before, in.array<32>("the people before"));
  QUORATE_TRY(people.now, in.array<32>("the people now"));
  return people;
}

Result<Body> read_body(Reader& in, std::uint8_t type) {
  switch (type) {
    case 1: return read_verdict(in);
    case 2: return read_ceremony(in);
    case 3: return read_policy_change(in);
    case 4: return read_start(in);
    case 5: return Stop{};
    case 6: return read_refusals(in);
    case 7: return read_people(in);
    default: return fail(Code::malformed, "there is no record type " + std::to_string(type));
  }
}

}  // namespace

Bytes encode(const Record& record) {
  constexpr std::size_t usual_verdict_size = 300;
  Writer out(usual_verdict_size);
  out.u8(1).u8(static_cast<std::uint8_t>(record.body.index() + 1));
  out.raw(record.node).u64(record.time_ms);
  std::visit([&out](const auto& body) { write(out, body); }, record.body);
  QUORATE_INVARIANT(out.bytes().size() <= record_limit);
  return std::move(out).bytes();
}

Bytes leaf(const Salt& salt, ByteView record) {
  Bytes data;
  data.reserve(salt.size() + record.size());
  append(data, salt);
  append(data, record);
  return data;
}

Result<Record> decode_record(ByteView record) {
  if (record.size() > record_limit) {
    return fail(Code::too_large, "a record has at most " + std::to_string(record_limit) + " bytes");
  }
  Reader in(record);
  QUORATE_TRY(const std::uint8_t version, in.u8("the record's version"));
  if (version != 1) {
    return fail(Code::malformed, "there is no record version " + std::to_string(version));
  }
  QUORATE_TRY(const std::uint8_t type, in.u8("the record's type"));
  Record out;
  QUORATE_TRY(out.node, in.array<32>("the node"));
  QUORATE_TRY(out.time_ms, in.u64("the time"));
  QUORATE_TRY(out.body, read_body(in, type));
  QUORATE_CHECK(in.finish("the record"));
  return out;
}

Result<Leaf> decode_leaf(ByteView leaf) {
  if (leaf.size() > sizeof(Salt) + record_limit) {
    return fail(Code::too_large, "the leaf's record is too large");
  }
  Reader in(leaf);
  Leaf out;
  QUORATE_TRY(out.salt, in.array<16>("the leaf's salt"));
  QUORATE_TRY(const ByteView rest, in.raw(in.left(), "the record"));
  out.record_bytes.assign(rest.begin(), rest.end());
  QUORATE_TRY(out.record, decode_record(rest));
  return out;
}

}  // namespace quorate::ledger
