// What a renewed certificate says: all that peers may know the old one's holder by, or use it for.

#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "proto/x509/fields.h"

namespace quorate::x509 {

// Where the successor is asked to differ.
struct Changes {
  // Names, attributes and whatever `Successor::lost` can have, each in the words that it has there.
  std::vector<std::string> dropped = {};
  std::optional<Usages> usages = {};
};

struct Successor {
  std::variant<Leaf, IssuingCa> body;  // check_form() may still refuse it
  // All of these are printable.
  std::vector<std::string> lost = {};      // it matters, `body` can't say it, and it is not dropped
  std::vector<std::string> left_out = {};  // what is dropped, and extensions that are only hints
};

// Verifies nothing. Fails with `usage`.
[[nodiscard]] Result<Successor> successor_of(ByteView certificate, const Validity& validity,
                                             const Changes& changes);

}  // namespace quorate::x509
