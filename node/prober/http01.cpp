#include <algorithm>
#include <optional>

#include <curl/curl.h>

#include "crypto/base/owned.h"
#include "node/prober/probes.h"
#include "platform/text/strings.h"

namespace quorate::prober {
namespace {

struct Fetching {
  CURL* curl;
  const Deadline* deadline;
  prober::Page page{};
  std::size_t header_bytes = 0;
  std::optional<prober::Answer> answer{};  // where we end the transfer ourselves
};

// Returns what makes libcurl stop.
std::size_t end_with(Fetching& fetching, prober::Answer answer) {
  fetching.answer = std::move(answer);
  return 0;
}

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

// Interim responses and trailers come here, too, and count towards the limit.
std::size_t take_header(char* data, std::size_t /*item_size*/, std::size_t size, void* argument) {
  Fetching& fetching = *static_cast<Fetching*>(argument);
  fetching.header_bytes += size;
  if (fetching.header_bytes > header_limit) return end_with(fetching, prober::Failure::long_header);
  const std::string_view line(data, size);
  constexpr std::string_view location = "location:";
  if (in_lower_case(line.substr(0, location.size())) == location)
    fetching.page.location = trimmed(line.substr(location.size()));
  if (line != "\r\n" && line != "\n") return size;

  long status = 0;
  if (curl_easy_getinfo(fetching.curl, CURLINFO_RESPONSE_CODE, &status) != CURLE_OK ||
      status < 100 || status > 999)
    return end_with(fetching, prober::Failure::malformed);
  fetching.page.status = static_cast<std::uint16_t>(status);
  if (status > 200 || status == 101) return end_with(fetching, fetching.page);
  fetching.page.location.clear();
  return size;
}

std::size_t take_body(char* data, std::size_t /*item_size*/, std::size_t size, void* argument) {
  Fetching& fetching = *static_cast<Fetching*>(argument);
  if (fetching.page.status != 200) return end_with(fetching, prober::Failure::malformed);
  if (fetching.page.body.size() + size > body_limit)
    return end_with(fetching, prober::Failure::too_large);
  fetching.page.body.append(data, size);
  return size;
}

int is_given_up(void* argument, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<Fetching*>(argument)->deadline->is_over() ? 1 : 0;
}

prober::Failure failure_of(CURLcode code, CURL* curl) {
  long sent = 0;
  const bool has_sent_request =
      curl_easy_getinfo(curl, CURLINFO_REQUEST_SIZE, &sent) == CURLE_OK && sent > 0;
  if (code == CURLE_OPERATION_TIMEDOUT || code == CURLE_ABORTED_BY_CALLBACK)
    return has_sent_request ? prober::Failure::timeout : prober::Failure::not_connected;
  if (code == CURLE_COULDNT_CONNECT) return prober::Failure::not_connected;
  if (code == CURLE_SSL_CONNECT_ERROR || code == CURLE_PEER_FAILED_VERIFICATION)
    return prober::Failure::tls;
  if (code == CURLE_GOT_NOTHING || code == CURLE_PARTIAL_FILE || code == CURLE_SEND_ERROR ||
      code == CURLE_RECV_ERROR)
    return prober::Failure::closed;
  // What libcurl says of one line above 100 KiB: the second is CURLE_TOO_LARGE of later versions.
  if (code == CURLE_OUT_OF_MEMORY || static_cast<int>(code) == 100)
    return prober::Failure::long_header;
  return prober::Failure::malformed;
}

}  // namespace

Result<prober::Answer> perform(const Get& get, const Deadline& deadline) {
  // The URL has no port, so that Host is the name alone. Where to connect is said apart from it.
  const std::string url = (get.is_tls ? "https://" : "http://") + get.host + get.path;
  const std::string address = address_text(get.to.address);
  const std::string connect_rule =
      (get.to.address.size() == 16 ? "::[" + address + "]" : "::" + address) + ":" +
      std::to_string(get.to.port);
  const Owned<curl_slist, curl_slist_free_all> connect_to(
      curl_slist_append(nullptr, connect_rule.c_str()));
  const Owned<CURL, curl_easy_cleanup> curl(curl_easy_init());
  if (!curl || !connect_to)
    return fail(Code::io,
                "libcurl can't begin a transfer for the http-01 challenge; the prober may be out "
                "of memory");

  Fetching fetching{curl.get(), &deadline};
  bool is_set = true;
  const auto set = [&](CURLoption option, auto value) {
    is_set = is_set && curl_easy_setopt(curl.get(), option, value) == CURLE_OK;
  };
  set(CURLOPT_URL, url.c_str());
  set(CURLOPT_CONNECT_TO, connect_to.get());
  set(CURLOPT_PROXY, "");  // the environment's is passed over
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_FORBID_REUSE, 1L);
  set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  set(CURLOPT_USERAGENT, "quorate-prober");
  // A host that is asking for its certificate has no valid one. Loading the CAs takes milliseconds.
  set(CURLOPT_SSL_VERIFYPEER, 0L);
  set(CURLOPT_SSL_VERIFYHOST, 0L);
  set(CURLOPT_CAINFO, static_cast<const char*>(nullptr));
  set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(connect_timeout_ms));
  set(CURLOPT_TIMEOUT_MS, std::max<long>(deadline.left_ms(), 1));  // 0 would be no limit
  set(CURLOPT_HEADERFUNCTION, &take_header);
  set(CURLOPT_HEADERDATA, &fetching);
  set(CURLOPT_WRITEFUNCTION, &take_body);
  set(CURLOPT_WRITEDATA, &fetching);
  set(CURLOPT_NOPROGRESS, 0L);
  set(CURLOPT_XFERINFOFUNCTION, &is_given_up);
  set(CURLOPT_XFERINFODATA, &fetching);
  if (!is_set)
    return fail(Code::io,
                "libcurl refuses an option that the prober needs for the http-01 challenge; the "
                "installed libcurl is too old or lacks a feature");

  const CURLcode code = curl_easy_perform(curl.get());
  if (fetching.answer) return *std::move(fetching.answer);
  if (code != CURLE_OK) return prober::Answer(failure_of(code, curl.get()));
  if (fetching.page.status != 200) return prober::Answer(prober::Failure::closed);
  return prober::Answer(std::move(fetching.page));
}

}  // namespace quorate::prober
