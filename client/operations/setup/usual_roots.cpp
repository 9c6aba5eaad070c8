#include "client/operations/setup/usual_roots.h"

#include <algorithm>
#include <array>

#include "client/home/roster_updates.h"
#include "client/home/trust_folder.h"
#include "client/operations/roots/certify.h"
#include "client/operations/roots/dealing.h"
#include "client/operations/roots/reshare.h"
#include "client/operations/roots/trust_file.h"
#include "client/operations/setup/renewal.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/policy/usual_policy.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
namespace {

struct UsualRoot {
  std::string_view name;
  std::string_view purpose;
  bool is_needed;
  std::string_view file;  // to hand out; empty: none
  std::string_view use;
};

// The names are those of `quorate-node init --usual-profiles`. `tls` must be the last.
constexpr std::array<UsualRoot, 7> usual_table = {{
    {"revocations", "revocation", true, "revocations.pub",
     "for `quorate krl install --signer` on SSH servers"},
    {"trust", "bundle", true, "", ""},
    {"ssh-users", "ssh-user-ca", false, "ssh_user_ca.pub", "for TrustedUserCAKeys in sshd_config"},
    {"ssh-hosts", "ssh-host-ca", false, "known_hosts",
     "for --known-hosts of `quorate join` and `login`"},
    {"releases", "file", false, "allowed_signers", "for `ssh-keygen -Y verify -I releases`"},
    {"access", "access", false, "", ""},
    {"tls", "x509-ca", false, "tls.pem", "for the trust stores of browsers and curl"},
}};

bool has_profile_for(const rpc::Description& node, const std::string& root) {
  return node.details &&
         std::ranges::count(node.details->profiles, root, &wire::ProfileDigest::root) > 0;
}

// A root without a profile can be made, and then signs nothing. Older nodes don't name their
// profiles.
void warn_of_missing_profiles(const Client& client, const QuorumSnapshot& snapshot,
                              const std::vector<RootParams>& roots, const Identities& members) {
  for (const ed25519::Point& node : members) {
    const rpc::Description& description = *snapshot.of(node);
    if (!description.details) continue;
    std::vector<std::string> lacking;
    for (const RootParams& root : roots) {
      if (!has_profile_for(description, root.name)) lacking.push_back(root.name);
    }
    if (!lacking.empty())
      client.observer().warn("warning: " + node_name(client.roster(), node) +
                             " has no profile for " + enumerated(lacking, " or ") +
                             "; its operator must add them to its policy (`quorate-node init "
                             "--usual-profiles` writes them only for a new node)");
  }
}

// Nodes that were set up by an earlier release have no profile for `access`, and would report a
// fault.
void omit_unsupported_access(const Client& client, const QuorumSnapshot& snapshot,
                             UsualRootsParams& params) {
  if (std::ranges::count(params.without, "access") > 0) return;
  for (const home::RosterNode& node : client.roster().nodes) {
    const rpc::Description* description = snapshot.of(node.identity);
    if (description == nullptr || has_profile_for(*description, "access")) continue;
    client.observer().note("leaving out the root access, for which " + node.name +
                           " lists no profile; only gateways need it: see " +
                           manual_page("docs/run/upgrade.md"));
    params.without.emplace_back("access");
    return;
  }
}

void warn_of_different_policies(const Client& client, const QuorumSnapshot& snapshot,
                                const Identities& members) {
  const auto differs = [&](const ed25519::Point& node) {
    return snapshot.of(node)->policies != snapshot.of(members.front())->policies;
  };
  const auto other = std::ranges::find_if(members, differs);
  if (other == members.end()) return;
  client.observer().warn(
      "warning: the policies differ at " + node_name(client.roster(), members.front()) + " and " +
      node_name(client.roster(), *other) +
      ", perhaps because of a mistyped domain; `quorate doctor` names the profiles");
}

CommandResult<Done> check_can_be_kept(const Client& client, const QuorumSnapshot& snapshot,
                                      const UsualRootsParams& params, const RootParams& wanted,
                                      const EpochRecord& record) {
  const std::string exists = "there is a root " + record.root + " already, ";
  const std::string next = "`quorate root show " + record.root + "` shows it; --without " +
                           record.root + " leaves it alone";
  if (record.purpose != wanted.purpose)
    return usage(exists + "with the purpose " + record.purpose, next);
  if (is_retired(client.roster(), snapshot, record))
    return usage(exists + "which is retired", next);
  QUORATE_TRY(const Identities members,
              identities_of(client.roster(), wanted.members, "--members"));
  if ((params.threshold && *params.threshold != record.members.threshold) ||
      (!params.members.empty() &&
       !std::ranges::is_permutation(members, identities_of(record.members))))
    return usage(exists + "with other members or another threshold", next);
  if (record.purpose != x509::root_purpose) return Done{};
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  QUORATE_TRY(const Bytes encoded, terms_of(wanted.terms, wanted.purpose));
  QUORATE_TRY(const x509::CaConstraints constraints, x509::decode_terms(encoded));
  const x509::Scope& scope = issuer.terms.scope;
  if (!scope.empty() && !std::ranges::all_of(constraints.scope, [&](const x509::Base& base) {
        return x509::covers(scope, base);
      }))
    return usage(exists + "whose scope is only " + x509::text(scope), next);
  if (record.algorithm() != ceremony::Algorithm::rsa)
    client.observer().warn("warning: " + record.root +
                           " is not an RSA root, so browsers reject it");
  return Done{};
}

CommandResult<Done> create_missing(Client& client, const QuorumSnapshot& snapshot,
                                   UsualRootsParams& params,
                                   const std::vector<RootParams>& missing) {
  if (missing.empty()) return Done{};
  std::vector<CeremonyParams> plans;
  std::vector<std::string> names;
  for (const RootParams& root : missing) {
    QUORATE_TRY(ceremony::Proposal proposal,
                root.purpose == x509::root_purpose
                    ? propose_dealing(client, {root, {}, {}}, params.modulus_bits)
                    : propose_creation(client, root, {}));
    plans.push_back({std::move(proposal), params.signers});
    names.push_back(root.name);
  }
  const RootParams& any = missing.front();
  const std::size_t threshold = any.threshold.value_or(0);
  client.observer().note("creating " + enumerated(names, " and ") + ": any " +
                         std::to_string(threshold) + " of " + joined(any.members) +
                         " will be able to sign, and fewer will not");
  if (any.members.size() == threshold) client.observer().warn(no_spare_member);
  for (const CeremonyParams& plan : plans)
    announce_constraints(client.observer(), plan.proposal.terms);
  QUORATE_TRY(std::vector<OpenCeremony> opened,
              open_ceremonies(client, snapshot, plans, params.signers));
  const auto lead = [&](std::size_t index) -> CommandResult<Done> {
    DealingParams root{missing[index], {}, {}};
    root.signers = params.signers;
    if (root.purpose == x509::root_purpose) {
      QUORATE_CHECK(deal_root(client, root, params.modulus_bits));
    } else {
      QUORATE_CHECK(lead_ceremony(client, snapshot, {plans[index].proposal, root.signers}));
    }
    client.observer().note("created " + root.name);
    return Done{};
  };
  wait_for_operators(client, snapshot, params.signers, opened, params.wait_policy, lead);
  if (auto failure = failure_of(client, opened)) return Unexpected(*std::move(failure));
  return Done{};
}

CommandResult<Done> sign_first_bundle(Client& client, const Credentials& credentials,
                                      SetUpRoots& out) {
  RenewBundleParams renewal;
  renewal.when = RenewBundleParams::When::outdated;
  renewal.credentials = credentials;
  for (const SetUpRoots::Root& root : out.roots) {
    if (root.record.purpose != x509::root_purpose) renewal.added.push_back(root.record.root);
  }
  QUORATE_CHECK(renew_bundle(client, renewal));
  QUORATE_TRY(const home::TrustStore stored_trust, home::TrustStore::open(client.home()));
  const auto* const link = stored_trust.newest_bundle();
  QUORATE_INVARIANT(link != nullptr);
  out.bundle_version = link->contents.version;
  out.bundle_hash = link->hash;
  return Done{};
}

// A default that is set may name a successor, or somebody's own choice.
CommandResult<Done> set_default_roots(const Client& client, const SetUpRoots& out) {
  std::vector<home::DefaultChange> changes;
  for (const SetUpRoots::Root& root : out.roots) {
    if (fits_purpose(statement::Kind::revocation, root.record.purpose))
      continue;  // the bundle names it
    const std::string key(home::root_key(root.record.purpose));
    if (!key.empty() && value_of(client.defaults(), key).empty())
      changes.push_back({key, root.record.root});
  }
  if (!changes.empty()) QUORATE_CHECK(home::change_defaults(client.home(), changes));
  return Done{};
}

CommandResult<Done> write_hand_out(Client& client, const std::string& domain, SetUpRoots& out) {
  QUORATE_CHECK(make_public_folder(out.folder));
  const auto write = [&](std::string_view name, std::string_view use, const std::string& text) {
    out.files.push_back({out.folder / name, std::string(use)});
    return home::write_file(out.files.back().path, text, 0644, home::Existing::replace);
  };
  QUORATE_TRY(const home::Roster written, home::load_roster(client.home().roster()));
  QUORATE_TRY(
      const std::string handed,
      home::hand_out(written, home::load_learned(client.home(), written), home::Retired::left_out));
  QUORATE_CHECK(write("roster.toml", "for `quorate join NAME --roster`", handed));
  for (const SetUpRoots::Root& root : out.roots) {
    const UsualRoot& usual = *std::ranges::find(usual_table, root.record.root, &UsualRoot::name);
    if (usual.file.empty()) continue;
    QUORATE_TRY(
        const TrustFile file,
        trust_file(client, root.record.root,
                   fits_purpose(statement::Kind::ssh_host, usual.purpose) ? "*." + domain : ""));
    QUORATE_CHECK(write(usual.file, usual.use, file.text));
  }
  return Done{};
}

}  // namespace

