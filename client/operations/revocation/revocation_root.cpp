#include "client/operations/revocation/revocation_root.h"

#include <algorithm>
#include <map>
#include <set>

#include "client/operations/base/error.h"
#include "client/operations/signing/crl_and_krl_files.h"
#include "client/operations/trust/follow_trust.h"
#include "client/operations/trust/propose_bundle.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/statement.h"
#include "proto/x509/encode_certificate_and_crl.h"

namespace quorate::operations {
namespace {

CommandResult<std::vector<ceremony::EpochRecord>> revocation_roots(const Client& client) {
  QUORATE_TRY(std::vector<ceremony::EpochRecord> roots, client.known_roots().list());
  std::erase_if(roots, [](const auto& record) {
    return !fits_purpose(statement::Kind::revocation, record.purpose);
  });
  return roots;
}

// Of a root that a threshold of nodes describe, which may be too few for pinning it.
std::optional<std::string> name_at_these_nodes(const statement::RootId& id,
                                               const std::vector<rpc::NodeDescription>& answers) {
  std::map<std::string, std::set<ed25519::Point>> nodes;
  for (const auto& [node, description] : answers) {
    if (!description) continue;
    for (const rpc::DescribedRoot& root : description->roots) {
      if (root.record.root_id() != id) continue;
      nodes[root.record.root].insert(node.identity);
      if (nodes[root.record.root].size() >= root.record.members.threshold) return root.record.root;
    }
  }
  return std::nullopt;
}

// `roots` are those to choose from if neither a bundle nor a default says which.
CommandResult<ceremony::EpochRecord> choose_list_root(
    Client& client, const home::TrustStore& stored_trust,
    const std::vector<ceremony::EpochRecord>& roots,
    const std::vector<rpc::NodeDescription>& answers) {
  // Before the default: verifiers read the list that the bundle names, and nothing moves a default.
  if (const auto* const link = stored_trust.newest_bundle()) {
    const auto id = link->contents.find(link->contents.revocation_root)->root_id();
    QUORATE_TRY(const std::vector<ceremony::EpochRecord> pinned, revocation_roots(client));
    const auto named = std::ranges::find(pinned, *id, &ceremony::EpochRecord::root_id);
    if (named != pinned.end()) return *named;
    // Unless it is another quorum's, its predecessor would sign lists that nobody reads any more.
    if (const auto own = name_at_these_nodes(*id, answers)) return client.root(*own);
  }
  if (const std::string usual = client.defaults().revocation_root; !usual.empty())
    return client.root(usual);
  if (roots.empty()) {
    if (auto hidden = all_roots_hidden(answers)) return Unexpected(*std::move(hidden));
    QUORATE_CHECK(client.check_roster_has(
        [](const auto& record) {
          return fits_purpose(statement::Kind::revocation, record.purpose);
        },
        answers));
    return usage("there is no root that signs revocation lists",
                 "`quorate root create revocations --purpose revocation --help` shows how to make "
                 "one; the nodes' policies need a profile for it (" +
                     manual_page("docs/reference/settings/policy.md") + ")");
  }
  if (roots.size() == 1) return roots.front();
  std::string names;
  for (const ceremony::EpochRecord& record : roots) names += " " + record.root;
  return usage(
      "several roots sign revocation lists:" + names,
      "name one with --root, or set a default with `quorate defaults revocation_root=NAME`");
}

// Another home may have had a bundle signed that names another root.
CommandResult<home::TrustStore> with_newest_bundle(
    Client& client, std::size_t list_roots, const std::vector<rpc::NodeDescription>& answers) {
  QUORATE_TRY(home::TrustStore stored_trust, home::TrustStore::open(client.home()));
  const std::uint64_t own =
      stored_trust.newest_bundle() == nullptr ? 0 : stored_trust.newest_bundle()->contents.version;
  const bool is_behind = std::ranges::any_of(answers, [&](const rpc::NodeDescription& response) {
    return response.description && response.description->health.bundle_version > own;
  });
  // A successor may have too few nodes up to be pinned.
  const bool has_choice =
      list_roots > 1 || std::ranges::any_of(answers, [](const rpc::NodeDescription& response) {
        const auto signs_lists = [](const rpc::DescribedRoot& root) {
          return fits_purpose(statement::Kind::revocation, root.record.purpose);
        };
        return response.description &&
               std::ranges::count_if(response.description->roots, signs_lists) > 1;
      });
  if (!is_behind || (!stored_trust.chain() && !has_choice)) return stored_trust;
  if (const auto followed = follow_own_bundles(client); !followed)
    client.observer().warn(
        "the newest trust bundle was not fetched, so the stored one is used, if any: " +
        followed.error().what);
  QUORATE_TRY(home::TrustStore newer, home::TrustStore::open(client.home()));
  return newer;
}

CommandResult<Done> follow_revocation_root(home::TrustStore& stored_trust,
                                           const ceremony::EpochRecord& record) {
  if (!fits_purpose(statement::Kind::revocation, record.purpose)) {
    return usage("the root " + record.root + " has the purpose " + record.purpose +
                     ", but revocation lists need a root with the purpose revocation",
                 "`quorate root list` shows the roots and their purposes");
  }
  statement::TrustRoot root;
  root.name = record.root;
  root.key = record.public_key();
  const auto* const link = stored_trust.newest_bundle();
  const bool is_named =
      link != nullptr &&
      link->contents.find(link->contents.revocation_root)->root_id() == record.root_id();
  QUORATE_CHECK(stored_trust.follow(root, is_named ? link->contents.revocation_list : ""));
  return Done{};
}

}  // namespace

CommandResult<ListRoot> fetch_lists(Client& client, const std::string& named, FullHome full_home) {
  QUORATE_TRY(std::vector<ceremony::EpochRecord> choice, revocation_roots(client));
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  rpc::ConnectedNodes connected(*quorum, client.options().timeout());
  std::vector<rpc::NodeDescription> answers;
  QUORATE_TRY(const home::QuorumSnapshot snapshot, client.fetch_snapshot(connected, &answers));
  QUORATE_TRY(const std::vector<ceremony::EpochRecord> pinned, revocation_roots(client));
  QUORATE_TRY(home::TrustStore opened, with_newest_bundle(client, pinned.size(), answers));
  auto stored_trust = std::make_unique<home::TrustStore>(std::move(opened));
  // Somebody else's new revocation root must not make a timer ask which one is meant.
  if (choice.size() != 1 || snapshot.is_retired(choice.front())) choice = pinned;
  if (choice.size() > 1)
    std::erase_if(choice, [&](const auto& candidate) { return snapshot.is_retired(candidate); });
  QUORATE_TRY(ceremony::EpochRecord record,
              named.empty() ? choose_list_root(client, *stored_trust, choice, answers)
                            : client.root(named));
  QUORATE_TRY(record, client.root(record.root));  // in the epoch that the survey has found
  QUORATE_CHECK(follow_revocation_root(*stored_trust, record));
  QUORATE_TRY(statement::ListRoots roots, known_list_roots(client, *stored_trust));
  roots.emplace(record.root_id(), record.public_key());
  QUORATE_TRY(auto lists, HomeLists::open(client, *stored_trust, std::move(roots)));
  lists->nodes().pass_over_silent(connected);
  if (full_home == FullHome::go_on) lists->exchange().defer_store_failures();
  QUORATE_CHECK(lists->exchange().gather());
  return ListRoot{std::move(record), std::move(stored_trust), std::move(lists), std::move(answers)};
}

std::vector<revocation::UnpinnedRoot> unpinned_roots(const Client& client, const ListRoot& root) {
  const auto* bundle = root.trust_store->newest_bundle();
  const home::QuorumSnapshot snapshot =
      rpc::snapshot_of(client.roots().value_or(std::vector<ceremony::EpochRecord>()), root.answers);
  std::set<ed25519::Point> roster;
  for (const home::RosterNode& node : client.roster().nodes) roster.insert(node.identity);
  return revocation::unpinned_roots(
      snapshot, roster,
      bundle != nullptr ? bundle->contents.roots : std::vector<statement::TrustRoot>());
}

std::vector<statement::RevocationEntry> entries_of(const revocation::KnownLists& lists,
                                                   const revocation::SignedList& list) {
  if (batches_named(list.contents).empty()) return list.contents.entries;
  statement::Entries all;
  all.add(list.contents.entries, lists.batches(), statement::Entries::Age::newest);
  return all.select({}, [&](statement::EntryExpiry here, statement::EntryExpiry /*nowhere*/) {
    return here.until > list.contents.issued;
  });
}

CommandResult<Path> finish_trust_request(Client& client, const ceremony::EpochRecord& record,
                                         const statement::Statement& statement,
                                         const Signature& signature, const Path& target) {
  note_others(client.observer(), signature);
  QUORATE_TRY(const home::TrustStore stored_trust, home::TrustStore::open(client.home()));
  if (statement.kind == statement::Kind::krl) {
    QUORATE_TRY(const Bytes krl, build_krl(client.home(), statement));
    const ssh::Sshsig sshsig = ssh::file_signature("krl", record.group_key(), signature.ed25519());
    QUORATE_CHECK(stored_trust.folder().write_krl(text_of(krl), sshsig.armour()));
    return stored_trust.folder().krl();
  }
  if (is_crl(statement.kind)) {
    QUORATE_CHECK(
        write_crl(stored_trust.folder(), record,
                  x509::assemble(signature.to_be_signed, record.public_key(), signature.bytes)));
    return stored_trust.folder().crl(record.root);
  }
  QUORATE_CHECK(home::write_envelope(target, envelope_of(record, statement, signature)));
  return target;
}

}  // namespace quorate::operations
