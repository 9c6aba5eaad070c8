#include "sim/scenarios/acme/looks.h"

namespace quorate::sim::orders {

void Looks::look(Host host, const char* client, const node::Look& what, NodeHost::Answered ended) {
  const Result<acme::Order> decoded = acme::decode_order(what.order);  // it may have no stamp
  if (!decoded) return cluster_.world.queue.in(0, [ended] { ended(std::nullopt); });
  const acme::Order& order = *decoded;
  const acme::OrderId id = acme::order_id(order);
  const std::uint64_t tag = ++last_tag_;
  looks_.emplace(tag, OpenLook{{host, id, what.place, order.terms.names.at(what.place),
                                order.terms.account, acme::token(id, what.place)},
                               order.terms,
                               std::move(ended)});
  const std::optional<Time> there = cluster_.way_to(host);
  if (!there) return cluster_.world.queue.in(second, [this, tag] { end(tag, std::nullopt); });
  const node::Asked asked{cluster_.person(client).key.public_key(), what, layout::Protocol::v3,
                          tag};
  cluster_.world.queue.in(*there, [this, asked] {
    carry_on(asked.tag,
             [&](node::Core& core, const node::Now& now) { return core.handle_acme(asked, now); });
  });
}

void Looks::end(std::uint64_t tag, const Cluster::Reply& answer) {
  const auto taken = looks_.extract(tag);
  if (taken.empty()) return;
  const OpenLook& open = taken.mapped();
  const std::string& who = cluster_.name_of(open.looking.node);
  if (const auto* refused = answer ? std::get_if<node::Refused>(&*answer) : nullptr) {
    cluster_.say(who, "refuses: " + refused->refusal.error.message);
    oracle_.reason_given(who, refused->refusal.error.message);
  } else if (answer) {
    cluster_.say(who, "sees " + x509::text(open.looking.name));
  }
  oracle_.look_ended(open.looking, open.terms);
  open.ended(answer);
}

// The actions are taken after each call into the core, so all probes belong to this look.
void Looks::carry_on(std::uint64_t tag,
                     const std::function<Cluster::Reply(node::Core&, const node::Now&)>& call) {
  if (!looks_.contains(tag)) return;
  OpenLook& open = looks_.at(tag);
  Cluster::Reply refused;
  node::LookActions actions;
  NodeHost& host = cluster_.node(open.looking.node);
  open.process = host.run(open.process, [&](NodeProcess& process, ProcessId, const node::Now& now) {
    refused = call(process.core(), now);
    actions = process.core().take_look_actions();
  });
  if (open.process == no_process) return end(tag, std::nullopt);
  if (refused) return end(tag, refused);
  for (const node::ProbeToSend& sent : actions.probes) {
    cluster_.world.trace.event(cluster_.now(), host.name(), "probe", probe::encode(sent.probe));
    oracle_.probe_sent(open.looking, sent.probe);
    Result<Bytes> answer = fail(Code::expired, "no answer");
    if (const auto given = internet_.answer(open.looking, sent.probe))
      answer = probe::encode(*given);
    cluster_.world.queue.in(answer ? delay() : sent.wait_ms * millisecond,
                            [this, tag, ticket = sent.ticket, answer] {
                              carry_on(tag, [&](node::Core& core, const node::Now& now) {
                                core.probed(ticket, answer, now);
                                return Cluster::Reply();
                              });
                            });
  }
  for (const node::EndedLook& over : actions.ended) end(over.tag, node::answer_of(over));
}

}  // namespace quorate::sim::orders
