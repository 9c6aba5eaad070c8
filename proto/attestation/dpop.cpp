#include "proto/attestation/dpop.h"

#include <algorithm>
#include <vector>

#include <nlohmann/json.hpp>

#include "platform/http/message.h"
#include "platform/text/strings.h"
#include "proto/attestation/key_binding.h"
#include "proto/oidc/jwk.h"
#include "proto/oidc/jws.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;

constexpr std::size_t longest_modulus = (4096 / 8 * 4 + 2) / 3;  // in base64url

Unexpected<Error> no_proof(const std::string& reason) {
  return fail(Code::malformed, "the DPoP proof " + reason);
}

Result<std::string> text_of_member(const json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || !found->is_string()) {
    return no_proof("has no string `" + std::string(name) + "`");
  }
  return found->get_ref<const std::string&>();
}

struct Proof {
  jose::Compact jws;
  json header;
  json claims;
};

Result<Proof> split(std::string_view text) {
  if (text.size() > dpop_limit)
    return no_proof("is too long: the limit is " + std::to_string(dpop_limit) + " characters");
  Result<jose::Compact> jws = jose::Compact::split(text);
  if (!jws) return no_proof("is damaged: " + jws.error().message);
  Proof out{};
  out.jws = *std::move(jws);
  QUORATE_TRY(out.header, jose::parse_object(out.jws.header, "the DPoP proof's header"));
  QUORATE_TRY(out.claims, jose::parse_object(out.jws.payload, "the DPoP proof's claims"));
  return out;
}

// The key comes with the proof, and that is right here: what it is worth says `cnf`.
Result<std::string> check_signature(const Proof& proof) {
  QUORATE_TRY(const std::string type, text_of_member(proof.header, "typ"));
  if (type != "dpop+jwt") return no_proof("has a `typ` other than dpop+jwt");
  QUORATE_TRY(const std::string named, text_of_member(proof.header, "alg"));
  const auto algorithm = jose::algorithm_of(named);
  if (!algorithm) return no_proof("has an `alg` that is not for signatures by a public key");
  if (proof.header.contains("crit")) return no_proof("has `crit`");
  const auto jwk = proof.header.find("jwk");
  if (jwk == proof.header.end()) return no_proof("has no `jwk`");
  if (jwk->is_object() && jwk->contains("d")) return no_proof("contains a private key");
  // Anybody may bring a key, and a longer one would cost more than the answer is worth.
  const auto modulus = jwk->find("n");
  if (modulus != jwk->end() && modulus->is_string() &&
      modulus->get_ref<const std::string&>().size() > longest_modulus) {
    return no_proof("has an RSA key of more than 4096 bits");
  }
  QUORATE_TRY(std::string thumbprint, jwk_thumbprint(*jwk));
  QUORATE_TRY(const auto key, jose::PublicKey::parse(*jwk));
  if (const Status status = key->verify(proof.jws, *algorithm); !status) {
    return fail(Code::signature_invalid, "the DPoP proof is not signed with the key that it names");
  }
  return thumbprint;
}

// The second in which it was made: `iat` may have a fraction (RFC 7519, section 2).
Result<std::uint64_t> second_of(const json& claims) {
  constexpr double latest = 253'402'300'799;  // the end of the year 9999
  const auto issued = claims.find("iat");
  if (issued == claims.end() || !issued->is_number() || issued->get<double>() < 0 ||
      issued->get<double>() > latest) {
    return no_proof("has no time `iat`");
  }
  if (issued->is_number_unsigned()) return issued->get<std::uint64_t>();
  return static_cast<std::uint64_t>(issued->get<double>());
}

Status check_time(std::uint64_t issued_s, std::uint64_t now_s) {
  if (issued_s > now_s && issued_s - now_s > dpop_lifetime_s) {
    return fail(
        Code::not_yet,
        "the DPoP proof is dated in the future; check the client's and the server's clocks");
  }
  if (now_s > issued_s && now_s - issued_s > dpop_lifetime_s) {
    return fail(Code::expired,
                "the DPoP proof was made more than a minute ago; make a new one for each request, "
                "and check the client's and the server's clocks");
  }
  return Done{};
}

