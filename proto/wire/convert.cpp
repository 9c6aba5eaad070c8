#include "proto/wire/convert.h"

#include <algorithm>

#include "proto/wire/decode.h"

namespace quorate::wire {
namespace {

// All points together, which is quicker.
template <typename Messages>
Result<std::vector<frost::Commitment>> decode_commitments(const Messages& messages) {
  std::vector<frost::Identifier> signers;
  std::vector<ByteView> encoded;
  for (const v1::Commitment& message : messages) {
    QUORATE_TRY(const frost::Identifier signer, frost::Identifier::make(message.participant()));
    signers.push_back(signer);
    encoded.insert(encoded.end(), {view(message.hiding()), view(message.binding())});
  }
  QUORATE_TRY(const std::vector<ed25519::Point> points, ed25519::Point::parse_all(encoded));
  std::vector<frost::Commitment> out;
  out.reserve(signers.size());
  for (std::size_t i = 0; i < signers.size(); ++i)
    out.push_back({signers[i], points[2 * i], points[2 * i + 1]});
  return out;
}

}  // namespace

Result<frost::Commitment> decode(const v1::Commitment& message) {
  QUORATE_TRY(const auto one, decode_commitments(std::span(&message, 1)));
  return one.front();
}

Result<layout::Signed> decode(const v1::Signed& message) {
  layout::Signed out;
  if (message.signature().size() != out.signature.size()) {
    return fail(Code::malformed,
                "a signature has 64 bytes, this one " + std::to_string(message.signature().size()));
  }
  append(out.body, view(message.body()));
  const ByteView signature = view(message.signature());
  std::copy(signature.begin(), signature.end(), out.signature.begin());
  return out;
}

Result<std::vector<frost::Commitment>> decode(
    const google::protobuf::RepeatedPtrField<v1::Commitment>& messages) {
  return decode_commitments(messages);
}

Result<std::vector<layout::Signed>> decode(
    const google::protobuf::RepeatedPtrField<v1::Signed>& messages) {
  std::vector<layout::Signed> out;
  for (const v1::Signed& message : messages) {
    QUORATE_TRY(out.emplace_back(), decode(message));
  }
  return out;
}

v1::Commitment message_of(const frost::Commitment& commitment) {
  v1::Commitment out;
  out.set_participant(commitment.signer.number());
  out.set_hiding(field(commitment.hiding.bytes()));
  out.set_binding(field(commitment.binding.bytes()));
  return out;
}

v1::Signed message_of(const layout::Signed& signed_body) {
  v1::Signed out;
  out.set_body(field(signed_body.body));
  out.set_signature(field(signed_body.signature));
  return out;
}

}  // namespace quorate::wire
