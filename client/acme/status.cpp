#include "client/acme/status.h"

#include <algorithm>
#include <map>

#include "platform/text/strings.h"

namespace quorate::front_end {
namespace {

using status::Extras;
using status::Figure;
using status::Weight;

constexpr std::uint64_t revocation_timeout_s = 3'600;

std::vector<Figure::Value>& begin_figure(Extras& extras, const std::string& name,
                                         const char* help) {
  const auto kind = name.ends_with("_total") ? Figure::Kind::counter : Figure::Kind::gauge;
  extras.figures.push_back({"quorate_acme_" + name, kind, help});
  return extras.figures.back().values;
}

void show_readiness(const std::vector<RootFigures>& roots, Extras& extras) {
  auto& ready = begin_figure(extras, "root_ready", "Whether the root would sign an order now");
  for (const RootFigures& root : roots) {
    if (root.leave_by_s && root.stranded.empty()) continue;  // others get its orders
    ready.push_back({{{"root", root.name}}, root.is_ready ? 1U : 0U});
    if (root.is_ready) continue;
    const auto answering =
        static_cast<std::size_t>(std::ranges::count_if(root.members, &Member::answers));
    std::string message = "root " + root.name + " takes no orders";
    if (root.leave_by_s) {
      message +=
          ": it has `leave_by`, and no root is left for the profile " + joined(root.stranded);
    } else if (answering < root.needed) {
      message += ": " + std::to_string(root.needed) + " members are needed, and " +
                 std::to_string(answering) + " can take part";
    }
    extras.problems.push_back({Weight::broken, std::move(message)});
  }
}

void show_revocations(const std::vector<RootFigures>& roots, std::uint64_t now_s, Extras& extras) {
  auto& oldest = begin_figure(extras, "oldest_revocation_timestamp_seconds",
                              "When the oldest revocation request was made that is on no list yet");
  for (const RootFigures& root : roots) {
    if (!root.oldest_revocation_s) continue;
    oldest.push_back({{{"root", root.name}}, *root.oldest_revocation_s});
    const std::uint64_t waited_s = now_s - std::min(now_s, *root.oldest_revocation_s);
    const std::string message =
        "a revocation under " + root.name + " has waited for " + status::format_span(waited_s);
    extras.facts.emplace_back("waiting", message);
    if (waited_s < revocation_timeout_s) continue;
    extras.problems.push_back(
        {Weight::broken,
         message + ": `quorate revoke --renew` lacks --acme, or the list is half full"});
  }
}

void show_orders(const Snapshot& snapshot, Extras& extras) {
  auto& orders = begin_figure(extras, "orders_total", "Orders since the start, by their outcome");
  std::map<std::string, std::uint64_t> by_outcome;
  for (const OrderCount& count : snapshot.orders) {
    orders.push_back(
        {{{"profile", count.profile}, {"root", count.root}, {"outcome", count.outcome}},
         count.count});
    if (count.count > 0) by_outcome[count.outcome] += count.count;
  }
  std::vector<std::string> counts;
  for (const auto& [outcome, count] : by_outcome)
    counts.push_back(std::to_string(count) + " " + outcome);
  extras.facts.emplace_back("orders", joined_or(counts, "none since the start"));
  extras.facts.emplace_back("under way", std::to_string(snapshot.validations) + " validations, " +
                                             std::to_string(snapshot.signings) + " signatures");
}

void show_views(const std::vector<DifferingViews>& views, Extras& extras) {
  auto& differing = begin_figure(extras, "views_differ_total",
                                 "How often some nodes saw a proof, and this one did not");
  for (const DifferingViews& entry : views) {
    differing.push_back({{{"node", entry.node}, {"method", entry.method}}, entry.count});
    if (!entry.is_recent) continue;
    extras.problems.push_back({Weight::worn, entry.node + " did not see " +
                                                 std::to_string(entry.count) +
                                                 " of the proofs by " + entry.method +
                                                 " that others saw: a hijack, DNS that differs, or "
                                                 "a server that answers nodes differently"});
  }
}

void show_unrenewed(const std::vector<Unrenewed>& profiles, Extras& extras) {
  auto& unrenewed = begin_figure(
      extras, "unrenewed", "Certificates in their last sixth, with no newer one for their names");
  for (const Unrenewed& entry : profiles) {
    unrenewed.push_back({{{"profile", entry.profile}}, entry.count});
    if (entry.count == 0) continue;
    extras.problems.push_back({Weight::worn, "certificates of the profile " + entry.profile +
                                                 " that expire soon and were not renewed: " +
                                                 std::to_string(entry.count)});
  }
}

void show_own(const ShownCertificate& own, std::uint64_t now_s, Extras& extras) {
  const bool is_valid = own.validity && now_s < own.validity->valid_before;
  if (!own.problem.empty())
    extras.problems.push_back({is_valid ? Weight::worn : Weight::broken, own.problem});
  if (!own.validity) return;
  const std::uint64_t end_s = own.validity->valid_before;
  begin_figure(extras, "own_expiry_timestamp_seconds", "When the front end's own certificate ends")
      .push_back({{}, end_s});
  if (!is_valid) {
    extras.problems.push_back({Weight::broken, "the front end's own certificate has expired"});
    return;
  }
  const std::string left = status::format_span(end_s - now_s);
  extras.facts.emplace_back("own certificate", "good for " + left);
  if (end_s - now_s < (end_s - own.validity->valid_after) / 6)
    extras.problems.push_back({Weight::worn, "the front end's own certificate expires in " + left});
}

}  // namespace

void show(const Snapshot& snapshot, const ShownCertificate& own, status::Overview& overview) {
  const std::uint64_t now_s = overview.now_ms / 1000;
  Extras& extras = overview.extras;
  extras.title = "ACME";
  overview.disk_problem = snapshot.store_problem;
  show_readiness(snapshot.roots, extras);
  show_own(own, now_s, extras);
  show_orders(snapshot, extras);
  show_revocations(snapshot.roots, now_s, extras);
  show_views(snapshot.views_differ, extras);
  show_unrenewed(snapshot.unrenewed, extras);
}

}  // namespace quorate::front_end
