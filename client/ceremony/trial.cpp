#include "client/ceremony/trial.h"

#include <algorithm>
#include <map>

#include "proto/ceremony/handover.h"

namespace quorate::handover {

bool is_possible(const nodes::Survey& survey, const ceremony::EpochRecord& base) {
  const auto has_feature = [&](const ceremony::Member& member) {
    const nodes::Surveyed* said = survey.find(member.identity);
    return said != nullptr && said->has_revocation;
  };
  return std::ranges::count_if(base.members.members, has_feature) >= base.members.threshold;
}

bool is_ruled_out(const nodes::Survey& survey, const ceremony::EpochRecord& base) {
  const auto may_have_feature = [&](const ceremony::Member& member) {
    const nodes::Surveyed* said = survey.find(member.identity);
    return said == nullptr || said->problem || said->has_revocation;
  };
  return std::ranges::count_if(base.members.members, may_have_feature) < base.members.threshold;
}

std::vector<Obstacle> try_notes(nodes::Nodes& nodes, const nodes::Survey& survey,
                                const ceremony::EpochRecord& base, const ceremony::Side& target) {
  std::vector<nodes::Node> asked;
  for (const nodes::Surveyed& said : survey.nodes) {
    const ed25519::Point& identity = said.node.identity;
    const bool takes_part =
        base.members.find(identity) != nullptr || target.find(identity) != nullptr;
    if (takes_part && said.has_revocation) asked.push_back(said.node);
  }
  const auto answers = nodes.give_notes(asked, {base.root_id(), {}});
  std::map<ed25519::Point, Note> notes;
  std::vector<const Note*> of_base;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const ed25519::Point& identity = asked[i].identity;
    if (!answers[i]) continue;
    Result<Note> note = open_note(*answers[i]);
    if (!note) continue;
    const Note& kept = notes.emplace(identity, *std::move(note)).first->second;
    const nodes::RootAtNode* root = survey.find(identity)->root(base.root_id());
    const bool has_share = root != nullptr && root->record == base &&
                           (root->state == "active" || root->state == "retiring");
    if (has_share) of_base.push_back(&kept);
  }

  std::vector<Obstacle> obstacles;
  for (const nodes::Node& member : asked) {
    if (target.find(member.identity) == nullptr) continue;
    Known known;
    if (const auto own = notes.find(member.identity); own != notes.end())
      known = {own->second.list_roots, own->second.retirements};
    const Choice choice = choose(of_base, base.members.threshold, known);
    if (choice.taken.size() == base.members.threshold) continue;
    Obstacle& obstacle = obstacles.emplace_back(Obstacle{member});
    if (of_base.size() < base.members.threshold) continue;
    if (choice.list_root != nullptr) obstacle.list_root = *choice.list_root;
    obstacle.is_retirement = choice.retirement != nullptr;
  }
  return obstacles;
}

}  // namespace quorate::handover
