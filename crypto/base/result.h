// Error handling for failures with an external cause, such as bad input, a peer or the disk. A
// function that can fail in this way returns a `Result`, which holds a value or an `Error`.
// Programming errors abort the process instead (invariant.h).

#pragma once

#include <string>
#include <utility>

#include "crypto/base/code.h"
#include "crypto/base/expected.h"

namespace quorate {

// `code` is for programs. `message` tells a person what failed and, if possible, how to fix it.
struct Error {
  Code code;
  std::string message;
};

template <typename T>
using Result = Expected<T, Error>;

// The success value of a function that has no other result.
struct Done {};
using Status = Result<Done>;

inline Unexpected<Error> fail(Code code, std::string message) {
  return Unexpected<Error>(Error{code, std::move(message)});
}

// Unwraps a `Result`, or returns its error from the enclosing function. It expands to several
// statements, so it needs braces as the body of an `if` or a loop.
//
//   QUORATE_TRY(const Point point, Point::parse(bytes));
#define QUORATE_TRY(declaration, expression) QUORATE_TRY_AT(__LINE__, declaration, expression)
#define QUORATE_TRY_AT(line, declaration, expression) QUORATE_TRY_IN(line, declaration, expression)
#define QUORATE_TRY_IN(line, declaration, expression)                                 \
  auto result_##line = (expression);                                                  \
  if (!result_##line) return ::quorate::Unexpected(std::move(result_##line).error()); \
  declaration = *std::move(result_##line)  // NOLINT(bugprone-macro-parentheses)

// Returns the error from the enclosing function if `expression`, usually a `Status`, has failed.
#define QUORATE_CHECK(expression)                              \
  do {                                                         \
    if (auto status = (expression); !status) {                 \
      return ::quorate::Unexpected(std::move(status).error()); \
    }                                                          \
  } while (false)

}  // namespace quorate
