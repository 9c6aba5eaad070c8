// How Quorate speaks TLS: 1.3 only, ALPN `quorate/2` or `/1`, X25519, Ed25519, no resumption, no
// tickets, no early data, no server name; both sides present one self-signed certificate.
// docs/protocol/wire.md, "Channel". One TlsContext serves all connections of one side of a process;
// TlsStream uses it.
//
// There is no CA and no host name to check: OpenSSL's verification is replaced as a whole, so that
// not one extension of a stranger's certificate is parsed for a decision. What replaces it is the
// PeerCheck of the TlsStream: is this the key I want?

#pragma once

#include <openssl/x509.h>

#include <boost/asio/ssl/context.hpp>
#include <functional>
#include <memory>
#include <optional>

#include "crypto/base/owned.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/encoding/protocol.h"

namespace quorate::io {

enum class TlsRole { client, node };

// Called during the handshake with the peer's key; Done lets it in. The error (with the code
// `not_pinned`) becomes the handshake's. The peer learns only the alert `bad_certificate`.
using PeerCheck = std::function<Status(const ed25519::Point&)>;

class TlsContext {
 public:
  // Fails with `internal` when OpenSSL does. The identity is not kept beyond OpenSSL's own copy.
  static Result<TlsContext> make(TlsRole role, const ed25519::SigningKey& identity);

  TlsRole tls_role() const { return tls_role_; }
  const ed25519::Point& identity() const { return identity_; }

 private:
  friend class TlsStream;
  TlsContext(TlsRole role, const ed25519::Point& identity, SSL_CTX* owned);

  TlsRole tls_role_;
  ed25519::Point identity_;
  std::unique_ptr<boost::asio::ssl::context> tls_;
};

// One connection's judgement of its peer, tied to its SSL for the handshake. TlsStream owns it.
struct PeerDecision {
  PeerCheck check;
  std::optional<ed25519::Point> key;  // the peer's, once seen, also when it was refused
  std::optional<Error> refusal;
};
void attach(SSL* connection, PeerDecision& peer_decision);

// What both sides agreed on. A peer that offers no ALPN at all is found only here:
// OpenSSL asks the node's callback only when there is an offer.
Result<encoding::Protocol> agreed_protocol(const SSL* connection);

// The X.509 certificate each side presents, because OpenSSL 3.0 knows no raw public keys (RFC
// 7250). It is an envelope for one Ed25519 key and nothing else: names, dates, extensions and its
// own signature are never looked at.

using Certificate = Owned<X509, X509_free>;
using PrivateKey = Owned<EVP_PKEY, EVP_PKEY_free>;

// OpenSSL's form of the key. It keeps a copy of the seed, which it wipes when the key is freed.
Result<PrivateKey> private_key(const ed25519::SigningKey& identity);

// The same bytes each time for one key. Fails with `internal` when OpenSSL does.
Result<Certificate> self_signed(const ed25519::SigningKey& identity);

// Whose certificate it is. Refuses with `not_pinned` any key that is not Ed25519, and one that is
// no Point: a key of small order would make a signature verify for anybody.
Result<ed25519::Point> key_of(const X509& certificate);

}  // namespace quorate::io
