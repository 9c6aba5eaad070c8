#include "proto/wire/letter.h"

#include "proto/encoding/writer.h"

namespace quorate::inbox {

std::string_view name(State state) {
  switch (state) {
    case State::waiting: return "waiting";
    case State::ready: return "ready";
    case State::signed_: return "signed";
  }
  return {};
}

Bytes decline_message(const ByteArray<32>& id, std::string_view reason) {
  layout::Writer out;
  out.raw(id).blob(bytes_of(reason));
  return std::move(out).bytes();
}

}  // namespace quorate::inbox
