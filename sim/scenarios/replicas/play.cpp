#include "sim/scenarios/replicas/play.h"

#include <array>

#include "node/replication/replica.h"
#include "sim/scenarios/commands/roots.h"
#include "sim/scenarios/replicas/faults.h"
#include "sim/world/setting.h"

namespace quorate::sim::replicated {
namespace {

constexpr Host replicated_host = 2;

NodeTexts texts_of(Cluster& cluster, const SampleRequests& samples, bool has_visitor) {
  std::vector<std::string> users{owner};
  users.insert(users.end(), colleagues.begin(), colleagues.end());
  users.insert(users.end(), leavers.begin(), leavers.end());
  if (has_visitor) users.emplace_back(visitor);
  return {"", cluster.client_tables({Site::client}),
          cluster.person_tables(users) + group_table("fleet", users) +
              samples.profile(open_profile, "fleet") + samples.profile(limited_profile, "fleet") +
              "limits = { per_requester = \"" + std::to_string(limit_a_day) + "/1d\" }\n"};
}

// Most faults do harm only in a particular order, so each scene is a short script. Before each, all
// replicas serve from one server.
class Scenes {
 public:
  Scenes(Cluster& cluster, SampleRequests& samples)
      : cluster_(cluster),
        samples_(samples),
        site_(cluster, replicated_host),
        clients_(site_, samples),
        drawn_(cluster.seed, "replicas/joining"),
        faults_(site_, clients_, drawn_) {}

  void begin() {
    cluster_.node(site_.host).start();
    faults_.heal();
    dump_ = site_.primary().copy();
    for (auto wanted = drawn_.between(2, max_replicas);
         site_.replicas().size() < wanted && !cluster_.is_over();)
      join();
    site_.is_hurried = false;
  }

  void play(const Stream& draws) {
    using Scene = void (Scenes::*)();
    constexpr std::array<Scene, 18> scenes = {
        &Scenes::work,         &Scenes::ambush,        &Scenes::ambush,
        &Scenes::ambush,       &Scenes::exhaust_limit, &Scenes::reuse_nonce,
        &Scenes::revoke,       &Scenes::refresh,       &Scenes::restart_server,
        &Scenes::cancel_waits, &Scenes::lag_behind,    &Scenes::lag_behind,
        &Scenes::restore_dump, &Scenes::lose_replica,  &Scenes::change_members,
        &Scenes::change_rules, &Scenes::set_clock,     &Scenes::restart_each};
    drawn_ = draws;
    cluster_.wait_for_moment();
    cluster_.disturb(site_.host, "replicas", never);
    if (drawn_.chance(one_in(5))) dump_ = site_.primary().copy();
    (this->*scenes.at(drawn_.below(scenes.size())))();
    faults_.heal();
    const Time healed = cluster_.now();
    Replica& replica = faults_.any_replica();
    if (clients_.sign(replica, {&clients_.new_sample(owner)}) == 0 && must_sign_since(healed))
      cluster_.violate("P5", "all faults have ended, and " + replica.name + " does not sign");
    cluster_.disturb(site_.host, "replicas", cluster_.now() + second);
  }

  void settle() {
    faults_.heal();
    (void)settle_root(cluster_, home_, root_name);
    for (Replica* const replica : site_.replicas()) {
      const Time start_time = cluster_.now();
      if (!clients_.get_certificate(*replica) && must_sign_since(start_time))
        cluster_.violate("P5", "all faults have ended, and " + replica->name +
                                   " makes no signature with the other members");
    }
    if (!cluster_.is_over()) clients_.audit(faults_.any_replica());
  }

  void hear(const node::Answer& answer) { site_.oracle.leaves(answer, site_.shown_before()); }

 private:
  bool must_sign_since(Time since) {
    return cluster_.is_well_since(site_.host, since, "replicas") &&
           cluster_.roots.at(root_name).is_settled;
  }

  void maybe_troubled(Replica& replica, const std::function<void()>& work) {
    drawn_.chance(one_in(2)) ? faults_.trouble(replica, work) : work();
  }

  // A replica that is down may be started, and may meet a fault in its start.
  void work_for(std::uint64_t min_value, std::uint64_t max_value) {
    for (auto left = drawn_.between(min_value, max_value); left > 0; --left) {
      Replica& replica = faults_.any_replica();
      if (replica.is_up()) {
        maybe_troubled(replica, [&] { faults_.work_at(replica); });
      } else if (drawn_.chance(one_in(2))) {
        maybe_troubled(replica, [&] { site_.start(replica); });
      }
    }
  }

