#include "proto/x509/read_certificate_and_crl.h"

#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <set>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/der.h"
#include "proto/ssh/ssh_buffer.h"
#include "proto/x509/decoded.h"
#include "proto/x509/key.h"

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
    return fail(Code::malformed, "the certificate has an invalid date");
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

using ExtensionStack = STACK_OF(X509_EXTENSION);
void free_extension_stack(ExtensionStack* all) {
  sk_X509_EXTENSION_pop_free(all, X509_EXTENSION_free);
}

// Null if there is none.
template <typename T, auto release>
Result<Owned<T, release>> only_extension(const ExtensionStack* all, int nid) {
  constexpr int absent = -1;
  int found = absent;
  Owned<T, release> value(static_cast<T*>(X509V3_get_d2i(all, nid, &found, nullptr)));
  if (value || found == absent) return value;
  return fail(Code::malformed,
              "its " + std::string(OBJ_nid2sn(nid)) + " is damaged, or appears twice");
}

Status read_declared_subject(const X509_NAME* subject, DeclaredFields& out) {
  int last_set = -1;
  for (int i = 0; i < X509_NAME_entry_count(subject); ++i) {
    const X509_NAME_ENTRY* const entry = X509_NAME_get_entry(subject, i);
    unsigned char* bytes = nullptr;
    const int size = ASN1_STRING_to_UTF8(&bytes, X509_NAME_ENTRY_get_data(entry));
    if (size < 0) return fail(Code::malformed, "its subject is not valid text");
    std::string value(bytes, bytes + size);
    OPENSSL_free(bytes);
    const ASN1_OBJECT* const object = X509_NAME_ENTRY_get_object(entry);
    const std::string called = object_name(object);
    const std::string whole = called + "=" + printable(value);
    // OpenSSL's `uid` is uniqueIdentifier, and no UID.
    const auto type =
        OBJ_obj2nid(object) == NID_uniqueIdentifier ? std::nullopt : attribute_type_called(called);
    if (X509_NAME_ENTRY_set(entry) == last_set)
      out.lost.push_back("the `+` that joins " + whole + " to the attribute before it");
    last_set = X509_NAME_ENTRY_set(entry);
    if (type) {
      out.subject.push_back({*type, std::move(value)});
    } else {
      out.lost.push_back(whole);
    }
  }
  return Done{};
}

Name with_lower_case_host(NameType type, const ASN1_STRING* string) {
  const Bytes content = content_of(string);
  const std::string_view value = text_of(content);
  const std::size_t host = type == NameType::mailbox ? value.rfind('@') + 1 : 0;
  const std::string plain = std::string(value.substr(0, host)) + in_lower_case(value.substr(host));
  return {type, Bytes(plain.begin(), plain.end())};
}

std::optional<Name> declared_name(const GENERAL_NAME& name) {
  if (name.type == GEN_DNS) return with_lower_case_host(NameType::host, name.d.dNSName);
  if (name.type == GEN_EMAIL) return with_lower_case_host(NameType::mailbox, name.d.rfc822Name);
  if (name.type == GEN_IPADD) return Name{NameType::address, content_of(name.d.iPAddress)};
  if (name.type == GEN_URI)
    return Name{NameType::uri, content_of(name.d.uniformResourceIdentifier)};
  if (name.type != GEN_OTHERNAME || OBJ_obj2nid(name.d.otherName->type_id) != NID_ms_upn ||
      name.d.otherName->value->type != V_ASN1_UTF8STRING)
    return std::nullopt;
  return Name{NameType::upn, content_of(name.d.otherName->value->value.utf8string)};
}

std::string type_of_name(const GENERAL_NAME& name) {
  if (name.type == GEN_OTHERNAME) return "otherName " + object_name(name.d.otherName->type_id);
  if (name.type == GEN_DIRNAME) return "directoryName";
  if (name.type == GEN_RID) return "registeredID";
  return name.type == GEN_X400 ? "x400Address" : "ediPartyName";
}

Status read_declared_names(const ExtensionStack* extensions, DeclaredFields& out) {
  QUORATE_TRY(const auto all, (only_extension<GENERAL_NAMES, GENERAL_NAMES_free>(
                                  extensions, NID_subject_alt_name)));
  std::set<std::pair<NameType, std::string>> seen;  // a stranger's CSR may have thousands
  for (int i = 0; i < sk_GENERAL_NAME_num(all.get()); ++i) {
    const GENERAL_NAME& general_name = *sk_GENERAL_NAME_value(all.get(), i);
    std::optional<Name> name = declared_name(general_name);
    if (!name) {
      out.lost.push_back("a name of the type " + type_of_name(general_name));
    } else if (seen.emplace(name->type, std::string(text_of(name->value))).second) {
      out.names.push_back(*std::move(name));
    }
  }
  return Done{};
}

Status read_declared_usages(const ExtensionStack* extensions, DeclaredFields& out) {
  QUORATE_TRY(const auto all, (only_extension<EXTENDED_KEY_USAGE, EXTENDED_KEY_USAGE_free>(
                                  extensions, NID_ext_key_usage)));
  bool is_server = false;
  bool is_client = false;
  for (int i = 0; i < sk_ASN1_OBJECT_num(all.get()); ++i) {
    const ASN1_OBJECT* const usage = sk_ASN1_OBJECT_value(all.get(), i);
    const int nid = OBJ_obj2nid(usage);
    is_server |= nid == NID_server_auth;
    is_client |= nid == NID_client_auth;
    if (nid != NID_server_auth && nid != NID_client_auth)
      out.lost.push_back("the usage " + object_name(usage));
  }
  if (is_server) out.usages = is_client ? Usages::both : Usages::server;
  if (!is_server && is_client) out.usages = Usages::client;
  return Done{};
}

