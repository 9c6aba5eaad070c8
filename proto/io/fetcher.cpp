#include "proto/io/fetcher.h"

#include <chrono>
#include <limits>

#include <curl/curl.h>

#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "proto/encoding/sha256.h"
#include "proto/io/page.h"
#include "proto/oidc/discovery.h"
#include "proto/oidc/url.h"

namespace quorate::oidc {
namespace {

std::string digest_of(const std::string& text) { return to_hex(layout::sha256({bytes_of(text)})); }

Result<Documents> fetch_both(const Fetch& fetch, Connection& connection, const Fetcher::Log& log) {
  QUORATE_TRY(Page discovery, connection.get(discovery_url(fetch.identifier)));
  QUORATE_TRY(const std::string keys_at, keys_url(discovery.body, fetch.identifier));
  QUORATE_TRY(Page keys, connection.get(keys_at));
  log("issuer " + fetch.name + ": fetched the discovery document, sha256 " +
      digest_of(discovery.body) + ", and the keys at " + keys_at + ", sha256 " +
      digest_of(keys.body));
  return Documents{std::move(keys.body), keys.max_age_s, std::move(discovery.body)};
}

}  // namespace

Fetcher::Fetcher(Arrived arrived, Log log, Limits limits)
    : arrived_(std::move(arrived)), log_(std::move(log)), limits_(limits) {
  // Once for the process; the library counts further calls, and nothing is gained by undoing it.
  QUORATE_INVARIANT(curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);
}

void Fetcher::start(const Fetch& fetch) {
  // Providers sees to it that there is one for each issuer, and a policy names few.
  constexpr std::size_t no_limit = std::numeric_limits<std::size_t>::max();
  calls_.start(
      [this, fetch](const std::atomic<bool>& is_stopping) {
        const auto deadline =
            Connection::Clock::now() + std::chrono::milliseconds(limits_.milliseconds);
        Connection connection(fetch.ca_file, deadline, is_stopping);
        const Result<Documents> answer = fetch_both(fetch, connection, log_);
        if (!is_stopping) arrived_(fetch.ticket, answer);
      },
      no_limit);
}

}  // namespace quorate::oidc
