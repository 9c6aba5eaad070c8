#include "proto/ceremony/transcript.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "proto/ceremony/planted.h"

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
Checked<Done> check_signatures(const Side& members, std::string_view label,
                               const std::vector<Signed>& messages) {
  if (messages.size() != members.members.size()) {
    return fault(Code::wrong_participants, "a " + std::string(label) + " of each of the " +
                                               std::to_string(members.members.size()) +
                                               " members is needed, " +
                                               std::to_string(messages.size()) + " came");
  }
  for (std::size_t i = 0; i < messages.size(); ++i) {
    const Member& member = members.members[i];
    if (!layout::verifies(member.identity, label, messages[i].body, messages[i].signature)) {
      return fault(Code::signature_invalid, "the " + std::string(label) + " of " + name_of(member) +
                                                " is not signed by its identity key");
    }
  }
  return Done{};
}

// A body that its member signed under this label, and yet no honest member could have sent.
Unexpected<Fault> signed_nonsense(const Member& member, const std::string& why) {
  return fault(Code::guilty, name_of(member) + ": " + why, member.index);
}

layout::Hash hash_of_bodies(std::string_view label, const std::vector<Signed>& messages) {
  Bytes bodies;
  for (const Signed& message : messages) append(bodies, message.body);
  return layout::hash(label, bodies);
}

// Who signed each of the deals.
Checked<std::vector<Member>> dealers_of(const Proposal& proposal,
                                        const std::vector<Signed>& messages) {
  const Side& all = proposal.dealers();
  if (proposal.kind != Kind::reshare) {
    QUORATE_CHECK(check_signatures(all, deal_label_of(proposal), messages));
    return all.members;
  }
  if (messages.size() < all.threshold) {
    return fault(Code::wrong_participants, "the deals of " + std::to_string(all.threshold) +
                                               " members are needed, " +
                                               std::to_string(messages.size()) + " came");
  }
  std::vector<Member> dealers;
  for (const Signed& message : messages) {
    const Member* dealer = signer_of_deal(proposal, message);
    if (dealer == nullptr) return fault(Code::signature_invalid, "a deal is signed by no dealer");
    if (!dealers.empty() && dealers.back().index >= dealer->index) {
      return fault(Code::wrong_participants, "the deals are not strictly ascending");
    }
    dealers.push_back(*dealer);
  }
  return dealers;
}

}  // namespace

bool is_of(const Id& ceremony, ByteView body) {
  return body.size() >= ceremony.size() &&
         std::equal(ceremony.begin(), ceremony.end(), body.begin());
}

std::size_t position(const Side& side, Identifier member) {
  for (std::size_t i = 0; i < side.members.size(); ++i) {
    if (side.members[i].index == member) return i;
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
    return layout::verifies(dealer.identity, deal_label_of(proposal), message.body,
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

Checked<Deal> check_deal(const Proposal& proposal, const layout::Hash& hellos, const Member& dealer,
                         const Signed& message) {
  if (!is_of(id(proposal), message.body)) {
    return fault(Code::ceremony_unknown,
                 "the deal of " + name_of(dealer) + " belongs to another ceremony");
  }
  Result<Deal> deal = decode_deal(proposal, message.body);
  if (!deal) return signed_nonsense(dealer, deal.error().message);
  if (deal->sender != dealer.index) return signed_nonsense(dealer, "signed for another index");
  if (deal->hellos != hellos) {
    return fault(Code::message_differs, name_of(dealer) + " saw other hellos than these");
  }
  if (const Status constant = check_dealt(proposal, *deal); !constant) {
    return signed_nonsense(dealer, constant.error().message);
  }
  return std::move(*deal);
}

Checked<std::vector<Deal>> check_each_deal(const Proposal& proposal, const layout::Hash& hellos,
                                           const std::vector<Signed>& messages) {
  QUORATE_TRY(const std::vector<Member> dealers, dealers_of(proposal, messages));
  std::vector<Deal> deals;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    QUORATE_TRY(Deal deal, check_deal(proposal, hellos, dealers[i], messages[i]));
    deals.push_back(std::move(deal));
  }
  return deals;
}

Checked<Deals> check_deals(const Proposal& proposal, const layout::Hash& hellos,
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
      return fault(Code::message_differs,
                   name_of(member) + " confirmed another transcript than this one");
    }
  }
  return Done{};
}

layout::Hash deal_body_hash(ByteView deal_body) { return layout::hash("deal-body", deal_body); }

}  // namespace quorate::ceremony
