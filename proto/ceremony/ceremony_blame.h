// Who broke a ceremony: pure functions of signed bytes, so that anyone can check. Evidence is the
// proposal and the signed messages named, nothing else. Silence is never blame.

#pragma once

#include "proto/ceremony/transcript.h"

namespace quorate::ceremony {

// One node may be both, under two indices.
enum class Role { dealer, receiver };
struct Culprit {
  Role role;
  frost::Identifier index;

  friend bool operator==(const Culprit&, const Culprit&) = default;
};

// A reshare does without a dealer: else who is to be evicted could stop it.
[[nodiscard]] bool is_needed(const Proposal& proposal, Role role);

// The judgement of a complaint: the accused or the complainant, never nobody, once the evidence
// itself holds. `hellos` are all of the ceremony's, `deal` is the accused's.
// Fails where the evidence does not: `signature_invalid`, `ceremony_unknown`, `message_differs`
// (the complaint is about another deal, the deal about other hellos), `not_a_member`, `malformed`.
// A deal or hello that is guilty by itself is judged before the complaint: its sender is returned.
[[nodiscard]] Result<Culprit> judge(const Proposal& proposal, const std::vector<Signed>& hellos,
                                    const Signed& deal, const Signed& complaint);

// One member, one ceremony, one step, two different bodies: the member is guilty. `label` is the
// step's: hello_label_of() or deal_label_of(). Fails with `malformed` (another label, the bodies are equal,
// or not of this ceremony), `signature_invalid` (no member signed both).
[[nodiscard]] Result<frost::Identifier> judge_equivocation(const Proposal& proposal,
                                                           std::string_view label,
                                                           const Signed& one, const Signed& other);

// Why no honest member goes on with the ceremony, by what the ask `evidence` carries:
//
//   a deal, a complaint about it, and all hellos unless the member has them (`hellos`)
//   two hellos or two deals of one signer
//   a hello, opening or deal that is guilty by itself; the abort of a receiver
//
// Nothing where it holds against a dealer who is not needed. Fails as judge() does.
[[nodiscard]] Result<std::optional<AbortReason>> judge_evidence(
    const Proposal& proposal, const std::vector<Signed>& hellos,
    const std::vector<Signed>& evidence);

}  // namespace quorate::ceremony
