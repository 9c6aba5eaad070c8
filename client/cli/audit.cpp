// `quorate audit`.

#include <unistd.h>
#include <algorithm>
#include <cstdlib>

#include "client/cli/commands.h"
#include "client/cli/console.h"
#include "client/cli/format_audit.h"
#include "client/cli/signing.h"
#include "client/home/defaults.h"
#include "client/operations/audit/find_records.h"
#include "client/operations/audit/pull_changes.h"
#include "client/operations/audit/settle.h"
#include "client/operations/audit/verify_ledgers.h"
#include "client/operations/signing/pending_request.h"
#include "crypto/base/hex.h"
#include "platform/containers/external_sort.h"
#include "proto/statement/release.h"
#include "proto/statement/statement.h"

namespace quorate::cli {
namespace {

// Findings and refusals count before nodes that can't be reached.
Exit exit_of_pull(const PullReport& report) {
  if (!report.findings.empty()) return Exit::refused;
  Exit exit = report.has_failed_to_index ? Exit::usage : Exit::done;
  for (const PulledNode& node : report.nodes) {
    if (!node.problem) continue;
    const bool is_away = node.is_locked || node.problem->code == Code::unreachable ||
                         node.problem->code == Code::timed_out;
    if (!is_away) return node.problem->code == Code::configuration ? Exit::usage : Exit::refused;
    // A retired node need not answer, but nobody has asked it where its copy is locked.
    if (!node.is_retired || node.is_locked) exit = Exit::too_few;
  }
  return exit;
}

CommandResult<Exit> pull(const Common& common, const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const PullReport report, pull_ledgers(client));
  const CommandResult<bool> changes = pull_changes(client);
  Json json = json_of(report);
  json["changes"] = {{"pulled", changes.value_or(false)}};
  if (!changes) json["changes"]["problem"] = json_of(changes.error());
  console.result(formatted(report), json);
  const Exit exit = exit_of_pull(report);
  if (!changes) console.explain(changes.error());
  return changes || exit != Exit::done ? exit : changes.error().exit;
}

CommandResult<Exit> run_verify(const Common& common, const Console& console) {
  QUORATE_TRY(const Client client, Client::open(common, console));
  QUORATE_TRY(const Verification verification, verify_ledgers(client));
  QUORATE_CHECK(write_verification(verification, console));
  if (!verification.findings.empty()) return Exit::refused;
  if (verification.missing.empty()) return Exit::done;
  console.explain(
      command_error(
          {Code::too_few_nodes, "not every node's ledger was verified"},
          "`quorate audit pull` fetches the others; --nodes limits the check to some nodes")
          .value());
  return Exit::too_few;
}

std::string auditor_name(const Client& client) {
  if (!client.defaults().name.empty()) return client.defaults().name;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment
  const char* const user = std::getenv("USER");
  return user != nullptr && *user != 0 ? user : "uid " + std::to_string(::getuid());
}

struct SettleArguments {
  SettleParams params;
  bool is_confirmed = false;
};

CommandResult<Exit> run_settle(const SettleArguments& arguments, const Common& common,
                               const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  SettleParams params = arguments.params;
  params.who = auditor_name(client);
  params.revocation.what.calls =
      !arguments.is_confirmed && console.style() != Style::json && has_terminal();
  QUORATE_TRY(const Settled done, settle_requests(client, std::move(params)));
  console.result("unsettled requests: " + std::to_string(done.revoked.size()) + " revoked, " +
                     std::to_string(done.accepted) + " accepted, " + std::to_string(done.left) +
                     " left\n",
                 {{"revoked", done.revoked},
                  {"accepted", done.accepted},
                  {"left", done.left},
                  {"undecided", done.undecided},
                  {"unread", done.unread}});
  if (done.undecided > 0) {
    console.warn(
        "requests that can't be checked yet (run `quorate audit pull`, then this command again): " +
        std::to_string(done.undecided));
  }
  for (const std::string& node : done.unread) {
    console.warn("more requests may be unsettled, since the copy of the ledger of " + node +
                 " is missing or damaged; `quorate audit verify` says what to do");
  }
  if (done.left == 0) return done.unread.empty() ? Exit::done : Exit::too_few;
  console.warn(
      "`quorate audit verify` shows the unsettled requests that are left. To accept what can't be "
      "revoked, such as "
      "a file's signature, run this again with --reason TEXT");
  return Exit::refused;
}

struct ExplainArguments {
  ExplainParams params;
  bool is_undo = false;
};

CommandResult<Exit> run_explain(const ExplainArguments& arguments, const Common& common,
                                const Console& console) {
  ExplainParams params = arguments.params;
  if (arguments.is_undo == !params.reason.empty()) {
    return usage("give either --reason TEXT or --undo",
                 "`quorate audit verify` shows the findings and their ids");
  }
  QUORATE_TRY(const Client client, Client::open(common, console));
  if (arguments.is_undo) {
    QUORATE_TRY(const std::vector<std::string> ids, undo_explanations(client, params.ids));
    std::string text;
    for (const std::string& id : ids) text += id + " is not explained any more\n";
    console.result(text, {{"undone", ids}});
    return Exit::done;
  }
  if (params.who.empty()) params.who = auditor_name(client);
  QUORATE_TRY(const std::vector<ExplainedFinding> explained, explain_findings(client, params));
  console.result(formatted(explained), {{"explained", json_of(explained)}});
  return Exit::done;
}

CommandResult<Exit> show_records(const RecordFilter& filter, const Common& common,
                                 const Console& console) {
  LongResult out(console);
  QUORATE_TRY(const Client client, Client::open(common, console));
  containers::Sorted<std::string> lines(containers::Capacity{client.home().audit().string()});
  QUORATE_CHECK(find_records(client, filter, [&](const ReadRecord& read, const RecordNames& names) {
    lines.add(out.is_json()
                  ? json_of(read, names).dump(-1, ' ', false, Json::error_handler_t::replace)
                  : formatted(read, names),
              read.record.time_ms);
  }));
  if (lines.empty()) out.print_text("no such record\n");
  out.begin_list("records");
  QUORATE_CHECK(lines.each([&](const std::string& line) {
    out.print_text(line);
    if (out.is_json()) out.item(Json::parse(line, nullptr, false));
  }));
  out.finish();
  return Exit::done;
}

CommandResult<Exit> export_records(const RecordFilter& filter, const Common& common,
                                   const Console& console) {
  QUORATE_TRY(const Client client, Client::open(common, console));
  QUORATE_CHECK(find_records(client, filter, [&](const ReadRecord& read, const RecordNames& names) {
    console.line(json_of(read, names));
  }));
  return Exit::done;
}

struct TraceArguments {
  Path file;
  std::optional<Path> of;
  bool is_offline = false;
};

CommandResult<Exit> run_trace(const TraceArguments& arguments, const Common& common,
                              const Console& console) {
  QUORATE_TRY(Traced artifact, read_traced(arguments.file, arguments.of));
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const Trace trace, trace_artifact(client, std::move(artifact), arguments.is_offline));
  console.result(formatted(trace), json_of(trace));
  return trace.conclusion.is_good && trace.findings.empty() ? Exit::done : Exit::refused;
}

