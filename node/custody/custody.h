// A node must compute with its key shares without exposing them to the rest of the program or to
// the disk. `Custody` therefore offers operations on shares, and no method returns a share. Callers
// store only sealed (encrypted) blobs, described in sealed_blob.h, and the ids of the backend keys
// that sealed them. Destroying such a key makes every copy of its blobs undecryptable, including
// copies in backups, with the exceptions that `Backend::destroy_key()` lists. Shares are decrypted
// in this process for use, except for resident RSA shares, which stay inside the token (the HSM).
//
// A FROST ceremony makes these calls, in order (docs/protocol/ceremonies.md):
//
//   receive_keys()          The caller stores `sealed` and sends the public keys.
//   frost_deal()            The caller sends the deal. No secret of the deal remains here.
//   frost_combine()         The caller stores the candidate durably and then confirms it, or
//                           accuses a dealer.
//   destroy(ceremony key)   The caller does this once the ceremony is confirmed or has ended.
//   destroy(share key)      The caller does this when the share's epoch ends.
//
// An RSA root (docs/protocol/rsa.md) is created with `receive_keys()` for a single dealer, followed
// by `rsa_random()`, `rsa_accept()` and `rsa_keep()`.
//
// A FROST signature needs `frost_nonces()` ahead of time and then `frost_partials()`. An RSA
// signature needs only `rsa_partials()`. Custody applies no policy, so the caller must not request
// a partial signature until its approving verdict is durable.
//
// All methods are thread-safe, and may block until the backend times out. A backend that is not
// `ready` fails immediately with the code for its state (`token_absent`, `pin_refused`, ...). In
// contrast, `blob_damaged` concerns a single blob, and retrying will not help.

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

// `Slice` and `Spread` let a core, which has no threads of its own, compute a batch in parallel. A
// `Slice` processes the items with indexes in [begin, end).

using Slice = std::function<void(std::size_t begin, std::size_t end)>;
// Divides [0, count) into slices and runs `work` on each, possibly concurrently. Returns when all
// slices are done.
using Spread = std::function<void(std::size_t count, const Slice& work)>;

// The trivial `Spread`, which runs all the work on the calling thread.
inline void in_one_piece(std::size_t count, const Slice& work) { work(0, count); }

}  // namespace quorate::custody

namespace quorate::rsa {

struct Share;

}  // namespace quorate::rsa

