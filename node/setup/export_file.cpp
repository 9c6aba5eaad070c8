#include "node/setup/export_file.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "node/policy/format.h"
#include "node/setup/drop_ins.h"
#include "node/setup/people.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"

namespace quorate::setup {

using settings::in_quotes;
using settings::Section;

namespace {

constexpr std::string_view export_kind = "quorate-node-export";
// Stands for the node.toml of the machine that is not known yet, so that the rest can be judged.
constexpr std::string_view any_node_toml = R"(version = 1
name = "any"
quorum = "any"
operator = "any"
listen = "127.0.0.1:1"
administrators_needed = 1
custody = { kind = "file" }
)";

std::string duration_text(std::uint64_t seconds) {
  constexpr std::uint64_t day_s = 86'400;
  return seconds % day_s == 0 ? std::to_string(seconds / day_s) + "d"
                              : std::to_string(seconds) + "s";
}

// As a multi-line string, so that people can read the file and compare two.
std::string in_long_quotes(std::string_view text) {
  std::string out = "\"\"\"";
  for (const std::string_view line : split(text, '\n')) {
    const std::string quoted = in_quotes(line);
    out.append("\n").append(quoted, 1, quoted.size() - 2);
  }
  return out + "\"\"\"";
}

std::string sections_by_hand(const setup::Folder& folder) {
  std::string text;
  for (const config::Client& client : folder.config.clients) {
    if (!is_by_hand(folder, client)) continue;
    std::vector<std::string> roles;
    for (const config::ClientRole role : client.roles) roles.emplace_back(name(role));
    text += "\n[[client]]\nname = " + in_quotes(client.name) +
            "\nidentity = " + in_quotes(to_hex(client.identity.bytes())) +
            "\nroles = " + policy::toml_list(roles) + "\n";
    if (client.person != client.name) text += "person = " + in_quotes(client.person) + "\n";
  }
  const config::People& people = folder.config.people;
  for (const std::string& person : people.names()) {
    if (folder.person(person) != nullptr ||
        !people.has_role(person, config::PersonRole::administrator))
      continue;
    std::vector<std::string> keys;
    for (const auto& [key, holder] : people.keys()) {
      if (holder != person) continue;
      keys.push_back(key.line(person));
      std::erase(keys.back(), '\n');
    }
    text += "\n[[person]]\nname = " + in_quotes(person) + "\nkeys = " + policy::toml_list(keys) +
            "\nroles = [\"administrator\"]\n";
  }
  return text;
}

bool is_plain_part(std::string_view part) {
  constexpr std::string_view letters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  return !part.empty() && part.size() <= 100 && part.front() != '.' &&
         part.find_first_not_of(letters) == std::string_view::npos;
}

bool is_exported_path(std::string_view path) {
  if (path == "policy.toml") return true;
  const std::string_view first = take_until(path, '/');
  return (first == "policy.d" || first == "people.d") && path.ends_with(".toml") &&
         !path.starts_with('.') && path.find('/') == std::string_view::npos && is_printable(path);
}

bool is_free_for_issuer(std::string_view path) {
  const std::vector<std::string_view> parts = split(path, '/');
  const auto is_first = [&](std::string_view name) { return parts.front() == name; };
  const auto ends_in = [&](std::string_view end) { return path.ends_with(end); };
  return std::ranges::all_of(parts, is_plain_part) &&
         std::ranges::none_of(settings::NameList{"token", "waiting", "people.d", "policy.d",
                                                 "reload.json", "known.json"},
                              is_first) &&
         std::ranges::any_of(settings::NameList{".json", ".jwks", ".jwk", ".pem", ".crt", ".cer"},
                             ends_in);
}

Status read_texts_into(Section& top, std::string_view sections, std::string_view key,
                       std::map<std::string, std::string>& texts) {
  QUORATE_TRY(std::vector<Section> entries, top.sections(sections, settings::max_section_count));
  for (Section& entry : entries) {
    QUORATE_TRY(const std::string name, entry.text(key));
    if (key == "path" && !is_exported_path(name))
      return entry.expected(key, "policy.toml, policy.d/NAME.toml or people.d/NAME.toml");
    QUORATE_TRY(std::string text, entry.text("text"));
    if (!texts.emplace(name, std::move(text)).second) return entry.expected(key, "each only once");
    QUORATE_CHECK(entry.finish());
  }
  return Done{};
}

Result<std::string> read_export_name(Section& top, std::string_view key) {
  QUORATE_TRY(std::string name, top.text(key));
  if (!encoding::is_name(name)) return top.expected(key, "a name");
  return name;
}

}  // namespace

