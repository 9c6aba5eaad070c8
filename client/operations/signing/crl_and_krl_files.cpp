#include "client/operations/signing/crl_and_krl_files.h"

#include "platform/text/display.h"
#include "proto/statement/build_krl.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::operations {
namespace {

// Empty unless the file holds exactly one.
Bytes only_document_in(const home::Path& file, std::string_view label) {
  const Result<std::string> text = home::read_file(file, 2 * statement::largest_crl);
  if (!text) return {};
  const auto documents = x509::documents_in(label, bytes_of(*text));
  return documents && documents->size() == 1 ? documents->front() : Bytes();
}

Result<x509::Certificate> as_certificate_of(const ceremony::EpochRecord& record, ByteView der) {
  QUORATE_TRY(const x509::Issuer issuer, x509::Issuer::of(record.public_key(), record.terms));
  return x509::verify_root_certificate(der, issuer);
}

std::optional<x509::SignedChain> chain_in(const home::TrustFolder& folder,
                                          const ceremony::EpochRecord& record) {
  const Result<std::string> file =
      home::read_file(folder.chain(record.root), 2 * x509::chain_size_limit);
  if (!file) return std::nullopt;
  auto chain =
      x509::verify_chain(bytes_of(*file), record.public_key(), now_s() + statement::clock_skew_s);
  if (!chain) return std::nullopt;
  return *std::move(chain);
}

Status write_certificate_file(const home::Path& file, ByteView der) {
  if (text_of(only_document_in(file, x509::certificate_label)) == text_of(der)) return Done{};
  return home::write_file(file, x509::pem(x509::certificate_label, der), 0644,
                          home::Existing::replace);
}

// Of the root's self-signed certificate `own` and what the file holds.
Bytes longer_lasting(const home::Path& file, const ceremony::EpochRecord& record, ByteView own) {
  Bytes existing = only_document_in(file, x509::certificate_label);
  const auto stored = as_certificate_of(record, existing);
  const auto incoming = as_certificate_of(record, own);
  if (stored && incoming && stored->validity.valid_before >= incoming->validity.valid_before)
    return existing;
  return {own.begin(), own.end()};
}

statement::RootKeys root_keys(const home::TrustStore& stored_trust) {
  statement::RootKeys keys;
  if (!stored_trust.chain() || stored_trust.chain()->links().empty()) return keys;
  for (const statement::TrustRoot& root : stored_trust.chain()->links().back().contents.roots) {
    if (const auto id = root.root_id()) keys.insert_or_assign(*id, *root.key);
  }
  return keys;
}

}  // namespace

Result<Bytes> build_crl(const home::Home& home, const ceremony::EpochRecord& record,
                        const statement::Statement& statement) {
  QUORATE_TRY(const x509::Issuer issuer, x509::Issuer::of(record.public_key(), record.terms));
  QUORATE_TRY(const home::TrustStore stored_trust, home::TrustStore::open(home));
  QUORATE_TRY(
      const auto list,
      home::read_list(stored_trust.list_of(std::get<statement::Crl>(statement.body).list_root)));
  if (!list)
    return fail(Code::field_not_allowed,
                "there is no revocation list in this home to make a CRL from; `quorate revoke "
                "--renew` signs a current list and its CRLs");
  QUORATE_TRY(const auto contents, statement::parse_revocation(list->payload));
  return crl_to_be_signed(statement, issuer, list->payload,
                          stored_trust.folder().batches_of(contents));
}

std::optional<Bytes> current_crl(const home::TrustFolder& folder,
                                 const ceremony::EpochRecord& record,
                                 const home::TrustStore& stored_trust) {
  const auto issuer = x509::Issuer::of(record.public_key(), record.terms);
  if (!issuer || !stored_trust.lists() || stored_trust.lists()->envelopes().size() != 1)
    return std::nullopt;
  if (!folder.has_crl(record.root)) return std::nullopt;
  const statement::RevocationContents& list = stored_trust.lists()->contents().back();
  auto fields = crl_of(record.root_id(), list, stored_trust.folder().batches_of(list));
  if (!fields) return std::nullopt;
  const Bytes expected = x509::to_be_signed(*std::move(fields), *issuer);
  for (const home::Path& file : {folder.crl(record.root), folder.der_crl(record.root)}) {
    Bytes der = only_document_in(file, x509::crl_label);
    if (x509::verify_document(der, expected, issuer->key)) return der;
  }
  return std::nullopt;
}

