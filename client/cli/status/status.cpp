// quorate status: which nodes answer, and how many more failures each root survives.
// What it prints, in words and as JSON, is status_words.cpp.

#include "client/cli/base/arguments.h"
#include "client/operations/roots/certify.h"
#include "client/cli/status/blame.h"
#include "client/cli/status/format_status.h"
#include "client/home/file.h"
#include "client/operations/certificates/x509_root.h"
#include "client/status/shown.h"
#include "proto/status/life.h"
#include "proto/status/page.h"
#include "version.h"

namespace quorate::cli {
namespace {

constexpr std::chrono::seconds between_looks(2);

// The same page that a gateway serves, as a file for any web server, or none.
Status write_page(const Client& client, const status::StatusReport& report, const Path& file) {
  status::Overview overview;
  overview.name = client.roster().quorum;
  overview.about = "a quorum of " + std::to_string(client.roster().nodes.size()) + " nodes";
  overview.version = std::string(version);
  overview.now_ms = now_s() * 1000;
  status::show(report, client.home(), client.roster(), overview);
  return home::write_file(file, status::page(overview), 0644, home::Existing::replace);
}

void add_certificate_ends(Client& client, status::StatusReport& report) {
  for (status::RootStatus& root : report.roots) {
    if (root.record.terms.empty()) continue;
    const auto held = fetch_x509_root(
        client, root.record, std::min(client.options().timeout(), driver::Milliseconds(2000)));
    if (!held && held.error().code != name(Code::evidence_missing)) continue;
    status::add_certificate_end(root.life, root.record.root, held ? held->validity.valid_before : 0,
                                report.now_s);
  }
}

CommandResult<Exit> look(Client& client, const std::optional<Path>& page) {
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  QUORATE_CHECK(client.known_roots().list());  // a damaged pin is not passed over in silence
  const driver::UpdatedRoots seen =
      status::look_at(*quorum, client.home(), client.roster(), client.options().timeout());
  QUORATE_TRY(const BlameFiles blames, blame_files(client));
  status::StatusReport report =
      status::judge(quorum->identity(), client.roster(), seen, now_s(),
                    status::see_heads(client.home(), client.roster(), seen.answers), blames);
  add_certificate_ends(client, report);
  if (page) QUORATE_CHECK(write_page(client, report, *page));
  std::string words = formatted(report);
  Json json = json_of(client.roster(), report);
  for (const std::string& line : expiring_keys(client)) {
    words += line + "\n";
    json["expiring_keys"].push_back(line);
  }
  console_of(client).result(words, json);
  return exit_of(report);
}

// Until somebody presses ctrl-C. As JSON it is one object after the other.
CommandResult<Exit> watch(Client& client, const std::optional<Path>& page) {
  while (true) {
    if (console_of(client).style() == Style::text) console_of(client).clear();
    if (CommandResult<Exit> looked = look(client, page); !looked) return looked;
    QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
    quorum->run_for(between_looks);
  }
}

}  // namespace

void add_status(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "status", "Nodes, their custody, and how many failures each root survives",
      "  quorate status\n"
      "  exits with 3 when some root has fewer usable nodes than it needs, and with 1 when a node\n"
      "  shows a smaller ledger than it did before, or does not remember an epoch that it "
      "confirmed");
  const auto common = add_common(command, Nodes::asked);
  const auto is_watching = std::make_shared<bool>(false);
  const auto page = std::make_shared<std::optional<Path>>();
  add_flag(command, {"--watch", "look again every two seconds"}, *is_watching);
  add_path(command, {"--page", "write it as a web page, too", "FILE"}, *page);
  choose(command, chosen, common,
         [is_watching, page](const Common& all, const Console& console) -> CommandResult<Exit> {
           QUORATE_TRY(Client client, Client::open(all, console));
           return *is_watching ? watch(client, *page) : look(client, *page);
         });
}

}  // namespace quorate::cli
