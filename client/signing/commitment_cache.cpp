#include "client/signing/commitment_cache.h"

#include <algorithm>

#include "crypto/base/probe.h"
#include "proto/ceremony/signing_session.h"

namespace quorate::coordinator {

void CommitmentCache::put(std::uint64_t now_ms, const RootId& root, std::uint64_t epoch,
                          const ed25519::Point& node, const Fresh& fresh) {
  NodeCommitments* found = shelf({root, node}, epoch, fresh.boot, now_ms);
  if (found == nullptr) return;
  drop_old(now_ms, *found);
  for (const frost::EncodedCommitment& commitment : fresh.pairs) {
    if (!found->remember(commitment, now_ms)) continue;
    // A node keeps as many, and makes room by forgetting its oldest: so do we, or before long we
    // hold none but those that it forgot.
    if (found->pairs.size() == signing::most_pairs) found->pairs.pop_front();
    found->pairs.push_back({commitment, fresh.boot, now_ms});
  }
}

std::map<frost::Identifier, Pair> CommitmentCache::take(std::uint64_t now_ms,
                                                        const ceremony::EpochRecord& record) {
  std::map<frost::Identifier, Pair> taken;
  for (const ceremony::Member& member : record.members.members) {
    const auto found = shelves_.find({record.root_id(), member.identity});
    if (found == shelves_.end() || found->second.epoch != record.members.epoch) continue;
    drop_old(now_ms, found->second);
    std::deque<Pair>& pairs = found->second.pairs;
    if (QUORATE_SOMETIMES("cache: dropped")) pairs.clear();
    // A pair that names another member than the node that sent it is of no use to anybody.
    while (!pairs.empty() && !taken.contains(member.index)) {
      if (pairs.front().commitment.signer == member.index) {
        taken.emplace(member.index, pairs.front());
      }
      pairs.pop_front();
    }
  }
  return taken;
}

void CommitmentCache::give_back(const ceremony::EpochRecord& record,
                                const std::vector<Leftover>& leftovers) {
  for (const Leftover& leftover : leftovers) {
    const ceremony::Member* member = record.members.find(leftover.node);
    if (member == nullptr) continue;
    NodeCommitments* found = shelf({record.root_id(), member->identity}, record.members.epoch,
                                   leftover.pair.boot, leftover.pair.received_ms);
    if (found == nullptr) continue;
    found->remember(leftover.pair.commitment, leftover.pair.received_ms);
    const auto place = std::lower_bound(
        found->pairs.begin(), found->pairs.end(), leftover.pair,
        [](const Pair& one, const Pair& other) { return one.received_ms < other.received_ms; });
    found->pairs.insert(place, leftover.pair);
    if (found->pairs.size() > signing::most_pairs) found->pairs.pop_front();
  }
}

std::size_t CommitmentCache::count(std::uint64_t now_ms, const RootId& root,
                                   const ed25519::Point& node) {
  const auto found = shelves_.find({root, node});
  if (found == shelves_.end()) return 0;
  drop_old(now_ms, found->second);
  return found->second.pairs.size();
}

CommitmentCache::NodeCommitments* CommitmentCache::shelf(const Key& key, std::uint64_t epoch,
                                                         const Boot& boot,
                                                         std::uint64_t received_ms) {
  NodeCommitments& found = shelves_[key];
  if (epoch < found.epoch) return nullptr;
  if (epoch > found.epoch || boot != found.boot) {
    // An answer that was under way while the node started anew must not bring the old boot back.
    if (epoch == found.epoch && received_ms < found.newest_ms) return nullptr;
    found = NodeCommitments{epoch, boot, received_ms, {}, {}};
  }
  found.newest_ms = std::max(found.newest_ms, received_ms);
  return &found;
}

void CommitmentCache::drop_old(std::uint64_t now_ms, NodeCommitments& shelf) {
  while (!shelf.pairs.empty() &&
         now_ms - shelf.pairs.front().received_ms > signing::commitment_life_ms) {
    shelf.pairs.pop_front();
  }
  // The node itself has dropped them by then, so a repeat would be refused anyway.
  constexpr std::size_t most_seen = 4096;  // four times what it holds for one client
  for (auto& order = shelf.seen_at; !order.empty(); order.pop_front()) {
    if (order.size() <= most_seen &&
        now_ms - order.front().first <= 2 * signing::commitment_life_ms)
      break;
    shelf.seen.erase(order.front().second);
  }
}

bool CommitmentCache::NodeCommitments::remember(const frost::EncodedCommitment& commitment,
                                                std::uint64_t now_ms) {
  if (!seen.insert(commitment.hiding).second) return false;
  seen_at.emplace_back(now_ms, commitment.hiding);
  return true;
}

// By transcript, since two records of a root may have one epoch number. A record only claims its
// transcript, so the whole of it is compared.
Result<std::shared_ptr<const KnownEpoch>> known_epoch(const ceremony::EpochRecord& record) {
  constexpr std::size_t most_epochs = 64;
  thread_local std::map<layout::Hash, std::shared_ptr<const KnownEpoch>> known;
  const auto found = known.find(record.transcript);
  if (found != known.end() && found->second->record == record) return found->second;
  QUORATE_TRY(frost::VerificationShares shares, record.verification_shares());
  auto made =
      std::make_shared<const KnownEpoch>(KnownEpoch{record, record.quorum(), std::move(shares)});
  if (known.size() == most_epochs) known.clear();
  known.insert_or_assign(record.transcript, made);
  return made;
}

}  // namespace quorate::coordinator
