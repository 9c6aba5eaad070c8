// A command from its first attempt to its last: resumed where it broke off, proposed anew where it is
// spoiled.

#include "client/ceremony/holder.h"
#include "sim/scenarios/operators/operators.h"

namespace quorate::sim {

using ceremony::Retirement;
using ceremony_leader::Begin;

void Operators::attempt(const Running& running) {
  if (is_stopped_) return;
  ++running->attempts;
  if (running->proposal || running->change.kind == Kind::import) return lead(running);
  running->client->catch_up(newest(running->root).record, patience,
                            [this, running] { lead(running); });
}

bool Operators::dies(Command& command) const {
  if (on_step) on_step();
  return ++command.steps == command.change.dies_at;
}

void Operators::lead(const Running& running) {
  const Begin begin = running->proposal ? Begin::resume : Begin::anew;
  if (begin == Begin::anew) running->proposal = propose(*running);
  if (!running->proposal) return;
  ceremony_leader::Plan plan = signed_plan(*running);
  if (running->attempts == 1) add_rival(running, plan);
  if (running->attempts == 1 && running->change.words_after > 0 && !plan.operator_word.empty()) {
    const ceremony::ask::Open accept{plan.proposal, plan.administrators,
                                     std::exchange(plan.operator_word, {})};
    world_.queue.in(running->change.words_after,
                    [this, accept] { clients_.back()->ask_all(accept, patience); });
  }
  LeaderHooks hooks;
  hooks.dies = [this, running] { return dies(*running); };
  hooks.ended = [this, running](const std::optional<CeremonyEnd>& end) { ended(running, end); };
  hooks.holder =
      [this, running](const std::vector<layout::Signed>& hellos) -> std::optional<layout::Signed> {
    if (!running->holders_deal) {
      const auto drawn =
          ceremony_leader::deal_key(*running->proposal, hellos, imported_key_, entropy_);
      if (dies(*running)) return std::nullopt;
      running->holders_deal = drawn.value();  // the leader has checked the hellos
    }
    return dies(*running) ? std::nullopt : running->holders_deal;
  };
  running->client->lead(std::move(plan), begin, patience, std::move(hooks));
}

void Operators::add_rival(const Running& running, const ceremony_leader::Plan& plan) {
  const Change& change = running->change;
  if (change.rival == Change::Rival::none) return;
  const Time delay = running->stream.below(80 * millisecond);
  ClientHost* other = running->client == clients_.front() ? clients_.back() : clients_.front();
  if (change.rival == Change::Rival::same_proposal || change.kind == Kind::import) {
    const Begin begin = running->stream.chance(percent(50)) ? Begin::resume : Begin::anew;
    world_.queue.in(delay, [other, plan, begin] { other->lead(plan, begin, patience); });
    return;
  }
  const Running rival = command({change.id + "/rival"});
  rival->root = running->root;
  rival->client = other;
  rival->attempts = most_attempts;
  if (rival->stream.chance(percent(70))) rival->change.kind = Kind::reshare;
  if (rival->stream.chance(percent(30))) rival->change.rival = change.rival;
  world_.queue.in(delay / 2, [this, rival] { lead(rival); });
}

void Operators::ended(const Running& running, const std::optional<CeremonyEnd>& end) {
  const Kind kind = running->change.kind;
  if (kind == Kind::import && end && ceremony_leader::may_destroy_key(*end)) {
    promises_.key_destroyed(*running->proposal, world_.queue.now());
  }
  if (end && std::holds_alternative<ceremony_leader::Finished>(*end)) {
    running->is_finished = true;
    if (is_stopped_) return;
    ++finished_[std::string(name(kind))];
    if (kind == Kind::eviction) expose_others(*running);
    if (kind != Kind::import) return;
    // The same command goes on, and may still be killed.
    running->change.kind = Kind::timed_refresh;
    running->proposal.reset();
    running->attempts = 0;
    return attempt(running);
  }
  if (end) {
    const ceremony_leader::Report& report = std::get<ceremony_leader::Failed>(*end).report;
    running->problem = report.error.message;
    if (report.is_spoiled || now_s() >= running->proposal->not_after) {
      running->proposal.reset();
      running->holders_deal.reset();
    }
  }
  if (running->attempts < most_attempts)
    world_.queue.in(running->change.pause, [this, running] { attempt(running); });
}

void Operators::send(ClientHost& client, const Retirement& word, std::function<void()> then) {
  const Person& person = setting_.administrator();
  ceremony::ask::Retire ask{
      encode(word), {}, person.sshsig(ceremony::operator_namespace, id(word))};
  if (word.what != Retirement::What::take_back)
    ask.administrators = {person.sshsig(ceremony::retire_namespace, ask.retirement)};
  // Twice: the connection to a node that lost its power is silent at first.
  const Activities::Span span = world_.activities.begin(Activity::retirement);
  client.ask_all(ask, patience, [&client, ask, span, then = std::move(then)] {
    client.ask_all(ask, patience, [span, then] {
      if (then) then();
    });
  });
}

void Operators::take_back(ClientHost& client, Retirement word) {
  promises_.taken_back(word);
  word.what = Retirement::What::take_back;
  send(client, word);
}

void Operators::turn_off(const Running& running) {
  const Kind kind = running->change.kind;
  Retirement word{Retirement::What::drill, newest(running->root).record.root_id(), now_s(),
                  now_s() + running->stream.log_uniform(30, 3600)};
  if (kind == Kind::retire) {
    word.what = Retirement::What::retire;
    promises_.retiring(running->root);
    return send(*running->client, word);
  }
  if (kind == Kind::take_back && running->stream.chance(percent(50))) {
    word.what = Retirement::What::retire;
    word.until = now_s() + 1000 * day / second;  // after every run
  }
  to_take_back_.push_back(word);
  send(*running->client, word, [this, running, kind, word] {
    ++finished_[std::string(name(kind))];
    if (kind != Kind::take_back) return;
    world_.queue.in(running->change.pause,
                    [this, running, word] { take_back(*running->client, word); });
  });
}

}  // namespace quorate::sim
