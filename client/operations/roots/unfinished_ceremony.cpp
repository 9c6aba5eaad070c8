#include "client/operations/roots/unfinished_ceremony.h"

#include <algorithm>
#include <tuple>

#include "client/home/proposals.h"
#include "proto/ceremony/limits.h"
#include "proto/x509/terms.h"

namespace quorate::cli {

using ceremony::Kind;
using ceremony::Proposal;

namespace {

// How far a ceremony has come, where somebody still needs it.
enum class Reached { nothing, open, dealt, confirmed, active };

Reached reached_in(const std::string& state) {
  if (state == "active") return Reached::active;
  if (state == "confirmed") return Reached::confirmed;
  if (state == "dealt") return Reached::dealt;
  return state == "hello_sent" ? Reached::open : Reached::nothing;
}

bool has_same_target(const Proposal& one, const Proposal& wished) {
  return ceremony::check(one) && one.kind_byte() == wished.kind_byte() && one.root == wished.root &&
         one.purpose == wished.purpose &&
         has_members(one.target, wished.target.threshold, identities_of(wished.target));
}

// The terms of a new root begin when it is proposed, so the same command gives other times an hour later.
bool has_same_terms(const Proposal& one, const Proposal& wished) {
  if (one.terms == wished.terms) return true;
  Result<x509::Terms> found = x509::decode_terms(one.terms);
  const Result<x509::Terms> wanted = x509::decode_terms(wished.terms);
  if (!found || !wanted || !one.makes_key()) return false;
  constexpr std::uint64_t slack_s = 600;
  const auto [after, before] = std::exchange(found->validity, wanted->validity);
  const x509::Validity& now = wanted->validity;
  return *found == *wanted && after <= now.valid_after && after + slack_s >= one.not_before &&
         after + ceremony::longest_window_s >= now.valid_after &&
         (before == now.valid_before || before - after == now.valid_before - now.valid_after);
}

bool has_same_base(const Proposal& one, const Proposal& wished) {
  ceremony::EpochRecord base = base_of(one);
  base.terms = wished.terms;
  return base == base_of(wished) && one.modulus_bits == wished.modulus_bits &&
         has_same_terms(one, wished);
}

bool may_go_on_with(const Proposal& one, const CeremonyParams& params, Reached reached) {
  const Proposal& wished = params.proposal;
  if (reached == Reached::nothing || !has_same_target(one, wished) || !has_same_base(one, wished))
    return false;
  // Administrators who want new shares now get them: not a timer's, nor those of long ago.
  const bool wants_fresh =
      params.signers && (one.kind == Kind::refresh || one.kind == Kind::reshare);
  if (wants_fresh && one.target.epoch == one.base.epoch + 1) return false;
  const std::uint64_t now = now_s();
  return one.not_before <= now &&
         (now < one.not_after || (reached >= Reached::confirmed && !wants_fresh));
}

CommandResult<std::optional<Proposal>> find_in_home(const Client& client,
                                                    const CeremonyParams& params) {
  const home::Proposals proposals(client.home());
  QUORATE_TRY(const std::vector<Bytes> bodies, proposals.unfinished());
  for (const Bytes& body : bodies) {
    const Result<Proposal> one = ceremony::decode_proposal(body);
    if (!one || !params.signers) continue;
    // Certified, and other clients have brought it to some members: the round is finished.
    const bool is_present_epoch =
        one->kind == Kind::reshare && one->target == params.proposal.base &&
        has_same_target(*one, params.proposal) && params.without_share.empty();
    if (is_present_epoch || may_go_on_with(*one, params, Reached::open)) return std::optional(*one);
    const bool is_overtaken =
        one->root == params.proposal.root && one->base.epoch < params.proposal.base.epoch;
    if (is_overtaken || now_s() >= one->not_after) proposals.forget(id(*one));
  }
  return std::optional<Proposal>();
}

CommandResult<std::optional<Proposal>> find_at_receivers(Client& client, const Survey& survey,
                                                         const CeremonyParams& params) {
  // What people are to sign has times that an honest node has judged: a threshold of them show it.
  const auto is_witnessed = [&](const ceremony::Id& ceremony) {
    if (!params.signers || params.proposal.kind == Kind::create) return true;
    return std::ranges::count_if(
               params.proposal.target.members, [&](const ceremony::Member& member) {
                 const driver::Description* said = survey.of(member.identity);
                 return said != nullptr &&
                        (std::ranges::count(said->waiting, ceremony, &ceremony::Waiting::id) > 0 ||
                         std::ranges::any_of(said->ceremonies, [&](const auto& one) {
                           return id(one.proposal) == ceremony;
                         }));
               }) >= params.proposal.target.threshold;
  };
  std::optional<Proposal> best;
  std::tuple<bool, std::uint64_t, Reached> best_rank{};
  const auto consider = [&](const Proposal& one, Reached reached) {
    const std::tuple rank(reached == Reached::active, one.target.epoch, reached);
    if (rank <= best_rank || !may_go_on_with(one, params, reached) || !is_witnessed(id(one)))
      return;
    best = one;
    best_rank = rank;
  };
  std::set<ceremony::Id> fetched;
  for (const ed25519::Point& node : identities_of(params.proposal.target)) {
    const driver::Description* said = survey.of(node);
    if (said == nullptr) continue;
    for (const driver::DescribedCeremony& one : said->ceremonies)
      consider(one.proposal, reached_in(one.state));
    for (const ceremony::Waiting& waiting : said->waiting) {
      if (!params.proposal.needs_operators() || waiting.root != params.proposal.root ||
          !is_witnessed(waiting.id) || !fetched.insert(waiting.id).second)
        continue;
      QUORATE_TRY(const auto answers, ask_step(client, {node}, ceremony::ask::Fetch{waiting.id}));
      if (!answers.front().known) break;
      if (const auto one = ceremony::decode_proposal(answers.front().known->proposal))
        consider(*one, Reached::open);
    }
  }
  return best;
}

}  // namespace

CommandResult<std::optional<Unfinished>> find_unfinished(Client& client, const Survey& survey,
                                                         const CeremonyParams& params) {
  QUORATE_TRY(std::optional<Proposal> proposal, find_in_home(client, params));
  if (!proposal) {
    QUORATE_TRY(proposal, find_at_receivers(client, survey, params));
  }
  if (!proposal) return std::optional<Unfinished>();
  Unfinished found{*std::move(proposal)};
  if (found.proposal.kind == Kind::create) return std::optional(std::move(found));
  QUORATE_TRY(const auto answers, ask_step(client, identities_of(found.proposal.target),
                                           ceremony::ask::Fetch{id(found.proposal)}));
  for (const StepAnswer& answer : answers) {
    if (answer.known && answer.known->administrators.size() > found.administrators.size()) {
      found.administrators = answer.known->administrators;
    }
  }
  return std::optional(std::move(found));
}

}  // namespace quorate::cli
