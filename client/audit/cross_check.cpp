#include "client/audit/cross_check.h"

#include <algorithm>
#include <tuple>

#include "crypto/base/hex.h"
#include "platform/text/strings.h"
#include "proto/statement/kinds.h"

namespace quorate::audit {
namespace {

// How many of the latest events that two nodes share must agree on how far their clocks are apart.
constexpr std::size_t shared_events = 8;
// Of one request in one ledger, so many approvals are looked at. An honest node writes one.
constexpr std::size_t max_repeats = 1000;

struct Entry {
  Approved approved;
  const LedgerSource* ledger_source;
};

bool is_for_the_same(const Approved& approved, const Approved& other) {
  return std::tie(approved.root_id, approved.document, approved.kind, approved.not_after) ==
         std::tie(other.root_id, other.document, other.kind, other.not_after);
}

std::uint64_t distance(std::uint64_t a, std::uint64_t b) { return a > b ? a - b : b - a; }

class CrossCheck {
 public:
  CrossCheck(const std::vector<LedgerSource>& sources,
             const std::vector<ceremony::EpochRecord>& roots,
             const std::set<ed25519::Point>& retired, const IsUsable& is_usable)
      : sources_(sources), retired_(retired), is_usable_(is_usable) {
    for (const ceremony::EpochRecord& root : roots)
      roots_[root.root_id()].emplace(root.members.epoch, &root);
  }

  Result<CrossReport> run(const Decisions& decisions) {
    const containers::Capacity capacity = decisions.spill_capacity().quarter();
    report_.findings = containers::Sorted<Finding>(capacity);
    report_.unsettled = containers::Sorted<Unsettled>(capacity);
    report_.refused = containers::Sorted<Disputed>(capacity);
    QUORATE_CHECK(decisions.all().each(
        [this](const Decisions::LedgerDecision& decision) { take(decision); }));
    end_request();
    compare_clocks();
    QUORATE_CHECK(report_.findings.status());
    QUORATE_CHECK(report_.unsettled.status());
    QUORATE_CHECK(report_.refused.status());
    return std::move(report_);
  }

 private:
  using Entries = std::vector<Entry>;

  // Those of one request come together, one ledger after the other.
  void take(const Decisions::LedgerDecision& decision) {
    const auto ledger_source = std::ranges::find(sources_, decision.ledger, &LedgerSource::ledger);
    if (ledger_source == sources_.end()) return;
    if (decision.request_id != request_id_) end_request();
    request_id_ = decision.request_id;
    if (!decision.approved) {
      declined_.insert(ledger_source->node.identity);
      return;
    }
    repeats_ =
        !entries_.empty() && entries_.back().ledger_source == &*ledger_source ? repeats_ + 1 : 1;
    const bool differs =
        !entries_.empty() && !is_for_the_same(entries_.front().approved, *decision.approved);
    // No number of repeats hides a second document.
    if (repeats_ > max_repeats && (has_two_documents_ || !differs)) return;
    has_two_documents_ |= differs;
    entries_.push_back({*decision.approved, &*ledger_source});
    entries_.back().approved.request_id = decision.request_id;
  }

  void end_request() {
    std::ranges::sort(entries_, [](const Entry& a, const Entry& b) {
      return std::tie(a.ledger_source->node.name, a.approved.index) <
             std::tie(b.ledger_source->node.name, b.approved.index);
    });
    if (!entries_.empty()) compare_entries(entries_);
    entries_.clear();
    declined_.clear();
    has_two_documents_ = false;
  }

  void report(const Finding& finding) { report_.findings.add(finding, finding.kind); }

  void find(Kind kind, std::string description, const Entries& entries) {
    Finding finding{kind, {}, std::move(description), {}, {}};
    finding.subject = to_hex(entries.front().approved.request_id);
    for (const Entry& entry : entries) {
      const std::string& name = entry.ledger_source->node.name;
      if (std::ranges::find(finding.nodes, name) == finding.nodes.end()) {
        finding.nodes.push_back(name);
      }
      finding.records.push_back({name, entry.approved.index});
    }
    report(finding);
  }

