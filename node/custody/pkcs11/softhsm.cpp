#include "node/custody/pkcs11/softhsm.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <system_error>
#include <vector>

#include <fcntl.h>
#include <spawn.h>
#include <sys/stat.h>
#include <unistd.h>

#include "crypto/base/invariant.h"
#include "node/custody/guarded.h"
#include "platform/os/durable.h"
#include "platform/os/process.h"

extern char** environ;

namespace quorate::custody::pkcs11 {
namespace {

using std::filesystem::path;

constexpr std::size_t pin_length = 24;

// Looks for the module where Debian and Arch, Fedora, and SoftHSM's `make install` put it. Falls
// back to the first of these paths.
std::string softhsm_module() {
  constexpr std::array candidates = {"/usr/lib/softhsm/libsofthsm2.so",
                                     "/usr/lib64/pkcs11/libsofthsm2.so",
                                     "/usr/local/lib/softhsm/libsofthsm2.so"};
  const auto* found = std::ranges::find_if(
      candidates, [](const char* candidate) { return ::access(candidate, R_OK) == 0; });
  return found == candidates.end() ? candidates.front() : *found;
}

Status write_private(const path& file, ByteView content) {
  Status written = write_new(file, content, 0600);
  if (!written && errno == EEXIST)
    return fail(Code::configuration, file.string() + " exists already");
  return written;
}

Status sync(const path& file, int flags) {
  const OpenFile opened(::open(file.c_str(), O_RDONLY | O_CLOEXEC | flags));
  // A missing file is not an error, because the module may delete its own files at any time.
  if (opened.number() < 0) return errno == ENOENT ? Status(Done{}) : cannot("open", file);
  if (::fsync(opened.number()) != 0) return cannot("sync", file);
  return Done{};
}

// Generates a random PIN of letters and digits. The alphabet has 32 characters, so each character
// carries 5 bits without bias.
GuardedMemory draw_pin(Entropy& entropy) {
  constexpr std::string_view alphabet = "abcdefghijkmnpqrstuvwxyz23456789";
  static_assert(alphabet.size() == 32);
  GuardedMemory pin(pin_length + 1);  // NUL-terminated, for use as a program argument
  entropy.fill(pin.writable().first(pin_length));
  for (std::uint8_t& c : pin.writable().first(pin_length)) {
    c = static_cast<std::uint8_t>(alphabet[c & 31]);
  }
  return pin;
}

// Runs a program with `variable` in place of any inherited SOFTHSM2_CONF, and waits for it. Its
// standard output is discarded, and its standard error is inherited. Fails with `tool_failed`. This
// avoids `os::Spawning`, which would copy the PINs into unguarded memory.
Status run(const std::vector<const char*>& arguments, const std::string& variable) {
  std::vector<char*> argv;
  argv.reserve(arguments.size() + 1);
  for (const char* argument : arguments) argv.push_back(const_cast<char*>(argument));
  argv.push_back(nullptr);
  std::vector<char*> environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    if (!std::string_view(*entry).starts_with("SOFTHSM2_CONF=")) environment.push_back(*entry);
  }
  environment.push_back(const_cast<char*>(variable.c_str()));
  environment.push_back(nullptr);

  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
  pid_t child = 0;
  const int error =
      ::posix_spawnp(&child, argv.front(), &actions, nullptr, argv.data(), environment.data());
  posix_spawn_file_actions_destroy(&actions);
  const std::string program = arguments.front();
  if (error != 0) {
    return fail(Code::tool_failed,
                "can't run " + program + ": " + std::generic_category().message(error) +
                    "; install SoftHSM (Debian: softhsm2), or try Quorate out with --custody file");
  }
  if (os::wait_for(child) != 0) {
    return fail(
        Code::tool_failed,
        program + " could not make the SoftHSM token; its own error output, above, says why");
  }
  return Done{};
}

// SoftHSM keeps each token in a folder named after a UUID whose last 16 digits are the serial.
Result<std::string> serial_of_only_token(const path& tokens) {
  std::error_code error;
  std::filesystem::directory_iterator entry(tokens, error);
  if (error || entry == std::filesystem::directory_iterator()) {
    return fail(Code::tool_failed, "softhsm2-util made no token in " + tokens.string());
  }
  std::string digits;
  for (const char c : entry->path().filename().string()) {
    if (c != '-') digits += c;
  }
  if (digits.size() != 32)
    return fail(
        Code::tool_failed,
        "can't read the new SoftHSM token's serial: found a folder whose name is not a UUID in " +
            tokens.string());
  return digits.substr(16);
}

Status sync_all_in(const path& folder) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(folder, error), end;
       !error && entry != end; entry.increment(error)) {
    std::error_code ignored;
    if (entry->is_regular_file(ignored)) QUORATE_CHECK(sync(entry->path(), 0));
    if (entry->is_directory(ignored)) QUORATE_CHECK(sync(entry->path(), O_DIRECTORY));
  }
  if (error) return fail(Code::io, folder.string() + ": " + error.message());
  return sync(folder, O_DIRECTORY);
}

}  // namespace

Status sync_token(const std::optional<path>& folder) {
  if (folder) return sync_all_in(*folder);
  ::sync();
  return Done{};
}

Result<TokenUri> make_softhsm_token(const path& directory, const std::string& label,
                                    Entropy& entropy) {
  QUORATE_INVARIANT(!label.empty() && label.size() <= 32);
  const path folder = directory / "token";
  const path configuration = directory / "softhsm2.conf";
  const path pin_file = directory / "pin";
  if (::mkdir(folder.c_str(), 0700) != 0) {
    if (errno == EEXIST) return fail(Code::configuration, folder.string() + " exists already");
    return cannot("create", folder);
  }
  const std::string settings =
      "directories.tokendir = " + std::filesystem::absolute(folder).string() +
      "\nobjectstore.backend = file\nlog.level = ERROR\n";
  QUORATE_CHECK(write_private(configuration, bytes_of(settings)));
  const GuardedMemory pin = draw_pin(entropy);
  // The security officer's PIN is not saved, because a SoftHSM token is recreated rather than
  // unlocked.
  const GuardedMemory officer_pin = draw_pin(entropy);
  QUORATE_CHECK(write_private(pin_file, pin.expose().first(pin_length)));
  // Both PINs are visible in the program's arguments while it runs. Without a terminal,
  // softhsm2-util accepts them in no other way.
  QUORATE_CHECK(run({"softhsm2-util", "--init-token", "--free", "--label", label.c_str(),
                     "--so-pin", reinterpret_cast<const char*>(officer_pin.expose().data()),
                     "--pin", reinterpret_cast<const char*>(pin.expose().data())},
                    "SOFTHSM2_CONF=" + std::filesystem::absolute(configuration).string()));
  QUORATE_TRY(std::string serial, serial_of_only_token(folder));
  return TokenUri{label, std::move(serial), softhsm_module(), std::nullopt};
}

void use_softhsm_configuration(const path& directory) {
  const path configuration = std::filesystem::absolute(directory / "softhsm2.conf");
  std::error_code ignored;  // A node without this file has no private SoftHSM token.
  if (!std::filesystem::exists(configuration, ignored)) return;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): called while there is one thread; keeps a set variable
  ::setenv("SOFTHSM2_CONF", configuration.c_str(), 0);
}

}  // namespace quorate::custody::pkcs11
