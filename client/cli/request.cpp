// `quorate request`, `approve` and `decline`: work with requests that were saved or wait at the
// nodes.

#include "client/cli/request.h"

#include <algorithm>

#include "client/cli/changes.h"
#include "client/cli/commands.h"
#include "client/cli/revoke.h"
#include "client/cli/root_certify.h"
#include "client/operations/base/validity.h"
#include "client/operations/changes/joint_requests.h"
#include "client/operations/requests/complete.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/statement/statement.h"

namespace quorate::cli {
namespace {

std::string id_of(const LoadedRequest& loaded) {
  return to_hex(statement::request_id(loaded.request.statement));
}

// `names` and `json` are what the nodes say of it, if they were asked.
void print_fields(const Console& console, const LoadedRequest& loaded,
                  const std::string& names = "", Json json = Json::object()) {
  const Fields fields = fields_of(loaded, now_s());
  Json list = Json::array();
  for (const auto& [name, value] : fields) list.push_back({{"name", name}, {"value", value}});
  json.update({{"request", id_of(loaded)},
               {"nonce", statement::token_nonce(loaded.statement)},
               {"fields", list}});
  if (const auto* cosign = std::get_if<statement::Cosign>(&loaded.statement.body))
    json["payload"] = text_of(cosign->payload);
  console.result(names + operations::formatted(fields), json);
}

CommandResult<Exit> run_request_show(const Path& argument, const Common& common,
                                     const Console& console) {
  Path file = argument;
  if (const std::optional<std::string> digits = typed_request_id(argument)) {
    QUORATE_TRY(Client client, Client::open(common, console));
    const CommandResult<WaitingRequest> waiting = find_waiting(client, *digits);
    if (waiting) {
      print_fields(console, waiting->loaded,
                   operations::formatted(names_of(waiting->summary)) + "\n",
                   json_of(waiting->summary));
      return Exit::done;
    }
    QUORATE_TRY(const std::optional<Path> stored_path, stored_request(client.home(), *digits));
    if (!stored_path || waiting.error().exit == Exit::usage) return Unexpected(waiting.error());
    console.warn(waiting.error().what +
                 "; showing the copy saved in this client's home, which may be out of date");
    file = *stored_path;
  }
  QUORATE_TRY(const LoadedRequest loaded, load_request(file));
  print_fields(console, loaded);
  return Exit::done;
}

struct RequestListArguments {
  bool wants_signed = false;
};

CommandResult<Exit> run_request_list(const RequestListArguments& arguments, const Common& common,
                                     const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(std::vector<signing::PendingSummary> requests, list_waiting(client));
  std::erase_if(requests, [&](const signing::PendingSummary& summary) {
    return summary.state == wire::PendingState::signed_ && !arguments.wants_signed;
  });
  Json list = Json::array();
  for (const signing::PendingSummary& summary : requests) list.push_back(json_of(summary));
  console.result(format_waiting(requests, now_s()), {{"requests", list}});
  return Exit::done;
}

void print_nonce(const Console& console, const LoadedRequest& loaded) {
  const std::string text = statement::token_nonce(loaded.statement);
  console.result(text + "\n", {{"request", id_of(loaded)}, {"nonce", text}});
}

void print_audience(const Console& console, const LoadedRequest& loaded) {
  const std::string text = statement::token_audience(statement::token_nonce(loaded.statement));
  console.result(text + "\n", {{"request", id_of(loaded)}, {"audience", text}});
}

Exit print_trust(const Console& console, const StoredTrust& stored) {
  const Signed& result = stored.result;
  std::string text = format_signed(result);
  if (is_crl(result.statement.kind))
    text += "`quorate revoke --renew --to DIR` writes it where servers read it\n";
  if (result.statement.kind == statement::Kind::bundle)
    text += "`quorate trust sign " + display(result.target) +
            "` publishes it, or says who else must sign\n";
  Json json = json_of(result.record, result.signature);
  json.update(
      {{"kind", statement::title(result.statement.kind)}, {"written", result.target.string()}});
  console.result(text, json);
  return Exit::done;
}

CommandResult<Completion> complete_either(const CompletionParams& params, const Common& common,
                                          const Console& console) {
  if (const std::optional<std::string> digits = typed_request_id(params.file)) {
    QUORATE_TRY(Client client, Client::open(common, console));
    return complete_by_id(client, *digits, params);
  }
  QUORATE_TRY(LoadedRequest loaded, load_request(params.file));
  QUORATE_TRY(Client client, Client::open(common, console));
  return complete_request(client, params, std::move(loaded));
}

CommandResult<Exit> print_completion(const Console& console, const Completion& result) {
  if (const auto* revoked = std::get_if<Revocation>(&result))
    return print_revocation(console, *revoked, {{"kind", title(statement::Kind::revocation)}});
  if (const auto* stored = std::get_if<StoredTrust>(&result)) return print_trust(console, *stored);
  if (const auto* certified = std::get_if<CertifyResult>(&result))
    return print(console, *certified);
  if (const auto* chain = std::get_if<PublishedChain>(&result)) return print(console, *chain);
  return print(console, std::get<Signed>(result));
}

CommandResult<Exit> run_send(const CompletionParams& params, const Common& common,
                             const Console& console) {
  QUORATE_TRY(const Completion result, complete_either(params, common, console));
  return print_completion(console, result);
}

Json approval_json(const statement::Approval& approval, const std::string& fingerprint) {
  return {{"request", to_hex(approval.request_id)},
          {"approved_by", fingerprint},
          {"time", approval.time},
          {"expires", approval.expires},
          {"shown", to_hex(approval.shown)}};
}

Exit print_delivered(const Console& console, const Delivered& delivered,
                     const std::string& description, Json json) {
  for (const NodeOutcome& node : delivered.other_nodes)
    console.warn("warning: " + node.node + " " + formatted(node));
  const signing::PendingSummary& summary = delivered.summary;
  const std::string id = signing::short_id(summary.id);
  std::string text =
      "request " + id + ": " + description + "; left with " + joined(summary.nodes) + "\n";
  if (summary.state == wire::PendingState::ready) {
    text +=
        "  it has enough approvals; unless its requester used --wait, they run `quorate request "
        "sign " +
        id + "`\n";
  } else if (summary.state == wire::PendingState::waiting && !summary.may_approve.empty()) {
    text += "  it still waits for " + enumerated(summary.may_approve, " or ") + "\n";
  }
  json.update(json_of(delivered));
  console.result(text, json);
  return Exit::done;
}

CommandResult<Exit> run_decline(const DeclineParams& params, const Common& common,
                                const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const DeclinedAtNodes declined, decline_waiting(client, params));
  return print_delivered(console, declined.delivered, "declined",
                         {{"declined_by", declined.fingerprint}, {"reason", params.reason}});
}

CommandResult<Exit> print_approval(const Console& console, const Approval& approval) {
  if (const auto* change = std::get_if<ChangeResult>(&approval))
    return print_changes(console, {*change});
  if (const auto* completion = std::get_if<Completion>(&approval))
    return print_completion(console, *completion);
  if (const auto* bundle = std::get_if<PublishedBundle>(&approval))
    return show_published(*bundle, console);
  if (const auto* accepted = std::get_if<AcceptedCeremonies>(&approval)) {
    for (const ceremony::Id& id : accepted->ids)
      console.result(
          "ceremony " + signing::short_id(id) + " is accepted; its proposer's command goes on\n",
          {});
    return Exit::done;
  }
  const auto& approved = std::get<ApprovedAtNodes>(approval);
  Json json = approval_json(approved.approval, approved.fingerprint);
  json["state"] = wire::name(approved.delivered.summary.state);
  return print_delivered(console, approved.delivered,
                         "approved until " + statement::utc(approved.approval.expires), json);
}

struct ApproveArguments : ApprovalParams {
  bool takes_all = false;
};

CommandResult<Exit> run_approve_all(const ApprovalParams& params, const Common& common,
                                    const Console& console) {
  if (params.is_confirmed || common.wants_json || params.output || params.own)
    return usage(
        "--all prompts for each request, since any operator can submit one; it takes no --yes, "
        "--json, -o or --file",
        "in a script, give the request's ID");
  QUORATE_TRY(Client client, Client::open(common, console));
  std::optional<Exit> worst;
  QUORATE_CHECK(approve_all(client, params, [&](const CommandResult<Approval>& result) {
    const CommandResult<Exit> exit =
        result ? print_approval(console, *result) : Unexpected(result.error());
    if (!exit) console.explain(exit.error());
    worst = std::max(worst.value_or(Exit::done), exit ? *exit : exit.error().exit);
  }));
  if (worst) return *worst;
  return rejection(CommandCode::not_waiting,
                   "no change, revocation, bundle or ceremony waits for you",
                   "`quorate request list` shows all requests");
}

CommandResult<Exit> run_approve(const ApproveArguments& params, const Common& common,
                                const Console& console) {
  if (params.takes_all != params.file.empty())
    return usage("give either a request's ID or file, or --all",
                 "`quorate request list` shows the IDs");
  if (params.takes_all) return run_approve_all(params, common, console);
  if (const std::optional<std::string> digits = typed_request_id(params.file)) {
    ClientOptions options = static_cast<const ClientOptions&>(common);
    options.is_brief = true;
    QUORATE_TRY(Client client, Client::open(options, console));
    QUORATE_TRY(const Approval approval, approve_by_id(client, *digits, params));
    return print_approval(console, approval);
  }
  QUORATE_TRY(const Approved approved, approve_request(common, console, params));
  const auto& [saved, approval, fingerprint] = approved;
  return print(console, saved,
               "approved by " + fingerprint + " until " + statement::utc(approval.expires) +
                   "\n  next: `quorate request sign " + display(saved.target) + "`\n",
               approval_json(approval, fingerprint));
}

void add_request_file(CLI::App& command, Path& file) {
  add_path(command, {"FILE", "the request file that --save wrote; - is standard input"},
           Need::required, file);
}

void add_request_id_or_file(CLI::App& command, Path& argument, Need need = Need::required) {
  add_path(command,
           {"FILE",
            "the first 4 or more digits of the request's ID, or the file that --save wrote; - is "
            "standard input"},
           need, argument);
}

void add_decline(CLI::App& program, Chosen& chosen) {
  CLI::App& command =
      add_command(program, "decline", "Tell a requester that you will not approve their request",
                  "  quorate decline 3fa94c01 --reason 'not the reviewed build'");
  DeclineParams& arguments = bind_command(command, chosen, run_decline, Nodes::contacted);
  add_text(command, {"--reason", "what the requester and the other approvers are told", "TEXT"},
           Need::optional, arguments.reason);
  add_path(command,
           {"--key", "the SSH key that signs your answer (default: as for approve)", "KEY"},
           arguments.key);
  add_text(command, {"ID", "the first 4 or more digits of the request's ID"}, Need::required,
           arguments.id);
}

// For a command that only reads a request, and prints something of it.
void add_reader(CLI::App& command, Chosen& chosen,
                void (*show)(const Console&, const LoadedRequest&)) {
  const auto common = add_common(command, Nodes::not_contacted);
  const auto file = std::make_shared<Path>();
  add_request_file(command, *file);
  choose(command, chosen, common,
         [file, show](const Common&, const Console& console) -> CommandResult<Exit> {
           QUORATE_TRY(const LoadedRequest loaded, load_request(*file));
           show(console, loaded);
           return Exit::done;
         });
}

void add_send(CLI::App& request, Chosen& chosen) {
  CLI::App& command = add_command(
      request, "sign", "Send a saved or approved request, and write the certificate or signature",
      "  quorate request sign 3fa94c01 --wait\n"
      "  quorate request sign alice.request --nodes alpha,bravo -o alice-cert.pub");
  const auto common = add_common(command, Nodes::contacted);
  const auto arguments = std::make_shared<CompletionParams>();
  add_path(command,
           {"-o,--output",
            "where to write the result (default for NAME.request: NAME-cert.pub, NAME.pem or "
            "NAME.sig); - is standard output",
            "OUT"},
           arguments->written.output);
  add_path(
      command,
      {"--file", "for a release: the file that is signed; the signature goes beside it or into it",
       "SIGNED"},
      arguments->signed_file);
  add_release_options(command, arguments->written);
  add_credentials(command, arguments->credentials);
  add_recording(command, *common);
  add_flag(command, {"--force", "overwrite existing files"}, arguments->is_forced);
  add_flag(command, {"--wait", "if the request needs approvals, wait for them"}, arguments->waits);
  add_request_id_or_file(command, arguments->file);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_send(*arguments, all, console);
  });
}

