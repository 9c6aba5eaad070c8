#include "client/revocation/ledger_search.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::revocation {
namespace {

using statement::RevocationType;

PeopleSource& source_for(PeopleSources& sources, const Ledger& ledger) {
  auto known = sources.find(ledger.identity);
  if (known == sources.end())
    known = sources.emplace(ledger.identity, PeopleSource{ledger.node, ledger.identity}).first;
  known->second.is_fresh |= ledger.is_fresh;
  return known->second;
}

// Returns the epochs whose members may vote on who is who: the recent epochs of the roots that sign
// certificates, and the last epoch of every root.
std::vector<Coverage::Epoch> believed_epochs(const Coverage& coverage, const SearchedRoots& roots) {
  std::vector<Coverage::Epoch> believed;
  for (const auto& [root, epochs] : coverage.epochs) {
    for (const auto& [number, epoch] : epochs) {
      if (epoch.is_recent) believed.push_back(epoch);
    }
  }
  for (const RootPast& past : roots.pasts) {
    if (!past.epochs.empty()) believed.push_back({past.epochs.back().members, true, 0});
  }
  return believed;
}

// Resolves `target` to a person, and adds that person's names, addresses and keys to the query.
// Each one that is new gets an entry in the report that lasts as long as the target's.
void add_other_names(const Revocable& target, CertificateQuery& query, SearchReport& report) {
  const std::string& text = target.value;
  std::vector<Person> matches = report.persons.called(text);
  // If the text could mean several people, only the one who has exactly that name is expanded. If
  // there is none, the text is taken literally. The caller tells the user about the others.
  if (matches.empty() || (matches.size() > 1 && !matches.front().requesters.contains(text)))
    matches = {Person{text}};
  Person& person = matches.front();
  const bool is_credential = text.find(':') != text.npos;
  if (!is_credential && text.find('@') != text.npos) person.addresses.insert(in_lower_case(text));
  revocation::Found& found = report.found;
  const auto add = [&](RevocationType type, const Names& values, const char* label) {
    for (const std::string& value : values) {
      if (!query.other_names.insert(value).second) continue;
      found.names.push_back({type, target.until, value});
      found.needs_another_search |= type == RevocationType::person;
      report.remarks.about[value] = label + text;
    }
  };
  add(RevocationType::person, person.requesters, "the same person as ");
  add(RevocationType::person, person.addresses, "the address or account of ");
  add(RevocationType::key, person.keys, "a key of ");
  found.accounts.merge(person.addresses);
  for (const auto& [identity, people_source] : report.persons.people_sources()) {
    for (const std::string& issuer : people_source.policy.issuers_with_login()) {
      const auto is_from_issuer = [&](const std::string& name) {
        return name.starts_with(issuer + ":");
      };
      found.rests_on_addresses |=
          !is_credential && std::ranges::none_of(person.requesters, is_from_issuer);
    }
  }
}

// Reports a gap if too few current policies are known to have found all of a person's names. If t
// members of a root give the person another name, any n - t + 1 policies include one that has it.
// The gap is omitted if the report already has one.
void find_unknown_policies(const SearchedRoots& roots, const revocation::Counted& counted,
                           SearchReport& report) {
  const PeopleSources& sources = report.persons.people_sources();
  for (const RootPast& past : roots.pasts) {
    if (past.epochs.empty() || !counted.contains(past.epochs.back().root_id())) continue;
    const ceremony::EpochRecord& root = past.epochs.back();
    Gap gap{root.root, root.members.epoch};
    for (const ceremony::Member& member : root.members.members) {
      const auto source = sources.find(member.identity);
      if (source == sources.end() || !source->second.is_fresh ||
          !source->second.policy.is_complete())
        gap.missing.push_back(name_of(roots.node_names, member.identity));
    }
    gap.why = "this home lacks some of the people in the policies of " + joined(gap.missing);
    gap.lacks_people = true;
    if (gap.missing.size() >= root.members.threshold && report.found.gaps.empty())
      report.found.gaps.push_back(std::move(gap));
  }
}

}  // namespace

Result<PeopleSources> read_people_sources(const OpenLedgers& open, const Names& names,
                                          LedgerCoverage* coverage) {
  Query query = background_query(names);
  query.terms.insert({{Field::background, "people"}, {Field::use}});
  const ReadLedgers read = open([&](const Select& select) { return select(query, {}); });
  PeopleSources sources;
  // For each ledger, the version of its issuer settings when its first ID token was seen.
  std::map<PeopleSource*, std::uint64_t> first_issuers;
  const auto see_authors = [&](const Ledger& ledger, const ledger::Record& record) {
    PeopleSource& source = source_for(sources, ledger);
    for (const Author& author : authors_of(record, ledger.text)) {
      source.see(author, record.time_ms);
      if (author.credential && author.credential->token)
        first_issuers.emplace(&source, source.policy.issuers_version());
    }
  };
  QUORATE_CHECK(read([&](const Ledger& ledger, const ledger::Record& record) {
    if (coverage != nullptr) coverage->see(ledger, record);
    const auto* change = std::get_if<ledger::People>(&record.body);
    if (change == nullptr) return see_authors(ledger, record);
    for (const ledger::Hash& hash : {change->before, change->now}) {
      const Bytes* const text = ledger.text(hash);
      source_for(sources, ledger).policy.see(hash, text != nullptr ? *text : ByteView());
    }
  }));
  // Nodes refuse logins by their current issuer settings, so names that were derived from a token
  // under earlier settings are only guesses. If a ledger's settings changed after its first token,
  // its logins are marked as guesses (time 0), and the tokens are read again under the final
  // settings.
  std::erase_if(first_issuers,
                [](auto& entry) { return entry.first->policy.issuers_version() == entry.second; });
  for (const auto& [people_source, version] : first_issuers) {
    for (auto& [subject, logins] : people_source->logins) {
      for (auto& [login, time_ms] : logins) time_ms = 0;
    }
  }
  if (!first_issuers.empty()) QUORATE_CHECK(read(see_authors));
  return sources;
}

