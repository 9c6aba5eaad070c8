#include "node/cli/operator_options.h"
#include "platform/cli/command.h"

#include <CLI/CLI.hpp>

namespace quorate::node {

namespace {

constexpr const char* of_node = "The node's directory";

// One value each time, so that it does not swallow the words that follow.
CLI::Option* add_repeated(CLI::App* command, const char* name, std::vector<std::string>& values,
                          const std::string& help) {
  return command->add_option(name, values, help + "; may be repeated")->allow_extra_args(false);
}

void add_change_flags(CLI::App* command, Arguments& arguments, const char* yes_help) {
  command->add_flag("--yes", arguments.is_answered, yes_help);
  command->add_flag("--dry-run", arguments.is_dry_run,
                    "Show what would change, and change nothing");
}

// So that a script can give --yes to every command that changes something.
void add_flags_of_unasked_change(CLI::App* command, Arguments& arguments) {
  add_change_flags(command, arguments, "Has no effect: this command does not prompt");
  cli::set_group(*command, cli::rarely_needed, {"--yes"});
}

void add_admit(CLI::App& app, Commands& all) {
  Arguments& arguments = all.arguments;
  CLI::App* admit =
      all.add(&app, "admit", "Let people or servers in, by their cards, without a restart", of_node,
              admit_people);
  admit
      ->add_option("CARD", arguments.operands,
                   "A file that `quorate join` wrote, or the name of somebody already admitted")
      ->required();
  add_repeated(admit, "--group", arguments.groups, "A group of the policy to put them in")
      ->delimiter(',');
  add_repeated(
      admit, "--role", arguments.roles,
      "administrator, operator (leads ceremonies), auditor, acme, or node-operator (accepts "
      "ceremonies for this node)")
      ->delimiter(',');
  CLI::Option* add =
      admit->add_flag("--add", arguments.adds,
                      "Accept a second card under a known name, and keep the earlier keys");
  admit
      ->add_flag("--replace", arguments.replaces,
                 "Accept a second card under a known name, and remove the earlier keys and clients")
      ->excludes(add);
  admit->add_flag("--new-issuer", arguments.allows_new_issuer,
                  "Trust the identity provider that a gateway's card names");
  admit->add_flag("--system-account", arguments.allows_system_account,
                  "Admit a name like root, though it lets them log in to that account");
  add_change_flags(admit, arguments, "Do not ask for confirmation");
  admit->footer(
      "Shows each card's check code and what its owner could then request, and prompts. Compare "
      "the\n"
      "code with the sender: anybody can write a card with any name. Exit code 0 means that the\n"
      "change is in force, or that the node is stopped.\n"
      "Example:\n"
      "  quorate-node admit /var/lib/quorate/alpha bob.card --group engineers\n"
      "  quorate-node admit /var/lib/quorate/alpha bob --group approvers");
}

void add_dismiss(CLI::App& app, Commands& all) {
  Arguments& arguments = all.arguments;
  CLI::App* dismiss =
      all.add(&app, "dismiss", "Shut people or servers out, or take a key, group or role from them",
              of_node, as_owner<dismiss_people>);
  dismiss->add_option("NAME", arguments.operands, "Whom to dismiss")->required();
  add_repeated(dismiss, "--key", arguments.keys,
               "Remove only the key with this fingerprint, and the client that came with it")
      ->type_name("FINGERPRINT");
  add_repeated(dismiss, "--client", arguments.clients,
               "Remove only the client with this identity, or its first 8 digits");
  add_repeated(dismiss, "--group", arguments.groups, "Only take them out of this group")
      ->delimiter(',');
  add_repeated(dismiss, "--role", arguments.roles, "Only take this role from them")->delimiter(',');
  add_flags_of_unasked_change(dismiss, arguments);
  dismiss->footer(
      "Their certificates stay valid until an admin runs `quorate revoke`.\n"
      "Example:\n  quorate-node dismiss /var/lib/quorate/alpha bob");

  CLI::App* people = all.add(&app, "people", "List whom the node knows, with groups and roles",
                             of_node, as_owner<list_people>);
  people->add_option("NAME", arguments.person, "Show this person's keys, clients and rights");
  all.add_json(people);
  people->footer("Example:\n  quorate-node people /var/lib/quorate/alpha bob");
}

void add_follow(CLI::App& app, Commands& all) {
  Arguments& arguments = all.arguments;
  CLI::App* follow =
      all.add(&app, "follow", "Apply the people and policy that the operators decide on together",
              of_node, follow_root);
  CLI::Option* cards =
      follow->add_option("CARD", arguments.operands, "The cards of all operators, your own first");
  follow->add_option("--root", arguments.root,
                     "The name or key of the root that signs changes (default: trust)");
  CLI::Option* tidy =
      follow
          ->add_flag("--tidy", arguments.tidies,
                     "Move aside the local files that hide shared people or sections")
          ->excludes(cards);
  follow
      ->add_flag("--off", arguments.turns_off,
                 "Write the shared people and policy into local files, and stop following")
      ->excludes(cards, tidy);
  add_change_flags(follow, arguments, "Do not ask for confirmation");
  follow->footer(
      "Stop the node for --tidy and --off.\nExample:\n  quorate-node follow /var/lib/quorate/alpha "
      "olga.card omar.card oona.card");

  CLI::App* own = all.add(&app, "operator", "Replace the key and client of this node's operator",
                          of_node, set_operator);
  own->add_option("CARD", arguments.person, "A file that `quorate join` wrote")->required();
  CLI::Option* offer = own->add_option("--offer", arguments.offer,
                                       "For `quorate setup quorum`: a text to show to anybody")
                           ->type_name("TEXT");
  add_repeated(own, "--founder", arguments.clients, "With --offer: another operator's client")
      ->type_name("IDENTITY")
      ->needs(offer);
  cli::set_group(*own, cli::rarely_needed, {"--offer", "--founder"});
  add_change_flags(own, arguments, "Do not ask for confirmation");
  own->footer("Example:\n  quorate-node operator /var/lib/quorate/alpha olga.card");
}

void add_check(CLI::App& app, Commands& all) {
  CLI::App* check =
      all.add(&app, "check", "Check all of a node's files, and say whether they are in force",
              of_node, as_owner<check_node>);
  all.add_json(check);
  check->footer(
      "Exits with 2 if there is a mistake. It changes nothing, and does not use the HSM.\n"
      "Example:\n  quorate-node check /var/lib/quorate/alpha");
  CLI::App* reload = all.add(&app, "reload", "Put edited files in force, without a restart",
                             of_node, as_owner<reload_node>);
  reload->add_flag("--restart-later", all.arguments.restarts_later,
                   "Exit with 0 even if some changes wait for a restart");
  reload->footer(
      "Exits with 1, and says why, if the node could not apply everything.\n"
      "Example:\n"
      "  quorate-node reload /var/lib/quorate/alpha");
}

void add_hand_outs(CLI::App& app, Commands& all) {
  const char* const output = "Where to write it; by default to standard output";
  CLI::App* card = all.add(&app, "card", "Print the node's signed card, for `quorate roster add`",
                           of_node, print_card);
  card->add_option("-o,--output", all.arguments.output, output);
  card->footer("Example:\n  quorate-node card /var/lib/quorate/alpha -o alpha.card");
  CLI::App* exported =
      all.add(&app, "export", "Write out people and policy, for a new node or a backup", of_node,
              export_node);
  exported->add_option("-o,--output", all.arguments.output, output);
  exported->add_flag("--shared", all.arguments.is_shared,
                     "Write them for `quorate admit --export` instead");
  exported->footer(
      "It holds no secret, and nothing of this machine or its operator. `init --adopt` reads it.\n"
      "Example:\n  quorate-node export /var/lib/quorate/alpha -o corp.export");
}

void add_allow_login(CLI::App& app, Commands& all) {
  policy::LoginSettings& login = all.arguments.login;
  CLI::App* allow =
      all.add(&app, "allow-login", "Let people of an identity provider's group use `quorate login`",
              of_node, allow_login);
  CLI::Option* issuer =
      allow->add_option("--issuer", login.issuer_url, "The provider's URL, as in the claim `iss`");
  allow->add_option("--client-id", login.client_id, "The id of a public client at the provider");
  add_repeated(allow, "--claim", login.claims,
               "Admit those whose ID token has this value: NAME=VALUE");
  add_repeated(allow, "--email-domain", login.email_domains,
               "A domain for whose addresses the provider is trusted");
  allow->add_option("--trusted-email-claim", login.trusted_email_claim,
                    "Take the address from this claim, without email_verified");
  allow->add_option("--account-claim", login.account_claim,
                    "Take the account from this claim, and not from the address");
  add_repeated(allow, "--allow-system-account", login.system_accounts,
               "A system account, such as admin, that a login may map to");
  add_repeated(allow, "--scope", login.scopes,
               "A scope to request besides openid and email, such as groups");
  allow->add_option("--ca-file", all.arguments.ca_file,
                    "A PEM file with the CAs of the provider's TLS certificate; it is copied");
  allow->add_option("--principal", login.principal,
                    "The account that people get (default: {oidc.email.local})");
  allow->add_option("--root", login.root, "The root that signs (default: ssh-users)");
  allow->add_option("--validity", login.validity, "How long a certificate lasts (default: 12h)");
  allow->add_flag("--off", all.arguments.turns_off, "Turn the login off")->excludes(issuer);
  add_change_flags(allow, all.arguments, "Do not ask for confirmation");
  allow->footer(
      "Shows what this allows, prompts, and writes policy.d/login.toml. All operators should give "
      "the\n"
      "same options. The provider's client needs the redirect URI http://127.0.0.1:8357/callback.\n"
      "Example:\n"
      "  quorate-node allow-login /var/lib/quorate/alpha --issuer https://id.corp.example \\\n     "
      " --client-id quorate --claim groups=eng --email-domain corp.example");
}

void add_settings(CLI::App& app, Commands& all) {
  Arguments& arguments = all.arguments;
  CLI::App* replace = all.add(&app, "replace-root", "Let a new root sign what an old one signs",
                              of_node, as_owner<replace_root>);
  replace->add_option("OLD", arguments.root, "The root that is being replaced")->required();
  replace->add_option("NEW", arguments.by, "The root that replaces it");
  CLI::Option* from = replace->add_option(
      "--renewals-from", arguments.renewals_from,
      "When clients begin to renew under the new root: now, +14d, or a date such as 2027-01-31");
  replace->add_flag("--off", arguments.turns_off, "Undo the replacement")->excludes(from);
  add_flags_of_unasked_change(replace, arguments);
  replace->footer(
      "Example:\n  quorate-node replace-root /var/lib/quorate/alpha tls tls-2 --renewals-from "
      "+14d");

  CLI::App* notify =
      all.add(&app, "notify", "Name a program to run when a request waits for approval", of_node,
              set_notification);
  notify->add_option("PROGRAM", arguments.operands,
                     "The program and its arguments, run without a shell");
  notify->add_flag("--off", arguments.turns_off, "Stop running the program");
  notify->positionals_at_end();
  notify->footer(
      "Example:\n  quorate-node notify /var/lib/quorate/alpha /usr/libexec/quorate/notify-chat "
      "/etc/quorate/chat.curl");

  CLI::App* move = all.add(&app, "move", "Change the address at which clients reach the node",
                           of_node, as_owner<move_node>);
  move->add_option("--address", arguments.address, "The HOST:PORT that clients connect to")
      ->required();
  move->add_option("--listen", arguments.listen,
                   "The HOST:PORT to listen on; this needs a restart");
  add_flags_of_unasked_change(move, arguments);
  move->footer(
      "Example:\n  quorate-node move /var/lib/quorate/alpha --address alpha.corp.example:7201");
}

void add_accept(CLI::App& app, Commands& all) {
  Arguments& arguments = all.arguments;
  for (CLI::App* command :
       {all.add(&app, "accept",
                "Accept a reshare, import or retirement that is waiting at this node", of_node,
                accept_ceremony),
        all.add(&app, "reject", "Reject a waiting ceremony; this can't be undone", of_node,
                reject_ceremony)}) {
    CLI::Option* ceremony = command->add_option(
        "CEREMONY", arguments.ceremony,
        "The ceremony's id, or its first 8 digits; leave it out to list those waiting");
    CLI::Option* key = command->add_option("--key", arguments.key, "The operator's SSH key");
    CLI::Option* signature =
        command
            ->add_option("--signature", arguments.signature,
                         "A file with the operator's signature, made elsewhere")
            ->excludes(key)
            ->check(CLI::ExistingFile.description(""));
    command->add_flag("--yes", arguments.is_answered, "Do not ask for confirmation");
    std::string footer = "Example:\n  quorate-node " + command->get_name() +
                         " /var/lib/quorate/alpha 6966e5d1 --key ~/.ssh/id_ed25519";
    if (command->get_name() == "accept") {
      command
          ->add_flag("--all", arguments.takes_all,
                     "Show all waiting ceremonies together, and accept them")
          ->excludes(ceremony)
          ->excludes(signature);
      command->add_option("--wait", arguments.wait_s, "Wait this long for a ceremony to appear")
          ->type_name("SECONDS");
      add_repeated(command, "--card", arguments.node_cards,
                   "The card file of a node that is new to this one, to show it by name");
      footer += "\n  quorate-node accept /var/lib/quorate/alpha --all --key ~/.ssh/id_ed25519";
    }
    command->footer(footer);
  }
}

}  // namespace

CLI::App* Commands::add(CLI::App* parent, const char* name, const char* help, const char* directory,
                        Run run) {
  CLI::App* command = parent->add_subcommand(name, help);
  command->add_option("DIR", arguments.directory, directory)->required();
  runs.emplace(command, run);
  return command;
}

void Commands::add_json(CLI::App* command) {
  command->add_flag("--json", arguments.as_json, "Print one JSON object");
}

void add_operator_commands(CLI::App& app, Commands& all) {
  add_admit(app, all);
  add_dismiss(app, all);
  add_follow(app, all);
  add_check(app, all);
  add_accept(app, all);
  add_allow_login(app, all);
  add_settings(app, all);
  add_hand_outs(app, all);
}

}  // namespace quorate::node
