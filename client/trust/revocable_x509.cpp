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

}  // namespace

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
  const bool is_entry =
      skip(text, "person:X509:") || skip(text, statement::revoked_certificate_prefix);
  if (!is_entry) skip(text, "serial:");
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
  constexpr std::size_t derived_size = 16;
  if (!is_entry && !root->is_imported && serial->size() != derived_size)
    return fail(Code::usage,
                typed + " is no certificate of " + root->name + ": its serials have 32 hex digits");
  if (*serial == root->own_serial) return refuse_roots_own();
  const std::uint64_t longest =
      root->is_imported ? statement::longest_entry_life_s : x509::longest_validity_s;
  return x509_reading(*root, *serial, now_s + longest);
}

}  // namespace quorate::trust
