#include "client/operations/roots/lead_ceremony.h"

#include <algorithm>
#include <tuple>

#include "client/home/proposals.h"
#include "client/operations/roots/open_ceremonies.h"
#include "client/operations/roots/reshare.h"
#include "proto/ceremony/handover.h"
#include "proto/ceremony/proposal.h"
#include "proto/io/ssh_keygen.h"
#include "proto/ssh/armour.h"
#include "proto/x509/fields.h"

namespace quorate::operations {

using ceremony::Begin;
using ceremony::Kind;
using ceremony::Proposal;

namespace {

// How far a ceremony has come, where somebody still needs it.
enum class Reached { nothing, open, dealt, confirmed, active };

Reached reached_in(const OpenEnum<wire::CeremonyState>& state) {
  if (state == wire::CeremonyState::active) return Reached::active;
  if (state == wire::CeremonyState::confirmed) return Reached::confirmed;
  if (state == wire::CeremonyState::dealt) return Reached::dealt;
  return state == wire::CeremonyState::hello_sent ? Reached::open : Reached::nothing;
}

bool has_same_target(const Proposal& candidate, const Proposal& requested) {
  return ceremony::check(candidate) && candidate.kind_byte() == requested.kind_byte() &&
         ceremony::is_part_of(candidate) == ceremony::is_part_of(requested) &&
         candidate.root == requested.root && candidate.purpose == requested.purpose &&
         has_members(candidate.target, requested.target.threshold, identities_of(requested.target));
}

// The terms of a new root begin when it is proposed, so the same command gives other times an hour
// later.
bool has_same_constraints(const Proposal& candidate, const Proposal& requested) {
  if (candidate.terms == requested.terms) return true;
  Result<x509::CaConstraints> found = x509::decode_terms(candidate.terms);
  const Result<x509::CaConstraints> wanted = x509::decode_terms(requested.terms);
  if (!found || !wanted || !candidate.makes_key()) return false;
  constexpr std::uint64_t slack_s = 600;
  const auto [after, before] = std::exchange(found->validity, wanted->validity);
  const x509::Validity& now = wanted->validity;
  return *found == *wanted && after <= now.valid_after && after + slack_s >= candidate.not_before &&
         after + ceremony::max_window_s >= now.valid_after &&
         (before == now.valid_before || before - after == now.valid_before - now.valid_after);
}

bool has_same_base(const Proposal& candidate, const Proposal& requested) {
  EpochRecord base = base_of(candidate);
  base.terms = requested.terms;
  return base == base_of(requested) && candidate.modulus_bits == requested.modulus_bits &&
         has_same_constraints(candidate, requested);
}

bool may_resume(const Proposal& candidate, const CeremonyParams& params, Reached reached) {
  const Proposal& requested = params.proposal;
  if (reached == Reached::nothing || !has_same_target(candidate, requested) ||
      !has_same_base(candidate, requested))
    return false;
  // Administrators who ask for new shares get fresh ones, never a timed refresh or an expired one.
  const bool wants_fresh =
      params.signers && (candidate.kind == Kind::refresh || candidate.kind == Kind::reshare);
  if (wants_fresh && candidate.target.epoch == candidate.base.epoch + 1) return false;
  const std::uint64_t now = now_s();
  return candidate.not_before <= now &&
         (now < candidate.not_after || (reached >= Reached::confirmed && !wants_fresh));
}

CommandResult<std::optional<Proposal>> find_in_home(const Client& client,
                                                    const CeremonyParams& params) {
  const home::Proposals proposals(client.home());
  QUORATE_TRY(const std::vector<Bytes> bodies, proposals.unfinished());
  for (const Bytes& body : bodies) {
    const Result<Proposal> candidate = ceremony::decode_proposal(body);
    if (!candidate || !params.signers) continue;
    // Other clients have delivered its certificate to some members: finish the last round.
    const bool is_present_epoch =
        candidate->kind == Kind::reshare && candidate->target == params.proposal.base &&
        has_same_target(*candidate, params.proposal) && params.without_share.empty();
    if (is_present_epoch || may_resume(*candidate, params, Reached::open))
      return std::optional(*candidate);
    const bool is_overtaken = candidate->root == params.proposal.root &&
                              candidate->base.epoch < params.proposal.base.epoch;
    if (is_overtaken || now_s() >= candidate->not_after) proposals.forget(id(*candidate));
  }
  return std::optional<Proposal>();
}

CommandResult<std::optional<Proposal>> find_at_receivers(Client& client,
                                                         const QuorumSnapshot& snapshot,
                                                         const CeremonyParams& params) {
  // People sign only a proposal that a threshold of nodes show, so an honest node checked its
  // times.
  const auto is_witnessed = [&](const ceremony::Id& ceremony) {
    if (!params.signers || params.proposal.kind == Kind::create) return true;
    return std::ranges::count_if(
               params.proposal.target.members, [&](const ceremony::Member& member) {
                 const rpc::Description* description = snapshot.of(member.identity);
                 return description != nullptr &&
                        (std::ranges::count(description->waiting, ceremony,
                                            &ceremony::Waiting::id) > 0 ||
                         std::ranges::any_of(description->ceremonies, [&](const auto& described) {
                           return id(described.proposal) == ceremony;
                         }));
               }) >= params.proposal.target.threshold;
  };
  std::optional<Proposal> best;
  std::tuple<bool, std::uint64_t, Reached> best_rank{};
  const auto consider = [&](const Proposal& candidate, Reached reached) {
    const std::tuple rank(reached == Reached::active, candidate.target.epoch, reached);
    if (rank <= best_rank || !may_resume(candidate, params, reached) ||
        !is_witnessed(id(candidate)))
      return;
    best = candidate;
    best_rank = rank;
  };
  std::set<ceremony::Id> fetched;
  for (const ed25519::Point& node : identities_of(params.proposal.target)) {
    const rpc::Description* description = snapshot.of(node);
    if (description == nullptr) continue;
    for (const rpc::DescribedCeremony& described : description->ceremonies)
      consider(described.proposal, reached_in(described.state));
    for (const ceremony::Waiting& waiting : description->waiting) {
      if (!params.proposal.needs_operators() || waiting.root != params.proposal.root ||
          !is_witnessed(waiting.id) || !fetched.insert(waiting.id).second)
        continue;
      QUORATE_TRY(const auto answers, call_step(client, {node}, ceremony::call::Fetch{waiting.id}));
      if (!answers.front().known) break;
      if (const auto candidate = ceremony::decode_proposal(answers.front().known->proposal))
        consider(*candidate, Reached::open);
    }
  }
  return best;
}

// Prefers this home's own ceremony, then the newest and most advanced one that the receivers show.
// It may differ from `params` only in nonce, times, epoch and indices, because a dishonest node
// could show a proposal of its own in order to get it signed.
CommandResult<std::optional<Unfinished>> find_unfinished(Client& client,
                                                         const QuorumSnapshot& snapshot,
                                                         const CeremonyParams& params) {
  QUORATE_TRY(std::optional<Proposal> proposal, find_in_home(client, params));
  if (!proposal) {
    QUORATE_TRY(proposal, find_at_receivers(client, snapshot, params));
  }
  if (!proposal) return std::optional<Unfinished>();
  Unfinished found{*std::move(proposal)};
  if (found.proposal.kind == Kind::create) return std::optional(std::move(found));
  QUORATE_TRY(const auto answers, call_step(client, identities_of(found.proposal.target),
                                            ceremony::call::Fetch{id(found.proposal)}));
  for (const StepAnswer& answer : answers) {
    if (answer.known && answer.known->administrators.size() > found.administrators.size()) {
      found.administrators = answer.known->administrators;
    }
  }
  return std::optional(std::move(found));
}

NodeOutcome outcome_of(const ceremony::MemberReport& member) {
  NodeCode code = member.status == ceremony::ParticipantStatus::refused
                      ? refusal_code(member.code)
                      : NodeCode::from_text(name(member.status));
  return {member.name, std::move(code), member.reason};
}

CommandError ceremony_error(const Client& client, const ceremony::Report& report,
                            const CeremonyParams& params, const Proposal& proposal) {
  CommandError out = command_error(report.error).value();
  for (const ceremony::MemberReport& member : report.members)
    out.nodes.push_back(outcome_of(member));
  const bool lacks_administrators = std::ranges::any_of(report.members, [](const auto& member) {
    return member.code == number(Code::administrators_missing);
  });
  const home::Proposals proposals(client.home());
  if (report.is_spoiled) {
    out.next = "this ceremony can't continue: run the command again to propose a new one";
  } else if (lacks_administrators && params.signers &&
             proposals.keep(id(proposal), encode(proposal))) {
    out.file = proposals.path(id(proposal)).string();
    out.next = administrators_advice(ceremony::proposal_namespace, out.file);
  } else if (report.error.code == Code::operator_missing) {
    out.file = proposals.path(id(proposal)).string();
    out.next = "once the operators have accepted " + ceremony::short_id(id(proposal)) +
               ", run the same command again, before " +
               ceremony::format_minute(proposal.not_after);
  } else if (report.certificate || out.exit == Exit::too_few) {
    out.next = "a ceremony needs every member: when all answer, run the same command to resume it";
  }
  return out;
}

CommandResult<rpc::CeremonyEnd> lead_once(Client& client, const CeremonyParams& params,
                                          const Unfinished& to_lead, Begin begin) {
  const Proposal& proposal = to_lead.proposal;
  ceremony::Plan plan{encode(proposal), to_lead.administrators, {}, {}, params.without_share};
  const home::Proposals proposals(client.home());
  const bool is_signed = params.signers && params.signers->endorsements.contains(id(proposal));
  const bool signs = params.signers && !is_signed;
  if (is_signed) {
    const ceremony::call::Open& endorsed = params.signers->endorsements.at(id(proposal));
    plan.administrators = endorsed.administrators;
    plan.operator_confirmation = endorsed.operator_confirmation;
  }
  if (signs && proposal.needs_operators()) {
    QUORATE_TRY(const ceremony::Shown summary,
                ceremony::show(plan.proposal, {}, known_names(client)));
    client.observer().note(
        summary.text + "  each node's operator agrees with: quorate root accept " +
        ceremony::short_id(summary.id) +
        (client.followed_root() ? "\n  or: quorate approve --all"
                                : "\n  or, on the node's machine: quorate-node accept DIR " +
                                      ceremony::short_id(summary.id) + " --key KEY"));
  }
  if (signs) {
    QUORATE_TRY(plan.administrators,
                sign_as_administrators(client, *params.signers, ceremony::proposal_namespace,
                                       plan.proposal, to_lead.administrators));
  }
  if (signs && proposal.needs_operators()) {
    QUORATE_TRY(plan.operator_confirmation,
                sign_as_operator(client, *params.signers, id(proposal)));
    QUORATE_CHECK(proposals.keep(id(proposal), plan.proposal));
  }
  const std::string holder = proposal.is_rsa() ? "the dealer" : "the holder";
  for (const ceremony::Party& party : ceremony::parties(proposal)) {
    plan.names.emplace(party.number,
                       party.is_holder ? holder : node_name(client.roster(), party.identity));
  }
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  QUORATE_TRY(ceremony::Leader leader, ceremony::Leader::make(std::move(plan)));
  rpc::CeremonyEnd end = rpc::lead(*quorum, std::move(leader), begin, client.options().timeout(),
                                   client.progress(), params.holder);
  const auto* failed = std::get_if<ceremony::Failed>(&end);
  if (failed != nullptr && failed->report.is_spoiled) {
    proposals.forget(id(proposal));
  } else if (failed != nullptr && params.signers && proposal.kind == Kind::refresh) {
    (void)proposals.keep(id(proposal), encode(proposal));  // else each attempt might open another
  }
  return end;
}

void warn_of_members(const Observer& observer, const ceremony::Finished& finished) {
  bool has_old_shares = false;
  for (const ceremony::MemberReport& remark : finished.remarks) {
    const bool has_cheated = remark.status == ceremony::ParticipantStatus::guilty;
    observer.warn("warning: " + ceremony::text(remark) +
                  (has_cheated ? "; its deal was left out" : "; it still has its old share"));
    if (!has_cheated) has_old_shares = true;
  }
  if (has_old_shares)
    observer.warn(
        "old shares can sign only if somebody has the old threshold of them; when a node is back, "
        "`quorate root list` makes it destroy its old share");
}

struct ToEndorse {
  Bytes body;
  std::vector<Bytes> known;
  std::map<ssh::PublicKey, Bytes> by_key{};

