// What a node tells about itself.

#include <algorithm>

#include "node/core/core.h"
#include "version.h"

namespace quorate::node {

namespace {

constexpr std::size_t ceremonies_described = 16;

}  // namespace

std::vector<details::Successor> Core::successors() const {
  std::vector<details::Successor> all = policy_.successors();
  for (details::Successor& one : all) {
    for (const auto& [id, root] : roots_) {
      if (root.record.root == one.by && root.state == Root::State::active) one.id = id;
    }
  }
  return all;
}

details::Details Describe::readable(details::Details all) const {
  if (with_accounts) return all;
  all.other_people.clear();
  for (details::Login& login : all.logins) {
    login.trusted_email_claim.clear();
    login.account_claim.clear();
  }
  return all;
}

details::Details Core::details_for(const ed25519::Point& client) const {
  details::Details told{
      {config_.name}, policy_.profile_digests(), {}, policy_.logins(), successors()};
  bool sees_members = true;  // the node itself
  const config::Client* known = config_.find_client(client);
  if (known != nullptr && client != parts_.identity.public_key()) {
    told.caller.client = known->name;
    for (const config::ClientRole role : known->roles) told.caller.roles.emplace_back(name(role));
    std::ranges::sort(told.caller.roles);
    if (policy_.has_person(known->person)) {
      told.caller.person = known->person;
      told.caller.groups = policy_.groups_of(known->person);
      told.caller.keys = policy_.keys_of(known->person);
    }
    sees_members = known->roles.contains(config::ClientRole::operator_) ||
                   known->roles.contains(config::ClientRole::auditor);
  }
  for (const details::GroupDigest& group : policy_.group_digests())
    told.groups.push_back(sees_members ? group : details::GroupDigest{group.name, group.hash});
  for (const std::string& person : config_.people.names()) {
    if (sees_members && !policy_.has_person(person)) told.other_people.push_back(person);
  }
  return told;
}

Description Core::describe_from_memory(const ed25519::Point& client, const Describe& ask,
                                       const Now& now) const {
  Description answer{parts_.identity.public_key().bytes(),
                     parts_.cosigner.public_key().bytes(),
                     parts_.config.name,
                     parts_.config.operator_name,
                     std::string(version),
                     {},
                     parts_.custody.description(),
                     custody::formatted(parts_.custody.health()),
                     policy_.policies(),
                     policy_trouble_,
                     {},
                     {}};
  for (const auto& [id, root] : roots_) answer.roots.push_back(line_of(root, time_s(now)));
  answer.refresh_every_s = parts_.config.refresh_every_s;
  if (ask.with_details) answer.details = ask.readable(details_for(client));
  return answer;
}

Answer Core::answer(const ed25519::Point& client, const Describe& ask, const Now& now) {
  if (is_guest(client)) return describe_to_guest(ask, now);
  Description answer = describe_from_memory(client, ask, now);
  auto line = answer.roots.begin();
  for (const auto& [id, root] : roots_) {
    RootLine& own = *line++;
    if (!ask.with_certificates || root.record.terms.empty()) continue;
    if (const Status read = add_certificates(own, id, time_s(now)); !read)
      return refused(refusal(read.error()));
  }
  if (ceremonies_.are_keys_left()) answer.custody += " (keys of old shares are not destroyed yet)";
  answer.health = own_health(now);
  if (sharing_) sharing_->add_health(answer.health, ask);
  auto note = ledger_->note();
  if (!note) return refused(refusal(note.error()));
  answer.checkpoint = std::move(*note);
  auto ceremonies = parts_.store.ceremonies().newest(ceremonies_described);
  if (!ceremonies) return refused(refusal(ceremonies.error()));
  for (store::CeremonyRow& row : *ceremonies) {
    auto state = ceremonies_.state_of(row);
    if (!state) return refused(refusal(state.error()));
    answer.ceremonies.push_back({std::move(row.proposal), *std::move(state)});
  }
  const auto waiting = parts_.store.consents().waiting();
  if (!waiting) return refused(refusal(waiting.error()));
  for (const store::WaitingRow& row : *waiting) {
    if (!row.is_rejected) answer.waiting.push_back({row.id, row.what, row.root, row.not_after});
  }
  if (ask.with_cards) answer.cards = cards_.all();
  if (ask.with_pending && client == parts_.identity.public_key()) {
    auto pending_requests = pending_for(client, {}, now);
    if (!pending_requests) return refused(refusal(pending_requests.error()));
    answer.pending_requests = *std::move(pending_requests);
  }
  std::vector<policy::AccessProfile> profiles = policy_.access_profiles();
  if (profiles.empty()) return answer;
  auto references = held_trust_.references();
  if (!references) return refused(refusal(references.error()));
  answer.access = AccessTerms{*std::move(references), std::move(profiles)};
  return answer;
}

}  // namespace quorate::node
