// Reads from an artifact or a request which bytes were signed, and by which root. Opens no ledger.

#pragma once

#include <optional>
#include <string>

#include "client/operations/base/client.h"
#include "client/operations/releases/release_signatures.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

struct Traced {
  std::string what;  // `SSH user certificate`, `file signature`
  record::Hash root_id;
  record::Hash document;
  std::optional<record::Hash> request_id;           // of a request; an artifact does not have it
  std::string problem;                              // the signature that does not hold; else empty
  ReleaseSignatures unattributed = {};              // of a release, in the place of all above
  std::optional<record::Hash> first_document = {};  // minisign's first of two
  // Of X.509, where only the pinned root says whose it is, or what a request's document is.
  Bytes x509_document = {};
  std::optional<statement::Statement> x509_statement = {};
  std::string names = {};  // that it certifies
  std::optional<statement::Statement> openpgp_statement =
      {};                   // its document depends on the root, too
  bool is_package = false;  // what else a root for rpm has signed is a repomd.xml
};

// `of` is the signed file for a detached signature; by default it is the signature's name without
// `.sig`. Fails with `usage` for an unknown format, or if the signed file is missing.
[[nodiscard]] CommandResult<Traced> read_traced(const Path& file, const std::optional<Path>& of);

// Finds the root that signed a release, an X.509 certificate or a CRL. Fails if none of `roots` did.
[[nodiscard]] CommandResult<Traced> attribute(Traced traced,
                                              const std::vector<ceremony::EpochRecord>& roots);

}  // namespace quorate::operations
