#include "client/trust/revocable_x509.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "proto/x509/read.h"
#include "proto/x509/subject.h"

namespace quorate::trust {

namespace {

Reading x509_reading(const X509Root& root, const x509::Serial& serial, std::uint64_t valid_before) {
  return {.what = {statement::RevocationType::person, statement::entry_value({root.id, serial})},
          .valid_before = valid_before,
          .is_x509 = true};
}

bool skip(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::optional<x509::Serial> hex_serial(std::string_view text) {
  skip(text, "serial=");
  skip(text, "0x");
  std::string digits;
  for (const char c : text) {
    if (c != ':' && c != ' ') digits += c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  if (digits.empty()) return std::nullopt;
  digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size() - 1));
  const Result<Bytes> serial = from_hex(std::string(digits.size() % 2, '0').append(digits));
  if (!serial) return std::nullopt;
  return *serial;
}

constexpr std::size_t derived_size = 16;

// Some tools show serials in decimal. Empty unless it has the size of those that nodes derive.
x509::Serial decimal_serial(std::string_view text) {
  if (text.find_first_not_of("0123456789") != std::string_view::npos) return {};
  x509::Serial serial(derived_size, 0);
  for (const char digit : text) {
    auto carry = static_cast<unsigned>(digit - '0');
    for (auto byte = serial.rbegin(); byte != serial.rend(); ++byte) {
      carry += *byte * 10U;
      *byte = static_cast<std::uint8_t>(carry);
      carry >>= 8U;
    }
    if (carry != 0) return {};
  }
  return serial.front() == 0 ? x509::Serial() : serial;
}

}  // namespace

bool names_one_certificate(const Revocable& what) {
  return what.type == statement::RevocationType::serial ||
         statement::certificate_in({what.type, 0, what.value}).has_value();
}

tl::unexpected<Error> refuse_roots_own() {
  return fail(
      Code::usage,
      "this is a root's own certificate, and with it on the CRL servers would refuse everybody. To "
      "end a root, remove it wherever it is trusted, then run `quorate root retire`");
}

Result<Reading> read_x509_file(const std::vector<Bytes>& certificates, const X509Roots& roots) {
  std::optional<Reading> found;
  for (const Bytes& der : certificates) {
    QUORATE_TRY(const x509::Certificate read, x509::read_certificate(der));
    if (read.key && std::ranges::count(roots, *read.key, &X509Root::key) > 0) continue;
    const auto root = std::ranges::find_if(
        roots, [&](const X509Root& one) { return x509::is_signed_by(der, one.key); });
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
  const bool has_word = skip(text, "serial:");
  const bool is_person = !has_word && skip(text, "person:X509:");
  const bool is_entry = is_person || skip(text, statement::revoked_certificate_prefix);
  const auto root = std::ranges::find_if(roots, [&](const X509Root& one) {
    return skip(text, one.name + ":") || skip(text, to_hex(one.id) + ":");
  });
  if (root == roots.end()) return std::nullopt;
  const std::optional<x509::Serial> serial = hex_serial(text);
  if (!serial || serial->size() > x509::serial_limit) {
    return fail(Code::usage,
                typed +
                    " names a root, and no serial in hex behind it: `openssl x509 -noout -serial` "
                    "shows that. If this is a person's name, put person: in front");
  }
  if (*serial == root->own_serial) return refuse_roots_own();
  const std::uint64_t longest =
      root->is_imported ? statement::longest_entry_life_s : x509::longest_validity_s;
  Reading read = x509_reading(*root, *serial, now_s + longest);
  read.source = has_word || is_person ? Reading::Source::insisted : Reading::Source::typed;
  read.as_decimal = decimal_serial(text);
  if (is_entry || root->is_imported || serial->size() == derived_size) return read;
  read.doubt = typed + " is no certificate of " + root->name + ": its serials have 32 hex digits";
  if (read.as_decimal.empty()) return fail(Code::usage, read.doubt);
  return read;
}

}  // namespace quorate::trust
