#include "client/operations/revocation/renew_crls.h"

#include <algorithm>

#include "client/operations/certificates/x509_chain.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/revocation/revoke.h"
#include "client/operations/signing/crl_and_krl_files.h"
#include "proto/statement/x509.h"

namespace quorate::operations {

using statement::RevocationEntry;

namespace {

// Fails only if the home is left without it.
CommandResult<Done> renew_root_certificate(Client& client, const home::TrustFolder& folder,
                                           const ceremony::EpochRecord& record) {
  const bool has_own = home::is_there(folder.root_certificate(record.root));
  const auto wait = has_own ? root_certificate_wait : client.options().timeout();
  const auto own = fetch_x509_root(client, record, wait);
  const StoredChain chain = fetch_x509_chain(client, record, wait).value_or(std::nullopt);
  if (chain) QUORATE_CHECK(write_root_chain(folder, record, *chain));
  if (own) QUORATE_CHECK(write_root_certificate(folder, record, own->der, client.observer()));
  if (own || has_own) return Done{};
  CommandError reason = own.error();
  reason.what =
      "the revocation list is in force, but " + record.root + ".pem is missing: " + reason.what;
  return Unexpected(std::move(reason));
}

// Whether one had to be signed.
CommandResult<bool> renew_crl(Client& client, const ListRoot& list_root,
                              const ceremony::EpochRecord& record, const CrlParams& params) {
  const home::TrustStore& stored_trust = *list_root.trust_store;
  if (stored_trust.lists()->envelopes().empty())
    return command_error({Code::field_not_allowed, "this home has stored no revocation list"});
  if (const std::optional<Bytes> crl = current_crl(stored_trust.folder(), record, stored_trust)) {
    QUORATE_CHECK(write_crl(stored_trust.folder(), record, *crl));
    return false;
  }
  QUORATE_TRY(const statement::Statement statement,
              crl_statement(list_root, record, params.profile));
  QUORATE_TRY(const Signature signature, sign(client, record, statement, params.credentials));
  QUORATE_CHECK(finish_trust_request(client, record, statement, signature, {}));
  return true;
}

bool has_refusal(Code code, const CommandError& problem) {
  return problem.exit == Exit::refused &&
         std::ranges::count(problem.nodes, code, &NodeOutcome::code) > 0;
}

bool is_crl_relied_on(const home::TrustStore& stored_trust, const ceremony::EpochRecord& record,
                      const CrlParams& params) {
  if (stored_trust.folder().has_crl(record.root)) return true;
  return std::ranges::any_of(params.added, [&](const statement::RevocationEntry& entry) {
    const auto revoked = certificate_in(entry);
    return revoked && revoked->root_id == record.root_id();
  });
}

CommandError without_crl(CommandError problem, const std::string& root) {
  problem.what = "the revocation list is in force, but the root " + root +
                 " has NO CRL for it: " + problem.what;
  if (has_refusal(Code::requester_not_allowed, problem)) {
    problem.next =
        "have `quorate revoke --renew` run by a requester of a profile with statement = \"crl\" "
        "(" +
        manual_page("docs/reference/settings/policy.md") + ")";
  } else if (has_refusal(Code::profile_unknown, problem)) {
    problem.next = "`quorate revoke --renew --crl-profile NAME`";
  }
  return problem;
}

CommandResult<Done> check_stored_by_all(ListRoot& root,
                                        const std::vector<ed25519::Point>& members) {
  std::vector<home::Node> targets = root.lists->nodes().all();
  std::erase_if(targets, [&](const home::Node& node) {
    return std::ranges::count(members, node.identity) == 0;
  });
  if (targets.size() < members.size())
    return usage("every member of the root must get the old revocations, but some are excluded",
                 "leave out --nodes, and check that the roster has every member");
  CommandError lacking{Exit::too_few, Code::too_few_nodes,
                       "not every member holds the list with the old revocations",
                       "each node must be running, and must trust the revocation root "
                       "(`quorate-node list trust`); then run the command again"};
  const statement::RootId& root_id = root.record.root_id();
  const statement::Hash& document = root.lists->lists().newest(root_id).front()->document;
  for (const home::Node& node : targets) {
    const revocation::Shown& node_state = root.lists->exchange().shown(node, root_id);
    if (node_state.newest.contains(document)) continue;
    const Error error = node_state.problem.value_or(
        Error{Code::field_not_allowed, "it holds a different revocation list from the newest one"});
    lacking.nodes.push_back({node.name, error.code, error.message});
  }
  if (lacking.nodes.empty()) return Done{};
  return Unexpected(std::move(lacking));
}

}  // namespace

std::optional<CommandError> renew_crls(Client& client, const ListRoot& list_root,
                                       const CrlParams& params, std::vector<WrittenCrl>& written) {
  const home::TrustStore& stored_trust = *list_root.trust_store;
  const home::TrustFolder target =
      params.to ? home::TrustFolder(*params.to) : stored_trust.folder();
  std::optional<CommandError> failed;
  const auto report = [&](CommandError reason, bool counts) {
    if (counts && !failed) {
      failed = std::move(reason);
    } else {
      client.observer().explain(reason);
    }
  };
  for (const ceremony::EpochRecord& record : params.roots) {
    const CommandResult<Done> has_own =
        renew_root_certificate(client, stored_trust.folder(), record);
    const CommandResult<bool> is_new = renew_crl(client, list_root, record, params);
    const bool counts = is_new || !has_refusal(Code::requester_not_allowed, is_new.error()) ||
                        is_crl_relied_on(stored_trust, record, params);
    if (!is_new) report(without_crl(is_new.error(), record.root), counts);
    if (!has_own) report(has_own.error(), counts);
    if (!is_new) continue;
    const auto fields = crl_of(record.root_id(), stored_trust.lists()->contents().back(),
                               list_root.lists->lists().batches());
    written.push_back({record.root, fields ? fields->serials.size() : 0, *is_new,
                       target.crl(record.root), target.der_crl(record.root)});
  }
  if (!params.to) return failed;
  const Status copied =
      copy_crls({stored_trust.folder(), target}, params.roots, stored_trust, client.observer());
  if (copied || failed) return failed;
  return command_error(copied.error()).value();
}

CommandResult<statement::Statement> crl_statement(const ListRoot& list_root,
                                                  const ceremony::EpochRecord& record,
                                                  const std::string& profile) {
  const attestation::StoredLists& lists = *list_root.trust_store->lists();
  const statement::Crl body{list_root.record.root_id(), lists.number(),
                            statement::list_document(lists.envelopes().front().payload)};
  return new_statement(record, {crl_kind(record.root_id(), lists.contents().back()), profile,
                                default_lifetime_s, body});
}

CommandResult<Done> enter_old_revocations(Client& client, const OldRevocations& old) {
  if (old.serials.empty()) return Done{};
  const std::uint64_t until = std::min(old.until, now_s() + statement::max_entry_lifetime_s);
  if (until <= now_s())
    return usage(
        "the old revocations would be dropped at once, because their expiry is in the past",
        "give --old-leaves-end a time in the future");
  QUORATE_TRY(ListRoot root, fetch_lists(client, old.list_root));
  const statement::Entries& listed = root.lists->lists().entries(root.record.root_id());
  revocation::Goal goal{{}, {}, revocation::Goal::Signing::when_needed};
  for (const x509::Serial& serial : old.serials) {
    RevocationEntry entry{statement::RevocationType::person, until,
                          statement::entry_value({old.root_id, serial})};
    if (!certificate_in(entry))
      return usage(entry.value +
                   " from the old CRL can't go on the revocation list: a serial has 1 to 20 bytes, "
                   "so the CRL in --old-crl does not follow RFC 5280");
    // An end that is counted from now moves with each run, so up to a day later is no change.
    const std::uint64_t listed_until = listed.find(entry.type, entry.value).until;
    if (listed_until == 0 || listed_until + x509::day_s < until)
      goal.entries.push_back(std::move(entry));
  }
  RevocationRun run = execute_revocation_goal(client, root, std::move(goal),
                                              {{}, old.profile, old.credentials}, {});
  if (run.failure) return Unexpected(*std::move(run.failure));
  if (!run.outcome.over_capacity.empty())
    return Unexpected(*explain_shortfall(run.outcome, root.record.root));
  return check_stored_by_all(root, old.members);
}

}  // namespace quorate::operations
