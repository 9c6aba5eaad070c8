#include "proto/ceremony/blame.h"

#include <algorithm>

#include "crypto/frost/aggregator.h"
#include "crypto/rsa/partial.h"
#include "proto/ceremony/rsa.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/armour.h"

namespace quorate::ceremony {
namespace {

// Of this record and document, and signed by the member that it names.
Result<RsaBody> read_rsa_body(const WrongPartial& evidence, const encoding::Signed& message) {
  QUORATE_TRY(RsaBody body, decode_rsa_body(message.body));
  if (body.context.root_id != evidence.record.root_id() ||
      body.context.epoch != evidence.record.members.epoch ||
      body.document != encoding::document(evidence.to_be_signed)) {
    return fail(Code::message_differs,
                "the partial signature in the evidence belongs to another root, epoch or document");
  }
  const ceremony::Member* sender = evidence.record.members.find(body.sender);
  if (sender == nullptr)
    return fail(Code::wrong_participants,
                "the partial signature in the evidence is not from a member of the root");
  if (!encoding::verifies(sender->identity, body.label(), message.body, message.signature)) {
    return fail(
        Code::signature_invalid,
        "in the blame evidence, the partial signature or its proof is not signed by its sender; "
        "the evidence is damaged or forged, and proves nothing against that member");
  }
  return body;
}

Result<Conviction> validate_rsa(const WrongPartial& evidence) {
  const rsa::Sharing& sharing = evidence.record.rsa_key().sharing;
  QUORATE_TRY(const RsaBody first, read_rsa_body(evidence, evidence.partial));
  const Conviction guilty{*evidence.record.members.find(first.sender), first.context.request_id,
                          first.document};
  const rsa::Padded message = rsa::Padded::pkcs1(sharing, evidence.to_be_signed);
  // A dealer who chose a small prime can find such a document, and every honest partial of it would
  // look wrong.
  if (!rsa::Modulus(rsa::Integer(sharing.modulus)).is_unit(message.number())) {
    return fail(Code::deal_invalid,
                "the signed document reveals a factor of the root's RSA modulus, so a wrong "
                "partial signature for it proves nothing against a member");
  }
  if (!rsa::can_be_partial(sharing, first.partial)) return guilty;
  if (evidence.proof) {
    QUORATE_TRY(const RsaBody second, read_rsa_body(evidence, *evidence.proof));
    if (second.sender != first.sender || second.context != first.context)
      return fail(Code::message_differs,
                  "the proof in the evidence belongs to another member or request than the partial "
                  "signature");
    if (!rsa::is_same_partial(sharing, first.partial, second.partial)) return guilty;
    if (second.proof) {
      const Bytes context = proof_context(first.context);
      if (!rsa::verifies({sharing, message, first.sender.number(), first.partial, context},
                         *second.proof))
        return guilty;
      return fail(Code::partial_invalid, "the proof verifies: no node is at fault");
    }
  }
  return fail(Code::evidence_missing,
              "the evidence lacks the member's proof of correctness, which is needed to show that "
              "an RSA partial signature is wrong");
}

Result<Conviction> validate_frost(const WrongPartial& evidence) {
  QUORATE_TRY(
      const frost::Package package,
      frost::Package::make(evidence.record.quorum(), evidence.to_be_signed, evidence.commitments));
  QUORATE_TRY(const PartialBody body, decode_partial(evidence.partial.body));
  if (body.session != ceremony::session(evidence.record.root_id(), package)) {
    return fail(Code::message_differs,
                "the partial signature in the evidence belongs to another signing session");
  }
  const ceremony::Member* sender = evidence.record.members.find(body.partial.signer);
  if (sender == nullptr || package.find(body.partial.signer) == nullptr) {
    return fail(Code::wrong_participants,
                "the partial signature in the evidence is not from a signer of its session");
  }
  if (!ceremony::is_signed_by(sender->identity, evidence.partial, evidence.slice)) {
    return fail(Code::signature_invalid,
                "the partial signature in the evidence is not signed by the member that it names");
  }
  QUORATE_TRY(const frost::VerificationShares shares, evidence.record.verification_shares());
  if (frost::check(body.partial, package, shares.at(sender->index))) {
    return fail(Code::partial_invalid, "the partial signature is valid: no node is at fault");
  }
  return Conviction{*sender, body.session, encoding::document(evidence.to_be_signed)};
}

Result<Conviction> find_faulty_signer(const WrongPartial& evidence) {
  switch (evidence.record.algorithm()) {
    case Algorithm::ed25519: return validate_frost(evidence);
    case Algorithm::rsa: return validate_rsa(evidence);
  }
  QUORATE_INVARIANT(false);
}

constexpr std::string_view blame_armour_label = "QUORATE BLAME";
constexpr std::uint8_t version = 1;
constexpr std::size_t max_blame_members = 64;
// The other kinds are the numbers of the algorithms.
constexpr std::uint8_t kind_of_brief_answer = 0x81;

// How long the parts of the evidence may be, by the kind that it names: its root's algorithm.
struct PartLimits {
  std::size_t record;
  std::size_t body;
};
std::optional<PartLimits> limits_of(Algorithm kind) {
  switch (kind) {
    case Algorithm::ed25519: return PartLimits{std::size_t{16} * 1024, 256};
    case Algorithm::rsa: return PartLimits{std::size_t{32} * 1024, rsa_body_limit};
  }
  return std::nullopt;
}

void put_field(encoding::Writer& out, const frost::Commitment& commitment) {
  out.u16(commitment.signer.number())
      .raw(commitment.hiding.bytes())
      .raw(commitment.binding.bytes());
}

Result<frost::Commitment> read_commitment(encoding::Reader& in) {
  QUORATE_TRY(const std::uint16_t number, in.u16("participant"));
  QUORATE_TRY(const frost::Identifier signer, frost::Identifier::make(number));
  QUORATE_TRY(const ByteView hiding, in.raw(32, "hiding commitment"));
  QUORATE_TRY(const ByteView binding, in.raw(32, "binding commitment"));
  QUORATE_TRY(const ed25519::Point hiding_point, ed25519::Point::parse(hiding));
  QUORATE_TRY(const ed25519::Point binding_point, ed25519::Point::parse(binding));
  return frost::Commitment{signer, hiding_point, binding_point};
}

Result<encoding::Signed> read_signed(encoding::Reader& in, std::size_t limit) {
  QUORATE_TRY(const ByteView body, in.blob(limit, "partial body"));
  QUORATE_TRY(const ed25519::Signature signature, in.array<64>("signature"));
  return encoding::Signed{Bytes(body.begin(), body.end()), signature};
}

void put_field(encoding::Writer& out, const IndexInSlice& slice) {
  out.u32(slice.size).raw(slice.root).u32(slice.leaf_index).count(slice.path.size());
  for (const encoding::Hash& hash : slice.path) out.raw(hash);
}

Result<IndexInSlice> read_slice(encoding::Reader& in) {
  IndexInSlice slice{};
  QUORATE_TRY(slice.size, in.u32("the slice's size"));
  QUORATE_TRY(slice.root, in.array<32>("the slice's root"));
  QUORATE_TRY(slice.leaf_index, in.u32("the index in the slice"));
  QUORATE_TRY(const std::uint16_t hashes, in.count(slice_path_limit, "the slice's path"));
  slice.path.resize(hashes);
  for (encoding::Hash& hash : slice.path) {
    QUORATE_TRY(hash, in.array<32>("the slice's path"));
  }
  return slice;
}

}  // namespace

Result<frost::Identifier> verify_blame(const WrongPartial& evidence) {
  QUORATE_TRY(const Conviction guilty, find_faulty_signer(evidence));
  return guilty.liar.index;
}

Result<Conviction> prove_blame(const WrongPartial& evidence) {
  QUORATE_TRY(const Conviction guilty, find_faulty_signer(evidence));
  if (!evidence.certificate) {
    return fail(Code::evidence_missing,
                "it lacks the signed transcript of the root's ceremony, so nothing proves that "
                "this record belongs to a root");
  }
  const auto certified = ceremony::verify(*evidence.certificate);
  if (!certified) {
    Error error = certified.error().error;
    error.message = "the ceremony's signed transcript is not valid: " + error.message;
    return Unexpected(std::move(error));
  }
  if (*certified != evidence.record) {
    return fail(
        Code::message_differs,
        "the signed transcript is for another root or epoch than the record in the blame file");
  }
  return guilty;
}

// The evidence as bytes, and as a file.

Bytes encode(const WrongPartial& evidence) {
  encoding::Writer out;
  out.u8(version).u8(evidence.slice ? kind_of_brief_answer
                                    : static_cast<std::uint8_t>(evidence.record.algorithm()));
  out.blob(ceremony::encode(evidence.record)).blob(evidence.to_be_signed);
  if (evidence.record.signs_in_sessions()) out.count(evidence.commitments.size());
  for (const frost::Commitment& commitment : evidence.commitments) put_field(out, commitment);
  out.blob(evidence.partial.body).raw(evidence.partial.signature);
  if (evidence.slice) put_field(out, *evidence.slice);
  if (!evidence.record.signs_in_sessions()) {
    const encoding::Signed proof = evidence.proof.value_or(encoding::Signed{});
    out.blob(proof.body).raw(proof.signature);
  }
  out.u8(evidence.certificate ? 1 : 0);
  if (evidence.certificate) out.blob(ceremony::encode(*evidence.certificate));
  return std::move(out).bytes();
}

Result<WrongPartial> decode_blame(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint8_t found_version, in.u8("version"));
  QUORATE_TRY(const std::uint8_t kind, in.u8("kind"));
  const Algorithm algorithm = kind == kind_of_brief_answer ? Algorithm::ed25519 : Algorithm{kind};
  const std::optional<PartLimits> limits = limits_of(algorithm);
  if (found_version != version || !limits) {
    return fail(Code::malformed,
                "the blame file has a version or kind that this release can't read; it is damaged, "
                "or from a newer release");
  }
  QUORATE_TRY(const ByteView record_bytes, in.blob(limits->record, "epoch record"));
  QUORATE_TRY(ceremony::EpochRecord record, decode_epoch_record(record_bytes));
  if (record.algorithm() != algorithm)
    return fail(Code::malformed,
                "malformed blame file: its kind of evidence does not match the root's algorithm");
  QUORATE_TRY(const ByteView to_be_signed, in.blob(to_be_signed_limit, "signed bytes"));
  QUORATE_TRY(const std::uint16_t count, record.signs_in_sessions()
                                             ? in.count(max_blame_members, "commitments")
                                             : std::uint16_t{0});
  std::vector<frost::Commitment> commitments;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(frost::Commitment commitment, read_commitment(in));
    commitments.push_back(commitment);
  }
  QUORATE_TRY(encoding::Signed partial, read_signed(in, limits->body));
  std::optional<IndexInSlice> slice;
  if (kind == kind_of_brief_answer) {
    QUORATE_TRY(slice, read_slice(in));
  }
  std::optional<encoding::Signed> proof;
  if (!record.signs_in_sessions()) {
    QUORATE_TRY(proof, read_signed(in, limits->body));
    if (proof == encoding::Signed{}) proof.reset();
  }
  QUORATE_TRY(const std::uint8_t has_certificate, in.u8("certificate"));
  if (has_certificate > 1) {
    return fail(Code::malformed,
                "malformed blame file: expected 0 or 1 as the flag for its signed transcript");
  }
  std::optional<ceremony::SignedTranscript> transcript;
  if (has_certificate == 1) {
    QUORATE_TRY(const ByteView inside, in.blob(certificate_limit, "certificate"));
    QUORATE_TRY(transcript, decode_signed_transcript(inside));
  }
  QUORATE_CHECK(in.finish("the evidence"));
  return WrongPartial{std::move(record),      Bytes(to_be_signed.begin(), to_be_signed.end()),
                      std::move(commitments), std::move(partial),
                      std::move(transcript),  std::move(proof),
                      std::move(slice)};
}

