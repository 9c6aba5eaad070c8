#include "client/operations/login/browser.h"

#include <fcntl.h>
#include <unistd.h>

#include <boost/asio/post.hpp>
#include <cstdlib>
#include <optional>
#include <sstream>
#include <vector>

#include "client/operations/login/provider_trip.h"
#include "platform/net/server.h"
#include "platform/os/spawning.h"
#include "proto/oidc/code_flow.h"

namespace quorate::operations {
namespace {

constexpr std::string_view callback_path = "/callback";

std::string variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets any
  return value == nullptr ? "" : value;
}

// $BROWSER lists commands between colons. The URL takes the place of %s, or else follows.
std::vector<std::string> browser_words(const std::string& url) {
  const std::string commands = variable("BROWSER");
  std::istringstream first(commands.substr(0, commands.find(':')));
  std::vector<std::string> words;
  bool has_url = false;
  for (std::string word; first >> word;) {
    if (const std::size_t place = word.find("%s"); place != std::string::npos) {
      word.replace(place, 2, url);
      has_url = true;
    }
    words.push_back(std::move(word));
  }
  if (words.empty()) words.emplace_back("xdg-open");
  if (!has_url) words.push_back(url);
  return words;
}

http::Answer plain_page(unsigned status, const std::string& text) {
  return {status,
          "text/plain; charset=utf-8",
          text + "\n",
          {{"Cache-Control", "no-store"}, {"X-Content-Type-Options", "nosniff"}}};
}

}  // namespace

bool has_browser() {
  return !variable("BROWSER").empty() || !variable("DISPLAY").empty() ||
         !variable("WAYLAND_DISPLAY").empty();
}

bool open_browser(const std::string& url) {
  // A browser outlives us, and must neither write into our result nor keep a pipe open.
  const OpenFile nowhere(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  process::Spawning spawning;
  spawning.give_no_input();
  spawning.give(nowhere, STDOUT_FILENO);
  spawning.give(nowhere, STDERR_FILENO);
  pid_t child = 0;
  return spawning.run(browser_words(url), child) == 0;
}

std::string redirect_uri(std::uint16_t port) {
  return "http://127.0.0.1:" + std::to_string(port) + std::string(callback_path);
}

struct BrowserReturn::Listening final : web::Service {
  void answer(web::Request request, Reply reply) override {
    if (request.path != callback_path) return reply(plain_page(404, "There is no such page."));
    const Result<login::Returned> returned = login::parse_return(request.query);
    if (query || !returned || returned->state != state)
      return reply(plain_page(400, "This is not the login that `quorate login` waits for."));
    query = std::move(request.query);
    reply(plain_page(200, "You can close this window. `quorate login` goes on in the terminal."));
    boost::asio::post(io, [this] { server->stop([this] { io.stop(); }); });
  }

  std::string state;
  std::optional<std::string> query;
  boost::asio::io_context io;
  std::unique_ptr<web::Server> server;
};

BrowserReturn::BrowserReturn(std::unique_ptr<Listening> listening)
    : listening_(std::move(listening)) {}
BrowserReturn::~BrowserReturn() = default;

Result<std::unique_ptr<BrowserReturn>> BrowserReturn::listen(std::uint16_t port,
                                                             std::string state) {
  auto listening = std::make_unique<Listening>();
  listening->state = std::move(state);
  const web::Settings settings{{boost::asio::ip::address_v4::loopback(), port},
                               {.connections = 64, .body_bytes = 1'024}};
  QUORATE_TRY(listening->server, web::Server::open(listening->io, settings, *listening));
  return std::unique_ptr<BrowserReturn>(new BrowserReturn(std::move(listening)));
}

std::uint16_t BrowserReturn::port() const { return listening_->server->port(); }

Result<std::string> BrowserReturn::wait(std::chrono::seconds longest) {
  listening_->io.run_for(longest);
  if (listening_->query) return *listening_->query;
  return fail(Code::timed_out, "the browser did not come back from the identity provider");
}

}  // namespace quorate::operations
