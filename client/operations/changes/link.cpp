#include "client/operations/changes/link.h"

#include <algorithm>

#include "client/home/files.h"
#include "client/home/roster_updates.h"
#include "client/operations/roots/trust_file.h"
#include "proto/policy/usual_policy.h"

namespace quorate::operations {

CommandResult<std::string> quorum_domain(const home::Home& home, const std::string& typed) {
  const Path file = home.domain();
  if (typed.empty() && !home::is_there(file))
    return usage("this home does not know your servers' domain",
                 "give it once, as in --domain corp.example");
  QUORATE_TRY(std::string domain,
              policy::domain_as_typed(typed.empty() ? home::read_file(file, UINT8_MAX).value_or("")
                                                    : typed));
  if (!typed.empty()) QUORATE_CHECK(home::write_file(file, domain, 0644, home::Existing::replace));
  return domain;
}

CommandResult<home::QuorumLink> make_link(Client& client, const std::string& typed_domain) {
  QUORATE_TRY(const std::vector<EpochRecord> roots, list_roots(client));
  const std::optional<EpochRecord> followed = client.followed_root();
  if (!followed)
    return command_error(
        {Code::too_few_nodes, "too few nodes with shared people and policy answered"},
        "for nodes that keep them in local files, hand out `quorate roster show`");
  home::QuorumLink link{{client.roster().quorum, {}}, "", followed->root_id(), {}};
  QUORATE_TRY(link.domain, quorum_domain(client.home(), typed_domain));
  // What one node's card claims must not spoil the link, so it has the nodes of `roster show`.
  QUORATE_TRY(const home::Roster written, home::load_roster(client.home().roster()));
  QUORATE_TRY(
      const std::string text,
      home::hand_out(written, home::load_learned(client.home(), written), home::Retired::left_out));
  QUORATE_TRY(const home::Roster handed_out, home::parse_roster(text, "the roster"));
  for (const home::RosterNode& node : handed_out.nodes) {
    const auto has_it = [&](const EpochRecord& root) {
      return root.members.find(node.identity) != nullptr;
    };
    if (std::ranges::any_of(roots, has_it)) link.roster.nodes.push_back(node);
  }
  std::ranges::sort(link.roster.nodes, {}, &home::RosterNode::name);
  const std::string_view purpose = statement::purpose(statement::Kind::ssh_host);
  if (std::ranges::count(roots, purpose, &EpochRecord::purpose) == 0) return link;
  QUORATE_TRY(const std::string name, client.default_root(purpose));
  QUORATE_TRY(const TrustFile hosts, trust_file(client, name, ""));
  for (const EpochRecord& root : hosts.roots) link.host_authorities.push_back(root.public_key());
  return link;
}

}  // namespace quorate::operations
