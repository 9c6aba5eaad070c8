// Who is logged in with a browser. A session is an attestation in the gateway's database, under the
// hash of a cookie and a site. Each request is judged by it anew, with the roots and the revocation
// list of that moment. One cookie may have several, for different permissions.
//
// A session that is over stays so, though the clock goes back.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/gateway/memory.h"

namespace quorate::login {

// What a page needs, and where.
struct LoginTarget {
  std::string site;  // its URL
  std::string resource;
  std::string action;
};

struct Session {
  std::string site;
  std::string identity;   // from identity_of()
  std::string person;     // `sub.id`, for pages
  std::string resources;  // with line feeds between them
  std::string actions;
  std::string thumbprint;  // `cnf.jkt`
  std::uint64_t expires_s = 0;
  std::uint64_t renews_s = 0;  // from then on, loading a tab leads through a new login
  std::string envelope;
  std::string profile;
  std::int64_t id = 0;  // of its row

  static std::string identity_of(const std::string& provider_url, const std::string& subject) {
    return provider_url + "\n" + subject;
  }
  static Session of(std::string site, const statement::AccessPayload& access, std::string envelope);
};

// All of it inside a batch of the memory. Cookies are given by cookie_id().
class Sessions {
 public:
  static constexpr std::size_t max_of_a_person = 256;  // the one that ends first makes room
  static constexpr std::uint64_t old_cookie_s = 60;    // for requests that are under way
  static constexpr std::uint64_t renewal_pause_s = 600;

  explicit Sessions(gateway::Memory& memory) : memory_(memory) {}

  // The new cookie takes over the same person's sessions of the old one, which ends soon. Anybody
  // else's end at once.
  Status open(const std::string& cookie, const std::string& old_cookie, const Session& session);

  // The newest first.
  Result<std::vector<Session>> all_of(const std::string& cookie, const std::string& site);
  Result<std::optional<Session>> find(const std::string& cookie, const LoginTarget& target);

  Status postpone_renewal(const Session& session);
  // Those that grant the target.
  Status close(const std::string& cookie, const LoginTarget& target);
  Status close_profile(const std::string& identity, const std::string& profile);
  Status close_all_of(const std::string& identity);

 private:
  gateway::Memory& memory_;
};

// For whoever does not own the memory: each call is a batch of its own, and durable when it
// returns.
class SessionStore {
 public:
  using WithMemory = std::function<Status(const std::function<Status(gateway::Memory&)>&)>;

  explicit SessionStore(WithMemory with_memory) : with_memory_(std::move(with_memory)) {}

  Status change(std::uint64_t now_s, const std::function<Status(Sessions&)>& task) const;
  Result<std::vector<Session>> all_of(const std::string& cookie, const std::string& site,
                                      std::uint64_t now_s) const;

 private:
  WithMemory with_memory_;
};

}  // namespace quorate::login
