// A member of an RSA root: it gives the dealer random bytes, and checks what it is dealt.

#include "node/ceremony/admission.h"
#include "node/ceremony/ceremonies.h"
#include "proto/ceremony/rsa_dealing.h"

namespace quorate::node {

Ceremonies::Reply Ceremonies::open_random(Row row, const Proposal& proposal,
                                          const std::vector<Signed>& hellos) {
  QUORATE_CHECK(check_window(proposal));
  QUORATE_CHECK(check_fits(proposal));
  QUORATE_TRY(const ceremony::Hellos heard, hear(row, proposal, hellos));
  QUORATE_TRY(const ByteArray<32> random, custody_.rsa_random(row.id, row.receive_keys));
  const ceremony::Opening opening{row.id, heard.hash,
                                  proposal.target.find(identity_.public_key())->index, random};
  return answer_hellos(std::move(row), proposal.target.epoch, hellos,
                       sign(ceremony::opening_label, encode(opening)));
}

Ceremonies::Reply Ceremonies::receive_rsa(Row row, const Proposal& proposal,
                                          const std::vector<Signed>& deals) {
  if (row.state == store::CeremonyState::hello_sent)
    return refuse(Code::message_differs, "the hellos come before the deal");
  if (row.state != store::CeremonyState::dealt) return ended(row);
  QUORATE_CHECK(check_window(proposal));
  QUORATE_CHECK(check_fits(proposal));
  QUORATE_TRY(const ceremony::Hellos heard, hear(row, proposal, row.hellos));
  const auto dealt = arithmetic_.result_of(proposal, {"whole key", deals, {heard.hash}},
                                           [proposal, hash = heard.hash, deals] {
                                             return ceremony::check_deals(proposal, hash, deals);
                                           });
  if (!dealt && !dealt.error().guilty) return refuse(dealt.error().error);
  if (!dealt) return refuse_deal(std::move(row), {Code::deal_invalid, dealt.error().error.message});
  const Record& record = dealt->record;
  if (proposal.makes_key()) {
    if (const Status is_new = check_key_is_new(store_, record); !is_new)
      return refuse_deal(std::move(row), is_new.error());
  }

  const frost::Identifier self = proposal.target.find(identity_.public_key())->index;
  const auto& deal = ceremony::held_as<ceremony::RsaDeal>(dealt->messages.front().dealt);
  const Bytes& envelope = deal.envelopes[position(proposal.target, self)];
  const auto accept = [custody = &custody_, id = row.id, record, self, envelope,
                       keys = row.receive_keys] {
    return custody->rsa_accept({id, record.root_id(), frost::Epoch{record.members.epoch}, self,
                                record.rsa_key().sharing, envelope, keys});
  };
  const auto draft =
      arithmetic_.result_of(proposal, {"dealt share", deals, {row.receive_keys}}, accept);
  if (!draft) return refuse_deal(std::move(row), draft.error());
  QUORATE_CHECK(keys_.before_making(custody::KeyKind::share, row));
  QUORATE_TRY(const custody::RsaCandidate share, custody_.rsa_keep(*draft));
  row.deals = deals;
  return confirm(std::move(row), record, {share.key.id, share.sealed});
}

// What the dealer has signed he can't take back. A token or disk that failed ends nothing.
Ceremonies::Reply Ceremonies::refuse_deal(Row row, const Error& why) {
  if (why.code != Code::deal_invalid) return refuse(why);
  QUORATE_TRY(const CeremonyAnswer aborted,
              abort(std::move(row), ceremony::AbortReason::complaint));
  Refusal refusal{why};
  refusal.evidence = {std::get<Signed>(aborted)};
  return Unexpected(std::move(refusal));
}

}  // namespace quorate::node
