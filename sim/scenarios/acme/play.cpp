#include "sim/scenarios/acme/play.h"

#include <algorithm>
#include <array>

#include "sim/scenarios/acme/thief.h"

namespace quorate::sim::orders {
namespace {

Wish draw_wish(Stream& stream, const Internet& internet, Party party) {
  Wish wish{party, {}, acme::all_methods.at(stream.below(acme::all_methods.size()))};
  const bool is_by_dns =
      wish.method == acme::Method::dns_01 || wish.method == acme::Method::dns_persist_01;
  // The thief comes for the others' names as often as for his own.
  const bool is_theft = party == Party::thief && stream.chance(one_in(2));
  std::vector<const Site*> sites = internet.sites_of(is_theft ? Party::alice : party);
  stream.shuffle(sites);
  sites.resize(stream.chance(one_in(3)) ? 2 : 1);
  for (const Site* site : sites) {
    const x509::Name unusual = is_by_dns ? site->wildcard() : site->address_name();
    wish.names.push_back(stream.chance(one_in(4)) ? unusual : site->name());
  }
  if (stream.chance(one_in(4)))
    wish.revoker = stream.chance(one_in(2)) ? Wish::Revoker::account : Wish::Revoker::certified_key;
  return wish;
}

Cut draw_cut(Stream& stream) {
  return std::array{Cut::drop, Cut::keep, Cut::subset, Cut::torn}.at(stream.below(4));
}

// An order takes less than a second unless something is in its way, so the faults come early.
void plan_power_cuts(const Surroundings& around) {
  Stream stream(around.scene.seed, "acme/faults");
  for (std::uint64_t left = stream.below(4); left > 0; --left) {
    const Time wait = stream.log_uniform(50, 3000) * millisecond;
    const std::uint64_t n = stream.chance(one_in(2)) ? stream.log_uniform(1, 40) : 0;
    const Cut cut = draw_cut(stream);
    const Time downtime = stream.log_uniform(50, 8000) * millisecond;
    const Host host = stream.below(around.scene.shape.nodes);
    if (stream.chance(one_in(3))) {
      around.scene.queue.in(wait, [=] { around.quorum.cut_power(host, n, cut, downtime); });
    } else {
      around.scene.queue.in(wait, [=] { around.front.cut_power(n, cut, downtime); });
    }
  }
}

void wait_for(Scene& scene, const std::deque<Applicant>& applicants) {
  scene.run_until([&] { return std::ranges::all_of(applicants, &Applicant::is_done); });
}

void check_what_lasts(const Surroundings& around, std::deque<Applicant>& applicants) {
  Scene& scene = around.scene;
  scene.pass(12 * second);  // every planned cut has come, and is over
  scene.run_until([&] { return around.front.is_up() || scene.is_broken(); });
  around.front.cut_power(0, Cut::drop, second);
  scene.pass(2 * second);
  if (scene.is_broken()) return;
  for (Applicant& applicant : applicants) applicant.look_again();
  wait_for(scene, applicants);
  const std::size_t waiting = around.front.run_timer();
  around.oracle.check_promised_revocations();
  if (waiting == 0) return;
  scene.pass(61 * second);
  if (around.front.run_timer() > 0)
    scene.violate("P5", "a revocation request still waits, though its certificate is on the list");
}

}  // namespace

Played play(Seed seed, Trace& trace) {
  Scene scene(seed, trace);
  Internet internet(scene);
  Oracle oracle(scene, internet);
  Quorum quorum(scene, internet, oracle);
  FrontEndHost front_host(scene, quorum, oracle);
  const Surroundings around{scene, internet, oracle, quorum, front_host};
  scene.pass(second);

  Stream stream(seed, "acme/play");
  std::deque<Applicant> applicants;
  for (const Party party : {Party::alice, Party::bob, Party::thief}) {
    if (party != Party::alice && !stream.chance(one_in(3))) continue;
    const Time wait = stream.below(300) * millisecond;
    applicants.emplace_back(around, draw_wish(stream, internet, party), wait);
  }
  plan_power_cuts(around);
  Thief thief(around);
  for (int left = 2; left > 0; --left) thief.attack();
  wait_for(scene, applicants);

  if (!scene.is_broken()) check_what_lasts(around, applicants);
  front_host.stop();
  if (stream.chance(one_in(4))) thief.revoke_foreign_certificate();
  if (stream.chance(one_in(8))) thief.date_order_ahead();
  return {std::move(scene.tally), scene.queue.events(), scene.queue.now(), scene.shape.nodes};
}

}  // namespace quorate::sim::orders
