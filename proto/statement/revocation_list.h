// The payload of a statement of kind 6: which keys, people, requests and certificates are revoked.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/statement/statement.h"
#include "proto/x509/encode_certificate_and_crl.h"

namespace quorate::statement {

inline constexpr std::uint64_t max_list_lifetime_s =
    std::uint64_t{7} * 24 * 60 * 60;  // next_update - issued

inline constexpr std::uint64_t max_entry_lifetime_s =
    std::uint64_t{3653} * 24 * 60 * 60;  // until - issued: ten years

// A list says when it was asked for. Nodes and requesters have it some time after that, and for so
// long access statements may name the list before it.
inline constexpr std::uint64_t list_delivery_s = 60;

enum class RevocationType { key, person, request, serial };
// As the list has it: `key`, `person`, `request`, `serial`.
std::string_view name(RevocationType type);

struct RevocationEntry {
  RevocationType type;
  std::uint64_t until;  // when the entry may be forgotten
  std::string value;    // SSH fingerprint | printable ASCII | id in hex | `<root id>:<serial>`
};

struct RevocationContents {
  std::vector<RevocationEntry> entries;  // ascending by (type, value), each once
  std::uint64_t issued;
  std::string list;  // the list's name, in the form of a root name
  std::uint64_t next_update;
  std::uint64_t number;  // from 1
};

// `malformed`. Whether the times fit the statement, check_fields() says.
Result<RevocationContents> parse_revocation(ByteView payload);

// What statements of kinds 7 and 9 name a list by.
Hash list_document(ByteView payload);
// As parse_revocation(), and `field_not_allowed` unless it is the list of this number and document.
Result<RevocationContents> parse_named_list(ByteView payload, std::uint64_t number,
                                            const Hash& document);

// next_update is after issued, at most seven days, and no entry stays for more than ten years: what
// nobody may drop must not fill the list for ever. `field_not_allowed`.
Status check_times(const RevocationContents& list);

struct RevokedSerial {
  RootId root_id;
  std::uint64_t serial;  // never 0: sshd would deny everybody
};

// Reads the value of a `serial` entry.
Result<RevokedSerial> parse_serial(std::string_view value);

// `SHA256:` and 43 characters of base64: an SSH fingerprint as ssh-keygen prints it.
Result<Hash> parse_fingerprint(std::string_view text);

// A batch: up to 20,000 revoked certificates of one X.509 root, in a tenth of the room that they
// would take on a revocation list. It has no signature: the list names it by its hash.
//
//   raw32 root id ‖ list(blob serial ‖ u64 until)      ascending as in a CRL, each once

inline constexpr std::string_view batch_type = "application/vnd.quorate.batch.v1";
inline constexpr std::size_t max_per_batch = 20'000;
inline constexpr std::size_t max_batch_size = 34 + max_per_batch * (12 + x509::serial_limit);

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
Result<Batch> decode_batch(ByteView bytes);
Hash batch_hash(ByteView bytes);

// On a list a batch is the `person` `X509:BATCH:<root id>:<hash>`, with its latest `until`.
// Releases that know no batches pass that on.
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

// How much a revocation list may hold: docs/protocol/lists-and-bundles.md, "Room". The simulator
// runs with smaller numbers, so that its lists fill up.

struct Limits {
  // Of entries that one list adds. Each must stand on every later list, so one approval must not
  // fill it.
  std::size_t added_bytes = std::size_t{64} * 1024;
  // Of the payload of a list that adds a certificate, and of one that adds anything. The difference
  // is kept for people and keys.
  std::size_t bytes_with_certificates = std::size_t{672} * 1024;
  std::size_t bytes_with_others = std::size_t{767} * 1024;
  // Of X.509 entries on a list that names batches. Beyond it clients move them into a batch.
  std::size_t loose_bytes = std::size_t{256} * 1024;
  std::size_t in_a_batch = statement::max_per_batch;
  std::size_t certificates_of_a_root = 200'000;  // in force, of one X.509 root
};

inline constexpr std::size_t max_batches_per_list = 256;
// That a node keeps in memory for one client until a list names them. So one list brings no more.
inline constexpr std::size_t max_offered_batches = 16;
// A list that is issued further ahead of the clock than this was made with a wrong one.
inline constexpr std::uint64_t ahead_s = 120;

}  // namespace quorate::statement
