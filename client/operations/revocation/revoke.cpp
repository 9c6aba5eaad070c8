#include "client/operations/revocation/revoke.h"

#include <algorithm>

#include "client/operations/revocation/carried_revocations.h"
#include "client/operations/trust/trust_sync.h"
#include "proto/statement/describe.h"
#include "proto/statement/x509.h"

namespace quorate::operations {
namespace {

using statement::RevocationEntry;
using trust::RevocationSteps;

CommandResult<Done> confirm_entries(const std::vector<RevocationEntry>& entries,
                                    const Observer& observer) {
  constexpr std::size_t most_shown = 20;
  std::string screen = "To be revoked:\n";
  for (std::size_t i = 0; i < std::min(entries.size(), most_shown); ++i) {
    screen += format_entry(entries[i]);
  }
  if (entries.size() > most_shown) {
    screen += "  and " + std::to_string(entries.size() - most_shown) + " more\n";
  }
  screen +=
      "You can't undo this before that time: nodes refuse to sign a list that drops an entry.\n"
      "If you are not sure, start with --until 1d: you can extend an entry later.\n";
  return observer.confirm({screen, "revoke", false});
}

// Also pins the roots that are new to this client. A wrong answer must not prevent a revocation.
CommandResult<std::vector<driver::NodeDescription>> ask_nodes(Client& client) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  std::vector<driver::NodeDescription> answers =
      driver::describe(*quorum, client.options().timeout(), driver::Patience::first_failure);
  if (const CommandResult<Done> learned = client.learn_roots(answers); !learned) {
    client.observer().warn(learned.error().what);
  }
  return answers;
}

CommandResult<Done> perform_step(Client& client, ListRoot& root, RevocationSteps& steps,
                                 const RevokeParams& params, const CrlParams& crl_params,
                                 Revocation& out) {
  switch (steps.next()) {
    case RevocationSteps::Step::sign_list: {
      QUORATE_TRY(out.made, make_list(client, root, steps, params.profile, params.credentials));
      break;
    }
    case RevocationSteps::Step::write_folder: return write_copy(root.held, params.to);
    case RevocationSteps::Step::renew_crls: {
      QUORATE_TRY(out.crls, renew_crls(client, root, crl_params));
      break;
    }
    case RevocationSteps::Step::none: break;
  }
  return Done{};
}

}  // namespace

std::string format_entry(const RevocationEntry& entry) {
  std::string type(certificate_in(entry) ? "x509" : statement::name(entry.type));
  type.resize(8, ' ');
  return "  " + type + entry.value + ", until " + statement::utc(entry.until) + "\n";
}

CommandResult<Revocation> revoke(Client& client, const RevokeParams& params) {
  const Observer& observer = client.observer();
  QUORATE_TRY(ListRoot root, fetch_lists(client, params.root));
  const home::HeldTrust& held = root.held;
  QUORATE_TRY(const auto answers, ask_nodes(client));
  QUORATE_TRY(const auto with_crls, x509_roots(client, answers));
  QUORATE_TRY(const auto added, entries_of(client, held, params.what, answers));
  QUORATE_TRY(auto entries, entries_of_other_lists(client, held, root.record.root_id(), with_crls));
  if (!entries.empty())
    observer.warn("certificates copied from the lists of other revocation roots: " +
                  std::to_string(entries.size()));
  if (!added.empty() && !params.is_confirmed) QUORATE_CHECK(confirm_entries(added, observer));
  entries.insert(entries.begin(), added.begin(), added.end());

  RevocationSteps steps({std::move(entries), params.what.targets.empty(), params.valid_s},
                        *held.lists(), now_s());
  if (steps.next() == RevocationSteps::Step::sign_list) resume_attempt(client, held, steps);
  const CrlParams crl_params{with_crls, added, params.credentials, params.crl_profile, params.to};
  Revocation out{root.record, added, held.list_of(root.record.root_id())};
  std::optional<CommandError> failure;  // the first
  while (steps.next() != RevocationSteps::Step::none) {
    const CommandResult<Done> done = perform_step(client, root, steps, params, crl_params, out);
    if (done) {
      steps.succeeded();
      continue;
    }
    if (failure) observer.explain(done.error());
    if (!failure) failure = done.error();
    steps.failed(*held.lists(), now_s());
  }
  if (failure) return tl::unexpected(*std::move(failure));
  out.list = trust::newest_lists(*held.lists()).front();
  return out;
}

}  // namespace quorate::operations
