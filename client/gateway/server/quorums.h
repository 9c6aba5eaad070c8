// What a gateway's page says of the quorums behind the roots: asks their nodes now and then, on a
// thread of its own, because a page must not wait for a node that does not answer.
//
// Each quorum is a client home, whose roster follows the cards of the members of its pinned roots.
// Who cosigned a ledger stands there since the last `quorate audit pull`.

#pragma once

#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "client/home/home.h"
#include "crypto/base/result.h"
#include "proto/status/overview.h"

namespace quorate::gateway {

class Quorums {
 public:
  struct Seen {
    std::vector<status::Root> roots;  // those that survive least first
    std::vector<status::Node> nodes;  // those in trouble first
    std::vector<status::Problem> causes;
  };

  // Fails with `configuration` where a home has no roster that reads, or no identity.
  [[nodiscard]] static Result<std::unique_ptr<Quorums>> watch(const std::vector<home::Path>& homes,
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

}  // namespace quorate::gateway
