#include "client/revocation/revocable_x509.h"

#include <algorithm>
#include <set>
#include <string>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/release/lines.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"

namespace quorate::revocation {
namespace {

using release::skip;

Reading x509_reading(const X509Root& root, const x509::Serial& serial, std::uint64_t valid_before) {
  return {.what = {statement::RevocationType::person, statement::entry_value({root.id, serial})},
          .valid_before = valid_before,
          .is_x509 = true};
}

// The size in bytes of the serials that nodes assign.
constexpr std::size_t derived_size = 16;
// A random serial of more bytes than this has a letter in its hex form, except in about one case in
// 3,000. If it has none, it is probably decimal.
constexpr std::size_t longest_without_letters = 8;

X509Roots::const_iterator skip_root(std::string_view& text, const X509Roots& roots) {
  return std::ranges::find_if(roots, [&](const X509Root& root) {
    return skip(text, root.name + ":") || skip(text, to_hex(root.id) + ":");
  });
}

// Converts lower-case digits to a big-endian serial without leading zeros. Returns an empty serial
// if a character is not a digit of `base`, or the number is too large.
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

// Returns `text` in lower case and on one line, without the stray characters that pasting can add.
std::string as_copied(std::string_view text) {
  std::string plain = in_lower_case(text::tidied(text).value_or(""));
  // The Windows certificate dialog puts this invisible character in front of each value.
  constexpr std::string_view left_to_right_mark = "\xe2\x80\x8e";
  if (const std::size_t at = plain.find(left_to_right_mark); at != std::string::npos)
    plain.erase(at, left_to_right_mark.size());
  std::ranges::replace(plain, '\n', ' ');
  return plain;
}

bool drop_label(std::string_view& text, std::string_view label) {
  const bool has_label = skip(text, label);
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return has_label;
}

}  // namespace

bool names_one_certificate(const Revocable& target) {
  return target.type == statement::RevocationType::serial ||
         statement::certificate_in({target.type, 0, target.value}).has_value();
}

Unexpected<Error> refuse_roots_own() {
  return fail(
      Code::usage,
      "this is a root's own certificate, and with it on the CRL servers would refuse everybody. To "
      "end a root, remove it wherever it is trusted, then run `quorate root retire`");
}

Result<Reading> read_x509_file(const std::vector<Bytes>& certificates, const X509Roots& roots) {
  std::optional<Reading> found;
  const std::set<Bytes> distinct(certificates.begin(), certificates.end());
  std::set<Bytes> issuers;  // the issuer names of the certificates that are not self-issued
  for (const Bytes& der : distinct) {
    QUORATE_TRY(const x509::Certificate read, x509::read_certificate(der));
    if (read.issuer != read.subject) issuers.insert(read.issuer);
  }
  for (const Bytes& der : distinct) {
    QUORATE_TRY(const x509::Certificate read, x509::read_certificate(der));
    if (read.key && std::ranges::count(roots, *read.key, &X509Root::key) > 0) continue;
    const auto root = std::ranges::find_if(
        roots, [&](const X509Root& candidate) { return x509::is_signed_by(der, candidate.key); });
    // The issuer of another certificate in the file is part of the chain, and is skipped. The
    // exception is a certificate that a root issued with the root's own subject, which only looks
    // like an issuer.
    if (issuers.contains(read.subject) && (root == roots.end() || read.subject != read.issuer))
      continue;
    if (root == roots.end()) {
      return fail(
          Code::usage,
          "no root that this client knows signed the certificate, which names `" +
              x509::subject_text(read.issuer) +
              "` as its issuer. A certificate from an issuing CA must be revoked at that CA");
    }
    if (found)
      return fail(Code::usage,
                  "it holds several certificates: put each certificate that you want to revoke in "
                  "a file of its own");
    found = x509_reading(*root, read.serial, read.validity.valid_before);
    if (read.key) found->key = read.key->fingerprint();
  }
  if (!found) return refuse_roots_own();
  return *found;
}

Result<std::optional<Reading>> read_x509_serial(std::string_view text, const X509Roots& roots,
                                                std::uint64_t now_s) {
  const std::string typed = "\"" + printable(text) + "\"";
  const bool has_serial_prefix = skip(text, "serial:");
  const bool is_person = !has_serial_prefix && skip(text, "person:X509:");
  const bool is_entry = is_person || skip(text, statement::revoked_certificate_prefix);
  const auto root = skip_root(text, roots);
  if (root == roots.end()) return std::nullopt;
  const std::optional<ShownSerial> parsed = read_shown_serial(text);
  if (!parsed || (is_entry && parsed->as_hex.empty())) {
    return fail(Code::usage, typed +
                                 " names a root, but no serial: `openssl x509 -noout -serial` "
                                 "shows that. If this is a person's name, put person: in front");
  }
  const x509::Serial& serial = parsed->as_hex.empty() ? parsed->as_decimal : parsed->as_hex;
  if (serial == root->own_serial) return refuse_roots_own();
  // A serial does not reveal the certificate's expiry, so the maximum lifetime is assumed.
  Reading read = x509_reading(*root, serial, now_s + x509::max_leaf_validity_s);
  read.source = has_serial_prefix || is_person ? Reading::Source::insisted : Reading::Source::typed;
  if (is_entry || (!root->is_imported && serial.size() == derived_size)) return read;
  if (parsed->as_decimal != serial) read.as_decimal = parsed->as_decimal;
  if (!root->is_imported) {
    read.doubt =
        typed + " is not a certificate of " + root->name + ": its serials have 32 hex digits";
    if (read.as_decimal.size() != derived_size) return fail(Code::usage, read.doubt);
  } else if (!read.as_decimal.empty() && serial.size() > longest_without_letters) {
    read.doubt = typed + " looks like a decimal number, which no ledger confirms: write " +
                 root->name + ":0x" + to_hex(read.as_decimal) + " if it is one, or " + root->name +
                 ":0x" + to_hex(serial) + " if it is hex";
  }
  return read;
}

std::optional<LooseSerial> read_loose_serial(std::string_view text, const X509Roots& roots) {
  skip(text, "serial:");
  const auto root = skip_root(text, roots);
  const std::optional<ShownSerial> parsed = read_shown_serial(text);
  if (!parsed || roots.empty()) return std::nullopt;
  const bool has_root = root != roots.end();
  if (parsed->as_decimal.size() == derived_size)
    return LooseSerial{has_root ? root->name : "", parsed->as_decimal};
  if (has_root || parsed->as_hex.size() != derived_size) return std::nullopt;
  return LooseSerial{"", parsed->as_hex};
}

std::optional<ShownSerial> read_shown_serial(std::string_view text) {
  const std::string plain = as_copied(text);
  std::string_view rest = std::string_view(plain).substr(0, plain.find_last_not_of(' ') + 1);
  drop_label(rest, "");
  // This label does not imply a base: programs print it before both hex and decimal serials.
  drop_label(rest, "serial number:");
  bool is_hex = drop_label(rest, "serial=");
  std::string_view decimal_part;
  if (const std::size_t open = rest.find(" (0x"); open != rest.npos && rest.ends_with(')')) {
    decimal_part = rest.substr(0, open);
    rest = rest.substr(open + 2, rest.size() - open - 3);
  }
  is_hex = drop_label(rest, "0x") || is_hex || rest.starts_with('0');
  std::string digits(rest);
  std::erase_if(digits, [](char c) { return c == ':' || c == '-' || c == ' '; });
  ShownSerial parsed{serial_in_base(digits, 16)};
  if (!decimal_part.empty() && serial_in_base(decimal_part, 10) != parsed.as_hex)
    return std::nullopt;
  if (!is_hex) parsed.as_decimal = serial_in_base(rest, 10);
  if (parsed.as_hex.empty() && parsed.as_decimal.empty()) return std::nullopt;
  return parsed;
}

}  // namespace quorate::revocation
