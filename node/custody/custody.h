// Operations on a node's secrets: the rest of the node asks for these and never holds a share. What
// it stores for custody are sealed blobs (sealed_blob.h) and the ids of the keys under which they were
// sealed; a key destroyed makes every copy of its blobs noise.
//
// A ceremony, in this order (docs/protocol/ceremonies.md):
//
//   receive_keys(...)        store `sealed` with the ceremony, send the public keys
//   frost_deal(...)          send commitments, proof, envelopes; nothing secret remains
//   frost_combine(...)       store the candidate durably and confirm, or accuse a dealer
//   destroy(ceremony key)    when the ceremony is confirmed or ended
//   destroy(share key)       with the epoch
//
// A signature:
//
//   frost_nonces(...)        ahead of time
//   frost_partials(...)      after the verdict is durable
//
// An RSA root (docs/protocol/rsa.md): receive_keys() for one dealer, rsa_random(), rsa_accept(),
// rsa_keep(); and rsa_partials() after the verdict is durable.
//
// All calls may be made from several threads; each may block as long as the backend's deadline.
// Outside `ready` a backend refuses at once with the code of its state (token_absent, pin_refused,
// ...); blob_damaged means that one blob will not open again.

#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <variant>
#include <vector>

#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/frost/dealer.h"
#include "crypto/frost/envelope.h"
#include "crypto/frost/identifier.h"
#include "crypto/frost/package.h"
#include "crypto/frost/sharing.h"
#include "crypto/frost/signer.h"
#include "crypto/rsa/sharing.h"
#include "node/custody/backend.h"
#include "node/custody/nonce_pool.h"
#include "node/custody/open_shares.h"
#include "node/custody/sealed_blob.h"

namespace quorate::custody {

// How a core has a batch computed on several processors without knowing of threads.

using Slice = std::function<void(std::size_t begin, std::size_t end)>;
// Has the slices of [0, count) done, maybe at the same time, and returns when all are.
using Spread = std::function<void(std::size_t count, const Slice& work)>;

inline void in_one_piece(std::size_t count, const Slice& work) { work(0, count); }

}  // namespace quorate::custody

namespace quorate::rsa {

struct Share;

}  // namespace quorate::rsa

