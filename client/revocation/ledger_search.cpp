#include "client/revocation/ledger_search.h"

#include <algorithm>

namespace quorate::trust {

LedgerSearch::LedgerSearch(const Sought& sought, const SearchedRoots& roots, std::uint64_t now_s,
                           const spill::Capacity& room)
    : spared_(sought.spared),
      coverage_(roots.pasts, roots.node_names, now_s),
      certificates_(sought, now_s, roots.ssh, roots.x509, room) {
  for (const Revocable& one : sought.revoked) {
    if (one.type == statement::RevocationType::person && !names_one_certificate(one))
      sought_people_.emplace(one.value, one.until);
  }
  for (const RootPast& past : roots.pasts) {
    if (!past.epochs.empty()) newest_epochs_.push_back({past.epochs.back().members, true, 0});
  }
}

Result<LedgerSearch::Report> LedgerSearch::run(const ReadLedgers& read,
                                               const revocation::Counted& counted) {
  QUORATE_CHECK(
      read([this](const Ledger& ledger, const record::Record& one) { see(ledger, one); }));
  QUORATE_TRY(const bool reads_again, certificates_.needs_another_pass());
  if (reads_again) {
    QUORATE_CHECK(read([this](const Ledger& ledger, const record::Record& one) {
      certificates_.see(one, witness_of(witnesses_, ledger), ledger.text);
    }));
  }
  return finish(counted);
}

void LedgerSearch::see(const Ledger& ledger, const record::Record& record) {
  coverage_.see(ledger, record);
  certificates_.see(record, witness_of(witnesses_, ledger), ledger.text);
  if (!sought_people_.empty()) see_people(witnesses_, ledger, record);
  const auto* change = std::get_if<record::People>(&record.body);
  if (change == nullptr) return;
  for (const record::Hash& salted_hash : {change->before, change->now}) {
    const Bytes* const policy = ledger.text(salted_hash);
    newest_policies_[ledger.identity] = policy == nullptr ? Bytes() : *policy;
    if (policy == nullptr) continue;
    people_.see_policy(*policy, KnownPeople::Age::former);
  }
}

Result<LedgerSearch::Report> LedgerSearch::finish(const revocation::Counted& counted) {
  Coverage coverage = coverage_.finish(counted);
  // The last policy of a node that has left is no longer in force.
  std::set<ed25519::Point> former;
  std::set<ed25519::Point> present;
  std::vector<Coverage::Epoch> believed;
  for (const auto& [root, epochs] : coverage.epochs) {
    for (const auto& [number, epoch] : epochs) {
      if (epoch.is_recent) believed.push_back(epoch);
      for (const ceremony::Member& member : epoch.side.members)
        (number == epochs.rbegin()->first ? present : former).insert(member.identity);
    }
  }
  for (const auto& [node, policy] : newest_policies_) {
    if (present.contains(node) || !former.contains(node)) people_.see_policy(policy);
  }
  QUORATE_TRY(Certificates::Entries entries, certificates_.entries(coverage, witnesses_, people_));
  for (const auto& [identity, witness] : witnesses_) {
    for (const std::string& name : witness.people.names()) people_.see_name(name);
  }
  believed.insert(believed.end(), newest_epochs_.begin(), newest_epochs_.end());
  Report report{std::move(entries), std::move(coverage.gaps), std::move(people_),
                Persons(witnesses_, believed, spared_)};
  add_other_names(report);
  return report;
}

void LedgerSearch::add_other_names(Report& report) const {
  using statement::RevocationType;
  revocation::Found& found = report.found;
  std::set<std::string> taken;
  for (const auto& sought : sought_people_) taken.insert(sought.first);
  for (const auto& sought : sought_people_) {
    const std::string& text = sought.first;
    std::vector<Person> meant = report.persons.called(text);
    // Of several, only the one whom a policy calls so. The caller says who the others are.
    if (meant.empty() || (meant.size() > 1 && !meant.front().requesters.contains(text)))
      meant = {Person{text}};
    const Person& person = meant.front();
    const auto add = [&](RevocationType type, const Person::Names& values, const char* what) {
      const std::size_t before = found.names.size();
      for (const std::string& value : values) {
        if (!taken.insert(value).second) continue;
        found.names.push_back({type, sought.second, value});
        report.remarks.about[value] = what + text;
      }
      return found.names.size() > before;
    };
    found.needs_another_search |=
        add(RevocationType::person, person.requesters, "the same person as ");
    add(RevocationType::person, person.addresses, "the address or account of ");
    found.accounts.insert(person.addresses.begin(), person.addresses.end());
    add(RevocationType::key, person.keys, "a key of ");
    if (text.find(':') == std::string::npos)
      found.rests_on_addresses |= report.persons.may_have_unknown_subject(person.requesters);
    for (revocation::Doubt& doubt : report.persons.doubts_about(person, text)) {
      if (std::ranges::count(found.in_doubt, doubt.certificate, &revocation::Doubt::certificate) ==
          0)
        found.in_doubt.push_back(std::move(doubt));
    }
  }
}

TypedIds::TypedIds(const LedgerSearch::Report& report, const SearchedRoots& roots,
                   std::set<statement::RootId> open_roots)
    : report_(report), open_roots_(std::move(open_roots)) {
  const std::set<statement::RootId>& erased = report.remarks.with_erased_serials;
  open_roots_.insert(erased.begin(), erased.end());
  for (const revocation::Gap& gap : report.all_gaps) {
    if (const auto root = roots.ssh.find(gap.root); root != roots.ssh.end())
      open_roots_.insert(root->second);
    for (const X509Root& root : roots.x509) {
      if (root.name == gap.root) open_roots_.insert(root.id);
    }
  }
}

TypedIds::Checked TypedIds::check(const Reading& read) const {
  if (read.source == Reading::Source::other || report_.remarks.about.contains(read.what.value))
    return {Verdict::known};
  bool is_open = !report_.all_gaps.empty();
  if (const auto named = statement::certificate_in({read.what.type, 0, read.what.value})) {
    for (const x509::Serial* serial : {&named->serial, &read.as_decimal}) {
      const auto meant = report_.remarks.x509_serials.find(*serial);
      if (meant != report_.remarks.x509_serials.end()) return {Verdict::mistyped, meant->second};
    }
    if (!read.doubt.empty()) return {Verdict::unknown};
    is_open = open_roots_.contains(named->root_id);
  } else if (read.what.type == statement::RevocationType::serial) {
    const auto serial = statement::parse_serial(read.what.value);
    is_open = serial && open_roots_.contains(serial->root_id);
  }
  return {is_open || read.source == Reading::Source::insisted ? Verdict::unchecked
                                                              : Verdict::unknown};
}

}  // namespace quorate::trust
