#include "client/home/request_file.h"

#include "platform/text/display.h"
#include "proto/ssh/armour.h"
#include "proto/statement/statement.h"

namespace quorate::home {

namespace {

constexpr std::size_t file_limit =
    ssh::armour_limit(statement::largest_statement + statement::size_beyond_statement);

}  // namespace

Result<statement::Request> read_request(const Path& path) {
  QUORATE_TRY(const std::string content, read_file(path, file_limit));
  Result<statement::Request> request = statement::decode_armoured_request(content);
  if (!request) {
    return fail(request.error().code,
                display(path) + " is not a request file: " + request.error().message);
  }
  return request;
}

Status write_request(const Path& path, const statement::Request& request, Existing existing) {
  return write_file(path, statement::armour_request(request), 0644, existing);
}

}  // namespace quorate::home
