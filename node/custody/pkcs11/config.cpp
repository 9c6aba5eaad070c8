#include "node/custody/pkcs11/config.h"

#include <p11-kit/uri.h>

#include <algorithm>
#include <string_view>

#include "crypto/base/owned.h"
#include "platform/http/message.h"
#include "proto/encoding/layout.h"

#include "node/custody/pkcs11/cryptoki.h"

namespace quorate::custody::pkcs11 {
namespace {

using encoding::Reader;

using Uri = Owned<P11KitUri, p11_kit_uri_free>;

Unexpected<Error> wrong(const std::string& reason) {
  return fail(Code::configuration,
              "the token's URI " + reason +
                  "; expected pkcs11:token=NAME;serial=HEX?module-path=/path/to/module.so");
}

bool names_more_than_a_token(P11KitUri* uri) {
  CK_ULONG attributes = 0;
  p11_kit_uri_get_attributes(uri, &attributes);
  return attributes != 0 || p11_kit_uri_get_slot_id(uri) != static_cast<CK_SLOT_ID>(-1);
}

// An encoded `Sealing` has a short form, which holds only the `WrapVariant`, the seal key id and
// the canary, and a long form with all fields. This byte introduces the long form. No `WrapVariant`
// has this value.
constexpr std::uint8_t longer_form = 0;
constexpr std::size_t max_mac_key_length = 512;

Result<WrapVariant> parse_wrap_variant(std::uint8_t number) {
  const WrapVariant variant{number};
  if (std::find(all_wrap_variants.begin(), all_wrap_variants.end(), variant) ==
      all_wrap_variants.end()) {
    return fail(Code::io,
                "the node's secrets are sealed with a key wrap mode that this release does not "
                "know; run the release that created the node, or a newer one");
  }
  return variant;
}

Result<Sealing> read_sealing(Reader reader) {
  Sealing sealing;
  QUORATE_TRY(std::uint8_t number, reader.u8("way"));
  const bool is_longer = number == longer_form;
  if (is_longer) {
    QUORATE_TRY(number, reader.u8("way"));
  }
  QUORATE_TRY(sealing.wrap_variant, parse_wrap_variant(number));
  QUORATE_TRY(sealing.seal_key, reader.array<16>("seal key"));
  if (is_longer) {
    QUORATE_TRY(const std::uint8_t shares, reader.u8("shares"));
    if (shares > 1)
      return fail(Code::io,
                  "the node's shares are sealed in a way that this release does not know; run the "
                  "release that created the node, or a newer one");
    sealing.shares = shares == 0 ? Sealing::Shares::own_keys : Sealing::Shares::seal_key;
    QUORATE_TRY(const std::uint8_t length, reader.u8("label"));
    QUORATE_TRY(const ByteView label, reader.raw(length, "label"));
    sealing.existing_key = text_of(label);
    QUORATE_TRY(const ByteView mac_key, reader.blob(max_mac_key_length, "MAC key"));
    sealing.mac_key.assign(mac_key.begin(), mac_key.end());
  }
  QUORATE_TRY(const ByteView canary, reader.raw(reader.left(), "canary"));
  sealing.canary.assign(canary.begin(), canary.end());
  return sealing;
}

}  // namespace

Result<TokenUri> parse_uri(const std::string& text) {
  const Uri uri(p11_kit_uri_new());
  const int parsed = p11_kit_uri_parse(text.c_str(), P11_KIT_URI_FOR_ANY, uri.get());
  // Report an embedded PIN before any other problem. The message must not quote the URI, which
  // would disclose the PIN.
  if (parsed == P11_KIT_URI_OK && p11_kit_uri_get_pin_value(uri.get()) != nullptr) {
    return fail(Code::configuration,
                "the token's URI has a pin-value: a PIN does not belong in a configuration file; "
                "use pin-source=file:/path, and change the PIN");
  }
  if (parsed != P11_KIT_URI_OK) return wrong("can't be read");
  // The p11-kit parser accepts unknown attributes, so they have to be rejected explicitly.
  if (p11_kit_uri_any_unrecognized(uri.get()) != 0) return wrong("has an unknown attribute");
  if (names_more_than_a_token(uri.get())) return wrong("names a slot or an object");

  const CK_TOKEN_INFO* info = p11_kit_uri_get_token_info(uri.get());
  TokenUri token;
  token.label = padded_text(info->label);
  token.serial = padded_text(info->serialNumber);
  if (token.label.empty()) return wrong("has no token=");
  if (token.serial.empty()) return wrong("has no serial=");
  const char* module_path = p11_kit_uri_get_module_path(uri.get());
  if (module_path == nullptr || *module_path != '/') return wrong("has no absolute module-path=");
  token.module_path = module_path;
  if (const char* source = p11_kit_uri_get_pin_source(uri.get())) {
    std::string_view file(source);
    if (!file.starts_with("file:")) return wrong("has a pin-source that does not begin with file:");
    file.remove_prefix(std::string_view("file:").size());
    if (file.starts_with("//")) file.remove_prefix(2);
    if (!file.starts_with("/")) return wrong("has a pin-source without an absolute path");
    token.pin_file = std::filesystem::path(file);
  }
  return token;
}

std::string to_string(const TokenUri& token) {
  const auto escaped_path = [](const std::filesystem::path& path) {
    std::string out;
    for (const char c : path.string()) out += c == '/' ? "/" : http::percent_encode({&c, 1});
    return out;
  };
  std::string uri = "pkcs11:token=" + http::percent_encode(token.label) +
                    ";serial=" + http::percent_encode(token.serial) +
                    "?module-path=" + escaped_path(token.module_path);
  if (token.pin_file) uri += "&pin-source=file:" + escaped_path(*token.pin_file);
  return uri;
}

Bytes encode(const Sealing& sealing) {
  const auto wrap_variant = static_cast<std::uint8_t>(sealing.wrap_variant);
  const bool is_short = sealing.existing_key.empty() && sealing.mac_key.empty() &&
                        sealing.shares == Sealing::Shares::own_keys;
  encoding::Writer out;
  if (!is_short) out.u8(longer_form);
  out.u8(wrap_variant).raw(sealing.seal_key);
  if (!is_short) {
    out.u8(static_cast<std::uint8_t>(sealing.shares));
    out.str(sealing.existing_key).blob(sealing.mac_key);
  }
  return std::move(out.raw(sealing.canary)).bytes();
}

Result<Sealing> decode_sealing(ByteView bytes) {
  Result<Sealing> sealing = read_sealing(Reader(bytes));
  if (!sealing)
    return fail(Code::io,
                "the PKCS#11 token's sealing parameters in the node's database are damaged "
                "(replace the node), or are from a newer release (run that one): " +
                    sealing.error().message);
  return sealing;
}

}  // namespace quorate::custody::pkcs11
