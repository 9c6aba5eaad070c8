#include "proto/oidc/id_token.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/oidc/jws.h"
#include "proto/statement/statement.h"

namespace quorate::oidc {
namespace {

using nlohmann::json;

constexpr std::size_t max_name_length =
    255;  // of `sub`, as OpenID Connect Core has it, and of `kid`
constexpr std::uint64_t latest_time = 253'402'300'799;  // the end of the year 9999

// Keys that come with the token, and what makes the signed bytes others than those that we see.
// `jku` and `x5u` only say where keys are, and are ignored: the policy alone says that.
constexpr std::array forbidden = {"crit", "jwk", "x5c", "b64", "zip", "enc", "cty"};

// What the judge of a token looks at itself.
constexpr std::array validated_claims = {"iss", "sub", "aud", "exp", "nbf", "iat", "nonce"};

Unexpected<Error> invalid(const std::string& reason) {
  return fail(Code::token_invalid, "the token is not valid: " + reason);
}

template <typename T>
Result<T> as_invalid(Result<T> result) {
  if (!result) return invalid(result.error().message);
  return result;
}

// Blanks stand inside only, where they can be seen: `repo:octo/app:environment:Production EU`.
bool is_subject(const std::string& text) {
  return !text.empty() && text.size() <= max_name_length && is_printable(text) &&
         text.front() != ' ' && text.back() != ' ';
}

Result<std::optional<std::string>> text_of_member(const json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end()) return std::optional<std::string>{};
  if (!found->is_string()) return invalid("its `" + std::string(name) + "` is not text");
  return std::optional(found->get<std::string>());
}

Result<std::optional<std::uint64_t>> time_of_member(const json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end()) return std::optional<std::uint64_t>{};
  if (found->is_number_float()) {
    const auto seconds = found->get<double>();
    if (seconds >= 0 && seconds <= static_cast<double>(latest_time)) {
      return std::optional(static_cast<std::uint64_t>(seconds));
    }
  } else if (found->is_number_unsigned() && found->get<std::uint64_t>() <= latest_time) {
    return std::optional(found->get<std::uint64_t>());
  }
  return invalid("its `" + std::string(name) + "` is not a time in seconds since 1970");
}

// Texts, lists of texts and truth values; nothing for anything else.
std::optional<std::vector<std::string>> texts_of(const json& value) {
  if (value.is_string()) return std::vector{value.get<std::string>()};
  if (value.is_boolean()) return std::vector<std::string>{value.get<bool>() ? "true" : "false"};
  if (!value.is_array()) return std::nullopt;
  std::vector<std::string> texts;
  for (const json& element : value) {
    if (!element.is_string()) return std::nullopt;
    texts.push_back(element.get<std::string>());
  }
  return texts;
}

// What is in an object never takes the place of a claim that stands beside it.
void add_claims(const json& object, const std::string& path, Token& token) {
  for (const auto& [name, value] : object.items()) {
    const bool is_validated_claim =
        path.empty() && std::ranges::find(validated_claims, name) != validated_claims.end();
    if (is_validated_claim) continue;
    if (auto texts = texts_of(value)) token.claims.emplace(path + name, *std::move(texts));
  }
  for (const auto& [name, value] : object.items()) {
    if (value.is_object()) add_claims(value, path + name + "/", token);
  }
}

void add_left_out(const json& claims, Token& token) {
  if (const auto names = claims.find("_claim_names"); names != claims.end() && names->is_object()) {
    for (const auto& [name, source] : names->items()) token.left_out.insert(name);
  }
  if (const auto has = claims.find("hasgroups"); has != claims.end() && *has == true) {
    token.left_out.insert("groups");
  }
}

