#include "proto/ceremony/rsa.h"

#include <algorithm>

#include "crypto/rsa/dealing.h"
#include "crypto/rsa/envelope.h"
#include "proto/ssh/armour.h"

namespace quorate::ceremony {
namespace {

// At 4096 bits, with shares of twice that.
constexpr std::size_t rsa_partial_limit = 512;
constexpr std::size_t response_limit = 1089;

}  // namespace

Bytes proof_context(const RsaContext& context) {
  return encoding::Writer().raw(context.root_id).u64(context.epoch).raw(context.request_id).bytes();
}

Bytes body_bytes(const RsaBody& body) {
  encoding::Writer out;
  out.raw(proof_context(body.context))
      .raw(body.document)
      .u16(body.sender.number())
      .blob(body.partial);
  if (body.proof) out.raw(body.proof->challenge).blob(body.proof->response);
  return std::move(out).bytes();
}

encoding::Signed sign(const ed25519::SigningKey& identity, const RsaBody& body) {
  const Bytes bytes = body_bytes(body);
  return {bytes, encoding::sign(identity, body.label(), bytes)};
}

Result<RsaBody> decode_rsa_body(ByteView bytes) {
  encoding::Reader in(bytes);
  RsaContext context{};
  QUORATE_TRY(context.root_id, in.array<32>("root id"));
  QUORATE_TRY(context.epoch, in.u64("epoch"));
  QUORATE_TRY(context.request_id, in.array<32>("request id"));
  QUORATE_TRY(const encoding::Hash document, in.array<32>("document"));
  QUORATE_TRY(const std::uint16_t number, in.u16("sender"));
  QUORATE_TRY(const frost::Identifier sender, frost::Identifier::make(number));
  QUORATE_TRY(const ByteView partial, in.blob(rsa_partial_limit, "partial"));
  RsaBody body{context, document, sender, Bytes(partial.begin(), partial.end())};
  if (in.left() == 0) return body;
  QUORATE_TRY(const ByteArray<32> challenge, in.array<32>("c"));
  QUORATE_TRY(const ByteView response, in.blob(response_limit, "z"));
  QUORATE_CHECK(in.finish("the proof"));
  if (!response.empty() && response.front() == 0)
    return fail(Code::malformed,
                "malformed proof of an RSA partial signature: z has a leading zero");
  body.proof = {challenge, Bytes(response.begin(), response.end())};
  return body;
}

namespace {

// Of all deals together. The rest of a certificate, and of a message of 1 MiB, takes less than 256
// KiB.
constexpr std::size_t sub_deals_limit = std::size_t{768} * 1024;

Result<std::vector<Bytes>> read_equally_long(encoding::Reader& reader, std::size_t count,
                                             std::size_t size, std::string_view field) {
  std::vector<Bytes> all(count);
  for (Bytes& value : all) {
    QUORATE_TRY(const ByteView bytes, reader.raw(size, field));
    append(value, bytes);
  }
  return all;
}

Result<RsaDeal> read_whole_key_deal(encoding::Reader& reader, const Proposal& proposal) {
  const rsa::Shape shape{proposal.modulus_bits, proposal.target.threshold,
                         proposal.target.members.size()};
  QUORATE_TRY(const ByteView modulus, reader.raw(shape.modulus_bits / 8, "modulus"));
  if (rsa::Integer(modulus).bits() != shape.modulus_bits)
    return fail(Code::malformed, "invalid RSA deal: the modulus is shorter than proposed");
  QUORATE_TRY(const ByteView base, reader.raw(modulus.size(), "base"));
  QUORATE_TRY(const auto keys,
              read_equally_long(reader, shape.members, modulus.size(), "verification key"));
  QUORATE_TRY(auto envelopes,
              read_equally_long(reader, shape.members, rsa::envelope_size(shape), "envelope"));
  return RsaDeal{rsa::fresh_sharing(modulus, proposal.target.threshold, base, keys),
                 std::move(envelopes)};
}

Result<rsa::SubDeal> read_sub_deal(encoding::Reader& reader, const Proposal& proposal) {
  const rsa::Change change = rsa_change(proposal);
  rsa::SubDeal deal;
  QUORATE_TRY(deal.commitments, read_equally_long(reader, change.threshold - 1U,
                                                  change.base.modulus.size(), "commitment"));
  QUORATE_TRY(deal.envelopes,
              read_equally_long(reader, change.members, rsa::envelope_size(sub_share_bits(change)),
                                "envelope"));
  return deal;
}

constexpr std::string_view to_dealer_label = "QUORATE TO DEALER";
constexpr std::string_view from_dealer_label = "QUORATE DEALT";

Result<ToDealer> decode_carried(std::string_view label, std::string_view text) {
  QUORATE_TRY(const Bytes bytes, ssh::from_armour(label, text, dealer_file_limit));
  QUORATE_TRY(SignedTranscript parts, decode_signed_transcript(bytes));
  QUORATE_TRY(Proposal proposal, decode_proposal(parts.proposal));
  QUORATE_CHECK(check(proposal));
  if (proposal.kind != Kind::deal && proposal.kind != Kind::import)
    return fail(Code::malformed,
                "the dealer file's ceremony is not a deal or an import of an RSA key");
  parts.hellos.insert(parts.hellos.end(), parts.deals.begin(), parts.deals.end());
  return ToDealer{std::move(proposal), std::move(parts.hellos)};
}

}  // namespace

encoding::Hash random_hash(const Id& ceremony, frost::Identifier sender,
                           const ByteArray<32>& random) {
  return encoding::hash("rsa-random",
                        encoding::Writer().raw(ceremony).u16(sender.number()).raw(random).bytes());
}

Bytes encode(const Opening& opening) {
  return encoding::Writer()
      .raw(opening.ceremony)
      .raw(opening.hellos)
      .u16(opening.sender.number())
      .raw(opening.random)
      .bytes();
}

Checked<Opening> check_opening(const Hellos& hellos, const Member& member, const Signed& message) {
  const auto refused = [&](Code code, const std::string& reason) {
    return Unexpected(
        Fault{{code, "the opening of member " + std::to_string(member.index.number()) + reason},
              code == Code::guilty ? std::optional(member.index) : std::nullopt});
  };
  if (!encoding::verifies(member.identity, opening_label, message.body, message.signature))
    return refused(Code::signature_invalid, " is not signed by its identity key");
  const Hello& hello = hellos.messages.at(member.index.number() - 1U);
  encoding::Reader reader(message.body);
  if (reader.array<32>("ceremony") != hello.ceremony || reader.array<32>("hellos") != hellos.hash)
    return refused(Code::message_differs, " was made for different hello messages");
  const Result<std::uint16_t> sender = reader.u16("sender");
  const Result<ByteArray<32>> random = reader.array<32>("random");
  if (sender != member.index.number() || !random || reader.left() != 0 ||
      random_hash(hello.ceremony, member.index, *random) != hello.random_hash) {
    return refused(Code::guilty, " does not match the hash in its hello");
  }
  return Opening{hello.ceremony, hellos.hash, member.index, *random};
}

void write_dealt(encoding::Writer& writer, const RsaDeal& deal) {
  const rsa::Sharing& sharing = deal.sharing;
  const auto padded = [&](const Bytes& number) {
    writer.raw(rsa::Integer(number).bytes(sharing.modulus.size()));
  };
  writer.raw(sharing.modulus);
  padded(sharing.base);
  std::ranges::for_each(sharing.verification_keys, padded);
  for (const Bytes& envelope : deal.envelopes) writer.raw(envelope);
}

Result<Dealt> read_rsa_deal(encoding::Reader& reader, const Proposal& proposal) {
  if (proposal.has_rsa_dealer()) return read_whole_key_deal(reader, proposal);
  return read_sub_deal(reader, proposal);
}

Status check_rsa_deal(const Proposal& proposal, const Deal& deal) {
  if (!proposal.has_rsa_dealer())
    return rsa::check_commitments(rsa_change(proposal), get_alternative<rsa::SubDeal>(deal.dealt));
  const rsa::Sharing& sharing = get_alternative<RsaDeal>(deal.dealt).sharing;
  if (!proposal.makes_key() && rsa_root_id(sharing.modulus) != proposal.imported_rsa_id) {
    return fail(Code::deal_invalid,
                "the dealer dealt another RSA key than the one that the proposal imports");
  }
  return rsa::check_sharing(sharing);
}

bool deals_right_rsa_share(const Proposal& proposal, const Deal& deal, frost::Identifier receiver,
                           const dkg::ReceiveKey& key) {
  const rsa::Delivery delivery{deal.ceremony, deal.sender.number(), receiver.number()};
  return rsa::open_sub_share(rsa_change(proposal), delivery,
                             get_alternative<rsa::SubDeal>(deal.dealt), key)
      .has_value();
}

rsa::Change rsa_change(const Proposal& proposal) {
  return {*proposal.base_sharing, proposal.kind == Kind::refresh, proposal.target.threshold,
          proposal.target.members.size()};
}

rsa::SubDeals sub_deals_of(const std::vector<Deal>& deals) {
  rsa::SubDeals all;
  for (const Deal& deal : deals)
    all.emplace(deal.sender.number(), get_alternative<rsa::SubDeal>(deal.dealt));
  return all;
}

Status check_rsa_change(const Proposal& proposal) {
  QUORATE_CHECK(check_rsa_members(proposal.target));
  const rsa::Change change = rsa_change(proposal);
  QUORATE_CHECK(rsa::check_change(change));
  const std::size_t of_one = (change.threshold - 1U) * change.base.modulus.size() +
                             change.members * rsa::envelope_size(sub_share_bits(change));
  if (of_one * proposal.base.members.size() <= sub_deals_limit) return Done{};
  return fail(
      Code::limits,
      "with this RSA key size and number of members, the deals would not fit into a message; "
      "reshare to fewer members");
}

void write_dealt(encoding::Writer& writer, const rsa::SubDeal& deal) {
  for (const Bytes& commitment : deal.commitments) writer.raw(commitment);
  for (const Bytes& envelope : deal.envelopes) writer.raw(envelope);
}

Result<EpochRecord> conclude_rsa(const Proposal& proposal, const std::vector<Deal>& deals) {
  const Deal& first = deals.front();
  QUORATE_TRY(rsa::Sharing sharing,
              proposal.has_rsa_dealer()
                  ? get_alternative<RsaDeal>(first.dealt).sharing
                  : rsa::next_sharing(rsa_change(proposal), sub_deals_of(deals)));
  Bytes bodies;
  for (const Deal& deal : deals) append(bodies, encode(deal));
  const encoding::Hash transcript = encoding::hash(
      "rsa-transcript", {first.ceremony, first.hellos, encoding::hash("deals", bodies)});
  return EpochRecord{proposal.root,   proposal.purpose,
                     proposal.target, RsaKey::of(origin_of(proposal), std::move(sharing)),
                     transcript,      proposal.terms};
}

std::string armour(const ToDealer& file) {
  SignedTranscript parts{encode(file.proposal), {}, {}, {}};
  for (const Signed& message : file.messages) {
    (parts.hellos.size() < file.proposal.target.members.size() ? parts.hellos : parts.deals)
        .push_back(message);
  }
  return ssh::armour(to_dealer_label, encode(parts));
}

std::string armour(const FromDealer& file) {
  return ssh::armour(from_dealer_label,
                     encode(SignedTranscript{encode(file.proposal), {}, {file.deal}, {}}));
}

Result<ToDealer> decode_to_dealer(std::string_view text) {
  return decode_carried(to_dealer_label, text);
}

Result<FromDealer> decode_from_dealer(std::string_view text) {
  QUORATE_TRY(ToDealer file, decode_carried(from_dealer_label, text));
  if (file.messages.size() != 1 || !is_of(id(file.proposal), file.messages.front().body) ||
      signer_of_deal(file.proposal, file.messages.front()) == nullptr) {
    return fail(Code::signature_invalid,
                "it holds no deal that the dealer has signed for its proposal; the file is damaged "
                "or was changed after dealing");
  }
  return FromDealer{std::move(file.proposal), std::move(file.messages.front())};
}

}  // namespace quorate::ceremony
