#include "proto/release/openpgp_armour.h"

#include <boost/crc.hpp>

#include "platform/text/saved.h"
#include "platform/text/split.h"
#include "proto/encoding/writer.h"
#include "proto/release/lines.h"
#include "proto/ssh/armour.h"

namespace quorate::openpgp {

namespace {

constexpr std::string_view message_label = "SIGNED MESSAGE";

std::string begin_line(std::string_view label) {
  return "-----BEGIN PGP " + std::string(label) + "-----";
}
std::string end_line(std::string_view label) {
  return "-----END PGP " + std::string(label) + "-----";
}

std::string_view trimmed(std::string_view line) {
  return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

// From the first line of a clear-signed file up to its signature.
std::string clear_text(std::string_view framed) {
  std::vector<std::string_view> lines = split(framed, '\n');
  lines.pop_back();
  std::string text;
  bool is_header = true;
  for (std::string_view line : lines) {
    release::skip(line, "- ");
    if (!is_header) text.append(trimmed(line)).append("\n");
    if (trimmed(line).empty()) is_header = false;
  }
  if (!text.empty()) text.pop_back();
  return text;
}

}  // namespace

std::string armour(std::string_view label, const Packets& packets) {
  const Bytes bytes = encode(packets);
  const std::string digits = ssh::to_base64(bytes);
  std::string text = begin_line(label) + "\n\n";
  for (std::size_t at = 0; at < digits.size(); at += 64) text += digits.substr(at, 64) + "\n";
  boost::crc_basic<24> crc(0x864cfb, 0xb704ce);
  crc.process_bytes(bytes.data(), bytes.size());
  const Bytes sum = layout::Writer().u32(crc.checksum()).bytes();
  return text + "=" + ssh::to_base64(ByteView(sum).last(3)) + "\n" + end_line(label) + "\n";
}

Result<Packets> read_packets(std::string_view label, std::string_view file) {
  const std::string begin = begin_line(label);
  const std::string end = end_line(label);
  if (file.find(begin) == std::string_view::npos) return parse_packets(bytes_of(file));
  Bytes bytes;
  std::string digits;
  bool is_inside = false;
  for (std::string_view line : split(saved::without_mark(file), '\n')) {
    line = trimmed(line);
    if (!is_inside) {
      is_inside = line.ends_with(begin);
    } else if (line.ends_with(end)) {
      std::erase_if(digits, [](char c) { return c == ' ' || c == '\t'; });
      QUORATE_TRY(const Bytes inside, ssh::from_base64(std::exchange(digits, {})));
      append(bytes, inside);
      is_inside = false;
    } else {
      const bool is_checksum = line.size() >= 5 && line[line.size() - 5] == '=';
      if (!is_checksum && line.find(':') == std::string_view::npos) digits += line;
    }
  }
  if (is_inside) return fail(Code::malformed, "the line " + end + " is missing");
  return parse_packets(bytes);
}

std::string clear_signed(std::string_view text, const Packets& signatures) {
  const Suite suite = signatures.empty() ? eddsa_suite : suite_of(signatures.back());
  return begin_line(message_label) + "\nHash: " + std::string(suite.hash_name) + "\n\n" +
         std::string(text) + "\n" + armour(signature_label, signatures);
}

Result<SignedFile> read_signed(std::string_view file) {
  SignedFile out;
  const std::string begin = "\n" + begin_line(signature_label);

  std::size_t at = 0;
  if (file.starts_with("object ")) {
    at = file.rfind(begin) + 1;
    out.text = file.substr(0, at);
  } else if (file.starts_with(begin_line(message_label))) {
    at = file.find(begin) + 1;
    out.text = clear_text(file.substr(0, at));
  }
  if (out.text && file.find("-----BEGIN", at + 1) != std::string_view::npos)
    return fail(Code::malformed,
                "there is more than one signed part, and tools differ in which they read");
  QUORATE_TRY(out.signatures, read_packets(signature_label, file.substr(at)));
  if (out.signatures.empty()) return fail(Code::malformed, "there is no OpenPGP signature");
  return out;
}

}  // namespace quorate::openpgp
