#include "sim/scenarios/years/life.h"

#include "node/ledger/migration.h"
#include "proto/ledger/checkpoint.h"
#include "sim/scenarios/commands/roots.h"
#include "sim/world/files.h"

namespace quorate::sim::years {
namespace {

constexpr const char* root_name = "old-ssh";
constexpr const char* requester = "yvonne";  // and her client
constexpr std::size_t all_slices = 1000;

std::string age_line(const std::string& key, std::uint64_t days) {
  return days == 0 ? "" : key + " = \"" + std::to_string(days) + "d\"\n";
}

}  // namespace

Life::Life(Cluster& its_cluster, Host its_host, const Settings& settings)
    : cluster(its_cluster),
      host(its_host),
      node(cluster.node(host)),
      wishes(cluster, root_name),
      settings_(settings),
      oracle_(cluster, host, settings.keep_texts_days * day_s) {
  cluster.reserved.insert(host);
  // No run comes near the limit. It is there to be charged.
  const NodeTexts texts{age_line("archive_after", settings.archive_after_days) +
                            age_line("keep_texts", settings.keep_texts_days),
                        cluster.client_tables({requester}),
                        cluster.person_tables({requester}) + group_table("elders", {requester}) +
                            wishes.profile("old", "elders") +
                            "limits = { per_requester = \"1000/1d\" }\n"};
  for (Host each = 0; each < cluster.size(); ++each) cluster.write(each, "years", texts);
}

void Life::prepare() {
  Home home{requester};
  if (!create_root(cluster, home, root_name, "ssh-user-ca"))
    cluster.violate("P5", "root old-ssh is not made in peace");
}

void Life::judged(NodeHost& judge, std::span<const quorate::node::Asked> asks,
                  std::span<const std::optional<quorate::node::Answer>> answers) {
  for (std::size_t i = 0; i < asks.size() && &judge == &node; ++i) {
    if (std::holds_alternative<quorate::node::Publish>(asks[i].ask) ||
        std::holds_alternative<quorate::node::Take>(asks[i].ask))
      oracle_.lists_changed();
    const auto* const partial =
        answers[i] ? std::get_if<quorate::node::PartialAnswer>(&*answers[i]) : nullptr;
    if (partial == nullptr) continue;
    const auto& ask = std::get<quorate::node::SignAsk>(asks[i].ask);
    const Wish* const wish = wishes.find(ask.request);
    if (wish == nullptr) continue;
    cluster.say(node.name(), "signs " + wish->name());
    oracle_.approved(*wish, partial->verdict);
    oracle_.check_serials(ask.root);
  }
}

void Life::failed_to_start(NodeHost& which, const Error& why) {
  if (why.code == Code::clock_behind) cluster.count("starts refused for the clock");
  if (why.code == Code::ledger_rewritten && which.is_honest())
    cluster.violate("P11", which.name() + " does not start: " + why.message);
}

bool Life::is_well_since(Time since) {
  return !may_disk_fail && cluster.is_well_since(host, since, "years");
}

// --- time

void Life::set_clock(std::uint64_t unix_s) {
  const std::int64_t ahead_s =
      static_cast<std::int64_t>(unix_s) - static_cast<std::int64_t>(cluster.now_s());
  if (ahead_s == 0 && !node.clock.is_wrong()) return;
  node.clock.set_right();
  node.clock.jump_ms(ahead_s * 1000);
  cluster.say(node.name(), "!! its clock is wrong by " + std::to_string(ahead_s) + " s");
}

void Life::pass(std::uint64_t seconds, std::uint64_t steps) {
  for (std::uint64_t step = 0; step < steps; ++step) {
    cluster.pass(seconds / steps * second);
    const std::size_t crashes = node.crashes();
    if (node.tidy_up(all_slices, settings_.log_pages) && crashes == node.crashes())
      cluster.violate("P5", node.name() + " does not end its upkeep");
  }
}

// --- requests

const Wish& Life::new_wish(std::uint64_t from_s, std::uint64_t serial) {
  return wishes.add(requester, "old", from_s, serial);
}

bool Life::serve(const Wish& wish) {
  if (!node.is_up()) cluster.pass(minute);
  const Time begun = cluster.now();
  const Cluster::Reply reply =
      cluster.sign_alone(host, requester, cluster.newest(root_name), wish.request);
  const auto* const refused = reply ? std::get_if<quorate::node::Refused>(&*reply) : nullptr;
  if (refused == nullptr) return reply.has_value();
  const Error& why = refused->refusal.error;
  if (why.code == Code::serial_taken) cluster.count("serials refused");
  if (is_well_since(begun)) oracle_.refused(wish, why);
  if (why.code == Code::clock_behind && !node.clock.is_wrong()) {
    repair_disk();
    (void)node.stop();
    start();
  }
  return false;
}

// --- the operator

void Life::start(quorate::node::ClockWord word) {
  node.disk.set_capacity(std::nullopt);
  const Time begun = cluster.now();
  if (word == quorate::node::ClockWord::given) cluster.count("starts with --accept-clock");
  node.start(word);
  cluster.wait_until([&] { return node.is_up() || cluster.now() - begun > minute; });
  if (!node.is_up() && is_well_since(begun)) cluster.violate("P5", node.name() + " does not start");
}

void Life::downgrade() {
  (void)node.stop();
  cluster.say(node.name(), "$ database downgrade");
  const std::size_t crashes = node.crashes();
  const Status downgraded = node.change_store([&](store::Store& store) -> Status {
    QUORATE_TRY(const auto opened,
                ledger::Ledger::open(store.database(), record::origin_of("sim", node.name()),
                                     node.identity().public_key()));
    QUORATE_CHECK(quorate::node::migration::downgrade(store, *opened, node.identity(),
                                                      [](std::uint64_t, std::uint64_t) {}));
    return Done{};
  });
  if (downgraded) return cluster.count("downgrades");
  const Error& why = downgraded.error();
  if (crashes != node.crashes() || !is_well_since(cluster.now()) ||
      (why.code == Code::usage && (!node.disk.names_in("/archive").empty() ||
                                   why.message.find("holds a batch") != std::string::npos)))
    return;
  cluster.violate(why.code == Code::ledger_rewritten ? "P11" : "P5",
                  node.name() + " is not downgraded: " + why.message);
}

void Life::repair_disk() {
  node.disk.crash_at(0);
  node.disk.fail_syncs(0);
  node.disk.set_capacity(std::nullopt);
  may_disk_fail = false;
}

void Life::settle() {
  node.crash(Cut::drop, true);
  start();
  if (!serve(new_wish(cluster.now_s())) && !serve(wishes.all().back()))
    cluster.violate("P5", "all faults have ended, and " + node.name() + " does not sign");
  if (!node.is_up()) return;
  cluster.counts["statements erased"] += oracle_.check_statements();
  cluster.counts["segments"] += segments();
}

}  // namespace quorate::sim::years
