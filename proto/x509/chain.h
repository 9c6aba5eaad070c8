// The certificate by which others know a root that was imported, or that stands under a parent, and
// those above it: docs/protocol/x509.md, "The chain". Anybody can certify a public key, so a
// chain counts only with the root's own signature, which its administrators decide.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "proto/x509/fields.h"

namespace quorate::x509 {

// The body of a statement of kind 34: the terms say all that the CSR holds.
struct ParentRequest {
  friend bool operator==(const ParentRequest&, const ParentRequest&) = default;
};

// The body of a statement of kind 35.
struct Chain {
  // In DER: the root's own, and then the issuer of each. None: the self-signed one of the terms
  // counts.
  std::vector<Bytes> certificates;

  friend bool operator==(const Chain&, const Chain&) = default;
};
inline constexpr std::size_t chain_length_limit = 8;
inline constexpr std::size_t chain_size_limit = std::size_t{48} * 1024;

// list(blob). The reader looks at the layout alone.
void write(encoding::Writer& out, const Chain& chain);
Result<Chain> read_chain(encoding::Reader& in);
// `too_large`; `malformed` unless each is a certificate. What follows takes a chain that passed.
Status check_form(const Chain& chain);

// For one certificate in DER. Neither verifies a signature.
bool is_self_signed(ByteView certificate);
bool is_issued_by(ByteView certificate, ByteView parent);
// Whether servers that trust a self-signed certificate of the same key, which ends then, lose
// nothing by it.
bool can_replace_anchor(ByteView certificate, std::uint64_t until_s);

// Whether verifiers would find the chain from what the root signs, and accept it. Times are not
// judged. `field_not_allowed` says cause and way out.
Status check_chain(const Chain& chain, const Issuer& issuer);

// Whether every CA of the chain allows the names, usages and depth of this TBSCertificate.
// `name_not_allowed`, `field_not_allowed`.
Status check_under(const Chain& chain, ByteView to_be_signed, const Issuer& issuer);

// What a holder sends behind its own certificate: all but a self-signed one, which peers have.
std::vector<Bytes> intermediates(const Chain& chain);
// While every certificate is valid. The chain is not empty.
Validity common_validity(const Chain& chain);

// In `publish` and `held`.
inline constexpr std::string_view chain_type = "application/vnd.quorate.x509-chain";

struct SignedChain {
  ByteArray<32> root_id;
  std::uint64_t issued;  // the statement's not_before
  Chain chain;
  Bytes signature = {};
};
Bytes to_be_signed(const SignedChain& chain);
Bytes encode(const SignedChain& chain);
// `malformed`, `too_large`. encode(decode_chain(x)) = x.
Result<SignedChain> decode_chain(ByteView bytes);
// The same, and `signature_invalid`. `not_yet` if it is dated after `latest_s`: otherwise the
// former holder of an imported key could sign one that nothing replaces.
Result<SignedChain> verify_chain(ByteView bytes, const ssh::PublicKey& root,
                                 std::uint64_t latest_s);
// The later one counts, however long it lasts, so that a mistake can be corrected.
bool replaces(const SignedChain& incoming, const SignedChain& stored);

// When what a root has signed stops verifying.
struct Ending {
  enum class Of {
    own,       // the self-signed certificate of the terms
    not_kept,  // that of an imported CA, of which only the times are known
    imported,  // the self-signed one of an imported CA
    chain,     // the first to end, of a chain under a parent
  };
  std::uint64_t until_s = 0;  // 0: the root has no certificate
  Of of = Of::own;
};
// `own_until_s` is of the self-signed certificate that the nodes hold, or 0.
Ending ending_of(std::uint64_t own_until_s, const CaConstraints& constraints, bool is_imported,
                 const std::optional<SignedChain>& stored);
// `own certificate`, `certificate chain`, ...
std::string_view text(Ending::Of kind);
// The commands that move this end, as a sentence.
std::string how_to_renew(Ending::Of kind, const std::string& root);

}  // namespace quorate::x509