Status read_header(const json& header, Token& token) {
  for (const char* name : forbidden) {
    if (header.contains(name))
      return invalid("its header has `" + std::string(name) + "`, which is not allowed");
  }
  QUORATE_TRY(const auto type, text_of_member(header, "typ"));
  // It is a media type: RFC 7515, section 4.1.9.
  if (type && in_lower_case(*type) != "jwt" && in_lower_case(*type) != "application/jwt") {
    return invalid("its `typ` is " + shown(*type) + ", and must be `JWT`");
  }
  QUORATE_TRY(const auto algorithm, text_of_member(header, "alg"));
  const auto known = algorithm ? jose::algorithm_of(*algorithm) : std::nullopt;
  if (!known) {
    return invalid("its `alg` is " + (algorithm ? shown(*algorithm) : "missing") +
                   ", which is not supported");
  }
  token.algorithm = *known;
  QUORATE_TRY(token.key_id, text_of_member(header, "kid"));
  if (token.key_id && (token.key_id->empty() || token.key_id->size() > max_name_length))
    return invalid("its `kid` is empty or longer than " + std::to_string(max_name_length) +
                   " characters");
  return Done{};
}

Status read_claims(const json& claims, Token& token) {
  QUORATE_TRY(const auto subject, text_of_member(claims, "sub"));
  if (!subject || !is_subject(*subject)) {
    return invalid("its `sub` is " + (subject ? shown(*subject) : "missing") +
                   ", and must be 1 to 255 characters of printable ASCII");
  }
  token.subject = *subject;
  QUORATE_TRY(token.issuer, text_of_member(claims, "iss"));
  QUORATE_TRY(token.nonce, text_of_member(claims, "nonce"));
  QUORATE_TRY(token.expires, time_of_member(claims, "exp"));
  QUORATE_TRY(token.not_before, time_of_member(claims, "nbf"));
  QUORATE_TRY(token.issued, time_of_member(claims, "iat"));
  if (const auto audience = claims.find("aud"); audience != claims.end()) {
    token.audience = audience->is_boolean() ? std::nullopt : texts_of(*audience);
    if (!token.audience) return invalid("its `aud` is neither a string nor a list of strings");
  }
  add_claims(claims, "", token);
  add_left_out(claims, token);
  return Done{};
}

constexpr std::size_t head_size = 60;
constexpr std::size_t tail_size = 40;
constexpr std::size_t max_shown = 3;

Unexpected<Error> expired(const std::string& reason) {
  return fail(Code::token_expired, "the token " + reason);
}

std::string beside_clock(const char* claim, std::uint64_t time, std::uint64_t now_s) {
  return std::string("its `") + claim + "` is " + statement::utc(time) +
         ", and the clock here says " + statement::utc(now_s);
}

const std::vector<std::string>& audiences_of(const Token& token) {
  static const std::vector<std::string> none;
  return token.audience ? *token.audience : none;
}

bool is_binding(const std::string& audience) {
  return audience.starts_with(statement::token_audience_label);
}

}  // namespace

Result<Token> Token::parse(std::string_view compact) {
  if (compact.size() > max_token_length) {
    return invalid("it has " + std::to_string(compact.size()) + " characters, and at most " +
                   std::to_string(max_token_length) +
                   " are read: have the provider put less into it");
  }
  Token token;
  QUORATE_TRY(static_cast<Compact&>(token), as_invalid(split(compact)));
  QUORATE_TRY(const json members, as_invalid(jose::parse_object(token.header, "its header")));
  QUORATE_TRY(const json payload, as_invalid(jose::parse_object(token.payload, "its claims")));
  QUORATE_CHECK(read_header(members, token));
  QUORATE_CHECK(read_claims(payload, token));
  return token;
}

Result<Token> Token::parse_claims(std::string_view compact) {
  Token token{};
  QUORATE_TRY(static_cast<Compact&>(token), as_invalid(split(compact.substr(0, max_token_length))));
  // Releases up to 611317e7 accepted anything behind a NUL.
  const auto text = std::string_view(token.payload).substr(0, token.payload.find('\0'));
  QUORATE_TRY(const json claims, as_invalid(jose::parse_object(text, "its claims")));
  QUORATE_CHECK(read_claims(claims, token));
  return token;
}

Status Token::verify(const jose::PublicKey& key) const {
  const Status verified = key.verify(*this, algorithm);
  if (!verified) return fail(Code::token_invalid, "the token's " + verified.error().message);
  return Done{};
}

