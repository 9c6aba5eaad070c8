#include "proto/wire/decode.h"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#if GOOGLE_PROTOBUF_VERSION < 4022000
#include <google/protobuf/stubs/logging.h>
#else
#include <absl/log/globals.h>
#endif

#include <vector>

#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "proto/encoding/layout.h"
#include "proto/wire/frame.h"
#include "proto/wire/spare_messages.h"

namespace quorate::wire {
namespace {

// Protobuf logs what it refuses to standard error, and no peer may fill our log.
void silence_protobuf() {
#if GOOGLE_PROTOBUF_VERSION < 4022000
  google::protobuf::SetLogHandler(nullptr);
#else
  absl::SetMinLogLevel(absl::LogSeverityAtLeast::kFatal);
#endif
}

void serialize(const google::protobuf::Message& message, Bytes& out) {
  out.resize(message.ByteSizeLong());
  google::protobuf::io::ArrayOutputStream array(out.data(), static_cast<int>(out.size()));
  {
    google::protobuf::io::CodedOutputStream stream(&array);
    stream.SetSerializationDeterministic(true);
    message.SerializeWithCachedSizes(&stream);
    QUORATE_INVARIANT(!stream.HadError());
  }
  QUORATE_INVARIANT(static_cast<std::size_t>(array.ByteCount()) == out.size());
}

template <typename Message>
Result<Message> decode_strictly(ByteView bytes, Message message, std::string_view subject) {
  if (bytes.size() > max_message_length) {
    return fail(Code::too_large, std::string(subject) + " is longer than the frame limit of " +
                                     std::to_string(max_message_length) + " bytes");
  }
  QUORATE_CHECK(check_shape(bytes, *Message::descriptor()));
  static const bool is_quiet = (silence_protobuf(), true);
  QUORATE_INVARIANT(is_quiet);
  const auto is_canonical = [&] { return text_of(encode_in_place(message)) == text_of(bytes); };
  // Merging keeps the spare's buffers. If it also keeps an empty part that the bytes lack, the
  // encodings differ, and parsing starts from nothing.
  google::protobuf::io::CodedInputStream input(bytes.data(), static_cast<int>(bytes.size()));
  if (message.MergeFromCodedStream(&input) && is_canonical()) return message;
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return fail(Code::malformed, std::string(subject) + " does not decode as protobuf");
  }
  // Long varints, defaults that stand there, fields out of order or twice: all of them were read,
  // and none of them is written.
  if (!is_canonical()) {
    return fail(Code::malformed, std::string(subject) +
                                     " is not in canonical form: fields ascending, each once, "
                                     "defaults left out, shortest integers");
  }
  return message;
}

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::io::CodedInputStream;

// The wire types of protobuf's encoding that the schema uses.
constexpr std::uint32_t varint = 0;
constexpr std::uint32_t length_delimited = 2;

class Walk {
 public:
  explicit Walk(ByteView message) : input_(message.data(), static_cast<int>(message.size())) {
    static_cast<void>(input_.PushLimit(static_cast<int>(message.size())));
  }

  // All that is left up to the limit in force is one message of this type. Recurses as deep as the
  // schema: no message of ours holds itself, which a test asserts.
  Status through(const Descriptor& type);

 private:
  Status through_field(const Descriptor& type, const FieldDescriptor*& found);
  Status through_value(const FieldDescriptor& field);
  bool at_end() { return input_.BytesUntilLimit() == 0; }

