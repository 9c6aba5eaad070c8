#include "client/operations/signing/preflight.h"

#include <algorithm>

#include "client/operations/signing/failure.h"
#include "client/operations/signing/request_signature.h"
#include "client/rpc/single_calls.h"
#include "crypto/base/printable.h"
#include "proto/encoding/protocol.h"
#include "proto/statement/kinds.h"

namespace quorate::operations {

using signing::SignerStatus;

namespace {

// Short, because a silent member is waited for again when signing. It grows with a long --timeout.
rpc::Milliseconds preflight_timeout(rpc::Milliseconds timeout) {
  return std::clamp(rpc::Milliseconds(2000), timeout / 5, timeout);
}

bool are_alike(const rpc::Description& description, const rpc::Description& other) {
  if (!description.details || !other.details) return true;  // it is too old for a trial
  const wire::Caller& caller = description.details->caller;
  return caller.groups == other.details->caller.groups &&
         caller.keys == other.details->caller.keys && description.policies == other.policies &&
         std::ranges::equal(description.health.lists, other.health.lists, {},
                            &wire::ListHealth::number, &wire::ListHealth::number);
}

bool knows_other_members(const rpc::Description& description, const ceremony::EpochRecord& root) {
  return std::ranges::any_of(description.roots, [&](const rpc::DescribedRoot& described) {
    const ceremony::MemberSet& member_set = described.record.members;
    return is_same_root(described.record, root) && is_newer(described.record, root) &&
           (member_set.members != root.members.members ||
            member_set.threshold != root.members.threshold);
  });
}

}  // namespace

Preflight::Preflight(const Client& client, rpc::NodeConnections& quorum,
                     const ceremony::EpochRecord& root, statement::Kind kind,
                     const std::optional<Path>& key)
    : client_(client),
      quorum_(quorum),
      root_(root),
      is_own_key_(!key),
      timeout_(preflight_timeout(client.options().timeout())),
      trial_{root.root_id(), static_cast<std::uint8_t>(plain_kind(kind)), {}, {}} {
  // A trial knows only the policy, and node.toml also decides these.
  if (is_root_certificate(kind) || kind == statement::Kind::revocation) return;
  const Result<Path> file = client.home().requester_key(key);
  const std::optional<ssh::PublicKey> public_key = file ? public_half(*file) : std::nullopt;
  if (!public_key) return;
  trial_.key = public_key->blob();
  const rpc::Round::Options options{timeout_, rpc::WaitPolicy::first_failure, 1, quorum.new_user()};
  for (const rpc::Question& question : rpc::describe_questions(quorum)) {
    if (root.members.find(question.link->node().identity) == nullptr) continue;
    ++open_;
    const auto on_response = [this, link = question.link](const rpc::Answers& answers) {
      --open_;
      rpc::NodeDescription response = rpc::description_from(*link, answers.front());
      if (response.description) described_.push_back(std::move(response));
    };
    rounds_.emplace_back(quorum, std::vector{question}, options, on_response);
  }
}

std::size_t Preflight::try_key() {
  std::vector<home::Node> targets;
  for (const auto& [node, description] : described_) {
    // An older node would close the connection.
    if (tried_.emplace(node.identity, Done{}).second &&
        description->features.contains(encoding::trials_feature))
      targets.push_back({node.name, node.identity});
  }
  const std::vector<Status> results =
      rpc::ConnectedNodes(quorum_, timeout_).try_out(targets, trial_);
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (results[i]) continue;
    const Code code = results[i].error().code;
    // A node also says `key_unknown` of somebody else's key, for which it would sign.
    if (code == Code::requester_not_allowed || code == Code::revoked ||
        (code == Code::key_unknown && is_own_key_))
      tried_.at(targets[i].identity) = results[i];
  }
  return static_cast<std::size_t>(
      std::ranges::count_if(tried_, [](const auto& entry) { return entry.second.has_value(); }));
}

signing::NodeReport Preflight::report_of(const ceremony::Member& member) const {
  const std::string name = node_name(client_.roster(), member.identity);
  const rpc::Link* const link = quorum_.find(member.identity);
  if (link == nullptr) return {member.index, name, SignerStatus::not_asked, 0, "", {}};
  if (const auto tried = tried_.find(member.identity); tried != tried_.end() && !tried->second) {
    const Error& error = tried->second.error();
    return {member.index, name, SignerStatus::refused, number(error.code), error.message, {}};
  }
  if (const std::optional<Error>& problem = link->rejection() ? link->rejection() : link->problem())
    return {member.index, name, SignerStatus::unreachable, 0, printable(problem->message), {}};
  return {member.index, name, SignerStatus::answered, 0, "", {}};
}

CommandResult<Done> Preflight::finish() {
  const std::size_t threshold = root_.members.threshold;
  quorum_.run_until([&] { return open_ == 0 || described_.size() >= threshold; });
  const auto is_like_first = [&](const rpc::NodeDescription& response) {
    return are_alike(*response.description, *described_.front().description);
  };
  if (std::ranges::all_of(described_, is_like_first) || try_key() >= threshold) return Done{};
  quorum_.run_until([&] { return open_ == 0; });
  const auto is_ahead = [&](const rpc::NodeDescription& response) {
    return knows_other_members(*response.description, root_);
  };
  if (try_key() == 0 || std::ranges::any_of(described_, is_ahead)) return Done{};
  signing::Report report{signing::Outcome::too_few_nodes, root_.members.threshold, {}, 0};
  std::map<SignerStatus, std::size_t> count;
  for (const ceremony::Member& member : root_.members.members)
    ++count[report.nodes.emplace_back(report_of(member)).status];
  if (count[SignerStatus::refused] == 0 || count[SignerStatus::answered] >= threshold)
    return Done{};
  if (count[SignerStatus::answered] + count[SignerStatus::unreachable] < threshold)
    report.outcome = signing::Outcome::refused;
  return Unexpected(explain_failure(client_, root_, quorum_, report));
}

}  // namespace quorate::operations
