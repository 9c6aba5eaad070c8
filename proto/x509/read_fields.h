// What a certificate or a CSR says of its holder, in the terms of fields.h: for renewals, and for
// requests that other programs wrote. A leaf that says the same is
//
//   Leaf{{key, said.subject}, said.names, validity, said.usages.value_or(Usages::both)}
//
// if `said.lost` is empty. The values are as they stand there, so check_form() may still refuse them.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "proto/x509/fields.h"

namespace quorate::x509 {

struct SaidFields {
  Attributes subject;       // in its order, in UTF-8 whatever the types of its strings were
  std::vector<Name> names;  // each once; hosts, also those of mailboxes, in lower case
  // None without an extendedKeyUsage, which verifiers read as every usage, and where that names
  // neither a TLS server nor a client: then `lost` has what it names.
  std::optional<Usages> usages;
  bool is_ca = false;
  // What peers may know the holder by or use it for, and no Leaf can say. Printable ASCII:
  // `businessCategory=Bank`, `a name of the type directoryName`, `the usage codeSigning`.
  std::vector<std::string> lost;
  // The short names of the extensions that no leaf of ours has, such as `certificatePolicies`.
  std::vector<std::string> other_extensions;
};

// Of one certificate or one PKCS#10 request, in DER. Verifies nothing. `too_large` above 64 KiB;
// `malformed`, also where an extension that matters here is damaged or appears twice.
[[nodiscard]] Result<SaidFields> read_fields(ByteView der);

}  // namespace quorate::x509
