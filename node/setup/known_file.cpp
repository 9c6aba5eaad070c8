#include "node/setup/known_file.h"

#include <nlohmann/json.hpp>

#include "node/setup/folder.h"
#include "platform/os/open_file.h"
#include "platform/text/read_json.h"

namespace quorate::setup {

bool Known::is_revoked(const std::string& name, std::uint64_t now_s) const {
  const auto found = revoked.find(name);
  return found != revoked.end() && found->second > now_s;
}

Status write_known(const std::filesystem::path& directory, const Known& known) {
  const nlohmann::json out = {
      {"roots", known.roots}, {"revoked", known.revoked}, {"records", known.records}};
  return write(directory, {{known_file, out.dump() + "\n"}});
}

Known read_known(const std::filesystem::path& directory) {
  constexpr std::size_t max_size = std::size_t{64} << 20;
  const std::string text = read_path(directory / known_file, max_size, Pipes::refused).value_or("");
  try {
    const auto in = json_or_null(text);
    Known known;
    in.at("roots").get_to(known.roots);
    in.at("revoked").get_to(known.revoked);
    known.records = in.value("records", known.records);
    return known;
  } catch (const nlohmann::json::exception&) {
    return {};
  }
}

}  // namespace quorate::setup
