// What the writers and readers of texts and long lists share. Inside proto/wire only.

#pragma once

#include <string>
#include <string_view>

#include <google/protobuf/message.h>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::wire {

// Whether a peer would take an answer that holds this message, by its size and by its count of fields.
bool fits_frame(const google::protobuf::Message& message);

// `malformed` unless the text is printable ASCII, or a name. `what` is what the error calls it.
Result<std::string> read_printable(const std::string& text, std::string_view what);
Result<std::string> read_name(const std::string& text, std::string_view what);
Result<ByteArray<32>> read_hash(const std::string& bytes, std::string_view what);
// `too_large` for a list with more items.
Status check_most(int count, std::size_t most, std::string_view what);

}  // namespace quorate::wire
