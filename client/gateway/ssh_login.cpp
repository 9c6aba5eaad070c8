#include "client/gateway/ssh_login.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "platform/text/characters.h"
#include "platform/text/split.h"
#include "proto/ssh/ssh_certificate.h"

namespace quorate::gateway {
namespace {

constexpr std::size_t longest_user = 64;

std::string revocable_name(const ssh::ParsedCertificate& certificate) {
  statement::TrustRoot root;
  root.type = certificate.ca.kind() == ssh::KeyKind::rsa ? statement::TrustRoot::Type::rsa
                                                         : statement::TrustRoot::Type::ed25519;
  root.key = certificate.ca;
  const auto id = root.root_id();
  return id ? to_hex(*id) + ":" + std::to_string(certificate.serial) : std::string();
}

Result<SshLogin> read_certificate(std::string_view line, const SshSettings& settings) {
  QUORATE_TRY(const ssh::ParsedCertificate certificate, ssh::ParsedCertificate::parse_line(line));
  if (std::ranges::find(settings.roots, certificate.ca) == settings.roots.end()) {
    return fail(Code::unknown_root, "the certificate is by " + certificate.ca.fingerprint() +
                                        ", which [ssh] does not name");
  }
  if (!certificate.signature_valid) {
    return fail(Code::signature_invalid, "the certificate's signature does not verify");
  }
  if (certificate.fields.type != ssh::CertificateType::user) {
    return fail(Code::malformed, "this is a host's certificate");
  }
  for (const ssh::Option& option : certificate.fields.critical) {
    if (!ssh::is_critical_option(option.name) || ssh::is_option_of_others(option.name)) {
      return fail(Code::option_not_allowed,
                  "the certificate has the critical option " + option.name + ", unknown here");
    }
  }
  QUORATE_TRY(const ssh::PublicKey subject, ssh::PublicKey::parse(certificate.fields.subject));
  return SshLogin{{},
                  {},
                  certificate.ca.fingerprint(),
                  certificate.serial,
                  {statement::AccessPayload::Confirmation::ssh, subject.fingerprint()},
                  revocable_name(certificate)};
}

}  // namespace

Result<SshLogin> read_deposit(std::string_view body, const SshSettings& settings) {
  QUORATE_TRY(SshLogin login, read_certificate(take_until(body, '\n'), settings));
  login.envelope = body;
  return login;
}

Result<SshLogin> read_login(std::string_view body, const SshSettings& settings) {
  const std::string_view user = take_until(body, '\n');
  const bool is_user =
      !user.empty() && user.size() <= longest_user && is_made_of(user, Letters::any_case, "._-@");
  if (!is_user) return fail(Code::malformed, "this is not a user's name");
  QUORATE_TRY(SshLogin login, read_certificate(take_until(body, '\n'), settings));
  login.user = user;
  return login;
}

Status check_not_revoked(const SshLogin& login, const attestation::Revocations* revocations,
                         std::uint64_t now_s) {
  if (revocations != nullptr &&
      revocations->names(statement::RevocationType::serial, login.revocable, now_s)) {
    return fail(Code::revoked, "the certificate " + login.revocable + " is revoked");
  }
  return Done{};
}

}  // namespace quorate::gateway
