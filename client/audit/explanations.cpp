#include "client/audit/explanations.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "client/home/file.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/json_depth.h"

namespace quorate::audit {

Result<std::optional<Explanation>> Explanations::find(const Finding& finding) const {
  constexpr std::size_t file_limit = std::size_t{64} * 1024;
  const std::filesystem::path file = folder_ / to_hex(digest_of(finding));
  if (!can_be_explained(finding.kind) || !home::is_there(file)) return std::optional<Explanation>();
  QUORATE_TRY(const std::string text, home::read_file(file, file_limit));
  nlohmann::json json = nlohmann::json::parse(unless_too_deep(text), nullptr, false);
  if (!json.is_object() || !json["who"].is_string() || !json["time"].is_number_unsigned() ||
      !json["reason"].is_string()) {
    return fail(Code::malformed,
                file.string() + " is damaged: explain the finding " + id_of(finding) + " again");
  }
  return std::optional(Explanation{json["who"].get<std::string>(),
                                   json["time"].get<std::uint64_t>(),
                                   json["reason"].get<std::string>()});
}

Status Explanations::keep(const Finding& finding, const Explanation& explanation) const {
  constexpr std::size_t most_words = 4096;
  const nlohmann::ordered_json json = {{"who", explanation.who},
                                       {"time", explanation.time_s},
                                       {"reason", explanation.reason},
                                       {"kind", name(finding.kind)},
                                       {"what", printable(finding.what.substr(0, most_words))}};
  return home::write_file(folder_ / to_hex(digest_of(finding)), json.dump(1) + "\n", 0600,
                          home::Existing::replace);
}

std::vector<std::string> Explanations::beginning_with(std::string_view id) const {
  std::vector<std::string> digests;
  std::error_code failed;
  for (std::filesystem::directory_iterator one(folder_, failed), end; !failed && one != end;
       one.increment(failed)) {
    std::string digest = one->path().filename().string();
    if (digest.starts_with(id) && from_hex_exactly<32>(digest))
      digests.push_back(std::move(digest));
  }
  std::ranges::sort(digests);
  return digests;
}

Status Explanations::remove(const std::string& digest) const {
  std::error_code failed;
  std::filesystem::remove(folder_ / digest, failed);
  if (!failed) return Done{};
  return fail(Code::io, "can't remove " + (folder_ / digest).string() + ": " + failed.message());
}

}  // namespace quorate::audit
