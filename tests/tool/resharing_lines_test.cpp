// Refreshes, reshares and an import of another implementation, through the program.

#include <gtest/gtest.h>

#include "tests/support/resharing_vectors.h"
#include "tests/tool/program_in_a_pipe.h"

namespace quorate::primitives {

namespace {

using nlohmann::json;

TEST(ResharingLines, PlayEveryDealerAndReceiverOfTheVectors) {
  ProgramInAPipe program;
  for (const json& vector : testing::resharing_vectors()) {
    const std::string kind = vector.at("kind") == "refresh" ? "refresh" : "reshare";
    const json& threshold = vector.at("threshold");
    const json& base = vector.at("base").at("commitments");
    std::vector<int> members;
    for (const auto& member : vector.at("members").items())
      members.push_back(std::stoi(member.key()));

    for (std::size_t index = 0; index < members.size(); ++index) {
      const std::string receiver = std::to_string(members[index]);
      json finish = {{"op", kind + ".finish"},
                     {"identifier", members[index]},
                     {"threshold", threshold},
                     {"members", members},
                     {"base", base}};
      if (kind == "refresh") finish["share"] = vector.at("base").at("shares").at(receiver);
      for (const json& dealer : vector.at("dealers_in_transcript")) {
        const json& expected = vector.at("deal").at(dealer.dump());
        const json dealt = program.call({{"op", kind + ".deal"},
                                         {"threshold", threshold},
                                         {"members", members},
                                         {"coefficients", expected.at("coefficients")}});
        json deal = {{"dealer", dealer},
                     {"commitments", dealt.at("commitments")},
                     {"share", dealt.at("shares").at(index).at("share")}};
        EXPECT_EQ(deal.at("share"), expected.at("shares").at(receiver));
        finish["deals"].push_back(deal);

        deal.update(
            {{"op", kind + ".check"}, {"receiver", members[index]}, {"threshold", threshold}});
        if (kind == "reshare") deal["base"] = base;
        EXPECT_EQ(program.call(deal), json({{"valid", true}}));
        deal["receiver"] = 99;
        EXPECT_EQ(program.call(deal).at("error").at("guilty"), json::array({dealer}));
      }
      const json result = program.call(finish);
      EXPECT_EQ(result.at("share"), vector.at("shares").at(receiver));
      EXPECT_EQ(result.at("commitments"), vector.at("commitments"));
      EXPECT_EQ(result.at("group_key"), vector.at("public_key"));
      EXPECT_EQ(result.at("verification_shares").at(index).at("point"),
                vector.at("verification_shares").at(receiver));

      finish["base"][0] = vector.at("commitments").at(1);
      EXPECT_EQ(program.call(finish).at("error").at("code"), "share_invalid");
      finish["deals"] = json::array();
      EXPECT_EQ(program.call(finish).at("error").at("code"), "wrong_participants");
    }
  }
}

TEST(ResharingLines, GiveTheScalarOfAnImportedSeed) {
  const json key = testing::known_answers("ceremony/import.json", "imported");
  EXPECT_EQ(ProgramInAPipe().call({{"op", "import.key"}, {"seed", key.at("seed")}}),
            json({{"scalar", key.at("scalar")}, {"public_key", key.at("public")}}));
}

}  // namespace

}  // namespace quorate::primitives
