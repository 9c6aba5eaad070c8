#include "proto/io/https_client.h"

#include <unistd.h>

#include <array>

#include <curl/curl.h>
#include <openssl/x509.h>

#include "crypto/base/invariant.h"
#include "platform/os/open_file.h"
#include "proto/oidc/discovery.h"

namespace quorate::io {
namespace {

struct Free {
  void operator()(CURL* handle) const { curl_easy_cleanup(handle); }
  void operator()(curl_slist* list) const { curl_slist_free_all(list); }
};

struct FreeText {
  void operator()(char* text) const { curl_free(text); }
};

// Only what this libcurl does not know is refused here, and that is our own mistake.
template <typename T>
void set(CURL* handle, CURLoption option, T value) {
  QUORATE_INVARIANT((curl_easy_setopt)(handle, option, value) == CURLE_OK);
}

// libcurl looks for CA certificates where the system that built it has them. The portable archive
// brings that libcurl to other systems, whose own OpenSSL knows the right place.
// Returns the file that is then in use, or null.
const char* use_system_cas(CURL* curl) {
  const auto exists = [](const char* path) { return ::access(path, F_OK) == 0; };
  char* built_in = nullptr;
  (void)(curl_easy_getinfo)(curl, CURLINFO_CAINFO, &built_in);
  if (built_in == nullptr || exists(built_in)) return built_in;
  const char* const file =
      exists(X509_get_default_cert_file()) ? X509_get_default_cert_file() : nullptr;
  set(curl, CURLOPT_CAINFO, file);
  set(curl, CURLOPT_CAPATH, X509_get_default_cert_dir());
  return file;
}

struct BodyBuffer {
  std::string& body;
  std::size_t max_body_bytes;
};

std::size_t take(char* data, std::size_t size, std::size_t count, void* target) {
  const BodyBuffer& basket = *static_cast<const BodyBuffer*>(target);
  const std::size_t bytes = size * count;
  if (bytes > basket.max_body_bytes - basket.body.size()) return 0;  // which ends the transfer
  basket.body.append(data, bytes);
  return bytes;
}

int look_up(void* is_stopping, curl_off_t /*down*/, curl_off_t /*so_far*/, curl_off_t /*up*/,
            curl_off_t /*so_far*/) {
  return static_cast<const std::atomic<bool>*>(is_stopping)->load() ? 1 : 0;
}

Unexpected<Error> unavailable(const std::string& url, const std::string& reason) {
  return fail(Code::provider_unavailable, url + ": " + reason);
}

}  // namespace

struct Connection::Handle {
  std::unique_ptr<CURL, Free> curl;
  std::unique_ptr<curl_slist, Free> headers;
  std::array<char, CURL_ERROR_SIZE> complaint{};
  std::string ca_file;
  const char* system_ca_file = nullptr;
};

Connection::Connection(const std::string& ca_file, Clock::time_point deadline,
                       const std::atomic<bool>& is_stopping)
    : handle_(std::make_unique<Handle>()), deadline_(deadline) {
  handle_->curl.reset(curl_easy_init());
  handle_->headers.reset(curl_slist_append(nullptr, "Accept: application/json"));
  CURL* curl = handle_->curl.get();
  QUORATE_INVARIANT(curl != nullptr && handle_->headers != nullptr);

  set(curl, CURLOPT_PROTOCOLS_STR, "https");
  set(curl, CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  set(curl, CURLOPT_SSL_VERIFYPEER, 1L);
  set(curl, CURLOPT_SSL_VERIFYHOST, 2L);
  if (!ca_file.empty()) {
    // The library would trust the system's folder besides.
    set(curl, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    set(curl, CURLOPT_CAINFO, ca_file.c_str());
    handle_->ca_file = ca_file;
  } else {
    handle_->system_ca_file = use_system_cas(curl);
  }
  set(curl, CURLOPT_FOLLOWLOCATION, 0L);
  set(curl, CURLOPT_PROXY, "");  // the environment's is passed over
  set(curl, CURLOPT_DISALLOW_USERNAME_IN_URL, 1L);
  set(curl, CURLOPT_NETRC, static_cast<long>(CURL_NETRC_IGNORED));
  set(curl, CURLOPT_NOSIGNAL, 1L);
  set(curl, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  set(curl, CURLOPT_HTTPHEADER, handle_->headers.get());
  set(curl, CURLOPT_USERAGENT, "quorate");
  set(curl, CURLOPT_WRITEFUNCTION, &take);
  set(curl, CURLOPT_NOPROGRESS, 0L);
  set(curl, CURLOPT_XFERINFOFUNCTION, &look_up);
  set(curl, CURLOPT_XFERINFODATA, const_cast<std::atomic<bool>*>(&is_stopping));
  set(curl, CURLOPT_ERRORBUFFER, handle_->complaint.data());
}

Connection::~Connection() = default;

// Sends what was set up, and gives the status.
Result<unsigned> Connection::perform(const std::string& url, std::string& body,
                                     std::size_t max_size) {
  CURL* curl = handle_->curl.get();
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline_ - Clock::now());
  if (left.count() <= 0)
    return unavailable(url, "the deadline passed before the request could be sent");
  if (!handle_->ca_file.empty()) {
    // The library would read all of any file, and wait for ever at a pipe.
    const Result<std::string> fits =
        read_path(handle_->ca_file, oidc::ca_file_limit, Pipes::refused);
    if (!fits) return unavailable(url, fits.error().message);
  }
  set(curl, CURLOPT_URL, url.c_str());
  set(curl, CURLOPT_TIMEOUT_MS, static_cast<long>(left.count()));
  set(curl, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(left.count()));
  BodyBuffer basket{body, max_size};
  set(curl, CURLOPT_WRITEDATA, static_cast<void*>(&basket));
  set(curl, CURLOPT_MAXFILESIZE, static_cast<long>(max_size));
  handle_->complaint.front() = '\0';

  const CURLcode ended = curl_easy_perform(curl);
  if (ended == CURLE_WRITE_ERROR || ended == CURLE_FILESIZE_EXCEEDED) {
    return unavailable(url, "it sends more than " + std::to_string(max_size / 1024) + " KiB");
  }
  if (ended != CURLE_OK) {
    const char* complaint = handle_->complaint.data();
    return unavailable(url, *complaint != '\0' ? complaint : curl_easy_strerror(ended));
  }
  long status = 0;
  QUORATE_INVARIANT(curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status) == CURLE_OK);
  return static_cast<unsigned>(status);
}

void Connection::trust_also(const std::string& certificates) {
  if (certificates.empty()) return;
  CURL* curl = handle_->curl.get();
  // What is given here takes the place of the system's file, so it must hold that too.
  std::string all = certificates;
  if (handle_->system_ca_file != nullptr)
    all += read_path(handle_->system_ca_file, oidc::ca_file_limit, Pipes::refused).value_or("");
  curl_blob blob{all.data(), all.size(), CURL_BLOB_COPY};
  set(curl, CURLOPT_CAINFO_BLOB, &blob);
}

void Connection::allow_http() { set(handle_->curl.get(), CURLOPT_PROTOCOLS_STR, "http,https"); }

void Connection::use_proxy_variables() {
  set(handle_->curl.get(), CURLOPT_PROXY, static_cast<const char*>(nullptr));
}

Result<Page> Connection::get(const std::string& url, std::size_t max_size) {
  CURL* curl = handle_->curl.get();
  Page page;
  set(curl, CURLOPT_HTTPGET, 1L);
  QUORATE_TRY(const unsigned status, perform(url, page.body, max_size));
  if (status != 200) {
    return unavailable(url, "it answers with status " + std::to_string(status) +
                                " (and redirects are not followed)");
  }
  curl_header* header = nullptr;
  if (curl_easy_header(curl, "Cache-Control", 0, CURLH_HEADER, -1, &header) == CURLHE_OK) {
    page.max_age_s = oidc::max_age_of(header->value);
  }
  return page;
}

void Connection::add_header(const std::string& line) {
  QUORATE_INVARIANT(curl_slist_append(handle_->headers.get(), line.c_str()) != nullptr);
}

Result<Reply> Connection::post(const std::string& url, const std::string& form,
                               const Credentials& credentials) {
  CURL* curl = handle_->curl.get();
  Reply reply{0, {}};
  set(curl, CURLOPT_POST, 1L);
  set(curl, CURLOPT_POSTFIELDSIZE, static_cast<long>(form.size()));
  set(curl, CURLOPT_POSTFIELDS, form.c_str());
  if (!credentials.secret.empty()) {
    // Encoded as forms are, says the RFC, so that a colon in either is none.
    const std::unique_ptr<char, FreeText> id(
        curl_easy_escape(curl, credentials.id.c_str(), static_cast<int>(credentials.id.size())));
    const std::unique_ptr<char, FreeText> secret(curl_easy_escape(
        curl, credentials.secret.c_str(), static_cast<int>(credentials.secret.size())));
    QUORATE_INVARIANT(id != nullptr && secret != nullptr);
    set(curl, CURLOPT_HTTPAUTH, static_cast<long>(CURLAUTH_BASIC));
    set(curl, CURLOPT_USERNAME, id.get());
    set(curl, CURLOPT_PASSWORD, secret.get());
  }
  QUORATE_TRY(reply.status, perform(url, reply.body, oidc::largest_document));
  return reply;
}

}  // namespace quorate::io
