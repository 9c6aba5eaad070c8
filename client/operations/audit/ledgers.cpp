#include "client/operations/audit/ledgers.h"

#include <algorithm>

#include "client/operations/audit/ledger_copies.h"
#include "client/signing/own_name.h"
#include "crypto/base/hex.h"
#include "proto/ledger/checkpoint.h"
#include "proto/statement/describe.h"
#include "proto/statement/request.h"

namespace quorate::operations {

audit::Node audit_node(const home::Roster& roster, const home::RosterNode& node) {
  return {node.name,
          record::origin_of(roster.quorum, coordinator::own_name(node.name, node.identity)),
          node.identity, node.cosigner};
}

CommandResult<std::vector<audit::Replica>> open_replicas(const Client& client) {
  const std::vector<std::string>& names = client.options().nodes;
  std::vector<audit::Replica> replicas;
  for (const home::RosterNode& node : client.roster().nodes) {
    if (!names.empty() && std::ranges::find(names, node.name) == names.end()) continue;
    QUORATE_TRY(audit::Replica replica, audit::Replica::open(client.home().audit(), node.name));
    // The new node must not be blamed for it.
    if (signer_of(replica, client.roster()).value_or(node.identity) != node.identity) {
      return usage(
          "the ledger of " + node.name +
              " that is kept here was signed with another identity key than the roster has",
          "if a new machine has taken that name, run `quorate audit pull`, which sets that copy "
          "aside");
    }
    replicas.push_back(std::move(replica));
  }
  return replicas;
}

CommandResult<Done> check_pulled(const std::vector<audit::Replica>& replicas) {
  if (std::ranges::any_of(replicas, &audit::Replica::is_pulled)) return Done{};
  return command_error(
      Error{Code::configuration, "no ledger was pulled yet"},
      "run `quorate audit pull`; nodes give their ledgers to clients with the role auditor");
}

std::string shortfall_of_copy(const Client& client, const std::string& node) {
  const Result<audit::Replica> copy = audit::Replica::open(client.home().audit(), node);
  if (!copy || !copy->is_pulled()) return "this home has no complete copy of the ledger of " + node;
  return "this home's copy of the ledger of " + node + ", last pulled at " +
         statement::utc(copy->mark().pulled_at_s) + ", could not be brought up to date";
}

CommandResult<RootNames> root_names(const Client& client) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> pinned, client.known_roots().list());
  RootNames names;
  for (const ceremony::EpochRecord& record : pinned) names.emplace(record.root_id(), record.root);
  return names;
}

std::string root_name(const RootNames& roots, const record::Hash& root_id) {
  const auto found = roots.find(root_id);
  return found == roots.end() ? to_hex(root_id) : found->second;
}

Persons persons_of(const record::Verdict& verdict, const audit::Texts& texts) {
  Persons persons;
  for (const record::SeenEvidence& evidence : verdict.evidence) {
    auto& names = evidence.type == request::approval ? persons.approved : persons.asked;
    std::string name = audit::name_behind(texts, evidence.person);
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return persons;
}

std::string reason_of(const record::Verdict& verdict, const audit::Texts& texts) {
  return verdict.reason == record::Hash{} ? "" : audit::name_behind(texts, verdict.reason);
}

}  // namespace quorate::operations