CommandResult<Exit> show_statement(const std::string& id, const Common& common,
                                   const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const StoredStatement stored, fetch_statement(client, id));
  const Fields fields = statement::describe(stored.statement);
  Json json = {{"request", to_hex(stored.request_id)}, {"node", stored.node}};
  for (const auto& [field, value] : fields)
    json["fields"].push_back({{"name", field}, {"value", value}});
  if (const auto* cosign = std::get_if<statement::Cosign>(&stored.statement.body))
    json["payload"] = text_of(cosign->payload);
  const bool is_text = has_lines(stored.statement.kind);
  if (is_text) json["text"] = release_text(stored.statement);
  console.result(
      is_text ? std::string(release_text(stored.statement)) : operations::formatted(fields), json);
  return Exit::done;
}

void add_pull(CLI::App& audit, Chosen& chosen) {
  CLI::App& command = add_command(
      audit, "pull",
      "Fetch new records from the nodes, and have the nodes cosign each other's ledgers",
      "  quorate audit pull\n"
      "  the copies are in audit/ of the home; exits with 0 when all are up to date,\n"
      "  with 1 when a ledger was cut or rewritten, with 2 when a copy is damaged or its index\n"
      "  can't be written, and with 3 when a node can't be reached");
  choose(command, chosen, add_common(command, Nodes::contacted), pull);
}

void add_verify(CLI::App& audit, Chosen& chosen) {
  CLI::App& command = add_command(
      audit, "verify", "Verify the pulled ledgers, each by itself and all against each other",
      "  quorate audit pull && quorate audit verify\n"
      "  asks no node; exits with 1 when anything is wrong or unsettled, and not explained;\n"
      "  with 3 when a node's ledger was never pulled\n"
      "  quorate audit verify --blame FILE\n"
      "  checks a proof that a node lied; exits with 1 if the proof is not valid");
  const auto blame = std::make_shared<std::optional<Path>>();
  add_path(
      command,
      {"--blame", "verify this proof from `quorate blame list` instead of the ledgers", "FILE"},
      *blame);
  choose(command, chosen, add_common(command, Nodes::contacted),
         [blame](const Common& common, const Console& console) {
           return *blame ? verify_blame(**blame, common, console) : run_verify(common, console);
         });
}

