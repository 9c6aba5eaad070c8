// The state and helpers that all ceremony steps share: the current time, the checks that precede
// each message, the transaction wrapper, and the writes that end ceremonies and epochs. This header
// is internal to node/ceremony.

#pragma once

#include <functional>
#include <variant>

#include "node/ceremony/admission.h"
#include "node/ceremony/shares.h"
#include "node/ledger/journal.h"
#include "proto/ceremony/transcript.h"
#include "proto/wire/refusal.h"

namespace quorate::node {

using encoding::Signed;
using store::CeremonyRow;
using Consents = std::vector<store::Consent>;

// A step returns a message signed by this node, the stored messages of a ceremony, or a state name.
using CeremonyAnswer = std::variant<Signed, ceremony::SignedTranscript, std::string>;
using CeremonyReply = Answered<CeremonyAnswer>;

class CeremonyContext {
 public:
  CeremonyContext(const ed25519::SigningKey& identity, store::Store& store,
                  custody::Custody& custody, Journal& journal, TokenKeys& keys, StoredRoots& roots)
      : identity_(identity),
        store_(store),
        custody_(custody),
        journal_(journal),
        keys_(keys),
        roots_(roots) {}

  // Sets the wall clock time of the call that is being processed.
  void set_time(std::uint64_t now_ms) { now_ms_ = now_ms; }
  std::uint64_t now_ms() const { return now_ms_; }
  // Returns the time against which deadlines are checked. Fails with `clock_behind`.
  Result<std::uint64_t> validation_time_s() const;

  Answered<CeremonyRow> find(const ceremony::Id& id);
  // Fails with `outside_window` unless the proposal is valid at the current time.
  Status check_window(const ceremony::Proposal& proposal) const;
  // Checks that this node takes part in the proposal, and that the proposal is consistent with the
  // node's current state of the root (admission.h).
  Status check_fits(const ceremony::Proposal& proposal);
  Signed sign(std::string_view label, Bytes body) const;

  // Builds the `ceremony_ended` refusal, with this node's signed abort as evidence if there is one.
  Unexpected<Refusal> ended(const CeremonyRow& row) const;
  // Durably aborts the ceremony, and returns the signed message that ended it. Refuses if this node
  // has confirmed, since signing both a confirm and an abort would prove it faulty.
  CeremonyReply abort(CeremonyRow row, ceremony::AbortReason reason);

  // Runs `writes` in one transaction, signs the ledger's checkpoint, and commits. Only then does it
  // destroy the token keys that are marked for destruction. Every `write_*` function in this module
  // must run inside `durably()`.
  Status durably(const std::function<Status()>& writes);
  // Appends a ceremony event to the ledger. The record contains only the SHA-256 of `body`.
  Status write_event(const ceremony::Id& id, ledger::CeremonyEvent event, std::uint64_t epoch,
                     ByteView body);
  Status write_consents(const ceremony::Id& id, std::uint64_t epoch, const Consents& consents);
  Status write_abort(CeremonyRow& row, ceremony::AbortReason reason);
  // Stores the ceremony as aborted. `row.answer` must already hold the abort or complaint.
  Status write_ended(CeremonyRow& row, const ceremony::Proposal& proposal);
  Status write_end_of_timed(const std::string& root);
  Status write_share_given_up(CeremonyRow& row);
  // Cleans up after `current` has become the root's epoch. Gives up all older shares, and ends the
  // unconfirmed ceremonies whose base is neither `current` nor a newer epoch. For a retirement,
  // `current` is null, and nothing is kept.
  Status write_end_of_older(const std::string& root, const ceremony::EpochRecord* current);

  // This is used only by `unstored_share`, a bug that the simulator plants on purpose.
  std::map<ceremony::Id, store::SealedShare> unwritten;

 private:
  Status write_end_of_forgotten(const std::string& root, const ceremony::EpochRecord* current);

  const ed25519::SigningKey& identity_;
  store::Store& store_;
  custody::Custody& custody_;
  Journal& journal_;
  TokenKeys& keys_;
  StoredRoots& roots_;
  std::uint64_t now_ms_ = 0;
};

}  // namespace quorate::node