Result<Export> export_of(const setup::Folder& folder, const ByIssuer& ca_files) {
  const config::NodeConfig& config = folder.config;
  Export out{config.quorum,
             config.name,
             config.administrators_needed,
             config.refresh_every_s,
             config.retire_wait_s,
             sections_by_hand(folder),
             {},
             folder.policy.pinned_keys,
             {}};
  for (const auto& [path, text] : folder.texts) {
    if (path == "node.toml" || path == people_folder) continue;
    if (!is_exported_path(path))
      return fail(Code::configuration, "can't export a file with this name; give " +
                                           printable(path) + " a name in ASCII first");
    std::string& plain = out.texts[path] = text::without_bom(text);
    if (plain.find('\n') != std::string::npos) std::erase(plain, '\r');
  }
  for (config::PersonFile person : folder.people) {
    if (person.roles.erase(config::PersonRole::operator_) == 0) continue;
    const bool is_only_operator = person.roles.empty() && person.clients.empty() &&
                                  folder.policy.policy.groups_of(person.name).empty();
    out.texts.erase(person_path(person.name));
    if (!is_only_operator) out.texts[person_path(person.name)] = setup::format(person);
  }
  for (const auto& [issuer, keys] : out.pinned_keys) {
    // RFC 7518, 6: the members that hold the private part of a key.
    if (keys.find("\"d\"") == std::string::npos && keys.find("\"k\"") == std::string::npos)
      continue;
    return fail(Code::configuration, "the pinned keys of the issuer " + issuer +
                                         " include a private key; leave only public ones there");
  }
  for (const oidc::Issuer& issuer : folder.policy.policy.issuers()) {
    const auto pem = ca_files.find(issuer.name);
    if (pem == ca_files.end()) continue;
    QUORATE_TRY(out.certificates[issuer.name],
                certificates_in(pem->second, "the `ca_file` of the issuer " + issuer.name));
  }
  return out;
}

std::string format(const Export& exported) {
  std::string text =
      "# The people and the policy of a node of Quorate. It holds no secret.\n"
      "# `quorate-node init DIR ... --adopt FILE` shows them in words, and makes a node with "
      "them.\n"
      "kind = " +
      in_quotes(export_kind) + "\nversion = 1\nquorum = " + in_quotes(exported.quorum) +
      "\nnode = " + in_quotes(exported.node) +
      "\nadministrators_needed = " + std::to_string(exported.administrators_needed) +
      "\nretire_wait = " + in_quotes(duration_text(exported.retire_wait_s)) + "\n";
  if (exported.refresh_every_s > 0)
    text += "refresh_every = " + in_quotes(duration_text(exported.refresh_every_s)) + "\n";
  if (!exported.sections.empty()) text += "sections = " + in_long_quotes(exported.sections) + "\n";
  const auto add = [&](const char* head, const std::map<std::string, std::string>& texts) {
    for (const auto& [name, content] : texts)
      text += head + in_quotes(name) + "\ntext = " + in_long_quotes(content) + "\n";
  };
  add("\n[[file]]\npath = ", exported.texts);
  add("\n[[pinned_keys]]\nissuer = ", exported.pinned_keys);
  add("\n[[certificates]]\nissuer = ", exported.certificates);
  return text + "\n[end]   # shows that the file was not cut short\n";
}

Result<Export> parse_export(std::string_view text, const std::string& file) {
  QUORATE_TRY(Section top, Section::parse(settings::pasted_toml(text), file));
  if (top.text_or("kind", "") != export_kind)
    return fail(Code::configuration, file + " is not what `quorate-node export DIR` writes");
  QUORATE_CHECK(top.integer("version", 1, 1));
  if (!top.has("end")) return fail(Code::configuration, file + " was cut short; copy it again");
  QUORATE_TRY(const Section end, top.section("end"));
  QUORATE_CHECK(end.finish());
  Export read;
  QUORATE_TRY(read.quorum, read_export_name(top, "quorum"));
  QUORATE_TRY(read.node, read_export_name(top, "node"));
  QUORATE_TRY(read.administrators_needed, top.integer<std::size_t>("administrators_needed", 1, 16));
  QUORATE_TRY(read.retire_wait_s, top.duration_s("retire_wait"));
  QUORATE_TRY(read.refresh_every_s, top.duration_s_or("refresh_every", 0));
  QUORATE_TRY(read.sections, top.text_or("sections", ""));
  QUORATE_CHECK(read_texts_into(top, "file", "path", read.texts));
  QUORATE_CHECK(read_texts_into(top, "pinned_keys", "issuer", read.pinned_keys));
  QUORATE_CHECK(read_texts_into(top, "certificates", "issuer", read.certificates));
  QUORATE_CHECK(top.finish());

  // Exporting what was read keeps only what an export may hold.
  setup::Texts texts = read.texts;
  texts[people_folder];
  QUORATE_TRY(texts["node.toml"], with_shared_settings(std::string(any_node_toml), read));
  const Result<setup::Folder> loaded = parse_folder(std::move(texts), read.pinned_keys);
  if (!loaded) return fail(Code::configuration, file + ": " + loaded.error().message);
  QUORATE_TRY(Export exported, export_of(*loaded, read.certificates));
  exported.quorum = read.quorum;
  exported.node = read.node;
  return exported;
}

