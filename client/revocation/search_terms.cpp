#include "client/revocation/search_terms.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/statement/x509.h"

namespace quorate::revocation {
namespace {

// bounds the request ids that a search has in memory
constexpr std::size_t max_requests = 500'000;

std::string as_term(ByteView bytes) { return std::string(text_of(bytes)); }

// Adds the terms of an approved certificate. Returns its latest possible expiry, or 0 if
// `read_approval()` rejects the record.
std::uint64_t add_certificate_terms(const ledger::Record& record, const FindText& text,
                                    RecordTerms& terms) {
  const auto& verdict = std::get<ledger::Verdict>(record.body);
  // This fact tells `LedgerCoverage` which kinds of certificate the root signs.
  terms.all.push_back({Field::fact, as_term(verdict.root_id) + static_cast<char>(verdict.kind)});
  terms.kind =
      is_x509(statement::Kind{verdict.kind}) ? CertificateKind::x509 : CertificateKind::ssh_host;
  const std::optional<Approved> approved = read_approval(record, text, terms.kind);
  if (!approved) return 0;
  terms.kind = approved->kind;
  terms.is_serial_chosen = has_chosen_serial(approved->requested_kind);
  terms.all.insert(terms.all.end(), {{Field::root}, {Field::serial, approved->serial}});
  terms.all.push_back({approved->is_erased ? Field::erased : Field::key, approved->key});
  for (const std::string& name : approved->names)
    terms.all.push_back({Field::name, in_lower_case(name)});
  return approved->ends_s;
}

Term name_term(const std::string& name, std::uint64_t time_s = 0) {
  return {requester::is_key(name) ? Field::key : Field::person, person_term(name), time_s};
}

void add_author_terms(const Author& author, RecordTerms& terms) {
  terms.all.push_back({Field::person, person_term(author.name.empty() ? "erased" : author.name)});
  if (author.name.empty() || !is_printable(author.name) || !author.credential)
    terms.all.push_back({Field::erased});
  std::string use = author.name + "\n" + (author.credential ? author.credential->id : "");
  if (author.credential && author.credential->token) {
    for (const std::string& key : search_keys(*author.credential))
      terms.all.push_back({Field::claim, key});
    // Many claims differ in every token, and would make each login a separate fact. So a claim's
    // value is included only if it is `true` or looks like an address, as those seldom change.
    use.append("\n").append(author.credential->token->issuer.value_or(""));
    for (const auto& [claim, values] : author.credential->token->claims) {
      const std::string value = values.size() == 1 ? values.front() : "";
      use.append("\n").append(claim);
      if (value == "true" || value.find('@') != value.npos) use.append("=").append(value);
    }
  } else if (author.credential && author.is_requester()) {
    terms.all.push_back(name_term(author.credential->id));
  }
  terms.all.push_back({Field::use, std::move(use)});
}

class RequestSelector {
 public:
  explicit RequestSelector(const Select& select) : select_(select) {}

  // Selects the records that match `query`, and then every ledger's records of the same requests,
  // so that conflicting claims are seen too. `visit` receives the certificate approvals among them.
  Status add(const Query& query, const SelectionVisitor& visit = {}) {
    Query requests;
    QUORATE_CHECK(select_(query, [&](const ledger::Record& record, const FindText&) {
      const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
      if (verdict != nullptr && !is_full() && ids_.insert(verdict->request_id).second)
        requests.terms.insert({Field::request, request_term(verdict->request_id)});
    }));
    if (is_full())
      return fail(Code::too_large,
                  "the search matches " + std::to_string(max_requests) +
                      " or more signing requests, which is too many for an indexed search");
    return select_(requests, [&](const ledger::Record& record, const FindText& text) {
      const auto* verdict = std::get_if<ledger::Verdict>(&record.body);
      if (visit && is_certificate(record) && ids_.contains(verdict->request_id))
        visit(record, text);
    });
  }
  std::set<ledger::Hash> take_ids() { return std::move(ids_); }

 private:
  bool is_full() const { return ids_.size() >= max_requests; }

