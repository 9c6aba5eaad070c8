#include "proto/io/status_endpoint.h"

#include <gmock/gmock.h>

namespace quorate::status {
namespace {

using ::testing::HasSubstr;

web::Request get(const std::string& path, const std::string& host = "127.0.0.1:9201") {
  web::Request request;
  request.method = "GET";
  request.path = path;
  request.headers.emplace("host", host);
  return request;
}

class Looking : public ::testing::Test {
 protected:
  web::Answer ask(web::Request request, Endpoint::For whom = Endpoint::For::loopback) {
    Endpoint endpoint(
        [this](const Endpoint::Tell& tell) {
          ++looks_;
          Overview overview;
          overview.name = "alpha";
          tell(overview);
        },
        whom);
    web::Answer answer;
    answer.status = 0;
    endpoint.answer(std::move(request), [&](web::Answer said) { answer = std::move(said); });
    return answer;
  }
  int looks_ = 0;
};

TEST_F(Looking, ThePageAndTheMetricsAreAllThereIs) {
  EXPECT_THAT(ask(get("/")).body, HasSubstr("<h1>alpha</h1>"));
  EXPECT_THAT(ask(get("/metrics")).body, HasSubstr("quorate_build_info"));
  EXPECT_EQ(ask(get("/policy.toml")).status, 404);
  web::Request post = get("/");
  post.method = "POST";
  EXPECT_EQ(ask(std::move(post)).status, 405);
  web::Request head = get("/metrics");
  head.method = "HEAD";
  EXPECT_EQ(ask(std::move(head)).status, 200);  // platform/net leaves the body out
}

TEST_F(Looking, AStrangersNameForThisMachineShowsNothing) {
  EXPECT_EQ(ask(get("/", "rebound.example:9201")).status, 421);
  EXPECT_EQ(ask(get("/", "127.0.0.1.example")).status, 421);
  EXPECT_EQ(ask(get("/", "")).status, 421);
  EXPECT_EQ(looks_, 0);
  EXPECT_EQ(ask(get("/", "localhost")).status, 200);
  EXPECT_EQ(ask(get("/", "[::1]:9201")).status, 200);
  EXPECT_EQ(ask(get("/", "alpha.example"), Endpoint::For::anybody).status, 200);
}

TEST(Endpoint, WhoLooksTogetherIsToldTogether) {
  std::vector<Endpoint::Tell> pending;
  Endpoint endpoint([&](Endpoint::Tell tell) { pending.push_back(std::move(tell)); },
                    Endpoint::For::loopback);
  int answered = 0;
  for (int i = 0; i < 3; ++i) {
    endpoint.answer(get("/"), [&](const web::Answer& answer) { answered += answer.status == 200; });
  }
  ASSERT_EQ(pending.size(), 1u);  // the core is asked once
  EXPECT_EQ(answered, 0);
  pending.front()(Overview{});
  EXPECT_EQ(answered, 3);
}

}  // namespace
}  // namespace quorate::status
