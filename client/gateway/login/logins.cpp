#include "client/gateway/login/logins.h"

#include <sodium/utils.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "crypto/base/base64url.h"
#include "proto/statement/access_payload.h"

namespace quorate::login {
namespace {

// What the claim `nonce` of a token must be to serve the roots as evidence.
std::string nonce_of(const Statement& statement) {
  return to_base64url(encoding::document(
      statement::pae(statement::access_type, statement::with_req(statement.payload))));
}

// `17.random`: the login, and what makes the state a secret.
std::optional<std::uint64_t> id_in(std::string_view state) {
  std::uint64_t id = 0;
  const char* end = state.data() + state.size();
  const auto [rest, error] = std::from_chars(state.data(), end, id);
  return error == std::errc() && rest != end && *rest == '.' ? std::optional(id) : std::nullopt;
}

bool is_same(const std::string& a, const std::string& b) {
  return a.size() == b.size() && sodium_memcmp(a.data(), b.data(), a.size()) == 0;
}

constexpr std::uint64_t sweep_every_ms = 1000;
constexpr std::uint64_t shown_ms = 300'000;     // why a login failed can be read so long
constexpr std::size_t max_hint_length = 8'000;  // no URL has room for more
constexpr std::size_t max_groups_size = 4'000;  // as the header for the application has them

// 256 random bits. As `cnf.jkt` they name a key that nobody has, so nobody can show the statement.
std::string draw_token(Entropy& entropy) {
  ByteArray<32> random;
  entropy.fill(random);
  return to_base64url(random);
}

// All or none: an application must not take a part for the whole.
std::vector<std::string> groups_of(const statement::TokenFacts& token_facts) {
  const auto claim = token_facts.claims.find("groups");
  if (claim == token_facts.claims.end() || claim->second.size() > statement::max_groups) return {};
  std::vector<std::string> groups = claim->second;
  std::ranges::sort(groups);
  std::size_t size = 0;
  for (const std::string& group : groups) size += http::percent_encode(group).size() + 1;
  return size <= max_groups_size ? groups : std::vector<std::string>();
}

bool has_refusal(const Login& login, Code code) {
  return std::ranges::any_of(login.roots,
                             [&](const Root& root) { return root.code == name(code); });
}

}  // namespace

bool Login::has_ticket(const std::string& presented) const { return is_same(ticket, presented); }

bool Login::is_refused() const {
  if (!failure) return false;
  if (failure->code != attestation::Reason::rule_unmet)
    return failure->code == ProviderError::access_denied || failure->code == Code::revoked;
  return has_refusal(*this, Code::requester_not_allowed) || has_refusal(*this, Code::revoked);
}

Result<std::uint64_t> Logins::begin(LoginStart beginning, Moment now) {
  drop_what_is_over(now);
  if (!free_capacity(beginning.browser)) {
    return fail(Code::busy, "too many people are logging in at this moment");
  }
  const std::uint64_t id = ++last_id_;
  Login& login =
      logins_.emplace(id, Login{std::move(beginning), draw_token(entropy_)}).first->second;
  if (login.is_renewal) login.prompt = Prompt::silent;
  const auto known = known_.find(login.old_cookie);
  if (known != known_.end() && now.steady_ms < known->second.until_ms) {
    login.who = known->second.who;
    login.hint = known->second.token;
    go_on_with(id, login, now);
  } else {
    send_away(id, login, now);
  }
  return id;
}

Result<std::uint64_t> Logins::returned(const std::string& browser, const std::string& old_cookie,
                                       const Site& site, std::string_view query, Moment now) {
  QUORATE_TRY(const oidc::Returned returned, oidc::parse_return(query));
  const std::optional<std::uint64_t> id = id_in(returned.state);
  Login* login = id ? at(*id, Step::away) : nullptr;
  if (login == nullptr || now.steady_ms >= login->until_ms || login->browser != browser ||
      login->site != &site || !is_same(login->flow.state, returned.state)) {
    return fail(Code::expired,
                "this browser has no pending login that matches the identity provider's response: "
                "it expired, was used already, or began elsewhere; log in again");
  }
  QUORATE_TRY(const oidc::Endpoints endpoints, provider_.endpoints(now));
  // Whatever comes next, this state has served.
  login->flow.state.clear();
  login->ticket = draw_token(entropy_);
  login->old_cookie = old_cookie;
  const bool is_named = returned.issuer.has_value();
  if (is_named ? *returned.issuer != settings_.provider.identifier : endpoints.names_itself) {
    fail_with(*login,
              Failure{Code::token_issuer, "the response is from a different identity provider"},
              now);
  } else if (!returned.error.empty()) {
    on_error(*id, *login, returned.error, now);
  } else {
    go_to(*login, Step::exchanges, limits_.work_ms, now);
    const oidc::Client client{settings_.provider.audience, site.redirect_uri(),
                              !settings_.secret_file.empty()};
    tasks_.emplace_back(RequestToken{*id, endpoints.token,
                                     oidc::exchange_form(client, returned.code, login->flow)});
  }
  return *id;
}

// The provider sends the browser back without a code.
void Logins::on_error(std::uint64_t id, Login& login, const std::string& error, Moment now) {
  const bool is_denied = FailureCode::from_text(error) == ProviderError::access_denied;
  // A provider that would have to show something has many names for that, and one that does not
  // know `prompt` answers with others.
  if (login.prompt == Prompt::silent && !is_denied) {
    login.prompt = Prompt::usual;
    send_away(id, login, now);
    return;
  }
  const std::string& name = settings_.label;
  fail_with(login,
            is_denied ? Failure{ProviderError::access_denied,
                                name + " did not let you in, or you cancelled the login"}
                      : Failure{Code::provider_unavailable,
                                name + " returned an error: " + oidc::format_error(error)},
            now);
}

void Logins::exchanged(std::uint64_t id, const Result<std::string>& token, Moment now) {
  Login* login = at(id, Step::exchanges);
  if (login == nullptr) return;
  if (!token) return fail_with(*login, token.error(), now);
  login->token = *token;
  validate_login(id, *login, now);
}

void Logins::validate_login(std::uint64_t id, Login& login, Moment now) {
  auto token_facts = provider_.validate_token(login.token, login.flow.nonce, now);
  if (!token_facts && token_facts.error().code == Code::provider_pending) {
    return go_to(login, Step::waits_for_provider, limits_.work_ms, now);
  }
  if (!token_facts) return fail_with(login, token_facts.error(), now);
  login.who = *std::move(token_facts);
  if (settings_.shows_tokens) login.hint = login.token;
  go_on_with(id, login, now);
}

// It is known who it is, by a token of today or one of before. A token serves the roots only where
// it was asked for with what they are to sign; any other says no more than who it is.
void Logins::go_on_with(std::uint64_t id, Login& login, Moment now) {
  limit_logins_of(login);
  const statement::Identity identity =
      statement::identity_of(login.who->person, &*login.who, settings_.provider.naming());
  const bool is_bound = !login.token.empty() && login.statement &&
                        login.flow.nonce == nonce_of(*login.statement) &&
                        login.statement->identity == identity &&
                        (login.statement->access.version == 1 ||
                         login.statement->access.sub_groups == groups_of(*login.who)) &&
                        now.steady_ms < login.statement->created_ms + limits_.statement_ms;
  if (is_bound) {
    go_to(login, Step::gathers, limits_.work_ms, now);
    tasks_.emplace_back(Gather{id, login.login_target, login.statement->payload, login.token,
                               login.statement->access.cnf});
    return;
  }
  go_to(login, Step::composes, limits_.work_ms, now);
  login.token.clear();
  login.statement.reset();
  tasks_.emplace_back(
      Compose{id,
              {login.login_target, identity, settings_.provider.identifier, draw_token(entropy_),
               settings_.ttl_s, groups_of(*login.who), login.refused_profiles}});
}

void Logins::composed(std::uint64_t id, const Result<Bytes>& payload, Moment now) {
  Login* login = at(id, Step::composes);
  if (login == nullptr) return;
  if (!payload && login->failure && payload.error().code == Code::profile_unknown)
    return fail_with(*login, *login->failure, now);  // of the last profile that there was
  if (!payload) return fail_with(*login, payload.error(), now);
  const auto access = statement::parse_access(*payload);
  if (!access) return fail_with(*login, access.error(), now);
  login->statement = Statement{
      *payload,
      statement::identity_of(login->who->person, &*login->who, settings_.provider.naming()),
      *access, now.steady_ms};
  login->prompt = Prompt::silent;
  send_away(id, *login, now);
}

void Logins::send_away(std::uint64_t id, Login& login, Moment now) {
  const auto endpoints = provider_.endpoints(now);
  if (!endpoints && endpoints.error().code == Code::provider_pending) {
    return go_to(login, Step::waits_for_provider, limits_.work_ms, now);
  }
  if (!endpoints) return fail_with(login, endpoints.error(), now);
  if (++login.flows > limits_.flows) {
    return fail_with(login,
                     Failure{Code::provider_unavailable,
                             settings_.label + " returned a different user on each attempt"},
                     now);
  }
  login.flow = login.statement ? oidc::AuthorizationFlow::draw(entropy_, nonce_of(*login.statement))
                               : oidc::AuthorizationFlow::draw(entropy_);
  login.flow.state = std::to_string(id) + "." + login.flow.state;
  // What the operator wants people to be asked, they are asked once.
  std::string prompt = login.was_shown_a_page ? "" : settings_.prompt;
  if (login.prompt == Prompt::silent) {
    prompt = "none";
  } else {
    login.was_shown_a_page = true;
  }
  login.url = oidc::authorization_url(endpoints->authorization,
                                      {settings_.provider.audience, login.site->redirect_uri()},
                                      login.flow, {settings_.scope, std::move(prompt), login.hint});
  go_to(login, Step::away, limits_.away_ms, now);
}

Status Logins::fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, Moment now) {
  Status status = provider_.fetched(ticket, answer, now);
  for (auto& [id, login] : logins_) {
    if (login.step != Step::waits_for_provider) continue;
    if (login.token.empty()) {
      send_away(id, login, now);
    } else {
      validate_login(id, login, now);
    }
  }
  return status;
}

