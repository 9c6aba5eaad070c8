// Takes codes to a provider's token endpoint, and brings back what it answers (RFC 6749, section
// 4.1.3). Bounded as the Fetcher is; whose codes, and what to make of the answers, the caller
// knows.

#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "crypto/base/result.h"
#include "proto/io/blocking_calls.h"
#include "proto/io/page.h"

namespace quorate::oidc {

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

}  // namespace quorate::oidc
