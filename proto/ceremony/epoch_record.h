// What everybody may know of a root in one epoch. The public key, the root id and every
// verification share follow from it.
//
// The record answers for its algorithm: ask it for what you need to know, and not which one it is.

#pragma once

#include <optional>
#include <string>
#include <variant>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/frost/aggregator.h"
#include "crypto/frost/dealer.h"
#include "crypto/frost/package.h"
#include "crypto/rsa/sharing.h"
#include "proto/ceremony/proposal.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::ceremony {

// The key in the epoch record of an RSA root:
//
//   u8 origin ‖ blob N ‖ blob K ‖ u32 B ‖ u32 refreshes ‖ blob v ‖ list(blob v_i)

// How a key that somebody once held whole came to its members.
enum class Origin : std::uint8_t { dealt = 1, imported = 2 };

struct RsaKey {
  Origin origin;
  rsa::Sharing sharing;
  ByteArray<32> root_id;  // follows from the modulus

  std::uint16_t bits() const { return static_cast<std::uint16_t>(8 * sharing.modulus.size()); }
  static RsaKey of(Origin origin, rsa::Sharing sharing);
  friend bool operator==(const RsaKey&, const RsaKey&) = default;
};

inline Origin origin_of(const Proposal& proposal) {
  return proposal.is_imported() ? Origin::imported : Origin::dealt;
}
ByteArray<32> rsa_root_id(ByteView modulus);

// `limits`, unless they are at most 32 and numbered from 1 without a gap.
Status check_rsa_members(const MemberSet& member_set);

void write_rsa_key(encoding::Writer& writer, const RsaKey& key);
// Judges sizes and ranges. Whether the numbers fit each other is judged in the ceremony.
Result<RsaKey> read_rsa_key(encoding::Reader& reader, const MemberSet& members);

struct EpochRecord {
  std::string root;
  std::string purpose;
  MemberSet members;                           // with epoch and threshold
  std::variant<dkg::Commitments, RsaKey> key;  // Ed25519: A'_0 .. A'_(t-1)
  encoding::Hash transcript;
  Bytes terms{};  // x509::CaConstraints, encoded: version 2, of X.509 roots alone; else empty

  std::uint8_t version() const;  // as Proposal::version()
  Algorithm algorithm() const;
  std::string algorithm_name() const;    // `ed25519`, `rsa-3072`
  const ByteArray<32>& root_id() const;  // Ed25519: the key itself
  ssh::PublicKey public_key() const;
  std::optional<Origin> origin() const;  // none where the record does not say
  // Whether t members commit to nonces first and then sign together. Else each signs by itself.
  bool signs_in_sessions() const { return algorithm() == Algorithm::ed25519; }

  // Of an RSA root alone.
  const RsaKey& rsa_key() const { return get_alternative<RsaKey>(key); }

  // Of an Ed25519 root alone.
  const dkg::Commitments& commitments() const { return get_alternative<dkg::Commitments>(key); }
  dkg::Commitments& commitments() { return get_alternative<dkg::Commitments>(key); }
  const ed25519::Point& group_key() const { return commitments().front(); }
  frost::Quorum quorum() const;
  // Fails with `identity_reached`: such a record never came out of a ceremony of this algorithm.
  Result<frost::VerificationShares> verification_shares() const;

  friend bool operator==(const EpochRecord&, const EpochRecord&) = default;
};

// Of two records of one root the one with the greater epoch; of one epoch, the greater transcript.
[[nodiscard]] bool is_newer(const EpochRecord& record, const EpochRecord& than);

// Key, name, purpose and terms: what no ceremony changes.
[[nodiscard]] bool is_same_root(const EpochRecord& record, const EpochRecord& other);

// The record that a checked proposal of another kind than `create` begins from. Of an RSA key that
// is imported it has the root id alone.
EpochRecord base_of(const Proposal& proposal);

// The reverse: makes `proposal` begin from this record.
void set_base(Proposal& proposal, const EpochRecord& base);

Bytes encode(const EpochRecord& record);
// Strict, and only what a ceremony could have led to: sizes, points, one commitment per t.
Result<EpochRecord> decode_epoch_record(ByteView bytes);

// Of an encoded record, without the cost of decoding it. The name is empty where it has none.
[[nodiscard]] std::uint8_t record_version(ByteView record);
// Whether programs without the feature `integrations` fail to decode this root's records. They
// would reject a node's whole description, or a home's whole list of roots, so they must not see
// one.
[[nodiscard]] bool needs_integrations(const EpochRecord& record);
std::string root_name(ByteView record);

// The points of records and proposals are the same few, in each step and in each node's
// description:
// checking them anew each time was half of what a refresh cost its leader.

// Point::parse(), which remembers some that it has accepted. For public points only.
Result<ed25519::Point> parse_known_point_vartime(ByteView encoded);

}  // namespace quorate::ceremony
