#include "node/setup/first_files.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "node/policy/format.h"
#include "node/setup/drop_ins.h"
#include "node/setup/people.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"

namespace quorate::setup {
namespace {

bool is_loopback_host(const std::string& host) {
  const bool is_number = host.find_first_not_of("0123456789.") == std::string::npos;
  return host == "localhost" || host == "::1" || (is_number && host.starts_with("127."));
}

Result<std::string> first_node_toml(const config::InitialConfig& node, const Beginning& beginning) {
  QUORATE_TRY(std::string text, config::initial_text(node));
  if (!beginning.on_waiting.empty()) {
    QUORATE_TRY(text, with_top_key(text, "node.toml", "on_waiting",
                                   toml_list(beginning.on_waiting) +
                                       "   # runs when a request waits for approval"));
  }
  if (!beginning.address.empty()) {
    QUORATE_TRY(text, with_top_key(text, "node.toml", "address",
                                   settings::in_quotes(beginning.address) +
                                       "   # where clients reach this node"));
  }
  if (beginning.web) {
    text +=
        "\n[web]                          # the status page, and metrics at /metrics\nlisten = " +
        settings::in_quotes(beginning.web->text()) + "\n";
    if (!is_loopback_host(beginning.web->host))
      text += "public = true                  # whoever reaches that address may read them\n";
  }
  if (beginning.adopted) return with_shared_settings(std::move(text), *beginning.adopted);
  return text;
}

// The files so far, loaded again after each change.
struct Draft {
  folder::Folder folder;
  ByIssuer pinned_keys;

  Status change(const folder::Changes& changes) {
    folder::Texts texts = folder.texts;
    for (const auto& [path, text] : changes) {
      if (path.starts_with(folder::people_folder)) texts[folder::people_folder];
      if (text) texts[path] = *text;
    }
    QUORATE_TRY(folder, folder::parse(std::move(texts), pinned_keys));
    return Done{};
  }

  bool has_group(std::string_view group) const {
    return folder.policy.policy.contents().group(std::string(group)) != nullptr;
  }

  Result<std::string> take(const std::vector<card::PersonCard>& cards, Grants grants) {
    QUORATE_TRY(Admitted admitted, admit(folder, {cards, {}, std::move(grants)}));
    QUORATE_CHECK(change(admitted.changes));
    return std::move(admitted.cards);
  }
};

// The role holds for all of a person's keys. So it goes to somebody whom a card or an export brought
// only if that person has the operator's key and no other.
Status name_operator(Draft& draft, const std::string& name, const ssh::PublicKey& key) {
  const folder::Folder& now = draft.folder;
  const std::string holder =
      now.policy.policy.person_of(key).value_or(now.config.people.person_of(key).value_or(name));
  const config::PersonFile* known = now.person(holder);
  if (known != nullptr && (known->keys.size() != 1 || known->keys.front().key != key)) {
    return fail(Code::usage,
                "the operator would be " + holder +
                    ", who has other keys than that of --operator-key. Choose another --operator "
                    "and key; or leave --operator-key out, and later run `quorate-node admit DIR " +
                    holder + " --role node-operator`");
  }
  if (known == nullptr && now.config.people.has(holder)) {
    return fail(Code::usage, holder +
                                 " is an administrator in the adopted node.toml. Leave "
                                 "--operator-key out, and add \"operator\" to their roles there");
  }
  if (known == nullptr && now.policy.policy.has_person(holder)) {
    // A name can't be both in people.d and in policy.toml, but node.toml has its own persons.
    std::string line = key.line(holder);
    std::erase(line, '\n');
    return draft.change({{"node.toml", now.texts.at("node.toml") + "\n[[person]]\nname = " +
                                           settings::in_quotes(holder) + "\nkeys = " +
                                           toml_list({line}) + "\nroles = [\"operator\"]\n"}});
  }
  config::PersonFile person = known != nullptr ? *known : config::PersonFile{holder};
  if (known == nullptr) person.keys.push_back({key});
  person.roles.insert(config::PersonRole::operator_);
  return draft.change({{folder::person_path(holder), folder::format(person)}});
}

constexpr std::string_view domain_mark = "@DOMAIN@";
// Leaves room for a server's name, of 63 characters and a dot, in a host name of 253.
constexpr std::size_t longest_domain = 189;

constexpr std::string_view usual_text =
    R"(# This file says what this node signs, and for whom. The node refuses whatever no profile allows.
# You may edit it. Afterwards `quorate-node check DIR` looks for mistakes, and `quorate-node reload DIR`
# puts it in force. Agree on a profile's change with the other operators: a signature takes several nodes.
# docs/reference/settings/policy.md lists every key.
version = 1

# Groups. `quorate-node admit DIR CARD --group NAME` adds a member, in a file in people.d/.

[[group]]
name = "admins"                # revoke, and ask for trust bundles

[[group]]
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
principals = ["{person}"]      # add shared accounts here, such as "deploy"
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

# Admins revoke people, keys and certificates.
[[profile]]
name = "revoke"
root = "revocations"
statement = "revocation"
requester = { groups = ["admins"] }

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
requester = { groups = ["admins", "timers"] }

[[profile]]
name = "crl"
root = "tls"
statement = "crl"
requester = { groups = ["admins", "timers"] }

# The trust bundle tells other machines which roots there are.
[[profile]]
name = "trust-bundle"
root = "trust"
statement = "bundle"
requester = { groups = ["admins"] }
)";

bool is_dns_label(std::string_view label) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
  };
  return !label.empty() && label.size() <= 63 && label.front() != '-' && label.back() != '-' &&
         std::ranges::all_of(label, fits);
}

}  // namespace

