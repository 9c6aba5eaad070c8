// In what the nodes' policies differ, by the digests that they report (proto/wire/details.h).

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "proto/wire/details.h"

namespace quorate::status {

// One node's profile or group is not like that of most nodes. Its texts are printable.
struct Difference {
  enum class Of { group, profile };
  enum class How { differs, missing, extra };
  std::string node;
  Of of;
  std::string name;
  How how;
  std::vector<std::string> from;  // the nodes that it was compared with
  bool is_outvoted;               // they are more than those like this node
  // Of a group, where the nodes name its members to this client.
  std::vector<std::string> lacks = {};
  std::vector<std::string> adds = {};
};
std::string_view name(Difference::Of of);
std::string_view name(Difference::How how);
// `charlie: group engineers differs: lacks bob`
std::string formatted(const Difference& difference);

struct ReportedDetails {
  std::string node;
  const wire::Details* details;
};

// `members`: of each known root, by name. A profile is compared only among the members of its root.
// A list that a node left empty, or that may be cut off, is not compared: it may have been too long
// to tell.
std::vector<Difference> differences_of(const std::vector<ReportedDetails>& reports,
                                       const std::map<std::string, std::set<std::string>>& members);

}  // namespace quorate::status
