#include "client/gateway/trust_state.h"

#include <algorithm>
#include <limits>

#include "proto/statement/root_id.h"

namespace quorate::gateway {

using attestation::KnownBundles;
using attestation::Policy;

namespace {

Result<TrustTracker::Taken> take_list(attestation::StoredLists& lists,
                                      const attestation::Envelope& envelope) {
  QUORATE_TRY(const auto outcome, lists.take(envelope));
  return outcome == attestation::StoredLists::Taken::newest ? TrustTracker::Taken::newer
                                                            : TrustTracker::Taken::nothing;
}

bool is_of(const statement::BatchName& name, const std::vector<ssh::PublicKey>& roots) {
  return std::ranges::any_of(
      roots, [&](const ssh::PublicKey& key) { return statement::root_id_of(key) == name.root_id; });
}

attestation::Fact<KnownBundles> known_bundles(const Config& config, const TrustTracker* trust) {
  if (!config.needs_bundle) return attestation::NotRequired{};
  if (trust == nullptr || trust->chain().links().empty()) return attestation::Unknown{};
  return trust->chain().recent();
}

Result<Policy> load_policy(const Config& config, const PolicySource& source,
                           const TrustTracker* trust) {
  QUORATE_TRY(const bool needs_bundle, Policy::needs_bundle(source.text, source.file));
  if (!needs_bundle) return Policy::load(source.text, source.file, source.read);
  if (!config.needs_bundle) {
    return fail(Code::configuration, source.file +
                                         " lists no roots: they come from the trust bundle, which "
                                         "gateway.toml disables; list the roots in the policy, or "
                                         "take `bundle` out of not_demanded");
  }
  if (trust == nullptr || trust->chain().links().empty()) {
    return fail(Code::configuration,
                source.file + " lists no roots, and there is no trust bundle to take them from");
  }
  return Policy::load(source.text, source.file, trust->chain().links().back().contents);
}

}  // namespace

bool BatchedCertificates::names(std::string_view entry, std::uint64_t now_s) const {
  const statement::EntryExpiry ends = entries.find(statement::RevocationType::person, entry);
  return ends.on_newest > 0 || now_s < ends.until;
}

Result<TrustTracker::Taken> TrustTracker::take(Kind kind, std::string_view text) {
  if (kind == Kind::bundle) return take_bundle(text);
  if (!lists_) {
    return fail(Code::configuration,
                "the revocation list can't be verified yet: the gateway has no trust bundle to "
                "name the revocation root");
  }
  QUORATE_TRY(const attestation::Envelope envelope,
              attestation::parse_envelope(bytes_of(text), attestation::revocation_form));
  return take_list(lists_->stored_lists, envelope);
}

Result<TrustTracker::Taken> TrustTracker::take_again(Kind kind, std::string_view text) {
  Result<Taken> outcome = take(kind, text);
  if (outcome || kind == Kind::bundle) return outcome;
  QUORATE_TRY(const attestation::Envelope envelope,
              attestation::parse_envelope(bytes_of(text), attestation::revocation_form));
  for (Lists& former : former_) {
    if (const auto again = take_list(former.stored_lists, envelope)) return again;
  }
  return outcome;
}

Result<TrustTracker::Taken> TrustTracker::take_bundle(std::string_view text) {
  QUORATE_TRY(const attestation::Envelope envelope,
              attestation::parse_envelope(bytes_of(text), attestation::bundle_form));
  QUORATE_TRY(const auto outcome, chain_.take(envelope));
  if (outcome == attestation::TrustChain::Taken::known) return Taken::nothing;
  const statement::BundleContents& bundle = chain_.links().back().contents;
  const statement::TrustRoot* root = bundle.find(bundle.revocation_root);
  if (root == nullptr || !root->key) {
    return fail(Code::malformed,
                "the trust bundle that the quorum published names no root with a public key for "
                "its revocation list");
  }
  follow(*root, bundle.revocation_list);
  return Taken::newer;
}

// A list of the same root must not go back, whatever bundles come, and though another root's
// counted in between.
void TrustTracker::follow(const statement::TrustRoot& root, const std::string& list) {
  if (lists_ && lists_->are_by(*root.key, list)) return;
  if (lists_) former_.push_back(*std::move(lists_));
  const auto known = std::ranges::find_if(
      former_, [&](const Lists& former) { return former.are_by(*root.key, list); });
  if (known == former_.end()) {
    lists_ = Lists{*root.key, list, attestation::StoredLists(root, list)};
  } else {
    lists_ = std::move(*known);
    former_.erase(known);
  }
}

std::vector<statement::RevocationEntry> TrustTracker::former_entries() const {
  std::vector<statement::RevocationEntry> out;
  for (const Lists& former : former_) {
    for (const statement::RevocationContents& list : former.stored_lists.contents()) {
      out.insert(out.end(), list.entries.begin(), list.entries.end());
    }
  }
  return out;
}

std::vector<TrustTracker::NamedBatch> TrustTracker::named_batches() const {
  using Age = statement::Entries::Age;
  std::vector<NamedBatch> out;
  if (!lists_) return out;
  std::uint64_t issued_s = 0;
  for (const statement::RevocationContents& list : lists_->stored_lists.contents()) {
    issued_s = list.issued;
    for (const statement::RevocationEntry& entry : list.entries) {
      if (const auto name = batch_in(entry)) out.push_back({*name, entry, Age::newest});
    }
  }
  // A former root's list is never replaced, so its batches must end by their time.
  for (const statement::RevocationEntry& entry : former_entries()) {
    const auto name = batch_in(entry);
    if (name && entry.until > issued_s) out.push_back({*name, entry, Age::older});
  }
  return out;
}

Result<TrustTracker::Taken> TrustTracker::take_batch(ByteView bytes) {
  std::map<statement::Hash, statement::RootId> named;
  for (const NamedBatch& batch : named_batches())
    named.emplace(batch.name.hash, batch.name.root_id);
  const statement::Hash hash = statement::batch_hash(bytes);
  const auto wanted = named.find(hash);
  if (wanted == named.end() || batches_.contains(hash)) return Taken::nothing;
  QUORATE_TRY(statement::Batch batch, statement::decode_batch(bytes));
  if (batch.root_id != wanted->second)
    return fail(Code::malformed,
                "the quorum's revocation list names this batch of revocations under a different "
                "root than the batch itself does; whoever made the list is faulty or malicious, "
                "and refetching won't help: tell the quorum's operators");
  std::erase_if(batches_, [&](const auto& entry) { return !named.contains(entry.first); });
  batches_.emplace(hash, std::make_shared<const statement::Batch>(std::move(batch)));
  return Taken::newer;
}

std::vector<statement::BatchName> TrustTracker::lacking_batches(
    const std::vector<ssh::PublicKey>& roots) const {
  std::vector<statement::BatchName> out;
  for (const NamedBatch& batch : named_batches()) {
    if (!batches_.contains(batch.name.hash) && is_of(batch.name, roots)) out.push_back(batch.name);
  }
  return out;
}

BatchedCertificates TrustTracker::batched(const std::vector<ssh::PublicKey>& roots) const {
  BatchedCertificates out;
  for (const NamedBatch& batch : named_batches()) out.entries.add(batch.entry, batches_, batch.age);
  for (const statement::BatchName& name : lacking_batches(roots))
    out.lacking.emplace(name.root_id, name.hash);
  return out;
}

Result<std::shared_ptr<const TrustState>> TrustState::of(const Config& config,
                                                         const PolicySource& source,
                                                         const TrustTracker* trust,
                                                         const Confirmation& confirmation) {
  if (trust != nullptr && trust->chain().split()) {
    return fail(Code::equivocation,
                "two trust bundles were signed with the same version: nobody is let in until an "
                "operator has found out why");
  }
  QUORATE_TRY(Policy policy, load_policy(config, source, trust));
  QUORATE_TRY(attestation::ProviderKeys tokens, attestation::ProviderKeys::of(policy));
  std::optional<attestation::Revocations> revocations;
  BatchedCertificates batched;
  if (config.needs_revocation && trust != nullptr && trust->lists() != nullptr &&
      trust->lists()->number() > 0) {
    std::vector<statement::RevocationEntry> others = trust->former_entries();
    others.insert(others.end(), confirmation.entries.begin(), confirmation.entries.end());
    QUORATE_TRY(revocations, attestation::Revocations::of(trust->lists()->contents(), others));
    batched = trust->batched(config.tls_roots);
  }
  return std::make_shared<const TrustState>(TrustState{
      std::move(policy), std::move(tokens), known_bundles(config, trust), config.needs_revocation,
      std::move(revocations), std::move(batched), confirmation.time_s});
}

std::uint64_t TrustState::open_until_s() const {
  std::uint64_t until = std::numeric_limits<std::uint64_t>::max();
  if (const auto* known = std::get_if<KnownBundles>(&bundles)) until = known->expires_s;
  if (std::holds_alternative<attestation::Unknown>(bundles)) until = 0;
  if (!needs_revocation) return until;
  return revocations ? std::min(until, revocations->next_update()) : 0;
}

}  // namespace quorate::gateway
