// quorate root accept, quorate root reject.

#include "client/cli/root.h"
#include "client/operations/roots/accept.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"
#include "proto/ssh/armour.h"

namespace quorate::cli {
namespace {

using ceremony::WaitingFile;

struct AcceptArguments : AcceptParams {
  std::optional<Path> save;
  std::optional<Path> from;
  bool takes_all = false;
};

CommandResult<WaitingFile> read_waiting(const Path& path) {
  QUORATE_TRY(const std::string text,
              home::read_file(path, ssh::armour_limit(ceremony::waiting_file_limit)));
  Result<WaitingFile> file = ceremony::decode_waiting_file(text);
  if (!file)
    return usage(display(path) + ": " + file.error().message,
                 "`quorate root accept CEREMONY --save FILE` writes such a file");
  return *std::move(file);
}

CommandResult<Exit> save_waiting(const Console& console, const WaitingFile& file,
                                 const ceremony::Id& id, const Path& path) {
  // It may replace the file that it was read from, but no other.
  const CommandResult<WaitingFile> before = path == "-" ? usage("") : read_waiting(path);
  const bool is_the_same = before && before->body == file.body;
  QUORATE_CHECK(home::write_file(path, armour(file), 0644,
                                 is_the_same ? home::Existing::replace : home::Existing::refuse));
  const std::string next =
      file.operator_confirmation.empty()
          ? "on the machine with the key: quorate root accept --from FILE --key KEY --save FILE"
          : "on a machine that reaches the node: quorate root accept --from FILE";
  console.result("saved in " + display(path) + "; next, " + next + "\n",
                 {{"ceremony", to_hex(id)},
                  {"file", path.string()},
                  {"signed", !file.operator_confirmation.empty()}});
  return Exit::done;
}

Exit print_answers(const Console& console, const Client& client, const OperatorResult& result,
                   const std::string& done) {
  std::string text;
  Json agreed = Json::array();
  for (const StepAnswer& answer : result.answers) {
    if (!answer.refusal) agreed.push_back(answer.node);
    text += answer.node + ": " + (answer.refusal ? answer.refusal->message : done) + "\n";
  }
  if (!result.open_at.empty())
    text = "it needs no further acceptance at " + names_of(client.roster(), result.open_at) + "\n";
  console.result(text, {{"ceremony", to_hex(result.id)}, {done, agreed}});
  return Exit::done;
}

CommandResult<Exit> run_accept_all(const AcceptArguments& arguments, const Common& common,
                                   const Console& console) {
  if (!arguments.ceremony.empty() || arguments.from || arguments.save)
    return usage("--all takes neither a ceremony's id, nor --from or --save");
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const std::vector<OperatorResult> results, accept_all_ceremonies(client, arguments));
  if (results.empty())
    return rejection(CommandCode::not_waiting,
                     "no reshare, deal or import waits at " + joined(common.nodes),
                     "`quorate status` shows the pending ceremonies");
  std::string text;
  Json ceremonies = Json::array();
  for (const OperatorResult& result : results) {
    std::vector<std::string> nodes;
    for (const StepAnswer& answer : result.answers) nodes.push_back(answer.node);
    text += ceremony::short_id(result.id) + ": accepted at " + joined(nodes) + "\n";
    ceremonies.push_back({{"ceremony", to_hex(result.id)}, {"accepted", nodes}});
  }
  console.result(text, {{"ceremonies", ceremonies}});
  return Exit::done;
}

CommandResult<Exit> run_accept(const AcceptArguments& arguments, const Common& common,
                               const Console& console) {
  if (arguments.takes_all) return run_accept_all(arguments, common, console);
  if (arguments.ceremony.empty() && !arguments.from)
    return usage("name the ceremony", "`quorate status` shows the pending ceremonies");
  QUORATE_TRY(Client client, Client::open(common, console));
  AcceptParams params = static_cast<const AcceptParams&>(arguments);
  params.sends_nothing = arguments.save.has_value();
  params.is_input_read = arguments.from == "-";
  if (arguments.from) {
    QUORATE_TRY(params.file, read_waiting(*arguments.from));
  }
  QUORATE_TRY(const OperatorResult result, accept_ceremony(client, params));
  if (result.file && arguments.save)
    return save_waiting(console, *result.file, result.id, *arguments.save);
  return print_answers(console, client, result, "accepted");
}

CommandResult<Exit> run_reject(const AcceptParams& params, const Common& common,
                               const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const OperatorResult result, reject_ceremony(client, params.ceremony, params.key));
  return print_answers(console, client, result, "rejected");
}

}  // namespace

void add_root_accept(CLI::App& root, Chosen& chosen) {
  const Named id{"CEREMONY", "its id, or at least the first 8 digits"};
  CLI::App& accept = add_command(
      root, "accept", "As a node's operator, agree to a reshare, deal, import or retirement",
      "  quorate root accept 6966e5d1 --nodes alpha --key ~/.ssh/id_ed25519");
  auto& arguments = bind_command(accept, chosen, run_accept, Nodes::contacted, default_timeout_s);
  add_text(accept, id, Need::optional, arguments.ceremony);
  add_flag(accept, {"--all", "every reshare, deal and import that waits at the nodes of --nodes"},
           arguments.takes_all);
  add_path(accept, {"--key", "the operator's key (default: the home's)", "KEY"}, arguments.key);
  add_path(accept, {"--save", "write the proposal to a file, and send nothing", "FILE"},
           arguments.save);
  add_path(accept, {"--from", "read the proposal from such a file", "FILE"}, arguments.from);
  add_flag(accept,
           {"--without-handover", "accept a reshare after which revocations may be forgotten"},
           arguments.is_without_handover);
  add_flag(accept, {"--yes", "accept without asking"}, arguments.is_confirmed);

  CLI::App& reject = add_command(root, "reject", "End a ceremony that has not been confirmed yet",
                                 "  quorate root reject 6966e5d1 --key ~/.ssh/id_ed25519");
  AcceptParams& params = bind_command(reject, chosen, run_reject, Nodes::contacted);
  add_text(reject, id, Need::required, params.ceremony);
  add_path(reject,
           {"--key", "an administrator's or the operator's key (default: the home's)", "KEY"},
           params.key);
}

}  // namespace quorate::cli