Result<std::string> with_shared_settings(std::string node_toml, const Export& exported) {
  const auto set = [&](std::string_view key, const std::string& value) -> Status {
    QUORATE_TRY(node_toml, with_top_key(node_toml, "node.toml", key, value));
    return Done{};
  };
  if (exported.administrators_needed != 1)
    QUORATE_CHECK(set("administrators_needed", std::to_string(exported.administrators_needed)));
  if (exported.retire_wait_s != config::NodeConfig().retire_wait_s)
    QUORATE_CHECK(set("retire_wait", in_quotes(duration_text(exported.retire_wait_s))));
  if (exported.refresh_every_s > 0)
    QUORATE_CHECK(set("refresh_every", in_quotes(duration_text(exported.refresh_every_s))));
  return node_toml + exported.sections;
}

Result<setup::Texts> issuer_files(const Export& exported, const policy::Policy& policy) {
  setup::Texts files;
  for (const oidc::Issuer& issuer : policy.issuers()) {
    std::string path = issuer.is_pinned() ? issuer.keys_file : issuer.ca_file;
    if (path.empty() || path.starts_with('/')) continue;
    if (path.starts_with("./")) path.erase(0, 2);
    const ByIssuer& texts = issuer.is_pinned() ? exported.pinned_keys : exported.certificates;
    const auto text = texts.find(issuer.name);
    if (!is_free_for_issuer(path) || text == texts.end()) {
      return fail(Code::configuration,
                  "can't adopt the file `" + printable(path) + "` of the issuer " + issuer.name +
                      ": it must be in the export, lie in the node's directory, and end in .json, "
                      ".jwks, .jwk, .pem, .crt or .cer");
    }
    files[path] = text->second;
  }
  return files;
}

std::string format_adoption(const setup::Folder& folder, const Export& exported) {
  const policy::Policy& policy = folder.policy.policy;
  const std::vector<PersonEntry> people = everybody(folder);
  std::string text = policy::formatted(policy) + "\n" + people_table(people) + "\n";
  for (const PersonEntry& entry : people) text += format_proofs(folder, entry);
  for (const config::Client& client : folder.config.clients) {
    if (!client.person.empty()) continue;
    text += "nobody's\n  client   " + to_hex(client.identity.bytes());
    for (const config::ClientRole role : client.roles) text.append(" ").append(config::name(role));
    text += "\n";
  }
  text +=
      "Whoever has one of these is that person. Compare them with the people's own cards, or with\n"
      "`quorate-node people DIR NAME` at another operator's node than the one that exported "
      "them.\n\n";
  for (const oidc::Issuer& issuer : policy.issuers()) {
    text +=
        "The node trusts ID tokens from " + printable(issuer.identifier) + " (" + issuer.name + ")";
    if (issuer.is_pinned()) text += ", by the keys in " + printable(issuer.keys_file);
    if (!issuer.ca_file.empty()) text += ", under the CAs in " + printable(issuer.ca_file);
    if (policy.admits_guests_of(issuer.name)) text += ", and lets ANY client connect to log in";
    text += ".\n";
    for (const ByIssuer* files : {&exported.pinned_keys, &exported.certificates}) {
      const auto file = files->find(issuer.name);
      if (file == files->end()) continue;
      text += std::string("  SHA-256 of the ") +
              (files == &exported.pinned_keys ? "keys  " : "CAs  ") +
              to_hex(encoding::sha256({bytes_of(file->second)})) + "\n";
    }
  }
  for (const wire::Successor& step : policy.successors())
    text += "Every profile of the root " + step.root + " also applies to " + step.by + ".\n";
  const config::NodeConfig& config = folder.config;
  text += "A ceremony takes " + std::to_string(config.administrators_needed) +
          " of the administrators. A retired share is kept for " +
          duration_text(config.retire_wait_s) + " at least.\n";
  if (config.refresh_every_s > 0) {
    text += "Shares are refreshed without an administrator after " +
            duration_text(config.refresh_every_s) + ".\n";
  }
  for (const PersonEntry& entry : people) {
    if (const auto account = system_account(folder, entry.name, entry.groups))
      text += "warning: " + entry.name + " could log in to the system account " + *account + "\n";
  }
  for (const std::string& warning : policy::warnings(policy)) text += "warning: " + warning + "\n";
  return text;
}

}  // namespace quorate::setup
