#include "node/config/config.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "node/config/drop_ins.h"
#include "node/config/scale.h"
#include "node/config/validation.h"
#include "platform/text/address.h"
#include "platform/text/settings.h"
#include "platform/text/whole_number.h"
#include "proto/encoding/reader.h"
#include "proto/ssh/key_text.h"
#include "proto/wire/person_card.h"

namespace quorate::config {

using ed25519::Point;
using settings::Section;

namespace {

constexpr std::string_view name_rule = "1 to 63 of a-z, 0-9 and -, not beginning with -";

Result<std::string> read_name(Section& section, std::string_view key) {
  QUORATE_TRY(std::string name, section.text(key));
  if (!layout::is_name(name)) return section.expected(key, name_rule);
  return name;
}

Result<settings::Address> read_listen(Section& section) {
  QUORATE_TRY(const std::string text, section.text("listen"));
  Result<settings::Address> address =
      settings::parse_address(text, settings::Brackets::may_be_missing);
  if (!address) return section.expected("listen", "HOST:PORT, as in \"127.0.0.1:7201\"");
  return address;
}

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

Result<std::vector<std::string>> read_on_waiting(Section& section) {
  constexpr std::string_view key = "on_waiting";
  constexpr std::size_t most_words = 64;
  if (!section.has(key)) return std::vector<std::string>();
  Result<std::vector<std::string>> words = section.texts(key);
  if (const Result<std::string> program = section.text(key)) words = std::vector{*program};
  const auto has_nul = [](const std::string& word) { return word.find('\0') != std::string::npos; };
  if (!words || words->size() > most_words || std::ranges::any_of(*words, has_nul) ||
      (!words->empty() && words->front().empty())) {
    return section.expected(key,
                            "a program, or a list of a program and its arguments, as in "
                            "[\"/usr/local/bin/notify\", \"--channel\", \"ops\"]");
  }
  return words;
}

std::string place_of(const Section& section, std::string_view key, const std::string& file) {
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
    config.warnings.push_back(place_of(section, "keep_texts", file) +
                              ": `keep_texts` is below 374 days, so `quorate revoke PERSON` will "
                              "miss certificates that outlive their texts");
  }
  return Done{};
}

Result<std::optional<WebSettings>> read_web(Section& file) {
  if (!file.has("web")) return std::optional<WebSettings>();
  QUORATE_TRY(Section section, file.section("web"));
  QUORATE_TRY(settings::Address listen, read_listen(section));
  QUORATE_TRY(const std::optional<bool> is_public, section.truth_if_present("public"));
  QUORATE_CHECK(section.finish());
  return std::optional(WebSettings{std::move(listen.host), listen.port, is_public.value_or(false)});
}

Result<std::uint64_t> read_share_exposure(Section& section) {
  constexpr std::string_view seconds = "seconds:";
  constexpr std::uint64_t most_s = 86'400;
  QUORATE_TRY(const std::string text, section.text_or("share_exposure", "each-use"));
  if (text == "each-use") return std::uint64_t{0};
  if (text == "while-running") return CustodySettings::while_running;
  std::uint64_t count = 0;
  if (text.starts_with(seconds)) count = whole_number(text.substr(seconds.size())).value_or(0);
  if (count == 0 || count > most_s) {
    return section.expected("share_exposure",
                            "\"each-use\", \"seconds:N\" with N from 1 to 86400, or"
                            " \"while-running\"");
  }
  return count * 1000;
}

Status read_memory(Section& file, NodeConfig& config) {
  if (!file.has("memory")) return Done{};
  QUORATE_TRY(Section section, file.section("memory"));
  QUORATE_TRY(const std::optional<bool> requires_lock, section.truth_if_present("require_lock"));
  config.requires_memory_lock = requires_lock.value_or(false);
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
  if (!person.empty() && !card::is_person_name(person))
    return section.expected("person", card::person_name_rule);
  Client client{
      std::move(name), *identity, {}, std::move(person), place_of(section, "identity", file)};
  QUORATE_TRY(const std::vector<std::string> words, section.texts("roles"));
  for (const std::string& word : words) {
    const std::optional<ClientRole> role = client_role_of(word);
    if (!role) return section.expected("roles", "any of \"operator\", \"auditor\", \"acme\"");
    client.roles.insert(*role);
  }
  config.client_places.emplace(client.identity, config.clients.size());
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
  for (const std::string& word : roles) {
    const std::optional<PersonRole> role = person_role_of(word);
    if (!role) return section.expected("roles", "any of \"administrator\", \"operator\"");
    config.people.add_role(name, *role);
  }
  config.person_places.emplace(name, place_of(section, "name", file));
  return section.finish();
}

using ReadSection = Status (*)(Section&, const std::string& file, NodeConfig&);

Status read_each(Section& top, const std::string& file, std::string_view key, ReadSection read,
                 NodeConfig& config) {
  QUORATE_TRY(std::vector<Section> sections, top.sections(key, settings::most_sections));
  for (Section& section : sections) QUORATE_CHECK(read(section, file, config));
  return Done{};
}

}  // namespace

