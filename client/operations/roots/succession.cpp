#include "client/operations/roots/succession.h"

#include <algorithm>
#include <map>

#include "client/operations/roots/certify.h"
#include "proto/x509/subject.h"

namespace quorate::operations {
namespace {

// `CN=Root 1` becomes `CN=Root 2`, and so does `CN=Root`. The text is that of x509::subject_text().
std::string next_subject(std::string subject) {
  std::size_t end = std::string::npos;
  for (std::size_t begin = 0, at = 0; at <= subject.size(); ++at) {
    if (at < subject.size() && subject[at] == '\\')
      ++at;
    else if (at == subject.size() || subject[at] == ',') {
      if (subject.compare(begin, 3, "CN=") == 0) end = at;
      begin = std::min(at + 2, subject.size());
    }
  }
  if (end == std::string::npos) return subject + ", CN=Root 2";
  const std::size_t digits = subject.find_last_not_of("0123456789", end - 1) + 1;
  // Digits after a backslash are an escape, and very many are no counter.
  const bool is_counter = digits < end && end - digits <= 6 &&
                          subject.substr(digits - 2, 2).find('\\') == std::string::npos;
  if (!is_counter) return subject.insert(end, " 2");
  const auto number = std::stoul(subject.substr(digits, end - digits));
  return subject.replace(digits, end - digits, std::to_string(number + 1));
}

// In the same folder, and with the name that the trust folder has for it.
std::string next_crl_address(const std::string& address, const std::string& name) {
  if (address.empty()) return {};
  const std::string plain = address.substr(0, address.find_first_of("?#"));
  const std::size_t slash = plain.rfind('/');
  const bool has_path = slash != std::string::npos && slash > plain.find("//") + 1;
  return (has_path ? plain.substr(0, slash) : plain) + "/" + name + ".crl.der";
}

CommandResult<Done> fill_in_constraints(RootParams& params, const x509::CaConstraints& old,
                                        const std::vector<EpochRecord>& pinned) {
  std::map<std::string, std::string> subjects;
  std::map<std::string, std::string> addresses;
  for (const EpochRecord& record : pinned) {
    const auto terms = x509::decode_terms(record.terms);
    if (!terms || record.root == params.name) continue;
    subjects.emplace(x509::subject_text(terms->subject), record.root);
    if (!terms->crl.empty()) addresses.emplace(terms->crl, record.root);
  }
  CaConstraintParams& constraints = params.terms;
  if (constraints.subject.empty()) {
    constraints.subject = next_subject(x509::subject_text(old.subject));
    while (subjects.contains(constraints.subject))
      constraints.subject = next_subject(constraints.subject);
  }
  if (constraints.scope.empty()) {
    for (const x509::Base& base : old.scope) constraints.scope.push_back(x509::text(base));
    if (old.scope.empty()) constraints.scope.emplace_back("any");
  }
  if (constraints.validity.empty()) {
    constexpr std::uint64_t day_s = 86'400;
    const std::uint64_t days = (old.validity.valid_before - old.validity.valid_after) / day_s;
    constraints.validity = "+" + std::to_string(std::clamp<std::uint64_t>(days, 1, 36'500)) + "d";
  }
  if (constraints.crl.empty()) constraints.crl = next_crl_address(old.crl, params.name);
  constraints.is_issuing = constraints.is_issuing || old.issuing != x509::Issuing::none;
  if (constraints.usage.empty() && old.issuing == x509::Issuing::mutual_tls)
    constraints.usage = "both";
  QUORATE_TRY(const Bytes encoded, terms_of(constraints, x509::root_purpose));
  QUORATE_TRY(const x509::CaConstraints new_options, x509::decode_terms(encoded));
  if (x509::is_same_subject(new_options.subject, old.subject))
    return usage(
        "the new root has the subject of the old one, and verifiers would confuse two roots with "
        "the same subject",
        "leave --subject out, or give another");
  if (const auto existing = addresses.find(new_options.crl); existing != addresses.end())
    return usage(new_options.crl + " is the address of the CRL of " + existing->second,
                 "give another with --crl");
  return Done{};
}

CommandResult<EpochRecord> deal_when_accepted(Client& client, DealingParams params,
                                              std::uint16_t modulus_bits, WaitPolicy wait_policy) {
  QUORATE_TRY(const ceremony::Proposal proposal, propose_dealing(client, params, modulus_bits));
  QUORATE_TRY(const QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_CHECK(check_present(client.roster(), snapshot, identities_of(proposal.target),
                              "dealing needs every member"));
  announce_constraints(client.observer(), proposal.terms);
  QUORATE_TRY(std::vector<OpenCeremony> opened,
              open_ceremonies(client, snapshot, {{proposal, params.signers}}, params.signers));
  wait_for_operators(client, snapshot, params.signers, opened, wait_policy,
                     [&](std::size_t /*index*/) -> CommandResult<Done> {
                       QUORATE_CHECK(deal_root(client, params, modulus_bits));
                       return Done{};
                     });
  if (auto failure = failure_of(client, opened)) return Unexpected(*std::move(failure));
  return client.root(params.name);
}

struct Acknowledged {
  std::size_t naming = 0;
  std::size_t silent = 0;
};

// Of the members of `heir`: how many say that it replaces `old`, and how many did not answer.
Acknowledged count_acknowledging(const QuorumSnapshot& snapshot, const EpochRecord& heir,
                                 const EpochRecord& old) {
  const auto is_matching_successor = [&](const wire::Successor& successor) {
    return successor.root == old.root && successor.by == heir.root &&
           successor.id == heir.root_id();
  };
  Acknowledged out;
  for (const ceremony::Member& member : heir.members.members) {
    const rpc::Description* const description = snapshot.of(member.identity);
    if (description == nullptr) {
      ++out.silent;
    } else if (description->details &&
               std::ranges::any_of(description->details->successors, is_matching_successor)) {
      ++out.naming;
    }
  }
  return out;
}

Unexpected<CommandError> members_are_silent(const home::Roster& roster,
                                            const QuorumSnapshot& snapshot,
                                            const EpochRecord& record, const std::string& whether) {
  CommandError reason{Exit::too_few, Code::too_few_nodes,
                      "too few members of " + record.root + " say whether " + whether,
                      "try again when they answer; `quorate root show " + record.root +
                          " --format F` prints that root alone"};
  for (const ed25519::Point& node : identities_of(record.members)) {
    if (auto absent = absence_reason(roster, snapshot, node))
      reason.nodes.push_back(*std::move(absent));
  }
  return Unexpected(std::move(reason));
}

}  // namespace

NamedSuccessor succession_of(const QuorumSnapshot& snapshot, const EpochRecord& record) {
  std::map<std::pair<std::string, ByteArray<32>>, std::vector<std::uint64_t>> times;
  NamedSuccessor out;
  std::size_t silent = 0;
  for (const ceremony::Member& member : record.members.members) {
    const rpc::Description* const description = snapshot.of(member.identity);
    if (description == nullptr) ++silent;
    if (description == nullptr || !description->details) continue;
    const auto& all = description->details->successors;
    const auto successor = std::ranges::find(all, record.root, &wire::Successor::root);
    if (successor == all.end() || !successor->id) continue;
    out.named.insert(successor->by);
    times[{successor->by, *successor->id}].push_back(
        successor->renewals_from == 0 ? UINT64_MAX : successor->renewals_from);
  }
  const std::size_t threshold = record.members.threshold;
  std::size_t max_count = 0;
  for (auto& [successor, from] : times) {
    max_count = std::max(max_count, from.size());
    if (from.size() < threshold) continue;
    if (out.agreed) return {std::nullopt, true, out.named};
    std::ranges::sort(from);
    const std::uint64_t time = from[threshold - 1];
    out.agreed = {successor.first, successor.second, time == UINT64_MAX ? 0 : time};
  }
  out.is_in_doubt = !out.agreed && max_count + silent >= threshold;
  return out;
}

CommandResult<std::vector<EpochRecord>> trusted_with(const home::Roster& roster,
                                                     const QuorumSnapshot& snapshot,
                                                     const std::vector<EpochRecord>& pinned,
                                                     const EpochRecord& record) {
  std::vector<EpochRecord> line{record};
  const auto has = [&](const std::string& name) {
    return std::ranges::count(line, name, &EpochRecord::root) > 0;
  };
  for (;;) {
    const EpochRecord& last = line.back();
    const NamedSuccessor next = succession_of(snapshot, last);
    if (next.is_in_doubt) return members_are_silent(roster, snapshot, last, "it has a successor");
    if (!next.agreed || has(next.agreed->by)) break;
    const auto found = std::ranges::find(pinned, next.agreed->by, &EpochRecord::root);
    if (found == pinned.end())
      return command_error({Code::too_few_nodes, "too few nodes vouch for " + next.agreed->by +
                                                     ", the successor of " + last.root});
    if (found->root_id() != next.agreed->id || found->purpose != last.purpose)
      return rejection(Code::not_pinned,
                       "the successor of " + last.root + " is not the root " + found->root +
                           " that is pinned here, or has another purpose",
                       "compare `quorate root show " + found->root + "` with the operators");
    line.push_back(*found);
  }
  for (std::size_t size = 0; size != line.size();) {
    size = line.size();
    for (const EpochRecord& other : pinned) {
      if (other.purpose != record.purpose || has(other.root)) continue;
      const NamedSuccessor next = succession_of(snapshot, other);
      if (next.is_in_doubt && std::ranges::any_of(next.named, has) &&
          !is_retired(roster, snapshot, other))
        return members_are_silent(roster, snapshot, other, "it has a successor");
      if (!next.agreed) continue;
      const auto heir = std::ranges::find(line, next.agreed->id, &EpochRecord::root_id);
      if (heir == line.end()) continue;
      // Else whoever holds any root of this purpose could have verifiers trust it as well.
      const Acknowledged count = count_acknowledging(snapshot, *heir, other);
      if (count.naming >= heir->members.threshold) {
        line.insert(line.begin(), other);
      } else if (count.naming + count.silent >= heir->members.threshold &&
                 !is_retired(roster, snapshot, other)) {
        return members_are_silent(roster, snapshot, *heir, "it replaces " + other.root);
      }
    }
  }
  std::erase_if(
      line, [&](const EpochRecord& candidate) { return is_retired(roster, snapshot, candidate); });
  if (!line.empty()) return line;
  return rejection(Code::root_retired,
                   "the root " + record.root + " is retired, and has no successor",
                   "`quorate root list` shows the roots");
}

CommandResult<std::vector<EpochRecord>> roots_to_trust(Client& client, const std::string& name) {
  QUORATE_TRY(QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_TRY(const EpochRecord record, client.newest_root(name, snapshot.answers));
  QUORATE_CHECK(client.learn_roots(snapshot.answers));
  QUORATE_TRY(const std::vector<EpochRecord> pinned, client.roots());
  return trusted_with(client.roster(), snapshot, pinned, record);
}

CommandResult<RootParams> params_like(RootParams params, const EpochRecord& old,
                                      const std::vector<EpochRecord>& pinned,
                                      const home::Roster& roster) {
  if (params.name == old.root)
    return usage("the new root needs a name of its own", "such as " + old.root + "-2");
  if (!params.purpose.empty() && params.purpose != old.purpose)
    return usage("--like takes the purpose from the old root, and " + old.root +
                     " has the purpose " + old.purpose,
                 "leave --purpose out");
  params.purpose = old.purpose;
  if (!params.threshold) params.threshold = old.members.threshold;
  if (params.members.empty()) {
    for (const ceremony::Member& member : old.members.members) {
      params.members.push_back(node_name(roster, member.identity));
      if (roster.find(member.identity) == nullptr)
        return usage(params.members.back() + ", a member of " + old.root + ", is not in the roster",
                     "choose the members with --members");
    }
  }
  if (const auto terms = x509::decode_terms(old.terms))
    QUORATE_CHECK(fill_in_constraints(params, *terms, pinned));
  return params;
}

CommandResult<EpochRecord> create_root_like(Client& client, const RootParams& params,
                                            const std::string& old, WaitPolicy wait_policy) {
  QUORATE_TRY(QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_TRY(const EpochRecord model, client.newest_root(old, snapshot.answers));
  QUORATE_CHECK(client.learn_roots(snapshot.answers));
  QUORATE_TRY(const std::vector<EpochRecord> pinned, client.roots());
  QUORATE_TRY(const RootParams like, params_like(params, model, pinned, client.roster()));
  const auto existing = std::ranges::find(pinned, like.name, &EpochRecord::root);
  if (existing != pinned.end()) {
    QUORATE_TRY(const Identities members,
                identities_of(client.roster(), like.members, "--members"));
    if (existing->purpose != model.purpose || existing->algorithm() != model.algorithm() ||
        !has_members(existing->members, like.threshold.value_or(0), members))
      return usage("there is a root " + like.name + " already, which does not match " + old,
                   "`quorate root show " + like.name + "` shows it; choose another name");
    client.observer().note("the root " + like.name + " exists already, and stays as it is");
    QUORATE_CHECK(certify_unless_certified(client, *existing, like.signers));
    return *existing;
  }
  if (model.algorithm() != ceremony::Algorithm::rsa) return create_root(client, like);
  const auto bits = static_cast<std::uint16_t>(model.rsa_key().sharing.modulus.size() * 8);
  return deal_when_accepted(client, {like, {}, {}}, bits, wait_policy);
}

}  // namespace quorate::operations
