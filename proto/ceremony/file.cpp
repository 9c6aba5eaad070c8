// The evidence as bytes, and as a file.

#include "proto/ceremony/blame.h"
#include "proto/ceremony/rsa.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"
#include "proto/ssh/armour.h"

namespace quorate::blame {
namespace {

constexpr std::string_view armour_label = "QUORATE BLAME";
constexpr std::uint8_t version = 1;
constexpr std::size_t most_members = 64;
// The other kinds are the numbers of the algorithms.
constexpr std::uint8_t kind_of_brief_answer = 0x81;

// How long the parts of the evidence may be, by the kind that it names: its root's algorithm.
struct PartLimits {
  std::size_t record;
  std::size_t body;
};
std::optional<PartLimits> limits_of(ceremony::Algorithm kind) {
  switch (kind) {
    case ceremony::Algorithm::ed25519: return PartLimits{std::size_t{16} * 1024, 256};
    case ceremony::Algorithm::rsa:
      return PartLimits{std::size_t{32} * 1024, signing::rsa_body_limit};
  }
  return std::nullopt;
}

void put(layout::Writer& out, const frost::Commitment& commitment) {
  out.u16(commitment.signer.number())
      .raw(commitment.hiding.bytes())
      .raw(commitment.binding.bytes());
}

Result<frost::Commitment> read_commitment(layout::Reader& in) {
  QUORATE_TRY(const std::uint16_t number, in.u16("participant"));
  QUORATE_TRY(const frost::Identifier signer, frost::Identifier::make(number));
  QUORATE_TRY(const ByteView hiding, in.raw(32, "hiding commitment"));
  QUORATE_TRY(const ByteView binding, in.raw(32, "binding commitment"));
  QUORATE_TRY(const ed25519::Point hiding_point, ed25519::Point::parse(hiding));
  QUORATE_TRY(const ed25519::Point binding_point, ed25519::Point::parse(binding));
  return frost::Commitment{signer, hiding_point, binding_point};
}

Result<layout::Signed> read_signed(layout::Reader& in, std::size_t limit) {
  QUORATE_TRY(const ByteView body, in.blob(limit, "partial body"));
  QUORATE_TRY(const ed25519::Signature signature, in.array<64>("signature"));
  return layout::Signed{Bytes(body.begin(), body.end()), signature};
}

void put(layout::Writer& out, const signing::PlaceInSlice& slice) {
  out.u32(slice.size).raw(slice.root).u32(slice.place).count(slice.path.size());
  for (const layout::Hash& hash : slice.path) out.raw(hash);
}

Result<signing::PlaceInSlice> read_slice(layout::Reader& in) {
  signing::PlaceInSlice slice{};
  QUORATE_TRY(slice.size, in.u32("the slice's size"));
  QUORATE_TRY(slice.root, in.array<32>("the slice's root"));
  QUORATE_TRY(slice.place, in.u32("the place in the slice"));
  QUORATE_TRY(const std::uint16_t hashes, in.count(signing::slice_path_limit, "the slice's path"));
  slice.path.resize(hashes);
  for (layout::Hash& hash : slice.path) {
    QUORATE_TRY(hash, in.array<32>("the slice's path"));
  }
  return slice;
}

}  // namespace

Bytes encode(const WrongPartial& evidence) {
  layout::Writer out;
  out.u8(version).u8(evidence.slice ? kind_of_brief_answer
                                    : static_cast<std::uint8_t>(evidence.record.algorithm()));
  out.blob(ceremony::encode(evidence.record)).blob(evidence.to_be_signed);
  if (evidence.record.signs_in_sessions()) out.count(evidence.commitments.size());
  for (const frost::Commitment& commitment : evidence.commitments) put(out, commitment);
  out.blob(evidence.partial.body).raw(evidence.partial.signature);
  if (evidence.slice) put(out, *evidence.slice);
  if (!evidence.record.signs_in_sessions()) {
    const layout::Signed proof = evidence.proof.value_or(layout::Signed{});
    out.blob(proof.body).raw(proof.signature);
  }
  out.u8(evidence.certificate ? 1 : 0);
  if (evidence.certificate) out.blob(ceremony::encode(*evidence.certificate));
  return std::move(out).bytes();
}

Result<WrongPartial> decode(ByteView bytes) {
  layout::Reader in(bytes);
  QUORATE_TRY(const std::uint8_t found_version, in.u8("version"));
  QUORATE_TRY(const std::uint8_t kind, in.u8("kind"));
  const ceremony::Algorithm algorithm =
      kind == kind_of_brief_answer ? ceremony::Algorithm::ed25519 : ceremony::Algorithm{kind};
  const std::optional<PartLimits> limits = limits_of(algorithm);
  if (found_version != version || !limits) {
    return fail(Code::malformed, "this evidence is of a version or kind that is not known here");
  }
  QUORATE_TRY(const ByteView record_bytes, in.blob(limits->record, "epoch record"));
  QUORATE_TRY(ceremony::EpochRecord record, ceremony::decode_epoch_record(record_bytes));
  if (record.algorithm() != algorithm)
    return fail(Code::malformed, "the kind of this evidence does not fit its root's algorithm");
  QUORATE_TRY(const ByteView to_be_signed, in.blob(to_be_signed_limit, "signed bytes"));
  QUORATE_TRY(const std::uint16_t count, record.signs_in_sessions()
                                             ? in.count(most_members, "commitments")
                                             : std::uint16_t{0});
  std::vector<frost::Commitment> commitments;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(frost::Commitment commitment, read_commitment(in));
    commitments.push_back(commitment);
  }
  QUORATE_TRY(layout::Signed partial, read_signed(in, limits->body));
  std::optional<signing::PlaceInSlice> slice;
  if (kind == kind_of_brief_answer) {
    QUORATE_TRY(slice, read_slice(in));
  }
  std::optional<layout::Signed> proof;
  if (!record.signs_in_sessions()) {
    QUORATE_TRY(proof, read_signed(in, limits->body));
    if (proof == layout::Signed{}) proof.reset();
  }
  QUORATE_TRY(const std::uint8_t has_certificate, in.u8("certificate"));
  if (has_certificate > 1) {
    return fail(Code::malformed, "certificate: expected 0 or 1 in front of it");
  }
  std::optional<ceremony::Certificate> certificate;
  if (has_certificate == 1) {
    QUORATE_TRY(const ByteView inside, in.blob(ceremony::certificate_limit, "certificate"));
    QUORATE_TRY(certificate, ceremony::decode_certificate(inside));
  }
  QUORATE_CHECK(in.finish("the evidence"));
  return WrongPartial{std::move(record),      Bytes(to_be_signed.begin(), to_be_signed.end()),
                      std::move(commitments), std::move(partial),
                      std::move(certificate), std::move(proof),
                      std::move(slice)};
}

std::string armour(const WrongPartial& evidence) {
  return ssh::armour(armour_label, encode(evidence));
}

Result<WrongPartial> decode_armour(std::string_view file) {
  QUORATE_TRY(const Bytes bytes, ssh::from_armour(armour_label, file, size_limit));
  return decode(bytes);
}

}  // namespace quorate::blame
