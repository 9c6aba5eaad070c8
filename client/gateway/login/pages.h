// What people see: plain HTML that needs no script, picture or font, readable on a
// phone and in the dark. Every text from elsewhere is escaped, and the pages forbid the browser to
// load anything at all (Content-Security-Policy).

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "client/gateway/login/logins.h"
#include "platform/http/message.h"

namespace quorate::login {

using http::Answer;

// Links of ours lead to these.
inline constexpr std::string_view login_path = "/quorate/login";
inline constexpr std::string_view start_path = "/quorate/start";
inline constexpr std::string_view callback_path = "/quorate/callback";
inline constexpr std::string_view wait_path = "/quorate/wait";
inline constexpr std::string_view session_path = "/quorate/session";
inline constexpr std::string_view logout_path = "/quorate/logout";
inline constexpr std::string_view whoami_path = "/quorate/whoami";

class Pages {
 public:
  explicit Pages(std::string provider);

  // "Log in": the first one sees, with one button. `query` is for start_path.
  Answer welcome(const Site& site, const std::string& query) const;
  // The same for a known browser: it goes on by itself.
  Answer passing_through(const std::string& query) const;
  // The gateway refuses a request for this reason.
  static Answer refused(const std::string& code_name);
  // The roots are being asked; loads itself again each second.
  Answer waiting(const Login& login) const;
  // Why not, which root said so, and what one can do.
  Answer failed(const Site& site, const std::string& to, const Failure& failure,
                const std::vector<Root>& roots) const;
  // Who one is here, for what and until when, and the way out. At least one.
  Answer sessions(const std::vector<Session>& all, std::uint64_t now_s) const;
  Answer confirm_logout(const Site& site) const;
  Answer logout_failed() const;
  // `provider_logout` may be empty. Of a browser that was not known, no other sessions have ended.
  Answer goodbye(const Site& site, const std::string& provider_logout, bool was_known) const;

  // Without a page: to `url`, by GET.
  static Answer redirect(const std::string& url);

 private:
  static Answer page(unsigned status, const std::string& title, const std::string& body,
                     const std::string& head = {});

  std::string provider_;
};

}  // namespace quorate::login
