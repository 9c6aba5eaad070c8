// How an operation talks to its caller while it runs. Operations never print and never read a terminal:
// `quorate` passes its console, and a service or a test passes an observer of its own.

#pragma once

#include <string>
#include <string_view>

#include "client/operations/base/error.h"
#include "client/rpc/forward.h"

namespace quorate::operations {

// Something that a person has to read and agree to before the operation goes on.
struct Question {
  std::string screen;          // what there is to read
  std::string act;             // "approve": `Type yes to approve it`
  bool is_answered;            // the caller agreed in advance (--yes)
  bool is_input_read = false;  // standard input gave a file: then the terminal itself is asked
};

// NOLINTNEXTLINE(cppcoreguidelines-special-member-functions): it has no state, and its heirs are copied
class Observer {
 public:
  virtual ~Observer() = default;

  // What is going on right now. It may be dropped.
  virtual void progress(std::string_view line) const = 0;
  // A fact beside the result that a person should see.
  virtual void note(std::string_view line) const = 0;
  // Something is wrong, and the operation goes on.
  virtual void warn(std::string_view line) const = 0;
  // One step failed, and the operation goes on with the others.
  virtual void explain(const CommandError& error) const = 0;
  // Which nodes don't know this client, whenever that changes. It may be the cause of a failure
  // that follows: see for_newcomer().
  virtual void unknown_at(const driver::Unknown& /*unknown*/) const {}
  // Fails with `usage` where nobody can be asked, and with `approval_missing` where the answer is no.
  [[nodiscard]] virtual CommandResult<Done> confirm(const Question& question) const = 0;
};

}  // namespace quorate::operations
