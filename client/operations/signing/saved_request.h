// A request as people see it: the statement's fields, who asks, who agreed.

#pragma once

#include <string>
#include <utility>
#include <vector>

#include "client/operations/base/client.h"
#include "proto/request/request.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

struct LoadedRequest {
  request::Request request;
  statement::Statement statement;
};

// `usage` where the file holds no request that nodes would read.
[[nodiscard]] CommandResult<LoadedRequest> load_request(const Path& file);

// What a field is called, and what it says. Printable ASCII.
using Fields = std::vector<std::pair<std::string, std::string>>;

// All of the statement and the evidence, and what of it holds at that time. Signatures are
// verified; whose keys they are, only nodes know.
Fields fields_of(const LoadedRequest& loaded, std::uint64_t now_s);

// One line for each field, the names in a column.
std::string formatted(const Fields& fields);

}  // namespace quorate::operations
