// Decides what each target of a revocation means. An entry can't be taken back, and a person who is
// told "done" looks no further. So a word is never taken for a name just because it fits nothing
// else.

#pragma once

#include <string>
#include <vector>

#include "client/operations/base/client.h"
#include "client/revocation/known_people.h"
#include "client/revocation/persons.h"
#include "client/revocation/revocable_x509.h"

namespace quorate::operations {

struct RevocationTarget {
  std::string typed;
  revocation::Reading reading;
};

// Reads words as read_revocable() does. A file means the key, certificate, request or card in it,
// also if `.pub` was left out. Fails with `usage` for anything else.
CommandResult<std::vector<RevocationTarget>> read_targets(const std::vector<std::string>& typed,
                                                          const revocation::RootIds& roots,
                                                          const revocation::X509Roots& x509_roots,
                                                          const Observer& observer);

// Fails with `usage` for a name that the nodes do not know, or that several people have, and says
// what to type. Only warns if the nodes can't know.
CommandResult<Done> check_names(const std::vector<RevocationTarget>& targets,
                                const revocation::KnownPeople& people,
                                const revocation::Persons& persons, const Observer& observer);

}  // namespace quorate::operations
