#include <nlohmann/json.hpp>

#include "client/acme/server/commands.h"
#include "crypto/base/printable.h"
#include "platform/os/open_file.h"

namespace quorate::acme_program {

std::string json_of(const Error& error) {
  nlohmann::json json;
  json["error"] = {{"code", std::string(name(error.code))}, {"message", printable(error.message)}};
  return json.dump();
}

Result<front_end::Config> read_config(const Path& folder) {
  const Path file = folder / front_end::config_file;
  const Result<std::string> text = read_path(file, settings::file_limit, Pipes::refused);
  if (text) return front_end::parse_config(*text, file.string());
  return fail(Code::configuration,
              text.error().message + "; DIR is the folder that `quorate-acme init` makes");
}

}  // namespace quorate::acme_program
