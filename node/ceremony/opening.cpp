// The first step of a ceremony, from the proposal to this node's hello. The node checks that the
// required people have approved, and stores proposals that still await its operator.

#include <algorithm>

#include "crypto/base/probe.h"
#include "node/ceremony/ceremonies.h"
#include "proto/ceremony/rsa.h"
#include "proto/statement/kinds.h"

namespace quorate::node {

using ceremony::Kind;
using ceremony::Member;
using ledger::CeremonyEvent;
using store::Mark;

namespace {

// `jwt` is a valid purpose for a root, although no kind of statement has that purpose.
bool is_purpose(std::string_view text) {
  return text == "jwt" ||
         std::ranges::any_of(statement::kinds, [&](const statement::KindInfo& info) {
           return fits_purpose(info.kind, text);
         });
}

// Returns this node's hello, or the ceremony's state if the node receives no share.
CeremonyAnswer greeting(const store::CeremonyRow& row) {
  if (row.hello) return *row.hello;
  return std::string(name(row.state));
}

}  // namespace

// A new proposal needs the administrators' signatures, unless it is a timed refresh. A reshare, an
// import, and a proposal that relies on `operators` also need this node's operator. A ceremony that
// is already stored gets its earlier response without further checks.
CeremonyReply Ceremonies::on(const ceremony::call::Open& call) {
  QUORATE_TRY(const Proposal proposal, ceremony::decode_proposal(call.proposal));
  if (!call.operator_confirmation.empty() && !proposal.needs_operators() && !config_.follow) {
    return refuse(
        Code::malformed,
        "malformed ceremony request: a ceremony of this kind takes no operator's signature");
  }
  const ceremony::Id id = ceremony::id(proposal);
  QUORATE_TRY(const std::optional<CeremonyRow> known, store_.ceremonies().find(id));
  if (known && known->state == store::CeremonyState::aborted) return context_.ended(*known);
  if (known) return greeting(*known);

  QUORATE_CHECK(ceremony::check(proposal));
  if (!is_purpose(proposal.purpose)) {
    return refuse(
        Code::limits,
        "this node's release does not support the proposal's root purpose " + proposal.purpose);
  }
  QUORATE_CHECK(context_.check_window(proposal));
  const bool is_timed = proposal.kind == Kind::refresh && call.administrators.empty();
  Consents consents;
  if (!is_timed) {
    QUORATE_TRY(consents, consent_.administrators(ceremony::proposal_namespace, call.proposal,
                                                  call.administrators));
  }
  QUORATE_CHECK(context_.check_fits(proposal));
  if (is_timed) QUORATE_CHECK(check_timed(proposal));
  QUORATE_CHECK(check_capacity(proposal.root, id));
  if (proposal.needs_operators() || consent_.proposer(consents)) {
    QUORATE_CHECK(add_operator(
        {id, std::string(name(proposal.kind)), proposal.root, call.proposal, proposal.not_after},
        call.operator_confirmation, consents));
  }
  return begin(proposal, consents);
}

// Returns the waiting proposals of `proposer` that have not been rejected. Without a proposer, it
// returns those that the node's own administrators signed.
Result<std::vector<store::WaitingRow>> Ceremonies::waiting_from(
    const std::optional<std::string>& proposer) {
  QUORATE_TRY(std::vector<store::WaitingRow> all, store_.consents().waiting());
  std::vector<store::WaitingRow> rows;
  for (store::WaitingRow& row : all) {
    QUORATE_TRY(const std::vector<std::string> persons, store_.consents().persons(row.id));
    Consents consents;
    for (const std::string& person : persons)
      consents.push_back({store::Consent::Role::administrator, person, {}});
    if (!row.is_rejected && consent_.proposer(consents) == proposer) rows.push_back(std::move(row));
  }
  return rows;
}

Result<store::Ceremonies::Open> Ceremonies::count_open(const std::string& root,
                                                       const ceremony::Id& excluded_id) {
  QUORATE_TRY(store::Ceremonies::Open open, store_.ceremonies().count_open(root));
  QUORATE_TRY(const std::vector<store::WaitingRow> waiting, waiting_from({}));
  for (const store::WaitingRow& row : waiting) {
    if (row.id == excluded_id) continue;
    ++open.in_all;
    if (row.root == root) ++open.of_root;
  }
  return open;
}

Status Ceremonies::check_capacity(const std::string& root, const ceremony::Id& id) {
  QUORATE_TRY(const store::Ceremonies::Open open, count_open(root, id));
  if (open.of_root < max_open_per_root && open.in_all < max_open) return Done{};
  QUORATE_REACHED("ceremonies: too many open");
  return fail(Code::busy,
              "too many ceremonies are open here; wait for one to end, or have this node's "
              "operator reject one that is waiting");
}

Status Ceremonies::check_timed(const Proposal& proposal) {
  QUORATE_TRY(const std::uint64_t now_s, context_.validation_time_s());
  QUORATE_CHECK(check_timed_refresh(config_, roots_.all().at(proposal.root), proposal, now_s));
  QUORATE_TRY(const store::Ceremonies::Open open, count_open(proposal.root, {}));
  if (open.of_root == 0) return Done{};
  return fail(
      Code::administrators_missing,
      "this refresh needs administrators: another ceremony of the root is open or waiting here");
}

Status Ceremonies::add_operator(const store::WaitingRow& waiting, ByteView signature,
                                Consents& consents) {
  QUORATE_TRY(const auto stored, store_.consents().waiting(waiting.id));
  if (stored && stored->is_rejected)
    return fail(Code::ceremony_ended,
                "this ceremony was rejected here by the node's operator; make a new proposal");
  Result<store::Consent> consent = consent_.own_operator(waiting.id, signature);
  if (consent) {
    consents.push_back(*std::move(consent));
    return Done{};
  }
  if (!stored && consent.error().code == Code::operator_missing) {
    QUORATE_REACHED("ceremonies: waits for the operator");
    QUORATE_CHECK(check_capacity(waiting.root, waiting.id));
    const std::optional<std::string> proposer = consent_.proposer(consents);
    QUORATE_TRY(const std::vector<store::WaitingRow> earlier, waiting_from(proposer));
    if (proposer && earlier.size() >= max_waiting_per_operator)
      return fail(Code::busy,
                  "too many proposals of " + *proposer +
                      " wait here for this node's operator, who must first accept or reject some");
    const auto writes = [&]() -> Status {
      if (!proposer) QUORATE_CHECK(context_.write_end_of_timed(waiting.root));
      QUORATE_CHECK(store_.consents().put(waiting));
      return store_.consents().put(waiting.id, consents);
    };
    QUORATE_CHECK(context_.durably(writes));
  }
  return Unexpected(consent.error());
}

// Starts an authorized ceremony: creates the receive keys and the hello, and stores both before it
// responds. Empty `consents` denote a timed refresh.
CeremonyReply Ceremonies::begin(const Proposal& proposal, const Consents& consents) {
  CeremonyRow row;
  row.id = ceremony::id(proposal);
  row.proposal = ceremony::encode(proposal);
  row.root = proposal.root;
  row.not_after = proposal.not_after;
  // Token keys are named after a prefix of the id. If two ceremonies had the same prefix, ending
  // one would destroy the other's share.
  QUORATE_TRY(const bool has_namesake, store_.ceremonies().has_namesake(row.id));
  if (has_namesake)
    return refuse(Code::limits,
                  "this ceremony's id begins like another's, so their keys would have the same "
                  "name in the HSM; make a new proposal");

  if (const Member* receiver = proposal.target.find(identity_.public_key())) {
    std::vector<frost::Identifier> dealers;
    for (const Member& dealer : proposal.dealers().members) dealers.push_back(dealer.index);
    QUORATE_CHECK(keys_.before_making(custody::KeyKind::ceremony, row));
    QUORATE_TRY(custody::ReceiveKeys keys, custody_.receive_keys(row.id, dealers));
    ceremony::Hello hello{row.id, receiver->index, {}};
    for (const auto& [dealer, key] : keys.public_keys) hello.receive_keys.push_back(key);
    if (proposal.has_rsa_dealer()) {
      QUORATE_TRY(const ByteArray<32> random, custody_.rsa_random(row.id, keys.sealed));
      hello.random_hash = ceremony::random_hash(row.id, receiver->index, random);
    }
    row.hello = context_.sign(hello_label_of(proposal), ceremony::encode(hello));
    row.receive_keys = std::move(keys.sealed);
  }

  const auto write_timed = [&]() -> Status {
    roots_.mark_stale(row.root);
    QUORATE_TRY(const auto before, store_.marks().of_root(Mark::timed, row.root));
    for (const store::MarkRow& old_mark : before)
      QUORATE_CHECK(store_.marks().remove(Mark::timed, old_mark.ceremony));
    return store_.marks().put({Mark::timed, row.id, row.root, row.not_after});
  };
  const std::uint64_t epoch = proposal.target.epoch;
  const auto writes = [&]() -> Status {
    QUORATE_CHECK(consents.empty() ? write_timed() : context_.write_end_of_timed(row.root));
    QUORATE_CHECK(store_.ceremonies().put(row));
    QUORATE_CHECK(
        journal_.ceremony({row.id, CeremonyEvent::opened, epoch, row.id}, context_.now_ms()));
    if (proposal.kind != Kind::create || config_.follow)
      QUORATE_CHECK(context_.write_consents(row.id, epoch, consents));
    if (!proposal.terms.empty()) QUORATE_CHECK(store_.bar_older_releases());
    // Auditors expect a hello event before a deal, so a node that sends no hello logs an empty one.
    return context_.write_event(row.id, CeremonyEvent::hello, epoch,
                                row.hello ? row.hello->body : Bytes());
  };
  QUORATE_CHECK(context_.durably(writes));
  return greeting(row);
}

}  // namespace quorate::node
