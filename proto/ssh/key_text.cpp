#include "proto/ssh/key_text.h"

#include <algorithm>
#include <vector>

#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/file_type.h"

namespace quorate::ssh {
namespace {

Unexpected<Error> no_key(std::string message) { return fail(Code::malformed, std::move(message)); }

// Takes the word that the text begins with, and the blanks behind it.
std::string_view take_word(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find(' '));
  text.remove_prefix(std::min(text.find_first_not_of(' ', word.size()), text.size()));
  return word;
}

// As sshd reads authorized_keys: a blank inside quotes does not end the options.
void skip_options(std::string_view& text) {
  bool is_quoted = false;
  std::size_t at = 0;
  for (; at < text.size() && (is_quoted || text[at] != ' '); ++at) {
    if (text[at] == '\\' && text.substr(at + 1).starts_with('"')) {
      ++at;
    } else if (text[at] == '"') {
      is_quoted = !is_quoted;
    }
  }
  text.remove_prefix(std::min(text.find_first_not_of(' ', at), text.size()));
}

bool is_type_name(std::string_view word) {
  return !word.empty() && is_made_of(word, Letters::lower_case, "-@.");
}

struct KeyLineFields {
  std::string_view type;
  std::string_view base64;
  std::string_view comment;
};

// Every blob begins with the length of a short text, whose base64 is AAAA.
std::optional<KeyLineFields> key_in(std::string_view line) {
  for (const bool is_last : {false, true}) {
    std::string_view rest = line;
    const std::string_view type = take_word(rest);
    const std::string_view base64 = take_word(rest);
    if (is_type_name(type) && base64.starts_with("AAAA")) return KeyLineFields{type, base64, rest};
    if (!is_last) skip_options(line);
  }
  return std::nullopt;
}

// Without blanks around them, without those that say nothing.
std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
    line = line.substr(0, line.find_last_not_of(' ') + 1);
    if (!line.empty() && line.front() != '#') lines.push_back(line);
  }
  return lines;
}

bool is_control(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return (byte < 0x20 && c != '\n') || byte == 0x7f;
}

// The one line as ssh-keygen writes it.
Result<std::string> find_line(std::string_view text) {
  QUORATE_TRY(std::string tidied, text::tidied(text));
  std::replace_if(tidied.begin(), tidied.end(), is_control, ' ');
  const std::vector<std::string_view> lines = lines_of(tidied);
  if (lines.empty()) return no_key("there is nothing in it");
  std::optional<KeyLineFields> found;
  for (const std::string_view line : lines) {
    const std::optional<KeyLineFields> line_fields = key_in(line);
    if (line_fields && found)
      return no_key("there are several keys in it: keep the one that is meant");
    if (line_fields) found = line_fields;
  }
  if (!found) {
    return no_key(
        encoding::wrong_file(text, encoding::FileType::ssh_key)
            .value_or(
                "expected one line with the key's type and its base64, as in id_ed25519.pub"));
  }
  std::string line = std::string(found->type) + " " + std::string(found->base64);
  if (!found->comment.empty()) line.append(" ").append(found->comment);
  return line;
}

bool names_certificate(std::string_view line) {
  return line.substr(0, line.find(' ')).ends_with("-cert-v01@openssh.com");
}

// Of what looked like a key, and is none.
Unexpected<Error> damaged(Error error) {
  if (error.code == Code::malformed) {
    error.message = "the key is incomplete: was a part lost, or its line broken in two? (" +
                    error.message + ")";
  }
  return Unexpected(std::move(error));
}

}  // namespace

Result<Line> read_key_line(std::string_view text) {
  QUORATE_TRY(const std::string found, find_line(text));
  if (names_certificate(found)) {
    return no_key("this is a certificate: name the key that it was made for, without -cert");
  }
  Result<Line> line = from_line(found, public_blob_limit);
  if (!line) return damaged(std::move(line).error());
  // A line may be broken where its first half is base64 by itself.
  Result<PublicKey> key = PublicKey::parse(line->blob);
  if (!key && key.error().code == Code::malformed) return damaged(std::move(key).error());
  return line;
}

Result<PublicKey> read_key(std::string_view text) {
  QUORATE_TRY(const Line line, read_key_line(text));
  return PublicKey::parse(line.blob);
}

Result<PublicKey> read_signing_key(std::string_view text) {
  QUORATE_TRY(const std::string found, find_line(text));
  if (!names_certificate(found)) return read_key(found);
  QUORATE_TRY(const Line line, from_line(found, certificate_limit));
  return plain_key(line.blob);
}

Result<ParsedCertificate> read_certificate(std::string_view text) {
  QUORATE_TRY(const std::string found, find_line(text));
  if (!names_certificate(found)) return no_key("this is a key, not a certificate");
  return ParsedCertificate::parse_line(found);
}

std::optional<std::string> quote_for_sshd(const std::filesystem::path& path) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+@,:";
  std::error_code failed;
  const std::string text = std::filesystem::absolute(path, failed).lexically_normal().string();
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; };
  if (failed || text.empty() || std::any_of(text.begin(), text.end(), is_control)) {
    return std::nullopt;
  }
  if (text.find_first_not_of(plain) == std::string::npos) return text;
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + '"';
}

}  // namespace quorate::ssh
