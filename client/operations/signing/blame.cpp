#include "client/operations/signing/blame.h"

#include "client/home/blames.h"
#include "client/rpc/certificates.h"

namespace quorate::operations {
namespace {

constexpr std::chrono::seconds patience(2);

std::vector<driver::Link*> links_of(driver::NodeConnections& quorum,
                                    const ceremony::EpochRecord& record,
                                    const std::set<frost::Identifier>& members) {
  std::vector<driver::Link*> links;
  for (const ceremony::Member& member : record.members.members) {
    driver::Link* const link = quorum.find(member.identity);
    if (link != nullptr && members.contains(member.index)) links.push_back(link);
  }
  return links;
}

std::optional<ceremony::Certificate> certificate_of(Client& client,
                                                    const ceremony::EpochRecord& record,
                                                    const std::set<frost::Identifier>& honest) {
  Result<ceremony::Certificate> kept = client.known_roots().certificate(record);
  if (kept) return *std::move(kept);
  const CommandResult<driver::NodeConnections*> quorum = client.quorum();
  if (!quorum) return std::nullopt;
  Result<ceremony::Certificate> fetched =
      driver::fetch_certificate(**quorum, links_of(**quorum, record, honest), record, patience);
  if (!fetched) return std::nullopt;
  // Kept for the next time; the evidence does not need that.
  if (const auto pinned = client.known_roots().pin(*fetched); !pinned) {
    client.observer().warn(pinned.error().message);
  }
  return *std::move(fetched);
}

}  // namespace

std::set<frost::Identifier> blamed_members(const Client& client,
                                           const ceremony::EpochRecord& record) {
  std::set<frost::Identifier> members;
  const auto liars = home::Blames(client.home()).liars();
  if (!liars) {
    client.observer().warn(liars.error().message);
    return members;
  }
  for (const ceremony::Member& member : record.members.members) {
    if (liars->contains(member.identity)) members.insert(member.index);
  }
  return members;
}

std::map<std::string, Path> keep_evidence(Client& client, const ceremony::EpochRecord& record,
                                          const std::vector<coordinator::NodeReport>& nodes,
                                          const std::set<frost::Identifier>& honest,
                                          std::optional<ceremony::Certificate> certificate) {
  std::map<std::string, Path> files;
  for (const coordinator::NodeReport& node : nodes) {
    if (!node.evidence) continue;
    if (!certificate) certificate = certificate_of(client, record, honest);
    blame::WrongPartial evidence = *node.evidence;
    evidence.certificate = certificate;
    const Result<Path> kept = home::Blames(client.home()).keep(evidence);
    if (!kept) {
      client.observer().warn("the proof against " + node.name +
                             " was not kept: " + kept.error().message);
    } else if (!kept->empty()) {
      files.emplace(node.name, *kept);
    }
  }
  return files;
}

CommandResult<BlameFiles> blame_files(const Client& client) {
  QUORATE_TRY(const std::vector<home::Blame> blames, home::Blames(client.home()).list());
  BlameFiles files;
  for (const home::Blame& blame : blames) {
    files[node_name(client.roster(), blame.liar)].push_back(blame.file);
  }
  return files;
}

}  // namespace quorate::operations
