#include "client/home/hand_out.h"

#include <algorithm>

namespace quorate::roster {
namespace {

// Another of `nodes` that has its address or key; null if there is none.
const home::RosterNode* rival_of(const home::RosterNode& node,
                                 const std::vector<home::RosterNode>& nodes) {
  const auto found = std::ranges::find_if(nodes, [&](const home::RosterNode& other) {
    return other.identity != node.identity &&
           (other.address == node.address || other.cosigner == node.cosigner ||
            other.identity == node.cosigner || other.cosigner == node.identity);
  });
  return found == nodes.end() ? nullptr : &*found;
}

}  // namespace

Result<std::string> hand_out(const home::Roster& written, const home::Learned& learned,
                             Retired retired) {
  std::vector<home::RosterNode> nodes = home::merged(written, learned).nodes;
  std::string left_out;
  if (retired == Retired::left_out && !std::ranges::all_of(nodes, &home::RosterNode::is_retired)) {
    for (const home::RosterNode& node : nodes) {
      if (node.is_retired) left_out += "# " + node.name + " is left out: it is retired.\n";
    }
    std::erase_if(nodes, [](const home::RosterNode& node) { return node.is_retired; });
  }
  const auto leave_out = [&](const auto& holds, const std::string& why) {
    std::vector<home::RosterNode> kept;
    for (const home::RosterNode& node : nodes) {
      if (holds(node)) {
        left_out += "# " + node.name + " is left out: " + why + ".\n";
      } else {
        kept.push_back(node);
      }
    }
    nodes = std::move(kept);
  };
  leave_out(
      [&](const home::RosterNode& node) {
        return node.is_learned && !learned.voters.contains(node.identity);
      },
      "no majority of the roster has vouched for it");
  // What a retired node's card claims must keep nobody else out.
  leave_out(
      [&](const home::RosterNode& node) {
        return node.is_learned && node.is_retired && rival_of(node, nodes) != nullptr;
      },
      "another node has its address or key");
  std::vector<home::RosterNode> voters = nodes;
  std::erase_if(voters, [](const home::RosterNode& node) { return node.is_retired; });
  for (const home::RosterNode& node : voters) {
    if (const home::RosterNode* const rival = rival_of(node, voters))
      return fail(Code::configuration,
                  node.name + " and " + rival->name +
                      " have the same address or key, so a roster can't hold both");
  }
  leave_out(
      [&](const home::RosterNode& node) {
        return node.is_learned && rival_of(node, nodes) != nullptr;
      },
      "a retired node has its address or key");
  const auto has_other = [&](const home::RosterNode& node, const auto& holds) {
    return std::ranges::any_of(nodes, [&](const home::RosterNode& other) {
      return other.identity != node.identity && holds(other);
    });
  };
  std::string out = home::format(home::Roster{written.quorum, {}});
  for (const home::RosterNode& node : nodes) {
    home::RosterNode shown = node;
    std::string remark = node.is_learned ? "# Learned from its card.\n" : "";
    if (node.moved_to) {
      const auto is_there_too = [&](const home::RosterNode& other) {
        return other.address == node.moved_to || other.moved_to == node.moved_to;
      };
      const bool has_moved =
          learned.find(node.identity)->is_in_use && !has_other(node, is_there_too);
      if (has_moved) shown.address = *node.moved_to;
      remark = has_moved ? "# It has moved from " + node.address.text() + ".\n"
                         : "# Its card names the address " + node.moved_to->text() + ".\n";
    }
    if (node.is_retired) remark += "# It is retired.\n";
    out += home::format(shown) + remark;
  }
  return left_out.empty() ? out : out + "\n" + left_out;
}

}  // namespace quorate::roster
