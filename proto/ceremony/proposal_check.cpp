// What a proposal of each kind may say.

#include "crypto/rsa/primes.h"
#include "proto/ceremony/limits.h"
#include "proto/ceremony/proposal.h"
#include "proto/ceremony/rsa_dealing.h"
#include "proto/ceremony/rsa_key.h"
#include "proto/statement/statement.h"
#include "proto/x509/terms.h"

namespace quorate::ceremony {

namespace {

Status check_quorum(const Side& side) {
  const Status sizes = frost::check_sizes(side.threshold, side.members.size());
  if (!sizes) return fail(Code::limits, sizes.error().message);
  return Done{};
}

Status check_no_base(const Proposal& proposal) {
  if (proposal.base != Side{} || !proposal.base_commitments.empty() ||
      proposal.base_transcript != layout::Hash{} || proposal.follows_import) {
    return fail(Code::limits, "a proposal to create a root has no base");
  }
  return Done{};
}

Status check_quorum_of_one(const Proposal& proposal) {
  const Side& base = proposal.base;
  if (base.epoch != 0 || base.threshold != 1 || base.members.size() != 1 ||
      base.members.front().index.number() != holder_index ||
      proposal.base_commitments != std::vector{base.members.front().identity} ||
      proposal.base_transcript != layout::Hash{} || proposal.follows_import) {
    return fail(Code::limits, "the base of an import is the key alone, as member 65535 of epoch 0");
  }
  if (proposal.target.find(base.members.front().identity) != nullptr) {
    return fail(Code::limits, "the key that is imported is the identity key of a member");
  }
  if (proposal.purpose == "bundle" || proposal.purpose == "revocation") {
    return fail(Code::limits, "a root of purpose " + proposal.purpose +
                                  " can't be imported: whoever"
                                  " kept its key could stop every gateway; create a new one");
  }
  return Done{};
}

Status check_rsa_dealer(const Proposal& proposal) {
  if (!proposal.base_commitments.empty() || proposal.base_transcript != layout::Hash{} ||
      proposal.follows_import ||
      proposal.makes_key() != (proposal.imported_rsa_id == ByteArray<32>{})) {
    return fail(Code::limits,
                "the proposal of an RSA root has no base, and names a key only to import it");
  }
  if (proposal.target.find(proposal.base.members.front().identity) != nullptr) {
    return fail(Code::limits, "the dealer's key is the identity key of a member");
  }
  if (!rsa::is_modulus_bits(proposal.modulus_bits)) {
    return fail(Code::limits, "an RSA root has 2048, 3072 or 4096 bits, not " +
                                  std::to_string(proposal.modulus_bits));
  }
  return check_rsa_members(proposal.target);
}

Status check_base(const Proposal& proposal) {
  if (proposal.has_rsa_dealer()) return check_rsa_dealer(proposal);
  if (proposal.kind == Kind::create) return check_no_base(proposal);
  if (proposal.kind != Kind::refresh &&
      proposal.target.members.back().index.number() == holder_index) {
    return fail(Code::limits, "the index 65535 is that of the holder in an import");
  }
  if (proposal.kind == Kind::import) return check_quorum_of_one(proposal);
  const Side& base = proposal.base;
  QUORATE_CHECK(check_quorum(base));
  if (base.epoch == 0 ||
      proposal.base_commitments.size() != (proposal.is_rsa() ? 0U : base.threshold)) {
    return fail(Code::limits, "the base is not the record of an epoch");
  }
  if (proposal.kind == Kind::refresh &&
      (base.threshold != proposal.target.threshold || base.members != proposal.target.members)) {
    return fail(Code::limits,
                "a refresh keeps the threshold and all members; a reshare changes them");
  }
  return Done{};
}

Status check_terms(const Proposal& proposal) {
  const bool is_openpgp = fits_purpose(statement::Kind::openpgp_certificate, proposal.purpose);
  if (proposal.terms.empty() && (is_openpgp || !proposal.is_rsa())) return Done{};
  if (proposal.purpose != x509::root_purpose)
    return fail(Code::limits,
                "only a root of purpose x509-ca has terms, and only it or one for OpenPGP is RSA");
  const Result<x509::Terms> terms = x509::decode_terms(proposal.terms);
  if (!terms) return fail(Code::limits, terms.error().message);
  return Done{};
}

// Bounded, so that no signed proposal for epoch 2^64-1 can freeze a root for ever.
Status check_epoch(const Proposal& proposal) {
  const std::uint64_t base = proposal.base.epoch;
  const std::uint64_t epoch = proposal.target.epoch;
  if (base > 0 && epoch <= base) return fail(Code::epoch_used, "the epoch is not above the base's");
  const bool follows_closely =
      base > 0 && base >= proposal.not_before && epoch - base <= largest_epoch_step;
  if (epoch == 0 || (epoch > proposal.not_before && !follows_closely)) {
    return fail(Code::limits, "the epoch must be at least 1 and not above not_before");
  }
  return Done{};
}

}  // namespace

Status check(const Proposal& proposal) {
  if (proposal.lost != 0 || !proposal.helpers.empty()) {
    return fail(Code::limits, "a proposal has no lost index and no helpers");
  }
  QUORATE_CHECK(check_quorum(proposal.target));
  QUORATE_CHECK(check_base(proposal));
  QUORATE_CHECK(check_terms(proposal));
  if (proposal.base_sharing) QUORATE_CHECK(check_rsa_change(proposal));
  QUORATE_CHECK(check_epoch(proposal));
  if (proposal.not_after <= proposal.not_before ||
      proposal.not_after - proposal.not_before > longest_window_s) {
    return fail(Code::outside_window, "a proposal is good for at most 30 days");
  }
  return Done{};
}

}  // namespace quorate::ceremony
