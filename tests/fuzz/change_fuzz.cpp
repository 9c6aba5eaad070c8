// A change has one form, and a node can merge whatever a root has signed.

#include "client/changes/offers.h"
#include "client/home/quorum_link.h"
#include "crypto/base/base64url.h"
#include "node/policy/merged_policy.h"
#include "proto/policy/gateway_policy.h"
#include "proto/policy/sections.h"
#include "proto/ssh/armour.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void change(ByteView input) {
  if (const auto pack = changes::decode_pack(input); !pack)
    refused(pack.error(), {Code::malformed, Code::too_large});
  if (const auto hashes = changes::decode_bucket_hashes(input))
    same(changes::encode(*hashes), input);
  for (std::uint64_t type = 0; type < 5; ++type) {
    if (const auto query = changes::decode_query({"", Bytes(input.begin(), input.end()), type}))
      same(encode(*query).root, input);
  }

  const std::string word = to_base64url(input);
  if (const auto link = home::parse_link("qr1-" + word); !link)
    QUORATE_INVARIANT(link.error().code == Code::usage && !link.error().message.empty());
  const changes::Host host = changes::parse_host("alpha.example").value();
  if (const auto offer = changes::parse_offer(word, {"corp", "corp.example", 2, {host}}, host);
      !offer)
    QUORATE_INVARIANT(offer.error().code == Code::usage && !offer.error().message.empty());
  QUORATE_INVARIANT(policy::format_difference(text_of(input), text_of(input)).empty());

  // No text of a gateway's card becomes a section of its own.
  const ed25519::Point identity = ed25519::SigningKey(SecretBytes<32>()).public_key();
  const std::string server = wire::format_card(
      wire::PersonCard{"gw", identity, {ssh::PublicKey::of(identity)}, wire::CardKind::server});
  if (const auto gateway =
          policy::parse_gateway_card(server + ssh::armour("QUORATE GATEWAY", input))) {
    QUORATE_INVARIANT(policy::parse_gateway_card(format_gateway_card(*gateway)).has_value());
    if (const auto made = gateway_sections(*gateway, "corp", "", policy::NewIssuer::add))
      QUORATE_INVARIANT(policy::split_sections(made->sections).size() <=
                        2 + gateway->request.sites.size());
  }

  // An input that is no payload is taken for a policy's text.
  changes::Entries entries = {{changes::EntryType::policy,
                               changes::policy_name,
                               {{changes::Field::text, std::string(text_of(input))}},
                               1}};
  if (auto decoded = changes::decode(input)) {
    entries = *std::move(decoded);
    same(changes::encode(entries), input);
  }
  if (const Status checked = changes::check(entries); !checked) {
    refused(checked.error(), {Code::malformed, Code::too_large});
    printable(checked.error().message);
  }
  if (const Status applied = policy::check_applies(entries); !applied)
    refused(applied.error(), {Code::field_not_allowed});
}

}  // namespace quorate::fuzz
