// The section [login] of a gateway's configuration: whom its browser users log in with, and where.
//
//   [login]
//   provider = "corp"                    what the nodes' policies call it
//   label = "Example Login"              what pages call it; else the same
//   url = "https://id.example.com"       exactly the claim `iss`
//   client_id = "quorate"                also the audience of its tokens, which the nodes compare
//   secret_file = "corp.secret"          or public_client = true: then any page of the sites that
//                                        is hostile can have tokens of its visitors
//   algorithms = ["ES256"]               what it may sign with
//   ca_file = "corp-ca.pem"              whom to trust over TLS, instead of the system
//   scopes = ["openid", "email", "groups"]   what is asked for; "openid", "email" if left out
//   prompt = "select_account"            what its page asks whoever logs in there; left out: as it
//                                        sees fit
//   id_token_hint = false                no token is shown to it in a URL; true if left out
//   max_age = "5m"                       how old a token may be that it gives for a code
//   person = [{ name = "alice", subject = "00u1x7" }]   as the nodes' policies name people, where
//                                        their profiles say so; the rest are PROVIDER:SUBJECT
//   email_domains = ["example.com"]      as there, for {oidc.email.local}
//   trusted_email_claim, account_claim   as there
//   life = "5m"                          of a session, 1 m to 12 h; nodes' profiles may say less
//   remember = "12h"                     how long after that a browser skips the button
//   sites = ["https://wiki.example.com"] where, as browsers see it, without a path
//   quorums = ["quorums/eu"]             homes of a client (QUORATE_HOME), one for each quorum that
//                                        has roots of the gateway's policy
//   profile = "browsers"                 of the nodes, where several fit
//
// What the roots vouch for, resource and action, the gateway's routes say.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/gateway/login/cookies.h"
#include "platform/text/settings.h"
#include "proto/oidc/discovery.h"
#include "proto/oidc/id_token_verifier.h"
#include "proto/oidc/provider_keys.h"

namespace quorate::login {

struct Settings {
  oidc::Issuer provider;
  std::string scope = "openid email";          // as OAuth writes several: with blanks between
  std::string prompt = {};                     // empty: the provider decides
  bool shows_tokens = true;                    // `id_token_hint`: says with one whom it is about
  std::string secret_file;                     // empty: a public client
  std::map<std::string, std::string> persons;  // names, by the provider's subjects
  std::vector<Site> sites;
  std::vector<std::string> quorums;  // folders, as they stand there
  std::string profile;               // may be empty
  std::uint64_t ttl_s;
  std::uint64_t remember_s;
  std::vector<std::string> notes = {};  // what is odd and no mistake, with file and line
  std::string label = {};

  // The site whose host a browser named.
  const Site* site_at(std::string_view host) const;
};

// `configuration`, with file and line, for whatever is not as above.
Result<Settings> read_settings(settings::Section section);

// What the gateway knows of its identity provider: where to send browsers and codes, and the keys
// to judge tokens with. No socket: it says what to fetch, and is told what came.

using oidc::Moment;

class Provider {
 public:
  explicit Provider(const Settings& settings);

  // Fails with `provider_pending` while they are fetched, which this call begins where need be, and
  // with `provider_unavailable`.
  Result<oidc::Endpoints> endpoints(Moment now);

  // Whom a token names that was asked for with this nonce. Fails as oidc::Verifier does, with
  // `provider_pending` among its codes.
  Result<statement::TokenFacts> validate_token(std::string_view token, std::string_view nonce,
                                               Moment now);

  std::vector<oidc::Fetch> take_fetches() { return providers_.take_fetches(); }
  // After this, ask again for what was pending. The error is for the log.
  Status fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, Moment now);

 private:
  const Settings& settings_;
  oidc::Providers providers_;
  std::optional<oidc::Endpoints> endpoints_;  // there if its keys are
};

}  // namespace quorate::login
