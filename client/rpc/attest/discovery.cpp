#include "client/rpc/attest/discovery.h"

#include <algorithm>
#include <set>
#include <utility>

#include "client/home/roster_updates.h"
#include "client/rpc/catching_up.h"
#include "client/rpc/roster_updater.h"
#include "client/rpc/round.h"
#include "platform/text/strings.h"
#include "proto/statement/statement.h"

namespace quorate::attest {

using rpc::NodeDescription;
using Type = attestation::TrustRoot::Type;

struct Discovery::QueriedQuorum {
  QueriedQuorum(boost::asio::io_context& io, std::shared_ptr<const QuorumHome> its_home)
      : loop(io), home(std::move(its_home)), again(io) {}

  void take_roster() {
    if (updater && updater->roster() != home->roster) home = home->with(updater->roster());
  }

  boost::asio::io_context& loop;
  std::shared_ptr<const QuorumHome> home;
  rpc::Timer again;
  bool is_retried = false;
  std::shared_ptr<rpc::RosterUpdater> updater;  // none while the roster can't be read
  std::unique_ptr<rpc::NodeConnections> quorum;
  std::optional<rpc::Round> round;
  std::optional<rpc::UpdatingRoots> updating;
  std::optional<rpc::UpdatedRoots> updated;
};

namespace {

struct QuorumAnswers {
  const QuorumHome& home;
  const std::vector<NodeDescription>& answers;
  const std::map<std::string, rpc::UpdatedRoot>& roots;
};

// Names of the roots that somebody here describes, and that fit.
template <typename Fits>
std::set<std::string> names_of(const QuorumAnswers& view, const Fits& fits) {
  std::set<std::string> names;
  for (const NodeDescription& answer : view.answers) {
    if (!answer.description) continue;
    for (const rpc::DescribedRoot& root : answer.description->roots) {
      if (fits(root.record)) names.insert(root.record.root);
    }
  }
  return names;
}

// The record that fits: one that this client has pinned already, else one that the nodes agree on,
// which is then pinned.
template <typename Fits>
Result<std::optional<ceremony::EpochRecord>> record_of(const QuorumAnswers& view,
                                                       const Fits& fits) {
  QUORATE_TRY(std::vector<ceremony::EpochRecord> pinned, view.home.roots.list());
  for (ceremony::EpochRecord& record : pinned) {
    const auto updated = view.roots.find(record.root);
    if (updated != view.roots.end() && updated->second.is_pinned) record = updated->second.record;
  }
  const auto known = std::ranges::find_if(pinned, fits);
  if (known != pinned.end()) return std::optional(*known);
  for (const std::string& name : names_of(view, fits)) {
    QUORATE_TRY(ceremony::EpochRecord record,
                home::agreed_record(name, view.home.roster, rpc::heard(view.answers)));
    if (!fits(record)) continue;
    if (view.roots.contains(name) && view.roots.at(name).is_imported) {
      QUORATE_CHECK(view.home.roots.mark_imported(record));
    }
    QUORATE_CHECK(view.home.roots.pin(record));
    return std::optional(std::move(record));
  }
  return std::optional<ceremony::EpochRecord>();
}

bool signs_access(const ceremony::EpochRecord& record) {
  return record.purpose == statement::purpose(statement::Kind::access);
}

Result<std::optional<RootSource>> source_in(const QuorumAnswers& view,
                                            std::shared_ptr<const QuorumHome> home,
                                            const attestation::Root& root) {
  const std::optional<ByteArray<32>> key = root.trust.key->ed25519_point();
  if (root.trust.type == Type::ed25519) {
    QUORATE_TRY(auto record, record_of(view, [&](const ceremony::EpochRecord& candidate) {
                  return candidate.root_id() == *key;
                }));
    if (!record) return std::optional<RootSource>();
    if (!signs_access(*record)) {
      return fail(Code::unknown_kind,
                  "the root " + record->root + " of " + view.home.name + " has the purpose " +
                      record->purpose +
                      ", which signs no attestations; name a root with the purpose access");
    }
    return std::optional<RootSource>(
        RootSource{root.trust.name, std::move(home), *std::move(record), std::nullopt});
  }
  QUORATE_TRY(const ed25519::Point node, ed25519::Point::parse(*key));
  if (view.home.roster.find(node) == nullptr) return std::optional<RootSource>();
  QUORATE_TRY(auto record, record_of(view, [&](const ceremony::EpochRecord& candidate) {
                return signs_access(candidate) && candidate.members.find(node) != nullptr;
              }));
  if (!record) {
    return fail(Code::unknown_root,
                "the node with this key is not a member of any root with the purpose access, so it "
                "can't sign attestations");
  }
  return std::optional<RootSource>(
      RootSource{root.trust.name, std::move(home), *std::move(record), node});
}

// Whoever is away is known to be by now, and need not be waited for again.
Status check_reach(const RootSource& source, const std::vector<NodeDescription>& answers) {
  std::size_t reachable_count = 0;
  std::string away;
  for (const NodeDescription& answer : answers) {
    if (source.record.members.find(answer.node.identity) == nullptr) continue;
    if (answer.description) {
      ++reachable_count;
    } else {
      away +=
          (away.empty() ? "" : ", ") + answer.node.name + ": " + answer.description.error().message;
    }
  }
  const std::uint16_t threshold = source.record.members.threshold;
  if (reachable_count >= threshold) return Done{};
  return fail(Code::too_few_nodes, std::to_string(threshold) + " nodes of " + source.home->name +
                                       " are needed, and " + std::to_string(reachable_count) +
                                       " answer (" + away + ")");
}

// Where the proven members are gone, those of an epoch that only a signature can prove may be
// there.
RootSource within_reach(const RootSource& source, const rpc::UpdatedRoots& updated) {
  const auto root = updated.roots.find(source.record.root);
  if (check_reach(source, updated.answers) || root == updated.roots.end()) return source;
  for (const ceremony::EpochRecord& candidate : root->second.candidates) {
    RootSource later{source.root, source.home, candidate, source.node};
    if (check_reach(later, updated.answers)) return later;
  }
  return source;
}

// Without any list or bundle the statement still has to name one.
constexpr std::string_view no_list = "none";
constexpr std::size_t hash_digits = 64;

// Who says a thing: roots count first, since each of them is one vote in the policy.
struct Support {
  std::set<std::string> roots;
  std::size_t nodes = 0;

