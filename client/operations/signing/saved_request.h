// Reads a saved request, and lists what people need to know of it: its fields, who asks, who approved.

#pragma once

#include <string>
#include <utility>
#include <vector>

#include "client/operations/base/client.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

struct LoadedRequest {
  request::Request request;
  statement::Statement statement;
};

// Fails with `usage` if the file holds no request that nodes would accept. "-" is standard input.
[[nodiscard]] CommandResult<LoadedRequest> load_request(const Path& file);

// What a field is called, and what it says. Printable ASCII.
using Fields = std::vector<std::pair<std::string, std::string>>;

// Every field and piece of evidence, marked if it is expired or not valid. Signatures are verified,
// but only the nodes know whose the keys are.
Fields fields_of(const LoadedRequest& loaded, std::uint64_t now_s);

// One line for each field, the names in a column.
std::string formatted(const Fields& fields);

}  // namespace quorate::operations
