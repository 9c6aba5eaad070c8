#include "client/operations/login/provider_login.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <wordexp.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/post.hpp>
#include <chrono>
#include <cstdlib>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

#include "client/home/files.h"
#include "crypto/base/result.h"
#include "crypto/base/system_entropy.h"
#include "platform/net/server.h"
#include "platform/os/desktop.h"
#include "platform/os/process.h"
#include "platform/text/strings.h"
#include "proto/io/https_client.h"
#include "proto/oidc/login_flows.h"

namespace quorate::operations {

// The browser on this machine, and the port of loopback that it comes back to.

class BrowserReturn {
 public:
  // Listens on 127.0.0.1 for a browser that brings this `state`. Port 0 is any. Fails with `io`.
  static Result<std::unique_ptr<BrowserReturn>> listen(std::uint16_t port, std::string state);
  ~BrowserReturn();
  BrowserReturn(const BrowserReturn&) = delete;
  BrowserReturn& operator=(const BrowserReturn&) = delete;

  std::uint16_t port() const;
  // Starts the first command of $BROWSER that will start; without that, the desktop's opener. False
  // if none does.
  bool open(const std::string& url);
  // The query that it brought. Other callers are refused, and change nothing. Fails with
  // `timed_out`, or `tool_failed` if no browser has opened after all.
  Result<std::string> wait(std::chrono::seconds longest);

 private:
  struct Listening;
  explicit BrowserReturn(std::unique_ptr<Listening> listening);

  std::unique_ptr<Listening> listening_;
};

namespace {

constexpr std::chrono::seconds timeout_for_person{600};
constexpr std::chrono::seconds timeout_for_provider{20};

template <typename Call>
auto call_provider(const ProviderAccess& access, const Call& call) {
  const std::atomic<bool> is_stopping{false};
  io::Connection connection(access.ca_file, io::Connection::Clock::now() + timeout_for_provider,
                            is_stopping);
  connection.use_proxy_variables();
  return call(connection);
}

Unexpected<CommandError> login_failed(const Error& error, std::string next) {
  return rejection(error.code, error.message, std::move(next));
}

constexpr std::string_view callback_path = "/callback";

std::string variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets any
  return value == nullptr ? "" : value;
}

// A path with blanks may stand as it is, or as a shell wants it.
std::vector<std::string> command_arguments(const std::string& command) {
  for (std::size_t end = command.size(); end != 0 && end != command.npos;
       end = command.rfind(' ', end - 1)) {
    const std::string path = command.substr(0, end);
    if (!path.starts_with('/') || !home::is_there(path)) continue;
    std::vector<std::string> arguments = command_arguments(command.substr(end));
    arguments.insert(arguments.begin(), path);
    return arguments;
  }
  wordexp_t split{};
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the only caller
  if (::wordexp(command.c_str(), &split, WRDE_NOCMD) != 0) return {};
  std::vector<std::string> arguments(split.we_wordv, split.we_wordv + split.we_wordc);
  ::wordfree(&split);
  return arguments;
}

// The URL takes the place of %s, or else follows.
std::optional<pid_t> start_browser(std::vector<std::string> arguments, const std::string& url) {
  if (arguments.empty()) return std::nullopt;
  const auto placeholder = std::ranges::find_if(
      arguments, [](const std::string& argument) { return argument.find("%s") != argument.npos; });
  if (placeholder == arguments.end()) {
    arguments.push_back(url);
  } else {
    placeholder->replace(placeholder->find("%s"), 2, url);
  }
  // A browser outlives us, and must neither write into our result nor keep a pipe open.
  const OpenFile nowhere(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  os::Spawning spawning;
  spawning.give_no_input();
  spawning.give(nowhere, STDOUT_FILENO);
  spawning.give(nowhere, STDERR_FILENO);
  pid_t child = 0;
  return spawning.run(std::move(arguments), child) == 0 ? std::optional(child) : std::nullopt;
}

http::Answer plain_page(unsigned status, const std::string& text) {
  return {status,
          "text/plain; charset=utf-8",
          text + "\n",
          {{"Cache-Control", "no-store"}, {"X-Content-Type-Options", "nosniff"}}};
}

std::string redirect_uri(std::uint16_t port) {
  return "http://127.0.0.1:" + std::to_string(port) + std::string(callback_path);
}

}  // namespace

struct ProviderTrip::Flow {
  oidc::Client client;
  oidc::AuthorizationFlow secrets;
  oidc::Wanted wanted;

