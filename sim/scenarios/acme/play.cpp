#include "sim/scenarios/acme/play.h"

#include <algorithm>
#include <array>
#include <deque>

#include "sim/scenarios/acme/thief.h"
#include "sim/scenarios/commands/roots.h"

namespace quorate::sim::orders {
namespace {

Wanted draw_wish(Stream& stream, const Internet& internet, Party party) {
  Wanted wanted{party, {}, acme::all_methods.at(stream.below(acme::all_methods.size()))};
  const bool is_by_dns =
      wanted.method == acme::Method::dns_01 || wanted.method == acme::Method::dns_persist_01;
  // The thief comes for the others' names as often as for his own.
  const bool is_theft = party == Party::thief && stream.chance(one_in(2));
  std::vector<const Site*> sites = internet.sites_of(is_theft ? Party::alice : party);
  stream.shuffle(sites);
  sites.resize(stream.chance(one_in(3)) ? 2 : 1);
  for (const Site* site : sites) {
    const x509::Name unusual = is_by_dns ? site->wildcard() : site->address_name();
    wanted.names.push_back(stream.chance(one_in(4)) ? unusual : site->name());
  }
  if (stream.chance(one_in(4)))
    wanted.revoker =
        stream.chance(one_in(2)) ? Wanted::Revoker::account : Wanted::Revoker::certified_key;
  return wanted;
}

class Play final : public Workload {
 public:
  explicit Play(Cluster& cluster) : cluster_(cluster), shape_(cluster), internet_(cluster) {
    write_files(cluster, shape_);
    const std::string subscriber =
        acme::requester_name(internet_.account_of(Party::alice).account());
    cluster.revocable.insert(cluster.revocable.end(), 2, subscriber);
  }

  void prepare() override {
    if (!create_root(cluster_, home_, root_name, x509::root_purpose))
      return cluster_.violate("P5", "the root for ACME is not made in peace");
    front_.emplace(cluster_, shape_, validations_, oracle_);
  }

  void play(Stream& draws) override {
    cluster_.wait_for_moment();
    front_->set_idle(false);
    const std::size_t before = applicants_.size();
    for (const Party party : {Party::alice, Party::bob, Party::thief}) {
      if (party != Party::alice && !draws.chance(one_in(4))) continue;
      const Time wait = draws.below(100) * millisecond;
      applicants_.emplace_back(around(), draw_wish(draws, internet_, party), wait);
    }
    plan_power_cuts(draws);
    if (draws.chance(one_in(5))) change_root(draws);
    Thief thief(around(), draws);
    for (int left = 2; left > 0; --left) thief.attack();
    wait_for_applicants();
    if (draws.chance(one_in(2))) check_what_lasts(before);
    front_->set_idle(true);
    if (draws.chance(one_in(3))) thief.revoke_foreign_certificate();
    if (draws.chance(one_in(8))) thief.date_order_ahead();
  }

  // An owner gets a certificate, whatever has happened to the root.
  void settle() override {
    (void)settle_root(cluster_, home_, root_name);
    if (cluster_.roots.at(root_name).epochs.size() == 1) return;
    front_->learn_root();
    cluster_.wait_for_moment();
    front_->set_idle(false);
    applicants_.emplace_back(
        around(), Wanted{Party::bob, {internet_.site("db").name()}, acme::Method::http_01}, 0);
    wait_for_applicants();
    front_->set_idle(true);
  }

  void judged(NodeHost& node, std::span<const node::ClientCall> calls,
              std::span<const std::optional<node::Answer>> answers) override {
    for (std::size_t i = 0; i < calls.size() && front_; ++i) {
      const auto* const call = std::get_if<node::SignCall>(&calls[i].call);
      if (call == nullptr || !answers[i] || call->root != cluster_.newest(root_name).root_id())
        continue;
      if (const auto* refused = std::get_if<node::Refused>(&*answers[i])) {
        oracle_.reason_given(node.name(), refused->refusal.error.message);
      } else {
        oracle_.partial_given(cluster_.host_of(node.identity().public_key()), *call);
      }
    }
  }

 private:
  Surroundings around() { return {cluster_, shape_, internet_, oracle_, validations_, *front_}; }

  void wait_for_applicants() {
    cluster_.wait_until([&] { return std::ranges::all_of(applicants_, &Applicant::is_done); });
  }

  // An order takes less than a second unless something is in its way, so the faults come early.
  void plan_power_cuts(Stream& draws) {
    for (std::uint64_t left = draws.below(3); left > 0; --left) {
      const Time wait = draws.log_uniform(50, 3000) * millisecond;
      const std::uint64_t n = draws.chance(one_in(2)) ? draws.log_uniform(1, 40) : 0;
      const Cut cut = std::array{Cut::drop, Cut::keep, Cut::subset, Cut::torn}.at(draws.below(4));
      const Time downtime = draws.log_uniform(50, 8000) * millisecond;
      cluster_.world.queue.in(wait, [=, this] { front_->cut_power(n, cut, downtime); });
    }
  }

  // Beside the orders, a spare machine takes a member's place, or the shares are refreshed.
  void change_root(Stream& draws) {
    Hosts members = cluster_.members_of(cluster_.newest(root_name));
    const Host leaver = draws.below(cluster_.size());
    const Host newcomer = draws.below(cluster_.size());
    const bool replaces = !members.contains(newcomer) && members.erase(leaver) > 0;
    if (replaces) members.insert(newcomer);
    cluster_.world.fibers.start([=, this, refreshes = !replaces && draws.chance(one_in(2))] {
      if (cluster_.roots.at(root_name).leaders > 0) return;
      const Fate at_once{.is_at_once = true};
      refreshes ? refresh(cluster_, home_, root_name, at_once)
                : reshare(cluster_, home_, root_name, {members, cluster_.shape.threshold}, at_once);
      front_->learn_root();
    });
  }

  void check_what_lasts(std::size_t first_applicant) {
    cluster_.pass(12 * second);  // every planned cut has come, and is over
    cluster_.wait_until([&] { return front_->is_up(); });
    front_->cut_power(0, Cut::drop, second);
    cluster_.pass(2 * second);
    if (cluster_.is_over()) return;
    for (std::size_t i = first_applicant; i < applicants_.size(); ++i) applicants_[i].look_again();
    wait_for_applicants();
    const std::size_t waiting = front_->run_timer();
    oracle_.check_promised_revocations();
    if (waiting == 0) return;
    cluster_.pass(61 * second);
    if (front_->run_timer() > 0)
      cluster_.violate("P5",
                       "a revocation request still waits, though its certificate is on the list");
  }

  Cluster& cluster_;
  Shape shape_;
  Internet internet_;
  Oracle oracle_{cluster_, shape_, internet_};
  Validations validations_{cluster_, internet_, oracle_};
  std::optional<FrontEndHost> front_;
  Home home_{"pki"};
  std::deque<Applicant> applicants_;
};

}  // namespace

std::unique_ptr<Workload> make_workload(Cluster& cluster) {
  return std::make_unique<Play>(cluster);
}

}  // namespace quorate::sim::orders
