#include "client/operations/signing/pending_request.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "proto/io/ssh_keygen.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "tests/client/cli/saved_request.h"
#include "tests/support/temporary_folder.h"

namespace quorate::cli {
using namespace operations;
namespace {

using ::testing::HasSubstr;

class RequestWords : public ::testing::Test {
 protected:
  std::string words(std::uint64_t at) const {
    return operations::formatted(fields_of({request, statement}, at));
  }
  void approve(statement::Approval approval) {
    const auto encoded = statement::encode(approval);
    Bytes data(encoded.begin(), encoded.end());
    const auto sshsig =
        io::sign_with_ssh_keygen({std::string(statement::approval_namespace), key, data}).value();
    append(data, sshsig.blob());
    ASSERT_TRUE(statement::add_evidence(request, {statement::approval_evidence, data}).has_value());
  }

  testing::TemporaryFolder folder;
  const std::filesystem::path key = make_key(folder / "key");
  const statement::Statement statement = a_statement();
  const std::uint64_t now = statement.not_before;
  statement::Request request = a_request(statement, "");
};

TEST_F(RequestWords, SayHowLongARequestStillLives) {
  EXPECT_THAT(words(now), HasSubstr("(in 1 h 0 min)"));
  EXPECT_THAT(words(now + 3600 + 90), HasSubstr("(EXPIRED 1 min ago)"));
  EXPECT_THAT(words(now), HasSubstr("asked by      nobody yet"));
}

TEST_F(RequestWords, SayWhatOfAnApprovalDoesNotHold) {
  const auto id = statement::request_id(request.statement);
  approve({id, statement.root_id, now, now + 600, {}});
  EXPECT_THAT(words(now), HasSubstr("counts until"));
  EXPECT_THAT(words(now + 600), HasSubstr("EXPIRED"));
  request.evidence.back().data.back() ^= 1;
  EXPECT_THAT(words(now), HasSubstr("the signature is NOT valid"));
  request.evidence.clear();
  approve({id, {}, now, now + 600, {}});
  EXPECT_THAT(words(now), HasSubstr("for ANOTHER request"));
}

TEST_F(RequestWords, ShowATokensWordsAsClaims) {
  const std::string nonce = statement::token_nonce(statement);
  const std::string token = a_token(R"({"iss":"https://id.example.com","sub":"00u1","nonce":")" +
                                    nonce + R"(","exp":)" + std::to_string(now + 300) + "}");
  const ByteView bytes = bytes_of(token);
  ASSERT_TRUE(statement::add_evidence(request,
                                      {statement::oidc_evidence, Bytes(bytes.begin(), bytes.end())})
                  .has_value());
  EXPECT_THAT(words(now),
              HasSubstr("the token of \"00u1\" by https://id.example.com (its own claim; nodes "
                        "verify it), expires in 5 min\n"));
}

}  // namespace
}  // namespace quorate::cli
