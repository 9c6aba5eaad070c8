#include "proto/io/tls_pinning.h"

#include <openssl/evp.h>
#include <openssl/ssl.h>

#include "crypto/base/invariant.h"

namespace quorate::io {
namespace {

// In the form of the TLS extension: length, then the name.
constexpr std::string_view protocols = "\x09quorate/3\x09quorate/2\x09quorate/1";

// A certificate with one Ed25519 key takes some 300 bytes; OpenSSL's own limit is 100 KiB.
constexpr long max_certificate_message_length = 4096;

int validation_index() {
  static const int index = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

Status validate_peer(X509_STORE_CTX* store, PeerDecision& peer_decision) {
  const STACK_OF(X509)* const chain = X509_STORE_CTX_get0_untrusted(store);
  if (chain == nullptr || sk_X509_num(chain) != 1) {
    return fail(Code::not_pinned,
                "the peer presented a chain of certificates instead of one; Quorate's nodes and "
                "clients send one, so this is another program or a TLS proxy");
  }
  QUORATE_TRY(const ed25519::Point key, key_of(*sk_X509_value(chain, 0)));
  peer_decision.key = key;
  return peer_decision.check(key);
}

// Takes the place of the whole of OpenSSL's verification.
int verify(X509_STORE_CTX* store, void*) {
  auto* const ssl =
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
  QUORATE_INVARIANT(ssl != nullptr);
  auto* const peer_decision = static_cast<PeerDecision*>(SSL_get_ex_data(ssl, validation_index()));
  QUORATE_INVARIANT(peer_decision != nullptr);
  if (Status verdict = validate_peer(store, *peer_decision); !verdict) {
    peer_decision->refusal = std::move(verdict).error();
    X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_REJECTED);  // the alert bad_certificate
    return 0;
  }
  X509_STORE_CTX_set_error(store, X509_V_OK);
  return 1;
}

int select_protocol(SSL*, const unsigned char** chosen, unsigned char* chosen_size,
                    const unsigned char* offered, unsigned int offered_size, void*) {
  const ByteView supported = bytes_of(protocols);
  unsigned char* found = nullptr;
  if (SSL_select_next_proto(&found, chosen_size, supported.data(),
                            static_cast<unsigned>(supported.size()), offered,
                            offered_size) != OPENSSL_NPN_NEGOTIATED) {
    return SSL_TLSEXT_ERR_ALERT_FATAL;
  }
  *chosen = found;
  return SSL_TLSEXT_ERR_OK;
}

Status set_up(SSL_CTX* tls, TlsRole role, const ed25519::SigningKey& identity) {
  QUORATE_TRY(const PrivateKey key, private_key(identity));
  QUORATE_TRY(const Certificate certificate, self_signed(identity));
  SSL_CTX_set_options(tls, SSL_OP_NO_TICKET | SSL_OP_NO_COMPRESSION);
  SSL_CTX_set_session_cache_mode(tls, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_max_cert_list(tls, max_certificate_message_length);
  SSL_CTX_set_cert_verify_callback(tls, verify, nullptr);
  SSL_CTX_set_verify(
      tls,
      role == TlsRole::node ? SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT : SSL_VERIFY_PEER,
      nullptr);
  if (role == TlsRole::node) SSL_CTX_set_alpn_select_cb(tls, select_protocol, nullptr);
  const ByteView offer = bytes_of(protocols);
  // SSL_CTX_set_alpn_protos is the one that returns 0 for success.
  const bool done =
      SSL_CTX_set_min_proto_version(tls, TLS1_3_VERSION) == 1 &&
      SSL_CTX_set_max_proto_version(tls, TLS1_3_VERSION) == 1 &&
      SSL_CTX_set_num_tickets(tls, 0) == 1 && SSL_CTX_set_max_early_data(tls, 0) == 1 &&
      SSL_CTX_set1_groups_list(tls, "X25519") == 1 &&
      SSL_CTX_set1_sigalgs_list(tls, "ed25519") == 1 &&
      SSL_CTX_set1_client_sigalgs_list(tls, "ed25519") == 1 &&
      SSL_CTX_use_certificate(tls, certificate.get()) == 1 &&
      SSL_CTX_use_PrivateKey(tls, key.get()) == 1 &&
      (role == TlsRole::node ||
       SSL_CTX_set_alpn_protos(tls, offer.data(), static_cast<unsigned>(offer.size())) == 0);
  if (!done)
    return fail(Code::internal,
                "this system's OpenSSL rejects the TLS settings that nodes and clients need (TLS "
                "1.3 with Ed25519)");
  return Done{};
}

Unexpected<Error> openssl_failed(std::string_view doing) {
  return fail(
      Code::internal,
      "OpenSSL failed at " + std::string(doing) +
          " for TLS; check that this system's OpenSSL allows Ed25519 (openssl.cnf, FIPS mode)");
}

}  // namespace

TlsContext::TlsContext(TlsRole role, const ed25519::Point& identity, SSL_CTX* owned)
    : tls_role_(role),
      identity_(identity),
      tls_(std::make_unique<boost::asio::ssl::context>(owned)) {}

Result<TlsContext> TlsContext::make(TlsRole role, const ed25519::SigningKey& identity) {
  SSL_CTX* const tls = SSL_CTX_new(TLS_method());
  if (tls == nullptr)
    return fail(Code::internal,
                "OpenSSL failed to make a TLS context; check this system's OpenSSL configuration "
                "(openssl.cnf, OPENSSL_CONF) and free memory");
  TlsContext context(role, identity.public_key(), tls);
  QUORATE_CHECK(set_up(tls, role, identity));
  return context;
}

void attach(SSL* connection, PeerDecision& peer_decision) {
  QUORATE_INVARIANT(SSL_set_ex_data(connection, validation_index(), &peer_decision) == 1);
}

Result<encoding::Protocol> agreed_protocol(const SSL* connection) {
  const unsigned char* chosen = nullptr;
  unsigned int size = 0;
  SSL_get0_alpn_selected(connection, &chosen, &size);
  const auto name = text_of(ByteView(chosen, size));
  if (name == "quorate/3") return encoding::Protocol::v3;
  if (name == "quorate/2") return encoding::Protocol::v2;
  if (name == "quorate/1") return encoding::Protocol::v1;
  return fail(Code::unreachable,
              "the peer does not speak quorate/1, quorate/2 or quorate/3 (ALPN); check that the "
              "address is a node's, with no TLS proxy in between");
}

Result<PrivateKey> private_key(const ed25519::SigningKey& identity) {
  const SecretBytes<32> seed = identity.seed();
  PrivateKey key(EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, seed.expose().data(),
                                              seed.expose().size()));
  if (!key) return openssl_failed("loading the identity key");
  return key;
}

Result<Certificate> self_signed(const ed25519::SigningKey& identity) {
  QUORATE_TRY(const PrivateKey key, private_key(identity));
  Certificate certificate(X509_new());
  if (!certificate) return openssl_failed("making a certificate");
  X509* const x = certificate.get();
  X509_NAME* const subject = X509_get_subject_name(x);
  const ByteView name = bytes_of("quorate");
  // Fixed dates, so that no clock is read: nobody looks at them. Version 3 is written as 2.
  const bool succeeded =
      X509_set_version(x, 2) == 1 && ASN1_INTEGER_set(X509_get_serialNumber(x), 1) == 1 &&
      X509_NAME_add_entry_by_NID(subject, NID_commonName, MBSTRING_ASC, name.data(),
                                 static_cast<int>(name.size()), -1, 0) == 1 &&
      X509_set_issuer_name(x, subject) == 1 &&
      ASN1_TIME_set_string(X509_getm_notBefore(x), "19700101000000Z") == 1 &&
      ASN1_TIME_set_string(X509_getm_notAfter(x), "99991231235959Z") == 1 &&
      X509_set_pubkey(x, key.get()) == 1 && X509_sign(x, key.get(), nullptr) > 0;
  if (!succeeded) return openssl_failed("making a certificate");
  return certificate;
}

Result<ed25519::Point> key_of(const X509& certificate) {
  EVP_PKEY* const key = X509_get0_pubkey(&certificate);
  if (key == nullptr || EVP_PKEY_get_base_id(key) != EVP_PKEY_ED25519) {
    return fail(Code::not_pinned, "the peer's certificate does not hold an Ed25519 key");
  }
  ByteArray<32> bytes;
  std::size_t size = bytes.size();
  if (EVP_PKEY_get_raw_public_key(key, bytes.data(), &size) != 1 || size != bytes.size()) {
    return fail(Code::not_pinned, "the peer's certificate does not hold an Ed25519 key");
  }
  const Result<ed25519::Point> point = ed25519::Point::parse(bytes);
  if (!point) {
    return fail(Code::not_pinned, "the peer's key cannot be an identity: " + point.error().message);
  }
  return *point;
}

}  // namespace quorate::io
