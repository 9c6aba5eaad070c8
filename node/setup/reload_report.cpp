#include "node/setup/reload_report.h"

#include <unistd.h>

#include <limits>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "node/setup/folder.h"
#include "platform/os/open_file.h"
#include "platform/text/json_depth.h"
#include "platform/text/split.h"
#include "platform/text/whole_number.h"

namespace quorate::folder {

using nlohmann::json;

namespace {

constexpr std::size_t report_limit = std::size_t{64} * 1024;
constexpr std::size_t error_limit = 4096;

// proc(5). The second field is the program's name in parentheses, which may hold blanks.
std::optional<std::uint64_t> start_of(const std::string& process) {
  constexpr std::size_t start_field = 19;  // counted from the state, which follows the name
  const Result<std::string> text = read_path("/proc/" + process + "/stat", 4096, Pipes::refused);
  const std::size_t name_end = text ? text->rfind(") ") : std::string::npos;
  if (name_end == std::string::npos) return std::nullopt;
  const auto fields = split(std::string_view(*text).substr(name_end + 2), ' ');
  if (fields.size() <= start_field || fields[0] == "Z" || fields[0] == "X") return std::nullopt;
  return whole_number(fields[start_field]);
}

}  // namespace

Process this_process() { return {::getpid(), start_of("self").value_or(0)}; }

bool is_running(const Process& process) {
  return process.id > 0 && start_of(std::to_string(process.id)) == process.start_ticks;
}

std::string format(const ReloadReport& report) {
  const json out = {{"pid", report.process.id},
                    {"start_ticks", report.process.start_ticks},
                    {"count", report.count},
                    {"at_ms", report.at_ms},
                    {"digest", to_hex(report.digest)},
                    {"error", report.error.substr(0, error_limit)},
                    {"needs_restart", report.needs_restart}};
  // An error may quote a file that is not UTF-8.
  return out.dump(-1, ' ', false, json::error_handler_t::replace) + "\n";
}

Result<ReloadReport> parse_reload_report(std::string_view text) {
  const json in = json::parse(unless_too_deep(text), nullptr, false);
  const auto wrong = [] { return fail(Code::malformed, "not a node's report of a reload"); };
  if (!in.is_object()) return wrong();
  const auto field = [&](const char* key) { return in.value(key, json()); };
  for (const char* key : {"pid", "start_ticks", "count", "at_ms"}) {
    if (!field(key).is_number_unsigned()) return wrong();
  }
  if (!field("digest").is_string() || !field("error").is_string() ||
      !field("needs_restart").is_array() ||
      field("pid").get<std::uint64_t>() > std::uint64_t{std::numeric_limits<pid_t>::max()}) {
    return wrong();
  }
  ReloadReport report;
  report.process = {field("pid").get<std::int64_t>(), field("start_ticks").get<std::uint64_t>()};
  report.count = field("count").get<std::uint64_t>();
  report.at_ms = field("at_ms").get<std::uint64_t>();
  QUORATE_TRY(report.digest, from_hex_exactly<32>(field("digest").get<std::string>()));
  report.error = field("error").get<std::string>();
  for (const json& key : in.at("needs_restart")) {
    if (!key.is_string()) return wrong();
    report.needs_restart.push_back(key.get<std::string>());
  }
  return report;
}

Status write_reload_report(const std::filesystem::path& directory, const ReloadReport& report) {
  return write(directory, {{reload_report_file, format(report)}});
}

Result<std::optional<ReloadReport>> read_reload_report(const std::filesystem::path& directory) {
  const std::filesystem::path file = directory / reload_report_file;
  std::error_code failed;
  if (!std::filesystem::exists(file, failed) && !failed) return {};
  QUORATE_TRY(const std::string text, read_path(file, report_limit, Pipes::refused));
  Result<ReloadReport> report = parse_reload_report(text);
  if (!report) return fail(Code::malformed, file.string() + ": " + report.error().message);
  return std::optional(*std::move(report));
}

}  // namespace quorate::folder