namespace quorate::custody {

using CeremonyId = ByteArray<32>;

// A sealed FROST share and the public values that identify it. Every field must come from the
// node's own store, never from a request.
struct ShareRef {
  RootId root;
  frost::Epoch epoch;
  frost::Identifier holder;
  ed25519::Point group_key;
  ed25519::Point verification_share;
  KeyId key;
  ByteView sealed;
};

// The X25519 keys to which the dealers of a ceremony encrypt this node's shares.
struct ReceiveKeys {
  std::map<frost::Identifier, dkg::ReceivePublicKey> public_keys;  // by dealer
  Bytes sealed;                                                    // the secret keys, as one blob
};

// The input of `frost_deal()` and `rsa_deal()`.
struct DealOrder {
  CeremonyId ceremony;
  frost::Identifier dealer;  // this node
  std::uint16_t threshold;
  // The public key that each receiver generated for this dealer.
  std::map<frost::Identifier, dkg::ReceivePublicKey> receivers;
  dkg::Sharing sharing = dkg::Sharing::new_key;
  std::optional<ShareRef> share{};  // the existing share, which a FROST reshare deals out
};

// A dealer's public output: the commitments to its polynomial, and for each receiver an envelope
// that holds the receiver's encrypted share.
struct Deal {
  dkg::Commitments commitments;
  // The proof of knowledge, present only for a new key. Its context is the ceremony id.
  std::optional<dkg::Proof> proof;
  std::map<frost::Identifier, dkg::Envelope> envelopes;
};

// The parts of one dealer's signed deal that concern this node. The caller must already have
// verified the deal's proof.
struct ReceivedDeal {
  dkg::Commitments commitments;
  dkg::Envelope envelope;
};

// The input of `frost_combine()` and `frost_check()`.
struct CombineOrder {
  CeremonyId ceremony;
  frost::Epoch epoch;        // the epoch that the ceremony creates
  frost::Identifier holder;  // this node
  ByteView sealed_receive_keys;
  std::map<frost::Identifier, ReceivedDeal> deals;  // by dealer; each with equally many commitments
  dkg::Sharing sharing = dkg::Sharing::new_key;
  dkg::Commitments base{};          // the commitments of the previous epoch
  std::optional<ShareRef> share{};  // the existing share, to which a refresh adds
};

// A new share whose epoch is not active yet. It is already sealed for that epoch, so neither `key`
// nor `sealed` changes on activation.
struct Candidate {
  KeyId key;
  Bytes sealed;
  ed25519::Point group_key;
  ed25519::Point verification_share;
};

// Evidence for a complaint against a dealer whose envelope cannot be decrypted, or holds a share
// that does not match the commitments (docs/protocol/ceremonies.md, "Blame"). `receive_secret` lets
// others decrypt that envelope. It opens no other envelope, because each dealer has a separate
// receive key.
struct Accusation {
  frost::Identifier dealer;
  ByteArray<32> receive_secret;
};

// The commitments of one signing session, as the client sent them.
struct EncodedSession {
  NonceOwner owner;
  std::span<const frost::EncodedCommitment> commitments;
};

// An order for up to `count` new nonce pairs, which only `peer` may use.
struct NonceOrder {
  PeerKey peer;
  std::size_t count;
};

// An order for one FROST partial signature, using a nonce pair that was issued to `peer`.
struct PartialOrder {
  PeerKey peer;
  frost::Package package;
  // The number of new commitments to return with the partial signature, as far as the pool has
  // capacity under `EvictionPolicy::old`. A peer that is well stocked (`NoncePool::has_plenty()`)
  // gets at most one.
  std::size_t fresh = 0;
};
struct PartialResult {
  frost::Partial partial;
  std::vector<frost::Commitment> fresh;
  ByteArray<32> group_commitment{};  // the R component of the signature
};

// The RSA counterpart of `ShareRef`. It owns its bytes, because RSA partial signatures are not
// computed on the store's thread.
struct RsaShareRef {
  RootId root;
  frost::Epoch epoch;
  frost::Identifier holder;
  rsa::Sharing sharing;
  KeyId key;
  Bytes sealed;
};

// The input of `rsa_accept()`: this node's part of a newly dealt RSA key.
struct RsaDeal {
  CeremonyId ceremony;
  RootId root;
  frost::Epoch epoch;
  frost::Identifier holder;  // this node
  const rsa::Sharing& sharing;
  ByteView envelope;  // this node's encrypted share
  ByteView sealed_receive_keys;
};

// A new RSA share that has been checked against its verification key, but not yet passed to
// `rsa_keep()`. It is sealed under the ceremony key. Creating a draft therefore adds nothing to the
// token, and an abandoned draft becomes undecryptable when that key is destroyed.
struct RsaDraft {
  CeremonyId ceremony;
  RsaShareRef share;
  bool may_be_resident;
};

// The RSA counterpart of `Candidate`.
struct RsaCandidate {
  KeyId key;
  Bytes sealed;
};

// These types are defined in rsa.h.
struct ProvenPartial;
struct RsaCombineOrder;

class Custody {
 public:
  // `backend` and `entropy` must outlive this object. `entropy` is used from the callers' threads,
  // under a lock.
  //
  // `share_idle_ms` is how long a decrypted FROST share stays cached after each use
  // (open_shares.h). A cached share is used only while the backend is ready, and for at most a
  // minute after it was unsealed. The default of 0 disables the cache.
  Custody(Backend& backend, Entropy& entropy, const NonceLimits& limits = {},
          std::uint64_t share_idle_ms = 0);
  Custody(const Custody&) = delete;
  Custody& operator=(const Custody&) = delete;
  ~Custody() = default;

