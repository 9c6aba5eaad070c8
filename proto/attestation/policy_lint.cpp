#include "proto/attestation/policy_lint.h"

#include <algorithm>
#include <map>

#include "platform/text/strings.h"

namespace quorate::attestation {
namespace {

using Names = std::set<std::string>;
using Type = TrustRoot::Type;

std::size_t shared_members(const TrustRoot& a, const TrustRoot& b) {
  return static_cast<std::size_t>(
      std::count_if(a.members.begin(), a.members.end(), [&](const ed25519::Point& member) {
        return std::find(b.members.begin(), b.members.end(), member) != b.members.end();
      }));
}

// What else somebody holds who holds some roots: quorums that believe their provider, and quorums
// whose nodes he has, by themselves or as members of another quorum that he has broken. Among what
// is held are names of roots, and issuers, which no root can be called: a provider need not be a
// root.
class Reach {
 public:
  Reach(const Policy& policy, const std::vector<SoleIssuer>& leans)
      : policy_(policy), leans_(leans) {}

  bool opens(Names compromised) const {
    while (grow(compromised)) {
    }
    return policy_.is_met(compromised);
  }

 private:
  bool grow(Names& compromised) const {
    const std::size_t before = compromised.size();
    for (const Root& root : policy_.roots()) {
      if (!compromised.contains(root.trust.name) && falls(root.trust, compromised))
        compromised.insert(root.trust.name);
    }
    return compromised.size() > before;
  }
  bool falls(const TrustRoot& root, const Names& compromised) const {
    if (root.type == Type::oidc) return compromised.contains(root.issuer);
    const bool leans = std::any_of(leans_.begin(), leans_.end(), [&](const SoleIssuer& dependency) {
      return dependency.root == root.name && holds_issuer(compromised, dependency.issuer);
    });
    return leans || (root.threshold > 0 && has_members(root, compromised));
  }
  bool holds_issuer(const Names& compromised, const std::string& issuer) const {
    return compromised.contains(issuer) ||
           std::any_of(compromised.begin(), compromised.end(), [&](const auto& name) {
             const Root* root = policy_.find(name);
             return root != nullptr && root->trust.type == Type::oidc &&
                    root->trust.issuer == issuer;
           });
  }
  bool has_members(const TrustRoot& root, const Names& compromised) const {
    std::size_t nodes = 0;
    for (const std::string& name : compromised) {
      const Root* holder = policy_.find(name);
      if (holder == nullptr) continue;  // a provider
      const TrustRoot& other = holder->trust;
      if (other.type == Type::node) {
        const bool is_member = std::ranges::any_of(root.members, [&](const ed25519::Point& member) {
          return member.bytes() == *other.key->ed25519_point();
        });
        nodes += is_member ? 1 : 0;
      }
      // Who broke the other quorum has t of its nodes, and those may be the ones that are here too.
      const std::size_t shared = shared_members(other, root);
      if (std::min<std::uint64_t>(shared, other.threshold) >= root.threshold) return true;
    }
    return nodes >= root.threshold;
  }

  const Policy& policy_;
  const std::vector<SoleIssuer>& leans_;
};

// What each operator runs.
std::map<std::string, Names> by_operator(const Policy& policy) {
  std::map<std::string, Names> out;
  for (const Root& root : policy.roots()) out[root.trust.operator_name].insert(root.trust.name);
  return out;
}

struct Compromises {
  std::vector<std::string> single;
  std::vector<Names> pairs;
};

Compromises compromises(const std::map<std::string, Names>& holders, const Reach& reach) {
  Compromises out;
  Names harmless;
  for (const auto& [name, roots] : holders) {
    if (reach.opens(roots)) {
      out.single.push_back(name);
    } else {
      harmless.insert(name);
    }
  }
  for (auto first = harmless.begin(); first != harmless.end(); ++first) {
    for (auto second = std::next(first); second != harmless.end(); ++second) {
      Names both = holders.at(*first);
      const Names& more = holders.at(*second);
      both.insert(more.begin(), more.end());
      if (reach.opens(std::move(both))) out.pairs.push_back({*first, *second});
    }
  }
  return out;
}

// Sets that are enough, and need each of their roots. Where the rule is met by fewer operators than
// are demanded, others join that bring one.
class SmallestSets {
 public:
  explicit SmallestSets(const Policy& policy) : policy_(policy) {}