  Result<io::Reply> post(const ProviderAccess& access, const std::string& url,
                         const std::string& form) const {
    return call_provider(access, [&](io::Connection& connection) {
      return connection.post(url, form, {client.id, access.client_secret});
    });
  }
};

ProviderTrip::ProviderTrip(wire::Login offer, ProviderAccess access, oidc::Endpoints endpoints,
                           const Observer& observer)
    : offer_(std::move(offer)),
      access_(std::move(access)),
      endpoints_(std::move(endpoints)),
      observer_(&observer) {}

CommandResult<ProviderTrip> ProviderTrip::open(wire::Login offer, ProviderAccess access,
                                               const Observer& observer) {
  QUORATE_CHECK(oidc::check_https_url(offer.issuer, oidc::Query::forbidden));
  const Result<io::Page> page = call_provider(access, [&](io::Connection& connection) {
    return connection.get(oidc::discovery_url(offer.issuer));
  });
  if (!page) {
    return login_failed(page.error(),
                        "check your network, and https_proxy and no_proxy; if the provider's "
                        "certificate is from a private CA, "
                        "name that with --ca-file");
  }
  Result<oidc::Endpoints> endpoints = oidc::endpoints(page->body, offer.issuer);
  if (!endpoints) return login_failed(endpoints.error(), "tell the nodes' operators");
  return ProviderTrip(std::move(offer), std::move(access), *std::move(endpoints), observer);
}

CommandResult<TokenOrClosed> ProviderTrip::token(LoginFlow method, const std::string& nonce,
                                                 const ReadLine& read_line) const {
  SystemEntropy entropy;
  Flow flow{{offer_.client_id, redirect_uri(access_.port), !access_.client_secret.empty()},
            oidc::AuthorizationFlow::draw(entropy, nonce),
            {.scope = "openid"}};
  for (const std::string& scope : offer_.scopes) flow.wanted.scope += " " + scope;
  if (method == LoginFlow::browser) return by_browser(flow);
  return method == LoginFlow::device ? by_device(flow) : by_paste(flow, read_line);
}

CommandResult<TokenOrClosed> ProviderTrip::by_browser(Flow& flow) const {
  auto listening = BrowserReturn::listen(access_.port, flow.secrets.state);
  if (!listening) {
    observer_->warn("port " + std::to_string(access_.port) +
                    " is taken, and the provider may refuse another: is a second `quorate login` "
                    "running?");
    listening = BrowserReturn::listen(0, flow.secrets.state);
  }
  QUORATE_TRY(const std::unique_ptr<BrowserReturn> back, std::move(listening));
  flow.client.redirect_uri = redirect_uri(back->port());
  const std::string url =
      oidc::authorization_url(endpoints_.authorization, flow.client, flow.secrets, flow.wanted);
  if (!back->open(url))
    return UnavailableFlow{{Code::tool_failed, "no browser starts on this machine"}};
  observer_->note("Log in with your browser. If it did not open, go to:");
  observer_->note("  " + url);
  const Result<std::string> query = back->wait(timeout_for_person);
  if (!query && query.error().code == Code::tool_failed) return UnavailableFlow{query.error()};
  if (!query) {
    return login_failed(query.error(), "the provider must know the redirect URI " +
                                           flow.client.redirect_uri +
                                           "; if your browser is on another machine, add --paste");
  }
  return exchange(flow, *query);
}

CommandResult<TokenOrClosed> ProviderTrip::by_paste(const Flow& flow,
                                                    const ReadLine& read_line) const {
  observer_->note("Open this page in a browser, on any device:");
  observer_->note("  " + oidc::authorization_url(endpoints_.authorization, flow.client,
                                                 flow.secrets, flow.wanted));
  observer_->note("After you log in, the browser fails to open " + flow.client.redirect_uri +
                  ". Paste its whole address here, and give it to nobody else:");
  QUORATE_TRY(const std::string pasted, read_line());
  return exchange(flow, oidc::query_of_pasted(pasted));
}

CommandResult<TokenOrClosed> ProviderTrip::exchange(const Flow& flow,
                                                    const std::string& query) const {
  const Result<oidc::Returned> returned = oidc::parse_return(query);
  if (!returned || returned->state != flow.secrets.state) {
    return usage("that is not the address that this login redirected to",
                 "run `quorate login` again, and paste the address that begins with " +
                     flow.client.redirect_uri);
  }
  const Result<std::string> token = [&]() -> Result<std::string> {
    QUORATE_TRY(const std::string code,
                oidc::code_of(*returned, offer_.issuer, endpoints_.names_itself));
    const std::string form = oidc::exchange_form(flow.client, code, flow.secrets);
    QUORATE_TRY(const io::Reply reply, flow.post(access_, endpoints_.token, form));
    return oidc::id_token_of(reply.status, reply.body);
  }();
  if (token) return *token;
  const std::string call = "ask whoever runs " + offer_.issuer;
  if (!returned->error.empty())
    return login_failed(token.error(), call + " to let you use the client " + offer_.client_id);
  return login_failed(
      token.error(), "if the client has a secret, give it with --client-secret; otherwise " + call);
}

CommandResult<TokenOrClosed> ProviderTrip::by_device(const Flow& flow) const {
  const std::string next = "`quorate login --paste` needs no browser on this machine either";
  if (!has_device_flow()) return usage(offer_.issuer + " has no device login", next);
  const Result<io::Reply> started = flow.post(
      access_, endpoints_.device, oidc::device_form(flow.client, flow.secrets, flow.wanted));
  if (!started) return UnavailableFlow{started.error()};
  Result<oidc::DeviceGrant> grant = oidc::parse_device_grant(started->status, started->body);
  if (!grant) return UnavailableFlow{grant.error(), oidc::refuses_client(started->body)};
  observer_->note("On any device, open " + grant->page + " and enter the code " + grant->user_code);

  const auto deadline = std::chrono::steady_clock::now() +
                        std::min(std::chrono::seconds(grant->expires_in_s), timeout_for_person);
  while (std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::seconds(grant->interval_s));
    const Result<io::Reply> reply =
        flow.post(access_, endpoints_.token, oidc::poll_form(flow.client, flow.secrets, *grant));
    if (!reply) {
      observer_->progress(reply.error().message);  // the code stays good while the network is away
      continue;
    }
    const auto token = oidc::read_poll(reply->status, reply->body, *grant);
    if (!token && oidc::refuses_client(reply->body)) return UnavailableFlow{token.error(), true};
    if (!token) return login_failed(token.error(), next);
    if (*token) return **token;
  }
  return login_failed({Code::timed_out, "the code was not entered in time"},
                      "run `quorate login` again");
}

