// quorate root retire.

#include "client/cli/root.h"
#include "client/operations/roots/retire.h"
#include "crypto/base/hex.h"
#include "proto/ceremony/format.h"

namespace quorate::cli {
namespace {

struct RetireArguments : RetireParams {
  bool takes_back = false;
};

std::string format_turned_away(const std::set<std::string>& clients) {
  return "clients that were turned away: " + (clients.empty() ? "none so far" : joined(clients)) +
         "\n";
}

CommandResult<Exit> run_take_back(const RetireArguments& arguments, const Common& common,
                                  const Console& console) {
  if (!arguments.from.empty() || !arguments.until.empty())
    return usage("--take-back cancels every drill and retirement of the root, and takes no times",
                 "leave --from and --until out");
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const TakenBack result,
              take_back_retirements(client, arguments.name, arguments.signers.operator_key));
  Json ended = Json::array();
  for (const ceremony::Id& id : result.retirements) ended.push_back(to_hex(id));
  console.result(
      (ended.empty() ? "there is nothing to take back at " : "taken back at ") +
          names_of(client.roster(), result.nodes) + "\n" + format_turned_away(result.turned_away),
      {{"name", arguments.name}, {"taken_back", ended}, {"turned_away", result.turned_away}});
  return Exit::done;
}

CommandResult<Exit> run_retire(const RetireArguments& arguments, const Common& common,
                               const Console& console) {
  if (arguments.takes_back) return run_take_back(arguments, common, console);
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const Retired result, retire_root(client, arguments));
  const std::optional<std::uint64_t>& ends = result.last_certificate_ends;
  const std::string last =
      ends ? "its last certificate ends at " + ceremony::format_minute(*ends) + "\n" : "";
  console.result(result.summary + "\n" + last + format_turned_away(result.turned_away) +
                     "`quorate status` keeps listing them, and `quorate root retire " +
                     arguments.name + " --take-back` turns the root on again\n",
                 {{"name", arguments.name},
                  {"what", name(result.retirement.what)},
                  {"ceremony", to_hex(id(result.retirement))},
                  {"from", result.retirement.from},
                  {"until", result.retirement.until},
                  {"last_certificate_ends", ends ? Json(*ends) : Json()},
                  {"turned_away", result.turned_away}});
  return Exit::done;
}

}  // namespace

void add_root_retire(CLI::App& root, Chosen& chosen) {
  CLI::App& command = add_command(root, "retire", "Turn a root off, for a drill or for good",
                                  "  quorate root retire releases --drill --until 4h\n"
                                  "  quorate root retire releases --until 30d\n"
                                  "  quorate root retire releases --take-back");
  auto& arguments = bind_command(command, chosen, run_retire, Nodes::contacted);
  add_text(command, {"NAME", "the root"}, Need::required, arguments.name);
  add_flag(command, {"--drill", "turn it off for at most a day, to see who still relies on it"},
           arguments.is_drill);
  add_flag(command, {"--take-back", "as an operator, turn it on again"}, arguments.takes_back);
  add_text(command,
           {"--from", "when it stops signing, such as 2d or 2027-03-01 (default: now)", "WHEN"},
           Need::optional, arguments.from);
  add_text(
      command,
      {"--until",
       "when the drill ends (default: an hour later) or the shares are destroyed (7 days later)",
       "WHEN"},
      Need::optional, arguments.until);
  add_administrators(command, arguments.signers);
  add_operator_key(command, arguments.signers);
}

}  // namespace quorate::cli