  Health health() const { return backend_.health(); }
  // Describes the backend for operators: for example `pkcs11`, or `pkcs11 (slow: …)` if the token
  // works but is degraded.
  std::string description() const;
  void retry_now() { backend_.retry_now(); }
  // Returns the recorded reason why the share under `key` is unusable, or an empty string. Only
  // persistent failures are recorded: a damaged blob, a missing key, or an operation that an
  // otherwise healthy token rejects.
  std::string share_problem(const KeyId& key) const;

  // Records a problem that the caller detected without unsealing the share. A successful unsealing
  // or `forget()` clears the record.
  void note_share_problem(const KeyId& key, const Error& error);

  // A replica must call this once, before it creates or uses any key. See
  // `Backend::share_with_replicas()`.
  void share_with_replicas() { backend_.share_with_replicas(); }

  // These seal and open the seeds of the node's own Ed25519 keys, under the seal key. `purpose`
  // must be `identity` or `cosigner`.
  Result<Bytes> seal_seed(Purpose purpose, const SecretBytes<32>& seed);
  Result<SecretBytes<32>> open_seed(Purpose purpose, ByteView sealed);

  // Creates the ceremony key in the backend, generates an X25519 key pair for each dealer, and
  // seals the secret keys under the ceremony key. `dealers` must be non-empty and free of
  // duplicates.
  Result<ReceiveKeys> receive_keys(const CeremonyId& ceremony,
                                   const std::vector<frost::Identifier>& dealers);

  // Deals shares of a random polynomial, and then discards the polynomial. Every call yields a
  // different deal, so the caller must store a deal before sending it.
  //
  // Fails with `threshold_invalid`, or with `malformed` if a receive key has low order. Such a key
  // is its owner's fault, so the caller should check each key with `dkg::is_usable()` first.
  Result<Deal> frost_deal(const DealOrder& order);

  // Computes this node's new share. Decrypts its envelopes, checks each dealt share against the
  // dealer's commitments, combines the shares, and seals the result under a new share key. The blob
  // is then reopened and checked against the verification share. Returns an `Accusation` instead if
  // a dealer sent a bad share.
  //
  // Besides the backend's codes, the errors are:
  // - `identity_reached`: the commitments look valid individually but do not sum to a valid key.
  // - `wrong_participants`: the dealers do not match the receive keys, or their thresholds differ.
  // - `blob_damaged`: the receive keys or a share cannot be opened.
  Result<std::variant<Candidate, Accusation>> frost_combine(const CombineOrder& order);

  // Checks the dealt shares as `frost_combine()` does, but creates neither a key nor a share.
  Result<std::optional<Accusation>> frost_check(const CombineOrder& order);

  // Generates up to `count` nonce pairs for `peer` and returns their commitments. The share is an
  // input to nonce generation, and is unsealed once for all pairs. If the pool has no capacity, the
  // call fails with `busy` before unsealing the share.
  Result<std::vector<frost::Commitment>> frost_nonces(
      const ShareRef& share, const PeerKey& peer, std::size_t count, const Clocks& clocks,
      EvictionPolicy eviction = EvictionPolicy::oldest);
  // Serves several orders with at most one unsealing. Returns one result for each order, in
  // sequence.
  [[nodiscard]] std::vector<Result<std::vector<frost::Commitment>>> frost_nonces(
      const ShareRef& share, std::span<const NonceOrder> orders, const Clocks& clocks,
      EvictionPolicy eviction = EvictionPolicy::oldest);