std::string format_answers(const signing::PendingSummary& summary, std::uint64_t now_s) {
  std::vector<std::string> parts;
  if (!summary.is_confirmed) parts.push_back("NOT confirmed, listed by " + joined(summary.nodes));
  if (!summary.approved_by.empty()) parts.push_back("approved by " + joined(summary.approved_by));
  for (const wire::Declined& declined : summary.declined)
    parts.push_back("declined by " + declined.person);
  if (summary.state == wire::PendingState::waiting && !summary.may_approve.empty())
    parts.push_back("may approve: " + joined(summary.may_approve));
  parts.push_back((summary.not_after > now_s ? "ends " : "ended ") +
                  relative(summary.not_after, now_s));
  return joined(parts, "; ");
}

}  // namespace

void add_request(CLI::App& program, Chosen& chosen) {
  CLI::App& request = add_group(
      program, "request", "List, show or send requests that wait for approvals or were saved",
      "  quorate request list\n"
      "  quorate sign --root files --save release.request release.tar.gz\n"
      "  quorate request show release.request");
  CLI::App& list = add_command(request, "list", "List the requests that you made or may approve",
                               "  quorate request list");
  add_flag(list, {"--all", "also those that are signed"},
           bind_command(list, chosen, run_request_list, Nodes::contacted).wants_signed);
  CLI::App& show = add_command(request, "show", "Show every field of a request",
                               "  quorate request show 3fa94c01\n"
                               "  quorate request show alice.request");
  add_request_id_or_file(show, bind_command(show, chosen, run_request_show, Nodes::contacted));
  add_reader(
      add_command(request, "nonce", "Print the nonce that an ID token for this request must have",
                  "  quorate sign --root files --save release.request --unsigned release.tar.gz\n"
                  "  fetch-token --nonce \"$(quorate request nonce release.request)\" >token\n"
                  "  quorate request sign --token token release.request"),
      chosen, print_nonce);
  add_reader(
      add_command(request, "audience",
                  "Print the audience that a CI job's ID token for this request must have",
                  "  quorate sign --root files --save release.request --unsigned release.tar.gz\n"
                  "  kubectl create token release --audience=\"$(quorate request audience "
                  "release.request)\" >token\n"
                  "  quorate request sign --token token release.request"),
      chosen, print_audience);
  add_send(request, chosen);
}

