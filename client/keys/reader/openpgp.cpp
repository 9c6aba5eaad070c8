// What `gpg --export-secret-keys` writes (RFC 9580, version 4 keys), by librnp. The cost of a
// passphrase needs no limit here: the format has one.

#include <algorithm>
#include <cctype>
#include <vector>

#include <rnp/rnp.h>
#include <rnp/rnp_err.h>

#include "client/keys/reader/formats.h"
#include "crypto/base/owned.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::keys {
namespace {

enum class Secret { here, on_card, absent };

struct Listed {
  Owned<rnp_key_handle_st, rnp_key_handle_destroy> handle;
  std::string fingerprint;
  std::string algorithm;
  Secret secret;
  bool signs;

  bool is(rnp_result_t (*call)(rnp_key_handle_t, bool*)) const {
    bool answer = false;
    return call(handle.get(), &answer) == RNP_SUCCESS && answer;
  }
};

std::string key_property(rnp_key_handle_t key, rnp_result_t (*call)(rnp_key_handle_t, char**)) {
  char* text = nullptr;
  if (call(key, &text) != RNP_SUCCESS || text == nullptr) return "";
  return Owned<char, rnp_buffer_destroy>(text).get();
}

Listed listed_of(rnp_key_handle_t key) {
  Listed entry{decltype(Listed::handle)(key), key_property(key, rnp_key_get_fprint),
               key_property(key, rnp_key_get_alg), Secret::here, false};
  if (entry.algorithm == "EDDSA") entry.algorithm = key_property(key, rnp_key_get_curve);
  const std::string protection = key_property(key, rnp_key_get_protection_type);
  if (protection.empty() || protection == "GPG-None") entry.secret = Secret::absent;
  if (protection == "GPG-Smartcard") entry.secret = Secret::on_card;
  rnp_key_allows_usage(key, "sign", &entry.signs);
  return entry;
}

Result<std::vector<Listed>> load_keys(rnp_ffi_t ring, ByteView bytes) {
  const auto unreadable =
      fail(Code::malformed,
           "the OpenPGP key is damaged, or newer than version 4: export the one key again, with "
           "`gpg --export-secret-keys --output FILE FINGERPRINT`");
  rnp_input_t input = nullptr;
  if (rnp_input_from_memory(&input, bytes.data(), bytes.size(), false) != RNP_SUCCESS) {
    return unreadable;
  }
  const Owned<rnp_input_st, rnp_input_destroy> owned_input(input);
  rnp_identifier_iterator_t iterator = nullptr;
  if (rnp_load_keys(ring, "GPG", input, RNP_LOAD_SAVE_PUBLIC_KEYS | RNP_LOAD_SAVE_SECRET_KEYS) !=
          RNP_SUCCESS ||
      rnp_identifier_iterator_create(ring, &iterator, "fingerprint") != RNP_SUCCESS) {
    return unreadable;
  }
  const Owned<rnp_identifier_iterator_st, rnp_identifier_iterator_destroy> owned_each(iterator);
  std::vector<Listed> keys;
  for (;;) {
    const char* fingerprint = nullptr;
    if (rnp_identifier_iterator_next(iterator, &fingerprint) != RNP_SUCCESS) return unreadable;
    if (fingerprint == nullptr) break;
    rnp_key_handle_t key = nullptr;
    if (rnp_locate_key(ring, "fingerprint", fingerprint, &key) != RNP_SUCCESS || key == nullptr) {
      return unreadable;
    }
    keys.push_back(listed_of(key));
  }
  if (keys.empty()) return unreadable;
  return keys;
}

Unexpected<Error> must_choose(std::string reason, const std::vector<Listed>& keys) {
  reason += ": choose with --subkey FINGERPRINT (`gpg --verify` names the key of a signature)";
  for (const Listed& key : keys) {
    reason += "\n  " + key.fingerprint + "  " + key.algorithm;
    reason += key.is(rnp_key_is_primary) ? ", primary" : ", subkey";
    reason += key.signs ? ", signs" : ", not for signing";
    if (key.is(rnp_key_is_revoked)) reason += ", revoked";
    if (key.is(rnp_key_is_expired)) reason += ", expired";
    if (key.secret == Secret::on_card) reason += ", stub of a key on a card";
    if (key.secret == Secret::absent) reason += ", its secret is not in this file";
  }
  return fail(Code::usage, std::move(reason));
}

// As gpg prints and takes it: in groups, after 0x, before !.
bool is_named(const Listed& key, std::string_view choice) {
  if (choice.starts_with("0x")) choice.remove_prefix(2);
  if (choice.ends_with('!')) choice.remove_suffix(1);
  std::string digits;
  for (const std::uint8_t c : bytes_of(choice)) {
    if (c != ' ') digits += static_cast<char>(std::toupper(c));
  }
  return digits == key.fingerprint || (digits.size() == 16 && key.fingerprint.ends_with(digits));
}

Result<const Listed*> chosen_of(const std::vector<Listed>& keys, std::string_view choice) {
  std::vector<const Listed*> found;
  for (const Listed& key : keys) {
    // Keys on cards and of other algorithms count: one of them may be the one that is in use.
    const bool may_be_meant = key.signs && key.secret != Secret::absent;
    if (choice.empty() ? may_be_meant : is_named(key, choice)) found.push_back(&key);
  }
  if (found.size() != 1) {
    if (!choice.empty()) return must_choose("no key in it has that fingerprint", keys);
    return must_choose(found.empty() ? "no key in it can sign" : "several keys in it can sign",
                       keys);
  }
  const Listed& key = *found.front();
  if (key.secret == Secret::on_card) return in_hardware("the stub of a key on a card");
  if (key.secret == Secret::absent) {
    return fail(Code::malformed, "for the key " + key.fingerprint +
                                     " it has only a stub: run `gpg --export-secret-keys` where "
                                     "that key is kept");
  }
  if (key.algorithm != "Ed25519" && key.algorithm != "RSA") return not_ed25519(key.algorithm);
  if (choice.empty() && key.is(rnp_key_is_revoked)) {
    return must_choose("the key is revoked, so you must name it to import it", keys);
  }
  return &key;
}

Result<ByteView> next_mpi(ssh::Reader& in) {
  QUORATE_TRY(const ByteView bits, in.raw(2, "a number's length"));
  return in.raw((std::size_t{bits[0]} * 256 + bits[1] + 7) / 8, "a number");
}

// Of a secret key packet without protection (sections 4.2 and 5.5.3). librnp has no call for them.
Result<KeyParts> numbers_in(ByteView packet) {
  ssh::Reader in(packet);
  // It is shorter than 192 bytes, so that either form of header has two.
  QUORATE_CHECK(in.raw(2 + 1 + 4 + 1, "header, version, time and algorithm"));
  QUORATE_TRY(const std::uint8_t curve_size, in.u8("the curve"));
  QUORATE_CHECK(in.raw(curve_size, "the curve"));
  QUORATE_TRY(const ByteView point, next_mpi(in));
  QUORATE_TRY(const std::uint8_t protection, in.u8("the protection"));
  QUORATE_TRY(ByteView seed, next_mpi(in));
  while (seed.size() > 32 && seed.front() == 0) seed = seed.subspan(1);
  if (protection != 0 || point.size() != 33 || seed.size() > 32) {
    return fail(Code::malformed,
                "the OpenPGP key packet does not hold a valid Ed25519 key: export it again with "
                "`gpg --export-secret-keys`");
  }
  return KeyParts{seed, point.subspan(1)};
}

// The same of an RSA key, as exchange.h has them.
Result<Wiped> rsa_numbers_of(ByteView packet) {
  ssh::Reader in(packet);
  // It has between 256 and 8,383 bytes, so that either form of header has three.
  QUORATE_CHECK(in.raw(3 + 1 + 4 + 1, "header, version, time and algorithm"));
  QUORATE_TRY(const ByteView modulus, next_mpi(in));
  QUORATE_TRY(const ByteView exponent, next_mpi(in));
  QUORATE_TRY(const std::uint8_t protection, in.u8("the protection"));
  QUORATE_CHECK(next_mpi(in));  // d follows from the others
  QUORATE_TRY(const ByteView p, next_mpi(in));
  QUORATE_TRY(const ByteView q, next_mpi(in));
  Wiped numbers(4 * rsa_number_size);
  std::uint8_t* end = numbers.writable().data();
  for (const ByteView number : {modulus, exponent, p, q}) {
    if (protection != 0 || number.size() > rsa_number_size)
      return fail(Code::malformed,
                  "the OpenPGP key packet does not hold an RSA key of a supported size: the key is "
                  "too large, or its export is damaged");
    end += rsa_number_size;
    std::copy_backward(number.begin(), number.end(), end);
  }
  return numbers;
}

Result<Wiped> open_packet(const Listed& key, const Passphrase& passphrase) {
  const bool is_protected = key.is(rnp_key_is_protected);
  if (is_protected && !passphrase) return locked(passphrase);
  // Also where there is no protection: then librnp writes the packet anew, with the shortest
  // header.
  if (rnp_key_unprotect(key.handle.get(), passphrase ? passphrase->expose_text().data() : "") !=
      RNP_SUCCESS) {
    return is_protected ? locked(passphrase) : damaged("its checksum is wrong");
  }
  std::uint8_t* data = nullptr;
  std::size_t size = 0;
  if (rnp_get_secret_key_data(key.handle.get(), &data, &size) != RNP_SUCCESS) {
    return damaged("librnp can't export it");
  }
  Wiped packet(text_of({data, size}));
  sodium_memzero(data, size);
  rnp_buffer_destroy(data);
  return packet;
}

// As `gpg --export --armor`: the primary key with all that belongs to it.
Result<std::string> public_file_of(const Listed& key, const std::vector<Listed>& keys) {
  const std::string wanted = key.is(rnp_key_is_primary)
                                 ? key.fingerprint
                                 : key_property(key.handle.get(), rnp_key_get_primary_fprint);
  const auto primary = std::ranges::find(keys, wanted, &Listed::fingerprint);
  if (primary == keys.end()) return damaged("its primary key is missing");
  rnp_output_t output = nullptr;
  if (rnp_output_to_memory(&output, 2 * size_limit) != RNP_SUCCESS)
    return fail(Code::tool_failed, "librnp is out of memory");
  const Owned<rnp_output_st, rnp_output_destroy> owned(output);
  std::uint8_t* data = nullptr;
  std::size_t size = 0;
  if (rnp_key_export(primary->handle.get(), output,
                     RNP_KEY_EXPORT_ARMORED | RNP_KEY_EXPORT_PUBLIC | RNP_KEY_EXPORT_SUBKEYS) !=
          RNP_SUCCESS ||
      rnp_output_memory_get_buf(output, &data, &size, false) != RNP_SUCCESS)
    return damaged("librnp can't export its public key");
  return std::string(text_of({data, size}));
}

struct Export {
  Owned<rnp_ffi_st, rnp_ffi_destroy> ring;  // outlives the keys' handles
  std::vector<Listed> keys = {};
  const Listed* chosen = nullptr;

