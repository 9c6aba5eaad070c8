// Refreshes, reshares and an import of another implementation, to the byte.

#include <gtest/gtest.h>

#include "proto/ceremony/blame.h"
#include "proto/ssh/sshsig.h"
#include "tests/proto/ceremony/create_vector.h"
#include "tests/support/resharing_vectors.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::ceremony {

namespace {

using nlohmann::json;
using testing::hex_of;

std::vector<Signed> all_signed(const json& messages) {
  std::vector<Signed> list;
  for (const json& message : messages) list.push_back(CreateVector::signed_message(message));
  return list;
}

const json& entry_of(const json& object, const Member& member) {
  return object.at(CreateVector::key(member.index));
}

// Plays all parties from their secrets, and compares each message.
struct Replay {
  const json& vector;
  Proposal proposal = decode_proposal(testing::bytes(vector.at("proposal"))).value();

  Signed say(const Member& sender, std::string_view label, const Bytes& body) const {
    Signed message{body, {}};
    for (const json& identity : vector.at("identities")) {
      if (identity.at("public") != hex_of(sender.identity)) continue;
      message.signature = encoding::sign(testing::signing_key(identity.at("seed")), label, body);
    }
    EXPECT_EQ(message,
              CreateVector::signed_message(entry_of(vector.at(std::string(label)), sender)))
        << label;
    return message;
  }

  dkg::ReceiveKey receive_key(const Member& receiver, const Member& dealer) const {
    auto secret =
        testing::array<32>(entry_of(entry_of(vector.at("receive_secret_keys"), receiver), dealer));
    return dkg::ReceiveKey::of(SecretBytes<32>(secret));
  }

  Signed hello(const Member& receiver) const {
    Hello body{id(proposal), receiver.index, {}};
    for (const Member& dealer : proposal.base.members)
      body.receive_keys.push_back(receive_key(receiver, dealer).public_key);
    return say(receiver, hello_label, encode(body));
  }

  Deal deal(const Member& dealer, const Hellos& hellos) const {
    const json& expected = entry_of(vector.at("deal"), dealer);
    std::vector<ed25519::SecretScalar> coefficients;
    for (const json& hex : expected.at("coefficients"))
      coefficients.push_back(testing::secret(hex));
    const dkg::Polynomial polynomial = dkg::Polynomial::of(std::move(coefficients)).value();
    Deal body{
        id(proposal), hellos.hash, dealer.index,
        FrostDeal{
            polynomial.commitments(),
            {},
            decode_deal(proposal, testing::bytes(expected.at("body"))).value().frost().envelopes}};
    for (const Member& receiver : proposal.target.members) {
      const auto share = dkg::dealt_share(proposal.sharing(), polynomial, receiver.index);
      EXPECT_EQ(hex_of(share), entry_of(expected.at("shares"), receiver));
      if (!expected.contains("ephemeral")) continue;  // then its envelopes can only be opened
      testing::FixedEntropy ephemeral(testing::bytes(entry_of(expected.at("ephemeral"), receiver)));
      body.frost().envelopes[position(proposal.target, receiver.index)] =
          dkg::seal(share, hellos.receive_key(proposal, receiver.index, dealer.index), ephemeral)
              .value();
    }
    return body;
  }

