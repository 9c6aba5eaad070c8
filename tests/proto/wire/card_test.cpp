// Cards as they arrive by chat and mail.

#include <set>

#include <gmock/gmock.h>

#include "platform/text/settings.h"
#include "proto/ssh/armour.h"
#include "proto/wire/cards.h"
#include "tests/support/result.h"
#include "tests/support/saved_as.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::wire {
namespace {

using testing::each;
using ::testing::HasSubstr;

ed25519::SigningKey drawn(std::uint64_t seed) {
  testing::SeededEntropy entropy(seed);
  return ed25519::SigningKey::draw(entropy);
}
ssh::PublicKey ssh_key(std::uint64_t seed) { return ssh::PublicKey::of(drawn(seed).public_key()); }

PersonCard bob() { return {"bob", drawn(1).public_key(), {ssh_key(2)}}; }
NodeCard alpha() {
  return {"demo",
          "alpha",
          "olga",
          {"alpha.example", 7201},
          settings::Address{"::1", 9201},
          drawn(3).public_key(),
          drawn(4).public_key(),
          1'800'000'000};
}
encoding::Signed signed_alpha() { return sign_card(alpha(), drawn(3)).value(); }
std::string alphas_text() { return format_card(signed_alpha()).value(); }

template <typename T>
std::string complaint(const Result<T>& result) {
  return result ? "accepted" : result.error().message;
}

std::vector<testing::SavedAs> as_it_may_arrive(const std::string& text) {
  std::vector<testing::SavedAs> all = testing::saved_by_others(text, testing::Blanks::separate);
  all.insert(all.end(),
             {{"in one line", each(text, "\n", " "), ""},
              {"wrapped at every blank, and quoted", each(text, " ", "\n> "), ""},
              {"quoted with bars", "| " + each(text, "\n", "\n| "), ""},
              {"with typographic dashes", each(text, "--", "\xe2\x80\x94"), ""},
              {"as quoted-printable", each(text, "=", "=3D"), ""},
              {"twice, in a reply", text + "\nYou wrote:\n> " + each(text, "\n", "\n> "), ""},
              {"below a sentence about it", "Copy from BEGIN QUORATE CARD on.\n" + text, ""}});
  return all;
}

TEST(PersonCard, IsTheSameHoweverItArrives) {
  for (const char* name : {"bo", "bob", "bobo"}) {  // with each length of padding
    PersonCard card{name, bob().identity, {ssh_key(2), ssh_key(5)}, CardKind::timer, true};
    for (const testing::SavedAs& saved : as_it_may_arrive(format_card(card))) {
      const Result<PersonCard> read = parse_person_card(saved.text);
      EXPECT_TRUE(read && *read == card) << saved.how << ": " << complaint(read);
    }
  }
}

TEST(PersonCard, TwoThatDifferInOneTextAreRefused) {
  PersonCard other = bob();
  other.keys = {ssh_key(9)};
  EXPECT_THAT(complaint(parse_person_card(format_card(bob()) + format_card(other))),
              HasSubstr("more than one card"));
}

TEST(PersonCard, OneThatLostAPartIsRefused) {
  const std::string text = format_card(bob());
  const std::size_t end = text.find("-----END");
  EXPECT_THAT(complaint(parse_person_card(text.substr(0, end))), HasSubstr("a part was lost"));
  const std::size_t body = text.find("CARD-----\n") + 10;
  for (const std::size_t lost : {1U, 4U, 65U})
    EXPECT_THAT(parse_person_card(std::string(text).erase(body, lost)), FailsWith(Code::malformed));
  EXPECT_THAT(parse_person_card(ssh::armour("QUORATE CARD", Bytes(200'000, 1))),
              FailsWith(Code::too_large));
}

TEST(PersonCard, WhatIsSentInItsPlaceIsNamed) {
  EXPECT_THAT(complaint(parse_person_card(ssh_key(2).line("bob"))), HasSubstr("an SSH key"));
  EXPECT_THAT(complaint(parse_person_card(alphas_text())), HasSubstr("a node's card"));
  EXPECT_THAT(complaint(parse_person_card("")), HasSubstr("`quorate join"));
  EXPECT_THAT(complaint(parse_node_card(format_card(bob()))), HasSubstr("a person's card"));
}

TEST(PersonCard, ItsCodeCoversEveryFieldAndIsNotInTheText) {
  std::vector<PersonCard> cards(6, bob());
  cards[1].name = "rob";
  cards[2].identity = drawn(7).public_key();
  cards[3].keys.push_back(ssh_key(8));
  cards[4].kind = CardKind::server;
  cards[5].requests_admin_role = true;
  std::set<std::string> codes;
  for (const PersonCard& card : cards) codes.insert(check_code(card));
  EXPECT_EQ(codes.size(), cards.size());
  EXPECT_THAT(check_code(bob()), ::testing::MatchesRegex("([0-9a-f]{4}-){4}[0-9a-f]{4}"));
  EXPECT_THAT(format_card(bob()), ::testing::Not(HasSubstr(check_code(bob()))));
}

TEST(PersonCard, HasANameAndDistinctKeys) {
  std::vector<PersonCard> cards(3, bob());
  cards[0].name = "../bob";
  cards[1].keys.clear();
  cards[2].keys.push_back(ssh_key(2));
  for (const PersonCard& card : cards) EXPECT_THAT(check_card(card), FailsWith(Code::malformed));
}

TEST(NodeCard, IsTheSameHoweverItArrives) {
  for (const testing::SavedAs& saved : as_it_may_arrive(alphas_text())) {
    const Result<SignedNodeCard> read = parse_node_card(saved.text);
    EXPECT_TRUE(read && read->card == alpha()) << saved.how << ": " << complaint(read);
    EXPECT_TRUE(is_node_card(saved.text)) << saved.how;
  }
}

TEST(NodeCard, IsAnEntryOfARoster) {
  settings::Section file = settings::Section::parse(alphas_text(), "roster.toml").value();
  EXPECT_EQ(file.sections("node").value().at(0).text("address").value(), "alpha.example:7201");
}

TEST(NodeCard, AnEditedEntryIsRefused) {
  EXPECT_THAT(complaint(parse_node_card(each(alphas_text(), "alpha.example", "other.example"))),
              HasSubstr("`address` was edited"));
}

TEST(NodeCard, NoByteCanBeChanged) {
  const encoding::Signed good = signed_alpha();
  EXPECT_THAT(verify_card(good), IsOk());
  for (std::size_t at = 0; at < good.body.size(); ++at) {
    encoding::Signed changed = good;
    changed.body[at] ^= 1U;
    EXPECT_THAT(verify_card(changed), FailsWith(Code::malformed)) << at;
  }
}

TEST(NodeCard, OnlyItsIdentitySignsIt) {
  EXPECT_THAT(sign_card(alpha(), drawn(4)), FailsWith(Code::malformed));
  encoding::Signed forged = signed_alpha();
  forged.signature = encoding::sign(drawn(4), node_card_label, forged.body);
  EXPECT_THAT(verify_card(forged), FailsWith(Code::malformed));
}

TEST(NodeCard, NamesAMachine) {
  for (const char* host : {"0.0.0.0", "::", "", "a\"\n[[node]]", "a b"}) {
    NodeCard card = alpha();
    card.address.host = host;
    EXPECT_THAT(sign_card(card, drawn(3)), FailsWith(Code::malformed)) << host;
  }
}

}  // namespace
}  // namespace quorate::wire
