// The URL of a database, read by libpq and checked against the rule for TLS.

#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "crypto/base/result.h"
#include "crypto/base/secret_bytes.h"

namespace quorate::postgres {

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
  static Result<Url> parse(const std::string& url);

  // libpq's connection string for one host. Relative paths lead into `folder`.
  std::string for_libpq(const Host& host, const std::filesystem::path& folder,
                        const std::string& application) const;
};

// The database's password, from a file as editors and `echo` save it.

inline constexpr std::size_t max_password_file_length = 4096;
// Ends with a zero byte, as libpq wants it.
using Password = SecretBytes<max_password_file_length + 1>;

// The file's one line, without a byte-order mark and the line's end; blanks belong to the password.
// No file name gives an empty one. Fails with `configuration`.
Result<Password> read_password(const std::filesystem::path& file);

}  // namespace quorate::postgres
