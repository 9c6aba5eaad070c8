#include "client/operations/login/browser.h"

#include <fcntl.h>
#include <unistd.h>

#include <sys/wait.h>
#include <wordexp.h>
#include <algorithm>
#include <boost/asio/post.hpp>
#include <cstdlib>
#include <optional>
#include <vector>

#include "client/home/file.h"
#include "client/operations/login/provider_trip.h"
#include "platform/net/server.h"
#include "platform/os/spawning.h"
#include "platform/text/split.h"
#include "proto/oidc/code_flow.h"

namespace quorate::operations {
namespace {

constexpr std::string_view callback_path = "/callback";

std::string variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets any
  return value == nullptr ? "" : value;
}

// A path with blanks may stand as it is, or as a shell wants it.
std::vector<std::string> command_words(const std::string& command) {
  for (std::size_t end = command.size(); end != 0 && end != command.npos;
       end = command.rfind(' ', end - 1)) {
    const std::string path = command.substr(0, end);
    if (!path.starts_with('/') || !home::is_there(path)) continue;
    std::vector<std::string> words = command_words(command.substr(end));
    words.insert(words.begin(), path);
    return words;
  }
  wordexp_t split{};
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the only caller
  if (::wordexp(command.c_str(), &split, WRDE_NOCMD) != 0) return {};
  std::vector<std::string> words(split.we_wordv, split.we_wordv + split.we_wordc);
  ::wordfree(&split);
  return words;
}

// The URL takes the place of %s, or else follows.
std::optional<pid_t> start_browser(std::vector<std::string> words, const std::string& url) {
  if (words.empty()) return std::nullopt;
  const auto place = std::ranges::find_if(
      words, [](const std::string& word) { return word.find("%s") != word.npos; });
  if (place == words.end()) {
    words.push_back(url);
  } else {
    place->replace(place->find("%s"), 2, url);
  }
  // A browser outlives us, and must neither write into our result nor keep a pipe open.
  const OpenFile nowhere(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  process::Spawning spawning;
  spawning.give_no_input();
  spawning.give(nowhere, STDOUT_FILENO);
  spawning.give(nowhere, STDERR_FILENO);
  pid_t child = 0;
  return spawning.run(std::move(words), child) == 0 ? std::optional(child) : std::nullopt;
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
  std::optional<pid_t> opener;  // xdg-open, whose exit code says whether it found a browser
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

bool BrowserReturn::open(const std::string& url) {
  const std::string commands = variable("BROWSER");
  for (const std::string_view command : split(commands, ':')) {
    if (start_browser(command_words(std::string(command)), url)) return true;
  }
  if (commands.empty()) listening_->opener = start_browser({"xdg-open"}, url);
  return listening_->opener.has_value();
}

Result<std::string> BrowserReturn::wait(std::chrono::seconds longest) {
  const auto deadline = std::chrono::steady_clock::now() + longest;
  while (!listening_->io.stopped() && std::chrono::steady_clock::now() < deadline) {
    int ended = 0;
    if (!listening_->query && listening_->opener &&
        ::waitpid(*listening_->opener, &ended, WNOHANG) > 0 && ended != 0)
      return fail(Code::tool_failed, "xdg-open found no browser");
    listening_->io.run_for(std::chrono::milliseconds(200));
  }
  if (listening_->query) return *listening_->query;
  return fail(Code::timed_out, "the browser did not come back from the identity provider");
}

}  // namespace quorate::operations
