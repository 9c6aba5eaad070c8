#include "proto/ledger/receipt.h"

#include <map>

#include "crypto/base/invariant.h"
#include "proto/encoding/layout.h"

namespace quorate::ledger {
namespace {

// All receipts of a batch have the same note: a node's last few are not verified again. A few,
// since the answers on several connections overtake each other.
Result<Checkpoint> open_note_once(const std::string& note, std::string_view origin,
                                  const ed25519::Point& identity) {
  constexpr std::size_t max_nodes = 256;
  constexpr std::size_t max_cached_notes = 4;
  using Opened = std::vector<std::pair<std::string, Checkpoint>>;  // the newest first
  thread_local std::map<ed25519::Point, Opened> last;
  if (const auto found = last.find(identity); found != last.end()) {
    for (const auto& [its_note, checkpoint] : found->second) {
      if (its_note == note && checkpoint.origin == origin) return checkpoint;
    }
  }
  QUORATE_TRY(Checkpoint checkpoint, open_note(note, origin, identity));
  if (last.size() == max_nodes) last.clear();
  Opened& opened = last[identity];
  if (opened.size() == max_cached_notes) opened.pop_back();
  opened.emplace(opened.begin(), note, checkpoint);
  return checkpoint;
}

constexpr std::size_t receipt_size(std::size_t hashes, std::size_t note_size) {
  return 16 + 8 + 8 + 2 + hashes * 32 + 4 + note_size;
}
constexpr std::size_t receipt_limit = receipt_size(path_limit, note_limit);

Result<Record> decode_verdict(ByteView bytes) {
  QUORATE_TRY(Record record, decode_record(bytes));
  if (!std::holds_alternative<Verdict>(record.body))
    return fail(Code::malformed, "the record is not a verdict");
  return record;
}

Result<std::optional<Receipt>> decode_any_receipt(ByteView bytes) {
  if (bytes.empty()) return std::optional<Receipt>();
  QUORATE_TRY(Receipt receipt, decode_receipt(bytes));
  return std::optional(std::move(receipt));
}

Result<OpenedVerdict> take_apart(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(const ByteView record_bytes, in.blob(record_limit, "the record"));
  QUORATE_TRY(const ed25519::Signature signature, in.array<64>("the signature"));
  QUORATE_TRY(const ByteView receipt_bytes, in.blob(receipt_limit, "the receipt"));
  QUORATE_CHECK(in.finish("the signed verdict"));
  QUORATE_TRY(Record record, decode_verdict(record_bytes));
  QUORATE_TRY(std::optional<Receipt> receipt, decode_any_receipt(receipt_bytes));
  return OpenedVerdict{{Bytes(record_bytes.begin(), record_bytes.end()), signature,
                        Bytes(receipt_bytes.begin(), receipt_bytes.end())},
                       std::move(record),
                       std::move(receipt)};
}

Status check_record(const SignedVerdict& verdict, const Record& record,
                    const ReceiptContext& expected, Use use) {
  const auto& decided = std::get<Verdict>(record.body);
  const bool receipt_will_do =
      use == Use::kept && decided.decision == Decision::approve && !verdict.receipt.empty();
  if (!receipt_will_do &&
      !encoding::verifies(expected.node, verdict_label, verdict.record, verdict.signature)) {
    return fail(Code::signature_invalid, "the verdict is not signed by the node's key");
  }
  if (record.node != expected.node.bytes() || decided.request_id != expected.request_id ||
      decided.root_id != expected.root_id) {
    return fail(Code::message_differs, "the verdict is about another node, request or root");
  }
  return Done{};
}

Status check_receipt(const SignedVerdict& verdict, const Record& record,
                     const std::optional<Receipt>& receipt, const ReceiptContext& expected,
                     Receipts receipts) {
  if (receipt) {
    QUORATE_CHECK(check(*receipt, verdict.record, expected.origin, expected.node));
  } else if (receipts == Receipts::required &&
             std::get<Verdict>(record.body).decision == Decision::approve) {
    return fail(Code::receipt_invalid, "the node approved without a receipt of its ledger");
  }
  return Done{};
}

}  // namespace

Bytes encode(const Receipt& receipt) {
  QUORATE_INVARIANT(receipt.index < receipt.size && receipt.path.size() <= path_limit &&
                    receipt.note.size() <= note_limit);
  encoding::Writer out(receipt_size(receipt.path.size(), receipt.note.size()));
  out.raw(receipt.salt).u64(receipt.index).u64(receipt.size).count(receipt.path.size());
  for (const Hash& hash : receipt.path) out.raw(hash);
  out.blob(bytes_of(receipt.note));
  return std::move(out).bytes();
}

Result<Receipt> decode_receipt(ByteView receipt) {
  encoding::Reader in(receipt);
  Receipt out;
  QUORATE_TRY(out.salt, in.array<16>("the receipt's salt"));
  QUORATE_TRY(out.index, in.u64("the receipt's index"));
  QUORATE_TRY(out.size, in.u64("the receipt's size"));
  QUORATE_TRY(const std::uint16_t hashes, in.count(path_limit, "the inclusion path"));
  out.path.reserve(hashes);
  for (std::uint16_t i = 0; i < hashes; ++i) {
    QUORATE_TRY(const Hash hash, in.array<32>("the inclusion path"));
    out.path.push_back(hash);
  }
  QUORATE_TRY(const ByteView note, in.blob(note_limit, "the checkpoint note"));
  out.note = text_of(note);
  QUORATE_CHECK(in.finish("the receipt"));
  if (out.index >= out.size) {
    return fail(Code::malformed, "the receipt's index is beyond its tree");
  }
  return out;
}

Result<Checkpoint> check(const Receipt& receipt, ByteView record, std::string_view origin,
                         const ed25519::Point& identity) {
  QUORATE_TRY(Checkpoint checkpoint, open_note_once(receipt.note, origin, identity));
  if (checkpoint.tree.size != receipt.size) {
    return fail(Code::receipt_invalid, "the receipt and its checkpoint differ in size");
  }
  const Hash hash = leaf_hash(leaf(receipt.salt, record));
  if (!includes(checkpoint.tree, receipt.index, hash, receipt.path)) {
    return fail(Code::receipt_invalid,
                "the receipt does not lead from the record to the root of " + checkpoint.origin);
  }
  return checkpoint;
}

SignedVerdict sign_verdict(const Record& record, const ed25519::SigningKey& identity) {
  QUORATE_INVARIANT(std::holds_alternative<Verdict>(record.body));
  QUORATE_INVARIANT(record.node == identity.public_key().bytes());
  Bytes bytes = encode(record);
  const ed25519::Signature signature = encoding::sign(identity, verdict_label, bytes);
  return SignedVerdict{std::move(bytes), signature, {}};
}

Bytes encode(const SignedVerdict& verdict) {
  encoding::Writer out(4 + verdict.record.size() + 64 + 4 + verdict.receipt.size());
  out.blob(verdict.record).raw(verdict.signature).blob(verdict.receipt);
  return std::move(out).bytes();
}

Result<SignedVerdict> decode_signed_verdict(ByteView bytes) {
  QUORATE_TRY(OpenedVerdict opened, take_apart(bytes));
  return std::move(opened.as_sent);
}

Result<Verdict> peek_verdict(ByteView bytes) {
  QUORATE_TRY(const ByteView record_bytes,
              encoding::Reader(bytes).blob(record_limit, "the record"));
  QUORATE_TRY(Record record, decode_verdict(record_bytes));
  return std::get<Verdict>(std::move(record.body));
}

Result<Verdict> check(const SignedVerdict& verdict, const ReceiptContext& expected,
                      Receipts receipts) {
  QUORATE_TRY(Record record, decode_verdict(verdict.record));
  QUORATE_CHECK(check_record(verdict, record, expected, Use::handed_on));
  QUORATE_TRY(const std::optional<Receipt> receipt, decode_any_receipt(verdict.receipt));
  QUORATE_CHECK(check_receipt(verdict, record, receipt, expected, receipts));
  return std::get<Verdict>(std::move(record.body));
}

Result<OpenedVerdict> open_verdict(ByteView bytes, const ReceiptContext& expected,
                                   Receipts receipts, Use use) {
  QUORATE_TRY(OpenedVerdict opened, take_apart(bytes));
  QUORATE_CHECK(check_record(opened.as_sent, opened.record, expected, use));
  QUORATE_CHECK(check_receipt(opened.as_sent, opened.record, opened.receipt, expected, receipts));
  return opened;
}

}  // namespace quorate::ledger
