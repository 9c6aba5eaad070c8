#include "client/keys/reader/formats.h"

#include <algorithm>
#include <vector>

#include "crypto/base/printable.h"
#include "crypto/ed25519/signing_key.h"
#include "platform/text/utf8.h"
#include "proto/encoding/file_type.h"
#include "proto/release/nix.h"

namespace quorate::keys {
namespace {

constexpr const char* new_root =
    "make a new root with `quorate root create`, and let verifiers trust both keys for a while";

constexpr std::size_t nowhere = std::string_view::npos;
constexpr std::size_t name_limit = 255;

enum class Format { openssh, pkcs8, openpgp, minisign, nix, pkcs1 };

struct Found {
  Format format;
  Wiped bytes;
  std::string name = {};  // of Nix; of PKCS#1 its header DEK-Info
};
// Every private key of a text, also those that can't be read.
using Finds = std::vector<Result<Found>>;

bool has(std::string_view text, std::string_view part) { return text.find(part) != nowhere; }

// Takes it off `text`, and the separator behind it.
std::string_view next_part(std::string_view& text, std::string_view separators) {
  const std::string_view part = text.substr(0, text.find_first_of(separators));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

// Without the headers and the checksum of OpenPGP's armour, which RFC 9580 says to ignore.
std::string_view base64_of_armour(std::string_view inside) {
  if (const std::size_t colon = inside.rfind(':'); colon != nowhere) {
    inside.remove_prefix(colon);
    next_part(inside, "\n");
  }
  inside = inside.substr(0, inside.find_last_not_of("\n >") + 1);
  if (inside.size() > 5 && inside.rfind('=') == inside.size() - 5) inside.remove_suffix(5);
  return inside;
}

// Not by ssh::from_armour, which leaves copies behind. `rest` follows the label.
Result<Found> armoured(std::string_view label, std::string_view rest) {
  if (label == "DSA PRIVATE KEY") return not_ed25519("DSA");
  if (label == "EC PRIVATE KEY") return not_ed25519("ECDSA");
  Format format = Format::pkcs8;
  if (label == "OPENSSH PRIVATE KEY") {
    format = Format::openssh;
  } else if (label == "RSA PRIVATE KEY") {
    format = Format::pkcs1;
  } else if (label == "PGP PRIVATE KEY BLOCK") {
    format = Format::openpgp;
  } else if (label != "PRIVATE KEY" && label != "ENCRYPTED PRIVATE KEY") {
    return fail(Code::malformed,
                "its BEGIN line names a kind of private key that can't be read here: have its own "
                "tool export it as PKCS#8");
  }
  rest.remove_prefix(std::min(rest.find_first_not_of('-'), rest.size()));
  const std::size_t end = rest.find("-----END " + std::string(label));
  if (end == nowhere) return damaged("the line with -----END is missing");
  std::optional<Wiped> bytes = secret_from_base64(base64_of_armour(rest.substr(0, end)));
  if (!bytes) return damaged("the text between BEGIN and END is not valid base64");
  std::string_view cipher = rest.substr(0, end).substr(std::min(rest.find("DEK-Info: "), end));
  return Found{format, *std::move(bytes), std::string(next_part(cipher, "\n"))};
}

void find_armours(std::string_view text, Finds& finds) {
  constexpr std::string_view begin = "-----BEGIN ";
  for (std::size_t at = text.find(begin); at != nowhere && finds.size() < 2;
       at = text.find(begin)) {
    text.remove_prefix(at + begin.size());
    const std::string_view label = next_part(text, "-\n");
    if (has(label, "PRIVATE KEY")) finds.push_back(armoured(label, text));
  }
}

// Base64 from the start of `text` on, over as many lines as it takes for so many bytes.
std::optional<Wiped> wrapped_base64(std::string_view text, std::size_t bytes) {
  std::size_t end = 0;
  for (std::size_t left = (bytes + 2) / 3 * 4; left > 0 && end < text.size(); ++end) {
    if (!has("\n >", text.substr(end, 1))) --left;
  }
  std::optional<Wiped> decoded = secret_from_base64(text.substr(0, end));
  if (decoded && decoded->size() != bytes) decoded.reset();
  return decoded;
}

// Anywhere, not only where a line begins: Nix ends its files without a line feed, so `cat` joins
// them.
void find_nix(std::string_view text, Finds& finds) {
  for (std::size_t at = text.find(':'); at != nowhere; at = text.find(':')) {
    std::string_view name = text.substr(0, at);
    name.remove_prefix(name.find_last_of("\n >=\"'`") + 1);
    text.remove_prefix(at + 1);
    if (name.empty() || name.size() > name_limit || text.starts_with(' ')) continue;
    if (std::optional<Wiped> pair = wrapped_base64(text, 64)) {
      finds.emplace_back(Found{Format::nix, *std::move(pair), printable(name)});
    }
  }
}

void find_minisign(std::string_view text, Finds& finds) {
  // "EdScB2", and "Ed\0\0B2"
  for (const std::string_view start : {"RWRTY0Iy", "RWQAAEIy"}) {
    for (std::size_t at = text.find(start); at != nowhere && finds.size() < 2;
         at = text.find(start, at + 1)) {
      if (std::optional<Wiped> bytes = wrapped_base64(text.substr(at), 158)) {
        finds.emplace_back(Found{Format::minisign, *std::move(bytes)});
      } else {
        finds.emplace_back(damaged("the minisign key line is incomplete"));
      }
    }
  }
}

constexpr std::string_view tauri_start = "dW50cnVzdGVkIGNvbW1lbnQ6";  // "untrusted comment:"

void find_tauri(std::string_view text, Finds& finds) {
  for (std::size_t at = text.find(tauri_start); at != nowhere; at = text.find(tauri_start)) {
    text.remove_prefix(at);
    const std::string_view lines = text.substr(0, text.find(tauri_start, 1));
    text.remove_prefix(lines.size());
    // In lines where `base64` wrote it; in one, which other text may follow, where Tauri did.
    for (const std::string_view candidate :
         {lines, lines.substr(0, lines.find_first_of("\n \"'`"))}) {
      if (const std::optional<Wiped> inner = secret_from_base64(candidate)) {
        find_minisign(inner->expose_text(), finds);
        break;
      }
    }
  }
}

Unexpected<Error> other_text(std::string_view text, std::string_view saved_text) {
  if (auto other = encoding::wrong_file(saved_text, encoding::FileType::private_key))
    return fail(Code::malformed, *std::move(other));
  if (has(text, "PRIVATE KEY")) return damaged("the line with -----BEGIN is missing or changed");
  if (has(text, "SIGNATURE-----") || has(text, "\ntrusted comment:")) {
    return not_private("a signature");
  }
  if (has(text, "private-key")) {
    return fail(Code::malformed,
                "this is a file of gpg-agent: give what `gpg --export-secret-keys` writes");
  }
  if (has(text, "PUBLIC KEY") || has(text, " AAAA") || has(text, "minisign public key") ||
      (has(text, ":") && wrapped_base64(text.substr(text.find(':') + 1), 32))) {
    return not_private("a public key");
  }
  if (has(text, tauri_start)) return not_private("a public key of Tauri, or a part of a key");
  return fail(Code::malformed,
              "no private key is in it: give an Ed25519 key file of OpenSSH, PKCS#8, OpenPGP, "
              "minisign, Tauri or Nix, or the RSA key of a CA or of OpenPGP");
}

Result<Found> found_in_text(std::string_view saved_text) {
  QUORATE_TRY(std::string tidied, text::tidied(saved_text));
  const Wiped secret(tidied);
  sodium_memzero(tidied.data(), tidied.size());
  const std::string_view text = secret.expose_text();
  Finds finds;
  find_armours(text, finds);
  find_minisign(text, finds);
  find_tauri(text, finds);
  find_nix(text, finds);
  if (has(text, "PuTTY-User-Key-File-")) {
    finds.emplace_back(other_text(text, saved_text));
  }
  if (finds.empty()) return other_text(text, saved_text);
  if (finds.size() > 1) {
    return fail(Code::malformed,
                "it holds more than one private key: keep each in a file of its own");
  }
  // Every binary key has such bytes, and destroying the file would lose one that nobody saw.
  if (text.find_first_of("\x01\x02\x03\x04") != nowhere) {
    return damaged("it has binary data before or after its text");
  }
  return std::move(finds.front());
}

Result<Found> found_in(std::string_view content) {
  if (content.empty()) {
    return fail(Code::malformed, "the file is empty: see whether the command that wrote it failed");
  }
  if (content.find_first_not_of('\0') == nowhere) {
    return fail(Code::malformed,
                "it holds only zeros, like a key file that was destroyed: remove it");
  }
  // Text may begin with the same bytes, but has no version number or tag so soon behind them.
  if (content.substr(0, 16).find_first_of("\x02\x03\x04\x05\x06") != nowhere) {
    if (content.front() == 0x30) return Found{Format::pkcs8, Wiped(content)};
    // The tags of a secret and of a public key, in the old form and the new.
    if (has("\x94\x95\x96\x98\x99\x9a\xc5\xc6", content.substr(0, 1))) {
      return Found{Format::openpgp, Wiped(content)};
    }
  }
  return found_in_text(content);
}

}  // namespace

Result<Key> key_of(const KeyParts& halves, std::string format, std::string name) {
  SecretBytes<32> seed;
  if (halves.seed.size() != 32) return damaged("the private key is not 32 bytes long");
  std::copy(halves.seed.begin(), halves.seed.end(), seed.writable().begin());
  const ed25519::Point public_key = ed25519::SigningKey(seed).public_key();
  if (halves.public_key && text_of(*halves.public_key) != text_of(public_key.bytes())) {
    return damaged("the private key does not match the public key in the same file");
  }
  return Key{std::move(seed), public_key, std::move(format), std::move(name)};
}

std::optional<Wiped> secret_from_base64(std::string_view text) {
  Wiped bytes(text.size());
  std::size_t size = 0;
  if (text.empty() ||
      sodium_base642bin(bytes.writable().data(), bytes.size(), text.data(), text.size(), "\n >",
                        &size, nullptr, sodium_base64_VARIANT_ORIGINAL) != 0) {
    return std::nullopt;
  }
  bytes.shorten(size);
  return bytes;
}

Unexpected<Error> damaged(std::string_view how) {
  return fail(Code::malformed,
              "the key is damaged (" + std::string(how) + "): copy or export it again");
}

Unexpected<Error> not_ed25519(std::string_view algorithm) {
  return fail(Code::malformed, "the key is " + printable(algorithm) +
                                   ", and only Ed25519 can be imported, or RSA from a CA (add "
                                   "--certificate) or from gpg (use `quorate root import --from`, "
                                   "with the purpose apt, git, sums or rpm). For any other key, " +
                                   new_root);
}

Unexpected<Error> not_private(std::string_view description) {
  return fail(Code::malformed,
              "this is " + std::string(description) +
                  ": give the private key, which is the file that you sign with (OpenSSH's has no "
                  ".pub; GnuPG writes it with `gpg --export-secret-keys`)");
}

Unexpected<Error> in_hardware(std::string_view description) {
  return fail(Code::malformed,
              "this is only " + std::string(description) +
                  ", which can't be exported: unless there is a backup of the key itself, " +
                  new_root);
}

Unexpected<Error> too_costly(std::string_view command) {
  return fail(Code::too_large,
              "trying a passphrase on this key would take too much time or memory: if the file is "
              "not damaged, save it with default KDF settings by `" +
                  std::string(command) + "`");
}

Unexpected<Error> locked(const Passphrase& tried) {
  return tried ? fail(Code::pin_refused, "wrong passphrase")
               : fail(Code::pin_missing, "the key has a passphrase, and none was given");
}

Result<Key> key_in_file(ByteView content, const Passphrase& passphrase, std::string_view choice) {
  QUORATE_TRY(const Found found, found_in(text_of(content)));
  if (!choice.empty() && found.format != Format::openpgp) {
    return fail(Code::usage, "--subkey is for OpenPGP keys, and this is not one: leave it out");
  }
  const ByteView bytes = found.bytes.expose();
  switch (found.format) {
    case Format::openssh: return read_openssh(bytes, passphrase);
    case Format::pkcs8: return read_pkcs8(bytes, passphrase);
    case Format::openpgp: return read_openpgp(bytes, passphrase, choice);
    case Format::minisign: return read_minisign(bytes, passphrase);
    case Format::pkcs1: return not_ed25519("RSA");
    case Format::nix: break;
  }
  QUORATE_TRY(Key key, key_of({bytes.first(32), bytes.last(32)}, "Nix", found.name));
  key.public_file = nix::named_text(found.name, key.public_key.bytes()) + "\n";
  return key;
}

Result<Wiped> rsa_key_in_file(ByteView content, const Passphrase& passphrase,
                              std::string_view choice) {
  QUORATE_TRY(const Found found, found_in(text_of(content)));
  if (!choice.empty() || (found.format != Format::pkcs1 && found.format != Format::pkcs8))
    return Wiped(std::size_t{0});
  return read_rsa_der(found.bytes.expose(), found.name, passphrase);
}

Result<OpenPgpNumbers> openpgp_rsa_in_file(ByteView content, const Passphrase& passphrase,
                                           std::string_view choice) {
  QUORATE_TRY(const Found found, found_in(text_of(content)));
  if (found.format != Format::openpgp) return OpenPgpNumbers{Wiped(std::size_t{0})};
  return read_openpgp_numbers(found.bytes.expose(), passphrase, choice);
}

}  // namespace quorate::keys
