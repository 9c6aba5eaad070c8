#include "proto/ceremony/proposal.h"

#include <algorithm>
#include <set>

#include "crypto/rsa/primes.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/rsa.h"
#include "proto/statement/statement.h"
#include "proto/x509/fields.h"

namespace quorate::ceremony {

using ed25519::Point;
using frost::Identifier;

namespace {

void write(encoding::Writer& writer, const MemberSet& member_set) {
  writer.u64(member_set.epoch).u16(member_set.threshold).count(member_set.members.size());
  for (const Member& member : member_set.members) {
    writer.u16(member.index.number()).raw(member.identity.bytes());
  }
}

Status check_ascending(const std::vector<Identifier>& indices, std::string_view subject) {
  if (std::adjacent_find(indices.begin(), indices.end(), std::greater_equal<>()) != indices.end()) {
    return fail(Code::malformed, "malformed ceremony proposal: " + std::string(subject) +
                                     " are not strictly ascending");
  }
  return Done{};
}

Result<MemberSet> read_member_set(encoding::Reader& reader) {
  MemberSet member_set;
  QUORATE_TRY(member_set.epoch, reader.u64("epoch"));
  QUORATE_TRY(member_set.threshold, reader.u16("threshold"));
  QUORATE_TRY(const std::uint16_t count, reader.count(max_members, "members"));
  std::vector<Identifier> indices;
  std::set<Point> identities;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const std::uint16_t number, reader.u16("index"));
    QUORATE_TRY(const ByteView key, reader.raw(32, "identity"));
    QUORATE_TRY(const Identifier index, Identifier::make(number));
    QUORATE_TRY(const Point identity, parse_known_point_vartime(key));
    if (!identities.insert(identity).second) {
      return fail(Code::malformed,
                  "invalid ceremony proposal: two members have the same identity key");
    }
    indices.push_back(index);
    member_set.members.push_back({index, identity});
  }
  QUORATE_CHECK(check_ascending(indices, "member indices"));
  return member_set;
}

Status read_base(encoding::Reader& reader, Proposal& proposal) {
  QUORATE_TRY(proposal.base, read_member_set(reader));
  QUORATE_TRY(const std::uint16_t commitments, reader.count(max_members, "base commitments"));
  for (std::uint16_t k = 0; k < commitments; ++k) {
    QUORATE_TRY(const ByteView point, reader.raw(32, "base commitment"));
    QUORATE_TRY(const Point commitment, parse_known_point_vartime(point));
    proposal.base_commitments.push_back(commitment);
  }
  QUORATE_TRY(proposal.base_transcript, reader.array<32>("base transcript"));
  return Done{};
}

Status read_repair(encoding::Reader& reader, Proposal& proposal) {
  QUORATE_TRY(proposal.lost, reader.u16("lost index"));
  QUORATE_TRY(const std::uint16_t helpers, reader.count(max_members, "helpers"));
  for (std::uint16_t i = 0; i < helpers; ++i) {
    QUORATE_TRY(const std::uint16_t number, reader.u16("helper"));
    QUORATE_TRY(const Identifier helper, Identifier::make(number));
    proposal.helpers.push_back(helper);
  }
  return check_ascending(proposal.helpers, "helpers");
}

Status read_constraints_and_rsa(encoding::Reader& reader, Proposal& proposal) {
  QUORATE_TRY(proposal.modulus_bits, reader.u16("modulus bits"));
  QUORATE_TRY(const auto dealer, reader.array<32>("dealer"));
  QUORATE_TRY(proposal.imported_rsa_id, reader.array<32>("imported key"));
  QUORATE_TRY(const ByteView terms, reader.blob(largest_terms, "terms"));
  append(proposal.terms, terms);
  if (proposal.is_rsa() && !proposal.has_rsa_dealer()) {
    QUORATE_TRY(RsaKey key, read_rsa_key(reader, proposal.base));
    if (key.origin != origin_of(proposal) ||
        8 * key.sharing.modulus.size() != proposal.modulus_bits)
      return fail(Code::malformed,
                  "malformed ceremony proposal: the root's current RSA key in it has another size "
                  "or origin than the proposal says");
    proposal.base_sharing = std::move(key.sharing);
  }
  if (!proposal.has_rsa_dealer()) {
    if (dealer == ByteArray<32>{} && proposal.imported_rsa_id == ByteArray<32>{}) return Done{};
    return fail(Code::malformed,
                "malformed ceremony proposal: only the deal or import of an RSA key names a dealer "
                "and a root id");
  }
  if (proposal.base != MemberSet{})
    return fail(Code::malformed,
                "malformed ceremony proposal: it deals or imports a new RSA key, but names members "
                "of an earlier epoch");
  QUORATE_TRY(const Identifier index, Identifier::make(holder_index));
  QUORATE_TRY(const Point identity, parse_known_point_vartime(dealer));
  proposal.base = {0, 1, {{index, identity}}};
  return Done{};
}

