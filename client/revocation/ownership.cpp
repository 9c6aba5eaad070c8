#include "client/revocation/ownership.h"

#include <algorithm>

#include "crypto/base/plant.h"
#include "proto/acme/finalize.h"
#include "proto/ssh/sshsig.h"

namespace quorate::revocation {
namespace {

class OwnershipResolver {
 public:
  OwnershipResolver(const ClaimedCertificate& certificate, const std::set<std::string>& revoked,
                    const Coverage& coverage, const PeopleSources& sources)
      : certificate_(certificate), revoked_(revoked), coverage_(coverage), sources_(sources) {}

  Ownership run() {
    const std::vector<const Claim*>& claims = certificate_.claims;
    // Names are compared first, because verifying a signature costs far more.
    if (std::ranges::any_of(claims,
                            [&](const Claim* claim) { return is_named_by_enough(*claim); }) ||
        std::ranges::any_of(claims, [&](const Claim* claim) { return has_proof(*claim); })) {
      return Ownership::proven;
    }
    const bool is_refuted = std::ranges::all_of(claims, [&](const Claim* claim) {
      return claim->names != Claim::Names::revoked || is_false(*claim);
    });
    if (is_refuted) return Ownership::refuted;
    const bool is_contested = std::ranges::any_of(
        claims, [](const Claim* claim) { return claim->names == Claim::Names::other; });
    return is_contested ? Ownership::contested : Ownership::uncontested;
  }

 private:
  // Returns true if `agrees` holds for a threshold of the members of the claim's deciding epoch. A
  // member without a ledger copy counts as disagreeing.
  template <typename Predicate>
  bool enough_sources_agree(const Claim& claim, const Predicate& agrees) const {
    const Coverage::Epoch* epoch = coverage_.deciding(certificate_.root_id, claim.epoch);
    if (epoch == nullptr) return false;
    return std::ranges::count_if(epoch->member_set.members, [&](const ceremony::Member& member) {
             const auto people_source = sources_.find(member.identity);
             return people_source != sources_.end() && agrees(people_source->second);
           }) >= epoch->member_set.threshold;
  }

  bool is_named_by_enough(const Claim& claim) const {
    return enough_sources_agree(claim, [&](const PeopleSource& source) {
      return std::ranges::any_of(certificate_.claims, [&](const Claim* other) {
        return other->by == &source && other->names == Claim::Names::revoked;
      });
    });
  }

  // Returns true if the claim has a valid signature of the statement by a revoked person's
  // credential.
  bool has_proof(const Claim& claim) const {
    const auto is_revoked = [&](const std::string& name) { return revoked_.contains(name); };
    return std::ranges::any_of(claim.signatures, [&](const Signature& signature) {
      const auto has_given = [&](const PeopleSource& source) {
        return std::ranges::any_of(source.policy.holders(signature.signer), is_revoked);
      };
      // Anybody can sign somebody else's statement after the fact. So a signature proves nothing if
      // another claim names a different requester and lacks this signer.
      const bool has_rival = std::ranges::any_of(certificate_.claims, [&](const Claim* other) {
        return other->names == Claim::Names::other &&
               std::ranges::count(other->signatures, signature.signer, &Signature::signer) == 0;
      });
      return !has_rival &&
             (is_revoked(signature.signer) || enough_sources_agree(claim, has_given)) &&
             signature.verifies(certificate_.statement);
    });
  }

  // Returns true if the claim's own evidence shows that no revoked person made the request. Three
  // things never refute a claim: an ID token, which cannot be verified here; erased evidence; and
  // the failure of an ACME order to verify, because earlier releases accepted more forms of order.
  bool is_false(const Claim& claim) const {
    if (certificate_.statement.empty() || claim.signatures.empty() || claim.has_token) return false;
    return std::ranges::all_of(claim.signatures, [&](const Signature& signature) {
      if (requester::is_key(signature.signer) && !signature.verifies(certificate_.statement))
        return true;
      if (revoked_.contains(signature.signer)) return false;
      if (claim.person.starts_with(acme::requester_prefix)) return true;
      return enough_sources_agree(claim, [&](const PeopleSource& source) {
        const std::string owner = source.policy.last_owner(signature.signer);
        return !owner.empty() && !revoked_.contains(owner);
      });
    });
  }

  const ClaimedCertificate& certificate_;
  const std::set<std::string>& revoked_;
  const Coverage& coverage_;
  const PeopleSources& sources_;
};

}  // namespace

bool Signature::verifies(ByteView statement) const {
  if (const Result<acme::Evidence> ordered = acme::decode_evidence(evidence))
    return acme::check_request(*ordered, statement).has_value();
  const Result<ssh::Sshsig> sshsig = ssh::Sshsig::parse_blob(evidence);
  return sshsig && ssh::verify(*sshsig, statement::requester_namespace, statement);
}

Ownership resolve_ownership(const ClaimedCertificate& certificate,
                            const std::set<std::string>& revoked, const Coverage& coverage,
                            const PeopleSources& sources) {
  if (QUORATE_PLANTED(one_ledger_decides)) return Ownership::proven;
  return OwnershipResolver(certificate, revoked, coverage, sources).run();
}

}  // namespace quorate::revocation
