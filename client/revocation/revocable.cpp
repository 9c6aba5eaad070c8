#include "client/revocation/revocable.h"

#include <algorithm>
#include <vector>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/acme/order.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/key_text.h"

namespace quorate::revocation {

using statement::RevocationType;
using Form = Reading::Form;
using Source = Reading::Source;

namespace {

constexpr std::size_t hash_digits = 64;
constexpr std::string_view blanks = " \t\r\n";

bool consists_of(std::string_view text, std::string_view characters) {
  return !text.empty() && text.find_first_not_of(characters) == std::string_view::npos;
}
bool is_number(std::string_view text) { return consists_of(text, "0123456789"); }
bool is_hex(std::string_view text) { return consists_of(text, "0123456789abcdefABCDEF"); }
bool is_hash(std::string_view text) { return text.size() == hash_digits && is_hex(text); }

std::string_view trimmed(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(blanks);
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(blanks) - begin + 1);
}

std::vector<std::string_view> words_of(std::string_view text) {
  std::vector<std::string_view> words;
  while (!(text = trimmed(text)).empty()) {
    const std::size_t end = std::min(text.find_first_of(blanks), text.size());
    words.push_back(text.substr(0, end));
    text.remove_prefix(end);
  }
  return words;
}

Unexpected<Error> misread(std::string_view text, std::string_view problem) {
  constexpr std::size_t max_shown = 100;
  const std::string all = printable(text);
  const std::string begin = all.size() > max_shown ? all.substr(0, max_shown) + "..." : all;
  return fail(Code::usage, "\"" + begin + "\" " + std::string(problem));
}

// --- keys

bool is_sha256(std::string_view word) { return in_lower_case(word).starts_with("sha256:"); }

// Normalises a fingerprint to the form that ssh-keygen prints. Other tools write the `SHA256:`
// prefix in lower case or append `=`. Base64 without any capital letter is refused, because it was
// almost certainly converted to lower case and would no longer match the key.
Result<Reading> read_fingerprint(std::string_view word) {
  std::string_view digits = word.substr(word.find(':') + 1);
  if (digits.ends_with('=')) digits.remove_suffix(1);
  const std::string value = "SHA256:" + std::string(digits);
  if (const auto whole = statement::parse_fingerprint(value); !whole) {
    return misread(word,
                   "is not a fingerprint as `ssh-keygen -l` shows it: " + whole.error().message);
  }
  if (in_lower_case(digits) == digits) {
    return misread(word,
                   "has no capital letters, but fingerprints are case-sensitive: copy it as "
                   "`ssh-keygen -l` shows it");
  }
  return Reading{{RevocationType::key, value}};
}

bool is_md5(std::string_view word) { return in_lower_case(word).starts_with("md5:"); }

// Reads a fingerprint that is alone in `text`, or is part of a line of `ssh-keygen -l` such as `256
// SHA256:… alice@pc (ED25519)`. Returns nullopt if `text` has no fingerprint.
Result<std::optional<Reading>> find_fingerprint(std::string_view text) {
  const std::vector<std::string_view> words = words_of(text);
  if (std::ranges::any_of(words, is_md5)) {
    return misread(text,
                   "has an MD5 fingerprint, and lists hold SHA256: `ssh-keygen -l -E sha256 -f "
                   "FILE.pub` shows it, or name the file");
  }
  const auto fingerprints = std::ranges::count_if(words, is_sha256);
  if (fingerprints == 0) return std::optional<Reading>();
  const auto found = std::ranges::find_if(words, is_sha256);
  const bool is_line = words.size() > 1 && found == words.begin() + 1 && is_number(words.front());
  if (fingerprints > 1 || (words.size() > 1 && !is_line)) {
    return misread(text,
                   "has more in it than one fingerprint: write SHA256:... alone, once for each "
                   "key");
  }
  QUORATE_TRY(Reading key, read_fingerprint(*found));
  return std::optional<Reading>(std::move(key));
}

// --- certificates

std::string names_of(const RootIds& roots) {
  std::vector<std::string> names;
  for (const auto& root : roots) names.push_back(root.first);
  return joined_or(names, "none");
}

// Serials of unknown roots must be refused. Nodes build no KRL from a list that names a root that
// they do not know, so one such entry would keep all further revocations from sshd.
bool is_known(const RootIds& roots, const statement::RootId& id) {
  return std::ranges::any_of(roots, [&](const auto& root) { return root.second == id; });
}

// Returns an SSH serial in decimal, as ssh-keygen and sshd print it, or nullopt if `digits` is not
// a number. Hex needs the prefix 0x, because 1234 would otherwise be ambiguous.
std::optional<std::string> decimal(std::string_view digits) {
  if (!digits.starts_with("0x") && !digits.starts_with("0X")) {
    return is_number(digits) ? std::optional(std::string(digits)) : std::nullopt;
  }
  digits.remove_prefix(2);
  const auto serial = whole_number(digits, 16);
  if (!serial) return std::nullopt;
  return std::to_string(*serial);
}

Reading typed_id(RevocationType type, std::string value, Reading::Source source) {
  return {.what = {type, std::move(value)}, .source = source};
}

Result<Reading> read_serial(std::string_view text, const RootIds& roots, Reading::Source source) {
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos) {
    return misread(text, "does not say whose certificate it is: write ROOT:SERIAL");
  }
  const std::string_view root = text.substr(0, colon);
  const auto named = roots.find(root);
  std::string id = in_lower_case(root);
  if (named != roots.end()) {
    id = to_hex(named->second);
  } else if (!is_hash(root) || !is_known(roots, *from_hex_exactly<32>(id))) {
    return misread(text,
                   "names a root that signs no certificates, as far as this client knows. "
                   "Those that do: " +
                       names_of(roots));
  }
  const std::optional<std::string> digits = decimal(text.substr(colon + 1));
  if (!digits) {
    return misread(text,
                   "has no serial after the colon: `ssh-keygen -L` shows it, as a decimal number; "
                   "in hex it begins with 0x");
  }
  const std::string value = id + ":" + *digits;
  const auto serial = statement::parse_serial(value);
  if (!serial) return misread(text, "is not a certificate: " + serial.error().message);
  return typed_id(RevocationType::serial, value, source);
}

