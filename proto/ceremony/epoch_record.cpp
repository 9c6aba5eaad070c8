#include "proto/ceremony/epoch_record.h"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "crypto/base/plant.h"
#include "crypto/frost/receiver.h"
#include "crypto/rsa/dealing.h"
#include "proto/statement/root_id.h"
#include "proto/statement/statement.h"
#include "proto/x509/fields.h"

namespace quorate::ceremony {

using ed25519::Point;

namespace {

Status read_members(encoding::Reader& reader, EpochRecord& record) {
  QUORATE_TRY(const std::uint16_t count, reader.count(max_members, "members"));
  std::set<Point> identities;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const std::uint16_t number, reader.u16("index"));
    QUORATE_TRY(const ByteView key, reader.raw(32, "identity"));
    QUORATE_TRY(const frost::Identifier index, frost::Identifier::make(number));
    QUORATE_TRY(const Point identity, parse_known_point_vartime(key));
    const bool ascending =
        record.members.members.empty() || record.members.members.back().index < index;
    if (!ascending || !identities.insert(identity).second) {
      return fail(Code::malformed,
                  "malformed epoch record: the record's members are not ascending and unique; the "
                  "node or file that supplied this root's record is faulty");
    }
    record.members.members.push_back({index, identity});
  }
  return Done{};
}

Result<dkg::Commitments> read_commitments(encoding::Reader& reader, const MemberSet& members) {
  QUORATE_TRY(const std::uint16_t count, reader.count(max_members, "commitments"));
  dkg::Commitments commitments;
  for (std::uint16_t k = 0; k < count; ++k) {
    QUORATE_TRY(const ByteView bytes, reader.raw(32, "commitment"));
    QUORATE_TRY(const Point commitment, parse_known_point_vartime(bytes));
    commitments.push_back(commitment);
  }
  if (commitments.size() != members.threshold && !QUORATE_PLANTED(unchecked_threshold)) {
    return fail(Code::malformed,
                "malformed epoch record: the number of commitments must equal the threshold");
  }
  return commitments;
}

constexpr std::size_t largest_modulus = 512;  // bytes

Result<Bytes> read_number(encoding::Reader& reader, std::string_view field) {
  QUORATE_TRY(const ByteView number, reader.blob(largest_modulus, field));
  if (number.empty() || number.front() == 0)
    return fail(Code::malformed,
                std::string(field) +
                    " of the RSA key is zero, or has a leading zero, in a root's record or a "
                    "ceremony message; that data is damaged, or its sender is faulty or malicious");
  return Bytes(number.begin(), number.end());
}

}  // namespace

Algorithm EpochRecord::algorithm() const {
  static_assert(std::variant_size_v<decltype(key)> == 2);
  return std::holds_alternative<RsaKey>(key) ? Algorithm::rsa : Algorithm::ed25519;
}

std::uint8_t EpochRecord::version() const {
  if (!terms.empty()) return 2;
  return algorithm() == Algorithm::rsa ? 3 : 1;
}

std::string EpochRecord::algorithm_name() const {
  switch (algorithm()) {
    case Algorithm::ed25519: return "ed25519";
    case Algorithm::rsa: return "rsa-" + std::to_string(rsa_key().bits());
  }
  QUORATE_INVARIANT(false);
}

const ByteArray<32>& EpochRecord::root_id() const {
  switch (algorithm()) {
    case Algorithm::ed25519: return group_key().bytes();
    case Algorithm::rsa: return rsa_key().root_id;
  }
  QUORATE_INVARIANT(false);
}

ssh::PublicKey EpochRecord::public_key() const {
  switch (algorithm()) {
    case Algorithm::ed25519: return ssh::PublicKey::of(group_key());
    case Algorithm::rsa: return ssh::PublicKey::of_rsa_root(rsa_key().sharing.modulus);
  }
  QUORATE_INVARIANT(false);
}

std::optional<Origin> EpochRecord::origin() const {
  return algorithm() == Algorithm::rsa ? std::optional(rsa_key().origin) : std::nullopt;
}

frost::Quorum EpochRecord::quorum() const {
  frost::Quorum quorum{frost::Epoch{members.epoch}, members.threshold, group_key(), {}};
  for (const Member& member : members.members) quorum.members.push_back(member.index);
  return quorum;
}

Result<frost::VerificationShares> EpochRecord::verification_shares() const {
  if (algorithm() != Algorithm::ed25519)
    return fail(Code::identity_reached,
                "verification shares were requested for an RSA root, which has none; this is a "
                "bug, please report it");
  frost::VerificationShares shares;
  for (const Member& member : members.members) {
    QUORATE_TRY(const Point share, dkg::evaluate(commitments(), member.index));
    shares.emplace(member.index, share);
  }
  return shares;
}

