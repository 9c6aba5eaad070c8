// Chooses the root that signs revocation lists, fetches its lists, and stores what it signed.

#pragma once

#include "client/home/trust_folder.h"
#include "client/operations/signing/request_signature.h"
#include "client/operations/trust/follow_trust.h"
#include "client/revocation/revoking.h"

namespace quorate::operations {

// If the home can't store a list. After `go_on`, the caller must report ListExchange::stored().
enum class FullHome { fail, go_on };

struct ListRoot {
  ceremony::EpochRecord record;
  std::unique_ptr<home::TrustStore> trust_store;  // follows the lists of that root
  std::unique_ptr<HomeLists> lists;               // of all revocation roots
  std::vector<rpc::NodeDescription> answers;
};

// Pins new roots, fetches the lists, and sends them to nodes that are behind. An empty `named`
// means the root that the newest trust bundle names, else the home's default, else the only one.
CommandResult<ListRoot> fetch_lists(Client& client, const std::string& named,
                                    FullHome full_home = FullHome::fail);

// With the certificates of its batches in the place of their names.
std::vector<statement::RevocationEntry> entries_of(const revocation::KnownLists& lists,
                                                   const revocation::SignedList& list);

// Stores a signed KRL or CRL in the home, and returns the file that it wrote.
// A bundle is only written to `target`, because other roots may still have to sign it.
CommandResult<Path> finish_trust_request(Client& client, const ceremony::EpochRecord& record,
                                         const statement::Statement& statement,
                                         const Signature& signature, const Path& target);

// Those whose certificates and holders this home can't know.
std::vector<revocation::UnpinnedRoot> unpinned_roots(const Client& client, const ListRoot& root);

}  // namespace quorate::operations
