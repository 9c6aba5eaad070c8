// What an index keeps of a ledger's records, and which records each search must then read.
//
// A search decides as it does without an index, from fewer records. Reading more is always harmless, so
// an index may give more than was asked for. It must never give less.
//
//   TermFinder finder;                              once for each ledger
//   for (each record, in order) index.add(finder.terms_of(record, text));
//
//   QUORATE_TRY(const Sought narrowed, select_for(sought, roots, now_s, select));
//   LedgerSearch(narrowed, roots, now_s).run(read all that was selected, counted)
//
// A change to the terms needs a new version in client/index/index.cpp.

#pragma once

#include "client/revocation/issued_certificate.h"
#include "client/revocation/ledger_search.h"

namespace quorate::trust {

enum class Field : std::uint8_t {
  background,  // ceremonies and changes of people. It has no value
  fact,        // such as that a name has used a key. A lookup finds the last record of every fact
  time,        // every record. It has no value
  root,
  request,  // the first `request_prefix` bytes of its id
  document,
  code,
  person,  // person_term() of whoever asked or approved, or an ACME account
  key,     // the fingerprint of a certified key, or of one that asked for a certificate
  serial,
  name,    // in a certificate, in lower case
  erased,  // certificates without their statement or requester
};
inline constexpr std::size_t request_prefix = 8;

std::string person_term(std::string_view name);
std::string request_term(ByteView id);

struct Term {
  Field field;
  std::string value = {};
  // Of a record's terms: when its certificate ends at the latest, or 0; for `time`, when it was written.
  // A lookup passes over those with an earlier time than its own.
  std::uint64_t time_s = 0;

  friend auto operator<=>(const Term&, const Term&) = default;
};

struct RecordTerms {
  std::vector<Term> all = {};
  std::string requester = {};
  bool is_personal = false;  // a certificate of a person, and not of a server or a CA
  bool is_x509 = false;
  bool is_serial_chosen = false;
};

// Without the facts.
RecordTerms terms_of(const record::Record& record, const FindText& text);

class TermFinder {
 public:
  // What a token says depends on the policies before it. So whoever begins in the middle of a ledger
  // must give the earlier records of `background` first, at the latest before a record of this kind.
  static bool needs_policies(const record::Record& record);
  RecordTerms terms_of(const record::Record& record, const FindText& text);

 private:
  KnownPeople people_;
};

struct Query {
  std::set<Term> terms;
  std::set<std::string> except = {};  // requesters whose records are not wanted
};
// All that LedgerCoverage and see_people() learn from.
Query background_query();

// Selects the records of all ledgers that have one of the terms, and shows them to `see`, if there is one.
using SeeSelected = std::function<void(const record::Record& record, const FindText& text)>;
using Select = std::function<Status(const Query& query, const SeeSelected& see)>;

// Both fail as `select` does, and with `too_large` where it is better to read everything.
// For a LedgerSearch, whose `last_ends` are then right only if nothing is sought. Sets `wholly_shown`.
Result<Sought> select_for(Sought sought, const SearchedRoots& roots, std::uint64_t now_s,
                          const Select& select);
// For an Inventory, from which certs::select() then takes the same with this filter.
Status select_for(const certs::Filter& filter, const SearchedRoots& roots, std::uint64_t now_s,
                  const Select& select);

}  // namespace quorate::trust