Result<DeclaredFields> declared_fields(const X509_NAME* subject, const ExtensionStack* extensions) {
  DeclaredFields out;
  QUORATE_CHECK(read_declared_subject(subject, out));
  QUORATE_CHECK(read_declared_names(extensions, out));
  QUORATE_CHECK(read_declared_usages(extensions, out));
  QUORATE_TRY(const auto constraints, (only_extension<BASIC_CONSTRAINTS, BASIC_CONSTRAINTS_free>(
                                          extensions, NID_basic_constraints)));
  out.is_ca = constraints && constraints->ca != 0;
  constexpr std::array known_extensions = {NID_authority_key_identifier,
                                           NID_subject_key_identifier,
                                           NID_basic_constraints,
                                           NID_key_usage,
                                           NID_ext_key_usage,
                                           NID_subject_alt_name,
                                           NID_crl_distribution_points};
  for (int i = 0; i < sk_X509_EXTENSION_num(extensions); ++i) {
    const ASN1_OBJECT* const type =
        X509_EXTENSION_get_object(sk_X509_EXTENSION_value(extensions, i));
    if (std::ranges::count(known_extensions, OBJ_obj2nid(type)) == 0)
      out.other_extensions.push_back(object_name(type));
  }
  return out;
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
  QUORATE_TRY(const std::string tidied, text::tidied(text::narrowed(text_of(file))));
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
    return fail(Code::field_not_allowed,
                "the certificate or CRL differs from what the root would sign with its X.509 "
                "options: another CA issued it, or it was altered");
  return verify_signature(root, to_be_signed, signature);
}

Status verify_signature(const ssh::PublicKey& root, ByteView to_be_signed, ByteView signature) {
  const Bytes blob =
      root.kind() == ssh::KeyKind::rsa
          ? ssh::rsa_signature_blob(signature)
          : ssh::Writer().text(ssh::type_name(root.kind())).string(signature).bytes();
  if (ssh::verify(root, blob, to_be_signed)) return Done{};
  return fail(Code::signature_invalid,
              "the signature does not verify with the root's key: another key signed the "
              "certificate, CRL or chain, or it was altered");
}

Result<Certificate> read_certificate(ByteView der) {
  if (der.size() > certificate_limit)
    return fail(Code::too_large,
                "the X.509 certificate being read has more than 64 KiB, the limit: it is damaged, "
                "or not a certificate");
  const ErrorQueueEmptied errors;
  const auto read = decoded_certificate(der);
  if (!read) return fail(Code::malformed, "it is not an X.509 certificate, or is damaged");
  Certificate out;
  const ASN1_INTEGER* serial = X509_get0_serialNumber(read.get());
  out.serial = content_of(serial);
  if (ASN1_STRING_type(serial) != V_ASN1_INTEGER || out.serial.empty() ||
      out.serial.size() > serial_limit) {
    return fail(Code::malformed,
                "the certificate's serial is empty or negative, or has more than 20 bytes");
  }
  out.issuer = encoded<i2d_X509_NAME>(X509_get_issuer_name(read.get()));
  out.subject = encoded<i2d_X509_NAME>(X509_get_subject_name(read.get()));
  QUORATE_TRY(out.validity.valid_after, unix_seconds(X509_get0_notBefore(read.get())));
  QUORATE_TRY(const std::uint64_t not_after, unix_seconds(X509_get0_notAfter(read.get())));
  out.validity.valid_before = not_after + 1;
  if (auto key = key_of(encoded<i2d_X509_PUBKEY>(X509_get_X509_PUBKEY(read.get()))))
    out.key = *std::move(key);
  if (Result<DeclaredFields> fields = read_fields(der)) out.names = std::move(fields->names);
  return out;
}

Result<Certificate> verify_root_certificate(ByteView der, const Issuer& issuer) {
  QUORATE_TRY(Certificate read, read_certificate(der));
  QUORATE_CHECK(check_validity(read.validity, max_root_validity_s));
  QUORATE_CHECK(verify_document(
      der, to_be_signed(RootCertificate{read.validity}, issuer, read.serial), issuer.key));
  return read;
}

Result<DeclaredFields> read_fields(ByteView der) {
  if (der.size() > certificate_limit)
    return fail(Code::too_large, "a certificate or CSR may have at most 64 KiB");
  const ErrorQueueEmptied errors;
  if (const auto certificate = decoded<X509, d2i_X509, X509_free>(der)) {
    return declared_fields(X509_get_subject_name(certificate.get()),
                           X509_get0_extensions(certificate.get()));
  }
  const auto csr = decoded<X509_REQ, d2i_X509_REQ, X509_REQ_free>(der);
  if (!csr) return fail(Code::malformed, "it is not an X.509 certificate or CSR, or is damaged");
  return fields_of(csr.get());
}

Result<DeclaredFields> fields_of(X509_REQ* csr) {
  int requests = 0;
  for (int i = 0; i < X509_REQ_get_attr_count(csr); ++i) {
    X509_ATTRIBUTE* const attribute = X509_REQ_get_attr(csr, i);
    if (X509_REQ_extension_nid(OBJ_obj2nid(X509_ATTRIBUTE_get0_object(attribute))) == 1)
      requests += X509_ATTRIBUTE_count(attribute);
  }
  const Owned<ExtensionStack, free_extension_stack> extensions(
      requests == 1 ? X509_REQ_get_extensions(csr) : nullptr);
  if (requests > 0 && !extensions)
    return fail(Code::malformed, "its extensionRequest is damaged, or appears twice");
  return declared_fields(X509_REQ_get_subject_name(csr), extensions.get());
}

}  // namespace quorate::x509
