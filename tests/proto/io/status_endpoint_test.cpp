#include "proto/io/status_endpoint.h"

#include <gmock/gmock.h>

namespace quorate::status {
namespace {

using ::testing::HasSubstr;

net::Request get(const std::string& path, const std::string& host = "127.0.0.1:9201") {
  net::Request request;
  request.method = "GET";
  request.path = path;
  request.headers.emplace("host", host);
  return request;
}

class Looking : public ::testing::Test {
 protected:
  net::Answer call(net::Request request, io::Endpoint::For whom = io::Endpoint::For::loopback) {
    io::Endpoint endpoint(
        [this](const io::Endpoint::OverviewCallback& tell) {
          ++polls_;
          Overview overview;
          overview.name = "alpha";
          tell(overview);
        },
        whom);
    net::Answer answer;
    answer.status = 0;
    endpoint.answer(std::move(request), [&](net::Answer said) { answer = std::move(said); });
    return answer;
  }
  int polls_ = 0;
};

TEST_F(Looking, ThePageAndTheMetricsAreAllThereIs) {
  EXPECT_THAT(call(get("/")).body, HasSubstr("<h1>alpha</h1>"));
  EXPECT_THAT(call(get("/metrics")).body, HasSubstr("quorate_build_info"));
  EXPECT_EQ(call(get("/policy.toml")).status, 404);
  net::Request post = get("/");
  post.method = "POST";
  EXPECT_EQ(call(std::move(post)).status, 405);
  net::Request head = get("/metrics");
  head.method = "HEAD";
  EXPECT_EQ(call(std::move(head)).status, 200);  // platform/net leaves the body out
}

TEST_F(Looking, AStrangersNameForThisMachineShowsNothing) {
  EXPECT_EQ(call(get("/", "rebound.example:9201")).status, 421);
  EXPECT_EQ(call(get("/", "127.0.0.1.example")).status, 421);
  EXPECT_EQ(call(get("/", "")).status, 421);
  EXPECT_EQ(polls_, 0);
  EXPECT_EQ(call(get("/", "localhost")).status, 200);
  EXPECT_EQ(call(get("/", "[::1]:9201")).status, 200);
  EXPECT_EQ(call(get("/", "alpha.example"), io::Endpoint::For::anybody).status, 200);
}

TEST(Endpoint, WhoLooksTogetherIsToldTogether) {
  std::vector<io::Endpoint::OverviewCallback> pending;
  io::Endpoint endpoint(
      [&](io::Endpoint::OverviewCallback tell) { pending.push_back(std::move(tell)); },
      io::Endpoint::For::loopback);
  int answered = 0;
  for (int i = 0; i < 3; ++i) {
    endpoint.answer(get("/"), [&](const net::Answer& answer) { answered += answer.status == 200; });
  }
  ASSERT_EQ(pending.size(), 1u);  // the core is asked once
  EXPECT_EQ(answered, 0);
  pending.front()(Overview{});
  EXPECT_EQ(answered, 3);
}

}  // namespace
}  // namespace quorate::status
