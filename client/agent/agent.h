// `quorate agent` without its sockets: docs/use/agent.md. Events go in, actions come out.
//
// A connection is opened(), then has one message at a time received(), each of which ends in one
// Reply, unless it is closed() before. A PassOn is answered(), a Start is ended().

#pragma once

#include <map>

#include "client/agent/action.h"
#include "client/agent/hosts.h"
#include "client/agent/login.h"
#include "client/agent/message.h"
#include "crypto/ed25519/signing_key.h"

namespace quorate::agent {

inline constexpr std::size_t signatures_limit = 16;  // by roots, at one time
inline constexpr std::uint16_t usual_wait_ms = 1500;

struct Root {
  std::string name;
  ssh::PublicKey key;
};

struct Settings {
  std::string login_root;  // empty: no logins
  // What is certified: a key of the agent behind, or one of our own.
  std::variant<ssh::PublicKey, ed25519::SigningKey> subject;
  std::vector<Root> roots;  // that sign for ssh-keygen
  std::uint64_t wait_ms;    // for the quorum

  ssh::PublicKey subject_key() const;
};

class Agent {
 public:
  explicit Agent(Settings settings);

  void set_hosts(Hosts hosts) { hosts_ = std::move(hosts); }

  // `program` is the name of the process that connected. It keeps roots from relays that do not
  // say that they forward (`ssh -R`, socat, ssh before 8.9), and is no guard against the user.
  void opened(ConnectionId id, std::string program);
  [[nodiscard]] Actions received(ConnectionId id, ByteView message, Time now);
  // Nothing: there is no agent behind, or it went away.
  [[nodiscard]] Actions answered(ConnectionId id, const std::optional<Bytes>& answer, Time now);
  [[nodiscard]] Actions closed(ConnectionId id);
  [[nodiscard]] Actions ended(JobId id, const JobEnd& end, Time now);
  [[nodiscard]] Actions tick(Time now);
  // `now` is that of the last tick().
  std::optional<std::uint64_t> next_tick_ms(Time now) const;

 private:
  enum class Awaits { nothing, certificate, request, signature };
  struct Connection {
    std::string program;
    Bytes host_key = {};
    bool is_bound = false;
    bool is_forwarded = false;  // for good, whatever the far side says later
    Message asked = {};
    std::vector<Identity> behind = {};
    Bytes offered = {};  // a certificate, which may have been renewed since
    Awaits awaits = Awaits::nothing;
    std::uint64_t deadline_ms = 0;  // of its job

    bool is_key_tool() const;
    bool has_job() const { return awaits == Awaits::request || awaits == Awaits::signature; }
  };

  bool can_log_in(const Connection& connection) const;
  Actions list(ConnectionId id, Time now);
  Reply identities(ConnectionId id, Time now);
  void release_logins(Time now, Actions& out);
  Actions sign(ConnectionId id, const Sign& asked, Time now);
  Actions sign_by_root(ConnectionId id, const Root& root, ByteView data, Time now);
  Actions refuse(ConnectionId id, const std::string& why);

  Settings settings_;
  Hosts hosts_;
  Login login_;
  bool is_locked_ = false;
  std::map<ConnectionId, Connection> connections_;
};

}  // namespace quorate::agent