Status write_crl(const home::TrustFolder& folder, const ceremony::EpochRecord& record,
                 ByteView der) {
  const home::Path binary = folder.der_crl(record.root);
  if (home::read_file(binary, der.size()).value_or("") != text_of(der))
    QUORATE_CHECK(home::write_file(binary, text_of(der), 0644, home::Existing::replace));
  const home::Path text = folder.crl(record.root);
  if (text_of(only_document_in(text, x509::crl_label)) == text_of(der)) return Done{};
  return home::write_file(text, x509::pem(x509::crl_label, der), 0644, home::Existing::replace);
}

Status write_root_chain(const home::TrustFolder& folder, const ceremony::EpochRecord& record,
                        const x509::SignedChain& chain) {
  const std::optional<x509::SignedChain> stored_chain = chain_in(folder, record);
  if (stored_chain && !replaces(chain, *stored_chain)) return Done{};
  return home::write_file(folder.chain(record.root), text_of(encode(chain)), 0644,
                          home::Existing::replace);
}

Status write_root_certificate(const home::TrustFolder& folder, const ceremony::EpochRecord& record,
                              ByteView der, const Observer& observer) {
  QUORATE_CHECK(as_certificate_of(record, der));
  const std::optional<x509::SignedChain> stored_chain = chain_in(folder, record);
  if (stored_chain) {
    const home::Path beside = folder.self_signed(record.root);
    QUORATE_CHECK(write_certificate_file(beside, longer_lasting(beside, record, der)));
  }
  const home::Path file = folder.root_certificate(record.root);
  const Bytes existing = only_document_in(file, x509::certificate_label);
  const auto read = x509::read_certificate(existing);
  const bool is_own = as_certificate_of(record, existing).has_value();
  if (home::is_there(file) && !is_own &&
      !(stored_chain && read && read->key == record.public_key())) {
    observer.warn("WARNING: " + display(file) +
                  " holds something other than the certificate of the root " + record.root +
                  ", and is left as it is");
    return Done{};
  }
  const Bytes own = longer_lasting(file, record, der);
  if (!stored_chain || stored_chain->chain.certificates.empty())
    return write_certificate_file(file, own);
  const Bytes& real = stored_chain->chain.certificates.front();
  if (!read || !x509::is_self_signed(existing) ||
      x509::can_replace_anchor(real, read->validity.valid_before))
    return write_certificate_file(file, real);
  QUORATE_TRY(const x509::Certificate retained, x509::read_certificate(is_own ? own : existing));
  if (existing != real)
    observer.note(display(file) + " stays a self-signed certificate, valid until " +
                  statement::utc(retained.validity.valid_before) +
                  ", since servers may trust it; remove it to get the root's real one there");
  return write_certificate_file(file, is_own ? own : existing);
}

Status copy_crls(const FolderCopy& copy, const std::vector<ceremony::EpochRecord>& roots,
                 const home::TrustStore& stored_trust, const Observer& observer) {
  for (const ceremony::EpochRecord& record : roots) {
    if (record.terms.empty()) continue;
    if (const auto chain = chain_in(copy.from, record))
      QUORATE_CHECK(write_root_chain(copy.to, record, *chain));
    Bytes own = only_document_in(copy.from.self_signed(record.root), x509::certificate_label);
    if (own.empty())
      own = only_document_in(copy.from.root_certificate(record.root), x509::certificate_label);
    if (as_certificate_of(record, own))
      QUORATE_CHECK(write_root_certificate(copy.to, record, own, observer));
    std::optional<Bytes> crl = current_crl(copy.to, record, stored_trust);
    if (!crl) crl = current_crl(copy.from, record, stored_trust);
    if (crl) {
      QUORATE_CHECK(write_crl(copy.to, record, *crl));
    } else if (copy.from.has_crl(record.root)) {
      observer.warn(display(copy.from.crl(record.root)) +
                    " is not the CRL of the newest list, and is not copied: `quorate revoke "
                    "--renew` makes a new one");
    }
  }
  return Done{};
}

Result<Bytes> build_krl(const home::Home& home, const statement::Statement& statement) {
  QUORATE_TRY(const home::TrustStore stored_trust, home::TrustStore::open(home));
  QUORATE_TRY(const auto list, home::read_list(stored_trust.list_of(statement.root_id)));
  if (!list) {
    return fail(Code::field_not_allowed,
                "there is no revocation list in this home to make a KRL from; `quorate krl make` "
                "fetches the list and signs a KRL");
  }
  return statement::krl_of(statement, list->payload, root_keys(stored_trust));
}

Result<Bytes> build_krl(const home::TrustStore& stored_trust,
                        const statement::RevocationContents& list) {
  return statement::krl_of(list, root_keys(stored_trust));
}

}  // namespace quorate::operations
