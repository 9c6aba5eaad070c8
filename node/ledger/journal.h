// Writes records into the ledger, and keeps the node's idea of time: what the clock says goes into
// records, even when it goes back; but a clock set back would bring expired approvals to life, so
// the node judges by the later of its clock and the latest time it recorded.
//
//   QUORATE_TRY(store::Transaction transaction, store.begin());
//   QUORATE_TRY(const Journal::Written written, journal.verdict(verdict, now));   // n times
//   QUORATE_CHECK(journal.seal());                                                 // once
//   QUORATE_CHECK(transaction.commit());
//   QUORATE_TRY(signed_verdict.receipt, journal.receipt(written.leaf));            // n times
//   journal.sign(signed_verdict);                                                  // n times

#pragma once

#include <algorithm>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/signing_key.h"
#include "node/ledger/ledger.h"
#include "node/store/erasable_texts.h"
#include "proto/ledger/receipt.h"
#include "proto/ledger/record.h"
#include "proto/ledger/salted_hash.h"
#include "proto/statement/statement.h"

namespace quorate::ledger {

// The salts of one transaction's leaves and salted hashes, drawn with one call of the operating
// system's instead of three for each verdict. Never for keys or nonces: what is drawn waits in
// plain memory.

class Salts final : public Entropy {
 public:
  // `source` outlives the salts.
  explicit Salts(Entropy& source) : source_(source) {}

  void fill(std::span<std::uint8_t> out) override {
    if (drawn_.size() < out.size()) {
      // Batches that follow each other are alike, and one that is larger doubles its draws.
      drawn_.resize(std::max(out.size(), std::clamp(2 * std::max(used_, used_before_),
                                                    min_reserved_bytes, max_reserved_bytes)));
      source_.fill(drawn_);
    }
    const std::size_t left = drawn_.size() - out.size();
    std::ranges::copy(ByteView(drawn_).subspan(left), out.begin());
    drawn_.resize(left);
    used_ += out.size();
  }

  // At the end of a transaction, so that two runs from one image of memory share no salts.
  void forget() {
    drawn_.clear();
    if (used_ > 0) used_before_ = used_;
    used_ = 0;
  }

 private:
  static constexpr std::size_t min_reserved_bytes = 128;
  static constexpr std::size_t max_reserved_bytes = 4096;

  Entropy& source_;
  Bytes drawn_;
  std::size_t used_ = 0;
  std::size_t used_before_ = 0;
};

}  // namespace quorate::ledger

namespace quorate::node {

// Draws the salts of the salted hashes in one record, and remembers what each covers.
class TextSalter {
 public:
  explicit TextSalter(Entropy& entropy) : entropy_(entropy) {}

  ledger::Hash salted_hash(ByteView text) {
    ledger::Salt salt;
    entropy_.fill(salt);
    const ledger::Hash hash = ledger::salted_hash(salt, text);
    texts_.push_back({hash, salt, Bytes(text.begin(), text.end())});
    return hash;
  }
  const std::vector<store::ErasableText>& texts() const { return texts_; }
  std::vector<store::ErasableText> take() && { return std::move(texts_); }

 private:
  Entropy& entropy_;
  std::vector<store::ErasableText> texts_;
};

class Journal {
 public:
  // How far the clock may lag behind the latest record before the node refuses to judge.
  static constexpr std::uint64_t max_lag_ms = statement::clock_skew_s * 1000;

  // All three outlive the journal. `latest_ms` is the ledger's last_record_ms(), or 0 where the
  // operator vouched for an earlier clock.
  Journal(ledger::Ledger& ledger, const ed25519::SigningKey& identity, Entropy& entropy,
          std::uint64_t latest_ms)
      : ledger_(ledger), identity_(identity), salts_(entropy), latest_ms_(latest_ms) {}

  // Requests that had ended a day before this time may be forgotten (node/ledger/maintenance.h). A
  // clock that is further behind would bring them to life.
  void set_horizon_ms(std::uint64_t horizon_ms) { horizon_ms_ = horizon_ms; }

  // For a record that another process of this node wrote.
  void note_record_of(std::uint64_t time_ms) { latest_ms_ = std::max(latest_ms_, time_ms); }

  // The time to judge by. Fails with `clock_behind`.
  Result<std::uint64_t> validation_time_ms(std::uint64_t clock_ms) const;

  // All of these inside a transaction of the caller's; they count when it commits.
  Status ceremony(const ledger::Ceremony& event, std::uint64_t clock_ms);
  Status policy_change(const ledger::PolicyChange& change, std::uint64_t clock_ms);
  Status start(const ledger::Start& start, std::uint64_t clock_ms);
  Status stop(std::uint64_t clock_ms);
  Status refusals(const ledger::Refusals& refusals, std::uint64_t clock_ms);
  Status people(const ledger::People& people, std::uint64_t clock_ms);

  // What is logged is what is signed later.
  struct Written {
    Bytes record;
    std::uint64_t leaf;  // its index, for receipt(); a verdict found again has it in its row
  };
  Result<Written> verdict(const ledger::Verdict& verdict, std::uint64_t clock_ms);

  // Once before each commit of a transaction that any of these wrote into: one signature over all
  // of them. Nothing where nothing was written.
  Status seal() {
    salts_.forget();
    return ledger_.seal(identity_);
  }
  // For the salted hashes of a record that is about to be written.
  Entropy& salts() { return salts_; }

  // An encoded ledger::Receipt. After the commit only: what is not durable does not leave.
  Result<Bytes> receipt(std::uint64_t leaf, ledger::Ledger::RangeRoots* read = nullptr);
  // Signs a verdict that is about to be answered. It has its receipt: the node signs only what it
  // found to lead to its checkpoint. May run on any thread.
  void sign(ledger::SignedVerdict& verdict) const;

 private:
  Result<std::uint64_t> append(ByteView record, std::uint64_t clock_ms);
  Status write(ledger::Body body, std::uint64_t clock_ms);

  ledger::Ledger& ledger_;
  const ed25519::SigningKey& identity_;
  ledger::Salts salts_;
  std::uint64_t latest_ms_;
  std::uint64_t horizon_ms_ = 0;
};

}  // namespace quorate::node
