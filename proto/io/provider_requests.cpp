#include "proto/io/provider_requests.h"

#include <curl/curl.h>

#include <chrono>
#include <limits>
#include <utility>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "proto/encoding/sha256.h"
#include "proto/oidc/discovery.h"

namespace quorate::io {
namespace {

std::string digest_of(const std::string& text) {
  return to_hex(encoding::sha256({bytes_of(text)}));
}

Result<oidc::Documents> fetch_both(const oidc::Fetch& fetch, Connection& connection,
                                   const Fetcher::Log& log) {
  QUORATE_TRY(Page discovery, connection.get(oidc::discovery_url(fetch.identifier)));
  QUORATE_TRY(const std::string keys_at, oidc::keys_url(discovery.body, fetch.identifier));
  QUORATE_TRY(Page keys, connection.get(keys_at));
  log("issuer " + fetch.name + ": fetched the discovery document, sha256 " +
      digest_of(discovery.body) + ", and the keys at " + keys_at + ", sha256 " +
      digest_of(keys.body));
  return oidc::Documents{std::move(keys.body), keys.max_age_s, std::move(discovery.body)};
}

}  // namespace

Fetcher::Fetcher(Arrived arrived, Log log, Limits limits)
    : arrived_(std::move(arrived)), log_(std::move(log)), limits_(limits) {
  // Once for the process; the library counts further calls, and nothing is gained by undoing it.
  QUORATE_INVARIANT(curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);
}

void Fetcher::start(const oidc::Fetch& fetch) {
  // Providers sees to it that there is one for each issuer, and a policy names few.
  constexpr std::size_t no_limit = std::numeric_limits<std::size_t>::max();
  calls_.start(
      [this, fetch](const std::atomic<bool>& is_stopping) {
        const auto deadline =
            Connection::Clock::now() + std::chrono::milliseconds(limits_.milliseconds);
        Connection connection(fetch.ca_file, deadline, is_stopping);
        const Result<oidc::Documents> answer = fetch_both(fetch, connection, log_);
        if (!is_stopping) arrived_(fetch.ticket, answer);
      },
      no_limit);
}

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
  answered(fail(Code::busy,
                "too many people are logging in at this moment; this login was not completed, "
                "start it again shortly"));
}

BlockingCalls::~BlockingCalls() {
  is_stopping_ = true;
  const std::lock_guard lock(mutex_);
  for (Running& running : running_) running.thread.join();
}

bool BlockingCalls::start(Call call, std::size_t max_running) {
  const std::lock_guard lock(mutex_);
  for (auto running = running_.begin(); running != running_.end();) {
    if (!running->has_ended) {
      ++running;
      continue;
    }
    running->thread.join();
    running = running_.erase(running);
  }
  if (running_.size() >= max_running) return false;
  Running& running = running_.emplace_back();
  running.thread = std::thread([this, call = std::move(call), &running] {
    call(is_stopping_);
    running.has_ended = true;
  });
  return true;
}

}  // namespace quorate::io