// Returns true if `text` has the form ROOT:SERIAL. ROOT must be a known name or look like a root
// id, because the text could otherwise be an ISSUER:SUBJECT with a numeric subject.
bool looks_like_serial(std::string_view text, const RootIds& roots) {
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos) return false;
  const std::string_view root = text.substr(0, colon);
  return (is_hash(root) || roots.contains(root)) && decimal(text.substr(colon + 1));
}

// --- people

Result<Reading> read_person(std::string_view text) {
  if (text.empty() || !is_printable(text) || text.size() > max_name_size) {
    return misread(text,
                   "is not a valid name: names are printable ASCII, of 320 characters at most");
  }
  return Reading{{RevocationType::person, std::string(text)}};
}

Result<Reading> read_acme_account(std::string_view text) {
  if (!acme::account_of_thumb(text.substr(acme::requester_prefix.size()))) {
    return misread(text,
                   "is not an ACME account: 43 characters follow ACME:, as `quorate audit trace` "
                   "and `quorate acme account` show them");
  }
  return Reading{.what = {RevocationType::person, std::string(text)}, .form = Form::name};
}

bool is_address(std::string_view text) {
  const std::size_t at = text.find('@');
  return at != std::string_view::npos && at > 0 && at + 1 < text.size() &&
         text.find_first_of("@/: ", at + 1) == std::string_view::npos &&
         text.substr(0, at).find_first_of("/: ") == std::string_view::npos;
}

// Returns the number of bytes in separated hex such as `42:A5:CA`, or 0 for any other text.
std::size_t pairs_in(std::string_view text) {
  if (text.size() % 3 != 2) return 0;
  for (std::size_t at = 0; at < text.size(); at += 3) {
    if (!is_hex(text.substr(at, 2)) || (at > 0 && !consists_of(text.substr(at - 1, 1), ":- ")))
      return 0;
  }
  return text.size() / 3 + 1;
}

// Returns an error message if `text` looks like a certificate's fingerprint or a serial without a
// root, and otherwise an empty string. Such a number must not be taken for a name or an
// ISSUER:SUBJECT.
std::string what_number_is(std::string_view text) {
  constexpr std::size_t fewest_pairs = 8;
  constexpr std::size_t md5_size = 16;
  constexpr std::size_t sha1_size = 20;
  const std::size_t pairs = pairs_in(text);
  if (pairs > sha1_size + 1 || in_lower_case(text).find(" fingerprint=") != std::string::npos) {
    return "looks like a certificate's fingerprint, and lists hold serials: name the certificate's "
           "file, or write ROOT:SERIAL";
  }
  if (pairs < fewest_pairs && !text.starts_with("serial=")) return {};
  std::string message =
      "looks like a certificate's serial, and no ledger that was read names its root: write "
      "ROOT:SERIAL";
  if (pairs == md5_size)
    message += ". If it is a key's MD5 fingerprint, `ssh-keygen -l -E sha256` shows the one to use";
  if (pairs == sha1_size) message += ". If it is a certificate's SHA-1 fingerprint, name its file";
  return message;
}

