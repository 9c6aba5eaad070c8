// Whom `--who` means: any name that leads to a person (client/revocation/persons.h), or their card.

#pragma once

#include "client/operations/base/client.h"
#include "client/revocation/persons.h"

namespace quorate::operations {

// The name on the person's card in that file. None if it is no such file, or could be a name itself.
std::optional<std::string> name_on_card(const std::string& typed);

// What verdicts may call the people whom the text could mean. It warns if those are several.
// `witnesses` have seen the records of trust::background_query().
[[nodiscard]] CommandResult<std::set<std::string>> requesters_called(
    const Client& client, const trust::Witnesses& witnesses, const std::string& typed);

}  // namespace quorate::operations
