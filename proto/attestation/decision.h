// What came of a verification: the answer, and for the gateway's own log why.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "proto/statement/access_payload.h"

namespace quorate::attestation {

// Stable: programs, metrics and callers know them by name. In the order in which they are decided.
// script/docs makes docs/reference/codes.md of the comment above each.
enum class Reason : std::uint8_t {
  // The attestation is not well formed or not canonical.
  // Remedy: Send the output of `quorate attest` unchanged.
  malformed,
  // The attestation exceeds the limits of docs/protocol/attestation.md.
  // Remedy: Request one with fewer signatures or fields.
  too_large,
  // The trust bundle has expired, so gateways let nobody in.
  // Remedy: Run `quorate trust renew`. Deliver the result with `quorate trust update --to DIR`.
  bundle_expired,
  // Too few roots, or roots of too few operators, vouched. Nobody can vouch for themselves.
  // Remedy: The gateway's log or `quorate attest` names the missing roots. Fix their refusals.
  rule_unmet,
  // The attestation is for another gateway, or is for several and may be used only once.
  // Remedy: Pass this gateway alone as `--aud`.
  audience,
  // The attestation or client certificate is not valid yet.
  // Remedy: Check that the clocks agree within a minute.
  not_yet,
  // The attestation or client certificate has expired.
  // Remedy: Get a new one.
  expired,
  // The attestation lasts longer than the policy allows.
  // Remedy: Request a shorter one.
  life,
  // The attestation names a trust bundle that is too old, or unknown to the gateway.
  // Remedy: Run `quorate trust update` for both client and gateway, and attest again.
  bundle_old,
  // The gateway's revocation list is missing or overdue, lacks a batch, or is not the one that the
  // attestation names. Or a session is over an hour old, and the gateway can't reach the nodes.
  // Remedy: Attest again. If everybody is refused, run `quorate revoke --renew`, and then `quorate
  // trust update --to DIR` for the gateway.
  revocation_stale,
  // The caller did not prove that they hold the attestation's key. Or their client certificate has
  // the wrong root, usage or common name.
  // Remedy: Use the key that the attestation names; see docs/use/gateway.md.
  possession,
  // The attestation is for another resource or action, or no route matches.
  // Remedy: Compare `--res` and `--act` with the gateway's routes.
  resource,
  // The challenge is not open, or the attestation may have been used before.
  // Remedy: Get a new challenge and attestation.
  replay,
  // The person, key, certificate, attestation or a necessary root is revoked.
  // Remedy: The gateway's log says which.
  revoked,
};

// "rule_unmet"
std::string_view name(Reason reason);

// One root of the policy.
struct RootReport {
  std::string name;
  bool vouched = false;
  std::string why;  // why not: of the signature that came nearest, or that there was none
};

struct Decision {
  enum class Answer { deny, allow };

  Answer answer = Answer::deny;
  Reason reason = Reason::malformed;  // of a denial; all that its caller is told
  std::string why;                    // for the log: what was wrong, and with what
  std::vector<RootReport> roots;      // of the policy, by name; empty before step 2
  // hash("tbs", PAE): the statement in the ledgers of those who signed it. From step 2 on.
  std::optional<statement::Hash> document;
  // The statement. Only where the rule was met: nobody vouched for anything else.
  std::optional<statement::AccessPayload> access;
  std::string req;  // its id at every root, in hex
  // What the caller chose not to ask for: "possession", …; and "person of carol", where the policy
  // does not say who that is who vouched.
  std::vector<std::string> not_checked;

  bool is_allowed() const { return answer == Answer::allow; }
  std::set<std::string> vouched() const;
  std::set<std::string> missing() const;
};

// One JSON object without blanks, for the log.
std::string to_json(const Decision& decision);

// One JSON object for a log, without blanks, in ASCII, with its members in the order of their
// names. A gateway writes one for each request, and a JSON library's tree cost it more than the
// signatures did.

class LogLine {
 public:
  // Everything that the log says of a decision.
  explicit LogLine(const Decision& decision);

  // Names are literals that need no escape, and each is added once. What is no UTF-8 in a text
  // becomes U+FFFD.
  void add(std::string_view name, std::string_view text);
  void add(std::string_view name, std::uint64_t number);

  std::string json() &&;

 private:
  struct Member {
    std::string_view name;
    std::size_t at;  // of its value in `values_`
    std::size_t size;
  };

  // `write` appends the value, as JSON, to the text that it is given.
  template <typename Value, typename Write>
  void add(std::string_view name, const Value& value, Write write);

  std::vector<Member> members_;
  std::string values_;
};

}  // namespace quorate::attestation
