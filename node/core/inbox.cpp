#include "node/core/inbox.h"

#include <algorithm>
#include <map>

#include "node/store/pending_requests.h"

namespace quorate::node {

Status Inbox::load() {
  QUORATE_TRY(const std::vector<Bytes> rows, store::letter_notes(store_.database()));
  letters_.clear();
  for (const Bytes& notes : rows) {
    Result<KeptLetter> letter = decode_notes(notes);
    if (letter && letters_.size() < inbox::most_letters && find(letter->id) == nullptr)
      letters_.push_back(*std::move(letter));
  }
  return Done{};
}

const KeptLetter* Inbox::find(const ByteArray<32>& id) const {
  const auto found = std::ranges::find(letters_, id, &KeptLetter::id);
  return found == letters_.end() ? nullptr : &*found;
}

Result<Bytes> Inbox::request_of(const ByteArray<32>& id) const {
  QUORATE_TRY(std::optional<Bytes> request, store::letter_request(store_.database(), id));
  // A commit that failed may have dropped the row all the same.
  return std::move(request).value_or(Bytes());
}

Result<const KeptLetter*> Inbox::giving_way_to(const std::string& requester,
                                               std::uint64_t now_s) const {
  std::map<std::string, std::size_t> counts;
  for (const KeptLetter& one : letters_) ++counts[one.requester];
  const std::size_t own = counts[requester];
  const bool has_share = own >= most_of_a_requester;
  if (!has_share && letters_.size() < inbox::most_letters) return nullptr;
  for (const KeptLetter& one : letters_) {
    const bool is_over = one.state == inbox::State::signed_ || one.not_after <= now_s;
    if (is_over && (!has_share || one.requester == requester)) return &one;
  }
  // The first of the greatest, which is that requester's oldest.
  const auto most = std::ranges::max_element(
      letters_, {}, [&](const KeptLetter& one) { return counts[one.requester]; });
  if (!has_share && counts[most->requester] > own + 1) return &*most;
  return fail(Code::rate_limited, "this node keeps no more requests of " + requester +
                                      " for approvers: " + std::to_string(own) + " wait already");
}

Status Inbox::put(KeptLetter letter, ByteView request, std::uint64_t now_s) {
  const auto before = std::ranges::find(letters_, letter.id, &KeptLetter::id);
  const KeptLetter* dropped = nullptr;
  if (before == letters_.end()) {
    QUORATE_TRY(dropped, giving_way_to(letter.requester, now_s));
  } else if (*before == letter) {
    QUORATE_TRY(const Bytes kept, request_of(letter.id));
    if (std::ranges::equal(kept, request)) return Done{};
  }
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  store::Database& database = store_.database();
  if (dropped != nullptr) QUORATE_CHECK(store::remove_letter(database, dropped->id));
  QUORATE_CHECK(
      store::put_letter(database, letter.id, letter.not_after, encode_notes(letter), request));
  QUORATE_CHECK(transaction.commit());
  if (before != letters_.end()) {
    *before = std::move(letter);
    return Done{};
  }
  if (dropped != nullptr) letters_.erase(letters_.begin() + (dropped - letters_.data()));
  letters_.push_back(std::move(letter));
  return Done{};
}

Status Inbox::tidy(std::uint64_t now_s) {
  const auto has_expired = [now_s](const KeptLetter& one) { return one.not_after <= now_s; };
  if (std::ranges::none_of(letters_, has_expired)) return Done{};
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(store::remove_expired_letters(store_.database(), now_s));
  QUORATE_CHECK(transaction.commit());
  std::erase_if(letters_, has_expired);
  return Done{};
}

}  // namespace quorate::node
