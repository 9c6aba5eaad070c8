#include "proto/ceremony/rsa.h"

#include "proto/encoding/layout.h"

namespace quorate::signing {

namespace {

// At 4096 bits, with shares of twice that.
constexpr std::size_t rsa_partial_limit = 512;
constexpr std::size_t response_limit = 1089;

}  // namespace

Bytes proof_context(const RsaContext& context) {
  return layout::Writer().raw(context.root_id).u64(context.epoch).raw(context.request_id).bytes();
}

Bytes body_bytes(const RsaBody& body) {
  layout::Writer out;
  out.raw(proof_context(body.context))
      .raw(body.document)
      .u16(body.sender.number())
      .blob(body.partial);
  if (body.proof) out.raw(body.proof->challenge).blob(body.proof->response);
  return std::move(out).bytes();
}

layout::Signed sign(const ed25519::SigningKey& identity, const RsaBody& body) {
  const Bytes bytes = body_bytes(body);
  return {bytes, layout::sign(identity, body.label(), bytes)};
}

Result<RsaBody> decode_rsa_body(ByteView bytes) {
  layout::Reader in(bytes);
  RsaContext context{};
  QUORATE_TRY(context.root_id, in.array<32>("root id"));
  QUORATE_TRY(context.epoch, in.u64("epoch"));
  QUORATE_TRY(context.request_id, in.array<32>("request id"));
  QUORATE_TRY(const layout::Hash document, in.array<32>("document"));
  QUORATE_TRY(const std::uint16_t number, in.u16("sender"));
  QUORATE_TRY(const frost::Identifier sender, frost::Identifier::make(number));
  QUORATE_TRY(const ByteView partial, in.blob(rsa_partial_limit, "partial"));
  RsaBody body{context, document, sender, Bytes(partial.begin(), partial.end())};
  if (in.left() == 0) return body;
  QUORATE_TRY(const ByteArray<32> challenge, in.array<32>("c"));
  QUORATE_TRY(const ByteView response, in.blob(response_limit, "z"));
  QUORATE_CHECK(in.finish("the proof"));
  if (!response.empty() && response.front() == 0)
    return fail(Code::malformed, "z has a leading zero");
  body.proof = {challenge, Bytes(response.begin(), response.end())};
  return body;
}

}  // namespace quorate::signing
