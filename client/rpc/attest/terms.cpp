#include "client/rpc/attest/terms.h"

#include "platform/text/joined.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace quorate::attest {
namespace {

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
void vote(Ballot<Key>& ballot, Key key, const NodeTerms& said) {
  Support& support = ballot[std::move(key)];
  support.roots.insert(said.root);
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
              "several profiles may fit, and one has to be named: " + joined(names));
}

}  // namespace

Result<Terms> agree(const std::vector<NodeTerms>& said, const std::string& profile) {
  Ballot<ProfileKey> profiles;
  Ballot<std::pair<std::uint64_t, std::string>> lists;
  Ballot<std::pair<std::uint64_t, std::string>> bundles;
  std::map<ProfileKey, const driver::AccessProfile*> known;
  for (const NodeTerms& one : said) {
    for (const driver::AccessProfile& offered : one.terms.profiles) {
      if (offered.root != one.signer || (!profile.empty() && offered.name != profile)) continue;
      const ProfileKey key{offered.name, offered.sha256};
      vote(profiles, key, one);
      known.emplace(key, &offered);
    }
    vote(lists, std::pair(one.terms.list_number, one.terms.list), one);
    vote(bundles, std::pair(one.terms.bundle_version, one.terms.bundle_sha256), one);
  }
  QUORATE_TRY(const ProfileKey chosen, choose(profiles, profile));
  const driver::AccessProfile& its = *known.at(chosen);
  const auto& [list_number, list] = *winner(lists);
  const auto& [bundle_version, bundle] = *winner(bundles);
  return Terms{chosen.first,
               chosen.second,
               its.subject,
               its.max_life_s,
               list.empty() ? std::string(no_list) : list,
               list_number,
               bundle_version,
               bundle.empty() ? std::string(hash_digits, '0') : bundle};
}

}  // namespace quorate::attest
