// Writes all that a verdict leaves in a node's database, and finds it again when its request does
// come again. Needs no Core, so that a benchmark can fill a node.
//
//   QUORATE_TRY(const auto earlier, verdicts.of_request(not_after, request_id));
//   QUORATE_TRY(store::Transaction transaction, store.begin());
//   QUORATE_CHECK(store.verdicts().spend(created_s, hiding)); // of an approval that is signed
//   QUORATE_CHECK(verdicts.write(stored, texts, certificate, clock_ms));
//   QUORATE_CHECK(journal.seal());
//   QUORATE_CHECK(transaction.commit());

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "crypto/base/secret_bytes.h"
#include "crypto/ed25519/signing_key.h"
#include "node/ledger/journal.h"
#include "node/ledger/ledger.h"
#include "node/store/erasable_texts.h"
#include "node/store/store.h"
#include "node/store/verdicts.h"
#include "proto/ledger/record.h"

namespace quorate::node {

// A verdict as the node remembers it, and the node's own word for that. Whoever has the database,
// and not the identity key, can make no approval that is used again, no token that is not judged
// for its time again, and no record that the node would sign.
//
// The word is a MAC over the row of `answer`, the leaf's number and its record. A row that was
// copied from an older layout keeps the signatures that it had there: a MAC would bless a forged
// one.

// A piece of evidence that a pending or approving verdict lists.
struct ListedEvidence {
  encoding::Hash id{};    // evidence_id()
  bool is_token = false;  // which is not judged for its time again

  friend bool operator==(const ListedEvidence&, const ListedEvidence&) = default;
};
encoding::Hash evidence_id(const encoding::Hash& request_id, ByteView data);

struct StoredVerdict {
  std::uint64_t leaf = 0;
  ledger::Salt salt{};  // of the leaf; only where it was read from there
  Bytes record;
  ledger::Verdict verdict{};  // the record's body

  // As in store::AnswerRow.
  std::string person;
  encoding::Hash policy_file{};
  encoding::Hash lists{};
  std::uint64_t valid_until = 0;
  ledger::Salt reason_salt{};
  std::vector<ListedEvidence> listed;

  bool is_approval() const { return verdict.decision == ledger::Decision::approve; }
};

// What layouts 2 and 3 have in the place of the MAC.
struct RowSignatures {
  struct Listed {
    encoding::Hash id{};
    ed25519::Signature vouched{};  // of a token; else zeros
  };
  ed25519::Signature verdict{};
  ed25519::Signature vouched{};  // of an approval; else zeros
  std::vector<Listed> listed;
};
// Into `listed` and `proof`, unchecked; and out of them. None: the row has a MAC, or is damaged.
void put_signatures(store::AnswerRow& row, const RowSignatures& signatures);
std::optional<RowSignatures> signatures_in(const store::AnswerRow& row);

class VerdictKey {
 public:
  // The identity outlives this.
  explicit VerdictKey(const ed25519::SigningKey& identity);

  store::AnswerRow row_of(const StoredVerdict& stored) const;
  // `stored_leaf` is what the ledger has at `leaf`. Fails with `ledger_rewritten` unless this node
  // wrote the row for it.
  Result<StoredVerdict> open(std::uint64_t leaf, ledger::Leaf stored_leaf,
                             store::AnswerRow row) const;
  // For the way back to an older layout, of what open() has returned.
  RowSignatures sign(const StoredVerdict& stored) const;

 private:
  encoding::Hash mac_of(const StoredVerdict& stored, ByteView listed) const;
  bool take_signed(StoredVerdict& stored, const RowSignatures& signatures) const;

  const ed25519::SigningKey& identity_;
  SecretBytes<32> key_;
};

class StoredVerdicts {
 public:
  // All four outlive this.
  StoredVerdicts(store::Store& store, ledger::Ledger& ledger, Journal& journal,
                 const ed25519::SigningKey& identity)
      : store_(store), ledger_(ledger), journal_(journal), key_(identity) {}

  // Of all persons, the oldest first, those of an open transaction among them. One look-up for a
  // new request. Fails with `ledger_rewritten` if one of them is not what this node wrote.
  Result<std::vector<StoredVerdict>> of_request(std::uint64_t not_after,
                                                const encoding::Hash& request_id);
  // Before one of those is given out again: `ledger_rewritten` unless these very bytes lead to the
  // root. A MAC also holds for a row of a transaction that was never committed.
  Status check_in_ledger(const StoredVerdict& stored);

  // Appends `stored.verdict` to the ledger, and fills in `leaf` and `record`. `texts` stand behind
  // its salted hashes; `certificate` is the SSH certificate that it approves.
  Status write(StoredVerdict& stored, std::span<const store::ErasableText> texts,
               const std::optional<store::Serials::Certificate>& certificate,
               std::uint64_t clock_ms);
  // What stands beside the record is as in `stored` now.
  Status renew(const StoredVerdict& stored);

 private:
  store::Store& store_;
  ledger::Ledger& ledger_;
  Journal& journal_;
  VerdictKey key_;
};

}  // namespace quorate::node