  // Twice, so that all who can give a proof have given it, and then serve if they think they may.
  void beat_and_sign() {
    for (int round = 0; round < 2; ++round) {
      for (Replica* const replica : site_.replicas()) site_.beat(*replica);
    }
    if (Replica* const replica = faults_.any_idle_replica())
      clients_.sign(*replica, {&clients_.new_sample(owner)});
  }

  // --- work

  void work() { work_for(4, 10); }

  // While the other workloads ask, and after a long pause while the keeper prunes and archives.
  void ambush() {
    for (Replica* const replica : site_.replicas()) faults_.ambush(*replica);
    for (int round = 0; round < 12; ++round) {
      for (Replica* const replica : site_.replicas()) site_.beat(*replica);
      cluster_.pass(25 * millisecond);
    }
    for (Replica* const replica : site_.replicas()) Faults::disarm(*replica);
  }

  void exhaust_limit() {
    const char* const person = colleagues.at(limits_exhausted_++ % colleagues.size());
    const bool is_calm = drawn_.chance(one_in(2));
    for (std::size_t turn = 0; turn < limit_a_day + 3; ++turn) {
      Replica& replica = *site_.replicas().at(turn % site_.replicas().size());
      const auto call = [&] {
        clients_.sign(replica, {&clients_.new_sample(person, limited_profile)});
      };
      is_calm ? call() : maybe_troubled(replica, call);
      site_.start(replica);
    }
  }

  // The client brings one commitment with several requests, to whichever replica.
  void reuse_nonce() {
    Replica& first = faults_.any_replica();
    const std::vector<Session> sessions = clients_.open_sessions(first, 1);
    const auto call = [&](Replica& replica) {
      clients_.sign(replica, {&clients_.new_sample(owner)}, sessions);
    };
    faults_.trouble(first, [&] { call(first); }, call);
    site_.start(first);
    for (Replica* const replica : site_.replicas()) call(*replica);
  }

  // A list adds no leaf, so only a row of `change` shows that a database has lost it.
  void revoke() {
    clients_.make_next_list();
    const Copy before = site_.primary().copy();
    Replica& first = faults_.any_replica();
    maybe_troubled(first, [&] { clients_.publish(first); });
    if (drawn_.chance(one_in(2))) lose_commits_since(before);
    request_leavers();
    faults_.heal();
    const Time healed = cluster_.now();
    if (!clients_.publish(faults_.any_replica()) && must_sign_since(healed))
      site_.oracle.violate("P5", "all faults have ended, and a revocation list is refused");
    cluster_.count("lists at replicas");
    request_leavers();
  }

  void request_leavers() {
    for (Replica* const replica : site_.replicas()) {
      std::vector<const SampleRequest*> batch;
      for (const char* const leaver : leavers) batch.push_back(&clients_.new_sample(leaver));
      clients_.sign(*replica, batch);
    }
  }

  void refresh() {
    std::vector<std::vector<Session>> of_old_epoch;
    for (Replica* const replica : site_.replicas())
      of_old_epoch.push_back(clients_.open_sessions(*replica, 1));
    Fate fate{.is_at_once = true};
    fate.via[site_.host] = [this](const ceremony::Call& step) { return carry(step); };
    if (!sim::refresh(cluster_, home_, root_name, std::move(fate))) return;
    site_.oracle.epoch_began(cluster_.newest(root_name).members.epoch);
    cluster_.count("refreshes of replicas");
    for (std::size_t i = 0; i < of_old_epoch.size(); ++i)
      clients_.sign(*site_.replicas().at(i), {&clients_.new_sample(owner)}, of_old_epoch[i]);
  }

  // Each step is sent at least twice. The leader gets the answer that comes when all is well again.
  std::optional<node::Answer> carry(const ceremony::Call& step) {
    const auto& led = cluster_.roots.at(root_name).unfinished;
    const std::uint64_t ceremony = led ? led->target.epoch : 0;
    if (cluster_.is_over()) return std::nullopt;
    const auto send = [&](Replica& replica) { clients_.send_step(replica, ceremony, step); };
    Replica& first = faults_.any_replica();
    const auto send_first = [&] { send(first); };
    const Copy before = site_.primary().copy();
    const std::uint64_t choice = drawn_.below(6);
    if (choice < 2) {
      faults_.race(first, send_first, send);
    } else if (choice < 4) {
      faults_.trouble(first, send_first, send);
    } else if (choice == 4) {
      maybe_troubled(first, send_first);
      lose_commits_since(before);
      send(faults_.any_replica());
    } else {
      site_.primary().lose_standby();
      send_first();
      send(faults_.any_replica());
      faults_.fail_over();
    }
    faults_.heal();
    return clients_.send_step(faults_.any_replica(), ceremony, step);
  }

