// The three ways to get new shares: quorate root refresh, quorate root reshare, quorate root
// repair; and quorate root handover, which finishes the last two.

#include "client/cli/root.h"
#include "client/cli/signing.h"
#include "client/operations/roots/refresh.h"
#include "client/operations/roots/replace_nodes.h"
#include "client/operations/roots/reshare.h"
#include "platform/text/strings.h"

namespace quorate::cli {
namespace {

struct RefreshArguments : RefreshParams {
  bool only_due = false;
};

Exit print_timed_refreshes(const Console& console, const std::vector<TimedRefresh>& runs) {
  std::string text;
  Json roots = Json::array();
  for (const TimedRefresh& run : runs) {
    text += padded(run.root, 12) + " " + padded(name(run.state), 10) + " " + run.reason + "\n";
    roots.push_back({{"name", run.root}, {"state", name(run.state)}, {"reason", run.reason}});
  }
  console.result(text, {{"roots", roots}});
  return std::ranges::count(runs, operations::RefreshState::overdue, &TimedRefresh::state) > 0
             ? Exit::too_few
             : Exit::done;
}

CommandResult<Exit> run_refresh(const RefreshArguments& arguments, const Common& common,
                                const Console& console) {
  if (arguments.name.empty() && !arguments.only_due)
    return usage("name the root to refresh, or use --due", "`quorate root list` shows the roots");
  QUORATE_TRY(Client client, Client::open(common, console));
  if (arguments.only_due) {
    QUORATE_TRY(const std::vector<TimedRefresh> runs, refresh_due_roots(client, arguments));
    return print_timed_refreshes(console, runs);
  }
  QUORATE_TRY(const EpochRecord record, refresh_root(client, arguments));
  return print_root(console, client, record);
}

CommandResult<Exit> run_reshare(const ReshareParams& params, const Common& common,
                                const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const Reshared done, reshare_root(client, params));
  Json json = json_of(client, done.record);
  json["handover"] = done.has_handover;
  console.result(format_root(client, done.record), json);
  return Exit::done;
}

struct ReshareArguments : ReshareParams {
  std::optional<std::uint16_t> typed_threshold;
  std::vector<std::string> replacements;
  std::vector<std::string> without_ledger;
  Credentials credentials;
  bool takes_all = false;
  bool waits = false;
  bool skips_bundle = false;
};

std::string_view state_name(ReplacedNodes::State state) {
  switch (state) {
    case ReplacedNodes::State::reshared: return "reshared";
    case ReplacedNodes::State::done_before: return "done_before";
    case ReplacedNodes::State::failed: return "failed";
  }
  return {};
}

Exit print_replaced(const Console& console, const Client& client, const ReplacedNodes& done) {
  std::string text;
  Json roots = Json::array();
  std::size_t width = 0;
  for (const auto& root : done.roots) width = std::max(width, root.record.root.size());
  for (const auto& [record, state] : done.roots) {
    text += padded(record.root, width) + "  " +
            (state == ReplacedNodes::State::failed
                 ? "NOT FINISHED"
                 : "any " + std::to_string(record.members.threshold) + " of " +
                       names_of(client.roster(), identities_of(record.members))) +
            "\n";
    roots.push_back(
        {{"name", record.root}, {"state", state_name(state)}, {"epoch", record.members.epoch}});
  }
  if (done.bundle)
    text += "trust bundle " + std::to_string(*done.bundle) + " names the new members\n";
  const Json json = {{"roots", roots}, {"bundle", done.bundle ? Json(*done.bundle) : Json()}};
  if (!done.failure || console.style() == Style::text) console.result(text, json);
  if (!done.failure) return Exit::done;
  console.failed(*done.failure, json);
  return done.failure->exit;
}

CommandResult<Exit> run_replace(const ReshareArguments& arguments, const Common& common,
                                const Console& console) {
  if (arguments.takes_all == !arguments.name.empty())
    return usage("give either the name of one root, or --all");
  if (arguments.typed_threshold || !arguments.members.empty())
    return usage("--replace keeps each root's threshold and its other members",
                 "leave --threshold and --members out");
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(
      const ReplacedNodes done,
      replace_nodes(
          client, {arguments.replacements, arguments.name, arguments.left_behind, arguments.signers,
                   arguments.is_without_handover,
                   arguments.waits ? WaitPolicy::until_expired : WaitPolicy::timeout,
                   arguments.skips_bundle, arguments.credentials, arguments.without_ledger}));
  return print_replaced(console, client, done);
}

CommandResult<Exit> run_any_reshare(const ReshareArguments& arguments, const Common& common,
                                    const Console& console) {
  if (!arguments.replacements.empty()) return run_replace(arguments, common, console);
  if (arguments.takes_all || arguments.skips_bundle)
    return usage("--all and --no-bundle need --replace OLD=NEW");
  if (!arguments.without_ledger.empty()) return usage("--without-ledger needs --replace OLD=NEW");
  const std::string next = "give NAME, --threshold and --members, or --all and --replace OLD=NEW";
  if (arguments.name.empty()) return usage("NAME is required", next);
  if (!arguments.typed_threshold) return usage("--threshold is required", next);
  if (arguments.members.empty()) return usage("--members is required", next);
  ReshareParams params = static_cast<const ReshareParams&>(arguments);
  params.threshold = *arguments.typed_threshold;
  params.signers.waits_for_operators = arguments.waits;
  return run_reshare(params, common, console);
}

struct HandOverArguments {
  std::string name;
};

CommandResult<Exit> run_handover(const HandOverArguments& arguments, const Common& common,
                                 const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const HandedOver done, hand_over(client, arguments.name));
  console.result(done.finished.empty()
                     ? "no member of " + arguments.name + " waits for a hand-over\n"
                     : "handed over to " + joined(done.finished) + "\n",
                 {{"root", arguments.name},
                  {"epoch", done.record.members.epoch},
                  {"finished", done.finished}});
  return Exit::done;
}