  // All that the ledgers say of one request.
  void compare_entries(const Entries& entries) {
    const Approved& first = entries.front().approved;
    if (has_two_documents_) {
      find(Kind::two_documents,
           "the request " + to_hex(first.request_id) +
               " was approved for two documents: one of them was never asked for",
           entries);
      return;
    }
    const auto root = roots_.find(first.root_id);
    if (root == roots_.end()) {
      ++report_.unknown_roots;
    } else {
      count(root->second, entries);
    }
  }

  void count(const Epochs& epochs, const Entries& entries) {
    std::vector<Approval> approvals;
    std::uint64_t time_ms = 0;
    for (const Entry& entry : entries) {
      approvals.push_back(
          {entry.ledger_source->node.identity, entry.approved.epoch, entry.approved.not_after});
      time_ms = std::max(time_ms, entry.approved.time_ms);
    }
    const std::vector<EpochCount> counts = count_approvals(epochs, approvals);
    if (counts.empty() || counts.front().is_enough()) {
      ++(counts.empty() ? report_.unknown_epochs : report_.settled);
      return;
    }
    const ceremony::EpochRecord& root = *counts.front().record;
    const std::size_t needed = root.members.threshold;
    std::set<std::string> approved;
    for (const LedgerSource& source : sources_) {
      if (counts.front().approved.contains(source.node.identity)) approved.insert(source.node.name);
    }
    const Approved& first = entries.front().approved;
    const bool may_come = std::ranges::any_of(
        counts, [&](const auto& count) { return may_be_elsewhere(count, time_ms); });
    std::set<ed25519::Point> refusing = declined_;
    for (const Entry& entry : entries) refusing.erase(entry.ledger_source->node.identity);
    const auto is_ruled_out = [&](const EpochCount& count) {
      const ceremony::MemberSet& member_set = count.record->members;
      return std::ranges::count_if(member_set.members, [&](const ceremony::Member& member) {
               return !refusing.contains(member.identity);
             }) < member_set.threshold;
    };
    std::vector<std::string> refused;
    std::vector<std::string> silent;
    for (const LedgerSource& source : sources_) {
      const std::string& name = source.node.name;
      if (root.members.find(source.node.identity) == nullptr || approved.contains(name)) continue;
      (refusing.contains(source.node.identity) ? refused : silent).push_back(name);
    }
    const bool is_impossible = std::ranges::all_of(counts, is_ruled_out);
    const bool may_be_at_retired =
        !is_impossible &&
        std::ranges::any_of(unread(counts.front(), time_ms),
                            [&](const auto& node) { return retired_.contains(node); });
    const auto* const kind = find_kind(statement::Kind{first.kind});
    const bool is_refused_certificate = kind != nullptr && kind->is_certificate &&
                                        !refused.empty() && !may_come && !may_be_at_retired;
    const bool is_disputed = !approved.empty() && (is_impossible || is_refused_certificate);
    if (may_come && !is_disputed) {
      report_.unsettled.add({first.request_id, root.root, approved.size(), needed});
      return;
    }
    const bool is_usable =
        !may_be_at_retired &&
        std::ranges::any_of(entries, [&](const Entry& entry) { return could_be_used(entry); });
    if (is_usable && report_.revocable.size() < max_revocable)
      report_.revocable.insert(to_hex(first.request_id));
    if (is_disputed) {
      report_.refused.add(
          {first.request_id, root.root, {approved.begin(), approved.end()}, refused});
      if (!is_usable) return;
    }
    std::string description = "the request " + to_hex(first.request_id) + " for the root " +
                              root.root + " was approved by " + joined_or(approved, "nobody") +
                              ", and " + std::to_string(needed) + " are needed";
    if (!refused.empty()) description += "; " + joined(refused) + " refused it";
    if (!silent.empty()) description += "; there is no record of it at " + joined(silent);
    description +=
        may_be_at_retired
            ? ". The record may be with a retired node whose ledger was not pulled since"
            : ". A failed request looks like this, but the ledgers can't prove that it failed";
    find(Kind::too_few_ledgers, std::move(description), entries);
  }

