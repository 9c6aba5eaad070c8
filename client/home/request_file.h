// Requests as files, to be shown, approved and sent later: the armour of docs/protocol/statements.md.

#pragma once

#include "client/home/files.h"
#include "crypto/base/result.h"
#include "proto/statement/request.h"

namespace quorate::home {

// Fails as read_file() and request::decode_armour() do; the message names the file.
Result<request::Request> read_request(const Path& path);
Status write_request(const Path& path, const request::Request& request, Existing existing);

}  // namespace quorate::home
