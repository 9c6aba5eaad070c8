// Tokens return many different error codes, but the node has only a few ways to react. This header
// classifies each failure by its `Remedy`, on which `Engine` acts.

#pragma once

#include <string>
#include <string_view>

namespace quorate::custody::pkcs11 {

using ReturnValue = unsigned long;  // CK_RV

// The appropriate reaction to a failure.
enum class Remedy : unsigned char {
  renew,       // The session or handle is stale. Retry once in a new session.
  suspect,     // The device may be gone. Test the canary, and reconnect if that fails.
  wait,        // The token is out of sessions. Continue with fewer, as long as one remains.
  stop_login,  // The PIN was rejected. An operator must intervene.
  missing,     // The key was not found. Believe that only if the canary opens.
  report,      // The cause is a bug or a faulty `init`. Log it and do not retry.
};

struct Problem {
  Remedy remedy;
  ReturnValue code;  // `CKR_OK` if the problem did not come from a return value
  std::string text;  // for example "C_Decrypt: CKR_DEVICE_ERROR"
};

template <typename T>
using Answer = Expected<T, Problem>;

std::string name(ReturnValue code);
// Classifies the `code` that the PKCS#11 function named `call`, such as "C_Decrypt", returned. The
// meaning of some codes depends on the function.
Problem problem_of(std::string_view call, ReturnValue code);

inline Unexpected<Problem> problem(const char* call, ReturnValue code) {
  return Unexpected<Problem>(problem_of(call, code));
}

// Builds a problem that has no PKCS#11 return value.
inline Unexpected<Problem> problem(Remedy remedy, std::string text) {
  return Unexpected<Problem>(Problem{remedy, 0, std::move(text)});
}

}  // namespace quorate::custody::pkcs11