const Client* NodeConfig::find_client(const Point& identity) const {
  const auto found = client_places.find(identity);
  return found == client_places.end() ? nullptr : &clients[found->second];
}

Result<NodeConfig> parse(std::string_view text, const std::string& file,
                         std::span<const PersonFile> people) {
  QUORATE_TRY(Section section, Section::parse(text, file));
  NodeConfig config;
  QUORATE_CHECK(section.integer("version", 1, 1));
  QUORATE_TRY(config.name, read_name(section, "name"));
  QUORATE_TRY(config.quorum, read_name(section, "quorum"));
  QUORATE_TRY(config.operator_name, read_name(section, "operator"));
  QUORATE_TRY(settings::Address listen, read_listen(section));
  config.listen_host = std::move(listen.host);
  config.listen_port = listen.port;
  QUORATE_CHECK(read_address(section, config));
  QUORATE_TRY(config.on_waiting, read_on_waiting(section));
  QUORATE_TRY(const std::int64_t needed, section.integer("administrators_needed", 1, 16));
  config.administrators_needed = static_cast<std::size_t>(needed);
  QUORATE_TRY(config.refresh_every_s, section.duration_s_or("refresh_every", 0));
  QUORATE_TRY(config.retire_wait_s, section.duration_s_or("retire_wait", config.retire_wait_s));
  QUORATE_CHECK(read_ages(section, file, config));
  if (section.has("threads")) {
    QUORATE_TRY(const std::int64_t threads, section.integer("threads", 1, 64));
    config.threads = static_cast<std::size_t>(threads);
  }
  QUORATE_CHECK(read_database(section, config));
  QUORATE_CHECK(read_limits(section, file, config));
  QUORATE_CHECK(read_custody(section, config.custody));
  QUORATE_CHECK(read_memory(section, config));
  QUORATE_CHECK(read_validation(section, config));
  QUORATE_TRY(config.web, read_web(section));
  QUORATE_CHECK(read_each(section, file, "client", read_client, config));
  QUORATE_CHECK(read_each(section, file, "person", read_person, config));
  if (section.has("allow")) {
    return section.expected("allow", "no such section: policy.toml says who may ask for what");
  }
  QUORATE_CHECK(section.finish());
  QUORATE_CHECK(add_people(people, config));
  // No error: that would keep a dismissed administrator in force at a reload.
  const std::size_t administrators = config.people.count(PersonRole::administrator);
  if (administrators > 0 && administrators < config.administrators_needed) {
    config.warnings.push_back(
        place_of(section, "administrators_needed", file) + ": `administrators_needed` is " +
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
  QUORATE_TRY(std::string name, section.text("name"));
  if (!card::is_person_name(name)) return section.expected("name", card::person_name_rule);
  return name;
}

}  // namespace quorate::config
