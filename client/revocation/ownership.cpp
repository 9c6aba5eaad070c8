#include "client/revocation/ownership.h"

#include <algorithm>
#include <optional>

#include "crypto/base/plant.h"
#include "proto/acme/finalize.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/request.h"

namespace quorate::trust {
namespace {

bool is_acme_account(std::string_view name) { return name.starts_with(acme::requester_prefix); }

// The fingerprint of the key that signed the statement, or `ACME:THUMB` of the account that ordered it.
// None if it does not verify.
std::optional<std::string> requesters_key(ByteView signature, ByteView statement) {
  if (const Result<acme::Evidence> ordered = acme::decode_evidence(signature)) {
    if (!acme::check_request(*ordered, statement)) return {};
    return acme::requester_name(ordered->order.terms.account);
  }
  const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(signature);
  if (!sshsig || !ssh::verify(*sshsig, request::requester_namespace, statement)) return {};
  return sshsig->key.fingerprint();
}

class OwnershipJudge {
 public:
  OwnershipJudge(const ClaimedCertificate& certificate, const std::set<std::string>& revoked,
                 const Coverage& coverage, const Witnesses& witnesses)
      : certificate_(certificate), revoked_(revoked), coverage_(coverage), witnesses_(witnesses) {}

  Ownership run() {
    const std::vector<const Claim*>& claims = certificate_.claims;
    // A signature costs far more to check than a name.
    if (std::ranges::any_of(claims, [&](const Claim* one) { return is_named_by_enough(*one); }) ||
        std::ranges::any_of(claims, [&](const Claim* one) { return has_proof(*one); })) {
      return Ownership::proven;
    }
    const bool is_refuted = std::ranges::all_of(claims, [&](const Claim* one) {
      return one->names != Claim::Names::revoked || is_false(*one);
    });
    if (is_refuted) return Ownership::refuted;
    const bool is_contested = std::ranges::any_of(
        claims, [](const Claim* one) { return one->names == Claim::Names::other; });
    return is_contested ? Ownership::contested : Ownership::uncontested;
  }

 private:
  // Whether this holds for a threshold of the ledgers that decide about the claim.
  template <typename Says>
  bool do_enough_say(const Claim& claim, const Says& says) const {
    const Coverage::Epoch* epoch = coverage_.deciding(certificate_.root_id, claim.epoch);
    if (epoch == nullptr) return false;
    return std::ranges::count_if(epoch->side.members, [&](const ceremony::Member& member) {
             const auto witness = witnesses_.find(member.identity);
             return witness != witnesses_.end() && says(witness->second);
           }) >= epoch->side.threshold;
  }

  bool is_named_by_enough(const Claim& claim) const {
    return do_enough_say(claim, [&](const Witness& witness) {
      return std::ranges::any_of(certificate_.claims, [&](const Claim* one) {
        return one->by == &witness && one->names == Claim::Names::revoked;
      });
    });
  }

  const std::optional<std::string>& key_of(const Bytes& signature) {
    const auto known = keys_.find(signature);
    if (known != keys_.end()) return known->second;
    return keys_[signature] = requesters_key(signature, certificate_.statement);
  }

  bool has_proof(const Claim& claim) {
    if (certificate_.statement.empty()) return false;
    return std::ranges::any_of(claim.signatures, [&](const Bytes& signature) {
      const std::optional<std::string>& key = key_of(signature);
      if (key && is_acme_account(*key) && revoked_.contains(*key)) return true;
      return key && do_enough_say(claim, [&](const Witness& witness) {
               return witness.people.has_given(*key, revoked_);
             });
    });
  }

  // A token can't be checked here, and what was erased refutes nothing.
  bool is_false(const Claim& claim) {
    if (certificate_.statement.empty() || claim.signatures.empty()) return false;
    return std::ranges::all_of(claim.signatures, [&](const Bytes& signature) {
      const std::optional<std::string>& key = key_of(signature);
      if (key && is_acme_account(claim.person)) return *key != claim.person;
      return !key || do_enough_say(claim, [&](const Witness& witness) {
        const std::string owner = witness.people.last_owner(*key);
        return !owner.empty() && !revoked_.contains(owner);
      });
    });
  }

  const ClaimedCertificate& certificate_;
  const std::set<std::string>& revoked_;
  const Coverage& coverage_;
  const Witnesses& witnesses_;
  std::map<Bytes, std::optional<std::string>> keys_;  // honest ledgers have the same signature
};

}  // namespace

Ownership judge_ownership(const ClaimedCertificate& certificate,
                          const std::set<std::string>& revoked, const Coverage& coverage,
                          const Witnesses& witnesses) {
  if (QUORATE_PLANTED(one_ledger_decides)) return Ownership::proven;
  return OwnershipJudge(certificate, revoked, coverage, witnesses).run();
}

}  // namespace quorate::trust