Result<SearchReport> search_ledgers(CertificateQuery& query, const SearchedRoots& roots,
                                    std::uint64_t now_s, const OpenLedgers& open,
                                    const revocation::Counted& counted,
                                    const containers::Capacity& capacity) {
  SearchReport report;
  Persons& persons = report.persons;
  const Names& revoked = query.other_names = query.people();
  if (!revoked.empty()) {
    LedgerCoverage coverage(roots.pasts, roots.node_names, now_s);
    QUORATE_TRY(PeopleSources sources, read_people_sources(open, revoked, &coverage));
    persons = {std::move(sources), believed_epochs(coverage.finish(counted), roots), query.spared};
  }
  for (const Revocable& target : query.revoked) {
    if (target.type == RevocationType::person && !names_one_certificate(target))
      add_other_names(target, query, report);
  }
  // The search also covers every credential that any policy ever assigned to the revoked names.
  Names related = revoked;
  for (const std::string& name : revoked) related.merge(persons.credentials_ever(name));
  for (const std::string& key : related) {
    const auto has_used = [&](const auto& entry) { return entry.second.users.contains(key); };
    if (!requester::is_key(key) || revoked.contains(key)) continue;
    const std::string owner = persons.owner_of(key);
    if (revoked.contains(owner) ? std::ranges::any_of(persons.people_sources(), has_used)
                                : owner == key)
      report.remarks.former_keys.push_back(printable(key));
  }

  CertificateQuery narrowed = query;
  const ReadLedgers read = open([&](const Select& select) -> Status {
    QUORATE_TRY(narrowed.wholly_shown, select_for(query, related, now_s, select));
    return Done{};
  });
  Certificates certificates(narrowed, roots, now_s, capacity);
  LedgerCoverage seen(roots.pasts, roots.node_names, now_s);
  const auto visit = [&](const Ledger& ledger, const ledger::Record& record) {
    PeopleSource& source = source_for(persons.people_sources(), ledger);
    seen.see(ledger, record);
    certificates.see(record, source, ledger.text);
    if (revoked.empty()) return;
    const auto approved =
        is_certificate(record) ? read_approval(record, ledger.text) : std::nullopt;
    for (const Author& author : authors_of(record, ledger.text)) {
      source.see(author, record.time_ms);
      if (approved && approved->ends_s > now_s) persons.check_requester(author, revoked);
    }
  };
  QUORATE_CHECK(read(visit));
  QUORATE_TRY(const bool reads_again, certificates.needs_another_pass());
  if (reads_again) QUORATE_CHECK(read(visit));

  Coverage coverage = seen.finish(counted);
  report.found.in_doubt = persons.take_doubts(revoked);
  QUORATE_CHECK(certificates.add_entries(coverage, persons.people_sources(), report));
  if (!revoked.empty()) find_unknown_policies(roots, counted, report);
  for (const auto& [identity, people_source] : persons.people_sources())
    report.people.see(people_source);
  report.all_gaps = std::move(coverage.gaps);
  return report;
}

TypedId check_typed_id(const Reading& reading, const SearchReport& report,
                       const std::set<statement::RootId>& open_roots) {
  using Verdict = TypedId::Verdict;
  const auto is_open_root = [&](const statement::RootId& id) {
    return open_roots.contains(id) || report.remarks.with_erased_serials.contains(id) ||
           std::ranges::count(report.all_gaps, id, &Gap::root_id) > 0;
  };
  if (reading.source == Reading::Source::other || report.remarks.about.contains(reading.what.value))
    return {Verdict::known};
  bool is_open = !report.all_gaps.empty();
  if (const auto named = statement::certificate_in({reading.what.type, 0, reading.what.value})) {
    for (const x509::Serial* serial : {&named->serial, &reading.as_decimal}) {
      const auto match = report.remarks.x509_serials.find(*serial);
      if (match != report.remarks.x509_serials.end()) return {Verdict::mistyped, match->second};
    }
    if (!reading.doubt.empty()) return {Verdict::unknown};
    is_open = is_open_root(named->root_id);
  } else if (reading.what.type == statement::RevocationType::serial) {
    const auto serial = statement::parse_serial(reading.what.value);
    is_open = serial && is_open_root(serial->root_id);
  }
  return {is_open || reading.source == Reading::Source::insisted ? Verdict::unchecked
                                                                 : Verdict::unknown};
}

}  // namespace quorate::revocation
