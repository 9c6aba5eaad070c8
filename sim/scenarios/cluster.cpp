#include "sim/scenarios/cluster.h"

#include <algorithm>

#include "node/setup/folder.h"
#include "proto/statement/request.h"
#include "sim/world/client_host.h"

namespace quorate::sim {
namespace {

constexpr Time answer_timeout = 3 * second;
constexpr std::uint64_t signing_deadline_ms = 30'000;

std::vector<std::string> numbered(const char* kind, std::size_t count) {
  std::vector<std::string> out;
  for (std::size_t i = 0; i < count; ++i) out.push_back(kind + std::to_string(i + 1));
  return out;
}

std::vector<ed25519::Point> client_keys(Seed seed, std::size_t clients) {
  std::vector<ed25519::Point> keys;
  for (const std::string& name : numbered("client", clients))
    keys.push_back(identity_of(seed, name).public_key());
  keys.push_back(identity_of(seed, Cluster::rogue_client).public_key());
  return keys;
}

}  // namespace

Bytes request_of(const Person& person, const statement::Statement& statement) {
  const Bytes bytes = statement::encode(statement);
  return statement::encode(
      {bytes,
       {{statement::requester_evidence, person.sshsig(statement::requester_namespace, bytes)}}});
}

statement::Evidence approval_by(const Person& person, const statement::Request& request,
                                std::uint64_t now_s) {
  const auto body = statement::encode(statement::Approval{
      statement::request_id(request.statement), statement::parse(request.statement).value().root_id,
      now_s, now_s + 43'200, statement::shown_hash("")});
  Bytes data = person.sshsig(statement::approval_namespace, body);
  data.insert(data.begin(), body.begin(), body.end());
  return {statement::approval_evidence, std::move(data)};
}

Cluster::Cluster(Seed its_seed, const ClusterShape& its_shape, const std::string& profiles,
                 Trace::Reader reader, Trace::Watcher watcher)
    : seed(its_seed),
      shape(its_shape),
      world(seed, std::move(reader), observer, std::move(watcher)),
      setting(seed, numbered("node", shape.machines), client_keys(seed, shape.clients), profiles),
      entropy(seed, "clients/entropy"),
      delays_(seed, "moments/delays") {
  world.network.set_default_path({4 * millisecond, 2 * millisecond, one_in(2000)});
  for (const std::string& name : setting.nodes()) {
    NodePlan plan{name,
                  shape.has_timers ? setting.node_toml_with_timers(name) : setting.node_toml(name),
                  &setting.policy()};
    if (shape.has_workloads) {
      plan.list_limits = small_limits;
      plan.segments = small_segments;
    }
    NodeHost& added = nodes_.emplace_back(world, std::move(plan));
    nodes.push_back(&added);
    roster.push_back({name, added.identity().public_key(), added.host()});
  }
  for (const std::string& name : numbered("client", shape.clients))
    clients.push_back(&clients_.emplace_back(world, name, roster));
  desk_ = clients.front()->host();
}

// --- machines and people

Host Cluster::host_of(const ed25519::Point& wanted) const {
  return static_cast<Host>(std::ranges::find(roster, wanted, &RosterLine::identity) -
                           roster.begin());
}

Hosts Cluster::first_members() const {
  Hosts first;
  while (first.size() < shape.members) first.insert(first.size());
  return first;
}

Hosts Cluster::members_of(const EpochRecord& record) const {
  Hosts members;
  for (const ceremony::Member& member : record.members.members)
    members.insert(host_of(member.identity));
  return members;
}

const Person& Cluster::person(const std::string& person_name) {
  if (person_name == setting.administrator().name) return setting.administrator();
  if (!people_.contains(person_name))
    people_.emplace(person_name, Person{person_name, key_of(seed, person_name)});
  return people_.at(person_name);
}

std::string Cluster::client_tables(const std::vector<std::string>& names) {
  std::string toml;
  for (const std::string& name : names) toml += client_table(name, person(name).key.public_key());
  return toml;
}

std::string Cluster::person_tables(const std::vector<std::string>& people) {
  std::string toml;
  for (const std::string& person_name : people)
    toml += person_table({person_name, {person(person_name).line()}});
  return toml;
}

void Cluster::write(Host host, const std::string& workload, NodeTexts texts,
                    NodeHost::Reload reload) {
  texts_[host][workload] = std::move(texts);
  if (has_started_) read_files(host, reload);
}

void Cluster::read_files(Host host, NodeHost::Reload reload) {
  NodeTexts all{"", setting.node_toml_with_timers(name_of(host)), setting.policy_toml()};
  for (const auto& [workload, part] : texts_[host]) {
    all.settings += part.settings;
    all.tables += part.tables;
    all.policy += part.policy;
    all.people.insert(part.people.begin(), part.people.end());
    all.pinned_keys.insert(part.pinned_keys.begin(), part.pinned_keys.end());
  }
  all.people.insert({{"node.toml", all.settings + all.tables}, {"policy.toml", all.policy}});
  Result<setup::Folder> read = setup::parse_folder(std::move(all.people), all.pinned_keys);
  if (!read) return violate("P5", name_of(host) + " refuses its files: " + read.error().message);
  files_.push_back({std::move(read->config), std::move(read->policy)});
  node(host).change_files(files_.back(), reload);
}

void Cluster::start_nodes() {
  has_started_ = true;
  for (Host host = 0; host < size(); ++host) {
    if (texts_.contains(host)) read_files(host, NodeHost::Reload::later);
    node(host).start();
  }
}

ceremony::Plan Cluster::propose(const std::string& root, const std::string& purpose) {
  std::map<std::string, ed25519::Point> members;
  for (const Host host : first_members()) members.emplace(name_of(host), identity(host));
  return setting.propose(root, purpose, static_cast<std::uint16_t>(shape.threshold), members,
                         now_s());
}

// --- time

void Cluster::wait_for_moment() {
  const auto next = std::ranges::upper_bound(moments, now());
  const Time last = moments.empty() ? 0 : moments.back();
  const Time at =
      next != moments.end() ? *next : now() + between_moments - (now() - last) % between_moments;
  const Time within = delays_.chance(one_in(5)) ? 600 : 40;  // some meet the end of a long step
  pass(at - now() + delays_.below(within * millisecond));
}

void Cluster::wait_until(const std::function<bool()>& is_reached) {
  for (Time pause = 10 * millisecond; !is_reached() && !is_over(); pause += pause / 4)
    pass(std::min(pause, 5 * second));
}

// --- asking

void Cluster::send(Host host, const std::string& client, node::Call rpc,
                   NodeHost::Answered answered) {
  // Whether it may be signed is for the workload's own oracle to say.
  if (const auto* signing = std::get_if<node::SignCall>(&rpc))
    observer.may_be_signed(statement::decode_request(signing->request).value().statement);
  const auto once = [waiting =
                         std::make_shared<NodeHost::Answered>(std::move(answered))](Reply reply) {
    if (*waiting) std::exchange(*waiting, {})(std::move(reply));
  };
  world.queue.in(answer_timeout, [once] { once(std::nullopt); });
  const std::optional<Time> delay = way_to(host);
  if (!delay) return;
  const auto back = [this, host, once](Reply reply) {
    if (const auto* refused = reply ? std::get_if<node::Refused>(&*reply) : nullptr) {
      const Error& error = refused->refusal.error;
      world.trace.say(now(), name_of(host), [&] {
        return "refuses: " + std::string(name(error.code)) + ": " + error.message;
      });
    }
    world.trace.event(now(), name_of(host), reply ? std::to_string(reply->index()) : "no answer");
    if (const auto time = world.network.carry(node(host).host(), desk_))
      world.queue.in(*time, [once, reply = std::move(reply)]() mutable { once(std::move(reply)); });
  };
  node::ClientCall incoming{person(client).key.public_key(), std::move(rpc)};
  world.queue.in(*delay, [this, host, back, incoming = std::move(incoming)]() mutable {
    node(host).submit_call(std::move(incoming), back);
  });
}

Cluster::Reply Cluster::call(Host host, const std::string& client, node::Call rpc) {
  Reply reply;
  if (is_over()) return reply;
  world.fibers.wait(answer_timeout + second, [&](const Fibers::Wake& wake) {
    send(host, client, std::move(rpc), [&reply, wake](Reply response) {
      reply = std::move(response);
      wake();
    });
  });
  return reply;
}

Expected<Bytes, signing::Report> Cluster::sign(const EpochRecord& root, const Bytes& request,
                                               Bytes to_be_signed, const Carry& carry,
                                               const std::optional<Hosts>& among) {
  const Activities::Span span = world.activities.begin(Activity::signing);
  const Request told{0, root, statement::decode_request(request).value().statement, request,
                     to_be_signed};
  signing::Task task{
      root, "sim", {}, statement::request_id(told.statement), std::move(to_be_signed)};
  for (const ceremony::Member& member : root.members.members) {
    const Host host = host_of(member.identity);
    if (!among || among->contains(host)) task.names.emplace(member.index, name_of(host));
  }
  signing::Latencies latencies;
  auto core = signing::Coordinator::make(std::move(task), latencies).value();
  std::deque<signing::Event> events{signing::Start{}};
  const auto send_to = [&](frost::Identifier index, const node::Call& rpc) {
    const Reply reply = carry(host_of(told.root.members.find(index)->identity), rpc);
    events.push_back(reply ? signing_event(told.root, index, *reply)
                           : signing::Lost{index, "no answer"});
  };
  // One ask follows the other, so the core's clock counts only the time that it wants to wait.
  const auto& [root_id, epoch] = std::pair(root.root_id(), root.members.epoch);
  std::optional<std::uint64_t> wake_ms;
  for (std::uint64_t time_ms = 0;; events.pop_front()) {
    if (events.empty()) {
      const std::uint64_t due_ms = std::max(time_ms, wake_ms.value_or(signing_deadline_ms));
      const bool goes_on = std::exchange(wake_ms, {}) && due_ms < signing_deadline_ms;
      if (goes_on) pass((due_ms - time_ms) * millisecond);
      time_ms = due_ms;
      events.push_back(goes_on ? signing::Event(signing::Tick{}) : signing::Deadline{});
    }
    for (const signing::Action& action : core.handle(time_ms, events.front())) {
      if (const auto* commit = std::get_if<signing::RequestCommitments>(&action))
        send_to(commit->node, node::Commit{root_id, epoch, 1});
      if (const auto* one = std::get_if<signing::RequestPartial>(&action))
        send_to(one->node, node::SignCall{request, root_id, epoch, one->commitments});
      if (const auto* wake = std::get_if<signing::WakeAt>(&action)) wake_ms = wake->time_ms;
      if (const auto* done = std::get_if<signing::Finished>(&action)) {
        world.trace.event(now(), told.root.root, "signed", done->signature);
        observer.signed_by_quorum(*clients.front(), told, *done, 1);
        return done->signature;
      }
      if (const auto* failed = std::get_if<signing::Failed>(&action)) {
        observer.gave_up(*clients.front(), told, failed->report);
        return Unexpected(failed->report);
      }
    }
  }
}

node::SignCall Cluster::session_for(Host host, const frost::Commitment& own,
                                    const EpochRecord& root, Bytes request) {
  const auto any_point = [&] { return ed25519::SigningKey::draw(entropy).public_key(); };
  std::vector<frost::Commitment> session;
  std::size_t others = 0;
  for (const ceremony::Member& member : root.members.members) {
    if (member.identity == identity(host)) {
      session.push_back(own);
    } else if (++others < root.members.threshold) {
      session.push_back({member.index, any_point(), any_point()});
    }
  }
  return {std::move(request), root.root_id(), root.members.epoch, frost::encoded(session)};
}

Cluster::Reply Cluster::sign_alone(Host host, const std::string& client, const EpochRecord& root,
                                   Bytes request) {
  Reply committed = call(host, client, node::Commit{root.root_id(), root.members.epoch, 1});
  const auto* const own = committed ? std::get_if<node::Commitments>(&*committed) : nullptr;
  if (own == nullptr || own->pairs.empty()) return committed;
  count("requests to one member");
  return call(host, client, session_for(host, own->pairs.front(), root, std::move(request)));
}

// --- what is wrong, and who is revoked

bool Cluster::is_well_since(Host host, Time since, const std::string& except) {
  return node(host).is_honest() && std::ranges::none_of(disturbed_[host], [&](const auto& one) {
           return one.first != except && one.second >= since;
         });
}

Hosts Cluster::unwell_since(Time since) {
  Hosts unwell;
  for (Host host = 0; host < size(); ++host) {
    if (!is_well_since(host, since)) unwell.insert(host);
  }
  return unwell;
}

void Cluster::holds_entry(Host host, const std::string& person_name, std::uint64_t until_s) {
  entries_[{host, person_name}] = std::max(entries_[{host, person_name}], until_s);
}

bool Cluster::must_refuse(Host host, const std::string& person_name) const {
  const auto found = entries_.find({host, person_name});
  return found != entries_.end() && node(host).is_honest() &&
         found->second > node(host).latest_ms() / 1000 + hour_s;
}

// --- the record of the run

void Cluster::say(std::string_view actor, const std::string& text) {
  if (!world.fibers.is_ending()) world.trace.say(now(), actor, [&] { return text; });
}

// What a script meets after the first violation, when no node answers any more, is no further one.
void Cluster::violate(const std::string& property, const std::string& description) {
  if (is_over()) return;
  say("oracle", "BROKEN " + property + ": " + description);
  observer.violate(property, now(), description);
}

}  // namespace quorate::sim
