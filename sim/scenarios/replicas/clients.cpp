#include "sim/scenarios/replicas/clients.h"

#include <algorithm>

#include "proto/statement/access_payload.h"
#include "proto/statement/statement.h"

namespace quorate::sim::replicated {
namespace {

template <typename Wanted>
const Wanted* answer_as(const std::optional<node::Answer>& answer) {
  return answer ? std::get_if<Wanted>(&*answer) : nullptr;
}

}  // namespace

std::vector<Session> Clients::open_sessions(Replica& replica, std::size_t count) {
  const EpochRecord root = cluster_.newest(root_name);
  const std::optional<node::Answer> answer = site_.call(
      replica, node::Commit{root.root_id(), root.members.epoch, static_cast<std::uint32_t>(count)});
  const auto* const own = answer_as<node::Commitments>(answer);
  if (own == nullptr || own->pairs.size() != count) return {};
  std::vector<Session> sessions;
  for (const frost::Commitment& pair : own->pairs)
    sessions.push_back(cluster_.session_for(site_.host, pair, root, {}));
  return sessions;
}

std::size_t Clients::sign(Replica& replica, const std::vector<const SampleRequest*>& batch,
                          const std::vector<Session>& sessions) {
  if (sessions.size() != batch.size()) return 0;
  std::vector<node::Call> calls;
  std::vector<std::optional<Breach>> objections;
  for (std::size_t index = 0; index < batch.size(); ++index) {
    Session session = sessions[index];
    session.request = batch[index]->request;
    calls.emplace_back(session);
    cluster_.observer.may_be_signed(batch[index]->statement);
    cluster_.count("requests to one member");
    objections.push_back(site_.oracle.objection(*batch[index], session.epoch));
  }
  const std::vector<node::Answer> answers = site_.call_all(replica, std::move(calls));
  std::size_t partials = 0;
  for (std::size_t index = 0; index < answers.size(); ++index) {
    if (!std::holds_alternative<node::PartialAnswer>(answers[index])) continue;
    ++partials;
    cluster_.say(replica.name, "signs " + batch[index]->name());
    if (const auto& objection = objections[index])
      site_.oracle.violate(objection->property, objection->what);
    site_.oracle.partial_given(*batch[index], cluster_.now_s());
  }
  return partials;
}

std::size_t Clients::sign(Replica& replica, const std::vector<const SampleRequest*>& batch) {
  return sign(replica, batch, open_sessions(replica, batch.size()));
}

bool Clients::get_certificate(Replica& replica) {
  const SampleRequest& sample = new_sample(owner);
  const EpochRecord root = cluster_.newest(root_name);
  Hosts signers{site_.host};
  for (const Host other : cluster_.members_of(root)) {
    if (signers.size() < root.members.threshold && cluster_.node(other).is_honest())
      signers.insert(other);
  }
  const auto carry = [&](Host host, const node::Call& rpc) {
    return host == site_.host ? site_.call(replica, rpc) : cluster_.call(host, Site::client, rpc);
  };
  cluster_.observer.may_be_signed(sample.statement);
  const auto bytes =
      statement::to_be_signed(statement::parse(sample.statement).value(), root.public_key());
  return signers.size() < root.members.threshold ||
         cluster_.sign(root, sample.request, bytes.value(), carry, signers).has_value();
}

std::optional<wire::HealthFault> Clients::describe(Replica& replica) {
  const std::optional<node::Answer> answer =
      site_.call(replica, node::Describe{.with_replicas = true});
  const auto* const description = answer_as<node::Description>(answer);
  if (description == nullptr)
    return wire::HealthFault{wire::HealthCode::from_text("down"), "", "it gives no description",
                             true};
  if (const wire::HealthFault* const fault = wire::refusing(description->health.faults, "")) {
    cluster_.say(replica.name, "does not serve: " + fault->message);
    return *fault;
  }
  if (description->checkpoint.empty())
    site_.oracle.violate("P5", replica.name + " shows neither a checkpoint nor a fault");
  return std::nullopt;
}

void Clients::audit(Replica& replica) {
  std::vector<Bytes> leaves;
  std::string note;
  do {
    const std::optional<node::Answer> answer =
        site_.call(replica, node::History{leaves.size(), 500, 0});
    const auto* const page = answer_as<node::HistoryAnswer>(answer);
    if (page == nullptr || page->leaves.empty())
      return site_.oracle.violate("P11", "an auditor can't read the ledger at " + replica.name);
    for (const ByteView leaf : page->leaves) leaves.emplace_back(leaf.begin(), leaf.end());
    note = page->checkpoint;
  } while (leaves.size() < site_.oracle.shown());
  site_.oracle.audit(leaves, note);
  const Status whole =
      replica.process.core().ledger().verify_all([](std::uint64_t, std::uint64_t) {});
  if (!whole) site_.oracle.violate("P11", "the ledger does not verify: " + whole.error().message);
}

void Clients::make_next_list() {
  ++lists_;
  std::string entries;
  for (std::size_t i = 0; i < std::min(lists_, leavers.size()); ++i) {
    entries += std::string(i == 0 ? "" : ",") + R"({"type":"person","until":)" +
               std::to_string(begin_of_time_s + 2000 * day_s) + R"(,"value":")" + leavers.at(i) +
               "\"}";
  }
  const std::string json =
      "{\"entries\":[" + entries + "],\"issued\":" + std::to_string(cluster_.now_s()) +
      ",\"list\":\"revoked\",\"next_update\":" + std::to_string(cluster_.now_s() + day_s) +
      ",\"number\":" + std::to_string(lists_) + ",\"v\":1}";
  const Bytes payload(json.begin(), json.end());
  const auto signature =
      cluster_.person(list_signer).key.sign(statement::pae(statement::revocation_type, payload));
  list_ = {std::string(statement::revocation_type),
           payload,
           {Bytes(signature.begin(), signature.end())}};
}

bool Clients::publish(Replica& replica) {
  const std::optional<node::Answer> answer = site_.call(replica, list_);
  const auto* const published = answer_as<node::Published>(answer);
  if (published == nullptr || published->number != lists_) return false;
  cluster_.say(replica.name, "has list " + std::to_string(lists_));
  site_.oracle.revoked(leavers.at(std::min(lists_, leavers.size()) - 1));
  return true;
}

std::optional<node::Answer> Clients::send_step(Replica& replica, std::uint64_t ceremony,
                                               const ceremony::Call& step) {
  std::optional<node::Answer> answer = site_.call(replica, step);
  const auto* const response = answer_as<node::CeremonyAnswer>(answer);
  if (response == nullptr) return answer;
  cluster_.say(replica.name, "answers a step of the ceremony");
  if (const auto* const message = std::get_if<encoding::Signed>(response))
    site_.oracle.message_sent(ceremony, step, *message);
  return answer;
}

}  // namespace quorate::sim::replicated
