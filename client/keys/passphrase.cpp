#include "client/keys/passphrase.h"

#include <fcntl.h>
#include <termios.h>
#include <unistd.h>

#include <csignal>

#include "client/keys/exchange.h"
#include "platform/os/open_file.h"
#include "platform/text/utf8.h"

namespace quorate::keys {
namespace {

Result<Wiped> first_line(std::string_view text) {
  text = text.substr(0, text.find_first_of("\r\n"));
  // The libraries would end it at a NUL.
  if (text.size() > passphrase_limit || text.find('\0') != std::string_view::npos) {
    return fail(Code::usage,
                "the passphrase has a NUL byte or is too long: expected one line of text, not "
                "UTF-16, of at most " +
                    std::to_string(passphrase_limit) + " bytes");
  }
  return Wiped(text);
}

Result<Wiped> first_line_in(const std::filesystem::path& path) {
  const OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY));
  if (file.number() < 0) return fail(Code::io, errno_text());
  if (::isatty(file.number()) != 0) {
    return fail(Code::usage,
                "this is a terminal, which would echo the passphrase: leave the option out, and "
                "you will be prompted");
  }
  QUORATE_TRY(const Wiped text, read_up_to(file.number(), 2 * passphrase_limit));
  if (const Status encoding = text::check_encoding(text.expose_text()); !encoding) {
    return fail(Code::usage, encoding.error().message);
  }
  return first_line(text::without_bom(text.expose_text()));
}

}  // namespace

Result<Wiped> passphrase_in(const std::filesystem::path& file) {
  Result<Wiped> line = first_line_in(file);
  if (!line) line.error().message.insert(0, "--passphrase-file " + file.string() + ": ");
  return line;
}

Result<Wiped> prompt_passphrase(const std::string& prompt) {
  const OpenFile terminal(::open("/dev/tty", O_RDWR | O_CLOEXEC));
  termios before{};
  if (terminal.number() < 0 || ::tcgetattr(terminal.number(), &before) != 0) {
    return fail(Code::usage,
                "the key needs a passphrase, and there is no terminal to ask on: give it with "
                "--passphrase-file FILE (an empty file for an empty passphrase)");
  }
  // Ctrl-C ends the line and not the process, which would leave the terminal without its echo.
  termios silent = before;
  silent.c_lflag = (silent.c_lflag | ICANON) & ~static_cast<tcflag_t>(ECHO | ECHONL | ISIG);
  silent.c_iflag |= ICRNL;
  silent.c_cc[VEOL] = before.c_cc[VINTR];
  if (::tcsetattr(terminal.number(), TCSAFLUSH, &silent) != 0) {
    return fail(Code::usage, "can't turn off the terminal's echo: use --passphrase-file FILE");
  }
  Wiped line(2 * passphrase_limit);
  const ssize_t bytes_read = write_whole(terminal.number(), bytes_of(prompt))
                                 ? ::read(terminal.number(), line.writable().data(), line.size())
                                 : 0;
  ::tcsetattr(terminal.number(), TCSAFLUSH, &before);
  QUORATE_CHECK(write_whole(terminal.number(), bytes_of("\n")));
  line.shorten(bytes_read > 0 ? static_cast<std::size_t>(bytes_read) : 0);
  if (line.expose_text().ends_with('\n')) return first_line(line.expose_text());
  if (bytes_read > 0 && line.expose().back() == before.c_cc[VINTR]) {
    sodium_memzero(line.writable().data(), line.size());
    ::kill(::getpid(), SIGINT);
  }
  return fail(Code::usage, "no passphrase was given");
}

}  // namespace quorate::keys
