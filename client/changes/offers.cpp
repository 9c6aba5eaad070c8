#include "client/changes/offers.h"

#include <algorithm>

#include "client/ceremony/proposal.h"
#include "crypto/base/base64url.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/encoding/layout.h"
#include "proto/policy/usual_policy.h"

namespace quorate::changes {
namespace {

// A proposal's nonce must be new, and need not be secret.
class NonceOfOffers final : public Entropy {
 public:
  explicit NonceOfOffers(const Hash& hash) : hash_(hash) {}
  void fill(std::span<std::uint8_t> out) override {
    std::copy_n(hash_.begin(), std::min(out.size(), hash_.size()), out.begin());
  }

 private:
  Hash hash_;
};

Result<wire::PersonCard> read_offered_card(encoding::Reader& in, wire::CardKind kind,
                                           const std::string& name) {
  QUORATE_TRY(const ByteView text, in.blob(wire::card_file_limit, "a card"));
  QUORATE_TRY(wire::PersonCard parsed, wire::parse_person_card(text_of(text)));
  if (parsed.kind == kind && parsed.name == name && parsed.keys.size() == 1) return parsed;
  return fail(Code::malformed, "its offer lacks a card for " + name +
                                   " of the expected kind and with exactly one key");
}

Result<ReadOffer> decode_offer(const std::string& text, const QuorumSettings& settings,
                               const Host& host) {
  QUORATE_TRY(const Bytes bytes, from_base64url(text));
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::string offered_settings, in.text(UINT16_MAX, "the settings"));
  if (offered_settings != settings.text())
    return fail(Code::malformed, "it has other settings\n  theirs: " + offered_settings +
                                     "\n  yours:  " + settings.text());
  QUORATE_TRY(const std::uint64_t time_s, in.u64("the time"));
  QUORATE_TRY(const ByteView node_text, in.blob(wire::card_file_limit, "the node's card"));
  QUORATE_TRY(wire::SignedNodeCard node, wire::parse_node_card(text_of(node_text)));
  if (node.card.quorum != settings.quorum || node.card.name != host.name ||
      node.card.address != host.address)
    return fail(Code::malformed, "its node is " + node.card.name + " of " + node.card.quorum +
                                     " at " + node.card.address.text() + ", but you expect " +
                                     host.name + " of " + settings.quorum + " at " +
                                     host.address.text());
  QUORATE_TRY(wire::PersonCard person,
              read_offered_card(in, wire::CardKind::person, node.card.operator_name));
  QUORATE_TRY(wire::PersonCard timer,
              read_offered_card(in, wire::CardKind::timer, host.timer_name()));
  QUORATE_CHECK(in.finish("the offer"));
  return ReadOffer{{node.card.identity, std::move(person), std::move(timer), time_s, text}, node};
}

}  // namespace

Result<Host> parse_host(const std::string& typed) {
  const std::size_t sign = typed.find('=');
  const std::string address_text =
      in_lower_case(sign == std::string::npos ? typed : typed.substr(sign + 1));
  Result<settings::Address> address = settings::parse_address(address_text);
  if (!address) address = settings::parse_address(address_text + ":7201");
  const std::string name = sign == std::string::npos
                               ? address_text.substr(0, address_text.find_first_of(".:"))
                               : typed.substr(0, sign);
  if (address && is_made_of(address->host, Letters::lower_case, ".-_:") &&
      encoding::is_name(name) && !whole_number(name) &&
      encoding::is_name(Host{name, {}}.timer_name()))
    return Host{name, *std::move(address)};
  return fail(
      Code::usage,
      "`" + printable(typed) +
          "` is not a host; write alpha.example, or with a name and port alpha=10.0.0.1:7201");
}

std::string QuorumSettings::text() const {
  std::vector<std::string> entries;
  for (const Host& host : hosts) entries.push_back(host.name + "=" + host.address.text());
  const Hash policy =
      encoding::hash("usual-policy", bytes_of(policy::usual_policy("example", 2).value()));
  return quorum + " --domain " + domain + " --threshold " + std::to_string(threshold) +
         " --hosts " + joined(entries, ",") + " (release " + to_hex(policy).substr(0, 8) + ")";
}

std::string format_offer(const QuorumSettings& settings, std::uint64_t time_s,
                         const OfferedCards& cards) {
  return to_base64url(encoding::Writer()
                          .text(settings.text())
                          .u64(time_s)
                          .blob(bytes_of(cards.node))
                          .blob(bytes_of(cards.operator_card))
                          .blob(bytes_of(cards.timer))
                          .bytes());
}

Result<ReadOffer> parse_offer(const std::string& text, const QuorumSettings& settings,
                              const Host& host) {
  Result<ReadOffer> offer = decode_offer(text, settings, host);
  if (!offer)
    return fail(Code::usage,
                "the set-up at " + host.name + " does not match yours: " + offer.error().message);
  return offer;
}

std::string offer_code(const std::string& text) {
  return wire::check_code(encoding::hash("offer", bytes_of(text)));
}

std::size_t min_operators(const std::vector<std::string>& operators, std::size_t threshold) {
  std::multiset<std::ptrdiff_t, std::greater<>> counts;
  for (const std::string& name : std::set(operators.begin(), operators.end()))
    counts.insert(std::ranges::count(operators, name));
  std::size_t people = 0;
  std::ptrdiff_t nodes = 0;
  for (auto count = counts.begin(); count != counts.end() && std::cmp_less(nodes, threshold);
       ++count, ++people)
    nodes += *count;
  return people;
}

Result<ceremony::Proposal> founding_proposal(std::span<const Offer> offers, std::uint16_t threshold,
                                             const std::string& root, const std::string& purpose) {
  ceremony::NewRoot wanted{root, purpose, threshold, {}, statement::max_request_lifetime_s};
  for (const Offer& offer : offers) wanted.members.push_back(offer.node);
  NonceOfOffers nonce(hash_of(offers));
  return propose(wanted, founding_time(offers), nonce);
}

}  // namespace quorate::changes
