// Reads the files in which cosign stores a signature, so that an auditor can trace it:
//
//   a Sigstore bundle with a DSSE envelope   `--bundle`, and `cosign download signature`
//   a bare DSSE envelope                     `cosign download attestation`, in the older format
//   {"Base64Signature": …, "Payload": …}     `cosign download signature`, in the older format
//   signature-N                              `skopeo copy … dir:FOLDER`, in the older format

#pragma once

#include <string_view>

#include "proto/statement/statement.h"

namespace quorate::attestation {

struct CosignSignature {
  statement::Cosign body;  // its payload has not been parsed
  Bytes signature;         // not verified
};

// True of every JSON object, so that no other reader takes a file that cosign would verify.
bool looks_like_cosign_signature(std::string_view text);

// Fails with `malformed` or `too_large`, also if the text could hold a second signature: a genuine
// one must not hide a forged one.
Result<CosignSignature> read_cosign_signature(std::string_view text);

}  // namespace quorate::attestation