Result<FirstFiles> first_files(const config::InitialConfig& node, const Beginning& beginning) {
  Draft draft;
  folder::Changes first;
  if (beginning.adopted) {
    draft.pinned_keys = beginning.adopted->pinned_keys;
    draft.folder.texts = beginning.adopted->texts;
    draft.folder.texts[folder::people_folder];
  } else if (beginning.usual_domain) {
    QUORATE_TRY(first["policy.toml"], usual_policy(*beginning.usual_domain));
  }
  draft.folder.texts.emplace("policy.toml", policy::initial_text());
  QUORATE_TRY(first["node.toml"], first_node_toml(node, beginning));
  QUORATE_CHECK(draft.change(first));

  std::string cards;
  if (!beginning.admins.empty()) {
    Grants grants{{},
                  {config::PersonRole::administrator},
                  {config::ClientRole::operator_, config::ClientRole::auditor}};
    for (const std::string_view group : {admins_group, engineers_group}) {
      if (draft.has_group(group)) grants.groups.emplace_back(group);
    }
    QUORATE_TRY(cards, draft.take(beginning.admins, std::move(grants)));
  }
  if (!beginning.timers.empty()) {
    if (!draft.has_group(timers_group))
      return fail(Code::usage, "--timer needs the group `timers`, which --usual-profiles makes");
    QUORATE_TRY(const std::string more,
                draft.take(beginning.timers, {{std::string(timers_group)}}));
    cards += more;
  }
  if (beginning.operator_key)
    QUORATE_CHECK(name_operator(draft, node.operator_name, *beginning.operator_key));

  folder::Texts of_issuers;
  if (beginning.adopted) {
    QUORATE_TRY(of_issuers, issuer_files(*beginning.adopted, draft.folder.policy.policy));
  }
  return FirstFiles{std::move(draft.folder), std::move(of_issuers), std::move(cards)};
}

Result<std::string> domain_as_typed(std::string_view typed) {
  std::string domain = in_lower_case(std::string(typed));
  if (domain.ends_with('.')) domain.pop_back();
  if (domain.size() > longest_domain || !std::ranges::all_of(split(domain, '.'), is_dns_label)) {
    return fail(Code::usage, "`" + printable(typed) +
                                 "` is not a domain; expected one like corp.example, in ASCII");
  }
  return domain;
}

Result<std::string> usual_policy(std::string_view domain) {
  QUORATE_TRY(const std::string plain, domain_as_typed(domain));
  std::string text(usual_text);
  for (std::size_t at = text.find(domain_mark); at != std::string::npos;
       at = text.find(domain_mark, at))
    text.replace(at, domain_mark.size(), plain);
  return text;
}

}  // namespace quorate::setup