  const Select& select_;
  std::set<ledger::Hash> ids_;
};

Query query_for(const CertificateQuery& targets, std::uint64_t living_s) {
  Query query;
  for (const x509::Serial& serial : targets.other_serials)
    query.terms.insert({Field::serial, to_hex(serial)});
  for (const Revocable& target : targets.revoked) {
    if (names_one_certificate(target)) {
      const auto named = statement::certificate_in({target.type, 0, target.value});
      const std::string serial =
          named ? to_hex(named->serial) : target.value.substr(target.value.rfind(':') + 1);
      query.terms.insert({{Field::serial, serial}, {Field::serial, ""}});
    } else if (target.type == statement::RevocationType::key) {
      query.terms.insert({Field::key, target.value, living_s});
    } else if (const auto id = from_hex_exactly<32>(target.value)) {
      query.terms.insert({Field::request, request_term(*id)});
    }
  }
  return query;
}

}  // namespace

std::string person_term(std::string_view name) {
  std::string term(name.substr(0, max_name_size));
  for (char& c : term) c = is_printable(c) ? c : '?';
  return term;
}

std::string request_term(ByteView id) { return as_term(id.first(request_prefix)); }

RecordTerms terms_of(const ledger::Record& record, const FindText& text) {
  RecordTerms terms;
  terms.all.reserve(16);
  if (const auto* verdict = std::get_if<ledger::Verdict>(&record.body)) {
    terms.all.push_back({Field::root, as_term(verdict->root_id)});
    terms.all.push_back({Field::request, request_term(verdict->request_id)});
    if (verdict->document != ledger::Hash{})
      terms.all.push_back({Field::document, as_term(verdict->document)});
    if (verdict->code != 0) terms.all.push_back({Field::code, std::to_string(verdict->code)});
    const std::vector<Author> authors = authors_of(record, text);
    for (const Author& author : authors) add_author_terms(author, terms);
    if (std::ranges::none_of(authors, &Author::is_requester)) terms.all.push_back({Field::erased});
    const std::uint64_t end_s = is_certificate(record) ? add_certificate_terms(record, text, terms)
                                                       : access_end_s(*verdict);
    for (Term& term : terms.all) term.time_s = end_s;
  } else if (std::holds_alternative<ledger::Ceremony>(record.body)) {
    terms.all.push_back({Field::background});
  } else if (std::holds_alternative<ledger::People>(record.body)) {
    terms.all.push_back({Field::background, "people"});
  }
  terms.all.push_back({Field::time, "", record.time_ms / 1000});
  return terms;
}

Query background_query(const Names& names) {
  Query query{{{Field::background}, {Field::fact}}};
  for (const std::string& name : names)
    query.terms.insert({Field::claim, requester::search_key(name)});
  return query;
}

Result<std::set<ledger::Hash>> select_for(const CertificateQuery& targets, const Names& people,
                                          std::uint64_t now_s, const Select& select) {
  const std::uint64_t living_s = now_s - std::min(now_s, clock_tolerance_s);
  Query first = query_for(targets, living_s);
  if (targets.revoked.empty()) first.terms.insert({Field::root, "", living_s});
  for (const std::string& name : people) {
    first.terms.insert(name_term(name, living_s));
    first.terms.insert({Field::claim, requester::search_key(name), living_s});
  }
  Query related;  // other certificates for the same key, and other uses of a chosen serial
  RequestSelector requests(select);
  QUORATE_CHECK(requests.add(first, [&](const auto& record, const FindText& text) {
    const RecordTerms terms = terms_of(record, text);
    for (const Term& term : terms.all) {
      if (term.field == Field::serial && terms.is_serial_chosen)
        related.terms.insert({term.field, term.value});
      const Term living{term.field, term.value, living_s};
      if (term.field == Field::key && (is_x509(terms.kind) || !people.empty()) &&
          !first.terms.contains(living))
        related.terms.insert(living);
    }
  }));
  QUORATE_CHECK(requests.add(related));
  QUORATE_CHECK(requests.add({{{Field::erased, "", living_s}}}));
  QUORATE_CHECK(select(background_query(people), {}));
  return requests.take_ids();
}

Status select_for(const CertificateFilter& filter, std::uint64_t now_s, const Select& select) {
  const std::uint64_t since_s = earliest_end_s(filter, now_s);
  Query first;
  const bool is_unfiltered = filter.who.empty() && filter.name.empty();
  if (!filter.who.empty()) {
    first.terms.insert({Field::person, person_term(filter.who), since_s});
    for (const std::string& name : filter.other_names)
      first.terms.insert({Field::person, person_term(name), since_s});
  } else if (!filter.name.empty()) {
    const std::string host = in_lower_case(filter.name);
    first.terms.insert({Field::name, host, since_s});
    for (std::size_t dot = host.find('.'); dot != host.npos; dot = host.find('.', dot + 1))
      first.terms.insert({Field::name, "*" + host.substr(dot), since_s});
  } else if (since_s == 0) {
    return fail(Code::too_large, "a search for all certificates can't use the ledger index");
  }
  if (is_unfiltered) first.terms.insert({Field::root, "", since_s});
  // Possible renewals are found by requester for personal certificates, and by name for all others.
  Query renewals;
  const auto add_renewal_terms = [&](const ledger::Record& record, const FindText& text) {
    const RecordTerms terms = terms_of(record, text);
    for (const Term& term : terms.all) {
      const Term wanted{term.field, term.value, since_s};
      if (term.field == (is_personal(terms.kind) ? Field::person : Field::name) &&
          !first.terms.contains(wanted))
        renewals.terms.insert(wanted);
    }
  };
  RequestSelector requests(select);
  QUORATE_CHECK(requests.add(first, is_unfiltered ? SelectionVisitor() : add_renewal_terms));
  QUORATE_CHECK(requests.add(renewals));
  QUORATE_CHECK(requests.add({{{Field::erased, "", now_s}}}));
  return select(background_query(), {});
}

}  // namespace quorate::revocation
