#include "proto/ceremony/transcript.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/frost/receiver.h"
#include "proto/ceremony/planted.h"
#include "proto/ceremony/rsa.h"
#include "proto/encoding/layout.h"

namespace quorate::ceremony {

using frost::Identifier;

namespace {

Unexpected<Fault> fault(Code code, std::string message,
                        std::optional<Identifier> guilty = std::nullopt) {
  return Unexpected(Fault{{code, std::move(message)}, guilty});
}

std::string name_of(const Member& member) {
  return "member " + std::to_string(member.index.number());
}

// Each message signed by the member at its place. Which member a body claims to come from is looked
// at later: under somebody else's signature a wrong claim is guilt.
Checked<Done> check_signatures(const MemberSet& members, std::string_view label,
                               const std::vector<Signed>& messages) {
  if (messages.size() != members.members.size()) {
    return fault(Code::wrong_participants,
                 "wrong number of ceremony messages: a " + std::string(label) + " of each of the " +
                     std::to_string(members.members.size()) + " members is needed, " +
                     std::to_string(messages.size()) + " came");
  }
  for (std::size_t i = 0; i < messages.size(); ++i) {
    const Member& member = members.members[i];
    if (!encoding::verifies(member.identity, label, messages[i].body, messages[i].signature)) {
      return fault(Code::signature_invalid, "the " + std::string(label) + " of " + name_of(member) +
                                                " is not signed by its identity key");
    }
  }
  return Done{};
}

// A body that its member signed under this label, and yet no honest member could have sent.
Unexpected<Fault> signed_nonsense(const Member& member, const std::string& reason) {
  return fault(Code::guilty, name_of(member) + ": " + reason, member.index);
}

encoding::Hash hash_of_bodies(std::string_view label, const std::vector<Signed>& messages) {
  Bytes bodies;
  for (const Signed& message : messages) append(bodies, message.body);
  return encoding::hash(label, bodies);
}

// Who signed each of the deals.
Checked<std::vector<Member>> dealers_of(const Proposal& proposal,
                                        const std::vector<Signed>& messages) {
  const MemberSet& all = proposal.dealers();
  if (proposal.kind != Kind::reshare) {
    QUORATE_CHECK(check_signatures(all, deal_label_of(proposal), messages));
    return all.members;
  }
  if (messages.size() < all.threshold) {
    return fault(Code::wrong_participants, "wrong number of ceremony messages: the deals of " +
                                               std::to_string(all.threshold) +
                                               " members are needed, " +
                                               std::to_string(messages.size()) + " came");
  }
  std::vector<Member> dealers;
  for (const Signed& message : messages) {
    const Member* dealer = signer_of_deal(proposal, message);
    if (dealer == nullptr)
      return fault(Code::signature_invalid,
                   "invalid ceremony messages: a deal is not signed by any dealer");
    if (!dealers.empty() && dealers.back().index >= dealer->index) {
      return fault(Code::wrong_participants,
                   "invalid ceremony messages: the deals are not strictly ascending");
    }
    dealers.push_back(*dealer);
  }
  return dealers;
}

Status check_frost_deal(const Proposal& proposal, const Deal& deal) {
  const FrostDeal& dealt = deal.frost();
  if (proposal.sharing() == dkg::Sharing::reshare) {
    return dkg::check_dealt_constant(proposal.base_commitments, deal.sender, dealt.commitments);
  }
  if (!dealt.proof || QUORATE_PLANTED(unchecked_possession)) return Done{};
  return dkg::check_proof(deal.sender, dealt.commitments, *dealt.proof, deal.ceremony);
}

// All that can be checked without a share: that the dealer knows what it deals, or deals what it
// has.
Status check_dealt(const Proposal& proposal, const Deal& deal) {
  switch (proposal.algorithm()) {
    case Algorithm::ed25519: return check_frost_deal(proposal, deal);
    case Algorithm::rsa: return check_rsa_deal(proposal, deal);
  }
  QUORATE_INVARIANT(false);
}

Result<FrostDeal> read_frost_deal(encoding::Reader& reader, const Proposal& proposal) {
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

  encoding::Writer writer;
  writer.raw(deals.front().ceremony).raw(deals.front().hellos).raw(encoding::hash("deals", bodies));
  for (const ed25519::Point& commitment : outcome.commitments) writer.raw(commitment.bytes());
  Bytes seen = std::move(writer).bytes();
  if (QUORATE_PLANTED(transcript_without_deals)) seen.resize(2 * sizeof(encoding::Hash));
  return EpochRecord{proposal.root,
                     proposal.purpose,
                     proposal.target,
                     outcome.commitments,
                     encoding::hash("transcript", seen),
                     proposal.terms};
}

Result<Dealt> read_dealt(encoding::Reader& reader, const Proposal& proposal) {
  switch (proposal.algorithm()) {
    case Algorithm::ed25519: return read_frost_deal(reader, proposal);
    case Algorithm::rsa: return read_rsa_deal(reader, proposal);
  }
  QUORATE_INVARIANT(false);
}

constexpr std::size_t body_limit = std::size_t{64} * 1024;  // the largest RSA deal has 49 KiB

void put(encoding::Writer& out, const std::vector<Signed>& messages) {
  out.count(messages.size());
  for (const Signed& message : messages) out.blob(message.body).raw(message.signature);
}

Result<std::vector<Signed>> read(encoding::Reader& in, std::string_view field) {
  QUORATE_TRY(const std::uint16_t count, in.count(max_members, field));
  std::vector<Signed> messages;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView body, in.blob(body_limit, field));
    QUORATE_TRY(const ed25519::Signature signature, in.array<64>(field));
    messages.push_back({Bytes(body.begin(), body.end()), signature});
  }
  return messages;
}

}  // namespace

