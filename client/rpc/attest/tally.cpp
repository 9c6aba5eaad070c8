#include "client/rpc/attest/tally.h"

#include <utility>

namespace quorate::attest {

using Kind = RootOutcome::Kind;

std::string_view name(Kind kind) {
  switch (kind) {
    case Kind::vouched: return "vouched";
    case Kind::refused: return "refused";
    case Kind::unreachable: return "unreachable";
    case Kind::not_asked: return "not asked";
    case Kind::not_needed: return "not needed";
  }
  return "";
}

Tally::Tally(attestation::Policy policy, std::map<std::string, Way> ways)
    : policy_(std::move(policy)), open_(std::move(ways)) {}

std::vector<std::string> Tally::next() {
  if (is_met()) return {};
  std::vector<std::string> machines;
  for (const auto& [root, way] : open_) {
    if (way == Way::machine) machines.push_back(root);
  }
  for (const std::string& root : machines) open_.erase(root);
  awaited_.insert(machines.begin(), machines.end());
  if (!machines.empty() || !awaited_.empty() || open_.empty() || !can_be_met()) return machines;
  const std::string person = open_.begin()->first;
  open_.erase(person);
  awaited_.insert(person);
  return {person};
}

bool Tally::can_be_met() const {
  std::set<std::string> all = vouched_;
  for (const auto& [root, way] : open_) all.insert(root);
  return policy_.is_met(all);
}

void Tally::heard(RootOutcome outcome) {
  open_.erase(outcome.root);
  awaited_.erase(outcome.root);
  if (outcome.kind == Kind::vouched) vouched_.insert(outcome.root);
  std::string root = outcome.root;
  outcomes_.insert_or_assign(std::move(root), std::move(outcome));
}

bool Tally::lacks_only_reach() const {
  std::set<std::string> all = vouched_;
  for (const auto& [root, outcome] : outcomes_) {
    if (outcome.kind == Kind::unreachable) all.insert(root);
  }
  return policy_.is_met(all);
}

std::vector<RootOutcome> Tally::outcomes() const {
  std::vector<RootOutcome> out;
  for (const attestation::Root& root : policy_.roots()) {
    const std::string& its_name = root.trust.name;
    if (const auto known = outcomes_.find(its_name); known != outcomes_.end()) {
      out.push_back(known->second);
    } else if (is_met()) {
      out.push_back({its_name, Kind::not_needed});
    } else {
      out.push_back({its_name, Kind::not_asked, "", "it would not have been enough"});
    }
  }
  return out;
}

}  // namespace quorate::attest