// RFC 3986, sections 6.2.2.1 and 6.2.2.2: what needs no escape has none, and the others are written
// with capitals.
std::string with_usual_escapes(std::string_view path) {
  std::string out;
  for (std::size_t i = 0; i < path.size(); ++i) {
    const int high = path[i] == '%' && i + 2 < path.size() ? hex_value(path[i + 1]) : -1;
    const int low = high < 0 ? -1 : hex_value(path[i + 2]);
    if (low < 0) {
      out += path[i];
      continue;
    }
    const auto byte = static_cast<char>(high * 16 + low);
    out += http::percent_encode({&byte, 1});
    i += 2;
  }
  return out;
}

// RFC 3986, section 5.2.4, for a path that begins with a slash.
std::string without_dots(std::string_view path) {
  std::vector<std::string_view> parts;
  bool is_folder = false;
  for (std::size_t begin = 1; begin <= path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view part = path.substr(begin, end - begin);
    is_folder = part == "." || part == "..";
    if (part == ".." && !parts.empty()) parts.pop_back();
    if (!is_folder) parts.push_back(part);
    begin = end + 1;
  }
  if (is_folder) parts.emplace_back();
  std::string out;
  for (const std::string_view part : parts) out += "/" + std::string(part);
  return out.empty() ? "/" : out;
}

// RFC 9449, section 4.3, point 9: without query and fragment, normalised by syntax and scheme as in
// RFC 3986, sections 6.2.2 and 6.2.3.
std::optional<std::string> normalised(std::string_view url) {
  url = url.substr(0, url.find_first_of("?#"));
  const std::size_t scheme_end = url.find("://");
  if (scheme_end == url.npos || url.find('@') < url.find('/', scheme_end + 3)) return std::nullopt;
  const std::size_t path = std::min(url.find('/', scheme_end + 3), url.size());
  std::string out(url.substr(0, path));
  std::transform(out.begin(), out.end(), out.begin(), lower_case);
  const std::string_view port = out.starts_with("https:") ? ":443" : ":80";
  if (out.ends_with(port)) out.resize(out.size() - port.size());
  if (out.ends_with(':')) out.pop_back();
  return out + (path == url.size() ? "/" : without_dots(with_usual_escapes(url.substr(path))));
}

Status check_binding(const json& claims, const DpopRequest& request) {
  const auto differs = [](const char* field) {
    return fail(Code::message_differs, std::string("the DPoP proof is for another ") + field);
  };
  QUORATE_TRY(const std::string method, text_of_member(claims, "htm"));
  QUORATE_TRY(const std::string url, text_of_member(claims, "htu"));
  if (method != request.method) return differs("method");
  const auto proof_url = normalised(url);
  if (!proof_url || proof_url != normalised(request.url)) return differs("URL");
  if (request.nonce && claims.value("nonce", json()) != json(*request.nonce)) {
    return differs("challenge");
  }
  if (request.access_token &&
      claims.value("ath", json()) != json(thumbprint(bytes_of(*request.access_token)))) {
    return differs("token");
  }
  return Done{};
}

}  // namespace

Result<DpopProof> verify_dpop(std::string_view text, const DpopRequest& request) {
  QUORATE_TRY(const Proof proof, split(text));
  QUORATE_TRY(std::string jkt, check_signature(proof));
  QUORATE_TRY(std::string jti, text_of_member(proof.claims, "jti"));
  if (jti.empty() || jti.size() > dpop_jti_limit)
    return no_proof("has a `jti` that is empty or too long: the limit is " +
                    std::to_string(dpop_jti_limit) + " bytes");
  QUORATE_CHECK(check_binding(proof.claims, request));
  QUORATE_TRY(const std::uint64_t issued_s, second_of(proof.claims));
  QUORATE_CHECK(check_time(issued_s, request.now_s));
  std::string id = "dpop:" + thumbprint(bytes_of(jkt + jti));
  return DpopProof{{statement::AccessPayload::Confirmation::jkt, std::move(jkt)},
                   std::move(id),
                   issued_s + dpop_lifetime_s + 1};
}

}  // namespace quorate::attestation
