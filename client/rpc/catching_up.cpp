#include "client/rpc/catching_up.h"

#include <algorithm>

#include "client/rpc/answer.h"
#include "proto/wire/ceremony.h"

namespace quorate::driver {
namespace {

epochs::Search search_of(const NodeConnections& quorum, const ceremony::EpochRecord& known,
                         const std::vector<NodeDescription>& answers,
                         const CatchingUp::Terms& terms) {
  epochs::Search search{known, {}, {}, {}, terms.roster_size, terms.history_from};
  for (const auto& link : quorum.links()) {
    search.nodes.push_back(link->node().identity);
    if (link->node().is_learned) search.uncounted.insert(link->node().identity);
    if (link->problem()) search.lost.insert(link->node().identity);
  }
  for (const NodeDescription& answer : answers) {
    if (answer.description) {
      search.described.emplace(answer.node.identity, standing_of(*answer.description, known));
    } else {
      search.lost.insert(answer.node.identity);
    }
  }
  return search;
}

}  // namespace

epochs::Standing standing_of(const Description& description, const ceremony::EpochRecord& root) {
  epochs::Standing standing;
  standing.gives_certificates = description.protocol != layout::Protocol::v1;
  standing.takes_certificates = standing.gives_certificates;
  for (const DescribedRoot& own : description.roots) {
    if (own.record.root != root.root) continue;
    if (is_same_root(own.record, root)) standing.record = own.record;
    if (!standing.record || own.state == "retired") standing.takes_certificates = false;
    standing.forgotten_epoch = own.life.forgotten_epoch;
    break;
  }
  for (const DescribedCeremony& one : description.ceremonies) {
    if (one.state == "confirmed" && one.proposal.root == root.root &&
        one.proposal.target.epoch == standing.forgotten_epoch) {
      standing.forgotten_epoch = 0;  // that was another certificate of this number
    }
    const bool is_first = one.proposal.makes_key() || one.proposal.kind == ceremony::Kind::import;
    const bool has_confirmed = one.state == "confirmed" || one.state == "spoiled";
    if (is_first && has_confirmed && !standing.record && one.proposal.root == root.root)
      standing.confirmed_first.push_back(one.proposal.target);
    const bool is_open =
        one.state == "hello_sent" || one.state == "dealt" || one.state == "confirmed";
    if (!is_open || one.proposal.kind != ceremony::Kind::reshare || !check(one.proposal)) continue;
    ceremony::EpochRecord base = base_of(one.proposal);
    if (!is_same_root(base, root)) continue;
    if (!standing.unfinished_base || is_newer(*standing.unfinished_base, base)) {
      standing.unfinished_base = std::move(base);
    }
  }
  return standing;
}

wire::v1::Ask epochs_ask(const epochs::Question& question) {
  if (const auto* fetch = std::get_if<epochs::Fetch>(&question.what)) {
    return ceremony_ask(ceremony::ask::Fetch{fetch->transcript});
  }
  if (const auto* activate = std::get_if<epochs::Activate>(&question.what)) {
    return ceremony_ask(ceremony::ask::Activate{activate->certificate});
  }
  wire::v1::Ask ask;
  ask.mutable_describe();
  return ask;
}

epochs::Reply epochs_reply(const ceremony::EpochRecord& root, const home::RosterNode& node,
                           layout::Protocol protocol, const wire::v1::Answer& answer) {
  epochs::Reply reply{node.identity, epochs::Declined{}};
  if (answer.has_description()) {
    if (Result<Description> description = decode(answer.description(), node)) {
      description->protocol = protocol;
      reply.what = standing_of(*description, root);
    }
  } else if (answer.ceremony().has_known()) {
    if (auto known = wire::decode(answer.ceremony().known())) reply.what = *std::move(known);
  } else if (answer.has_ceremony()) {
    reply.what = epochs::Taken{};
  }
  return reply;
}

CatchingUp::CatchingUp(NodeConnections& quorum, const ceremony::EpochRecord& known,
                       std::vector<NodeDescription> answers, Terms terms,
                       std::function<void()> settled)
    : quorum_(quorum),
      answers_(std::move(answers)),
      core_(search_of(quorum, known, answers_, terms)),
      settled_(std::move(settled)),
      wake_(quorum.loop()),
      deadline_(quorum.loop()) {
  for (const auto& link : quorum_.links()) listen_to(*link);
  deadline_.after(terms.timeout, [this] { settle(); });
  // Before the first look, after which nothing may seem worth waiting for.
  introduce(known);
  for (const NodeDescription& answer : answers_) {
    if (!answer.description) continue;
    if (const auto own = standing_of(*answer.description, known).record) introduce(*own);
  }
  tell(epochs::Tick{});
}

CatchingUp::~CatchingUp() { quorum_.forget(0); }

void CatchingUp::listen_to(Link& link) {
  const ed25519::Point who = link.node().identity;
  link.listen({[this, who](const std::string&) { tell(epochs::Lost{who}); },
               [this, who] { tell(epochs::Reconnected{who}); }});
}

void CatchingUp::introduce(const ceremony::EpochRecord& record) {
  for (const home::RosterNode& node : quorum_.introduced(record))
    perform(core_.handle(NodeConnections::now_ms(), epochs::Introduced{node.identity, node.name}));
}

void CatchingUp::perform(const std::vector<epochs::Question>& questions) {
  for (const epochs::Question& question : questions) {
    Link& link = quorum_.reach(question.node);
    if (!link.is_heard_by(0)) listen_to(link);
    link.ask(epochs_ask(question),
             [this, &link](const wire::v1::Answer& answer) { on_answer(link, answer); });
  }
}

void CatchingUp::run() {
  quorum_.run_until([this] { return is_settled_; });
}

void CatchingUp::tell(const epochs::News& news) {
  if (is_settled_) return;
  const std::uint64_t now = NodeConnections::now_ms();
  perform(core_.handle(now, news));
  if (core_.is_settled()) {
    settle();
  } else if (const auto due = core_.wake_at()) {
    wake_.after(Milliseconds(*due - now), [this] { tell(epochs::Tick{}); });
  }
}

void CatchingUp::on_answer(const Link& link, const wire::v1::Answer& answer) {
  if (is_settled_) return;
  if (answer.has_description()) {
    NodeDescription said{link.node(), decode(answer.description(), link.node())};
    if (said.description) said.description->protocol = link.protocol();
    const auto before = std::ranges::find_if(answers_, [&](const NodeDescription& one) {
      return one.node.identity == link.node().identity;
    });
    if (before == answers_.end()) {
      answers_.push_back(std::move(said));
    } else {
      *before = std::move(said);
    }
  }
  const epochs::Reply reply = epochs_reply(core_.newest(), link.node(), link.protocol(), answer);
  const auto* const standing = std::get_if<epochs::Standing>(&reply.what);
  if (standing != nullptr && standing->record) introduce(*standing->record);
  tell(reply);
}

// By another turn of the loop: whoever is told may end this, and its links with it.
void CatchingUp::settle() {
  is_settled_ = true;
  wake_.cancel();
  deadline_.cancel();
  if (settled_) deadline_.after(Milliseconds(0), std::exchange(settled_, {}));
}

std::vector<NodeDescription> catch_up(NodeConnections& quorum, const ceremony::EpochRecord& known,
                                      std::vector<NodeDescription> answers, Milliseconds timeout) {
  CatchingUp catching_up(quorum, known, std::move(answers), {timeout});
  catching_up.run();
  return catching_up.answers();
}

}  // namespace quorate::driver
