// Threshold RSA of another implementation, through the program.

#include <gtest/gtest.h>

#include "tests/support/known_answers.h"
#include "tests/tool/program_in_a_pipe.h"

namespace quorate::primitives {

namespace {

using nlohmann::json;

std::string whole_bytes(const json& integer) {
  const auto hex = integer.get<std::string>();
  return std::string(hex.size() % 2, '0') + hex;
}

void play_rsa_signature(ProgramInAPipe& program, const json& sharing, const json& shares,
                        const json& known) {
  const auto call = [&](const char* op, json request) {
    request.update({{"op", op},
                    {"sharing", sharing},
                    {"message", known["msg_bytes"]},
                    {"hash", known["hash"]}});
    if (known["padding"] == "pss") request["pss_request_id"] = known["request_id_bytes"];
    return program.call(request);
  };
  for (const json& combination : known["combinations"]) {
    json partials;
    for (const json& member : combination["set"]) {
      const json made =
          call("rsa.sign", {{"identifier", member}, {"share", whole_bytes(shares[member.dump()])}});
      EXPECT_EQ(made.at("encoded"), known["EM_bytes"]);
      partials.push_back({{"identifier", member}, {"partial", made.at("partial")}});
    }
    EXPECT_EQ(call("rsa.combine", {{"partials", partials}}).at("signature"),
              combination["signature_bytes"]);
  }
  if (!known.contains("proof")) return;
  const json& proof = known["proof"];
  json made = call("rsa.prove", {{"identifier", proof["member"]},
                                 {"share", whole_bytes(shares[proof["member"].dump()])},
                                 {"context", proof["ctx_bytes"]},
                                 {"random", proof["random_bytes"]}});
  EXPECT_EQ(made.at("c"), proof["c_bytes"]);
  EXPECT_EQ(made.at("z"), whole_bytes(proof["z"]));
  made.update({{"identifier", proof["member"]}, {"context", proof["ctx_bytes"]}});
  EXPECT_EQ(call("rsa.check", made).at("valid"), true);
  made["partial"] = whole_bytes(known["wrong_partial"]["value"]);
  EXPECT_EQ(call("rsa.check", made).at("error").at("code"), "proof_invalid");
  made["identifier"] = 9;
  EXPECT_EQ(call("rsa.check", made).at("error").at("code"), "unknown_participant");
}

TEST(RsaLines, GiveEverySignatureAndProofOfTheVectors) {
  ProgramInAPipe program;
  const json all = testing::known_answers("threshold_rsa_2048.json");
  for (const json& known : all["cases"]) {
    json sharing = {{"modulus", all["keys"][known["key"].get<std::string>()]["N"]},
                    {"scale", whole_bytes(known["K"])},
                    {"share_bits", known["B"]},
                    {"threshold", known["t"]},
                    {"base", whole_bytes(known["v"])}};
    for (const json& key : known["v_i"]) sharing["verification_keys"].push_back(whole_bytes(key));
    EXPECT_EQ(program.call({{"op", "rsa.sharing"}, {"sharing", sharing}}).at("valid"), true);
    for (const json& signature : known["signatures"])
      play_rsa_signature(program, sharing, known["shares"], signature);
  }
}

}  // namespace

}  // namespace quorate::primitives
