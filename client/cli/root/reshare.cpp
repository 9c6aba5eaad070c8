// The three ways to get new shares: quorate root refresh, quorate root reshare, quorate root repair;
// and quorate root handover, which finishes the last two.

#include "client/operations/roots/reshare.h"
#include "client/cli/root/format_root.h"
#include "client/cli/root/root.h"
#include "client/operations/roots/hand_over.h"
#include "client/operations/roots/refresh.h"
#include "platform/text/joined.h"

namespace quorate::cli {
namespace {

struct RefreshArguments : RefreshParams {
  bool only_due = false;
};

Exit print_timed_refreshes(const Console& console, const std::vector<TimedRefresh>& runs) {
  std::string text;
  Json roots = Json::array();
  for (const TimedRefresh& run : runs) {
    text += padded(run.root, 12) + " " + padded(run.state, 10) + " " + run.reason + "\n";
    roots.push_back({{"name", run.root}, {"state", run.state}, {"reason", run.reason}});
  }
  console.result(text, {{"roots", roots}});
  return std::ranges::count(runs, "overdue", &TimedRefresh::state) > 0 ? Exit::too_few : Exit::done;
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

ReshareParams& add_reshare_params(CLI::App& command, Chosen& chosen) {
  auto& params = bind_command(command, chosen, run_reshare, Nodes::asked, usual_timeout_s);
  add_text(command, {"NAME", "the root"}, Need::required, params.name);
  add_leave_behind(command, params.left_behind);
  add_administrators(command, params.signers);
  add_operator_key(command, params.signers);
  add_flag(
      command,
      {"--without-handover",
       "go on although too few members can tell the new ones what is revoked, released or retired"},
      params.is_without_handover);
  return params;
}

}  // namespace

void add_root_refresh(CLI::App& root, Chosen& chosen) {
  CLI::App& command =
      add_command(root, "refresh", "Give the same members new shares of the same key",
                  "  quorate root refresh releases\n  quorate root refresh --due");
  auto& arguments = bind_command(command, chosen, run_refresh, Nodes::asked, usual_timeout_s);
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
      "  quorate root reshare releases --threshold 3 --members alpha,bravo,delta,echo,foxtrot");
  ReshareParams& params = add_reshare_params(reshare, chosen);
  add_number(reshare, {"--threshold", "how many nodes must sign", "T"}, params.threshold, {2, 64});
  add_list(reshare,
           {"--members", "the nodes that get a share, by their names in the roster", "A,B,..."},
           Need::required, params.members);

  CLI::App& repair =
      add_command(root, "repair", "Give all members new shares after one has lost its share",
                  "  quorate root repair releases --lost bravo");
  add_list(repair,
           {"--lost", "the node without a share; members that do not answer are left out", "NODE"},
           Need::required, add_reshare_params(repair, chosen).lost);

  CLI::App& handover = add_command(
      root, "handover", "Finish a reshare: tell members that wait what the old ones knew",
      "  quorate root handover releases");
  add_text(handover, {"NAME", "the root"}, Need::required,
           bind_command(handover, chosen, run_handover, Nodes::asked, usual_timeout_s).name);
}

}  // namespace quorate::cli
