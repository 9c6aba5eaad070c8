// A gateway's status page and its metrics: what it decided, how old its trust is, and how the
// quorums behind its roots are.
//
//   QUORATE_TRY(const auto settings, StatusSettings::read(*config.status, folder));
//   QUORATE_TRY(auto page,
//               StatusPage::open(settings, config.name, [&] { return gateway.knowledge(); }));
//   gateway.add(*page);                                // it hears of every decision
//   gateway.add_pages(StatusPage::path, *page, Guard::rule);  // behind the gateway's own rule
//   net::Server::open(io, …listen…, page->endpoint());   // `/` and `/metrics`, for this machine
//
//   [status]
//   listen = "127.0.0.1:9202"   left out: no metrics
//   quorums = ["client"]        client homes, relative to gateway.toml; left out: none are shown
//   every = "30s"               how often their nodes are asked

#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "client/gateway/server/gateway.h"
#include "client/gateway/trust_state.h"
#include "client/home/home.h"
#include "client/home/roster.h"
#include "crypto/base/result.h"
#include "platform/text/settings.h"
#include "proto/io/status_endpoint.h"
#include "proto/status/overview.h"

namespace quorate::gateway {

// What a gateway's page says of the quorums behind the roots: asks their nodes now and then, on a
// thread of its own, because a page must not wait for a node that does not answer.
//
// Each quorum is a client home, whose roster follows the cards of the members of its pinned roots.
// Who cosigned a ledger stands there since the last `quorate audit pull`.

class Quorums {
 public:
  struct Seen {
    std::vector<status::Root> roots;  // those that survive least first
    std::vector<status::Node> nodes;  // those in trouble first
    std::vector<status::Problem> causes;
  };

  // Fails with `configuration` where a home has no roster that reads, or no identity.
  static Result<std::unique_ptr<Quorums>> watch(const std::vector<home::Path>& homes,
                                                std::chrono::seconds every);
  ~Quorums();
  Quorums(const Quorums&) = delete;
  Quorums& operator=(const Quorums&) = delete;

  // As of the last look; nothing before the first has ended.
  Seen seen() const;

 private:
  struct Watched;  // one home
  Quorums(std::vector<std::unique_ptr<Watched>> watched, std::chrono::seconds every);
  void run();

  const std::vector<std::unique_ptr<Watched>> watched_;
  const std::chrono::seconds every_;
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  Seen seen_;
  bool is_stopping_ = false;
  std::thread thread_;
};

struct StatusSettings {
  std::optional<home::Address> listen;
  std::vector<home::Path> quorums;
  std::uint64_t every_s = 30;

  // `configuration`, with file and line.
  static Result<StatusSettings> read(settings::Section& section, const home::Path& folder);
};

class StatusPage final : public net::Service, public GatewayObserver {
 public:
  using TrustStateGetter = std::function<std::shared_ptr<const TrustState>()>;
  static constexpr const char* path = "/status";

  // Fails as Quorums::watch() does.
  static Result<std::unique_ptr<StatusPage>> open(const StatusSettings& settings, std::string name,
                                                  TrustStateGetter knows);

  // The page, for whoever the gateway let through, and nothing at any other path.
  void answer(net::Request request, Reply reply) override;
  net::Service& endpoint() { return endpoint_; }

  void saw(const Record& record) override;
  void turned_away() override;
  void alarm(const std::string& message) override;

  status::Overview overview() const;

 private:
  StatusPage(std::string name, TrustStateGetter knows, std::unique_ptr<Quorums> quorums);
  void count(status::Decision decision);

  const std::string name_;
  const TrustStateGetter knows_;
  const std::unique_ptr<Quorums> quorums_;
  const std::uint64_t started_ms_;
  mutable std::mutex mutex_;  // guards what follows
  status::Tally tally_;
  std::string disk_problem_;
  io::Endpoint endpoint_;
};

}  // namespace quorate::gateway
