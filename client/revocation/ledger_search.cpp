#include "client/revocation/ledger_search.h"

namespace quorate::trust {

LedgerSearch::LedgerSearch(const Sought& sought, const SearchedRoots& roots, std::uint64_t now_s,
                           const spill::Room& room)
    : coverage_(roots.pasts, roots.node_names, now_s),
      certificates_(sought, now_s, roots.ssh, roots.x509, room) {}

Witness& LedgerSearch::witness_of(const Ledger& ledger) {
  auto known = witnesses_.find(ledger.identity);
  if (known == witnesses_.end())
    known = witnesses_.emplace(ledger.identity, Witness{ledger.node, ledger.identity}).first;
  return known->second;
}

Result<LedgerSearch::Report> LedgerSearch::run(const ReadLedgers& read,
                                               const revocation::Counted& counted) {
  QUORATE_CHECK(
      read([this](const Ledger& ledger, const record::Record& one) { see(ledger, one); }));
  QUORATE_TRY(const bool reads_again, certificates_.needs_another_pass());
  if (reads_again) {
    QUORATE_CHECK(read([this](const Ledger& ledger, const record::Record& one) {
      certificates_.see(one, witness_of(ledger), ledger.text);
    }));
  }
  return finish(counted);
}

void LedgerSearch::see(const Ledger& ledger, const record::Record& record) {
  Witness& witness = witness_of(ledger);
  coverage_.see(ledger, record);
  certificates_.see(record, witness, ledger.text);
  if (const auto* verdict = std::get_if<record::Verdict>(&record.body)) {
    for (const record::SeenEvidence& evidence : verdict->evidence) {
      if (const Bytes* name = ledger.text(evidence.person)) people_.see_name(text_of(*name));
    }
  }
  const auto* change = std::get_if<record::People>(&record.body);
  if (change == nullptr) return;
  for (const record::Hash& veil : {change->before, change->now}) {
    const Bytes* const policy = ledger.text(veil);
    newest_policies_[ledger.identity] = policy == nullptr ? Bytes() : *policy;
    if (policy == nullptr) continue;
    people_.see_policy(*policy, KnownPeople::Age::former);
    witness.people.see_policy(*policy, KnownPeople::Age::former);
  }
}

Result<LedgerSearch::Report> LedgerSearch::finish(const revocation::Counted& counted) {
  Coverage coverage = coverage_.finish(counted);
  // The last policy of a node that has left is no longer in force.
  std::set<ed25519::Point> former;
  std::set<ed25519::Point> present;
  for (const auto& [root, epochs] : coverage.epochs) {
    for (const auto& [number, epoch] : epochs) {
      for (const ceremony::Member& member : epoch.side.members)
        (number == epochs.rbegin()->first ? present : former).insert(member.identity);
    }
  }
  for (const auto& [node, policy] : newest_policies_) {
    if (present.contains(node) || !former.contains(node)) people_.see_policy(policy);
  }
  QUORATE_TRY(Certificates::Entries entries, certificates_.entries(coverage, witnesses_, people_));
  return Report{std::move(entries), std::move(coverage.gaps), std::move(people_)};
}

}  // namespace quorate::trust
