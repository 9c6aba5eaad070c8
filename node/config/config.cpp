#include "node/config/config.h"

#include <algorithm>
#include <array>
#include <utility>

#include "crypto/base/hex.h"
#include "platform/text/strings.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/key_text.h"
#include "proto/wire/cards.h"

namespace quorate::config {

using ed25519::Point;
using settings::Section;

namespace {

constexpr std::string_view listen_example = "127.0.0.1:7201";

Status read_address(Section& section, NodeConfig& config) {
  QUORATE_TRY(const std::optional<std::string> text, section.text_if_present("address"));
  if (!text) return Done{};
  Result<settings::Address> address = settings::parse_address(*text);
  if (!address || address->is_every_address()) {
    return section.expected("address",
                            "HOST:PORT at which clients reach this node, as in "
                            "\"alpha.example:7201\"");
  }
  config.address = *std::move(address);
  return Done{};
}

Status read_follow(Section& section, NodeConfig& config) {
  QUORATE_TRY(const std::optional<std::string> hex, section.text_if_present("follow"));
  if (!hex) return Done{};
  const Result<Point> root = Point::parse(from_hex(*hex).value_or(Bytes()));
  if (!root) return section.expected("follow", "64 hex digits: the key of the root `trust`");
  config.follow = root->bytes();
  return Done{};
}

Result<std::vector<std::string>> read_on_waiting(Section& section) {
  constexpr std::string_view key = "on_waiting";
  constexpr std::size_t max_arguments = 64;
  if (!section.has(key)) return std::vector<std::string>();
  Result<std::vector<std::string>> arguments = section.texts(key);
  if (const Result<std::string> program = section.text(key)) arguments = std::vector{*program};
  const auto has_nul = [](const std::string& argument) {
    return argument.find('\0') != std::string::npos;
  };
  if (!arguments || arguments->size() > max_arguments || std::ranges::any_of(*arguments, has_nul) ||
      (!arguments->empty() && arguments->front().empty())) {
    return section.expected(key,
                            "a program, or a list of a program and its arguments, as in "
                            "[\"/usr/local/bin/notify\", \"--channel\", \"ops\"]");
  }
  return arguments;
}

std::string setting_location(const Section& section, std::string_view key,
                             const std::string& file) {
  return file + ":" + std::to_string(section.line_of(key));
}

Status read_ages(Section& section, const std::string& file, NodeConfig& config) {
  constexpr std::uint64_t day_s = 86'400;
  QUORATE_TRY(config.archive_after_s, section.duration_s_or("archive_after", 0));
  // A request lives for seven days, and its answer is kept a day longer.
  if (config.archive_after_s != 0 && config.archive_after_s < 9 * day_s)
    return section.expected("archive_after", "a duration of at least \"9d\"");
  QUORATE_TRY(config.keep_texts_s, section.duration_s_or("keep_texts", 0));
  if (config.keep_texts_s == 0) return Done{};
  if (config.keep_texts_s < day_s)
    return section.expected("keep_texts", "a duration of at least \"1d\"");
  if (config.keep_texts_s < 374 * day_s) {
    config.warnings.push_back(setting_location(section, "keep_texts", file) +
                              ": `keep_texts` is below 374 days, so `quorate revoke PERSON` will "
                              "miss certificates that outlive their texts");
  }
  return Done{};
}

Result<std::uint64_t> read_share_exposure(Section& section) {
  constexpr std::string_view seconds = "seconds:";
  constexpr std::uint64_t max_seconds = 86'400;
  QUORATE_TRY(const std::string text, section.text_or("share_exposure", "each-use"));
  if (text == "each-use") return std::uint64_t{0};
  if (text == "while-running") return CustodySettings::while_running;
  std::uint64_t count = 0;
  if (text.starts_with(seconds)) count = whole_number(text.substr(seconds.size())).value_or(0);
  if (count == 0 || count > max_seconds) {
    return section.expected("share_exposure",
                            "\"each-use\", \"seconds:N\" with N from 1 to 86400, or"
                            " \"while-running\"");
  }
  return count * 1000;
}

Status read_memory(Section& file, NodeConfig& config) {
  if (!file.has("memory")) return Done{};
  QUORATE_TRY(Section section, file.section("memory"));
  QUORATE_TRY(config.requires_memory_lock, section.truth_or("require_lock", false));
  return section.finish();
}

Status read_custody(Section& file, CustodySettings& custody) {
  QUORATE_TRY(Section section, file.section("custody"));
  QUORATE_TRY(const std::string kind, section.text("kind"));
  if (kind == "pkcs11") {
    custody.kind = CustodySettings::Kind::pkcs11;
    QUORATE_TRY(custody.uri, section.text("uri"));
    QUORATE_TRY(custody.pin_file, section.text_or("pin_file", ""));
  } else if (kind == "file") {
    custody.kind = CustodySettings::Kind::file;
    QUORATE_TRY(custody.pin_file, section.text_or("passphrase_file", ""));
  } else {
    return section.expected("kind", "\"pkcs11\" or \"file\"");
  }
  QUORATE_TRY(const std::string rsa_shares, section.text_or("rsa_shares", "sealed"));
  custody.has_resident_rsa = rsa_shares == "resident" && kind == "pkcs11";
  if (rsa_shares != "sealed" && !custody.has_resident_rsa)
    return section.expected("rsa_shares", "\"sealed\", or \"resident\" if `kind` is \"pkcs11\"");
  QUORATE_TRY(custody.share_idle_ms, read_share_exposure(section));
  return section.finish();
}

Status read_client(Section& section, const std::string& file, NodeConfig& config) {
  QUORATE_TRY(std::string name, read_person_name(section));
  QUORATE_TRY(const std::string hex, section.text("identity"));
  const Result<Bytes> bytes = from_hex(hex);
  const Result<Point> identity =
      bytes ? Point::parse(*bytes) : Result<Point>(Unexpected(bytes.error()));
  if (!identity) {
    return section.expected("identity", "64 hex digits: the client's Ed25519 identity key");
  }
  if (config.find_client(*identity) != nullptr) {
    return section.expected("identity", "a key that no other client has");
  }
  QUORATE_TRY(std::string person, section.text_or("person", name));
  if (!person.empty() && !wire::is_person_name(person))
    return section.expected("person", wire::person_name_rule);
  Client client{std::move(name),
                *identity,
                {},
                std::move(person),
                setting_location(section, "identity", file)};
  QUORATE_TRY(const std::vector<std::string> role_names, section.texts("roles"));
  for (const std::string& role_name : role_names) {
    const std::optional<ClientRole> role = client_role_of(role_name);
    if (!role) return section.expected("roles", "any of \"operator\", \"auditor\", \"acme\"");
    client.roles.insert(*role);
  }
  config.client_indexes.emplace(client.identity, config.clients.size());
  config.clients.push_back(std::move(client));
  return section.finish();
}

Status read_person(Section& section, const std::string& file, NodeConfig& config) {
  QUORATE_TRY(const std::string name, read_person_name(section));
  if (config.people.has(name)) return section.expected("name", "a name that no other person has");
  QUORATE_TRY(const std::vector<std::string> keys, section.texts("keys"));
  if (keys.empty()) return section.expected("keys", "at least one OpenSSH public key line");
  for (const std::string& line : keys) {
    const Result<ssh::PublicKey> key = ssh::read_key(line);
    if (!key) {
      return section.expected("keys", "OpenSSH public key lines (" + key.error().message + ")");
    }
    if (!config.people.add(name, *key)) {
      return section.expected("keys", "keys that nobody else has (" + key->fingerprint() + ")");
    }
  }
  QUORATE_TRY(const std::vector<std::string> roles, section.texts("roles"));
  if (roles.empty()) {
    return section.expected(
        "roles",
        "\"administrator\" or \"operator\"; requesters and approvers belong in policy.toml");
  }
  for (const std::string& role_name : roles) {
    const std::optional<PersonRole> role = person_role_of(role_name);
    if (!role) return section.expected("roles", "any of \"administrator\", \"operator\"");
    config.people.add_role(name, *role);
  }
  config.person_locations.emplace(name, setting_location(section, "name", file));
  return section.finish();
}

using ReadSection = Status (*)(Section&, const std::string& file, NodeConfig&);

Status read_each(Section& top, const std::string& file, std::string_view key, ReadSection read,
                 NodeConfig& config) {
  QUORATE_TRY(std::vector<Section> sections, top.sections(key, settings::max_section_count));
  for (Section& section : sections) QUORATE_CHECK(read(section, file, config));
  return Done{};
}

bool has_same_validation(const NodeConfig& config, const NodeConfig& other) {
  const auto& a = config.validation_as_read;
  const auto& b = other.validation_as_read;
  if (!a || !b) return !a && !b;
  const auto text = [](const ssh::Network& network) { return network.text(); };
  return a->dns == b->dns && std::ranges::equal(a->reach, b->reach, {}, text, text) &&
         a->prober == b->prober && a->http_port == b->http_port && a->tls_port == b->tls_port &&
         a->redirect_ports == b->redirect_ports && config.anchors_file == other.anchors_file;
}

enum class Takes { reload, restart };

struct LimitKey {
  const char* key;
  std::size_t Limits::* member;
  std::int64_t min_value;
  std::int64_t max_value;
  Takes takes;
  std::size_t Limits::* of_all = nullptr;  // where this is one client's part of it
};

// The upper bounds keep the counters within some hundred MB, and connections and validations
// together within the node's 16,384 file descriptors. Below the lower ones a single ask might never
// pass.
constexpr std::array<LimitKey, 17> limit_keys = {{
    {"commits_a_second", &Limits::commits_per_second, 1, 100'000, Takes::reload},
    {"pairs_a_second", &Limits::nonce_pairs_per_second, 1024, 1'000'000, Takes::reload},
    {"stamps_a_minute", &Limits::stamps_per_minute, 1, 1'000'000, Takes::reload},
    {"looks_a_minute", &Limits::validations_per_minute, 1, 1'000'000, Takes::reload},
    {"sightings_a_minute", &Limits::results_per_minute, 1000, 10'000'000, Takes::reload},
    {"approvals_a_minute", &Limits::approvals_per_minute, 1, 1'000'000, Takes::reload},
    {"looks", &Limits::validations, 1, 2048, Takes::reload},
    {"looks_of_a_client", &Limits::validations_of_a_client, 1, 2048, Takes::reload,
     &Limits::validations},
    {"probes_of_an_address_a_minute", &Limits::probes_of_an_address_per_minute, 1, 1'000'000,
     Takes::reload},
    {"connections", &Limits::connections, 1, 4096, Takes::restart},
    {"connections_of_a_client", &Limits::connections_of_a_client, 1, 4096, Takes::restart,
     &Limits::connections},
    {"asks_of_a_connection", &Limits::calls_per_connection, 1, 4096, Takes::restart},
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

constexpr std::size_t networks_limit = 1024;

template <typename T>
Result<std::vector<T>> read_parsed(settings::Section& section, std::string_view key,
                                   std::string_view expectation, std::size_t max_items,
                                   Result<T> (*parse_one)(std::string_view)) {
  QUORATE_TRY(const std::vector<settings::Item> items, section.items(key));
  if (items.size() > max_items)
    return section.expected(key, "at most " + std::to_string(max_items) + " entries");
  std::vector<T> out;
  for (const settings::Item& item : items) {
    Result<T> parsed = parse_one(item.text);
    if (!parsed)
      return section.expected(key, item,
                              std::string(expectation) + " (" + parsed.error().message + ")");
    out.push_back(*std::move(parsed));
  }
  return out;
}

Result<std::vector<prober::Zone>> read_zones(settings::Section& parent) {
  std::vector<prober::Zone> zones;
  if (!parent.has("zones")) return zones;
  QUORATE_TRY(settings::Section section, parent.section("zones"));
  const std::vector<std::string> keys = section.keys();
  if (keys.size() > prober::zones_limit)
    return parent.expected("zones", "at most " + std::to_string(prober::zones_limit) + " zones");
  for (const std::string& key : keys) {
    Result<std::string> zone = validation::parse_zone(key);
    if (!zone) return section.expected(key, "a zone (" + zone.error().message + ")");
    if (std::ranges::count(zones, *zone, &prober::Zone::name) > 0)
      return section.expected(key, "each zone once");
    QUORATE_TRY(
        std::vector<prober::Endpoint> servers,
        read_parsed(section, key, "addresses", prober::servers_limit, validation::parse_server));
    if (servers.empty()) return section.expected(key, "the address of at least one server");
    zones.push_back({*std::move(zone), std::move(servers)});
  }
  return zones;
}

// An empty `anchors` would turn DNSSEC off without a word.
Result<std::string> read_path_or(settings::Section& section, std::string_view key,
                                 std::string_view otherwise) {
  QUORATE_TRY(std::string path, section.text_or(key, otherwise));
  if ((path.empty() && section.has(key)) || path.find('\0') != std::string::npos)
    return section.expected(key, "a path");
  return path;
}

struct KeyOwner {
  std::string person;
  std::string location;
};

Status add_keys(const PersonFile& person, std::map<ssh::PublicKey, KeyOwner>& owners,
                People& people) {
  for (const PersonFile::Key& key : person.keys) {
    const auto [owner, is_new] =
        owners.emplace(key.key, KeyOwner{person.name, person.location_of(key.line)});
    // `people` has only those with a role.
    if (is_new && (person.roles.empty() || people.add(person.name, key.key))) continue;
    return fail(Code::configuration,
                person.location_of(key.line) +
                    ": `keys`: expected keys that nobody else has: " + key.key.fingerprint() +
                    " belongs to " + owner->second.person + " in " + owner->second.location);
  }
  // Without a key nobody can act in a role, and must not count as an administrator.
  if (person.keys.empty()) return Done{};
  for (const PersonRole role : person.roles) people.add_role(person.name, role);
  return Done{};
}

Status add_clients(const PersonFile& person, NodeConfig& config) {
  for (const PersonFile::Client& client : person.clients) {
    if (const Client* other = config.find_client(client.identity)) {
      return fail(Code::configuration,
                  person.location_of(client.line) +
                      ": `identity`: expected a key that no other client has: it belongs to " +
                      other->name + " in " + other->location);
    }
    config.client_indexes.emplace(client.identity, config.clients.size());
    config.clients.push_back({client.name.empty() ? person.name : client.name, client.identity,
                              client.roles, person.name, person.location_of(client.line)});
  }
  return Done{};
}

// libpq judges the rest of the URL when the database is opened. No message quotes it, since
// somebody may have put a password there.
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
  if (replica && !encoding::is_name(*replica)) return top.expected("replica", encoding::name_rule);
  config.database =
      DatabaseSettings{*std::move(url), password_file.value_or(""), replica.value_or("")};
  return Done{};
}

Status read_limits(settings::Section& top, const std::string& file, NodeConfig& config) {
  if (!top.has("limits")) return Done{};
  QUORATE_TRY(settings::Section section, top.section("limits"));
  Limits& limits = config.limits;
  for (const LimitKey& limit_key : limit_keys) {
    std::size_t& limit = limits.*limit_key.member;
    QUORATE_TRY(limit,
                section.integer_or(limit_key.key, limit_key.min_value, limit_key.max_value, limit));
  }
  for (const LimitKey& limit_key : limit_keys) {
    if (limit_key.of_all == nullptr || !section.has(limit_key.key) ||
        limits.*limit_key.member <= limits.*limit_key.of_all)
      continue;
    const char* const of_all =
        std::ranges::find(limit_keys, limit_key.of_all, &LimitKey::member)->key;
    config.warnings.push_back(
        file + ":" + std::to_string(section.line_of(limit_key.key)) + ": `" + limit_key.key +
        "` is above `" + of_all + "`, so one client can take all " +
        std::to_string(limits.*limit_key.of_all) + " and no more: raise that too");
  }
  return section.finish();
}

// Takes into `running` what a reload can change, and returns the other keys that differ:
// "limits.queue".
std::vector<std::string> apply_limits(Limits& running, const Limits& wanted) {
  std::vector<std::string> needs_restart;
  for (const LimitKey& limit_key : limit_keys) {
    if (limit_key.takes == Takes::reload) running.*limit_key.member = wanted.*limit_key.member;
    if (running.*limit_key.member != wanted.*limit_key.member)
      needs_restart.push_back(std::string("limits.") + limit_key.key);
  }
  return needs_restart;
}

// After the node's name was read.
Status read_validation(settings::Section& file, NodeConfig& config) {
  if (!file.has("validation")) return Done{};
  QUORATE_TRY(settings::Section section, file.section("validation"));
  validation::Settings read;
  QUORATE_TRY(read.dns.resolvers, read_parsed(section, "resolvers", "addresses",
                                              prober::servers_limit, validation::parse_server));
  QUORATE_TRY(read.dns.zones, read_zones(section));
  QUORATE_TRY(config.anchors_file, read_path_or(section, "anchors", ""));
  QUORATE_TRY(read.dns.unsigned_zones, read_parsed(section, "unsigned", "zones",
                                                   prober::unsigned_limit, validation::parse_zone));
  QUORATE_TRY(read.reach,
              read_parsed(section, "reach", "networks", networks_limit, validation::parse_network));
  QUORATE_TRY(read.prober,
              read_path_or(section, "prober", validation::default_prober(config.name)));
  QUORATE_TRY(read.http_port, section.integer_or("http_port", 1, UINT16_MAX, read.http_port));
  QUORATE_TRY(read.tls_port, section.integer_or("tls_port", 1, UINT16_MAX, read.tls_port));
  QUORATE_TRY(const auto ports, section.integers("redirect_ports", 1, UINT16_MAX));
  for (const std::int64_t port : ports)
    read.redirect_ports.push_back(static_cast<std::uint16_t>(port));
  QUORATE_CHECK(section.finish());
  if (const Status usable = validation::check(read); !usable)
    return section.wrong(usable.error().message);
  config.validation_as_read = read;
  config.validation = std::move(read);
  return Done{};
}

// Adds their clients and roles. Fails if a name, key or client identity is somebody else's.
Status add_people(std::span<const PersonFile> people, NodeConfig& config) {
  std::map<ssh::PublicKey, KeyOwner> owners;
  for (const auto& [key, person] : config.people.keys())
    owners.emplace(key, KeyOwner{person, config.person_locations.at(person)});
  for (const PersonFile& person : people) {
    const auto other = config.person_locations.find(person.name);
    if (other != config.person_locations.end()) {
      return fail(Code::configuration,
                  person.location_of(person.line) +
                      ": `name`: expected a name that no other person has: " + person.name +
                      " is in " + other->second + " too; keep the person in one of the two files");
    }
    QUORATE_CHECK(add_keys(person, owners, config.people));
    QUORATE_CHECK(add_clients(person, config));
  }
  return Done{};
}

}  // namespace

const Client* NodeConfig::find_client(const Point& identity) const {
  const auto found = client_indexes.find(identity);
  return found == client_indexes.end() ? nullptr : &clients[found->second];
}

Result<NodeConfig> parse(std::string_view text, const std::string& file,
                         std::span<const PersonFile> people) {
  QUORATE_TRY(Section section, Section::parse(text, file));
  NodeConfig config;
  QUORATE_CHECK(section.integer("version", 1, 1));
  QUORATE_TRY(config.name, section.text("name", encoding::is_name, encoding::name_rule));
  QUORATE_TRY(config.quorum, section.text("quorum", encoding::is_name, encoding::name_rule));
  QUORATE_TRY(config.operator_name,
              section.text("operator", encoding::is_name, encoding::name_rule));
  QUORATE_TRY(settings::Address listen,
              section.address("listen", listen_example, settings::Brackets::may_be_missing));
  config.listen_host = std::move(listen.host);
  config.listen_port = listen.port;
  QUORATE_CHECK(read_address(section, config));
  QUORATE_CHECK(read_follow(section, config));
  QUORATE_TRY(config.offer, section.text_or("offer", ""));
  QUORATE_TRY(config.on_waiting, read_on_waiting(section));
  QUORATE_TRY(config.administrators_needed,
              section.integer<std::size_t>("administrators_needed", 1, 16));
  QUORATE_TRY(config.refresh_every_s, section.duration_s_or("refresh_every", 0));
  QUORATE_TRY(config.retire_wait_s, section.duration_s_or("retire_wait", config.retire_wait_s));
  QUORATE_CHECK(read_ages(section, file, config));
  QUORATE_TRY(config.threads, section.integer_or("threads", 1, 64, config.threads));
  QUORATE_CHECK(read_database(section, config));
  QUORATE_CHECK(read_limits(section, file, config));
  QUORATE_CHECK(read_custody(section, config.custody));
  QUORATE_CHECK(read_memory(section, config));
  QUORATE_CHECK(read_validation(section, config));
  QUORATE_TRY(config.web,
              settings::read_web(section, listen_example, settings::Brackets::may_be_missing));
  QUORATE_CHECK(read_each(section, file, "client", read_client, config));
  QUORATE_CHECK(read_each(section, file, "person", read_person, config));
  for (const std::string& key : section.keys()) {
    if (key == "allow")
      return section.expected(key, "no such section: policy.toml says who may ask for what");
    if (key == "profile" || key == "group" || key == "issuer" || key == "successor")
      return section.expected(key, "no such section here: it belongs in policy.toml");
  }
  QUORATE_CHECK(section.finish());
  QUORATE_CHECK(add_people(people, config));
  // No error: that would keep a dismissed administrator in force at a reload.
  const std::size_t administrators = config.people.count(PersonRole::administrator);
  if (administrators > 0 && administrators < config.administrators_needed) {
    config.warnings.push_back(
        setting_location(section, "administrators_needed", file) + ": `administrators_needed` is " +
        std::to_string(config.administrators_needed) + ", but this node has only " +
        std::to_string(administrators) +
        ", so it accepts nothing that needs administrators: admit another with `quorate-node admit "
        "--role administrator`");
  }
  return config;
}

Result<std::string> initial_text(const InitialConfig& initial) {
  std::string text =
      "# A node of Quorate. It serves nobody until you admit people with `quorate-node admit`, "
      "which\n"
      "# writes them to people.d. policy.toml says what it signs, and for whom.\n"
      "version = 1\n";
  const auto add = [&text](const char* key, std::string_view value, const char* comment = "") {
    text.append(key).append(" = ").append(settings::in_quotes(value)).append(comment) += '\n';
  };
  add("name", initial.name);
  add("quorum", initial.quorum, "        # neither this nor the name can change later");
  add("operator", initial.operator_name);
  add("listen", initial.listen);
  text +=
      R"(administrators_needed = 1      # how many administrators must sign the proposal of a ceremony
# refresh_every = "7d"         # shares of that age may be refreshed without an administrator

[custody]
)";
  const CustodySettings& custody = initial.custody;
  const bool is_hsm = custody.kind == CustodySettings::Kind::pkcs11;
  add("kind", is_hsm ? "pkcs11" : "file", is_hsm ? "" : "        # a passphrase, not an HSM");
  if (is_hsm) add("uri", custody.uri);
  if (!custody.pin_file.empty()) add(is_hsm ? "pin_file" : "passphrase_file", custody.pin_file);
  text += R"(
# [web]                        # a status page, and metrics for Prometheus at /metrics
# listen = "127.0.0.1:9201"

# Clients and administrators can also stand here instead of in people.d:
#
# [[client]]                   # who may connect; `quorate introduce` prints this section
# name = "desk"
# identity = "<64 hex digits>"
# roles = ["operator"]         # may lead ceremonies
#
# [[person]]
# name = "alice"
# keys = ["ssh-ed25519 AAAA..."]
# roles = ["administrator"]    # and "operator": accepts reshares and imports for this node
)";
  QUORATE_CHECK(parse(text, "the new node.toml"));
  return text;
}

Result<std::string> read_person_name(Section& section) {
  return section.text("name", wire::is_person_name, wire::person_name_rule);
}

// Which keys of node.toml a running node can take.

Applied apply_changes(const NodeConfig& running, NodeConfig wanted) {
  std::vector<std::string> needs_restart;
  const auto note = [&](const char* key, bool is_same) {
    if (!is_same) needs_restart.emplace_back(key);
  };
  note("name", running.name == wanted.name);
  note("quorum", running.quorum == wanted.quorum);
  note("operator", running.operator_name == wanted.operator_name);
  note("listen",
       running.listen_host == wanted.listen_host && running.listen_port == wanted.listen_port);
  note("threads", running.threads == wanted.threads);
  note("custody", running.custody == wanted.custody);
  note("memory", running.requires_memory_lock == wanted.requires_memory_lock);
  note("validation", has_same_validation(running, wanted));
  note("web", running.web == wanted.web);
  const DatabaseSettings database = running.database.value_or(DatabaseSettings());
  const DatabaseSettings wanted_database = wanted.database.value_or(DatabaseSettings());
  note("database", database.url == wanted_database.url);
  note("database_password_file", database.password_file == wanted_database.password_file);
  note("replica", database.replica == wanted_database.replica);

  // From the running one, so that a key which is added later stays as it is until it is named here.
  NodeConfig next = running;
  for (std::string& key : apply_limits(next.limits, wanted.limits))
    needs_restart.push_back(std::move(key));
  next.address = std::move(wanted.address);
  next.on_waiting = std::move(wanted.on_waiting);
  next.follow = wanted.follow;
  next.offer = std::move(wanted.offer);
  next.administrators_needed = wanted.administrators_needed;
  next.refresh_every_s = wanted.refresh_every_s;
  next.retire_wait_s = wanted.retire_wait_s;
  next.keep_texts_s = wanted.keep_texts_s;
  next.archive_after_s = wanted.archive_after_s;
  next.clients = std::move(wanted.clients);
  next.client_indexes = std::move(wanted.client_indexes);
  next.people = std::move(wanted.people);
  next.person_locations = std::move(wanted.person_locations);
  next.warnings = std::move(wanted.warnings);
  return {std::move(next), std::move(needs_restart)};
}

}  // namespace quorate::config
