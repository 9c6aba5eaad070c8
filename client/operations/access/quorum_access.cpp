#include "client/operations/access/quorum_access.h"

#include <algorithm>

#include "client/operations/revocation/revocation_root.h"
#include "client/operations/roots/quorum_snapshot.h"
#include "crypto/base/system_entropy.h"
#include "proto/statement/x509.h"

namespace quorate::operations {

CommandResult<Client> open_gateway_home(const Path& home) {
  static const QuietObserver quiet;
  ClientOptions options;
  options.home = home;
  options.timeout_s = 5;
  return Client::open(options, quiet);
}

CommandResult<Done> add_access_roots(Client& client, attest::Found& found) {
  QuorumSnapshot snapshot;
  const CommandResult<std::vector<EpochRecord>> roots = list_roots(client, &snapshot);
  const auto too_few =
      command_error({Code::too_few_nodes, "too few of its nodes answer and know this client"});
  if (!roots) return roots.error().exit == Exit::too_few ? too_few : Unexpected(roots.error());
  SystemEntropy entropy;
  QUORATE_TRY(const auto home, attest::QuorumHome::open(client.home(), "", entropy));
  const std::size_t known = found.sources.size();
  const std::string_view purpose = statement::purpose(statement::Kind::access);
  for (const EpochRecord& record : *roots) {
    const auto answers = [&](const rpc::NodeDescription& response) {
      return response.description && record.members.find(response.node.identity) != nullptr;
    };
    if (record.purpose != purpose || record.algorithm() == ceremony::Algorithm::rsa ||
        is_retired(client.roster(), snapshot, record) ||
        std::ranges::count_if(snapshot.answers, answers) < record.members.threshold)
      continue;
    std::string name = home->name;
    if (std::ranges::count(found.sources, name, &attest::RootSource::root) > 0)
      name += "-" + std::to_string(found.sources.size() + 1);
    found.sources.push_back({name, home, record});
    attest::add_constraints(found.sources.back(), snapshot.answers, found);
  }
  if (found.sources.size() > known) return Done{};
  if (roots->empty() || std::ranges::count(*roots, purpose, &EpochRecord::purpose) > 0)
    return too_few;
  return usage("it has no root with the purpose access; its operators must create one");
}

CommandResult<FetchedTrust> fetch_for_gateway(const Path& home, const statement::Hash& first) {
  QUORATE_TRY(Client client, open_gateway_home(home));
  QUORATE_TRY(home::TrustStore stored_trust, home::TrustStore::open(client.home()));
  QUORATE_CHECK(stored_trust.begin(first));
  QUORATE_CHECK(list_roots(client));  // which follows nodes that were replaced
  QUORATE_CHECK(sync_bundles(client, stored_trust));
  QUORATE_CHECK(follow_bundle(stored_trust));
  QUORATE_TRY(const ListRoot root, fetch_lists(client, ""));
  const revocation::ListExchange& exchange = root.lists->exchange();
  const statement::RootId id = root.record.root_id();
  FetchedTrust fetched{root.trust_store->newest_bundle()->hash, exchange.highest_number(id),
                       exchange.roots_in_force(root.record).contains(id),
                       exchange.entries_in_force(root.record)};
  std::erase_if(fetched.entries, [](const statement::RevocationEntry& entry) {
    return statement::certificate_in(entry).has_value();
  });
  return fetched;
}

}  // namespace quorate::operations
