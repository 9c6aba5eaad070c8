#include "proto/statement/revocation_list.h"

#include <algorithm>
#include <cstring>
#include <tuple>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/armour.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/json_reader.h"
#include "proto/statement/kinds.h"

namespace quorate::statement {
namespace {

using simdjson::dom::element;

constexpr std::size_t person_limit = 320;
constexpr std::size_t fingerprint_characters = 43;
constexpr std::string_view fingerprint_prefix = "SHA256:";

Status check_person(std::string_view person) {
  if (person.empty() || !is_printable(person)) {
    return fail(Code::malformed, "a revoked person's name must be printable ASCII, and not empty");
  }
  if (person.size() > person_limit) {
    return fail(Code::too_large, "a revoked person's name may have at most 320 characters");
  }
  return Done{};
}

Result<RevocationEntry> read_entry(element entry) {
  QUORATE_TRY(JsonFields fields, JsonFields::of(entry, "entries"));
  QUORATE_TRY(const std::string type, fields.text("type"));
  RevocationEntry out;
  QUORATE_TRY(out.until, fields.number("until"));
  QUORATE_TRY(out.value, fields.text("value"));
  QUORATE_CHECK(fields.finish());
  if (type == "key") {
    out.type = RevocationType::key;
    QUORATE_CHECK(parse_fingerprint(out.value));
  } else if (type == "person") {
    out.type = RevocationType::person;
    QUORATE_CHECK(check_person(out.value));
  } else if (type == "request") {
    out.type = RevocationType::request;
    QUORATE_CHECK(from_hex_exactly<32>(out.value));
  } else if (type == "serial") {
    out.type = RevocationType::serial;
    QUORATE_CHECK(parse_serial(out.value));
  } else {
    return fail(Code::malformed,
                "a revocation entry's type must be key, person, request or serial");
  }
  return out;
}

// RevocationType ascends as the texts do, so the pairs compare like the texts.
bool ascends(const RevocationEntry& before, const RevocationEntry& after) {
  return std::tie(before.type, before.value) < std::tie(after.type, after.value);
}

struct RevocationListFormat final : PayloadFormat<RevocationList, largest_statement> {
  Status check_form(const Statement& statement) const override {
    QUORATE_CHECK(parse_revocation(body(statement).payload));
    return Done{};
  }

  Status check_fields(const Statement& statement, const RootKey& /*root*/) const override {
    QUORATE_TRY(const RevocationContents contents, parse_revocation(body(statement).payload));
    if (contents.issued != statement.not_before) {
      return fail(Code::field_not_allowed,
                  "invalid revocation list: issued must be the statement's not_before; this is a "
                  "bug in the program that made the request");
    }
    return check_times(contents);
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& /*root*/) const override {
    return pae(revocation_type, body(statement).payload);
  }

