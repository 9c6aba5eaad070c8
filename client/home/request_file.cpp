#include "client/home/request_file.h"

#include "platform/text/display.h"
#include "proto/ssh/armour.h"
#include "proto/statement/statement.h"

namespace quorate::home {

namespace {

constexpr std::size_t file_limit =
    ssh::armour_limit(statement::largest_statement + request::size_beyond_statement);

}  // namespace

Result<request::Request> read_request(const Path& path) {
  QUORATE_TRY(const std::string content, read_file(path, file_limit));
  Result<request::Request> request = request::decode_armour(content);
  if (!request) {
    return fail(request.error().code,
                display(path) + " is not a request file: " + request.error().message);
  }
  return request;
}

Status write_request(const Path& path, const request::Request& request, Existing existing) {
  return write_file(path, request::armour(request), 0644, existing);
}

}  // namespace quorate::home
