// Reads the files in which cosign stores a signature, so that an auditor can trace it:
//
//   a Sigstore bundle with a DSSE envelope   `--bundle`, and `cosign download signature`
//   a bare DSSE envelope                     `cosign download attestation`, in the older format
//   {"Base64Signature": …, "Payload": …}     `cosign download signature`, in the older format

#pragma once

#include <optional>
#include <string_view>

#include "proto/statement/statement.h"

namespace quorate::attestation {

struct CosignSignature {
  statement::Cosign body;  // its payload has not been parsed
  Bytes signature;         // not verified
};

// None if the text is not a JSON object. Fails with `malformed` or `too_large` if it is another one,
// or has several signatures: a genuine one must not hide a forged one.
Result<std::optional<CosignSignature>> read_cosign_signature(std::string_view text);

}  // namespace quorate::attestation