  ed25519::SecretScalar share(const Member& receiver, const std::vector<Deal>& deals) const {
    std::map<frost::Identifier, ed25519::SecretScalar> dealt;
    for (const Deal& one : deals) {
      dealt.emplace(one.sender,
                    dkg::open(one.frost().envelopes[position(proposal.target, receiver.index)],
                              receive_key(receiver, *proposal.base.find(one.sender)))
                        .value());
    }
    ed25519::SecretScalar sum = dkg::combine_shares(proposal.sharing(), dealt);
    if (proposal.kind != Kind::refresh) return sum;
    return sum + testing::secret(entry_of(vector.at("base").at("shares"), receiver));
  }
};

TEST(ResharingVectors, AreWrittenAndConcludedToTheByte) {
  for (const json& vector : testing::resharing_vectors()) {
    const Replay replay{vector};
    const Proposal& proposal = replay.proposal;
    SignedTranscript whole{encode(proposal), {}, {}, {}, {Bytes{1, 2}}};
    EXPECT_EQ(hex_of(whole.proposal), vector.at("proposal"));
    EXPECT_EQ(hex_of(id(proposal)), vector.at("ceremony"));
    for (const Member& receiver : proposal.target.members)
      whole.hellos.push_back(replay.hello(receiver));
    const Hellos hellos = check_hellos(proposal, whole.hellos).value();
    EXPECT_EQ(hex_of(hellos.hash), vector.at("hellos"));
    for (const json& number : vector.at("dealers_in_transcript")) {
      const Member& dealer = *proposal.base.find(testing::identifier(number.get<std::uint16_t>()));
      whole.deals.push_back(replay.say(dealer, deal_label, encode(replay.deal(dealer, hellos))));
    }
    const Deals deals = check_deals(proposal, hellos.hash, whole.deals).value();
    const EpochRecord& record = deals.record;
    EXPECT_EQ(hex_of(record.transcript), vector.at("transcript"));
    EXPECT_EQ(hex_of(record.group_key()), vector.at("public_key"));
    if (vector.contains("record")) {
      EXPECT_EQ(hex_of(encode(record)), vector.at("record"));
    }
    for (const Member& member : proposal.target.members) {
      EXPECT_EQ(hex_of(replay.share(member, deals.messages)),
                entry_of(vector.at("shares"), member));
      EXPECT_EQ(hex_of(record.verification_shares()->at(member.index)),
                entry_of(vector.at("verification_shares"), member));
      whole.confirms.push_back(
          replay.say(member, confirm_label, encode(Confirm{record.transcript, member.index})));
    }
    EXPECT_EQ(verify(whole).value(), record);
    EXPECT_EQ(decode_signed_transcript(encode(whole)).value(), whole);
    whole.deals.push_back(whole.deals.back());
    EXPECT_EQ(verify(whole).error().error.code, Code::wrong_participants);
  }
}

TEST(ResharingVectors, WhatAnImportRefusesHasItsCodeOrItsCulprit) {
  for (const json& one : testing::known_answers("ceremony/import.json", "refuse")) {
    SCOPED_TRACE(one.at("what").get<std::string>());
    const Proposal proposal = decode_proposal(testing::bytes(one.at("proposal"))).value();
    if (!one.contains("deal")) {
      EXPECT_EQ(name(check(proposal).error().code), one.at("code").get<std::string>());
      continue;
    }
    const std::vector<Signed> hellos = all_signed(one.at("hello"));
    const std::vector<Signed> deals = all_signed(one.at("deal"));
    const auto checked = check_deals(proposal, check_hellos(proposal, hellos).value().hash, deals);
    if (one.contains(
            "confirm")) {  // whole, and for a node to refuse: tests/cores/certificates_test.cpp
      EXPECT_TRUE(verify({encode(proposal), hellos, deals, all_signed(one.at("confirm"))}));
    } else if (one.contains("complaint")) {
      const Signed complaint = CreateVector::signed_message(one.at("complaint"));
      EXPECT_EQ(find_culprit(proposal, hellos, deals[0], complaint).value().index.number(),
                one.at("guilty"));
    } else if (one.at("guilty").is_null()) {
      EXPECT_EQ(name(checked.error().error.code), one.at("code").get<std::string>());
      EXPECT_FALSE(checked.error().guilty);
    } else {
      EXPECT_EQ(checked.error().guilty.value().number(), one.at("guilty"));
    }
  }
}

TEST(ResharingVectors, AnOperatorsWordIsAnSshsigOverTheCeremonysId) {
  const json file = testing::known_answers("ceremony/import.json");
  const auto word =
      ssh::Sshsig::parse_armour(file.at("operator_word").at("armour").get<std::string>());
  const Id ceremony = id(decode_proposal(testing::bytes(file.at("import").at("proposal"))).value());
  EXPECT_TRUE(ssh::verify(word.value(), operator_namespace, ceremony));
}

}  // namespace

}  // namespace quorate::ceremony
