#include "proto/oidc/claim_checks.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "proto/statement/describe.h"
#include "proto/statement/to_be_signed.h"

namespace quorate::oidc {
namespace {

constexpr std::size_t head_size = 60;
constexpr std::size_t tail_size = 40;
constexpr std::size_t most_shown = 3;

Unexpected<Error> expired(const std::string& why) {
  return fail(Code::token_expired, "the token " + why);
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

std::string shown(std::string_view value) {
  if (value.size() <= head_size + tail_size) return "`" + printable(value) + "`";
  return "`" + printable(value.substr(0, head_size)) + "..." +
         printable(value.substr(value.size() - tail_size)) + "`";
}

std::string shown(const std::vector<std::string>& values) {
  std::string out;
  for (std::size_t i = 0; i < std::min(values.size(), most_shown); ++i) {
    out += (i == 0 ? "" : ", ") + shown(values[i]);
  }
  if (values.size() > most_shown) {
    out += " and " + std::to_string(values.size() - most_shown) + " more";
  }
  return out.empty() ? "nothing" : out;
}

std::string slash_between(std::string_view said, std::string_view wanted) {
  const bool differ_so = said.size() > wanted.size() ? said == std::string(wanted) + "/"
                                                     : wanted == std::string(said) + "/";
  return differ_so ? "; the two differ by the slash at the end: write it here as the provider does"
                   : "";
}

Status check_audience(const Token& token, const std::string& audience) {
  const std::vector<std::string>& said = audiences_of(token);
  const bool is_listed = std::find(said.begin(), said.end(), audience) != said.end();
  const auto party = token.claims.find("azp");
  const bool is_party = party != token.claims.end() && party->second == std::vector{audience};
  if (is_listed && (said.size() == 1 || is_party)) return Done{};
  std::string why =
      "the token is for others: its `aud` is " + shown(said) + ", and must be " + shown(audience);
  if (is_listed) {
    why += " alone, or its `azp` must be that, which is " +
           (party == token.claims.end() ? "missing" : shown(party->second));
  }
  return fail(Code::token_audience, std::move(why));
}

Status check_times(const Token& token, std::uint64_t now_s) {
  if (!token.expires || !token.issued) return expired("does not say both `iat` and `exp`");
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
  return fail(Code::token_nonce, "the token was not asked for with this request: its `nonce` is " +
                                     (token.nonce ? shown(*token.nonce) : "missing") +
                                     ", and must be " + shown(nonce));
}

Status check_other_audiences(const Token& token, const std::string& audience) {
  const std::vector<std::string>& said = audiences_of(token);
  const bool holds = !said.empty() && std::ranges::all_of(said, [&](const std::string& one) {
    return is_binding(one) || (!audience.empty() && one == audience);
  });
  if (holds) return Done{};
  return fail(Code::token_audience,
              "the token is for others: its `aud` is " + shown(said) + ", and must be " +
                  shown(std::string(statement::token_audience_label) + "...") +
                  (audience.empty() ? "" : ", beside it at most " + shown(audience)));
}

Status check_bound_audience(const Token& token, std::string_view nonce) {
  std::vector<std::string> bound = audiences_of(token);
  bound.erase(std::remove_if(bound.begin(), bound.end(),
                             [](const std::string& one) { return !is_binding(one); }),
              bound.end());
  const std::string wanted = statement::token_audience(nonce);
  const bool holds = !bound.empty() && std::all_of(bound.begin(), bound.end(),
                                                   [&](const auto& one) { return one == wanted; });
  if (holds) return Done{};
  return fail(Code::token_nonce, "the token was not asked for with this request: its `aud` is " +
                                     shown(audiences_of(token)) + ", and must have " +
                                     shown(wanted));
}

}  // namespace quorate::oidc