  // Checks that `commitment` exactly matches an unused nonce pair of `peer`, without consuming the
  // pair. This lets the caller reject a request before doing expensive work; `frost_partials()`
  // repeats the check. Returns the `time_s` at which the pair was generated. Fails with
  // `nonce_spent` or `commitment_mismatch`.
  Result<std::uint64_t> check_nonce(const RootId& root, frost::Epoch epoch, const PeerKey& peer,
                                    const frost::Commitment& commitment, const Clocks& clocks);

  // Decodes each session's commitments into points. A session that contains an invalid point gets
  // an error, which does not affect the other sessions. This node's own commitments are looked up
  // in the pool. All others are decoded in one batch, in which each point still gets its own
  // subgroup check.
  [[nodiscard]] std::vector<Result<std::vector<frost::Commitment>>> decode_sessions(
      std::span<const EncodedSession> sessions);

  // Computes a partial signature for each order, consuming the nonce pair whose commitment the
  // package lists for this holder. The share is unsealed once, before any pair is consumed, so an
  // unavailable token wastes no nonce. Each slice of results is verified with one equation against
  // public values, and a result found to be wrong is never returned.
  //
  // An order can fail with `nonce_spent`, `commitment_mismatch`, `wrong_epoch`,
  // `unknown_participant` (the package does not list this holder), `identity_reached`,
  // `token_suspect` (the result failed verification), or an error from unsealing the share.
  [[nodiscard]] std::vector<Result<PartialResult>> frost_partials(
      const ShareRef& share, std::span<const PartialOrder> orders, const Clocks& clocks,
      const Spread& spread = in_one_piece);

  // Returns this member's contribution to the dealer's random seed. The value is a hash keyed with
  // the secret receive key, so it is the same on every call and does not reveal that key.
  Result<ByteArray<32>> rsa_random(const CeremonyId& ceremony, ByteView sealed_receive_keys);

  // Decrypts this node's envelope and checks the share against its verification key. The caller is
  // responsible for `rsa::check_sharing()`. Fails with `deal_invalid` if the deal is bad.
  Result<RsaDraft> rsa_accept(const RsaDeal& deal);

  // Stores the draft's share under a new share key, either sealed or resident in the token, and
  // verifies the stored share. Accepting and combining do the long arithmetic without modifying the
  // token. This step modifies the token, and does no long arithmetic.
  Result<RsaCandidate> rsa_keep(const RsaDraft& draft);

  // These are the counterparts of `frost_deal()`, `frost_check()` and `frost_combine()` for an RSA
  // refresh or reshare. A resident share cannot be read, so dealing or refreshing it fails with
  // `key_not_allowed`.
  Result<rsa::SubDeal> rsa_deal(const DealOrder& order, const RsaShareRef& share);
  Result<std::optional<Accusation>> rsa_check_deals(const RsaCombineOrder& order);
  Result<RsaDraft> rsa_combine(const RsaCombineOrder& order, const rsa::Sharing& next);

  // Checks that the share can be opened and matches its verification key. A persistent failure to
  // open it is also recorded for `share_problem()`. If a non-resident share opens but does not
  // match, only the return value (`token_suspect`) reports that.
  Status rsa_check(const RsaShareRef& share);

  // Computes a partial signature of each message, using PKCS#1 v1.5 with SHA-256. Each one takes
  // milliseconds. The share is unsealed once for the batch.
  //
  // Every result is checked for faults (rsa.h). For a non-resident share, three or more messages
  // share one check, while one or two are checked individually. For a resident share, the token
  // computes each result twice. If any check fails, the whole call fails with `token_suspect`.
  Result<std::vector<Bytes>> rsa_partials(const RsaShareRef& share,
                                          std::span<const ByteView> to_be_signed);
  // If the operator has chosen resident shares, checks that the token supports keys of this size.
  // Call this before joining a ceremony that gives the node a new share.
  Status rsa_check_size(std::size_t modulus_bits);
  // Returns whether an earlier use found this share to be resident in the token. The partial
  // signatures of such a share have no common fault check to gain from batching.
  bool is_known_resident(const KeyId& key) const;