namespace quorate::custody {

using CeremonyId = ByteArray<32>;

// A stored share, with everything that it is bound to. From the node's own store, never from a
// request.
struct ShareRef {
  RootId root;
  frost::Epoch epoch;
  frost::Identifier holder;
  ed25519::Point group_key;
  ed25519::Point verification_share;
  KeyId key;
  ByteView sealed;
};

struct ReceiveKeys {
  std::map<frost::Identifier, dkg::ReceivePublicKey> public_keys;  // by dealer
  Bytes sealed;                                                    // the secret halves
};

struct DealOrder {
  CeremonyId ceremony;
  frost::Identifier dealer;  // this node
  std::uint16_t threshold;
  std::map<frost::Identifier, dkg::ReceivePublicKey> receivers;  // each one's key for this dealer
  dkg::Sharing sharing = dkg::Sharing::new_key;
  std::optional<ShareRef> share{};  // a reshare deals it
};

struct Deal {
  dkg::Commitments commitments;
  std::optional<dkg::Proof> proof;  // of a new key; its context is the ceremony's id
  std::map<frost::Identifier, dkg::Envelope> envelopes;
};

// What one dealer's signed deal holds for this node. Its proof was checked by the caller.
struct ReceivedDeal {
  dkg::Commitments commitments;
  dkg::Envelope envelope;
};

struct CombineOrder {
  CeremonyId ceremony;
  frost::Epoch epoch;        // the target's
  frost::Identifier holder;  // this node
  ByteView sealed_receive_keys;
  std::map<frost::Identifier, ReceivedDeal> deals;  // by dealer; all of one length
  dkg::Sharing sharing = dkg::Sharing::new_key;
  dkg::Commitments base{};          // of the shares before
  std::optional<ShareRef> share{};  // a refresh adds to it
};

// The share of an epoch that is not active yet, and is sealed as the share of that epoch already.
// `key` stays the share's key when it becomes active.
struct Candidate {
  KeyId key;
  Bytes sealed;
  ed25519::Point group_key;
  ed25519::Point verification_share;
};

// A dealer whose envelope does not open, or holds no share that fits the commitments: for a
// complaint (docs/protocol/ceremonies.md, "Blame"). Reveals the key of this one envelope and of no other.
struct Accusation {
  frost::Identifier dealer;
  ByteArray<32> receive_secret;
};

struct EncodedSession {
  NonceOwner owner;
  std::span<const frost::EncodedCommitment> commitments;
};

struct NonceOrder {
  PeerKey peer;
  std::size_t count;
};

struct PartialOrder {
  PeerKey peer;
  frost::Package package;
  // Pairs to go with the answer, as far as GivesWay::old leaves room. A peer that has plenty gets one.
  std::size_t fresh = 0;
};
struct MadePartial {
  frost::Partial partial;
  std::vector<frost::Commitment> fresh;
  ByteArray<32> group_commitment{};  // R
};

// As ShareRef. It owns its bytes, since partials are computed on other threads than the store's.
struct RsaShareRef {
  RootId root;
  frost::Epoch epoch;
  frost::Identifier holder;
  rsa::Sharing sharing;
  KeyId key;
  Bytes sealed;
};

struct RsaDeal {
  CeremonyId ceremony;
  RootId root;
  frost::Epoch epoch;
  frost::Identifier holder;  // this node
  const rsa::Sharing& sharing;
  ByteView envelope;  // this node's
  ByteView sealed_receive_keys;
};

// A new share that was checked against its verification key. It is sealed under the key of its
// ceremony, so making one leaves nothing in the token, and it is noise once the ceremony is over.
struct RsaDraft {
  CeremonyId ceremony;
  RsaShareRef share;
  bool may_be_resident;
};

struct RsaCandidate {
  KeyId key;
  Bytes sealed;
};

// rsa.h
struct ProvenPartial;
struct RsaCombineOrder;

class Custody {
 public:
  // Both outlive custody. While custody is in use, `entropy` is drawn from by its callers' threads,
  // one at a time. A share stays open for `share_idle_ms` after each use, as long as the backend is
  // ready, and for a minute at most: 0, not at all, unless the operator wants it otherwise.
  Custody(Backend& backend, Entropy& entropy, const NonceLimits& limits = {},
          std::uint64_t share_idle_ms = 0);
  Custody(const Custody&) = delete;
  Custody& operator=(const Custody&) = delete;
  ~Custody() = default;

  Health health() const { return backend_.health(); }
  // `pkcs11`, or `pkcs11 (slow: …)` where it signs and is not well.
  std::string description() const;
  void retry_now() { backend_.retry_now(); }
  // Why the share under this key did not open the last time, where that will not pass by itself:
  // damaged, its key missing, or refused by a token that is well otherwise. Else empty.
  std::string share_problem(const KeyId& key) const;

  // For one who knows that without trying. It holds until the share opens, or forget().
  void note_share_problem(const KeyId& key, const Error& error);

  // Once, before the first key is made or used: see Backend::share_with_replicas().
  void share_with_replicas() { backend_.share_with_replicas(); }

  // The node's own Ed25519 keys, under its seal key. Purpose is `identity` or `cosigner`.
  Result<Bytes> seal_seed(Purpose purpose, const SecretBytes<32>& seed);
  Result<SecretBytes<32>> open_seed(Purpose purpose, ByteView sealed);

  // A fresh X25519 pair for each dealer, the secret halves sealed under a new key of the ceremony.
  Result<ReceiveKeys> receive_keys(const CeremonyId& ceremony,
                                   const std::vector<frost::Identifier>& dealers);

