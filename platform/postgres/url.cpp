#include "platform/postgres/url.h"

#include <arpa/inet.h>
#include <openssl/x509.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "crypto/base/printable.h"
#include "platform/os/open_file.h"
#include "platform/postgres/libpq.h"
#include "platform/postgres/postgres.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"

namespace quorate::postgres {
namespace {

using Options = std::map<std::string, std::string>;

constexpr std::array options_with_paths{"sslrootcert", "sslcert", "sslkey", "sslcrl", "sslcrldir"};

// What holds where the URL is silent. For libpq an empty value means its default.
constexpr std::array<std::pair<const char*, const char*>, 23> usual_options{{
    {"host", ""},
    {"hostaddr", ""},
    {"port", ""},
    {"user", ""},
    {"dbname", ""},
    {"options", ""},
    {"application_name", ""},
    {"replication", ""},
    {"requirepeer", ""},
    {"sslmode", "prefer"},
    {"sslrootcert", ""},
    {"sslcert", ""},
    {"sslkey", ""},
    {"sslcrl", ""},
    {"sslcrldir", ""},
    {"ssl_max_protocol_version", ""},
    {"gssencmode", "disable"},
    {"target_session_attrs", "any"},
    {"keepalives", "1"},
    {"keepalives_idle", "5"},
    {"keepalives_interval", "2"},
    {"keepalives_count", "3"},
    {"tcp_user_timeout", "15000"},
}};

Unexpected<Error> bad_url(const std::string& problem) {
  return fail(Code::configuration, "the database's URL " + problem);
}

// libpq's own message is not passed on: it quotes the URL.
Unexpected<Error> malformed_url() {
  return bad_url(
      "is malformed, or has a parameter that libpq does not know: write it as "
      "postgresql://USER@HOST:PORT/DATABASE?sslmode=verify-full, without a password");
}

bool is_loopback(const std::string& address) {
  in_addr four{};
  if (::inet_pton(AF_INET, address.c_str(), &four) == 1) return ntohl(four.s_addr) >> 24 == 127;
  in6_addr six{};
  return ::inet_pton(AF_INET6, address.c_str(), &six) == 1 && IN6_IS_ADDR_LOOPBACK(&six);
}

bool is_address(const std::string& text) {
  in6_addr parsed{};
  return ::inet_pton(AF_INET, text.c_str(), &parsed) == 1 ||
         ::inet_pton(AF_INET6, text.c_str(), &parsed) == 1;
}

// libpq ends the user's part at the first slash or @, so it takes pieces of a password that has one
// of these for a host, a port or a database, which messages would show.
bool has_password_before_host(std::string_view url) {
  url.remove_prefix(url.find("://") + 3);
  const std::string_view before_query = url.substr(0, url.find('?'));
  const std::size_t at = before_query.rfind('@');
  return at != std::string_view::npos && before_query.find(':') < at;
}

// Empty where none is unknown, or where it could be a piece of a password.
std::string unknown_parameter(std::string_view url) {
  take_until(url, '?');
  if (url.find('@') != url.npos || in_lower_case(url).find("pass") != url.npos) return {};
  for (const std::string_view parameter : split(url, '&')) {
    const std::string alone = "postgresql://?" + std::string(parameter);
    const std::string_view key = parameter.substr(0, parameter.find('='));
    if (!OwnedOptions(libpq().PQconninfoParse(alone.c_str(), nullptr)) &&
        is_made_of(key, Letters::any_case, "_-"))
      return std::string(key);
  }
  return {};
}

// libpq knows `sslrootcert=system` from release 16 on.
std::string system_roots() {
  if (libpq().PQlibVersion() >= 160'000) return "system";
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment by now
  const char* const named = std::getenv(X509_get_default_cert_file_env());
  return named != nullptr ? named : X509_get_default_cert_file();
}

Result<Options> read_options(const std::string& url) {
  const bool is_url = url.starts_with("postgresql://") || url.starts_with("postgres://");
  if (!is_url || url.find('\0') != std::string::npos) return malformed_url();
  const auto has_password = bad_url(
      "has a password in it, which others could read: put that into a file, and name the file in "
      "`database_password_file` (for `database move`: --password-file)");
  if (has_password_before_host(url)) return has_password;
  const OwnedOptions parsed(libpq().PQconninfoParse(url.c_str(), nullptr));
  if (!parsed) {
    const std::string unknown = unknown_parameter(url);
    if (unknown.empty()) return malformed_url();
    return bad_url("has the parameter `" + unknown + "`, which libpq does not know: take it out");
  }

  Options options(usual_options.begin(), usual_options.end());
  for (const PQconninfoOption* option = parsed.get(); option->keyword != nullptr; ++option) {
    if (option->val != nullptr && *option->val != '\0') {
      options[option->keyword] = option->val;
    } else if (option->compiled != nullptr && option->envvar != nullptr) {
      options.emplace(option->keyword, option->compiled);
    }
  }
  if (options.contains("password") || options.contains("passfile")) return has_password;
  if (options.at("sslrootcert") == "system" && options.at("sslmode") == "prefer")
    options["sslmode"] = "verify-full";  // as libpq 16 has it
  return options;
}

Status check_options(const Options& options) {
  if (options.contains("sslpassword"))
    return bad_url("has `sslpassword`: take it out, and keep `sslkey` without a passphrase");
  if (options.contains("service"))
    return bad_url("names a `service`: write the host, user and database into the URL itself");
  if (!options.at("replication").empty()) return bad_url("has `replication`: take it out");
  // libpq would use it in place of TLS, whatever sslmode says.
  if (options.at("gssencmode") != "disable")
    return bad_url("has `gssencmode`: take it out, since connections are protected by TLS");
  const std::string& wanted = options.at("target_session_attrs");
  if (wanted != "any" && wanted != "read-write" && wanted != "primary")
    return bad_url("has a `target_session_attrs` that is not read-write: take it out");
  for (const char* mode : {"disable", "allow", "prefer", "require", "verify-ca", "verify-full"}) {
    if (options.at("sslmode") == mode) return Done{};
  }
  return bad_url("has an unknown `sslmode`: write sslmode=verify-full");
}

Result<std::vector<Host>> read_hosts(const Options& options) {
  const std::vector<std::string_view> names = split(options.at("host"), ',');
  const std::vector<std::string_view> addresses = split(options.at("hostaddr"), ',');
  const std::vector<std::string_view> ports = split(options.at("port"), ',');
  const bool has_names = !options.at("host").empty();
  const bool has_addresses = !options.at("hostaddr").empty();
  const std::size_t count = has_addresses ? addresses.size() : names.size();
  if ((has_names && names.size() != count) || (ports.size() != 1 && ports.size() != count))
    return bad_url("has lists of hosts, addresses and ports of different lengths: match them");

  std::vector<Host> hosts(count);
  for (std::size_t i = 0; i < count; ++i) {
    Host& host = hosts[i];
    if (has_names) host.name = names[i];
    if (has_addresses) host.address = addresses[i];
    host.port = ports[ports.size() == 1 ? 0 : i];
    if (host.port.empty()) host.port = "5432";
    if (whole_number<std::uint16_t>(host.port).value_or(0) == 0) return malformed_url();
    if (!host.address.empty() && !is_address(host.address))
      return bad_url("has a `hostaddr` that is not an IP address: give names as `host`");
  }
  return hosts;
}

std::string quoted_for_libpq(std::string_view value) {
  std::string quoted = "'";
  for (const char c : value) {
    if (c == '\'' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + "'";
}

Result<Password> password_in(std::string_view text) {
  QUORATE_CHECK(text::check_encoding(text));
  text = text::without_bom(text);
  while (text.ends_with('\n') || text.ends_with('\r')) text.remove_suffix(1);
  if (text.empty()) return fail(Code::malformed, "it is empty; write the password into it");
  if (text.find_first_of(std::string_view("\n\r\0", 3)) != std::string_view::npos)
    return fail(Code::malformed, "it is not one line of text; leave only the password in it");
  Password password;
  std::ranges::copy(bytes_of(text), password.writable().begin());
  return password;
}

}  // namespace

bool Host::is_socket() const {
  return address.empty() && (name.empty() || name.starts_with('/') || name.starts_with('@'));
}

bool Host::is_local() const {
  if (!address.empty()) return is_loopback(address);
  return is_socket() || is_loopback(name) || in_lower_case(name) == "localhost";
}

std::string Host::shown() const {
  if (is_socket()) return name.empty() ? "its default socket" : printable(name);
  const std::string& host = address.empty() ? name : address;
  return printable(host.find(':') == std::string::npos ? host : "[" + host + "]") + ":" + port;
}

Result<Url> Url::parse(const std::string& url) {
  QUORATE_CHECK(load_libpq());
  QUORATE_TRY(Options options, read_options(url));
  QUORATE_CHECK(check_options(options));
  QUORATE_TRY(std::vector<Host> hosts, read_hosts(options));
  for (const Host& host : hosts) {
    if (host.is_local()) continue;
    if (options.at("sslmode") != "verify-full") {
      return bad_url("names another machine, " + host.shown() +
                     ", without verified TLS: add sslmode=verify-full, and sslrootcert=FILE with "
                     "the certificate of the server's CA");
    }
    if (host.name.empty())
      return bad_url("has `hostaddr` without a host: add the name in the server's certificate");
  }
  return Url{std::move(hosts), std::move(options)};
}

std::string Url::for_libpq(const Host& host, const std::filesystem::path& folder,
                           const std::string& application) const {
  Options all = options;
  all["host"] = host.name;
  all["hostaddr"] = host.address;
  all["port"] = host.port;
  all["target_session_attrs"] = "any";  // we ask the server ourselves, again at each lock
  all["client_encoding"] = "UTF8";
  all["password"] = "";
  all["passfile"] = "/dev/null/none";  // an empty name would mean ~/.pgpass
  all["sslpassword"] = "none";         // without one, OpenSSL would ask at the terminal
  if (all["application_name"].empty()) all["application_name"] = application;
  for (const char* option : options_with_paths) {
    std::string& path = all[option];
    if (!path.empty() && path != "system") path = (folder / path).string();
  }
  if (all["sslrootcert"] == "system") all["sslrootcert"] = system_roots();
  std::string text;
  for (const auto& [name, value] : all) text += name + "=" + quoted_for_libpq(value) + " ";
  return text;
}

Status check_url(const std::string& url) {
  QUORATE_CHECK(Url::parse(url));
  return Done{};
}

Result<Password> read_password(const std::filesystem::path& file) {
  if (file.empty()) return Password();
  Result<std::string> text = read_path(file.string(), max_password_file_length, Pipes::refused);
  if (!text) return fail(Code::configuration, "the database's password: " + text.error().message);
  Result<Password> password = password_in(*text);
  sodium_memzero(text->data(), text->size());
  sodium_stackzero(4 * max_password_file_length);  // where the reader had its buffer
  if (password) return password;
  return fail(Code::configuration,
              "the database's password file " + file.string() + ": " + password.error().message);
}

}  // namespace quorate::postgres
