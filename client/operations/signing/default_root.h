// The root of a command that names none: the home's default, or the root that has replaced it.

#pragma once

#include <memory>

#include "client/operations/signing/job.h"

namespace quorate::operations {

// Whether a command may be run a second time: not once it has used up its standard input, or has
// signed some of several files.
enum class Repeat { no, yes };
inline Repeat repeat_for(const std::vector<std::string>& files) {
  return files.empty() || (files.size() == 1 && files.front() != "-") ? Repeat::yes : Repeat::no;
}

// Calls `run` with the name of a root in its request. A root that `request` names is taken as it is;
// else it is the default for statements of this kind. When a successor has signed, it becomes the
// home's default. If it can't sign, `run` is repeated with the old root.
CommandResult<Exit> with_root(Client& client, statement::Kind kind, RequestParams request,
                              Repeat repeat,
                              const std::function<CommandResult<Exit>(const RequestParams&)>& run);

// Whether the nodes did not sign, so that another root might. A request that waits stays where it is.
bool is_refused_by_root(const CommandError& error);

// Asks whether a root has been replaced, while the connections do other work: the nodes' answers
// arrive together with their commitments.
class SuccessorQuery {
 public:
  // Nothing but a driver::Signing may use the connections until finish().
  SuccessorQuery(Client& client, driver::NodeConnections& quorum,
                 const ceremony::EpochRecord& root);
  SuccessorQuery(const SuccessorQuery&) = delete;
  SuccessorQuery& operator=(const SuccessorQuery&) = delete;
  ~SuccessorQuery();

  // As agreed_successor(), but a failure is only a warning. Call it once.
  std::optional<ceremony::EpochRecord> finish();

 private:
  struct Asking;
  Client& client_;
  driver::NodeConnections& quorum_;
  const ceremony::EpochRecord& root_;
  std::unique_ptr<Asking> asking_;
};

// What sign_or_save() fails with, before it has sent anything, if it finds the root replaced.
inline constexpr std::string_view root_replaced = "root_replaced";

}  // namespace quorate::operations