  // Draws a polynomial, and forgets it. Every call gives another deal: the caller stores the one it
  // sends before it sends it. Fails with `malformed` for a receive key of low order (its owner is
  // guilty of it: look with dkg::is_usable() before), and threshold_invalid.
  Result<Deal> frost_deal(const DealOrder& order);

  // Opens the own envelopes, checks every dealt share against its dealer's commitments, adds up,
  // seals under a new share key, opens again and compares. Fails with identity_reached when the sum
  // of honest-looking commitments is no valid key, wrong_participants when the deals are not those
  // of the receive keys' dealers, blob_damaged.
  Result<std::variant<Candidate, Accusation>> frost_combine(const CombineOrder& order);

  // Opens and checks as frost_combine() does, and makes nothing.
  Result<std::optional<Accusation>> frost_check(const CombineOrder& order);

  // Public halves of up to `count` fresh pairs for this peer. One unsealing serves them all.
  // Fails with `busy` (before the share is opened).
  Result<std::vector<frost::Commitment>> frost_nonces(const ShareRef& share, const PeerKey& peer,
                                                      std::size_t count, const Clocks& clocks,
                                                      GivesWay eviction = GivesWay::oldest);
  // The same for several, in their order, and with one unsealing too.
  [[nodiscard]] std::vector<Result<std::vector<frost::Commitment>>> frost_nonces(
      const ShareRef& share, std::span<const NonceOrder> orders, const Clocks& clocks,
      GivesWay eviction = GivesWay::oldest);

  // Whether this peer's unused pairs hold exactly these halves: asked before costly work, and
  // answered again by frost_partials(). Gives the `time_s` at which the pair was made. Fails with
  // nonce_spent, commitment_mismatch.
  Result<std::uint64_t> check_nonce(const RootId& root, frost::Epoch epoch, const PeerKey& peer,
                                    const frost::Commitment& commitment, const Clocks& clocks);

  // The commitments of each session as points, or why one of them is none. Those of this node's own
  // pairs come from the pool. All others are decoded together, each with its own test of order.
  [[nodiscard]] std::vector<Result<std::vector<frost::Commitment>>> decode_sessions(
      std::span<const EncodedSession> sessions);

  // For each order a partial signature, with the pair that its package carries for this holder.
  // The share is opened first, and only then is the pair taken: when the token is away, the nonce
  // is not spent. Fails with nonce_spent, commitment_mismatch, wrong_epoch, unknown_participant
  // (the package does not carry this holder), identity_reached; and with `token_suspect` where what
  // was computed does not fit what everybody knows: no such partial leaves.
  // One unsealing serves all, and one equation checks a slice.
  [[nodiscard]] std::vector<Result<MadePartial>> frost_partials(
      const ShareRef& share, std::span<const PartialOrder> orders, const Clocks& clocks,
      const Spread& spread = in_one_piece);

  // This member's part of the dealer's seed: the same each time, and it tells nothing of the receive
  // key from which it is derived.
  Result<ByteArray<32>> rsa_random(const CeremonyId& ceremony, ByteView sealed_receive_keys);

  // Opens the envelope and checks the share against its verification key. rsa::check_sharing() is the
  // caller's. Fails with `deal_invalid`.
  Result<RsaDraft> rsa_accept(const RsaDeal& deal);

  // Keeps the share under a new share key, and compares what was kept with what was checked. It is the
  // one step of an RSA ceremony that changes the token, and the only one without long arithmetic.
  Result<RsaCandidate> rsa_keep(const RsaDraft& draft);

  // A refresh or reshare, as frost_deal(), frost_check() and frost_combine(). A share that lies inside
  // the token takes no part: `key_not_allowed`.
  Result<rsa::SubDeal> rsa_deal(const DealOrder& order, const RsaShareRef& share);
  Result<std::optional<Accusation>> rsa_check_deals(const RsaCombineOrder& order);
  Result<RsaDraft> rsa_combine(const RsaCombineOrder& order, const rsa::Sharing& next);