Result<Kind> kind_of(std::uint8_t number) {
  for (const Kind kind : {Kind::create, Kind::refresh, Kind::reshare, Kind::import, Kind::deal}) {
    if (static_cast<std::uint8_t>(kind) == number) return kind;
  }
  return fail(Code::malformed,
              "the ceremony proposal is damaged or from a newer release: it has the unknown "
              "ceremony kind " +
                  std::to_string(number));
}

Status check_quorum(const MemberSet& member_set) {
  const Status sizes = frost::check_sizes(member_set.threshold, member_set.members.size());
  if (!sizes) return fail(Code::limits, sizes.error().message);
  return Done{};
}

Status check_no_base(const Proposal& proposal) {
  if (proposal.base != MemberSet{} || !proposal.base_commitments.empty() ||
      proposal.base_transcript != encoding::Hash{} || proposal.follows_import) {
    return fail(Code::limits,
                "invalid ceremony proposal: it creates a root, but names an earlier epoch; the "
                "proposer's client is faulty");
  }
  return Done{};
}

Status check_quorum_of_one(const Proposal& proposal) {
  const MemberSet& base = proposal.base;
  if (base.epoch != 0 || base.threshold != 1 || base.members.size() != 1 ||
      base.members.front().index.number() != holder_index ||
      proposal.base_commitments != std::vector{base.members.front().identity} ||
      proposal.base_transcript != encoding::Hash{} || proposal.follows_import) {
    return fail(Code::limits,
                "invalid ceremony proposal: an import must start from the key alone, as member "
                "65535 of epoch 0; the proposer's client is faulty");
  }
  if (proposal.target.find(base.members.front().identity) != nullptr) {
    return fail(Code::limits,
                "the key that is imported is the identity key of a member; a node's identity key "
                "can't become a root");
  }
  if (fits_purpose(statement::Kind::bundle, proposal.purpose) ||
      fits_purpose(statement::Kind::revocation, proposal.purpose)) {
    return fail(Code::limits, "a root of purpose " + proposal.purpose +
                                  " can't be imported: whoever"
                                  " kept its key could stop every gateway; create a new one");
  }
  return Done{};
}

Status check_rsa_dealer(const Proposal& proposal) {
  if (!proposal.base_commitments.empty() || proposal.base_transcript != encoding::Hash{} ||
      proposal.follows_import ||
      proposal.makes_key() != (proposal.imported_rsa_id == ByteArray<32>{})) {
    return fail(Code::limits,
                "invalid ceremony proposal: a new RSA root has no earlier epoch, and names a key "
                "only if it is imported; the proposer's client is faulty");
  }
  if (proposal.target.find(proposal.base.members.front().identity) != nullptr) {
    return fail(Code::limits,
                "invalid ceremony proposal: the dealer's key is the identity key of a member, and "
                "must be a separate key");
  }
  if (!rsa::is_modulus_bits(proposal.modulus_bits)) {
    return fail(Code::limits, "an RSA root must have 2048, 3072 or 4096 bits, not " +
                                  std::to_string(proposal.modulus_bits));
  }
  return check_rsa_members(proposal.target);
}

