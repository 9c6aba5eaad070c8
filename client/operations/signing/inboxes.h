// The nodes' inboxes, through which requests and approvals travel without a file.
// client/signing decides what of their answers counts.

#pragma once

#include <span>

#include "client/operations/base/client.h"
#include "client/rpc/inbox_asks.h"
#include "client/signing/letters.h"
#include "client/signing/pauses.h"

namespace quorate::operations {

using InboxAnswers = std::vector<driver::NodeLetters>;

class Inboxes {
 public:
  // Asks the nodes to describe themselves, which tells which of them have an inbox.
  [[nodiscard]] static CommandResult<Inboxes> open(Client& client);
  // After a signature: shows the approvals to the members that did not sign, where the request still
  // waits. A member that hangs delays this by seconds only.
  static void settle(Client& client, const ceremony::EpochRecord& root,
                     const request::Request& request);
  void describe_again();
  const std::vector<driver::NodeDescription>& described() const { return described_; }

  // Whether so many members run an older release that the others are fewer than the threshold.
  bool are_too_old(const ceremony::EpochRecord& root) const;

  InboxAnswers ask(const driver::InboxAsk& ask) const;
  // These ask only the root's members, or those of them that `nodes` names.
  InboxAnswers ask_members(const ceremony::EpochRecord& root, const driver::InboxAsk& ask,
                           std::span<const std::string> nodes = {}) const;
  // Leaves the request and its approvals with them. Each node judges it as if it were to sign.
  InboxAnswers bring(const ceremony::EpochRecord& root, const request::Request& request,
                     std::span<const std::string> nodes = {}) const;
  // The request first, and then each approval alone, so that a wrong one costs no other.
  void bring_all(const ceremony::EpochRecord& root, const request::Request& request,
                 std::span<const std::string> nodes = {}) const;

  // Adds the approvals that a threshold of members have, and returns whether there were new ones.
  // Those that fewer have are first brought to the others, as often as `offers` allows.
  bool collect(const ceremony::EpochRecord& root, std::span<const letters::Held> held,
               letters::Pauses& offers, request::Request& request) const;

 private:
  Inboxes(driver::NodeConnections& quorum, driver::Milliseconds timeout)
      : quorum_(&quorum), timeout_(timeout) {}

  driver::NodeConnections* quorum_;
  driver::Milliseconds timeout_;
  std::vector<driver::NodeDescription> described_;
};

driver::InboxAsk ask_about(const letters::Id& id);
bool is_member(const ceremony::EpochRecord& root, const home::RosterNode& node);
// The letters with this id that members of the root have.
std::vector<letters::Held> held_by_members(const InboxAnswers& answers,
                                           const ceremony::EpochRecord& root,
                                           const letters::Id& id);
// Whether the node gave no answer, as opposed to one that refuses.
bool is_unanswered(const Error& error);
// Those that failed or refused, with their reasons.
std::vector<NodeOutcome> failures_in(const InboxAnswers& answers);

// Looks into the inboxes once. Returns whether the request has gained approvals.
bool fetch_approvals(Client& client, const ceremony::EpochRecord& root, request::Request& request);

}  // namespace quorate::operations