CommandResult<std::vector<RootParams>> usual_roots(const UsualRootsParams& params,
                                                   const home::Roster& roster) {
  QUORATE_TRY(const std::string domain, policy::domain_as_typed(params.domain));
  for (const std::string& name : params.without) {
    const auto found = std::ranges::find(usual_table, name, &UsualRoot::name);
    if (found == usual_table.end() || found->is_needed)
      return usage("--without takes ssh-users, ssh-hosts, releases, access and tls, not \"" +
                   printable(name) + "\"");
  }
  RootParams shared{"", "", params.threshold, params.members, params.signers};
  for (const home::RosterNode& node : roster.nodes) {
    if (params.members.empty() && !node.is_retired && node.has_vote)
      shared.members.push_back(node.name);
  }
  QUORATE_CHECK(identities_of(roster, shared.members, "--members"));
  const std::size_t count = shared.members.size();
  if (count < 2)
    return usage(
        "a quorum needs at least two nodes, and three to survive a failure",
        "name at least two with --members, or add nodes with `quorate roster add CARD ...`");
  if (!shared.threshold) shared.threshold = static_cast<std::uint16_t>(count / 2 + 1);
  if (*shared.threshold > count)
    return usage("--threshold is more than the " + std::to_string(count) + " members",
                 "lower --threshold, or name more nodes with --members");
  std::vector<RootParams> roots;
  for (const UsualRoot& usual : usual_table) {
    if (std::ranges::count(params.without, usual.name) > 0) continue;
    RootParams& root = roots.emplace_back(shared);
    root.name = usual.name;
    root.purpose = usual.purpose;
    if (root.purpose != x509::root_purpose) continue;
    root.terms = params.terms;
    if (std::ranges::count(root.terms.scope, domain) == 0) root.terms.scope.push_back(domain);
    // A common name has at most 64 characters.
    if (root.terms.subject.empty())
      root.terms.subject =
          "O=" + roster.quorum + ", CN=" + roster.quorum.substr(0, 50) + " TLS Root 1";
    QUORATE_CHECK(terms_of(root.terms, root.purpose));
  }
  return roots;
}

