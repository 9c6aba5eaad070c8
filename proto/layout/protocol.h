// Which messages a peer can read: what the two sides of a channel agreed on by ALPN. Decoding is
// strict, so a field that one of them does not know would cost it the whole message.

#pragma once

namespace quorate::layout {

enum class Protocol {
  v1,  // `quorate/1`: roots are created, and stay in their first epoch
  v2,  // `quorate/2`
};

}  // namespace quorate::layout
