// Gathers an attestation: one statement, vouched for by as many independent roots as a policy
// wants. Quorums, single nodes, an identity provider's token, people.
//
//   open every quorum's home            QuorumHome::open()
//   Discovery                             who has which root, and what a statement must say
//   agree(found.said, profile)          one wording for all
//   compose(wish, terms, now, entropy)  the payload, once and for all: evidence is bound to it.
//                                       The nonce of an ID token is
//                                       attestation::token_nonce(statement::with_req(payload))
//   Gathering                           asks in parallel, and stops when the rule is met
//
// Everything runs on the caller's loop and thread, and nothing runs the loop. So a gateway gathers
// for many people at once: as many as there are connections that a node grants one client (8), by
// the quorums of the policy.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "client/rpc/attest/discovery.h"
#include "client/rpc/attest/payload.h"
#include "client/signing/report.h"
#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/attestation/policy.h"
#include "proto/attestation/verify.h"
#include "proto/statement/request.h"

namespace quorate::attest {

// Whom to ask next, and when to stop: the count behind a Gathering, without a socket.
//
//   Tally tally(policy, ways);
//   for (const std::string& root : tally.next()) call(root);      quorums and nodes all at once
//   tally.heard({"eu", RootOutcome::Kind::vouched}) …            and next() again
//
// People come last, one after the other, and only while their word can still decide: nobody is
// asked for a touch or a passphrase that opens nothing.

// Why a root of the policy did not vouch, or that it did.
struct RootOutcome {
  std::string root;  // the policy's name
  // unreachable: it might have, with more of its nodes. not_needed: the rule was met without it.
  enum class Kind { vouched, refused, unreachable, not_asked, not_needed } kind = Kind::not_asked;
  std::string code = {};                        // `requester_not_allowed`, `too_few_nodes`
  std::string reason = {};                      // for a person
  std::vector<signing::NodeReport> nodes = {};  // of a quorum: what each of them did
  Bytes request = {};                           // that waits for approvals: statement::encode()
};

// `vouched`, `refused`, `not asked`, …
std::string_view name(RootOutcome::Kind kind);

// How a root's word is had.
enum class RequesterKind { machine, person };

class Tally {
 public:
  // Roots without a way are not asked.
  Tally(attestation::Policy policy, std::map<std::string, RequesterKind> requester_kinds);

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
  std::map<std::string, RequesterKind> open_;  // not asked yet
  std::set<std::string> awaited_;
  std::set<std::string> vouched_;
  std::map<std::string, RootOutcome> outcomes_;
};

struct Gathered {
  attestation::Envelope envelope;  // holds what came, also where the rule is not met
  bool is_enough = false;
  // Not enough, and it might have been, had everybody been there.
  bool lacks_only_reach = false;
  std::vector<RootOutcome> roots;  // in the policy's order
};

// By what roots are convinced. Both functions may take a person's time, and hold up the loop.
struct EvidenceSources {
  // Who asks: evidence of types 1 and 3 for this statement. Called once for each quorum and node.
  std::function<Result<std::vector<statement::Evidence>>(const Bytes& statement)>
      requester_evidence;
  // A person's own word: an SSHSIG blob, namespace `quorate-attest`, over the PAE. Empty: nobody
  // is here. `key_unknown`: this one is not.
  std::function<Result<Bytes>(const attestation::Root& root, ByteView pae)> vouch{};
  std::string token{};  // an ID token for this payload: the word of its provider
  const attestation::TokenValidator* tokens = nullptr;  // judges it; outlives the Gathering
};

struct Assignment {
  attestation::Policy policy;
  std::vector<RootSource> sources;       // of Found
  std::map<std::string, Error> missing;  // of Found
  // The statement as the roots sign it, statement::with_req(), and what vouches for it already.
  attestation::Envelope begun;
  EvidenceSources means;
  rpc::Milliseconds timeout = std::chrono::seconds(10);
  std::uint64_t now_s = 0;
};

// The envelope of a statement that nobody has vouched for yet.
attestation::Envelope begun_with(const Bytes& payload);

class Gathering {
 public:
  struct Listener {
    std::function<void(const RootOutcome&)>
        heard;                           // each that was asked, as it comes; may be empty
    std::function<void(Gathered)> done;  // once, and last
  };

  // Both are called by the loop, unless the Gathering goes before that, which ends it. `malformed`:
  // `begun` holds no access statement.
  static Result<std::unique_ptr<Gathering>> begin(boost::asio::io_context& loop,
                                                  Assignment assignment, Listener listener);
  ~Gathering();
  Gathering(const Gathering&) = delete;
  Gathering& operator=(const Gathering&) = delete;

 private:
  class Work;
  explicit Gathering(std::unique_ptr<Work> work);
  std::unique_ptr<Work> work_;
};

}  // namespace quorate::attest