CommandResult<SetUpRoots> set_up_roots(Client& client, UsualRootsParams params) {
  if (!client.options().nodes.empty())
    return usage("--nodes has no meaning here", "choose the members with --members");
  QUORATE_TRY(const std::string domain, policy::domain_as_typed(params.domain));
  SetUpRoots out;
  out.folder = params.folder.value_or(Path(client.roster().quorum + "-public"));
  if (std::error_code absent;
      std::filesystem::equivalent(out.folder, client.home().folder(), absent))
    return usage("the files to hand out need a folder other than the home, which has private keys",
                 "name another folder with -o");
  QUORATE_CHECK(usual_roots(params, client.roster()));
  QUORATE_TRY(QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_CHECK(client.learn_roots(snapshot.answers));
  omit_unsupported_access(client, snapshot, params);
  // Learning may have changed the roster, and brought certificates to nodes that were behind.
  QUORATE_TRY(const std::vector<RootParams> wanted, usual_roots(params, client.roster()));
  QUORATE_TRY(snapshot, take_snapshot(client));
  QUORATE_TRY(const Identities members,
              identities_of(client.roster(), wanted.front().members, "--members"));
  QUORATE_CHECK(check_present(client.roster(), snapshot, members,
                              "creating roots needs every member: `quorate doctor` says what is "
                              "wrong; then run the same command again"));
  warn_of_missing_profiles(client, snapshot, wanted, members);
  warn_of_different_policies(client, snapshot, members);

  QUORATE_TRY(const std::vector<EpochRecord> pinned, client.roots());
  std::vector<RootParams> missing;
  for (const RootParams& root : wanted) {
    const auto found = std::ranges::find(pinned, root.name, &EpochRecord::root);
    if (found == pinned.end()) {
      missing.push_back(root);
    } else {
      QUORATE_CHECK(check_can_be_kept(client, snapshot, params, root, *found));
    }
  }
  // The dealt root comes last: `quorate-node accept` knows other nodes only as partners in a root.
  std::vector<RootParams> generated = missing;
  const bool deals = !generated.empty() && generated.back().purpose == x509::root_purpose;
  if (deals) generated.pop_back();
  QUORATE_CHECK(create_missing(client, snapshot, params, generated));
  if (!generated.empty()) params.signers.administrator_signatures.clear();  // they were for those
  if (deals) {
    // This brings each node its partners' cards, so that its operator sees their names.
    QUORATE_TRY(snapshot, take_snapshot(client));
    QUORATE_CHECK(client.learn_roots(snapshot.answers));
    QUORATE_CHECK(create_missing(client, snapshot, params, {missing.back()}));
  }

  QUORATE_TRY(snapshot, take_snapshot(client));
  for (const RootParams& root : wanted) {
    QUORATE_TRY(EpochRecord record, client.newest_root(root.name, snapshot.answers));
    const bool is_new = std::ranges::count(missing, root.name, &RootParams::name) > 0;
    // An earlier run may have been cut off before the last member had its share.
    if (!is_new) QUORATE_CHECK(settle_reshare(client, snapshot, record));
    if (!is_new) QUORATE_CHECK(certify_unless_certified(client, record, params.signers));
    out.roots.push_back({std::move(record), is_new});
  }
  QUORATE_CHECK(write_public_files(client, domain, out));
  const Credentials credentials = params.signers.credentials(client.home(), params.credentials);
  QUORATE_CHECK(sign_first_bundle(client, credentials, out));
  QUORATE_TRY(out.list_number, renew_lists(client, {"", credentials, {}}));
  return out;
}

CommandResult<Done> write_public_files(Client& client, const std::string& domain, SetUpRoots& out) {
  QUORATE_CHECK(set_default_roots(client, out));
  return write_hand_out(client, domain, out);
}

}  // namespace quorate::operations
