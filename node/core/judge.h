// One request on its way through the judgement of this node. Inside node/core only.

#pragma once

#include <optional>
#include <vector>

#include "node/core/core.h"
#include "proto/ledger/receipt.h"
#include "proto/statement/evidence.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::node {

// A reason is text for a person and stands under a salted hash: printable, and not longer than its
// limit.
std::string as_reason(std::string message);

// `unknown_kind` unless the root's purpose has the statement's kind; `unknown_root` for another name.
Status check_fits_root(const statement::Statement& asked, const ceremony::EpochRecord& root);

struct Core::Judged {
  ByteArray<32> client{};
  bool is_of_guest = false;
  bool is_trial = false;  // `requester` is only assumed, so nothing may follow from it
  policy::Way way = policy::Way::direct;
  request::Request request;
  layout::Hash statement_id{};  // what evidence is bound to
  layout::Hash request_id{};    // of the verdict: the same, but for minisign's second signature
  Bytes first;                  // of that
  std::optional<statement::Statement> statement;
  // What this node has decided before, for whomever, the oldest first: of the request, and where that is
  // minisign's second signature, of the first.
  std::vector<StoredVerdict> earlier;
  std::vector<StoredVerdict> earlier_of_first;
  std::optional<std::uint64_t> serial;          // of SSH certificates
  std::optional<request::Judgement> requester;  // once evidence of type 1, 3 or 5 has held
  policy::Decision decision{};
  bool was_approved = false;  // before, under whatever policy: it was charged then
  // The approval that was written for this request before, and stands.
  std::optional<StoredVerdict> stored_approval{};
  Bytes to_be_signed;  // once nothing but approvals could be missing
  Status status;       // Done: approved

  bool is_pending() const { return !status && status.error().code == Code::approval_missing; }
  // Pending, or refused only because an approval that it has does not count.
  bool lacks_only_approvals() const;
  record::Decision outcome() const {
    if (status) return record::Decision::approve;
    return is_pending() ? record::Decision::pending : record::Decision::refuse;
  }
  std::uint16_t code() const { return status ? std::uint16_t{0} : number(status.error().code); }

  bool waits_for_provider() const {
    return !status && status.error().code == Code::provider_pending;
  }
  std::uint32_t wait_s = 0;  // of `rate_limited` and `busy`

  layout::Hash lists{};  // the revocation lists that it was judged by

  // Once a verdict is written, or was found written. Its signature is zeros until Journal::sign().
  std::optional<record::SignedVerdict> verdict{};
  std::uint64_t leaf = 0;
  ByteArray<16> reason_salt{};
};

// Commitments that fit the root, and hold an unused pair of this node. An RSA root has none.
struct Core::Session {
  std::optional<frost::Package> package{};  // still without its message
  std::uint64_t made_s = 0;
};

// One that has a verdict, on its way to its answer.
struct Core::Entry {
  std::size_t place;  // among the asks
  const ed25519::Point& client;
  const SignAsk& ask;
  const Root& root;
  Judged judged;
  bool spends = false;                      // its commitment, in the verdict's transaction
  std::uint64_t made_s = 0;                 // when the pool made that pair
  std::optional<frost::Package> package{};  // of an Ed25519 root, until its partial is ordered

  const frost::Commitment& own() const;  // check_session() saw that it is there
};

// Requests that are answered together: their verdicts stand in one transaction, one checkpoint and
// one sync make them durable, and only then does any answer leave.
struct Core::Batch {
  std::optional<store::Transaction> transaction;
  std::vector<Entry> entries;
  std::vector<RsaWork>* deferred = nullptr;
  // Of each request for a signature, at its place among the asks.
  std::vector<Result<std::vector<frost::Commitment>>> commitments;

  void end() {
    entries.clear();
    transaction.reset();  // rolls back what was not committed
  }
};

}  // namespace quorate::node
