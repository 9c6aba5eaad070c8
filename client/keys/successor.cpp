#include "client/keys/successor.h"

#include <algorithm>
#include <array>

#include "client/keys/openssl_values.h"
#include "proto/x509/read_fields.h"

namespace quorate::x509 {

namespace {

// They tell of the old CA and its software, and nothing of the holder. The numbers are those of
// Microsoft's template name, template and copy of the usages, and of step-ca's provisioner.
constexpr auto hints = std::to_array<std::string_view>(
    {"authorityInfoAccess", "issuerAltName", "freshestCRL", "nsComment", "ct_precert_scts",
     "1.3.6.1.4.1.311.20.2", "1.3.6.1.4.1.311.21.7", "ms-cert-templ", "1.3.6.1.4.1.311.21.10",
     "ms-app-policies", "1.3.6.1.4.1.37476.9000.64.1"});

Result<Leaf> succeeding_leaf(Holder holder, const SaidFields& said, const Validity& validity,
                             const Changes& changes) {
  const std::optional<Usages> usages = changes.usages ? changes.usages : said.usages;
  const auto is_usage = [](const std::string& one) { return one.starts_with("the usage "); };
  if (!usages && std::ranges::any_of(said.lost, is_usage))
    return fail(Code::usage, "it names neither the usage of a TLS server nor that of a client");
  Leaf leaf{std::move(holder), said.names, validity, usages.value_or(Usages::both)};
  // A server without names was known by its common name, which today's verifiers don't read.
  const bool has_names = has_name_of(leaf, NameType::host) ||
                         has_name_of(leaf, NameType::address) || has_name_of(leaf, NameType::uri);
  const std::optional<Name> host = name_in_common_name(leaf);
  if (has_server(leaf.usages) && !has_names && host &&
      std::ranges::count(changes.dropped, text(*host)) == 0 &&
      (usages || looks_like_host(leaf.holder.common_name())))
    leaf.names.push_back(*host);
  return leaf;
}

// Adds to `said.lost` what an issuing CA of ours can't do.
Result<IssuingCa> succeeding_ca(Holder holder, X509* old, SaidFields& said,
                                const Validity& validity, const Changes& changes) {
  if (changes.usages.value_or(Usages::server) != Usages::server)
    return fail(Code::usage, "an issuing CA is for servers alone");
  QUORATE_TRY(Constraints constraints, constraints_of(old));
  if (constraints.scope.empty())
    return fail(Code::usage,
                "it is a CA without name constraints: ask anew, with --issuing and --scope");
  std::erase(said.other_extensions, "nameConstraints");
  for (const Name& name : said.names) said.lost.push_back(text(name));
  if (!changes.usages && said.usages != Usages::server)
    said.lost.emplace_back("the usage clientAuth");
  if (X509_get_pathlen(old) != 0) said.lost.emplace_back("CAs below it");
  return IssuingCa{std::move(holder), std::move(constraints.scope), validity};
}

}  // namespace

Result<Successor> successor_of(ByteView certificate, const Validity& validity,
                               const Changes& changes) {
  const ErrorQueueEmptied errors;
  Result<SaidFields> said = read_fields(certificate);
  if (!said) return fail(Code::usage, said.error().message);
  const auto old = decoded<X509, d2i_X509, X509_free>(certificate);
  if (!old) return fail(Code::usage, "it is no certificate");
  const Result<ssh::PublicKey> key = key_in(X509_get_X509_PUBKEY(old.get()));
  if (!key) return fail(Code::usage, key.error().message);

  Successor out;
  const auto drops = [&](const std::string& words) {
    const bool is_dropped = std::ranges::count(changes.dropped, words) > 0;
    if (is_dropped) out.left_out.push_back(words);
    return is_dropped;
  };
  std::erase_if(said->subject, [&](const Attribute& one) { return drops(text(one)); });
  std::erase_if(said->names, [&](const Name& one) { return drops(text(one)); });
  Holder holder{key->blob(), said->subject};
  if (said->is_ca) {
    QUORATE_TRY(out.body, succeeding_ca(std::move(holder), old.get(), *said, validity, changes));
  } else {
    QUORATE_TRY(out.body, succeeding_leaf(std::move(holder), *said, validity, changes));
  }
  out.lost = said->lost;
  for (const std::string& extension : said->other_extensions)
    (std::ranges::count(hints, extension) > 0 ? out.left_out : out.lost).push_back(extension);
  std::erase_if(out.lost, drops);
  return out;
}

}  // namespace quorate::x509