  // --- servers

  void restart_server() {
    if (drawn_.chance(one_in(2))) site_.kill(faults_.any_replica());
    cluster_.count("server outages");
    cluster_.say(site_.primary().name(), "stops");
    site_.primary().stop();
    work_for(1, 3);
    cluster_.pass(drawn_.log_uniform(100, 60'000) * millisecond);
    for (Replica* const replica : site_.replicas()) site_.beat(*replica);
    cluster_.say(site_.primary().name(), "starts");
    site_.primary().start();
    work_for(2, 6);
  }

  // One replica's verdict is visible, and not on the standby. Another replica is asked what it
  // sees.
  void cancel_waits() {
    Replica& first = faults_.any_replica();
    const std::vector<Session> sessions = clients_.open_sessions(first, 1);
    const SampleRequest& sample = clients_.new_sample(owner);
    cluster_.count("cancelled waits");
    cluster_.say(site_.primary().name(), "loses its standby, and each wait for it is cancelled");
    site_.primary().lose_standby();
    clients_.sign(first, {&sample}, sessions);
    if (drawn_.chance(one_in(2))) {
      cluster_.say(site_.primary().name(), "has its standby again");
      site_.primary().regain_standby();
    }
    for (Replica* const replica : site_.replicas()) {
      if (replica == &first) continue;
      drawn_.chance(percent(75)) ? (void)clients_.describe(*replica)
                                 : (void)clients_.sign(*replica, {&sample});
    }
    if (drawn_.chance(percent(75))) faults_.fail_over();
    work_for(0, 4);
  }

  // The replica that knows the most may be the one that is down.
  void lose_commits_since(const Copy& copy) {
    if (drawn_.chance(one_in(3))) site_.kill(faults_.any_replica());
    faults_.fail_over_to(copy);
    beat_and_sign();
  }

  // Now and then a replica finds the other of the two servers.
  void wander() {
    for (auto left = drawn_.between(0, 4); left > 0; --left) {
      Replica& replica = faults_.any_replica();
      if (drawn_.chance(one_in(2))) {
        replica.reaches_former = !replica.reaches_former;
        cluster_.say(replica.name,
                     replica.reaches_former ? "reaches the former primary" : "reaches the primary");
        if (replica.is_up()) replica.connection->cut();
      }
      work_for(1, 3);
    }
  }

  void lag_behind() {
    const Copy lagging = site_.primary().copy();
    Replica& witness = faults_.any_replica();
    for (auto left = drawn_.between(0, 2); left > 0; --left)
      maybe_troubled(witness, [&] { faults_.work_at(witness); });
    if (drawn_.chance(one_in(2))) site_.kill(witness);
    lose_commits_since(lagging);
    wander();
  }

  void restore_dump() {
    cluster_.count("dumps restored");
    lose_commits_since(dump_);
    wander();
  }

  // --- replicas

  void join() {
    Replica& replica = site_.add_replica();
    cluster_.count("replicas added");
    cluster_.say(replica.name, "is a new replica");
    const Copy before = site_.primary().copy();
    maybe_troubled(replica, [&] { site_.start(replica); });
    work_for(0, 4);
    if (drawn_.chance(one_in(4))) lose_commits_since(before);
    faults_.heal();
  }

  // The operator accepts the loss only at a server that has never lost a commit.
  void strike_off(const Replica& dead) {
    cluster_.pass((replication::Replica::silent_ms + 1000) * millisecond);
    site_.primary().regain_standby();
    if (const Status struck = site_.strike_off(dead.name); !struck)
      return site_.oracle.violate("P5",
                                  "a dead replica is not struck off: " + struck.error().message);
    cluster_.count("replicas struck off");
    faults_.heal();
  }

  // It alone knows its last verdict.
  void lose_replica() {
    const Copy lagging = site_.primary().copy();
    Replica& dead = faults_.any_replica();
    clients_.sign(dead, {&clients_.new_sample(owner)});
    cluster_.say(dead.name, "is lost");
    site_.remove_replica(dead);
    if (drawn_.chance(one_in(2))) {
      faults_.fail_over_to(lagging);
      beat_and_sign();
      site_.return_to_former();
      site_.drop_former();
    } else if (drawn_.chance(one_in(2))) {
      faults_.restart_server();
    }
    work_for(0, 3);
    strike_off(dead);
    if (cluster_.is_over()) return;
    if (drawn_.chance(one_in(3))) {
      cluster_.count("replicas that came back");
      cluster_.say(dead.name, "is back after all");
      site_.take_back(dead);
    } else if (site_.replicas().size() < 2 || drawn_.chance(one_in(2))) {
      join();
    }
  }

  void change_members() { site_.replicas().size() < max_replicas ? join() : lose_replica(); }

  // As in an upgrade. The others go on after a stop record.
  void restart_each() {
    for (Replica* const replica : site_.replicas()) {
      maybe_troubled(*replica, [&] { site_.stop(*replica); });
      cluster_.count("stops");
      beat_and_sign();
      maybe_troubled(*replica, [&] { site_.start(*replica); });
    }
  }

  // One replica gets the new policy first. After its reload no other may sign by the old one.
  void change_rules() {
    faults_.heal();  // or one that has just been started would put its old files in force
    const bool dismisses = std::exchange(has_visitor_, !has_visitor_);
    site_.oracle.dismissed("");
    cluster_.write(site_.host, "replicas", texts_of(cluster_, samples_, has_visitor_),
                   NodeHost::Reload::later);
    Replica& first = faults_.any_replica();
    const std::uint64_t how = drawn_.below(4);
    if (how == 0) {
      site_.stop(first);
      site_.start(first);
    } else if (how == 1) {
      faults_.trouble(first, [&] { site_.reload(first); });
    } else {
      site_.reload(first);
      if (dismisses && first.loaded == &cluster_.node(site_.host).policy())
        site_.oracle.dismissed(visitor);
    }
    for (Replica* const replica : site_.replicas())
      clients_.sign(*replica, {&clients_.new_sample(visitor)});
    faults_.heal();
    if (dismisses) site_.oracle.dismissed(visitor);
  }

  // With a clock that is far off a replica must write nothing, or the auditor finds time going
  // back.
  void set_clock() {
    Replica& replica = faults_.any_replica();
    const auto off_s = static_cast<std::int64_t>(
        drawn_.chance(one_in(2)) ? drawn_.between(1, 50) : drawn_.log_uniform(600, 30 * day_s));
    replica.clock_ahead_s = drawn_.chance(one_in(2)) ? off_s : -off_s;
    cluster_.count("wrong clocks");
    cluster_.say(replica.name,
                 "its clock is wrong by " + std::to_string(replica.clock_ahead_s) + " s");
    clients_.sign(replica, {&clients_.new_sample(owner)});
    work_for(2, 6);
    replica.clock_ahead_s = 0;
    cluster_.say(replica.name, "its clock is right again");
    cluster_.pass(60'000 * millisecond);
  }

  Cluster& cluster_;
  SampleRequests& samples_;
  Site site_;
  Clients clients_;
  Stream drawn_;
  Faults faults_;
  Home home_{Site::client};
  Copy dump_;
  std::size_t limits_exhausted_ = 0;
  bool has_visitor_ = true;
};

class Play final : public Workload {
 public:
  explicit Play(Cluster& cluster) : cluster_(cluster), samples_(cluster, root_name) {
    cluster.reserved.insert(replicated_host);
    const NodeTexts texts = texts_of(cluster, samples_, true);
    for (Host host = 0; host < cluster.size(); ++host) {
      cluster.write(host, "replicas", texts);
      trust_lists(cluster.node(host),
                  {ssh::PublicKey::of(cluster.person(list_signer).key.public_key())})
          .value();
    }
  }

  // The node makes its roots on SQLite, and moves afterwards.
  void prepare() override {
    Home home{Site::client};
    if (!create_root(cluster_, home, root_name, "ssh-user-ca"))
      return cluster_.violate("P5", "root fleet-ssh is not made in peace");
    (void)cluster_.node(replicated_host).stop();
    scenes_.emplace(cluster_, samples_).begin();
  }
  void play(Stream& draws) override { scenes_->play(draws); }
  void settle() override { scenes_->settle(); }

  void judged(NodeHost& node, std::span<const node::ClientCall> /*asks*/,
              std::span<const std::optional<node::Answer>> answers) override {
    for (const auto& answer : answers) {
      if (answer && node.has_replicas()) scenes_->hear(*answer);
    }
  }

 private:
  Cluster& cluster_;
  SampleRequests samples_;
  std::optional<Scenes> scenes_;
};

}  // namespace

std::unique_ptr<Workload> make_workload(Cluster& cluster) {
  return std::make_unique<Play>(cluster);
}

}  // namespace quorate::sim::replicated
