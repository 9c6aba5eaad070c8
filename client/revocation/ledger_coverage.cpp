#include "client/revocation/ledger_coverage.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "platform/text/strings.h"
#include "proto/statement/kinds.h"

namespace quorate::revocation {
namespace {

bool signs_certificates(const ceremony::EpochRecord& root) {
  return std::ranges::any_of(statement::kinds, [&](const statement::KindInfo& kind) {
    return kind.is_certificate && kind.purpose == root.purpose;
  });
}

bool is_same_quorum(const ceremony::MemberSet& left, const ceremony::MemberSet& right) {
  return left.threshold == right.threshold && left.members == right.members;
}

}  // namespace

std::string name_of(const NodeNames& names, const ed25519::Point& node) {
  return names.contains(node) ? names.at(node) : to_hex(node.bytes()).substr(0, 16);
}

const Coverage::Epoch* Coverage::find(const statement::RootId& root_id, std::uint64_t epoch) const {
  const auto root = epochs.find(root_id);
  if (root == epochs.end()) return nullptr;
  const auto found = root->second.find(epoch);
  return found == root->second.end() ? nullptr : &found->second;
}

const Coverage::Epoch* Coverage::deciding(const statement::RootId& root_id,
                                          std::uint64_t epoch) const {
  if (const Epoch* own = find(root_id, epoch); own != nullptr && own->is_recent) return own;
  const auto root = epochs.find(root_id);
  return root == epochs.end() ? nullptr : &root->second.rbegin()->second;
}

LedgerCoverage::LedgerCoverage(std::vector<RootPast> pasts, NodeNames names, std::uint64_t now_s)
    : names_(std::move(names)), now_s_(now_s) {
  for (RootPast& past : pasts) {
    std::vector<ceremony::EpochRecord>& epochs = past.epochs;
    // Epoch 0 represents an imported key before its import, when there was no ledger.
    std::erase_if(epochs, [](const auto& epoch) { return epoch.members.epoch == 0; });
    if (epochs.empty() || !signs_certificates(epochs.front())) continue;
    std::sort(epochs.begin(), epochs.end(),
              [](const auto& left, const auto& right) { return is_newer(right, left); });
    epochs.erase(std::unique(epochs.begin(), epochs.end()), epochs.end());
    for (std::size_t index = 0; index < epochs.size(); ++index)
      indexes_[epochs[index].transcript] = {roots_.size(), index};
    roots_.push_back({std::move(past)});
  }
}

void LedgerCoverage::see(const Ledger& ledger, const ledger::Record& record) {
  names_.try_emplace(ledger.identity, ledger.node);
  if (ledger.is_fresh) fresh_.insert(ledger.identity);
  if (const auto* verdict = std::get_if<ledger::Verdict>(&record.body)) {
    if (verdict->decision == ledger::Decision::approve &&
        statement::Kind{verdict->kind} == statement::Kind::x509_long)
      with_long_certificates_.insert(verdict->root_id);
  }
  const auto* step = std::get_if<ledger::Ceremony>(&record.body);
  if (step == nullptr) return;
  const bool is_activation = step->event == ledger::CeremonyEvent::activated;
  const bool is_confirm = step->event == ledger::CeremonyEvent::confirm;
  if (!is_activation && !is_confirm && step->event != ledger::CeremonyEvent::removed) return;
  const auto found = indexes_.find(step->object);
  if (found == indexes_.end()) return;
  Root& root = roots_[found->second.first];
  const std::size_t index = found->second.second;
  const Root::Since seen{index, record.time_ms / 1000};
  Root::Since& since = root.retained_since.try_emplace(ledger.identity, seen).first->second;
  since = {std::min(since.record_position, seen.record_position),
           std::min(since.time_s, seen.time_s)};
  if (is_confirm) return;
  root.reached[ledger.identity] = std::max(root.reached[ledger.identity], index);
  if (is_activation && root.past.epochs[index].members.find(ledger.identity) != nullptr)
    root.activated[index][ledger.identity] = record.time_ms / 1000;
}

// Returns true if a certificate that the root issued at `time_s` could still be valid.
bool LedgerCoverage::is_recent_time(const Root& root, std::uint64_t time_s) const {
  const bool is_long = with_long_certificates_.contains(root.past.epochs.front().root_id());
  return time_s >= now_s_ ||
         now_s_ - time_s < (is_long ? x509::max_leaf_validity_s : longest_certificate_s);
}

// Returns true if the epoch began so recently that certificates of its predecessor may still be
// valid. A reshare's epoch number is the time of its proposal, but the leader may have delayed the
// activation. A later time is believed only if a threshold of the new members recorded one, so that
// no member can cause a gap alone.
bool LedgerCoverage::began_recently(const Root& root, std::size_t index) const {
  const ceremony::MemberSet& member_set = root.past.epochs[index].members;
  if (is_recent_time(root, member_set.epoch)) return true;
  const auto times = root.activated.find(index);
  return times != root.activated.end() &&
         std::ranges::count_if(times->second, [&](const auto& activation) {
           return is_recent_time(root, activation.second);
         }) >= member_set.threshold;
}

// Returns the names of the epoch's members that have no complete ledger copy, as the header defines
// it. A copy must also cover the directly preceding epochs with the same members and threshold.
std::vector<std::string> LedgerCoverage::unread(const Root& root, std::size_t index,
                                                const revocation::Counted& counted) const {
  const ceremony::EpochRecord& epoch = root.past.epochs[index];
  const auto holders = counted.find(epoch.root_id());
  std::size_t first = index;
  while (first > 0 && is_same_quorum(root.past.epochs[first - 1].members, epoch.members)) --first;
  std::vector<std::string> missing;
  for (const ceremony::Member& member : epoch.members.members) {
    const ed25519::Point& node = member.identity;
    const auto reached = root.reached.find(node);
    const bool has_left = reached != root.reached.end() && reached->second > index;
    const bool has_stopped = holders == counted.end() || holders->second.contains(node);
    const auto since = root.retained_since.find(node);
    const bool reaches_back =
        since != root.retained_since.end() &&
        (since->second.record_position <= first || !is_recent_time(root, since->second.time_s));
    if (reaches_back && (has_left || (has_stopped && fresh_.contains(node)))) continue;
    missing.push_back(name_of(names_, node));
  }
  return missing;
}

// Adds the root's epochs to `out`, with a gap wherever the unread members could have signed alone.
//
// A refresh keeps the members, and its epoch number does not tell when it happened. So consecutive
// epochs with the same members and threshold are evaluated together, by the last of them: a node
// that has left the last has left them all.
void LedgerCoverage::cover(const Root& root, const revocation::Counted& counted,
                           Coverage& out) const {
  const std::vector<ceremony::EpochRecord>& epochs = root.past.epochs;
  bool is_recent = true;
  std::vector<std::string> missing;
  for (std::size_t index = epochs.size(); index-- > 0;) {
    const ceremony::EpochRecord& epoch = epochs[index];
    const ceremony::MemberSet& member_set = epoch.members;
    const bool is_newest = index + 1 == epochs.size();
    if (is_newest || !is_same_quorum(member_set, epochs[index + 1].members)) {
      is_recent = is_newest || began_recently(root, index + 1);
      missing = unread(root, index, counted);
      if (is_recent && missing.size() >= member_set.threshold) {
        const std::size_t all = member_set.members.size();
        out.gaps.push_back(
            {epoch.root, member_set.epoch, missing,
             "for epoch " + std::to_string(member_set.epoch) + " of " + epoch.root + " it takes " +
                 std::to_string(all - member_set.threshold + 1) + " of its " + std::to_string(all) +
                 " members' ledgers, and there is no complete copy of " + joined(missing),
             epoch.root_id()});
      }
    }
    out.epochs[epoch.root_id()].try_emplace(member_set.epoch,
                                            Coverage::Epoch{member_set, is_recent, missing.size()});
  }
}

// Adds a gap if unknown earlier epochs may have issued certificates that are still valid. Every
// reshare before an epoch was proposed before the time that the epoch's number gives, so it is
// enough to check when the oldest traced epoch began.
void LedgerCoverage::find_untraced(const Root& root, Coverage& out) const {
  const RootPast& past = root.past;
  if (past.is_whole) return;
  std::size_t index = past.epochs.size() - 1;
  while (past.traced_from > 0 && index > 0 &&
         past.epochs[index - 1].members.epoch >= past.traced_from) {
    --index;
  }
  const ceremony::EpochRecord& oldest = past.epochs[index];
  if (oldest.members.epoch == 1 || !began_recently(root, index)) return;
  out.gaps.push_back({oldest.root,
                      oldest.members.epoch,
                      {},
                      "neither this home nor a node that answered knows who held " + oldest.root +
                          " before epoch " + std::to_string(oldest.members.epoch),
                      oldest.root_id()});
}

Coverage LedgerCoverage::finish(const revocation::Counted& counted) const {
  Coverage out;
  for (const Root& root : roots_) {
    cover(root, counted, out);
    find_untraced(root, out);
  }
  return out;
}

}  // namespace quorate::revocation