bool is_of(const Id& ceremony, ByteView body) {
  return body.size() >= ceremony.size() &&
         std::equal(ceremony.begin(), ceremony.end(), body.begin());
}

std::size_t position(const MemberSet& member_set, Identifier member) {
  for (std::size_t i = 0; i < member_set.members.size(); ++i) {
    if (member_set.members[i].index == member) return i;
  }
  QUORATE_INVARIANT(false);
}

const dkg::ReceivePublicKey& Hellos::receive_key(const Proposal& proposal, Identifier receiver,
                                                 Identifier dealer) const {
  const Hello& hello = messages[position(proposal.target, receiver)];
  return hello.receive_keys[position(proposal.dealers(), dealer)];
}

std::map<Identifier, dkg::ReceivePublicKey> Hellos::receive_keys(const Proposal& proposal,
                                                                 Identifier dealer) const {
  std::map<Identifier, dkg::ReceivePublicKey> keys;
  for (const Hello& hello : messages) {
    keys.emplace(hello.sender, receive_key(proposal, hello.sender, dealer));
  }
  return keys;
}

Checked<Hellos> check_hellos(const Proposal& proposal, const std::vector<Signed>& messages) {
  QUORATE_CHECK(check_signatures(proposal.target, hello_label_of(proposal), messages));
  const Id ceremony = id(proposal);
  Hellos hellos;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    const Member& member = proposal.target.members[i];
    if (!is_of(ceremony, messages[i].body)) {
      return fault(Code::ceremony_unknown,
                   "the hello of " + name_of(member) + " belongs to another ceremony");
    }
    Result<Hello> hello = decode_hello(proposal, messages[i].body);
    if (!hello) return signed_nonsense(member, hello.error().message);
    if (hello->sender != member.index) return signed_nonsense(member, "signed for another index");
    hellos.messages.push_back(std::move(*hello));
  }
  hellos.hash = hash_of_bodies("hellos", messages);
  return hellos;
}

const Member* signer_of_deal(const Proposal& proposal, const Signed& message) {
  const auto has_signed = [&](const Member& dealer) {
    return encoding::verifies(dealer.identity, deal_label_of(proposal), message.body,
                              message.signature);
  };
  // First whom it names, behind its two hashes: all but a guilty dealer cost one verification.
  const Bytes& body = message.body;
  const int named = body.size() < 66 ? 0 : body[64] * 256 + body[65];
  for (const bool is_named : {true, false}) {
    for (const Member& dealer : proposal.dealers().members) {
      if ((dealer.index.number() == named) == is_named && has_signed(dealer)) return &dealer;
    }
  }
  return nullptr;
}

Checked<Deal> check_deal(const Proposal& proposal, const encoding::Hash& hellos,
                         const Member& dealer, const Signed& message) {
  if (!is_of(id(proposal), message.body)) {
    return fault(Code::ceremony_unknown,
                 "the deal of " + name_of(dealer) + " belongs to another ceremony");
  }
  Result<Deal> deal = decode_deal(proposal, message.body);
  if (!deal) return signed_nonsense(dealer, deal.error().message);
  if (deal->sender != dealer.index) return signed_nonsense(dealer, "signed for another index");
  if (deal->hellos != hellos) {
    return fault(Code::message_differs,
                 name_of(dealer) + " saw different hello messages in this ceremony");
  }
  if (const Status constant = check_dealt(proposal, *deal); !constant) {
    return signed_nonsense(dealer, constant.error().message);
  }
  return std::move(*deal);
}

Checked<std::vector<Deal>> check_each_deal(const Proposal& proposal, const encoding::Hash& hellos,
                                           const std::vector<Signed>& messages) {
  QUORATE_TRY(const std::vector<Member> dealers, dealers_of(proposal, messages));
  std::vector<Deal> deals;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    QUORATE_TRY(Deal deal, check_deal(proposal, hellos, dealers[i], messages[i]));
    deals.push_back(std::move(deal));
  }
  return deals;
}

