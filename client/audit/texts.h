// What stood behind the veils of records, where it was not erased: names, reasons, evidence. And the
// statements of certificates that were approved, by their request ids, and the profiles that allowed
// them, by their hashes, as far as nodes keep them.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/audit/pull.h"

namespace quorate::audit {

class Texts {
 public:
  void add(const std::vector<Text>& texts);

  // What was veiled to this hash, or has it itself. Nothing where it was erased.
  const Bytes* find(const Hash& veil) const;

 private:
  std::map<Hash, Bytes> texts_;
};

// `alice`, or `erased`; printable ASCII whatever the node sent.
std::string name_behind(const Texts& texts, const Hash& veil);

}  // namespace quorate::audit
