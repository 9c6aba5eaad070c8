#include "proto/wire/cards.h"

#include <algorithm>
#include <set>
#include <utility>

#include "crypto/base/bytes.h"
#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/key_text.h"

namespace quorate::wire {

// Finds a card's armour in what arrived by chat or mail.
//
// Beyond what ssh::from_armour() passes over, cards meet: UTF-16, BEGIN and END lines that were
// wrapped or given typographic dashes, `|` and `#` in front of lines, the `=3D` of a mail that was
// saved as it was sent, and a reply that quotes the same card again.

inline constexpr std::string_view person_armour = "QUORATE CARD";
inline constexpr std::string_view node_armour = "QUORATE NODE CARD";

namespace {

constexpr std::size_t host_limit = 255;
constexpr std::size_t signature_size = std::tuple_size_v<ed25519::Signature>;

Status check_address(const settings::Address& address, const std::string& subject) {
  // It must also survive roster.toml, where it is written as one text.
  const Result<settings::Address> again = settings::parse_address(address.text());
  if (address.host.size() > host_limit || !is_made_of(address.host, Letters::any_case, "._:%-") ||
      !again || *again != address) {
    return fail(Code::malformed, "a node's " + subject + " must be HOST:PORT");
  }
  if (address.is_every_address()) {
    return fail(Code::malformed,
                "clients can't reach a node at " + address.text() + ": its " + subject +
                    " must name the machine by a host name or IP address, not a wildcard");
  }
  return Done{};
}

Status check_node(const NodeCard& card) {
  if (!encoding::is_name(card.quorum) || !encoding::is_name(card.name) ||
      !encoding::is_name(card.operator_name)) {
    return fail(Code::malformed,
                "the quorum's, the node's and the operator's name must be 1 to 63 of a-z, 0-9 and "
                "-, not beginning with -");
  }
  QUORATE_CHECK(check_address(card.address, "address"));
  if (card.web) QUORATE_CHECK(check_address(*card.web, "web address"));
  if (card.identity == card.cosigner)
    return fail(Code::malformed, "a node's cosigner key must differ from its identity key");
  return Done{};
}

Result<settings::Address> read_address(encoding::Reader& in, std::string_view field) {
  QUORATE_TRY(std::string host, in.text(host_limit, field));
  QUORATE_TRY(const std::uint16_t port, in.u16(field));
  return settings::Address{std::move(host), port};
}

Result<NodeCard> read_node_body(ByteView body) {
  encoding::Reader in(body);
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

constexpr std::uint8_t person_version = 1;
constexpr std::size_t person_body_limit = 256 + max_keys * (4 + ssh::public_blob_limit);
constexpr std::size_t code_bytes = 10;

Bytes body_of(const PersonCard& card) {
  encoding::Writer out;
  out.u8(person_version).str(card.name).str(name(card.kind)).u8(card.requests_admin_role ? 1 : 0);
  out.raw(card.identity.bytes()).count(card.keys.size());
  for (const ssh::PublicKey& key : card.keys) out.blob(key.blob());
  return std::move(out).bytes();
}

Result<PersonCard> read_person_body(ByteView body) {
  encoding::Reader in(body);
  QUORATE_TRY(const std::uint8_t version, in.u8("version"));
  if (version != person_version)
    return fail(Code::malformed, "it has the format version " + std::to_string(version) +
                                     ", which this release does not support");
  QUORATE_TRY(const std::uint8_t size, in.u8("name"));
  QUORATE_TRY(const ByteView person, in.raw(size, "name"));
  QUORATE_TRY(const std::string kind_name, in.name("kind"));
  const std::optional<CardKind> kind = card_kind(kind_name);
  if (!kind) return fail(Code::malformed, "its kind is not person, server or timer");
  QUORATE_TRY(const std::uint8_t administers, in.u8("administrator"));
  if (administers > 1) return fail(Code::malformed, "its administrator flag is neither 0 nor 1");
  QUORATE_TRY(const ed25519::Point identity, in.point("identity"));
  PersonCard card{std::string(text_of(person)), identity, {}, *kind, administers == 1};
  QUORATE_TRY(const std::uint16_t count, in.count(max_keys, "keys"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView blob, in.blob(ssh::public_blob_limit, "key"));
    QUORATE_TRY(ssh::PublicKey key, ssh::PublicKey::parse(blob));
    card.keys.push_back(std::move(key));
  }
  QUORATE_CHECK(in.finish("card"));
  QUORATE_CHECK(check_card(card));
  return card;
}

// Without blanks, line ends and quoting. Whatever is not ASCII may have been hyphens, and
// text::narrowed() writes ? for it, so both become hyphens. Base64 has none of these characters.
std::string squeezed(std::string_view text) {
  const std::string tidy = text::tidied(text::narrowed(text)).value_or("");
  std::string out;
  for (const char c : tidy) {
    if (std::string_view(" \n>|#").find(c) != std::string_view::npos) continue;
    out += c == '?' || static_cast<unsigned char>(c) >= 0x80 ? '-' : c;
  }
  return out;
}

// With one hyphen on each side, so that a sentence about the line is not taken for it.
std::string marker(const std::string& keyword, std::string_view label) {
  return "-" + keyword + squeezed(label) + "-";
}

std::string base64_in(std::string_view inside) {
  std::string encoded;
  for (std::size_t at = 0; at < inside.size(); ++at) {
    if (inside[at] != '-') encoded += inside[at];
    if (inside.substr(at).starts_with("=3D")) at += 2;
  }
  return encoded;
}

// Whether the text has the beginning of such an armour.
bool has_card(std::string_view label, std::string_view text) {
  return squeezed(text).find(marker("BEGIN", label)) != std::string::npos;
}

// The bytes inside: at least one, and at most `limit`. Fails with `too_large`, and with
// `malformed`, also if the text has two cards that differ.
Result<Bytes> card_bytes(std::string_view label, std::string_view text, std::size_t limit) {
  const std::string all = squeezed(text);
  const std::string begin = marker("BEGIN", label);
  const std::string end = marker("END", label);
  std::optional<std::string> encoded;
  for (std::size_t at = all.find(begin); at != std::string::npos; at = all.find(begin, at)) {
    const std::size_t inside = at + begin.size();
    at = all.find(end, inside);
    if (at == std::string::npos) {
      return fail(Code::malformed, "the line -----END " + std::string(label) +
                                       "----- is missing: a part was lost on the way");
    }
    if (at - inside > ssh::armour_limit(limit))
      return fail(Code::too_large,
                  "the card is too long: it may have at most " + std::to_string(limit) + " bytes");
    std::string block = base64_in(std::string_view(all).substr(inside, at - inside));
    if (encoded && *encoded != block)
      return fail(Code::malformed, "it holds more than one card: keep each in a file of its own");
    encoded = std::move(block);
  }
  Result<Bytes> bytes = ssh::from_base64(encoded.value_or(""));
  if (!bytes || bytes->empty()) {
    return fail(Code::malformed,
                "the card is not valid base64: something between the lines BEGIN and END was lost "
                "or changed on the way");
  }
  if (bytes->size() > limit)
    return fail(Code::too_large,
                "the card is too long: it may have at most " + std::to_string(limit) + " bytes");
  return bytes;
}

}  // namespace

Result<encoding::Signed> sign_card(const NodeCard& card, const ed25519::SigningKey& identity) {
  QUORATE_CHECK(check_node(card));
  if (identity.public_key() != card.identity)
    return fail(Code::malformed,
                "can't sign this node's own card, which names another identity key; this is a bug, "
                "please report it");
  const settings::Address web = card.web.value_or(settings::Address{});
  encoding::Writer out;
  out.str(card.quorum).str(card.name).str(card.operator_name);
  out.text(card.address.host).u16(card.address.port).text(web.host).u16(web.port);
  out.raw(card.identity.bytes()).raw(card.cosigner.bytes()).u64(card.issued_s);
  return encoding::Signed{out.bytes(), encoding::sign(identity, node_card_label, out.bytes())};
}

Result<NodeCard> verify_card(const encoding::Signed& signed_card) {
  if (signed_card.body.size() > node_card_body_limit)
    return fail(Code::too_large, "the node's card is too long: it may have at most " +
                                     std::to_string(node_card_body_limit) + " bytes");
  Result<NodeCard> card = read_node_body(signed_card.body);
  if (!card) return fail(Code::malformed, "the node's card can't be read: " + card.error().message);
  if (!encoding::verifies(card->identity, node_card_label, signed_card.body, signed_card.signature))
    return fail(Code::malformed,
                "the node's card is not signed by the identity that it names: it was damaged or "
                "altered; get a new one from that node's operator");
  return card;
}

Result<std::string> format_card(const encoding::Signed& signed_card) {
  QUORATE_TRY(const NodeCard card, verify_card(signed_card));
  std::string text = "# The card of the node " + card.name + " of the quorum " + card.quorum +
                     ", for `quorate roster add`.\n[[node]]\n";
  for (const auto& [key, value] : entry_of(card))
    text += key + " = " + settings::in_quotes(value) + "\n";
  const Bytes both = encoding::Writer().raw(signed_card.body).raw(signed_card.signature).bytes();
  const std::string armour = ssh::armour(node_armour, both, 64);
  for (std::string_view rest = armour; !rest.empty();)
    text.append("# ").append(take_until(rest, '\n')).append("\n");
  return text;
}

bool is_node_card(std::string_view text) { return has_card(node_armour, text); }

Result<SignedNodeCard> parse_node_card(std::string_view text) {
  QUORATE_TRY(const std::string tidy, text::tidied(text::narrowed(text)));
  if (!is_node_card(text)) {
    return fail(
        Code::malformed,
        has_card(person_armour, text)
            ? "this is a person's card, which is for `quorate admit` or `quorate-node admit`"
            : "this is not a node's card; `quorate-node card DIR -o FILE` writes one");
  }
  QUORATE_TRY(const Bytes both,
              card_bytes(node_armour, text, node_card_body_limit + signature_size));
  if (both.size() <= signature_size)
    return fail(Code::malformed,
                "the node's card is too short to hold a signature; its operator writes a new one "
                "with `quorate-node card`");
  const auto end = both.end() - static_cast<std::ptrdiff_t>(signature_size);
  encoding::Signed signed_card{Bytes(both.begin(), end), {}};
  std::copy(end, both.end(), signed_card.signature.begin());
  QUORATE_TRY(NodeCard card, verify_card(signed_card));
  QUORATE_CHECK(check_entry(tidy, card));
  return SignedNodeCard{std::move(card), std::move(signed_card)};
}

std::string_view name(CardKind kind) {
  switch (kind) {
    case CardKind::person: return "person";
    case CardKind::server: return "server";
    case CardKind::timer: return "timer";
  }
  return {};
}

std::optional<CardKind> card_kind(std::string_view kind_name) {
  for (const CardKind kind : {CardKind::person, CardKind::server, CardKind::timer}) {
    if (name(kind) == kind_name) return kind;
  }
  return std::nullopt;
}

Status check_card(const PersonCard& card) {
  if (!is_person_name(card.name))
    return fail(Code::malformed, std::string("a name must be ") + person_name_rule);
  if (card.kind != CardKind::person && !encoding::is_name(card.name))
    return fail(Code::malformed,
                "only a person's name may have a dot or an underscore; name a server or timer with "
                "a-z, 0-9 and -");
  if (card.keys.empty() || card.keys.size() > max_keys)
    return fail(Code::malformed, "a card must have 1 to " + std::to_string(max_keys) + " keys");
  if (std::set(card.keys.begin(), card.keys.end()).size() != card.keys.size())
    return fail(Code::malformed, "a card may have each key only once");
  return Done{};
}

std::string format_card(const PersonCard& card) {
  QUORATE_INVARIANT(check_card(card).has_value());
  return "The Quorate card of the " + std::string(name(card.kind)) + " " + card.name +
         ". It holds no secret.\nThe operators admit it.\n" +
         ssh::armour(person_armour, body_of(card), 64);
}

Result<PersonCard> parse_person_card(std::string_view text) {
  if (!has_card(person_armour, text)) {
    if (has_card(node_armour, text))
      return fail(Code::malformed, "this is a node's card, which is for `quorate roster add`");
    return fail(
        Code::malformed,
        std::string(ssh::read_key_line(text) ? "this is an SSH key, not a card"
                                             : "this has no line -----BEGIN QUORATE CARD-----") +
            "; `quorate join NAME --key KEY -o FILE` writes a card");
  }
  const Result<Bytes> body = card_bytes(person_armour, text, person_body_limit);
  Result<PersonCard> card =
      body ? read_person_body(*body) : Result<PersonCard>(Unexpected(body.error()));
  if (card) return card;
  const Code code = card.error().code;
  return fail(code == Code::too_large || code == Code::key_not_allowed ? code : Code::malformed,
              "the card can't be read (" + card.error().message + "); ask for it again");
}

std::string check_code(const PersonCard& card) {
  return check_code(encoding::hash("person-card", body_of(card)));
}

std::string check_code(const encoding::Hash& hash) {
  const std::string digits = to_hex(hash);
  std::string code;
  for (std::size_t at = 0; at < 2 * code_bytes; at += 4)
    code += (at == 0 ? "" : "-") + digits.substr(at, 4);
  return code;
}

}  // namespace quorate::wire
