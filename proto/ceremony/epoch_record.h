// What everybody may know of a root in one epoch. The public key, the root id and every
// verification share follow from it.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/dkg/dealer.h"
#include "crypto/frost/aggregator.h"
#include "crypto/frost/package.h"
#include "proto/ceremony/proposal.h"
#include "proto/ceremony/rsa_key.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::ceremony {

struct EpochRecord {
  std::string root;
  std::string purpose;
  Side members;                  // with epoch and threshold
  dkg::Commitments commitments;  // A'_0 .. A'_(t-1)
  layout::Hash transcript;

  // Version 2, of X.509 roots alone.
  Bytes terms{};                // x509::Terms, encoded; empty in version 1
  std::optional<RsaKey> rsa{};  // in the place of `commitments`

  // Ed25519: the key itself.
  const ByteArray<32>& root_id() const { return rsa ? rsa->root_id : group_key().bytes(); }
  ssh::PublicKey public_key() const;

  // These three are not for RSA roots.
  const ed25519::Point& group_key() const { return commitments.front(); }
  frost::Quorum quorum() const;
  // Fails with `identity_reached`: such a record never came out of a ceremony.
  [[nodiscard]] Result<frost::VerificationShares> verification_shares() const;

  friend bool operator==(const EpochRecord&, const EpochRecord&) = default;
};

// Of two records of one root the one with the greater epoch; of one epoch, the greater transcript.
[[nodiscard]] bool is_newer(const EpochRecord& record, const EpochRecord& than);

// Key, name, purpose and terms: what no ceremony changes.
[[nodiscard]] bool is_same_root(const EpochRecord& one, const EpochRecord& other);

// The record that a checked proposal of another kind than `create` begins from. Of an RSA key that
// is imported it has the root id alone.
EpochRecord base_of(const Proposal& proposal);

Bytes encode(const EpochRecord& record);
// Strict, and only what a ceremony could have led to: sizes, points, one commitment per t.
[[nodiscard]] Result<EpochRecord> decode_epoch_record(ByteView bytes);

// Of an encoded record, without the cost of decoding it. The name is empty where it has none.
[[nodiscard]] bool has_terms(ByteView record);
std::string root_name(ByteView record);

}  // namespace quorate::ceremony
