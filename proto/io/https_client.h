// One HTTPS page, with bounds. See provider_requests.h.

#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "crypto/base/result.h"
#include "proto/oidc/provider_keys.h"

namespace quorate::io {

struct Page {
  std::string body;
  std::optional<std::uint64_t> max_age_s;  // of Cache-Control
};

// What a form that was sent is answered with, whatever the status says.
struct Reply {
  unsigned status;
  std::string body;
};

// Who sends a form (RFC 6749, section 2.3.1). Both texts as the provider knows them.
struct Credentials {
  std::string id;
  std::string secret;
};

// One connection to a provider, for its pages one after the other.
class Connection {
 public:
  using Clock = std::chrono::steady_clock;

  // `is_stopping` ends a transfer early, when it becomes true.
  Connection(const std::string& ca_file, Clock::time_point deadline,
             const std::atomic<bool>& is_stopping);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // For a connection without a `ca_file`: these certificates, in PEM, count beside the system's.
  void trust_also(const std::string& certificates);
  // `Name: value`, for all later requests.
  void add_header(const std::string& line);
  // For loopback, and for pages whose content is verified by other means.
  void allow_http();
  // Goes by https_proxy, all_proxy and no_proxy, as curl does.
  void use_proxy_variables();

  // `provider_unavailable` says why not: also for a page of more than `max_size` bytes.
  Result<Page> get(const std::string& url, std::size_t max_size = oidc::largest_document);
  // `form` is application/x-www-form-urlencoded. Without a secret no credentials are sent. Fails,
  // as above, only where no answer came.
  Result<Reply> post(const std::string& url, const std::string& form,
                     const Credentials& credentials);

 private:
  Result<unsigned> perform(const std::string& url, std::string& body, std::size_t max_size);

  struct Handle;

  std::unique_ptr<Handle> handle_;
  Clock::time_point deadline_;
};

}  // namespace quorate::io
