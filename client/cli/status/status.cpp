// quorate status: which nodes answer, and how many more failures each root survives.

#include "client/cli/status/status.h"

#include <algorithm>
#include "client/cli/status/format_status.h"
#include "client/home/file.h"
#include "client/operations/roots/status.h"
#include "client/rpc/node_connections.h"
#include "client/status/shown.h"
#include "proto/status/metrics.h"
#include "proto/status/page.h"
#include "version.h"

namespace quorate::cli {
namespace {

constexpr std::chrono::seconds between_looks(2);

struct StatusArguments {
  bool is_watching = false;
  std::optional<Path> page;
  std::optional<Path> metrics;
};

// The same page and metrics that a gateway serves, as files.
Status write_status_files(const Client& client, const status::StatusReport& report,
                          const StatusArguments& arguments) {
  if (!arguments.page && !arguments.metrics) return Done{};
  status::Overview overview;
  overview.name = client.roster().quorum;
  overview.about = "a quorum of " + std::to_string(client.roster().nodes.size()) + " nodes";
  overview.version = std::string(version);
  overview.now_ms = now_s() * 1000;
  status::show(report, client.home(), client.roster(), overview);
  if (arguments.page) {
    QUORATE_CHECK(
        home::write_file(*arguments.page, status::page(overview), 0644, home::Existing::replace));
  }
  if (!arguments.metrics) return Done{};
  return home::write_file(*arguments.metrics, status::metrics(overview), 0644,
                          home::Existing::replace);
}

// With --watch it runs until somebody presses Ctrl-C, and prints one JSON object after another.
CommandResult<Exit> run_status(const StatusArguments& arguments, const Common& common,
                               const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  while (true) {
    if (arguments.is_watching && console.style() == Style::text) console.clear();
    QUORATE_TRY(const status::StatusReport report, check_status(client));
    QUORATE_CHECK(write_status_files(client, report, arguments));
    std::string text = formatted(report);
    Json json = json_of(client.roster(), report);
    for (const std::string& line : expiring_keys(client)) {
      text += line + "\n";
      json["expiring_keys"].push_back(line);
    }
    console.result(text, json);
    // Whoever joined under a name wants more than to log in.
    const bool is_unknown = !client.defaults().name.empty() && report.is_view_of_guest();
    if (!arguments.is_watching)
      return is_unknown && exit_of(report) == Exit::done ? Exit::too_few : exit_of(report);
    QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
    quorum->run_for(between_looks);
  }
}

}  // namespace

void add_status(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "status", "Show which nodes answer, and how many failures each root survives",
      "  quorate status\n"
      "  exits with 3 if a root has too few usable nodes to sign, and with 1 if a node shows a\n"
      "  smaller ledger than before, or has forgotten an epoch that it confirmed, or if a trial "
      "shows\n"
      "  that signing, revoking or renewing would fail");
  auto& arguments = bind_command(command, chosen, run_status, Nodes::asked);
  add_flag(command, {"--watch", "look again every two seconds"}, arguments.is_watching);
  add_path(command, {"--page", "also write the status as a web page", "FILE"}, arguments.page);
  add_path(command, {"--metrics", "also write the status for Prometheus", "FILE"},
           arguments.metrics);
}

}  // namespace quorate::cli