Status check_base(const Proposal& proposal) {
  if (proposal.has_rsa_dealer()) return check_rsa_dealer(proposal);
  if (proposal.kind == Kind::create) return check_no_base(proposal);
  if (proposal.kind != Kind::refresh &&
      proposal.target.members.back().index.number() == holder_index) {
    return fail(
        Code::limits,
        "invalid ceremony proposal: the index 65535 is reserved for the key's holder in an import");
  }
  if (proposal.kind == Kind::import) return check_quorum_of_one(proposal);
  const MemberSet& base = proposal.base;
  QUORATE_CHECK(check_quorum(base));
  if (base.epoch == 0 ||
      proposal.base_commitments.size() != (proposal.is_rsa() ? 0U : base.threshold)) {
    return fail(Code::limits,
                "invalid ceremony proposal: the epoch that it starts from is 0, or has the wrong "
                "number of commitments; the proposer's client is faulty");
  }
  if (proposal.kind == Kind::refresh &&
      (base.threshold != proposal.target.threshold || base.members != proposal.target.members)) {
    return fail(Code::limits,
                "a refresh keeps the threshold and all members; to change them, use `quorate root "
                "reshare`");
  }
  return Done{};
}

Status check_constraints(const Proposal& proposal) {
  const bool allows_rsa = statement::allows_rsa_without_constraints(proposal.purpose);
  if (proposal.terms.empty() && (allows_rsa || !proposal.is_rsa())) return Done{};
  if (proposal.purpose != x509::root_purpose)
    return fail(Code::limits,
                "X.509 options need a root of purpose x509-ca, and an RSA key needs a root for "
                "x509-ca, OpenPGP or cosign");
  const Result<x509::CaConstraints> constraints = x509::decode_terms(proposal.terms);
  if (!constraints) return fail(Code::limits, constraints.error().message);
  return Done{};
}

// Bounded, so that no signed proposal for epoch 2^64-1 can freeze a root for ever.
Status check_epoch(const Proposal& proposal) {
  const std::uint64_t base = proposal.base.epoch;
  const std::uint64_t epoch = proposal.target.epoch;
  if (base > 0 && epoch <= base)
    return fail(
        Code::epoch_used,
        "invalid ceremony proposal: the new epoch is not above the one that it starts from");
  const bool follows_closely =
      base > 0 && base >= proposal.not_before && epoch - base <= max_epoch_step;
  if (epoch == 0 || (epoch > proposal.not_before && !follows_closely)) {
    return fail(Code::limits,
                "invalid ceremony proposal: the new epoch must be at least 1 and not above the "
                "proposal's start in Unix seconds (not_before); the client chooses it, so check "
                "the proposer's clock and propose again");
  }
  return Done{};
}

}  // namespace

const Member* MemberSet::find(Identifier index) const {
  const auto found = std::find_if(members.begin(), members.end(),
                                  [&](const Member& member) { return member.index == index; });
  return found == members.end() ? nullptr : &*found;
}

const Member* MemberSet::find(const Point& identity) const {
  const auto found = std::ranges::find_if(
      members, [&](const Member& member) { return member.identity == identity; });
  return found == members.end() ? nullptr : &*found;
}

Bytes encode(const Proposal& proposal) {
  encoding::Writer writer;
  writer.u8(proposal.version())
      .u8(proposal.kind_byte())
      .u8(static_cast<std::uint8_t>(proposal.algorithm()))
      .raw(proposal.nonce)
      .str(proposal.root)
      .str(proposal.purpose)
      .u64(proposal.not_before)
      .u64(proposal.not_after);
  write(writer, proposal.has_rsa_dealer() ? MemberSet{} : proposal.base);
  writer.count(proposal.base_commitments.size());
  for (const Point& commitment : proposal.base_commitments) writer.raw(commitment.bytes());
  writer.raw(proposal.base_transcript);
  write(writer, proposal.target);
  writer.u16(proposal.lost).count(proposal.helpers.size());
  for (const Identifier helper : proposal.helpers) writer.u16(helper.number());
  if (proposal.version() > 1) {
    writer.u16(proposal.modulus_bits)
        .raw(proposal.has_rsa_dealer() ? proposal.base.members.front().identity.bytes()
                                       : ByteArray<32>{})
        .raw(proposal.imported_rsa_id)
        .blob(proposal.terms);
    if (proposal.base_sharing)
      write_rsa_key(writer, {origin_of(proposal), *proposal.base_sharing, {}});
  }
  return std::move(writer).bytes();
}

