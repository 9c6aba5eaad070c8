#include "client/operations/roots/create.h"

#include "client/operations/roots/certify.h"
#include "crypto/base/system_entropy.h"
#include "proto/statement/release.h"

namespace quorate::operations {

CommandResult<EpochRecord> create_root(Client& client, const RootParams& params) {
  const Observer& observer = client.observer();
  Bytes terms;
  if (params.terms != TermsParams()) {
    QUORATE_TRY(terms, terms_of(params.terms, params.purpose));
  }
  if (client.known_roots().find(params.name))
    return usage("there is a root " + params.name + " already",
                 "`quorate root show " + params.name + "` shows it; choose another name");
  const std::size_t threshold = params.threshold.value_or(0);
  observer.warn("creating the root " + params.name + " for " + params.purpose + ": any " +
                std::to_string(threshold) + " of " + std::to_string(params.members.size()) + " (" +
                joined(params.members) + ") will be able to sign with it, and fewer will not");
  announce_terms(observer, terms);
  if (params.purpose == x509::root_purpose) {
    observer.warn(
        terms.empty()
            ? "warning: without --subject and --scope this root will sign nothing"
            : "warning: browsers, Python's cryptography and PostgreSQL with passwords reject "
              "Ed25519 roots; `quorate root deal` makes an RSA root, which they accept");
  }
  if (params.members.size() <= threshold) observer.warn(no_spare_member);
  warn_of_final_after(observer, params);
  QUORATE_TRY(EpochRecord record, lead_creation(client, params, terms));
  QUORATE_CHECK(certify_new_root(client, record, params.signers));
  return record;
}

void warn_of_final_after(const Observer& observer, const RootParams& params) {
  const auto kind = statement::release_kind(params.purpose);
  if (kind && has_names(*kind) && params.threshold.value_or(0) <= params.members.size() / 2)
    observer.warn(
        "warning: final_after protects releases only if the threshold is more than half of the "
        "members");
}

CommandResult<ceremony::Proposal> propose_creation(const Client& client, const RootParams& params,
                                                   const Bytes& terms) {
  ceremony_leader::NewRoot root{params.name, params.purpose, params.threshold.value_or(0), {}};
  QUORATE_TRY(root.members, identities_of(client.roster(), params.members, "--members"));
  root.terms = terms;
  SystemEntropy entropy;
  QUORATE_TRY(ceremony::Proposal proposal, propose(root, now_s(), entropy));
  return proposal;
}

CommandResult<EpochRecord> lead_creation(Client& client, const RootParams& params,
                                         const Bytes& terms) {
  QUORATE_TRY(const ceremony::Proposal proposal, propose_creation(client, params, terms));
  QUORATE_TRY(const Survey survey, take_survey(client));
  return lead_ceremony(client, survey, {proposal, params.signers});
}

}  // namespace quorate::operations
