// `quorate policy`, and the two commands of `quorate setup` that change the policy.

#include <cstdlib>

#include "client/cli/changes.h"
#include "client/cli/commands.h"
#include "client/home/files.h"
#include "client/operations/changes/shared_policy.h"
#include "crypto/base/hex.h"
#include "platform/os/process.h"
#include "platform/text/display.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "proto/encoding/sha256.h"

namespace quorate::cli {
namespace {

struct EditArguments {
  std::optional<Path> file;
  ProposalParams proposal;
};

CommandResult<Done> run_editor(const Path& file) {
  os::Spawning spawning;
  pid_t child = 0;
  if (spawning.run(
          {"sh", "-c", R"(eval "${VISUAL:-${EDITOR:-$(command -v editor || echo vi)}}" '"$1"')",
           "sh", file.string()},
          child) == 0 &&
      os::wait_for(child) == 0)
    return Done{};
  return usage("the editor failed, so nothing was proposed",
               "set $VISUAL or $EDITOR to another editor, or pass an edited policy with --file");
}

CommandResult<ChangeResults> edit_policy(ChangeSession& session, const EditArguments& arguments) {
  const std::string before = session.fetch_policy();
  // Named for the policy that it began from, so that an old draft can't undo a later change.
  const Path draft =
      session.client().home().folder() /
      ("policy-" + to_hex(encoding::sha256({bytes_of(before)})).substr(0, 8) + ".toml");
  if (!arguments.file) {
    if (!home::is_there(draft))
      QUORATE_CHECK(home::write_file(draft, before, 0600, home::Existing::refuse));
    QUORATE_CHECK(run_editor(draft));
  }
  QUORATE_TRY(const std::string text,
              home::read_file(arguments.file.value_or(draft), changes::max_payload_size));
  if (arguments.file) QUORATE_CHECK(settings::Section::parse(text, display(*arguments.file)));
  ProposalParams params = arguments.proposal;
  params.is_input_read = arguments.file == "-";
  CommandResult<ChangeResults> results = propose_policy(session, text, params);
  if (arguments.file) return results;
  if (std::error_code ignored; results) {
    std::filesystem::remove(draft, ignored);
  } else {
    session.client().observer().note(
        "Your draft is kept in " + display(draft) +
        ". `quorate policy edit` opens it again, unless the policy has changed.");
  }
  return results;
}

CommandResult<Exit> run_setup_acme(const AcmeParams& params, const Common& common,
                                   const Console& console) {
  QUORATE_TRY(const Exit exit, (run_proposal<AcmeParams, propose_acme>(params, common, console)));
  console.note("Each node also needs a prober, and its own resolvers; then start the front end: " +
               manual_page("docs/use/acme.md"));
  return exit;
}

}  // namespace

void add_policy(CLI::App& program, Chosen& chosen) {
  CLI::App& policy =
      add_group(program, "policy", "Show or change the nodes' policy, or explain a gateway's",
                "  quorate policy edit\n  quorate policy lint gateway-policy.toml");
  CLI::App& show = add_command(policy, "show", "Print the policy that the nodes share",
                               "  quorate policy show >policy.toml");
  choose(show, chosen, add_common(show, Nodes::contacted),
         [](const Common& common, const Console& console) {
           return with_session(common, console, [&](ChangeSession& session) -> CommandResult<Exit> {
             const std::string text = printable_lines(session.fetch_policy());
             console.result(text, {{"policy", text}});
             return Exit::done;
           });
         });
  CLI::App& edit = add_command(
      policy, "edit", "Edit the policy that the nodes share, and propose the result",
      "  quorate policy edit\n  quorate policy edit --file policy.toml", proposal_notes);
  auto& arguments =
      bind_command(edit, chosen, run_proposal<EditArguments, edit_policy>, Nodes::contacted);
  add_path(edit, {"--file", "propose this whole policy, and do not start $EDITOR", "FILE"},
           arguments.file);
  add_proposal_options(edit, arguments.proposal);
  CLI::App& replace =
      add_command(policy, "replace-root", "Propose that a new root signs what an old one signs",
                  "  quorate policy replace-root tls tls-2 --renewals-from +14d", proposal_notes);
  auto& successor = bind_command(replace, chosen, run_proposal<SuccessorParams, propose_successor>,
                                 Nodes::contacted);
  add_text(replace, {"OLD", "the root that is being replaced"}, Need::required, successor.root);
  add_text(replace, {"NEW", "the root that replaces it"}, Need::required, successor.by);
  add_text(
      replace,
      {"--renewals-from",
       "when clients begin to renew under the new root: now, +14d, or a date such as 2027-01-31",
       "T"},
      Need::optional, successor.renewals_from);
  add_proposal_options(replace, successor.proposal);
  add_policy_lint(policy, chosen);
}

void add_setup_logins(CLI::App& setup, Chosen& chosen) {
  CLI::App& command =
      add_command(setup, "logins",
                  "Propose that people of an identity provider's group may use `quorate login`",
                  "  quorate setup logins --issuer https://id.corp.example --client-id quorate "
                  "\\\n      --claim groups=eng --email-domain corp.example",
                  proposal_notes);
  auto& login =
      bind_command(command, chosen, run_proposal<LoginsParams, propose_logins>, Nodes::contacted);
  const auto text = [&](const Named& named, std::string& value) {
    add_text(command, named, Need::optional, value);
  };
  text({"--issuer", "the provider's URL, as in the claim `iss`", "URL"}, login.issuer_url);
  text({"--client-id", "the id of a public client at the provider", "ID"}, login.client_id);
  add_repeated(
      command,
      {"--claim", "admit those whose ID token has this value; may be repeated", "NAME=VALUE"},
      login.claims);
  add_repeated(command,
               {"--email-domain", "a domain for whose addresses the provider is trusted", "DOMAIN"},
               login.email_domains);
  text(
      {"--trusted-email-claim", "take the address from this claim, without email_verified", "NAME"},
      login.trusted_email_claim);
  text({"--account-claim", "take the account from this claim, and not from the address", "NAME"},
       login.account_claim);
  add_repeated(command,
               {"--allow-system-account",
                "a system account, such as admin, that an email address may map to", "NAME"},
               login.system_accounts);
  add_repeated(command,
               {"--scope", "a scope to ask for beside openid and email, such as groups", "SCOPE"},
               login.scopes);
  text({"--principal", "the account that people get", "TEXT"}, login.principal);
  text({"--root", "the root that signs", "NAME"}, login.root);
  text({"--validity", "how long a certificate lasts", "P"}, login.validity);
  add_flag(command, {"--off", "turn the login off again"}, login.turns_off);
  add_proposal_options(command, login.proposal);
}

void add_setup_acme(CLI::App& setup, Chosen& chosen) {
  CLI::App& command = add_command(
      setup, "acme", "Propose an ACME front end, with its orders and its subscribers' revocations",
      "  quorate setup acme acme-front.card --url https://acme.corp.example", proposal_notes);
  auto& params = bind_command(command, chosen, run_setup_acme, Nodes::contacted);
  add_path(command, {"CARD", "the file `card` that `quorate-acme init` wrote"}, Need::required,
           params.card);
  add_text(command,
           {"--url", "the front end's address, as `quorate-acme init` was given it", "URL"},
           Need::required, params.url);
  add_repeated(
      command,
      {"--dns", "a pattern of names that may be ordered (default: all in the domain of --url)",
       "PATTERN"},
      params.settings.dns);
  add_text(command, {"--identity", "the CA's name in DNS records", "CA"}, Need::optional,
           params.settings.identity);
  add_text(command, {"--root", "the X.509 root that signs", "NAME"}, Need::optional,
           params.settings.root);
  add_text(command, {"--profile", "the name of the profile for orders", "NAME"}, Need::optional,
           params.settings.profile);
  add_proposal_options(command, params.proposal);
}

}  // namespace quorate::cli