  bool holds_other_keys() const {
    return std::ranges::any_of(
        keys, [&](const Listed& key) { return &key != chosen && key.secret == Secret::here; });
  }
};

Result<Export> open_export(ByteView bytes, std::string_view choice) {
  rnp_ffi_t ring = nullptr;
  if (rnp_ffi_create(&ring, "GPG", "GPG") != RNP_SUCCESS) {
    return fail(Code::tool_failed, "librnp, which reads OpenPGP keys, failed to initialise");
  }
  Export file{decltype(Export::ring)(ring)};
  QUORATE_TRY(file.keys, load_keys(ring, bytes));
  if (std::ranges::none_of(file.keys,
                           [](const Listed& key) { return key.is(rnp_key_have_secret); })) {
    return not_private("a public key");
  }
  QUORATE_TRY(file.chosen, chosen_of(file.keys, choice));
  return file;
}

}  // namespace

Result<OpenPgpNumbers> read_openpgp_numbers(ByteView bytes, const Passphrase& passphrase,
                                            std::string_view choice) {
  QUORATE_TRY(const Export file, open_export(bytes, choice));
  if (file.chosen->algorithm != "RSA") return OpenPgpNumbers{Wiped(std::size_t{0})};
  QUORATE_TRY(const Wiped packet, open_packet(*file.chosen, passphrase));
  Result<Wiped> numbers = rsa_numbers_of(packet.expose());
  if (!numbers) return damaged(numbers.error().message);
  QUORATE_TRY(std::string public_file, public_file_of(*file.chosen, file.keys));
  return OpenPgpNumbers{*std::move(numbers), file.chosen->fingerprint, file.holds_other_keys(),
                        std::move(public_file)};
}

Result<Key> read_openpgp(ByteView bytes, const Passphrase& passphrase, std::string_view choice) {
  QUORATE_TRY(const Export file, open_export(bytes, choice));
  const Listed* const chosen = file.chosen;
  if (chosen->algorithm != "Ed25519") return not_ed25519(chosen->algorithm);
  QUORATE_TRY(const Wiped packet, open_packet(*chosen, passphrase));
  const Result<KeyParts> numbers = numbers_in(packet.expose());
  if (!numbers) return damaged(numbers.error().message);
  SecretBytes<32> seed;  // as a number it has lost its leading zeros
  std::copy_backward(numbers->seed.begin(), numbers->seed.end(), seed.writable().end());
  QUORATE_TRY(Key key,
              key_of({seed.expose(), numbers->public_key}, "OpenPGP", chosen->fingerprint));
  QUORATE_TRY(key.public_file, public_file_of(*chosen, file.keys));
  key.holds_other_keys = file.holds_other_keys();
  return key;
}

}  // namespace quorate::keys
