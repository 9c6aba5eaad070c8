#include "proto/io/code_exchange.h"

#include <chrono>

#include <curl/curl.h>

#include "crypto/base/invariant.h"

namespace quorate::oidc {

CodeExchange::CodeExchange(std::string ca_file, Credentials credentials, Limits limits)
    : ca_file_(std::move(ca_file)), credentials_(std::move(credentials)), limits_(limits) {
  QUORATE_INVARIANT(curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);  // see Fetcher
}

void CodeExchange::start(const std::string& url, const std::string& form,
                         const Answered& answered) {
  const auto exchange = [this, url, form, answered](const std::atomic<bool>& is_stopping) {
    const auto deadline =
        Connection::Clock::now() + std::chrono::milliseconds(limits_.milliseconds);
    Connection connection(ca_file_, deadline, is_stopping);
    const Result<Reply> reply = connection.post(url, form, credentials_);
    if (!is_stopping) answered(reply);
  };
  if (calls_.start(exchange, limits_.at_once)) return;
  answered(fail(Code::busy, "too many people are logging in at this moment"));
}

}  // namespace quorate::oidc
