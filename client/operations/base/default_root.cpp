// Client::default_root().

#include <algorithm>

#include "client/operations/base/client.h"
#include "client/operations/base/newcomer.h"
#include "client/operations/base/successor.h"
#include "platform/text/joined.h"

namespace quorate::operations {
namespace {

bool is_retired_by_members(const ceremony::EpochRecord& record,
                           const std::vector<driver::NodeDescription>& answers) {
  const auto is_its_end = [&](const driver::DescribedRoot& root) {
    return root.state == "retired" && is_same_root(root.record, record);
  };
  const auto says_so = [&](const driver::NodeDescription& answer) {
    return answer.description && record.members.find(answer.node.identity) != nullptr &&
           std::ranges::any_of(answer.description->roots, is_its_end);
  };
  return std::ranges::count_if(answers, says_so) >= record.members.threshold;
}

// Of an old root and its successor, the one that requests go to now.
std::vector<std::string> roots_in_use(std::vector<ceremony::EpochRecord> roots,
                                      const std::vector<driver::NodeDescription>& answers) {
  std::erase_if(roots, [&](const auto& root) { return is_retired_by_members(root, answers); });
  std::set<std::string> unused;
  for (const ceremony::EpochRecord& root : roots) {
    const std::optional<AgreedSuccessor> next = named_successor(root, answers);
    const auto is_next = [&](const ceremony::EpochRecord& other) {
      return other.root == next->by && other.root_id() == next->id;
    };
    if (next && std::ranges::any_of(roots, is_next))
      unused.insert(next->is_due(now_s()) ? root.root : next->by);
  }
  if (unused.size() == roots.size()) unused.clear();  // they replace each other
  std::vector<std::string> names;
  for (const ceremony::EpochRecord& root : roots) {
    if (!unused.contains(root.root)) names.push_back(root.root);
  }
  return names;
}

CommandError no_root_for(const std::string& purpose,
                         const std::vector<driver::NodeDescription>& answers) {
  CommandError out = usage("the nodes have no root of the purpose " + purpose,
                           "`quorate root list` shows all roots; an administrator makes the usual "
                           "ones with `quorate setup roots`")
                         .value();
  for (const driver::NodeDescription& answer : answers) {
    if (const auto why = why_roots_are_hidden(answer)) out.nodes.push_back(*why);
  }
  if (out.nodes.empty()) return out;
  CommandError silent =
      command_error(Error{Code::too_few_nodes,
                          "the nodes that answer vouch for no root of the purpose " + purpose})
          .value();
  silent.nodes = std::move(out.nodes);
  return silent;
}

}  // namespace

CommandResult<std::string> Client::default_root(std::string_view purpose) {
  const std::string key(home::root_key(purpose));
  if (std::string named = home::value_of(defaults_, key); !named.empty()) return named;

  const auto fits = [&](const ceremony::EpochRecord& root) { return root.purpose == purpose; };
  QUORATE_TRY(std::vector<ceremony::EpochRecord> pinned, roots());
  if (std::ranges::count_if(pinned, fits) == 1) return std::ranges::find_if(pinned, fits)->root;

  QUORATE_TRY(driver::NodeConnections* const nodes, quorum());
  std::vector<driver::NodeDescription> answers =
      driver::describe(*nodes, options_.timeout(), driver::Patience::first_failure);
  QUORATE_CHECK(update_roots(fits, answers));
  QUORATE_TRY(pinned, roots());
  std::erase_if(pinned, std::not_fn(fits));
  const std::vector<std::string> names = roots_in_use(std::move(pinned), answers);
  if (names.size() == 1) return names.front();
  if (names.empty()) return Unexpected(no_root_for(std::string(purpose), answers));
  return usage("several roots could sign this: " + joined(names),
               "name one with --root" +
                   (key.empty() ? "" : ", or for good with `quorate defaults " + key + "=NAME`"));
}

}  // namespace quorate::operations
