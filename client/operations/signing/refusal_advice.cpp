#include "client/operations/signing/refusal_advice.h"

namespace quorate::operations {

std::string advice_on_refusals(const coordinator::Report& report) {
  std::uint32_t code = 0;
  for (const coordinator::NodeReport& node : report.nodes) {
    if (node.conduct == coordinator::Conduct::refused) code = node.code;
  }
  if (code == number(Code::expired) || code == number(Code::not_yet)) {
    return "make the request again; if that does not help, compare this machine's clock with "
           "theirs";
  }
  if (code == number(Code::root_retired)) {
    return "its operators have turned this root off: tell them that you rely on it, or ask which "
           "root takes its place";
  }
  if (code == number(Code::epoch_ahead)) {
    return "the root has a newer epoch, which too few nodes of roster.toml vouch for: add its new "
           "members there; their operators have the [[node]] entries";
  }
  if (code == number(Code::life)) {
    return "make the request again with a shorter --life";
  }
  if (code == number(Code::revoked)) {
    return "`quorate revoke --list` shows who and what is revoked; nothing is signed for them";
  }
  if (code >= 100 && code < 200) {
    return "the request itself is wrong: `quorate request show` lists its fields";
  }
  if (code == number(Code::token_expired)) return "have the provider issue another token";
  if (code == number(Code::provider_unavailable)) {
    return "ask again when the nodes reach the provider; their logs say what is wrong";
  }
  if (code >= number(Code::token_invalid) && code <= number(Code::token_key_unknown)) {
    return "the nodes say what the token has and what they expect: have the provider issue "
           "another, or their operators change its [[issuer]] in policy.toml";
  }
  if (code >= 200 && code < 300) {
    return "the nodes don't take this evidence: --key names another key, and their operators add "
           "keys under [[person]] in policy.toml";
  }
  if (code == number(Code::rate_limited)) return "ask again later";
  if (code >= 300 && code < 400) {
    return "ask for what the nodes allow, or their operators to change the profile in policy.toml";
  }
  return "`quorate status` shows which nodes answer, and what is wrong";
}

}  // namespace quorate::operations
