#include "client/revocation/holders.h"

#include <algorithm>
#include <utility>

#include "crypto/base/hex.h"
#include "crypto/base/plant.h"

namespace quorate::revocation {
namespace {

Status check_holds(const Shown& shown, const SignedList& list) {
  if (shown.newest == std::set{list.document}) return Done{};
  if (QUORATE_PLANTED(fork_unmerged) && !shown.newest.empty() && !shown.problem) return Done{};
  if (shown.problem) return Unexpected(*shown.problem);
  return fail(Code::field_not_allowed, shown.newest.contains(list.document)
                                           ? "it holds another list of the same number as well"
                                           : "it does not hold the newest list");
}

Status check_is_in_epoch(const nodes::Surveyed& said, const ceremony::EpochRecord& record) {
  if (QUORATE_PLANTED(holder_of_any_epoch)) return Done{};
  if (said.problem) return Unexpected(*said.problem);
  const nodes::RootAtNode* root = said.root(record.root_id());
  if (root == nullptr || root->record != record)
    return fail(Code::epoch_behind, "it is not in epoch " + std::to_string(record.members.epoch));
  if (!root->handovers.empty() || root->state == name(Code::handover_pending))
    return fail(Code::handover_pending, "it waits for a hand-over");
  return Done{};
}

bool is_forgotten(const ListExchange& exchange, const RootId& root_id,
                  const std::vector<ceremony::EpochRecord>& roots) {
  const auto root = std::ranges::find(roots, root_id, &ceremony::EpochRecord::root_id);
  const auto refuses = [&](const ceremony::Member& member) {
    const std::optional<Error>& why = exchange.shown({"", member.identity}, root_id).problem;
    return why && why->code == Code::unknown_root;
  };
  return root != roots.end() &&
         std::ranges::count_if(root->members.members, refuses) >= root->members.threshold;
}

}  // namespace

std::size_t Holders::survives() const {
  const std::size_t unsure = absent.size() + of_older_release.size();
  return root.members.threshold > unsure ? root.members.threshold - unsure - 1 : 0;
}

std::vector<Holders> count_holders(const ListExchange& exchange, const SignedList& list,
                                   const nodes::Survey& survey) {
  std::vector<Holders> all;
  for (const ceremony::EpochRecord& record : survey.roots) {
    if (survey.is_retired(record)) continue;
    Holders& holders = all.emplace_back(Holders{record});
    for (const ceremony::Member& member : record.members.members) {
      const nodes::Surveyed* said = survey.find(member.identity);
      if (said == nullptr) {
        holders.absent.push_back(
            {to_hex(member.identity.bytes()).substr(0, 16),
             {Code::unreachable, "it is not in the roster, or not in --nodes"}});
        continue;
      }
      Status counts = check_holds(exchange.shown(said->node, list.root_id), list);
      if (counts) counts = check_is_in_epoch(*said, record);
      if (!counts) {
        holders.absent.push_back({said->node.name, counts.error()});
        continue;
      }
      holders.counted.insert(member.identity);
      if (!said->has_revocation) holders.of_older_release.push_back(said->node.name);
    }
  }
  return all;
}

std::optional<RootId> lacking_list(const ListExchange& exchange, const nodes::Node& node,
                                   const std::vector<ceremony::EpochRecord>& roots,
                                   std::uint64_t now_s) {
  const KnownLists& known = exchange.lists();
  std::vector<RootId> held;
  std::vector<RootId> lacking;
  for (const auto& [root_id, key] : known.roots()) {
    const std::vector<const SignedList*> newest = known.newest(root_id);
    if (newest.empty() || is_forgotten(exchange, root_id, roots)) continue;
    const bool holds = exchange.shown(node, root_id).newest.contains(newest.front()->document);
    (holds ? held : lacking).push_back(root_id);
  }
  const auto is_missed = [&](Ends there, Ends here) {
    return there.until > std::max(now_s, here.until);
  };
  for (const RootId& other : lacking) {
    const auto has_all = [&](const RootId& own) {
      return known.entries(other).select(known.entries(own), is_missed).empty();
    };
    if (std::ranges::none_of(held, has_all)) return other;
  }
  return std::nullopt;
}

std::vector<UnpinnedRoot> unpinned_roots(const nodes::Survey& survey,
                                         const std::set<ed25519::Point>& roster,
                                         const std::vector<statement::TrustRoot>& of_bundle) {
  std::map<RootId, UnpinnedRoot> found;
  std::map<RootId, std::set<ed25519::Point>> members;
  for (const nodes::Surveyed& said : survey.nodes) {
    for (const nodes::RootAtNode& root : said.roots) {
      if (root.state == "retired" || root.record.members.find(said.node.identity) == nullptr)
        continue;
      const RootId id = root.record.root_id();
      members[id].insert(said.node.identity);
      found.try_emplace(id, UnpinnedRoot{root.record.root, false}).first->second.is_certain |=
          members[id].size() >= root.record.members.threshold;
    }
  }
  for (const statement::TrustRoot& root : of_bundle) {
    const std::optional<RootId> id = root.root_id();
    const auto is_ours = [&](const ed25519::Point& member) { return roster.contains(member); };
    const auto is_unheard = [&](const ed25519::Point& member) {
      const nodes::Surveyed* said = survey.find(member);
      return said == nullptr || said->problem.has_value();
    };
    const bool may_sign_unheard =
        std::ranges::any_of(root.members, is_ours) &&
        std::cmp_greater_equal(std::ranges::count_if(root.members, is_unheard), root.threshold);
    if (id && (found.contains(*id) || may_sign_unheard))
      found.insert_or_assign(*id, UnpinnedRoot{root.name, true});
  }
  for (const ceremony::EpochRecord& record : survey.roots) found.erase(record.root_id());
  std::vector<UnpinnedRoot> out;
  for (auto& [id, root] : found) out.push_back(std::move(root));
  return out;
}

}  // namespace quorate::revocation
