#include "client/keys/existing_ca.h"

#include <algorithm>
#include <ctime>
#include <set>

#include "client/keys/certificate_files.h"
#include "client/keys/openssl_values.h"
#include "proto/encoding/file_type.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"

namespace quorate::x509 {

namespace {

Result<std::vector<Bytes>> some_documents(std::string_view label, ByteView file) {
  Result<std::vector<Bytes>> all = documents_in(label, file);
  if (!all) return fail(Code::usage, all.error().message);
  if (all->empty()) {
    using encoding::FileType;
    const FileType wanted = label == crl_label ? FileType::crl : FileType::certificate;
    return fail(Code::usage, encoding::wrong_file(text_of(file), wanted)
                                 .value_or("it holds no " + std::string(label) + " in PEM or DER"));
  }
  return all;
}

Result<Bytes> only_document(std::string_view label, ByteView file) {
  QUORATE_TRY(const std::vector<Bytes> all, some_documents(label, file));
  if (all.size() == 1) return all.front();
  return fail(Code::usage, "it holds " + std::to_string(all.size()) + " blocks of the type " +
                               std::string(label) + ": give a file with only the one for this CA");
}

Scope common_scope(const Scope& scope, const Scope& other) {
  if (scope.empty() || other.empty()) return scope.empty() ? other : scope;
  Scope common;
  for (const Base& base : scope) {
    if (covers(other, base)) common.push_back(base);
  }
  for (const Base& base : other) {
    if (covers(scope, base) && !covers(common, base)) common.push_back(base);
  }
  return common;
}

// Constraints that no scope can say are left to check_under().
Status add_parents(ExistingCa& ca, std::uint64_t now_s) {
  const std::vector<Bytes>& all = ca.chain.certificates;
  ca.inherited = ca.issuer.terms.scope;
  if (all.size() == 1) return Done{};
  if (const Status fits = check_chain(ca.chain, ca.issuer); !fits)
    return fail(Code::usage, fits.error().message);
  const Validity common = common_validity(ca.chain);
  if (now_s < common.valid_after || now_s >= common.valid_before)
    return fail(
        Code::usage,
        "a certificate above the CA's has expired, or is not valid yet: give the present one");
  for (std::size_t i = 1; i < all.size(); ++i) {
    const auto parent = decoded<X509, d2i_X509, X509_free>(all[i]);
    const Result<Constraints> constraints = constraints_of(parent.get());
    if (!constraints) continue;
    Scope narrowed = common_scope(ca.inherited, constraints->scope);
    if (!narrowed.empty() && check_form(narrowed)) ca.inherited = std::move(narrowed);
  }
  return Done{};
}

void shorten_to_limit(ExistingCa& ca, std::uint64_t now_s) {
  auto& [after, before] = ca.issuer.terms.validity;
  if (before - after <= max_root_validity_s) return;
  after = std::max(after, now_s - now_s % day_s - day_s);
  before = std::min(before, after + max_root_validity_s);
  ca.notes.emplace_back(
      "the certificate is valid for more than 25 years; the quorum's own will be valid for at most "
      "25");
}

Status check_is_whole(X509_CRL* crl) {
  if (X509_CRL_get_ext_by_NID(crl, NID_delta_crl, -1) >= 0)
    return fail(Code::usage,
                "it is a delta CRL, with a part of the revocations: give the full one");
  int at = X509_CRL_get_ext_by_critical(crl, 1, -1);
  if (at < 0) at = X509_CRL_get_ext_by_NID(crl, NID_issuing_distribution_point, -1);
  if (at < 0) return Done{};
  return fail(Code::usage,
              "with its extension " +
                  object_name(X509_EXTENSION_get_object(X509_CRL_get_ext(crl, at))) +
                  " it may hold only a part of the revocations: have the CA make a CRL without it");
}

Status check_is_current(X509_CRL* crl, std::uint64_t now_s) {
  const ASN1_TIME* const next = X509_CRL_get0_nextUpdate(crl);
  if (next == nullptr || ASN1_TIME_cmp_time_t(next, static_cast<std::time_t>(now_s)) != 1)
    return fail(Code::usage,
                "it is past its nextUpdate, or has none, and may lack revocations: stop the CA, "
                "then have it make a last CRL");
  if (X509_CRL_get_ext_by_NID(crl, NID_crl_number, -1) < 0) return Done{};
  const Owned<ASN1_INTEGER, ASN1_INTEGER_free> number(
      static_cast<ASN1_INTEGER*>(X509_CRL_get_ext_d2i(crl, NID_crl_number, nullptr, nullptr)));
  std::uint64_t value = 0;
  if (number && ASN1_INTEGER_get_uint64(&value, number.get()) == 1 && value >> 32 < now_s)
    return Done{};
  return fail(Code::usage,
              "its crlNumber is not below the quorum's (unix time times 2^32), so the quorum's "
              "CRLs would look older: make a new root");
}

}  // namespace

Result<ExistingCa> read_existing_ca(ByteView file, std::uint64_t now_s) {
  const ErrorQueueEmptied emptied;
  QUORATE_TRY(std::vector<Bytes> all, some_documents(certificate_label, file));
  QUORATE_TRY(const Chain chain, ordered_chain(std::move(all), std::nullopt));
  const Bytes& der = chain.certificates.front();
  const Result<Certificate> read = read_certificate(der);
  if (!read) return fail(Code::usage, read.error().message);
  const auto owned = decoded<X509, d2i_X509, X509_free>(der);
  X509* const certificate = owned.get();
  if (certificate == nullptr || X509_check_ca(certificate) == 0)
    return fail(Code::usage,
                "it is not a CA certificate: give that of " + subject_text(read->issuer));
  if (now_s < read->validity.valid_after || now_s >= read->validity.valid_before)
    return fail(
        Code::usage,
        "the CA certificate has expired, or is not valid yet: renew it first, or make a new root");
  if (!read->key ||
      (read->key->kind() != ssh::KeyKind::rsa && read->key->kind() != ssh::KeyKind::ed25519))
    return fail(Code::usage,
                "its key is neither RSA of 2048 bits or more with the exponent 65537, nor Ed25519, "
                "so no quorum can sign with it: make a new root");
  QUORATE_TRY(Constraints constraints, constraints_of(certificate));
  const ASN1_OCTET_STRING* const key_id = X509_get0_subject_key_id(certificate);
  ExistingCa ca{{*read->key,
                 {read->subject, key_id == nullptr ? Bytes() : content_of(key_id), read->validity,
                  Issuing::none, std::move(constraints.scope), ""}},
                X509_get_pathlen(certificate) != 0,
                std::move(constraints.notes),
                chain};
  shorten_to_limit(ca, now_s);
  if ((X509_get_key_usage(certificate) & KU_CRL_SIGN) == 0)
    ca.notes.emplace_back(
        "the certificate lacks cRLSign: clients that check CRLs need what `quorate root show "
        "--format x509-self-signed` writes instead");
  if (const Status form = check_form(ca.issuer.terms); !form)
    return fail(Code::usage, form.error().message);
  QUORATE_CHECK(add_parents(ca, now_s));
  return ca;
}

Result<std::vector<Serial>> read_old_crl(ByteView file, const Issuer& issuer, std::uint64_t now_s) {
  const ErrorQueueEmptied emptied;
  QUORATE_TRY(const Bytes der, only_document(crl_label, file));
  const auto crl = decoded<X509_CRL, d2i_X509_CRL, X509_CRL_free>(der);
  if (!crl) return fail(Code::usage, "the CRL is damaged: copy or export it from the CA again");
  const Bytes by = encoded<i2d_X509_NAME>(X509_CRL_get_issuer(crl.get()));
  if (!is_same_subject(by, issuer.terms.subject))
    return fail(Code::usage, "it is the CRL of another CA: " + subject_text(by));
  if (!is_signed_by(der, issuer.key))
    return fail(Code::usage,
                "it is not signed by the key of the CA's certificate: give a CRL that the CA made "
                "with that key");
  QUORATE_CHECK(check_is_whole(crl.get()));
  QUORATE_CHECK(check_is_current(crl.get(), now_s));
  const auto* const entries = X509_CRL_get_REVOKED(crl.get());
  std::set<Serial> serials;
  for (int i = 0; i < sk_X509_REVOKED_num(entries); ++i) {
    const X509_REVOKED* const entry = sk_X509_REVOKED_value(entries, i);
    const ASN1_INTEGER* const number = X509_REVOKED_get0_serialNumber(entry);
    const std::string which = "the CRL's entry " + std::to_string(i + 1);
    if (X509_REVOKED_get_ext_by_critical(entry, 1, -1) >= 0)
      return fail(Code::usage,
                  which + " has a critical extension: have the CA make a CRL without it");
    Serial serial = content_of(number);
    if (ASN1_STRING_type(number) != V_ASN1_INTEGER || serial.size() > serial_limit)
      return fail(
          Code::usage,
          which + " has a serial that is negative or longer than 20 bytes: make a new root");
    serials.insert(std::move(serial));
  }
  if (serials.size() > old_revocations_limit)
    return fail(Code::usage, "it has " + std::to_string(serials.size()) +
                                 " entries, and the revocation list has room for " +
                                 std::to_string(old_revocations_limit) + ": make a new root");
  return std::vector<Serial>(serials.begin(), serials.end());
}

}  // namespace quorate::x509
