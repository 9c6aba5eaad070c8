// Implements the steps of a FROST ceremony that use secrets (docs/protocol/ceremonies.md), and the
// receive keys that RSA ceremonies use too.

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/frost/receiver.h"
#include "node/custody/custody.h"
#include "proto/encoding/layout.h"

namespace quorate::custody {

using dkg::Polynomial;
using ed25519::SecretScalar;
using frost::Identifier;

namespace {

// The blob of receive keys is a sequence of records: dealer (big-endian u16) ‖ secret key (32).
constexpr std::size_t receive_key_size = 2 + 32;

// Parses the unsealed receive keys. The blob is authenticated and only `receive_keys()` writes it,
// so a wrong length is a bug rather than bad input.
Result<std::map<Identifier, dkg::ReceiveKey>> read_receive_keys(GuardedMemory secrets) {
  QUORATE_INVARIANT(secrets.size() % receive_key_size == 0);
  std::map<Identifier, dkg::ReceiveKey> keys;
  for (auto rest = secrets.writable(); !rest.empty(); rest = rest.subspan(receive_key_size)) {
    QUORATE_TRY(const Identifier dealer, Identifier::make(rest[0] * 256u + rest[1]));
    keys.emplace(dealer, dkg::ReceiveKey::of(SecretBytes<32>(rest.subspan<2, 32>())));
  }
  return keys;
}

// Checks that every deal has a receive key, and that all deals commit to the same threshold of at
// least 2. Only a reshare may proceed with a subset of the dealers.
Status check_same_dealers(const CombineOrder& order,
                          const std::map<Identifier, dkg::ReceiveKey>& keys) {
  const auto has_key = [&](const auto& deal) { return keys.contains(deal.first); };
  if (order.deals.empty() || !std::all_of(order.deals.begin(), order.deals.end(), has_key) ||
      (order.deals.size() != keys.size() && order.sharing != dkg::Sharing::reshare)) {
    return fail(Code::wrong_participants,
                "the deals that this node received are not those of the ceremony's dealers; a "
                "participant is faulty, or this is a bug");
  }
  const std::size_t threshold = order.deals.begin()->second.commitments.size();
  for (const auto& [dealer, deal] : order.deals) {
    if (QUORATE_PLANTED(unchecked_threshold) || QUORATE_PLANTED(refresh_with_constant)) break;
    if (deal.commitments.size() != threshold ||
        threshold < dkg::commitments_of_a_deal(order.sharing, 2)) {
      return fail(Code::wrong_participants,
                  "the dealers committed to different thresholds, or to one below 2; a dealing "
                  "node is faulty");
    }
  }
  return Done{};
}

struct DealtShares {
  std::map<Identifier, SecretScalar> shares;
  std::optional<Accusation> accusation;  // against the first dealer whose share is invalid
};

// Decrypts each dealer's envelope and verifies the share against that dealer's commitments.
Result<DealtShares> open_deals(Backend& backend, const CombineOrder& order) {
  QUORATE_TRY(GuardedMemory secrets,
              open_blob(backend, receive_keys_context(order.ceremony), order.sealed_receive_keys));
  QUORATE_TRY(const auto keys, read_receive_keys(std::move(secrets)));
  QUORATE_CHECK(check_same_dealers(order, keys));
  DealtShares dealt;
  for (const auto& [dealer, deal] : order.deals) {
    const dkg::ReceiveKey& key = keys.at(dealer);
    Result<SecretScalar> share = dkg::open(deal.envelope, key);
    if (!share || !dkg::check_dealt_share(order.sharing, order.holder, *share, deal.commitments)) {
      // Only the faulty dealer's receive key is revealed. The key for an honest dealer would give a
      // corrupt minority one more point of that dealer's polynomial, which could be enough to
      // reconstruct it.
      dealt.accusation = Accusation{dealer, key.secret.expose()};
      break;
    }
    dealt.shares.emplace(dealer, *std::move(share));
  }
  return dealt;
}

}  // namespace

BlobContext seed_context(const Backend& backend, Purpose purpose) {
  QUORATE_INVARIANT(purpose == Purpose::identity || purpose == Purpose::cosigner);
  return {backend.seal_key(), purpose, {}};
}

BlobContext share_context(const ShareRef& share) {
  Bytes context = encoding::Writer()
                      .raw(share.root)
                      .u64(static_cast<std::uint64_t>(share.epoch))
                      .u16(share.holder.number())
                      .raw(share.verification_share.bytes())
                      .bytes();
  return {share.key, Purpose::frost_share, std::move(context)};
}

BlobContext receive_keys_context(const CeremonyId& ceremony) {
  return {key_of_ceremony(KeyKind::ceremony, ceremony), Purpose::ceremony,
          Bytes(ceremony.begin(), ceremony.end())};
}

Result<ReceiveKeys> Custody::receive_keys(const CeremonyId& ceremony,
                                          const std::vector<Identifier>& dealers) {
  QUORATE_INVARIANT(!dealers.empty());
  ReceiveKeys result;
  GuardedMemory secrets(dealers.size() * receive_key_size);
  auto rest = secrets.writable();
  for (const Identifier dealer : dealers) {
    const dkg::ReceiveKey key = dkg::ReceiveKey::generate(entropy_);
    rest[0] = static_cast<std::uint8_t>(dealer.number() >> 8);
    rest[1] = static_cast<std::uint8_t>(dealer.number() & 0xff);
    std::copy(key.secret.expose().begin(), key.secret.expose().end(), rest.begin() + 2);
    rest = rest.subspan(receive_key_size);
    QUORATE_INVARIANT(result.public_keys.emplace(dealer, key.public_key).second);
  }
  const BlobContext blob_context = receive_keys_context(ceremony);
  QUORATE_CHECK(backend_.create_key(blob_context.key, entropy_));
  QUORATE_TRY(result.sealed, seal_blob(backend_, blob_context, secrets.expose(), entropy_));
  return result;
}

Result<std::map<Identifier, dkg::ReceiveKey>> open_receive_keys(Backend& backend,
                                                                const CeremonyId& ceremony,
                                                                ByteView sealed) {
  QUORATE_TRY(GuardedMemory secrets, open_blob(backend, receive_keys_context(ceremony), sealed));
  return read_receive_keys(std::move(secrets));
}

Result<Deal> Custody::frost_deal(const DealOrder& order) {
  QUORATE_CHECK(frost::check_sizes(order.threshold, order.receivers.size()));
  const auto draw = [&]() -> Result<Polynomial> {
    if (order.sharing != dkg::Sharing::reshare) {
      return Polynomial::draw(dkg::commitments_of_a_deal(order.sharing, order.threshold), entropy_);
    }
    QUORATE_INVARIANT(order.share.has_value());
    QUORATE_TRY(frost::Share own_share, try_share(backend_, *order.share));
    return Polynomial::draw(std::move(own_share.secret), order.threshold, entropy_);
  };
  QUORATE_TRY(const Polynomial polynomial, draw());
  Deal deal{polynomial.commitments(), {}, {}};
  if (order.sharing == dkg::Sharing::new_key) {
    deal.proof = polynomial.prove(order.dealer, order.ceremony, SecretScalar::draw(entropy_));
  }
  QUORATE_TRY(deal.envelopes,
              dkg::seal_shares(order.sharing, polynomial, order.receivers, entropy_));
  return deal;
}

Result<std::optional<Accusation>> Custody::frost_check(const CombineOrder& order) {
  QUORATE_TRY(const DealtShares dealt, open_deals(backend_, order));
  return dealt.accusation;
}

Result<std::variant<Candidate, Accusation>> Custody::frost_combine(const CombineOrder& order) {
  QUORATE_TRY(const DealtShares dealt, open_deals(backend_, order));
  if (dealt.accusation) return *dealt.accusation;

  std::map<Identifier, dkg::Commitments> commitments;
  for (const auto& [dealer, deal] : order.deals) commitments.emplace(dealer, deal.commitments);
  const Identifier members[] = {order.holder};
  QUORATE_TRY(const dkg::Outcome outcome,
              dkg::combine(order.sharing, order.base, commitments, members));
  SecretScalar sum = dkg::combine_shares(order.sharing, dealt.shares);
  if (order.sharing == dkg::Sharing::refresh) {
    QUORATE_INVARIANT(order.share.has_value());
    QUORATE_TRY(const frost::Share old_share, try_share(backend_, *order.share));
    sum = sum + old_share.secret;
  }

  Candidate candidate{key_of_ceremony(KeyKind::share, order.ceremony),
                      {},
                      outcome.commitments.front(),
                      outcome.verification_shares.at(order.holder)};
  ShareRef reference{candidate.group_key.bytes(),
                     order.epoch,
                     order.holder,
                     candidate.group_key,
                     candidate.verification_share,
                     candidate.key,
                     {}};
  QUORATE_CHECK(backend_.create_key(candidate.key, entropy_));
  QUORATE_TRY(candidate.sealed,
              seal_blob(backend_, share_context(reference), sum.expose(), entropy_));
  // By confirming, the node asserts that it has a usable share. Verify that from the exact bytes
  // that will be stored.
  reference.sealed = candidate.sealed;
  QUORATE_CHECK(try_share(backend_, reference));
  return candidate;
}

}  // namespace quorate::custody
