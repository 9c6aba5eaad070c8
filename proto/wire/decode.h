// From what arrived to what a core can hold. docs/protocol/wire.md, "Channel".
//
// Decoding is strict and happens once, at the door. In this order:
//   1. a walk over the raw bytes along the schema, check_shape(): refuses more than 8,192 fields at
//      all depths together, before protobuf makes objects of them, unknown fields, wrong wire types
//      and unset oneofs
//   2. protobuf's own decoding, which refuses what is no UTF-8 in a `string`
//   3. encoding again: the bytes must be the same, so that each message has one form
// Errors of decode_call() and decode_answer(): `malformed`, and `too_large` for the count of fields
// and for more bytes than a frame holds. What stands in a `bytes` field is judged by whoever owns
// its layout; convert.h has the few that several modules share.

#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// The id is not 0.
Result<v1::Ask> decode_call(ByteView message);
// The id may be 0: the node could not read our frame, or would not have this connection at all.
Result<v1::Answer> decode_answer(ByteView message);

// The message's one form. What goes into a frame (frame.h).
Bytes encode(const google::protobuf::Message& message);
// The same without an allocation. The bytes are valid until this thread encodes or decodes again.
ByteView encode_in_place(const google::protobuf::Message& message);

// `bytes` fields, both ways.
inline ByteView view(const std::string& field) { return bytes_of(field); }
inline Bytes copied(const std::string& field) { return Bytes(field.begin(), field.end()); }
inline std::string field(ByteView bytes) { return std::string(text_of(bytes)); }
// Unlike protobuf's setters, this reuses the field's buffer.
inline void assign(std::string* field, ByteView bytes) { field->assign(text_of(bytes)); }

// A field of a fixed size. Any other is `malformed`, with this message.
template <std::size_t n>
Result<ByteArray<n>> read_array(const std::string& field, std::string_view otherwise) {
  if (field.size() != n) return fail(Code::malformed, std::string(otherwise));
  ByteArray<n> out;
  std::ranges::copy(view(field), out.begin());
  return out;
}

// The walk over a raw message, before protobuf sees it: along the schema, at every depth, without
// making a single object. One megabyte of empty submessages would become fifty of objects.

constexpr std::size_t max_fields = 8'192;

// Refuses with
//   too_large   more than max_fields fields, counted at all depths together
//   malformed   a field the schema does not know, or with another wire type than its own; a length
//               that leads out of its message; a oneof with nothing set
// What it accepts may still not be canonical: see step 3 above.
Status check_shape(ByteView message, const google::protobuf::Descriptor& type);

// What the writers and readers of texts and long lists share. Inside proto/wire only.

// Whether a peer would take an answer that holds this message, by its size and by its count of
// fields.
bool fits_frame(const google::protobuf::Message& message);

// `malformed` unless the text is printable ASCII, or a name. `subject` is what the error calls it.
Result<std::string> read_printable(const std::string& text, std::string_view subject);
Result<std::string> read_name(const std::string& text, std::string_view subject);
Result<ByteArray<32>> read_hash(const std::string& bytes, std::string_view subject);
// `too_large` for a list with more items.
Status check_max(int count, std::size_t max_count, std::string_view subject);

}  // namespace quorate::wire
