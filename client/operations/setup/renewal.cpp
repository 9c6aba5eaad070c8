#include "client/operations/setup/renewal.h"

#include <algorithm>

#include "client/operations/revocation/krl.h"
#include "client/operations/revocation/revoke.h"
#include "client/operations/roots/quorum_snapshot.h"
#include "client/operations/trust/propose_bundle.h"
#include "platform/text/display.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

CommandResult<Done> make_public_folder(const Path& folder) {
  std::error_code failed;
  std::filesystem::create_directories(folder, failed);
  if (!failed) return Done{};
  return command_error({Code::io, "can't make " + display(folder) + ": " + failed.message()});
}

CommandResult<std::uint64_t> renew_lists(Client& client, const ListRenewalParams& params) {
  RevokeParams renewal{};
  renewal.signing = {params.root, "", params.credentials};
  renewal.to = params.to;
  QUORATE_TRY(const Revocation renewed, revoke(client, renewal));
  const CommandResult<KrlResult> krl =
      make_krl(client, {renewed.root.root, "", params.credentials, params.to, true});
  if (renewed.failure) return Unexpected(*renewed.failure);
  if (!krl) return Unexpected(krl.error());
  // revoke() only warns of a CRL that this home never had.
  for (const EpochRecord& record : renewed.outcome.x509_roots) {
    if (std::ranges::count(renewed.crls, record.root, &WrittenCrl::root) > 0) continue;
    return rejection(Code::requester_not_allowed,
                     "the list and the KRL are signed, but the CRL of " + record.root + " is not",
                     "have the operators allow it in a profile with statement = \"crl\", and run "
                     "the same command again");
  }
  return krl->number;
}

CommandResult<Done> prepare_timer(const ClientOptions& options, const Observer& observer,
                                  const std::optional<NodeEntries>& nodes, const Path& to) {
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  if (!home::is_there(home.identity()))
    return usage(display(home.folder()) + " is not the home of a timer yet",
                 "as that folder's owner, run `quorate join timer --timer --home " +
                     display(home.folder()) +
                     "`, and have each operator admit its card with --group timers");
  if (nodes) QUORATE_CHECK(add_to_roster(home, {.entries = {*nodes}, .trusts_rosters = true}));
  if (!home::is_there(home.roster()))
    return usage("the timer has no roster yet",
                 "add --from with the folder that `quorate setup roots` wrote");
  QUORATE_TRY(Client client, Client::open(options, observer));
  QUORATE_TRY(const QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_CHECK(client.learn_roots(snapshot.answers));
  QUORATE_TRY(const std::vector<EpochRecord> roots, client.roots());
  if (std::ranges::count(roots, purpose(statement::Kind::revocation), &EpochRecord::purpose) == 0) {
    Identities all;
    for (const rpc::NodeDescription& answer : snapshot.answers) all.push_back(answer.node.identity);
    QUORATE_CHECK(check_present(client.roster(), snapshot, all,
                                "a node answers the timer once its operator has run `quorate-node "
                                "admit DIR CARD --group timers`"));
    return usage("there is no root that signs revocation lists",
                 "an administrator makes it with `quorate setup roots`");
  }
  QUORATE_CHECK(make_public_folder(to));
  QUORATE_CHECK(follow_own_bundles(client));
  QUORATE_CHECK(renew_lists(client, {"", {}, to}));
  return Done{};
}

}  // namespace quorate::operations
