#include "client/ceremony/dealer.h"

#include <sodium.h>

#include <algorithm>

#include "crypto/base/plant.h"
#include "crypto/rsa/dealing.h"
#include "crypto/rsa/envelope.h"

namespace quorate::ceremony {
namespace {

// As good as the best of its sources. Each draw hashes the state with fresh bytes of the machine's,
// into the next state and the key of a stream.
class MixedEntropy final : public Entropy {
 public:
  explicit MixedEntropy(Entropy& own) : own_(own) {}

  void mix(ByteView bytes) {
    SecretBytes<64> next;
    crypto_generichash(next.writable().data(), 64, bytes.data(), bytes.size(),
                       state_.expose().data(), 32);
    state_ = std::move(next);
  }

  void fill(std::span<std::uint8_t> out) override {
    SecretBytes<64> fresh;
    own_.fill(fresh.writable());
    mix(fresh.expose());
    const ByteArray<crypto_stream_chacha20_NONCEBYTES> nonce{};
    crypto_stream_chacha20(out.data(), out.size(), nonce.data(), &state_.expose()[32]);
  }

 private:
  Entropy& own_;
  SecretBytes<64> state_;
};

Result<Hellos> hear_members(const ToDealer& to_dealer, MixedEntropy& entropy) {
  const std::vector<ceremony::Member>& members = to_dealer.proposal.target.members;
  if (to_dealer.messages.size() != 2 * members.size())
    return fail(
        Code::wrong_participants,
        "the dealer received the wrong number of messages: a hello and an opening of each "
        "member are needed; its input was damaged or altered, or the ceremony's leader is faulty");
  auto next = to_dealer.messages.begin() + std::ssize(members);
  auto hellos = check_hellos(to_dealer.proposal, {to_dealer.messages.begin(), next});
  if (!hellos) return Unexpected(hellos.error().error);
  for (const ceremony::Member& member : members) {
    const auto opening = check_opening(*hellos, member, *next++);
    if (!opening) return Unexpected(opening.error().error);
    entropy.mix(opening->random);
  }
  return *std::move(hellos);
}

}  // namespace

Result<encoding::Signed> deal_rsa(const ToDealer& to_dealer, const RsaDealer& dealer,
                                  Entropy& own) {
  const ceremony::Proposal& proposal = to_dealer.proposal;
  const ceremony::Member* self = proposal.dealers().find(dealer.identity.public_key());
  if (!proposal.has_rsa_dealer() || self == nullptr)
    return fail(Code::base_differs,
                "the ceremony's proposal names another dealer for the RSA key, or none");
  if (proposal.makes_key() != (dealer.imported == nullptr)) {
    return fail(Code::base_differs,
                proposal.makes_key()
                    ? "the proposal is for a new key, and the dealer was given "
                      "one to import; if a new key was agreed, start the dealer without --from"
                    : "the proposal imports a key, and the dealer was given "
                      "none; if an import was agreed, start the dealer with --from FILE");
  }
  if (dealer.imported != nullptr &&
      (rsa_root_id(dealer.imported->modulus()) != proposal.imported_rsa_id ||
       8 * dealer.imported->modulus().size() != proposal.modulus_bits)) {
    return fail(Code::base_differs,
                "the private key does not match the CA certificate in the import proposal; give "
                "the key of that certificate");
  }
  MixedEntropy entropy(own);
  QUORATE_TRY(const Hellos hellos, hear_members(to_dealer, entropy));
  std::optional<rsa::PrivateKey> generated_key;
  if (dealer.imported == nullptr) {
    QUORATE_TRY(generated_key,
                rsa::PrivateKey::generate(proposal.modulus_bits, entropy, dealer.report));
  }
  QUORATE_TRY(const rsa::Dealt dealt,
              rsa::deal(dealer.imported == nullptr ? *generated_key : *dealer.imported,
                        proposal.target.threshold, hellos.messages.size(), entropy));
  const rsa::DealContext context{id(proposal), rsa::shape_of(dealt.sharing)};
  RsaDeal deal{dealt.sharing, {}};
  for (const rsa::Share& share : dealt.shares) {
    const Hello& hello = hellos.messages[share.holder - 1U];
    QUORATE_TRY(deal.envelopes.emplace_back(),
                rsa::seal(share, context, hello.receive_keys.front(), entropy));
  }
  const Bytes body = encode(Deal{context.ceremony, hellos.hash, self->index, std::move(deal)});
  return encoding::Signed{body, encoding::sign(dealer.identity, deal_label_of(proposal), body)};
}

Result<Signed> deal_key(const ceremony::Proposal& proposal, const std::vector<Signed>& hellos,
                        const ed25519::SigningKey& key, Entropy& entropy) {
  const ceremony::Member* holder = proposal.base.find(key.public_key());
  if (proposal.kind != ceremony::Kind::import || holder == nullptr) {
    return fail(Code::base_differs,
                "the private key does not match the public key in the import proposal; give the "
                "key that was proposed");
  }
  const auto checked = check_hellos(proposal, hellos);
  if (!checked) return Unexpected(checked.error().error);
  const auto polynomial = dkg::Polynomial::draw(key.scalar(), proposal.target.threshold, entropy);
  QUORATE_TRY(const auto envelopes,
              dkg::seal_shares(proposal.sharing(), polynomial,
                               checked->receive_keys(proposal, holder->index), entropy));
  FrostDeal deal{polynomial.commitments()};
  for (const auto& [receiver, envelope] : envelopes) deal.envelopes.push_back(envelope);
  const Bytes body = encode(Deal{id(proposal), checked->hash, holder->index, std::move(deal)});
  return Signed{body, encoding::sign(key, deal_label, body)};
}

bool may_destroy_key(const std::variant<Finished, Failed>& end) {
  const auto* failed = std::get_if<Failed>(&end);
  return failed == nullptr || (QUORATE_PLANTED(key_destroyed_early) && failed->report.certificate);
}

bool may_import_again(const ceremony::Proposal& first, const std::vector<Signed>& aborts,
                      const ceremony::Proposal& second) {
  const Id first_id = id(first);
  const auto is_left_out = [&](const ceremony::Member& member) {
    return second.target.find(member.identity) == nullptr;
  };
  const auto has_aborted = [&](const ceremony::Member& member) {
    return std::ranges::any_of(aborts, [&](const Signed& abort) {
      return is_of(first_id, abort.body) &&
             encoding::verifies(member.identity, abort_label, abort.body, abort.signature);
    });
  };
  return std::ranges::count_if(first.target.members, is_left_out) < first.target.threshold ||
         std::ranges::count_if(first.target.members, has_aborted) >= first.target.threshold;
}

}  // namespace quorate::ceremony
