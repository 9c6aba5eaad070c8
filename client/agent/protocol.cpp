#include "client/agent/protocol.h"

#include <algorithm>

#include "proto/ssh/ssh_buffer.h"
#include "proto/ssh/sshsig.h"

namespace quorate::agent {
namespace {
namespace type {

constexpr std::uint8_t failure = 5;
constexpr std::uint8_t success = 6;
constexpr std::uint8_t request_identities = 11;
constexpr std::uint8_t identities_answer = 12;
constexpr std::uint8_t sign_request = 13;
constexpr std::uint8_t sign_response = 14;
constexpr std::uint8_t remove_identity = 18;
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
  QUORATE_TRY(Bytes session_id, read_string(in, "the session's id"));
  QUORATE_TRY(Bytes signature, read_string(in, "the host's signature"));
  QUORATE_TRY(const std::uint8_t is_forwarding, in.u8("is_forwarding"));
  QUORATE_CHECK(in.finish("the binding"));
  return Bind{std::move(host_key), is_forwarding != 0, std::move(session_id), std::move(signature)};
}

Result<std::string> namespace_of(ByteView data) {
  constexpr std::string_view magic = "SSHSIG";
  constexpr std::size_t longest = 255;
  if (!text_of(data).starts_with(magic))
    return fail(Code::malformed, "the data to sign is not an SSHSIG message");
  return ssh::Reader(data.subspan(magic.size())).text(longest, "the namespace");
}

Result<Params> read_file_params(ByteView data, std::string name_space) {
  FileParams file{std::move(name_space), {}};
  if (!file.name_space.empty() && data.size() > file.sha512.size()) {
    std::ranges::copy(data.last(file.sha512.size()), file.sha512.begin());
    if (std::ranges::equal(ssh::signed_data(file.name_space, file.sha512), data)) return file;
  }
  return fail(Code::malformed, "a root signs files only with SHA-512: leave -O hashalg out");
}

Result<ByteView> key_of_login(ByteView data) {
  constexpr std::uint8_t userauth_request = 50;
  ssh::Reader in(data);
  QUORATE_CHECK(in.string(ssh::no_limit, "the session's id"));
  QUORATE_TRY(const std::uint8_t request, in.u8("the type"));
  QUORATE_CHECK(in.string(ssh::no_limit, "the user"));
  QUORATE_CHECK(in.string(ssh::no_limit, "the service"));
  QUORATE_TRY(const ByteView method, in.string(ssh::no_limit, "the method"));
  if (request != userauth_request || !text_of(method).starts_with("publickey")) {
    return fail(Code::malformed, "the data to sign is not an SSH public key login");
  }
  QUORATE_CHECK(in.u8("whether it is signed"));
  QUORATE_CHECK(in.string(ssh::no_limit, "the algorithm"));
  return in.string(ssh::no_limit, "the key");
}

}  // namespace

bool Bind::is_signed() const {
  const Result<ssh::PublicKey> key = ssh::plain_key(host_key);
  return key && ssh::verify(*key, signature, session_id, ssh::Touch::reported);
}

Result<Message> decode(ByteView message) {
  ssh::Reader in(message);
  QUORATE_TRY(const std::uint8_t first, in.u8("the message's type"));
  switch (first) {
    case type::request_identities: return List{};
    case type::sign_request: return read_sign(in);
    case type::remove_identity: return Remove{read_string(in, "the key").value_or(Bytes())};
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
  if (first != type::identities_answer)
    return fail(Code::malformed, "the upstream agent did not answer with a list of keys");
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

Result<Params> read_params(ByteView data, const ssh::PublicKey& root) {
  if (auto name_space = namespace_of(data)) return read_file_params(data, *std::move(name_space));
  // The reader of certificates reports a wrong signature beside the fields: any will do.
  auto parsed =
      ssh::ParsedCertificate::parse(ssh::certificate(data, ssh::ed25519_signature_blob({})));
  if (!parsed) {
    return fail(Code::malformed,
                "the data for the root to sign is neither an SSHSIG message nor an acceptable SSH "
                "certificate: " +
                    parsed.error().message + "; `ssh-keygen -U -s` needs -n, -V and -z SERIAL");
  }
  const auto again = ssh::to_be_signed(parsed->fields, root, parsed->nonce, parsed->serial);
  if (!again || !std::ranges::equal(*again, data)) {
    return fail(Code::malformed,
                "the SSH certificate to sign does not name the requested root as its CA, or is not "
                "encoded canonically");
  }
  return CertificateParams{std::move(parsed->fields), parsed->nonce, parsed->serial};
}

bool is_evidence(ByteView data) { return namespace_of(data).value_or("").starts_with("quorate-"); }

bool is_login(ByteView data, const Bytes& key) {
  const Result<ByteView> named = key_of_login(data);
  return named && std::ranges::equal(*named, key);
}

}  // namespace quorate::agent
