#include <algorithm>

#include <nlohmann/json.hpp>

#include "proto/layout/reader.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/bundle.h"
#include "proto/statement/form.h"
#include "proto/statement/release.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"

namespace quorate::statement {
namespace {

using layout::Reader;

Bytes copy(ByteView bytes) { return Bytes(bytes.begin(), bytes.end()); }

Result<Kind> read_kind(Reader& in, std::size_t statement_size) {
  QUORATE_TRY(const std::uint8_t kind, in.u8("the kind"));
  if (statement_size > size_limit(kind)) {
    return fail(Code::too_large, "a statement of this kind has at most " +
                                     std::to_string(size_limit(kind)) + " bytes");
  }
  const auto known = static_cast<Kind>(kind);
  if ((known < Kind::ssh_user || known > Kind::krl) && !is_release(known) &&
      !has_chosen_serial(known) && !is_x509(known)) {
    return fail(Code::unknown_kind, "there is no kind " + std::to_string(kind) + " of statement");
  }
  return known;
}

Result<SshCertificate> read_certificate(Reader& in, ssh::CertificateType type) {
  SshCertificate out{};
  out.type = type;
  QUORATE_TRY(const ByteView subject, in.blob(ssh::public_blob_limit, "the subject key"));
  out.subject = copy(subject);
  QUORATE_TRY(out.key_id, in.text(ssh::key_id_limit, "the key id"));
  QUORATE_TRY(const std::uint16_t principals, in.count(ssh::principals_limit, "the principals"));
  for (std::uint16_t i = 0; i < principals; ++i) {
    QUORATE_TRY(std::string principal, in.text(ssh::principal_limit, "a principal"));
    out.principals.push_back(std::move(principal));
  }
  QUORATE_TRY(out.valid_after, in.u64("valid_after"));
  QUORATE_TRY(out.valid_before, in.u64("valid_before"));
  QUORATE_TRY(const std::uint16_t options, in.count(ssh::options_limit, "the critical options"));
  for (std::uint16_t i = 0; i < options; ++i) {
    ssh::Option option;
    QUORATE_TRY(option.name, in.text(ssh::option_name_limit, "a critical option's name"));
    QUORATE_TRY(option.value, in.text(ssh::option_value_limit, "a critical option's value"));
    out.critical.push_back(std::move(option));
  }
  QUORATE_TRY(const std::uint16_t extensions, in.count(ssh::options_limit, "the extensions"));
  for (std::uint16_t i = 0; i < extensions; ++i) {
    QUORATE_TRY(std::string extension, in.text(ssh::extension_limit, "an extension"));
    out.extensions.push_back(std::move(extension));
  }
  return out;
}

Result<File> read_file(Reader& in) {
  constexpr std::uint8_t sha512 = 1;
  File out{};
  QUORATE_TRY(out.name_space, in.text(namespace_limit, "the namespace"));
  QUORATE_TRY(const std::uint8_t hash, in.u8("the hash"));
  if (hash != sha512) return fail(Code::malformed, "a file's hash is SHA-512, which is 1");
  QUORATE_TRY(out.sha512, in.array<64>("the file's hash"));
  QUORATE_TRY(out.size, in.u64("the file's size"));
  QUORATE_TRY(out.label, in.text(label_limit, "the label"));
  return out;
}

Result<Krl> read_krl(Reader& in) {
  Krl out{};
  QUORATE_TRY(out.number, in.u64("the list's number"));
  QUORATE_TRY(out.list_document, in.array<32>("the list's document"));
  return out;
}

Result<Crl> read_crl(Reader& in) {
  QUORATE_TRY(const RootId list_root, in.array<32>("the list's root"));
  QUORATE_TRY(const Krl list, read_krl(in));
  return Crl{list_root, list.number, list.list_document};
}

Result<openpgp::SelfSignature> read_self_signature(Reader& in) {
  openpgp::SelfSignature out;
  QUORATE_TRY(const std::uint8_t what, in.u8("what is said of the key"));
  out.revoked = static_cast<openpgp::Revoked>(what);
  QUORATE_TRY(out.created, in.u64("created"));
  QUORATE_TRY(out.time, in.u64("the time"));
  QUORATE_TRY(out.expires, in.u64("expires"));
  QUORATE_TRY(out.user_id, in.text(openpgp::user_id_limit, "the user id"));
  return out;
}

Result<minisign::File> read_minisign(Reader& in) {
  minisign::File out;
  QUORATE_TRY(out.blake2b, in.array<64>("the file's hash"));
  QUORATE_TRY(out.size, in.u64("the file's size"));
  QUORATE_TRY(out.comment, in.text(minisign::comment_limit, "the comment"));
  return out;
}

Result<nix::PathInfo> read_store_path(Reader& in) {
  nix::PathInfo out;
  QUORATE_TRY(out.path, in.text(nix::path_limit, "the store path"));
  QUORATE_TRY(out.nar_hash, in.array<32>("the NAR's hash"));
  QUORATE_TRY(out.nar_size, in.u64("the NAR's size"));
  QUORATE_TRY(const std::uint16_t references, in.count(UINT16_MAX, "the references"));
  for (std::uint16_t i = 0; i < references; ++i) {
    QUORATE_TRY(out.references.emplace_back(), in.text(nix::path_limit, "a reference"));
  }
  return out;
}

Result<Body> read_body(Reader& in, Kind kind) {
  switch (kind) {
    case Kind::ssh_user:
    case Kind::ssh_user_chosen: return read_certificate(in, ssh::CertificateType::user);
    case Kind::ssh_host:
    case Kind::ssh_host_chosen: return read_certificate(in, ssh::CertificateType::host);
    case Kind::file: return read_file(in);
    case Kind::access: {
      QUORATE_TRY(const ByteView payload, in.blob(payload_limit, "the payload"));
      return Access{copy(payload)};
    }
    case Kind::bundle: {
      QUORATE_TRY(const ByteView payload, in.blob(largest_statement, "the payload"));
      return Bundle{copy(payload)};
    }
    case Kind::revocation: {
      QUORATE_TRY(const ByteView payload, in.blob(largest_statement, "the payload"));
      return RevocationList{copy(payload)};
    }
    case Kind::krl: return read_krl(in);
    case Kind::apt:
    case Kind::git:
    case Kind::sums:
    case Kind::rpm: {
      QUORATE_TRY(const ByteView text, in.blob(largest_statement, "the text"));
      return ReleaseText{copy(text)};
    }
    case Kind::openpgp_certificate: return read_self_signature(in);
    case Kind::minisign: return read_minisign(in);
    case Kind::nix: return read_store_path(in);
    case Kind::x509: return x509::read_leaf(in);
    case Kind::crl: return read_crl(in);
    case Kind::x509_root: {
      QUORATE_TRY(const x509::Validity validity, x509::read_validity(in));
      return x509::RootCertificate{validity};
    }
    case Kind::issuing_ca: return x509::read_issuing_ca(in);
  }
  return fail(Code::unknown_kind, "there is no such kind of statement");
}

Result<Statement> read_layout(ByteView statement) {
  if (statement.size() > largest_statement) {
    return fail(Code::too_large, "the statement is too large: it has at most 768 KiB");
  }
  Reader in(statement);
  QUORATE_TRY(const std::uint8_t version, in.u8("the version"));
  if (version != 1) {
    return fail(Code::malformed, "there is no statement version " + std::to_string(version));
  }
  Statement out{};
  QUORATE_TRY(out.kind, read_kind(in, statement.size()));
  QUORATE_TRY(out.root_id, in.array<32>("the root id"));
  QUORATE_TRY(out.root, in.name("the root's name"));
  QUORATE_TRY(out.profile, in.name_or_empty("the profile"));
  QUORATE_TRY(out.nonce, in.array<16>("the nonce"));
  QUORATE_TRY(out.not_before, in.u64("not_before"));
  QUORATE_TRY(out.not_after, in.u64("not_after"));
  QUORATE_TRY(out.body, read_body(in, out.kind));
  if (has_chosen_serial(out.kind)) {
    ChosenSerial& chosen = out.chosen.emplace();
    QUORATE_TRY(chosen.nonce, in.array<32>("the certificate's nonce"));
    QUORATE_TRY(chosen.serial, in.u64("the serial"));
  }
  QUORATE_CHECK(in.finish("the statement"));
  return out;
}

bool is_namespace_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("._@:/+-").find(c) != std::string_view::npos;
}

Status form_of(const SshCertificate& certificate) { return ssh::check_form(certificate); }

Status form_of(const File& file) {
  if (file.name_space.empty() ||
      !std::all_of(file.name_space.begin(), file.name_space.end(), is_namespace_character)) {
    return fail(Code::malformed, "a namespace is 1 to 64 of A-Z, a-z, 0-9 and ._@:/+-");
  }
  return Done{};
}

template <typename T>
Status status_of(const Result<T>& result) {
  if (!result) return tl::unexpected(result.error());
  return Done{};
}

Status form_of(const Access& access) { return status_of(parse_access(access.payload)); }
Status form_of(const Bundle& bundle) { return status_of(parse_bundle(bundle.payload)); }
Status form_of(const RevocationList& list) { return status_of(parse_revocation(list.payload)); }
Status form_of(const Krl& /*krl*/) { return Done{}; }
Status form_of(const ReleaseText& /*release*/) { return Done{}; }  // only its kind says what it is
Status form_of(const openpgp::SelfSignature& self) { return check_form(self); }
Status form_of(const nix::PathInfo& info) { return check_form(info); }
Status form_of(const x509::Leaf& leaf) { return check_form(leaf); }
Status form_of(const Crl& /*crl*/) { return Done{}; }
Status form_of(const x509::RootCertificate& /*root*/) { return Done{}; }
Status form_of(const x509::IssuingCa& ca) { return check_form(ca); }

Status form_of(const minisign::File& file) {
  if (file.comment.empty()) return fail(Code::malformed, "the comment is empty");
  return Done{};
}

}  // namespace

std::size_t size_limit(std::uint8_t kind) {
  constexpr std::size_t usual = std::size_t{64} * 1024;
  const auto known = static_cast<Kind>(kind);
  const bool is_large = (known >= Kind::bundle && known <= Kind::krl) ||
                        (known >= Kind::apt && known <= Kind::rpm) || known == Kind::nix;
  return is_large ? largest_statement : usual;
}

Result<Statement> parse(ByteView statement) {
  QUORATE_TRY(Statement out, read_layout(statement));
  if (out.not_before > last_second || out.not_after > last_second) {
    return fail(Code::malformed, "the window ends after the year 9999");
  }
  if (out.not_before >= out.not_after) {
    return fail(Code::malformed, "the window has no length: not_before must be below not_after");
  }
  if (out.chosen && (out.chosen->serial == 0 || out.chosen->serial > last_chosen_serial)) {
    return fail(Code::malformed, "a chosen serial is 1 to " + std::to_string(last_chosen_serial));
  }
  QUORATE_CHECK(std::visit([](const auto& body) { return form_of(body); }, out.body));
  if (const auto* text = std::get_if<ReleaseText>(&out.body))
    QUORATE_CHECK(check_release_text(out.kind, text->text));
  return out;
}

}  // namespace quorate::statement
