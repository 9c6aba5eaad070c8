// The output of `quorate root certify`, which `quorate request send` prints too.

#pragma once

#include "client/cli/base/signing.h"
#include "client/operations/roots/certify.h"

namespace quorate::cli {

CommandResult<Exit> print(const Console& console, const CertifiedOpenPgpKey& key);

}  // namespace quorate::cli
