// Requests to identity providers: for their keys, and to exchange a code for a token.

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <mutex>
#include <string>
#include <thread>

#include "crypto/base/result.h"
#include "proto/io/https_client.h"
#include "proto/oidc/provider_keys.h"

namespace quorate::io {

// Threads that each run one call and end, for calls that block. Inside proto/io only.

class BlockingCalls {
 public:
  // Looks at its argument now and then, and gives up when that is true.
  using Call = std::function<void(const std::atomic<bool>& is_stopping)>;

  BlockingCalls() = default;
  // Waits for those that run, which are told to stop.
  ~BlockingCalls();
  BlockingCalls(const BlockingCalls&) = delete;
  BlockingCalls& operator=(const BlockingCalls&) = delete;

  // False where `max_running` run already.
  bool start(Call call, std::size_t max_running);

 private:
  struct Running {
    std::thread thread;
    std::atomic<bool> has_ended{false};
  };

  std::atomic<bool> is_stopping_{false};
  std::mutex mutex_;  // guards what follows
  std::list<Running> running_;
};

// Asks providers for their keys, over the node's own TLS connections (libcurl): first the discovery
// document, then the keys that it points to.
//
// Bounded in everything: https and nothing else, the certificate and its name verified, no
// redirects, no proxy, no cookies, 256 KiB for a document, five seconds for both. What a person can
// compare between nodes, the SHA-256 of what was fetched, goes into the log; why a fetch failed is
// in the answer, and Providers::fetched() says it.
//
// The wiring, in the program:
//
//   fetcher_ = std::make_unique<io::Fetcher>(
//       [this](std::uint64_t ticket, const Result<oidc::Documents>& answer) {
//         worker_->post([this, ticket, answer] {
//           if (const Status fetched = core_->fetched(ticket, answer, read_clocks()); !fetched) {
//             spdlog::warn("{}", fetched.error().message);
//           }
//           worker_->retry_parked();
//         });
//       },
//       [](const std::string& line) { spdlog::info("{}", line); });
//   …
//   for (const oidc::Fetch& fetch : core_->take_fetches()) fetcher_->start(fetch);   after asks
//   …
//   fetcher_.reset();  worker_->stop();

class Fetcher {
 public:
  // Both are called on a thread of the fetcher's.
  using Arrived = std::function<void(std::uint64_t ticket, const Result<oidc::Documents>& answer)>;
  using Log = std::function<void(const std::string& line)>;
  struct Limits {
    std::uint64_t milliseconds = 5000;  // for both documents together
  };

  Fetcher(Arrived arrived, Log log, Limits limits = default_limits());
  // Gives up what is under way; nothing is called back any more when this returns.
  ~Fetcher() = default;
  Fetcher(const Fetcher&) = delete;
  Fetcher& operator=(const Fetcher&) = delete;

  // A thread of its own for each, so that a provider that is slow holds up none of the others.
  // There is at most one for each issuer: Providers sees to that.
  void start(const oidc::Fetch& fetch);

  static Limits default_limits() { return {}; }

 private:
  const Arrived arrived_;
  const Log log_;
  const Limits limits_;
  BlockingCalls calls_;  // first to go
};

// Takes codes to a provider's token endpoint, and brings back what it answers (RFC 6749, section
// 4.1.3). Bounded as the Fetcher is; whose codes, and what to make of the answers, the caller
// knows.

class CodeExchange {
 public:
  struct Limits {
    std::uint64_t milliseconds = 10'000;
    std::size_t at_once = 32;  // of more, the next is told `busy`
  };
  // On a thread of its own.
  using Answered = std::function<void(const Result<Reply>& reply)>;

  // `ca_file` as in Issuer.
  CodeExchange(std::string ca_file, Credentials credentials, Limits limits = default_limits());
  static Limits default_limits() { return {}; }

  // When the exchange goes, what is under way is given up, and not answered any more.
  void start(const std::string& url, const std::string& form, const Answered& answered);

 private:
  const std::string ca_file_;
  const Credentials credentials_;
  const Limits limits_;
  BlockingCalls calls_;  // first to go
};

}  // namespace quorate::io
