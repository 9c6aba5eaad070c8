#include "client/signing/commitment_cache.h"

#include <algorithm>

#include "crypto/base/probe.h"
#include "proto/ceremony/signing_session.h"

namespace quorate::signing {

void CommitmentCache::put(std::uint64_t now_ms, const RootId& root, std::uint64_t epoch,
                          const ed25519::Point& node, const Fresh& fresh) {
  NodeCommitments* cached = shelf({root, node}, epoch, fresh.boot, now_ms);
  if (cached == nullptr) return;
  drop_old(now_ms, *cached);
  for (const frost::EncodedCommitment& commitment : fresh.pairs) {
    if (!cached->remember(commitment, now_ms)) continue;
    // A node evicts a client's oldest nonce pairs when it runs out of capacity. Evict in the same
    // order, or the cache would soon hold only commitments that the node has forgotten.
    if (cached->pairs.size() == ceremony::max_pairs) cached->pairs.pop_front();
    cached->pairs.push_back({commitment, fresh.boot, now_ms});
  }
}

std::map<frost::Identifier, CachedCommitment> CommitmentCache::take(
    std::uint64_t now_ms, const ceremony::EpochRecord& record) {
  std::map<frost::Identifier, CachedCommitment> commitments;
  for (const ceremony::Member& member : record.members.members) {
    const auto found = shelves_.find({record.root_id(), member.identity});
    if (found == shelves_.end() || found->second.epoch != record.members.epoch) continue;
    drop_old(now_ms, found->second);
    std::deque<CachedCommitment>& pairs = found->second.pairs;
    if (QUORATE_SOMETIMES("cache: dropped")) pairs.clear();
    // Discard commitments that name a signer other than the node that sent them.
    while (!pairs.empty() && !commitments.contains(member.index)) {
      if (pairs.front().commitment.signer == member.index) {
        commitments.emplace(member.index, pairs.front());
      }
      pairs.pop_front();
    }
  }
  return commitments;
}

void CommitmentCache::give_back(const ceremony::EpochRecord& record,
                                const std::vector<UnusedCommitment>& leftovers) {
  for (const UnusedCommitment& leftover : leftovers) {
    const ceremony::Member* member = record.members.find(leftover.node);
    if (member == nullptr) continue;
    NodeCommitments* cached = shelf({record.root_id(), member->identity}, record.members.epoch,
                                    leftover.pair.boot, leftover.pair.received_ms);
    if (cached == nullptr) continue;
    cached->remember(leftover.pair.commitment, leftover.pair.received_ms);
    const auto position =
        std::lower_bound(cached->pairs.begin(), cached->pairs.end(), leftover.pair,
                         [](const CachedCommitment& left, const CachedCommitment& right) {
                           return left.received_ms < right.received_ms;
                         });
    cached->pairs.insert(position, leftover.pair);
    if (cached->pairs.size() > ceremony::max_pairs) cached->pairs.pop_front();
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
  NodeCommitments& cached = shelves_[key];
  if (epoch < cached.epoch) return nullptr;
  if (epoch > cached.epoch || boot != cached.boot) {
    // Boot ids have no order, so the time of receipt decides. Leftovers of a request that was in
    // flight while the node restarted must not bring the old boot back.
    if (epoch == cached.epoch && received_ms < cached.newest_ms) return nullptr;
    cached = NodeCommitments{epoch, boot, received_ms, {}, {}};
  }
  cached.newest_ms = std::max(cached.newest_ms, received_ms);
  return &cached;
}

void CommitmentCache::drop_old(std::uint64_t now_ms, NodeCommitments& cached) {
  while (!cached.pairs.empty() &&
         now_ms - cached.pairs.front().received_ms > ceremony::commitment_lifetime_ms) {
    cached.pairs.pop_front();
  }
  // Bound the duplicate filter by age and size. The node has dropped such old nonce pairs itself,
  // so it would refuse a repeated commitment anyway.
  constexpr std::size_t max_seen = 4096;  // four times a node's maximum for one client
  for (auto& order = cached.seen_at; !order.empty(); order.pop_front()) {
    if (order.size() <= max_seen &&
        now_ms - order.front().first <= 2 * ceremony::commitment_lifetime_ms)
      break;
    cached.seen.erase(order.front().second);
  }
}

bool CommitmentCache::NodeCommitments::remember(const frost::EncodedCommitment& commitment,
                                                std::uint64_t now_ms) {
  if (!seen.insert(commitment.hiding).second) return false;
  seen_at.emplace_back(now_ms, commitment.hiding);
  return true;
}

// The cache is keyed by transcript hash, because two records of a root can have the same epoch
// number. A forged record can claim any transcript, so a hit also requires the whole record to
// match.
Result<std::shared_ptr<const KnownEpoch>> known_epoch(const ceremony::EpochRecord& record) {
  constexpr std::size_t max_epochs = 64;
  thread_local std::map<encoding::Hash, std::shared_ptr<const KnownEpoch>> known;
  const auto found = known.find(record.transcript);
  if (found != known.end() && found->second->record == record) return found->second;
  QUORATE_TRY(frost::VerificationShares shares, record.verification_shares());
  auto epoch =
      std::make_shared<const KnownEpoch>(KnownEpoch{record, record.quorum(), std::move(shares)});
  if (known.size() == max_epochs) known.clear();
  known.insert_or_assign(record.transcript, epoch);
  return epoch;
}

}  // namespace quorate::signing
