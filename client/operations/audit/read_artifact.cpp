#include "client/operations/audit/read_artifact.h"

#include "client/home/file.h"
#include "client/operations/signing/file_digest.h"
#include "client/operations/signing/saved_request.h"
#include "proto/encoding/wrong_file.h"
#include "proto/ssh/key_text.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/release.h"
#include "proto/statement/root_id.h"
#include "proto/statement/to_be_signed.h"
#include "proto/statement/x509.h"
#include "proto/x509/read.h"
#include "proto/x509/subject.h"

namespace quorate::operations {
namespace {

constexpr std::size_t traced_file_limit = 2 * statement::largest_crl;  // in PEM

CommandResult<record::Hash> root_of(const ssh::PublicKey& key) {
  if (const auto point = key.ed25519_point()) return *point;
  return usage("it is signed by a " + std::string(ssh::type_name(key.kind())) +
               " key, and a root's is ssh-ed25519");
}

CommandResult<Traced> trace_certificate(std::string_view text, const Path& file) {
  const Result<ssh::ParsedCertificate> parsed = ssh::read_certificate(text);
  if (!parsed) {
    return usage(file.string() +
                 " is not a certificate, signature or request of ours: " + parsed.error().message);
  }
  QUORATE_TRY(const record::Hash root, root_of(parsed->ca));
  QUORATE_TRY(const Bytes signed_bytes,
              ssh::to_be_signed(parsed->fields, parsed->ca, parsed->nonce, parsed->serial));
  const bool is_user = parsed->fields.type == ssh::CertificateType::user;
  return Traced{std::string(statement::title(is_user ? statement::Kind::ssh_user
                                                     : statement::Kind::ssh_host)),
                root, layout::document(signed_bytes), std::nullopt,
                parsed->signature_valid ? "" : "its signature is NOT valid"};
}

CommandResult<Traced> trace_signature(std::string_view text, const Path& file,
                                      const std::optional<Path>& of) {
  QUORATE_TRY(const ssh::Sshsig sshsig, ssh::Sshsig::parse_armour(text));
  QUORATE_TRY(const record::Hash root, root_of(sshsig.key));
  Path signed_file = file;
  if (of) {
    signed_file = *of;
  } else if (file.extension() == ".sig") {
    signed_file.replace_extension();
  } else {
    return usage("what is " + file.string() + " a signature of?", "--file names that file");
  }
  const Result<FileDigest> digest = digest_file(signed_file, {});
  if (!digest) return usage(digest.error().message, "--file names the file that was signed");
  const Bytes signed_bytes = ssh::signed_data(sshsig.name_space, digest->hash);
  const bool holds = ssh::verify(sshsig.key, sshsig.signature, signed_bytes).has_value();
  return Traced{std::string(statement::title(statement::Kind::file)), root,
                layout::document(signed_bytes), std::nullopt,
                holds ? "" : "it is NOT a signature of " + signed_file.string()};
}

CommandResult<Traced> trace_request(const Path& file) {
  QUORATE_TRY(const LoadedRequest loaded, load_request(file));
  const statement::Statement& asked = loaded.statement;
  Traced traced{"request for " + std::string(title(asked.kind)),
                asked.root_id,
                {},
                statement::request_id(loaded.request.statement),
                ""};
  if (is_x509(asked.kind)) {
    traced.x509_statement = asked;
    traced.names = certified_names(asked);
    return traced;
  }
  if (is_openpgp(asked.kind)) {
    traced.openpgp_statement = asked;
    return traced;
  }
  const Result<ssh::PublicKey> root = statement::ed25519_root(asked.root_id);
  if (!root) return usage("the request's root id is not a valid key");
  if (const auto bytes = statement::to_be_signed(asked, *root))
    traced.document = layout::document(*bytes);
  return traced;
}

// The file's first certificate, else its first CRL.
Result<std::optional<Traced>> trace_x509(std::string_view text) {
  QUORATE_TRY(auto documents, x509::documents_in(x509::certificate_label, bytes_of(text)));
  Traced traced{};
  traced.what = title(documents.empty() ? statement::Kind::crl : statement::Kind::x509);
  if (documents.empty()) {
    QUORATE_TRY(documents, x509::documents_in(x509::crl_label, bytes_of(text)));
    if (documents.empty()) return std::nullopt;
  } else {
    QUORATE_TRY(const x509::Certificate read, x509::read_certificate(documents.front()));
    traced.names = read.names.empty() ? x509::subject_text(read.subject) : x509::text(read.names);
  }
  traced.x509_document = std::move(documents.front());
  QUORATE_TRY(const Bytes signed_bytes, x509::signed_part(traced.x509_document));
  traced.document = layout::document(signed_bytes);
  return traced;
}

CommandResult<Traced> attribute_x509(Traced traced,
                                     const std::vector<ceremony::EpochRecord>& roots) {
  for (const ceremony::EpochRecord& root : roots) {
    if (root.terms.empty()) continue;
    if (x509::is_signed_by(traced.x509_document, root.public_key())) {
      traced.root_id = root.root_id();
      return traced;
    }
    if (!traced.x509_statement || root.root_id() != traced.root_id) continue;
    const auto bytes =
        statement::to_be_signed(*traced.x509_statement, root.public_key(), root.terms);
    if (bytes) traced.document = layout::document(*bytes);
  }
  if (traced.x509_statement) return traced;
  return command_error(
      {Code::signature_invalid, "NOT ACCOUNTED FOR: no root that is pinned here signed this"},
      "certificates from an issuing CA are in no ledger: trace the certificate of that CA");
}

}  // namespace

CommandResult<Traced> read_traced(const Path& file, const std::optional<Path>& of) {
  Traced released{};
  QUORATE_TRY(released.unattributed, package_signatures(file));
  released.is_package = released.unattributed.has_value();
  if (released.unattributed) return released;
  QUORATE_TRY(const std::string text, home::read_file(file, traced_file_limit));
  // First: a tag's message may hold anybody's armour.
  QUORATE_TRY(released.unattributed, release_signatures(text, file, of));
  if (released.unattributed) return released;
  if (request::is_armour(text)) return trace_request(file);
  if (ssh::Sshsig::is_armour(text)) return trace_signature(text, file, of);
  const Result<std::optional<Traced>> of_x509 = trace_x509(text);
  if (!of_x509) return usage(file.string() + ": " + of_x509.error().message);
  if (*of_x509) return **of_x509;
  if (const auto other = file_type::wrong_file(text, file_type::Wanted::traceable))
    return usage(file.string() + ": " + *other);
  return trace_certificate(text, file);
}

CommandResult<Traced> attribute(Traced traced, const std::vector<ceremony::EpochRecord>& roots) {
  if (traced.x509_statement || !traced.x509_document.empty())
    return attribute_x509(std::move(traced), roots);
  for (const ceremony::EpochRecord& root : roots) {
    if (!traced.openpgp_statement || root.root_id() != traced.root_id) continue;
    if (const auto bytes = statement::to_be_signed(*traced.openpgp_statement, root.public_key()))
      traced.document = layout::document(*bytes);
  }
  if (!traced.unattributed) return traced;
  for (const ceremony::EpochRecord& root : roots) {
    auto kind = statement::release_kind(root.purpose);
    if (!kind) continue;
    if (kind == statement::Kind::rpm && !traced.is_package) kind = statement::Kind::repomd;
    for (const auto& [message, signature, file_hash] : *traced.unattributed) {
      if (!openpgp::is_signed_by(root.public_key(), message, signature)) continue;
      Traced found{std::string(title(*kind)), root.root_id(), layout::document(message),
                   std::nullopt, ""};
      if (file_hash.empty()) return found;
      found.first_document = layout::document(file_hash);
      if (openpgp::is_signed_by(root.public_key(), file_hash,
                                ByteView(message).first(signature.size())))
        return found;
    }
  }
  return command_error(
      {Code::signature_invalid, "NOT ACCOUNTED FOR: no root that is pinned here signed this"},
      "if your users' tools accept it, it was signed with another key, or with a copy of an "
      "imported key");
}

}  // namespace quorate::operations