void add_approve(CLI::App& program, Chosen& chosen) {
  CLI::App& command =
      add_command(program, "approve", "Read a request that somebody else made, and approve it",
                  "  quorate approve 3fa94c01\n"
                  "  leaves your approval with the nodes; `quorate request list` shows the IDs\n"
                  "  quorate approve alice.request\n"
                  "  adds your approval to the file; then `quorate request sign alice.request`",
                  "If an operator gives the last approval that a change, revocation or bundle "
                  "needs, this command also applies it.");
  const auto common = add_common(command, Nodes::contacted);
  const auto arguments = std::make_shared<ApproveArguments>();
  add_path(command,
           {"--key",
            "the SSH key that signs your approval (default: `approver` or `requester` in the home)",
            "KEY"},
           arguments->key);
  add_text(command, {"--expires", "how long the approval stays valid, at most 7d", "P"},
           Need::optional, arguments->expires);
  add_path(
      command,
      {"-o,--output",
       "write the approved request here, and leave its file as it is; - is standard output", "OUT"},
      arguments->output);
  add_path(
      command,
      {"--file", "approve only if the request is for the content of this file or folder of yours",
       "OWN"},
      arguments->own);
  add_flag(command, {"--yes", "approve without asking, for scripts"}, arguments->is_confirmed);
  add_flag(command,
           {"--all",
            "as an operator: review each change, revocation, bundle and ceremony that is waiting "
            "for you"},
           arguments->takes_all);
  add_request_id_or_file(command, arguments->file, Need::optional);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_approve(*arguments, all, console);
  });
  add_decline(program, chosen);
}

