#include "proto/statement/to_be_signed.h"

#include "crypto/base/base64url.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/dsse.h"
#include "proto/statement/release.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/x509.h"

namespace quorate::statement {
namespace {

Result<Bytes> certificate_bytes(const Statement& statement, const SshCertificate& certificate,
                                const ssh::PublicKey& root) {
  const RequestId id = request_id(encode(statement));
  const ByteArray<32> nonce =
      statement.chosen ? statement.chosen->nonce : ssh::derived_nonce(statement.root_id, id);
  return ssh::to_be_signed(certificate, root, nonce, serial_of(statement, id));
}

Bytes owned(ByteView bytes) { return Bytes(bytes.begin(), bytes.end()); }

Bytes access_bytes(const Access& access) { return pae(access_type, with_req(access.payload)); }

}  // namespace

Result<Bytes> to_be_signed(const Statement& statement, const ssh::PublicKey& root, ByteView terms) {
  QUORATE_CHECK(check_fields(statement, root));
  switch (statement.kind) {
    case Kind::ssh_user:
    case Kind::ssh_user_chosen:
    case Kind::ssh_host_chosen:
    case Kind::ssh_host:
      return certificate_bytes(statement, std::get<SshCertificate>(statement.body), root);
    case Kind::file: {
      const File& file = std::get<File>(statement.body);
      return ssh::signed_data(file.name_space, file.sha512);
    }
    case Kind::access: return access_bytes(std::get<Access>(statement.body));
    case Kind::bundle: return pae(bundle_type, std::get<Bundle>(statement.body).payload);
    case Kind::revocation:
      return pae(revocation_type, std::get<RevocationList>(statement.body).payload);
    case Kind::apt:
    case Kind::git:
    case Kind::sums:
    case Kind::rpm:
    case Kind::openpgp_certificate: return owned(openpgp_draft(statement).digest);
    case Kind::minisign: return owned(std::get<minisign::File>(statement.body).blake2b);
    case Kind::nix: return owned(bytes_of(fingerprint(std::get<nix::PathInfo>(statement.body))));
    case Kind::x509:
    case Kind::x509_root:
    case Kind::issuing_ca: {
      QUORATE_TRY(const x509::Issuer issuer, x509::Issuer::of(root, terms));
      return certificate_to_be_signed(statement, issuer);
    }
    case Kind::crl:
    case Kind::krl: break;
  }
  return fail(Code::field_not_allowed,
              "a KRL or CRL is built from its revocation list, which is not here");
}

std::string token_nonce(const Statement& statement) {
  if (const auto* access = std::get_if<Access>(&statement.body)) {
    return to_base64url(layout::document(access_bytes(*access)));
  }
  return to_base64url(request_id(encode(statement)));
}

std::string token_audience(std::string_view nonce) {
  return std::string(token_audience_label) + std::string(nonce);
}

}  // namespace quorate::statement
