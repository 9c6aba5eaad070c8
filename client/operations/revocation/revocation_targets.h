// What the words behind `quorate revoke` mean. An entry can't be taken back, and whoever is told
// "done" looks no further: so nothing is taken for a person's name because it is nothing else.

#pragma once

#include <string>
#include <vector>

#include "client/operations/base/client.h"
#include "client/trust/known_people.h"
#include "client/trust/revocable_x509.h"

namespace quorate::operations {

struct RevocationTarget {
  std::string typed;
  trust::Reading reading;
};

// As read_revocable() does; a file by the key, certificate or request in it, also where `.pub` was
// left out. `usage` where it can be nothing of all that.
[[nodiscard]] CommandResult<std::vector<RevocationTarget>> read_targets(
    const std::vector<std::string>& typed, const trust::RootIds& roots,
    const trust::X509Roots& x509_roots, const Observer& observer);

// Whether the names among them are anybody's, and notes it where nobody can tell. `usage` says what
// else it could be, and how to write it.
[[nodiscard]] CommandResult<Done> check_names(const std::vector<RevocationTarget>& targets,
                                              const trust::KnownPeople& people,
                                              const Observer& observer);

}  // namespace quorate::operations