void Logins::heard(std::uint64_t id, std::vector<Root> roots) {
  if (Login* login = at(id, Step::gathers)) login->roots = std::move(roots);
}

void Logins::gathered(std::uint64_t id, const std::variant<std::string, Failure>& outcome,
                      Moment now) {
  Login* login = at(id, Step::gathers);
  if (login == nullptr) return;
  const statement::AccessPayload& access = login->statement->access;
  if (const auto* failure = std::get_if<Failure>(&outcome)) {
    if (access.version == 1 || !has_refusal(*login, Code::requester_not_allowed))
      return fail_with(*login, *failure, now);
    // Only the nodes know the person's groups. Another profile may allow this page, too.
    login->refused_profiles.insert(access.pol_name);
    // The person may never finish this login. If the disk fails now, a successful end tries again.
    (void)sessions_.change(now.unix_s, [&](Sessions& sessions) {
      return sessions.close_profile(identity_of(*login->who), access.pol_name);
    });
    login->failure = *failure;
    login->token.clear();
    login->flows = 0;
    return go_on_with(id, *login, now);
  }
  login->secret = draw_cookie(entropy_);
  const Status opened = sessions_.change(now.unix_s, [&](Sessions& sessions) -> Status {
    for (const std::string& profile : login->refused_profiles)
      QUORATE_CHECK(sessions.close_profile(identity_of(*login->who), profile));
    return sessions.open(cookie_id(login->secret), login->old_cookie,
                         Session::of(login->site->url, access, std::get<std::string>(outcome)));
  });
  if (!opened)
    return fail_with(*login, Failure{Code::busy, "This gateway can't store your session"}, now);
  remember(*login, now);
  // For as long as the browser may need to fetch its cookie, and once more if the answer was lost.
  login->cookie_until_ms = now.steady_ms + limits_.work_ms;
  go_to(*login, Step::done, limits_.away_ms, now);
}

