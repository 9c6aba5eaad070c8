#include "client/operations/signing/id_token.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "proto/statement/statement.h"
#include "tests/client/cli/saved_request.h"
#include "tests/support/temporary_folder.h"

namespace quorate::cli {
using namespace operations;
namespace {

TEST(Token, IsReadWithWhatItSaysOfItself) {
  const auto claims =
      claims_of(a_token(R"({"iss":"https://id","sub":"a\u001bb","nonce":"n","exp":5})"));
  ASSERT_TRUE(claims);
  EXPECT_EQ(claims->issuer, "https://id");
  EXPECT_EQ(claims->subject, "a\\x1bb");
  EXPECT_EQ(claims->nonce, "n");
  EXPECT_EQ(claims->expires, 5u);
  EXPECT_EQ(claims_of(a_token(R"({"exp":5.75})"))->expires, 5u);
}

TEST(Token, IsNothingWhereItHasAnotherForm) {
  for (const std::string text : {"", "a.b", "a.b.c.d", "a.!.c", "e30.W10.c2ln", "e30.bm8.c2ln"}) {
    EXPECT_FALSE(claims_of(text)) << text;
  }
}

TEST(Token, MustCarryTheNonceOfItsRequest) {
  const testing::TemporaryFolder folder;
  const statement::Statement statement = a_statement();
  const std::string nonce = statement::token_nonce(statement);
  const std::string token = a_token(R"({"nonce":")" + nonce + "\"}");
  const auto read = read_token({folder.write("token", token + "\n"), {}}, statement);
  ASSERT_TRUE(read.has_value());
  EXPECT_EQ(text_of(read->data), token);
  EXPECT_EQ(read->type, statement::oidc_evidence);

  const auto other =
      read_token({folder.write("other", a_token(R"({"nonce":"another"})")), {}}, statement);
  ASSERT_FALSE(other.has_value());
  EXPECT_EQ(other.error().exit, Exit::usage);
  EXPECT_THAT(other.error().what, ::testing::HasSubstr(nonce));
  EXPECT_FALSE(read_token({folder.write("none", "hello"), {}}, statement).has_value());
  EXPECT_FALSE(read_token({folder / "missing", {}}, statement).has_value());
}

TEST(Token, OfAJobCarriesItInTheAudience) {
  const testing::TemporaryFolder folder;
  const statement::Statement statement = a_statement();
  const std::string audience = "quorate:" + statement::token_nonce(statement);
  for (const std::string& aud : {"\"" + audience + "\"", "[\"quorate\",\"" + audience + "\"]"}) {
    const std::string token = a_token(R"({"aud":)" + aud + "}");
    EXPECT_TRUE(read_token({folder.write("token", token), {}}, statement).has_value()) << aud;
  }
  const auto other =
      read_token({folder.write("token", a_token(R"({"aud":"$APP_AUDIENCE"})")), {}}, statement);
  ASSERT_FALSE(other.has_value());
  EXPECT_THAT(other.error().what, ::testing::HasSubstr("$APP_AUDIENCE"));
  EXPECT_THAT(other.error().what, ::testing::HasSubstr(audience));
}

TEST(Token, MayStandInTheAnswerOfItsProvider) {
  const testing::TemporaryFolder folder;
  const std::string token = a_token(R"({"nonce":"n"})");
  for (const std::string answer :
       {R"({"count":1,"value":")", R"({"access_token":"x","id_token":")"}) {
    const auto read = read_token({folder.write("answer", answer + token + "\"}\n"), {}}, "n", "");
    ASSERT_TRUE(read.has_value()) << read.error().what;
    EXPECT_EQ(*read, token);
  }
}

// A command that makes a token as a provider would, from the place or the variable.
std::string minting(const std::string& audience) {
  return "printf 'e30.%s.c2ln' \"$(printf '{\"aud\":\"%s\"}' \"" + audience +
         "\" | base64 -w0 | tr '+/' '-_' | tr -d =)\"";
}

TEST(TokenCommand, LearnsWhatTheTokenMustSay) {
  for (const char* audience :
       {"{audience}", "quorate:{nonce}", "$QUORATE_AUDIENCE", "quorate:$QUORATE_NONCE"}) {
    const auto read = read_token({{}, minting(audience)}, "a-_9", "");
    ASSERT_TRUE(read.has_value()) << audience << ": " << read.error().what;
    EXPECT_EQ(claims_of(*read)->audiences, std::vector<std::string>{"quorate:a-_9"});
  }
}

TEST(TokenSource, ADashIsReadOnlyThroughWhatTheCallerSupplies) {
  TokenSource source{Path("-"), {}};
  const auto unasked = read_token(source, "n", "");
  ASSERT_FALSE(unasked.has_value());
  EXPECT_THAT(unasked.error().what, ::testing::HasSubstr("can't be read from standard input"));

  const std::string token = a_token(R"({"nonce":"n"})");
  source.supply = [&] { return CommandResult<std::string>(token + "\n"); };
  EXPECT_EQ(read_token(source, "n", "").value_or(""), token);
}

// Braces, quotes, pipes and dollars mean what they mean in a script.
TEST(TokenCommand, IsRunByTheShellAsItStands) {
  const auto run = run_token_command(
      R"(x='a  b'; printf '%s|' "$x" '$x' "{}" {other} | awk '{print $1 "-" $2}'; cat)", "n");
  ASSERT_TRUE(run.has_value()) << run.error().what;
  EXPECT_EQ(*run, "a-b|$x|{}|{other}|\n");  // and standard input was empty
}

TEST(TokenCommand, ThatFailsIsNamed) {
  const auto what = [](const std::string& command) {
    const auto read = read_token({{}, command}, "n", "");
    return read ? "accepted" : read.error().what;
  };
  EXPECT_THAT(what("exit 7"), ::testing::HasSubstr("--token-command ended with 7"));
  EXPECT_THAT(what("kill -9 $$"), ::testing::HasSubstr("was ended by a signal"));
  EXPECT_THAT(what("true"), ::testing::HasSubstr("there is no ID token"));
  EXPECT_THAT(what("yes"), ::testing::HasSubstr("--token-command has more than 64 KiB"));
  EXPECT_THAT(what("echo hello"), ::testing::HasSubstr("that is not an ID token"));
  EXPECT_FALSE(read_token({Path("token"), "true"}, "n", "").has_value());
}

}  // namespace
}  // namespace quorate::cli
