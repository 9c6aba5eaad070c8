#include "client/operations/roots/status.h"

#include "client/operations/base/newcomer.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/doctor/trials.h"
#include "client/operations/releases/release_key.h"
#include "client/operations/signing/blame.h"
#include "client/rpc/updating_roots.h"
#include "proto/statement/describe.h"
#include "proto/status/life.h"

namespace quorate::operations {
namespace {

// A node that hangs must not hold the report up once more for every root.
driver::Milliseconds short_wait(const Client& client) {
  return std::min(client.options().timeout(), driver::Milliseconds(2000));
}

}  // namespace

CommandResult<std::vector<EpochRecord>> list_roots(Client& client, Survey* survey) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  const std::vector<driver::NodeDescription> answers =
      driver::describe(*quorum, client.options().timeout(), driver::Patience::first_failure);
  QUORATE_CHECK(client.learn_roots(answers));
  if (survey != nullptr) survey->answers = answers;
  QUORATE_TRY(std::vector<EpochRecord> roots, client.roots());
  if (std::ranges::any_of(answers, [](const auto& one) { return one.description.has_value(); })) {
    // Whoever joined under a name wants more than the roots for guests.
    auto hidden = client.defaults().name.empty() ? std::nullopt : all_roots_hidden(answers);
    if (hidden) return Unexpected(*std::move(hidden));
    return roots;
  }
  if (roots.empty())
    return command_error({Code::too_few_nodes, "no node answers, and no root is pinned here"});
  client.observer().warn("no node answers: these are the roots as they were pinned here");
  return roots;
}

CommandResult<status::StatusReport> check_status(Client& client) {
  const home::SeenNotes before = home::SeenLedgers(client.home()).notes();
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  QUORATE_CHECK(client.known_roots().list());  // a damaged pin must be reported
  const driver::UpdatedRoots seen =
      status::look_at(*quorum, client.home(), client.roster(), client.options().timeout());
  QUORATE_TRY(const BlameFiles blames, blame_files(client));
  status::StatusReport report = status::judge(
      quorum->identity(), client.roster(), seen, now_s(),
      status::see_heads(client.home(), client.roster(), seen.answers, before), blames);
  for (status::RootStatus& root : report.roots) {
    if (root.record.terms.empty()) continue;
    const auto ending = fetch_x509_ending(client, root.record, short_wait(client));
    if (ending) status::add_certificate_end(root.life, root.record.root, *ending, report.now_s);
  }
  QUORATE_CHECK(add_trials(client, seen.answers, report));
  return report;
}

std::vector<std::string> expiring_keys(Client& client) {
  constexpr std::uint64_t ahead_s = std::uint64_t{90} * 86'400;
  std::vector<std::string> lines;
  for (const EpochRecord& record : client.roots().value_or(std::vector<EpochRecord>())) {
    const auto entry = certified_key(client, record, short_wait(client));
    if (!entry) continue;
    if (std::string line = expiry_warning(record.root, *entry, ahead_s); !line.empty())
      lines.push_back(std::move(line));
  }
  return lines;
}

}  // namespace quorate::operations
