// A request that lacks only approvals: where it is kept, what its requester is told, and the wait.

#pragma once

#include "client/operations/signing/artifact.h"

namespace quorate::operations {

// Keeps the request in `file` if it is there already, else in pending_file(), and leaves it with all
// members that have an inbox. Returns `refusal` with the code `pending`, and with what to type next.
CommandError keep_pending(Client& client, const ceremony::EpochRecord& record,
                          const statement::Statement& statement, const request::Request& request,
                          const std::optional<Path>& file, CommandError refusal);

// Whether further approvals could overcome it. That is also so where one has expired.
bool lacks_approvals(const CommandError& error);

// Where the command that made a pending request would have written, for `quorate request sign ID`.
struct PendingTarget {
  Path file;  // of a release: the file that is signed
  Overwrite overwrite;
};
void remember_target(const Client& client, const Path& request_file, const PendingTarget& target);
std::optional<PendingTarget> remembered_target(const Path& request_file);

// Waits until the request in `file` has its approvals, and has it signed. They come from the nodes'
// inboxes, or from people who add them to the file. Nodes may stop and restart meanwhile. Fails with
// `expired`, with `declined` when a threshold of members say that nobody is left who could approve,
// and as sign() does when too many members refuse for good.
[[nodiscard]] CommandResult<Signature> wait_for_approvals(Client& client,
                                                          const ceremony::EpochRecord& record,
                                                          const statement::Statement& statement,
                                                          const Path& file,
                                                          const CommandError& refusal);

// When the certificate ends that the statement asks for. None: it asks for something else.
std::optional<std::uint64_t> certificate_end(const statement::Statement& statement);

}  // namespace quorate::operations