std::string armour_blame(const WrongPartial& evidence) {
  return ssh::armour(blame_armour_label, encode(evidence));
}

Result<WrongPartial> decode_armoured_blame(std::string_view file) {
  QUORATE_TRY(const Bytes bytes, ssh::from_armour(blame_armour_label, file, blame_size_limit));
  return decode_blame(bytes);
}

using frost::Identifier;

namespace {

Status check_is_of(const Id& ceremony, ByteView body) {
  if (!is_of(ceremony, body))
    return fail(Code::ceremony_unknown,
                "the evidence against a member belongs to another ceremony");
  return Done{};
}

std::optional<AbortReason> if_needed(const Proposal& proposal, Role role, AbortReason reason) {
  return is_needed(proposal, role) ? std::optional(reason) : std::nullopt;
}

Result<std::optional<AbortReason>> validate_alone(const Proposal& proposal,
                                                  const std::vector<Signed>& hellos,
                                                  const Signed& message) {
  const auto nothing = fail(
      Code::malformed,
      "the ceremony message given as evidence does not show that a member aborted or misbehaved");
  if (!is_of(id(proposal), message.body)) return nothing;
  for (const Member& member : proposal.target.members) {
    if (encoding::verifies(member.identity, abort_label, message.body, message.signature)) {
      QUORATE_TRY(const Abort abort, decode_abort(message.body));
      return std::optional(abort.reason);
    }
    if (encoding::verifies(member.identity, hello_label_of(proposal), message.body,
                           message.signature)) {
      const Result<Hello> hello = decode_hello(proposal, message.body);
      if (hello && hello->sender == member.index) return nothing;
      return std::optional(AbortReason::guilty_message);
    }
  }
  const Checked<Hellos> checked_hellos = check_hellos(proposal, hellos);
  const auto has_opened_falsely = [&](const Member& member) {
    const Checked<Opening> opening = check_opening(*checked_hellos, member, message);
    return !opening && opening.error().guilty;
  };
  if (proposal.has_rsa_dealer() && checked_hellos &&
      std::ranges::any_of(proposal.target.members, has_opened_falsely))
    return std::optional(AbortReason::guilty_message);
  const Member* dealer = signer_of_deal(proposal, message);
  if (dealer == nullptr) return nothing;
  const auto deal = check_deal(proposal, checked_hellos ? checked_hellos->hash : encoding::Hash{},
                               *dealer, message);
  if (deal || !deal.error().guilty) return nothing;
  return if_needed(proposal, Role::dealer, AbortReason::guilty_message);
}

bool is_complaint_about(const Signed& deal, const Signed& message) {
  const Result<Complaint> complaint = decode_complaint(message.body);
  return complaint && complaint->deal_body == deal_body_hash(deal.body);
}

}  // namespace