// Which logins there are: bounds, time limits, and whom a browser belonged to before.

const Login* Logins::find(std::uint64_t id, const std::string& browser, Moment now) {
  const auto found = logins_.find(id);
  if (found == logins_.end() || found->second.browser != browser) return nullptr;
  Login& login = found->second;
  if (now.steady_ms < login.until_ms) return &login;
  if (login.step == Step::done || login.step == Step::failed || login.step == Step::away) {
    logins_.erase(found);
    return nullptr;
  }
  fail_with(login, Failure{Code::timed_out, "the login took too long to complete"}, now);
  return &login;
}

std::vector<Task> Logins::take_tasks() {
  std::vector<Task> tasks = std::exchange(tasks_, {});
  for (oidc::Fetch& fetch : provider_.take_fetches()) tasks.emplace_back(std::move(fetch));
  return tasks;
}

std::string Logins::provider_logout(const std::string& cookie, Moment now) {
  const auto endpoints = provider_.endpoints(now);
  if (!endpoints) return {};
  const auto known = known_.find(cookie);
  return oidc::logout_url(endpoints->end_session, settings_.provider.audience,
                          known == known_.end() ? "" : known->second.token);
}

std::string Logins::identity_of(const statement::TokenFacts& token_facts) const {
  return Session::identity_of(settings_.provider.identifier, token_facts.subject);
}

