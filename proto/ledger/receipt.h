// The proof that a record stands in a node's ledger, for the client that asked.
//
//   receipt  raw16 salt ‖ u64 index ‖ u64 size ‖ list(raw32) inclusion path ‖ blob checkpoint note

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/ledger/checkpoint.h"
#include "proto/ledger/record.h"
#include "proto/ledger/salted_hash.h"

namespace quorate::ledger {

inline constexpr std::size_t path_limit = 64;

struct Receipt {
  Salt salt;            // of the leaf
  std::uint64_t index;  // below size
  std::uint64_t size;   // of the checkpoint's tree
  std::vector<Hash> path;
  std::string note;

  friend bool operator==(const Receipt&, const Receipt&) = default;
};

// The receipt obeys the limits; otherwise that is our own mistake.
Bytes encode(const Receipt& receipt);

// `malformed`, `too_large`. Looks at the layout only; check() at the rest.
Result<Receipt> decode_receipt(ByteView receipt);

// Whether this record stands in the ledger that the checkpoint vouches for: the note by the node's
// identity key under its origin, its size, and the path from the leaf to its root.
// Fails as open_note() does, and with
//   receipt_invalid   the checkpoint's size is another, or the path does not lead to its root
Result<Checkpoint> check(const Receipt& receipt, ByteView record, std::string_view origin,
                         const ed25519::Point& identity);

// A verdict as it goes to the client: the record's bytes, the node's signature over them, and the
// receipt that shows them in the node's ledger.
//
//   signed verdict  blob record ‖ raw64 signature ‖ blob receipt        sign("verdict", record)
//
// A node that has no ledger yet sends an empty receipt; so does every answer whose refusal was only
// counted. Once ledgers exist a client refuses an empty one on approvals (Receipts::required).

inline constexpr std::string_view verdict_label = "verdict";

struct SignedVerdict {
  Bytes record;
  ed25519::Signature signature;
  Bytes receipt;  // empty, or encode(Receipt)

  friend bool operator==(const SignedVerdict&, const SignedVerdict&) = default;
};

// The record's body is a Verdict. The receipt is added when the ledger has it.
SignedVerdict sign_verdict(const Record& record, const ed25519::SigningKey& identity);

Bytes encode(const SignedVerdict& verdict);

// `malformed`, `too_large`. The record must decode and hold a verdict, the receipt must be empty or
// decode; whether signature and receipt hold, check() says.
Result<SignedVerdict> decode_signed_verdict(ByteView bytes);
// Reads only the record, for a node's statistics of its own answers.
Result<Verdict> peek_verdict(ByteView bytes);

// What the client asked, and of whom.
struct ReceiptContext {
  ed25519::Point node;  // the identity that the channel is pinned to
  std::string origin;   // origin_of(quorum, node name)
  Hash request_id;
  Hash root_id;
};

enum class Receipts { required, optional };

// What the node decided, once everything holds that a client must look at: the signature, that the
// record is this node's and about this request and root, and the receipt, if there is one.
// `required` demands one on approvals.
//   malformed          the record is no verdict
//   message_differs    it is about another request or root, or by another node
//   signature_invalid  the node did not sign it, or not the checkpoint
//   receipt_invalid    the receipt is missing where it is required, or does not hold
Result<Verdict> check(const SignedVerdict& verdict, const ReceiptContext& expected,
                      Receipts receipts);

// A receipt proves all that the signature does. So whoever keeps an approval to itself may skip the
// signature, which a brief answer does not even have. Whoever hands it on may not: others look at
// it.
enum class Use { handed_on, kept };

struct OpenedVerdict {
  SignedVerdict as_sent;
  Record record;  // its body is a Verdict
  std::optional<Receipt> receipt;
};

// decode_signed_verdict() and check() in one, with their errors. With Use::kept the signature of an
// approval that has a receipt is not looked at.
Result<OpenedVerdict> open_verdict(ByteView bytes, const ReceiptContext& expected,
                                   Receipts receipts, Use use);

}  // namespace quorate::ledger
