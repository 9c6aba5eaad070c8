// What an index keeps of a ledger's records, and which records each search must then read.
//
// A search decides as it does without an index, from fewer records. Reading more is always harmless, so
// an index may give more than was asked for. It must never give less.
//
// Terms depend on no policy: a search turns the people into names, and those into terms.
// A change to the terms needs a new version in client/index/index.cpp.

#pragma once

#include "client/revocation/ledger_certificates.h"

namespace quorate::trust {

enum class Field : std::uint8_t {
  background,  // ceremonies. With the value `people`: changes of people
  fact,        // such as that a root signs a kind. A lookup finds the last record of every fact
  use,         // the same for facts about people, such as that a name has used a key
  time,        // every record. It has no value
  root,        // every approval of a certificate also has it without a value
  request,     // the first `request_prefix` bytes of its id
  document,
  code,
  person,  // person_term() of whoever asked or approved, or an ACME account
  key,     // the fingerprint of a certified key, or of one that asked for a certificate
  claim,   // requester::search_keys() of a token
  serial,  // as certs::Certificate has it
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
  certs::Kind kind = {};  // of a certificate
  bool is_serial_chosen = false;
};

RecordTerms terms_of(const record::Record& record, const FindText& text);

struct Query {
  std::set<Term> terms;
};

// Selects the records of all ledgers that have one of the terms, and shows them to `see`, if there is one.
using SeeSelected = std::function<void(const record::Record& record, const FindText& text)>;
using Select = std::function<Status(const Query& query, const SeeSelected& visit)>;

// All that LedgerCoverage learns from, and the logins that may have one of these names.
Query background_query(const Names& names = {});

// Both fail as `select` does, and with `too_large` where it is better to read everything.
// For Certificates, whose `last_ends` are then right only if nothing is sought. `people` are all names
// and credentials that may be of concern. Returns Sought::wholly_shown.
Result<std::set<record::Hash>> select_for(const Sought& targets, const Names& people,
                                          std::uint64_t now_s, const Select& select);
// For an Inventory, from which certs::select() then takes the same with this filter.
Status select_for(const certs::Filter& filter, std::uint64_t now_s, const Select& select);

}  // namespace quorate::trust