  // Computes one partial signature with a proof of correctness, and verifies the proof before
  // returning it. A resident share yields a partial signature without a proof.
  Result<ProvenPartial> rsa_prove(const RsaShareRef& share, ByteView to_be_signed,
                                  ByteView context);

  // Calls `forget()` and destroys `key` in the backend, so that no copy of a blob sealed under it
  // can be opened again. `Backend::destroy_key()` lists the exceptions. The call is idempotent.
  Status destroy(const KeyId& key);
  // Discards the cached share, the recorded problem and the residency flag for `key`. Does not
  // contact the token.
  void forget(const KeyId& key);
  Result<bool> has_key(const KeyId& key) { return backend_.has_key(key); }

  // Wipes the cached shares that have expired, or all of them if the backend is not ready. Call
  // this periodically, because an idle node would otherwise keep its shares in memory.
  void close_shares(const Clocks& clocks);
  // Wipes all cached shares, so that the next use of each requires the token.
  void close_all_shares() { open_shares_.forget_all(); }

  // Wipes all nonce pairs of `root`. Call this when a new epoch becomes active or the root ends.
  void drop_nonces(const RootId& root);
  void drop_nonces_of_peer(const PeerKey& peer);  // for a client that has been removed
  ByteArray<16> nonce_boot_id() const;

  struct Planted;  // simulator-only access; see planted.h

 private:
  // Serializes access to the node's entropy source.
  class LockedEntropy final : public Entropy {
   public:
    explicit LockedEntropy(Entropy& source) : source_(source) {}
    void fill(std::span<std::uint8_t> out) override;

   private:
    std::mutex mutex_;
    Entropy& source_;
  };

  // Returns the share from the cache, or unseals it and records the outcome.
  Result<frost::Share> open_share(const ShareRef& share, const Clocks& clocks);
  // Records `error` for `share_problem()` if it is persistent. A null `error` clears the record.
  void note_problem(const KeyId& key, const Error* error);
  // These methods are defined in rsa.cpp.
  Result<rsa::Share> open_for_dealing(const RsaShareRef& share);
  Result<GuardedMemory> open_rsa_share(const RsaShareRef& share);
  Result<Bytes> raise_in_token(const RsaShareRef& share, ByteView base);

  Backend& backend_;
  LockedEntropy entropy_;
  mutable std::mutex pool_mutex_;
  NoncePool pool_;
  OpenShares open_shares_;
  mutable std::mutex problems_mutex_;
  // Problems are indexed by key rather than by root, because RSA work for an ended epoch may still
  // be running, and its failure must not be attributed to the current share.
  std::map<KeyId, std::string> problems_;  // why each share failed to open
  // The resident shares that have passed the known-answer test. `problems_mutex_` guards this set
  // too.
  std::set<KeyId> resident_;
};

// The remaining functions are internal to node/custody. The `*_context()` functions define the key,
// purpose and context to which each kind of blob is bound.

// Binds a seed to the seal key and to `purpose`, which must be `identity` or `cosigner`.
BlobContext seed_context(const Backend& backend, Purpose purpose);
// Binds a share to its root, epoch, holder and verification share, so that a blob copied to another
// database row, root or epoch fails to open.
BlobContext share_context(const ShareRef& share);
BlobContext receive_keys_context(const CeremonyId& ceremony);

// Unseals a share and checks it against its verification share. Unlike `Custody::open_share()`,
// this bypasses the cache and records no problem.
Result<frost::Share> try_share(Backend& backend, const ShareRef& share);
// Unseals the secret keys that `Custody::receive_keys()` generated, indexed by dealer.
Result<std::map<frost::Identifier, dkg::ReceiveKey>> open_receive_keys(Backend& backend,
                                                                       const CeremonyId& ceremony,
                                                                       ByteView sealed);

}  // namespace quorate::custody
