#include "client/operations/signing/visiting.h"

#include <algorithm>

#include "client/home/identity.h"
#include "client/operations/signing/failure.h"
#include "client/operations/signing/inboxes.h"
#include "client/rpc/visit.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "proto/statement/guest_nonce.h"

namespace quorate::operations {

namespace {

std::string advice_for_guest(const std::vector<NodeOutcome>& nodes) {
  const auto says = [&](auto... codes) {
    return ((std::ranges::count(nodes, name(codes), &NodeOutcome::code) > 0) || ...);
  };
  if (says(Code::revoked)) return "you or your key are revoked: ask an administrator";
  if (says(Code::requester_not_allowed))
    return "if you lack a group, ask who runs the identity provider to add you, and log in again";
  if (says(Code::key_not_allowed))
    return "name a key of another type with --key; a missing one is made";
  if (says(Code::validity_not_allowed)) return "ask for less time with -V";
  if (says(Code::rate_limited, Code::busy, Code::outside_hours)) return "try again later";
  if (says(Code::not_yet, Code::expired, Code::token_expired))
    return "log in again; `quorate doctor` compares the clocks";
  return "show them to the nodes' operators";
}

}  // namespace

// It opens no connection: a guest's would be closed before the person is back from the provider.
Status bind_to_client(const Client& client, statement::Statement& statement) {
  SystemEntropy entropy;
  QUORATE_TRY(const ed25519::SigningKey identity,
              home::load_or_create_identity(client.home().identity(), entropy));
  statement.nonce = statement::guest_nonce(statement.nonce, identity.public_key());
  return Done{};
}

CommandResult<Passes> visit_members(Client& client, const ceremony::EpochRecord& root,
                                    const request::Request& request) {
  using coordinator::Conduct;
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  const driver::Milliseconds timeout = client.options().timeout();
  std::vector<driver::NodeDescription> described =
      driver::describe(*quorum, timeout, driver::Patience::first_failure);
  const auto answers = driver::visit(*quorum, described, request::encode(request), timeout);
  Passes passes;
  coordinator::Report report{coordinator::Outcome::too_few_nodes, root.members.threshold, {}, 0};
  std::size_t refusals = 0;
  for (const ceremony::Member& member : root.members.members) {
    coordinator::NodeReport node{
        member.index, node_name(client.roster(), member.identity), Conduct::not_asked, 0, "", {}};
    for (std::size_t i = 0; i < answers.size(); ++i) {
      if (answers[i].node.identity != member.identity) continue;
      const Result<driver::Description>& description = described[i].description;
      // A release without guests describes itself only to clients that it knows.
      if (answers[i].lasts_s ||
          (description && !description->features.contains(layout::guests_feature))) {
        node.conduct = Conduct::answered;
        passes.members.insert(member.identity);
        continue;
      }
      const Error& error = answers[i].lasts_s.error();
      const bool has_refused = description && !is_unanswered(error);
      node.conduct = has_refused ? Conduct::refused : Conduct::unreachable;
      node.code = has_refused ? number(error.code) : 0;
      node.reason = printable(error.message);
      refusals += has_refused ? 1 : 0;
      passes.others.push_back(node_outcome(node));
    }
    report.nodes.push_back(std::move(node));
  }
  if (passes.members.size() >= report.threshold) return passes;
  if (refusals + report.threshold > report.nodes.size())
    report.outcome = coordinator::Outcome::refused;
  CommandError error = explain_failure(client, root, *quorum, report);
  // The usual advice is about keys and options, which a guest does not choose.
  if (report.outcome == coordinator::Outcome::refused) {
    error.what = "the nodes do not let you in with this login";
    error.next = "their reasons stand above; " + advice_for_guest(error.nodes);
  }
  return Unexpected(std::move(error));
}

}  // namespace quorate::operations
