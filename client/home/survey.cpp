#include "client/home/survey.h"

#include <algorithm>

namespace quorate::nodes {

const RootAtNode* Surveyed::root(const ByteArray<32>& root_id) const {
  const auto found = std::ranges::find_if(
      roots, [&](const RootAtNode& one) { return one.record.root_id() == root_id; });
  return found == roots.end() ? nullptr : &*found;
}

const Surveyed* Survey::find(const ed25519::Point& identity) const {
  const auto found = std::ranges::find_if(
      nodes, [&](const Surveyed& one) { return one.node.identity == identity; });
  return found == nodes.end() ? nullptr : &*found;
}

bool Survey::is_retired(const ceremony::EpochRecord& record) const {
  const auto says_so = [&](const ceremony::Member& member) {
    const Surveyed* said = find(member.identity);
    const RootAtNode* root = said == nullptr ? nullptr : said->root(record.root_id());
    return root != nullptr && root->state == "retired";
  };
  const auto retired = std::ranges::count_if(record.members.members, says_so);
  return retired >= record.members.threshold &&
         std::ssize(record.members.members) - retired < record.members.threshold;
}

}  // namespace quorate::nodes
