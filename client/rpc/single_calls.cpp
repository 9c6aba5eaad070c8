#include "client/rpc/single_calls.h"
#include "client/rpc/connection.h"

#include <limits>

#include "client/rpc/answer.h"
#include "client/rpc/round.h"
#include "proto/wire/decode.h"

namespace quorate::rpc {
namespace {

// What to fetch. On `quorate/1` a root has one ceremony, which is known by its id alone.
std::optional<ceremony::Id> ceremony_of(const wire::v1::Answer& answer, const Link& link,
                                        const ceremony::EpochRecord& record) {
  if (!answer.has_description()) return std::nullopt;
  if (link.protocol() != encoding::Protocol::v1) return record.transcript;
  const Result<Description> description = decode(answer.description(), link.node());
  if (!description) return std::nullopt;
  for (const DescribedCeremony& described : description->ceremonies) {
    if (described.state == wire::CeremonyState::active && described.proposal.root == record.root) {
      return ceremony::id(described.proposal);
    }
  }
  return std::nullopt;
}

Result<std::vector<wire::PendingRequest>> pending_in(const Result<wire::v1::Answer>& answer) {
  if (!answer) return Unexpected<Error>(answer.error());
  QUORATE_CHECK(expect_body(*answer, wire::v1::Answer::kLetters));
  return wire::decode(answer->letters());
}

Result<std::uint32_t> pass_in(const Result<wire::v1::Answer>& answer) {
  if (!answer) return Unexpected<Error>(answer.error());
  QUORATE_CHECK(expect_body(*answer, wire::v1::Answer::kPass));
  return answer->pass().lasts_s();
}

}  // namespace

Result<ceremony::SignedTranscript> fetch_certificate(NodeConnections& quorum,
                                                     const std::vector<Link*>& nodes,
                                                     const ceremony::EpochRecord& record,
                                                     Milliseconds timeout) {
  std::vector<Question> questions;
  for (Link* const link : nodes) {
    wire::v1::Ask call;
    call.mutable_describe();
    questions.push_back({link, std::move(call)});
  }
  const auto described = call_all(quorum, std::move(questions), timeout, WaitPolicy::first_failure);
  std::vector<Question> fetches;
  for (std::size_t i = 0; i < described.size(); ++i) {
    if (!described[i]) continue;
    const auto id = ceremony_of(*described[i], *nodes[i], record);
    if (id) fetches.push_back({nodes[i], ceremony_call(ceremony::call::Fetch{*id})});
  }
  const frost::Identifier anybody = record.members.members.front().index;
  for (const auto& answer :
       call_all(quorum, std::move(fetches), timeout, WaitPolicy::first_failure)) {
    if (!answer) continue;
    const ceremony::Event event = ceremony_event(anybody, *answer);
    const auto* known = std::get_if<ceremony::KnownArrived>(&event);
    if (known == nullptr) continue;
    const auto certified = ceremony::verify(known->known);
    if (certified && *certified == record) return known->known;
  }
  return fail(Code::evidence_missing,
              "no node that was asked sent this client a valid signed transcript for the current "
              "epoch of the root " +
                  record.root);
}

std::vector<NodeTrustDocument> query_trust_documents(NodeConnections& quorum,
                                                     const TrustDocumentQuery& wanted,
                                                     Milliseconds timeout) {
  ConnectedNodes connected(quorum, timeout);
  auto answers = connected.fetch_document(connected.all(), wanted);
  std::vector<NodeTrustDocument> out;
  for (std::size_t i = 0; i < answers.size(); ++i)
    out.push_back({quorum.links()[i]->node(), std::move(answers[i])});
  return out;
}

std::vector<NodeTaken> publish(NodeConnections& quorum, const std::vector<home::RosterNode>& nodes,
                               const attestation::Envelope& envelope, Milliseconds timeout) {
  std::vector<home::Node> targets;
  targets.reserve(nodes.size());
  for (const home::RosterNode& node : nodes) targets.push_back({node.name, node.identity});
  auto answers = ConnectedNodes(quorum, timeout).publish(targets, envelope);
  std::vector<NodeTaken> out;
  for (std::size_t i = 0; i < answers.size(); ++i) out.push_back({nodes[i], std::move(answers[i])});
  return out;
}

std::vector<NodeInbox> query_inboxes(NodeConnections& quorum,
                                     const std::vector<NodeDescription>& described,
                                     const InboxCall& call, Milliseconds timeout) {
  std::vector<NodeInbox> out;
  std::vector<Question> questions;
  std::vector<std::size_t> indexes;
  for (const auto& [node, description] : described) {
    out.push_back(
        {node, fail(Code::unknown_kind,
                    "its release does not store requests for approvers; upgrade that node")});
    Link* const link = quorum.find(node.identity);
    if (!description) {
      out.back().pending_requests = Unexpected<Error>(description.error());
    } else if (link != nullptr && description->features.contains(encoding::inbox_feature)) {
      questions.push_back({link, home::inbox_message(call)});
      indexes.push_back(out.size() - 1);
    }
  }
  const Answers answers =
      call_all(quorum, std::move(questions), timeout, WaitPolicy::first_failure);
  for (std::size_t i = 0; i < answers.size(); ++i)
    out[indexes[i]].pending_requests = pending_in(answers[i]);
  return out;
}

std::vector<NodePass> visit(NodeConnections& quorum, const std::vector<NodeDescription>& described,
                            ByteView request, Milliseconds timeout) {
  wire::v1::Ask call;
  call.mutable_visit()->set_request(wire::field(request));
  std::vector<NodePass> out;
  std::vector<Question> questions;
  std::vector<std::size_t> indexes;
  for (const auto& [node, description] : described) {
    out.push_back({node, std::numeric_limits<std::uint32_t>::max()});
    Link* const link = quorum.find(node.identity);
    if (!description) {
      out.back().lasts_s = Unexpected<Error>(description.error());
    } else if (!description->details || !description->details->caller.is_guest()) {
      continue;  // a release without details describes itself to its own clients only
    } else if (link == nullptr || !description->features.contains(encoding::guests_feature)) {
      out.back().lasts_s = fail(Code::unknown_kind,
                                "its release does not support guests; its operator must upgrade "
                                "it, or admit this client");
    } else {
      questions.push_back({link, call});
      indexes.push_back(out.size() - 1);
    }
  }
  const Answers answers =
      call_all(quorum, std::move(questions), timeout, WaitPolicy::first_failure);
  for (std::size_t i = 0; i < answers.size(); ++i) out[indexes[i]].lasts_s = pass_in(answers[i]);
  return out;
}

std::vector<home::Node> ConnectedNodes::all() const {
  std::vector<home::Node> all;
  for (const auto& link : quorum_.links())
    all.push_back({link->node().name, link->node().identity});
  return all;
}

std::vector<NodeDescription> ConnectedNodes::describe() {
  wire::v1::Ask message;
  message.mutable_describe();
  return descriptions(quorum_, call(all(), message));
}

ConnectedNodes::Answers ConnectedNodes::carry(std::span<const home::Node> targets,
                                              const wire::v1::Ask& call) {
  constexpr double max_timeouts = 9;
  constexpr std::uint64_t period_ms = 300'000;
  const bool is_limited = call.has_held() || call.has_publish();
  const std::uint64_t now_ms = NodeConnections::now_ms();
  std::vector<Question> questions;
  std::vector<std::pair<std::size_t, Link::Waited*>> recipients;  // of each question
  for (std::size_t i = 0; i < targets.size(); ++i) {
    Link* const link = quorum_.find(targets[i].identity);
    Link::Waited& waited = link->waited();
    if (waited.since_ms == 0 || now_ms - waited.since_ms >= period_ms) waited = {now_ms, 0};
    if (is_limited && waited.timeouts >= max_timeouts) continue;
    questions.push_back({link, call});
    recipients.emplace_back(i, &waited);
  }
  std::optional<Answers> responses;
  const Round round(quorum_, std::move(questions), {timeout_, WaitPolicy::first_failure, enough_},
                    [&](Answers settled) { responses = std::move(settled); });
  quorum_.run_until([&] { return responses.has_value(); });
  Answers all(targets.size(),
              fail(Code::timed_out, "it answers too slowly; allow more time with --timeout"));
  for (std::size_t i = 0; i < recipients.size(); ++i) {
    const auto& [index, waited] = recipients[i];
    all[index] = std::move((*responses)[i]);
    if (is_limited)
      waited->timeouts += static_cast<double>(round.waited_ms(i)) /
                          std::max(1.0, static_cast<double>(timeout_.count()));
  }
  return all;
}

home::QuorumSnapshot snapshot_of(std::vector<ceremony::EpochRecord> roots,
                                 const std::vector<NodeDescription>& answers) {
  home::QuorumSnapshot quorum_snapshot{std::move(roots), {}};
  for (const auto& [node, description] : answers) {
    home::NodeSnapshot& snapshot =
        quorum_snapshot.nodes.emplace_back(home::NodeSnapshot{{node.name, node.identity}});
    if (!description) {
      snapshot.problem = description.error();
      continue;
    }
    snapshot.has_revocation = description->features.contains(encoding::revocation_feature);
    snapshot.has_batches = description->features.contains(encoding::batches_feature);
    snapshot.overlooks_addresses = description->details && !description->details->logins.empty() &&
                                   !description->features.contains(encoding::addresses_feature);
    for (const DescribedRoot& root : description->roots)
      snapshot.roots.push_back({root.record, root.state, root.lifecycle.handovers});
  }
  return quorum_snapshot;
}

Result<std::string> fetch_offer(const home::Address& address, const ed25519::SigningKey& identity,
                                Milliseconds timeout) {
  QUORATE_TRY(const io::TlsContext context, io::TlsContext::make(io::TlsRole::client, identity));
  boost::asio::io_context loop;
  Result<wire::v1::Answer> response = fail(Code::unreachable, address.text() + " gave no answer");
  std::shared_ptr<Connection> connection;
  const auto finish = [&](Result<wire::v1::Answer> result) {
    response = std::move(result);
    connection->close();
  };
  connection = Connection::open(loop, context, {address.host, address.port, std::nullopt}, {},
                                [&](const Status& opened) {
                                  if (!opened) return finish(Unexpected(opened.error()));
                                  wire::v1::Ask call;
                                  call.mutable_describe();
                                  connection->call(std::move(call), timeout, finish);
                                });
  loop.run();
  if (!response && response.error().code != Code::not_pinned) return Unexpected(response.error());
  if (!response || response->description().details().offer().empty())
    return fail(Code::unreachable, "the node at " + address.text() +
                                       " is not being set up: its operator has not run `quorate "
                                       "setup quorum` yet, or its set-up is over");
  return response->description().details().offer();
}

}  // namespace quorate::rpc