bool is_newer(const EpochRecord& record, const EpochRecord& than) {
  return std::tie(record.members.epoch, record.transcript) >
         std::tie(than.members.epoch, than.transcript);
}

bool is_same_root(const EpochRecord& record, const EpochRecord& other) {
  return record.root_id() == other.root_id() && record.algorithm() == other.algorithm() &&
         record.terms == other.terms && record.root == other.root &&
         record.purpose == other.purpose;
}

EpochRecord base_of(const Proposal& proposal) {
  EpochRecord base{proposal.root,
                   proposal.purpose,
                   proposal.base,
                   proposal.base_commitments,
                   proposal.base_transcript,
                   proposal.terms};
  if (proposal.base_sharing) base.key = RsaKey::of(origin_of(proposal), *proposal.base_sharing);
  if (proposal.has_rsa_dealer()) base.key = RsaKey{Origin::imported, {}, proposal.imported_rsa_id};
  return base;
}

void set_base(Proposal& proposal, const EpochRecord& base) {
  proposal.base = base.members;
  proposal.base_transcript = base.transcript;
  proposal.terms = base.terms;
  switch (base.algorithm()) {
    case Algorithm::ed25519: proposal.base_commitments = base.commitments(); break;
    case Algorithm::rsa:
      proposal.base_sharing = base.rsa_key().sharing;
      proposal.modulus_bits = base.rsa_key().bits();
  }
}

Bytes encode(const EpochRecord& record) {
  encoding::Writer writer;
  // No name is empty, so no version is taken for another.
  if (record.version() > 1) writer.u8(0).u8(record.version());
  writer.str(record.root)
      .str(record.purpose)
      .u8(static_cast<std::uint8_t>(record.algorithm()))
      .u64(record.members.epoch)
      .u16(record.members.threshold)
      .count(record.members.members.size());
  for (const Member& member : record.members.members) {
    writer.u16(member.index.number()).raw(member.identity.bytes());
  }
  switch (record.algorithm()) {
    case Algorithm::ed25519:
      writer.count(record.commitments().size());
      for (const Point& commitment : record.commitments()) writer.raw(commitment.bytes());
      break;
    case Algorithm::rsa: write_rsa_key(writer, record.rsa_key());
  }
  if (!record.terms.empty()) writer.blob(record.terms);
  writer.raw(record.transcript);  // last in every version: a node's database has an index on it
  return std::move(writer).bytes();
}

Result<EpochRecord> decode_epoch_record(ByteView bytes) {
  const std::uint8_t version = record_version(bytes);
  encoding::Reader reader(bytes.subspan(version > 1 ? 2 : 0));
  EpochRecord record;
  QUORATE_TRY(record.root, reader.name("root"));
  QUORATE_TRY(record.purpose, reader.name("purpose"));
  QUORATE_TRY(const std::uint8_t algorithm, reader.u8("algorithm"));
  const bool is_rsa = Algorithm{algorithm} == Algorithm::rsa && version > 1;
  if (Algorithm{algorithm} != Algorithm::ed25519 && !is_rsa)
    return fail(Code::malformed,
                "the epoch record describes a root of an unknown algorithm; it is damaged, or from "
                "a newer release");
  QUORATE_TRY(record.members.epoch, reader.u64("epoch"));
  QUORATE_TRY(record.members.threshold, reader.u16("threshold"));
  QUORATE_CHECK(read_members(reader, record));
  QUORATE_CHECK(frost::check_sizes(record.members.threshold, record.members.members.size()));
  if (is_rsa) {
    QUORATE_TRY(record.key, read_rsa_key(reader, record.members));
  } else {
    QUORATE_TRY(record.key, read_commitments(reader, record.members));
  }

  // Callers rely on it: a root of any other purpose than these and x509-ca has an Ed25519 key.
  if (version == 3 && (!is_rsa || !statement::allows_rsa_without_constraints(record.purpose)))
    return fail(Code::malformed,
                "malformed epoch record: a record of version 3 must describe an RSA root for "
                "OpenPGP or cosign; the node or file that supplied this root's record is faulty, "
                "or from a newer release");
  if (version == 2) {
    QUORATE_TRY(const ByteView terms, reader.blob(largest_terms, "terms"));
    if (record.purpose != x509::root_purpose || !x509::decode_terms(terms))
      return fail(Code::malformed,
                  "malformed epoch record: a record of version 2 must have the purpose x509-ca and "
                  "valid X.509 options; the node or file that supplied this root's record is "
                  "faulty, or from a newer release");
    append(record.terms, terms);
  }
  QUORATE_TRY(record.transcript, reader.array<32>("transcript"));
  QUORATE_CHECK(reader.finish("the epoch record"));
  return record;
}

