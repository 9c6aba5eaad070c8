#include "proto/io/provider_requests.h"

#include <gtest/gtest.h>

#include <future>

#include "tests/proto/io/tls_pages.h"

namespace quorate::oidc {
namespace {

using testing::TlsPages;

Result<io::Reply> answer_of(io::CodeExchange& at, const std::string& url) {
  std::promise<Result<io::Reply>> answered;
  at.start(url, "code=a%20b", [&](const Result<io::Reply>& reply) { answered.set_value(reply); });
  return answered.get_future().get();
}

TEST(CodeExchange, SendsTheFormAndItsCredentialsAndBringsTheAnswer) {
  TlsPages pages;
  pages.put("/token", R"({"id_token":"a.b.c"})");
  io::CodeExchange at(pages.ca_file(), {"quo:rate", "a secret"});
  const auto reply = answer_of(at, pages.url() + "/token");
  ASSERT_TRUE(reply) << reply.error().message;
  EXPECT_EQ(reply->status, 200U);
  EXPECT_EQ(reply->body, R"({"id_token":"a.b.c"})");
  const std::string request = pages.last_request();
  EXPECT_TRUE(request.starts_with("POST /token ")) << request;
  EXPECT_TRUE(request.ends_with("\r\n\r\ncode=a%20b")) << request;
  EXPECT_NE(request.find("Content-Type: application/x-www-form-urlencoded"), std::string::npos);
  // RFC 6749, section 2.3.1: both are encoded as in a form before they are joined by a colon, so
  // this is base64 of quo%3Arate:a%20secret.
  EXPECT_NE(request.find("Authorization: Basic cXVvJTNBcmF0ZTphJTIwc2VjcmV0\r\n"),
            std::string::npos)
      << request;
}

TEST(CodeExchange, APublicClientSendsNoCredentials) {
  TlsPages pages;
  pages.put("/token", "{}");
  io::CodeExchange at(pages.ca_file(), {"quorate", ""});
  ASSERT_TRUE(answer_of(at, pages.url() + "/token"));
  EXPECT_EQ(pages.last_request().find("Authorization"), std::string::npos);
}

TEST(CodeExchange, ARefusalIsAnAnswerToo) {
  TlsPages pages;
  pages.put_raw("/token",
                "HTTP/1.1 400 Bad Request\r\nContent-Length: 25\r\nConnection: close\r\n\r\n"
                R"({"error":"invalid_grant"})");
  io::CodeExchange at(pages.ca_file(), {"quorate", ""});
  const auto reply = answer_of(at, pages.url() + "/token");
  ASSERT_TRUE(reply) << reply.error().message;
  EXPECT_EQ(reply->status, 400U);
  EXPECT_EQ(reply->body, R"({"error":"invalid_grant"})");
}

TEST(CodeExchange, ASecretGoesToNobodyWhoseCertificateDoesNotHold) {
  TlsPages pages;
  TlsPages other;
  io::CodeExchange at(other.ca_file(), {"quorate", "a secret"});
  const auto reply = answer_of(at, pages.url() + "/token");
  ASSERT_FALSE(reply);
  EXPECT_EQ(reply.error().code, Code::provider_unavailable);
  EXPECT_EQ(pages.last_request(), "");
}

TEST(CodeExchange, MoreThanItMayAtOnceAreToldSo) {
  TlsPages pages;
  pages.fall_silent();
  io::CodeExchange at(pages.ca_file(), {"quorate", ""}, {60'000, 1});
  at.start(pages.url() + "/token", "", [](const Result<io::Reply>&) { ADD_FAILURE(); });
  const auto second = answer_of(at, pages.url() + "/token");
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, Code::busy);
}

}  // namespace
}  // namespace quorate::oidc
