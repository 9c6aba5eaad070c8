#include "platform/postgres/password.h"

#include <algorithm>
#include <string>

#include "platform/os/open_file.h"
#include "platform/text/saved.h"

namespace quorate::store::postgres {
namespace {

Result<Password> password_in(std::string_view text) {
  QUORATE_CHECK(saved::check_encoding(text));
  text = saved::without_mark(text);
  while (text.ends_with('\n') || text.ends_with('\r')) text.remove_suffix(1);
  if (text.empty()) return fail(Code::malformed, "it is empty; write the password into it");
  if (text.find_first_of(std::string_view("\n\r\0", 3)) != std::string_view::npos)
    return fail(Code::malformed, "it is not one line of text; leave only the password in it");
  Password password;
  std::ranges::copy(bytes_of(text), password.writable().begin());
  return password;
}

}  // namespace

Result<Password> read_password(const std::filesystem::path& file) {
  if (file.empty()) return Password();
  Result<std::string> text = read_path(file.string(), longest_password_file, Pipes::refused);
  if (!text) return fail(Code::configuration, "the database's password: " + text.error().message);
  Result<Password> password = password_in(*text);
  sodium_memzero(text->data(), text->size());
  sodium_stackzero(4 * longest_password_file);  // where the reader had its buffer
  if (password) return password;
  return fail(Code::configuration,
              "the database's password file " + file.string() + ": " + password.error().message);
}

}  // namespace quorate::store::postgres
