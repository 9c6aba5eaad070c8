#include "node/core/describe.h"

#include <algorithm>

#include "node/core/guests.h"
#include "proto/statement/x509.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "version.h"

namespace quorate::node {
namespace {

constexpr std::size_t ceremonies_described = 16;

bool is_described(const Root& root, const Describe& call) {
  return call.with_all_roots || !needs_integrations(root.record);
}

}  // namespace

wire::Details Describe::readable(wire::Details all) const {
  if (!with_changes) {
    all.follows.reset();
    all.operator_keys.clear();
    all.offer.clear();
  }
  if (with_accounts) return all;
  all.other_people.clear();
  for (wire::Login& login : all.logins) {
    login.trusted_email_claim.clear();
    login.account_claim.clear();
  }
  return all;
}

std::vector<wire::Successor> Describer::successors() const {
  std::vector<wire::Successor> all = policy_.successors();
  for (wire::Successor& successor : all) {
    for (const auto& [id, root] : roots_.all()) {
      if (root.record.root == successor.by && root.state == Root::State::active) successor.id = id;
    }
  }
  return all;
}

wire::Details Describer::details_for(const ed25519::Point& client, const Describe& call) const {
  wire::Details out{
      {parts_.config.name}, policy_.profile_digests(), {}, policy_.logins(), successors()};
  bool sees_members = true;  // the default is for the node's own key
  const config::Client* known = clients_.find(client);
  if (known != nullptr && client != parts_.identity.public_key()) {
    out.caller.client = known->name;
    for (const config::ClientRole role : known->roles) out.caller.roles.emplace_back(name(role));
    std::ranges::sort(out.caller.roles);
    if (policy_.has_person(known->person)) {
      out.caller.person = known->person;
      out.caller.groups = policy_.groups_of(known->person);
      out.caller.keys = policy_.keys_of(known->person);
    }
    sees_members = clients_.is_operator_or_auditor(client);
  }
  if (call.is_brief) {
    for (const policy::Group& group : policy_.contents().groups)
      out.groups.push_back({group.name, {}});
  } else {
    for (const wire::GroupDigest& group : policy_.group_digests())
      out.groups.push_back(sees_members ? group : wire::GroupDigest{group.name, group.hash});
  }
  const config::NodeConfig& config = parts_.config;
  out.follows = config.follow;
  out.offer = config.offer;
  for (const auto& [key, person] : config.people.keys()) {
    if (sees_members && config.people.has_role(person, config::PersonRole::operator_))
      out.operator_keys.push_back(key.fingerprint());
  }
  for (const std::string& person : parts_.config.people.names()) {
    if (sees_members && !policy_.has_person(person)) out.other_people.push_back(person);
  }
  return out;
}

Description Describer::describe_from_memory(const ed25519::Point& client, const Describe& call,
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
                     in_force_.reload_error(),
                     {},
                     {}};
  for (const auto& [id, root] : roots_.all()) {
    if (is_described(root, call))
      answer.roots.push_back(roots_.line_of(root, time_s(journal_, now)));
  }
  answer.refresh_every_s = parts_.config.refresh_every_s;
  if (call.with_details) answer.details = call.readable(details_for(client, call));
  return answer;
}

