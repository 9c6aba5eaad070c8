// The values of CAA records: written and read again, they mean the same. So do the anchors of
// DNSSEC.

#include "node/acme/caa.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void caa(ByteView input) {
  if (const auto value = validation::parse_issue_value(text_of(input))) {
    std::string again = value->issuer;
    for (const auto& [tag, content] : value->parameters)
      again.append(";").append(tag).append("=").append(content);
    printable(again);
    QUORATE_INVARIANT(validation::parse_issue_value(again) == value);
  }
  const auto anchors = validation::parse_anchors(text_of(input));
  if (!anchors) return printable(anchors.error().message);
  QUORATE_INVARIANT(validation::parse_anchors(*anchors).value_or("") == *anchors);
  QUORATE_INVARIANT(validation::check({.dns = {.anchors = *anchors}}).has_value());
}

}  // namespace quorate::fuzz
