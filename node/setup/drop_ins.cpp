#include "node/setup/drop_ins.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "node/setup/first_files.h"
#include "platform/text/calendar.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"

namespace quorate::setup {

using settings::in_quotes;

namespace {

Result<std::string> claim_entries(const std::vector<std::string>& claims) {
  std::vector<std::string> entries;
  for (const std::string& claim : claims) {
    const std::size_t equals = claim.find('=');
    if (equals == std::string::npos || equals == 0 || equals + 1 == claim.size()) {
      return fail(Code::usage,
                  "--claim takes NAME=VALUE, as in groups=eng, not `" + printable(claim) + "`");
    }
    entries.push_back("{ issuer = \"login\", claim = " + in_quotes(claim.substr(0, equals)) +
                      ", value = " + in_quotes(claim.substr(equals + 1)) + " }");
  }
  return "[" + joined(entries, ",\n        ") + "]";
}

std::string principal_of(const LoginSettings& login) {
  const bool is_usual = login.principal == "{oidc.email.local}";
  return is_usual && !login.account_claim.empty() ? "{oidc.account}" : login.principal;
}

// Where the line after the one at `at` begins, with any system's line ends.
std::size_t next_line(std::string_view text, std::size_t at) {
  const std::size_t end = text.find_first_of("\r\n", at);
  if (end == std::string_view::npos) return text.size();
  return end + (text.substr(end, 2) == "\r\n" ? 2 : 1);
}

struct Extent {
  std::size_t begin;
  std::size_t end;
};

// The lines of a key. A list may take several, so the parser says where it ends.
std::optional<Extent> extent_of(std::string_view text, const settings::Section& top,
                                std::string_view key) {
  constexpr int most_lines = 1000;
  std::size_t begin = text.size() - saved::without_mark(text).size();
  for (std::size_t line = 1; line < top.line_of(key); ++line) begin = next_line(text, begin);
  std::size_t end = begin;
  for (int lines = 0; lines < most_lines && end < text.size(); ++lines) {
    end = next_line(text, end);
    const auto alone = settings::Section::parse(text.substr(begin, end - begin), "");
    if (alone && alone->has(key)) return Extent{begin, end};
  }
  return std::nullopt;
}

}  // namespace

Result<std::string> login_text(const LoginSettings& login) {
  if (login.issuer_url.empty() || login.client_id.empty() || login.claims.empty())
    return fail(Code::usage, "give --issuer, --client-id and --claim, or --off");
  if (login.principal.find("{person}") != std::string::npos) {
    return fail(Code::usage,
                "--principal can't have {person}: people who log in have no name at this node. Use "
                "{oidc.email.local}, {oidc.email}, {oidc.sub}, or the name of a shared account");
  }
  if (login.email_domains.empty() &&
      principal_of(login).find("{oidc.email.local}") != std::string::npos) {
    return fail(Code::usage,
                "give --email-domain: people log in under the part of their address before the @, "
                "and that must count for your own domains only");
  }
  QUORATE_TRY(const std::string claims, claim_entries(login.claims));
  std::vector<std::string> domains;
  for (const std::string& typed : login.email_domains) {
    QUORATE_TRY(domains.emplace_back(), domain_as_typed(typed));
  }
  std::vector<std::string> scopes = {"email"};
  for (const std::string& scope : login.scopes) {
    if (scope != "openid" && std::ranges::count(scopes, scope) == 0) scopes.push_back(scope);
  }
  std::string text =
      "# `quorate login`: people get SSH certificates by the word of an identity provider.\n"
      "# `quorate-node allow-login` writes this file anew each time, and `--off` removes it.\n"
      "# If you edit it, run `quorate-node reload DIR`.\n"
      "version = 1\n\n[[issuer]]\nname = \"login\"\nurl = " +
      in_quotes(login.issuer_url) + "\naudience = " + in_quotes(login.client_id) + "\n";
  if (login.has_ca_file) text += "ca_file = " + in_quotes(login_ca_path) + "\n";
  text +=
      R"(algorithms = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA"]
)";
  if (!domains.empty()) text += "email_domains = " + toml_list(domains) + "\n";
  if (!login.trusted_email_claim.empty())
    text += "trusted_email_claim = " + in_quotes(login.trusted_email_claim) + "\n";
  if (!login.account_claim.empty())
    text += "account_claim = " + in_quotes(login.account_claim) + "\n";
  if (!login.system_accounts.empty())
    text += "system_accounts = " + toml_list(login.system_accounts) + "\n";
  return text + "login = { profile = \"login\", scopes = " + toml_list(scopes) + R"( }
guests = true                  # clients that nobody admitted may connect, to log in

[[group]]
name = "login"
oidc = )" +
         claims + R"(

[[profile]]
name = "login"
root = )" +
         in_quotes(login.root) + R"(
statement = "ssh-user"
requester = { groups = ["login"], evidence = "oidc" }
[profile.ssh]
principals = )" +
         toml_list({principal_of(login)}) + "\nmax_validity = " + in_quotes(login.validity) + R"(
extensions = ["permit-X11-forwarding", "permit-agent-forwarding", "permit-port-forwarding",
              "permit-pty", "permit-user-rc"]
[profile.limits]
per_requester = "50/1d"
per_profile = "10000/1d"       # for all who log in together
)";
}

