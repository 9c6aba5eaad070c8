#include "proto/wire/node_card.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "crypto/base/hex.h"
#include "platform/text/characters.h"
#include "platform/text/saved.h"
#include "platform/text/settings.h"
#include "platform/text/split.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"
#include "proto/ssh/armour.h"
#include "proto/wire/received.h"

namespace quorate::card {
namespace {

constexpr std::size_t host_limit = 255;
constexpr std::size_t signature_size = std::tuple_size_v<ed25519::Signature>;

Status check_address(const settings::Address& address, const std::string& what) {
  // It must also survive roster.toml, where it is written as one text.
  const Result<settings::Address> again = settings::parse_address(address.text());
  if (address.host.size() > host_limit || !is_made_of(address.host, Letters::any_case, "._:%-") ||
      !again || *again != address) {
    return fail(Code::malformed, "a node's " + what + " must be HOST:PORT");
  }
  if (address.is_every_address()) {
    return fail(Code::malformed, "nobody reaches a node at " + address.text() + ": its " + what +
                                     " must name the machine");
  }
  return Done{};
}

Status check_node(const NodeCard& card) {
  if (!layout::is_name(card.quorum) || !layout::is_name(card.name) ||
      !layout::is_name(card.operator_name)) {
    return fail(Code::malformed, "a name has 1 to 63 of a-z, 0-9 and -, and does not begin with -");
  }
  QUORATE_CHECK(check_address(card.address, "address"));
  if (card.web) QUORATE_CHECK(check_address(*card.web, "web address"));
  if (card.identity == card.cosigner)
    return fail(Code::malformed, "a node's cosigner is another key than its identity");
  return Done{};
}

Result<settings::Address> read_address(layout::Reader& in, std::string_view field) {
  QUORATE_TRY(std::string host, in.text(host_limit, field));
  QUORATE_TRY(const std::uint16_t port, in.u16(field));
  return settings::Address{std::move(host), port};
}

Result<NodeCard> read_node_body(ByteView body) {
  layout::Reader in(body);
  QUORATE_TRY(std::string quorum, in.name("quorum"));
  QUORATE_TRY(std::string node, in.name("name"));
  QUORATE_TRY(std::string operator_name, in.name("operator"));
  QUORATE_TRY(settings::Address address, read_address(in, "address"));
  QUORATE_TRY(settings::Address web, read_address(in, "web"));
  QUORATE_TRY(const ed25519::Point identity, in.point("identity"));
  QUORATE_TRY(const ed25519::Point cosigner, in.point("cosigner"));
  QUORATE_TRY(const std::uint64_t issued_s, in.u64("issued"));
  QUORATE_CHECK(in.finish("node card"));
  NodeCard card{std::move(quorum),  std::move(node), std::move(operator_name),
                std::move(address), std::nullopt,    identity,
                cosigner,           issued_s};
  if (web != settings::Address{}) card.web = std::move(web);
  QUORATE_CHECK(check_node(card));
  return card;
}

std::vector<std::pair<std::string, std::string>> entry_of(const NodeCard& card) {
  return {{"name", card.name},
          {"operator", card.operator_name},
          {"address", card.address.text()},
          {"identity", to_hex(card.identity.bytes())},
          {"cosigner", to_hex(card.cosigner.bytes())}};
}

std::string_view without_leading(std::string_view text, std::string_view characters) {
  return text.substr(std::min(text.find_first_not_of(characters), text.size()));
}

// People read the entry and programs the armour, so the two must agree. A line that a mail program
// has broken, or whose quotes it has changed, is not compared.
Status check_entry(std::string_view text, const NodeCard& card) {
  const auto entry = entry_of(card);
  while (!text.empty()) {
    const std::string_view line = without_leading(take_until(text, '\n'), ">| ");
    for (const auto& [key, value] : entry) {
      if (!line.starts_with(key)) continue;
      std::string_view rest = without_leading(line.substr(key.size()), " ");
      if (!rest.starts_with('=')) continue;
      rest = without_leading(rest.substr(1), " ");
      if (!rest.starts_with('"') && !rest.starts_with('\'')) continue;
      const std::size_t end = rest.find(rest.front(), 1);
      if (end == std::string_view::npos || rest.substr(1, end - 1) == value) continue;
      return fail(Code::malformed,
                  "`" + key + "` was edited: the node signed \"" + value +
                      "\". Its operator writes a new card with `quorate-node card`");
    }
  }
  return Done{};
}

}  // namespace

Result<layout::Signed> sign(const NodeCard& card, const ed25519::SigningKey& identity) {
  QUORATE_CHECK(check_node(card));
  if (identity.public_key() != card.identity)
    return fail(Code::malformed, "a node's card is signed by the identity that it names");
  const settings::Address web = card.web.value_or(settings::Address{});
  layout::Writer out;
  out.str(card.quorum).str(card.name).str(card.operator_name);
  out.text(card.address.host).u16(card.address.port).text(web.host).u16(web.port);
  out.raw(card.identity.bytes()).raw(card.cosigner.bytes()).u64(card.issued_s);
  return layout::Signed{out.bytes(), layout::sign(identity, node_card_label, out.bytes())};
}

Result<NodeCard> verify(const layout::Signed& signed_card) {
  if (signed_card.body.size() > node_card_body_limit)
    return fail(Code::too_large, "the node's card is too long");
  Result<NodeCard> card = read_node_body(signed_card.body);
  if (!card) return fail(Code::malformed, "the node's card can't be read: " + card.error().message);
  if (!layout::verifies(card->identity, node_card_label, signed_card.body, signed_card.signature))
    return fail(Code::malformed, "the node's card is not signed by the identity that it names");
  return card;
}

Result<std::string> format(const layout::Signed& signed_card) {
  QUORATE_TRY(const NodeCard card, verify(signed_card));
  std::string text = "# The card of the node " + card.name + " of the quorum " + card.quorum +
                     ", for `quorate roster add`.\n[[node]]\n";
  for (const auto& [key, value] : entry_of(card))
    text += key + " = " + settings::in_quotes(value) + "\n";
  const Bytes both = layout::Writer().raw(signed_card.body).raw(signed_card.signature).bytes();
  const std::string armour = ssh::armour(node_armour, both, 64);
  for (std::string_view rest = armour; !rest.empty();)
    text.append("# ").append(take_until(rest, '\n')).append("\n");
  return text;
}

bool is_node_card(std::string_view text) { return has_card(node_armour, text); }

Result<SignedNodeCard> parse_node_card(std::string_view text) {
  QUORATE_TRY(const std::string tidy, saved::tidied(saved::narrowed(text)));
  if (!is_node_card(text)) {
    return fail(Code::malformed,
                has_card(person_armour, text)
                    ? "this is a person's card, which is for `quorate-node admit`"
                    : "this is not a node's card; `quorate-node card DIR -o FILE` writes one");
  }
  QUORATE_TRY(const Bytes both,
              card_bytes(node_armour, text, node_card_body_limit + signature_size));
  if (both.size() <= signature_size) return fail(Code::malformed, "the node's card is too short");
  const auto end = both.end() - static_cast<std::ptrdiff_t>(signature_size);
  layout::Signed signed_card{Bytes(both.begin(), end), {}};
  std::copy(end, both.end(), signed_card.signature.begin());
  QUORATE_TRY(NodeCard card, verify(signed_card));
  QUORATE_CHECK(check_entry(tidy, card));
  return SignedNodeCard{std::move(card), std::move(signed_card)};
}

}  // namespace quorate::card
