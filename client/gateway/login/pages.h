// What people see: plain HTML without a script, a picture or a font of anybody's, readable on a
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

class Pages {
 public:
  explicit Pages(std::string provider);

  // "Log in": the first one sees, with one button. To get to `to` by this method.
  Answer welcome(const Site& site, const std::string& to, const std::string& method = "GET") const;
  // The roots are being asked; loads itself again each second.
  Answer waiting(const Login& login) const;
  // Why not, which root said so, and what one can do.
  Answer failed(const Site& site, const std::string& to, const Failure& failure,
                const std::vector<Root>& roots) const;
  // Who one is here, for what and until when, and the way out. At least one.
  Answer sessions(const std::vector<std::pair<SessionKey, Session>>& all,
                  std::uint64_t now_s) const;
  // `provider_logout` may be empty.
  Answer goodbye(const Site& site, const std::string& provider_logout) const;

  // Without a page: to `url`, by GET.
  static Answer redirect(const std::string& url);

 private:
  Answer page(unsigned status, const std::string& title, const std::string& body,
              const std::string& head = {}) const;

  std::string provider_;
  std::string policy_;  // the header Content-Security-Policy
};

}  // namespace quorate::login
