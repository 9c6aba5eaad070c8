#include "client/operations/setup/alerts.h"

#include <algorithm>
#include <map>

#include "alert_rules.h"
#include "client/operations/roots/quorum_snapshot.h"
#include "client/operations/setup/renewal.h"
#include "crypto/base/printable.h"

namespace quorate::operations {
namespace {

constexpr std::size_t prometheus_file_limit = std::size_t{1024} * 1024;

// It goes into YAML between quotes, so it has only the characters of names and IP addresses.
CommandResult<std::string> scraped_address(const std::string& typed) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_:";
  const Result<settings::Address> address = settings::parse_address(typed);
  if (!address || address->is_every_address() ||
      address->host.find_first_not_of(plain) != std::string::npos)
    return usage("\"" + printable(typed) + "\" is not an address that Prometheus can reach",
                 "write it like alpha.example:9201");
  return address->text();
}

CommandResult<std::vector<WatchedNode>> nodes_of_cards(const std::vector<std::string>& files) {
  std::vector<WatchedNode> nodes;
  for (const std::string& file : files) {
    QUORATE_TRY(const std::string text, home::read_file(file, home::roster_limit));
    const Result<wire::SignedNodeCard> read = wire::parse_node_card(text);
    if (!read)
      return usage(printable(file) + ": " + read.error().message,
                   "`quorate-node card DIR` writes a node's card");
    nodes.push_back({read->card.name, read->card.web});
  }
  return nodes;
}

CommandResult<std::vector<WatchedNode>> nodes_of_roster(const ClientOptions& options,
                                                        const Observer& observer,
                                                        const std::vector<std::string>& typed) {
  std::vector<WatchedNode> nodes;
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  if (!typed.empty() && !options.home && !home::is_there(home.roster())) {
    for (const std::string& target : typed) {
      nodes.push_back({target.substr(0, target.find('=')), std::nullopt});
      if (!encoding::is_name(nodes.back().name)) return usage("--target takes NAME=HOST:PORT");
    }
    return nodes;
  }
  QUORATE_TRY(Client client, Client::open(options, observer));
  QUORATE_TRY(QuorumSnapshot snapshot, take_snapshot(client));
  // The roster learns who has come and who has left.
  QUORATE_CHECK(client.learn_roots(snapshot.answers));
  QUORATE_TRY(snapshot, take_snapshot(client));
  for (const rpc::NodeDescription& answer : snapshot.answers) {
    const home::RosterNode* const node = client.roster().find(answer.node.identity);
    if (node == nullptr || node->is_retired) continue;
    nodes.push_back({node->name, std::nullopt});
    const auto is_its = [&](const std::string& argument) {
      return argument.starts_with(node->name + "=");
    };
    if (std::ranges::any_of(typed, is_its)) continue;
    QUORATE_CHECK(
        check_present(client.roster(), snapshot, {node->identity},
                      "try again when it answers, or add --target " + node->name + "=HOST:PORT"));
    for (const encoding::Signed& signed_card : answer.description->cards) {
      const Result<wire::NodeCard> own = wire::verify_card(signed_card);
      if (own && own->identity == node->identity) nodes.back().web = own->web;
    }
  }
  return nodes;
}

std::string targets_text(const std::vector<ScrapeTarget>& targets) {
  std::string text = "# The quorum's nodes. `quorate setup alerts` writes this file anew.\n";
  for (const ScrapeTarget& target : targets)
    text += "- targets: [\"" + target.address + "\"]  # " + target.node + "\n";
  return text;
}

std::string prometheus_text(const std::string& alertmanager) {
  return "# Begun by `quorate setup alerts`. You may edit it.\n"
         "rule_files: [quorate.rules.yml]\n"
         "scrape_configs:\n"
         "  - job_name: quorate-node\n"
         "    file_sd_configs: [{files: [quorate.targets.yml]}]\n"
         "alerting:\n"
         "  alertmanagers:\n"
         "    - static_configs: [{targets: [\"" +
         alertmanager + "\"]}]\n";
}

}  // namespace

CommandResult<std::vector<ScrapeTarget>> scrape_targets(const std::vector<WatchedNode>& nodes,
                                                        const std::vector<std::string>& typed) {
  std::map<std::string, std::string> addresses;
  for (const std::string& argument : typed) {
    const std::size_t mark = argument.find('=');
    const std::string node = argument.substr(0, mark);
    if (mark == std::string::npos || std::ranges::count(nodes, node, &WatchedNode::name) == 0)
      return usage("--target takes NODE=HOST:PORT for one of the nodes, not \"" +
                   printable(argument) + "\"");
    addresses[node] = argument.substr(mark + 1);
  }
  std::vector<ScrapeTarget> targets;
  for (const WatchedNode& node : nodes) {
    if (node.web) addresses.emplace(node.name, node.web->text());
    if (!addresses.contains(node.name))
      return usage(node.name + " does not publish the address of its metrics",
                   "its operator sets [web] in node.toml, with `public = true`; if Prometheus "
                   "reaches them another way, add --target " +
                       node.name + "=HOST:PORT");
    QUORATE_TRY(std::string address, scraped_address(addresses.at(node.name)));
    if (std::ranges::count(targets, address, &ScrapeTarget::address) > 0)
      return usage("two nodes have their metrics at " + address,
                   "add --target " + node.name + "=HOST:PORT");
    targets.push_back({node.name, std::move(address)});
  }
  return targets;
}

CommandResult<WrittenAlerts> set_up_alerts(const ClientOptions& options, const Observer& observer,
                                           const AlertParams& params) {
  QUORATE_TRY(const std::string alertmanager, scraped_address(params.alertmanager));
  QUORATE_TRY(const std::vector<WatchedNode> nodes,
              params.cards.empty() ? nodes_of_roster(options, observer, params.targets)
                                   : nodes_of_cards(params.cards));
  WrittenAlerts out;
  QUORATE_TRY(out.targets, scrape_targets(nodes, params.targets));
  QUORATE_CHECK(make_public_folder(params.folder));
  const auto write = [&](const std::string& name, std::string_view text) {
    out.files.push_back(params.folder / name);
    return home::write_file(out.files.back(), text, 0644, home::Existing::replace);
  };
  QUORATE_CHECK(write("quorate.rules.yml", alert_rules));
  QUORATE_CHECK(write("quorate.targets.yml", targets_text(out.targets)));
  const Path settings = params.folder / "prometheus.yml";
  if (params.is_forced || !home::is_there(settings)) {
    QUORATE_CHECK(write("prometheus.yml", prometheus_text(alertmanager)));
    return out;
  }
  const std::string present = home::read_file(settings, prometheus_file_limit).value_or("");
  out.needs_merge = present.find("quorate.rules.yml") == std::string::npos ||
                    present.find("quorate.targets.yml") == std::string::npos;
  if (out.needs_merge)
    QUORATE_CHECK(write("quorate.prometheus.yml", prometheus_text(alertmanager)));
  return out;
}

}  // namespace quorate::operations
