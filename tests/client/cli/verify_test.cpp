// `quorate verify` in a gateway's place: by the trust bundle and the revocation list that this home
// holds, and by no file that merely lies there.

#include <ctime>
#include <fstream>

#include "client/home/trust_folder.h"
#include "tests/client/cli/command_line.h"
#include "tests/proto/attestation/documents.h"

namespace quorate::cli {
namespace {

using attestation::Bundle;
using nlohmann::json;

class Verify : public CommandLine {
 protected:
  Verify() {
    first_.issued = now_ - 1000;
    first_.expires = now_ + 1000;
    std::ofstream(home / "gateway.toml") << "[require]\nrule = \"eu and us\"\n";
  }

  // The home follows the chain, and holds this list.
  void follow(std::uint64_t next_update, const json& entries = json::array()) {
    auto held = home::TrustStore::open(home::Home(home)).value();
    ASSERT_TRUE(held.begin(from_hex_exactly<32>(first_.hash()).value()));
    ASSERT_TRUE(held.take_bundle(first_.by({"eu", "us"})));
    const auto& bundle = held.chain()->links().back().contents;
    ASSERT_TRUE(held.follow(*bundle.find(bundle.revocation_root), bundle.revocation_list));
    ASSERT_TRUE(held.take_list(attestation::signed_document(statement::revocation_type,
                                                            {{"v", 1},
                                                             {"list", "people"},
                                                             {"number", 1},
                                                             {"issued", now_ - 100},
                                                             {"next_update", next_update},
                                                             {"entries", entries}},
                                                            {"eu"})));
  }
  std::string attestation() {
    testing::GatewayFixture person;
    person.statement["iat"] = person.statement["nbf"] = now_ - 10;
    person.statement["exp"] = now_ + 290;
    person.statement["bundle"] = {{"version", 1}, {"sha256", first_.hash()}};
    person.statement["rev"] = {{"list", "people"}, {"number", 1}};
    return write("wiki.json", attestation::write(person.envelope()));
  }
  std::string write(const std::string& name, const std::string& text) {
    std::ofstream(home / name) << text;
    return (home / name).string();
  }
  Ended verify(const std::vector<const char*>& options = {}) {
    const std::string policy = (home / "gateway.toml").string();
    const std::string file = attestation();
    std::vector<const char*> words{"verify", "--json", "--policy", policy.c_str(), file.c_str()};
    words.insert(words.end(), options.begin(), options.end());
    return quorate(words);
  }
  static std::string reason(const Ended& ended) {
    const json decision = json::parse(ended.out)["decisions"][0];
    return decision["answer"] == "allow" ? "allowed" : decision.value("reason", "");
  }

  const std::uint64_t now_ = static_cast<std::uint64_t>(std::time(nullptr));
  Bundle first_;
};

TEST_F(Verify, GoesByTheRootsAndTheListThatTheHomeHolds) {
  follow(now_ + 600);
  const Ended ended = verify();
  EXPECT_EQ(ended.exit, 0) << ended.out << ended.complaints;
  const json left_out = json::parse(ended.out)["decisions"][0]["not_checked"];
  for (const char* fact : {"bundle", "revocation"}) {
    EXPECT_EQ(std::count(left_out.begin(), left_out.end(), fact), 0) << left_out;
  }
}

TEST_F(Verify, DeniesWhoIsRevoked) {
  follow(now_ + 600, {{{"type", "person"}, {"value", "alice"}, {"until", now_ + 9999}}});
  const Ended ended = verify();
  EXPECT_EQ(ended.exit, 1);
  EXPECT_EQ(reason(ended), "revoked") << ended.out;
}

TEST_F(Verify, DeniesEverybodyByAListThatIsOverdue) {
  follow(now_ - 1);
  EXPECT_EQ(reason(verify()), "revocation_stale");
  EXPECT_EQ(reason(verify({"--not-demanded", "revocation"})), "allowed");
}

TEST_F(Verify, SaysHowToBeginWhereTheHomeFollowsNoTrust) {
  const Ended ended = verify();
  EXPECT_EQ(ended.exit, 2);
  EXPECT_NE(ended.complaints.find("quorate trust init"), std::string::npos) << ended.complaints;
}

// `quorate verify $FILES` with an empty list must not look like "all are allowed".
TEST_F(Verify, RefusesToVerifyNothing) {
  follow(now_ + 600);
  const std::string policy = (home / "gateway.toml").string();
  EXPECT_EQ(quorate({"verify", "--policy", policy.c_str()}).exit, 2);
}

TEST_F(Verify, TakesNoBundleThatAnybodyWrote) {
  Bundle next = first_.next();
  next.update = "us";
  const std::string forged = write("forged.json", attestation::write(next.by({"us"})));
  const Ended unknown = verify({"--bundle", forged.c_str()});
  EXPECT_EQ(unknown.exit, 2) << unknown.out;
  follow(now_ + 600);
  const Ended ended = verify({"--bundle", forged.c_str()});
  EXPECT_EQ(ended.exit, 1);
  EXPECT_EQ(json::parse(ended.out)["error"]["code"], "signature_invalid") << ended.out;
  next.update = "eu and us";
  const std::string good = write("next.json", attestation::write(next.by({"eu", "us"})));
  EXPECT_EQ(verify({"--bundle", good.c_str()}).exit, 0);
}

}  // namespace
}  // namespace quorate::cli
