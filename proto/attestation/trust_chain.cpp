#include "proto/attestation/trust_chain.h"

#include <algorithm>
#include <string>

#include "crypto/base/hex.h"

namespace quorate::attestation {

namespace {

std::vector<Bytes> signatures_of(const Envelope& envelope) {
  std::vector<Bytes> out;
  for (const EnvelopeSignature& signature : envelope.signatures) out.push_back(signature.sig);
  return out;
}

Status check_signed(const statement::BundleContents& authority_bundle, const Envelope& envelope) {
  return statement::check_update(authority_bundle, envelope.payload, signatures_of(envelope));
}

}  // namespace

Result<TrustChain::Taken> TrustChain::take(const Envelope& envelope) {
  if (split_) return is_split();
  if (envelope.payload_type != statement::bundle_type) {
    return fail(Code::unknown_kind, "this is not a trust bundle, but " + envelope.payload_type);
  }
  QUORATE_TRY(statement::BundleContents contents, statement::parse_bundle(envelope.payload));
  const std::uint64_t version = contents.version;
  Link link{envelope, std::move(contents), statement::bundle_hash(envelope.payload)};
  if (links_.empty()) return take_first(std::move(link));
  const std::uint64_t begin = links_.front().contents.version;
  if (version < begin) return Taken::known;
  if (version - begin < links_.size()) return compare(links_[version - begin], std::move(link));
  return take_next(std::move(link));
}

Result<TrustChain::Taken> TrustChain::take_first(Link link) {
  if (link.hash != first_) {
    return fail(Code::field_not_allowed,
                "trust bundle version " + std::to_string(link.contents.version) + " has the hash " +
                    to_hex(link.hash) + ", but the chain must begin with the pinned bundle " +
                    to_hex(first_));
  }
  QUORATE_CHECK(check_signed(link.contents, link.envelope));
  links_.push_back(std::move(link));
  return Taken::taken;
}

Result<TrustChain::Taken> TrustChain::take_next(Link link) {
  const Link& before = links_.back();
  QUORATE_CHECK(statement::check_follows(link.contents, before.contents, before.envelope.payload));
  QUORATE_CHECK(check_signed(before.contents, link.envelope));
  QUORATE_CHECK(check_signed(link.contents, link.envelope));
  links_.push_back(std::move(link));
  return Taken::taken;
}

// Anybody can write a bundle of a version that is taken. It proves a split only when it could have
// been taken in the other's place; for the first one, whose predecessor nobody knows here, when the
// very roots that it names have signed both.
Result<TrustChain::Taken> TrustChain::compare(const Link& known, Link other) {
  if (other.hash == known.hash) return Taken::known;
  const bool is_first = &known == &links_.front();
  const Link& authority_link = is_first ? known : *(&known - 1);
  if (!is_first) {
    QUORATE_CHECK(statement::check_follows(other.contents, authority_link.contents,
                                           authority_link.envelope.payload));
  }
  QUORATE_CHECK(check_signed(authority_link.contents, other.envelope));
  QUORATE_CHECK(check_signed(other.contents, other.envelope));
  split_ = Split{known.envelope, std::move(other.envelope)};
  return is_split();
}

Unexpected<Error> TrustChain::is_split() const {
  return fail(Code::equivocation, "two trust bundles of one version are signed, " +
                                      to_hex(statement::bundle_hash(split_->first.payload)) +
                                      " and " +
                                      to_hex(statement::bundle_hash(split_->other.payload)) +
                                      ": nothing that rests on this chain can be trusted; keep "
                                      "both, and ask their signers which is right");
}

KnownBundles TrustChain::known(std::uint64_t minimum) const {
  KnownBundles out;
  out.minimum = minimum;
  if (split_ || links_.empty()) return out;
  for (const Link& link : links_) {
    if (link.contents.version >= minimum) out.hashes.emplace(link.contents.version, link.hash);
  }
  out.expires_s = links_.back().contents.expires;
  return out;
}

KnownBundles TrustChain::recent() const {
  const std::uint64_t newest = links_.empty() ? 0 : links_.back().contents.version;
  return known(std::max<std::uint64_t>(newest, 2) - 1);
}

Result<const TrustChain::Link*> TrustChain::trusted(std::uint64_t now_s) const {
  if (split_) return is_split();
  if (links_.empty()) {
    return fail(Code::configuration,
                "no trust bundle has been accepted yet; the first one must have the pinned hash " +
                    to_hex(first_));
  }
  const Link& newest = links_.back();
  if (now_s >= newest.contents.expires) {
    return fail(Code::expired, "the trust bundle, version " +
                                   std::to_string(newest.contents.version) +
                                   ", has expired, and no newer one was seen");
  }
  return &newest;
}

}  // namespace quorate::attestation
