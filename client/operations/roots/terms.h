// What `root create`, `root deal` and `root import` share for a root of purpose x509-ca.
//
//   add_terms_options(command, options);
//   QUORATE_TRY(proposal.terms, terms_of(options, purpose));
//   announce_terms(console, proposal.terms);
//   ...the ceremony...
//   QUORATE_CHECK(certify_new_root(client, record, signers));

#pragma once

#include "client/operations/roots/signers.h"
#include "client/x509/existing_ca.h"

namespace quorate::cli {

struct TermsOptions {
  std::string subject;
  std::vector<std::string> scope;
  std::string validity;
  std::string crl;
  bool is_issuing = false;

  friend bool operator==(const TermsOptions&, const TermsOptions&) = default;
};

// --subject, --scope, -V, --crl, --issuing
void add_terms_options(CLI::App& command, TermsOptions& options);

// Encoded. Empty for every other purpose, with which none of the options may stand.
[[nodiscard]] CommandResult<Bytes> terms_of(const TermsOptions& options, std::string_view purpose);
// For an import: the certificate's, with --crl and --issuing; --scope may narrow its scope.
[[nodiscard]] CommandResult<Bytes> terms_of(const TermsOptions& options,
                                            const x509::ExistingCa& ca);

// The terms in words, and what can't be changed afterwards. Nothing where there are none.
void announce_terms(const Console& console, ByteView terms);

// Has every member sign the root's own certificate, and publishes it. Nothing for a root without terms.
[[nodiscard]] CommandResult<Done> certify_new_root(Client& client,
                                                   const ceremony::EpochRecord& record,
                                                   const Signers& signers);

}  // namespace quorate::cli