Result<Proposal> decode_proposal(ByteView bytes) {
  if (bytes.size() > largest_proposal) {
    return fail(Code::too_large,
                "a ceremony proposal may have at most 32 KiB; this one is damaged or its sender is "
                "faulty, so propose the ceremony again");
  }
  encoding::Reader reader(bytes);
  Proposal proposal;
  QUORATE_TRY(const std::uint8_t version, reader.u8("version"));
  QUORATE_TRY(const std::uint8_t kind, reader.u8("kind"));
  QUORATE_TRY(const std::uint8_t algorithm, reader.u8("algorithm"));
  if (version < 1 || version > 3) {
    return fail(Code::malformed, "the ceremony proposal has version " + std::to_string(version) +
                                     ", and this release reads only versions 1 to 3; upgrade, if "
                                     "the proposer runs a newer release");
  }
  proposal.follows_import = (kind & imported_bit) != 0;
  QUORATE_TRY(proposal.kind, kind_of(kind & (imported_bit - 1)));
  QUORATE_TRY(proposal.nonce, reader.array<16>("nonce"));
  QUORATE_TRY(proposal.root, reader.name("root"));
  QUORATE_TRY(proposal.purpose, reader.name("purpose"));
  QUORATE_TRY(proposal.not_before, reader.u64("not_before"));
  QUORATE_TRY(proposal.not_after, reader.u64("not_after"));
  QUORATE_CHECK(read_base(reader, proposal));
  QUORATE_TRY(proposal.target, read_member_set(reader));
  QUORATE_CHECK(read_repair(reader, proposal));
  if (version > 1) QUORATE_CHECK(read_constraints_and_rsa(reader, proposal));
  if (version != proposal.version())
    return fail(Code::malformed,
                "malformed ceremony proposal: version 2 needs X.509 options, and version 3 an RSA "
                "key without them");
  if (Algorithm{algorithm} != proposal.algorithm() ||
      (proposal.kind == Kind::deal && !proposal.is_rsa())) {
    return fail(
        Code::malformed,
        "malformed ceremony proposal: the algorithm is unknown, or does not go with the proposal");
  }
  QUORATE_CHECK(reader.finish("the proposal"));
  return proposal;
}

Id id(const Proposal& proposal) { return encoding::hash("proposal", encode(proposal)); }

bool is_create(ByteView proposal) {
  return proposal.size() > 1 && proposal[1] == static_cast<std::uint8_t>(Kind::create);
}

bool makes_key(ByteView proposal) {
  return is_create(proposal) ||
         (proposal.size() > 1 && proposal[1] == static_cast<std::uint8_t>(Kind::deal));
}

bool is_of_first_protocol(ByteView proposal) { return is_create(proposal) && proposal[0] == 1; }

bool is_of_third_version(ByteView proposal) { return !proposal.empty() && proposal[0] == 3; }

std::optional<ByteArray<32>> Proposal::root_id() const {
  if (makes_key()) return std::nullopt;
  return base_of(*this).root_id();
}

std::string_view name(Kind kind) {
  switch (kind) {
    case Kind::create: return "create";
    case Kind::refresh: return "refresh";
    case Kind::reshare: return "reshare";
    case Kind::import: return "import";
    case Kind::deal: return "deal";
  }
  QUORATE_INVARIANT(false);
}

dkg::Sharing Proposal::sharing() const {
  if (kind == Kind::create || has_rsa_dealer()) return dkg::Sharing::new_key;
  return kind == Kind::refresh ? dkg::Sharing::refresh : dkg::Sharing::reshare;
}

std::uint8_t Proposal::kind_byte() const {
  return static_cast<std::uint8_t>(static_cast<int>(kind) | (follows_import ? imported_bit : 0));
}

// What a proposal of each kind may say.

Status check(const Proposal& proposal) {
  if (proposal.lost != 0 || !proposal.helpers.empty()) {
    return fail(Code::limits,
                "invalid ceremony proposal: it names a lost share or helpers for a repair, which "
                "no release uses; the proposer's client is faulty");
  }
  QUORATE_CHECK(check_quorum(proposal.target));
  QUORATE_CHECK(check_base(proposal));
  QUORATE_CHECK(check_constraints(proposal));
  if (proposal.base_sharing) QUORATE_CHECK(check_rsa_change(proposal));
  QUORATE_CHECK(check_epoch(proposal));
  if (proposal.not_after <= proposal.not_before ||
      proposal.not_after - proposal.not_before > max_window_s) {
    return fail(
        Code::outside_window,
        "a ceremony proposal must end after it begins, and may be valid for at most 30 days");
  }
  return Done{};
}

}  // namespace quorate::ceremony