std::string shown(std::string_view value) {
  if (value.size() <= head_size + tail_size) return "`" + printable(value) + "`";
  return "`" + printable(value.substr(0, head_size)) + "..." +
         printable(value.substr(value.size() - tail_size)) + "`";
}

std::string shown(const std::vector<std::string>& values) {
  std::string out;
  for (std::size_t i = 0; i < std::min(values.size(), max_shown); ++i) {
    out += (i == 0 ? "" : ", ") + shown(values[i]);
  }
  if (values.size() > max_shown) {
    out += " and " + std::to_string(values.size() - max_shown) + " more";
  }
  return out.empty() ? "nothing" : out;
}

std::string slash_between(std::string_view claimed, std::string_view wanted) {
  const bool differ_so = claimed.size() > wanted.size() ? claimed == std::string(wanted) + "/"
                                                        : wanted == std::string(claimed) + "/";
  return differ_so ? "; the two differ by the slash at the end: write it here as the provider does"
                   : "";
}

Status check_audience(const Token& token, const std::string& audience) {
  const std::vector<std::string>& claimed = audiences_of(token);
  const bool is_listed = std::find(claimed.begin(), claimed.end(), audience) != claimed.end();
  const auto party = token.claims.find("azp");
  const bool is_party = party != token.claims.end() && party->second == std::vector{audience};
  if (is_listed && (claimed.size() == 1 || is_party)) return Done{};
  std::string reason = "the token is for another audience: its `aud` is " + shown(claimed) +
                       ", and must be " + shown(audience);
  if (is_listed) {
    reason += " alone, or its `azp` must be that, which is " +
              (party == token.claims.end() ? "missing" : shown(party->second));
  }
  return fail(Code::token_audience, std::move(reason));
}

Status check_times(const Token& token, std::uint64_t now_s) {
  if (!token.expires || !token.issued) return expired("lacks `iat` or `exp`");
  if (now_s >= *token.expires + token_skew_s) {
    return expired("has expired: " + beside_clock("exp", *token.expires, now_s) +
                   "; ask the provider for another");
  }
  const auto is_ahead = [now_s](std::uint64_t time) { return time > now_s + token_skew_s; };
  if (is_ahead(token.not_before.value_or(0))) {
    return expired("is not valid yet: " + beside_clock("nbf", *token.not_before, now_s));
  }
  if (is_ahead(*token.issued)) {
    return expired("is not valid yet: " + beside_clock("iat", *token.issued, now_s));
  }
  return Done{};
}

Status check_nonce(const Token& token, std::string_view nonce) {
  if (token.nonce && *token.nonce == nonce) return Done{};
  return fail(Code::token_nonce, "the token was not issued for this request: its `nonce` is " +
                                     (token.nonce ? shown(*token.nonce) : "missing") +
                                     ", and must be " + shown(nonce));
}

Status check_other_audiences(const Token& token, const std::string& audience) {
  const std::vector<std::string>& claimed = audiences_of(token);
  const bool holds =
      !claimed.empty() && std::ranges::all_of(claimed, [&](const std::string& entry) {
        return is_binding(entry) || (!audience.empty() && entry == audience);
      });
  if (holds) return Done{};
  return fail(Code::token_audience,
              "the token is for another audience: its `aud` is " + shown(claimed) +
                  ", and must be " + shown(std::string(statement::token_audience_label) + "...") +
                  (audience.empty() ? "" : ", optionally with " + shown(audience)));
}

Status check_bound_audience(const Token& token, std::string_view nonce) {
  std::vector<std::string> bound = audiences_of(token);
  bound.erase(std::remove_if(bound.begin(), bound.end(),
                             [](const std::string& entry) { return !is_binding(entry); }),
              bound.end());
  const std::string wanted = statement::token_audience(nonce);
  const bool holds =
      !bound.empty() &&
      std::all_of(bound.begin(), bound.end(), [&](const auto& entry) { return entry == wanted; });
  if (holds) return Done{};
  return fail(Code::token_nonce, "the token was not issued for this request: its `aud` is " +
                                     shown(audiences_of(token)) + ", and must have " +
                                     shown(wanted));
}

}  // namespace quorate::oidc
