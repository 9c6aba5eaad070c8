#include "client/gateway/server/status_page.h"

#include <gtest/gtest.h>

namespace quorate::gateway {
namespace {

// Behind /status/… there may be another route, for people who must not see it.
TEST(GatewayStatusPage, IsAtItsOwnPathAlone) {
  const auto page = StatusPage::open({}, "gw.example", [] { return nullptr; });
  ASSERT_TRUE(page) << page.error().message;
  const auto status_at = [&](const std::string& path) {
    net::Request request;
    request.method = "GET";
    request.path = request.target = path;
    unsigned status = 0;
    (*page)->answer(request, [&status](const net::Answer& answer) { status = answer.status; });
    return status;
  };
  EXPECT_EQ(status_at("/status"), 200U);
  for (const char* path : {"/status/", "/status/x", "/statuses", "/status.json"}) {
    EXPECT_EQ(status_at(path), 404U) << path;
  }
}

}  // namespace
}  // namespace quorate::gateway
