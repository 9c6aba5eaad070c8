#include "proto/wire/convert.h"

#include <algorithm>

#include "proto/wire/decode.h"

namespace quorate::wire {
namespace {

Result<ByteArray<32>> read_32_bytes(ByteView bytes, std::string_view what) {
  ByteArray<32> out;
  if (bytes.size() != out.size()) return fail(Code::malformed, std::string(what) + " has 32 bytes");
  std::copy(bytes.begin(), bytes.end(), out.begin());
  return out;
}

Result<frost::EncodedCommitment> read_commitment(const v1::Commitment& message) {
  QUORATE_TRY(const frost::Identifier signer, frost::Identifier::make(message.participant()));
  QUORATE_TRY(const ByteArray<32> hiding, read_32_bytes(view(message.hiding()), "a point"));
  QUORATE_TRY(const ByteArray<32> binding, read_32_bytes(view(message.binding()), "a point"));
  return frost::EncodedCommitment{signer, hiding, binding};
}

}  // namespace

Result<frost::Commitment> decode(const v1::Commitment& message) {
  QUORATE_TRY(const frost::EncodedCommitment commitment, read_commitment(message));
  return frost::decoded(commitment);
}

Result<std::vector<frost::EncodedCommitment>> still_encoded(
    const google::protobuf::RepeatedPtrField<v1::Commitment>& messages) {
  std::vector<frost::EncodedCommitment> out;
  out.reserve(static_cast<std::size_t>(messages.size()));
  for (const v1::Commitment& message : messages) {
    QUORATE_TRY(const frost::EncodedCommitment commitment, read_commitment(message));
    out.push_back(commitment);
  }
  return out;
}

Result<signing::Brief> decode(const v1::Brief& message) {
  const ByteView path = view(message.path());
  if (path.size() % 32 != 0 || path.size() / 32 > signing::slice_path_limit)
    return fail(Code::malformed, "a slice's path has at most 32 hashes of 32 bytes");
  signing::Brief out{{message.size(), {}, message.place(), {}}, {}};
  QUORATE_TRY(out.slice.root, read_32_bytes(view(message.root()), "a slice's root"));
  QUORATE_TRY(out.named_r, read_32_bytes(view(message.named_r()), "a named R"));
  out.slice.path.resize(path.size() / 32);
  for (std::size_t i = 0; i < out.slice.path.size(); ++i)
    std::ranges::copy(path.subspan(32 * i, 32), out.slice.path[i].begin());
  return out;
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
  QUORATE_TRY(const auto commitments, still_encoded(messages));
  return frost::decoded(commitments);
}

Result<std::vector<layout::Signed>> decode(
    const google::protobuf::RepeatedPtrField<v1::Signed>& messages) {
  std::vector<layout::Signed> out;
  for (const v1::Signed& message : messages) {
    QUORATE_TRY(out.emplace_back(), decode(message));
  }
  return out;
}

void put(v1::Commitment& message, const frost::EncodedCommitment& commitment) {
  message.set_participant(commitment.signer.number());
  message.set_hiding(field(commitment.hiding));
  message.set_binding(field(commitment.binding));
}

void put(v1::Signed& message, const layout::Signed& signed_body) {
  message.set_body(field(signed_body.body));
  message.set_signature(field(signed_body.signature));
}

void put(v1::Brief& message, const signing::Brief& brief) {
  message.set_size(brief.slice.size);
  message.set_root(field(brief.slice.root));
  message.set_place(brief.slice.place);
  std::string path;
  path.reserve(32 * brief.slice.path.size());
  for (const layout::Hash& hash : brief.slice.path) path += text_of(hash);
  message.set_path(std::move(path));
  message.set_named_r(field(brief.named_r));
}

v1::Commitment message_of(const frost::Commitment& commitment) {
  v1::Commitment out;
  put(out, frost::encoded(commitment));
  return out;
}

v1::Signed message_of(const layout::Signed& signed_body) {
  v1::Signed out;
  put(out, signed_body);
  return out;
}

}  // namespace quorate::wire