  bool could_be_used(const Entry& entry) const {
    const auto& text = entry.ledger_source->text;
    return is_usable_ && is_usable_(entry.approved, text ? text(request_id_) : nullptr);
  }

  // The members that may have an approval which is not here: their ledgers were never pulled, or
  // last before that time.
  std::vector<ed25519::Point> unread(const EpochCount& counted, std::uint64_t time_ms) const {
    std::vector<ed25519::Point> out;
    for (const ceremony::Member& member : counted.record->members.members) {
      const auto ledger_source = std::ranges::find_if(sources_, [&](const LedgerSource& other) {
        return other.node.identity == member.identity;
      });
      if (ledger_source == sources_.end() ||
          (!counted.approved.contains(member.identity) &&
           ledger_source->pulled_at_s * 1000 < time_ms + clock_skew_ms)) {
        out.push_back(member.identity);
      }
    }
    return out;
  }

  // A later pull may bring enough approvals.
  bool may_be_elsewhere(const EpochCount& counted, std::uint64_t time_ms) const {
    std::vector<ed25519::Point> open = unread(counted, time_ms);
    std::erase_if(open, [&](const ed25519::Point& node) { return retired_.contains(node); });
    return counted.approved.size() + open.size() >= counted.record->members.threshold;
  }

  struct Common {
    std::uint64_t earlier_ms;  // the time that the first of the two wrote
    std::uint64_t later_ms;    // and the second
  };

  // What both wrote down within moments of each other, if their clocks agree: requests, and steps
  // of ceremonies.
  static std::vector<Common> in_common(const LedgerSource& a, const LedgerSource& b) {
    std::map<Hash, std::uint64_t> requests;
    for (const Approved& approved : a.recent) {
      requests.emplace(approved.request_id, approved.time_ms);
    }
    std::map<std::pair<Hash, ledger::CeremonyEvent>, std::uint64_t> steps;
    for (const Shared& step : a.shared)
      steps.emplace(std::pair(step.ceremony, step.event), step.time_ms);
    std::vector<Common> common;
    for (const Approved& approved : b.recent) {
      const auto found = requests.find(approved.request_id);
      if (found != requests.end()) common.push_back({found->second, approved.time_ms});
    }
    for (const Shared& step : b.shared) {
      const auto found = steps.find({step.ceremony, step.event});
      if (found != steps.end()) common.push_back({found->second, step.time_ms});
    }
    std::ranges::sort(common, std::greater<>(), [](const Common& times) {
      return std::max(times.earlier_ms, times.later_ms);
    });
    if (common.size() > shared_events) common.resize(shared_events);
    return common;
  }

  // A request may be sent again hours later, to other nodes; so one of them proves nothing. But
  // where all of the latest are apart in the same direction, it is the clocks.
  void compare(const LedgerSource& a, const LedgerSource& b) {
    const std::vector<Common> common = in_common(a, b);
    if (common.empty()) return;
    const bool a_is_ahead = common.front().earlier_ms > common.front().later_ms;
    std::uint64_t min_distance_ms = distance(common.front().earlier_ms, common.front().later_ms);
    for (const Common& times : common) {
      if ((times.earlier_ms > times.later_ms) != a_is_ahead) return;
      min_distance_ms = std::min(min_distance_ms, distance(times.earlier_ms, times.later_ms));
    }
    if (min_distance_ms <= clock_skew_ms) return;
    const std::string& ahead = a_is_ahead ? a.node.name : b.node.name;
    const std::string& behind = a_is_ahead ? b.node.name : a.node.name;
    report(Finding{
        Kind::clocks_disagree,
        {a.node.name, b.node.name},
        "the clock of " + ahead + " is at least " + std::to_string(min_distance_ms / 1000) +
            " s ahead of that of " + behind + ", by the last " + std::to_string(common.size()) +
            " events that both recorded",
        {},
        {},
        std::to_string(common.front().earlier_ms) + " " + std::to_string(common.front().later_ms)});
  }

