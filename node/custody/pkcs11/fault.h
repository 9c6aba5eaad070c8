// What a token answered, and what we make of it (CUSTODY section 6).

#pragma once

#include <string>
#include <string_view>

namespace quorate::custody::pkcs11 {

using ReturnValue = unsigned long;  // CK_RV

// Sorted by what to do about it.
enum class Remedy : unsigned char {
  renew,       // the session or handle is stale: a new session, and once more
  suspect,     // the device may be gone: ask the canary, then reconnect
  wait,        // too many sessions: go on with fewer, as long as there is one
  stop_login,  // the PIN: for a person
  missing,     // no such key: perhaps, the canary knows
  report,      // our mistake or a wrong `init`: say it, never retry
};

struct Problem {
  Remedy remedy;
  ReturnValue code;  // CKR_OK where the trouble is not a return value's
  std::string text;  // "C_Decrypt: CKR_DEVICE_ERROR"
};

template <typename T>
using Answer = Expected<T, Problem>;

std::string name(ReturnValue code);
// What a call answered, `C_Decrypt`: some codes mean another thing there than elsewhere.
Problem problem_of(std::string_view call, ReturnValue code);

inline Unexpected<Problem> problem(const char* call, ReturnValue code) {
  return Unexpected<Problem>(problem_of(call, code));
}

// For a condition that is no return value.
inline Unexpected<Problem> problem(Remedy remedy, std::string text) {
  return Unexpected<Problem>(Problem{remedy, 0, std::move(text)});
}

}  // namespace quorate::custody::pkcs11
