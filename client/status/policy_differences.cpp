#include "client/status/policy_differences.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::status {
namespace {

// One node's version of a profile or group.
struct Version {
  std::string node;
  std::optional<ByteArray<32>> hash;                  // none: the node does not have it
  const std::vector<std::string>* members = nullptr;  // null: it does not name them

  std::size_t size() const { return members == nullptr ? 0 : members->size(); }
};

std::vector<std::string> only_in(const Version& version, const Version& other) {
  if (version.members == nullptr || other.members == nullptr) return {};
  const std::set<std::string> others(other.members->begin(), other.members->end());
  std::vector<std::string> names;
  for (const std::string& member : *version.members) {
    if (!others.contains(member)) names.push_back(printable(member));
  }
  return names;
}

// In a tie the larger one is the measure, because drift mostly means that an operator has yet to
// add something.
void compare_versions(Difference::Of of, const std::string& name,
                      const std::vector<Version>& versions, std::vector<Difference>& out) {
  if (versions.empty()) return;
  const auto votes = [&](const Version& version) {
    return std::ranges::count(versions, version.hash, &Version::hash);
  };
  const Version& usual = *std::ranges::max_element(versions, {}, [&](const Version& version) {
    return std::tuple(votes(version), version.hash.has_value(), version.size());
  });
  std::vector<std::string> from;
  for (const Version& version : versions) {
    if (version.hash == usual.hash) from.push_back(version.node);
  }
  for (const Version& version : versions) {
    if (version.hash == usual.hash) continue;
    Difference::How how = Difference::How::differs;
    if (!version.hash) how = Difference::How::missing;
    if (!usual.hash) how = Difference::How::extra;
    out.push_back({version.node, of, printable(name), how, from, votes(usual) > votes(version),
                   only_in(usual, version), only_in(version, usual)});
  }
}

template <typename Digest>
const Digest* digest_called(const std::vector<Digest>& digests, const std::string& name) {
  const auto found = std::ranges::find(digests, name, &Digest::name);
  return found == digests.end() ? nullptr : &*found;
}

template <typename Digest>
bool is_whole_list(const std::vector<Digest>& digests) {
  return !digests.empty() && digests.size() < wire::max_digests;
}

bool names_members(const wire::Details& node_details) {
  return std::ranges::any_of(node_details.caller.roles, [](const std::string& role) {
    return role == "operator" || role == "auditor";
  });
}

void compare_groups(const std::vector<ReportedDetails>& reports, std::vector<Difference>& out) {
  std::set<std::string> names;
  for (const ReportedDetails& report : reports) {
    for (const wire::GroupDigest& group : report.details->groups) names.insert(group.name);
  }
  for (const std::string& name : names) {
    std::vector<Version> versions;
    for (const ReportedDetails& report : reports) {
      if (const auto* group = digest_called(report.details->groups, name)) {
        versions.push_back(
            {report.node, group->hash, names_members(*report.details) ? &group->members : nullptr});
      } else if (is_whole_list(report.details->groups)) {
        versions.push_back({report.node, std::nullopt});
      }
    }
    compare_versions(Difference::Of::group, name, versions, out);
  }
}

void compare_profiles(const std::vector<ReportedDetails>& reports,
                      const std::map<std::string, std::set<std::string>>& members,
                      std::vector<Difference>& out) {
  std::map<std::string, std::set<std::string>> roots;  // by profile
  for (const ReportedDetails& report : reports) {
    for (const wire::ProfileDigest& profile : report.details->profiles)
      roots[profile.name].insert(profile.root);
  }
  for (const auto& [name, its_roots] : roots) {
    std::vector<Version> versions;
    for (const ReportedDetails& report : reports) {
      const bool is_concerned = std::ranges::any_of(its_roots, [&](const std::string& root) {
        const auto known = members.find(root);
        return known == members.end() || known->second.contains(report.node);
      });
      if (!is_concerned) continue;
      if (const auto* profile = digest_called(report.details->profiles, name)) {
        versions.push_back({report.node, profile->hash});
      } else if (is_whole_list(report.details->profiles)) {
        versions.push_back({report.node, std::nullopt});
      }
    }
    compare_versions(Difference::Of::profile, name, versions, out);
  }
}

std::string some_names(const std::vector<std::string>& names) {
  constexpr std::size_t max_names = 10;
  if (names.size() <= max_names) return joined(names);
  return joined(std::vector(names.begin(), names.begin() + max_names)) + " and " +
         std::to_string(names.size() - max_names) + " more";
}

}  // namespace

std::string_view name(Difference::Of of) {
  return of == Difference::Of::group ? "group" : "profile";
}

std::string_view name(Difference::How how) {
  switch (how) {
    case Difference::How::missing: return "missing";
    case Difference::How::extra: return "extra";
    case Difference::How::differs: break;
  }
  return "differs";
}

std::string formatted(const Difference& difference) {
  std::string out = difference.node + ": " + std::string(name(difference.of)) + " " +
                    difference.name + " differs";
  const std::string others = joined(difference.from);
  if (difference.how == Difference::How::missing)
    return out + ": it is missing, unlike at " + others;
  if (difference.how == Difference::How::extra) return out + ": there is none at " + others;
  std::vector<std::string> parts;
  if (!difference.lacks.empty()) parts.push_back("lacks " + some_names(difference.lacks));
  if (!difference.adds.empty()) parts.push_back("also has " + some_names(difference.adds));
  if (!parts.empty()) out += ": " + joined(parts, "; ");
  return difference.is_outvoted ? out : out + " (compared with " + others + ")";
}

std::vector<Difference> differences_of(
    const std::vector<ReportedDetails>& reports,
    const std::map<std::string, std::set<std::string>>& members) {
  std::vector<Difference> out;
  compare_groups(reports, out);
  compare_profiles(reports, members, out);
  std::ranges::stable_sort(out, {}, &Difference::node);
  return out;
}

}  // namespace quorate::status