bool is_needed(const Proposal& proposal, Role role) {
  return role == Role::receiver || proposal.kind != Kind::reshare;
}

Result<Culprit> find_culprit(const Proposal& proposal, const std::vector<Signed>& hellos,
                             const Signed& deal, const Signed& complaint) {
  if (proposal.has_rsa_dealer())
    return fail(Code::malformed,
                "the evidence is a complaint about the deal of an RSA key, where complaints do not "
                "exist: a member that gets a wrong share aborts");
  QUORATE_TRY(const Complaint accusation, decode_complaint(complaint.body));
  const Id ceremony = id(proposal);
  QUORATE_CHECK(check_is_of(ceremony, complaint.body));
  const Member* complainant = proposal.target.find(accusation.complainant);
  const Member* accused = proposal.dealers().find(accusation.accused);
  if (complainant == nullptr || accused == nullptr) {
    return fail(Code::not_a_member,
                "the complaint about a deal names a node that is not a member of the ceremony; it "
                "proves nothing against a member, and whoever submitted it is faulty or malicious");
  }
  if (!encoding::verifies(complainant->identity, complaint_label, complaint.body,
                          complaint.signature) ||
      !encoding::verifies(accused->identity, deal_label_of(proposal), deal.body, deal.signature)) {
    return fail(
        Code::signature_invalid,
        "the complaint or the deal in the evidence is not signed by the member that it names");
  }
  if (deal_body_hash(deal.body) != accusation.deal_body) {
    return fail(
        Code::message_differs,
        "the complaint in the evidence is about a different deal than the one that came with it");
  }
  const Checked<Hellos> checked_hellos = check_hellos(proposal, hellos);
  if (!checked_hellos) {
    if (checked_hellos.error().guilty)
      return Culprit{Role::receiver, *checked_hellos.error().guilty};
    return Unexpected(checked_hellos.error().error);
  }
  // Before its form: an honest dealer signs deals of other sizes in other ceremonies, and a lying
  // complainant may name one of those.
  QUORATE_CHECK(check_is_of(ceremony, deal.body));
  const Culprit dealer{Role::dealer, accused->index};
  const Culprit receiver{Role::receiver, complainant->index};
  const Result<Deal> dealt = decode_deal(proposal, deal.body);
  if (!dealt || dealt->sender != accused->index) return dealer;
  if (dealt->hellos != checked_hellos->hash) {
    return fail(
        Code::message_differs,
        "the deal in the evidence was made for different hello messages than this ceremony's");
  }

  // Public from the moment it was sent; the type is that of a key because open() wants one.
  ByteArray<32> copy = accusation.revealed;
  const dkg::ReceiveKey revealed = dkg::ReceiveKey::of(SecretBytes<32>(copy));
  if (revealed.public_key !=
      checked_hellos->receive_key(proposal, complainant->index, accused->index)) {
    return receiver;
  }
  return deals_right_share(proposal, *dealt, complainant->index, revealed) ? receiver : dealer;
}

