#include "proto/ssh/armour.h"

#include <algorithm>

#include <openssl/evp.h>

#include "crypto/base/invariant.h"
#include "platform/text/utf8.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::ssh {
namespace {

constexpr std::size_t base64_length(std::size_t bytes) { return (bytes + 2) / 3 * 4; }
constexpr std::size_t base64_bytes(std::size_t length) { return length / 4 * 3 + 1; }

std::size_t padding_of(std::string_view text) {
  return text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0;
}

std::string begin_of(std::string_view label) {
  return "-----BEGIN " + std::string(label) + "-----";
}

std::string end_of(std::string_view label) { return "-----END " + std::string(label) + "-----"; }

// No base64 holds any of them: line ends, blanks, and what mail programs put in front of a line.
bool is_layout(char c) { return c == '\n' || c == ' ' || c == '>'; }

bool is_one_line(std::string_view text) {
  return std::none_of(text.begin(), text.end(), [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte < 0x20 || byte == 0x7f;
  });
}

Unexpected<Error> larger_than(std::size_t limit) {
  return fail(Code::too_large, "the base64 text decodes to more than the limit of " +
                                   std::to_string(limit) + " bytes");
}

}  // namespace

// By OpenSSL and not by libsodium: nothing here is secret, and gateways do this for every request,
// where constant time costs ten times as much.
std::string to_base64(ByteView bytes) {
  std::string text(base64_length(bytes.size()) + 1, '\0');  // and its NUL
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()), bytes.data(),
                  static_cast<int>(bytes.size()));
  text.pop_back();
  return text;
}

std::string to_base64_unpadded(ByteView bytes) {
  std::string text = to_base64(bytes);
  text.erase(text.size() - padding_of(text));
  return text;
}

Result<Bytes> from_base64(std::string_view text) {
  Bytes bytes(base64_bytes(text.size()));
  const int written =
      EVP_DecodeBlock(bytes.data(), reinterpret_cast<const unsigned char*>(text.data()),
                      static_cast<int>(text.size()));
  const std::size_t size = written < 0 ? 0 : static_cast<std::size_t>(written);
  bytes.resize(size - std::min(size, padding_of(text)));  // which it writes as zeros
  // No two texts may stand for the same bytes. OpenSSL alone takes blanks around the text, padding
  // within it, and spare bits in the last group.
  const std::size_t last = text.size() / 4 - std::min<std::size_t>(text.size() / 4, 1);
  if (written < 0 || 4 * size != 3 * text.size() || text.find('=') < 4 * last ||
      to_base64(ByteView(bytes).subspan(3 * last)) != text.substr(4 * last)) {
    return fail(Code::malformed, "the text is not valid base64 with padding");
  }
  return bytes;
}

std::string armour(std::string_view label, ByteView bytes, std::size_t line_length) {
  const std::string encoded = to_base64(bytes);
  std::string text = begin_of(label) + "\n";
  for (std::size_t at = 0; at < encoded.size(); at += line_length) {
    text.append(encoded, at, line_length).push_back('\n');
  }
  return text + end_of(label) + "\n";
}

bool has_armour(std::string_view label, std::string_view text) {
  const Result<std::string> tidied = text::tidied(text);
  return tidied && tidied->find(begin_of(label)) != std::string::npos;
}

Result<Bytes> from_armour(std::string_view label, std::string_view text, std::size_t limit) {
  QUORATE_TRY(const std::string tidied, text::tidied(text));
  const std::string begin = begin_of(label);
  const std::size_t start = tidied.find(begin);
  if (start == std::string::npos) {
    const bool has_label = tidied.find("BEGIN " + std::string(label)) != std::string::npos;
    return fail(Code::malformed,
                "there is no line " + begin + " in it" +
                    (has_label ? ": a program replaced its hyphens with other dashes" : ""));
  }
  const std::size_t inside = start + begin.size();
  if (tidied.find(begin, inside) != std::string::npos) {
    return fail(Code::malformed,
                "it holds more than one " + begin + " block: keep each in a file of its own");
  }
  const std::string end = end_of(label);
  const std::size_t stop = tidied.find(end, inside);
  if (stop == std::string::npos) {
    return fail(Code::malformed, "the line " + end + " is missing: a part was lost on the way");
  }
  std::string encoded = tidied.substr(inside, stop - inside);
  std::erase_if(encoded, is_layout);
  if (encoded.size() > base64_length(limit)) return larger_than(limit);
  const Result<Bytes> bytes = from_base64(encoded);
  if (!bytes || bytes->empty()) {
    return fail(Code::malformed,
                "the text between the lines BEGIN and END is not valid base64: something was lost "
                "or changed on the way");
  }
  if (bytes->size() > limit) return larger_than(limit);
  return *bytes;
}

std::string to_line(ByteView blob, std::string_view comment) {
  QUORATE_INVARIANT(is_one_line(comment));
  const auto type = Reader(blob).text(blob.size(), "the type");
  QUORATE_INVARIANT(type.has_value());
  std::string line = *type + " " + to_base64(blob);
  if (!comment.empty()) line.append(" ").append(comment);
  return line;
}

Result<Line> from_line(std::string_view text, std::size_t limit) {
  if (text.ends_with('\n')) text.remove_suffix(1);
  if (!is_one_line(text)) {
    return fail(Code::malformed,
                "an OpenSSH key or certificate must be one line without control characters");
  }
  const std::size_t after_type = text.find(' ');
  if (after_type == std::string_view::npos) {
    return fail(Code::malformed, "expected an OpenSSH key line: the key type, a space, and base64");
  }
  const std::string_view type = text.substr(0, after_type);
  std::string_view encoded = text.substr(after_type + 1);
  std::string_view comment;
  if (const std::size_t blank = encoded.find(' '); blank != std::string_view::npos) {
    comment = encoded.substr(blank + 1);
    encoded = encoded.substr(0, blank);
  }
  if (encoded.size() > base64_length(limit)) return larger_than(limit);
  QUORATE_TRY(Bytes blob, from_base64(encoded));
  if (blob.size() > limit) return larger_than(limit);
  QUORATE_TRY(const std::string inner_type, Reader(blob).text(limit, "the type"));
  if (inner_type != type) {
    return fail(
        Code::malformed,
        "the key type at the start of the OpenSSH line does not match the type in its base64");
  }
  return Line{std::string(type), std::move(blob), std::string(comment)};
}

}  // namespace quorate::ssh
