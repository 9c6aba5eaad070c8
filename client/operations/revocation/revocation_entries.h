// Turns the targets of a revocation into entries for the list.

#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "client/home/trust_folder.h"
#include "client/operations/base/client.h"
#include "client/revocation/issued_certificate.h"
#include "proto/statement/revocation_list.h"

namespace quorate::operations {

struct ToRevoke {
  std::vector<std::string> targets;  // as in client/revocation/revocable.h, or files
  std::string until = {};            // empty: as long as each target could be used
  bool skips_ledgers = false;        // enter only the targets, without their certificates
  bool is_stolen = false;            // also revoke the keys of certificates
  bool takes_issued = false;         // also the certificates that were requested with a key
  bool keeps_servers = false;        // leave a person's host and server certificates
  bool calls = true;  // the observer, before anything is signed, and before further names are
  // Names of other people, whom the ledgers take for a target.
  std::vector<std::string> spared = {};
  // Searches even long ledgers before the first list, for a limited time, because each list needs
  // approvals.
  bool searches_first = false;
};

// Pulls the ledgers again, and reads them. Empty if nothing is to be looked up.
using LookUp = std::function<CommandResult<revocation::Found>(const revocation::Counted&)>;

struct NamedEntries {
  // The targets in their order, then the names and certificates that belong to them as far as that
  // is certain yet.
  std::vector<statement::RevocationEntry> entries = {};
  std::size_t targets = 0;
  LookUp look_up = {};  // holds on to the client
};

// Long ledgers are searched only once the targets are entered, unless nothing else can say what is
// meant. Fails with `usage` if a target is doubtful, because an entry can't be taken back, and with
// `unknown_certificate` for a typed serial or request id that no ledger has.
CommandResult<NamedEntries> entries_of(Client& client, const home::TrustStore& stored_trust,
                                       const ToRevoke& wanted,
                                       const std::vector<rpc::NodeDescription>& answers);

// For targets that were checked by an earlier run. Only the options of `wanted` count.
CommandResult<LookUp> look_up_for(Client& client, const home::TrustStore& stored_trust,
                                  const ToRevoke& wanted,
                                  std::span<const statement::RevocationEntry> targets,
                                  const std::vector<rpc::NodeDescription>& answers);

// One line, as the question and the result show it: `  person  alice, until …`.
std::string format_entry(const statement::RevocationEntry& entry);

}  // namespace quorate::operations
