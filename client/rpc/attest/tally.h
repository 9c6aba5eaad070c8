// Whom to ask next, and when to stop: the count behind a Gathering, without a socket.
//
//   Tally tally(policy, ways);
//   for (const std::string& root : tally.next()) ask(root);      quorums and nodes all at once
//   tally.heard({"eu", RootOutcome::Kind::vouched}) …            and next() again
//
// People come last, one after the other, and only while their word can still decide: nobody is
// asked for a touch or a passphrase that opens nothing.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/signing/report.h"
#include "crypto/base/bytes.h"
#include "proto/attestation/policy.h"

namespace quorate::attest {

// Why a root of the policy did not vouch, or that it did.
struct RootOutcome {
  std::string root;  // the policy's name
  // unreachable: it might have, with more of its nodes. not_needed: the rule was met without it.
  enum class Kind { vouched, refused, unreachable, not_asked, not_needed } kind = Kind::not_asked;
  std::string code = {};                            // `requester_not_allowed`, `too_few_nodes`
  std::string reason = {};                          // for a person
  std::vector<coordinator::NodeReport> nodes = {};  // of a quorum: what each of them did
  Bytes request = {};                               // that waits for approvals: request::encode()
};

// `vouched`, `refused`, `not asked`, …
std::string_view name(RootOutcome::Kind kind);

// How a root's word is had.
enum class Way { machine, person };

class Tally {
 public:
  // Roots without a way are not asked.
  Tally(attestation::Policy policy, std::map<std::string, Way> ways);

  // Whom to ask now; again and again, until it names nobody: then an answer is awaited, or it is
  // over.
  std::vector<std::string> next();
  void heard(RootOutcome outcome);

  bool is_met() const { return policy_.is_met(vouched_); }
  // Nobody is awaited, and nobody is left whose word could decide. After next() named nobody.
  bool is_over() const { return is_met() || awaited_.empty(); }
  // Whether it would be met if the roots that could not be reached had vouched.
  bool lacks_only_reach() const;

  // Of all roots, in the policy's order. Whoever is still awaited was not needed.
  std::vector<RootOutcome> outcomes() const;

 private:
  bool can_be_met() const;

  attestation::Policy policy_;
  std::map<std::string, Way> open_;  // not asked yet
  std::set<std::string> awaited_;
  std::set<std::string> vouched_;
  std::map<std::string, RootOutcome> outcomes_;
};

}  // namespace quorate::attest
