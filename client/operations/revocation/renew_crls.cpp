#include "client/operations/revocation/renew_crls.h"

#include <algorithm>

#include "client/operations/certificates/x509_chain.h"
#include "client/operations/certificates/x509_root.h"
#include "client/operations/signing/crl_files.h"
#include "proto/statement/x509.h"

namespace quorate::operations {

namespace {

// Fails only if the home is left without it.
CommandResult<Done> renew_root_certificate(Client& client, const home::TrustFolder& folder,
                                           const ceremony::EpochRecord& record) {
  const bool has_own = home::is_there(folder.root_certificate(record.root));
  const auto wait = has_own ? root_certificate_wait : client.options().timeout();
  const auto own = fetch_x509_root(client, record, wait);
  const HeldChain chain = fetch_x509_chain(client, record, wait).value_or(std::nullopt);
  if (chain) QUORATE_CHECK(write_root_chain(folder, record, *chain));
  if (own) QUORATE_CHECK(write_root_certificate(folder, record, own->der, client.observer()));
  if (own || has_own) return Done{};
  CommandError why = own.error();
  why.what = "the revocation list is in force, but " + record.root + ".pem is missing: " + why.what;
  return Unexpected(std::move(why));
}

// Whether one had to be signed.
CommandResult<bool> renew_crl(Client& client, const ListRoot& list_root,
                              const ceremony::EpochRecord& record, const CrlParams& params) {
  const home::HeldTrust& held = *list_root.held;
  if (held.lists()->envelopes().empty())
    return command_error({Code::field_not_allowed, "this home has stored no revocation list"});
  if (const std::optional<Bytes> crl = current_crl(held.folder(), record, held)) {
    QUORATE_CHECK(write_crl(held.folder(), record, *crl));
    return false;
  }
  QUORATE_TRY(const statement::Statement asked, crl_statement(list_root, record, params.profile));
  QUORATE_TRY(const Signature signature, sign(client, record, asked, params.credentials));
  QUORATE_CHECK(finish_trust_request(client, record, asked, signature, {}));
  return true;
}

bool has_refusal(Code code, const CommandError& problem) {
  return problem.exit == Exit::refused &&
         std::ranges::count(problem.nodes, name(code), &NodeOutcome::code) > 0;
}

bool is_crl_relied_on(const home::HeldTrust& held, const ceremony::EpochRecord& record,
                      const CrlParams& params) {
  if (held.folder().has_crl(record.root)) return true;
  return std::ranges::any_of(params.added, [&](const statement::RevocationEntry& entry) {
    const auto revoked = certificate_in(entry);
    return revoked && revoked->root_id == record.root_id();
  });
}

CommandError without_crl(CommandError problem, const std::string& root) {
  problem.what = "the revocation list is in force, but the root " + root +
                 " has NO CRL of it: " + problem.what;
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

}  // namespace

std::optional<CommandError> renew_crls(Client& client, const ListRoot& list_root,
                                       const CrlParams& params, std::vector<WrittenCrl>& written) {
  const home::HeldTrust& held = *list_root.held;
  const home::TrustFolder target = params.to ? home::TrustFolder(*params.to) : held.folder();
  std::optional<CommandError> failed;
  const auto report = [&](CommandError why, bool counts) {
    if (counts && !failed) {
      failed = std::move(why);
    } else {
      client.observer().explain(why);
    }
  };
  for (const ceremony::EpochRecord& record : params.roots) {
    const CommandResult<Done> has_own = renew_root_certificate(client, held.folder(), record);
    const CommandResult<bool> is_new = renew_crl(client, list_root, record, params);
    const bool counts = is_new || !has_refusal(Code::requester_not_allowed, is_new.error()) ||
                        is_crl_relied_on(held, record, params);
    if (!is_new) report(without_crl(is_new.error(), record.root), counts);
    if (!has_own) report(has_own.error(), counts);
    if (!is_new) continue;
    const auto fields = crl_of(record.root_id(), held.lists()->contents().back(),
                               list_root.lists->lists().batches());
    written.push_back({record.root, fields ? fields->serials.size() : 0, *is_new,
                       target.crl(record.root), target.der_crl(record.root)});
  }
  if (!params.to) return failed;
  const Status copied = copy_crls({held.folder(), target}, params.roots, held, client.observer());
  if (copied || failed) return failed;
  return command_error(copied.error()).value();
}

CommandResult<statement::Statement> crl_statement(const ListRoot& list_root,
                                                  const ceremony::EpochRecord& record,
                                                  const std::string& profile) {
  const attestation::HeldLists& lists = *list_root.held->lists();
  const statement::Crl body{list_root.record.root_id(), lists.number(),
                            statement::list_document(lists.envelopes().front().payload)};
  return new_statement(
      record, {crl_kind(record.root_id(), lists.contents().back()), profile, usual_life_s, body});
}

}  // namespace quorate::operations
