// A browser user's way to a session. What the roots sign names the person, and the person's token
// names what the roots sign; so there are two trips to the provider:
//
//   1. who is it?          any nonce; the person logs in there
//      the statement is composed for that person
//   2. a token for it      its nonce is the statement's hash; `prompt=none`, so nobody sees it
//      the roots are asked, each of which judges that token itself
//
// A browser that was here before is known, and begins with the second. Whatever a token says in the
// end counts: where it names somebody else than the statement does, a new one is composed.
//
//   const auto id = logins.begin(browser, site, "/page", now);
//   for (const Task& task : logins.take_tasks()) …       perform, and tell what came of it
//   const Login* login = logins.find(id, browser, now);  how far it is: `step`
//
// A state machine: no clock, no socket, no thread. Everything is bound to the browser's cookie, so
// that what one browser began no other ends.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "client/gateway/login/sessions.h"
#include "client/gateway/login/settings.h"
#include "crypto/base/open_enum.h"
#include "proto/attestation/decision.h"
#include "proto/oidc/login_flows.h"
#include "proto/statement/evidence.h"

namespace quorate::login {

// `silent`: the provider must not show the person anything, and says so where it would have to.
enum class Prompt { usual, silent };

enum class Step {
  waits_for_provider,  // its documents, or its keys, are being fetched
  away,                // the browser belongs at the provider: `url`
  exchanges,           // the code for a token
  composes,            // what the roots will sign
  gathers,             // their words: `roots`
  done,                // there is a session, and `secret` is its cookie
  failed,              // `failure` says why
};

// One of the roots that the policy names.
struct Root {
  enum class State { awaited, vouched, refused, silent, not_needed };
  std::string name;
  State state = State::awaited;
  std::string code = {};    // of a refusal: `requester_not_allowed`
  std::string reason = {};  // for a person
};

// The error with which a provider reports that it, or the person, declined the login (RFC 6749,
// section 4.1.2.1).
QUORATE_NAMED_ENUM(ProviderError, access_denied);

using FailureCode = OpenEnum<Code, attestation::Reason, ProviderError>;

struct Failure {
  FailureCode code;
  std::string why;
};

// What the roots are asked to sign, and for whom it was made.
struct Statement {
  Bytes payload;
  statement::Identity identity;
  statement::AccessPayload access;
  std::uint64_t created_ms;
};

// Who begins a login, and what for.
struct LoginStart {
  std::string browser;  // cookie_id() of its cookie
  const Site* site;
  LoginTarget login_target;
  std::string to;               // where the person wanted to go: a path of that site
  std::string old_cookie = {};  // cookie_id() of the session's cookie that the browser showed last
  bool is_renewal = false;      // of a session that still holds
};

struct Login : LoginStart {
  // Only whoever brought the provider's last answer has it. So it is of no use to have planted the
  // browser's cookie, and that can stay the same for all tabs.
  std::string ticket = {};
  CookieSecret secret = {};           // the cookie of the session to come
  std::uint64_t cookie_until_ms = 0;  // how long it is handed out
  std::set<std::string> refused_profiles = {};
  Step step = Step::waits_for_provider;
  std::uint64_t until_ms = 0;  // when this step has taken too long
  std::uint64_t flows = 0;     // to the provider, so far

  oidc::AuthorizationFlow flow = {};
  Prompt prompt = Prompt::usual;
  bool was_shown_a_page = false;  // the provider's
  std::string url = {};
  std::string token = {};
  std::string hint = {};  // the newest token of this person, whatever it was asked for with
  std::optional<statement::TokenFacts> who = {};
  std::optional<Statement> statement = {};
  std::vector<Root> roots = {};
  std::optional<Failure> failure = {};

