// A wrong partial signature, signed by the node that sent it, and all that anybody needs to see it:
// docs/protocol/ceremonies.md, "Blame".
//
//   Result<WrongPartial> evidence = decode_armoured_blame(file);   malformed, too_large, ...
//   QUORATE_TRY(Guilt guilt, prove_blame(*evidence));         who, of which root, in which session
//
// The certificate makes it portable. Every member of the ceremony has signed the record that the
// verification shares come from, so its liar can't say that it held another share. Against a record
// whose ceremony never ended an honest node would look guilty: verify_blame(), which takes the
// record as it stands, is for those who trust it already.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/frost/package.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/signing_session.h"
#include "proto/ceremony/transcript.h"
#include "proto/encoding/labelled.h"

namespace quorate::ceremony {

struct WrongPartial {
  ceremony::EpochRecord record;
  Bytes to_be_signed;
  std::vector<frost::Commitment> commitments;  // of the session: exactly t, ascending
  encoding::Signed partial;
  std::optional<ceremony::SignedTranscript> certificate = {};  // of the record's ceremony
  // Of an RSA root, which has no commitments: the proof that fails, or a second, different partial.
  // None where `partial` holds a number that can't be one.
  std::optional<encoding::Signed> proof = {};
  // Of a brief answer, which only Ed25519 roots give: `partial` then has this slice's signature.
  std::optional<IndexInSlice> slice = {};

  friend bool operator==(const WrongPartial&, const WrongPartial&) = default;
};

// Who sent the wrong partial: computed from the evidence alone. Fails where it proves nothing:
// `wrong_participants` (no session of this record), `malformed`, `unknown_participant`,
// `message_differs` (a partial of another session), `signature_invalid` (not signed by that
// member), and `partial_invalid` where the partial is a right one. Of an RSA root also
// `too_large`, `evidence_missing` (no proof) and `deal_invalid`.
Result<frost::Identifier> verify_blame(const WrongPartial& evidence);

struct Conviction {
  ceremony::Member liar;
  encoding::Hash session;   // of an RSA root: the request id
  encoding::Hash document;  // hash("tbs", to-be-signed bytes), as verdicts have it
};

// What convinces a stranger. Fails as verify_blame() does, and with
//   evidence_missing   there is no certificate
//   message_differs    it is the certificate of another record
//   ...                whatever ceremony::verify() says of it
Result<Conviction> prove_blame(const WrongPartial& evidence);

inline constexpr std::size_t to_be_signed_limit = std::size_t{10} * 1024 * 1024;  // a CRL
inline constexpr std::size_t blame_size_limit = to_be_signed_limit + std::size_t{3} * 1024 * 1024;

// The evidence keeps the limits, as whatever a coordinator or decode_blame() made does.
Bytes encode(const WrongPartial& evidence);
// Strict, and without a judgement: `malformed`, `too_large`, and what decode_epoch_record() says.
// What it accepts, encode() writes again byte for byte.
Result<WrongPartial> decode_blame(ByteView bytes);

// `-----BEGIN QUORATE BLAME-----`, base64 in lines of 70.
std::string armour_blame(const WrongPartial& evidence);
Result<WrongPartial> decode_armoured_blame(std::string_view file);

// Who broke a ceremony: pure functions of signed bytes, so that anyone can check. Evidence is the
// proposal and the signed messages named, nothing else. Silence is never blame.

// One node may be both, under two indices.
enum class Role { dealer, receiver };
struct Culprit {
  Role role;
  frost::Identifier index;

  friend bool operator==(const Culprit&, const Culprit&) = default;
};

// A reshare does without a dealer: else who is to be evicted could stop it.
[[nodiscard]] bool is_needed(const Proposal& proposal, Role role);

// The judgement of a complaint: the accused or the complainant, never nobody, once the evidence
// itself holds. `hellos` are all of the ceremony's, `deal` is the accused's.
// Fails where the evidence does not: `signature_invalid`, `ceremony_unknown`, `message_differs`
// (the complaint is about another deal, the deal about other hellos), `not_a_member`, `malformed`.
// A deal or hello that is guilty by itself is judged before the complaint: its sender is returned.
Result<Culprit> find_culprit(const Proposal& proposal, const std::vector<Signed>& hellos,
                             const Signed& deal, const Signed& complaint);

// One member, one ceremony, one step, two different bodies: the member is guilty. `label` is the
// step's: hello_label_of() or deal_label_of(). Fails with `malformed` (another label, the bodies
// are equal, or not of this ceremony), `signature_invalid` (no member signed both).
Result<frost::Identifier> validate_equivocation(const Proposal& proposal, std::string_view label,
                                                const Signed& first, const Signed& second);

// Why no honest member goes on with the ceremony, by what the ask `evidence` carries:
//
//   a deal, a complaint about it, and all hellos unless the member has them (`hellos`)
//   two hellos or two deals of one signer
//   a hello, opening or deal that is guilty by itself; the abort of a receiver
//
// Nothing where it holds against a dealer who is not needed. Fails as verify_blame() does.
Result<std::optional<AbortReason>> validate_evidence(const Proposal& proposal,
                                                     const std::vector<Signed>& hellos,
                                                     const std::vector<Signed>& evidence);

}  // namespace quorate::ceremony
