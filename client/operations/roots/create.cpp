#include "client/operations/roots/create.h"

#include <algorithm>

#include "client/keys/applicant.h"
#include "client/operations/base/validity.h"
#include "client/operations/roots/certify.h"
#include "crypto/base/system_entropy.h"
#include "proto/statement/release.h"

namespace quorate::operations {

CommandResult<EpochRecord> create_root(Client& client, const RootParams& params) {
  const Observer& observer = client.observer();
  Bytes terms;
  if (params.terms != CaConstraintParams()) {
    QUORATE_TRY(terms, terms_of(params.terms, params.purpose));
  }
  if (client.known_roots().find(params.name))
    return usage("there is a root " + params.name + " already",
                 "`quorate root show " + params.name + "` shows it; choose another name");
  const std::size_t threshold = params.threshold.value_or(0);
  observer.warn("creating the root " + params.name + " for " + params.purpose + ": any " +
                std::to_string(threshold) + " of " + std::to_string(params.members.size()) + " (" +
                joined(params.members) + ") will be able to sign with it, and fewer will not");
  announce_constraints(observer, terms);
  if (params.purpose == x509::root_purpose) {
    observer.warn(
        terms.empty()
            ? "warning: without --subject and --scope this root will sign nothing, and they can't "
              "be added later; create a root with both, under another name"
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
        "warning: the policy setting final_after protects releases from being replaced only if the "
        "threshold is more than half of the "
        "members");
}

CommandResult<ceremony::Proposal> propose_creation(const Client& client, const RootParams& params,
                                                   const Bytes& terms) {
  ceremony::NewRoot root{params.name, params.purpose, params.threshold.value_or(0), {}};
  QUORATE_TRY(root.members, identities_of(client.roster(), params.members, "--members"));
  root.terms = terms;
  SystemEntropy entropy;
  QUORATE_TRY(ceremony::Proposal proposal, propose(root, now_s(), entropy));
  return proposal;
}

CommandResult<EpochRecord> lead_creation(Client& client, const RootParams& params,
                                         const Bytes& terms) {
  QUORATE_TRY(const ceremony::Proposal proposal, propose_creation(client, params, terms));
  QUORATE_TRY(const QuorumSnapshot snapshot, take_snapshot(client));
  return lead_ceremony(client, snapshot, {proposal, params.signers});
}

namespace {

x509::Issuing issuing_of(const CaConstraintParams& params) {
  if (!params.is_issuing) return x509::Issuing::none;
  return params.usage == "both" ? x509::Issuing::mutual_tls : x509::Issuing::servers;
}

CommandResult<Bytes> finished_constraints(x509::CaConstraints constraints,
                                          const CaConstraintParams& params) {
  if (!params.usage.empty() && !params.is_issuing)
    return usage(
        "--usage says what the root's issuing CAs may certify",
        "add --issuing, or leave --usage out: other roots certify both servers and clients");
  constraints.issuing = issuing_of(params);
  constraints.crl = params.crl;
  if (const Status form = x509::check_form(constraints); !form) return usage(form.error().message);
  return x509::encode(constraints);
}

}  // namespace

CommandResult<Bytes> terms_of(const CaConstraintParams& params, std::string_view purpose) {
  if (purpose != x509::root_purpose) {
    if (params == CaConstraintParams()) return Bytes();
    return usage("--subject, --scope, -V, --crl, --issuing and --usage are for --purpose x509-ca");
  }
  if (params.subject.empty())
    return usage("an X.509 root needs a name",
                 "add --subject \"O=Example, CN=Example TLS Root 1\"");
  if (params.scope.empty())
    return usage(
        "an X.509 root needs a scope, which can never be changed",
        "--scope corp.example,10.0.0.0/8 limits what it may certify; --scope any sets no limit");
  x509::CaConstraints constraints;
  QUORATE_TRY(constraints.subject, x509::typed_subject(params.subject));
  QUORATE_TRY(constraints.scope, x509::typed_scope(params.scope));
  QUORATE_TRY(constraints.validity,
              x509_validity(params.validity.empty() ? "+10y" : params.validity, now_s()));
  if (constraints.validity.valid_after > now_s())
    return usage("-V begins in the future, but a root is valid from the moment it is made",
                 "give only the end with -V");
  return finished_constraints(std::move(constraints), params);
}

CommandResult<Bytes> terms_of(const CaConstraintParams& params, const x509::ExistingCa& ca) {
  if (!params.subject.empty() || !params.validity.empty())
    return usage("an imported CA keeps the subject and validity period of its certificate",
                 "leave --subject and -V out");
  if (params.is_issuing && !ca.allows_issuing)
    return usage(
        "the imported CA's certificate has path length 0, so no client would accept a CA below it",
        "leave --issuing out");
  x509::CaConstraints constraints = ca.issuer.terms;
  constraints.issuing = issuing_of(params);
  if (constraints.issuing == x509::Issuing::mutual_tls) {
    if (const Status fits = check_chain(ca.chain, {ca.issuer.key, constraints}); !fits)
      return usage(
          "--usage both does not fit the imported CA's certificates: " + fits.error().message,
          "leave --usage out, or make a new root for mutual TLS");
  }
  if (params.scope.empty()) {
    constraints.scope = ca.inherited;
    return finished_constraints(std::move(constraints), params);
  }
  QUORATE_TRY(x509::Scope scope, x509::typed_scope(params.scope));
  const auto is_inside = [&](const x509::Base& base) {
    return x509::covers(constraints.scope, base);
  };
  if (!constraints.scope.empty() && (scope.empty() || !std::ranges::all_of(scope, is_inside)))
    return usage("--scope is wider than the name constraints of the CA in --certificate: " +
                 x509::text(constraints.scope));
  constraints.scope = std::move(scope);
  return finished_constraints(std::move(constraints), params);
}

void announce_constraints(const Observer& observer, ByteView terms) {
  const Result<x509::CaConstraints> read = x509::decode_terms(terms);
  if (!read) return;
  for (const auto& [field, value] : x509::describe(*read))
    observer.note("  " + field + std::string(13 - std::min<std::size_t>(field.size(), 12), ' ') +
                  value);
  observer.warn(
      read->scope.empty()
          ? "without a scope, whoever trusts this root trusts it for every site, for ever"
          : "the scope can never be changed: another domain or network needs another root");
  if (!read->crl.empty())
    observer.warn(read->crl +
                  " must serve the CRL in DER: that is the file NAME.crl.der of the trust folder, "
                  "not NAME.crl");
  observer.warn(
      "a CRL is valid for at most seven days: run `quorate revoke --renew` from a timer, or "
      "servers that check the CRL will refuse everybody");
  observer.warn(
      "slapd and other GnuTLS servers accept a server's certificate as a client's: if they "
      "authenticate clients, use a separate root for client certificates");
}

}  // namespace quorate::operations
