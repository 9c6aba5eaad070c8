#include "client/operations/login/provider_trip.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <thread>

#include "client/operations/login/browser.h"
#include "crypto/base/system_entropy.h"
#include "proto/io/page.h"
#include "proto/oidc/device_flow.h"
#include "proto/oidc/url.h"

namespace quorate::operations {
namespace {

constexpr std::chrono::seconds patience_with_person{600};
constexpr std::chrono::seconds patience_with_provider{20};

template <typename Ask>
auto ask_provider(const ProviderAccess& access, const Ask& ask) {
  const std::atomic<bool> is_stopping{false};
  oidc::Connection connection(access.ca_file,
                              oidc::Connection::Clock::now() + patience_with_provider, is_stopping);
  connection.heed_proxy_variables();
  return ask(connection);
}

Unexpected<CommandError> login_failed(const Error& error, std::string next) {
  return rejection(std::string(name(error.code)), error.message, std::move(next));
}

}  // namespace

struct ProviderTrip::Flow {
  login::Client client;
  login::AuthorizationFlow secrets;
  login::Wanted wanted;

  Result<oidc::Reply> post(const ProviderAccess& access, const std::string& url,
                           const std::string& form) const {
    return ask_provider(access, [&](oidc::Connection& connection) {
      return connection.post(url, form, {client.id, access.client_secret});
    });
  }
};

ProviderTrip::ProviderTrip(details::Login offer, ProviderAccess access, oidc::Endpoints endpoints,
                           const Observer& observer)
    : offer_(std::move(offer)),
      access_(std::move(access)),
      endpoints_(std::move(endpoints)),
      observer_(&observer) {}

CommandResult<ProviderTrip> ProviderTrip::open(details::Login offer, ProviderAccess access,
                                               const Observer& observer) {
  QUORATE_CHECK(oidc::check_https_url(offer.issuer, oidc::Query::forbidden));
  const Result<oidc::Page> page = ask_provider(access, [&](oidc::Connection& connection) {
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

CommandResult<TokenOrClosed> ProviderTrip::token(LoginWay way, const std::string& nonce,
                                                 const ReadLine& read_line) const {
  SystemEntropy entropy;
  Flow flow{{offer_.client_id, redirect_uri(access_.port), !access_.client_secret.empty()},
            login::AuthorizationFlow::draw(entropy, nonce),
            {.scope = "openid"}};
  for (const std::string& scope : offer_.scopes) flow.wanted.scope += " " + scope;
  if (way == LoginWay::browser) return by_browser(flow);
  return way == LoginWay::device ? by_device(flow) : by_paste(flow, read_line);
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
      login::authorization_url(endpoints_.authorization, flow.client, flow.secrets, flow.wanted);
  if (!back->open(url)) return ClosedWay{{Code::tool_failed, "no browser starts on this machine"}};
  observer_->note("Log in with your browser. If it did not open, go to:");
  observer_->note("  " + url);
  const Result<std::string> query = back->wait(patience_with_person);
  if (!query && query.error().code == Code::tool_failed) return ClosedWay{query.error()};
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
  observer_->note("  " + login::authorization_url(endpoints_.authorization, flow.client,
                                                  flow.secrets, flow.wanted));
  observer_->note("After you log in, the browser fails to open " + flow.client.redirect_uri +
                  ". Paste its whole address here, and give it to nobody else:");
  QUORATE_TRY(const std::string pasted, read_line());
  return exchange(flow, login::query_of_pasted(pasted));
}

CommandResult<TokenOrClosed> ProviderTrip::exchange(const Flow& flow,
                                                    const std::string& query) const {
  const Result<login::Returned> returned = login::parse_return(query);
  if (!returned || returned->state != flow.secrets.state) {
    return usage("that is not the address at which this login ended",
                 "run `quorate login` again, and paste the address that begins with " +
                     flow.client.redirect_uri);
  }
  const Result<std::string> token = [&]() -> Result<std::string> {
    QUORATE_TRY(const std::string code,
                login::code_of(*returned, offer_.issuer, endpoints_.names_itself));
    const std::string form = login::exchange_form(flow.client, code, flow.secrets);
    QUORATE_TRY(const oidc::Reply reply, flow.post(access_, endpoints_.token, form));
    return login::id_token_of(reply.status, reply.body);
  }();
  if (token) return *token;
  const std::string ask = "ask who runs " + offer_.issuer;
  if (!returned->error.empty())
    return login_failed(token.error(), ask + " to let you use the client " + offer_.client_id);
  return login_failed(token.error(),
                      "if the client has a secret, give it with --client-secret; else " + ask);
}

CommandResult<TokenOrClosed> ProviderTrip::by_device(const Flow& flow) const {
  const std::string next = "`quorate login --paste` needs no browser on this machine either";
  if (!has_device_flow()) return usage(offer_.issuer + " has no device login", next);
  const Result<oidc::Reply> begun = flow.post(
      access_, endpoints_.device, login::device_form(flow.client, flow.secrets, flow.wanted));
  if (!begun) return ClosedWay{begun.error()};
  Result<login::DeviceGrant> grant = login::parse_device_grant(begun->status, begun->body);
  if (!grant) return ClosedWay{grant.error(), login::refuses_client(begun->body)};
  observer_->note("On any device, open " + grant->page + " and enter the code " + grant->user_code);

  const auto deadline = std::chrono::steady_clock::now() +
                        std::min(std::chrono::seconds(grant->expires_in_s), patience_with_person);
  while (std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::seconds(grant->interval_s));
    const Result<oidc::Reply> reply =
        flow.post(access_, endpoints_.token, login::poll_form(flow.client, flow.secrets, *grant));
    if (!reply) {
      observer_->progress(reply.error().message);  // the code stays good while the network is away
      continue;
    }
    const auto token = login::read_poll(reply->status, reply->body, *grant);
    if (!token && login::refuses_client(reply->body)) return ClosedWay{token.error(), true};
    if (!token) return login_failed(token.error(), next);
    if (*token) return **token;
  }
  return login_failed({Code::timed_out, "the code was not entered in time"},
                      "run `quorate login` again");
}

}  // namespace quorate::operations
