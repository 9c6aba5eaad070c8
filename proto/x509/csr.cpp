#include "proto/x509/csr.h"

#include "proto/x509/decoded.h"

namespace quorate::x509 {

namespace {

// Ed25519 has one verifier in all our programs, so that no two judge a signature differently.
bool is_signed_by_own_key(X509_REQ* csr, ByteView der, const ssh::PublicKey& key) {
  const bool is_ed25519 = key.kind() == ssh::KeyKind::ed25519;
  if (!is_ed25519 && X509_REQ_get_version(csr) == X509_REQ_VERSION_1)
    return X509_REQ_verify(csr, X509_REQ_get0_pubkey(csr)) == 1;
  const Result<Bytes> info = signed_part(der);
  if (!info || is_ed25519) return info && verify_document(der, *info, key);
  // Later releases of OpenSSL refuse another version in X509_REQ_verify().
  const auto any = decoded<ASN1_TYPE, d2i_ASN1_TYPE, ASN1_TYPE_free>(*info);
  const ASN1_BIT_STRING* signature = nullptr;
  const X509_ALGOR* algorithm = nullptr;
  X509_REQ_get0_signature(csr, &signature, &algorithm);
  return any && ASN1_item_verify(ASN1_ITEM_rptr(ASN1_ANY), algorithm, signature, any.get(),
                                 X509_REQ_get0_pubkey(csr)) == 1;
}

}  // namespace

Result<Csr> decode_csr(ByteView der) {
  if (der.size() > csr_limit)
    return fail(Code::too_large, "it has more than 16 KiB, which no CSR needs");
  const ErrorQueueEmptied emptied;
  const auto csr = decoded<X509_REQ, d2i_X509_REQ, X509_REQ_free>(der);
  // There is one version, written as 0. Some programs count from 1, or write a certificate's.
  if (!csr || X509_REQ_get_version(csr.get()) < 0 || X509_REQ_get_version(csr.get()) > 3)
    return fail(Code::malformed,
                "it is damaged, or not PKCS#10 of version 1 (certreq: RequestType = PKCS10)");
  // The key first: its limits bound what the signature costs to verify.
  QUORATE_TRY(const ssh::PublicKey key, key_in(X509_REQ_get_X509_PUBKEY(csr.get())));
  if (!is_signed_by_own_key(csr.get(), der, key))
    return fail(Code::signature_invalid,
                "its own signature does not verify: it was changed on the way; have it made again");
  QUORATE_TRY(DeclaredFields fields, fields_of(csr.get()));
  for (const Name& name : fields.names) {
    if (name.type == NameType::address && name.value.size() != 4 && name.value.size() != 16)
      return fail(Code::malformed, "an address in its subjectAltName is damaged");
  }
  Csr out{key.blob(), std::move(fields), {}};
  for (int i = 0; i < X509_REQ_get_attr_count(csr.get()); ++i) {
    const ASN1_OBJECT* const type = X509_ATTRIBUTE_get0_object(X509_REQ_get_attr(csr.get(), i));
    if (X509_REQ_extension_nid(OBJ_obj2nid(type)) != 1) out.attributes.push_back(object_name(type));
  }
  return out;
}

}  // namespace quorate::x509
