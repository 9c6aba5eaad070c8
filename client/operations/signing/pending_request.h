// A request that lacks only approvals: where it is kept, what its requester is told, and the wait.

#pragma once

#include <span>
#include <string>
#include <utility>
#include <vector>

#include "client/operations/base/client.h"
#include "client/operations/signing/job.h"
#include "client/rpc/single_calls.h"
#include "client/signing/pending_requests.h"
#include "client/signing/signer_pool.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

// Keeps the request in `file` if it is there already, else in pending_file(), and leaves it with
// all members that have an inbox. Returns `refusal` with the code `pending`, and with what to type
// next.
CommandError keep_pending(Client& client, const ceremony::EpochRecord& record,
                          const statement::Statement& statement, const statement::Request& request,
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
// inboxes, or from people who add them to the file. Nodes may stop and restart meanwhile. Fails
// with `expired`, with `declined` when a threshold of members say that nobody is left who could
// approve, and as sign() does when too many members refuse for good.
CommandResult<Signature> wait_for_approvals(Client& client, const ceremony::EpochRecord& record,
                                            const statement::Statement& statement, const Path& file,
                                            const CommandError& refusal);

// When the certificate ends that the statement asks for. None: it asks for something else.
std::optional<std::uint64_t> certificate_end(const statement::Statement& statement);

// The nodes' inboxes, through which requests and approvals travel without a file.
// client/signing decides what of their answers counts.

using InboxAnswers = std::vector<rpc::NodeInbox>;

class Inboxes {
 public:
  // Asks the nodes to describe themselves, which tells which of them have an inbox.
  static CommandResult<Inboxes> open(Client& client);
  // After a signature: shows the approvals to the members that did not sign, where the request
  // still waits. A member that hangs delays this by seconds only.
  static void settle(Client& client, const ceremony::EpochRecord& root,
                     const statement::Request& request);
  void describe_again();
  const std::vector<rpc::NodeDescription>& described() const { return described_; }

  // Whether so many members run an older release that the others are fewer than the threshold.
  bool are_too_old(const ceremony::EpochRecord& root) const;

  InboxAnswers call(const rpc::InboxCall& call) const;
  // These ask only the root's members, or those of them that `nodes` names.
  InboxAnswers call_members(const ceremony::EpochRecord& root, const rpc::InboxCall& call,
                            std::span<const std::string> nodes = {}) const;
  // Leaves the request and its approvals with them. Each node judges it as if it were to sign.
  InboxAnswers bring(const ceremony::EpochRecord& root, const statement::Request& request,
                     std::span<const std::string> nodes = {}) const;
  // The request first, and then each approval alone, so that a wrong one costs no other.
  void bring_all(const ceremony::EpochRecord& root, const statement::Request& request,
                 std::span<const std::string> nodes = {}) const;

  // Adds the approvals that a threshold of members have, and returns whether there were new ones.
  // Those that fewer have are first brought to the others, as often as `offers` allows.
  bool collect(const ceremony::EpochRecord& root, std::span<const signing::PendingEntry> copies,
               signing::Pauses& offers, statement::Request& request) const;

 private:
  Inboxes(rpc::NodeConnections& quorum, rpc::Milliseconds timeout)
      : quorum_(&quorum), timeout_(timeout) {}

  rpc::NodeConnections* quorum_;
  rpc::Milliseconds timeout_;
  std::vector<rpc::NodeDescription> described_;
};

rpc::InboxCall inbox_call_for(const signing::PendingId& id);
bool is_member(const ceremony::EpochRecord& root, const home::RosterNode& node);
// The pending requests with this id that members of the root have.
std::vector<signing::PendingEntry> stored_by_members(const InboxAnswers& answers,
                                                     const ceremony::EpochRecord& root,
                                                     const signing::PendingId& id);
// Whether the node gave no answer, as opposed to one that refuses.
bool is_unanswered(const Error& error);
// Those that failed or refused, with their reasons.
std::vector<NodeOutcome> failures_in(const InboxAnswers& answers);

// Looks into the inboxes once. Returns whether the request has gained approvals.
bool fetch_approvals(Client& client, const ceremony::EpochRecord& root,
                     statement::Request& request);

// Reads a saved request, and lists what people need to know of it: its fields, who asks, who
// approved.

struct LoadedRequest {
  statement::Request request;
  statement::Statement statement;
};

// Fails with `usage` if the file holds no request that nodes would accept. "-" is standard input.
CommandResult<LoadedRequest> load_request(const Path& file);

// What a field is called, and what it says. Printable ASCII.
using Fields = std::vector<std::pair<std::string, std::string>>;

// Every field and piece of evidence, marked if it is expired or not valid. Signatures are verified,
// but only the nodes know whose the keys are.
Fields fields_of(const LoadedRequest& loaded, std::uint64_t now_s);

// One line for each field, the names in a column.
std::string formatted(const Fields& fields);

}  // namespace quorate::operations
