#include "client/operations/revocation/carried_revocations.h"

#include <algorithm>
#include <map>

#include "client/driver/holdings.h"
#include "client/driver/node_connections.h"
#include "client/operations/revocation/make_lists.h"
#include "proto/statement/x509.h"

namespace quorate::operations {

using statement::RevocationEntry;

namespace {

// From an entry's value to its `until`.
std::map<std::string, std::uint64_t> certificates_on(const attestation::HeldLists& lists) {
  std::map<std::string, std::uint64_t> listed;
  for (const statement::RevocationContents& list : lists.contents()) {
    for (const RevocationEntry& entry : list.entries) {
      if (certificate_in(entry)) listed[entry.value] = std::max(listed[entry.value], entry.until);
    }
  }
  return listed;
}

using ListRoots = std::map<statement::RootId, statement::TrustRoot>;

CommandResult<ListRoots> all_list_roots(const Client& client, const home::HeldTrust& held) {
  ListRoots roots;
  QUORATE_TRY(const auto pinned, client.roots());
  for (const ceremony::EpochRecord& record : pinned) {
    if (fits_purpose(statement::Kind::revocation, record.purpose))
      roots[record.root_id()].key = record.public_key();
  }
  if (!held.chain()) return roots;
  for (const attestation::TrustChain::Link& link : held.chain()->links()) {
    const statement::TrustRoot& root = *link.contents.find(link.contents.revocation_root);
    if (const auto id = root.root_id()) roots.emplace(*id, root);
  }
  return roots;
}

CommandResult<Done> bring_to_all(Client& client, const attestation::HeldLists& lists,
                                 const std::vector<ed25519::Point>& members) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  std::vector<home::RosterNode> nodes;
  for (const auto& link : quorum->links()) {
    if (std::ranges::count(members, link->node().identity) > 0) nodes.push_back(link->node());
  }
  if (nodes.size() < members.size())
    return usage("every member of the root must get the old revocations, but some are not asked",
                 "leave out --nodes");
  CommandError lacking{Exit::too_few, std::string(name(Code::too_few_nodes)),
                       "not every member holds the list with the old revocations",
                       "each node must be running, and must be a member of the revocation root or "
                       "hold a bundle that names it; then run the command again"};
  for (const attestation::Envelope& list : lists.envelopes()) {
    for (const auto& [node, newest] :
         driver::publish(*quorum, nodes, list, client.options().timeout())) {
      if (!newest)
        lacking.nodes.push_back(
            {node.name, std::string(name(newest.error().code)), newest.error().message});
    }
  }
  if (lacking.nodes.empty()) return Done{};
  return tl::unexpected(std::move(lacking));
}

}  // namespace

CommandResult<std::vector<RevocationEntry>> entries_of_other_lists(
    Client& client, const home::HeldTrust& held, const statement::RootId& list_root,
    const std::vector<ceremony::EpochRecord>& x509_roots) {
  std::vector<RevocationEntry> missing;
  if (x509_roots.empty()) return missing;
  QUORATE_TRY(ListRoots others, all_list_roots(client, held));
  others.erase(list_root);
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  auto ours = certificates_on(*held.lists());
  for (const auto& [id, root] : others) {
    attestation::HeldLists theirs(root, "");
    const driver::WantedHolding wanted{std::string(statement::revocation_type),
                                       Bytes(id.begin(), id.end())};
    for (const auto& [node, holding] :
         ask_what_is_held(*quorum, wanted, client.options().timeout())) {
      if (holding && holding->envelope && !theirs.take(*holding->envelope))
        client.observer().warn(node.name + " has a revocation list that is not valid");
    }
    for (const auto& [value, until] : certificates_on(theirs)) {
      RevocationEntry entry{statement::RevocationType::person, until, value};
      const bool is_ours = std::ranges::count(x509_roots, certificate_in(entry)->root_id,
                                              &ceremony::EpochRecord::root_id) > 0;
      if (is_ours && until > std::max(now_s(), ours[value])) missing.push_back(std::move(entry));
    }
  }
  return missing;
}

CommandResult<Done> enter_old_revocations(Client& client, const OldRevocations& old) {
  if (old.serials.empty()) return Done{};
  const std::uint64_t until = std::min(old.until, now_s() + statement::longest_entry_life_s);
  if (until <= now_s())
    return usage("the old revocations would be dropped at once, because their end is in the past");
  QUORATE_TRY(ListRoot root, fetch_lists(client, old.list_root));
  auto listed = certificates_on(*root.held.lists());
  std::vector<RevocationEntry> entries;
  for (const x509::Serial& serial : old.serials) {
    RevocationEntry entry{statement::RevocationType::person, until,
                          statement::entry_value({old.root_id, serial})};
    if (!certificate_in(entry))
      return usage(entry.value + " can't go on a list: a serial has 1 to 20 bytes");
    // An end that is counted from now moves with each run, so up to a day later is no change.
    if (listed[entry.value] + x509::day_s < until) entries.push_back(std::move(entry));
  }
  if (!entries.empty()) {
    trust::RevocationSteps steps({std::move(entries)}, *root.held.lists(), now_s());
    resume_attempt(client, root.held, steps);
    for (; steps.next() == trust::RevocationSteps::Step::sign_list; steps.succeeded()) {
      QUORATE_CHECK(make_list(client, root, steps, old.profile, old.credentials));
    }
  }
  return bring_to_all(client, *root.held.lists(), old.members);
}

}  // namespace quorate::operations