// Returns the reason why `text` is probably not a person's name, or an empty string if it is
// plausible.
std::string doubt_of(std::string_view text, const RootIds& roots) {
  constexpr std::size_t shown_digits = 12;  // the length of an abbreviated id
  if (text.find_first_of(blanks) != std::string_view::npos) return "has blanks in it";
  const std::size_t colon = text.find(':');
  if (colon != std::string_view::npos) {
    const std::string_view before = text.substr(0, colon);
    if (is_hash(before) || roots.contains(before)) {
      return "names a root, but no serial: `ssh-keygen -L` shows that, as a decimal number; in hex "
             "it begins with 0x";
    }
    if (whole_number(decimal(text.substr(colon + 1)).value_or(""))) {
      return "looks like ROOT:SERIAL, and no root that signs certificates is called " +
             std::string(before) + ". Those that do: " + names_of(roots);
    }
    // Nodes use ISSUER:SUBJECT for a person whom they know only from an ID token.
    if (encoding::is_name(before) && colon + 1 < text.size()) return {};
  }
  if (text.find('/') != std::string_view::npos || text.starts_with('~')) {
    return "looks like a file name, but there is no key or certificate in such a file";
  }
  if (is_address(text)) return {};
  if (text.size() >= shown_digits && is_hex(text)) {
    return "looks like the beginning of an id: a request's has 64 digits, and `quorate audit show "
           "--json` shows them all. If it is a certificate's serial, write ROOT:SERIAL";
  }
  if (encoding::is_name(text)) return {};
  return "is not a valid person's name, an address, a fingerprint, or an existing file";
}

}  // namespace

Result<Reading> read_public_text(std::string_view text, const RootIds& roots) {
  if (const auto certificate = ssh::read_certificate(text)) {
    if (!certificate->signature_valid) {
      return fail(
          Code::usage,
          "this certificate's signature is wrong: it was changed after it was signed, or "
          "damaged, so its serial may be another's. Take another copy of the file, or write "
          "ROOT:SERIAL with the serial that sshd's log shows");
    }
    const auto root_id = certificate->ca.ed25519_point();
    if (!root_id || certificate->serial == 0 || !is_known(roots, *root_id)) {
      return fail(Code::usage,
                  "no root that this client knows signed this certificate, so the KRL can't list "
                  "it: name its key instead, by the SHA256:... that `ssh-keygen -l` shows");
    }
    Reading read{{RevocationType::serial, serial_value(*root_id, certificate->serial)},
                 certificate->fields.valid_before};
    if (const auto subject = ssh::PublicKey::parse(certificate->fields.subject))
      read.key = subject->fingerprint();
    return read;
  }
  QUORATE_TRY(const ssh::PublicKey key, ssh::read_key(text));
  return Reading{{RevocationType::key, key.fingerprint()}};
}

Result<Reading> read_revocable(std::string_view typed, const RootIds& roots) {
  const std::string_view text = trimmed(typed);
  if (text.empty()) return misread(typed, "is empty");
  if (text.starts_with("person:")) return read_person(text.substr(text.find(':') + 1));
  if (text.starts_with(acme::requester_prefix)) return read_acme_account(text);
  if (text.starts_with("request:")) {
    const std::string_view id = text.substr(text.find(':') + 1);
    if (!is_hash(id)) return misread(text, "is not a request id: those have 64 hex digits");
    return typed_id(RevocationType::request, in_lower_case(id), Source::insisted);
  }
  const bool is_serial = text.starts_with("serial:");
  const bool is_key = text.starts_with("key:");
  const std::string_view rest = is_serial || is_key ? text.substr(text.find(':') + 1) : text;
  // The text is tried as a public key first, because a key's comment can contain anything,
  // including another key's fingerprint.
  std::optional<Reading> line;
  if (const Result<Reading> read = read_public_text(rest, roots)) {
    line = *read;
  } else if (read.error().code == Code::usage) {
    return misread(text, "can't be revoked: " + read.error().message);
  } else {
    QUORATE_TRY(line, find_fingerprint(rest));
  }
  if (line) {
    const bool matches_prefix = line->what.type == RevocationType::key ? !is_serial : !is_key;
    if (matches_prefix) return *std::move(line);
    return misread(text, is_key ? "is a certificate: leave out key:, or name its key's fingerprint"
                                : "is a key: leave out serial:");
  }
  if (is_key) {
    return misread(text,
                   "is not a fingerprint as `ssh-keygen -l` shows it: SHA256: and 43 "
                   "characters");
  }
  if (is_serial) return read_serial(rest, roots, Source::insisted);
  if (is_hash(text)) return typed_id(RevocationType::request, in_lower_case(text), Source::typed);
  if (const std::string number = what_number_is(text); !number.empty())
    return misread(text, number);
  if (looks_like_serial(text, roots)) return read_serial(text, roots, Source::typed);
  if (is_number(text)) {
    return misread(
        text, "is ambiguous: write ROOT:SERIAL for a certificate, or person:" + std::string(text));
  }
  QUORATE_TRY(Reading person, read_person(text));
  person.doubt = doubt_of(text, roots);
  person.form = person.doubt.empty() ? Form::name : Form::doubtful;
  return person;
}

std::string serial_value(const statement::RootId& root_id, std::uint64_t serial) {
  return to_hex(root_id) + ":" + std::to_string(serial);
}

}  // namespace quorate::revocation
