#include "node/custody/rsa.h"

#include <sodium.h>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "crypto/rsa/envelope.h"
#include "crypto/rsa/partial.h"
#include "proto/encoding/layout.h"

namespace quorate::custody {
namespace {

// The blob of a resident share contains this one-byte placeholder instead of the share.
constexpr ByteArray<1> resident_mark{};

bool is_resident_mark(const GuardedMemory& opened) { return opened.size() == resident_mark.size(); }

const Bytes& verification_key(const RsaShareRef& share) {
  return share.sharing.verification_keys[share.holder.number() - 1U];
}

ResidentShares::Name resident_name(const RsaShareRef& share) {
  ResidentShares::Name name{share.key, {}};
  const Bytes& key = verification_key(share);
  QUORATE_INVARIANT(crypto_generichash(name.fingerprint.data(), name.fingerprint.size(), key.data(),
                                       key.size(), nullptr, 0) == 0);
  return name;
}

rsa::Share read_share(const RsaShareRef& share, const GuardedMemory& opened) {
  return {share.holder.number(), rsa::SecretInteger(opened.expose())};
}

// A draft has the context of the final share, but is sealed under the ceremony key.
BlobContext draft_context(const RsaDraft& draft) {
  BlobContext blob_context = rsa_share_context(draft.share);
  blob_context.key = key_of_ceremony(KeyKind::ceremony, draft.ceremony);
  return blob_context;
}

Unexpected<Error> rsa_problem(const RsaShareRef& share, Code code, const std::string& reason) {
  return fail(code, "the RSA share of root " + to_hex(share.root) + ": " + reason);
}

Unexpected<Error> miscomputed(const RsaShareRef& share) {
  QUORATE_REACHED("custody: wrong partial caught");
  return rsa_problem(share, Code::token_suspect,
                     "a wrong result was discarded; check this machine's memory and its token");
}

// Runs a known-answer test on a resident share, because `CKR_OK` does not guarantee a correct
// result. The token must map v^j to v_i^j, where v is the sharing's base and v_i the verification
// key. The exponent j is chosen so that the result begins with a zero byte, since some libraries
// strip leading zeros.
Status check_known_answer(ResidentShares& token, const RsaShareRef& share) {
  // About one exponent in 256 qualifies. The limit guards against a dealer who chose values for
  // which none does.
  constexpr std::int64_t max_tries = 8192;
  const rsa::Modulus modulus{rsa::Integer(share.sharing.modulus)};
  const rsa::Integer key(verification_key(share));
  rsa::Integer expected = key;
  std::int64_t exponent = 1;
  for (; expected.bits() + 8 > modulus.value().bits() && exponent < max_tries; ++exponent)
    expected = modulus.product(expected, key);
  const rsa::Integer base = modulus.power(rsa::Integer(share.sharing.base), rsa::Integer(exponent));
  QUORATE_TRY(const Bytes answer, token.raise(resident_name(share), base.bytes(modulus.size())));
  if (answer == expected.bytes(modulus.size())) return Done{};
  return rsa_problem(share, Code::blob_damaged,
                     "the token computes wrong numbers with it; this token needs rsa_shares = "
                     "\"sealed\" in node.toml, and a new root");
}

Result<dkg::ReceiveKey> only_receive_key(Backend& backend, const CeremonyId& ceremony,
                                         ByteView sealed) {
  QUORATE_TRY(auto keys, open_receive_keys(backend, ceremony, sealed));
  if (keys.size() != 1)
    return fail(Code::wrong_participants,
                "this ceremony has the wrong number of dealers: an RSA key has one dealer; this is "
                "a bug, please report it");
  return std::move(keys.begin()->second);
}

struct SubShares {
  std::map<std::uint16_t, rsa::Share> by_dealer;
  std::optional<Accusation> accusation;  // against the first dealer whose sub-share is invalid
};

// Decrypts and verifies the sub-shares that this node received in a refresh or reshare.
Result<SubShares> open_sub_shares(Backend& backend, const RsaCombineOrder& order) {
  QUORATE_TRY(const auto keys,
              open_receive_keys(backend, order.ceremony, order.sealed_receive_keys));
  SubShares opened;
  for (const auto& [dealer, key] : keys) {
    const auto deal = order.deals.find(dealer.number());
    if (deal == order.deals.end()) continue;
    auto share = rsa::open_sub_share(
        order.change, {order.ceremony, dealer.number(), order.holder.number()}, deal->second, key);
    if (!share) return SubShares{{}, Accusation{dealer, key.secret.expose()}};
    opened.by_dealer.emplace(dealer.number(), *std::move(share));
  }
  return opened;
}

// Seals `share` into `draft`. By confirming, the node asserts that it has a usable share, so this
// function reopens the blob and verifies the exact bytes that `rsa_keep()` will store.
Result<RsaDraft> seal_draft(Backend& backend, Entropy& entropy, RsaDraft draft,
                            const rsa::Share& share) {
  GuardedMemory secret((draft.share.sharing.share_bits + 7) / 8);
  share.secret.write(secret.writable());
  const BlobContext blob_context = draft_context(draft);
  QUORATE_TRY(draft.share.sealed, seal_blob(backend, blob_context, secret.expose(), entropy));
  QUORATE_TRY(const GuardedMemory opened, open_blob(backend, blob_context, draft.share.sealed));
  if (!rsa::check_stored_share(draft.share.sharing, read_share(draft.share, opened)))
    return miscomputed(draft.share);
  return draft;
}

}  // namespace

BlobContext rsa_share_context(const RsaShareRef& share) {
  encoding::Writer context;
  context.raw(share.root)
      .u64(static_cast<std::uint64_t>(share.epoch))
      .u16(share.holder.number())
      .raw(verification_key(share));
  return {share.key, Purpose::rsa_share, std::move(context).bytes()};
}

Result<ByteArray<32>> Custody::rsa_random(const CeremonyId& ceremony,
                                          ByteView sealed_receive_keys) {
  QUORATE_TRY(const dkg::ReceiveKey key, only_receive_key(backend_, ceremony, sealed_receive_keys));
  const Bytes input =
      encoding::Writer().raw(bytes_of("quorate/rsa-random/v1")).u8(0).raw(ceremony).bytes();
  ByteArray<32> random;
  QUORATE_INVARIANT(crypto_generichash(random.data(), random.size(), input.data(), input.size(),
                                       key.secret.expose().data(),
                                       key.secret.expose().size()) == 0);
  return random;
}

Result<RsaDraft> Custody::rsa_accept(const RsaDeal& deal) {
  QUORATE_CHECK(rsa::check_form(deal.sharing));
  QUORATE_TRY(const dkg::ReceiveKey key,
              only_receive_key(backend_, deal.ceremony, deal.sealed_receive_keys));
  QUORATE_TRY(const rsa::Share share,
              rsa::open(deal.envelope, {deal.ceremony, rsa::shape_of(deal.sharing)},
                        deal.holder.number(), key));
  QUORATE_CHECK(rsa::check_share(deal.sharing, share));
  const KeyId share_key = key_of_ceremony(KeyKind::share, deal.ceremony);
  return seal_draft(backend_, entropy_,
                    {.ceremony = deal.ceremony,
                     .share = {deal.root, deal.epoch, deal.holder, deal.sharing, share_key, {}},
                     .may_be_resident = true},
                    share);
}

Result<rsa::Share> Custody::open_for_dealing(const RsaShareRef& share) {
  QUORATE_TRY(const GuardedMemory opened, open_rsa_share(share));
  if (is_resident_mark(opened))
    return fail(Code::key_not_allowed,
                "this node's RSA share is stored inside its token, which can neither refresh nor "
                "deal it; a reshare or repair needs a threshold of members with sealed shares, or "
                "else make a new root");
  return read_share(share, opened);
}

Result<rsa::SubDeal> Custody::rsa_deal(const DealOrder& order, const RsaShareRef& share) {
  QUORATE_TRY(const rsa::Share own, open_for_dealing(share));
  std::vector<dkg::ReceivePublicKey> receivers;
  receivers.reserve(order.receivers.size());
  for (const auto& [receiver, key] : order.receivers) receivers.push_back(key);
  return rsa::deal_again(
      {share.sharing, order.sharing == dkg::Sharing::refresh, order.threshold, receivers.size()},
      order.ceremony, own, receivers, entropy_);
}

Result<std::optional<Accusation>> Custody::rsa_check_deals(const RsaCombineOrder& order) {
  QUORATE_TRY(const SubShares opened, open_sub_shares(backend_, order));
  return opened.accusation;
}

Result<RsaDraft> Custody::rsa_combine(const RsaCombineOrder& order, const rsa::Sharing& next) {
  QUORATE_TRY(const SubShares opened, open_sub_shares(backend_, order));
  if (opened.accusation)
    return fail(Code::deal_invalid, "a dealer gave this node a wrong share of the RSA key");
  rsa::Share old_share{};
  if (order.share) {
    QUORATE_TRY(old_share, open_for_dealing(*order.share));
  }
  const rsa::Share share = rsa::next_share(order.change, opened.by_dealer, old_share.secret);
  QUORATE_CHECK(rsa::check_stored_share(next, share));
  const KeyId share_key = key_of_ceremony(KeyKind::share, order.ceremony);
  // A refresh never makes a share resident. A timer may start it unattended, and a resident share
  // can never be refreshed again.
  return seal_draft(backend_, entropy_,
                    {.ceremony = order.ceremony,
                     .share = {order.root, order.epoch, order.holder, next, share_key, {}},
                     .may_be_resident = !order.change.is_refresh},
                    share);
}

Result<RsaCandidate> Custody::rsa_keep(const RsaDraft& draft) {
  const auto open_draft = [&] {
    return open_blob(backend_, draft_context(draft), draft.share.sealed);
  };
  QUORATE_TRY(const GuardedMemory secret, open_draft());
  RsaShareRef new_share = draft.share;
  QUORATE_CHECK(backend_.create_key(new_share.key, entropy_));
  ByteView to_seal = secret.expose();
  ResidentShares* token = draft.may_be_resident ? backend_.resident_shares() : nullptr;
  if (token != nullptr && token->is_chosen()) {
    const std::size_t size = (read_share(new_share, secret).secret.bits() + 7) / 8;
    QUORATE_CHECK(
        token->store(resident_name(new_share), new_share.sharing.modulus, to_seal.last(size)));
    to_seal = resident_mark;
  }
  QUORATE_TRY(new_share.sealed,
              seal_blob(backend_, rsa_share_context(new_share), to_seal, entropy_));
  // For a resident share, the first opening runs the known-answer test.
  QUORATE_TRY(const GuardedMemory stored, open_rsa_share(new_share));
  if (!is_resident_mark(stored)) {
    // Compare with a fresh decryption of the draft, so that a bit flip in `secret` is detected.
    QUORATE_TRY(const GuardedMemory checked, open_draft());
    if (stored.size() != checked.size() ||
        sodium_memcmp(stored.expose().data(), checked.expose().data(), checked.size()) != 0)
      return miscomputed(new_share);
  }
  return RsaCandidate{new_share.key, std::move(new_share.sealed)};
}

// Returns the decrypted share or `resident_mark`. A resident share must pass the known-answer test
// on first use. A sealed share is not checked against its verification key here, because that would
// cost as much as a partial signature. The blob's tag already binds the share to that key.
Result<GuardedMemory> Custody::open_rsa_share(const RsaShareRef& share) {
  const auto open = [&]() -> Result<GuardedMemory> {
    Result<GuardedMemory> opened = open_blob(backend_, rsa_share_context(share), share.sealed);
    if (!opened) return rsa_problem(share, opened.error().code, opened.error().message);
    if (!is_resident_mark(*opened)) return opened;
    ResidentShares* token = backend_.resident_shares();
    QUORATE_INVARIANT(token != nullptr);  // Only a backend with resident shares seals the mark.
    std::unique_lock lock(problems_mutex_);
    if (resident_.contains(share.key)) return opened;
    lock.unlock();
    QUORATE_CHECK(check_known_answer(*token, share));
    lock.lock();
    resident_.insert(share.key);
    return opened;
  };
  Result<GuardedMemory> opened = open();
  note_problem(share.key, opened ? nullptr : &opened.error());
  return opened;
}

Status Custody::rsa_check(const RsaShareRef& share) {
  QUORATE_TRY(const GuardedMemory opened, open_rsa_share(share));
  if (is_resident_mark(opened) || rsa::check_stored_share(share.sharing, read_share(share, opened)))
    return Done{};
  return miscomputed(share);
}

// Has the token compute the partial twice, and compares the results. The node has no other way to
// check the token's result, and two different partials for one document would prove the node
// faulty.
Result<Bytes> Custody::raise_in_token(const RsaShareRef& share, ByteView base) {
  ResidentShares& token = *backend_.resident_shares();
  const ResidentShares::Name name = resident_name(share);
  Result<Bytes> power = token.raise(name, base);
  if (!power) {
    note_problem(share.key, &power.error());
    return power;
  }
  QUORATE_TRY(const Bytes repeated, token.raise(name, base));
  if (repeated != *power || !rsa::can_be_partial(share.sharing, repeated))
    return miscomputed(share);
  return power;
}

Result<std::vector<Bytes>> Custody::rsa_partials(const RsaShareRef& share,
                                                 std::span<const ByteView> to_be_signed) {
  std::vector<rsa::Padded> messages;
  messages.reserve(to_be_signed.size());
  for (const ByteView document : to_be_signed)
    messages.push_back(rsa::Padded::pkcs1(share.sharing, document));
  QUORATE_TRY(const GuardedMemory opened, open_rsa_share(share));
  if (is_resident_mark(opened)) {
    std::vector<Bytes> raised;
    for (const rsa::Padded& message : messages) {
      QUORATE_TRY(Bytes partial, raise_in_token(share, rsa::partial_base(share.sharing, message)));
      raised.push_back(std::move(partial));
    }
    return raised;
  }
  std::optional<std::vector<Bytes>> partials =
      rsa::sign_partials(share.sharing, read_share(share, opened), messages, entropy_);
  if (!partials) return miscomputed(share);
  if (QUORATE_PLANTED(unchecked_partial)) {
    for (Bytes& partial : *partials) partial.back() ^= 1;
  }
  return *std::move(partials);
}

Status Custody::rsa_check_size(std::size_t modulus_bits) {
  ResidentShares* token = backend_.resident_shares();
  return token != nullptr && token->is_chosen() ? token->check_size(modulus_bits) : Done{};
}

bool Custody::is_known_resident(const KeyId& key) const {
  const std::lock_guard lock(problems_mutex_);
  return resident_.contains(key);
}

Result<ProvenPartial> Custody::rsa_prove(const RsaShareRef& share, ByteView to_be_signed,
                                         ByteView context) {
  QUORATE_TRY(std::vector<Bytes> partials, rsa_partials(share, std::span(&to_be_signed, 1)));
  ProvenPartial proven{std::move(partials.front()), std::nullopt};
  QUORATE_TRY(const GuardedMemory opened, open_rsa_share(share));
  if (is_resident_mark(opened)) return proven;
  const rsa::Padded message = rsa::Padded::pkcs1(share.sharing, to_be_signed);
  const rsa::Claim claim{share.sharing, message, share.holder.number(), proven.partial, context};
  proven.proof = rsa::prove(claim, read_share(share, opened), entropy_);
  // An invalid proof would be evidence against this node, so it is verified before it is sent.
  if (!QUORATE_PLANTED(unchecked_partial) && !rsa::verifies(claim, *proven.proof))
    return miscomputed(share);
  return proven;
}

}  // namespace quorate::custody
