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
#include <variant>
#include <vector>

#include "crypto/ed25519/signing_key.h"
#include "node/ceremony/admission.h"
#include "node/ceremony/held_root.h"
#include "node/ceremony/shares.h"
#include "node/ceremony/token_keys.h"
#include "node/ledger/journal.h"
#include "proto/ceremony/certificate.h"
#include "proto/wire/refusal.h"

namespace quorate::node {

using layout::Signed;

struct Received;  // shares.h

// A message of this node, what it has of a ceremony, or a state.
using CeremonyAnswer = std::variant<Signed, ceremony::Certificate, std::string>;

class Ceremonies {
 public:
  // Those that wait for the operator count as open.
  static constexpr std::size_t most_open_of_a_root = 4;
  static constexpr std::size_t most_open = 32;
  // How long a replica waits for the token to show it a key that another may just have made. After
  // that the root is `rolled_back` here until the key shows, or no repair could replace a lost one.
  static constexpr std::uint64_t key_timeout_ms = 600'000;

  // Everything outlives the object.
  Ceremonies(const config::NodeConfig& config, const ed25519::SigningKey& identity,
             store::Store& store, custody::Custody& custody, Journal& journal,
             trust::HeldTrust& held_trust)
      : config_(config),
        identity_(identity),
        store_(store),
        custody_(custody),
        journal_(journal),
        consent_(config, held_trust),
        keys_(store, custody) {}

  // Once, first: reads the roots. Fails with `io`.
  Status start(std::uint64_t now_ms);

  // Another replica has changed roots or ceremonies, or a turn has failed. The next update_roots()
  // reads all roots, and drops the open shares and nonce pairs of epochs that have ended. Writes
  // nothing, and may come before start(). Fails with `io`.
  Status read_again(std::uint64_t now_ms);

