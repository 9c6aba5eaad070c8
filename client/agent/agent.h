// `quorate agent` without its sockets: docs/use/agent.md. Events go in, actions come out.
//
// A connection is opened(), then has one message at a time received(), each of which ends in one
// Reply, unless it is closed() before. A Forward is answered(), a Start is ended().

#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "client/agent/protocol.h"
#include "crypto/base/bytes.h"
#include "crypto/ed25519/signing_key.h"

namespace quorate::agent {

// The actions that the agent's core asks for, and their results.
//
// A signature takes two jobs, each with its own time limit. The first makes the request, for which
// a person may have to touch a key. The second sends it to the quorum, and can be repeated
// unattended.

using ConnectionId = std::uint64_t;  // from 1, never used again
// A connection has one job at most, under its own id. The certificate for logins is everybody's.
using JobId = ConnectionId;
inline constexpr JobId login_job = 0;

inline constexpr std::uint64_t touch_wait_ms = 60'000;

struct Time {
  std::uint64_t monotonic_ms;
  std::uint64_t wall_s;
};

struct MakeRequest {
  std::string root;
  Params params;
};
struct SendRequest {
  Bytes request;
};
using Job = std::variant<MakeRequest, SendRequest>;

enum class Ending : std::uint8_t { done, refused, unreachable, pending };
struct JobEnd {
  Ending ending;
  std::string message = {};  // for a person
  Bytes bytes = {};          // the request; or what the root signed
  Bytes signature = {};      // a blob
};

struct Reply {
  ConnectionId connection;
  Bytes message;
};
// To the agent behind, on a connection that is this client's alone: bindings hold for one.
struct Forward {
  ConnectionId connection;
  Bytes message;
};
struct Start {
  JobId id;
  Job job;
};
struct Cancel {  // its end is not reported then
  JobId id;
};
struct Log {
  std::string message;
};
// The protocol's refusal has no reason: that goes to the client's terminal.
struct NotifyUser {
  ConnectionId connection;
  std::string message;
};
using Action = std::variant<Reply, Forward, Start, Cancel, Log, NotifyUser>;
using Actions = std::vector<Action>;

// Which hosts take the quorum's certificates. ssh tells an agent a host's key and not its name, so
// they are known by their keys, or by the CA of their certificates. This decides who waits and is
// offered a certificate; whether a host is who it says, ssh has judged before.

enum class Destination { unknown, ours, elsewhere };

class Hosts {
 public:
  Hosts() = default;  // nobody has said
  static Hosts all();
  // Lines of known_hosts or of .pub files. What holds no key, or is @revoked, is passed over.
  static Hosts listed(std::string_view text);

  // `host_key` is empty where the client did not say.
  Destination destination(const Bytes& host_key) const;

 private:
  Destination of_others_ = Destination::unknown;
  std::set<Bytes> keys_;
};

// The certificate that logins share: when it is asked for, and how long a login waits for it.

class Login {
 public:
  Login(std::string root, std::uint64_t wait_ms) : root_(std::move(root)), wait_ms_(wait_ms) {}

  // Empty where there is none that would last through a login.
  Bytes certificate(Time now) const;
  // Why there is none.
  const std::string& problem() const { return problem_; }
  bool is_worth_waiting(Destination destination, Time now) const;
  std::optional<std::uint64_t> next_tick_ms(Time now) const;

  // A login begins: asks for a certificate, unless one is fresh, on its way, or was just refused.
  void need(Destination destination, Time now, Actions& out);
  void ended(const JobEnd& end, Time now, Actions& out);
  void tick(Time now, Actions& out);
  void forget(Actions& out);

 private:
  // `resting`, `pending`: the request is kept, for nodes that are away or for approvals.
  enum class Stage { idle, making, sending, resting, pending };

  void send(Time now, Actions& out);
  void take(const JobEnd& end, Time now, Actions& out);
  void give_up(Time now);
  void complain(std::string message, Actions& out);

  std::string root_;
  std::uint64_t wait_ms_;

  Bytes certificate_;
  std::uint64_t renew_s_ = 0;
  std::uint64_t offered_until_s_ = 0;

  Stage stage_ = Stage::idle;
  std::uint64_t since_ms_ = 0;   // in this stage
  std::uint64_t needed_ms_ = 0;  // when a login set it going
  Bytes request_;
  std::uint64_t request_until_s_ = 0;
  unsigned sendings_ = 0;   // of this request
  unsigned refusals_ = 0;   // in a row
  bool is_silent_ = false;  // the quorum let its time pass, and has not been quicker since
  std::string problem_;
};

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
  enum class WaitingFor { nothing, certificate, request, signature };
  struct Connection {
    std::string program;
    Bytes host_key = {};
    bool is_bound = false;
    bool is_forwarded = false;  // for good, whatever the far side says later
    Message current_message = {};
    std::vector<Identity> behind = {};
    Bytes offered = {};  // a certificate, which may have been renewed since
    WaitingFor awaits = WaitingFor::nothing;
    std::uint64_t deadline_ms = 0;  // of its job

    bool is_key_tool() const;
    bool has_job() const {
      return awaits == WaitingFor::request || awaits == WaitingFor::signature;
    }
  };

  bool can_log_in(const Connection& connection) const;
  Actions list(ConnectionId id, Time now);
  Reply identities(ConnectionId id, Time now);
  void release_logins(Time now, Actions& out);
  Actions sign(ConnectionId id, const Sign& sign_message, Time now);
  Actions sign_by_root(ConnectionId id, const Root& root, ByteView data, Time now);
  Actions refuse(ConnectionId id, const std::string& reason);

  Settings settings_;
  Hosts hosts_;
  Login login_;
  bool is_locked_ = false;
  std::map<ConnectionId, Connection> connections_;
};

}  // namespace quorate::agent
