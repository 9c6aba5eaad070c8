#include "client/home/held_trust.h"

#include <set>
#include <utility>

#include "client/home/file.h"
#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"

namespace quorate::home {

using attestation::Envelope;
using attestation::HeldLists;
using attestation::TrustChain;

namespace {

constexpr std::size_t first_limit = 80;

// A list of another root, or of another name, is left alone.
Status take_stored(HeldLists& lists, const Path& file) {
  QUORATE_TRY(const std::optional<Envelope> stored, read_list(file));
  if (!stored) return Done{};
  const auto taken = lists.take(*stored);
  const bool is_of_another = !taken && (taken.error().code == Code::signature_invalid ||
                                        taken.error().code == Code::field_not_allowed);
  if (taken || is_of_another) return Done{};
  return fail(Code::configuration, file.string() + ": " + taken.error().message);
}

}  // namespace

Result<HeldTrust> HeldTrust::open(const Home& home) {
  HeldTrust held{TrustFolder(home.trust())};
  QUORATE_CHECK(held.read_chain());
  return held;
}

const TrustChain::Link* HeldTrust::newest_bundle() const {
  return chain_ && !chain_->links().empty() ? &chain_->links().back() : nullptr;
}

Path HeldTrust::split_file(int number) const {
  return folder_.folder() / ("split-" + std::to_string(number) + ".json");
}

Status HeldTrust::read_chain() {
  if (!is_there(first_file())) return Done{};
  QUORATE_TRY(std::string text, read_file(first_file(), first_limit));
  while (!text.empty() && text.back() == '\n') text.pop_back();
  const auto first = from_hex_exactly<32>(text);
  if (!first) {
    return fail(Code::configuration, first_file().string() + ":1: expected 64 hex digits");
  }
  chain_.emplace(*first);
  QUORATE_TRY(const std::vector<Envelope> bundles, folder_.bundles());
  for (const Envelope& envelope : bundles) {
    const auto taken = chain_->take(envelope);
    if (taken) continue;
    return fail(
        Code::configuration,
        folder_.folder().string() +
            " does not hold the chain of bundles that was put there: " + taken.error().message);
  }
  for (const int number : {1, 2}) {
    if (!is_there(split_file(number))) continue;
    QUORATE_TRY(const Envelope one, read_envelope(split_file(number), attestation::bundle_form));
    // Its failure is what these files are for: from now on trusted() says so.
    static_cast<void>(chain_->take(one));
  }
  return Done{};
}

Status HeldTrust::begin(const statement::Hash& first) {
  if (chain_ && chain_->first() == first) return Done{};
  if (chain_) {
    return fail(Code::usage, "this client follows the chain that begins with " +
                                 to_hex(chain_->first()) + "; to begin another, move " +
                                 folder_.folder().string() + " away");
  }
  QUORATE_CHECK(write_file(first_file(), to_hex(first) + "\n", 0644, Existing::refuse));
  chain_.emplace(first);
  return Done{};
}

Result<HeldTrust::Taken> HeldTrust::take_bundle(const Envelope& envelope) {
  if (!chain_) {
    return fail(Code::configuration, "this client follows no chain of trust bundles yet");
  }
  TrustChain next = *chain_;  // the disk first: what was taken is never forgotten
  const auto taken = next.take(envelope);
  if (!taken) {
    const bool is_new_split = next.split() && !chain_->split();
    chain_ = std::move(next);
    if (is_new_split) QUORATE_CHECK(keep_split());
    return Unexpected<Error>(taken.error());
  }
  if (*taken == TrustChain::Taken::known) return Taken::known;
  QUORATE_CHECK(folder_.write_bundle(next.links().back().contents.version, envelope));
  chain_ = std::move(next);
  return Taken::taken;
}

Status HeldTrust::keep_split() const {
  QUORATE_CHECK(write_envelope(split_file(1), chain_->split()->one));
  return write_envelope(split_file(2), chain_->split()->other);
}

Path HeldTrust::list_aside(const statement::RootId& root) const {
  return folder_.folder() / ("revocation-" + to_hex(root) + ".json");
}

Path HeldTrust::list_of(const statement::RootId& root) const {
  if (newest_bundle() == nullptr) return folder_.list();
  const statement::BundleContents& bundle = chain_->links().back().contents;
  return bundle.find(bundle.revocation_root)->root_id() == root ? folder_.list() : list_aside(root);
}

// What the bundle's root signs next takes the place of what a former one signed last; so that is
// laid aside first.
Status HeldTrust::remember_former(const statement::RootId& root, const std::string& list) {
  std::set<std::pair<statement::RootId, std::string>> seen{{root, list}};
  for (const TrustChain::Link& link : chain_->links()) {
    const statement::BundleContents& bundle = link.contents;
    const statement::TrustRoot& former = *bundle.find(bundle.revocation_root);
    const std::optional<statement::RootId> id = former.root_id();
    if (!id || !seen.emplace(*id, bundle.revocation_list).second) continue;
    HeldLists lists(former, bundle.revocation_list);
    QUORATE_CHECK(take_stored(lists, list_aside(*id)));
    const std::uint64_t aside = lists.number();
    QUORATE_CHECK(take_stored(lists, folder_.list()));
    if (lists.number() != aside) {
      QUORATE_CHECK(write_envelope(list_aside(*id), lists.envelopes().front()));
    }
    for (const statement::RevocationContents& newest : lists.contents()) {
      former_entries_.insert(former_entries_.end(), newest.entries.begin(), newest.entries.end());
    }
  }
  return Done{};
}

Status HeldTrust::follow(const statement::TrustRoot& root, const std::string& list) {
  const std::optional<statement::RootId> id = root.root_id();
  if (!id) return fail(Code::configuration, "the root " + root.name + " signs no revocation lists");
  lists_.emplace(root, list);
  followed_root_ = id;
  list_file_ = list_of(*id);
  former_entries_.clear();
  if (chain_ && list_file_ == folder_.list()) QUORATE_CHECK(remember_former(*id, list));
  QUORATE_CHECK(take_stored(*lists_, list_file_));
  const std::uint64_t in_place = lists_->number();
  QUORATE_CHECK(
      take_stored(*lists_, list_file_ == folder_.list() ? list_aside(*id) : folder_.list()));
  if (lists_->number() == in_place) return Done{};
  return write_envelope(list_file_, lists_->envelopes().front());
}

Status HeldTrust::keep_aside(const statement::RootId& root, const Envelope& envelope) const {
  QUORATE_TRY(const std::optional<Envelope> stored, read_list(list_aside(root)));
  QUORATE_TRY(const auto brought, statement::parse_revocation(envelope.payload));
  const auto before = statement::parse_revocation(stored ? stored->payload : Bytes());
  if (before && before->number >= brought.number) return Done{};
  return write_envelope(list_aside(root), envelope);
}

Result<HeldTrust::Taken> HeldTrust::take_list(const Envelope& envelope) {
  QUORATE_INVARIANT(lists_.has_value());
  HeldLists next = *lists_;
  QUORATE_TRY(const HeldLists::Taken taken, next.take(envelope));
  if (taken != HeldLists::Taken::newest) return Taken::known;
  // Of two with one number the first stays on disk: the nodes have both, and the next number has
  // the entries of both.
  if (next.number() > lists_->number()) QUORATE_CHECK(write_envelope(list_file_, envelope));
  lists_ = std::move(next);
  return Taken::taken;
}

}  // namespace quorate::home
