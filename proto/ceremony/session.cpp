#include "proto/ceremony/session.h"

#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::signing {

layout::Hash session(const ByteArray<32>& root_id, const frost::Package& package) {
  return session(root_id, package.epoch(), layout::document(package.message()),
                 frost::encoded(package.commitments()));
}

layout::Hash session(const ByteArray<32>& root_id, frost::Epoch epoch, const layout::Hash& document,
                     std::span<const frost::EncodedCommitment> commitments) {
  layout::Writer writer;
  writer.raw(root_id)
      .u64(static_cast<std::uint64_t>(epoch))
      .raw(document)
      .count(commitments.size());
  for (const frost::EncodedCommitment& commitment : commitments)
    writer.u16(commitment.signer.number()).raw(commitment.hiding).raw(commitment.binding);
  return layout::hash("session", writer.bytes());
}

Bytes encode(const PartialBody& body) {
  return layout::Writer()
      .raw(body.session)
      .u16(body.partial.signer.number())
      .raw(body.partial.value.bytes())
      .bytes();
}

Result<PartialBody> decode_partial(ByteView bytes) {
  layout::Reader reader(bytes);
  QUORATE_TRY(const layout::Hash session, reader.array<32>("session"));
  QUORATE_TRY(const std::uint16_t number, reader.u16("sender"));
  QUORATE_TRY(const ByteView z, reader.raw(32, "z"));
  QUORATE_CHECK(reader.finish("the partial"));
  QUORATE_TRY(const frost::Identifier sender, frost::Identifier::make(number));
  QUORATE_TRY(const ed25519::Scalar value, ed25519::Scalar::parse(z));
  return PartialBody{session, {sender, value}};
}

}  // namespace quorate::signing
