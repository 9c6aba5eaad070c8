#include "client/acme/server/check.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "client/acme/server/commands.h"
#include "client/operations/base/client.h"
#include "client/rpc/acme_calls.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/printable.h"
#include "crypto/base/refusal_class.h"
#include "crypto/base/system_entropy.h"
#include "proto/acme/evidence.h"
#include "proto/acme/order.h"
#include "proto/encoding/protocol.h"

namespace quorate::front_end {
namespace {

using operations::CommandResult;
using operations::Exit;

constexpr rpc::Milliseconds stamp_timeout = std::chrono::seconds(5);
constexpr rpc::Milliseconds validation_timeout = std::chrono::seconds(12);  // a node takes up to 10

struct CheckedNode {
  enum class Part { does_it, away, refuses };
  std::string name;
  rpc::Link* link = nullptr;
  std::optional<acme::Stamp> stamp = {};
  acme::Methods methods = 0;
  std::uint32_t views = 0;
  Part part = Part::away;
  std::string code = "unreachable";
  std::string reason = "it is not in the roster";

  void take_stamp(const acme::OrderParams& params, const rpc::AcmeAnswer& answer) {
    const auto* stamped = std::get_if<rpc::StampGiven>(&answer);
    if (stamped == nullptr) return take_failure(answer);
    const ed25519::Point& identity = link->node().identity;
    if (!acme::is_stamp(identity, params, stamped->stamp))
      return take_failure(
          Error{Code::signature_invalid, "its signed acceptance of the order does not verify"});
    std::ranges::copy(stamped->stamp,
                      stamp.emplace(acme::Stamp{identity.bytes(), {}}).signature.begin());
    methods = stamped->methods;
    views = stamped->views;
    part = Part::does_it;
    code = reason = "";
  }