// Returns only what a guest needs to log in. Guests are unauthenticated, so this does not read the
// database, and omits persons, clients, profile digests and health faults.
Description Describer::describe_to_guest(const Describe& call, const Now& now) const {
  Description out{};
  out.identity = parts_.identity.public_key().bytes();
  out.cosigner = parts_.cosigner.public_key().bytes();
  out.name = parts_.config.name;
  out.operator_name = parts_.config.operator_name;
  out.custody_state = name(parts_.custody.health().state);
  out.health.time_s = now.wall_ms / 1000;
  std::set<ed25519::Point> members;
  for (const auto& [id, root] : roots_.all()) {
    if (!is_for_logins(policy_, root.record.root) || !is_described(root, call)) continue;
    for (const ceremony::Member& member : root.record.members.members)
      members.insert(member.identity);
    RootLine line = roots_.line_of(root, time_s(journal_, now));
    line.lifecycle.old_clients.clear();
    line.lifecycle.turned_away.clear();
    out.roots.push_back(std::move(line));
  }
  wire::Details guest_details{.caller = {}, .logins = policy_.logins(), .successors = successors()};
  std::erase_if(guest_details.successors, [this](const wire::Successor& successor) {
    return !is_for_logins(policy_, successor.root);
  });
  guest_details.offer = parts_.config.offer;
  out.details = call.readable(std::move(guest_details));
  if (call.with_cards) out.cards = cards_.own_and(members);
  return out;
}

Status Describer::add_certificates(RootLine& line, const Root& root, std::uint64_t now_s) {
  const RootId id = root.record.root_id();
  QUORATE_TRY(const Bytes stored, parts_.store.releases().certificate(id));
  const auto own = x509::read_certificate(stored);
  QUORATE_TRY(const x509::CaConstraints constraints, x509::decode_terms(root.record.terms));
  QUORATE_TRY(const auto chain, RootCertificates(parts_.store, roots_).stored_chain(id));
  line.ending = x509::ending_of(own ? own->validity.valid_before : 0, constraints,
                                root.lifecycle.is_imported(), chain);
  QUORATE_TRY(const auto servers, store::server_certificates(parts_.store.database(), id, now_s));
  for (const store::ServerCertificate& server : servers) {
    QUORATE_TRY(const bool revoked,
                trust_store_.is_revoked(statement::RevocationType::person,
                                        statement::entry_value(id, server.request_id)));
    if (!revoked)
      line.certificates.push_back({server.name, {server.valid_after, server.valid_before}});
  }
  return Done{};
}

Result<Description> Describer::answer(const ed25519::Point& client, const Describe& call,
                                      const Now& now) {
  if (clients_.is_guest(client)) return describe_to_guest(call, now);
  Description answer = describe_from_memory(client, call, now);
  auto line = answer.roots.begin();
  for (const auto& [id, root] : roots_.all()) {
    if (!is_described(root, call)) continue;
    RootLine& own = *line++;
    if (call.with_certificates && !root.record.terms.empty())
      QUORATE_CHECK(add_certificates(own, root, time_s(journal_, now)));
  }
  if (ceremonies_.are_keys_left()) answer.custody += " (keys of old shares are not destroyed yet)";
  answer.health = health_.report(now);
  QUORATE_TRY(answer.checkpoint, ledger_.note());
  QUORATE_TRY(auto ceremonies, parts_.store.ceremonies().newest(ceremonies_described));
  for (store::CeremonyRow& row : ceremonies) {
    QUORATE_TRY(std::string state, ceremonies_.state_of(row));
    answer.ceremonies.push_back({std::move(row.proposal), std::move(state)});
  }
  QUORATE_TRY(const auto waiting, parts_.store.consents().waiting());
  for (const store::WaitingRow& row : waiting) {
    if (!row.is_rejected) answer.waiting.push_back({row.id, row.what, row.root, row.not_after});
  }
  if (call.with_cards) answer.cards = cards_.all();
  if (call.with_pending && clients_.is_self(client)) {
    QUORATE_TRY(answer.pending_requests, pending_.pending_for(client, {}, now));
  }
  std::vector<policy::AccessProfile> profiles = policy_.access_profiles();
  if (!call.with_access_v2)
    std::erase_if(profiles,
                  [](const policy::AccessProfile& profile) { return profile.is_version_2; });
  if (profiles.empty()) return answer;
  QUORATE_TRY(revocation::References references, trust_store_.references());
  answer.access = AccessConstraints{std::move(references), std::move(profiles)};
  return answer;
}

}  // namespace quorate::node
