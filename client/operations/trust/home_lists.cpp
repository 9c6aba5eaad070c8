#include "client/operations/trust/home_lists.h"

namespace quorate::operations {

CommandResult<revocation::ListRoots> known_list_roots(const Client& client,
                                                      const home::HeldTrust& held) {
  revocation::ListRoots roots;
  QUORATE_TRY(const auto pinned, client.roots());
  for (const ceremony::EpochRecord& record : pinned) {
    if (fits_purpose(statement::Kind::revocation, record.purpose))
      roots.emplace(record.root_id(), record.public_key());
  }
  if (!held.chain()) return roots;
  for (const attestation::TrustChain::Link& link : held.chain()->links()) {
    const statement::TrustRoot& root = *link.contents.find(link.contents.revocation_root);
    if (const auto id = root.root_id()) roots.emplace(*id, *root.key);
  }
  return roots;
}

HomeLists::HomeLists(Client& client, driver::NodeConnections& quorum, home::HeldTrust& held,
                     revocation::ListRoots roots)
    : observer_(client.observer()),
      held_(held),
      nodes_(quorum, client.options().timeout()),
      exchange_(nodes_, *this, std::move(roots)) {}

CommandResult<std::unique_ptr<HomeLists>> HomeLists::open(Client& client, home::HeldTrust& held,
                                                          revocation::ListRoots roots) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  return std::unique_ptr<HomeLists>(new HomeLists(client, *quorum, held, std::move(roots)));
}

CommandResult<Done> HomeLists::check_has_newest() const {
  if (!held_.followed_root()) return Done{};
  const std::uint64_t highest = exchange_.highest_number(*held_.followed_root());
  if (held_.lists()->number() >= highest) return Done{};
  return rejection("stale",
                   "the revocation list " + std::to_string(highest) +
                       " is signed, but this home could not take it: the warning above says why",
                   "if a batch is missing, start the nodes that are down, or copy its file from "
                   "the keeper's trust folder to " +
                       held_.folder().folder().string());
}

std::uint64_t HomeLists::now_s() const { return operations::now_s(); }

Result<std::vector<attestation::Envelope>> HomeLists::stored_lists() const {
  return held_.folder().all_lists();
}

std::optional<Bytes> HomeLists::stored_batch(const statement::Hash& hash) const {
  return held_.folder().read_batch(hash);
}

Status HomeLists::store_batch(const statement::Hash& hash, ByteView batch) {
  return held_.folder().write_batch(hash, batch);
}

Status HomeLists::store_list(const revocation::SignedList& list) {
  const bool is_followed = held_.followed_root() == list.root_id;
  // Without a bundle all roots share revocation.json.
  if (!is_followed || (lists().roots().size() > 1 && held_.newest_bundle() == nullptr))
    QUORATE_CHECK(held_.keep_aside(list.root_id, list.envelope));
  if (!is_followed) return Done{};
  const auto taken = held_.take_list(list.envelope);
  if (taken) return Done{};
  if (taken.error().code == Code::io) return Unexpected(taken.error());
  warn("the revocation list " + std::to_string(list.contents.number) +
       " is not stored: " + taken.error().message);
  return Done{};
}

}  // namespace quorate::operations
