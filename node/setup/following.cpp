#include "node/setup/following.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "node/policy/merged_policy.h"
#include "node/policy/profile.h"
#include "node/setup/drop_ins.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"

namespace quorate::setup {

using changes::Field;
using config::PersonFile;
using config::PersonRole;
using settings::in_quotes;

namespace {

constexpr const char* operator_block = "this node's operator";

// Replaces the lines between two comments, which commands own. People own the rest of the file.
std::string with_block(std::string text, const std::string& title, const std::string& block) {
  const std::string first = "\n# BEGIN " + title;
  const std::string last = "\n# END " + title;
  const std::size_t begin = text.find(first);
  if (const std::size_t end = text.find(last, begin); end != std::string::npos)
    text.erase(begin, std::min(text.find('\n', end + 1), text.size() - 1) + 1 - begin)
        .insert(begin, text[begin - 1] == '\n' ? "" : "\n");
  return block.empty() ? text : text + first + block + last + "\n";
}

std::string client_section(const std::string& name, const std::string& identity,
                           const std::vector<std::string>& roles) {
  return "\n[[client]]\nname = " + in_quotes(name) + "\nidentity = " + in_quotes(identity) +
         "\nroles = " + policy::toml_list(roles);
}

setup::Texts policy_texts(const setup::Folder& files) {
  setup::Texts texts;
  for (const auto& [path, text] : files.texts) {
    if (path.starts_with("policy")) texts[path] = policy::with_line_feeds(text);
  }
  return texts;
}

bool names_local_file(const policy::SectionText& text) {
  const Result<settings::Section> section = text.parse();
  return section && (section->has("keys_file") || section->has("ca_file"));
}

// Also finds sections in a form that split_sections() does not see, such as `profile = [{...}]`.
Result<std::string> shared_form(const policy::SectionText& section, const std::string& file) {
  if (section.type == "person") return std::string();
  if (section.type.empty()) {
    QUORATE_TRY(const settings::Section top, settings::Section::parse(section.text, file));
    if (top.keys().size() <= 1) return std::string();
    return fail(Code::field_not_allowed, file +
                                             ": can't share sections written as inline tables; "
                                             "begin each section with a line such as [[profile]]");
  }
  if (section.type != "group") return "\n" + std::string(section.text) + "\n";
  std::string_view keys = section.text;
  take_until(keys, '\n');
  QUORATE_TRY(const std::string rest,
              with_top_key(std::string(keys) + "\n", file, "members", std::nullopt));
  return "\n[[group]]\n" + rest;
}

changes::Attributes attributes_of(const policy::Person& person, const setup::Folder& files) {
  const PersonFile* const file = files.person(person.name);
  const wire::CardKind kind = file != nullptr ? file->kind : wire::CardKind::person;
  changes::Attributes all = {{Field::kind, std::string(name(kind))}};
  if (kind == wire::CardKind::person && !person.own_account.empty())
    all.insert({Field::account, person.own_account});
  for (const ssh::PublicKey& key : person.keys) all.insert(changes::key_attribute(key));
  for (const policy::Subject& subject : person.subjects)
    all.insert({Field::subject, subject.issuer + ":" + subject.subject});
  for (const std::string& thumb : person.accounts) all.insert({Field::acme, thumb});
  for (const std::string& group : files.policy.policy.groups_of(person.name))
    all.insert({Field::group, group});
  return all;
}

PersonFile file_of(const policy::Person& person, const policy::Policy& merged,
                   const changes::Head& head) {
  PersonFile file{person.name};
  for (const std::string& kind : values_of(head.agreed, Field::kind))
    file.kind = wire::card_kind(kind).value_or(file.kind);
  if (person.own_account != person.name &&
      (file.kind == wire::CardKind::person || !person.own_account.empty()))
    file.own_account = person.own_account;
  for (const ssh::PublicKey& key : person.keys) file.keys.push_back({key});
  for (const policy::Subject& subject : person.subjects)
    file.subjects.push_back({subject.issuer, subject.subject});
  for (const std::string& thumb : person.accounts) file.accounts.push_back({thumb});
  for (const std::string& group : merged.groups_of(person.name)) file.groups.push_back({group});
  return file;
}

// Takes out the [[person]] tables with the names of `people`.
std::string without_people(std::string node_toml, const std::map<std::string, PersonFile>& people) {
  const std::string title = "\n[[person]]";
  for (std::size_t begin = 0; (begin = node_toml.find(title, begin)) != std::string::npos;) {
    const std::size_t size = std::min(node_toml.find("\n[", begin + 1), node_toml.size()) - begin;
    Result<settings::Section> table = settings::Section::parse(
        node_toml.substr(begin + title.size(), size - title.size()) + "\n", "node.toml");
    if (table && people.contains(table->text("name").value_or(""))) {
      node_toml.replace(begin, size, "\n");
    } else {
      begin += size;
    }
  }
  return node_toml;
}

// A name can't be in both node.toml and people.d. The roles would hold for all keys of the file, so
// it gets only those that had them.
void take_over_from_node_toml(const config::NodeConfig& before, const config::NodeConfig& after,
                              std::map<std::string, PersonFile>& people) {
  for (const std::string& name : before.people.names()) {
    if (after.people.has(name)) continue;
    PersonFile& file = people.try_emplace(name, PersonFile{name}).first->second;
    file.keys.clear();
    for (const auto& [key, owner] : before.people.keys()) {
      if (owner == name) file.keys.push_back({key});
    }
    for (const PersonRole role : {PersonRole::administrator, PersonRole::operator_}) {
      if (before.people.has_role(name, role)) file.roles.insert(role);
    }
    for (const config::Client& client : before.clients) {
      if (client.person == name && after.find_client(client.identity) == nullptr)
        file.clients.push_back({client.identity, client.roles});
    }
  }
}

// The sections that the merge has added to the local ones.
std::string applied_sections(const policy::Contents& local, const policy::Contents& merged,
                             const changes::Head& head) {
  std::set<std::string> titles;
  for (const oidc::Issuer& issuer : merged.issuers) titles.insert("issuer " + issuer.name);
  for (const policy::Group& group : merged.groups) titles.insert("group " + group.name);
  for (const policy::Profile& profile : merged.profiles) titles.insert("profile " + profile.name);
  for (const wire::Successor& successor : merged.successors)
    titles.insert("successor " + successor.root);
  std::erase_if(titles,
                [&](const std::string& title) { return local.section_locations.contains(title); });
  std::string text;
  for (const policy::SectionText& section : policy::agreed_sections(head)) {
    if (titles.erase(section.title()) > 0) text.append("\n").append(section.text) += '\n';
  }
  for (const std::string group : {changes::operators_group, changes::timers_group}) {
    if (titles.contains("group " + group)) text += "\n" + policy::group_section(group);
  }
  return text;
}

}  // namespace

std::string with_operator(const std::string& node_toml, const PersonFile& person) {
  std::vector<std::string> keys;
  for (const PersonFile::Key& key : person.keys) keys.push_back(key.key.line(""));
  std::string block = "\n[[person]]\nname = " + in_quotes(person.name) +
                      "\nkeys = " + policy::toml_list(keys) +
                      "\nroles = " + policy::toml_list({"administrator", "operator"});
  for (const PersonFile::Client& client : person.clients)
    block += client_section(person.name, to_hex(client.identity.bytes()), {"auditor", "operator"});
  return with_block(node_toml, operator_block, block);
}

Result<std::string> with_offer(const std::string& node_toml, const std::string& offer,
                               const std::vector<std::string>& clients) {
  std::string block;
  for (const std::string& identity : clients)
    block += client_section("founder", identity, {"operator"});
  return with_top_key(with_block(node_toml, "the other operators, during the set-up", block),
                      "node.toml", "offer",
                      offer.empty() ? std::nullopt : std::optional(in_quotes(offer)));
}

Result<SharedDrafts> drafts_of(const setup::Folder& files) {
  SharedDrafts drafts;
  std::string policy = "version = 1\n";
  for (const auto& [path, text] : policy_texts(files)) {
    const std::vector<policy::SectionText> sections = policy::split_sections(text);
    if (std::ranges::any_of(sections, names_local_file)) {
      if (path == "policy.toml")
        return fail(Code::field_not_allowed,
                    "an issuer with `keys_file` or `ca_file` can't be shared; move it and its "
                    "groups and profiles from policy.toml to a file in policy.d");
      drafts.left_out.push_back(path);
      continue;
    }
    for (const policy::SectionText& section : sections) {
      QUORATE_TRY(const std::string shared, shared_form(section, path));
      policy += shared;
    }
  }
  drafts.entries = {changes::policy_entry(std::move(policy))};
  QUORATE_CHECK(policy::check_applies(changes::Heads().next(drafts.entries)));

  std::map<std::string, changes::Attributes> people;
  for (const policy::Person& person : files.policy.policy.contents().persons)
    people[person.name] = attributes_of(person, files);
  for (const config::Client& client : files.config.clients) {
    const auto person = people.find(client.person);
    if (person == people.end()) continue;
    person->second.insert(changes::client_attribute(client.identity));
    for (const config::ClientRole role : client.roles)
      person->second.insert(changes::role_attribute(client.identity, name(role)));
  }
  for (auto& [name, attributes] : people) {
    // Such as the key of `init --operator-key`, which belongs to this node alone.
    const bool has_only_roles = files.config.people.has(name) &&
                                values_of(attributes, Field::group).empty() &&
                                values_of(attributes, Field::client).empty();
    if (!has_only_roles)
      drafts.entries.push_back({changes::EntryType::person, name, std::move(attributes)});
  }
  return drafts;
}

setup::Changes tidy(const setup::Folder& files, const changes::ChangeSet& set) {
  setup::Changes changes;
  const auto move_aside = [&](const std::string& path) {
    changes[path] = std::nullopt;
    changes[path + ".old"] = files.texts.at(path);
  };
  std::set<std::string> shared = {"", "group operators", "group timers"};
  for (const auto& [name, head] : set.heads().all()) shared.insert("person " + name);
  for (const changes::Attribute& policy : set.heads().of(changes::policy_name).ever) {
    for (const policy::SectionText& section : policy::split_sections(policy.value))
      shared.insert(section.title());
  }
  for (const PersonFile& person : files.people) {
    if (!shared.contains("person " + person.name)) continue;
    move_aside(person_path(person.name));
    if (person.roles.contains(PersonRole::operator_) &&
        set.heads().of(person.name).agreed.contains({Field::group, changes::operators_group}))
      changes["node.toml"] = with_operator(files.texts.at("node.toml"), person);
  }
  for (const auto& [path, text] : policy_texts(files)) {
    // Local files must load by themselves, and a group without members hides nothing.
    std::string rest =
        "# The policy is shared: `quorate policy show`. What stands here hides its "
        "sections.\nversion = 1\n";
    bool is_shared = true;
    for (const policy::SectionText& text_of_section : policy::split_sections(text)) {
      is_shared = is_shared && shared.contains(text_of_section.title()) &&
                  shared_form(text_of_section, path);
      Result<settings::Section> section = text_of_section.parse();
      if (text_of_section.type == "group" && section && !section->has("oidc"))
        rest += "\n" + policy::group_section(section->text("name").value_or(""));
    }
    if (!is_shared || rest == text) continue;
    move_aside(path);
    changes[path] = rest;
  }
  return changes;
}

Result<setup::Changes> stop_following(const setup::Folder& files, const changes::ChangeSet& set) {
  const policy::MergedPolicy merged(files.policy.policy, set);
  const policy::Policy all = merged.policy();
  const policy::Contents& local = files.policy.policy.contents();
  std::map<std::string, PersonFile> people;
  for (const policy::Person& person :
       std::span(all.contents().persons).subspan(local.persons.size()))
    people.emplace(person.name, file_of(person, all, set.heads().of(person.name)));
  for (const auto& [identity, client] : merged.clients()) {
    if (files.config.find_client(identity) == nullptr)
      people.at(client.person).clients.push_back({identity, client.roles});
  }
  QUORATE_TRY(const std::string node_toml,
              with_top_key(without_people(
                               with_block(files.texts.at("node.toml"), operator_block, ""), people),
                           "node.toml", "follow", std::nullopt));
  QUORATE_TRY(const config::NodeConfig after, config::parse(node_toml, "node.toml", files.people));
  take_over_from_node_toml(files.config, after, people);

  std::string sections =
      applied_sections(local, all.contents(), set.heads().of(changes::policy_name));
  // Earlier releases know no {account}.
  const auto has_account = [](const PersonFile& person) { return person.own_account.has_value(); };
  if (std::ranges::none_of(files.people, has_account) &&
      std::ranges::none_of(people, has_account, &decltype(people)::value_type::second))
    replace_all(sections, "{account}", "{person}");
  const auto earlier = files.texts.find(former_shared_policy);
  setup::Changes changes = {
      {"node.toml", node_toml},
      {former_shared_policy,
       (earlier == files.texts.end() ? "version = 1\n" : earlier->second) + sections}};
  if (!files.texts.contains("policy.toml")) changes["policy.toml"] = "version = 1\n";
  for (const auto& [name, person] : people) changes[person_path(name)] = setup::format(person);
  return changes;
}

}  // namespace quorate::setup
