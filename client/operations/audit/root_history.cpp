#include "client/operations/audit/root_history.h"

#include <algorithm>

#include "client/rpc/catching_up.h"

namespace quorate::operations {
namespace {

// The others have just failed, and are not waited for a second time.
std::vector<driver::NodeDescription> describe_only(driver::NodeConnections& quorum,
                                                   const std::vector<driver::Link*>& nodes,
                                                   driver::Milliseconds timeout) {
  const auto is_asked = [&](const driver::Link* link) {
    return std::ranges::count(nodes, link) > 0;
  };
  std::vector<driver::Question> questions = driver::describe_questions(quorum);
  std::erase_if(questions, [&](const driver::Question& one) { return !is_asked(one.link); });
  const driver::Answers said =
      driver::ask_all(quorum, std::move(questions), timeout, driver::Patience::first_failure);
  driver::Answers all(quorum.links().size(), fail(Code::unreachable, "it did not answer before"));
  auto next = said.begin();
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (is_asked(quorum.links()[i].get())) all[i] = *next++;
  }
  return driver::descriptions(quorum, all);
}

Status extend_history(const Client& client, driver::NodeConnections& quorum,
                      const ceremony::EpochRecord& root,
                      const std::vector<driver::NodeDescription>& answers,
                      TracedFrom& traced_from) {
  home::RootHistory history = client.known_roots().history(root);
  const auto has = [&](const auto& record) {
    return std::ranges::count(history.records, record) > 0;
  };
  if (is_traced_back(root, history)) return Done{};
  // A certificate has the record of its base, so that of a creation is never needed.
  std::uint64_t from = 2;
  for (const ceremony::EpochRecord& record : history.records) {
    if (history.is_whole && is_newer(root, record)) from = std::max(from, record.members.epoch);
  }
  driver::CatchingUp fetching(quorum, root, answers,
                              {client.options().timeout(), client.roster().written(), from});
  fetching.run();
  const epochs::Chain chain = fetching.found().certificates().chain(root, from);
  for (const epochs::Certified* link : chain.links) {
    if (!has(link->record)) history.records.push_back(link->record);
    if (link->base && !has(*link->base)) history.records.push_back(*link->base);
  }
  if (chain.missing != nullptr) traced_from[root.root_id()] = chain.missing->members.epoch;
  history.is_whole =
      chain.missing == nullptr || (history.is_whole && chain.missing->members.epoch == from);
  return client.known_roots().keep_history(history);
}

}  // namespace

bool is_traced_back(const ceremony::EpochRecord& root, const home::RootHistory& history) {
  return root.members.epoch == 1 ||
         (history.is_whole && std::ranges::count(history.records, root) > 0);
}

CommandResult<Done> fetch_root_histories(Client& client, const std::vector<driver::Link*>& nodes,
                                         TracedFrom& traced_from) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  const auto answers = describe_only(*quorum, nodes, client.options().timeout());
  CommandResult<Done> learned =
      client.learn_roots(answers);  // a failure must not stop the other roots
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  for (const ceremony::EpochRecord& root : roots) {
    QUORATE_CHECK(extend_history(client, *quorum, root, answers, traced_from));
  }
  return learned;
}

CommandResult<std::vector<ceremony::EpochRecord>> known_epochs(const Client& client) {
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> roots, client.roots());
  std::vector<ceremony::EpochRecord> all = roots;
  for (const ceremony::EpochRecord& root : roots) {
    home::RootHistory history = client.known_roots().history(root);
    for (ceremony::EpochRecord& record : history.records) {
      if (record != root) all.push_back(std::move(record));
    }
  }
  return all;
}

}  // namespace quorate::operations
