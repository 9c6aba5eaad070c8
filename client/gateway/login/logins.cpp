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
  return to_base64url(layout::document(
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
constexpr std::uint64_t shown_ms = 300'000;  // why a login failed can be read so long
constexpr std::size_t longest_hint = 8'000;  // no URL has room for more

}  // namespace

Result<std::uint64_t> Logins::begin(Beginning beginning, Moment now) {
  drop_what_is_over(now);
  if (!make_room(beginning.browser)) {
    return fail(Code::busy, "too many people are logging in at this moment");
  }
  const std::uint64_t id = ++last_id_;
  Login& login = logins_
                     .emplace(id, Login{std::move(beginning.browser), beginning.site,
                                        std::move(beginning.login_target), std::move(beginning.to),
                                        std::move(beginning.secret)})
                     .first->second;
  const auto known = known_.find(login.browser);
  if (known != known_.end() && now.steady_ms < known->second.until_ms) {
    login.who = known->second.who;
    login.hint = known->second.token;
    go_on_with(id, login, now);
  } else {
    send_away(id, login, now);
  }
  return id;
}

Result<std::uint64_t> Logins::returned(const std::string& browser, const Site& site,
                                       std::string_view query, Moment now) {
  QUORATE_TRY(const Returned returned, parse_return(query));
  const std::optional<std::uint64_t> id = id_in(returned.state);
  Login* login = id ? at(*id, Step::away) : nullptr;
  if (login == nullptr || now.steady_ms >= login->until_ms ||
      (login->browser != browser && login->browser_before != browser) || login->site != &site ||
      !is_same(login->flow.state, returned.state)) {
    return fail(Code::expired, "no login of this browser waits for this answer");
  }
  QUORATE_TRY(const oidc::Endpoints endpoints, provider_.endpoints(now));
  // Whatever comes next, this state has served.
  login->flow.state.clear();
  const bool is_named = returned.issuer.has_value();
  if (is_named ? *returned.issuer != settings_.provider.identifier : endpoints.names_itself) {
    fail_with(*login, {"token_issuer", "the answer is another provider's"}, now);
  } else if (!returned.error.empty()) {
    on_error(*id, *login, returned.error, now);
  } else {
    go_to(*login, Step::exchanges, limits_.work_ms, now);
    const Client client{settings_.provider.audience, site.redirect_uri(),
                        !settings_.secret_file.empty()};
    tasks_.emplace_back(
        AskToken{*id, endpoints.token, exchange_form(client, returned.code, login->flow)});
  }
  return *id;
}

// The provider sends the browser back without a code.
void Logins::on_error(std::uint64_t id, Login& login, const std::string& error, Moment now) {
  // A provider that would have to show something has many names for that, and one that does not know
  // `prompt` answers with others.
  if (login.prompt == Prompt::silent && error != "access_denied") {
    login.prompt = Prompt::usual;
    send_away(id, login, now);
    return;
  }
  const std::string& name = settings_.provider.name;
  fail_with(login,
            error == "access_denied"
                ? Failure{"access_denied", name + " did not let you in, or you told it not to"}
                : Failure{"provider_unavailable",
                          name + " answers with an error: " + format_error(error)},
            now);
}

void Logins::exchanged(std::uint64_t id, const Result<std::string>& token, Moment now) {
  Login* login = at(id, Step::exchanges);
  if (login == nullptr) return;
  if (!token) return fail_with(*login, token.error(), now);
  login->token = *token;
  judge(id, *login, now);
}

void Logins::judge(std::uint64_t id, Login& login, Moment now) {
  auto who = provider_.judge(login.token, login.flow.nonce, now);
  if (!who && who.error().code == Code::provider_pending) {
    return go_to(login, Step::waits_for_provider, limits_.work_ms, now);
  }
  if (!who) return fail_with(login, who.error(), now);
  login.who = *std::move(who);
  if (settings_.shows_tokens) login.hint = login.token;
  remember(login, now);
  go_on_with(id, login, now);
}

// It is known who it is, by a token of today or one of before. A token serves the roots only where
// it was asked for with what they are to sign; any other says no more than who it is.
void Logins::go_on_with(std::uint64_t id, Login& login, Moment now) {
  const subject::Identity identity =
      subject::identity_of(login.who->person, &*login.who, settings_.provider.naming());
  const bool is_bound = !login.token.empty() && login.statement &&
                        login.flow.nonce == nonce_of(*login.statement) &&
                        login.statement->identity == identity &&
                        now.steady_ms < login.statement->made_ms + limits_.statement_ms;
  const std::string thumbprint = thumbprint_of(login.secret.cookie);
  if (is_bound) {
    go_to(login, Step::gathers, limits_.work_ms, now);
    tasks_.emplace_back(
        Gather{id, login.login_target, login.statement->payload, login.token, thumbprint});
    return;
  }
  go_to(login, Step::composes, limits_.work_ms, now);
  login.token.clear();
  login.statement.reset();
  tasks_.emplace_back(Compose{
      id,
      {login.login_target, identity, settings_.provider.identifier, thumbprint, settings_.life_s}});
}

void Logins::composed(std::uint64_t id, const Result<Bytes>& payload, Moment now) {
  Login* login = at(id, Step::composes);
  if (login == nullptr) return;
  if (!payload) return fail_with(*login, payload.error(), now);
  const auto access = statement::parse_access(*payload);
  if (!access) return fail_with(*login, access.error(), now);
  if (!login->secret.person.empty() && login->secret.person != access->sub_id) {
    // Whose cookie that was may have kept a copy: two people never share one.
    login->secret = {draw_cookie(entropy_), {}};
    return go_on_with(id, *login, now);
  }
  login->statement = Statement{
      *payload, subject::identity_of(login->who->person, &*login->who, settings_.provider.naming()),
      access->sub_id, now.steady_ms, access->exp};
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
                     {"provider_unavailable",
                      settings_.provider.name + " names somebody else each time it is asked"},
                     now);
  }
  login.flow = login.statement ? AuthorizationFlow::draw(entropy_, nonce_of(*login.statement))
                               : AuthorizationFlow::draw(entropy_);
  login.flow.state = std::to_string(id) + "." + login.flow.state;
  // What the operator wants people to be asked, they are asked once.
  std::string prompt = login.was_shown_a_page ? "" : settings_.prompt;
  if (login.prompt == Prompt::silent) {
    prompt = "none";
  } else {
    login.was_shown_a_page = true;
  }
  login.url = authorization_url(endpoints->authorization,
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
      judge(id, login, now);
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
  if (const auto* failure = std::get_if<Failure>(&outcome)) return fail_with(*login, *failure, now);
  const Status opened = sessions_.open({thumbprint_of(login->secret.cookie), login->login_target},
                                       {std::get<std::string>(outcome), login->browser,
                                        login->statement->person, login->statement->expires_s},
                                       now.unix_s);
  if (!opened) return fail_with(*login, opened.error(), now);
  // For as long as the browser may need to fetch its cookie, and once more if the answer was lost.
  go_to(*login, Step::done, limits_.work_ms, now);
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
  fail_with(login, {"timed_out", "this took too long"}, now);
  return &login;
}

