#include "client/keys/key_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>

#include "client/keys/exchange.h"
#include "client/keys/passphrase.h"
#include "platform/os/durable.h"
#include "platform/os/open_file.h"
#include "platform/os/process.h"
#include "platform/os/this_process.h"

namespace quorate::keys {
namespace {

constexpr int tries = 3;

// Never from PATH or the environment: it is handed the passphrase.
Result<std::string> reader_program() {
  const std::filesystem::path self = os::own_program();
  if (self.empty()) return fail(Code::tool_failed, "quorate-read-key can't be found: mount /proc");
  return (self.parent_path().parent_path() / "libexec/quorate/quorate-read-key").string();
}

template <typename T>
struct Reading {
  std::vector<std::string> trailing_arguments;  // of the reader's command line
  Result<T> (*receive)(int pipe);
};

// A process for each try: none holds the file while a person thinks.
template <typename T>
Result<T> run_reader(const Reading<T>& reading, const Source& source, const Wiped* passphrase) {
  QUORATE_TRY(const std::string program, reader_program());
  QUORATE_TRY(Pipe in, open_pipe());
  QUORATE_TRY(Pipe out, open_pipe());
  if (passphrase != nullptr) {
    QUORATE_CHECK(write_whole(in.writing.number(), passphrase->expose()));
    QUORATE_CHECK(write_whole(in.writing.number(), bytes_of("\n")));
  }
  in.writing.close_now();
  os::Spawning spawning;
  spawning.give(in.reading, STDIN_FILENO);
  spawning.give(out.writing, STDOUT_FILENO);
  std::vector<std::string> arguments = {program, source.file, source.choice};
  arguments.insert(arguments.end(), reading.trailing_arguments.begin(),
                   reading.trailing_arguments.end());
  pid_t child = 0;
  if (const int error = spawning.run(arguments, child); error != 0) {
    return fail(Code::tool_failed, program + ", which reads key files, does not start (" +
                                       std::generic_category().message(error) +
                                       "): install all of quorate, not the one program alone");
  }
  out.writing.close_now();
  Result<T> answer = reading.receive(out.reading.number());
  out.reading.close_now();
  const int ended = os::wait_for(child).value_or(-1);
  if (ended == 0) return answer;
  const std::string how = WIFSIGNALED(ended) ? "signal " + std::to_string(WTERMSIG(ended))
                                             : "exit code " + std::to_string(WEXITSTATUS(ended));
  return fail(Code::tool_failed, program + " ended with " + how +
                                     ": see whether the key's own tool reads the file, and "
                                     "whether memory is short (minisign's keys take 1 GiB)");
}

template <typename T>
bool is_locked(const Result<T>& key) {
  return !key && (key.error().code == Code::pin_missing || key.error().code == Code::pin_refused);
}

template <typename T>
Result<T> unlock(const Reading<T>& reading, const Source& source) {
  if (Result<T> key = run_reader(reading, source, nullptr); !is_locked(key)) return key;
  if (source.passphrase_file) {
    QUORATE_TRY(const Wiped passphrase, passphrase_in(*source.passphrase_file));
    if (Result<T> key = run_reader(reading, source, &passphrase); !is_locked(key)) return key;
    return fail(Code::usage, "wrong passphrase, or a damaged key: the first line of " +
                                 source.passphrase_file->string() +
                                 " must be the passphrase, and blanks count");
  }
  for (int tried = 0; tried < tries; ++tried) {
    const std::string prompt = tried == 0 ? "Passphrase of " + source.file.string() + ": "
                                          : "Wrong passphrase. Try again: ";
    QUORATE_TRY(const Wiped passphrase, prompt_passphrase(prompt));
    if (Result<T> key = run_reader(reading, source, &passphrase); !is_locked(key)) return key;
  }
  return fail(Code::usage,
              "a wrong passphrase three times, or a damaged key: try it with the key's own tool");
}

template <typename T>
Result<T> read_as(const Reading<T>& reading, const Source& source) {
  Result<T> key = unlock(reading, source);
  if (!key) key.error().message.insert(0, source.file.string() + ": ");
  return key;
}

bool may_be_key_file(const struct stat& about) {
  return S_ISREG(about.st_mode) && static_cast<std::uint64_t>(about.st_size) <= size_limit;
}

// Returns how many names the file has. Not truncated: that would free the blocks as they are.
Result<std::uint64_t> overwrite(const std::filesystem::path& path) {
  struct stat about{};
  if (::lstat(path.c_str(), &about) != 0) return fail(Code::io, errno_text());
  if (!may_be_key_file(about))
    return fail(Code::io, "it is not a regular file, or is too large for a key");
  constexpr int flags = O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY;
  OpenFile file(::open(path.c_str(), flags));
  if (file.number() < 0 && errno == EACCES &&
      ::fchmodat(AT_FDCWD, path.c_str(), S_IRUSR | S_IWUSR, AT_SYMLINK_NOFOLLOW) == 0) {
    file = OpenFile(::open(path.c_str(), flags));
  }
  struct stat opened{};
  if (file.number() < 0 || ::fstat(file.number(), &opened) != 0) {
    return fail(Code::io, errno_text());
  }
  if (opened.st_dev != about.st_dev || opened.st_ino != about.st_ino || !may_be_key_file(opened)) {
    return fail(Code::io, "the key file was replaced by another file while it was being opened");
  }
  QUORATE_CHECK(write_whole(file.number(), Bytes(static_cast<std::size_t>(opened.st_size))));
  if (!sync_file(file)) return fail(Code::io, errno_text());
  return opened.st_nlink;
}

Status remove_durably(const std::filesystem::path& path) {
  const std::filesystem::path parent = path.has_parent_path() ? path.parent_path() : ".";
  const OpenFile folder(::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder.number() < 0 || ::unlink(path.c_str()) != 0 || !sync_file(folder)) {
    const std::string reason = errno_text();
    return fail(Code::io, path.string() + " is overwritten with zeros, but removing it failed (" +
                              reason + "): remove it yourself");
  }
  return Done{};
}

}  // namespace

Result<Key> read_key_file(const Source& source) {
  return read_as<Key>({{}, receive_answer}, source);
}

Result<std::optional<rsa::PrivateKey>> read_rsa(const Source& source) {
  return read_as<std::optional<rsa::PrivateKey>>({{"rsa"}, receive_rsa_answer}, source);
}

Result<std::optional<OpenPgpRsaKey>> read_openpgp_rsa(const Source& source) {
  return read_as<std::optional<OpenPgpRsaKey>>({{"openpgp-rsa"}, receive_openpgp_answer}, source);
}

Result<Destroyed> destroy_key_file(const std::filesystem::path& path) {
  std::error_code failed;
  const std::filesystem::path target = std::filesystem::canonical(path, failed);
  if (failed) return fail(Code::io, path.string() + " is not destroyed: " + failed.message());
  const Result<std::uint64_t> names = overwrite(target);
  if (!names) {
    return fail(Code::io, target.string() + " is not destroyed (" + names.error().message +
                              "): if it holds the key, have its owner run `shred -u` on it");
  }
  QUORATE_CHECK(remove_durably(target));
  if (std::filesystem::is_symlink(path, failed)) QUORATE_CHECK(remove_durably(path));
  return Destroyed{target, *names - 1};
}

bool is_overwritten(const std::filesystem::path& path) {
  struct stat about{};
  if (::stat(path.c_str(), &about) != 0 || !may_be_key_file(about)) return false;
  const OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  // One byte first, so that a key that is still there does not come into this process.
  const Result<Wiped> first = read_up_to(file.number(), 1);
  if (!first || first->size() != 1 || first->expose().front() != 0) return false;
  const Result<Wiped> rest = read_up_to(file.number(), static_cast<std::size_t>(about.st_size));
  return rest && sodium_is_zero(rest->expose().data(), rest->size()) == 1;
}

}  // namespace quorate::keys
