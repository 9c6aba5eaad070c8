#include "proto/wire/person_card.h"

#include <algorithm>
#include <set>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/key_text.h"
#include "proto/wire/received.h"

namespace quorate::card {
namespace {

constexpr std::uint8_t person_version = 1;
constexpr std::size_t person_body_limit = 256 + most_keys * (4 + ssh::public_blob_limit);
constexpr std::size_t code_bytes = 10;

Bytes body_of(const PersonCard& card) {
  layout::Writer out;
  out.u8(person_version).str(card.name).str(name(card.kind)).u8(card.asks_to_administer ? 1 : 0);
  out.raw(card.identity.bytes()).count(card.keys.size());
  for (const ssh::PublicKey& key : card.keys) out.blob(key.blob());
  return std::move(out).bytes();
}

Result<PersonCard> read_person_body(ByteView body) {
  layout::Reader in(body);
  QUORATE_TRY(const std::uint8_t version, in.u8("version"));
  if (version != person_version)
    return fail(Code::malformed, "it has a version that this release does not know");
  QUORATE_TRY(const std::uint8_t size, in.u8("name"));
  QUORATE_TRY(const ByteView person, in.raw(size, "name"));
  QUORATE_TRY(const std::string word, in.name("kind"));
  const std::optional<Kind> kind = kind_of(word);
  if (!kind) return fail(Code::malformed, "it is not of a person, a server or a timer");
  QUORATE_TRY(const std::uint8_t administers, in.u8("administrator"));
  if (administers > 1) return fail(Code::malformed, "administrator: neither 0 nor 1");
  QUORATE_TRY(const ed25519::Point identity, in.point("identity"));
  PersonCard card{std::string(text_of(person)), identity, {}, *kind, administers == 1};
  QUORATE_TRY(const std::uint16_t count, in.count(most_keys, "keys"));
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView blob, in.blob(ssh::public_blob_limit, "key"));
    QUORATE_TRY(ssh::PublicKey key, ssh::PublicKey::parse(blob));
    card.keys.push_back(std::move(key));
  }
  QUORATE_CHECK(in.finish("card"));
  QUORATE_CHECK(check(card));
  return card;
}

}  // namespace

std::string_view name(Kind kind) {
  switch (kind) {
    case Kind::person: return "person";
    case Kind::server: return "server";
    case Kind::timer: return "timer";
  }
  return {};
}

std::optional<Kind> kind_of(std::string_view word) {
  for (const Kind kind : {Kind::person, Kind::server, Kind::timer}) {
    if (name(kind) == word) return kind;
  }
  return std::nullopt;
}

bool is_person_name(std::string_view text) {
  std::string plain(text);
  std::ranges::replace_if(
      plain, [](char c) { return c == '.' || c == '_'; }, '-');
  return layout::is_name(plain);
}

Status check(const PersonCard& card) {
  if (!is_person_name(card.name))
    return fail(Code::malformed, std::string("a name has ") + person_name_rule);
  if (card.kind != Kind::person && !layout::is_name(card.name))
    return fail(Code::malformed, "only a person's name may have a dot or an underscore");
  if (card.keys.empty() || card.keys.size() > most_keys)
    return fail(Code::malformed, "a card has 1 to " + std::to_string(most_keys) + " keys");
  if (std::set(card.keys.begin(), card.keys.end()).size() != card.keys.size())
    return fail(Code::malformed, "a card has each key only once");
  return Done{};
}

std::string format(const PersonCard& card) {
  QUORATE_INVARIANT(check(card).has_value());
  return "The Quorate card of the " + std::string(name(card.kind)) + " " + card.name +
         ". It holds no secret.\nEach operator gives it to `quorate-node admit`.\n" +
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
  const std::string digits = to_hex(layout::hash("person-card", body_of(card)));
  std::string code;
  for (std::size_t at = 0; at < 2 * code_bytes; at += 4)
    code += (at == 0 ? "" : "-") + digits.substr(at, 4);
  return code;
}

}  // namespace quorate::card
