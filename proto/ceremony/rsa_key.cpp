#include "proto/ceremony/rsa_key.h"

#include "crypto/rsa/dealing.h"
#include "proto/statement/root_id.h"

namespace quorate::ceremony {

namespace {

constexpr std::size_t largest_modulus = 512;  // bytes

Result<Bytes> read_number(layout::Reader& reader, std::string_view field) {
  QUORATE_TRY(const ByteView number, reader.blob(largest_modulus, field));
  if (number.empty() || number.front() == 0)
    return fail(Code::malformed, std::string(field) + " is zero, or begins with one");
  return Bytes(number.begin(), number.end());
}

}  // namespace

ByteArray<32> rsa_root_id(ByteView modulus) {
  return statement::rsa_root_id(ByteArray<3>{1, 0, 1}, modulus);
}

RsaKey RsaKey::of(Origin origin, rsa::Sharing sharing) {
  const ByteArray<32> id = rsa_root_id(sharing.modulus);
  return {origin, std::move(sharing), id};
}

Status check_rsa_members(const Side& side) {
  const std::size_t count = side.members.size();
  if (count > 0 && count <= rsa::most_members && side.members.back().index.number() == count)
    return Done{};
  return fail(Code::limits, "an RSA root has at most 32 members, numbered from 1 without a gap");
}

void write_rsa_key(layout::Writer& writer, const RsaKey& key) {
  const rsa::Sharing& sharing = key.sharing;
  writer.u8(static_cast<std::uint8_t>(key.origin)).blob(sharing.modulus).blob(sharing.scale);
  writer.u32(sharing.share_bits).u32(sharing.refreshes).blob(sharing.base);
  writer.count(sharing.verification_keys.size());
  for (const Bytes& one : sharing.verification_keys) writer.blob(one);
}

Result<RsaKey> read_rsa_key(layout::Reader& reader, const Side& members) {
  QUORATE_TRY(const std::uint8_t origin, reader.u8("origin"));
  if (origin != 1 && origin != 2) return fail(Code::malformed, "an RSA key is dealt or imported");
  rsa::Sharing sharing;
  sharing.threshold = members.threshold;
  QUORATE_TRY(sharing.modulus, read_number(reader, "the modulus"));
  QUORATE_TRY(sharing.scale, read_number(reader, "the scale"));
  QUORATE_TRY(sharing.share_bits, reader.u32("share bits"));
  QUORATE_TRY(sharing.refreshes, reader.u32("refreshes"));
  QUORATE_TRY(sharing.base, read_number(reader, "the base"));
  QUORATE_TRY(const std::uint16_t count, reader.count(rsa::most_members, "verification keys"));
  if (count != members.members.size() || !check_rsa_members(members)) {
    return fail(Code::malformed, "an RSA root has one verification key for each of members 1 to n");
  }
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(sharing.verification_keys.emplace_back(),
                read_number(reader, "a verification key"));
  }
  if (const Status form = rsa::check_form(sharing); !form)
    return fail(Code::malformed, form.error().message);
  return RsaKey::of(static_cast<Origin>(origin), std::move(sharing));
}

}  // namespace quorate::ceremony