  void compare_clocks() {
    for (std::size_t i = 0; i < sources_.size(); ++i) {
      const LedgerSource& source = sources_[i];
      // Against our own: nobody can have written records after we read them.
      if (source.latest_ms > source.pulled_at_s * 1000 + clock_skew_ms) {
        report(Finding{Kind::clocks_disagree,
                       {source.node.name},
                       source.node.name + " wrote a record " +
                           std::to_string((source.latest_ms - source.pulled_at_s * 1000) / 1000) +
                           " s after it was pulled from it, by this machine's clock",
                       {},
                       {},
                       std::to_string(source.latest_ms)});
      }
      for (std::size_t j = i + 1; j < sources_.size(); ++j) compare(source, sources_[j]);
    }
  }

  const std::vector<LedgerSource>& sources_;
  const std::set<ed25519::Point>& retired_;
  const IsUsable& is_usable_;
  std::map<ByteArray<32>, Epochs> roots_;
  CrossReport report_;

  // Of the request at hand.
  Hash request_id_ = {};
  Entries entries_;
  std::set<ed25519::Point> declined_;  // with a record of that
  std::size_t repeats_ = 0;            // of the last ledger
  bool has_two_documents_ = false;
};

}  // namespace

DecisionCallback Decisions::of_ledger(std::uint32_t ledger) {
  return [this, ledger](const Hash& request_id, const Approved* approved) {
    LedgerDecision decision{request_id, ledger, {}};
    if (approved != nullptr) decision.approved = *approved;
    all_.add_by_first(decision, request_id, ledger);
  };
}

Result<CrossReport> cross_check(const std::vector<LedgerSource>& sources,
                                const Decisions& decisions,
                                const std::vector<ceremony::EpochRecord>& roots,
                                const std::set<ed25519::Point>& retired,
                                const IsUsable& is_usable) {
  return CrossCheck(sources, roots, retired, is_usable).run(decisions);
}

std::vector<EpochCount> count_approvals(const Epochs& epochs,
                                        const std::vector<Approval>& approvals) {
  std::set<std::uint64_t> named;
  for (const Approval& approval : approvals) {
    if (epochs.contains(approval.epoch)) named.insert(approval.epoch);
  }
  if (named.empty()) return {};
  std::vector<EpochCount> counts;
  const ceremony::MemberSet* before = nullptr;
  for (auto it = epochs.lower_bound(*named.begin()); it != epochs.end(); ++it) {
    const ceremony::MemberSet& member_set = it->second->members;
    const bool is_refresh = before != nullptr && before->threshold == member_set.threshold &&
                            before->members == member_set.members;
    before = &member_set;
    if (is_refresh && !named.contains(member_set.epoch)) continue;  // it would count the same again
    EpochCount count{it->second, {}};
    bool may_be_later = member_set.epoch <= *named.rbegin();
    for (const Approval& approval : approvals) {
      // The epoch of a reshare is the time at which it was proposed.
      const bool has_lasted =
          approval.epoch < member_set.epoch && member_set.epoch < approval.not_after;
      may_be_later = may_be_later || has_lasted;
      if ((approval.epoch == member_set.epoch || has_lasted) &&
          member_set.find(approval.node) != nullptr) {
        count.approved.insert(approval.node);
      }
    }
    if (!may_be_later) break;
    counts.push_back(std::move(count));
    if (counts.back().is_enough()) return {counts.back()};
  }
  std::ranges::stable_sort(counts, {}, [](const EpochCount& count) {
    return count.record->members.threshold - count.approved.size();
  });
  return counts;
}

}  // namespace quorate::audit
