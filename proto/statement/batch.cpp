#include "proto/statement/batch.h"

#include <algorithm>
#include <cstring>

#include "crypto/base/hex.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::statement {
namespace {

constexpr std::string_view batch_prefix = "X509:BATCH:";
// Of canonical JSON, in which the list names the latest.
constexpr std::uint64_t latest_until = (std::uint64_t{1} << 53) - 1;

}  // namespace

std::optional<PackedSerial> PackedSerial::of(ByteView serial) {
  if (serial.empty() || serial.size() > x509::serial_limit) return std::nullopt;
  if (serial.size() > 1 && serial.front() == 0) return std::nullopt;
  PackedSerial out{static_cast<std::uint8_t>(serial.size())};
  std::ranges::copy(serial, out.bytes.begin());
  return out;
}

bool operator<(const PackedSerial& a, const PackedSerial& b) {
  if (a.size != b.size) return a.size < b.size;
  return std::memcmp(a.bytes.data(), b.bytes.data(), a.size) < 0;
}

Bytes encode(const Batch& batch) {
  layout::Writer out;
  out.raw(batch.root_id).count(batch.certificates.size());
  for (const auto& [serial, until] : batch.certificates)
    out.blob(ByteView(serial.bytes).first(serial.size)).u64(until);
  return std::move(out).bytes();
}

Result<Batch> decode_batch(ByteView bytes) {
  layout::Reader in(bytes);
  Batch batch{};
  QUORATE_TRY(batch.root_id, in.array<32>("the batch's root"));
  QUORATE_TRY(const std::uint16_t count, in.count(most_in_a_batch, "a batch"));
  if (count == 0) return fail(Code::malformed, "a batch has at least one certificate");
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView read, in.blob(x509::serial_limit, "a serial"));
    QUORATE_TRY(const std::uint64_t until, in.u64("until"));
    const std::optional<PackedSerial> serial = PackedSerial::of(read);
    if (!serial || until == 0 || until > latest_until)
      return fail(Code::malformed, "a batch has a serial or a time that no list could have");
    if (i > 0 && !(batch.certificates.back().serial < *serial))
      return fail(Code::malformed, "the serials of a batch ascend, each once");
    batch.certificates.push_back({*serial, until});
  }
  QUORATE_CHECK(in.finish("the batch"));
  return batch;
}

Hash batch_hash(ByteView bytes) { return layout::hash("batch", bytes); }

RevocationEntry entry_of(const Batch& batch, const Hash& hash) {
  return {RevocationType::person,
          std::ranges::max(batch.certificates, {}, &Batch::Certificate::until).until,
          std::string(batch_prefix) + to_hex(batch.root_id) + ":" + to_hex(hash)};
}

std::optional<BatchName> batch_in(const RevocationEntry& entry) {
  constexpr std::size_t digits = 64;
  std::string_view value = entry.value;
  if (entry.type != RevocationType::person || !value.starts_with(batch_prefix)) return std::nullopt;
  value.remove_prefix(batch_prefix.size());
  if (value.size() != 2 * digits + 1 || value[digits] != ':') return std::nullopt;
  const Result<RootId> root_id = from_hex_exactly<32>(value.substr(0, digits));
  const Result<Hash> hash = from_hex_exactly<32>(value.substr(digits + 1));
  if (!root_id || !hash) return std::nullopt;
  return BatchName{*root_id, *hash};
}

std::vector<BatchName> batches_named(const RevocationContents& list) {
  std::vector<BatchName> names;
  for (const RevocationEntry& entry : list.entries) {
    if (const auto name = batch_in(entry)) names.push_back(*name);
  }
  return names;
}

Unexpected<Error> missing_batch(const Hash& hash) {
  return fail(Code::batch_missing, "the revocation list names the batch " + to_hex(hash) +
                                       ", which is not here: `quorate revoke --renew` brings it");
}

bool is_clock_mark(const RevocationEntry& entry) {
  return entry.type == RevocationType::person && entry.value == clock_mark;
}

}  // namespace quorate::statement
