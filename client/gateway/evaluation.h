// What an evaluation of OpenID AuthZEN asks, member by member: many may share some. Inside
// client/gateway only.

#pragma once

#include <optional>
#include <string>

#include "client/gateway/question.h"

namespace quorate::gateway {

// None: the member is not there. An error is that of every question that rests on it.
struct Evaluation {
  struct Context {
    std::optional<Shown> shown = {};  // its `quorate`
    std::optional<OriginalRequest> original = {};
  };
  std::optional<Result<std::string>> subject = {};   // its `id`
  std::optional<Result<std::string>> action = {};    // its `name`
  std::optional<Result<std::string>> resource = {};  // TYPE/ID
  std::optional<Result<Context>> context = {};
};

// With the members of `shared` where `own` has none. They replace them whole: half a resource of each
// would be one that nobody named. `malformed`: one is wrong, or missing.
[[nodiscard]] Status ask(const Evaluation& own, const Evaluation& shared, Question& question);

}  // namespace quorate::gateway