Json json_of(const signing::PendingSummary& summary) {
  Json declined = Json::array();
  for (const wire::Declined& refusal : summary.declined)
    declined.push_back({{"person", refusal.person}, {"reason", refusal.reason}});
  return {{"request", to_hex(summary.id)},
          {"state", wire::name(summary.state)},
          {"requester", summary.requester ? Json(*summary.requester) : Json()},
          {"root", summary.root},
          {"profile", summary.profile},
          {"what", summary.what},
          {"since", summary.since},
          {"not_after", summary.not_after},
          {"approved_by", summary.approved_by},
          {"may_approve", summary.may_approve},
          {"declined", declined},
          {"nodes", summary.nodes},
          {"confirmed", summary.is_confirmed}};
}

Json json_of(const Delivered& delivered) {
  Json others = Json::array();
  for (const NodeOutcome& node : delivered.other_nodes) others.push_back(json_of(node));
  return {{"request", to_hex(delivered.summary.id)},
          {"nodes", delivered.summary.nodes},
          {"other_nodes", others}};
}

std::string format_waiting(const std::vector<signing::PendingSummary>& requests,
                           std::uint64_t now_s) {
  if (requests.empty()) return "no request waits for you\n";
  std::string text;
  for (const signing::PendingSummary& summary : requests) {
    text += signing::short_id(summary.id) + "  " + padded(wire::name(summary.state), 7) + "  " +
            summary.requester.value_or("somebody") + ", " +
            relative(std::min(summary.since, now_s - 1), now_s) + ", for " + summary.root + ": " +
            summary.what + "\n  " + format_answers(summary, now_s) + "\n";
  }
  const auto has = [&](wire::PendingState state) {
    return std::ranges::count(requests, state, &signing::PendingSummary::state) > 0;
  };
  if (has(wire::PendingState::waiting))
    text +=
        "next: `quorate approve ID` shows a request and asks; `quorate decline ID --reason TEXT` "
        "declines it\n";
  if (has(wire::PendingState::ready))
    text += "next: once a request is ready, its requester runs `quorate request sign ID`\n";
  return text;
}

}  // namespace quorate::cli
