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
#include <string>
#include <vector>

#include "client/rpc/attest/discovery.h"
#include "client/rpc/attest/payload.h"
#include "client/rpc/attest/tally.h"
#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/attestation/envelope.h"
#include "proto/attestation/policy.h"
#include "proto/attestation/vouching.h"
#include "proto/statement/request.h"

namespace quorate::attest {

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
  std::function<Result<std::vector<request::Evidence>>(const Bytes& statement)> who_asks;
  // A person's own word: an SSHSIG blob, namespace `quorate-attest`, over the PAE. Empty: nobody
  // is here. `key_unknown`: this one is not.
  std::function<Result<Bytes>(const attestation::Root& root, ByteView pae)> vouch{};
  std::string token{};  // an ID token for this payload: the word of its provider
  const attestation::TokenJudge* tokens = nullptr;  // judges it; outlives the Gathering
};

struct Assignment {
  attestation::Policy policy;
  std::vector<RootSource> sources;       // of Found
  std::map<std::string, Error> missing;  // of Found
  // The statement as the roots sign it, statement::with_req(), and what vouches for it already.
  attestation::Envelope begun;
  EvidenceSources means;
  driver::Milliseconds timeout = std::chrono::seconds(10);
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
  [[nodiscard]] static Result<std::unique_ptr<Gathering>> begin(boost::asio::io_context& loop,
                                                                Assignment assignment,
                                                                Listener listener);
  ~Gathering();
  Gathering(const Gathering&) = delete;
  Gathering& operator=(const Gathering&) = delete;

 private:
  class Work;
  explicit Gathering(std::unique_ptr<Work> work);
  std::unique_ptr<Work> work_;
};

}  // namespace quorate::attest
