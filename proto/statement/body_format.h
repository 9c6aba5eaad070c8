// What differs between the kinds of statement: how the body is read, written, checked, signed and
// shown. The functions of statement.h do the rest. Inside proto/statement only.

#pragma once

#include <vector>

#include "crypto/base/hex.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"
#include "proto/statement/kinds.h"

namespace quorate::statement {

using calendar::utc;
using layout::Reader;
using layout::Writer;
using Lines = std::vector<std::pair<std::string, std::string>>;

// The root that is asked to sign.
struct RootKey {
  const ssh::PublicKey& key;
  ByteView terms;  // of an X.509 root; to_be_signed() alone has them
};

class BodyFormat {
 public:
  virtual bool holds(const Body& body) const = 0;
  // Looks at the layout alone. check_form() comes when the whole statement has been read. `kind` is
  // the number in the bytes: see written_kind().
  virtual Result<Body> read(Reader& in, Kind kind) const = 0;
  virtual void write(Writer& out, const Statement& statement) const = 0;
  // For compose(): what write() takes for granted of the body's texts.
  virtual Status check_texts(const Statement& /*statement*/) const { return Done{}; }
  // For parse(): the form of every field.
  virtual Status check_form(const Statement& /*statement*/) const { return Done{}; }
  // The body's part of the functions of these names.
  virtual Status check_fields(const Statement& /*statement*/, const RootKey& /*root*/) const {
    return Done{};
  }
  virtual Result<Bytes> to_be_signed(const Statement& statement, const RootKey& root) const = 0;
  virtual void describe(Lines& out, const Statement& statement) const = 0;

 protected:
  ~BodyFormat() = default;
};

// The base of the format whose body is a T.
template <typename T>
class FormatOf : public BodyFormat {
 public:
  bool holds(const Body& any) const final { return std::holds_alternative<T>(any); }

 protected:
  ~FormatOf() = default;
  static const T& body(const Statement& statement) { return std::get<T>(statement.body); }
};

template <typename Format>
inline constexpr Format instance{};

// The format of the statement's kind. A body of another kind is our own mistake.
const BodyFormat& format_of(const Statement& statement);

// What several formats share:
inline Bytes owned(ByteView bytes) { return {bytes.begin(), bytes.end()}; }
[[nodiscard]] Status check_text(std::string_view text, std::size_t limit, std::string_view field);
// Whether `time` is more than 300 s before `reference`, in a form that cannot wrap.
constexpr bool is_backdated_too_far(std::uint64_t time, std::uint64_t reference) {
  return time < reference && reference - time > longest_backdating_s;
}
[[nodiscard]] Status check_backdating(std::uint64_t valid_after, const Statement& statement);
// What to_be_signed() answers for a KRL or CRL.
Unexpected<Error> list_is_missing();
std::string format_key(ByteView blob);
// Every field of a JSON payload, by name, with escapes for all that is not printable ASCII.
void describe_payload(Lines& out, ByteView payload);

// The base of the formats whose body is one payload of at most `limit` bytes.
template <typename T, std::size_t limit>
class PayloadFormat : public FormatOf<T> {
 public:
  Result<Body> read(Reader& in, Kind /*kind*/) const final {
    QUORATE_TRY(const ByteView payload, in.blob(limit, "the payload"));
    return T{owned(payload)};
  }
  void write(Writer& out, const Statement& statement) const final {
    out.blob(FormatOf<T>::body(statement).payload);
  }

 protected:
  ~PayloadFormat() = default;
};

}  // namespace quorate::statement
