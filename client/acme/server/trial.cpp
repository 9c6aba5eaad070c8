#include "client/acme/server/trial.h"

#include "client/operations/base/client.h"
#include "client/rpc/acme_asks.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/printable.h"
#include "proto/acme/terms.h"
#include "proto/encoding/reasons.h"

namespace quorate::front_end {
namespace {

constexpr driver::Milliseconds trial_patience = std::chrono::seconds(2);
constexpr std::size_t longest_trial_reason = 300;

// A node looks at the root's scope before it looks for the profile.
x509::Name name_within(const x509::Scope& scope) {
  for (const x509::Base& base : scope) {
    const auto name = acme::name_of_identifier("dns", "trial." + x509::text(base));
    if (name && x509::covers(scope, *name)) return *name;
  }
  return acme::name_of_identifier("dns", "trial.example").value();
}

// The trial's name and account are made up, so a policy may well refuse those.
bool stops_every_order(const driver::AcmeRefusal& refusal) {
  const auto is = [&](auto... codes) { return ((refusal.code == number(codes)) || ...); };
  // A missing role, a profile without `acme` and an account that is not listed share one code.
  if (is(Code::requester_not_allowed)) return !reasons::has(refusal.reason, reasons::in_no_group);
  return is(Code::profile_unknown, Code::validity_not_allowed, Code::option_not_allowed) ||
         (refusal.code >= 400 && !is(Code::busy));
}

}  // namespace

std::vector<std::string> try_order(driver::NodeConnections& quorum, const Trial& trial,
                                   const x509::Scope& scope, status::RootStatus& root) {
  acme::Terms terms;
  terms.root_id = root.record.root_id();
  terms.root = trial.source.root;
  terms.profile = trial.source.profile;
  terms.opened = operations::now_s();
  terms.valid_before = terms.opened + trial.validity_s;
  terms.usages = trial.is_for_clients_too ? x509::Usages::both : x509::Usages::server;
  terms.names = {name_within(scope)};
  std::vector<std::string> lines;
  std::size_t open = 0;
  driver::AcmeAsks asks(quorum);
  for (std::size_t i = 0; i < root.members.size(); ++i) {
    driver::Link* const link = quorum.find(root.record.members.members[i].identity);
    if (link == nullptr || !root.members[i].is_usable) continue;
    ++open;
    asks.stamp(*link, acme::encode(terms), trial_patience,
               [&, i](const driver::AcmeAnswer& answer) {
                 --open;
                 const auto* const refusal = std::get_if<driver::AcmeRefusal>(&answer);
                 if (refusal == nullptr || !stops_every_order(*refusal)) return;
                 status::MemberStatus& member = root.members[i];
                 member.is_usable = false;
                 member.problem = printable(refusal->reason.substr(0, longest_trial_reason));
                 lines.push_back(member.name + " refuses orders for the profile " + terms.profile +
                                 " of " + terms.root + ": " + member.problem);
               });
  }
  quorum.run_until([&] { return open == 0; });
  return lines;
}

}  // namespace quorate::front_end
