#include "client/gateway/login/pages.h"

#include <algorithm>
#include <array>

#include "platform/text/strings.h"
#include "proto/encoding/sha256.h"
#include "proto/ssh/armour.h"

namespace quorate::login {

// How the pages look. Its hash stands in their Content-Security-Policy, so it is one text, to the
// letter.

extern const std::string_view style;

namespace {

std::string escape(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '&': out += "&amp;"; break;
      case '<': out += "&lt;"; break;
      case '>': out += "&gt;"; break;
      case '"': out += "&quot;"; break;
      case '\'': out += "&#39;"; break;
      default: out += c;
    }
  }
  return out;
}

std::string strong(std::string_view text) { return "<strong>" + escape(text) + "</strong>"; }

// Adds the address's fragment, which no server sees, to the button's link. The login's pages leave
// the history, so that Back leads to where the person came from.
constexpr std::string_view start_script = R"js(
const button = document.getElementById("start");
const whole = button.href.replace("?", () => "?at=" + encodeURIComponent(location.hash) + "&");
if (location.hash && whole.length < 8100) button.href = whole;
button.onclick = (event) => { event.preventDefault(); location.replace(button.href); };
if (button.hasAttribute("data-go")) location.replace(button.href);
)js";

std::string content_policy() {
  const auto source = [](std::string_view text) {
    return "'sha256-" + ssh::to_base64(encoding::sha256({bytes_of(text)})) + "'";
  };
  return "default-src 'none'; style-src " + source(style) + "; script-src " + source(start_script) +
         "; form-action 'self'; frame-ancestors 'none'; base-uri 'none'";
}

struct StyledText {
  std::string_view style;
  std::string_view text;
};
StyledText root_state_label(Root::State state) {
  switch (state) {
    case Root::State::awaited: return {"awaited", "is being asked"};
    case Root::State::vouched: return {"vouched", "vouches for you"};
    case Root::State::refused: return {"refused", "refuses"};
    case Root::State::silent: return {"silent", "can\u2019t be reached"};
    case Root::State::not_needed: return {"not-needed", "was not needed"};
  }
  return {};
}

std::string list_of(const std::vector<Root>& roots) {
  if (roots.empty()) return {};
  std::string out = "<ul>";
  for (const Root& root : roots) {
    const StyledText label = root_state_label(root.state);
    out += "<li class=\"" + std::string(label.style) + "\">" + strong(root.name) + " <span>" +
           std::string(label.text) + "</span>";
    if (!root.code.empty()) out += " <code>" + escape(root.code) + "</code>";
    if (!root.reason.empty()) out += "<p class=\"soft\">" + escape(root.reason) + "</p>";
    out += "</li>";
  }
  return out + "</ul>";
}

std::string button_to(std::string_view path, const std::string& to, std::string_view text) {
  return "<a class=\"button\" href=\"" + escape(std::string(path) + "?to=" + to) + "\">" +
         escape(text) + "</a>";
}

std::string start_button(const std::string& query, const std::string& provider,
                         const char* attribute) {
  return "<a class=\"button\" id=\"start\" href=\"" +
         escape(std::string(start_path) + "?" + query) + "\"" + attribute + ">Continue with " +
         escape(provider) + "</a>\n<script>" + std::string(start_script) + "</script>";
}

std::string logout_form() {
  return "<form method=\"post\" action=\"" + std::string(logout_path) +
         "\"><button class=\"button\">Log out</button></form>\n<p><a href=\"/\">Back to the "
         "site</a></p>";
}

struct Advice {
  FailureCode code;
  unsigned status;
  std::string_view headline;
  std::string_view text;
};

Advice general_advice() {
  return {{}, 403, "You can\u2019t get in", "Give this code to the people who run this service."};
}

