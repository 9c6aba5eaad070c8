#include "client/agent/message.h"

#include "proto/ssh/ssh_buffer.h"

namespace quorate::agent {
namespace {

namespace type {
constexpr std::uint8_t failure = 5;
constexpr std::uint8_t success = 6;
constexpr std::uint8_t request_identities = 11;
constexpr std::uint8_t identities_answer = 12;
constexpr std::uint8_t sign_request = 13;
constexpr std::uint8_t sign_response = 14;
constexpr std::uint8_t remove_all_identities = 19;
constexpr std::uint8_t lock = 22;
constexpr std::uint8_t unlock = 23;
constexpr std::uint8_t extension = 27;
}  // namespace type

Result<Bytes> read_string(ssh::Reader& in, std::string_view field) {
  QUORATE_TRY(const ByteView bytes, in.string(message_limit, field));
  return Bytes(bytes.begin(), bytes.end());
}

Result<Message> read_sign(ssh::Reader& in) {
  Sign sign{};
  QUORATE_TRY(sign.key, read_string(in, "the key"));
  QUORATE_TRY(sign.data, read_string(in, "the data"));
  QUORATE_TRY(sign.flags, in.u32("the flags"));
  QUORATE_CHECK(in.finish("the request to sign"));
  return sign;
}

Result<Message> read_extension(ssh::Reader& in) {
  QUORATE_TRY(const ByteView extension, in.string(message_limit, "the extension's name"));
  if (text_of(extension) != "session-bind@openssh.com") return Other{};
  QUORATE_TRY(Bytes host_key, read_string(in, "the host's key"));
  QUORATE_CHECK(in.string(message_limit, "the session's id"));
  QUORATE_CHECK(in.string(message_limit, "the host's signature"));
  QUORATE_TRY(const std::uint8_t is_forwarding, in.u8("is_forwarding"));
  QUORATE_CHECK(in.finish("the binding"));
  return Bind{std::move(host_key), is_forwarding != 0};
}

}  // namespace

Result<Message> decode(ByteView message) {
  ssh::Reader in(message);
  QUORATE_TRY(const std::uint8_t first, in.u8("the message's type"));
  switch (first) {
    case type::request_identities: return List{};
    case type::sign_request: return read_sign(in);
    case type::remove_all_identities: return RemoveAll{};
    case type::lock: return Lock{};
    case type::unlock: return Unlock{};
    case type::extension: return read_extension(in);
    default: return Other{};
  }
}

Result<std::vector<Identity>> decode_identities(ByteView answer) {
  ssh::Reader in(answer);
  QUORATE_TRY(const std::uint8_t first, in.u8("the answer's type"));
  if (first != type::identities_answer) return fail(Code::malformed, "this is no list of keys");
  QUORATE_TRY(const std::uint32_t count, in.u32("the number of keys"));
  std::vector<Identity> identities;
  for (std::uint32_t i = 0; i < count; ++i) {
    QUORATE_TRY(Bytes key, read_string(in, "a key"));
    QUORATE_TRY(const ByteView comment, in.string(message_limit, "a comment"));
    identities.push_back({std::move(key), std::string(text_of(comment))});
  }
  QUORATE_CHECK(in.finish("the list of keys"));
  return identities;
}

Bytes encode(const Sign& sign) {
  ssh::Writer out;
  return out.u8(type::sign_request).string(sign.key).string(sign.data).u32(sign.flags).bytes();
}

Bytes identities_answer(const std::vector<Identity>& identities) {
  ssh::Writer out;
  out.u8(type::identities_answer).u32(static_cast<std::uint32_t>(identities.size()));
  for (const Identity& identity : identities) out.string(identity.key).text(identity.comment);
  return std::move(out).bytes();
}

Bytes signature_answer(ByteView signature_blob) {
  return ssh::Writer().u8(type::sign_response).string(signature_blob).bytes();
}

Bytes success() { return {type::success}; }
Bytes failure() { return {type::failure}; }

}  // namespace quorate::agent
