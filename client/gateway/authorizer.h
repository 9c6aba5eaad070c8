// Decides the gateway's questions. It has no socket and no clock.
//
//   Authorizer authorizer(config, memory, entropy);
//   memory.begin(now_s);
//   for each question: verdicts.push_back(authorizer.authorize(question, *trust_state, now_s));
//   memory.commit()                 else all of them become unavailable(): nobody is let in
//   answer_of(question, verdict, …) what the proxy or program is told, and no more (answer.h)
//   verdict.record                  what the log, the metrics and the status page are told

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/gateway/config.h"
#include "client/gateway/memory.h"
#include "client/gateway/proofs.h"
#include "client/gateway/question.h"
#include "client/gateway/trust_state.h"
#include "crypto/base/entropy.h"
#include "proto/attestation/decision.h"
#include "proto/attestation/revocations.h"

namespace quorate::gateway {

// What the gateway says of each decision: to its log as a line of JSON, and to its metrics and its
// status page.

struct Record {
  std::uint64_t time_s = 0;
  Endpoint endpoint = Endpoint::forward;
  std::string peer;
  std::string host;
  std::string path;
  std::string resource;
  std::string action;
  attestation::Decision decision;
};
// One JSON object without blanks.
std::string to_json(const Record& record);

struct Verdict {
  enum class Kind {
    allowed,
    refused,      // by `reason`
    unshown,      // nothing was shown, and so nothing decided
    given,        // `text` is a challenge, or a session's secret
    unavailable,  // we can't tell, and so the door stays shut
  };
  Kind kind = Kind::unavailable;
  attestation::Reason reason = attestation::Reason::malformed;
  std::string subject = {};           // who was allowed
  std::uint64_t expires_s = 0;        // of the attestation
  std::string text = {};              // given
  std::optional<Record> record = {};  // where something was decided
  // The browser should log in: that may mend the refusal, or its session is due for renewal.
  bool wants_login = false;
};

class Authorizer {
 public:
  // All of them outlive it.
  Authorizer(const Config& config, Memory& memory, Entropy& entropy);

  // Inside a batch of the memory's.
  [[nodiscard]] Verdict authorize(const Question& question, const TrustState& trust_state,
                                  std::uint64_t now_s);

 private:
  struct Case;
  struct Moment;

  Verdict give_challenge(std::uint64_t now_s);
  Verdict admit(const Question& question, const Moment& moment);
  Verdict open_session(const Question& question, const Moment& moment);
  Verdict keep_certificate(const Question& question, const Moment& moment);
  Verdict log_in(const Question& question, const Moment& moment);
  Verdict refuse_path(const Question& question, const Moment& moment);
  Verdict admit_visitor(const Question& question, const Moment& moment);
  Result<std::optional<Case>> find_session(const std::string& secret, const std::string& site);
  Result<std::optional<Case>> find_case(const Question& question);
  Verdict decide(const Question& question, const Case& access_case, const Moment& moment);
  void use_up(const Proofs& proofs, attestation::Decision& decision);

  Certificates certificates_;
  const Config& config_;
  Memory& memory_;
  Entropy& entropy_;
  Challenges challenges_;
  TlsClients tls_clients_;
  attestation::MissingLists missing_lists_;
  attestation::SignatureCache signature_cache_;
};

}  // namespace quorate::gateway
