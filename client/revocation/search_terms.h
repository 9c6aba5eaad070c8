// Lets a search use an index instead of reading whole ledgers. `terms_of()` defines the terms under
// which a record is indexed, and `select_for()` defines the terms that each search looks up.
//
// The index only chooses records. The same code decides with or without it, and must reach the same
// result. An index may therefore return extra records, but must never omit one that matches.
//
// Terms do not depend on any policy, so a policy change leaves the index valid. A search resolves
// people to names first, and then looks up the terms for those names. Any change to the terms
// requires a new version in client/index/index.cpp.

#pragma once

#include "client/revocation/ledger_certificates.h"

namespace quorate::revocation {

enum class Field : std::uint8_t {
  background,  // ceremony records or, with the value `people`, changes to a policy's people
  fact,        // e.g. that a root signs a kind; a lookup returns the last record of every fact
  use,         // like `fact`, but about people, e.g. that a name has used a key
  time,        // on every record, with an empty value
  root,        // the root id; certificate approvals also have this field with an empty value
  request,     // the first `request_prefix` bytes of the request id
  document,
  code,
  person,  // `person_term()` of a requester, an approver or an ACME account
  key,     // the fingerprint of a certified key or of a requester's key
  claim,   // each of the `requester::search_keys()` of an ID token
  serial,  // in the format of `revocation::InventoryEntry::serial`
  name,    // a name in a certificate, in lower case
  erased,  // verdicts with a missing or unreadable author, or a certificate without a statement
};
inline constexpr std::size_t request_prefix = 8;

// Returns `name` cut to `max_name_size`, with `?` for each unprintable character.
std::string person_term(std::string_view name);
std::string request_term(ByteView id);

struct Term {
  Field field;
  std::string value = {};
  // In a record's term, this is the latest expiry of the approved certificate or access statement,
  // or 0 if there is none. For `Field::time`, it is when the record was written. In a query's term,
  // it is a lower bound: records with an earlier time are skipped.
  std::uint64_t time_s = 0;

  friend auto operator<=>(const Term&, const Term&) = default;
};

struct RecordTerms {
  std::vector<Term> all = {};
  CertificateKind kind = {};  // meaningful only if the record approves a certificate
  bool is_serial_chosen = false;
};

RecordTerms terms_of(const ledger::Record& record, const FindText& text);

struct Query {
  std::set<Term> terms;
};

using SelectionVisitor = std::function<void(const ledger::Record& record, const FindText& text)>;
// Adds to the selection the records, from all ledgers, that match any term of `query`. It also
// passes them to `visit`, unless that is empty.
using Select = std::function<Status(const Query& query, const SelectionVisitor& visit)>;

// Returns a query for all records that `LedgerCoverage` needs, and for the logins that may have one
// of `names`.
Query background_query(const Names& names = {});

// Selects the records that `Certificates` needs, and returns the value for
// `CertificateQuery::wholly_shown`. `people` are all names and credentials that may be relevant.
// With this selection, `Remarks::last_ends` is accurate only if `targets.revoked` is empty.
//
// Fails as `select` does, or with `too_large` if the caller should read all records instead.
Result<std::set<ledger::Hash>> select_for(const CertificateQuery& targets, const Names& people,
                                          std::uint64_t now_s, const Select& select);
// Selects the records that an `Inventory` needs for `revocation::select_certificates()` to give the
// same result with `filter` as it would from all records. Fails like the overload above.
Status select_for(const CertificateFilter& filter, std::uint64_t now_s, const Select& select);

}  // namespace quorate::revocation
