#include "node/setup/person_file.h"

#include <set>
#include <vector>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/ssh/key_text.h"
#include "proto/wire/cards.h"

namespace quorate::setup {

using settings::in_quotes;
using settings::Item;
using settings::Section;

namespace {

constexpr std::size_t subject_limit = 255;

Status read_head(Section& top, PersonFile& person) {
  QUORATE_CHECK(top.integer("version", 1, 1));
  QUORATE_TRY(person.name, top.text("name"));
  if (!wire::is_person_name(person.name)) return top.expected("name", wire::person_name_rule);
  // Otherwise removing NAME.toml would not remove the person.
  if (!("/" + person.file).ends_with("/" + person.name + ".toml")) {
    return top.expected(
        "name", "the name of this file: rename it to " + person.name + ".toml, or correct `name`");
  }
  person.line = top.line_of("name");
  QUORATE_TRY(const std::string kind_name, top.text_or("kind", "person"));
  const std::optional<wire::CardKind> kind = wire::card_kind(kind_name);
  if (!kind) return top.expected_keyword("kind", kind_name, {"person", "server", "timer"});
  person.kind = *kind;
  QUORATE_TRY(person.own_account, top.text_if_present("account"));
  if (const std::string account = person.own_account.value_or("");
      !account.empty() && !wire::is_person_name(account))
    return top.expected("account", wire::person_name_rule);
  return Done{};
}

Status read_keys(Section& top, PersonFile& person) {
  QUORATE_TRY(const std::vector<Item> items, top.items("keys"));
  std::set<ssh::PublicKey> seen;
  for (const Item& item : items) {
    const Result<ssh::Line> line = ssh::read_key_line(item.text);
    const Result<ssh::PublicKey> key =
        line ? ssh::PublicKey::parse(line->blob) : Result<ssh::PublicKey>(Unexpected(line.error()));
    if (!key)
      return top.expected("keys", item, "OpenSSH public key lines (" + key.error().message + ")");
    if (!seen.insert(*key).second)
      return top.expected("keys", item,
                          "each key only once; " + key->fingerprint() + " is there twice");
    person.keys.push_back({*key, line->comment, item.line});
  }
  return Done{};
}

Result<std::vector<PersonFile::LocatedText>> read_located_list(Section& top, std::string_view key) {
  QUORATE_TRY(const std::vector<Item> items, top.items(key));
  std::vector<PersonFile::LocatedText> located_items;
  std::set<std::string_view> seen;
  for (const Item& item : items) {
    if (!seen.insert(item.text).second) {
      return top.expected(key, item,
                          "each item only once; `" + printable(item.text) + "` is there twice");
    }
    located_items.push_back({item.text, item.line});
  }
  return located_items;
}

Status read_roles(Section& top, PersonFile& person) {
  QUORATE_TRY(const std::vector<Item> items, top.items("roles"));
  for (const Item& item : items) {
    if (const auto role = config::person_role_of(item.text)) {
      person.roles.insert(*role);
    } else if (config::client_role_of(item.text)) {
      return top.expected("roles", item,
                          "administrator or operator; `" + item.text + "` belongs in a [[client]]");
    } else {
      return top.expected_keyword("roles", item, {"administrator", "operator"});
    }
  }
  return Done{};
}

Status read_subjects(Section& top, PersonFile& person) {
  QUORATE_TRY(std::vector<Section> entries, top.sections("oidc"));
  for (Section& entry : entries) {
    QUORATE_TRY(std::string issuer, entry.text("issuer"));
    QUORATE_TRY(std::string subject, entry.text("subject"));
    if (subject.empty() || subject.size() > subject_limit || !is_printable(subject))
      return entry.expected("subject", "1 to 255 printable ASCII characters");
    QUORATE_CHECK(entry.finish());
    person.subjects.push_back({std::move(issuer), std::move(subject), entry.line()});
  }
  return Done{};
}

Result<PersonFile::Client> read_client(Section& section) {
  QUORATE_TRY(const std::string hex, section.text("identity"));
  const Result<ed25519::Point> identity = ed25519::Point::parse(from_hex(hex).value_or(Bytes()));
  if (!identity)
    return section.expected("identity", "64 hex digits: the client's Ed25519 identity key");
  PersonFile::Client client{*identity, {}, {}, section.line_of("identity")};
  QUORATE_TRY(client.name, section.text_or("name", ""));
  if (section.has("name") && !wire::is_person_name(client.name))
    return section.expected("name", wire::person_name_rule);
  QUORATE_TRY(const std::vector<Item> items, section.items("roles"));
  for (const Item& item : items) {
    const std::optional<config::ClientRole> role = config::client_role_of(item.text);
    if (!role) return section.expected_keyword("roles", item, {"operator", "auditor", "acme"});
    client.roles.insert(*role);
  }
  QUORATE_CHECK(section.finish());
  return client;
}

template <typename Items, typename TextOf>
std::string list_line(const std::string& key, const Items& items, TextOf text_of_item) {
  std::vector<std::string> texts;
  texts.reserve(items.size());
  for (const auto& item : items) texts.push_back(in_quotes(text_of_item(item)));
  return key + " = [" + joined(texts) + "]\n";
}

// A comment must not add a line, or words that a reader takes for another key.
std::string key_line(const PersonFile::Key& key) {
  if (!utf8::is_printable(key.comment)) return key.key.line("");
  const std::string line = key.key.line(key.comment);
  const Result<ssh::PublicKey> again = ssh::read_key(line);
  return again && *again == key.key ? line : key.key.line("");
}

}  // namespace

std::string person_path(std::string_view name) { return "people.d/" + std::string(name) + ".toml"; }

Result<PersonFile> parse_person(std::string_view text, const std::string& file) {
  if (text.size() > person_file_limit) {
    return fail(Code::configuration, file +
                                         ": the file is too large: a person's file has at most " +
                                         std::to_string(person_file_limit / 1024) + " KiB");
  }
  QUORATE_TRY(Section top, Section::parse(text, file));
  PersonFile person;
  person.file = file;
  QUORATE_CHECK(read_head(top, person));
  QUORATE_CHECK(read_keys(top, person));
  QUORATE_TRY(person.groups, read_located_list(top, "groups"));
  QUORATE_CHECK(read_roles(top, person));
  QUORATE_CHECK(read_subjects(top, person));
  QUORATE_TRY(person.accounts, read_located_list(top, "acme"));
  QUORATE_TRY(std::vector<Section> sections, top.sections("client"));
  for (Section& section : sections) {
    QUORATE_TRY(PersonFile::Client client, read_client(section));
    person.clients.push_back(std::move(client));
  }
  QUORATE_CHECK(top.finish());
  return person;
}

std::string format(const PersonFile& person) {
  const auto to_text = [](const PersonFile::LocatedText& item) { return item.text; };
  const auto role = [](auto item) { return config::name(item); };
  std::string text =
      "# `quorate-node admit` and `dismiss` write this file anew. After editing it, run\n"
      "# `quorate-node reload`.\n"
      "version = 1\n";
  text += "name = " + in_quotes(person.name) + "\n";
  text += "kind = " + in_quotes(wire::name(person.kind)) + "\n";
  if (person.own_account) text += "account = " + in_quotes(*person.own_account) + "\n";
  text += list_line("groups", person.groups, to_text);
  if (!person.roles.empty()) text += list_line("roles", person.roles, role);
  text += "keys = [\n";
  for (const PersonFile::Key& key : person.keys) text += "  " + in_quotes(key_line(key)) + ",\n";
  text += "]\n";
  if (!person.subjects.empty()) {
    text += "oidc = [\n";
    for (const PersonFile::Subject& subject : person.subjects) {
      text += "  { issuer = " + in_quotes(subject.issuer) +
              ", subject = " + in_quotes(subject.subject) + " },\n";
    }
    text += "]\n";
  }
  if (!person.accounts.empty()) text += list_line("acme", person.accounts, to_text);
  for (const PersonFile::Client& client : person.clients) {
    text += "\n[[client]]\n";
    if (!client.name.empty()) text += "name = " + in_quotes(client.name) + "\n";
    text += "identity = " + in_quotes(to_hex(client.identity.bytes())) + "\n";
    if (!client.roles.empty()) text += list_line("roles", client.roles, role);
  }
  return text;
}

}  // namespace quorate::setup
