// The class of a refusal, which the hundreds digit of its code gives (crypto/base/codes.inc).
// Because the class follows from the number, a client can classify a code from a newer node.

#pragma once

#include <cstdint>

#include "crypto/base/code.h"

namespace quorate {

enum class RefusalClass {
  none,        // below 100: a local error, which is never sent
  form,        // the request is malformed, or not valid at this time
  identity,    // the requester or an approver is not authenticated, or approvals are missing
  policy,      // the policy does not allow the request
  node_state,  // the node can't sign now, and the same request may succeed later
  ceremony,    // from 500 up
};

constexpr RefusalClass refusal_class(std::uint32_t code) {
  return code >= 500 ? RefusalClass::ceremony : static_cast<RefusalClass>(code / 100);
}
constexpr RefusalClass refusal_class(Code code) { return refusal_class(number(code)); }

// Whether the refusal is about the node rather than about the request.
constexpr bool is_about_node(RefusalClass refusal) { return refusal >= RefusalClass::node_state; }

}  // namespace quorate