  void describe(Lines& out, const Statement& statement) const override {
    const Result<RevocationContents> contents = parse_revocation(body(statement).payload);
    if (!contents) return;  // parse() of the statement accepted it, so this does not happen
    out.emplace_back("list", contents->list);
    out.emplace_back("number", std::to_string(contents->number));
    out.emplace_back("issued", utc(contents->issued));
    out.emplace_back("next update", utc(contents->next_update));
    for (const RevocationEntry& entry : contents->entries) {
      out.emplace_back("revoked " + std::string(name(entry.type)),
                       entry.value + " until " + utc(entry.until));
    }
  }
};

constexpr std::string_view batch_prefix = "X509:BATCH:";
// Of canonical JSON, in which the list names the latest.
constexpr std::uint64_t latest_until = (std::uint64_t{1} << 53) - 1;

}  // namespace

const BodyFormat& list_format() { return instance<RevocationListFormat>; }

std::string_view name(RevocationType type) {
  switch (type) {
    case RevocationType::key: return "key";
    case RevocationType::person: return "person";
    case RevocationType::request: return "request";
    case RevocationType::serial: return "serial";
  }
  return "";
}

Result<Hash> parse_fingerprint(std::string_view text) {
  if (!text.starts_with(fingerprint_prefix) ||
      text.size() != fingerprint_prefix.size() + fingerprint_characters) {
    return fail(Code::malformed, "an SSH fingerprint must be SHA256: and 43 characters of base64");
  }
  const std::string padded = std::string(text.substr(fingerprint_prefix.size())) + "=";
  QUORATE_TRY(const Bytes bytes, ssh::from_base64(padded));
  Hash out{};
  if (bytes.size() != out.size()) {
    return fail(Code::malformed, "an SSH fingerprint must have 32 bytes");
  }
  std::copy(bytes.begin(), bytes.end(), out.begin());
  return out;
}

Result<RevokedSerial> parse_serial(std::string_view value) {
  constexpr std::size_t root_digits = 64;
  if (value.size() <= root_digits + 1 || value[root_digits] != ':') {
    return fail(Code::malformed, "a revoked serial must be a root id in hex, a colon and a number");
  }
  RevokedSerial out{};
  QUORATE_TRY(out.root_id, from_hex_exactly<32>(value.substr(0, root_digits)));
  const std::string_view digits = value.substr(root_digits + 1);
  out.serial = whole_number(digits).value_or(0);
  if (std::to_string(out.serial) != digits || out.serial == 0) {
    return fail(Code::malformed, "a serial must be 1 to 2^64-1 without leading zeros");
  }
  return out;
}

Result<RevocationContents> parse_revocation(ByteView payload) {
  simdjson::dom::parser parser;
  QUORATE_TRY(const element value, parse_canonical(parser, payload));
  QUORATE_TRY(JsonFields fields, JsonFields::of(value, "payload"));
  RevocationContents out;
  QUORATE_CHECK(fields.version());
  QUORATE_TRY(const simdjson::dom::array entries, fields.array("entries"));
  QUORATE_TRY(out.issued, fields.number("issued"));
  QUORATE_TRY(out.list, fields.name("list"));
  QUORATE_TRY(out.next_update, fields.number("next_update"));
  QUORATE_TRY(out.number, fields.number("number"));
  QUORATE_CHECK(fields.finish());
  if (out.number == 0)
    return fail(Code::malformed,
                "the list has the number 0, but revocation lists are numbered from 1");
  for (const element entry : entries) {
    QUORATE_TRY(RevocationEntry read, read_entry(entry));
    if (!out.entries.empty() && !ascends(out.entries.back(), read)) {
      return fail(Code::malformed,
                  "malformed revocation list: revocation entries must be sorted by type and value, "
                  "without duplicates");
    }
    out.entries.push_back(std::move(read));
  }
  return out;
}

Status check_times(const RevocationContents& list) {
  if (list.next_update <= list.issued || list.next_update - list.issued > max_list_lifetime_s) {
    return fail(Code::field_not_allowed,
                "invalid revocation list: next_update must be after issued, and at most seven days "
                "after it");
  }
  for (const RevocationEntry& entry : list.entries) {
    if (entry.until > list.issued && entry.until - list.issued > max_entry_lifetime_s) {
      return fail(Code::field_not_allowed,
                  "the revocation list's entry for " + entry.value +
                      " ends more than ten years (3653 days) after the list is issued");
    }
  }
  return Done{};
}

Hash list_document(ByteView payload) { return encoding::document(pae(revocation_type, payload)); }

Result<RevocationContents> parse_named_list(ByteView payload, std::uint64_t number,
                                            const Hash& document) {
  QUORATE_TRY(RevocationContents contents, parse_revocation(payload));
  if (contents.number == number && list_document(payload) == document) return contents;
  return fail(Code::field_not_allowed,
              "the revocation list " + std::to_string(contents.number) +
                  " is not the one that the KRL or CRL request names: its number or hash differs");
}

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
  encoding::Writer out;
  out.raw(batch.root_id).count(batch.certificates.size());
  for (const auto& [serial, until] : batch.certificates)
    out.blob(ByteView(serial.bytes).first(serial.size)).u64(until);
  return std::move(out).bytes();
}

Result<Batch> decode_batch(ByteView bytes) {
  encoding::Reader in(bytes);
  Batch batch{};
  QUORATE_TRY(batch.root_id, in.array<32>("the batch's root"));
  QUORATE_TRY(const std::uint16_t count, in.count(max_per_batch, "a batch"));
  if (count == 0)
    return fail(Code::malformed,
                "malformed batch of revoked certificates: a batch needs at least one certificate; "
                "it is damaged, or its sender is faulty or malicious");
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView read, in.blob(x509::serial_limit, "a serial"));
    QUORATE_TRY(const std::uint64_t until, in.u64("until"));
    const std::optional<PackedSerial> serial = PackedSerial::of(read);
    if (!serial || until == 0 || until > latest_until)
      return fail(Code::malformed,
                  "malformed batch of revoked certificates: a batch has a serial or a time that is "
                  "out of range");
    if (i > 0 && !(batch.certificates.back().serial < *serial))
      return fail(Code::malformed,
                  "malformed batch of revoked certificates: the serials of a batch must be sorted, "
                  "without duplicates");
    batch.certificates.push_back({*serial, until});
  }
  QUORATE_CHECK(in.finish("the batch"));
  return batch;
}

Hash batch_hash(ByteView bytes) { return encoding::hash("batch", bytes); }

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
  return fail(
      Code::batch_missing,
      "the revocation list names the batch " + to_hex(hash) +
          ", which is missing here; run `quorate revoke --renew` in the home that made the batch");
}

bool is_clock_mark(const RevocationEntry& entry) {
  return entry.type == RevocationType::person && entry.value == clock_mark;
}

}  // namespace quorate::statement
