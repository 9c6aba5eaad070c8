// quorate-read-key FILE CHOICE [rsa | openpgp-rsa]: started by keys::read_key_file(), and speaks as
// exchange.h says.

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <iostream>

#include <sodium/core.h>

#include "client/keys/exchange.h"
#include "client/keys/reader/formats.h"
#include "platform/os/open_file.h"
#include "platform/os/this_process.h"

namespace quorate::keys {
namespace {

bool is_pipe(int file) {
  struct stat about{};
  return ::fstat(file, &about) == 0 && S_ISFIFO(about.st_mode);
}

Result<Wiped> key_file_content(const char* path) {
  // A named pipe without a writer would make it wait.
  const OpenFile file(::open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY));
  struct stat about{};
  if (file.number() < 0 || ::fstat(file.number(), &about) != 0) {
    return fail(Code::io, errno_text() + ": check the path, and who may read it");
  }
  if (S_ISDIR(about.st_mode)) {
    return fail(Code::io,
                "this is a folder: name the key's file in it (GnuPG writes one with `gpg "
                "--export-secret-keys`)");
  }
  if (!S_ISREG(about.st_mode)) {
    return fail(Code::io,
                "this is a pipe or a device, and a key is read more than once: save it in a file");
  }
  const auto size = static_cast<std::size_t>(about.st_size);
  if (size > size_limit) {
    return fail(Code::too_large, "it is larger than " + std::to_string(size_limit >> 20) +
                                     " MiB: give a file that has only the one key");
  }
  return read_up_to(file.number(), size);
}

template <typename T>
Result<T> answer_for(const char* path, std::string_view choice,
                     Result<T> (*find)(ByteView, const Passphrase&, std::string_view)) {
  if (!os::hide_memory()) {
    return fail(Code::tool_failed,
                "the key was not read, because core dumps can't be switched off: " + errno_text());
  }
  if (sodium_init() < 0) return fail(Code::tool_failed, "libsodium failed to initialise");
  QUORATE_TRY(const Wiped line, read_up_to(STDIN_FILENO, passphrase_limit + 1));
  Passphrase passphrase;
  if (line.size() > 0) passphrase.emplace(line.expose_text().substr(0, line.size() - 1));
  QUORATE_TRY(const Wiped content, key_file_content(path));
  return find(content.expose(), passphrase, choice);
}

Status answer_in_mode(std::string_view mode, const char* path, std::string_view choice) {
  if (mode == "rsa")
    return send_rsa_answer(STDOUT_FILENO, answer_for(path, choice, rsa_key_in_file));
  if (mode == "openpgp-rsa")
    return send_openpgp_answer(STDOUT_FILENO, answer_for(path, choice, openpgp_rsa_in_file));
  return send_answer(STDOUT_FILENO, answer_for(path, choice, key_in_file));
}

}  // namespace
}  // namespace quorate::keys

int main(int count, char** argv) {
  using namespace quorate::keys;
  const std::string_view mode = count == 4 ? argv[3] : "";
  const bool is_rsa = mode == "rsa" || mode == "openpgp-rsa";
  if ((count != 3 && !is_rsa) || !is_pipe(STDIN_FILENO) || !is_pipe(STDOUT_FILENO)) {
    std::cerr << "quorate-read-key is a part of `quorate root import`: use that. It writes a "
                 "secret, and so only into a pipe, never to a terminal or a file.\n";
    return 2;
  }
  // Debian's librnp logs places in its source, and has no switch for that. Our words go by the
  // pipe.
  const quorate::OpenFile silence(::open("/dev/null", O_WRONLY));
  ::dup2(silence.number(), STDERR_FILENO);
  const quorate::Status is_sent = answer_in_mode(mode, argv[1], argv[2]);
  // Without handlers at exit: LeakSanitizer's can't look into a process that is not dumpable.
  ::_exit(is_sent ? 0 : 1);
}
