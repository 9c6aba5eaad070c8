#include "node/config/scale.h"

#include <algorithm>
#include <array>

#include "proto/encoding/reader.h"

namespace quorate::config {
namespace {

enum class Takes { reload, restart };

struct LimitKey {
  const char* key;
  std::size_t Limits::*member;
  std::int64_t least;
  std::int64_t most;
  Takes takes;
  std::size_t Limits::*of_all = nullptr;  // where this is one client's part of it
};

// The upper bounds keep the counters within some hundred MB, and connections and looks together within
// the node's 16,384 file descriptors. Below the lower ones a single ask might never pass.
constexpr std::array<LimitKey, 17> limit_keys = {{
    {"commits_a_second", &Limits::commits_a_second, 1, 100'000, Takes::reload},
    {"pairs_a_second", &Limits::pairs_a_second, 1024, 1'000'000, Takes::reload},
    {"stamps_a_minute", &Limits::stamps_a_minute, 1, 1'000'000, Takes::reload},
    {"looks_a_minute", &Limits::looks_a_minute, 1, 1'000'000, Takes::reload},
    {"sightings_a_minute", &Limits::sightings_a_minute, 1000, 10'000'000, Takes::reload},
    {"approvals_a_minute", &Limits::approvals_a_minute, 1, 1'000'000, Takes::reload},
    {"looks", &Limits::looks, 1, 2048, Takes::reload},
    {"looks_of_a_client", &Limits::looks_of_a_client, 1, 2048, Takes::reload, &Limits::looks},
    {"probes_of_an_address_a_minute", &Limits::probes_of_an_address_a_minute, 1, 1'000'000,
     Takes::reload},
    {"connections", &Limits::connections, 1, 4096, Takes::restart},
    {"connections_of_a_client", &Limits::connections_of_a_client, 1, 4096, Takes::restart,
     &Limits::connections},
    {"asks_of_a_connection", &Limits::asks_of_a_connection, 1, 4096, Takes::restart},
    {"queue", &Limits::queue, 1, 16'384, Takes::restart},
    {"queue_of_a_client", &Limits::queue_of_a_client, 1, 16'384, Takes::restart, &Limits::queue},
    {"rsa_queue", &Limits::rsa_queue, 1, 4096, Takes::restart},
    {"rsa_queue_of_a_client", &Limits::rsa_queue_of_a_client, 1, 4096, Takes::restart,
     &Limits::rsa_queue},
    {"token_sessions", &Limits::token_sessions, 2, 64, Takes::restart},
}};
static_assert(sizeof(Limits) == limit_keys.size() * sizeof(std::size_t), "each limit has a key");

bool has_control_character(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; });
}

}  // namespace

// libpq judges the rest of the URL when the database is opened. No message quotes it, since somebody
// may have put a password there.
Status read_database(settings::Section& top, NodeConfig& config) {
  constexpr std::string_view password_key = "database_password_file";
  QUORATE_TRY(std::optional<std::string> url, top.text_if_present("database"));
  QUORATE_TRY(const std::optional<std::string> password_file, top.text_if_present(password_key));
  QUORATE_TRY(const std::optional<std::string> replica, top.text_if_present("replica"));
  if (!url) {
    if (!password_file && !replica) return Done{};
    return top.expected(replica ? "replica" : password_key,
                        "no such key without `database`, which `quorate-node database move` sets");
  }
  const bool has_scheme = url->starts_with("postgresql://") || url->starts_with("postgres://");
  if (!has_scheme || has_control_character(*url)) {
    return top.expected("database",
                        "a URL of PostgreSQL, as in \"postgresql://alpha@127.0.0.1/alpha\"; leave "
                        "the key out for SQLite");
  }
  if (password_file && (password_file->empty() || has_control_character(*password_file)))
    return top.expected(password_key, "a path");
  // It becomes a part of a file's name.
  if (replica && !layout::is_name(*replica))
    return top.expected("replica", "1 to 63 of a-z, 0-9 and -, not beginning with -");
  config.database =
      DatabaseSettings{*std::move(url), password_file.value_or(""), replica.value_or("")};
  return Done{};
}

Status read_limits(settings::Section& top, const std::string& file, NodeConfig& config) {
  if (!top.has("limits")) return Done{};
  QUORATE_TRY(settings::Section section, top.section("limits"));
  Limits& limits = config.limits;
  for (const LimitKey& one : limit_keys) {
    if (!section.has(one.key)) continue;
    QUORATE_TRY(const std::int64_t value, section.integer(one.key, one.least, one.most));
    limits.*one.member = static_cast<std::size_t>(value);
  }
  for (const LimitKey& one : limit_keys) {
    if (one.of_all == nullptr || !section.has(one.key) || limits.*one.member <= limits.*one.of_all)
      continue;
    const char* const of_all = std::ranges::find(limit_keys, one.of_all, &LimitKey::member)->key;
    config.warnings.push_back(file + ":" + std::to_string(section.line_of(one.key)) + ": `" +
                              one.key + "` is above `" + of_all + "`, so one client can take all " +
                              std::to_string(limits.*one.of_all) + " and no more: raise that too");
  }
  return section.finish();
}

std::vector<std::string> apply_limits(Limits& running, const Limits& wanted) {
  std::vector<std::string> needs_restart;
  for (const LimitKey& one : limit_keys) {
    if (one.takes == Takes::reload) running.*one.member = wanted.*one.member;
    if (running.*one.member != wanted.*one.member)
      needs_restart.push_back(std::string("limits.") + one.key);
  }
  return needs_restart;
}

}  // namespace quorate::config