std::uint8_t record_version(ByteView record) {
  const bool is_marked = record.size() > 1 && record[0] == 0 && (record[1] == 2 || record[1] == 3);
  return is_marked ? record[1] : std::uint8_t{1};
}

bool needs_integrations(const EpochRecord& record) {
  if (record.terms.empty())
    return record.algorithm() == Algorithm::rsa &&
           fits_purpose(statement::Kind::cosign, record.purpose);
  const Result<x509::CaConstraints> constraints = x509::decode_terms(record.terms);
  return constraints && constraints->issuing == x509::Issuing::mutual_tls;
}

std::string root_name(ByteView record) {
  return encoding::Reader(record.subspan(record_version(record) > 1 ? 2 : 0))
      .name("root")
      .value_or("");
}

ByteArray<32> rsa_root_id(ByteView modulus) {
  return statement::rsa_root_id(ByteArray<3>{1, 0, 1}, modulus);
}

RsaKey RsaKey::of(Origin origin, rsa::Sharing sharing) {
  const ByteArray<32> id = rsa_root_id(sharing.modulus);
  return {origin, std::move(sharing), id};
}

Status check_rsa_members(const MemberSet& member_set) {
  const std::size_t count = member_set.members.size();
  if (count > 0 && count <= rsa::max_members && member_set.members.back().index.number() == count)
    return Done{};
  return fail(
      Code::limits,
      "an RSA root may have at most 32 members, numbered from 1 without a gap; choose at most 32 "
      "nodes (the client numbers them, so a gap means that the proposer's client is faulty)");
}

void write_rsa_key(encoding::Writer& writer, const RsaKey& key) {
  const rsa::Sharing& sharing = key.sharing;
  writer.u8(static_cast<std::uint8_t>(key.origin)).blob(sharing.modulus).blob(sharing.scale);
  writer.u32(sharing.share_bits).u32(sharing.refreshes).blob(sharing.base);
  writer.count(sharing.verification_keys.size());
  for (const Bytes& verification_key : sharing.verification_keys) writer.blob(verification_key);
}

Result<RsaKey> read_rsa_key(encoding::Reader& reader, const MemberSet& members) {
  QUORATE_TRY(const std::uint8_t origin, reader.u8("origin"));
  if (origin != 1 && origin != 2)
    return fail(Code::malformed,
                "malformed description of an RSA root: an RSA key must be dealt or imported");
  rsa::Sharing sharing;
  sharing.threshold = members.threshold;
  QUORATE_TRY(sharing.modulus, read_number(reader, "the modulus"));
  QUORATE_TRY(sharing.scale, read_number(reader, "the scale"));
  QUORATE_TRY(sharing.share_bits, reader.u32("share bits"));
  QUORATE_TRY(sharing.refreshes, reader.u32("refreshes"));
  QUORATE_TRY(sharing.base, read_number(reader, "the base"));
  QUORATE_TRY(const std::uint16_t count, reader.count(rsa::max_members, "verification keys"));
  if (count != members.members.size() || !check_rsa_members(members)) {
    return fail(Code::malformed,
                "malformed description of an RSA root: an RSA root needs one verification key for "
                "each of members 1 to n");
  }
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(sharing.verification_keys.emplace_back(),
                read_number(reader, "a verification key"));
  }
  if (const Status form = rsa::check_form(sharing); !form)
    return fail(Code::malformed, form.error().message);
  return RsaKey::of(static_cast<Origin>(origin), std::move(sharing));
}

Result<ed25519::Point> parse_known_point_vartime(ByteView encoded) {
  if (encoded.size() != 32 || QUORATE_PLANTED(identity_point))
    return ed25519::Point::parse(encoded);
  thread_local std::array<std::optional<ed25519::Point>, 1024> accepted;
  std::optional<ed25519::Point>& slot =
      accepted[(encoded[0] + std::size_t{256} * encoded[1]) % accepted.size()];
  if (!slot || !std::ranges::equal(slot->bytes(), encoded)) {
    QUORATE_TRY(slot, ed25519::Point::parse(encoded));
  }
  return *slot;
}

}  // namespace quorate::ceremony
