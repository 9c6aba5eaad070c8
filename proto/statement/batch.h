// A batch: up to 20,000 revoked certificates of one X.509 root, in a tenth of the room that they
// would take on a revocation list. It has no signature: the list names it by its hash.
//
//   raw32 root id ‖ list(blob serial ‖ u64 until)      ascending as in a CRL, each once

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "proto/statement/revocation_list.h"
#include "proto/x509/build.h"

namespace quorate::statement {

inline constexpr std::string_view batch_type = "application/vnd.quorate.batch.v1";
inline constexpr std::size_t most_in_a_batch = 20'000;
inline constexpr std::size_t largest_batch = 34 + most_in_a_batch * (12 + x509::serial_limit);

// A serial that needs no memory of its own, and compares as the number does.
struct PackedSerial {
  std::uint8_t size = 0;
  ByteArray<x509::serial_limit> bytes{};

  // None unless it has 1 to 20 bytes and no leading zero.
  static std::optional<PackedSerial> of(ByteView serial);
  x509::Serial unpacked() const { return {bytes.begin(), bytes.begin() + size}; }

  friend bool operator==(const PackedSerial&, const PackedSerial&) = default;
  friend bool operator<(const PackedSerial& a, const PackedSerial& b);
};

struct Batch {
  struct Certificate {
    PackedSerial serial;
    std::uint64_t until;
  };
  RootId root_id;
  std::vector<Certificate> certificates;  // at least one
};
using Batches = std::map<Hash, std::shared_ptr<const Batch>>;  // by batch_hash()

Bytes encode(const Batch& batch);
// `malformed`, `too_large`.
[[nodiscard]] Result<Batch> decode_batch(ByteView bytes);
Hash batch_hash(ByteView bytes);

// On a list a batch is the `person` `X509:BATCH:<root id>:<hash>`, with its latest `until`. Releases
// that know no batches pass that on.
struct BatchName {
  RootId root_id;
  Hash hash;
};
RevocationEntry entry_of(const Batch& batch, const Hash& hash);
// None for other entries.
std::optional<BatchName> batch_in(const RevocationEntry& entry);
std::vector<BatchName> batches_named(const RevocationContents& list);
// `batch_missing`, with the hash.
Unexpected<Error> missing_batch(const Hash& hash);

// The `person` that a list has after one that was issued by a wrong clock. Its `until` is a second
// after that time, and keeps the numbers of CRLs rising.
inline constexpr std::string_view clock_mark = "X509:CLOCK";
bool is_clock_mark(const RevocationEntry& entry);

}  // namespace quorate::statement
