// What all steps of a ceremony share: the time, the checks before each message, the transaction, and
// the writes by which ceremonies and epochs end. Inside node/ceremony only.

#pragma once

#include <functional>
#include <variant>

#include "node/ceremony/admission.h"
#include "node/ceremony/shares.h"
#include "node/ledger/journal.h"
#include "proto/ceremony/transcript.h"
#include "proto/wire/refusal.h"

namespace quorate::node {

using layout::Signed;
using store::CeremonyRow;
using Consents = std::vector<store::Consent>;

// A message of this node, what it has of a ceremony, or a state.
using CeremonyAnswer = std::variant<Signed, ceremony::Certificate, std::string>;
using CeremonyReply = Answered<CeremonyAnswer>;

class CeremonyContext {
 public:
  CeremonyContext(const ed25519::SigningKey& identity, store::Store& store,
                  custody::Custody& custody, Journal& journal, TokenKeys& keys, HeldRoots& roots)
      : identity_(identity),
        store_(store),
        custody_(custody),
        journal_(journal),
        keys_(keys),
        roots_(roots) {}

  // The clock's, of the call under way.
  void set_time(std::uint64_t now_ms) { now_ms_ = now_ms; }
  std::uint64_t now_ms() const { return now_ms_; }
  Result<std::uint64_t> judging_time_s() const;

  Answered<CeremonyRow> find(const ceremony::Id& id);
  Status check_window(const ceremony::Proposal& proposal) const;
  // Whether the proposal fits what this node has of its root.
  Status check_fits(const ceremony::Proposal& proposal);
  Signed sign(std::string_view label, Bytes body) const;

  // The refusal of any step after the end.
  Unexpected<Refusal> ended(const CeremonyRow& row) const;
  CeremonyReply abort(CeremonyRow row, ceremony::AbortReason reason);

  // One transaction; after it the keys that it has marked are destroyed. Whatever is called write_…
  // in this module belongs into one.
  Status durably(const std::function<Status()>& writes);
  // The record holds the SHA-256 of `body`.
  Status write_event(const ceremony::Id& id, record::CeremonyEvent event, std::uint64_t epoch,
                     ByteView body);
  Status write_consents(const ceremony::Id& id, std::uint64_t epoch, const Consents& consents);
  Status write_abort(CeremonyRow& row, ceremony::AbortReason reason);
  Status write_ended(CeremonyRow& row, const ceremony::Proposal& proposal);
  Status write_end_of_timed(const std::string& root);
  Status write_share_given_up(CeremonyRow& row);
  // Gives up all shares of the root that are not newer than `current`, and ends the ceremonies that do
  // not begin from it. Null: nothing is kept.
  Status write_end_of_older(const std::string& root, const ceremony::EpochRecord* current);

  std::map<ceremony::Id, store::SealedShare> unwritten;  // planted: unstored_share

 private:
  Status write_end_of_forgotten(const std::string& root, const ceremony::EpochRecord* current);

  const ed25519::SigningKey& identity_;
  store::Store& store_;
  custody::Custody& custody_;
  Journal& journal_;
  TokenKeys& keys_;
  HeldRoots& roots_;
  std::uint64_t now_ms_ = 0;
};

}  // namespace quorate::node
