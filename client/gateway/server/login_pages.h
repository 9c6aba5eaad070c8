// The login pages at work: browsers' requests to the login handler (client/gateway/login), what the
// login handler wants done to the provider and the roots, and the answers back. Decides nothing.
//
//   QUORATE_TRY(auto login,
//       LoginPages::open(io, {settings, config, folder}, gateway, entropy, log));
//   gateway.add_pages("/quorate/", *login, Guard::none);
//   gateway.use(*login);
//
// A browser is kept waiting for a moment, since most of what it waits for is quick; then it gets a
// page that says what is going on.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "client/gateway/config.h"
#include "client/gateway/login/login_handler.h"
#include "client/gateway/server/gateway.h"
#include "client/gateway/server/roots.h"
#include "proto/io/provider_requests.h"

namespace quorate::login {

// However an editor has saved it. `configuration`, `io`.
Result<std::string> read_client_secret(const std::filesystem::path& file);

class LoginPages final : public net::Service, public gateway::Browsers {
 public:
  using Log = std::function<void(const std::string& line)>;

  // Paths in the settings are relative to `folder`. All references outlive it. Fails with
  // `configuration` or `io` where a file that the settings name can't be read.
  static Result<std::unique_ptr<LoginPages>> open(boost::asio::io_context& io,
                                                  const gateway::Config& config, Settings settings,
                                                  const std::filesystem::path& folder,
                                                  gateway::Gateway& gateway, Entropy& entropy,
                                                  Log log);
  ~LoginPages() override;
  LoginPages(const LoginPages&) = delete;
  LoginPages& operator=(const LoginPages&) = delete;

  void answer(net::Request request, Reply reply) override;

  std::optional<gateway::Visitor> visitor(const gateway::Question& question) override;
  std::string login_url(const gateway::OriginalRequest& original, bool is_renewal) override;

 private:
  struct ParkedRequest {
    Waiter waiter;
    Reply reply;
    boost::asio::steady_timer timer;
  };

  LoginPages(boost::asio::io_context& io, const gateway::Config& config, Settings settings,
             std::string secret, attest::QuorumHomes homes, gateway::Gateway& gateway,
             Entropy& entropy, Log log);

  void hold(Waiter waiter, Reply reply);
  // After whatever has happened: what the login handler wants done, and who can be answered now.
  void go_on();
  void perform(const oidc::Fetch& task);
  void perform(const RequestToken& task);
  void perform(const Compose& task);
  void perform(const Gather& task);
  void admit(const Gather& task, const std::string& envelope);

  boost::asio::io_context& io_;
  const Settings settings_;
  gateway::Gateway& gateway_;
  const Log log_;
  LoginHandler handler_;
  Roots roots_;
  std::map<std::uint64_t, ParkedRequest> parked_;
  std::uint64_t last_parked_ = 0;
  io::Fetcher fetcher_;  // these two have threads, and go first
  io::CodeExchange exchange_;
};

}  // namespace quorate::login
