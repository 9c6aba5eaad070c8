// One node's part in the ceremonies of all its roots: docs/protocol/ceremonies.md.
//
//   open(proposal) -> hello     hellos -> deal     deals -> confirm, or a complaint
//   certificate -> active, or removed
//
//   (waiting) -> hello_sent -> dealt -> confirmed -> active
//                     \____________\____ aborted
//
// Who only deals sends no hello and confirms nothing; who only receives skips `dealt`. Where an RSA
// key is dealt or imported, a member's opening stands in the place of its deal.
//
// Every message is durable before it is first sent, and a repeat gets the same bytes; a repeat with
// other inputs is refused. A node signs at most one hello, one deal, and one of confirm and abort in
// a ceremony. Silence is never blame. A share is destroyed only on the certificate of a newer epoch,
// or by a retirement.
//
// Inputs are decoded, time comes as an argument, disk and token are what the constructor was given.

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
  // Those that wait for the operator count as open, unless another operator has proposed them.
  static constexpr std::size_t most_open_of_a_root = 4;
  static constexpr std::size_t most_open = 32;
  static constexpr std::size_t max_waiting_of_an_operator = 8;

  // Everything outlives the object. Only a node that follows a root needs `find_operator`.
  Ceremonies(const config::NodeConfig& config, const ed25519::SigningKey& identity,
             store::Store& store, custody::Custody& custody, Journal& journal,
             trust::HeldTrust& held_trust, ConsentCheck::FindOperator find_operator = {})
      : config_(config),
        identity_(identity),
        store_(store),
        custody_(custody),
        journal_(journal),
        consent_(config, held_trust, std::move(find_operator)),
        keys_(store, custody) {}

  // Once, first: reads the roots. Fails with `io`.
  Status start(std::uint64_t now_ms);

  // Another replica has changed roots or ceremonies, or a turn has failed. The next update_roots()
  // reads all roots, and drops the open shares and nonce pairs of epochs that have ended. Writes
  // nothing, and may come before start(). Fails with `io`.
  Status read_again(std::uint64_t now_ms);

  // One step: proto/ceremony/transcript.h says what each is answered with. With `job`, which is empty, a step
  // may put one there. Its answer then means nothing: ask again after the background job.
  CeremonyReply answer(const ceremony::Ask& ask, std::uint64_t now_ms,
                       std::optional<BackgroundJob>* job = nullptr);

  // After the start, and now and then: ends what was not confirmed in its time, and does what a token
  // that was away has left undone.
  Status tidy(std::uint64_t now_ms);

  // With each reading of the clocks. No root is retired within an hour after a start or a jump of the
  // wall clock: a wrong one must not cut short the time in which that can be taken back.
  void watch_clock(std::uint64_t wall_ms, std::int64_t monotonic_ms);

  // Before each use of roots(), which are what the store holds only if this succeeds: a commit that
  // fails with the disk may stand. Retires the roots whose time has come. Cheap.
  Status update_roots(std::uint64_t now_ms);
  const std::map<std::string, HeldRoot>& roots() const { return roots_.all(); }
  // Whether update_roots() has a share's key to look for, though nothing has changed in the store.
  bool awaits_key() const { return roots_.awaits_key(); }
  // Whether roots() are others than at the last call.
  bool take_change() { return roots_.take_change(); }

  // Ends the wait for this hand-over and all earlier ones. The retirements that it brought, and
  // whatever `writes` does, are part of the same transaction.
  Status finish_handover(const store::HandOverRow& row, const std::set<Bytes>& retirements,
                         const std::function<Status()>& writes);

  // Its state's name; of one that is confirmed and leads nowhere `spoiled` or `superseded`.
  Result<std::string> state_of(const store::CeremonyRow& row);
  // Of ended epochs and ceremonies, in a token that did not destroy them.
  bool are_keys_left() const { return keys_.are_keys_left(); }
  // What an operator should hear of, since the last call.
  std::vector<std::string> take_alarms() { return roots_.take_alarms(); }

 private:
  using Proposal = ceremony::Proposal;

  CeremonyReply on(const ceremony::ask::Hellos& ask) { return dealing_.on(ask); }
  CeremonyReply on(const ceremony::ask::Check& ask) { return dealing_.on(ask); }
  CeremonyReply on(const ceremony::ask::Deals& ask) { return dealing_.on(ask); }
  CeremonyReply on(const ceremony::ask::Activate& ask) { return activation_.on(ask); }
  CeremonyReply on(const ceremony::ask::Fetch& ask);
  CeremonyReply on(const ceremony::ask::Reject& ask);
  CeremonyReply on(const ceremony::ask::Evidence& ask);
  Status expire();
  bool is_replica() const { return store_.database().server() != nullptr; }
  void catch_up_with_token(std::uint64_t now_ms);

  // opening.cpp
  CeremonyReply on(const ceremony::ask::Open& ask);
  Result<store::Ceremonies::Open> count_open(const std::string& root, const ceremony::Id& excluded_id);
  Status check_capacity(const std::string& root, const ceremony::Id& id);
  Result<std::vector<store::WaitingRow>> waiting_from(const std::optional<std::string>& proposer);
  Status check_timed(const Proposal& proposal);
  // Adds the operator's to the administrators'; without it the body is kept for him.
  Status add_operator(const store::WaitingRow& waiting, ByteView signature, Consents& consents);
  CeremonyReply begin(const Proposal& proposal, const Consents& consents);

  // retiring.cpp
  CeremonyReply on(const ceremony::ask::Retire& ask);
  Status retire(const HeldRoot& root, const ceremony::TakenRetirement& accepted);

  const config::NodeConfig& config_;
  const ed25519::SigningKey& identity_;
  store::Store& store_;
  custody::Custody& custody_;
  Journal& journal_;
  ConsentCheck consent_;
  TokenKeys keys_;
  Arithmetic arithmetic_;
  HeldRoots roots_{identity_.public_key(), store_, custody_};
  CeremonyContext context_{identity_, store_, custody_, journal_, keys_, roots_};
  Dealing dealing_{identity_, store_, custody_, journal_, keys_, roots_, arithmetic_, context_};
  Activation activation_{identity_, store_, custody_,    journal_,
                         consent_,  roots_, arithmetic_, context_};

  std::optional<std::int64_t> clock_offset_ms_;  // wall less monotonic, at the last reading
  std::int64_t clock_set_at_ms_ = 0;             // monotonic
  bool is_clock_steady_ = false;
  std::uint64_t watched_ms_ = 0;      // the wall clock, at the last reading
  std::uint64_t keys_sought_ms_ = 0;  // when a replica last asked the token for unseen keys
  bool is_destroying_due_ = false;    // another replica may have left marked keys
};

}  // namespace quorate::node