std::string Logins::known_identity(const std::string& cookie, Moment now) const {
  const auto known = known_.find(cookie);
  return known != known_.end() && now.steady_ms < known->second.until_ms
             ? identity_of(known->second.who)
             : "";
}

void Logins::remember(const Login& login, Moment now) {
  if (const auto old = known_.find(login.old_cookie); old != known_.end())
    old->second.until_ms =
        std::min(old->second.until_ms, now.steady_ms + Sessions::old_cookie_s * 1000);
  // A browser that does not fit is asked again next time, and that is all.
  if (known_.size() >= limits_.known) return;
  known_.emplace(cookie_id(login.secret),
                 Known{*login.who, login.hint.size() > max_hint_length ? "" : login.hint,
                       now.steady_ms + (settings_.ttl_s + settings_.remember_s) * 1000});
}

std::string Logins::destination_of(std::string_view query, const Session& session) const {
  const Result<oidc::Returned> returned = oidc::parse_return(query);
  const auto found = logins_.find(returned ? id_in(returned->state).value_or(0) : 0);
  if (found == logins_.end()) return "";
  const Login& login = found->second;
  return login.step == Step::done && login.site->url == session.site &&
                 identity_of(*login.who) == session.identity
             ? login.to
             : "";
}

void Logins::forget(const std::string& browser, const std::string& identity) {
  std::erase_if(known_,
                [&](const auto& entry) { return identity_of(entry.second.who) == identity; });
  std::erase_if(logins_, [&](const auto& entry) {
    return entry.second.browser == browser ||
           (entry.second.who && identity_of(*entry.second.who) == identity);
  });
}

// A login that waits for what this answer is about.
Login* Logins::at(std::uint64_t id, Step step) {
  const auto found = logins_.find(id);
  return found == logins_.end() || found->second.step != step ? nullptr : &found->second;
}

void Logins::drop_what_is_over(Moment now) {
  if (now.steady_ms < next_sweep_ms_) return;
  next_sweep_ms_ = now.steady_ms + sweep_every_ms;
  std::erase_if(logins_, [&](const auto& entry) { return now.steady_ms >= entry.second.until_ms; });
  std::erase_if(known_, [&](const auto& entry) { return now.steady_ms >= entry.second.until_ms; });
}

// Strangers can't push these out, and one person can have any number of browsers' cookies.
void Logins::limit_logins_of(const Login& login) {
  const auto is_another = [&](const auto& entry) {
    return &entry.second != &login && entry.second.who &&
           entry.second.who->subject == login.who->subject;
  };
  if (std::cmp_greater_equal(std::ranges::count_if(logins_, is_another), limits_.of_a_browser))
    logins_.erase(std::ranges::find_if(logins_, is_another));
}

bool Logins::free_capacity(const std::string& browser) {
  const auto is_theirs = [&](const auto& entry) { return entry.second.browser == browser; };
  if (static_cast<std::size_t>(std::ranges::count_if(logins_, is_theirs)) >= limits_.of_a_browser) {
    logins_.erase(std::ranges::find_if(logins_, is_theirs));
  }
  if (logins_.size() < limits_.all) return true;
  // Whoever has not logged in at the provider yet can begin again, and strangers are all of those.
  const auto stranger = std::find_if(logins_.begin(), logins_.end(), [](const auto& entry) {
    return !entry.second.who || entry.second.step == Step::done;
  });
  if (stranger == logins_.end()) return false;
  logins_.erase(stranger);
  return true;
}

void Logins::go_to(Login& login, Step step, std::uint64_t max_ms, Moment now) {
  login.step = step;
  login.until_ms = now.steady_ms + max_ms;
}

void Logins::fail_with(Login& login, Failure failure, Moment now) {
  login.failure = std::move(failure);
  if (login.is_refused() && !login.old_cookie.empty()) {
    // If the disk fails, the next renewal tries again.
    (void)sessions_.change(now.unix_s, [&](Sessions& sessions) {
      return sessions.close(login.old_cookie, login.login_target);
    });
  }
  go_to(login, Step::failed, shown_ms, now);
}

void Logins::fail_with(Login& login, const Error& error, Moment now) {
  fail_with(login, Failure{error.code, error.message}, now);
}

}  // namespace quorate::login
