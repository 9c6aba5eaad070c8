// The URL of a database, read by libpq and checked against the rule for TLS.

#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::store::postgres {

struct Host {
  std::string name;     // `host`; empty: the default Unix socket, unless there is an address
  std::string address;  // `hostaddr`: where given, the name is only for the certificate
  std::string port;

  bool is_socket() const;
  // A Unix socket, an address of loopback, or `localhost`, which is never looked up.
  bool is_local() const;
  std::string shown() const;  // printable
};

struct Url {
  std::vector<Host> hosts;
  // Also those that the URL leaves out, so that libpq does not look for them in the environment.
  std::map<std::string, std::string> options;

  // Fails as check_url() does.
  [[nodiscard]] static Result<Url> parse(const std::string& url);

  // libpq's connection string for one host. Relative paths lead into `folder`.
  std::string for_libpq(const Host& host, const std::filesystem::path& folder,
                        const std::string& application) const;
};

}  // namespace quorate::store::postgres