bool has_browser() { return !variable("BROWSER").empty() || os::has_screen(); }

struct BrowserReturn::Listening final : net::Service {
  void answer(net::Request request, Reply reply) override {
    if (request.path != callback_path) return reply(plain_page(404, "There is no such page."));
    const Result<oidc::Returned> returned = oidc::parse_return(request.query);
    if (query || !returned || returned->state != state)
      return reply(plain_page(400, "This is not the login that `quorate login` is waiting for."));
    query = std::move(request.query);
    reply(plain_page(200, "You can close this window. `quorate login` continues in the terminal."));
    boost::asio::post(io, [this] { server->stop([this] { io.stop(); }); });
  }

  std::string state;
  std::optional<std::string> query;
  std::optional<pid_t> opener;  // its exit code says whether it found a browser
  boost::asio::io_context io;
  std::unique_ptr<net::Server> server;
};

BrowserReturn::BrowserReturn(std::unique_ptr<Listening> listening)
    : listening_(std::move(listening)) {}
BrowserReturn::~BrowserReturn() = default;

Result<std::unique_ptr<BrowserReturn>> BrowserReturn::listen(std::uint16_t port,
                                                             std::string state) {
  auto listening = std::make_unique<Listening>();
  listening->state = std::move(state);
  const net::Settings settings{{boost::asio::ip::address_v4::loopback(), port},
                               {.connections = 64, .body_bytes = 1'024}};
  QUORATE_TRY(listening->server, net::Server::open(listening->io, settings, *listening));
  return std::unique_ptr<BrowserReturn>(new BrowserReturn(std::move(listening)));
}

std::uint16_t BrowserReturn::port() const { return listening_->server->port(); }

bool BrowserReturn::open(const std::string& url) {
  const std::string commands = variable("BROWSER");
  for (const std::string_view command : split(commands, ':')) {
    if (start_browser(command_arguments(std::string(command)), url)) return true;
  }
  if (commands.empty()) listening_->opener = start_browser({os::opener}, url);
  return listening_->opener.has_value();
}

Result<std::string> BrowserReturn::wait(std::chrono::seconds longest) {
  const auto deadline = std::chrono::steady_clock::now() + longest;
  while (!listening_->io.stopped() && std::chrono::steady_clock::now() < deadline) {
    int ended = 0;
    if (!listening_->query && listening_->opener &&
        ::waitpid(*listening_->opener, &ended, WNOHANG) > 0 && ended != 0)
      return fail(Code::tool_failed, std::string(os::opener) + " found no browser");
    listening_->io.run_for(std::chrono::milliseconds(200));
  }
  if (listening_->query) return *listening_->query;
  return fail(Code::timed_out, "the browser did not come back from the identity provider");
}

}  // namespace quorate::operations
