// What stood behind the veils of records, where it was not erased: names, reasons, evidence. And the
// statements of certificates that were approved, by their request ids, and the profiles that allowed
// them, by their hashes, as far as nodes keep them.
//
// ACME's evidence can amount to many gigabytes, so the texts of a replica stay on disk. Memory holds
// 48 bytes for each, and those that were looked up since release():
//
//   QUORATE_TRY(Texts texts, Texts::open(replica));
//   for (each record) {
//     texts.find(...);
//     QUORATE_CHECK(texts.release());
//   }

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/audit/replica.h"
#include "client/home/append_file.h"

namespace quorate::audit {

class Texts {
 public:
  // Reads through the replica's file once. Fails with `io` and `malformed`.
  [[nodiscard]] static Result<Texts> open(const Replica& replica);

  // These stay in memory.
  void add(const std::vector<Text>& texts);

  // What was veiled to this hash, or has it itself. Nothing where it was erased. It is valid until
  // release().
  const Bytes* find(const Hash& veil) const;

  // Frees what find() has read. Fails with `io` if it could not read one, and so took it for erased.
  [[nodiscard]] Status release();

 private:
  struct Place {
    Hash hash;
    std::uint64_t offset;
    std::size_t size;
  };

  std::map<Hash, Bytes> added_;
  std::optional<home::FileReader> file_;  // none without places
  std::deque<Place> places_;  // ascending by hash; a vector would need thrice the room to grow
  mutable std::map<Hash, Bytes> read_;
  mutable std::optional<Error> failure_;
};

// `alice`, or `erased`; printable ASCII whatever the node sent.
std::string name_behind(const Texts& texts, const Hash& veil);

}  // namespace quorate::audit
