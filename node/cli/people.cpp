// admit, dismiss and people.

#include <algorithm>
#include <iostream>

#include <nlohmann/json.hpp>

#include "crypto/base/printable.h"
#include "node/cli/change.h"
#include "node/cli/commands.h"
#include "node/cli/owner.h"
#include "node/policy/format.h"
#include "node/policy/profile.h"
#include "node/server/directory.h"
#include "node/setup/drop_ins.h"
#include "node/setup/known_file.h"
#include "node/setup/people.h"
#include "platform/os/clock.h"
#include "platform/text/strings.h"
#include "proto/policy/sections.h"
#include "proto/wire/cards.h"

namespace quorate::node {

namespace fs = std::filesystem;

namespace {

// The last file of somebody who was dismissed. The node passes over hidden files. It tells a second
// `dismiss` from a mistyped name, and keeps the keys for `quorate revoke`.
fs::path dismissed_file(const fs::path& directory, const std::string& name) {
  return directory / setup::people_folder / ("." + name + ".dismissed");
}

bool was_dismissed(const fs::path& directory, const std::string& name) {
  std::error_code ignored;
  return wire::is_person_name(name) && fs::exists(dismissed_file(directory, name), ignored);
}

std::string knows_nobody(const setup::Folder& now, const std::string& name) {
  settings::NameList names;
  for (const config::PersonFile& person : now.people) names.emplace_back(person.name);
  return now.config.name + " knows nobody called " + printable(name) +
         settings::did_you_mean(name, names);
}

std::string format_rights(const setup::Folder& files, const setup::Known& known,
                          const std::string& name) {
  if (known.is_revoked(name, unix_s())) {
    return setup::format_roles(files, name) + "warning: the name " + name + " is revoked until " +
           statement::utc(known.revoked.at(name)) +
           ", so this node signs nothing for it. A newcomer must join under another name.\n";
  }
  std::string text = setup::format_rights(files, name);
  for (const std::string& key : files.policy.policy.keys_of(name)) {
    if (known.is_revoked(key, unix_s()))
      text += "warning: the key " + key + " is revoked, so this node signs nothing for it.\n";
  }
  return text;
}

// For the operator who forgot --group.
std::string advice_on_groups(const setup::Folder& then, const std::string& name) {
  const setup::PersonEntry entry = setup::entry_of(then, name);
  std::vector<std::string> groups;
  for (const policy::Group& group : then.policy.policy.contents().groups)
    groups.push_back(group.name);
  if (!entry.groups.empty() || !entry.roles.empty() || groups.empty()) return {};
  return "note: to change that, add --group with one of " + joined(groups) + "\n";
}

// A card proves no possession, and a node's identity is public.
Status check_not_the_node(const fs::path& directory, const std::vector<wire::PersonCard>& cards) {
  const Result<wire::SignedNodeCard> own = wire::parse_node_card(
      read_text(directory / card_file, Pipes::refused, wire::card_file_limit).value_or(""));
  for (const wire::PersonCard& person_card : cards) {
    if (own && person_card.identity == own->card.identity)
      return fail(
          Code::usage,
          "the card of " + person_card.name +
              " names this node's own key as its client; `quorate join` makes no such card");
  }
  return Done{};
}

// Words of the command line that are no card, and may be somebody's name: with why they are no
// card.
using MaybeNames = std::vector<std::pair<std::string, std::string>>;

Result<Plan> plan_gateway(const Arguments& arguments, const setup::Admission& admission,
                          const policy::GatewayCard& gateway, const setup::Folder& now) {
  if (arguments.operands.size() > 1 || !arguments.groups.empty() || !arguments.roles.empty())
    return fail(Code::usage, "admit a gateway's card by itself, without groups or roles");
  QUORATE_TRY(const policy::GatewaySections generated,
              policy::gateway_sections(gateway, now.config.quorum, policy_sections(now),
                                       arguments.allows_new_issuer ? policy::NewIssuer::add
                                                                   : policy::NewIssuer::refuse));
  QUORATE_TRY(setup::Admitted admitted, setup::admit(now, admission));
  const std::string& name = gateway.client.name;
  const auto text_of_file = [&](const std::string& path) {
    return now.texts.contains(path) ? now.texts.at(path) : "version = 1\n";
  };
  const std::string path = "policy.d/gateway-" + name + ".toml";
  admitted.changes[path] = policy::with_sections(
      policy::without_sections(text_of_file(path), generated.obsolete), generated.sections);
  if (!generated.issuer.empty()) {
    const bool is_of_logins =
        policy::split_sections(generated.issuer).back().title() == "issuer login";
    const std::string issuer_path =
        is_of_logins ? setup::login_path : "policy.d/issuer-" + name + ".toml";
    admitted.changes[issuer_path] =
        policy::with_sections(text_of_file(issuer_path), generated.issuer);
  }
  return Plan{std::move(admitted.changes),
              [text = generated.explanation](const setup::Folder&) { return text; },
              "admit " + name + " at " + now.config.name};
}

Result<Plan> plan_admission(const Arguments& arguments, setup::Admission admission,
                            const MaybeNames& maybe_names, const setup::Folder& now) {
  for (const auto& [name, reason] : maybe_names) {
    if (!setup::entry_of(now, name).is_known())
      return fail(Code::usage, knows_nobody(now, name) + " (and it is not a card: " + reason + ")");
    admission.names.push_back(name);
  }
  QUORATE_TRY(admission.grants, setup::grants_as_typed(now, arguments.groups, arguments.roles));
  if (!admission.names.empty() && admission.grants.is_empty())
    return fail(Code::usage,
                "give --group or --role: what should " + admission.names.front() + " get?");
  QUORATE_TRY(setup::Admitted admitted, setup::admit(now, admission));
  std::string cards = std::move(admitted.cards);
  for (const std::string& name : admitted.people) {
    if (now.person(name) == nullptr && was_dismissed(arguments.directory, name))
      cards += "warning: somebody called " + name + " was dismissed at this node before\n";
  }
  const auto describe = [cards, people = admitted.people,
                         known =
                             setup::read_known(arguments.directory)](const setup::Folder& then) {
    std::string text = cards;
    for (const std::string& name : people) {
      text += (text.empty() ? "" : "\n") + format_rights(then, known, name);
      text += advice_on_groups(then, name);
    }
    return text + "\n";
  };
  return Plan{std::move(admitted.changes), describe,
              "admit " + enumerated(admitted.people, " and ") + " at " + now.config.name};
}

std::string after_dismissal(const setup::Dismissed& dismissed, const setup::Folder& then,
                            const setup::Known& known) {
  std::string message;
  std::string commands;
  for (const std::string& name : dismissed.gone) {
    if (known.is_revoked(name, unix_s())) {
      message += name + " is revoked already.\n";
    } else {
      commands += "  quorate revoke " + name + "\n";
    }
  }
  if (!commands.empty()) {
    message += "Certificates that they have stay valid until an admin revokes them:\n" + commands;
    if (!then.policy.policy.logins().empty())
      message +=
          "They can still use `quorate login`, unless the identity provider shuts them out.\n";
  }
  if (!dismissed.lost_keys.empty()) {
    message +=
        "Certificates stay valid until an admin runs `quorate revoke KEY.pub --issued`, with each "
        "of these as KEY.pub:\n";
    for (const std::string& line : dismissed.lost_keys)
      message += "  " + line + (line.ends_with('\n') ? "" : "\n");
  }
  if (!dismissed.changes.empty())
    message += "The other nodes decide for themselves: tell their operators.\n";
  return message;
}

Plan plan_dismissal(const fs::path& directory, const setup::Folder& now,
                    const setup::Dismissal& dismissal, std::vector<std::string>& left) {
  setup::Dismissed dismissed = setup::dismiss(now, dismissal);
  left = dismissed.left;
  for (const std::string& name : dismissed.unknown) {
    if (was_dismissed(directory, name)) {
      dismissed.done += name + " was dismissed before.\n";
    } else {
      left.push_back(knows_nobody(now, name));
    }
  }
  const auto describe = [dismissed, before = now.config.people,
                         known = setup::read_known(directory)](const setup::Folder& then) {
    std::string text = dismissed.done + after_dismissal(dismissed, then, known);
    for (const auto role : {config::PersonRole::administrator, config::PersonRole::operator_}) {
      if (before.count(role) == 0 || then.config.people.count(role) > 0) continue;
      text += "warning: nobody here has the role " + setup::role_label(role) +
              " any more; give it to somebody with `quorate-node admit`\n";
    }
    return text;
  };
  setup::Texts last_files;
  for (const std::string& name : dismissed.gone)
    last_files[name] = now.texts.at(setup::person_path(name));
  const auto keep_last_files = [directory, last_files]() -> Status {
    // A full disk must not keep somebody in, so this may fail.
    for (const auto& [name, text] : last_files) {
      if (const Status written =
              write_replacing(dismissed_file(directory, name), bytes_of(text), 0644);
          !written)
        print_notice("warning: " + written.error().message);
    }
    return Done{};
  };
  return Plan{dismissed.changes, describe, {}, keep_last_files};
}

nlohmann::json person_json(const setup::Folder& files, const setup::PersonEntry& entry) {
  const policy::Rights rights = policy::rights_of(files.policy.policy, entry.name);
  const auto or_null = [](const std::string& text) {
    return text.empty() ? nlohmann::json() : nlohmann::json(text);
  };
  return {{"name", entry.name},       {"kind", or_null(entry.kind)}, {"file", or_null(entry.file)},
          {"groups", entry.groups},   {"roles", entry.roles},        {"keys", entry.keys},
          {"clients", entry.clients}, {"asks", rights.calls},        {"approves", rights.approves}};
}

}  // namespace

Result<int> admit_people(const Arguments& arguments) {
  setup::Admission admission;
  if (arguments.adds) admission.second_card = setup::SecondCard::add;
  if (arguments.replaces) admission.second_card = setup::SecondCard::replace;
  admission.allows_system_account = arguments.allows_system_account;
  MaybeNames maybe_names;
  std::optional<policy::GatewayCard> gateway;
  for (const std::string& argument : arguments.operands) {
    Result<wire::PersonCard> read = read_person_card(argument, &gateway);
    if (!read && (!wire::is_person_name(argument) || argument.ends_with(".card")))
      return Unexpected(read.error());
    if (read) {
      admission.cards.push_back(*std::move(read));
    } else {
      maybe_names.emplace_back(argument, read.error().message);
    }
  }
  QUORATE_CHECK(become_owner(arguments.directory));
  mention_shared(arguments.directory);
  QUORATE_CHECK(check_not_the_node(arguments.directory, admission.cards));
  const auto planner = [&](const setup::Folder& now) {
    return gateway ? plan_gateway(arguments, admission, *gateway, now)
                   : plan_admission(arguments, admission, maybe_names, now);
  };
  QUORATE_TRY(const Reloaded reloaded, change_files(arguments, planner));
  return exit_of(arguments, reloaded);
}

Result<int> dismiss_people(const Arguments& arguments) {
  mention_shared(arguments.directory);
  setup::Dismissal dismissal{arguments.operands, arguments.keys, arguments.clients};
  for (std::string& fingerprint : dismissal.keys) {
    if (!fingerprint.starts_with("SHA256:")) fingerprint.insert(0, "SHA256:");
  }
  std::vector<std::string> left;
  const auto planner = [&](const setup::Folder& now) -> Result<Plan> {
    QUORATE_TRY(dismissal.grants, setup::grants_as_typed(now, arguments.groups, arguments.roles));
    return plan_dismissal(arguments.directory, now, dismissal, left);
  };
  QUORATE_TRY(const Reloaded reloaded, change_files(arguments, planner));
  for (const std::string& sentence : left) print_notice("NOT done: " + sentence);
  return left.empty() ? exit_of(arguments, reloaded) : exit_refused;
}

Result<int> list_people(const Arguments& arguments) {
  mention_shared(arguments.directory);
  QUORATE_TRY(const setup::Folder files, setup::load_folder(arguments.directory));
  std::vector<setup::PersonEntry> people = setup::everybody(files);
  if (!arguments.person.empty()) {
    std::erase_if(people, [&](const auto& entry) { return entry.name != arguments.person; });
    if (people.empty()) return fail(Code::usage, knows_nobody(files, arguments.person));
  }
  if (arguments.as_json) {
    nlohmann::json all = nlohmann::json::array();
    for (const setup::PersonEntry& entry : people) all.push_back(person_json(files, entry));
    print_json_line({{"node", files.config.name}, {"people", all}});
  } else if (people.empty()) {
    std::cout << files.config.name << " knows nobody yet; `quorate-node admit --help` says how\n";
  } else if (arguments.person.empty()) {
    std::cout << setup::people_table(people);
  } else {
    const setup::PersonEntry& entry = people.front();
    std::cout << format_rights(files, setup::read_known(arguments.directory), entry.name) << "\n";
    for (const std::string& key : entry.keys) std::cout << "key      " << key << "\n";
    for (const std::string& client : entry.clients) std::cout << "client   " << client << "\n";
    if (!entry.file.empty()) std::cout << "file     " << entry.file << "\n";
    for (const std::string& location : setup::manual_locations(files, entry.name))
      std::cout << "by hand  " << location << "\n";
  }
  return 0;
}

}  // namespace quorate::node
