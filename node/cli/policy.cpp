#include <cstdio>
#include <ctime>
#include <filesystem>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "node/cli/commands.h"
#include "node/policy/explain.h"
#include "node/policy/format.h"
#include "node/server/clocks.h"
#include "node/server/directory.h"
#include "node/setup/folder.h"
#include "proto/oidc/provider_keys.h"

namespace quorate::node {

namespace fs = std::filesystem;
using nlohmann::json;

namespace {

void print(const std::string& text) { (void)std::fputs(text.c_str(), stdout); }

// A node's directory, which must have the file, or the file itself. The key sets that it pins must
// be there and in order.
Result<PolicyFiles> read_from(const fs::path& path) {
  std::error_code failed;
  const bool is_directory = fs::is_directory(path, failed);
  if (is_directory && !fs::exists(path / "policy.toml", failed)) {
    return fail(Code::configuration,
                path.string() + " has no policy.toml; without one a node signs nothing");
  }
  PolicyFiles files;
  if (is_directory) {
    QUORATE_TRY(files, setup::load_policy(path));
    oidc::Providers providers;
    QUORATE_CHECK(providers.configure(files.issuers, files.pinned_keys));
    return files;
  }
  QUORATE_TRY(const std::string text, read_text(path, Pipes::read));
  QUORATE_TRY(files.policy, policy::Policy::load(text, path.string()));
  for (const oidc::Issuer& issuer : files.policy.issuers()) {
    const fs::path keys = path.parent_path() / issuer.keys_file;
    if (!issuer.is_pinned() || !fs::exists(keys, failed)) continue;
    QUORATE_TRY(std::string pinned, read_text(keys, Pipes::refused, oidc::largest_document));
    files.pinned_keys.emplace(issuer.name, std::move(pinned));
  }
  return files;
}

// "2026-01-31T12:00:00Z", or seconds since 1970.
Result<std::uint64_t> parse_time(const std::string& text) {
  if (text.empty()) return read_clocks().wall_ms / 1000;
  if (text.find_first_not_of("0123456789") == std::string::npos) {
    if (text.size() <= 12) return std::stoull(text);
  } else {
    std::tm time{};
    const char* const end = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%SZ", &time);
    const int day = time.tm_mday;
    const std::time_t seconds = ::timegm(&time);
    // timegm() makes the 3rd of March of a 31st of February.
    if (end != nullptr && *end == '\0' && time.tm_mday == day && seconds >= 0) {
      return static_cast<std::uint64_t>(seconds);
    }
  }
  return fail(Code::usage,
              "--at takes a time like 2026-01-31T12:00:00Z, or seconds since 1970, not " + text);
}

}  // namespace

Result<int> check_policy(const Arguments& arguments) {
  mention_shared(arguments.directory);
  QUORATE_TRY(const PolicyFiles files, read_from(arguments.directory));
  const std::vector<std::string> warnings = policy::warnings(files.policy);
  if (!arguments.as_json) {
    print(policy::formatted(files.policy));
    for (const std::string& warning : warnings) print("\nwarning: " + warning + "\n");
    return 0;
  }
  json profiles = json::array();
  for (const policy::Profile& profile : files.policy.contents().profiles) {
    profiles.push_back({{"name", profile.name},
                        {"root", profile.root},
                        {"statement", policy::statement_keyword(profile.kind)},
                        {"hash", to_hex(profile.hash)},
                        {"canonical", json::parse(policy::canonical_json(profile))}});
  }
  print_json_line({{"result", "sound"},
                   {"policies", to_hex(files.policy.policies())},
                   {"profiles", profiles},
                   {"warnings", warnings}});
  return 0;
}

Result<int> explain_policy(const Arguments& arguments) {
  mention_shared(arguments.directory);
  QUORATE_TRY(const std::uint64_t at_s, parse_time(arguments.at));
  QUORATE_TRY(const PolicyFiles files, read_from(arguments.directory));
  QUORATE_TRY(const std::string text, read_text(arguments.request, Pipes::read));
  const Result<statement::Request> request = statement::decode_armoured_request(text);
  if (!request) {
    return fail(Code::configuration,
                arguments.request + " is not a request file: " + request.error().message);
  }
  const policy::Explanation explanation =
      policy::explain(files.policy, files.pinned_keys, *request, at_s);
  const policy::Decision& decision = explanation.decision;
  if (!decision.status && decision.status.error().code == Code::configuration) {
    return Unexpected(decision.status.error());  // a key set that is missing or broken
  }
  const int exit = decision.status ? 0 : exit_refused;
  if (!arguments.as_json) {
    print(policy::formatted(explanation));
    return exit;
  }
  json out{{"decision", policy::decision_keyword(decision)},
           {"rule", decision.rule},
           {"profile", decision.profile_name},
           {"profile_hash", to_hex(decision.profile)},
           {"requester", explanation.requester},
           {"approved_by", explanation.approved_by},
           {"request", explanation.request_id},
           {"at", at_s},
           {"not_looked_at", explanation.not_checked}};
  if (!decision.status) {
    out["code"] = name(decision.status.error().code);
    out["reason"] = decision.status.error().message;
  }
  print_json_line(out);
  return exit;
}

Result<int> diff_policies(const Arguments& arguments) {
  QUORATE_TRY(const PolicyFiles before, read_from(arguments.directory));
  QUORATE_TRY(const PolicyFiles after, read_from(arguments.other));
  std::vector<std::string> lines = policy::differences(before.policy, after.policy);
  for (const auto& [issuer, keys] : before.pinned_keys) {
    const auto other = after.pinned_keys.find(issuer);
    if (other != after.pinned_keys.end() && other->second != keys)
      lines.push_back("issuer " + issuer + ": the files with its pinned keys differ");
  }
  if (arguments.as_json) {
    print_json_line({{"result", lines.empty() ? "same" : "different"}, {"differences", lines}});
  } else if (lines.empty()) {
    print("The two mean the same.\n");
  } else {
    for (const std::string& line : lines) print(line + "\n");
  }
  return lines.empty() ? 0 : exit_refused;
}

}  // namespace quorate::node
