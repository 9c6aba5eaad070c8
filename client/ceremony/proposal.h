// What an administrator is asked to sign so that a root comes to be, or gets new shares.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/proposal.h"

namespace quorate::ceremony {

inline constexpr std::uint64_t backdated_s = 60;  // nodes whose clocks are behind accept it, too
inline constexpr std::uint64_t default_lifetime_s = std::uint64_t{60} * 60;

// Where operators must accept it.
inline constexpr std::uint64_t operator_proposal_lifetime_s = std::uint64_t{3} * 24 * 60 * 60;

struct NewRoot {
  std::string name;
  std::string purpose;  // `ssh-user-ca`, `file`, ...: what statement::purpose() gives
  std::uint16_t threshold;
  std::vector<ed25519::Point> members;  // identity keys; the first becomes participant 1, and so on
  std::uint64_t ttl_s = default_lifetime_s;
  Bytes terms{};  // of an X.509 root: x509::CaConstraints, encoded
};

// A proposal of kind `create`, epoch 1, with a random nonce: encode() of it is what administrators
// sign in namespace ceremony::proposal_namespace. Fails with `limits` (sizes, a node twice),
// `outside_window`, and `usage` for a name or purpose of another form.
Result<ceremony::Proposal> propose(const NewRoot& root, std::uint64_t now_s, Entropy& entropy);

// What the members have said that a proposal must lie beyond.
struct ProposalBounds {
  std::uint64_t epoch = 0;       // the greatest that one of them has confirmed
  std::uint64_t not_before = 0;  // ceremony::RootLifecycle::refuses_before
};

struct Base {
  ceremony::EpochRecord record;
  bool is_imported = false;
  ProposalBounds beyond{};
};

// Their epoch is their time, and at least 2 above the base's: so the later proposal is the newer
// one whoever makes it, and a timer never outruns it. They fail as propose() does.
Result<ceremony::Proposal> propose_import(const NewRoot& root, const ed25519::Point& key,
                                          const ProposalBounds& beyond, std::uint64_t now_s,
                                          Entropy& entropy);
Result<ceremony::Proposal> propose_refresh(const Base& base, std::uint64_t now_s, Entropy& entropy);
// Who stays keeps its index, unless the root is RSA.
Result<ceremony::Proposal> propose_reshare(const Base& base, std::uint16_t threshold,
                                           const std::vector<ed25519::Point>& members,
                                           std::uint64_t now_s, Entropy& entropy);

// Of an RSA root with terms: kind `deal`, or `import` where the key exists.
struct RsaSource {
  std::uint16_t modulus_bits;
  ed25519::Point dealer;  // the key that he signs his deal with
  std::optional<ByteArray<32>> imported_id{};
};
Result<ceremony::Proposal> propose_rsa(const NewRoot& root, const RsaSource& source,
                                       const ProposalBounds& beyond, std::uint64_t now_s,
                                       Entropy& entropy);

// A refresh for no administrator to sign: of the next epoch, and good for a day.
Result<ceremony::Proposal> propose_timed_refresh(const Base& base, std::uint64_t now_s,
                                                 Entropy& entropy);

// Who takes part in a ceremony, and in which roles. One identity key is one party.

struct Party {
  // By which a leader and its driver name it: its index in the target, or one that is free there.
  frost::Identifier number;
  ed25519::Point identity;
  std::optional<frost::Identifier> dealer;  // its index among the dealers
  bool receives;
  // Of a key that is imported or dealt. No node: it is asked for its deal alone (dealer.h).
  bool is_holder = false;
};

// The receivers, ascending; then those who only deal.
std::vector<Party> parties(const ceremony::Proposal& proposal);

}  // namespace quorate::ceremony
