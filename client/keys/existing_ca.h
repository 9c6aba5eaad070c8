// A CA that another program ran, for `root import`: its certificate as terms, its last CRL as
// serials. Files are PEM or DER, however an editor saved them. Every error is `usage`, and says
// cause and way out.

#pragma once

#include <string>
#include <vector>

#include "proto/x509/chain.h"
#include "proto/x509/encode_certificate_and_crl.h"

namespace quorate::x509 {

struct ExistingCa {
  Issuer issuer;                // `issuing` and `crl` of its terms are for the importer to choose
  bool allows_issuing = false;  // its path length lets a CA stand below it
  std::vector<std::string> notes;  // where the terms say something else than the certificate
  Chain chain = {};
  Scope inherited = {};  // the terms' scope, narrowed by the parents as far as a scope can say it
};

// A CA certificate with an RSA or Ed25519 key, valid now, and those above it in any order. Name
// constraints of its own that a scope can't say are refused: dropping them would widen the CA.
Result<ExistingCa> read_existing_ca(ByteView file, std::uint64_t now_s);

inline constexpr std::size_t old_revocations_limit = 4'000;

// The serials on a complete and current CRL of this CA, each once. Refuses also a crlNumber that
// a CRL of the quorum, made now, would not exceed.
Result<std::vector<Serial>> read_old_crl(ByteView file, const Issuer& issuer, std::uint64_t now_s);

}  // namespace quorate::x509
