// `quorate admit`, `dismiss`, `people`, `link`, `invite` and `enroll`.

#include <algorithm>

#include "client/cli/changes.h"
#include "client/cli/commands.h"
#include "client/operations/changes/enroll.h"
#include "client/operations/changes/link.h"
#include "client/operations/changes/shared_people.h"
#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"

namespace quorate::cli {
namespace {

struct AdmitArguments : AdmitParams {
  bool adds = false;
  bool replaces = false;
};

CommandResult<Exit> run_admit(const AdmitArguments& arguments, const Common& common,
                              const Console& console) {
  if (arguments.adds && arguments.replaces)
    return usage("--add and --replace can't be combined",
                 "--add keeps the person's earlier keys, and --replace removes them");
  AdmitParams params = static_cast<const AdmitParams&>(arguments);
  if (arguments.adds) params.second_card = AdmitParams::SecondCard::add;
  if (arguments.replaces) params.second_card = AdmitParams::SecondCard::replace;
  params.proposal.is_input_read =
      params.exported == "-" || std::ranges::count(params.operands, "-") > 0;
  return run_proposal<AdmitParams, admit>(params, common, console);
}

void add_grants(CLI::App& command, const std::string& verb, changes::Grants& grants) {
  add_list(command, {"--group", verb + " these groups of the policy", "A,B,..."}, Need::optional,
           grants.groups);
  add_list(command,
           {"--role", verb + " these roles: auditor (reads the ledgers), or acme (a front end)",
            "A,B,..."},
           Need::optional, grants.roles);
  add_repeated(command,
               {"--subject", verb + " this subject at an issuer of the policy", "ISSUER:SUBJECT"},
               grants.subjects);
  add_repeated(command,
               {"--acme-account", verb + " the ACME account with this thumbprint", "THUMB"},
               grants.acme_accounts);
}

std::string state_of_name(const changes::Head& head) {
  if (head.entries.size() > 1) return "conflict";
  if (head.is_present())
    return printable(joined_or(values_of(head.agreed, changes::Field::kind), "person"));
  const std::optional<std::uint64_t> end_s =
      whole_number(joined(values_of(head.agreed, changes::Field::expires)));
  return !end_s ? "dismissed" : *end_s > now_s() ? "invited" : "expired";
}

struct PeopleArguments {
  std::string name;
  bool wants_all = false;
};

CommandResult<Exit> print_people(const PeopleArguments& arguments, const changes::Heads& heads,
                                 const Console& console) {
  const bool is_one = !arguments.name.empty();
  if (is_one && heads.of(arguments.name).number == 0)
    return usage("nobody called " + arguments.name + " has been admitted or dismissed",
                 "`quorate request list` shows the pending ones");
  std::string text;
  Json people = Json::array();
  for (const auto& [name, head] : heads.all()) {
    const std::string state = state_of_name(head);
    const bool is_gone = head.only_entry() != nullptr && head.agreed.empty();
    if (is_one ? name != arguments.name
               : name == changes::policy_name || (is_gone && !arguments.wants_all))
      continue;
    const std::vector<std::string> groups = values_of(head.agreed, changes::Field::group);
    text += padded(name, 24) + " " + padded(state, 10) + " " + printable(joined(groups)) + "\n";
    std::vector<std::string> lines;
    for (const changes::Attribute& attribute : head.agreed) lines.push_back(format(attribute));
    if (is_one && !lines.empty()) text += "  " + joined(lines, "\n  ") + "\n";
    people.push_back({{"name", name}, {"state", state}, {"groups", groups}, {"attributes", lines}});
  }
  console.result(text.empty() ? "the shared list of people is empty\n" : text,
                 {{"people", people}});
  return Exit::done;
}

CommandResult<Exit> run_people(const PeopleArguments& arguments, const Common& common,
                               const Console& console) {
  if (!arguments.name.empty() && !wire::is_person_name(arguments.name))
    return usage(std::string("NAME is not a valid name: use ") + wire::person_name_rule);
  return with_session(common, console, [&](ChangeSession& session) -> CommandResult<Exit> {
    QUORATE_TRY(const changes::Heads* const heads, session.fetch_all());
    return print_people(arguments, *heads, console);
  });
}

CommandResult<Exit> run_link(const std::string& domain, const Common& common,
                             const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const home::QuorumLink link, make_link(client, domain));
  console.result(home::format(link) + "\n",
                 {{"link", home::format(link)}, {"check_code", check_code(link)}});
  console.note("Its check code is " + check_code(link) +
               ". Only a new operator needs it, for `quorate setup node`.");
  return Exit::done;
}

CommandResult<Exit> run_enroll(const EnrollParams& params, const Common& common,
                               const Console& console) {
  QUORATE_TRY(const Enrolled done,
              enroll(static_cast<const ClientOptions&>(common), console, params));
  std::string text = "Enrolled as " + done.host + ".\n";
  Json files = Json::array();
  for (const Path& file : done.certificates) {
    text += "  " + display(file) + "\n";
    files.push_back(file.string());
  }
  if (params.leaves_sshd || params.prefix)
    text += "sshd needs these lines, and a reload:\n" + done.sshd_lines;
  if (params.prefix) {
    const std::string home = " --home " + shell_argument(done.home.string());
    text += "No timer was started. Run `quorate krl fetch " + shell_argument(done.krl.string()) +
            home + "` every few minutes,\n`quorate ssh-cert --host " +
            shell_argument((*params.prefix / "etc/ssh/ssh_host_ed25519_key.pub").string()) + home +
            "` every week" +
            (params.tls_services.empty()
                 ? ""
                 : ", and `quorate x509-cert --renew-in FILE" + home + "` every day") +
            ".\n";
  } else {
    text += params.leaves_sshd ? "The timers run.\n"
                               : "sshd accepts the quorum's certificates, and the timers run.\n";
  }
  console.result(text, {{"host", done.host},
                        {"certificates", files},
                        {"sshd", done.sshd_lines},
                        {"started", !params.prefix}});
  return Exit::done;
}

}  // namespace

