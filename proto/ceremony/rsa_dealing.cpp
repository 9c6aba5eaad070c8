#include "proto/ceremony/rsa_dealing.h"

#include <algorithm>

#include "crypto/rsa/dealing.h"
#include "crypto/rsa/envelope.h"

namespace quorate::ceremony {

layout::Hash random_hash(const Id& ceremony, frost::Identifier sender,
                         const ByteArray<32>& random) {
  return layout::hash("rsa-random",
                      layout::Writer().raw(ceremony).u16(sender.number()).raw(random).bytes());
}

Bytes encode(const Opening& opening) {
  return layout::Writer()
      .raw(opening.ceremony)
      .raw(opening.hellos)
      .u16(opening.sender.number())
      .raw(opening.random)
      .bytes();
}

Checked<Opening> check_opening(const Hellos& hellos, const Member& member, const Signed& message) {
  const auto refused = [&](Code code, const std::string& why) {
    return tl::unexpected(
        Fault{{code, "the opening of member " + std::to_string(member.index.number()) + why},
              code == Code::guilty ? std::optional(member.index) : std::nullopt});
  };
  if (!layout::verifies(member.identity, opening_label, message.body, message.signature))
    return refused(Code::signature_invalid, " is not signed by its identity key");
  const Hello& hello = hellos.messages.at(member.index.number() - 1U);
  layout::Reader reader(message.body);
  if (reader.array<32>("ceremony") != hello.ceremony || reader.array<32>("hellos") != hellos.hash)
    return refused(Code::message_differs, " answers other hellos than these");
  const Result<std::uint16_t> sender = reader.u16("sender");
  const Result<ByteArray<32>> random = reader.array<32>("random");
  if (sender != member.index.number() || !random || reader.left() != 0 ||
      random_hash(hello.ceremony, member.index, *random) != hello.random_hash) {
    return refused(Code::guilty, " has other bytes than its hello promised");
  }
  return Opening{hello.ceremony, hellos.hash, member.index, *random};
}

void write_rsa_deal(layout::Writer& writer, const RsaDeal& deal) {
  const rsa::Sharing& sharing = deal.sharing;
  const auto padded = [&](const Bytes& number) {
    writer.raw(rsa::Integer(number).bytes(sharing.modulus.size()));
  };
  writer.raw(sharing.modulus);
  padded(sharing.base);
  std::ranges::for_each(sharing.verification_keys, padded);
  for (const Bytes& envelope : deal.envelopes) writer.raw(envelope);
}

Result<RsaDeal> read_rsa_deal(layout::Reader& reader, const Proposal& proposal) {
  const rsa::Shape shape{proposal.modulus_bits, proposal.target.threshold,
                         proposal.target.members.size()};
  const auto for_each_member = [&](std::size_t size,
                                   std::string_view field) -> Result<std::vector<Bytes>> {
    std::vector<Bytes> all(shape.members);
    for (Bytes& one : all) {
      QUORATE_TRY(const ByteView bytes, reader.raw(size, field));
      append(one, bytes);
    }
    return all;
  };
  QUORATE_TRY(const ByteView modulus, reader.raw(shape.modulus_bits / 8, "modulus"));
  if (rsa::Integer(modulus).bits() != shape.modulus_bits)
    return fail(Code::malformed, "the modulus is shorter than proposed");
  QUORATE_TRY(const ByteView base, reader.raw(modulus.size(), "base"));
  QUORATE_TRY(const auto keys, for_each_member(modulus.size(), "verification key"));
  QUORATE_TRY(auto envelopes, for_each_member(rsa::envelope_size(shape), "envelope"));
  QUORATE_CHECK(reader.finish("the deal"));
  return RsaDeal{rsa::fresh_sharing(modulus, proposal.target.threshold, base, keys),
                 std::move(envelopes)};
}

Status check_rsa_deal(const Proposal& proposal, const RsaDeal& deal) {
  if (!proposal.makes_key() && rsa_root_id(deal.sharing.modulus) != proposal.imported_rsa_id) {
    return fail(Code::deal_invalid, "it dealt another key than the proposal imports");
  }
  return rsa::check_sharing(deal.sharing);
}

EpochRecord conclude_rsa(const Proposal& proposal, const Deal& deal) {
  const layout::Hash transcript = layout::hash(
      "rsa-transcript", {deal.ceremony, deal.hellos, layout::hash("deals", encode(deal))});
  const auto origin = proposal.is_imported() ? RsaKey::Origin::imported : RsaKey::Origin::dealt;
  return {proposal.root,
          proposal.purpose,
          proposal.target,
          {},
          transcript,
          proposal.terms,
          RsaKey::of(origin, deal.rsa->sharing)};
}

}  // namespace quorate::ceremony