std::string format_login(const LoginSettings& login) {
  const bool is_by_address = principal_of(login) == "{oidc.email.local}";
  const std::string domains = printable(enumerated(login.email_domains, " or "));
  std::string words =
      "With this, the node signs SSH certificates for people whom no operator has admitted.\n"
      "  who         anybody whose ID token from " +
      printable(login.issuer_url) + " has " + printable(enumerated(login.claims, " or ")) +
      "\n  account     " +
      (is_by_address ? "the part before the @ of their address at " + domains
                     : printable(principal_of(login))) +
      "\n  where       on every host that trusts the root " + printable(login.root) +
      "\n  how long    " + printable(login.validity) +
      ", and 50 certificates a day for each person\n"
      "  strangers   anybody who reaches the node's port may connect, within the limits for "
      "guests\n"
      "Whoever controls that provider decides who logs in.";
  if (is_by_address) {
    words +=
        " Nobody there may be able to take the address\nof a shared account, or of somebody who "
        "was admitted by card.";
  }
  for (const std::string& claim : {login.trusted_email_claim, login.account_claim}) {
    if (claim.empty()) continue;
    words += "\nThe claim `" + printable(claim) +
             "` is believed as it stands, so people must not be able to change theirs.";
  }
  words += "\nSystem accounts such as root are refused";
  if (!login.system_accounts.empty())
    words += ", EXCEPT " + printable(joined(login.system_accounts));
  words += ", unless --principal names one.";
  return words +
         "\nAt the provider, register a public client (PKCE, no secret) with the redirect URI\n"
         "http://127.0.0.1:8357/callback.\n";
}

Result<std::string> certificates_in(std::string_view pem, const std::string& file) {
  constexpr std::string_view first = "-----BEGIN CERTIFICATE-----";
  constexpr std::string_view last = "-----END CERTIFICATE-----";
  constexpr std::string_view base64 =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/= \t\r\n";
  std::string certificates;
  for (std::size_t at = pem.find(first); at != std::string_view::npos; at = pem.find(first)) {
    pem.remove_prefix(at + first.size());
    const std::string_view body = pem.substr(0, pem.find_first_not_of(base64));
    if (!pem.substr(body.size()).starts_with(last)) continue;
    certificates.append(first).append(body).append(last) += '\n';
  }
  std::erase(certificates, '\r');
  if (certificates.empty())
    return fail(Code::usage,
                file + " has no certificate; expected PEM, with " + std::string(first));
  return certificates;
}

Result<std::string> successor_path(const std::string& root) {
  if (!layout::is_name(root))
    return fail(Code::usage, "`" + printable(root) + "` is not the name of a root");
  return "policy.d/replace-" + root + ".toml";
}

std::string successor_text(const std::string& root, const std::string& by,
                           std::optional<std::uint64_t> renewals_from_s) {
  return "# Every profile of `root` also judges requests for the root `by`.\n"
         "# `quorate-node replace-root` writes this file anew each time, and `--off` removes it.\n"
         "version = 1\n\n[[successor]]\nroot = " +
         in_quotes(root) + "\nby = " + in_quotes(by) + "\n" +
         (renewals_from_s ? "renewals_from = " + in_quotes(calendar::rfc3339(*renewals_from_s))
                          : "# renewals_from = \"2030-01-31T12:00:00Z\"") +
         "   # from then on, clients renew under the new root\n";
}

Result<std::uint64_t> time_as_typed(const std::string& typed, std::uint64_t now_s) {
  if (typed == "now") return now_s;
  if (typed.starts_with('+') && (typed.ends_with('d') || typed.ends_with('h'))) {
    const auto count = whole_number<std::uint16_t>(typed.substr(1, typed.size() - 2));
    if (count) return now_s + std::uint64_t{*count} * (typed.ends_with('d') ? 86'400U : 3'600U);
  }
  const auto time = calendar::from_rfc3339(typed.size() == 10 ? typed + "T00:00:00Z" : typed);
  if (time && *time > 0) return *time;
  return fail(Code::usage,
              "--renewals-from takes now, +14d, 2027-01-31 or 2027-01-31T12:00:00Z, not `" +
                  printable(typed) + "`");
}

std::string toml_list(const std::vector<std::string>& texts) {
  std::vector<std::string> quoted;
  quoted.reserve(texts.size());
  for (const std::string& text : texts) quoted.push_back(settings::in_quotes(text));
  return "[" + joined(quoted) + "]";
}

Result<std::string> with_top_key(std::string_view text, const std::string& file,
                                 std::string_view key, const std::optional<std::string>& value) {
  QUORATE_TRY(const settings::Section top, settings::Section::parse(text, file));
  const bool is_there = top.has(key);
  if (!is_there && !value) return std::string(text);
  const std::string_view neighbour = top.has("listen") ? "listen" : "version";
  const std::optional<Extent> extent = extent_of(text, top, is_there ? key : neighbour);
  if (!extent) {
    return fail(Code::configuration,
                file + ": can't tell where `" + std::string(key) + "` belongs; edit it by hand");
  }
  const std::string line_end = text.find("\r\n") == std::string_view::npos ? "\n" : "\r\n";
  std::string changed(text.substr(0, is_there ? extent->begin : extent->end));
  if (!is_there && !changed.ends_with('\n') && !changed.ends_with('\r')) changed += line_end;
  if (value) changed.append(key).append(" = ").append(*value).append(line_end);
  return changed.append(text.substr(extent->end));
}

}  // namespace quorate::setup
