#include "client/home/nodes.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "proto/ceremony/handover.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"

namespace quorate::home {

namespace v1 = wire::v1;

namespace {

Unexpected<Error> other_answer() {
  return fail(
      Code::malformed,
      "its response does not match the request; the node is faulty, or runs another release");
}

Status check_answer(const Result<v1::Answer>& answer, v1::Answer::BodyCase expected) {
  if (!answer) return Unexpected(answer.error());
  if (answer->has_refused()) {
    const v1::Refused& refused = answer->refused();
    return fail(code_of_number(refused.code()).value_or(Code::malformed),
                printable(refused.reason()));
  }
  if (answer->body_case() != expected) return other_answer();
  return Done{};
}

Result<TrustDocument> holding_in(const Result<v1::Answer>& answer,
                                 const TrustDocumentQuery& wanted) {
  QUORATE_CHECK(check_answer(answer, v1::Answer::kHolding));
  const v1::Holding& message = answer->holding();
  TrustDocument out{message.newest(), message.count()};
  if (!message.has_envelope()) return out;
  const v1::Publish& published = message.envelope();
  if (published.type() != wanted.type ||
      published.signatures_size() > static_cast<int>(attestation::signature_count_limit))
    return other_answer();
  out.envelope = attestation::Envelope{published.type(), wire::copied(published.payload()), {}};
  for (const std::string& signature : published.signatures())
    out.envelope->signatures.push_back({"", wire::copied(signature)});
  return out;
}

Result<std::uint64_t> published_in(const Result<v1::Answer>& answer) {
  QUORATE_CHECK(check_answer(answer, v1::Answer::kPublished));
  return answer->published().number();
}

Result<encoding::Signed> note_in(const Result<v1::Answer>& answer) {
  QUORATE_CHECK(check_answer(answer, v1::Answer::kNote));
  return wire::decode(answer->note());
}

Result<std::vector<encoding::Hash>> lacking_in(const Result<v1::Answer>& answer) {
  QUORATE_CHECK(check_answer(answer, v1::Answer::kLacking));
  const v1::Lacking& message = answer->lacking();
  if ((message.done() == 1) != message.parts().empty() ||
      message.parts_size() > static_cast<int>(ceremony::max_parts))
    return other_answer();
  std::vector<encoding::Hash> hashes;
  for (const std::string& part : message.parts()) {
    if (part.size() != sizeof(encoding::Hash)) return other_answer();
    std::ranges::copy(wire::view(part), hashes.emplace_back().begin());
  }
  return hashes;
}

v1::Ask give_call(const Reshare& reshare, ByteView part) {
  v1::Ask call;
  v1::Give& give = *call.mutable_give();
  give.set_root(wire::field(reshare.root_id));
  give.set_transcript(wire::field(reshare.transcript));
  give.set_part(wire::field(part));
  return call;
}

}  // namespace

Nodes::Answers Nodes::call(std::span<const Node> targets, const v1::Ask& call) {
  std::vector<Node> answering;
  for (const Node& node : targets) {
    if (!silent_.contains(node.identity)) answering.push_back(node);
  }
  Answers responses = answering.empty() ? Answers() : carry(answering, call);
  Answers all;
  auto next = responses.begin();
  for (const Node& node : targets) {
    if (silent_.contains(node.identity)) {
      all.emplace_back(fail(Code::timed_out, "it did not answer in time"));
      continue;
    }
    if (!*next && next->error().code == Code::timed_out) silent_.insert(node.identity);
    all.push_back(std::move(*next++));
  }
  return all;
}

std::vector<Result<TrustDocument>> Nodes::fetch_document(std::span<const Node> targets,
                                                         const TrustDocumentQuery& wanted) {
  v1::Ask message;
  v1::Held& query = *message.mutable_held();
  query.set_type(wanted.type);
  query.set_root(wire::field(wanted.root));
  query.set_number(wanted.number);
  query.set_place(wanted.document_index);
  std::vector<Result<TrustDocument>> out;
  for (const auto& answer : call(targets, message)) out.push_back(holding_in(answer, wanted));
  return out;
}

std::vector<Result<std::uint64_t>> Nodes::publish(std::span<const Node> targets,
                                                  const attestation::Envelope& envelope) {
  v1::Ask message;
  v1::Publish& publish = *message.mutable_publish();
  publish.set_type(envelope.payload_type);
  publish.set_payload(wire::field(envelope.payload));
  for (const attestation::EnvelopeSignature& signature : envelope.signatures)
    publish.add_signatures(wire::field(signature.sig));
  std::vector<Result<std::uint64_t>> out;
  for (const auto& answer : call(targets, message)) out.push_back(published_in(answer));
  return out;
}

std::vector<Result<encoding::Signed>> Nodes::give_notes(std::span<const Node> targets,
                                                        const Reshare& reshare) {
  std::vector<Result<encoding::Signed>> out;
  for (const auto& answer : call(targets, give_call(reshare, {}))) out.push_back(note_in(answer));
  return out;
}

Result<Bytes> Nodes::give_part(const Node& giver, const Reshare& reshare,
                               const encoding::Hash& part) {
  const Answers answers = call({&giver, 1}, give_call(reshare, part));
  QUORATE_CHECK(check_answer(answers.front(), v1::Answer::kPart));
  return wire::copied(answers.front()->part());
}

TakeResult Nodes::take(const Node& member, const Reshare& reshare,
                       std::span<const encoding::Signed> notes, ByteView part) {
  v1::Ask message;
  v1::Take& body = *message.mutable_take();
  body.set_root(wire::field(reshare.root_id));
  body.set_transcript(wire::field(reshare.transcript));
  for (const encoding::Signed& note : notes) *body.add_notes() = wire::message_of(note);
  body.set_part(wire::field(part));
  const Answers answers = call({&member, 1}, message);
  TakeResult out{lacking_in(answers.front())};
  if (answers.front() && answers.front()->refused().evidence_size() == 1) {
    if (auto note = wire::decode(answers.front()->refused().evidence(0)))
      out.wrong_note = *std::move(note);
  }
  return out;
}

Result<ceremony::SignedTranscript> Nodes::fetch_certificate(const Node& node,
                                                            const encoding::Hash& transcript) {
  v1::Ask message;
  message.mutable_ceremony()->set_fetch(wire::field(transcript));
  const Answers answers = call({&node, 1}, message);
  QUORATE_CHECK(check_answer(answers.front(), v1::Answer::kCeremony));
  return wire::decode(answers.front()->ceremony().known());
}

Status Nodes::activate(const Node& node, const ceremony::SignedTranscript& transcript) {
  v1::Ask message;
  *message.mutable_ceremony()->mutable_activate() = wire::message_of(transcript);
  return check_answer(call({&node, 1}, message).front(), v1::Answer::kCeremony);
}

v1::Ask inbox_message(const wire::InboxCall& call) {
  v1::Ask message;
  v1::Inbox& inbox = *message.mutable_inbox();
  inbox.set_id(wire::field(call.id));
  inbox.set_approved(wire::field(call.approved));
  if (call.decline) {
    inbox.mutable_decline()->set_reason(call.decline->reason);
    inbox.mutable_decline()->set_signature(wire::field(call.decline->signature));
  }
  return message;
}

std::vector<Result<std::vector<wire::PendingRequest>>> Nodes::query_inboxes(
    std::span<const Node> targets, const wire::InboxCall& request) {
  std::vector<Result<std::vector<wire::PendingRequest>>> out;
  for (const auto& answer : call(targets, inbox_message(request))) {
    const Status is_inbox = check_answer(answer, v1::Answer::kLetters);
    out.push_back(is_inbox ? wire::decode(answer->letters()) : Unexpected(is_inbox.error()));
  }
  return out;
}

std::vector<Status> Nodes::try_out(std::span<const Node> targets, const Trial& trial) {
  v1::Ask message;
  v1::Trial& fields = *message.mutable_trial();
  fields.set_root(wire::field(trial.root));
  fields.set_kind(trial.kind);
  fields.set_key(wire::field(trial.key));
  fields.set_request(wire::field(trial.request));
  std::vector<Status> out;
  for (const auto& answer : call(targets, message))
    out.push_back(check_answer(answer, v1::Answer::kPass));
  return out;
}

const RootAtNode* NodeSnapshot::root(const ByteArray<32>& root_id) const {
  const auto found = std::ranges::find_if(
      roots, [&](const RootAtNode& root) { return root.record.root_id() == root_id; });
  return found == roots.end() ? nullptr : &*found;
}

const NodeSnapshot* QuorumSnapshot::find(const ed25519::Point& identity) const {
  const auto found = std::ranges::find_if(
      nodes, [&](const NodeSnapshot& snapshot) { return snapshot.node.identity == identity; });
  return found == nodes.end() ? nullptr : &*found;
}

bool QuorumSnapshot::is_retired(const ceremony::EpochRecord& record) const {
  const auto reports_retired = [&](const ceremony::Member& member) {
    const NodeSnapshot* snapshot = find(member.identity);
    const RootAtNode* root = snapshot == nullptr ? nullptr : snapshot->root(record.root_id());
    return root != nullptr && root->state == wire::RootState::retired;
  };
  const auto retired = std::ranges::count_if(record.members.members, reports_retired);
  return retired >= record.members.threshold &&
         std::ssize(record.members.members) - retired < record.members.threshold;
}

}  // namespace quorate::home