  void fill(Lint& lint) {
    policy_.rule().each_smallest([&](const Names& names) {
      complete(names, policy_.roots().begin());
      return is_full() ? statement::Rule::More::no : statement::Rule::More::yes;
    });
    lint.smallest.assign(found_.begin(), found_.end());
    std::stable_sort(lint.smallest.begin(), lint.smallest.end(),
                     [](const Names& a, const Names& b) { return a.size() < b.size(); });
    if (is_full()) {
      lint.complete = Lint::Complete::no;
      lint.smallest.resize(std::min(lint.smallest.size(), lint_set_limit));
    }
  }

 private:
  bool is_full() const { return found_.size() > lint_set_limit || work_ > lint_work_limit; }
  void complete(const Names& names, std::vector<Root>::const_iterator next) {
    ++work_;
    if (policy_.is_met(names)) {
      if (needs_each(names)) found_.insert(names);
      return;
    }
    const Names operators = policy_.operators(names);
    for (; next != policy_.roots().end() && !is_full(); ++next) {
      if (operators.contains(next->trust.operator_name)) continue;
      Names more = names;
      more.insert(next->trust.name);
      complete(more, std::next(next));
    }
  }
  bool needs_each(const Names& names) const {
    return std::none_of(names.begin(), names.end(), [&](const std::string& name) {
      Names fewer = names;
      fewer.erase(name);
      return policy_.is_met(fewer);
    });
  }