void add_leave_behind(CLI::App& command, std::vector<std::string>& names) {
  add_list(command,
           {"--leave-behind",
            "go ahead even if these clients of an older release can't sign afterwards", "A,B,..."},
           Need::optional, names);
}

void add_reshare_params(CLI::App& command, ReshareParams& params, Need name) {
  add_text(command, {"NAME", "the root"}, name, params.name);
  add_leave_behind(command, params.left_behind);
  add_administrators(command, params.signers);
  add_operator_key(command, params.signers);
  add_flag(command,
           {"--without-handover",
            "continue even if too few members can tell the new ones what is revoked, released or "
            "retired"},
           params.is_without_handover);
}

}  // namespace

void add_root_refresh(CLI::App& root, Chosen& chosen) {
  CLI::App& command =
      add_command(root, "refresh", "Give the same members new shares of the same key",
                  "  quorate root refresh releases\n  quorate root refresh --due");
  auto& arguments = bind_command(command, chosen, run_refresh, Nodes::contacted, default_timeout_s);
  add_text(command, {"NAME", "the root"}, Need::optional, arguments.name);
  add_flag(command,
           {"--due",
            "for a timer: refresh the roots whose shares are older than the nodes' "
            "`refresh_every`; needs no administrator"},
           arguments.only_due);
  add_list(command,
           {"--except", "with --due: roots to skip, such as those with an RSA share inside an HSM",
            "A,B,..."},
           Need::optional, arguments.excepted);
  add_leave_behind(command, arguments.left_behind);
  add_administrators(command, arguments.signers);
}

void add_root_reshare(CLI::App& root, Chosen& chosen) {
  CLI::App& reshare = add_command(
      root, "reshare", "Change a root's members or threshold; its key stays the same",
      "  quorate root reshare releases --threshold 3 --members alpha,bravo,delta,echo,foxtrot\n"
      "  quorate root reshare --all --replace charlie=delta.card --wait");
  auto& params =
      bind_command(reshare, chosen, run_any_reshare, Nodes::contacted, default_timeout_s);
  add_reshare_params(reshare, params, Need::optional);
  add_number(reshare, {"--threshold", "how many nodes must sign", "T"}, params.typed_threshold,
             {2, 64});
  add_list(reshare,
           {"--members", "the nodes that get a share, by their names in the roster", "A,B,..."},
           Need::optional, params.members);
  add_repeated(reshare,
               {"--replace",
                "replace a member with a node from the roster or from a card file; may be repeated",
                "OLD=NEW"},
               params.replacements);
  add_flag(reshare, {"--all", "with --replace: in every root that has that member"},
           params.takes_all);
  add_wait_for_operators(reshare, params.waits);
  add_flag(reshare, {"--no-bundle", "with --replace: sign no trust bundle for the new members"},
           params.skips_bundle);
  add_list(
      reshare,
      {"--without-ledger",
       "with --replace: succeed even if the ledgers of these old nodes can't be copied", "A,B,..."},
      Need::optional, params.without_ledger);
  add_credentials(reshare, params.credentials);

  CLI::App& repair =
      add_command(root, "repair", "Give all members new shares after one has lost its share",
                  "  quorate root repair releases --lost bravo");
  auto& repaired = bind_command(repair, chosen, run_reshare, Nodes::contacted, default_timeout_s);
  add_reshare_params(repair, repaired, Need::required);
  add_list(repair,
           {"--lost", "the node without a share; members that do not answer are left out", "NODE"},
           Need::required, repaired.lost);
  add_wait_for_operators(repair, repaired.signers.waits_for_operators);

  CLI::App& handover = add_command(
      root, "handover", "Finish a reshare: pass the old members' state to waiting members",
      "  quorate root handover releases");
  add_text(handover, {"NAME", "the root"}, Need::required,
           bind_command(handover, chosen, run_handover, Nodes::contacted, default_timeout_s).name);
}

}  // namespace quorate::cli