void add_domain(CLI::App& command, std::string& domain) {
  add_text(
      command,
      {"--domain", "the servers' domain (default: the one that this home was given)", "DOMAIN"},
      Need::optional, domain);
}

void add_admit(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "admit", "Propose to let people in by their cards, or to give them more rights",
      "  quorate admit bob.card --group engineers\n  quorate admit bob --group approvers",
      proposal_notes);
  auto& arguments = bind_command(command, chosen, run_admit, Nodes::contacted);
  add_positionals(command,
                  {"CARD",
                   "a file that `quorate join` wrote, or the name of somebody who is admitted; - "
                   "is standard input"},
                  arguments.operands);
  add_grants(command, "give", arguments.grants);
  add_text(command, {"--account", "their account on servers (default: their name)", "NAME"},
           Need::optional, arguments.account);
  add_flag(command, {"--system-account", "allow an account like root"},
           arguments.allows_system_account);
  add_flag(command, {"--new-issuer", "trust the identity provider that a gateway's card names"},
           arguments.allows_new_issuer);
  add_flag(command, {"--add", "add a second card for an existing name, and keep the earlier keys"},
           arguments.adds);
  add_flag(command, {"--replace", "accept a new card, and remove the earlier keys and clients"},
           arguments.replaces);
  add_path(
      command,
      {"--export", "share the people and policy that `quorate-node export --shared` wrote", "FILE"},
      arguments.exported);
  add_proposal_options(command, arguments.proposal);
}

void add_dismiss(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "dismiss", "Propose to shut people or servers out, or to take a right away",
      "  quorate dismiss bob --group approvers\n  quorate dismiss web-07",
      std::string("Certificates stay valid until `quorate revoke`. ") + proposal_notes);
  auto& params =
      bind_command(command, chosen, run_proposal<DismissParams, dismiss>, Nodes::contacted);
  add_files(command, {"NAME", "whom to dismiss"}, params.names);
  add_grants(command, "remove only", params.grants);
  add_repeated(command, {"--their-key", "remove only the key with this fingerprint", "SHA256:..."},
               params.keys);
  add_repeated(command, {"--client", "remove only the client with this identity", "HEX"},
               params.clients);
  add_flag(command,
           {"--force", "dismiss an unknown name, to block an admission that may still arrive"},
           params.is_forced);
  add_proposal_options(command, params.proposal);
}

void add_people(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "people", "List the people and servers that the operators have admitted or invited",
      "  quorate people\n  quorate people bob");
  auto& arguments = bind_command(command, chosen, run_people, Nodes::contacted);
  add_text(command, {"NAME", "show the keys, clients and roles of this name"}, Need::optional,
           arguments.name);
  add_flag(command, {"--all", "also those who were dismissed"}, arguments.wants_all);
}

void add_link(CLI::App& program, Chosen& chosen) {
  CLI::App& command =
      add_command(program, "link", "Print the link with which newcomers join", "  quorate link",
                  "It holds no secret, but must reach them unchanged.");
  add_domain(command, bind_command(command, chosen, run_link, Nodes::contacted));
}

void add_invite(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "invite", "Propose names for servers, and write the token with which they enroll",
      "  quorate invite web-01 web-02 --valid 1d -o web.token", proposal_notes);
  auto& params =
      bind_command(command, chosen, run_proposal<InviteParams, invite>, Nodes::contacted);
  add_files(command, {"NAME", "the servers' names, without the domain"}, params.names);
  add_path(command, {"-o,--output", "a new file for the token, which is secret", "FILE"},
           Need::required, params.token_file);
  add_text(command, {"--valid", "for how long from now the names can be claimed", "P"},
           Need::optional, params.valid);
  add_domain(command, params.domain);
  add_proposal_options(command, params.proposal);
}

void add_enroll(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "enroll", "Set this server up with a token: its certificates, sshd and the timers",
      "  quorate enroll --token-file web.token --tls nginx", "Run it as root. It can be repeated.");
  auto& params = bind_command(command, chosen, run_enroll, Nodes::of_quorums);
  add_path(command,
           {"--token-file", "the file that `quorate invite` wrote; - is standard input", "FILE"},
           Need::required, params.token_file);
  add_text(command,
           {"--name", "the invited name (default: the first label of the host name)", "NAME"},
           Need::optional, params.name);
  add_repeated(
      command,
      {"--tls", "also get /etc/quorate/tls/SERVICE.pem, and reload that service at each renewal",
       "SERVICE"},
      params.tls_services);
  add_flag(command, {"--no-sshd", "print the lines for sshd_config, and do not add them"},
           params.leaves_sshd);
  add_path(command,
           {"--prefix", "without systemd: use etc and var/lib below this folder, and start nothing",
            "DIR"},
           params.prefix);
}

}  // namespace quorate::cli