  // One step: proto/ceremony/certificate.h says what each is answered with. With `errand`, which is empty, a step
  // may put one there. Its answer then means nothing: ask again after the background job.
  Answered<CeremonyAnswer> answer(const ceremony::Ask& ask, std::uint64_t now_ms,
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
  const std::map<std::string, HeldRoot>& roots() const { return roots_; }
  // Whether update_roots() has a share's key to look for, though nothing has changed in the store.
  bool awaits_key() const { return !unverified_.empty(); }
  // Whether roots() are others than at the last call.
  bool take_change() { return std::exchange(has_changed_, false); }

  // Ends the wait for this hand-over and all earlier ones. The retirements that it brought, and
  // whatever `writes` does, are part of the same transaction.
  Status finish_handover(const store::HandOverRow& row, const std::set<Bytes>& retirements,
                         const std::function<Status()>& writes);

  // Its state's name; of one that is confirmed and leads nowhere `spoiled` or `superseded`.
  Result<std::string> state_of(const store::CeremonyRow& row);
  // Of ended epochs and ceremonies, in a token that did not destroy them.
  bool are_keys_left() const { return keys_.are_keys_left(); }
  // What an operator should hear of, since the last call.
  std::vector<std::string> take_alarms() { return std::exchange(alarms_, {}); }

 private:
  using Row = store::CeremonyRow;
  using Proposal = ceremony::Proposal;
  using Record = ceremony::EpochRecord;
  using Reply = Answered<CeremonyAnswer>;
  using Consents = std::vector<store::Consent>;

  // ceremonies.cpp
  Reply on(const ceremony::ask::Fetch& ask);
  Answered<Row> find(const ceremony::Id& id);
  const HeldRoot* held(const std::string& root) const;
  Status read_roots();
  void look_for_share_key(HeldRoot& root);
  Result<std::uint64_t> judging_time_s() const;
  Status check_window(const Proposal& proposal) const;
  Signed sign(std::string_view label, Bytes body) const;
  // One transaction; after it the keys that it has marked are destroyed. Whatever is called write_…
  // below belongs into one.
  Status durably(const std::function<Status()>& writes);
  // The record holds the SHA-256 of `body`.
  Status write_event(const ceremony::Id& id, record::CeremonyEvent event, std::uint64_t epoch,
                     ByteView body);

  // ceremonies.cpp
  bool is_replica() const { return store_.database().server() != nullptr; }
  // `next` is what the store now holds in the place of the root of that name; null: nothing.
  void follow_root(const std::string& root, HeldRoot* next);
  void note_key_at_replica(HeldRoot& root, bool is_there);
  void catch_up_with_token();

  // opening.cpp
  Reply on(const ceremony::ask::Open& ask);
  Status check_fits(const Proposal& proposal);
  Result<store::Ceremonies::Open> count_open(const std::string& root, const ceremony::Id& but);
  Status check_capacity(const std::string& root, const ceremony::Id& id);
  Status check_timed(const Proposal& proposal);
  // Adds the operator's to the administrators'; without it the body is kept for him.
  Status add_operator(const store::WaitingRow& waiting, ByteView word, Consents& consents);
  Status write_consents(const ceremony::Id& id, std::uint64_t epoch, const Consents& consents);
  Status write_end_of_timed(const std::string& root);
  Reply begin(const Proposal& proposal, const Consents& consents);

  // dealing.cpp
  Reply on(const ceremony::ask::Hellos& ask);
  Reply on(const ceremony::ask::Check& ask);
  Reply on(const ceremony::ask::Deals& ask);
  Answered<ceremony::Hellos> hear(const Row& row, const Proposal& proposal,
                                  const std::vector<Signed>& hellos);
  Answered<Received> receive(const Row& row, const std::vector<Signed>& messages);
  // `message`: its deal, or its opening.
  Reply answer_hellos(Row row, std::uint64_t epoch, const std::vector<Signed>& hellos,
                      Signed message);
  // The row holds hellos and deals.
  Reply confirm(Row row, const Record& record, store::SealedShare share);
  Reply complain(Row row, const Received& received, const custody::Accusation& accusation);

  // dealing.cpp
  Reply open_random(Row row, const Proposal& proposal, const std::vector<Signed>& hellos);
  Reply receive_rsa(Row row, const Proposal& proposal, const std::vector<Signed>& deals);
  Reply refuse_deal(Row row, const Error& why);

  // activation.cpp
  struct Certified;
  Reply on(const ceremony::ask::Activate& ask);
  Reply supersede(const Certified& certified);
  Status check_is_for_own_root(const Certified& certified);
  Result<std::vector<ceremony::Side>> who_may_evict(const Certified& certified);
  Reply activate_member(const Certified& certified, Row row);
  Reply give_share_up(const Certified& certified, Row row);
  Status write_epoch(const Certified& certified, const Record& record, Row row);
  // Gives up all shares of the root that are not newer than `kept`, and ends the ceremonies that do
  // not begin from it. Null: nothing is kept.
  Status write_end_of_older(const std::string& root, const Record* kept);
  Status write_end_of_forgotten(const std::string& root, const Record* kept);
  Status write_share_given_up(Row& row);

  // handovers.cpp
  // With each new epoch, while roots() still has the one before.
  Status write_handover(const Proposal& proposal, const Record& record);
  // Whether the node went past this reshare without its certificate, and could give a note for it.
  Result<bool> has_skipped_handover(const Proposal& proposal, const Record& claimed);
  Status write_skipped_handover(const Proposal& proposal, const Record& record);

  // ceremonies.cpp
  Reply on(const ceremony::ask::Reject& ask);
  Reply on(const ceremony::ask::Evidence& ask);
  Unexpected<Refusal> ended(const Row& row) const;
  Reply abort(Row row, ceremony::AbortReason reason);
  Status write_abort(Row& row, ceremony::AbortReason reason);
  Status write_ended(Row& row, const Proposal& proposal);
  Status expire();

  // retiring.cpp
  Reply on(const ceremony::ask::Retire& ask);
  Status retire(const HeldRoot& root, const ceremony::TakenRetirement& taken);

  const config::NodeConfig& config_;
  const ed25519::SigningKey& identity_;
  store::Store& store_;
  custody::Custody& custody_;
  Journal& journal_;
  ConsentCheck consent_;
  TokenKeys keys_;
  Arithmetic arithmetic_;

  std::uint64_t started_s_ = 0;
  std::optional<std::int64_t> clock_offset_ms_;  // wall less monotonic, at the last reading
  std::int64_t clock_set_at_ms_ = 0;             // monotonic
  bool is_clock_steady_ = false;
  std::uint64_t watched_ms_ = 0;  // the wall clock, at the last reading
  std::uint64_t now_ms_ = 0;      // the clock's, of the call under way
  std::map<std::string, HeldRoot> roots_;
  std::set<std::string> stale_;       // roots that the store may hold otherwise
  std::set<std::string> unverified_;  // roots whose share key the token has not shown yet
  std::uint64_t keys_sought_ms_ = 0;  // when a replica last asked the token for those
  bool is_destroying_due_ = false;    // another replica may have left marked keys
  bool has_changed_ = false;
  std::vector<std::string> alarms_;
  std::map<ceremony::Id, store::SealedShare> unwritten_;  // planted: unstored_share
};

}  // namespace quorate::node
