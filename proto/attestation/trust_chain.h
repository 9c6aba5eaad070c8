// Follows a chain of trust bundles (docs/protocol/lists-and-bundles.md): which roots there are
// today, as far as somebody who began with one hash can know.
//
//   TrustChain chain(sha256);                     // of the first bundle, from a source one trusts
//   for each envelope that a node, a file or a web server has:
//     chain.take(envelope)                        // version by version; store what was `taken`
//   QUORATE_TRY(const TrustChain::Link* now, chain.trusted(now_s));
//
// Its state is the envelopes that it took: taken again in their order they make the same chain.
// Nobody can take it back: what is older changes nothing.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "crypto/base/result.h"
#include "proto/attestation/dsse_envelope.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::attestation {

// Which bundles a statement may name, for verify().
struct KnownBundles {
  std::uint64_t minimum = 0;                        // older ones are refused
  std::map<std::uint64_t, statement::Hash> hashes;  // SHA-256 of the payloads, by version
  std::uint64_t expires_s = 0;                      // of the newest
};

class TrustChain {
 public:
  struct Link {
    Envelope envelope;
    statement::BundleContents contents;
    statement::Hash hash;  // of the payload
  };
  // Two bundles of one version, each signed as the chain demands: whoever signs lets people see
  // different worlds, or lost his keys. The proof convinces everybody who follows the chain.
  struct Split {
    Envelope first;
    Envelope other;
  };
  enum class Taken {
    taken,  // the next link
    known,  // it is in the chain, or older than where the chain begins
  };

  // Trusts the bundle whose payload has this hash, and what follows from it.
  explicit TrustChain(const statement::Hash& first) : first_(first) {}

  // Of bundles that are behind, only the last must not have expired: trusted() looks. Fails with
  //   unknown_kind          no bundle
  //   malformed, too_large  as statement::parse_bundle() does
  //   field_not_allowed     not the first one that is trusted; or one between is missing
  //   signature_invalid     not signed as its own rule and the one before demand
  //   equivocation          a split: split() has the proof, and the chain ends here
  Result<Taken> take(const Envelope& envelope);

  // The newest bundle. Yesterday's roots are never trusted in silence: `expired`; `equivocation`;
  // `configuration` where none was taken yet.
  Result<const Link*> trusted(std::uint64_t now_s) const;

  // All links, as far as `minimum`. Nothing is known of a chain that has split: all are refused.
  KnownBundles known(std::uint64_t minimum) const;
  // What a verifier goes by: the newest, and the one before it, which people may have seen a moment
  // ago.
  KnownBundles recent() const;

  const statement::Hash& first() const { return first_; }
  const std::vector<Link>& links() const { return links_; }  // ascending by version, without gaps
  const std::optional<Split>& split() const { return split_; }

 private:
  Result<Taken> take_first(Link link);
  Result<Taken> take_next(Link link);
  Result<Taken> compare(const Link& known, Link other);
  Unexpected<Error> is_split() const;

  statement::Hash first_;
  std::vector<Link> links_;
  std::optional<Split> split_;
};

}  // namespace quorate::attestation
