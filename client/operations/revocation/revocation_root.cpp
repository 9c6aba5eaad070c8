#include "client/operations/revocation/revocation_root.h"

#include <algorithm>

#include "client/operations/signing/crl_files.h"
#include "client/operations/signing/krl_from_home.h"
#include "client/operations/trust/trust_sync.h"
#include "proto/ssh/sshsig.h"
#include "proto/x509/build.h"

namespace quorate::operations {
namespace {

constexpr std::string_view list_purpose = "revocation";

CommandResult<std::vector<ceremony::EpochRecord>> revocation_roots(const Client& client) {
  QUORATE_TRY(std::vector<ceremony::EpochRecord> roots, client.known_roots().list());
  std::erase_if(roots, [](const auto& record) { return record.purpose != list_purpose; });
  return roots;
}

CommandResult<ceremony::EpochRecord> choose_list_root(Client& client, const home::HeldTrust& held) {
  QUORATE_TRY(std::vector<ceremony::EpochRecord> roots, revocation_roots(client));
  if (roots.empty()) {
    QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
    QUORATE_CHECK(client.learn_roots(
        driver::describe(*quorum, client.options().timeout(), driver::Patience::first_failure)));
    QUORATE_TRY(roots, revocation_roots(client));
  }
  if (roots.empty()) {
    return usage("there is no root that signs revocation lists",
                 "`quorate root create revocations --purpose revocation --help` shows how to make "
                 "one; the nodes' policies need a profile for it (docs/reference/policy.md)");
  }
  if (roots.size() == 1) return roots.front();
  if (const auto* const link = held.newest_bundle()) {
    const auto id = link->contents.find(link->contents.revocation_root)->root_id();
    const auto named = std::ranges::find(roots, *id, &ceremony::EpochRecord::root_id);
    if (named != roots.end()) return *named;
  }
  std::string names;
  for (const ceremony::EpochRecord& record : roots) names += " " + record.root;
  return usage("several roots sign revocation lists:" + names, "name one with --root");
}

CommandResult<ceremony::EpochRecord> follow_revocation_root(Client& client, home::HeldTrust& held,
                                                            const std::string& wanted) {
  QUORATE_TRY(ceremony::EpochRecord record,
              wanted.empty() ? choose_list_root(client, held) : client.root(wanted));
  if (record.purpose != list_purpose) {
    return usage("the root " + record.root + " has the purpose " + record.purpose +
                     ", but revocation lists need a root with the purpose revocation",
                 "`quorate root list` shows the roots and their purposes");
  }
  statement::TrustRoot root;
  root.name = record.root;
  root.key = record.public_key();
  const auto* const link = held.newest_bundle();
  const bool is_named =
      link != nullptr &&
      link->contents.find(link->contents.revocation_root)->root_id() == record.root_id();
  QUORATE_CHECK(held.follow(root, is_named ? link->contents.revocation_list : ""));
  return record;
}

bool is_called_retired(const ceremony::EpochRecord& record,
                       const std::vector<driver::NodeDescription>& answers) {
  const auto says_so = [&](const driver::NodeDescription& answer) {
    if (!answer.description || record.members.find(answer.node.identity) == nullptr) return false;
    return std::ranges::any_of(answer.description->roots, [&](const driver::DescribedRoot& root) {
      return root.record.root_id() == record.root_id() && root.state == "retired";
    });
  };
  return std::ranges::count_if(answers, says_so) >= record.members.threshold;
}

}  // namespace

CommandResult<std::vector<ceremony::EpochRecord>> x509_roots(
    const Client& client, const std::vector<driver::NodeDescription>& answers) {
  QUORATE_TRY(std::vector<ceremony::EpochRecord> roots, client.roots());
  std::erase_if(roots, [&](const ceremony::EpochRecord& record) {
    return record.terms.empty() || is_called_retired(record, answers);
  });
  return roots;
}

CommandResult<ListRoot> fetch_lists(Client& client, const std::string& name) {
  QUORATE_TRY(home::HeldTrust held, home::HeldTrust::open(client.home()));
  QUORATE_TRY(ceremony::EpochRecord record, follow_revocation_root(client, held, name));
  QUORATE_CHECK(sync_lists(client, held, record.root_id()));
  return ListRoot{std::move(record), std::move(held)};
}

CommandResult<Path> finish_trust_request(Client& client, const ceremony::EpochRecord& record,
                                         const statement::Statement& statement,
                                         const Signature& signature, const Path& target) {
  note_others(client.observer(), signature);
  QUORATE_TRY(home::HeldTrust held, home::HeldTrust::open(client.home()));
  if (statement.kind == statement::Kind::krl) {
    QUORATE_TRY(const Bytes krl, build_krl(client.home(), statement));
    const ssh::Sshsig sshsig = ssh::file_signature("krl", record.group_key(), signature.ed25519());
    QUORATE_CHECK(held.folder().write_krl(text_of(krl), sshsig.armour()));
    return held.folder().krl();
  }
  if (statement.kind == statement::Kind::crl) {
    QUORATE_CHECK(
        write_crl(held.folder(), record,
                  x509::assemble(signature.to_be_signed, record.public_key(), signature.bytes)));
    return held.folder().crl(record.root);
  }
  if (statement.kind == statement::Kind::revocation) {
    QUORATE_CHECK(follow_revocation_root(client, held, record.root));
    const attestation::Envelope envelope = envelope_of(record, statement, signature);
    QUORATE_CHECK(held.take_list(envelope));
    QUORATE_CHECK(publish_to_nodes(client, envelope));
    return held.list_of(record.root_id());
  }
  QUORATE_CHECK(home::write_envelope(target, envelope_of(record, statement, signature)));
  return target;
}

}  // namespace quorate::operations