Checked<Deals> check_deals(const Proposal& proposal, const encoding::Hash& hellos,
                           const std::vector<Signed>& messages) {
  QUORATE_TRY(std::vector<Deal> deals, check_each_deal(proposal, hellos, messages));
  Result<EpochRecord> record = conclude(proposal, deals);
  if (!record) return Unexpected(Fault{record.error(), std::nullopt});
  return Deals{std::move(deals), std::move(*record)};
}

Checked<Done> check_confirms(const EpochRecord& record, const std::vector<Signed>& confirms) {
  QUORATE_IF_PLANTED(confirmed_by_threshold, return planted::check_confirms(record, confirms));
  QUORATE_CHECK(check_signatures(record.members, confirm_label, confirms));
  for (std::size_t i = 0; i < confirms.size(); ++i) {
    const Member& member = record.members.members[i];
    if (confirms[i].body != encode(Confirm{record.transcript, member.index})) {
      return fault(Code::message_differs, name_of(member) + " confirmed a different transcript");
    }
  }
  return Done{};
}

encoding::Hash deal_body_hash(ByteView deal_body) { return encoding::hash("deal-body", deal_body); }

// What a deal holds and what it leads to: the one place where a ceremony's messages depend on the
// root's algorithm. First the steps of Ed25519; those of RSA are in rsa.h.

// Beside the overloads of rsa.h, which an anonymous namespace would hide.
static void write_dealt(encoding::Writer& writer, const FrostDeal& deal) {
  for (const ed25519::Point& commitment : deal.commitments) writer.raw(commitment.bytes());
  if (deal.proof) writer.raw(deal.proof->bytes());
  for (const dkg::Envelope& envelope : deal.envelopes) writer.raw(envelope);
}

Bytes encode(const Deal& deal) {
  encoding::Writer writer;
  writer.raw(deal.ceremony).raw(deal.hellos);
  if (!std::holds_alternative<RsaDeal>(deal.dealt)) writer.u16(deal.sender.number());
  std::visit([&](const auto& dealt) { write_dealt(writer, dealt); }, deal.dealt);
  return std::move(writer).bytes();
}

Result<Deal> decode_deal(const Proposal& proposal, ByteView body) {
  encoding::Reader reader(body);
  QUORATE_TRY(const Id ceremony, reader.array<32>("ceremony"));
  QUORATE_TRY(const encoding::Hash hellos, reader.array<32>("hellos"));
  // The deal of a whole RSA key does not name its sender: there is only one.
  QUORATE_TRY(const std::uint16_t number, proposal.has_rsa_dealer()
                                              ? proposal.dealers().members.front().index.number()
                                              : reader.u16("sender"));
  QUORATE_TRY(const Identifier sender, Identifier::make(number));
  QUORATE_TRY(Dealt dealt, read_dealt(reader, proposal));
  QUORATE_CHECK(reader.finish("the deal"));
  return Deal{ceremony, hellos, sender, std::move(dealt)};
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

Bytes encode(const SignedTranscript& transcript) {
  encoding::Writer out;
  out.blob(transcript.proposal);
  put(out, transcript.hellos);
  put(out, transcript.deals);
  put(out, transcript.confirms);
  if (!is_create(transcript.proposal)) write_administrators(out, transcript.administrators);
  return std::move(out).bytes();
}

Result<SignedTranscript> decode_signed_transcript(ByteView bytes) {
  if (bytes.size() > certificate_limit) {
    return fail(Code::too_large,
                "a ceremony's signed transcript may have at most 2 MiB; this one is larger, so it "
                "is damaged, or its sender is faulty or malicious");
  }
  encoding::Reader in(bytes);
  QUORATE_TRY(const ByteView proposal, in.blob(body_limit, "proposal"));
  SignedTranscript transcript{Bytes(proposal.begin(), proposal.end()), {}, {}, {}};
  QUORATE_TRY(transcript.hellos, read(in, "hellos"));
  QUORATE_TRY(transcript.deals, read(in, "deals"));
  QUORATE_TRY(transcript.confirms, read(in, "confirms"));
  if (!is_create(proposal)) {
    QUORATE_TRY(transcript.administrators, read_administrators(in));
  }
  QUORATE_CHECK(in.finish("the signed transcript"));
  return transcript;
}

Checked<EpochRecord> verify(const SignedTranscript& transcript) {
  const Result<Proposal> proposal = decode_proposal(transcript.proposal);
  if (!proposal) return Unexpected(Fault{proposal.error(), std::nullopt});
  if (const Status form = check(*proposal); !form) {
    return Unexpected(Fault{form.error(), std::nullopt});
  }
  return verify(transcript, *proposal);
}

Checked<EpochRecord> verify(const SignedTranscript& transcript, const Proposal& proposal) {
  QUORATE_TRY(const Hellos hellos, check_hellos(proposal, transcript.hellos));
  QUORATE_TRY(Deals deals, check_deals(proposal, hellos.hash, transcript.deals));
  QUORATE_CHECK(check_confirms(deals.record, transcript.confirms));
  return std::move(deals.record);
}

}  // namespace quorate::ceremony
