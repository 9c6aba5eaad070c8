#include "proto/ceremony/ceremony_blame.h"

#include <algorithm>

#include "proto/ceremony/rsa_dealing.h"

namespace quorate::ceremony {

using frost::Identifier;

namespace {

Status check_is_of(const Id& ceremony, ByteView body) {
  if (!is_of(ceremony, body)) return fail(Code::ceremony_unknown, "evidence of another ceremony");
  return Done{};
}

std::optional<AbortReason> if_needed(const Proposal& proposal, Role role, AbortReason reason) {
  return is_needed(proposal, role) ? std::optional(reason) : std::nullopt;
}

Result<std::optional<AbortReason>> judge_alone(const Proposal& proposal,
                                               const std::vector<Signed>& hellos,
                                               const Signed& message) {
  const auto nothing = fail(Code::malformed, "this message proves nothing by itself");
  if (!is_of(id(proposal), message.body)) return nothing;
  for (const Member& member : proposal.target.members) {
    if (layout::verifies(member.identity, abort_label, message.body, message.signature)) {
      QUORATE_TRY(const Abort abort, decode_abort(message.body));
      return std::optional(abort.reason);
    }
    if (layout::verifies(member.identity, hello_label_of(proposal), message.body,
                         message.signature)) {
      const Result<Hello> hello = decode_hello(proposal, message.body);
      if (hello && hello->sender == member.index) return nothing;
      return std::optional(AbortReason::guilty_message);
    }
  }
  const Checked<Hellos> heard = check_hellos(proposal, hellos);
  const auto has_opened_falsely = [&](const Member& member) {
    const Checked<Opening> opening = check_opening(*heard, member, message);
    return !opening && opening.error().guilty;
  };
  if (proposal.has_rsa_dealer() && heard &&
      std::ranges::any_of(proposal.target.members, has_opened_falsely))
    return std::optional(AbortReason::guilty_message);
  const Member* dealer = signer_of_deal(proposal, message);
  if (dealer == nullptr) return nothing;
  const auto deal = check_deal(proposal, heard ? heard->hash : layout::Hash{}, *dealer, message);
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

Result<Culprit> judge(const Proposal& proposal, const std::vector<Signed>& hellos,
                      const Signed& deal, const Signed& complaint) {
  if (proposal.has_rsa_dealer())
    return fail(Code::malformed, "who is dealt a wrong RSA share aborts, and does not complain");
  QUORATE_TRY(const Complaint accusation, decode_complaint(complaint.body));
  const Id ceremony = id(proposal);
  QUORATE_CHECK(check_is_of(ceremony, complaint.body));
  const Member* complainant = proposal.target.find(accusation.complainant);
  const Member* accused = proposal.dealers().find(accusation.accused);
  if (complainant == nullptr || accused == nullptr) {
    return fail(Code::not_a_member, "the complaint names somebody who is not a member");
  }
  if (!layout::verifies(complainant->identity, complaint_label, complaint.body,
                        complaint.signature) ||
      !layout::verifies(accused->identity, deal_label_of(proposal), deal.body, deal.signature)) {
    return fail(Code::signature_invalid, "the evidence is not signed by those whom it names");
  }
  if (deal_body_hash(deal.body) != accusation.deal_body) {
    return fail(Code::message_differs, "the complaint is about another deal than this one");
  }
  const Checked<Hellos> heard = check_hellos(proposal, hellos);
  if (!heard) {
    if (heard.error().guilty) return Culprit{Role::receiver, *heard.error().guilty};
    return Unexpected(heard.error().error);
  }
  // Before its form: an honest dealer signs deals of other sizes in other ceremonies, and a lying
  // complainant may name one of those.
  QUORATE_CHECK(check_is_of(ceremony, deal.body));
  const Culprit dealer{Role::dealer, accused->index};
  const Culprit receiver{Role::receiver, complainant->index};
  const Result<Deal> dealt = decode_deal(proposal, deal.body);
  if (!dealt || dealt->sender != accused->index) return dealer;
  if (dealt->hellos != heard->hash) {
    return fail(Code::message_differs, "the deal was made after other hellos than these");
  }

  // Public from the moment it was sent; the type is that of a key because open() wants one.
  ByteArray<32> copy = accusation.revealed;
  const dkg::ReceiveKey revealed = dkg::ReceiveKey::of(SecretBytes<32>(copy));
  if (revealed.public_key != heard->receive_key(proposal, complainant->index, accused->index)) {
    return receiver;
  }
  return deals_right_share(proposal, *dealt, complainant->index, revealed) ? receiver : dealer;
}

Result<Identifier> judge_equivocation(const Proposal& proposal, std::string_view label,
                                      const Signed& one, const Signed& other) {
  if (one.body == other.body) return fail(Code::malformed, "the two messages are the same");
  // Complaints may be several, one for each dealer. A confirm names a transcript, which says
  // nothing of the ceremony by itself; two of them are told apart by auditors who hold both
  // transcripts.
  if (label != hello_label_of(proposal) && label != deal_label_of(proposal)) {
    return fail(Code::malformed, "only a hello or a deal is said once and names its ceremony");
  }
  const Id ceremony = id(proposal);
  if (!is_of(ceremony, one.body) || !is_of(ceremony, other.body)) {
    return fail(Code::malformed, "the messages are not of this ceremony");
  }
  for (const Member& member :
       (label == deal_label_of(proposal) ? proposal.dealers() : proposal.target).members) {
    if (layout::verifies(member.identity, label, one.body, one.signature) &&
        layout::verifies(member.identity, label, other.body, other.signature)) {
      return member.index;
    }
  }
  return fail(Code::signature_invalid, "no member of this ceremony signed both messages");
}

Result<std::optional<AbortReason>> judge_evidence(const Proposal& proposal,
                                                  const std::vector<Signed>& hellos,
                                                  const std::vector<Signed>& evidence) {
  if (evidence.size() == 1) return judge_alone(proposal, hellos, evidence.front());
  for (const Signed& complaint : evidence) {
    for (const Signed& deal : evidence) {
      if (!is_complaint_about(deal, complaint)) continue;
      const std::vector<Signed> brought(evidence.begin() + 2, evidence.end());
      QUORATE_TRY(const Culprit culprit,
                  judge(proposal, hellos.empty() ? brought : hellos, deal, complaint));
      return if_needed(proposal, culprit.role, AbortReason::complaint);
    }
  }
  if (evidence.size() != 2) {
    return fail(Code::malformed,
                "evidence is a complaint with the deal that it is about, or one or"
                " two messages of one member");
  }
  if (judge_equivocation(proposal, hello_label_of(proposal), evidence[0], evidence[1])) {
    return std::optional(AbortReason::guilty_message);
  }
  QUORATE_CHECK(judge_equivocation(proposal, deal_label_of(proposal), evidence[0], evidence[1]));
  return if_needed(proposal, Role::dealer, AbortReason::guilty_message);
}

}  // namespace quorate::ceremony
