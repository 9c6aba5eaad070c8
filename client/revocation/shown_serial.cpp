#include "client/revocation/shown_serial.h"

#include <algorithm>
#include <string>

#include "platform/text/lower_case.h"
#include "platform/text/saved.h"

namespace quorate::trust {
namespace {

// Empty if a character is no digit of that base, or the number is too large.
x509::Serial serial_in_base(std::string_view digits, unsigned base) {
  if (digits.empty()) return {};
  x509::Serial serial(x509::serial_limit, 0);
  for (const char digit : digits) {
    std::size_t carry = std::string_view("0123456789abcdef").find(digit);
    if (carry >= base) return {};
    for (auto byte = serial.rbegin(); byte != serial.rend(); ++byte) {
      carry += std::size_t{*byte} * base;
      *byte = static_cast<std::uint8_t>(carry);
      carry >>= 8U;
    }
    if (carry != 0) return {};
  }
  const auto is_set = [](std::uint8_t byte) { return byte != 0; };
  return {std::find_if(serial.begin(), serial.end() - 1, is_set), serial.end()};
}

// In lower case, and without what copying brings along.
std::string as_copied(std::string_view text) {
  std::string plain = in_lower_case(saved::tidied(text).value_or(""));
  // The certificate dialog of Windows puts it in front of each value.
  constexpr std::string_view left_to_right_mark = "\xe2\x80\x8e";
  if (const std::size_t at = plain.find(left_to_right_mark); at != std::string::npos)
    plain.erase(at, left_to_right_mark.size());
  std::ranges::replace(plain, '\n', ' ');
  return plain;
}

bool drop_label(std::string_view& text, std::string_view label) {
  const bool has_label = text.starts_with(label);
  if (has_label) text.remove_prefix(label.size());
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return has_label;
}

}  // namespace

std::optional<ShownSerial> read_shown_serial(std::string_view text) {
  const std::string plain = as_copied(text);
  std::string_view rest = std::string_view(plain).substr(0, plain.find_last_not_of(' ') + 1);
  drop_label(rest, "");
  // Programs write this label before both hex and decimal.
  drop_label(rest, "serial number:");
  bool is_hex = drop_label(rest, "serial=");
  std::string_view beside;
  if (const std::size_t open = rest.find(" (0x"); open != rest.npos && rest.ends_with(')')) {
    beside = rest.substr(0, open);
    rest = rest.substr(open + 2, rest.size() - open - 3);
  }
  is_hex = drop_label(rest, "0x") || is_hex || rest.starts_with('0');
  std::string digits(rest);
  std::erase_if(digits, [](char c) { return c == ':' || c == '-' || c == ' '; });
  ShownSerial shown{serial_in_base(digits, 16)};
  if (!beside.empty() && serial_in_base(beside, 10) != shown.as_hex) return std::nullopt;
  if (!is_hex) shown.as_decimal = serial_in_base(rest, 10);
  if (shown.as_hex.empty() && shown.as_decimal.empty()) return std::nullopt;
  return shown;
}

}  // namespace quorate::trust
