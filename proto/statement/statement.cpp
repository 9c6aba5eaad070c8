#include "proto/statement/statement.h"

#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "proto/layout/reader.h"
#include "proto/layout/writer.h"
#include "proto/statement/form.h"
#include "proto/statement/release.h"
#include "proto/x509/terms.h"

namespace quorate::statement {
namespace {

using layout::Writer;

void write(Writer& out, const SshCertificate& certificate) {
  out.blob(certificate.subject).text(certificate.key_id).count(certificate.principals.size());
  for (const std::string& principal : certificate.principals) out.text(principal);
  out.u64(certificate.valid_after).u64(certificate.valid_before);
  out.count(certificate.critical.size());
  for (const ssh::Option& option : certificate.critical) out.text(option.name).text(option.value);
  out.count(certificate.extensions.size());
  for (const std::string& extension : certificate.extensions) out.text(extension);
}

void write(Writer& out, const File& file) {
  constexpr std::uint8_t sha512 = 1;
  out.text(file.name_space).u8(sha512).raw(file.sha512).u64(file.size).text(file.label);
}

void write(Writer& out, const Access& access) { out.blob(access.payload); }
void write(Writer& out, const Bundle& bundle) { out.blob(bundle.payload); }
void write(Writer& out, const RevocationList& list) { out.blob(list.payload); }
void write(Writer& out, const Krl& krl) { out.u64(krl.number).raw(krl.list_document); }

void write(Writer& out, const Crl& crl) {
  out.raw(crl.list_root).u64(crl.number).raw(crl.list_document);
}

void write(Writer& out, const ReleaseText& release) { out.blob(release.text); }

void write(Writer& out, const openpgp::SelfSignature& self) {
  out.u8(static_cast<std::uint8_t>(self.revoked))
      .u64(self.created)
      .u64(self.time)
      .u64(self.expires)
      .text(self.user_id);
}

void write(Writer& out, const minisign::File& file) {
  out.raw(file.blake2b).u64(file.size).text(file.comment);
}

void write(Writer& out, const nix::PathInfo& info) {
  out.text(info.path).raw(info.nar_hash).u64(info.nar_size).count(info.references.size());
  for (const std::string& reference : info.references) out.text(reference);
}

bool fits(Kind kind, const Body& body) {
  const auto* certificate = std::get_if<SshCertificate>(&body);
  switch (kind) {
    case Kind::ssh_user:
    case Kind::ssh_user_chosen:
      return certificate != nullptr && certificate->type == ssh::CertificateType::user;
    case Kind::ssh_host:
    case Kind::ssh_host_chosen:
      return certificate != nullptr && certificate->type == ssh::CertificateType::host;
    case Kind::file: return std::holds_alternative<File>(body);
    case Kind::access: return std::holds_alternative<Access>(body);
    case Kind::bundle: return std::holds_alternative<Bundle>(body);
    case Kind::revocation: return std::holds_alternative<RevocationList>(body);
    case Kind::krl: return std::holds_alternative<Krl>(body);
    case Kind::apt:
    case Kind::git:
    case Kind::sums:
    case Kind::rpm: return std::holds_alternative<ReleaseText>(body);
    case Kind::openpgp_certificate: return std::holds_alternative<openpgp::SelfSignature>(body);
    case Kind::minisign: return std::holds_alternative<minisign::File>(body);
    case Kind::nix: return std::holds_alternative<nix::PathInfo>(body);
    case Kind::x509: return std::holds_alternative<x509::Leaf>(body);
    case Kind::crl: return std::holds_alternative<Crl>(body);
    case Kind::x509_root: return std::holds_alternative<x509::RootCertificate>(body);
    case Kind::issuing_ca: return std::holds_alternative<x509::IssuingCa>(body);
  }
  return false;
}

Status check_text(std::string_view text, std::size_t limit, std::string_view field) {
  if (text.size() > limit) {
    return fail(Code::too_large,
                std::string(field) + " has at most " + std::to_string(limit) + " characters");
  }
  if (!is_printable(text)) {
    return fail(Code::malformed, std::string(field) + " must be printable ASCII");
  }
  return Done{};
}

Status check_name(std::string_view name, std::string_view field) {
  if (layout::is_name(name)) return Done{};
  return fail(Code::malformed,
              std::string(field) + " must be 1 to 63 of a-z, 0-9 and -, not beginning with -");
}

// What the Writer takes for granted, of the bodies that hold texts.
Status check_texts(const Body& body) {
  if (const auto* certificate = std::get_if<SshCertificate>(&body)) {
    return ssh::check_form(*certificate);
  }
  if (const auto* file = std::get_if<File>(&body)) {
    QUORATE_CHECK(check_text(file->name_space, namespace_limit, "the namespace"));
    return check_text(file->label, label_limit, "the label");
  }
  if (const auto* file = std::get_if<minisign::File>(&body))
    return check_text(file->comment, minisign::comment_limit, "the comment");
  if (const auto* self = std::get_if<openpgp::SelfSignature>(&body)) return check_form(*self);
  if (const auto* info = std::get_if<nix::PathInfo>(&body)) return check_form(*info);
  if (const auto* leaf = std::get_if<x509::Leaf>(&body)) return check_form(*leaf);
  if (const auto* ca = std::get_if<x509::IssuingCa>(&body)) return check_form(*ca);
  return Done{};
}

}  // namespace

Bytes encode(const Statement& statement) {
  QUORATE_INVARIANT(fits(statement.kind, statement.body));
  QUORATE_INVARIANT(has_chosen_serial(statement.kind) == statement.chosen.has_value());
  Writer out;
  out.u8(1).u8(static_cast<std::uint8_t>(statement.kind)).raw(statement.root_id);
  out.str(statement.root).str(statement.profile).raw(statement.nonce);
  out.u64(statement.not_before).u64(statement.not_after);
  std::visit([&out](const auto& body) { write(out, body); }, statement.body);
  if (statement.chosen) out.raw(statement.chosen->nonce).u64(statement.chosen->serial);
  return std::move(out).bytes();
}

Result<Bytes> compose(const Statement& statement) {
  QUORATE_CHECK(check_name(statement.root, "the root's name"));
  if (!statement.profile.empty()) QUORATE_CHECK(check_name(statement.profile, "the profile"));
  QUORATE_CHECK(check_texts(statement.body));
  Bytes bytes = encode(statement);
  QUORATE_CHECK(decode(bytes));
  return bytes;
}

RequestId request_id(ByteView statement) { return layout::hash("request", statement); }

std::uint64_t serial_of(const Statement& statement, const RequestId& id) {
  return statement.chosen ? statement.chosen->serial : ssh::derived_serial(statement.root_id, id);
}

std::string_view purpose(Kind kind) {
  switch (kind) {
    case Kind::ssh_user:
    case Kind::ssh_user_chosen: return "ssh-user-ca";
    case Kind::ssh_host:
    case Kind::ssh_host_chosen: return "ssh-host-ca";
    case Kind::file: return "file";
    case Kind::access: return "access";
    case Kind::bundle: return "bundle";
    case Kind::revocation:
    case Kind::krl: return "revocation";
    case Kind::apt: return "apt";
    case Kind::git: return "git";
    case Kind::sums: return "sums";
    case Kind::rpm: return "rpm";
    case Kind::openpgp_certificate: return "apt, git, sums or rpm";
    case Kind::minisign: return "minisign";
    case Kind::nix: return "nix";
    case Kind::x509:
    case Kind::crl:
    case Kind::x509_root:
    case Kind::issuing_ca: return x509::root_purpose;
  }
  QUORATE_INVARIANT(false);
}

bool fits_purpose(Kind kind, std::string_view root_purpose) {
  if (kind != Kind::openpgp_certificate) return purpose(kind) == root_purpose;
  const std::optional<Kind> signed_kind = release_kind(root_purpose);
  return signed_kind && is_openpgp(*signed_kind);
}

std::string_view title(Kind kind) {
  switch (kind) {
    case Kind::ssh_user:
    case Kind::ssh_user_chosen: return "SSH user certificate";
    case Kind::ssh_host:
    case Kind::ssh_host_chosen: return "SSH host certificate";
    case Kind::file: return "file signature";
    case Kind::access: return "access statement";
    case Kind::bundle: return "trust bundle";
    case Kind::revocation: return "revocation list";
    case Kind::krl: return "SSH key revocation list";
    case Kind::apt: return "apt Release";
    case Kind::git: return "git tag";
    case Kind::sums: return "list of hashes";
    case Kind::rpm: return "rpm package";
    case Kind::openpgp_certificate: return "OpenPGP certificate";
    case Kind::minisign: return "minisign signature";
    case Kind::nix: return "Nix store path";
    case Kind::x509: return "X.509 certificate";
    case Kind::crl: return "X.509 CRL";
    case Kind::x509_root: return "X.509 root certificate";
    case Kind::issuing_ca: return "X.509 issuing CA";
  }
  return "statement of a newer kind";
}

}  // namespace quorate::statement
