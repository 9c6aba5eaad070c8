#include "proto/ceremony/dealer_file.h"

#include "proto/ssh/armour.h"

namespace quorate::ceremony {

namespace {

constexpr std::string_view to_dealer_label = "QUORATE TO DEALER";
constexpr std::string_view from_dealer_label = "QUORATE DEALT";

Result<ToDealer> decode_carried(std::string_view label, std::string_view text) {
  QUORATE_TRY(const Bytes bytes, ssh::from_armour(label, text, dealer_file_limit));
  QUORATE_TRY(Certificate parts, decode_certificate(bytes));
  QUORATE_TRY(Proposal proposal, decode_proposal(parts.proposal));
  QUORATE_CHECK(check(proposal));
  if (proposal.kind != Kind::deal && proposal.kind != Kind::import)
    return fail(Code::malformed, "its ceremony is no deal and no import");
  parts.hellos.insert(parts.hellos.end(), parts.deals.begin(), parts.deals.end());
  return ToDealer{std::move(proposal), std::move(parts.hellos)};
}

}  // namespace

std::string armour(const ToDealer& file) {
  Certificate parts{encode(file.proposal), {}, {}, {}};
  for (const Signed& message : file.messages) {
    (parts.hellos.size() < file.proposal.target.members.size() ? parts.hellos : parts.deals)
        .push_back(message);
  }
  return ssh::armour(to_dealer_label, encode(parts));
}

std::string armour(const FromDealer& file) {
  return ssh::armour(from_dealer_label,
                     encode(Certificate{encode(file.proposal), {}, {file.deal}, {}}));
}

Result<ToDealer> decode_to_dealer(std::string_view text) {
  return decode_carried(to_dealer_label, text);
}

Result<FromDealer> decode_from_dealer(std::string_view text) {
  QUORATE_TRY(ToDealer file, decode_carried(from_dealer_label, text));
  if (file.messages.size() != 1 || !is_of(id(file.proposal), file.messages.front().body) ||
      signer_of_deal(file.proposal, file.messages.front()) == nullptr) {
    return fail(Code::signature_invalid,
                "it holds no deal that the dealer has signed for its proposal");
  }
  return FromDealer{std::move(file.proposal), std::move(file.messages.front())};
}

}  // namespace quorate::ceremony
