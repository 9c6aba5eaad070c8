#include "client/operations/audit/pull_changes.h"

#include <algorithm>
#include "client/audit/change_check.h"
#include "client/operations/changes/change_session.h"
#include "platform/text/strings.h"
#include "proto/statement/access_payload.h"

namespace quorate::operations {

CommandResult<bool> pull_changes(Client& client) {
  if (!client.followed_root()) {
    const auto follows = [](const auto& node) { return node.second.follows.has_value(); };
    if (client.options().nodes.empty() || std::ranges::none_of(client.node_details(), follows))
      return false;
    client.observer().warn(
        "the changes of people and policy were not pulled, since that needs a threshold of nodes; "
        "leave out --nodes");
    return false;
  }
  const std::uint64_t began_s = now_s();
  QUORATE_TRY(const auto session, ChangeSession::open(client));
  QUORATE_CHECK(session->fetch_all());
  const changes::ChangeSet& stored = session->known();
  QUORATE_TRY(const audit::SeenChanges before, audit::read_seen_changes(client.home().audit()));
  audit::SeenChanges seen{stored.root(), began_s, {}};
  if (before.root_id == seen.root_id) seen.by_document = before.by_document;
  for (const changes::Hash& id : stored.ids()) {
    const Bytes& payload = stored.find(id)->payload;
    QUORATE_TRY(const changes::Entries entries, changes::decode(payload));
    std::vector<std::string> names;
    for (const changes::Entry& entry : entries) names.push_back(changes::display_name(entry.name));
    seen.by_document.try_emplace(encoding::document(statement::pae(changes::change_type, payload)),
                                 audit::SeenChanges::Change{now_s(), joined(names)});
  }
  QUORATE_CHECK(audit::write_seen_changes(client.home().audit(), seen));
  return true;
}

}  // namespace quorate::operations
