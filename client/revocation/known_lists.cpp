#include "client/revocation/known_lists.h"

#include <algorithm>

#include "crypto/base/hex.h"

namespace quorate::revocation {

Result<SignedList> KnownLists::verify(const attestation::Envelope& envelope) const {
  std::vector<Bytes> signatures;
  signatures.reserve(envelope.signatures.size());
  for (const attestation::EnvelopeSignature& one : envelope.signatures)
    signatures.push_back(one.sig);
  std::optional<Author> author = find_author(roots_, envelope.payload, signatures);
  if (!author || envelope.payload_type != statement::revocation_type)
    return fail(Code::signature_invalid,
                "it is not signed by a revocation root that is known here");
  QUORATE_TRY(statement::RevocationContents contents,
              statement::parse_revocation(envelope.payload));
  QUORATE_CHECK(statement::check_times(contents));
  return SignedList{author->root_id,
                    statement::list_document(envelope.payload),
                    {envelope.payload_type,
                     envelope.payload,
                     {{to_hex(author->root_id), std::move(author->signature)}}},
                    std::move(contents)};
}

bool KnownLists::has(const RootId& root_id, const Hash& document) const {
  return std::ranges::any_of(lists_, [&](const SignedList& list) {
    return list.root_id == root_id && list.document == document;
  });
}

void KnownLists::add(SignedList list) {
  if (has(list.root_id, list.document)) return;
  sums_.erase(list.root_id);
  lists_.push_back(std::move(list));
}

Result<Hash> KnownLists::add_batch(ByteView bytes) {
  QUORATE_TRY(statement::Batch batch, statement::decode_batch(bytes));
  const Hash hash = statement::batch_hash(bytes);
  batches_.emplace(hash, std::make_shared<const statement::Batch>(std::move(batch)));
  return hash;
}

std::vector<const SignedList*> KnownLists::newest(const RootId& root_id) const {
  std::vector<const SignedList*> out;
  for (const SignedList& list : lists_) {
    if (list.root_id != root_id) continue;
    if (!out.empty() && list.contents.number > out.front()->contents.number) out.clear();
    if (out.empty() || list.contents.number == out.front()->contents.number) out.push_back(&list);
  }
  return out;
}

const KnownLists::Sum& KnownLists::sum(const RootId& root_id) const {
  const auto [found, is_new] = sums_.try_emplace(root_id);
  Sum& sum = found->second;
  if (!is_new) return sum;
  std::vector<const SignedList*> all;
  for (const SignedList& list : lists_) {
    if (list.root_id == root_id) all.push_back(&list);
  }
  // In the order of the nodes, so that both keep the same of two lists with the same lost entries.
  std::ranges::sort(all, [](const SignedList* a, const SignedList* b) {
    return std::tie(b->contents.number, a->document) < std::tie(a->contents.number, b->document);
  });
  for (const SignedList* list : all) {
    const bool is_newest = list->contents.number == all.front()->contents.number;
    const std::uint64_t lost_until = sum.entries.add(
        list->contents.entries, batches_, is_newest ? Entries::Age::newest : Entries::Age::older);
    if (!is_newest) sum.older.emplace_back(list, lost_until);
  }
  return sum;
}

std::vector<const SignedList*> KnownLists::binding_older(const RootId& root_id,
                                                         std::uint64_t now_s) const {
  std::vector<const SignedList*> out;
  for (const auto& [list, lost_until] : sum(root_id).older) {
    if (lost_until > now_s) out.push_back(list);
  }
  return out;
}

const Entries& KnownLists::entries(const RootId& root_id) const { return sum(root_id).entries; }

std::uint64_t KnownLists::last_issued() const {
  std::uint64_t last = 0;
  for (const SignedList& list : lists_) last = std::max(last, list.contents.issued);
  return last;
}

}  // namespace quorate::revocation
