// Which logins there are: bounds, time limits, and whom a browser belonged to before.

#include <algorithm>
#include <utility>

#include "client/gateway/login/logins.h"

namespace quorate::login {
namespace {

constexpr std::uint64_t sweep_every_ms = 1000;
constexpr std::uint64_t shown_ms = 300'000;  // why a login failed can be read so long
constexpr std::size_t longest_hint = 8'000;  // no URL has room for more

}  // namespace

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
