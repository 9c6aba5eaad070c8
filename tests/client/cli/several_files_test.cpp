// Several files on one line, and standard input in the place of one, as far as they need no node.

#include <gmock/gmock.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "client/home/request_file.h"
#include "proto/statement/statement.h"
#include "tests/client/cli/command_line.h"
#include "tests/client/cli/saved_request.h"

namespace quorate::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;
using ::testing::StartsWith;

class Files : public CommandLine {
 protected:
  Files() {
    pin_root(home, "files", "file");
    pin_root(home, "users", "ssh-user-ca");
    make_key(home / "requester");
    std::ofstream(one) << "one";
    std::ofstream(other) << "other";
  }

  // Of the request that a command wrote on its standard output.
  statement::Request printed(const Ended& ended) const {
    std::ofstream(home / "printed") << ended.out;
    return home::read_request(home / "printed").value();
  }

  const std::filesystem::path one = home / "one";
  const std::filesystem::path other = home / "other";
  const std::filesystem::path missing = home / "missing";
};

TEST_F(Files, OneThatFailsIsNamedAndTheOthersAreTriedAllTheSame) {
  const Ended ended =
      quorate({"sign", "--root", "files", "--json", one.c_str(), missing.c_str(), other.c_str()});
  EXPECT_EQ(ended.exit, 3) << "as for the first that failed: " << ended.complaints;
  const auto files = nlohmann::json::parse(ended.out)["files"];
  ASSERT_THAT(files, SizeIs(3));
  EXPECT_EQ(files[0]["file"], one.string());
  EXPECT_EQ(files[0]["error"]["code"], "too_few_nodes");
  EXPECT_EQ(files[1]["file"], missing.string());
  EXPECT_EQ(files[1]["error"]["code"], "io");
  EXPECT_EQ(files[2]["file"], other.string());
  EXPECT_THAT(ended.complaints, HasSubstr(other.string() + ": too few nodes"));
}

TEST_F(Files, EachTokenIsFetchedWhenItsFileIsSigned) {
  const std::string command =
      "echo fetched >&2; printf 'e30.%s.c2ln' \"$(printf '{\"nonce\":\"%s\"}' \"$QUORATE_NONCE\" | "
      "base64 -w0 | tr '+/' '-_' | tr -d =)\"";
  const Ended ended = quorate(
      {"sign", "--root", "files", "--token-command", command.c_str(), one.c_str(), other.c_str()});
  EXPECT_EQ(ended.exit, 3);
  const std::string& said = ended.complaints;
  const std::size_t first = said.find(one.string() + ": too few nodes");
  ASSERT_NE(first, std::string::npos) << said;
  EXPECT_LT(said.find("fetched"), first) << said;
  EXPECT_GT(said.rfind("fetched"), first) << said;
}

TEST_F(Files, WhatIsForOneFileIsRefusedForTwo) {
  for (const std::vector<const char*>& option :
       std::vector<std::vector<const char*>>{{"-o", "x"}, {"--save", "x"}, {"--token", "x"}}) {
    std::vector<const char*> words = {"sign", "--root", "files", one.c_str(), other.c_str()};
    words.insert(words.end(), option.begin(), option.end());
    const Ended ended = quorate(words);
    EXPECT_EQ(ended.exit, 2);
    EXPECT_THAT(ended.complaints, HasSubstr(std::string(option.front()) + " is for one file"));
  }
  const Ended ended = quorate({"sign", "--root", "files", one.c_str(), "-"});
  EXPECT_EQ(ended.exit, 2);
  EXPECT_THAT(ended.complaints, HasSubstr("can't be combined with other files"));
}

TEST_F(Files, StandardInputIsSignedAsAFileIs) {
  const Ended ended = quorate_with_input(one, {"sign", "--root", "files", "--save", "-", "-"});
  ASSERT_EQ(ended.exit, 0) << ended.complaints;
  const auto statement = statement::decode(printed(ended).statement).value();
  const auto& file = std::get<statement::File>(statement.body);
  EXPECT_EQ(file.size, 3u);
  const Ended named = quorate({"sign", "--root", "files", "--save", "-", one.c_str()});
  EXPECT_EQ(file.sha512,
            std::get<statement::File>(statement::decode(printed(named).statement)->body).sha512);
}

TEST_F(Files, StandardInputMayBeTheKeyToCertify) {
  const Ended ended = quorate_with_input(
      home / "requester.pub",
      {"ssh-cert", "--root", "users", "-I", "a", "-n", "alice", "-V", "+8h", "--save", "-", "-"});
  ASSERT_EQ(ended.exit, 0) << ended.complaints;
  EXPECT_EQ(statement::decode(printed(ended).statement)->kind, statement::Kind::ssh_user);
}

TEST_F(Files, ARequestFromStandardInputIsApprovedToStandardOutput) {
  make_key(home / "approver");
  const std::filesystem::path file = home / "a.request";
  save(file, a_request(a_statement(), home / "requester"));
  const Ended ended = quorate_with_input(file, {"approve", "--yes", "-"});
  ASSERT_EQ(ended.exit, 0) << ended.complaints;
  EXPECT_THAT(printed(ended).evidence, SizeIs(2));
  EXPECT_THAT(home::read_request(file)->evidence, SizeIs(1));

  const Ended json = quorate_with_input(file, {"approve", "--yes", "--json", "-"});
  EXPECT_THAT(nlohmann::json::parse(json.out)["artifact"].get<std::string>(),
              StartsWith("-----BEGIN QUORATE REQUEST-----"));
  EXPECT_THAT(quorate_with_input(file, {"request", "show", "-"}).out, HasSubstr("hello.txt"));
}

}  // namespace
}  // namespace quorate::cli
