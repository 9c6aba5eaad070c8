#include "client/operations/certificates/usual_names.h"

#include <algorithm>

#include "client/operations/certificates/x509_root.h"

namespace quorate::operations {
namespace {

CommandResult<x509::Scope> scope_of_root(Client& client, std::string root) {
  if (root.empty()) {
    QUORATE_TRY(root, client.default_root(x509::root_purpose));
  }
  QUORATE_TRY(const ceremony::EpochRecord record, client.root(root));
  QUORATE_TRY(const x509::Issuer issuer, x509_issuer(record));
  return issuer.terms.scope;
}

}  // namespace

CommandResult<std::vector<std::string>> default_principals(const home::Defaults& defaults) {
  if (!defaults.principals.empty()) return defaults.principals;
  if (!defaults.name.empty()) return std::vector{defaults.name};
  return usage("the certificate needs -n: the names to log in as",
               "give -n NAME, or set a default with `quorate defaults principals=NAME`");
}

std::optional<std::string> host_in_scope(const std::string& name, const x509::Scope& scope) {
  if (std::ranges::count(scope, x509::NameType::host, &x509::Base::type) != 1) return std::nullopt;
  return name + "." +
         x509::text(*std::ranges::find(scope, x509::NameType::host, &x509::Base::type));
}

CommandResult<std::vector<std::string>> usual_host_names(Client& client,
                                                         const std::string& x509_root) {
  const home::Defaults& defaults = client.defaults();
  if (!defaults.host_principals.empty()) return defaults.host_principals;
  if (!defaults.name.empty()) {
    const CommandResult<x509::Scope> scope = scope_of_root(client, x509_root);
    // A quorum without a root for X.509 only leaves the domain unknown.
    if (!scope && scope.error().exit != Exit::usage) return Unexpected(scope.error());
    if (const auto host = scope ? host_in_scope(defaults.name, *scope) : std::nullopt)
      return std::vector{*host};
  }
  return usage("no host name was given, and this server's full name is not known",
               "give -n web.corp.example, or set a default with `quorate defaults "
               "host_principals=web.corp.example`");
}

}  // namespace quorate::operations
