// Kind 51: what cosign signs for a container image or an attestation. See docs/protocol/cosign.md.
//
// The statement carries cosign's whole JSON payload, so that nodes judge what verifiers will read.
// The payload is not canonical, because its blanks and order differ between releases of cosign.
// Verifiers written in Go match member names in any letter case. To keep them from reading anything
// else than the nodes did, every object that matters may have only its known members, each once.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proto/statement/statement.h"

namespace quorate::statement {

inline constexpr std::string_view in_toto_type = "application/vnd.in-toto+json";

struct CosignSubject {
  std::string sha256;       // in lower-case hex
  std::string name;         // printable UTF-8; may be empty in an in-toto statement
  std::string annotations;  // a JSON object; empty if there are none
};

struct CosignContents {
  std::string type;                     // the predicate type, or the fixed type of simple signing
  std::vector<CosignSubject> subjects;  // 1 to 64; exactly one in simple signing
  std::size_t predicate_size = 0;       // without blanks
};

// Fails with `malformed` or `too_large`, but never for the body of a statement that parse() made.
Result<CosignContents> parse_cosign(const Cosign& body);

// The bytes that the root signs.
Bytes cosign_message(const Cosign& body);
// The inverse of cosign_message(). Also fails as parse_cosign() does.
Result<Cosign> cosign_body(ByteView message);

// An image reference without its tag and digest: `host:5000/app:v1` gives `host:5000/app`.
std::string_view repository_of(std::string_view reference);

}  // namespace quorate::statement
