#include "client/operations/revocation/list_certificates.h"

#include <algorithm>

#include "client/operations/audit/find_records.h"
#include "client/operations/revocation/revoked_in_ledgers.h"
#include "client/operations/trust/follow_trust.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/statement/kinds.h"

namespace quorate::operations {
namespace {

CommandResult<Done> check_issues_certificates(const std::vector<ceremony::EpochRecord>& roots,
                                              const std::string& name) {
  std::vector<std::string> names;
  for (const ceremony::EpochRecord& root : roots) {
    const bool issues = std::ranges::any_of(statement::kinds, [&](const statement::KindInfo& kind) {
      return kind.is_certificate && kind.purpose == root.purpose;
    });
    if (issues) names.push_back(root.root);
  }
  if (name.empty() || std::ranges::count(names, name) > 0) return Done{};
  return usage("no root called " + printable(name) + " issues certificates",
               "these do: " + joined_or(names, "none"));
}

// It took a threshold to sign a list, so one of any n - t + 1 members has seen the newest.
void find_unseen_lists(HomeLists& lists, const std::vector<ceremony::EpochRecord>& roots,
                       std::vector<revocation::Gap>& gaps) {
  for (const ceremony::EpochRecord& root : roots) {
    if (!lists.lists().roots().contains(root.root_id())) continue;
    std::size_t silent = root.members.members.size();
    for (const home::Node& node : lists.nodes().all()) {
      if (root.members.find(node.identity) != nullptr &&
          !lists.exchange().shown(node, root.root_id()).problem) {
        --silent;
      }
    }
    const auto newest = lists.lists().newest(root.root_id());
    const std::uint64_t number = newest.empty() ? 0 : newest.front()->contents.number;
    if (silent < root.members.threshold &&
        lists.exchange().highest_number(root.root_id()) <= number)
      continue;
    gaps.push_back({"",
                    root.members.epoch,
                    {},
                    "the newest revocation list of " + root.root +
                        " may not have been seen, so revoked certificates may be shown as valid"});
  }
}

}  // namespace

CommandResult<revocation::Listing> list_certificates(Client& client,
                                                     revocation::CertificateFilter& filter,
                                                     Listed listed) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  rpc::ConnectedNodes connected(*quorum, client.options().timeout());
  std::vector<rpc::NodeDescription> answers;
  QUORATE_CHECK(client.fetch_snapshot(connected, &answers));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  const bool has_failed =
      std::ranges::any_of(answers, [](const auto& response) { return !response.description; });
  if (roots.empty() && has_failed) {
    CommandError error =
        command_error({Code::too_few_nodes, "too few nodes answered to list the roots"},
                      "`quorate doctor` says what is wrong")
            .value();
    for (const rpc::NodeDescription& answer : answers) {
      if (answer.description) continue;
      const Error& reason = answer.description.error();
      error.nodes.push_back({answer.node.name, reason.code, reason.message});
    }
    return Unexpected(std::move(error));
  }
  QUORATE_CHECK(check_issues_certificates(roots, filter.root));

  LedgerLookUp ledgers(client, {}, {}, {});
  const PullReport pulled = ledgers.pull(PullTime::unlimited);
  QUORATE_TRY(const revocation::SearchedRoots searched, ledgers.searched_roots(pulled));
  const std::uint64_t now = now_s();
  if (!filter.who.empty()) {
    const auto open = [&](const ChooseRecords& choose) { return ledgers.copies(pulled, choose); };
    QUORATE_TRY(filter.other_names, requesters_called(client, open, filter.who));
  }
  revocation::CertificateFilter needed = filter;
  if (listed == Listed::of_everybody) needed.who = needed.name = "";
  const auto choose = [&](const revocation::Select& select) {
    return revocation::select_for(needed, now, select);
  };
  revocation::Inventory inventory(searched, now, earliest_end_s(filter, now),
                                  ledgers.spill_capacity());
  QUORATE_CHECK(ledgers.copies(pulled, choose)(
      [&](const auto& ledger, const auto& record) { inventory.see(ledger, record); }));

  QUORATE_TRY(home::TrustStore stored_trust, home::TrustStore::open(client.home()));
  QUORATE_TRY(statement::ListRoots list_roots, known_list_roots(client, stored_trust));
  QUORATE_TRY(const auto lists, HomeLists::open(client, stored_trust, std::move(list_roots)));
  lists->nodes().pass_over_silent(connected);
  QUORATE_CHECK(lists->exchange().fetch());
  const revocation::KnownLists& known = lists->lists();
  QUORATE_TRY(revocation::Listing listing,
              inventory.finish([&](statement::RevocationType type, const std::string& value) {
                return std::ranges::any_of(known.roots(), [&](const auto& list_root) {
                  return known.entries(list_root.first).find(type, value).until > now;
                });
              }));
  find_unseen_lists(*lists, roots, listing.gaps);
  return listing;
}

}  // namespace quorate::operations