  auto weight() const { return std::pair(roots.size(), nodes); }
};

template <typename Key>
using Ballot = std::map<Key, Support>;

template <typename Key>
void vote(Ballot<Key>& ballot, Key key, const NodeConstraints& response) {
  Support& support = ballot[std::move(key)];
  support.roots.insert(response.root);
  ++support.nodes;
}

// Of equals the greatest: the newer list, the newer bundle.
template <typename Key>
const Key* winner(const Ballot<Key>& ballot) {
  const auto best = std::ranges::max_element(ballot, [](const auto& a, const auto& b) {
    return a.second.weight() < b.second.weight() ||
           (a.second.weight() == b.second.weight() && a.first < b.first);
  });
  return best == ballot.end() ? nullptr : &best->first;
}

using ProfileKey = std::pair<std::string, std::string>;  // name, hash

Result<ProfileKey> choose(const Ballot<ProfileKey>& ballot, const std::string& wanted) {
  const ProfileKey* const best = winner(ballot);
  if (best == nullptr) {
    return fail(Code::profile_unknown,
                wanted.empty()
                    ? "no node that answers has a profile for access statements"
                    : "no node that answers has a profile `" + wanted + "` for access statements");
  }
  std::set<std::string> names;
  const std::size_t roots = ballot.at(*best).roots.size();
  for (const auto& [key, support] : ballot) {
    if (support.roots.size() == roots) names.insert(key.first);
  }
  if (names.size() == 1) return *best;
  return fail(Code::profile_unknown,
              "several profiles may apply, so name one with --profile: " + joined(names));
}

}  // namespace

Discovery::Discovery(boost::asio::io_context& loop, QuorumHomes homes, attestation::Policy policy,
                     rpc::Milliseconds timeout, std::function<void(Found)> found)
    : policy_(std::move(policy)), found_(std::move(found)), step_timer_(loop) {
  for (auto& home : homes) {
    QueriedQuorum& query =
        *queried_quorums_.emplace_back(std::make_unique<QueriedQuorum>(loop, std::move(home)));
    // What the keeper has to say shows in `missing`, if it matters.
    query.updater = rpc::RosterUpdater::open(
                        query.home->folder, {[](const std::string&) {}, [](const rpc::Unknown&) {}})
                        .value_or(nullptr);
    query.take_roster();
    call(query, timeout);
  }
  step_timer_.after(rpc::Milliseconds(0), [this] { conclude(); });
}

Discovery::~Discovery() = default;

// On new links: that of a node which has moved would still show the failure at its old address.
void Discovery::call(QueriedQuorum& query, rpc::Milliseconds timeout) {
  query.updating.reset();
  query.round.reset();
  auto quorum =
      rpc::NodeConnections::make(query.loop, query.home->identity, query.home->roster.nodes);
  if (!quorum) {
    query.updated.emplace();
    return step_timer_.after(rpc::Milliseconds(0), [this] { conclude(); });
  }
  query.quorum = *std::move(quorum);
  query.quorum->keep_roster(query.updater);
  query.round.emplace(*query.quorum, rpc::describe_questions(*query.quorum),
                      rpc::Round::Options{timeout, rpc::WaitPolicy::first_failure},
                      [this, timeout, &query](const rpc::Answers& answers) {
                        update(query, rpc::descriptions(*query.quorum, answers), timeout);
                      });
}

void Discovery::update(QueriedQuorum& query, std::vector<NodeDescription> answers,
                       rpc::Milliseconds timeout) {
  rpc::UpdatingRoots::Options options{query.home->roots, query.home->roster, timeout,
                                      rpc::NewRoots::leave_unpinned, signs_access};
  query.updating.emplace(*query.quorum, std::move(options), std::move(answers),
                         [this, timeout, &query](rpc::UpdatedRoots updated) {
                           learn(query, std::move(updated), timeout);
                         });
}

void Discovery::learn(QueriedQuorum& query, rpc::UpdatedRoots updated, rpc::Milliseconds timeout) {
  if (query.updater) {
    query.updater->learn(*query.quorum);
    query.take_roster();
    if (!query.updater->take_found().empty() && !std::exchange(query.is_retried, true)) {
      // By another turn of the loop, since what calls here goes then.
      return query.again.after(rpc::Milliseconds(0),
                               [this, timeout, &query] { call(query, timeout); });
    }
  }
  query.updated = std::move(updated);
  step_timer_.after(rpc::Milliseconds(0), [this] { conclude(); });
}

void Discovery::conclude() {
  const bool is_complete = std::ranges::all_of(
      queried_quorums_, [](const auto& query) { return query->updated.has_value(); });
  if (!found_ || !is_complete) return;
  Found found;
  for (const attestation::Root& root : policy_.roots()) {
    if (root.trust.type != Type::ed25519 && root.trust.type != Type::node) continue;
    Error error{Code::unknown_root,
                "none of the quorums that were contacted has this root of the policy"};
    bool has_seat = false;
    for (const auto& query : queried_quorums_) {
      auto source = source_in({*query->home, query->updated->answers, query->updated->roots},
                              query->home, root);
      if (!source) {
        error = std::move(source).error();
        continue;
      }
      if (!*source) continue;
      const RootSource reachable = within_reach(**source, *query->updated);
      add_constraints(reachable, query->updated->answers, found);
      const Status reach = check_reach(reachable, query->updated->answers);
      if (!reach) {
        error = reach.error();
        break;
      }
      found.sources.push_back(**std::move(source));
      has_seat = true;
      break;
    }
    if (!has_seat) found.missing.emplace(root.trust.name, std::move(error));
  }
  const auto on_found = std::exchange(found_, {});
  on_found(std::move(found));
}

void add_constraints(const RootSource& source, const std::vector<NodeDescription>& answers,
                     Found& found) {
  for (const NodeDescription& answer : answers) {
    if (!answer.description || !answer.description->access) continue;
    if (source.record.members.find(answer.node.identity) == nullptr) continue;
    if (source.node && *source.node != answer.node.identity) continue;
    found.node_constraints.push_back(
        {source.root, source.record.root, *answer.description->access,
         source.node ? std::size_t{1} : source.record.members.threshold});
  }
}

bool Offer::allows(const std::string& resource, const std::string& action) const {
  return std::ranges::count(profile.actions, action) > 0 &&
         std::ranges::any_of(profile.resources, [&](const std::string& pattern) {
           return statement::covers_resource(pattern, resource);
         });
}

std::vector<Offer> offers_for(const std::vector<NodeConstraints>& responses,
                              const std::string& audience) {
  // By profile, then by root and whether the profile is foreign there. Each node counts once.
  std::map<ProfileKey, std::map<std::pair<std::string, bool>, std::vector<NodeConstraints>>> votes;
  for (const NodeConstraints& node : responses) {
    const rpc::AccessConstraints& all = node.terms;
    std::set<std::string> seen;
    for (const rpc::AccessProfile& profile : all.profiles_v2) {
      if (profile.root != node.signer || std::ranges::count(profile.audiences, audience) == 0 ||
          !seen.insert(profile.name).second)
        continue;
      votes[{profile.name, profile.sha256}][{node.root, profile.is_foreign}].push_back(
          {node.root,
           node.signer,
           {all.list, all.list_number, all.bundle_version, all.bundle_sha256, {profile}},
           node.threshold});
    }
  }
  std::vector<Offer> offers;
  for (const auto& [key, by_root] : votes) {
    Offer offer{{},
                {},
                fail(Code::too_few_nodes,
                     "too few nodes of the gateway's first quorum offer the profile " + key.first)};
    std::vector<NodeConstraints> of_first;
    for (const auto& [root, nodes] : by_root) {
      if (nodes.size() < nodes.front().threshold) continue;
      offer.profile = nodes.front().terms.profiles.front();
      offer.roots.insert(root.first);
      if (!root.second) of_first.insert(of_first.end(), nodes.begin(), nodes.end());
    }
    if (!of_first.empty()) {
      Ballot<std::string> issuers;
      for (const NodeConstraints& node : of_first)
        vote(issuers, node.terms.profiles.front().issuer, node);
      offer.profile.issuer = *winner(issuers);
      offer.terms = agree(of_first, key.first);
      if (offer.terms) offer.terms->version = 2;
    }
    if (!offer.roots.empty()) offers.push_back(std::move(offer));
  }
  return offers;
}

Result<AgreedConstraints> terms_of(const Found& found, const std::string& profile) {
  if (found.node_constraints.empty() && !found.missing.empty())
    return Unexpected(found.missing.begin()->second);
  return agree(found.node_constraints, profile);
}

Result<std::shared_ptr<const QuorumHome>> QuorumHome::open(const home::Home& home, std::string name,
                                                           Entropy& entropy) {
  QUORATE_TRY(home::Roster roster, home::load_roster(home));
  QUORATE_TRY(ed25519::SigningKey identity,
              home::load_or_create_identity(home.identity(), entropy));
  if (name.empty()) name = roster.quorum;
  return std::make_shared<const QuorumHome>(QuorumHome{
      std::move(name), std::move(roster), std::move(identity), home::KnownRoots(home), home});
}

std::shared_ptr<const QuorumHome> QuorumHome::with(home::Roster newer) const {
  return std::make_shared<const QuorumHome>(
      QuorumHome{name, std::move(newer), ed25519::SigningKey(identity.seed()), roots, folder});
}

Result<AgreedConstraints> agree(const std::vector<NodeConstraints>& responses,
                                const std::string& profile) {
  Ballot<ProfileKey> profiles;
  Ballot<std::pair<std::uint64_t, std::string>> lists;
  Ballot<std::pair<std::uint64_t, std::string>> bundles;
  std::map<ProfileKey, const rpc::AccessProfile*> known;
  std::set<ProfileKey> confirmed;
  for (const NodeConstraints& response : responses) {
    std::set<std::string> seen;
    for (const rpc::AccessProfile& offered : response.terms.profiles) {
      if (offered.root != response.signer || (!profile.empty() && offered.name != profile))
        continue;
      const ProfileKey key{offered.name, offered.sha256};
      if (!seen.insert(offered.name).second) continue;
      vote(profiles, key, response);
      if (profiles.at(key).nodes >= response.threshold) confirmed.insert(key);
      known.emplace(key, &offered);
    }
    vote(lists, std::pair(response.terms.list_number, response.terms.list), response);
    vote(bundles, std::pair(response.terms.bundle_version, response.terms.bundle_sha256), response);
  }
  // One node must not make the choice ambiguous by inventing a profile.
  if (!confirmed.empty())
    std::erase_if(profiles, [&](const auto& entry) { return !confirmed.contains(entry.first); });
  QUORATE_TRY(const ProfileKey chosen, choose(profiles, profile));
  const rpc::AccessProfile& its = *known.at(chosen);
  const auto& [list_number, list] = *winner(lists);
  const auto& [bundle_version, bundle] = *winner(bundles);
  return AgreedConstraints{chosen.first,
                           chosen.second,
                           its.subject,
                           its.max_lifetime_s,
                           list.empty() ? std::string(no_list) : list,
                           list_number,
                           bundle_version,
                           bundle.empty() ? std::string(hash_digits, '0') : bundle};
}

}  // namespace quorate::attest
