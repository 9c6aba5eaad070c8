#include "client/agent/params.h"

#include <algorithm>

#include "proto/ssh/ssh_buffer.h"
#include "proto/ssh/sshsig.h"

namespace quorate::agent {
namespace {

Result<std::string> namespace_of(ByteView data) {
  constexpr std::string_view magic = "SSHSIG";
  constexpr std::size_t longest = 255;
  if (!text_of(data).starts_with(magic)) return fail(Code::malformed, "this is no SSHSIG");
  return ssh::Reader(data.subspan(magic.size())).text(longest, "the namespace");
}

Result<Params> read_file_params(ByteView data, std::string name_space) {
  FileParams file{std::move(name_space), {}};
  if (!file.name_space.empty() && data.size() > file.sha512.size()) {
    std::ranges::copy(data.last(file.sha512.size()), file.sha512.begin());
    if (std::ranges::equal(ssh::signed_data(file.name_space, file.sha512), data)) return file;
  }
  return fail(Code::malformed, "a root signs a file by its SHA-512: leave -O hashalg out");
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
    return fail(Code::malformed, "this is no login");
  }
  QUORATE_CHECK(in.u8("whether it is signed"));
  QUORATE_CHECK(in.string(ssh::no_limit, "the algorithm"));
  return in.string(ssh::no_limit, "the key");
}

}  // namespace

Result<Params> read_params(ByteView data, const ssh::PublicKey& root) {
  if (auto name_space = namespace_of(data)) return read_file_params(data, *std::move(name_space));
  // The reader of certificates reports a wrong signature beside the fields: any will do.
  auto parsed =
      ssh::ParsedCertificate::parse(ssh::certificate(data, ssh::ed25519_signature_blob({})));
  if (!parsed) {
    return fail(Code::malformed, "a root does not sign this: " + parsed.error().message +
                                     "; `ssh-keygen -U -s` needs -n, -V and -z SERIAL");
  }
  const auto again = ssh::to_be_signed(parsed->fields, root, parsed->nonce, parsed->serial);
  if (!again || !std::ranges::equal(*again, data)) {
    return fail(Code::malformed, "this is no certificate by the root that is to sign it");
  }
  return CertificateParams{std::move(parsed->fields), parsed->nonce, parsed->serial};
}

bool is_evidence(ByteView data) { return namespace_of(data).value_or("").starts_with("quorate-"); }

bool is_login(ByteView data, const Bytes& key) {
  const Result<ByteView> named = key_of_login(data);
  return named && std::ranges::equal(*named, key);
}

}  // namespace quorate::agent