void add_settle(CLI::App& audit, Chosen& chosen) {
  CLI::App& command = add_command(
      audit, "settle", "Revoke the certificates that too few nodes approved, in case they exist",
      "  quorate audit settle\n"
      "  quorate audit settle --reason 'bravo lacked the new profile'\n"
      "  exits with 1 if a request stays unsettled, and with 3 if a ledger was not read\n"
      "  a request that the audit can't judge before the next pull gives only a warning");
  auto& arguments = bind_command(command, chosen, run_settle, Nodes::contacted);
  add_text(command, {"--reason", "also accept what can't be revoked, and record why", "TEXT"},
           Need::optional, arguments.params.reason);
  add_flag(command, {"--yes", "do not ask for confirmation"}, arguments.is_confirmed);
  ListSigning& signing = arguments.params.revocation.signing;
  add_text(command, {"--profile", "the profile for revocation lists, if several fit", "NAME"},
           Need::optional, signing.profile);
  add_credentials(command, signing.credentials);
}

void add_explain(CLI::App& audit, Chosen& chosen) {
  CLI::App& command = add_command(
      audit, "explain", "Record why a finding is harmless, so that it no longer fails the audit",
      "  quorate audit explain 3f9a0c11d2e4 --reason 'bravo got a new clock battery'\n"
      "  quorate audit explain 3f9a0c11d2e4 --undo\n"
      "  `audit verify` still lists it; later findings of the same kind fail the audit again");
  auto& arguments = bind_command(command, chosen, run_explain, Nodes::contacted);
  add_files(command, {"ID", "a finding's id, as `audit verify` prints it", "ID"},
            arguments.params.ids);
  add_text(command, {"--reason", "why it is harmless, in one line", "TEXT"}, Need::optional,
           arguments.params.reason);
  add_text(command, {"--by", "the author; by default the home's name, or your login", "NAME"},
           Need::optional, arguments.params.who);
  add_flag(command, {"--undo", "remove the explanation"}, arguments.is_undo);
}

void add_filter(CLI::App& command, RecordFilter& filter) {
  add_text(command, {"--who", "only requests that this person made or approved", "PERSON"},
           Need::optional, filter.who);
  add_text(
      command,
      {"--since", "only records since then: a period such as 2d, or a time such as 20261231Z", "T"},
      Need::optional, filter.since);
  add_text(command, {"--root", "only verdicts about this root", "NAME"}, Need::optional,
           filter.root);
  add_text(command, {"--code", "only refusals with this code, by name or number", "CODE"},
           Need::optional, filter.code);
}

void add_show(CLI::App& audit, Chosen& chosen) {
  CLI::App& command = add_command(audit, "show", "Show records of the pulled ledgers",
                                  "  quorate audit show --who alice --since 2d\n"
                                  "  quorate audit show --root ssh-users --code approval_missing");
  auto& filter = bind_command(command, chosen, show_records, Nodes::contacted);
  add_filter(command, filter);
}

void add_export(CLI::App& audit, Chosen& chosen) {
  CLI::App& command =
      add_command(audit, "export", "Print records of the pulled ledgers as JSON, one per line",
                  "  quorate audit export --since 1d | jq -r .decision | sort | uniq -c");
  auto& filter = bind_command(command, chosen, export_records, Nodes::contacted);
  add_filter(command, filter);
}

void add_trace(CLI::App& audit, Chosen& chosen) {
  CLI::App& command = add_command(
      audit, "trace", "Show who asked for an artifact, who approved it, and which nodes signed it",
      "  quorate audit trace ~/.ssh/id_ed25519-cert.pub\n"
      "  quorate audit trace release.tar.gz.sig --file release.tar.gz",
      "Exits with 1 if the signature is invalid, or is in fewer ledgers than the threshold.");
  auto& arguments = bind_command(command, chosen, run_trace, Nodes::contacted);
  add_path(
      command,
      {"--file", "the signed file; by default the signature's name without its extension", "FILE"},
      arguments.of);
  add_flag(command, {"--offline", "read the ledgers that were pulled before, and ask no node"},
           arguments.is_offline);
  add_path(command,
           {"FILE",
            "a certificate, a signature, a request, InRelease, a tag, a package, a .narinfo or a "
            "bundle of cosign"},
           Need::required, arguments.file);
}

void add_statement(CLI::App& audit, Chosen& chosen) {
  CLI::App& command =
      add_command(audit, "statement",
                  "Print what an approved request asked for, such as a Release file or a tag",
                  "  quorate audit statement 50135357339288d3 >Release");
  auto& id = bind_command(command, chosen, show_statement, Nodes::contacted);
  add_text(command, {"REQUEST", "the request's id, as `audit show` or `audit trace` prints it"},
           Need::required, id);
}

}  // namespace

void add_audit(CLI::App& program, Chosen& chosen) {
  CLI::App& audit = add_group(program, "audit", "Pull, verify and search the nodes' ledgers",
                              "  quorate audit pull && quorate audit verify\n"
                              "  quorate audit trace release.tar.gz.sig");
  add_pull(audit, chosen);
  add_verify(audit, chosen);
  add_settle(audit, chosen);
  add_explain(audit, chosen);
  add_show(audit, chosen);
  add_export(audit, chosen);
  add_trace(audit, chosen);
  add_statement(audit, chosen);
}

}  // namespace quorate::cli
