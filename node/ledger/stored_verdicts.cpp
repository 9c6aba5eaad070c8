#include "node/ledger/stored_verdicts.h"

#include <sodium.h>

#include <algorithm>

#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"
#include "proto/ledger/merkle_tree.h"
#include "proto/ledger/receipt.h"

namespace quorate::node {

Result<std::vector<StoredVerdict>> StoredVerdicts::of_request(std::uint64_t not_after,
                                                              const encoding::Hash& request_id) {
  QUORATE_TRY(const std::vector<std::uint64_t> leaves,
              store_.verdicts().leaves_of(not_after, request_id));
  std::vector<StoredVerdict> found;
  for (const std::uint64_t leaf : leaves) {
    QUORATE_TRY(store::AnswerRow row, store_.verdicts().answer(leaf));
    QUORATE_TRY(ledger::Leaf stored_leaf, ledger_.leaf(leaf));
    QUORATE_TRY(StoredVerdict stored, key_.open(leaf, std::move(stored_leaf), std::move(row)));
    if (stored.verdict.request_id == request_id) found.push_back(std::move(stored));
  }
  return found;
}

Status StoredVerdicts::check_in_ledger(const StoredVerdict& stored) {
  QUORATE_TRY(const ledger::Tree tree, ledger_.tree());
  if (stored.leaf < tree.size) {
    QUORATE_TRY(const auto path, ledger_.inclusion_path(stored.leaf, tree.size));
    const encoding::Hash hash = ledger::leaf_hash(ledger::leaf(stored.salt, stored.record));
    if (ledger::includes(tree, stored.leaf, hash, path)) return Done{};
  }
  return fail(Code::ledger_rewritten, "this node's ledger was rewritten: leaf " +
                                          std::to_string(stored.leaf) +
                                          " does not lead to the last checkpoint");
}

Status StoredVerdicts::write(StoredVerdict& stored, std::span<const store::ErasableText> texts,
                             const std::optional<store::Serials::Certificate>& certificate,
                             std::uint64_t clock_ms) {
  const ledger::Verdict& verdict = stored.verdict;
  QUORATE_TRY(Journal::Written written, journal_.verdict(verdict, clock_ms));
  stored.leaf = written.leaf;
  stored.record = std::move(written.record);
  store::Verdicts& rows = store_.verdicts();
  QUORATE_CHECK(rows.put(verdict.not_after, verdict.request_id, stored.leaf, key_.row_of(stored)));
  if (certificate)
    QUORATE_CHECK(rows.serials().take(*certificate, verdict.request_id, stored.leaf));
  return store_.texts().keep(stored.leaf, texts);
}

Status StoredVerdicts::renew(const StoredVerdict& stored) {
  return store_.verdicts().renew(stored.leaf, key_.row_of(stored));
}

namespace {

// Never leave this machine; docs/protocol/README.md, "One encoding", has the labels that do.
constexpr std::string_view answer_key_label = "quorate/v1/answer-key";
constexpr std::string_view answer_label = "answer";
constexpr std::string_view stored_approval_label = "standing";
constexpr std::string_view listed_label = "listed";

// The columns `listed` and `proof`:
//   with a MAC        (raw32 id ‖ u8 is a token)*    raw32 MAC
//   with signatures   (raw32 id ‖ raw64 vouched)*    raw64 of the verdict ‖ raw64 vouched
constexpr std::size_t listed_size = 33;
constexpr std::size_t signed_listed_size = 96;

template <std::size_t n>
ByteArray<n> array_at(const Bytes& bytes, std::size_t index) {
  ByteArray<n> out{};
  std::copy_n(bytes.data() + index, n, out.begin());
  return out;
}

// What layouts 2 and 3 sign of an approval.
Bytes vouched_body(const StoredVerdict& stored) {
  const ledger::Verdict& verdict = stored.verdict;
  encoding::Writer out;
  out.raw(verdict.request_id).u64(stored.leaf).u8(static_cast<std::uint8_t>(verdict.decision));
  out.u16(verdict.code).raw(verdict.profile).u64(verdict.revocation);
  out.raw(stored.policy_file).raw(stored.lists).u64(stored.valid_until);
  out.blob(bytes_of(stored.person)).blob(stored.record);
  return std::move(out).bytes();
}

}  // namespace

encoding::Hash evidence_id(const encoding::Hash& request_id, ByteView data) {
  return encoding::sha256({request_id, data});
}

void put_signatures(store::AnswerRow& row, const RowSignatures& signatures) {
  row.listed.clear();
  for (const RowSignatures::Listed& entry : signatures.listed) {
    append(row.listed, entry.id);
    append(row.listed, entry.vouched);
  }
  row.proof.assign(signatures.verdict.begin(), signatures.verdict.end());
  append(row.proof, signatures.vouched);
}

std::optional<RowSignatures> signatures_in(const store::AnswerRow& row) {
  if (row.proof.size() != 128 || row.listed.size() % signed_listed_size != 0) return std::nullopt;
  RowSignatures signatures{array_at<64>(row.proof, 0), array_at<64>(row.proof, 64), {}};
  for (std::size_t index = 0; index < row.listed.size(); index += signed_listed_size) {
    signatures.listed.push_back(
        {array_at<32>(row.listed, index), array_at<64>(row.listed, index + 32)});
  }
  return signatures;
}

VerdictKey::VerdictKey(const ed25519::SigningKey& identity) : identity_(identity) {
  const SecretBytes<32> seed = identity.seed();
  const ByteView label = bytes_of(answer_key_label);
  crypto_auth_hmacsha256(key_.writable().data(), label.data(), label.size(), seed.expose().data());
}

// Over a hash of the row, since libsodium's SHA-256 is the slower one.
encoding::Hash VerdictKey::mac_of(const StoredVerdict& stored, ByteView listed) const {
  const std::array<std::uint64_t, 4> numbers = {stored.leaf, stored.valid_until,
                                                stored.person.size(), listed.size()};
  ByteArray<32> head{};
  for (std::size_t i = 0; i < head.size(); ++i)
    head[i] = static_cast<std::uint8_t>(numbers[i / 8] >> (56 - 8 * (i % 8)));
  const encoding::Hash digest =
      encoding::hash(answer_label, {head, stored.policy_file, stored.lists, stored.reason_salt,
                                    bytes_of(stored.person), listed, stored.record});
  encoding::Hash mac;
  crypto_auth_hmacsha256(mac.data(), digest.data(), digest.size(), key_.expose().data());
  return mac;
}

store::AnswerRow VerdictKey::row_of(const StoredVerdict& stored) const {
  store::AnswerRow row{stored.person,
                       stored.policy_file,
                       stored.lists,
                       stored.valid_until,
                       stored.reason_salt,
                       {},
                       {}};
  row.listed.reserve(stored.listed.size() * listed_size);
  for (const ListedEvidence& entry : stored.listed) {
    append(row.listed, entry.id);
    row.listed.push_back(entry.is_token ? 1 : 0);
  }
  const encoding::Hash mac = mac_of(stored, row.listed);
  row.proof.assign(mac.begin(), mac.end());
  return row;
}

// Believes as much as those layouts did: of a refusal only the record, and a token only by its own
// signature.
bool VerdictKey::take_signed(StoredVerdict& stored, const RowSignatures& signatures) const {
  const ed25519::Point& own = identity_.public_key();
  if (!encoding::verifies(own, ledger::verdict_label, stored.record, signatures.verdict))
    return false;
  if (stored.is_approval() &&
      !encoding::verifies(own, stored_approval_label, vouched_body(stored), signatures.vouched)) {
    return false;
  }
  for (const RowSignatures::Listed& entry : signatures.listed) {
    const bool is_token = entry.vouched != ed25519::Signature{} &&
                          encoding::verifies(own, listed_label, entry.id, entry.vouched);
    stored.listed.push_back({entry.id, is_token});
  }
  return true;
}

Result<StoredVerdict> VerdictKey::open(std::uint64_t leaf, ledger::Leaf stored_leaf,
                                       store::AnswerRow row) const {
  const auto forged = [&] {
    return fail(Code::ledger_rewritten,
                "the verdict that this node's database has in leaf " + std::to_string(leaf) +
                    " is not one that the node wrote; nothing is signed for its request");
  };
  auto* verdict = std::get_if<ledger::Verdict>(&stored_leaf.record.body);
  if (verdict == nullptr) return forged();
  const std::optional<RowSignatures> signatures = signatures_in(row);
  StoredVerdict stored{leaf,
                       stored_leaf.salt,
                       std::move(stored_leaf.record_bytes),
                       std::move(*verdict),
                       std::move(row.person),
                       row.policy_file,
                       row.lists,
                       row.valid_until,
                       row.reason_salt,
                       {}};
  if (signatures) {
    if (!take_signed(stored, *signatures)) return forged();
    return stored;
  }
  const encoding::Hash mac = mac_of(stored, row.listed);
  if (row.proof.size() != mac.size() || crypto_verify_32(mac.data(), row.proof.data()) != 0)
    return forged();
  for (std::size_t index = 0; index + listed_size <= row.listed.size(); index += listed_size)
    stored.listed.push_back({array_at<32>(row.listed, index), row.listed[index + 32] != 0});
  return stored;
}

RowSignatures VerdictKey::sign(const StoredVerdict& stored) const {
  RowSignatures signatures;
  signatures.verdict = encoding::sign(identity_, ledger::verdict_label, stored.record);
  if (stored.is_approval())
    signatures.vouched = encoding::sign(identity_, stored_approval_label, vouched_body(stored));
  for (const ListedEvidence& entry : stored.listed) {
    signatures.listed.push_back({entry.id, entry.is_token
                                               ? encoding::sign(identity_, listed_label, entry.id)
                                               : ed25519::Signature{}});
  }
  return signatures;
}

}  // namespace quorate::node