Result<Identifier> validate_equivocation(const Proposal& proposal, std::string_view label,
                                         const Signed& first, const Signed& second) {
  if (first.body == second.body)
    return fail(
        Code::malformed,
        "the two ceremony messages given as evidence of a conflict are identical; they prove "
        "nothing against a member, and whoever submitted them is faulty or malicious");
  // Complaints may be several, one for each dealer. A confirm names a transcript, which says
  // nothing of the ceremony by itself; two of them are told apart by auditors who hold both
  // transcripts.
  if (label != hello_label_of(proposal) && label != deal_label_of(proposal)) {
    return fail(Code::malformed,
                "evidence that a member sent conflicting ceremony messages must be two hellos or "
                "two deals; this is neither, so it proves nothing against the member");
  }
  const Id ceremony = id(proposal);
  if (!is_of(ceremony, first.body) || !is_of(ceremony, second.body)) {
    return fail(
        Code::malformed,
        "the two messages given as evidence of a conflict do not both belong to this ceremony");
  }
  for (const Member& member :
       (label == deal_label_of(proposal) ? proposal.dealers() : proposal.target).members) {
    if (encoding::verifies(member.identity, label, first.body, first.signature) &&
        encoding::verifies(member.identity, label, second.body, second.signature)) {
      return member.index;
    }
  }
  return fail(
      Code::signature_invalid,
      "no member of this ceremony signed both messages that were given as evidence of a conflict");
}

