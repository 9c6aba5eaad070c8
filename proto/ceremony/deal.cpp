// What a deal holds and what it leads to: the one place where a ceremony's messages depend on the
// root's algorithm. First the steps of Ed25519; those of RSA are in rsa_dealing.h.

#include "crypto/base/plant.h"
#include "crypto/frost/receiver.h"
#include "proto/ceremony/known_points.h"
#include "proto/ceremony/rsa_dealing.h"

namespace quorate::ceremony {

using frost::Identifier;

// Beside the overloads of rsa_dealing.h, which an anonymous namespace would hide.
static void write_dealt(layout::Writer& writer, const FrostDeal& deal) {
  for (const ed25519::Point& commitment : deal.commitments) writer.raw(commitment.bytes());
  if (deal.proof) writer.raw(deal.proof->bytes());
  for (const dkg::Envelope& envelope : deal.envelopes) writer.raw(envelope);
}

namespace {

Result<FrostDeal> read_frost_deal(layout::Reader& reader, const Proposal& proposal) {
  const std::size_t members = proposal.target.members.size();
  const bool has_proof = proposal.kind == Kind::create;
  std::size_t count = dkg::commitments_of_a_deal(proposal.sharing(), proposal.target.threshold);
  if (has_proof && QUORATE_PLANTED(unchecked_threshold))
    count = (reader.left() - 64 - 80 * members) / 32;
  if (QUORATE_PLANTED(refresh_with_constant) && proposal.kind == Kind::refresh &&
      reader.left() > 32 * count + 80 * members) {
    ++count;
  }
  dkg::Commitments commitments;
  for (std::size_t k = 0; k < count; ++k) {
    QUORATE_TRY(const ByteView bytes, reader.raw(32, "commitment"));
    QUORATE_TRY(const ed25519::Point commitment, parse_known_point_vartime(bytes));
    commitments.push_back(commitment);
  }
  std::optional<dkg::Proof> proof;
  if (has_proof) {
    QUORATE_TRY(const ByteView proof_bytes, reader.raw(64, "proof"));
    QUORATE_TRY(proof, dkg::Proof::parse(proof_bytes));
  }
  std::vector<dkg::Envelope> envelopes;
  for (std::size_t i = 0; i < members; ++i) {
    QUORATE_TRY(const dkg::Envelope envelope, reader.array<80>("envelope"));
    envelopes.push_back(envelope);
  }
  return FrostDeal{std::move(commitments), proof, std::move(envelopes)};
}

Status check_frost_deal(const Proposal& proposal, const Deal& deal) {
  const FrostDeal& dealt = deal.frost();
  if (proposal.sharing() == dkg::Sharing::reshare) {
    return dkg::check_dealt_constant(proposal.base_commitments, deal.sender, dealt.commitments);
  }
  if (!dealt.proof || QUORATE_PLANTED(unchecked_possession)) return Done{};
  return dkg::check_proof(deal.sender, dealt.commitments, *dealt.proof, deal.ceremony);
}

// The three questions of docs/protocol/ceremonies.md, "Blame", in their order.
bool deals_right_frost_share(const Proposal& proposal, const FrostDeal& deal, Identifier receiver,
                             const dkg::ReceiveKey& key) {
  // It fails where the envelope does not open, or holds no canonical scalar.
  const auto share = dkg::open(deal.envelopes[position(proposal.target, receiver)], key);
  return share && dkg::check_dealt_share(proposal.sharing(), receiver, *share, deal.commitments);
}

Result<EpochRecord> conclude_frost(const Proposal& proposal, const std::vector<Deal>& deals) {
  std::map<Identifier, dkg::Commitments> commitments;
  Bytes bodies;
  for (const Deal& deal : deals) {
    commitments.emplace(deal.sender, deal.frost().commitments);
    append(bodies, encode(deal));
  }
  std::vector<Identifier> members;
  for (const Member& member : proposal.target.members) members.push_back(member.index);
  QUORATE_TRY(const dkg::Outcome outcome,
              dkg::combine(proposal.sharing(), proposal.base_commitments, commitments, members));

  layout::Writer writer;
  writer.raw(deals.front().ceremony).raw(deals.front().hellos).raw(layout::hash("deals", bodies));
  for (const ed25519::Point& commitment : outcome.commitments) writer.raw(commitment.bytes());
  Bytes seen = std::move(writer).bytes();
  if (QUORATE_PLANTED(transcript_without_deals)) seen.resize(2 * sizeof(layout::Hash));
  return EpochRecord{proposal.root,
                     proposal.purpose,
                     proposal.target,
                     outcome.commitments,
                     layout::hash("transcript", seen),
                     proposal.terms};
}

Result<Dealt> read_dealt(layout::Reader& reader, const Proposal& proposal) {
  switch (proposal.algorithm()) {
    case Algorithm::ed25519: return read_frost_deal(reader, proposal);
    case Algorithm::rsa: return read_rsa_deal(reader, proposal);
  }
  QUORATE_INVARIANT(false);
}

}  // namespace

Bytes encode(const Deal& deal) {
  layout::Writer writer;
  writer.raw(deal.ceremony).raw(deal.hellos);
  if (!std::holds_alternative<RsaDeal>(deal.dealt)) writer.u16(deal.sender.number());
  std::visit([&](const auto& dealt) { write_dealt(writer, dealt); }, deal.dealt);
  return std::move(writer).bytes();
}

Result<Deal> decode_deal(const Proposal& proposal, ByteView body) {
  layout::Reader reader(body);
  QUORATE_TRY(const Id ceremony, reader.array<32>("ceremony"));
  QUORATE_TRY(const layout::Hash hellos, reader.array<32>("hellos"));
  // The deal of a whole RSA key does not name its sender: there is only one.
  QUORATE_TRY(const std::uint16_t number, proposal.has_rsa_dealer()
                                              ? proposal.dealers().members.front().index.number()
                                              : reader.u16("sender"));
  QUORATE_TRY(const Identifier sender, Identifier::make(number));
  QUORATE_TRY(Dealt dealt, read_dealt(reader, proposal));
  QUORATE_CHECK(reader.finish("the deal"));
  return Deal{ceremony, hellos, sender, std::move(dealt)};
}

Status check_dealt(const Proposal& proposal, const Deal& deal) {
  switch (proposal.algorithm()) {
    case Algorithm::ed25519: return check_frost_deal(proposal, deal);
    case Algorithm::rsa: return check_rsa_deal(proposal, deal);
  }
  QUORATE_INVARIANT(false);
}

bool deals_right_share(const Proposal& proposal, const Deal& deal, Identifier receiver,
                       const dkg::ReceiveKey& key) {
  switch (proposal.algorithm()) {
    case Algorithm::ed25519: return deals_right_frost_share(proposal, deal.frost(), receiver, key);
    case Algorithm::rsa: return deals_right_rsa_share(proposal, deal, receiver, key);
  }
  QUORATE_INVARIANT(false);
}

Result<EpochRecord> conclude(const Proposal& proposal, const std::vector<Deal>& deals) {
  switch (proposal.algorithm()) {
    case Algorithm::ed25519: return conclude_frost(proposal, deals);
    case Algorithm::rsa: return conclude_rsa(proposal, deals);
  }
  QUORATE_INVARIANT(false);
}

}  // namespace quorate::ceremony
