// What an artifact or a request says by itself, before anybody looks into a ledger: what was to be
// signed, and under which root.

#pragma once

#include <optional>
#include <string>

#include "client/operations/base/client.h"
#include "client/operations/releases/release_signatures.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/record/record.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

struct Traced {
  std::string what;  // `SSH user certificate`, `file signature`
  record::Hash root_id;
  record::Hash document;
  std::optional<record::Hash> request_id;  // of a request; an artifact does not have it
  std::string problem;                     // the signature that does not hold; else empty
  ReleaseSignatures unattributed = {};     // of a release, in the place of all above
  std::optional<record::Hash> first_document =
      {};  // minisign's, where `document` is of the comment
  // Of X.509, where only the pinned root says whose it is, or what a request's document is.
  Bytes x509_document = {};
  std::optional<statement::Statement> x509_statement = {};
  std::string names = {};  // that it certifies
};

// `of`: the file that a .sig is a signature of; without it the .sig's own name less `.sig`. `usage`
// where the file is none of these, or that other file is not there.
[[nodiscard]] CommandResult<Traced> read_traced(const Path& file, const std::optional<Path>& of);

// Of a release, an X.509 certificate or a CRL: finds the root that signed it. Fails where none of these did.
[[nodiscard]] CommandResult<Traced> attribute(Traced traced,
                                              const std::vector<ceremony::EpochRecord>& roots);

}  // namespace quorate::operations
