#include "sim/scenarios/replicas/clients.h"

#include <algorithm>

#include "proto/ssh/ssh_key.h"
#include "proto/statement/dsse.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "proto/statement/to_be_signed.h"
#include "sim/world/at_once.h"
#include "sim/world/events.h"

namespace quorate::sim::replicated {
namespace {

constexpr std::uint64_t hour_s = 3600;

template <typename Wanted>
const Wanted* answer_as(const std::optional<node::Answer>& answer) {
  return answer ? std::get_if<Wanted>(&*answer) : nullptr;
}

}  // namespace

const Wish& Clients::new_wish(const std::string& person, const char* profile,
                              std::uint64_t serial) {
  const Person& requester = site_.person(person);
  const std::uint64_t from_s = site_.true_s();
  const statement::SshCertificate certificate{ssh::CertificateType::user,
                                              ssh::PublicKey::of(requester.key.public_key()).blob(),
                                              person,
                                              {"staff"},
                                              from_s,
                                              from_s + 23 * hour_s,
                                              {},
                                              {}};
  statement::Statement asked{statement::Kind::ssh_user,
                             site_.root().root_id(),
                             root_name,
                             profile,
                             {},
                             from_s,
                             from_s + 20 * hour_s,
                             certificate};
  site_.entropy.fill(asked.nonce);
  if (serial != 0) {
    asked.kind = statement::Kind::ssh_user_chosen;
    asked.chosen = statement::ChosenSerial{{}, serial};
    site_.entropy.fill(asked.chosen->nonce);
  }
  const Bytes bytes = statement::encode(asked);
  const request::Request made{
      bytes, {{request::requester, requester.sshsig(request::requester_namespace, bytes)}}};
  wishes_.push_back({wishes_.size() + 1, person, std::string_view(profile) == limited_profile,
                     statement::serial_of(asked, statement::request_id(bytes)), bytes,
                     request::encode(made)});
  return wishes_.back();
}

std::vector<Session> Clients::open_sessions(Host& host, std::size_t count) {
  const ceremony::EpochRecord& root = site_.root();
  const std::optional<node::Answer> answer = site_.ask(
      host, node::Commit{root.root_id(), root.members.epoch, static_cast<std::uint32_t>(count)});
  const auto* const own = answer_as<node::Commitments>(answer);
  if (own == nullptr || own->pairs.size() != count) return {};
  const auto any_point = [&] { return ed25519::SigningKey::draw(site_.entropy).public_key(); };
  std::vector<Session> sessions;
  for (const frost::Commitment& pair : own->pairs) {
    std::vector<frost::Commitment> both;
    for (const ceremony::Member& member : root.members.members) {
      both.push_back(member.identity == site_.identity()
                         ? pair
                         : frost::Commitment{member.index, any_point(), any_point()});
    }
    sessions.push_back({own->epoch, frost::encoded(pair).hiding, frost::encoded(both)});
  }
  return sessions;
}

std::size_t Clients::sign(Host& host, const std::vector<const Wish*>& batch,
                          const std::vector<Session>& sessions) {
  if (sessions.size() != batch.size()) return 0;
  std::vector<node::Ask> asks;
  std::vector<std::optional<Breach>> objections;
  for (std::size_t place = 0; place < batch.size(); ++place) {
    const Session& session = sessions[place];
    asks.emplace_back(node::SignAsk{batch[place]->request, site_.root().root_id(), session.epoch,
                                    session.commitments});
    objections.push_back(site_.oracle.objection(*batch[place], session.epoch));
  }
  const std::vector<node::Answer> answers = site_.ask_all(host, std::move(asks));
  std::size_t partials = 0;
  for (std::size_t place = 0; place < answers.size(); ++place) {
    if (!std::holds_alternative<node::PartialAnswer>(answers[place])) continue;
    ++partials;
    site_.say(host.name, "signs " + batch[place]->name());
    if (const auto& objection = objections[place])
      site_.oracle.violate(objection->property, objection->what);
    site_.oracle.partial_given(*batch[place], sessions[place].hiding,
                               site_.elapsed_s() + 2 * tolerated_skew_s);
  }
  site_.tally.partials += partials;
  return partials;
}

std::size_t Clients::sign(Host& host, const std::vector<const Wish*>& batch) {
  return sign(host, batch, open_sessions(host, batch.size()));
}

bool Clients::get_certificate(Host& host) {
  const Wish& wish = new_wish(owner);
  const ceremony::EpochRecord& root = site_.root();
  const statement::Statement asked = statement::parse(wish.statement).value();
  coordinator::Task task{root,
                         "sim",
                         {},
                         statement::request_id(wish.statement),
                         statement::to_be_signed(asked, root.public_key()).value()};
  const auto is_own = [&](frost::Identifier index) {
    return root.members.find(index)->identity == site_.identity();
  };
  for (const ceremony::Member& member : root.members.members)
    task.names.emplace(member.index, is_own(member.index) ? "alpha" : "bravo");
  const auto carry = [&](frost::Identifier index, const node::Ask& what) -> coordinator::Event {
    if (!is_own(index)) return signing_event(root, index, site_.ask_bravo(what));
    const std::optional<node::Answer> answer = site_.ask(host, what);
    return answer ? signing_event(root, index, *answer) : coordinator::Lost{index, "no answer"};
  };
  const Signers signers{
      [&](const coordinator::AskCommitments& one) {
        return carry(one.node, node::Commit{root.root_id(), root.members.epoch, 1});
      },
      [&](const coordinator::AskToSign& one) {
        return carry(one.node, node::SignAsk{wish.request, root.root_id(), root.members.epoch,
                                             one.commitments});
      }};
  if (!sign_at_once(std::move(task), signers)) return false;
  ++site_.tally.partials;
  site_.say(host.name, "signs " + wish.name() + " together with bravo");
  return true;
}

std::optional<health::Fault> Clients::describe(Host& host) {
  const std::optional<node::Answer> answer = site_.ask(host, node::Describe{.with_replicas = true});
  const auto* const description = answer_as<node::Description>(answer);
  if (description == nullptr) return health::Fault{"down", "", "it gives no description", true};
  if (const health::Fault* const fault = health::refusing(description->health.faults, "")) {
    site_.count("described: " + fault->code);
    site_.say(host.name, "does not serve: " + fault->words);
    return *fault;
  }
  if (description->checkpoint.empty())
    site_.oracle.violate("P5", host.name + " shows neither a checkpoint nor a fault");
  return std::nullopt;
}

void Clients::audit(Host& host) {
  std::vector<Bytes> leaves;
  std::string note;
  do {
    const std::optional<node::Answer> answer =
        site_.ask(host, node::History{leaves.size(), 500, 0});
    const auto* const page = answer_as<node::HistoryAnswer>(answer);
    if (page == nullptr || page->leaves.empty())
      return site_.oracle.violate("P11", "an auditor can't read the ledger at " + host.name);
    for (const ByteView leaf : page->leaves) leaves.emplace_back(leaf.begin(), leaf.end());
    note = page->checkpoint;
  } while (leaves.size() < site_.oracle.shown());
  site_.oracle.audit(leaves, note);
  const Status whole = host.core->ledger().verify_all([](std::uint64_t, std::uint64_t) {});
  if (!whole) site_.oracle.violate("P11", "the ledger does not verify: " + whole.error().message);
}

void Clients::make_next_list() {
  ++lists_;
  std::string entries;
  for (std::size_t i = 0; i < std::min(lists_, leavers.size()); ++i) {
    entries += std::string(i == 0 ? "" : ",") + R"({"type":"person","until":)" +
               std::to_string(first_second + 2 * day_s) + R"(,"value":")" + leavers.at(i) + "\"}";
  }
  const std::string json =
      "{\"entries\":[" + entries + "],\"issued\":" + std::to_string(site_.true_s()) +
      ",\"list\":\"revoked\",\"next_update\":" + std::to_string(site_.true_s() + day_s) +
      ",\"number\":" + std::to_string(lists_) + ",\"v\":1}";
  const Bytes payload(json.begin(), json.end());
  const auto signature =
      site_.person(list_signer).key.sign(statement::pae(statement::revocation_type, payload));
  list_ = {std::string(statement::revocation_type),
           payload,
           {Bytes(signature.begin(), signature.end())}};
}

bool Clients::publish(Host& host) {
  const std::optional<node::Answer> answer = site_.ask(host, list_);
  const auto* const published = answer_as<node::Published>(answer);
  if (published == nullptr || published->number != lists_) return false;
  site_.say(host.name, "has list " + std::to_string(lists_));
  site_.oracle.revoked(leavers.at(std::min(lists_, leavers.size()) - 1));
  return true;
}

std::optional<node::Answer> Clients::send_step(Host& host, const ceremony::Id& id,
                                               const ceremony::Ask& step) {
  std::optional<node::Answer> answer = site_.ask(host, step);
  const auto* const given = answer_as<node::CeremonyAnswer>(answer);
  if (given == nullptr) return answer;
  site_.say(host.name, "answers a step of the ceremony");
  if (const auto* const message = std::get_if<layout::Signed>(given))
    site_.oracle.message_sent(id, step, *message);
  return answer;
}

}  // namespace quorate::sim::replicated
