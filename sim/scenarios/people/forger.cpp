#include "sim/scenarios/people/forger.h"

#include <algorithm>

#include "proto/statement/approval.h"

namespace quorate::sim::staff {
namespace {

void replace_key(Bytes& bytes, const ed25519::Point& key, const ed25519::Point& by) {
  const auto place =
      std::search(bytes.begin(), bytes.end(), key.bytes().begin(), key.bytes().end());
  if (place != bytes.end()) std::ranges::copy(by.bytes(), place);
}

}  // namespace

request::Evidence approval_by(const Person& who, const request::Request& request,
                              std::uint64_t now_s) {
  const auto body = request::encode(request::Approval{
      statement::request_id(request.statement), statement::parse(request.statement).value().root_id,
      now_s, now_s + 43'200, request::shown_hash("")});
  Bytes data = who.sshsig(request::approval_namespace, body);
  data.insert(data.begin(), body.begin(), body.end());
  return {request::approval, std::move(data)};
}

void Forger::choose_lie() {
  lie_ = std::array{Lie::none, Lie::silence, Lie::rosy, Lie::gloomy}.at(stream_.below(4));
}

void Forger::falsify(Host host, const node::Ask& ask, node::Answer& answer) {
  if (!staff_.hostile.contains(host)) return;
  const auto* const for_inbox = std::get_if<node::InboxAsk>(&ask);
  if (for_inbox != nullptr && !for_inbox->approved.empty()) {
    const request::Request brought = request::decode(for_inbox->approved).value();
    requests_.emplace(statement::request_id(brought.statement),
                      letters::without_approvals(brought));
  }
  if (lie_ == Lie::none) return;
  if (lie_ == Lie::silence) {
    answer = node::Refused{{{Code::requester_not_allowed, "not today"}}};
    return;
  }
  if (for_inbox != nullptr) answer = node::Letters{forged_letters(*for_inbox)};
  if (auto* const told = std::get_if<node::Description>(&answer)) {
    forge_cards(host, *told);
    if (told->details) forge_offers(told->details->logins);
  }
}

// Each is newer than any true card, and has the name of an honest node.
void Forger::forge_cards(Host host, node::Description& told) {
  const home::RosterNode victim = staff_.entry(stream_.below(cluster_.shape.machines));
  const auto card_of = [&](const ed25519::SigningKey& key) {
    const card::NodeCard card{quorum_name,
                              victim.name,
                              victim.operator_name,
                              {"evil.example", 1},
                              {},
                              key.public_key(),
                              cluster_.person("forger").key.public_key(),
                              cluster_.now_s() + 60};
    staff_.oracle.card_signed(card);
    return card::sign(card, key).value();
  };
  const ed25519::SigningKey& stranger = cluster_.person(intruder).key;
  told.cards.push_back(card_of(stranger));
  told.cards.push_back(card_of(stranger));
  replace_key(told.cards.back().body, stranger.public_key(), victim.identity);
  if (lie_ == Lie::gloomy) told.cards.push_back(card_of(cluster_.node(host).identity()));

  // It says that the stranger is a member in its own place.
  for (node::RootLine& line : told.roots)
    replace_key(line.record, cluster_.node(host).identity().public_key(), stranger.public_key());
  cluster_.count("forged cards");
}

void Forger::forge_offers(std::vector<details::Login>& offers) const {
  for (details::Login& offer : offers) {
    if (lie_ == Lie::gloomy) offer.issuer = "https://evil.example";
    offer.validity_s *= 24;
    offer.extensions = {"permit-port-forwarding"};
  }
  // To be counted more than once.
  if (!offers.empty()) offers.resize(cluster_.shape.members, details::Login(offers.front()));
}

std::vector<inbox::Letter> Forger::forged_letters(const node::InboxAsk& ask) {
  std::vector<inbox::Letter> all;
  const std::uint64_t now_s = cluster_.now_s();
  for (const auto& [id, known] : requests_) {
    if (!ask.id.empty() && !std::ranges::equal(ask.id, id)) continue;
    inbox::Letter letter{id,         {},         inbox::State::waiting, "cleo",
                         "files",    files_root, "a harmless file",     now_s,
                         now_s + 600};
    request::Request shown = known;
    if (lie_ == Lie::rosy) {
      letter.state = inbox::State::ready;
      letter.approved_by = {"dan", "dan", "dan", intruder};
      request::add(shown, approval_by(cluster_.person(intruder), shown, now_s)).value();
    } else {
      letter.declined = {{"cleo", "no"}, {"dan", "no"}};
      shown = requests_.begin()->second;  // perhaps another request than the id says
    }
    letter.request = request::encode(shown);
    all.push_back(letter);
    cluster_.count("forged letters");
    if (!ask.id.empty()) continue;
    letter.id.back() ^= 1;  // of a request that nobody made
    all.insert(all.end(), cluster_.shape.members, letter);
  }
  return all;
}

}  // namespace quorate::sim::staff
