// A node's side of the ceremonies that create roots and replace their shares. The protocol is in
// docs/protocol/ceremonies.md. An untrusted client, the leader, relays all messages:
//
//   the leader sends    the node responds with
//   the proposal        a hello: the public keys to which dealers encrypt its sub-shares
//   all hellos          a deal: commitments, and an encrypted sub-share for each receiver
//   all deals           a confirm, once its new share is stored, or a complaint
//   signed transcript   "active" or "removed"
//
// The node stores each ceremony's state:
//
//   (waiting) -> hello_sent -> dealt -> confirmed -> active
//                     \____________\____ aborted
//
// A node that only deals sends no hello and no confirm. A node that only receives skips `dealt`.
// When an outside dealer splits or imports an RSA key, each member sends an opening (the random
// bytes that its hello committed to) instead of a deal.
//
// Invariants:
// - A hello, deal, confirm or abort is durable before it is first sent. A retry gets the same
//   bytes, and a retry with different inputs is refused.
// - In one ceremony, a node signs at most one hello, one deal, and either a confirm or an abort.
// - No member is blamed for silence, because the leader may have dropped its messages.
// - An active share is destroyed only by a newer epoch's signed transcript, or by a retirement.
//
// Calls arrive decoded, and the time is an argument. The database and the token (the HSM) are
// reached only through the objects passed to the constructor.

#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/ceremony/activation.h"
#include "node/ceremony/dealing.h"

namespace quorate::node {

class Ceremonies {
 public:
  // Limits on open ceremonies. A proposal that awaits this node's operator counts as open, unless a
  // member of `operators` proposed it. Those have a separate limit for each proposer.
  static constexpr std::size_t max_open_per_root = 4;
  static constexpr std::size_t max_open = 32;
  static constexpr std::size_t max_waiting_per_operator = 8;

  // All references must outlive this object. Only a node that follows a root needs `find_operator`.
  Ceremonies(const config::NodeConfig& config, const ed25519::SigningKey& identity,
             store::Store& store, custody::Custody& custody, Journal& journal,
             revocation::TrustStore& trust_store, ConsentCheck::FindOperator find_operator = {})
      : config_(config),
        identity_(identity),
        store_(store),
        custody_(custody),
        journal_(journal),
        consent_(config, trust_store, std::move(find_operator)),
        keys_(store, custody) {}

  // Loads the roots. Call it once, before use. Fails with `io`.
  Status start(std::uint64_t now_ms);

  // Invalidates cached state after another replica has changed roots or ceremonies, or a locked
  // transaction has failed. The next `update_roots()` reloads all roots, and drops the unsealed
  // shares and nonce pairs of ended epochs. Writes nothing, and may be called before `start()`.
  // Fails with `io`.
  Status read_again(std::uint64_t now_ms);

  // Performs one step of a ceremony. proto/ceremony/transcript.h lists the response to each call.
  //
  // If `job` is given, it must be empty, and the step may put a background job there. The caller
  // must then discard the response, run the job, and repeat the call.
  CeremonyReply answer(const ceremony::Call& call, std::uint64_t now_ms,
                       std::optional<containers::BackgroundJob>* job = nullptr);

  // Aborts ceremonies that expired before this node confirmed, and retries work that failed while
  // the token was unavailable. Call it after `start()`, and then periodically.
  Status tidy(std::uint64_t now_ms);

  // Watches for clock jumps, and must be called whenever the clocks are read. A wrong clock must
  // not shorten the time in which a retirement can be taken back. So no root is retired for an hour
  // (or `retire_wait_s`, if shorter) after a start, or after the wall clock jumps forward by more
  // than five minutes.
  void watch_clock(std::uint64_t wall_ms, std::int64_t monotonic_ms);

  // Reloads stale roots, and carries out retirements that are due. It is cheap, and must succeed
  // before each use of `roots()`. Otherwise they may differ from the database, since even a commit
  // that reported a disk error may have taken effect.
  Status update_roots(std::uint64_t now_ms);
  const std::map<std::string, StoredRoot>& roots() const { return roots_.all(); }
  // Returns true if some share's key has yet to be found in the token. A replica should then call
  // `update_roots()` even if the database has not changed.
  bool awaits_key() const { return roots_.awaits_key(); }
  // Returns true if `roots()` may have changed since the last call.
  bool take_change() { return roots_.take_change(); }

