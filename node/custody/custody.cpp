#include "node/custody/custody.h"

#include "crypto/base/hex.h"

#include "crypto/base/probe.h"

namespace quorate::custody {

using frost::Commitment;

using frost::Share;

namespace {

std::string title(const ShareRef& share) {
  return "the share of root " + to_hex(share.root) + ", epoch " +
         std::to_string(static_cast<std::uint64_t>(share.epoch));
}

// Returns whether `code` indicates a persistent problem with one share. Problems with the token as
// a whole are reported by `health()` instead.
bool will_last(Code code) {
  return code == Code::blob_damaged || code == Code::key_missing || code == Code::internal;
}

}  // namespace

void Custody::LockedEntropy::fill(std::span<std::uint8_t> out) {
  const std::lock_guard lock(mutex_);
  source_.fill(out);
}

Custody::Custody(Backend& backend, Entropy& entropy, const NonceLimits& limits,
                 std::uint64_t share_idle_ms)
    : backend_(backend), entropy_(entropy), pool_(limits, entropy_), open_shares_(share_idle_ms) {}

Result<Bytes> Custody::seal_seed(Purpose purpose, const SecretBytes<32>& seed) {
  return seal_blob(backend_, seed_context(backend_, purpose), seed.expose(), entropy_);
}

Result<SecretBytes<32>> Custody::open_seed(Purpose purpose, ByteView sealed) {
  return open_key_blob(backend_, seed_context(backend_, purpose), sealed);
}

Result<Share> try_share(Backend& backend, const ShareRef& share) {
  Result<SecretBytes<32>> opened = open_key_blob(backend, share_context(share), share.sealed);
  if (!opened) {
    return fail(opened.error().code, title(share) + ": " + opened.error().message);
  }
  const auto corrupt = [&] {
    QUORATE_REACHED("custody: share rotten");
    return fail(Code::blob_damaged,
                title(share) + " is not the one that the root's record names, so it is damaged; " +
                    "run `quorate root repair`");
  };
  Result<ed25519::SecretScalar> secret = ed25519::SecretScalar::parse(opened->writable());
  if (!secret || secret->is_zero()) return corrupt();
  Share result{share.holder, share.epoch, *std::move(secret)};
  // A corrupt share would yield invalid partial signatures, for which this node would be blamed.
  if (!frost::fits(result, share.verification_share)) return corrupt();
  return result;
}

Result<Share> Custody::open_share(const ShareRef& share, const Clocks& clocks) {
  const OpenShares::Name name{share.verification_share, share.holder, share.epoch, share.key};
  if (open_shares_.is_on()) {
    close_shares(clocks);
    if (auto cached = open_shares_.find(name, clocks.monotonic_ms)) return *std::move(cached);
  }
  Result<Share> opened = try_share(backend_, share);
  if (opened) open_shares_.keep(name, *opened, clocks.monotonic_ms);
  note_problem(share.key, opened ? nullptr : &opened.error());
  return opened;
}

void Custody::note_problem(const KeyId& key, const Error* error) {
  const std::lock_guard lock(problems_mutex_);
  if (error == nullptr) {
    problems_.erase(key);
  } else if (will_last(error->code)) {
    problems_[key] = error->message;
  }
}

void Custody::note_share_problem(const KeyId& key, const Error& error) {
  const std::lock_guard lock(problems_mutex_);
  problems_[key] = error.message;
}

void Custody::close_shares(const Clocks& clocks) {
  if (!open_shares_.is_on()) return;
  if (backend_.health().state == State::ready) {
    open_shares_.forget_over(clocks.monotonic_ms);
  } else {
    open_shares_.forget_all();
  }
}

void Custody::forget(const KeyId& key) {
  open_shares_.forget(key);
  const std::lock_guard lock(problems_mutex_);
  resident_.erase(key);
  problems_.erase(key);
}

Status Custody::destroy(const KeyId& key) {
  forget(key);
  return backend_.destroy_key(key);
}

std::string Custody::description() const {
  const std::string note = backend_.health().note;
  const ResidentShares* token = backend_.resident_shares();
  const std::lock_guard lock(problems_mutex_);
  const bool is_resident = !resident_.empty() || (token != nullptr && token->is_chosen());
  return backend_.description() + (is_resident ? ", RSA shares resident: no proofs" : "") +
         (note.empty() ? "" : " (" + note + ")");
}

std::string Custody::share_problem(const KeyId& key) const {
  const std::lock_guard lock(problems_mutex_);
  const auto found = problems_.find(key);
  return found == problems_.end() ? std::string() : found->second;
}

Result<std::vector<Commitment>> Custody::frost_nonces(const ShareRef& share, const PeerKey& peer,
                                                      std::size_t count, const Clocks& clocks,
                                                      EvictionPolicy eviction) {
  const NonceOrder order{peer, count};
  return std::move(frost_nonces(share, {&order, 1}, clocks, eviction).front());
}

std::vector<Result<std::vector<Commitment>>> Custody::frost_nonces(
    const ShareRef& share, std::span<const NonceOrder> orders, const Clocks& clocks,
    EvictionPolicy eviction) {
  std::optional<Result<Share>> opened;
  const auto serve = [&](const NonceOrder& order) -> Result<std::vector<Commitment>> {
    const NonceOwner owner{share.root, share.epoch, order.peer};
    {
      const std::lock_guard lock(pool_mutex_);
      QUORATE_CHECK(pool_.available_count(owner, order.count, eviction, clocks));
    }
    // Unsealing can block on the token, so it runs without the pool lock. `fill()` checks the
    // capacity again.
    if (!opened) opened.emplace(open_share(share, clocks));
    if (!*opened) return Unexpected(opened->error());
    const std::lock_guard lock(pool_mutex_);
    return pool_.fill(owner, order.count, eviction, clocks,
                      [&] { return frost::NoncePair::generate(**opened, entropy_); });
  };
  std::vector<Result<std::vector<Commitment>>> results;
  results.reserve(orders.size());
  for (const NonceOrder& order : orders) results.push_back(serve(order));
  return results;
}

Result<std::uint64_t> Custody::check_nonce(const RootId& root, frost::Epoch epoch,
                                           const PeerKey& peer, const Commitment& commitment,
                                           const Clocks& clocks) {
  const std::lock_guard lock(pool_mutex_);
  return pool_.check({root, epoch, peer}, commitment, clocks);
}

void Custody::drop_nonces_of_peer(const PeerKey& peer) {
  const std::lock_guard lock(pool_mutex_);
  pool_.drop_of_peer(peer);
}

void Custody::drop_nonces(const RootId& root) {
  const std::lock_guard lock(pool_mutex_);
  pool_.drop(root);
}

ByteArray<16> Custody::nonce_boot_id() const {
  const std::lock_guard lock(pool_mutex_);
  return pool_.boot_id();
}

}  // namespace quorate::custody
