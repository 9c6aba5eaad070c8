#include "client/home/home.h"

#include <fcntl.h>
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

#include "client/home/defaults.h"
#include "crypto/base/secret_bytes.h"
#include "platform/os/open_file.h"
#include "platform/text/display.h"

namespace quorate::home {
namespace {

std::optional<std::string> variable(const char* name) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): read before there is a second thread; nobody sets any
  const char* value = std::getenv(name);
  if (value == nullptr || *value == '\0') return std::nullopt;
  return value;
}

// `usual` may be in an agent or on a token: then only its public half is here.
Result<Path> key(const std::optional<Path>& option, const Path& usual, std::string_view purpose,
                 std::string_view option_name, std::string_view default_name) {
  if (option) {
    if (is_there(*option)) return *option;
    return fail(Code::configuration, "there is no key file " + option->string());
  }
  Path public_half = usual;
  public_half += ".pub";
  if (is_there(usual)) return usual;
  if (is_there(public_half)) return public_half;
  return fail(Code::configuration,
              "there is no key to " + std::string(purpose) + " at " + display(usual) +
                  "; make one with `ssh-keygen -t ed25519 -f " + display(usual) +
                  "`, or name yours with " + std::string(option_name) +
                  ", or set a default with `quorate defaults " + std::string(default_name) +
                  "=FILE`");
}

Result<Defaults> defaults_unless(const std::optional<Path>& option, const Home& home) {
  if (option) return Defaults{};
  return load_defaults(home);
}

constexpr std::size_t hex_size = 64;
constexpr mode_t for_others = S_IRWXG | S_IRWXO;

// The seed is nowhere but in memory that wipes itself, so not through read_file().
Status read_hex(int file, const Path& path, SecretBytes<hex_size + 2>& content, std::size_t& size) {
  while (size < content.writable().size()) {
    const ssize_t bytes_read =
        ::read(file, content.writable().data() + size, content.writable().size() - size);
    if (bytes_read < 0 && errno == EINTR) continue;
    if (bytes_read < 0) return cannot("read", path);
    if (bytes_read == 0) break;
    size += static_cast<std::size_t>(bytes_read);
  }
  return Done{};
}

Result<ed25519::SigningKey> parse(const Path& path, const SecretBytes<hex_size + 2>& content,
                                  std::size_t size) {
  const bool has_line_feed = size == hex_size + 1 && content.expose()[hex_size] == '\n';
  SecretBytes<32> seed;
  std::size_t length = 0;
  if ((size != hex_size && !has_line_feed) ||
      sodium_hex2bin(seed.writable().data(), 32,
                     reinterpret_cast<const char*>(content.expose().data()), hex_size, nullptr,
                     &length, nullptr) != 0 ||
      length != 32) {
    return fail(Code::configuration,
                path.string() +
                    ":1: expected the key's seed, 64 hex digits, and nothing else; this identity "
                    "key file is damaged, so restore it from a backup");
  }
  return ed25519::SigningKey(seed);
}

Status create(const Path& path, Entropy& entropy) {
  SecretBytes<32> seed;
  entropy.fill(seed.writable());
  SecretBytes<hex_size + 1> hex;
  sodium_bin2hex(reinterpret_cast<char*>(hex.writable().data()), hex_size + 1, seed.expose().data(),
                 32);
  hex.writable()[hex_size] = '\n';
  Status written = write_file(path, text_of(hex.expose()), 0600, Existing::refuse);
  // Another program was quicker: its key is as good, and now it is ours.
  if (!written && written.error().code == Code::usage) return Done{};
  return written;
}

}  // namespace

Environment Environment::of_process() {
  return {variable("QUORATE_HOME"), variable("XDG_CONFIG_HOME"), variable("HOME")};
}

Result<Home> Home::locate(const std::optional<Path>& option, const Environment& environment) {
  const auto is_set = [](const std::optional<std::string>& value) {
    return value && !value->empty();
  };
  if (option) return Home(*option);
  if (is_set(environment.quorate_home)) return Home(Path(*environment.quorate_home));
  // XDG: a path that is not absolute is to be ignored.
  if (is_set(environment.xdg_config_home) && Path(*environment.xdg_config_home).is_absolute()) {
    return Home(Path(*environment.xdg_config_home) / "quorate");
  }
  if (is_set(environment.home)) return Home(Path(*environment.home) / ".config" / "quorate");
  return fail(Code::configuration,
              "the client's home folder is not set: give --home, or set QUORATE_HOME");
}

Result<Path> Home::requester_key(const std::optional<Path>& option) const {
  QUORATE_TRY(const Defaults set, defaults_unless(option, *this));
  return key(option, set.key.value_or(folder_ / "requester"), "sign requests with", "--key", "key");
}

Result<Path> Home::approver_key(const std::optional<Path>& option) const {
  QUORATE_TRY(const Defaults set, defaults_unless(option, *this));
  const Path own = folder_ / "approver";
  const bool has_own = is_there(own) || is_there(own.string() + ".pub");
  const Path usual = has_own ? own : set.key.value_or(folder_ / "requester");
  return key(option, set.approver_key.value_or(usual), "approve with", "--key", "approver_key");
}

Result<Path> Home::administrator_key(const std::optional<Path>& option) const {
  QUORATE_TRY(const Defaults set, defaults_unless(option, *this));
  return key(option, set.admin_key.value_or(folder_ / "admin"), "sign proposals with",
             "--admin-key", "admin_key");
}

Result<ed25519::SigningKey> load_identity(const Path& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return cannot("read", path);
  struct stat status{};
  const bool is_open_to_others = ::fstat(file, &status) != 0 || (status.st_mode & for_others) != 0;
  SecretBytes<hex_size + 2> content;
  std::size_t size = 0;
  const Status read = read_hex(file, path, content, size);
  ::close(file);
  if (is_open_to_others) {
    return fail(Code::configuration, display(path) + " may be read by others; run `chmod 600 " +
                                         path.string() +
                                         "`, and think about who could have copied it");
  }
  if (!read) return Unexpected(read.error());
  return parse(path, content, size);
}

Result<ed25519::SigningKey> load_or_create_identity(const Path& path, Entropy& entropy) {
  if (::access(path.c_str(), F_OK) != 0 && errno == ENOENT) {
    QUORATE_CHECK(create(path, entropy));
  }
  return load_identity(path);
}

}  // namespace quorate::home
