// quorate root accept, quorate root reject: an operator's word on what administrators proposed.

#include <algorithm>
#include <map>

#include "client/operations/roots/lead_ceremony.h"
#include "client/home/proposals.h"
#include "crypto/base/hex.h"
#include "proto/ceremony/waiting_file.h"
#include "proto/ssh/armour.h"

namespace quorate::cli {

using ceremony::WaitingFile;

namespace {

struct AcceptArguments {
  std::string ceremony;
  std::optional<Path> key;
  std::optional<Path> save;
  std::optional<Path> from;
  bool is_answered = false;
};

struct Pending {
  ceremony::Id id;
  Identities waits_at{};
  Identities open_at{};
};

CommandResult<Pending> find_pending(const Client& client, const Survey& survey,
                                    const std::string& typed) {
  std::map<ceremony::Id, Pending> all;
  std::vector<ceremony::Id> ids;
  Identities asked;
  const auto note = [&](const ceremony::Id& id, Identities Pending::*where) {
    ids.push_back(id);
    Identities& nodes = all.try_emplace(id, Pending{id}).first->second.*where;
    if (nodes.empty() || nodes.back() != asked.back()) nodes.push_back(asked.back());
  };
  for (const driver::NodeDescription& answer : survey.answers) {
    asked.push_back(answer.node.identity);
    if (!answer.description) continue;
    for (const ceremony::Waiting& waiting : answer.description->waiting)
      note(waiting.id, &Pending::waits_at);
    for (const driver::DescribedCeremony& one : answer.description->ceremonies) {
      if (one.state != "aborted") note(id(one.proposal), &Pending::open_at);
    }
  }
  const Result<ceremony::Id> id = ceremony::id_as_typed(typed, ids);
  if (id) return all.at(*id);
  if (id.error().code == Code::ceremony_unknown && !client.options().nodes.empty()) {
    QUORATE_CHECK(check_present(client, survey, asked, ""));
  }
  return command_error(id.error(), "`quorate status` shows what waits at which node");
}

CommandResult<WaitingFile> fetch_waiting(Client& client, const Pending& pending) {
  QUORATE_TRY(const auto answers,
              ask_step(client, pending.waits_at, ceremony::ask::Fetch{pending.id}));
  for (const StepAnswer& answer : answers) {
    if (!answer.known) continue;
    const auto shown = ceremony::show(answer.known->proposal, {}, {});
    if (shown && shown->id == pending.id)
      return WaitingFile{answer.known->proposal, answer.known->administrators};
  }
  return command_error(
      {Code::ceremony_unknown, "no node shows what " + ceremony::short_id(pending.id) + " is"});
}

CommandResult<WaitingFile> read_waiting(const Path& path) {
  QUORATE_TRY(const std::string text,
              home::read_file(path, ssh::armour_limit(ceremony::waiting_file_limit)));
  Result<WaitingFile> file = ceremony::decode_waiting_file(text);
  if (!file)
    return usage(path.string() + ": " + file.error().message,
                 "`quorate root accept CEREMONY --save FILE` writes such a file");
  return *std::move(file);
}

// Without --nodes it is enough that one node takes it: the others have operators of their own.
CommandResult<Exit> tell_nodes(Client& client, const ceremony::Id& id, const Identities& nodes,
                               const ceremony::Ask& ask, const std::string& done) {
  QUORATE_TRY(const std::vector<StepAnswer> answers, ask_step(client, nodes, ask));
  std::string words;
  Json agreed = Json::array();
  for (const StepAnswer& answer : answers) {
    if (!answer.refusal) agreed.push_back(answer.node);
    words += answer.node + ": " + (answer.refusal ? answer.refusal->message : done) + "\n";
  }
  auto refused = refusals_of(
      answers, ceremony::short_id(id) + " is not " + done + " at every node that was asked");
  if (refused && (agreed.empty() || !client.options().nodes.empty()))
    return tl::unexpected(*std::move(refused));
  console_of(client).result(words, {{"ceremony", to_hex(id)}, {done, agreed}});
  return Exit::done;
}

CommandResult<Done> add_word(const Client& client, const AcceptArguments& arguments,
                             WaitingFile& file) {
  QUORATE_TRY(const ceremony::Shown shown,
              ceremony::show(file.body, file.administrators, known_names(client)));
  if (!file.operator_word.empty() && !arguments.key) return Done{};
  QUORATE_CHECK(client.observer().confirm(
      {shown.text, "accept", arguments.is_answered, arguments.from == "-"}));
  QUORATE_TRY(file.operator_word, sign_id(client.home(), arguments.key, "--key",
                                          ceremony::operator_namespace, shown.id));
  return Done{};
}

CommandResult<Exit> save_waiting(const Console& console, const WaitingFile& file,
                                 const ceremony::Id& id, const Path& path) {
  // It may be written over the file that it was read from, and over no other.
  const CommandResult<WaitingFile> before = path == "-" ? usage("") : read_waiting(path);
  const bool is_the_same = before && before->body == file.body;
  QUORATE_CHECK(home::write_file(path, armour(file), 0644,
                                 is_the_same ? home::Existing::replace : home::Existing::refuse));
  const std::string next =
      file.operator_word.empty()
          ? "where the key is: quorate root accept --from FILE --key KEY --save FILE"
          : "where the node is reached: quorate root accept --from FILE";
  console.result(
      "saved in " + path.string() + "; next, " + next + "\n",
      {{"ceremony", to_hex(id)}, {"file", path.string()}, {"signed", !file.operator_word.empty()}});
  return Exit::done;
}

CommandResult<Exit> run_accept(const AcceptArguments& arguments, const Common& common,
                               const Console& console) {
  if (arguments.ceremony.empty() && !arguments.from) {
    return usage("name the ceremony", "`quorate status` shows what waits at which node");
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  WaitingFile file;
  std::string typed = arguments.ceremony;
  if (arguments.from) {
    QUORATE_TRY(file, read_waiting(*arguments.from));
    QUORATE_TRY(const ceremony::Shown shown, ceremony::show(file.body, {}, {}));
    if (!typed.empty() && !ceremony::id_as_typed(typed, {shown.id})) {
      return usage(arguments.from->string() + " is of another ceremony: " + to_hex(shown.id));
    }
    typed = to_hex(shown.id);
    if (arguments.save) {
      QUORATE_CHECK(add_word(client, arguments, file));
      return save_waiting(console, file, shown.id, *arguments.save);
    }
  }
  QUORATE_TRY(const Survey survey, take_survey(client));
  QUORATE_TRY(const Pending pending, find_pending(client, survey, typed));
  if (pending.waits_at.empty()) {
    console.result(
        "it waits for nobody's word at " + names_of(client.roster(), pending.open_at) + "\n",
        {{"ceremony", to_hex(pending.id)}, {"accepted", Json::array()}});
    return Exit::done;
  }
  (void)client.learn_roots(survey.answers);  // for the name of one that is to be retired
  if (!arguments.from) {
    QUORATE_TRY(file, fetch_waiting(client, pending));
  }
  if (!arguments.save || arguments.key) QUORATE_CHECK(add_word(client, arguments, file));
  if (arguments.save) return save_waiting(console, file, pending.id, *arguments.save);
  return tell_nodes(client, pending.id, pending.waits_at, ask_of(file), "accepted");
}

CommandResult<Exit> run_reject(const AcceptArguments& arguments, const Common& common,
                               const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const Survey survey, take_survey(client));
  QUORATE_TRY(const Pending pending, find_pending(client, survey, arguments.ceremony));
  QUORATE_TRY(Bytes word, sign_id(client.home(), arguments.key, "--key", ceremony::reject_namespace,
                                  pending.id));
  std::set<ed25519::Point> nodes(pending.waits_at.begin(), pending.waits_at.end());
  nodes.insert(pending.open_at.begin(), pending.open_at.end());
  home::Proposals(client.home()).forget(pending.id);
  return tell_nodes(client, pending.id, {nodes.begin(), nodes.end()},
                    ceremony::ask::Reject{pending.id, std::move(word)}, "rejected");
}

}  // namespace

void add_root_accept(CLI::App& root, Chosen& chosen) {
  const auto arguments = std::make_shared<AcceptArguments>();
  const Named id{"CEREMONY", "its id, or the first 8 digits"};
  CLI::App& accept = add_command(
      root, "accept", "As a node's operator, agree to a reshare, deal, import or retirement",
      "  quorate root accept 6966e5d1 --nodes alpha --key ~/.ssh/id_ed25519");
  choose(accept, chosen, add_common(accept, Nodes::asked, usual_timeout_s),
         [arguments](const Common& all, const Console& console) {
           return run_accept(*arguments, all, console);
         });
  add_text(accept, id, Need::optional, arguments->ceremony);
  add_path(accept, {"--key", "the operator's key; else `admin` in the home", "KEY"},
           arguments->key);
  add_path(accept, {"--save", "write it to a file, and send nothing", "FILE"}, arguments->save);
  add_path(accept, {"--from", "read it from such a file", "FILE"}, arguments->from);
  add_flag(accept, {"--yes", "do not ask"}, arguments->is_answered);

  CLI::App& reject =
      add_command(root, "reject", "End a ceremony that waits, or is not confirmed yet",
                  "  quorate root reject 6966e5d1 --key ~/.ssh/id_ed25519");
  choose(reject, chosen, add_common(reject, Nodes::asked),
         [arguments](const Common& all, const Console& console) {
           return run_reject(*arguments, all, console);
         });
  add_text(reject, id, Need::required, arguments->ceremony);
  add_path(reject,
           {"--key", "an administrator's or the operator's key; else `admin` in the home", "KEY"},
           arguments->key);
}

}  // namespace quorate::cli