  // That the share opens and gives its verification key. What is wrong shows in share_problem().
  Status rsa_check(const RsaShareRef& share);

  // The partial signature of each of these, by PKCS#1 v1.5 with SHA-256. Takes milliseconds for each.
  // One unsealing and one check serve all, and all fail with `token_suspect` where that check does.
  Result<std::vector<Bytes>> rsa_partials(const RsaShareRef& share,
                                          std::span<const ByteView> to_be_signed);
  // Before a ceremony that brings a new share: whether it could be kept as the operator wants.
  Status rsa_check_size(std::size_t modulus_bits);
  // Whether this share was found to lie inside the token, where its partials share no work.
  bool is_known_resident(const KeyId& key) const;

  // One partial with its proof, which was verified here. A resident share gives none.
  Result<ProvenPartial> rsa_prove(const RsaShareRef& share, ByteView to_be_signed,
                                  ByteView context);

  // After this no copy of what was sealed under the key opens again. Idempotent.
  Status destroy(const KeyId& key);
  // Closes the share under this key, and forgets its problem. The token is not asked.
  void forget(const KeyId& key);
  Result<bool> has_key(const KeyId& key) { return backend_.has_key(key); }

  // Closes the shares whose time is over, or all where the backend is not ready: now and then, since
  // nobody may ask for one again.
  void close_shares(const Clocks& clocks);
  // The next use of each needs the token again.
  void close_all_shares() { open_shares_.forget_all(); }

  // An epoch that became active, a root that ended: its pairs go.
  void drop_nonces(const RootId& root);
  void drop_nonces_of_peer(const PeerKey& peer);  // a client that is gone
  ByteArray<16> nonce_boot_id() const;

  struct Planted;  // planted.h

 private:
  // The node's entropy, one caller at a time.
  class LockedEntropy final : public Entropy {
   public:
    explicit LockedEntropy(Entropy& source) : source_(source) {}
    void fill(std::span<std::uint8_t> out) override;

   private:
    std::mutex mutex_;
    Entropy& source_;
  };

  Result<frost::Share> open_share(const ShareRef& share, const Clocks& clocks);
  // Null: it went well.
  void note_problem(const KeyId& key, const Error* error);
  // rsa.cpp
  Result<rsa::Share> open_for_dealing(const RsaShareRef& share);
  Result<GuardedMemory> open_rsa_share(const RsaShareRef& share);
  Result<Bytes> raise_in_token(const RsaShareRef& share, ByteView base);

  Backend& backend_;
  LockedEntropy entropy_;
  mutable std::mutex pool_mutex_;
  NoncePool pool_;
  OpenShares open_shares_;
  mutable std::mutex problems_mutex_;
  // By key, and not by root: RSA work of an epoch that has ended may still be under way.
  std::map<KeyId, std::string> problems_;  // of shares that did not open
  std::set<KeyId> resident_;  // shares that gave their known answer; under the same mutex
};

// --- inside node/custody only: where each kind of blob belongs (key, purpose and context)

// `purpose` is identity or cosigner.
BlobContext seed_context(const Backend& backend, Purpose purpose);
// Root, epoch, holder and verification share: a share copied between rows, roots or epochs does not
// open.
BlobContext share_context(const ShareRef& share);
BlobContext receive_keys_context(const CeremonyId& ceremony);

// Opens a share and compares it with its verification share. Nothing is kept or noted.
Result<frost::Share> try_share(Backend& backend, const ShareRef& share);
Result<std::map<frost::Identifier, dkg::ReceiveKey>> open_receive_keys(Backend& backend,
                                                                       const CeremonyId& ceremony,
                                                                       ByteView sealed);

}  // namespace quorate::custody