  CodedInputStream input_;
  std::size_t fields_ = 0;
};

std::string named(const FieldDescriptor& field) {
  return "the field " + std::string(field.full_name());
}

Status Walk::through(const Descriptor& type) {
  // Proto3 `optional` would count as a oneof, but the schema has none.
  std::uint64_t set = 0;
  while (!at_end()) {
    const FieldDescriptor* found = nullptr;
    QUORATE_CHECK(through_field(type, found));
    if (found->containing_oneof() != nullptr) {
      set |= std::uint64_t{1} << static_cast<unsigned>(found->containing_oneof()->index());
    }
  }
  for (int i = 0; i < type.oneof_decl_count(); ++i) {
    if ((set >> static_cast<unsigned>(i) & 1U) == 0) {
      return fail(Code::malformed, "malformed protobuf message: no field is set in the oneof " +
                                       std::string(type.oneof_decl(i)->full_name()));
    }
  }
  return Done{};
}

Status Walk::through_field(const Descriptor& type, const FieldDescriptor*& found) {
  if (++fields_ > max_fields) {
    return fail(Code::too_large, "the received protobuf message has more than " +
                                     std::to_string(max_fields) + " fields");
  }
  std::uint32_t tag = 0;
  if (!input_.ReadVarint32(&tag))
    return fail(Code::malformed,
                "malformed protobuf message: a field's tag is truncated or invalid; the client or "
                "node that sent it is faulty or malicious");
  found = type.FindFieldByNumber(static_cast<int>(tag >> 3U));
  if (found == nullptr) {
    return fail(Code::malformed, std::string(type.full_name()) + " has no field " +
                                     std::to_string(tag >> 3U) +
                                     "; the sender is faulty or runs another release");
  }
  const bool is_number = found->cpp_type() == FieldDescriptor::CPPTYPE_UINT32 ||
                         found->cpp_type() == FieldDescriptor::CPPTYPE_UINT64;
  if ((tag & 7U) != (is_number ? varint : length_delimited)) {
    return fail(
        Code::malformed,
        named(*found) + " has the wrong wire type; the sender is faulty or runs another release");
  }
  return through_value(*found);
}

Status Walk::through_value(const FieldDescriptor& field) {
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_UINT32 ||
      field.cpp_type() == FieldDescriptor::CPPTYPE_UINT64) {
    std::uint64_t ignored = 0;
    if (!input_.ReadVarint64(&ignored)) {
      return fail(Code::malformed,
                  named(field) + " is not an integer in the received protobuf message");
    }
    return Done{};
  }
  std::uint32_t length = 0;
  if (!input_.ReadVarint32(&length) ||
      length > static_cast<std::uint32_t>(input_.BytesUntilLimit())) {
    return fail(Code::malformed, named(field) +
                                     " runs past the end of its protobuf message; the client or "
                                     "node that sent it is faulty or malicious");
  }
  if (field.cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) {
    QUORATE_INVARIANT(input_.Skip(static_cast<int>(length)));  // just seen to be there
    return Done{};
  }
  const CodedInputStream::Limit outer = input_.PushLimit(static_cast<int>(length));
  QUORATE_CHECK(through(*field.message_type()));
  input_.PopLimit(outer);
  return Done{};
}

// For the answer around the message, and for what the server adds to it.
constexpr std::size_t spare_fields = 16;
constexpr std::size_t spare_bytes = 1024;

// As check_shape() counts them. It recurses as deep as the schema, in which no message holds
// itself.
std::size_t count_fields(const google::protobuf::Message& message) {  // NOLINT(misc-no-recursion)
  using google::protobuf::FieldDescriptor;
  const google::protobuf::Reflection& mirror = *message.GetReflection();
  std::vector<const FieldDescriptor*> present;
  mirror.ListFields(message, &present);
  std::size_t count = 0;
  for (const FieldDescriptor* field : present) {
    const int items = field->is_repeated() ? mirror.FieldSize(message, field) : 1;
    count += static_cast<std::size_t>(items);
    if (field->cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) continue;
    for (int i = 0; i < items; ++i) {
      count += count_fields(field->is_repeated() ? mirror.GetRepeatedMessage(message, field, i)
                                                 : mirror.GetMessage(message, field));
    }
  }
  return count;
}

}  // namespace

Result<v1::Ask> decode_call(ByteView message) {
  QUORATE_TRY(v1::Ask call, decode_strictly(message, spare_call(), "the request"));
  if (call.id() == 0)
    return fail(Code::malformed,
                "the client's protobuf request has no id; this is a bug in the client");
  return call;
}

Result<v1::Answer> decode_answer(ByteView message) {
  return decode_strictly(message, spare_answer(), "the response");
}

Bytes encode(const google::protobuf::Message& message) {
  Bytes out;
  serialize(message, out);
  return out;
}

ByteView encode_in_place(const google::protobuf::Message& message) {
  thread_local Bytes buffer;
  serialize(message, buffer);
  return buffer;
}

Status check_shape(ByteView message, const Descriptor& type) { return Walk(message).through(type); }

bool fits_frame(const google::protobuf::Message& message) {
  return message.ByteSizeLong() + spare_bytes <= max_message_length &&
         count_fields(message) + spare_fields <= max_fields;
}

Result<std::string> read_printable(const std::string& text, std::string_view subject) {
  if (is_printable(text)) return text;
  return fail(Code::malformed, std::string(subject) +
                                   " in the node's response is not printable ASCII; that node is "
                                   "faulty or malicious, tell its operator");
}

Result<std::string> read_name(const std::string& text, std::string_view subject) {
  if (encoding::is_name(text)) return text;
  return fail(Code::malformed, std::string(subject) +
                                   " in the node's response is not a valid name; that node is "
                                   "faulty or malicious, tell its operator");
}

Result<ByteArray<32>> read_hash(const std::string& bytes, std::string_view subject) {
  return read_array<32>(bytes, std::string(subject) + " does not have 32 bytes");
}

Status check_max(int count, std::size_t max_count, std::string_view subject) {
  if (static_cast<std::size_t>(count) <= max_count) return Done{};
  return fail(Code::too_large,
              "the node's response lists more than " + std::to_string(max_count) + " " +
                  std::string(subject) +
                  "; that node is faulty or runs another release, tell its operator");
}

}  // namespace quorate::wire
