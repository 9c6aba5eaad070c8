#include "proto/policy/usual_policy.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::policy {
namespace {

// Leaves room for a server's name, of 63 characters and a dot, in a host name of 253.
constexpr std::size_t max_domain_length = 189;

constexpr std::string_view local_head =
    R"(# This file says what this node signs, and for whom. The node refuses whatever no profile allows.
# You may edit it. Afterwards `quorate-node check DIR` looks for mistakes, and `quorate-node reload DIR`
# puts it in force. Agree on a profile's change with the other operators: a signature takes several nodes.
# docs/reference/settings/policy.md lists every key.
version = 1

# Groups. `quorate-node admit DIR CARD --group NAME` adds a member, in a file in people.d/.

[[group]]
name = "admins"                # revoke, and ask for trust bundles

)";

constexpr std::string_view shared_head =
    R"(# This policy says what the nodes sign, and for whom. They refuse whatever no profile allows.
# `quorate policy edit` proposes a change, and docs/reference/settings/policy.md lists every key.
version = 1

# Groups. `quorate admit CARD --group NAME` adds a member.

[[group]]
name = "operators"             # run the nodes, and decide together

)";

constexpr std::string_view usual_sections = R"([[group]]
name = "engineers"             # log in with SSH, and have files signed

[[group]]
name = "servers"               # get certificates for their own names

[[group]]
name = "timers"                # renew the revocation list, the KRL and the CRL

[[group]]
name = "approvers"             # approve what engineers want signed

# An engineer logs in to the account that has their own name.
[[profile]]
name = "engineer-ssh"
root = "ssh-users"
statement = "ssh-user"
requester = { groups = ["engineers"] }
[profile.ssh]
principals = ["@ACCOUNT@"]      # add shared accounts here, such as "deploy"
max_validity = "12h"
extensions = ["permit-X11-forwarding", "permit-agent-forwarding", "permit-port-forwarding",
              "permit-pty", "permit-user-rc"]
[profile.limits]
per_requester = "500/1d"       # or one person's certificates could fill the revocation list

# The server that was admitted as `web` is web.@DOMAIN@, for SSH and for TLS.
[[profile]]
name = "server-ssh"
root = "ssh-hosts"
statement = "ssh-host"
requester = { groups = ["servers"] }
[profile.ssh]
principals = ["{person}.@DOMAIN@"]
max_validity = "90d"
[profile.limits]
per_requester = "20/1d"

[[profile]]
name = "server-tls"
root = "tls"
statement = "x509"
requester = { groups = ["servers"] }
[profile.x509]
usages = ["server"]
dns = ["{person}.@DOMAIN@"]
max_validity = "90d"
[profile.limits]
per_requester = "20/1d"        # bounds what a thief can collect, and you then have to revoke

# A file is signed when an approver other than the requester has agreed.
[[profile]]
name = "release-files"
root = "releases"
statement = "file"
requester = { groups = ["engineers"] }
[profile.file]
namespaces = ["file", "git"]
[[profile.approval]]
count = 1
groups = ["approvers"]

# This opens nothing: it lets `quorate status` try the root. Admitting a gateway adds profiles with the same root.
[[profile]]
name = "access-trial"
root = "access"
statement = "access"
requester = { groups = ["@ADMINS@"] }
access = { audiences = ["trial.invalid"], resources = ["nothing"], actions = ["try"], max_life = "5m" }

# The @ADMINS@ revoke people, keys and certificates.
[[profile]]
name = "revoke"
root = "revocations"
statement = "revocation"
requester = { groups = ["@ADMINS@"] }@APPROVAL@

# The timer's key has no passphrase, so it may only renew the list: a thief can revoke nobody.
[[profile]]
name = "renew-the-list"
root = "revocations"
statement = "revocation"
requester = { groups = ["timers"] }
revocation = { adds = "nothing" }

# The revocation list in the forms that sshd (KRL) and TLS clients (CRL) read.
[[profile]]
name = "krl"
root = "revocations"
statement = "krl"
requester = { groups = ["@ADMINS@", "timers"] }

[[profile]]
name = "crl"
root = "tls"
statement = "crl"
requester = { groups = ["@ADMINS@", "timers"] }

# The trust bundle tells other machines which roots there are.
[[profile]]
name = "trust-bundle"
root = "trust"
statement = "bundle"
requester = { groups = ["@ADMINS@"] }
)";

bool is_dns_label(std::string_view label) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
  };
  return !label.empty() && label.size() <= 63 && label.front() != '-' && label.back() != '-' &&
         std::ranges::all_of(label, fits);
}

}  // namespace

Result<std::string> domain_as_typed(std::string_view typed) {
  std::string domain = in_lower_case(std::string(typed));
  if (domain.ends_with('.')) domain.pop_back();
  if (domain.size() > max_domain_length || !std::ranges::all_of(split(domain, '.'), is_dns_label)) {
    return fail(Code::usage, "`" + printable(typed) +
                                 "` is not a domain; expected one like corp.example, in ASCII");
  }
  return domain;
}

Result<std::string> usual_policy(std::string_view domain,
                                 std::optional<std::size_t> operators_needed) {
  QUORATE_TRY(const std::string plain, domain_as_typed(domain));
  const std::size_t approvals = operators_needed.value_or(1) - 1;
  std::string text(operators_needed ? shared_head : local_head);
  text += usual_sections;
  replace_all(text, "@DOMAIN@", plain);
  replace_all(text, "@ADMINS@", operators_needed ? "operators" : "admins");
  replace_all(text, "@ACCOUNT@", operators_needed ? "{account}" : "{person}");
  replace_all(text, "@APPROVAL@",
              approvals == 0 ? ""
                             : "\napproval = [{ count = " + std::to_string(approvals) +
                                   ", groups = [\"operators\"] }]");
  return text;
}

}  // namespace quorate::policy
