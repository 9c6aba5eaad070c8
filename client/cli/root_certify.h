// The output of `quorate root certify` and `quorate root chain`, which `quorate request send`
// prints too.

#pragma once

#include "client/cli/signing.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/roots/certify.h"

namespace quorate::cli {

CommandResult<Exit> print(const Console& console, const CertifiedOpenPgpKey& key);
CommandResult<Exit> print(const Console& console, const PublishedChain& published);

}  // namespace quorate::cli
