#include "platform/postgres/rows.h"

#include <optional>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::postgres {
namespace {

enum class Encoding { bytes, signed_integer, unsigned_integer, numeric, other };

Encoding encoding_of(Oid type) {
  switch (type) {
    case 17:    // bytea
    case 18:    // "char"
    case 19:    // name
    case 25:    // text
    case 1042:  // character
    case 1043:  // character varying
    case 2278:  // void
      return Encoding::bytes;
    case 20:  // bigint
    case 21:  // smallint
    case 23:  // integer
      return Encoding::signed_integer;
    case 16:  // boolean
    case 26:  // oid
      return Encoding::unsigned_integer;
    case 1700:  // what sum() makes of bigints
      return Encoding::numeric;
    default: return Encoding::other;
  }
}

std::int64_t read_big_endian(ByteView bytes, Encoding encoding) {
  const bool is_negative =
      encoding == Encoding::signed_integer && !bytes.empty() && bytes[0] >= 0x80;
  std::uint64_t bits = is_negative ? ~std::uint64_t{0} : 0;
  for (const std::uint8_t byte : bytes) bits = bits << 8 | byte;
  return static_cast<std::int64_t>(bits);
}

// Words of 16 bits: how many digits, the first one's weight, the sign, the scale, and then digits
// to the base 10,000, without zeros at the end. None: it is no whole number of 64 bits.
std::optional<std::int64_t> read_numeric(ByteView bytes) {
  const auto word = [&](std::int64_t number) -> std::int64_t {
    const auto at = static_cast<std::size_t>(2 * number);
    if (at + 2 > bytes.size()) return 0;
    return read_big_endian(bytes.subspan(at, 2), Encoding::signed_integer);
  };
  const bool is_negative = word(2) == 0x4000;
  if ((word(2) != 0 && !is_negative) || word(0) > word(1) + 1) return std::nullopt;
  std::int64_t number = 0;
  for (std::int64_t index = 0; index <= word(1); ++index) {
    const std::int64_t digit = is_negative ? -word(4 + index) : word(4 + index);
    if (__builtin_mul_overflow(number, 10'000, &number) ||
        __builtin_add_overflow(number, digit, &number)) {
      return std::nullopt;
    }
  }
  return number;
}

}  // namespace

ByteArray<8> as_bigint(std::int64_t integer) {
  ByteArray<8> bytes{};
  for (std::size_t i = 0; i < bytes.size(); ++i)
    bytes[i] = static_cast<std::uint8_t>(static_cast<std::uint64_t>(integer) >> (56 - 8 * i));
  return bytes;
}

std::string_view Rows::tag() const { return result_ ? libpq().PQcmdStatus(result_.get()) : ""; }

std::uint64_t Rows::changed() const {
  const std::string_view verb = tag().substr(0, tag().find(' '));
  if (verb != "INSERT" && verb != "UPDATE" && verb != "DELETE") return 0;
  return whole_number(libpq().PQcmdTuples(result_.get())).value_or(0);
}

Status Rows::check_types() const {
  for (int column = 0; column < libpq().PQnfields(result_.get()); ++column) {
    const Encoding encoding = encoding_of(libpq().PQftype(result_.get(), column));
    bool is_good = encoding != Encoding::other;
    for (int row = 0; encoding == Encoding::numeric && is_good && row < size(); ++row)
      is_good = read_numeric(raw(row, column)).has_value();
    if (is_good) continue;
    return fail(Code::io, "PostgreSQL's column " +
                              printable(libpq().PQfname(result_.get(), column)) +
                              " holds neither whole numbers nor bytes: undo what was done to its "
                              "table, but never by restoring a backup");
  }
  return Done{};
}

bool Rows::is_null(int row, int column) const {
  const bool is_there =
      row >= 0 && row < size() && column >= 0 && column < libpq().PQnfields(result_.get());
  return !is_there || libpq().PQgetisnull(result_.get(), row, column) != 0;
}

ByteView Rows::raw(int row, int column) const {
  return bytes_of({libpq().PQgetvalue(result_.get(), row, column),
                   static_cast<std::size_t>(libpq().PQgetlength(result_.get(), row, column))});
}

std::int64_t Rows::integer(int row, int column) const {
  if (is_null(row, column)) return 0;
  const Encoding encoding = encoding_of(libpq().PQftype(result_.get(), column));
  const ByteView bytes = raw(row, column);
  if (encoding == Encoding::bytes) return whole_number<std::int64_t>(text_of(bytes)).value_or(0);
  if (encoding == Encoding::numeric) return read_numeric(bytes).value_or(0);
  return read_big_endian(bytes, encoding);
}

ByteView Rows::view(int row, int column) const {
  if (is_null(row, column)) return {};
  if (encoding_of(libpq().PQftype(result_.get(), column)) == Encoding::bytes)
    return raw(row, column);
  return bytes_of(digits_[column] = std::to_string(integer(row, column)));
}

}  // namespace quorate::postgres