std::vector<Task> Logins::take_tasks() {
  std::vector<Task> tasks = std::exchange(tasks_, {});
  for (oidc::Fetch& fetch : provider_.take_fetches()) tasks.emplace_back(std::move(fetch));
  return tasks;
}

std::string Logins::provider_logout(const std::string& browser, Moment now) {
  const auto endpoints = provider_.endpoints(now);
  if (!endpoints) return {};
  const auto known = known_.find(browser);
  return logout_url(endpoints->end_session, settings_.provider.audience,
                    known == known_.end() ? "" : known->second.token);
}

bool Logins::knows(const std::string& browser, Moment now) const {
  const auto known = known_.find(browser);
  return known != known_.end() && now.steady_ms < known->second.until_ms;
}

void Logins::remember(const Login& login, Moment now) {
  // A browser that does not fit is asked again next time, and that is all.
  if (known_.size() >= limits_.known && !known_.contains(login.browser)) return;
  known_.insert_or_assign(login.browser,
                          Known{*login.who, login.hint.size() > longest_hint ? "" : login.hint,
                                now.steady_ms + settings_.remember_s * 1000});
}

void Logins::renew(std::uint64_t id, const std::string& browser, const std::string& renewed) {
  const auto own = logins_.find(id);
  if (own == logins_.end()) return;
  // With a cookie that was renewed meanwhile it brings this login, and nothing else.
  if (own->second.browser == browser) {
    for (auto& [other, login] : logins_) {
      if (login.browser != browser) continue;
      login.browser_before = std::exchange(login.browser, renewed);
    }
    if (auto known = known_.extract(browser)) {
      known.key() = renewed;
      known_.insert(std::move(known));
    }
    sessions_.rename(browser, renewed);
  }
  own->second.browser = renewed;
  own->second.browser_before.clear();
}

void Logins::forget(const std::string& browser) {
  known_.erase(browser);
  std::erase_if(logins_, [&](const auto& entry) { return entry.second.browser == browser; });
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

bool Logins::make_room(const std::string& browser) {
  const auto is_theirs = [&](const auto& entry) { return entry.second.browser == browser; };
  if (static_cast<std::size_t>(std::ranges::count_if(logins_, is_theirs)) >= limits_.of_a_browser) {
    logins_.erase(std::ranges::find_if(logins_, is_theirs));
  }
  if (logins_.size() < limits_.all) return true;
  // Whoever has not logged in at the provider yet can begin again, and strangers are all of those.
  const auto stranger = std::find_if(logins_.begin(), logins_.end(),
                                     [](const auto& entry) { return !entry.second.who; });
  if (stranger == logins_.end()) return false;
  logins_.erase(stranger);
  return true;
}

void Logins::go_to(Login& login, Step step, std::uint64_t most_ms, Moment now) {
  login.step = step;
  login.until_ms = now.steady_ms + most_ms;
}

void Logins::fail_with(Login& login, Failure failure, Moment now) {
  login.failure = std::move(failure);
  go_to(login, Step::failed, shown_ms, now);
}

void Logins::fail_with(Login& login, const Error& error, Moment now) {
  fail_with(login, Failure{std::string(name(error.code)), error.message}, now);
}

}  // namespace quorate::login
