#include "proto/attestation/key_binding.h"

#include <openssl/x509.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>

#include "crypto/base/base64url.h"
#include "platform/http/message.h"
#include "proto/encoding/sha256.h"
#include "proto/oidc/jwk.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/sshsig.h"
#include "proto/x509/decoded.h"

namespace quorate::attestation {

using nlohmann::json;

std::string thumbprint(ByteView bytes) { return to_base64url(encoding::sha256({bytes})); }

Result<std::string> jwk_thumbprint(const json& jwk) {
  QUORATE_TRY(const auto key, jose::PublicKey::parse(jwk));
  if (!key)
    return fail(Code::malformed,
                "the JWK is not a supported signing key (RSA, P-256, P-384, P-521 or Ed25519)");
  return key->thumbprint();
}

namespace {

constexpr std::string_view begin_line = "-----BEGIN CERTIFICATE-----";
constexpr std::string_view end_line = "-----END CERTIFICATE-----";

Unexpected<Error> no_certificate(const char* reason) {
  return fail(Code::malformed, std::string("the forwarded client certificate ") + reason);
}

bool is_blank(char c) { return c == '\n' || c == '\r' || c == '\t' || c == ' '; }

// Envoy writes `By=…;Hash=…;Cert="…";Chain="…";Subject="…";URI=…;DNS=…`, in this order, and so much
// of it as it was told to.
constexpr std::array<std::string_view, 7> envoy_keys = {"By",      "Hash", "Cert", "Chain",
                                                        "Subject", "URI",  "DNS"};

bool is_of_envoy(std::string_view text) {
  const std::string_view first = text.substr(0, text.find('='));
  return first.size() < text.size() && std::ranges::find(envoy_keys, first) != envoy_keys.end();
}

// Where a `KEY=VALUE` ends. Quotes are around a whole value: else a client could hide what Envoy
// adds to his own words, behind one that he leaves open.
std::optional<std::size_t> end_of_pair(std::string_view text) {
  std::size_t at = std::min(text.find_first_of("=;,"), text.size());
  if (!text.substr(at).starts_with("=\"")) {
    return std::min(text.find_first_of(";,", at), text.size());
  }
  for (at += 2; at < text.size() && text[at] != '"'; ++at) {
    if (text[at] == '\\') ++at;
  }
  if (at >= text.size()) return std::nullopt;
  const std::size_t end = at + 1;
  const bool is_over = end == text.size() || text[end] == ';' || text[end] == ',';
  return is_over ? std::optional(end) : std::nullopt;
}

Unexpected<Error> of_several_hops() {
  return no_certificate(
      "is mixed with those of several hops: have Envoy overwrite the header "
      "(forward_client_cert_details: SANITIZE_SET)");
}

Status check_one_hop(std::string_view text) {
  for (;;) {
    const std::optional<std::size_t> end = end_of_pair(text);
    if (!end) return no_certificate("has a badly quoted value");
    if (*end == text.size()) return Done{};
    if (text[*end] == ',') return of_several_hops();
    text.remove_prefix(*end + 1);
  }
}

// These begin what Envoy writes of each hop, and it puts neither into quotes.
bool begins_a_hop(std::string_view text) {
  return (text.starts_with("By=") && !text.starts_with("By=\"")) ||
         (text.starts_with("Hash=") && !text.starts_with("Hash=\""));
}

Result<std::string_view> own_of_envoy(std::string_view text) {
  QUORATE_CHECK(check_one_hop(text));
  // Names follow, and whoever made the certificate may have written `;Cert=` into one of them.
  while (begins_a_hop(text)) {
    text.remove_prefix(std::min(text.find(';'), text.size() - 1) + 1);
  }
  if (!text.starts_with("Cert=\"") && !text.starts_with("Chain=\"")) {
    return no_certificate("is missing: set_current_client_cert_details needs `cert: true`");
  }
  text = text.substr(text.find('"') + 1);
  const std::size_t quote = text.find('"');
  // Envoy writes no hop without it, so another one is hidden here between the names.
  if (text.find("Hash=", quote) != text.npos) return of_several_hops();
  text = text.substr(0, quote);
  // A chain begins with the client's own.
  constexpr std::string_view last = "END%20CERTIFICATE-----";
  const std::size_t end = text.find(last);
  return end == text.npos ? text : text.substr(0, end + last.size());
}

// The client's own certificate, still encoded, in what a proxy writes.
Result<std::string_view> own_in(std::string_view text) {
  if (is_of_envoy(text)) return own_of_envoy(text);
  const bool is_between_colons = text.size() > 1 && text.front() == ':' && text.back() == ':';
  if (is_between_colons) return text.substr(1, text.size() - 2);
  return text;  // lists too, which are refused: the text alone does not say whose comes first
}

// One certificate, and nothing after it.
bool is_certificate(const Bytes& der) {
  return x509::decoded<X509, d2i_X509, X509_free>(der) != nullptr;
}

}  // namespace

Result<Bytes> forwarded_certificate(std::string_view forwarded) {
  if (forwarded.size() > forwarded_certificate_limit) {
    return fail(Code::too_large,
                "the forwarded client certificate is too long: the limit for its header is 32 KiB");
  }
  QUORATE_TRY(const std::string_view own, own_in(forwarded));
  Result<std::string> text = http::percent_decode(own);  // a plus sign stays one: this is no form
  if (!text) return no_certificate("has a broken % sequence");
  if (const std::size_t begin = text->find(begin_line); begin != std::string::npos) {
    const std::size_t end = text->find(end_line, begin);
    const bool has_more =
        end != std::string::npos && text->find("-----", end + end_line.size()) != std::string::npos;
    if (end == std::string::npos || has_more)
      return no_certificate("is not exactly one certificate");
    text = text->substr(begin + begin_line.size(), end - begin - begin_line.size());
  }
  std::erase_if(*text, is_blank);
  const Result<Bytes> der = ssh::from_base64(*text);
  if (!der || !is_certificate(*der)) return no_certificate("is not a certificate");
  return *der;
}

Result<PossessedKey> key_of_certificate(std::string_view forwarded) {
  QUORATE_TRY(const Bytes der, forwarded_certificate(forwarded));
  return PossessedKey{statement::AccessPayload::Confirmation::x5t_s256, thumbprint(der)};
}

std::string SshChallenge::message() const { return audience + "\n" + challenge + "\n"; }

Result<PossessedKey> verify_ssh(ByteView signature, const SshChallenge& challenge) {
  const bool is_armour = text_of(signature).starts_with("-----");
  QUORATE_TRY(const ssh::Sshsig sshsig, is_armour ? ssh::Sshsig::parse_armour(text_of(signature))
                                                  : ssh::Sshsig::parse_blob(signature));
  QUORATE_CHECK(ssh::verify(sshsig, possession_namespace, bytes_of(challenge.message())));
  return PossessedKey{statement::AccessPayload::Confirmation::ssh, sshsig.key.fingerprint()};
}

}  // namespace quorate::attestation