  // Whether it failed because of who the person is, and not because somebody could not be asked.
  bool is_refused() const;
  // Compares in constant time.
  bool has_ticket(const std::string& presented) const;
};

// What a statement is composed of; the rest is the gateway's knowledge.
struct Params {
  LoginTarget login_target;
  statement::Identity identity;  // what `sub.id` is made of, by the nodes' template
  std::string issuer;            // `sub.idp`, whose subject is `sub.idp_sub`
  std::string thumbprint;        // `cnf.jkt`
  std::uint64_t ttl_s;
  std::vector<std::string> groups = {};         // of the token
  std::set<std::string> refused_profiles = {};  // under which the nodes don't take this person
};

// Tasks. Each is answered just once, or never; a login does not wait for ever.
struct RequestToken {  // the provider's token endpoint; then exchanged()
  std::uint64_t login;
  std::string url;
  std::string form;
};
struct Compose {  // then composed()
  std::uint64_t login;
  Params params;
};
struct Gather {  // heard() any number of times, then gathered()
  std::uint64_t login;
  LoginTarget login_target;
  Bytes payload;
  std::string token;
  std::string thumbprint;
};
using Task = std::variant<oidc::Fetch, RequestToken, Compose, Gather>;  // Fetch: then fetched()

class Logins {
 public:
  struct Limits {
    std::size_t all = 10'000;        // strangers make room for newer ones
    std::size_t of_a_browser = 100;  // and of a person; the oldest makes room
    std::size_t known = 20'000;
    std::uint64_t away_ms = 600'000;  // a person looks for the token that he left at home
    std::uint64_t work_ms = 60'000;
    std::uint64_t statement_ms = 60'000;  // an older one is made anew, before the roots are asked
    std::uint64_t flows = 5;
  };

  // The settings outlive it.
  Logins(const Settings& settings, const SessionStore& sessions, Entropy& entropy,
         Limits limits = default_limits())
      : settings_(settings),
        sessions_(sessions),
        entropy_(entropy),
        limits_(limits),
        provider_(settings) {}
  static Limits default_limits() { return {}; }

  // `busy` where everybody under way is known to the provider already, and there is no room.
  Result<std::uint64_t> begin(LoginStart beginning, Moment now);

  // The browser is back from the provider, with this query. Gives the login, which has gone on or
  // failed.
  //   malformed   it is no answer of a provider
  //   expired     no such login of this browser is waiting for one: it took too long, or the link
  //               was used before, or somebody else began it
  Result<std::uint64_t> returned(const std::string& browser, const std::string& old_cookie,
                                 const Site& site, std::string_view query, Moment now);

  // For a provider's answer that was used before: where that login of this person led. Empty:
  // unknown.
  std::string destination_of(std::string_view query, const Session& session) const;

  // None where it is not this browser's, or over.
  const Login* find(std::uint64_t id, const std::string& browser, Moment now);

  // Session::identity of whom this session's cookie was for, also after its end. Empty: unknown.
  std::string known_identity(const std::string& cookie, Moment now) const;
  // Logging out: the logins of this browser or person end, and the person is not known any more.
  void forget(const std::string& browser, const std::string& identity);

  std::vector<Task> take_tasks();

  // What came of tasks. Answers that nobody waits for any more are passed over.
  Status fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, Moment now);
  void exchanged(std::uint64_t id, const Result<std::string>& token, Moment now);
  void composed(std::uint64_t id, const Result<Bytes>& payload, Moment now);
  void heard(std::uint64_t id, std::vector<Root> roots);
  // The envelope, which the gateway itself has judged and found good, or why there is none.
  void gathered(std::uint64_t id, const std::variant<std::string, Failure>& outcome, Moment now);

  std::size_t size() const { return logins_.size(); }
  // Where whoever is at this browser logs out of the provider, if it has such a page and has said
  // so. To be asked before forget().
  std::string provider_logout(const std::string& cookie, Moment now);

 private:
  struct Known {
    statement::TokenFacts who;
    std::string token;
    std::uint64_t until_ms;
  };

  Login* at(std::uint64_t id, Step step);
  void drop_what_is_over(Moment now);
  void limit_logins_of(const Login& login);
  bool free_capacity(const std::string& browser);
  void remember(const Login& login, Moment now);
  std::string identity_of(const statement::TokenFacts& token_facts) const;

  void go_to(Login& login, Step step, std::uint64_t max_ms, Moment now);
  void fail_with(Login& login, Failure failure, Moment now);
  void fail_with(Login& login, const Error& error, Moment now);
  void send_away(std::uint64_t id, Login& login, Moment now);
  void validate_login(std::uint64_t id, Login& login, Moment now);
  void go_on_with(std::uint64_t id, Login& login, Moment now);
  void on_error(std::uint64_t id, Login& login, const std::string& error, Moment now);

  const Settings& settings_;
  const SessionStore& sessions_;
  Entropy& entropy_;
  Limits limits_;
  Provider provider_;
  std::map<std::uint64_t, Login> logins_;  // the oldest first
  std::map<std::string, Known> known_;     // by the session's cookie
  std::vector<Task> tasks_;
  std::uint64_t last_id_ = 0;
  std::uint64_t next_sweep_ms_ = 0;
};

}  // namespace quorate::login
