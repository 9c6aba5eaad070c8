// Envelopes that others read, and others' that we read.

#include <cstdio>
#include <cstdlib>
#include <sstream>

#include <gtest/gtest.h>
#include <sys/wait.h>

#include "crypto/base/hex.h"
#include "proto/ssh/armour.h"
#include "tests/support/gateway_fixture.h"
#include "tests/support/places.h"
#include "tests/support/temporary_folder.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;
using testing::GatewayFixture;
using testing::Roots;

struct Answer {
  int status;
  std::string text;
};

// QUORATE_PYTHON: another python3, with a newer securesystemslib than the system's.
Answer call(const json& question) {
  const testing::TemporaryFolder folder;
  const std::string file = folder.write("question", question.dump());
  const char* python = std::getenv("QUORATE_PYTHON");  // NOLINT(concurrency-mt-unsafe): one thread
  const std::string command = std::string(python == nullptr ? "/usr/bin/python3" : python) + " '" +
                              places::tree() + "/tests/proto/attestation/other_dsse.py' <'" + file +
                              "'";
  std::FILE* out = popen(command.c_str(), "r");
  Answer answer{-1, {}};
  for (int c = std::fgetc(out); c != EOF; c = std::fgetc(out)) answer.text += static_cast<char>(c);
  const int status = pclose(out);
  if (WIFEXITED(status)) answer.status = WEXITSTATUS(status);
  return answer;
}

TEST(Dsse, IsWhatSecuresystemslibReadsAndWrites) {
  GatewayFixture fixture;
  fixture.signers = {"eu", "us"};
  Envelope envelope = fixture.envelope();
  const Policy policy = fixture.policy();
  const std::string eu = policy.find("eu")->keyid();
  const std::string us = policy.find("us")->keyid();
  envelope.signatures[0].keyid = eu;
  envelope.signatures[1].keyid = us;
  envelope.signatures.push_back({"e0e", fixture.sign("eve", bytes_of("something else"))});
  const auto key = [](const char* name) {
    return to_hex(Roots::instance().key(name).public_key().bytes());
  };
  const json keys = {{eu, key("eu")}, {us, key("us")}, {"e0e", key("eve")}};
  const Answer answer = call({{"envelope", json::parse(write(envelope))},
                              {"keys", keys},
                              {"payload", ssh::to_base64(envelope.payload)},
                              {"payloadType", statement::access_type}});
  constexpr int library_is_missing = 77;
  if (answer.status == library_is_missing) {
    GTEST_SKIP() << "python3-securesystemslib is not installed: script/setup does it";
  }
  ASSERT_EQ(answer.status, 0);
  const json said = json::parse(answer.text);
  EXPECT_EQ(said.at("verified"), (json{eu, us}));

  // Theirs counts as the word of one root, whatever they call their key.
  std::string spki;
  std::istringstream pem(said.at("key").get<std::string>());
  for (std::string line; std::getline(pem, line);) {
    if (!line.starts_with('-')) spki += line;
  }
  fixture.roots = GatewayFixture::root("others", "ecdsa", spki);
  fixture.require = "[require]\nrule = \"others\"\n";
  const auto theirs = parse_envelope(bytes_of(said.at("envelope").dump()), access_form);
  ASSERT_TRUE(theirs.has_value()) << theirs.error().message;
  EXPECT_EQ(theirs->payload, envelope.payload);
  const Endorsements vouching =
      who_vouches(*theirs, fixture.policy(), nullptr, GatewayFixture::now_s);
  EXPECT_EQ(vouching.names, (std::set<std::string>{"others"}));
}

}  // namespace
}  // namespace quorate::attestation