  std::vector<Bytes> blobs() const {
    std::vector<Bytes> all;
    all.reserve(by_key.size());
    for (const auto& [key, blob] : by_key) all.push_back(blob);
    return all;
  }
};

// sign_each_with_ssh_keygen() needs a temporary folder, which one signature can do without.
Result<std::vector<ssh::Sshsig>> sign_messages(std::string_view name_space, const Path& key,
                                               const std::vector<Bytes>& messages) {
  if (messages.size() != 1)
    return io::sign_each_with_ssh_keygen(std::string(name_space), key, messages);
  QUORATE_TRY(ssh::Sshsig signature,
              io::sign_with_ssh_keygen({std::string(name_space), key, messages.front()}));
  return std::vector{std::move(signature)};
}

CommandResult<Done> add_signature_file(const std::string& file, std::string_view name_space,
                                       std::vector<ToEndorse>& all) {
  QUORATE_TRY(const std::string text, home::read_file(file, ssh::armour_limit(ssh::sshsig_limit)));
  const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_armour(text);
  if (!signature)
    return usage(file +
                 " is not a signature from `ssh-keygen -Y sign`: " + signature.error().message);
  std::string reason;
  for (ToEndorse& item : all) {
    const auto holds = ssh::verify(*signature, name_space, item.body);
    if (holds) {
      item.by_key.emplace(signature->key, signature->blob());
      return Done{};
    }
    reason = holds.error().message;
  }
  return usage(file + " is not a signature of the current proposal: " + reason,
               "run the command without --admin-signature to see which file to sign");
}

CommandResult<Done> endorse(const Client& client, const Signers& signers,
                            std::string_view name_space, std::vector<ToEndorse>& all) {
  for (const std::string& file : signers.administrator_signatures)
    QUORATE_CHECK(add_signature_file(file, name_space, all));
  std::vector<std::optional<Path>> keys(signers.administrator_keys.begin(),
                                        signers.administrator_keys.end());
  const auto is_unsigned = [](const ToEndorse& item) {
    return item.by_key.empty() && item.known.empty();
  };
  if (keys.empty() &&
      (std::ranges::any_of(all, is_unsigned) || client.home().administrator_key({})))
    keys.emplace_back();
  std::vector<Bytes> bodies;
  bodies.reserve(all.size());
  for (const ToEndorse& item : all) bodies.push_back(item.body);
  for (const std::optional<Path>& option : keys) {
    QUORATE_TRY(const Path key, client.home().administrator_key(option));
    QUORATE_TRY(const auto signatures, sign_messages(name_space, key, bodies));
    for (std::size_t i = 0; i < all.size(); ++i)
      all[i].by_key.emplace(signatures[i].key, signatures[i].blob());
  }
  for (ToEndorse& item : all) {
    if (item.by_key.size() > ceremony::max_administrators)
      return usage("at most 16 administrators can sign a proposal",
                   "give fewer --admin-key and --admin-signature options");
    for (const Bytes& blob : item.known) {
      const Result<ssh::Sshsig> signature = ssh::Sshsig::parse_blob(blob);
      if (item.by_key.size() < ceremony::max_administrators && signature &&
          ssh::verify(*signature, name_space, item.body)) {
        item.by_key.emplace(signature->key, blob);
      }
    }
  }
  return Done{};
}

}  // namespace

CommandResult<EpochRecord> lead_ceremony(Client& client, const QuorumSnapshot& snapshot,
                                         const CeremonyParams& params) {
  // Nodes that follow a root need their operators for every kind of ceremony.
  if (params.signers && params.signers->endorsements.empty() &&
      !params.proposal.needs_operators() && client.followed_root()) {
    CeremonyParams accepted = params;
    QUORATE_TRY(accepted.signers, await_consent(client, snapshot, params, *params.signers));
    return lead_ceremony(client, snapshot, accepted);
  }
  QUORATE_CHECK(check_releases(client.roster(), snapshot, params.proposal));
  QUORATE_CHECK(check_founders_know_lists(client, snapshot, params.proposal));
  const ceremony::MemberSet& target = params.proposal.target;
  if (params.proposal.needs_operators() && target.members.size() == target.threshold)
    client.observer().warn(no_spare_member);
  QUORATE_TRY(const std::optional<Unfinished> unfinished,
              find_unfinished(client, snapshot, params));
  Unfinished to_lead = unfinished.value_or(Unfinished{params.proposal});
  QUORATE_TRY(rpc::CeremonyEnd end,
              lead_once(client, params, to_lead, unfinished ? Begin::resume : Begin::from_scratch));
  const auto* failed = std::get_if<ceremony::Failed>(&end);
  if (to_lead.proposal != params.proposal && failed != nullptr && failed->report.is_spoiled) {
    client.observer().warn("proposing a new ceremony, because the previous one has ended: " +
                           failed->report.error.message);
    to_lead = {params.proposal};
    QUORATE_TRY(end, lead_once(client, params, to_lead, Begin::from_scratch));
    failed = std::get_if<ceremony::Failed>(&end);
  }
  if (failed != nullptr)
    return Unexpected(ceremony_error(client, failed->report, params, to_lead.proposal));

  const auto& finished = std::get<ceremony::Finished>(end);
  warn_of_members(client.observer(), finished);
  QUORATE_CHECK(client.known_roots().pin(finished.certificate));
  home::Proposals(client.home()).forget(id(to_lead.proposal));
  return finished.record;
}

CommandResult<Unfinished> ceremony_to_lead(Client& client, const QuorumSnapshot& snapshot,
                                           const CeremonyParams& params) {
  QUORATE_CHECK(check_releases(client.roster(), snapshot, params.proposal));
  QUORATE_CHECK(check_founders_know_lists(client, snapshot, params.proposal));
  QUORATE_TRY(const std::optional<Unfinished> unfinished,
              find_unfinished(client, snapshot, params));
  return unfinished.value_or(Unfinished{params.proposal});
}

ceremony::Names known_names(const Client& client) {
  ceremony::Names names;
  for (const home::RosterNode& node : client.roster().nodes)
    names.nodes.emplace(node.identity, node.name);
  if (const auto roots = client.known_roots().list()) {
    for (const EpochRecord& record : *roots) names.roots.emplace(record.root_id(), record.root);
  }
  return names;
}

std::optional<Path> Signers::requester_key() const {
  if (administrator_keys.empty()) return std::nullopt;
  return administrator_keys.front();
}

Credentials Signers::credentials(const home::Home& home, Credentials typed) const {
  if (typed.key || typed.token || home.requester_key({})) return typed;
  if (const Result<Path> key = home.administrator_key(requester_key())) typed.key = *key;
  return typed;
}

CommandResult<std::vector<Bytes>> sign_as_administrators(const Client& client,
                                                         const Signers& signers,
                                                         std::string_view name_space,
                                                         const Bytes& body,
                                                         const std::vector<Bytes>& known) {
  std::vector<ToEndorse> single{{body, known}};
  QUORATE_CHECK(endorse(client, signers, name_space, single));
  return single.front().blobs();
}

CommandResult<Done> sign_proposals(const Client& client, Signers& signers,
                                   std::vector<ceremony::call::Open> proposals) {
  if (proposals.empty()) return Done{};
  std::vector<ToEndorse> all;
  all.reserve(proposals.size());
  for (ceremony::call::Open& opening : proposals)
    all.push_back({std::move(opening.proposal), std::move(opening.administrators)});
  QUORATE_CHECK(endorse(client, signers, ceremony::proposal_namespace, all));
  std::vector<ceremony::call::Open*> for_operators;
  std::vector<ceremony::Id> ids;
  for (const ToEndorse& item : all) {
    QUORATE_TRY(const ceremony::Proposal proposal, ceremony::decode_proposal(item.body));
    const ceremony::Id id = ceremony::id(proposal);
    ceremony::call::Open& endorsed = signers.endorsements[id];
    endorsed = {item.body, item.blobs()};
    if (!proposal.needs_operators()) continue;
    for_operators.push_back(&endorsed);
    ids.push_back(id);
  }
  if (ids.empty() || (!signers.operator_key && !client.home().administrator_key({}))) return Done{};
  QUORATE_TRY(const std::vector<Bytes> confirmations,
              sign_ids(client.home(), signers.operator_key, "--operator-key",
                       ceremony::operator_namespace, ids));
  for (std::size_t i = 0; i < confirmations.size(); ++i)
    for_operators[i]->operator_confirmation = confirmations[i];
  return Done{};
}

CommandResult<Bytes> sign_id(const home::Home& home, const std::optional<Path>& key,
                             std::string_view flag, std::string_view name_space,
                             const ceremony::Id& id) {
  QUORATE_TRY(std::vector<Bytes> confirmations, sign_ids(home, key, flag, name_space, {id}));
  return std::move(confirmations.front());
}

CommandResult<std::vector<Bytes>> sign_ids(const home::Home& home, const std::optional<Path>& key,
                                           std::string_view flag, std::string_view name_space,
                                           const std::vector<ceremony::Id>& ids) {
  const Result<Path> file = key ? *key : home.administrator_key({});
  if (!file) {
    return usage("this needs the key of the node's operator",
                 "pass " + std::string(flag) +
                     " with the key that `quorate-node init --operator-key` was given");
  }
  std::vector<Bytes> messages;
  messages.reserve(ids.size());
  for (const ceremony::Id& id : ids) messages.emplace_back(id.begin(), id.end());
  QUORATE_TRY(const auto signatures, sign_messages(name_space, *file, messages));
  std::vector<Bytes> confirmations;
  confirmations.reserve(signatures.size());
  for (const ssh::Sshsig& signature : signatures) confirmations.push_back(signature.blob());
  return confirmations;
}

CommandResult<Bytes> sign_as_operator(const Client& client, const Signers& signers,
                                      const ceremony::Id& id) {
  if (!signers.operator_key && !client.home().administrator_key({})) return Bytes();
  return sign_id(client.home(), signers.operator_key, "--operator-key",
                 ceremony::operator_namespace, id);
}

std::string administrators_advice(std::string_view name_space, const Path& file) {
  return "add --admin-key with the key of an administrator whom the nodes have admitted. "
         "An administrator on another machine runs `ssh-keygen -Y sign -n " +
         std::string(name_space) + " -f KEY " + file.string() +
         "`; pass the file that it writes with --admin-signature";
}

}  // namespace quorate::operations