// The code selects the advice. A failure's message never does, because it may come from a root.
Advice advice_for(const FailureCode& code) {
  static const std::array<Advice, 12> advices = {{
      {ProviderError::access_denied, 403, "You were not logged in",
       "If that was a mistake, try again."},
      {Code::expired, 400, "This login has expired",
       "A login works once, for ten minutes, in the browser that started it. Start a new one."},
      {Code::malformed, 400, "This link does not work", "Begin a new login."},
      {Code::timed_out, 504, "This took too long",
       "Try again. If that does not help, tell the people who run this service."},
      {Code::provider_unavailable, 503, "Login is currently unavailable",
       "Try again in a minute. If that does not help, tell the people who run this service."},
      {Code::too_few_nodes, 503, "Too few authorization servers can be reached",
       "Try again in a minute. If that does not help, tell the people who run this service."},
      {Code::unreachable, 503, "The authorization servers can\u2019t be reached",
       "Try again in a minute. If that does not help, tell the people who run this service."},
      {Code::busy, 503, "This service is busy", "Try again in a minute."},
      {attestation::Reason::rule_unmet, 403, "Your access was not approved",
       "If a root refused, give its code to the people who run it. If one can\u2019t be reached, "
       "trying again may help."},
      {Code::revoked, 403, "Your access was revoked",
       "Trying again won\u2019t help. Ask the people who run this service."},
      {attestation::Reason::revocation_stale, 503, "Nobody can get in now",
       "This service has no current revocation list, so it lets nobody in. Tell the people who run "
       "it."},
      {attestation::Reason::bundle_old, 503, "Nobody can get in now",
       "Tell the people who run this service."},
  }};
  const auto* const found = std::ranges::find(advices, code, &Advice::code);
  return found == advices.end() ? general_advice() : *found;
}

std::string format_minutes(std::uint64_t seconds) {
  const std::uint64_t minutes = (seconds + 59) / 60;
  if (minutes >= 120) return "about " + std::to_string((minutes + 30) / 60) + " hours";
  return minutes == 1 ? "a minute" : std::to_string(minutes) + " minutes";
}

}  // namespace

Pages::Pages(std::string provider) : provider_(std::move(provider)) {}

Answer Pages::page(unsigned status, const std::string& title, const std::string& body,
                   const std::string& head) {
  static const std::string policy = content_policy();
  Answer out{status, "text/html; charset=utf-8"};
  out.body =
      "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n" +
      head + "<title>" + escape(title) + "</title>\n<style>" + std::string(style) +
      "</style>\n<main>\n<h1>" + escape(title) + "</h1>\n" + body + "\n</main>\n</html>\n";
  out.headers = {{"Cache-Control", "no-store"},
                 {"Content-Security-Policy", policy},
                 {"Cross-Origin-Opener-Policy", "same-origin"},
                 {"Referrer-Policy", "same-origin"},
                 {"X-Content-Type-Options", "nosniff"}};
  return out;
}

Answer Pages::redirect(const std::string& url) {
  return {303,
          "",
          "",
          {{"Location", url}, {"Cache-Control", "no-store"}, {"Referrer-Policy", "no-referrer"}}};
}

Answer Pages::welcome(const Site& site, const std::string& query) const {
  return page(
      200, "Log in to " + site.host,
      "<p>You log in with " + strong(provider_) +
          ". Independent servers then verify your identity and whether you have access.</p>\n" +
          start_button(query, provider_, "") + "\n<p class=\"soft\">Your password goes to " +
          escape(provider_) + " alone.</p>");
}

Answer Pages::passing_through(const std::string& query) const {
  return page(200, "One moment", start_button(query, provider_, " data-go"));
}

Answer Pages::waiting(const Login& login) const {
  const bool is_gathering = login.step == Step::gathers;
  const std::string identity_html = login.statement
                                        ? "<p>" + escape(provider_) + " says that you are " +
                                              strong(login.statement->access.sub_id) + ". "
                                        : "<p>";
  return page(
      200, is_gathering ? "Who vouches for you?" : "One moment",
      identity_html +
          (is_gathering ? "Independent servers are now verifying that, and whether you have access."
                        : "Your login is being prepared.") +
          "</p>\n" + list_of(login.roots) +
          "<p class=\"soft\" role=\"status\">This page goes on by itself.</p>",
      "<meta http-equiv=\"refresh\" content=\"1\">\n");
}

Answer Pages::failed(const Site& site, const std::string& to, const Failure& failure,
                     const std::vector<Root>& roots) const {
  const Advice advice = advice_for(failure.code);
  return page(advice.status, std::string(advice.headline),
              "<p>" + escape(failure.why) + ".</p>\n" + list_of(roots) + "<p>" +
                  escape(advice.text) + "</p>\n" + button_to(login_path, to, "Try again") +
                  "\n<p class=\"soft\">At " + escape(site.host) + ". Code: <code>" +
                  escape(failure.code.text()) + "</code></p>");
}

Answer Pages::refused(const std::string& code_name) {
  const auto code = FailureCode::from_text(code_name);
  const Advice advice =
      code == Code::malformed || code == Code::expired ? general_advice() : advice_for(code);
  return page(403, std::string(advice.headline),
              "<p>" + escape(advice.text) + "</p>\n<p class=\"soft\">Code: <code>" +
                  escape(code_name) + "</code></p>" +
                  (code == Code::revoked
                       ? "\n<p><a href=\"" + std::string(logout_path) + "\">Log out</a></p>"
                       : ""));
}

