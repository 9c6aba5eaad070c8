// The RSA roots of a run: their dealers, honest or not, and the certificates that are asked of
// them. The module's own.
//
// With `--rsa`, the first root is dealt or imported as RSA, and the requests are for X.509
// certificates. The code is the real code, with 512-bit keys (`sim/crypto`). OpenSSL verifies each
// signature.
//
// In a third of the seeds, that root goes through the changes of plan.h. In the others, up to
// two more roots are dealt during the faults, by leaders that crash and resume. Half of their
// dealers lie, with a wrong share, verification key, threshold or key. No honest node may accept
// such a root. Corrupt members and the adversary's client use the `rsa-…` strategies. Corrupt
// members also use the strategies that work with any algorithm.
//
// P1a, P2 and the forgery attempt at the end of a run cover only Ed25519. CRLs of RSA roots,
// resident shares and the node's RSA queue are not simulated.

#pragma once

#include <deque>

#include "crypto/rsa/private_key.h"
#include "sim/cli/run/plan.h"
#include "sim/scenarios/oracle/observer.h"
#include "sim/world/client_host.h"
#include "sim/world/setting.h"

namespace quorate::sim {

class RsaRoots {
 public:
  // All outlive it. `leader` leads the ceremonies.
  RsaRoots(const RunPlan& plan, Setting& setting, Observer& observer, ClientHost& leader)
      : plan_(plan),
        setting_(setting),
        observer_(observer),
        leader_(leader),
        entropy_(plan.seed, "rsa/entropy"),
        stream_(plan.seed, "rsa/choices") {}

  // For policy.toml: users may have certificates of servers under corp.example.
  static std::string profiles();

  // Begins to deal or import the next root, of at most three. The first goes without lies or
  // deaths.
  void deal();
  // Takes each ceremony up once more.
  void resume();
  // P8: no honest node has a root whose dealer lied.
  void check_dealers(const std::vector<NodeHost*>& nodes);

  // One of those that were made; null where there is none.
  const ceremony::EpochRecord* any();
  statement::Statement certificate(const ceremony::EpochRecord& root, const std::string& host);
  // Ceremonies by how they ended: `RSA deal`, `RSA import`, `RSA deal refused`.
  std::map<std::string, std::uint64_t> ended() const;

 private:
  enum class Lie { none, envelope, verification_key, lower_threshold, higher_threshold, other_key };
  struct Dealing {
    ed25519::SigningKey dealer;
    Lie lie = Lie::none;
    std::optional<rsa::PrivateKey> imported{};
    ceremony::Proposal proposal{};
    std::optional<encoding::Signed> deal{};
  };

  void lead(Dealing& dealing, ceremony::Begin begin, std::uint64_t dies_at);
  encoding::Signed make_deal(const Dealing& dealing, const std::vector<encoding::Signed>& messages);
  void falsify(const Dealing& dealing, const std::vector<encoding::Signed>& messages,
               ceremony::RsaDeal& deal);
  std::uint64_t now_s() const { return leader_.world().true_ms() / 1000; }

  const RunPlan& plan_;
  Setting& setting_;
  Observer& observer_;
  ClientHost& leader_;
  StreamEntropy entropy_;
  Stream stream_;
  std::deque<Dealing> dealings_;
};

}  // namespace quorate::sim
