#include "client/operations/roots/terms.h"

#include <algorithm>

#include "client/cli/base/signing.h"
#include "client/operations/base/validity.h"
#include "client/x509/typed.h"

namespace quorate::cli {

namespace {

CommandResult<Bytes> finished_terms(x509::Terms terms, const TermsOptions& options) {
  terms.issuing = options.is_issuing;
  terms.crl = options.crl;
  if (const Status form = x509::check_form(terms); !form) return usage(form.error().message);
  return x509::encode(terms);
}

}  // namespace

void add_terms_options(CLI::App& command, TermsOptions& options) {
  add_text(command,
           {"--subject", "x509-ca: its name, as in \"O=Example, CN=Example TLS Root 1\"", "DN"},
           Need::optional, options.subject);
  add_list(command,
           {"--scope",
            "x509-ca: the domains, @mail-domains and networks that it may ever certify, or any",
            "A,B,..."},
           Need::optional, options.scope);
  add_text(
      command,
      {"-V,--valid", "x509-ca: when its certificate ends: +10y if left out, 2040-12-31", "END"},
      Need::optional, options.validity);
  add_text(command,
           {"--crl", "x509-ca: where clients will fetch its CRL, if any do: http://...", "URL"},
           Need::optional, options.crl);
  add_flag(command,
           {"--issuing", "x509-ca: it may sign issuing CAs, and then no client certificates"},
           options.is_issuing);
}

CommandResult<Bytes> terms_of(const TermsOptions& options, std::string_view purpose) {
  if (purpose != x509::root_purpose) {
    if (options == TermsOptions()) return Bytes();
    return usage("--subject, --scope, -V, --crl and --issuing are for --purpose x509-ca");
  }
  if (options.subject.empty())
    return usage("a root for X.509 needs a name", "--subject \"O=Example, CN=Example TLS Root 1\"");
  if (options.scope.empty())
    return usage("a root for X.509 needs a scope, which it keeps for ever",
                 "--scope corp.example,10.0.0.0/8 names what it may certify; --scope any is none");
  x509::Terms terms;
  QUORATE_TRY(terms.subject, x509::typed_subject(options.subject));
  QUORATE_TRY(terms.scope, x509::typed_scope(options.scope));
  QUORATE_TRY(terms.validity,
              x509_validity(options.validity.empty() ? "+10y" : options.validity, now_s()));
  if (terms.validity.valid_after > now_s())
    return usage("a root is valid from when it is made", "give -V its end alone");
  return finished_terms(std::move(terms), options);
}

CommandResult<Bytes> terms_of(const TermsOptions& options, const x509::ExistingCa& ca) {
  if (!options.subject.empty() || !options.validity.empty())
    return usage("an imported CA keeps the subject and the times of its certificate",
                 "leave --subject and -V out; `quorate root certify -V` renews it later");
  if (options.is_issuing && !ca.allows_issuing)
    return usage("the certificate has the path length 0: nobody would take a CA below it",
                 "leave --issuing out");
  x509::Terms terms = ca.issuer.terms;
  if (options.scope.empty()) return finished_terms(std::move(terms), options);
  QUORATE_TRY(x509::Scope scope, x509::typed_scope(options.scope));
  const auto is_inside = [&](const x509::Base& base) { return x509::covers(terms.scope, base); };
  if (!terms.scope.empty() && (scope.empty() || !std::ranges::all_of(scope, is_inside)))
    return usage("--scope is wider than the certificate's name constraints: " +
                 x509::text(terms.scope));
  terms.scope = std::move(scope);
  return finished_terms(std::move(terms), options);
}

void announce_terms(const Console& console, ByteView terms) {
  const Result<x509::Terms> read = x509::decode_terms(terms);
  if (!read) return;
  for (const auto& [field, value] : x509::describe(*read))
    console.note("  " + padded(field, 12) + " " + value);
  console.note(
      read->scope.empty()
          ? "quorate: without a scope, whoever trusts this root trusts it for every site, for ever"
          : "quorate: the scope is for ever: another domain, or another network, means another "
            "root");
  console.warn(
      "a CRL holds for seven days at most: unless a timer runs `quorate revoke --renew`, "
      "a server that checks it refuses everybody on the eighth");
  console.warn(
      "slapd and other servers on GnuTLS take a server's certificate for a client's: "
      "where they let people in, give those a root of their own");
}

CommandResult<Done> certify_new_root(Client& client, const ceremony::EpochRecord& record,
                                     const Signers& signers) {
  if (record.terms.empty()) return Done{};
  std::optional<Path> key;
  if (!signers.administrator_keys.empty()) key = signers.administrator_keys.front();
  CommandResult<X509RootResult> made = certify_x509_root(client, record, {"", key, std::nullopt});
  if (made) {
    const std::string text = format_certified(std::get<CertifiedX509Root>(*made));
    client.observer().warn(text.substr(0, text.size() - 1));
    return Done{};
  }
  CommandError why = std::move(made).error();
  why.what = "the root " + record.root + " is made, and lacks its certificate: " + why.what;
  why.next = "`quorate root certify " + record.root + "` finishes it, with an administrator's key";
  return tl::unexpected(std::move(why));
}

}  // namespace quorate::cli
