#include "proto/x509/read.h"

#include <openssl/x509v3.h>

#include "platform/text/saved.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/der.h"
#include "proto/ssh/spki.h"
#include "proto/ssh/ssh_buffer.h"
#include "proto/x509/decoded.h"
#include "proto/x509/key.h"
#include "proto/x509/read_fields.h"

namespace quorate::x509 {

namespace {

auto decoded_certificate(ByteView der) { return decoded<X509, d2i_X509, X509_free>(der); }
auto decoded_crl(ByteView der) { return decoded<X509_CRL, d2i_X509_CRL, X509_CRL_free>(der); }

// What is before 1970 stands as 0.
Result<std::uint64_t> unix_seconds(const ASN1_TIME* time) {
  const Owned<ASN1_TIME, ASN1_TIME_free> epoch(ASN1_TIME_set(nullptr, 0));
  int days = 0;
  int seconds = 0;
  if (!epoch || ASN1_TIME_diff(&days, &seconds, epoch.get(), time) != 1)
    return fail(Code::malformed, "a time of the certificate is no date");
  if (days < 0 || seconds < 0) return std::uint64_t{0};
  return static_cast<std::uint64_t>(days) * day_s + static_cast<std::uint64_t>(seconds);
}

Result<ByteView> signature_in(ByteView document) {
  QUORATE_TRY(const ByteView parts, der::only_sequence(document));
  der::Reader in(parts);
  QUORATE_CHECK(in.value(der::Tag::sequence));
  QUORATE_CHECK(in.value(der::Tag::sequence));
  QUORATE_TRY(const ByteView bits, in.value(der::Tag::bit_string));
  return bits.subspan(bits.empty() ? 0 : 1);
}

}  // namespace

Result<std::vector<Bytes>> documents_in(std::string_view label, ByteView file) {
  std::vector<Bytes> documents;
  if (der::only_sequence(file)) {
    const bool is_one =
        label == crl_label ? decoded_crl(file) != nullptr : decoded_certificate(file) != nullptr;
    if (is_one) documents.emplace_back(file.begin(), file.end());
    return documents;
  }
  QUORATE_TRY(const std::string tidied, saved::tidied(saved::narrowed(text_of(file))));
  const std::string begin = "-----BEGIN " + std::string(label) + "-----";
  for (std::size_t at = tidied.find(begin); at != std::string::npos;) {
    const std::size_t next = tidied.find(begin, at + begin.size());
    QUORATE_TRY(
        documents.emplace_back(),
        ssh::from_armour(label, std::string_view(tidied).substr(at, next - at), file.size()));
    at = next;
  }
  return documents;
}

Result<Bytes> signed_part(ByteView der) {
  QUORATE_TRY(const ByteView parts, der::only_sequence(der));
  QUORATE_TRY(const ByteView contents, der::Reader(parts).value(der::Tag::sequence));
  return der::sequence({contents});
}

bool is_signed_by(ByteView der, const ssh::PublicKey& key) {
  if (ssh::is_fido(key.kind())) return false;
  const ErrorQueueEmptied errors;
  const auto signer = decoded<EVP_PKEY, d2i_PUBKEY, EVP_PKEY_free>(spki_of(key));
  if (!signer) return false;
  if (const auto certificate = decoded_certificate(der))
    return X509_verify(certificate.get(), signer.get()) == 1;
  const auto crl = decoded_crl(der);
  return crl && X509_CRL_verify(crl.get(), signer.get()) == 1;
}

Status verify_document(ByteView der, ByteView to_be_signed, const ssh::PublicKey& root) {
  QUORATE_TRY(const ByteView signature, signature_in(der));
  if (text_of(assemble(to_be_signed, root, signature)) != text_of(der))
    return fail(Code::field_not_allowed, "it is not what the root's terms give");
  return verify_signature(root, to_be_signed, signature);
}

Status verify_signature(const ssh::PublicKey& root, ByteView to_be_signed, ByteView signature) {
  const Bytes blob =
      root.kind() == ssh::KeyKind::rsa
          ? ssh::rsa_signature_blob(signature)
          : ssh::Writer().text(ssh::type_name(root.kind())).string(signature).bytes();
  if (ssh::verify(root, blob, to_be_signed)) return Done{};
  return fail(Code::signature_invalid, "the root did not sign it");
}

Result<Certificate> read_certificate(ByteView der) {
  if (der.size() > certificate_limit)
    return fail(Code::too_large, "a certificate has at most 64 KiB");
  const ErrorQueueEmptied errors;
  const auto read = decoded_certificate(der);
  if (!read) return fail(Code::malformed, "it is no X.509 certificate, or a damaged one");
  Certificate out;
  const ASN1_INTEGER* serial = X509_get0_serialNumber(read.get());
  out.serial = content_of(serial);
  if (ASN1_STRING_type(serial) != V_ASN1_INTEGER || out.serial.empty() ||
      out.serial.size() > serial_limit) {
    return fail(Code::malformed, "the certificate's serial is negative, or has more than 20 bytes");
  }
  out.issuer = encoded<i2d_X509_NAME>(X509_get_issuer_name(read.get()));
  out.subject = encoded<i2d_X509_NAME>(X509_get_subject_name(read.get()));
  QUORATE_TRY(out.validity.valid_after, unix_seconds(X509_get0_notBefore(read.get())));
  QUORATE_TRY(const std::uint64_t not_after, unix_seconds(X509_get0_notAfter(read.get())));
  out.validity.valid_before = not_after + 1;
  if (auto key = key_of(encoded<i2d_X509_PUBKEY>(X509_get_X509_PUBKEY(read.get()))))
    out.key = *std::move(key);
  if (Result<SaidFields> said = read_fields(der)) out.names = std::move(said->names);
  return out;
}

Result<Certificate> verify_root_certificate(ByteView der, const Issuer& issuer) {
  QUORATE_TRY(Certificate read, read_certificate(der));
  QUORATE_CHECK(check_validity(read.validity, longest_root_validity_s));
  QUORATE_CHECK(verify_document(
      der, to_be_signed(RootCertificate{read.validity}, issuer, read.serial), issuer.key));
  return read;
}

}  // namespace quorate::x509