  void take_failure(const rpc::AcmeAnswer& answer) {
    const auto* refused = std::get_if<rpc::AcmeRefusal>(&answer);
    if (refused == nullptr) {
      const auto* error = std::get_if<Error>(&answer);
      part = Part::away;
      code = quorate::name(error != nullptr ? error->code : Code::malformed);
      reason = error != nullptr ? printable(error->message)
                                : "it claims to have found a proof, but none was published";
      return;
    }
    const std::optional<Code> known = code_of_number(refused->code);
    const bool is_about_name = known == Code::dns_failed || known == Code::connection_failed;
    part =
        !is_about_node(refusal_class(refused->code)) || is_about_name ? Part::refuses : Part::away;
    if (known == Code::proof_absent) part = Part::does_it;
    code = known ? std::string(quorate::name(*known)) : std::to_string(refused->code);
    reason = printable(refused->reason);
  }
};

struct CheckedRoot {
  Exit exit;
  std::string problem;
  std::vector<CheckedNode> nodes = {};
};

void gather_stamps(rpc::NodeConnections& quorum, rpc::AcmeCalls& calls,
                   const acme::OrderParams& params, std::vector<CheckedNode>& nodes) {
  std::size_t open = 0;
  for (CheckedNode& node : nodes) {
    if (node.link == nullptr) continue;
    ++open;
    calls.stamp(*node.link, encode(params), stamp_timeout,
                [&open, &params, queried_node = &node](const rpc::AcmeAnswer& answer) {
                  queried_node->take_stamp(params, answer);
                  --open;
                });
  }
  quorum.run_until([&] { return open == 0; });
}

void gather_validations(rpc::NodeConnections& quorum, rpc::AcmeCalls& calls,
                        const acme::OrderParams& params, std::vector<CheckedNode>& nodes) {
  constexpr acme::Method method = acme::Method::http_01;
  std::vector<acme::Stamp> stamps;
  for (const CheckedNode& node : nodes) {
    if (node.stamp) stamps.push_back(*node.stamp);
  }
  if (stamps.empty()) return;
  const Bytes order = encode(acme::make_order(params, stamps));
  std::size_t open = 0;
  for (CheckedNode& node : nodes) {
    if (!node.stamp || !acme::has(node.methods & acme::methods_for(params.names[0]), method))
      continue;
    ++open;
    calls.validate(*node.link, {order, 0, static_cast<std::uint32_t>(method)}, validation_timeout,
                   [&open, queried_node = &node](const rpc::AcmeAnswer& answer) {
                     queried_node->take_failure(answer);
                     --open;
                   });
  }
  quorum.run_until([&] { return open == 0; });
}

// A threshold must sign, and each demands its own `views`.
CheckedRoot summarize_nodes(std::vector<CheckedNode> nodes, std::size_t threshold) {
  std::vector<std::size_t> views;
  for (const CheckedNode& node : nodes) {
    if (node.stamp) views.push_back(node.views);
  }
  std::ranges::sort(views);
  const std::size_t needed =
      std::max(threshold, views.size() < threshold ? 0 : views[threshold - 1]);
  const auto count = [&](CheckedNode::Part part) {
    return static_cast<std::size_t>(std::ranges::count(nodes, part, &CheckedNode::part));
  };
  const std::size_t able = count(CheckedNode::Part::does_it);
  if (able >= needed) return {Exit::done, "", std::move(nodes)};
  const Exit exit = able + count(CheckedNode::Part::away) >= needed ? Exit::too_few : Exit::refused;
  return {exit,
          std::to_string(needed) + " nodes are needed, and " + std::to_string(able) + " can do it",
          std::move(nodes)};
}

CommandResult<CheckedRoot> check_root(const Path& home, acme::OrderParams params) {
  const operations::QuietObserver observer;  // what goes wrong is in the result
  QUORATE_TRY(operations::Client client, operations::Client::open({home, 5, {}, {}}, observer));
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  auto answers = rpc::describe(*quorum, stamp_timeout, rpc::WaitPolicy::first_failure);
  QUORATE_TRY(const ceremony::EpochRecord record, client.newest_root(params.root, answers));
  params.root_id = record.root_id();
  std::vector<CheckedNode> nodes;
  for (const ceremony::Member& member : record.members.members) {
    nodes.push_back(
        {operations::node_name(client.roster(), member.identity), quorum->find(member.identity)});
  }
  rpc::AcmeCalls calls(*quorum);
  gather_stamps(*quorum, calls, params, nodes);
  gather_validations(*quorum, calls, params, nodes);
  return summarize_nodes(std::move(nodes), record.members.threshold);
}

CheckedRoot unchecked(const operations::CommandError& error) {
  CheckedRoot root{error.exit, printable(error.what)};
  for (const operations::NodeOutcome& outcome : error.nodes) {
    CheckedNode& node = root.nodes.emplace_back(CheckedNode{outcome.node});
    node.code = outcome.code.text();
    node.reason = printable(outcome.reason);
  }
  return root;
}

nlohmann::json add_root(const front_end::Source& source, const CheckedRoot& root,
                        std::string& text) {
  text += "root " + source.root + ", profile " + source.profile + ": " +
          (root.exit == Exit::done ? "ok" : root.problem) + "\n";
  nlohmann::json nodes = nlohmann::json::array();
  for (const CheckedNode& node : root.nodes) {
    text += "  " + node.name + (node.stamp ? " stamps" : " does not stamp");
    if (node.code == name(Code::proof_absent)) text += ", and reaches the host";
    text += node.code.empty() ? "; it does not validate by http-01\n"
                              : ": " + node.code + ": " + node.reason + "\n";
    nodes.push_back({{"node", node.name},
                     {"stamped", node.stamp.has_value()},
                     {"code", node.code},
                     {"reason", node.reason}});
  }
  return {{"root", source.root},
          {"ok", root.exit == Exit::done},
          {"problem", root.problem},
          {"nodes", nodes}};
}

Result<acme::OrderParams> trial_order_params(const std::string& typed, const Profile& profile) {
  Result<x509::Name> wanted = acme::name_of_identifier("ip", typed);
  if (!wanted) wanted = acme::name_of_identifier("dns", typed);
  if (!wanted) return fail(Code::usage, "NAME: " + wanted.error().message);
  acme::OrderParams params;
  params.names = {*wanted};
  params.usages = profile.is_for_clients_too ? x509::Usages::both : x509::Usages::server;
  SystemEntropy entropy;
  entropy.fill(params.account);  // nothing is finalized, so no key needs to be behind it
  entropy.fill(params.random);
  return params;
}

}  // namespace

Result<Printed> run_check(const CheckOptions& options) {
  QUORATE_TRY(const Config config, read_config(options.folder));
  const Profile* const profile =
      options.profile.empty() ? &config.profiles.front() : config.profile(options.profile);
  if (profile == nullptr) return fail(Code::usage, "acme.toml has no profile " + options.profile);
  QUORATE_TRY(acme::OrderParams params, trial_order_params(options.name, *profile));
  Printed out;
  nlohmann::json roots = nlohmann::json::array();
  for (const front_end::Source& source : profile->from) {
    const RootSettings& root = *config.root(source.root);
    if (root.leave_by_s) continue;
    params.root = source.root;
    params.profile = source.profile;
    params.opened = operations::now_s();
    params.valid_before = params.opened + profile->validity_s;
    const CommandResult<CheckedRoot> result = check_root(options.folder / root.home, params);
    const CheckedRoot checked = result ? *result : unchecked(result.error());
    roots.push_back(add_root(source, checked, out.text));
    if (out.exit == 0) out.exit = static_cast<int>(checked.exit);
  }
  if (roots.empty())
    return fail(Code::configuration, "every root of the profile " + profile->name +
                                         " has `leave_by` in acme.toml, so none of them takes new "
                                         "orders; add a root without it to the profile");
  out.json =
      nlohmann::json{{"name", printable(options.name)}, {"ok", out.exit == 0}, {"roots", roots}}
          .dump();
  return out;
}

namespace {

constexpr rpc::Milliseconds trial_timeout = std::chrono::seconds(2);
constexpr std::size_t max_trial_reason_length = 300;

// A node looks at the root's scope before it looks for the profile.
x509::Name name_within(const x509::Scope& scope) {
  for (const x509::Base& base : scope) {
    const auto name = acme::name_of_identifier("dns", "trial." + x509::text(base));
    if (name && x509::covers(scope, *name)) return *name;
  }
  return acme::name_of_identifier("dns", "trial.example").value();
}

// The trial's name and account are made up, so a policy may well refuse those.
bool stops_every_order(const rpc::AcmeRefusal& refusal) {
  const auto is = [&](auto... codes) { return ((refusal.code == number(codes)) || ...); };
  // A missing role, a profile without `acme` and an account that is not listed share one code.
  if (is(Code::requester_not_allowed)) return !reasons::has(refusal.reason, reasons::in_no_group);
  return is(Code::profile_unknown, Code::validity_not_allowed, Code::option_not_allowed) ||
         (is_about_node(refusal_class(refusal.code)) && !is(Code::busy));
}

}  // namespace

std::vector<std::string> try_order(rpc::NodeConnections& quorum, const Trial& trial,
                                   const x509::Scope& scope, status::RootStatus& root) {
  acme::OrderParams params;
  params.root_id = root.record.root_id();
  params.root = trial.source.root;
  params.profile = trial.source.profile;
  params.opened = operations::now_s();
  params.valid_before = params.opened + trial.validity_s;
  params.usages = trial.is_for_clients_too ? x509::Usages::both : x509::Usages::server;
  params.names = {name_within(scope)};
  std::vector<std::string> lines;
  std::size_t open = 0;
  rpc::AcmeCalls calls(quorum);
  for (std::size_t i = 0; i < root.members.size(); ++i) {
    rpc::Link* const link = quorum.find(root.record.members.members[i].identity);
    if (link == nullptr || !root.members[i].is_usable) continue;
    ++open;
    calls.stamp(*link, acme::encode(params), trial_timeout, [&, i](const rpc::AcmeAnswer& answer) {
      --open;
      const auto* const refusal = std::get_if<rpc::AcmeRefusal>(&answer);
      if (refusal == nullptr || !stops_every_order(*refusal)) return;
      status::MemberStatus& member = root.members[i];
      member.is_usable = false;
      member.problem = printable(refusal->reason.substr(0, max_trial_reason_length));
      lines.push_back(member.name + " refuses orders for the profile " + params.profile + " of " +
                      params.root + ": " + member.problem);
    });
  }
  quorum.run_until([&] { return open == 0; });
  return lines;
}

}  // namespace quorate::front_end
