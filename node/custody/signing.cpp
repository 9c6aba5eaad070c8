// Computes batches of FROST partial signatures, and implements the cache of decrypted shares
// (open_shares.h).

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "crypto/base/secret_bytes.h"
#include "node/custody/custody.h"
#include "node/custody/open_shares.h"

namespace quorate::custody {
namespace {

// Runs the checks that need no secret, so that an invalid order causes no token operation.
Status check_order(Custody& custody, const ShareRef& share, const PartialOrder& order,
                   const Clocks& clocks) {
  // Both keys come from the node's own store, so a client cannot cause a mismatch.
  QUORATE_INVARIANT(order.package.group_key() == share.group_key);
  if (order.package.epoch() != share.epoch)
    return fail(Code::wrong_epoch, "the signing request is for another epoch of this root");
  const frost::Commitment* own = order.package.find(share.holder);
  if (own == nullptr)
    return fail(
        Code::unknown_participant,
        "the signing request does not ask this member to sign; this is a bug, please report it");
  QUORATE_CHECK(custody.check_nonce(share.root, share.epoch, order.peer, *own, clocks));
  return Done{};
}

// Consumes the nonce pair and computes one partial signature. The pair is removed under the lock
// before it is used, so two orders can never sign with the same nonce.
Result<frost::Response> respond(NoncePool& pool, std::mutex& mutex, const frost::Share& share,
                                const NonceOwner& owner, const frost::Package& package,
                                const Clocks& clocks) {
  std::unique_lock lock(mutex);
  // This can fail despite `check_order()`, if another order or thread has taken the pair since.
  QUORATE_TRY(frost::NoncePair pair, pool.take(owner, *package.find(share.holder), clocks));
  lock.unlock();
  QUORATE_TRY(frost::Response response, frost::respond(share, std::move(pair), package));
  if (QUORATE_PLANTED(unchecked_partial) || QUORATE_SOMETIMES("fault: custody computes wrongly")) {
    response.partial.value = response.partial.value + ed25519::Scalar::of(1);
  }
  return response;
}

// Adds one nonce pair for `owner` to the pool and returns its commitment.
Result<frost::Commitment> replenish(NoncePool& pool, std::mutex& mutex, Entropy& entropy,
                                    const frost::Share& share, const NonceOwner& owner,
                                    const Clocks& clocks) {
  std::unique_lock lock(mutex);
  QUORATE_CHECK(pool.available_count(owner, 1, EvictionPolicy::old, clocks));
  lock.unlock();  // Other slices need the pool while this one generates a pair.
  frost::NoncePair pair = frost::NoncePair::generate(share, entropy);
  lock.lock();
  QUORATE_TRY(const auto commitments,
              pool.fill(owner, 1, EvictionPolicy::old, clocks, [&] { return std::move(pair); }));
  return commitments.front();
}

// Returns the number of nonce pairs to generate for each order. A well-stocked peer gets at most a
// replacement for the pair that it has just used.
std::vector<std::size_t> nonce_pairs_to_make(NoncePool& pool, std::mutex& mutex,
                                             const ShareRef& share,
                                             std::span<const PartialOrder> orders,
                                             const Clocks& clocks) {
  std::map<PeerKey, bool> has_plenty;
  std::vector<std::size_t> counts;
  counts.reserve(orders.size());
  const std::lock_guard lock(mutex);
  for (const PartialOrder& order : orders) {
    const auto [known, is_new] = has_plenty.try_emplace(order.peer);
    if (is_new) known->second = pool.has_plenty({share.root, share.epoch, order.peer}, clocks);
    counts.push_back(known->second ? std::min<std::size_t>(order.fresh, 1) : order.fresh);
  }
  return counts;
}

}  // namespace

std::vector<Result<std::vector<frost::Commitment>>> Custody::decode_sessions(
    std::span<const EncodedSession> sessions) {
  std::vector<bool> is_own;  // one flag per commitment, across all sessions
  std::vector<ed25519::Point> own;
  std::vector<frost::EncodedCommitment> foreign;
  {
    const std::lock_guard lock(pool_mutex_);
    for (const EncodedSession& session : sessions) {
      for (const frost::EncodedCommitment& commitment : session.commitments) {
        const std::optional<frost::Commitment> known = pool_.recognise(session.owner, commitment);
        is_own.push_back(known.has_value());
        if (known) {
          own.push_back(known->hiding);
          own.push_back(known->binding);
        } else {
          foreign.push_back(commitment);
        }
      }
    }
  }
  std::vector<Result<std::vector<frost::Commitment>>> out;
  out.reserve(sessions.size());
  const Result<std::vector<frost::Commitment>> others = frost::decoded(foreign);
  if (!others) {
    // Decode the sessions separately, so that an invalid point fails only its own session.
    for (const EncodedSession& session : sessions)
      out.push_back(frost::decoded(session.commitments));
    return out;
  }
  ed25519::Point::prepare_for_sums(own);
  auto next_is_own = is_own.begin();
  auto next_own = own.begin();
  auto next_other = others->begin();
  for (const EncodedSession& session : sessions) {
    std::vector<frost::Commitment> commitments;
    commitments.reserve(session.commitments.size());
    for (const frost::EncodedCommitment& commitment : session.commitments) {
      if (*next_is_own++) {
        commitments.push_back({commitment.signer, next_own[0], next_own[1]});
        next_own += 2;
      } else {
        commitments.push_back(*next_other++);
      }
    }
    out.emplace_back(std::move(commitments));
  }
  return out;
}

std::vector<Result<PartialResult>> Custody::frost_partials(const ShareRef& share,
                                                           std::span<const PartialOrder> orders,
                                                           const Clocks& clocks,
                                                           const Spread& spread) {
  std::vector<Result<PartialResult>> out(orders.size(), fail(Code::internal, ""));
  std::vector<std::size_t> valid;
  for (std::size_t i = 0; i < orders.size(); ++i) {
    if (const Status checked = check_order(*this, share, orders[i], clocks)) {
      valid.push_back(i);
    } else {
      out[i].error() = checked.error();
    }
  }
  if (valid.empty()) return out;
  const Result<frost::Share> opened = open_share(share, clocks);
  if (!opened) {
    for (const std::size_t i : valid) out[i].error() = opened.error();
    return out;
  }
  const auto owner_of = [&](std::size_t i) {
    return NonceOwner{share.root, share.epoch, orders[i].peer};
  };
  spread(valid.size(), [&](std::size_t begin, std::size_t end) {
    const auto slice = std::span(valid).subspan(begin, end - begin);
    std::vector<frost::Response> responses;
    responses.reserve(slice.size());
    for (const std::size_t i : slice) {
      if (const auto response =
              respond(pool_, pool_mutex_, *opened, owner_of(i), orders[i].package, clocks)) {
        out[i] = PartialResult{
            responses.emplace_back(*response).partial, {}, response->group_commitment.bytes()};
      } else {
        out[i].error() = response.error();
      }
    }
    // A wrong partial is evidence against this node, even if a memory fault caused it. Verify the
    // slice as a whole, and check individual partials only if that fails.
    if (QUORATE_PLANTED(unchecked_partial) || are_faultless(responses, share.verification_share))
      return;
    auto response = responses.begin();
    for (const std::size_t i : slice) {
      if (!out[i] || frost::are_faultless({response++, 1}, share.verification_share)) continue;
      QUORATE_REACHED("custody: wrong partial caught");
      out[i] = fail(
          Code::token_suspect,
          "the share of root " + to_hex(share.root) +
              " gave a wrong partial signature, which was discarded; check this machine's memory");
    }
  });
  // New nonce pairs are generated last, because they may evict old pairs that this batch needs.
  // Each round adds one pair per order, so that scarce capacity is divided among the responses.
  const std::vector<std::size_t> fresh =
      nonce_pairs_to_make(pool_, pool_mutex_, share, orders, clocks);
  for (std::size_t round = 0; round < std::ranges::max(fresh); ++round) {
    spread(orders.size(), [&](std::size_t begin, std::size_t end) {
      for (std::size_t i = begin; i < end; ++i) {
        if (!out[i] || round >= fresh[i]) continue;
        if (const auto commitment =
                replenish(pool_, pool_mutex_, entropy_, *opened, owner_of(i), clocks))
          out[i]->fresh.push_back(*commitment);
      }
    });
  }
  return out;
}

std::optional<frost::Share> OpenShares::find(const Name& name, std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  const auto found = cached_.find({name.key, name.verification_share});
  if (found == cached_.end()) return std::nullopt;
  CachedShare& cached = found->second;
  if (is_over(cached, now_ms)) {
    cached_.erase(found);
    return std::nullopt;
  }
  cached.used_ms = now_ms;
  SecretBytes<32> copy;
  cached.secret.reveal();
  std::ranges::copy(cached.secret.expose(), copy.writable().begin());
  cached.secret.hide();
  Result<ed25519::SecretScalar> secret = ed25519::SecretScalar::parse(copy.writable());
  QUORATE_INVARIANT(secret.has_value());  // `keep()` stored a valid scalar.
  return frost::Share{name.holder, name.epoch, *std::move(secret)};
}

void OpenShares::keep(const Name& name, const frost::Share& share, std::int64_t now_ms) {
  if (!is_on()) return;
  GuardedMemory secret(share.secret.expose().size());
  std::ranges::copy(share.secret.expose(), secret.writable().begin());
  secret.hide();
  const std::lock_guard lock(mutex_);
  cached_.insert_or_assign({name.key, name.verification_share},
                           CachedShare{std::move(secret), now_ms, now_ms});
}

bool OpenShares::is_over(const CachedShare& cached, std::int64_t now_ms) const {
  // If the clock has gone backwards, the difference wraps to a huge value and expires the entry.
  const auto since = [&](std::int64_t then_ms) {
    return static_cast<std::uint64_t>(now_ms - then_ms);
  };
  return since(cached.opened_ms) >= longest_ms || since(cached.used_ms) >= idle_ms_;
}

void OpenShares::forget_over(std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  std::erase_if(cached_, [&](const auto& entry) { return is_over(entry.second, now_ms); });
}

void OpenShares::forget(const KeyId& key) {
  const std::lock_guard lock(mutex_);
  std::erase_if(cached_, [&](const auto& entry) { return entry.first.first == key; });
}

void OpenShares::forget_all() {
  const std::lock_guard lock(mutex_);
  cached_.clear();
}

}  // namespace quorate::custody
