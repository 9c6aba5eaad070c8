// Whom a certificate is for where the command line does not say it: the home's person or server.

#pragma once

#include "client/operations/base/client.h"
#include "proto/x509/name_constraints.h"

namespace quorate::operations {

// The default `principals`, else `name`. Fails with `usage`, and says what to type.
CommandResult<std::vector<std::string>> default_principals(const home::Defaults& defaults);

// The default `host_principals`, else `name` in the domain of an X.509 root: the one named, or the
// default one. Fails with `usage`, and says what to type.
CommandResult<std::vector<std::string>> usual_host_names(Client& client,
                                                         const std::string& x509_root = "");

// `web.corp.example` for the name `web`. None unless the scope has exactly one domain.
std::optional<std::string> host_in_scope(const std::string& name, const x509::Scope& scope);

}  // namespace quorate::operations
