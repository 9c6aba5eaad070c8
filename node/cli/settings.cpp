// allow-login, replace-root, notify and move: settings that would otherwise take an editor.

#include <algorithm>
#include <iostream>

#include "crypto/base/printable.h"
#include "node/cli/change.h"
#include "node/cli/owner.h"
#include "node/policy/profile.h"
#include "node/server/clocks.h"
#include "node/server/directory.h"
#include "node/server/init.h"
#include "node/setup/drop_ins.h"
#include "platform/text/calendar.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"

namespace quorate::node {

namespace {

Plan plan_saying(setup::Changes changes, std::string message) {
  return {std::move(changes), [text = std::move(message)](const setup::Folder&) { return text; }};
}

Plan plan_removal(const setup::Folder& now, const std::string& path, const std::string& message) {
  if (!now.texts.contains(path)) return plan_saying({}, "There is no " + path + ".\n");
  return plan_saying({{path, std::nullopt}}, message);
}

Result<int> carry_out(const Arguments& arguments, const Planner& planner) {
  QUORATE_TRY(const Reloaded reloaded, change_files(arguments, planner));
  return exit_of(arguments, reloaded);
}

// `--off` removes only what the command wrote. What somebody wrote by hand must not pass for gone.
Result<Plan> unless_by_hand(Plan plan, const Arguments& arguments, const std::string& subject,
                            const std::function<bool(const policy::Policy&)>& stays) {
  QUORATE_TRY(const setup::Folder then, setup::load_folder(arguments.directory, plan.changes));
  if (!plan.changes.empty() || !stays(then.policy.policy)) return plan;
  return fail(Code::usage, subject +
                               " is written by hand, in policy.toml or another file of policy.d. "
                               "Remove it there, and run `quorate-node reload DIR`");
}

bool has_successor(const policy::Policy& policy, const std::string& root, const std::string& by) {
  return std::ranges::any_of(policy.successors(), [&](const wire::Successor& step) {
    return step.root == root && (by.empty() || step.by == by);
  });
}

Result<Plan> plan_successor(const Arguments& arguments, std::optional<std::uint64_t> renewals_s,
                            const std::string& path, const setup::Folder& now) {
  const std::string& root = arguments.root;
  const policy::Policy& policy = now.policy.policy;
  std::vector<std::string> profiles;
  for (const policy::Profile& profile : policy.contents().profiles) {
    if (profile.root == root) profiles.push_back(profile.name);
  }
  const bool succeeds = std::ranges::count(policy.successors(), root, &wire::Successor::by) > 0;
  if (profiles.empty() && !succeeds)
    return fail(Code::usage, "no profile of " + now.config.name + " is for a root called " + root);
  // Running it again without the option must not move renewals back to the old root.
  for (const wire::Successor& step : policy.successors()) {
    if (!renewals_s && step.root == root && step.by == arguments.by && step.renewals_from > 0)
      renewals_s = step.renewals_from;
  }
  const std::string by = printable(arguments.by);
  std::string message = "Whoever may ask the root " + root + " for something may ask " + by +
                        " for the same" +
                        (profiles.empty() ? "" : " (profiles: " + joined(profiles) + ")") + ".\n";
  message += renewals_s ? "From " + text::utc(*renewals_s) + " on, clients renew under " + by +
                              ", if a threshold of the nodes says so.\n"
                        : "Renewals stay with " + root +
                              ". When everybody trusts both roots, run this again with "
                              "--renewals-from now.\n";
  for (const wire::Successor& step : policy.successors()) {
    if (step.root == root && step.by != arguments.by)
      message += "The profiles of " + root + " no longer apply to " + step.by + ".\n";
  }
  return plan_saying({{path, policy::successor_text(root, arguments.by, renewals_s)}}, message);
}

Result<std::string> node_toml_with(const Arguments& arguments, const std::string& text,
                                   std::string_view key, const std::optional<std::string>& value) {
  return setup::with_top_key(text, arguments.directory + "/node.toml", key, value);
}

}  // namespace

Result<int> allow_login(const Arguments& arguments) {
  if (arguments.turns_off) {
    QUORATE_CHECK(become_owner(arguments.directory));
    return carry_out(arguments, [&](const setup::Folder& now) {
      Plan plan =
          plan_removal(now, setup::login_path,
                       "Nobody can log in by this provider any more. Certificates from earlier "
                       "logins stay valid until they expire, or an admin revokes them.\n");
      if (now.texts.contains(setup::login_path)) {
        const std::string rest = policy::without_logins(now.texts.at(setup::login_path),
                                                        policy_sections(now, setup::login_path));
        if (rest.find("[[issuer]]") != rest.npos) plan.changes[setup::login_path] = rest;
      }
      return unless_by_hand(std::move(plan), arguments, "the login",
                            [](const policy::Policy& policy) { return !policy.logins().empty(); });
    });
  }
  policy::LoginSettings login = arguments.login;
  setup::Changes changes;
  // A copy, because the service can't see the operator's own files.
  login.has_ca_file = !arguments.ca_file.empty();
  if (login.has_ca_file) {
    QUORATE_TRY(const std::string pem,
                read_text(arguments.ca_file, Pipes::read, oidc::ca_file_limit));
    QUORATE_TRY(changes[policy::login_ca_path], setup::certificates_in(pem, arguments.ca_file));
  }
  QUORATE_TRY(changes[setup::login_path], policy::login_text(login));
  QUORATE_CHECK(become_owner(arguments.directory));
  return carry_out(arguments, [&](const setup::Folder& now) -> Result<Plan> {
    const auto before = now.texts.find(setup::login_path);
    const bool replaces =
        before != now.texts.end() && changes.at(setup::login_path) != before->second;
    Plan plan =
        plan_saying(changes, policy::format_login(login) +
                                 (replaces ? "This replaces the earlier login settings.\n" : ""));
    plan.question = "allow this login at " + now.config.name;
    return plan;
  });
}

Result<int> replace_root(const Arguments& arguments) {
  QUORATE_TRY(const std::string path, setup::successor_path(arguments.root));
  if (arguments.turns_off) {
    return carry_out(arguments, [&](const setup::Folder& now) {
      return unless_by_hand(
          plan_removal(now, path,
                       "The profiles of " + arguments.root + " no longer apply to another root.\n"),
          arguments, "the successor of " + arguments.root, [&](const policy::Policy& policy) {
            return has_successor(policy, arguments.root, arguments.by);
          });
    });
  }
  if (arguments.by.empty()) return fail(Code::usage, "give the new root's name, or --off");
  std::optional<std::uint64_t> renewals_s;
  if (!arguments.renewals_from.empty()) {
    QUORATE_TRY(renewals_s,
                policy::time_as_typed(arguments.renewals_from, read_clocks().wall_ms / 1000));
  }
  return carry_out(arguments, [&](const setup::Folder& now) {
    return plan_successor(arguments, renewals_s, path, now);
  });
}

Result<int> set_notification(const Arguments& arguments) {
  // All that follows DIR arrives as words, so that the program's own options need no `--`.
  std::vector<std::string> command = arguments.operands;
  const bool is_off_alone = command == std::vector<std::string>{"--off"};
  const bool turns_off = arguments.turns_off || is_off_alone;
  if (is_off_alone || (!command.empty() && command.front() == "--")) command.erase(command.begin());
  if (turns_off != command.empty()) return fail(Code::usage, "give either a program or --off");
  if (!turns_off) {
    QUORATE_TRY(command.front(), find_program(command.front()));
  }
  QUORATE_CHECK(become_owner(arguments.directory));
  std::optional<std::string> value;
  std::string message = "The node runs no program when a request waits for approval.\n";
  if (!turns_off) {
    QUORATE_CHECK(check_program(arguments.directory, command.front()));
    value = policy::toml_list(command);
    message = "When a request waits for approval, the node runs " + utf8::printable(*value) + ".\n";
  }
  return carry_out(arguments, [&](const setup::Folder& now) -> Result<Plan> {
    QUORATE_TRY(const std::string text,
                node_toml_with(arguments, now.texts.at("node.toml"), "on_waiting", value));
    return plan_saying({{"node.toml", text}}, message);
  });
}

Result<int> move_node(const Arguments& arguments) {
  QUORATE_TRY(const settings::Address address, reachable_address(arguments.address));
  std::optional<settings::Address> listen;
  if (!arguments.listen.empty()) {
    QUORATE_TRY(listen, address_in("--listen", arguments.listen));
  }
  const auto planner = [&](const setup::Folder& now) -> Result<Plan> {
    QUORATE_TRY(std::string text, node_toml_with(arguments, now.texts.at("node.toml"), "address",
                                                 settings::in_quotes(address.text())));
    const settings::Address before{now.config.listen_host, now.config.listen_port};
    if (listen && *listen != before) {
      QUORATE_TRY(text,
                  node_toml_with(arguments, text, "listen", settings::in_quotes(listen->text())));
    }
    return plan_saying({{"node.toml", text}},
                       "Clients reach " + now.config.name + " at " + address.text() +
                           ", and it listens on " + listen.value_or(before).text() +
                           ".\nClients learn that from its card. If they can't reach the old "
                           "address any more, send\n`quorate-node card " +
                           arguments.directory + "` to one of them, for `quorate roster add`.\n");
  };
  QUORATE_TRY(const Reloaded reloaded, change_files(arguments, planner));
  if (std::ranges::count(reloaded.needs_restart, "listen") == 0)
    return exit_of(arguments, reloaded);
  print_notice("the node still listens on its old address: restart it");
  return exit_refused;
}

}  // namespace quorate::node