  // Marks this hand-over and all earlier ones as done. The same transaction runs `writes` and
  // stores the handed-over `retirements`. Those turn the root off, but don't destroy the share
  // until this node's operator approves.
  Status finish_handover(const store::HandOverRow& row, const std::set<Bytes>& retirements,
                         const std::function<Status()>& writes);

  // Returns the name of the ceremony's state. A confirmed ceremony that is not expected to complete
  // is reported as `spoiled` or `superseded`.
  Result<std::string> state_of(const store::CeremonyRow& row);
  // Returns true if the last attempt to destroy the token keys of ended epochs and ceremonies
  // failed.
  bool are_keys_left() const { return keys_.are_keys_left(); }
  // Returns and clears the pending alarms for the operator.
  std::vector<std::string> take_alarms() { return roots_.take_alarms(); }

 private:
  using Proposal = ceremony::Proposal;

  CeremonyReply on(const ceremony::call::Hellos& call) { return dealing_.on(call); }
  CeremonyReply on(const ceremony::call::Check& call) { return dealing_.on(call); }
  CeremonyReply on(const ceremony::call::Deals& call) { return dealing_.on(call); }
  CeremonyReply on(const ceremony::call::Activate& call) { return activation_.on(call); }
  CeremonyReply on(const ceremony::call::Fetch& call);
  CeremonyReply on(const ceremony::call::Reject& call);
  CeremonyReply on(const ceremony::call::Evidence& call);
  Status expire();
  bool is_replica() const { return store_.database().server() != nullptr; }
  void catch_up_with_token(std::uint64_t now_ms);

  // These are defined in opening.cpp.
  CeremonyReply on(const ceremony::call::Open& call);
  Result<store::Ceremonies::Open> count_open(const std::string& root,
                                             const ceremony::Id& excluded_id);
  Status check_capacity(const std::string& root, const ceremony::Id& id);
  Result<std::vector<store::WaitingRow>> waiting_from(const std::optional<std::string>& proposer);
  Status check_timed(const Proposal& proposal);
  // Verifies the operator's `signature` and appends it to `consents`. Without a valid signature, it
  // stores `waiting` for the operator to approve later, and fails with `operator_missing`.
  Status add_operator(const store::WaitingRow& waiting, ByteView signature, Consents& consents);
  CeremonyReply begin(const Proposal& proposal, const Consents& consents);

  // These are defined in retiring.cpp.
  CeremonyReply on(const ceremony::call::Retire& call);
  Status retire(const StoredRoot& root, const ceremony::TakenRetirement& accepted);

  const config::NodeConfig& config_;
  const ed25519::SigningKey& identity_;
  store::Store& store_;
  custody::Custody& custody_;
  Journal& journal_;
  ConsentCheck consent_;
  TokenKeys keys_;
  Arithmetic arithmetic_;
  StoredRoots roots_{identity_.public_key(), store_, custody_};
  CeremonyContext context_{identity_, store_, custody_, journal_, keys_, roots_};
  Dealing dealing_{identity_, store_, custody_, journal_, keys_, roots_, arithmetic_, context_};
  Activation activation_{identity_, store_, custody_,    journal_,
                         consent_,  roots_, arithmetic_, context_};

  std::optional<std::int64_t> clock_offset_ms_;  // Wall minus monotonic time, as last read.
  std::int64_t clock_set_at_ms_ = 0;             // Monotonic time of the start or last jump.
  bool is_clock_steady_ = false;
  std::uint64_t watched_ms_ = 0;      // The wall time at the last `watch_clock()`.
  std::uint64_t keys_polled_ms_ = 0;  // When this replica last checked for new or leftover keys.
  bool is_destroying_due_ = false;    // Another replica may have left keys to destroy.
};

}  // namespace quorate::node
