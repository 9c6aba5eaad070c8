// An annotated tag, as git hands it to a signer.

#pragma once

#include <string>

#include "crypto/base/result.h"

namespace quorate::release {

struct GitTag {
  std::string object;  // 40 or 64 hex digits
  std::string type;    // of that object: `commit`, `tag`, `tree` or `blob`
  std::string name;
  std::string tagger;  // `WHO <MAIL> SECONDS ZONE`. This and the message are UTF-8
  std::string message;
  bool is_narrow;  // see lines.h
};

// `malformed`; also for control characters and those that turn the direction of writing.
Result<GitTag> parse_tag(std::string_view text);

}  // namespace quorate::release
