// Requests as files, to be shown, approved and sent later: the armour of
// docs/protocol/statements.md.

#pragma once

#include "client/home/files.h"
#include "crypto/base/result.h"
#include "proto/statement/request.h"

namespace quorate::home {

// Fails as read_file() and statement::decode_armoured_request() do; the message names the file.
Result<statement::Request> read_request(const Path& path);
Status write_request(const Path& path, const statement::Request& request, Existing existing);

}  // namespace quorate::home