  const Policy& policy_;
  std::set<Names> found_;
  std::size_t work_ = 0;
};

void note_disguises(const Policy& policy, std::vector<std::string>& notes) {
  const std::vector<Root>& roots = policy.roots();
  for (auto first = roots.begin(); first != roots.end(); ++first) {
    for (auto second = std::next(first); second != roots.end(); ++second) {
      const std::uint64_t shared = shared_members(first->trust, second->trust);
      if (shared == 0 || shared < std::min(first->trust.threshold, second->trust.threshold))
        continue;
      const bool is_both = shared >= std::max(first->trust.threshold, second->trust.threshold);
      notes.push_back(first->trust.name + " and " + second->trust.name + " have " +
                      std::to_string(shared) + " nodes in common, enough to sign for " +
                      (is_both ? "both: they are one root in disguise." : "one of them."));
    }
  }
}

void note_members(const Policy& policy, std::vector<std::string>& notes) {
  for (const Root& root : policy.roots()) {
    for (const Root& node : policy.roots()) {
      if (node.trust.type != Type::node) continue;
      const bool is_member = std::any_of(
          root.trust.members.begin(), root.trust.members.end(), [&](const ed25519::Point& member) {
            return member.bytes() == *node.trust.key->ed25519_point();
          });
      if (is_member) {
        notes.push_back(node.trust.name + " is a member of " + root.trust.name +
                        ": the two are not independent.");
      }
    }
  }
}

const Root* provider_of(const Policy& policy, const std::string& issuer) {
  const auto found = std::ranges::find_if(policy.roots(), [&](const Root& root) {
    return root.trust.type == Type::oidc && root.trust.issuer == issuer;
  });
  return found == policy.roots().end() ? nullptr : &*found;
}

void note_leaning(const Policy& policy, const std::vector<SoleIssuer>& leans,
                  std::vector<std::string>& notes) {
  for (const SoleIssuer& dependency : leans) {
    const Root* provider = provider_of(policy, dependency.issuer);
    notes.push_back(
        dependency.root + " trusts the tokens of " +
        (provider == nullptr
             ? dependency.issuer + ", and is compromised if that is."
             : provider->trust.name + ", and is compromised if that is: the two count as one."));
  }
}

// Beyond that people stop reading.
constexpr std::size_t max_listed = 8;

// "a, b and c"; of many the first few.
std::string listed(const std::vector<std::string>& items) {
  std::string out;
  const std::size_t listed_count = std::min(items.size(), max_listed);
  for (std::size_t i = 0; i < listed_count; ++i) {
    const bool is_last = i + 1 == items.size();
    out += (i == 0 ? "" : is_last ? " and " : ", ") + items[i];
  }
  if (listed_count < items.size())
    out += " and " + std::to_string(items.size() - listed_count) + " more";
  return out;
}

std::vector<std::string> sums(const std::vector<std::set<std::string>>& sets) {
  std::vector<std::string> out;
  for (const std::set<std::string>& set : sets) {
    out.push_back(joined(set, " + "));
  }
  return out;
}

// "no single root can grant access; eu + corp-idp together can"
std::string verdict(const std::string& kind, const std::vector<std::string>& single,
                    const std::vector<std::set<std::string>>& pairs) {
  std::string out;
  if (single.empty()) {
    out = "no single " + kind + " can grant access";
  } else {
    out = listed(single) + (single.size() == 1 ? " can" : " can each") + " grant access alone";
  }
  if (!pairs.empty()) return out + "; " + listed(sums(pairs)) + " together can\n";
  return out + (single.empty() ? ", nor can any two\n" : "\n");
}

}  // namespace

std::vector<SoleIssuer> leans_of_browsers(const Policy& policy, const std::string& issuer) {
  std::vector<SoleIssuer> out;
  for (const Root& root : policy.roots()) {
    if (root.trust.type == Type::oidc || root.trust.type == Type::ssh) continue;
    out.push_back({root.trust.name, issuer});
  }
  return out;
}

std::vector<std::string> unnamed_persons(const Policy& policy) {
  std::vector<std::string> out;
  for (const Root& root : policy.roots()) {
    if (!root.is_person_assumed) continue;
    const std::string& name = root.trust.name;
    out.push_back(
        name + " is taken for the person `" + name +
        "`, since the policy does not say who that is. If attestations use another name, that "
        "person can vouch for themselves, and count twice with a second key. Set `person`.");
  }
  return out;
}

std::string format_browsers(const Provider& provider, const Policy& policy) {
  const std::vector<SoleIssuer> leans = leans_of_browsers(policy, provider.issuer);
  if (Reach(policy, leans).opens({provider.issuer})) {
    return "browsers: whoever runs " + provider.name +
           " can let anybody in alone. A login shows every root the same token, and nothing "
           "else.\n";
  }
  return "browsers: nobody gets in by a login with " + provider.name +
         ". The policy requires roots that need more than its token.\n";
}

Lint lint(const Policy& policy, const std::vector<SoleIssuer>& leans) {
  const Reach reach(policy, leans);
  Lint out;
  out.notes = unnamed_persons(policy);
  out.fewest = std::max<std::size_t>(policy.rule().fewest(), policy.distinct_operators());

  std::map<std::string, Names> roots;
  for (const std::string& name : policy.rule().names()) roots[name] = {name};
  std::map<std::string, Names> operators = by_operator(policy);
  for (const SoleIssuer& dependency : leans) {
    if (provider_of(policy, dependency.issuer) != nullptr) continue;
    roots[dependency.issuer] = operators[dependency.issuer] = {dependency.issuer};
  }
  Compromises of_roots = compromises(roots, reach);
  out.single_roots = std::move(of_roots.single);
  out.pairs = std::move(of_roots.pairs);
  Compromises of_operators = compromises(operators, reach);
  out.single_operators = std::move(of_operators.single);
  out.operator_pairs = std::move(of_operators.pairs);

  for (const std::string& name : policy.rule().names()) {
    Names others = policy.rule().names();
    others.erase(name);
    if (!policy.is_met(others)) out.indispensable.push_back(name);
  }
  SmallestSets(policy).fill(out);
  note_disguises(policy, out.notes);
  note_members(policy, out.notes);
  note_leaning(policy, leans, out.notes);
  return out;
}

std::string formatted(const Lint& lint, const Policy& policy) {
  std::string out = verdict("root", lint.single_roots, lint.pairs);
  out += verdict("operator", lint.single_operators, lint.operator_pairs);
  out += "at least " + std::to_string(lint.fewest) + " of " +
         std::to_string(policy.roots().size()) + " roots must vouch";
  if (policy.distinct_operators() > 1) {
    out += ", of " + std::to_string(policy.distinct_operators()) + " operators";
  }
  out += "\n";
  const std::vector<std::string>& needed = lint.indispensable;
  if (needed.empty()) {
    out += "any one root may be down\n";
  } else {
    out += "nobody gets in while " + std::string(needed.size() == 1 ? "" : "one of ") +
           listed(needed) + " is down\n";
  }
  for (const std::string& note : lint.notes) out += "note: " + note + "\n";
  return out;
}

}  // namespace quorate::attestation
