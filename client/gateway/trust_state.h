// What decisions rest on besides the request: the policy, today's roots, who is revoked. Made anew
// at each reload and never changed, so that a batch under way keeps the one it began with.
//
//   TrustTracker trust(first);
//   trust.take(TrustTracker::Kind::bundle, text)       whatever was kept, or is found; in any order
//   trust.take_batch(bytes)                           for each of trust.lacking_batches(…)
//   TrustState::of(config, policy, …, &trust)          then Gateway::learn()

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "client/gateway/config.h"
#include "crypto/base/result.h"
#include "proto/attestation/policy.h"
#include "proto/attestation/revocations.h"
#include "proto/attestation/trust_chain.h"
#include "proto/attestation/verify.h"
#include "proto/statement/revocation_entries.h"

namespace quorate::gateway {

// The certificates that the lists revoke in batches, of the roots that [tls] names.
struct BatchedCertificates {
  statement::Entries entries;
  // One missing batch of each root that has any. Every certificate of that root may be in it.
  std::map<statement::RootId, statement::Hash> lacking;

  // As Revocations::names() does.
  bool names(std::string_view entry, std::uint64_t now_s) const;
};

// The bundles and lists that this gateway took, which never go back
// (docs/protocol/lists-and-bundles.md).
class TrustTracker {
 public:
  enum class Kind { bundle, list };
  enum class Taken {
    nothing,  // it was known
    newer,    // and must be kept
  };

  explicit TrustTracker(const encoding::Hash& first) : chain_(first) {}

  // The errors of TrustChain::take() and StoredLists::take(); `configuration` for a list before
  // there is a bundle that says whose list counts. What was known before stays known.
  Result<Taken> take(Kind kind, std::string_view envelope);
  // The same for what this gateway itself took once: all bundles, and then the lists. Also one by a
  // root that the newest bundle no longer names for them. From anybody else such a list is refused:
  // that root may have been replaced because its key was stolen.
  Result<Taken> take_again(Kind kind, std::string_view envelope);
  // After the list that names its hash; any other is `nothing`. `malformed`, `too_large`.
  Result<Taken> take_batch(ByteView bytes);

  const attestation::TrustChain& chain() const { return chain_; }
  // nullptr before there is a bundle.
  const attestation::StoredLists* lists() const { return lists_ ? &lists_->stored_lists : nullptr; }
  // Who stood on the newest list of each root before that one.
  std::vector<statement::RevocationEntry> former_entries() const;
  // Of these X.509 roots, by the newest list and by those of former roots.
  std::vector<statement::BatchName> lacking_batches(const std::vector<ssh::PublicKey>& roots) const;
  BatchedCertificates batched(const std::vector<ssh::PublicKey>& roots) const;

 private:
  // The lists of one root under one name.
  struct Lists {
    ssh::PublicKey key;
    std::string name;
    attestation::StoredLists stored_lists;

    bool are_by(const ssh::PublicKey& signer, const std::string& list) const {
      return key == signer && name == list;
    }
  };

  struct NamedBatch {
    statement::BatchName name;
    statement::RevocationEntry entry;
    statement::Entries::Age age;
  };

  std::vector<NamedBatch> named_batches() const;  // those of the newest list first
  Result<Taken> take_bundle(std::string_view envelope);
  void follow(const statement::TrustRoot& root, const std::string& list);

  attestation::TrustChain chain_;
  std::optional<Lists> lists_;
  std::vector<Lists> former_;  // at most one for each link of the chain
  statement::Batches batches_;
};

struct PolicySource {
  std::string text;
  std::string file;  // what errors call it
  attestation::ReadFile read;
};

// What the nodes of `[trust] quorum` have said.
struct Confirmation {
  std::uint64_t time_s = 0;  // when a threshold of them last held no newer list than the gateway
  // Of all lists that bind them. One timer can get a newest list signed that lacks some.
  std::vector<statement::RevocationEntry> entries = {};
};

struct TrustState {
  attestation::Policy policy;
  attestation::ProviderKeys tokens;
  attestation::Fact<attestation::KnownBundles> bundles;
  bool needs_revocation = true;
  std::optional<attestation::Revocations> revocations;
  BatchedCertificates batched = {};
  std::uint64_t list_confirmed_s = 0;

  // What is stale, or not there yet, is no error here: then everybody is denied, with a reason.
  // `configuration`: the policy does not load. `equivocation`: the chain of bundles has split, and
  // nothing that rests on it may be used, nor what was known before.
  static Result<std::shared_ptr<const TrustState>> of(const Config& config,
                                                      const PolicySource& policy,
                                                      const TrustTracker* trust,
                                                      const Confirmation& confirmation = {});

  // When the door shuts if nothing new is learned; the largest number if never.
  std::uint64_t open_until_s() const;
};

}  // namespace quorate::gateway