Answer Pages::sessions(const std::vector<Session>& all, std::uint64_t now_s) const {
  std::string list = "<ul>";
  for (const Session& session : all) {
    list += "<li class=\"vouched\">" + strong(joined(split(session.resources, '\n'))) + " <span>" +
            escape(joined(split(session.actions, '\n'))) + ", for " +
            format_minutes(session.expires_s - now_s) + " more</span></li>";
  }
  return page(
      200, "You are logged in",
      "<p>You are " + strong(all.front().person) +
          " here. Loading a page renews these permissions, usually without your noticing.</p>\n" +
          list + "</ul>\n" + logout_form());
}

Answer Pages::confirm_logout(const Site& site) const {
  return page(200, "Log out?",
              "<p>This ends your sessions at " + escape(site.host) +
                  " and at the other sites behind its gateway, in all of your browsers.</p>\n" +
                  logout_form());
}

Answer Pages::logout_failed() const {
  return page(503, "You are still logged in",
              "<p>This gateway can\u2019t write to its disk. Try again, or tell the people who run "
              "it.</p>\n" +
                  logout_form());
}

Answer Pages::goodbye(const Site& site, const std::string& provider_logout, bool was_known) const {
  const std::string logout_html = provider_logout.empty() ? "log out there, too"
                                                          : "<a href=\"" + escape(provider_logout) +
                                                                "\">log out there</a>, too";
  return page(
      200, "You are logged out",
      (was_known ? "<p>"
                 : "<p>This browser had no session here, so no other sessions were ended. ") +
          escape(provider_) + " may still have you logged in on this browser. If others use it, " +
          logout_html + ".</p>\n" + button_to(login_path, "/", "Log in to " + site.host));
}

const std::string_view style = R"css(
:root {
  color-scheme: light dark;
  --ground: #f4f5f7; --card: #fff; --ink: #1b2330; --soft: #5b6676; --line: #dde1e7;
  --accent: #1f5fbf; --on-accent: #fff; --good: #17784a; --bad: #b3261e;
}
@media (prefers-color-scheme: dark) {
  :root {
    --ground: #12161d; --card: #1b212b; --ink: #e8ebf0; --soft: #a0aaba; --line: #323b49;
    --accent: #8ab6ff; --on-accent: #0f1c30; --good: #6fd3a0; --bad: #ff9d94;
  }
}
* { box-sizing: border-box; }
body {
  margin: 0; min-height: 100vh; display: grid; place-items: center; padding: 1rem;
  background: var(--ground); color: var(--ink);
  font: 1rem/1.5 system-ui, -apple-system, "Segoe UI", Roboto, "DejaVu Sans", sans-serif;
}
main {
  width: 100%; max-width: 27rem; padding: 1.75rem; background: var(--card);
  border: 1px solid var(--line); border-radius: .75rem; overflow-wrap: anywhere;
}
h1 { margin: 0 0 .75rem; font-size: 1.375rem; line-height: 1.25; }
p { margin: 0 0 1rem; }
.soft { color: var(--soft); font-size: .875rem; }
main > :last-child { margin-bottom: 0; }
a { color: var(--accent); }
.button {
  display: block; width: 100%; padding: .7rem 1rem; border: 0; border-radius: .5rem;
  background: var(--accent); color: var(--on-accent); font: inherit; font-weight: 600;
  text-align: center; text-decoration: none; cursor: pointer;
}
.button:hover { filter: brightness(1.08); }
.button:focus-visible, a:focus-visible { outline: 3px solid var(--accent); outline-offset: 3px; }
form, .button { margin-bottom: 1rem; }
ul { list-style: none; margin: 0 0 1rem; padding: 0; border-top: 1px solid var(--line); }
li { padding: .6rem 0 .6rem 1.75rem; border-bottom: 1px solid var(--line); position: relative; }
li::before { position: absolute; left: .25rem; font-weight: 700; }
li.vouched::before { content: "\2713"; color: var(--good); }
li.refused::before, li.silent::before { content: "\2715"; color: var(--bad); }
li.awaited::before { content: "\2026"; color: var(--soft); }
li.not-needed::before { content: "\2013"; color: var(--soft); }
li span { color: var(--soft); }
li p { margin: .15rem 0 0; font-size: .875rem; }
code { font: .875em ui-monospace, "DejaVu Sans Mono", monospace; }
)css";

}  // namespace quorate::login
