// Searches the copies of the ledgers, and fetches the statement of a request that they name.

#pragma once

#include "client/operations/audit/ledgers.h"
#include "client/operations/base/client.h"
#include "client/revocation/persons.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

// An empty field matches every record.
struct RecordFilter {
  std::string who;    // asked or approved
  std::string since;  // a period (`2d`) or a time (`20261231Z`)
  std::string root;
  std::string code;  // a refusal's name or number
};

// Calls `on_match` for every record that matches, one ledger after the other. Asks no node.
using MatchCallback = std::function<void(const ReadRecord&, const RecordNames&)>;
CommandResult<Done> find_records(const Client& client, const RecordFilter& filter,
                                 const MatchCallback& on_match);

struct StoredStatement {
  ledger::Hash request_id;
  std::string node;  // that supplied it
  statement::Statement statement;
};
// `id` is a request's id in hex, or a prefix that is unique in the copies. Fails with `not_kept`.
CommandResult<StoredStatement> fetch_statement(Client& client, const std::string& id);

// Whom `--who` means: any name that leads to a person (client/revocation/persons.h), or their card.

// The name on the person's card in that file. None if it is no such file, or could be a name
// itself.
std::optional<std::string> name_on_card(const std::string& typed);

// What verdicts may call the people whom the text could mean. It warns if those are several.
CommandResult<std::set<std::string>> requesters_called(const Client& client,
                                                       const revocation::OpenLedgers& open,
                                                       const std::string& typed);

}  // namespace quorate::operations