Result<std::optional<AbortReason>> validate_evidence(const Proposal& proposal,
                                                     const std::vector<Signed>& hellos,
                                                     const std::vector<Signed>& evidence) {
  if (evidence.size() == 1) return validate_alone(proposal, hellos, evidence.front());
  for (const Signed& complaint : evidence) {
    for (const Signed& deal : evidence) {
      if (!is_complaint_about(deal, complaint)) continue;
      const std::vector<Signed> supplied(evidence.begin() + 2, evidence.end());
      QUORATE_TRY(const Culprit culprit,
                  find_culprit(proposal, hellos.empty() ? supplied : hellos, deal, complaint));
      return if_needed(proposal, culprit.role, AbortReason::complaint);
    }
  }
  if (evidence.size() != 2) {
    return fail(Code::malformed,
                "evidence must be a complaint with the deal that it is about, or one or two "
                "messages of one member");
  }
  if (validate_equivocation(proposal, hello_label_of(proposal), evidence[0], evidence[1])) {
    return std::optional(AbortReason::guilty_message);
  }
  QUORATE_CHECK(validate_equivocation(proposal, deal_label_of(proposal), evidence[0], evidence[1]));
  return if_needed(proposal, Role::dealer, AbortReason::guilty_message);
}

}  // namespace quorate::ceremony
