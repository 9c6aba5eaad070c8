#include "proto/wire/fitting.h"

#include <algorithm>
#include <vector>

#include "crypto/base/printable.h"
#include "proto/encoding/layout.h"
#include "proto/wire/decode.h"
#include "proto/wire/frame.h"
#include "proto/wire/shape.h"

namespace quorate::wire {
namespace {

// For the answer around the message, and for what the server adds to it.
constexpr std::size_t spare_fields = 16;
constexpr std::size_t spare_bytes = 1024;

// As check_shape() counts them. It recurses as deep as the schema, in which no message holds itself.
std::size_t count_fields(const google::protobuf::Message& message) {  // NOLINT(misc-no-recursion)
  using google::protobuf::FieldDescriptor;
  const google::protobuf::Reflection& mirror = *message.GetReflection();
  std::vector<const FieldDescriptor*> present;
  mirror.ListFields(message, &present);
  std::size_t count = 0;
  for (const FieldDescriptor* one : present) {
    const int items = one->is_repeated() ? mirror.FieldSize(message, one) : 1;
    count += static_cast<std::size_t>(items);
    if (one->cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) continue;
    for (int i = 0; i < items; ++i) {
      count += count_fields(one->is_repeated() ? mirror.GetRepeatedMessage(message, one, i)
                                               : mirror.GetMessage(message, one));
    }
  }
  return count;
}

}  // namespace

bool fits_frame(const google::protobuf::Message& message) {
  return message.ByteSizeLong() + spare_bytes <= longest_message &&
         count_fields(message) + spare_fields <= most_fields;
}

Result<std::string> read_printable(const std::string& text, std::string_view what) {
  if (is_printable(text)) return text;
  return fail(Code::malformed, std::string(what) + " is not printable ASCII");
}

Result<std::string> read_name(const std::string& text, std::string_view what) {
  if (layout::is_name(text)) return text;
  return fail(Code::malformed, std::string(what) + " is no name");
}

Result<ByteArray<32>> read_hash(const std::string& bytes, std::string_view what) {
  return read_array<32>(bytes, std::string(what) + " does not have 32 bytes");
}

Status check_most(int count, std::size_t most, std::string_view what) {
  if (static_cast<std::size_t>(count) <= most) return Done{};
  return fail(Code::too_large,
              "it lists more than " + std::to_string(most) + " " + std::string(what));
}

}  // namespace quorate::wire
