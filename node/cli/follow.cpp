// follow and operator: whose changes the node applies, and whose approval it needs for them.

#include <algorithm>

#include "crypto/base/hex.h"
#include "node/cli/change.h"
#include "node/cli/commands.h"
#include "node/cli/node_process.h"
#include "node/cli/owner.h"
#include "node/core/stored_changes.h"
#include "node/policy/merged_policy.h"
#include "node/policy/profile.h"
#include "node/server/directory.h"
#include "node/setup/following.h"
#include "node/setup/known_file.h"
#include "node/setup/people.h"
#include "platform/text/strings.h"
#include "proto/changes/governing.h"
#include "proto/statement/statement.h"

namespace quorate::node {
namespace {

using ceremony::EpochRecord;
using config::PersonRole;

// `typed` is a root's name or its id. A node without roots can follow an id that it will get later.
Result<changes::RootId> root_to_follow(const std::vector<EpochRecord>& roots,
                                       const std::string& typed) {
  const auto id = from_hex_exactly<32>(typed);
  if (id && roots.empty()) return *id;
  const auto root = std::ranges::find_if(roots, [&](const EpochRecord& candidate) {
    return id ? candidate.root_id() == *id : candidate.root == typed;
  });
  if (root == roots.end() || !fits_purpose(statement::Kind::bundle, root->purpose))
    return fail(Code::usage,
                "this node has no root `" + printable_lines(typed) +
                    "` with the purpose bundle. Name one with --root; if it has that root and was "
                    "just upgraded, start the node once so that it lists its roots");
  for (const EpochRecord& other : roots) {
    if (const Status governs = changes::check_governs(*root, other); !governs)
      return fail(Code::usage, governs.error().message + "; reshare " + root->root +
                                   " to the same members and threshold as " + other.root +
                                   " first");
  }
  return root->root_id();
}

// The first card is that of the node's own operator.
Result<std::string> admit_operators(const std::string& directory,
                                    const std::vector<wire::PersonCard>& cards,
                                    setup::Changes& changes) {
  std::string screen;
  for (const wire::PersonCard& person_card : cards) {
    QUORATE_TRY(const setup::Folder now, setup::load_folder(directory, changes));
    setup::Grants grants{{changes::operators_group},
                         {},
                         {config::ClientRole::operator_, config::ClientRole::auditor}};
    if (person_card == cards.front())
      grants.person_roles = {PersonRole::administrator, PersonRole::operator_};
    QUORATE_TRY(const setup::Admitted admitted, setup::admit(now, {{person_card}, {}, grants}));
    for (const auto& [path, text] : admitted.changes) changes[path] = text;
    screen += admitted.cards;
  }
  return screen;
}

std::string format_authorities(const setup::Folder& files, const std::vector<EpochRecord>& roots) {
  std::vector<std::string> operators;
  std::vector<std::string> administrators;
  for (const std::string& name : files.config.people.names())
    (files.config.people.has_role(name, PersonRole::operator_) ? operators : administrators)
        .push_back(name);
  std::vector<std::string> list_roots;
  for (const EpochRecord& root : roots) {
    if (fits_purpose(statement::Kind::revocation, root.purpose)) list_roots.push_back(root.root);
  }
  return files.config.name +
         " will apply every change of people and policy that this root signs, for all of its "
         "roots.\n"
         "  root                   " +
         to_hex(*files.config.follow) + "\n  approves for the node  " +
         enumerated(operators, " or ") + "\n  other administrators   " +
         joined_or(administrators, "none") + "\n  its own list roots     " +
         joined_or(list_roots, "none") +
         "\nWhoever else can sign a bundle or a list that the node trusts can revoke the "
         "operators.\n`quorate trust show` and `quorate status` name them.\n";
}

Result<Plan> plan_following(const Arguments& arguments, const std::vector<wire::PersonCard>& cards,
                            const setup::Folder& now) {
  if (cards.empty() && now.config.people.count(PersonRole::operator_) == 0)
    return fail(Code::usage,
                "this node has no operator of its own yet; give the card files of all operators as "
                "arguments, your own first");
  std::vector<EpochRecord> roots;
  for (const std::string& hex : setup::read_known(arguments.directory).records) {
    QUORATE_TRY(EpochRecord record, ceremony::decode_epoch_record(from_hex(hex).value_or(Bytes())));
    roots.push_back(std::move(record));
  }
  QUORATE_TRY(const changes::RootId root,
              root_to_follow(roots, arguments.root.empty() ? "trust" : arguments.root));
  if (now.config.follow.value_or(root) != root)
    return fail(Code::usage,
                "this node follows another root; stop the node, run `quorate-node follow DIR "
                "--off`, then run this again");
  Plan plan;
  QUORATE_TRY(plan.changes["node.toml"],
              setup::with_top_key(now.texts.at("node.toml"), "node.toml", "follow",
                                  settings::in_quotes(to_hex(root))));
  if (!cards.empty() && now.policy.policy.contents().group(changes::operators_group) == nullptr)
    plan.changes["policy.d/operators.toml"] =
        "version = 1\n\n" + policy::group_section(changes::operators_group);
  QUORATE_TRY(const std::string screen, admit_operators(arguments.directory, cards, plan.changes));
  plan.describe_change = [screen, roots](const setup::Folder& then) {
    return screen + format_authorities(then, roots);
  };
  plan.question = "have " + now.config.name + " follow it";
  return plan;
}

Plan plan_tidying(const Arguments& arguments, const setup::Folder& now,
                  const changes::ChangeSet& set) {
  Plan plan{setup::tidy(now, set), {}, "move them aside"};
  setup::Changes copies = plan.changes;
  std::erase_if(copies, [](const auto& change) { return !change.first.ends_with(".old"); });
  plan.describe_change = [count = copies.size(),
                          before = now.config.people](const setup::Folder& then) {
    std::string text = "Local files that hide shared people or sections, and become FILE.old: " +
                       std::to_string(count) + "\n";
    for (const std::string& name : before.names()) {
      if (!then.config.people.has(name)) text += name + " will no longer administer this node.\n";
    }
    return text;
  };
  // No file is removed before its copy is durable.
  plan.prepare = [&arguments, copies] { return setup::write(arguments.directory, copies); };
  for (const auto& copy : copies) plan.changes.erase(copy.first);
  return plan;
}

Result<Plan> plan_stopping(const Arguments& arguments, const setup::Folder& now,
                           const changes::ChangeSet& set) {
  Plan plan{{}, {}, "stop following"};
  QUORATE_TRY(plan.changes, setup::stop_following(now, set));
  plan.describe_change = [](const setup::Folder& then) {
    return then.config.name +
           " will keep the shared people and policy in its own files, and take no more "
           "changes.\nWhoever is dismissed from now on must also be dismissed here.\n";
  };
  // `follow` goes last, so that an interrupted command can be repeated.
  setup::Changes people = plan.changes;
  std::erase_if(people,
                [](const auto& change) { return !change.first.starts_with(setup::people_folder); });
  for (const std::string& name : now.config.people.names()) people.erase(setup::person_path(name));
  plan.prepare = [&arguments, people, policy = plan.changes.at(setup::former_shared_policy)] {
    const Status written =
        setup::write(arguments.directory, {{setup::former_shared_policy, policy}});
    return written ? setup::write(arguments.directory, people) : written;
  };
  return plan;
}

// --tidy and --off. A running node could take a change that the files would then lack.
Result<int> move_shared_entries(const Arguments& arguments) {
  QUORATE_TRY(const config::NodeConfig config, read_config(arguments.directory));
  if (!config.follow)
    return fail(Code::usage,
                config.name + " follows no root, so there is nothing for --tidy or --off to do");
  QUORATE_TRY(const std::optional<NodeProcess> running, NodeProcess::find(arguments.directory));
  if (running)
    return fail(Code::usage, "stop " + config.name + " first; the other nodes go on signing");
  QUORATE_TRY(auto store, store_of_stopped(arguments.directory));
  StoredChanges stored(*store, *config.follow);
  QUORATE_CHECK(stored.read());
  const changes::ChangeSet set = stored.set();
  store.reset();
  if (arguments.tidies && set.size() == 0)
    return fail(Code::usage,
                config.name +
                    " holds no change yet; propose the first with `quorate admit --export FILE`, "
                    "where FILE comes from `quorate-node export DIR --shared`");
  QUORATE_TRY(const Reloaded reloaded, change_files(arguments, [&](const setup::Folder& now) {
                return arguments.tidies ? plan_tidying(arguments, now, set)
                                        : plan_stopping(arguments, now, set);
              }));
  if (!arguments.tidies || !reloaded.is_settled()) return exit_of(arguments, reloaded);
  QUORATE_TRY(const setup::Folder tidied, setup::load_folder(arguments.directory));
  const policy::MergedPolicy merged(tidied.policy.policy, set);
  for (const auto& [name, problem] : merged.problems())
    print_notice("NOT done: " + changes::display_name(name) + ": " + problem);
  return merged.problems().empty() ? 0 : exit_refused;
}

}  // namespace

Result<int> follow_root(const Arguments& arguments) {
  std::vector<wire::PersonCard> cards;
  for (const std::string& file : arguments.operands) {
    QUORATE_TRY(wire::PersonCard person_card, read_person_card(file));
    if (person_card.kind != wire::CardKind::person)
      return fail(
          Code::usage,
          file +
              " is not a person's card; give the card that `quorate join` wrote for an operator");
    cards.push_back(std::move(person_card));
  }
  QUORATE_CHECK(become_owner(arguments.directory));
  if (arguments.tidies || arguments.turns_off) return move_shared_entries(arguments);
  QUORATE_TRY(const Reloaded reloaded, change_files(arguments, [&](const setup::Folder& now) {
                return plan_following(arguments, cards, now);
              }));
  return exit_of(arguments, reloaded);
}

Result<int> set_operator(const Arguments& arguments) {
  QUORATE_TRY(const wire::PersonCard own, read_person_card(arguments.person));
  if (own.kind != wire::CardKind::person)
    return fail(Code::usage,
                "an operator needs a person's card, and this card is of another kind; give the one "
                "that `quorate join` wrote for the operator");
  config::PersonFile person{.name = own.name, .clients = {{own.identity}}};
  for (const ssh::PublicKey& key : own.keys) person.keys.push_back({key});
  QUORATE_CHECK(become_owner(arguments.directory));
  const auto planner = [&](const setup::Folder& now) -> Result<Plan> {
    QUORATE_TRY(const std::string text,
                setup::with_offer(setup::with_operator(now.texts.at("node.toml"), person),
                                  arguments.offer, arguments.clients));
    const auto describe = [&](const setup::Folder& then) {
      std::string screen = own.name + ", with the check code " + wire::check_code(own) +
                           ", will approve changes and ceremonies for this node.\n";
      for (const std::string& other : then.config.people.names()) {
        if (other != own.name && then.config.people.has_role(other, PersonRole::operator_))
          screen += "warning: " + other + " can still do so too\n";
      }
      return screen;
    };
    return Plan{{{"node.toml", text}},
                describe,
                "make " + own.name + " the operator of " + now.config.name};
  };
  QUORATE_TRY(const Reloaded reloaded, change_files(arguments, planner));
  return exit_of(arguments, reloaded);
}

void mention_shared(const std::filesystem::path& directory) {
  if (const auto config = read_config(directory); config && config->follow)
    print_notice(
        "note: this is only about the node's own files. It also applies what `quorate people` and "
        "`quorate policy show` list, unless those files hide it");
}

}  // namespace quorate::node
