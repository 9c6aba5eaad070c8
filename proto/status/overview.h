// What a node or a gateway knows of itself and its quorums, as plain data. Whoever has a status
// page fills this in; page.h shows it to people, metrics.h to Prometheus.
//
// Nothing in it is secret: names of nodes, clients, operators, roots and servers, hashes, numbers
// and stable codes. Only `Waiting` may name people, and no metric has those names.

#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "platform/text/calendar.h"
#include "proto/wire/health.h"

namespace quorate::status {

// How often a node or a gateway said yes and no, and what it said last. Counts since the start, by
// the minute for the last hour, and how long it took. Holds no person's name and nothing of what
// was asked: an outcome, its stable code, and names of roots.

enum class Outcome : std::uint8_t { allowed, refused, waiting };
std::string_view name(Outcome outcome);

struct Decision {
  std::uint64_t time_ms = 0;  // unix time
  Outcome outcome = Outcome::refused;
  std::string
      code;  // stable, as in docs/reference/codes.md or docs/use/gateway.md; empty where allowed
  std::string about;  // such as "ssh-user under ssh-users", or the roots that vouched
};

class Tally {
 public:
  static constexpr std::size_t recent_limit = 25;
  static constexpr std::size_t minutes_shown = 60;
  static constexpr std::size_t codes_limit = 256;  // further ones are counted as "other"
  // Upper bounds of the buckets of durations; the last bucket has none.
  static constexpr std::array<std::uint64_t, 10> bounds_us = {
      100, 300, 1'000, 3'000, 10'000, 30'000, 100'000, 300'000, 1'000'000, 3'000'000};

  // `took_us`: from the question to the decision, where somebody measured it.
  void count(Decision decision, std::optional<std::uint64_t> took_us);

  struct Minute {
    std::uint64_t allowed = 0;
    std::uint64_t refused = 0;  // with those that wait for approvals
  };
  // The last hour, the oldest first; the last one is the minute of `now_ms`.
  std::array<Minute, minutes_shown> minutes(std::uint64_t now_ms) const;

  using Key = std::pair<Outcome, std::string>;  // and the code
  const std::map<Key, std::uint64_t>& totals() const { return totals_; }
  std::uint64_t total(Outcome outcome) const;

  const std::deque<Decision>& recent() const { return recent_; }  // the newest first

  struct Durations {
    std::array<std::uint64_t, bounds_us.size() + 1> counts{};  // each bucket by itself
    std::uint64_t sum_us = 0;
  };
  const Durations& durations() const { return durations_; }

 private:
  struct Slot {
    std::uint64_t minute = 0;  // since 1970
    Minute count;
  };
  std::map<Key, std::uint64_t> totals_;
  std::deque<Decision> recent_;
  std::array<Slot, minutes_shown> slots_{};  // by minute modulo their number
  Durations durations_;
};

struct Missing {
  std::string node;
  std::string why;
};

enum class Weight : std::uint8_t {
  alarm,   // somebody may have broken in
  broken,  // works no more
  worn,    // works, and would not survive much
  note,    // good to know; never among the troubles
};

// notices.toml explains these codes.
QUORATE_NAMED_ENUM(NoticeCode, forgotten_epoch, few_reshares_left, left_out_with_share,
                   refresh_waits, shares_old, reshare_without, old_clients, drill, retiring,
                   turned_away, not_retired, imported, dealt, uncertified, certificate_ends,
                   best_effort, trial_signing, trial_administrators, trial_revoking, trial_holders,
                   trial_renewal, trial_own_key, trial_governing, trial_following, trial_operators,
                   trial_skipped);

struct Notice {
  // A notice about one member may instead have the name of that member's state or fault.
  using AnyCode = OpenEnum<NoticeCode, wire::RootState, wire::FaultCode>;

  Weight weight;
  AnyCode code;
  std::string node;  // whom it is about, if it is one
  std::string message;
};

// The newest certificate that a node signed for a server or an issuing CA.
struct Issued {
  std::string name;
  std::uint64_t from_s;  // unix time
  std::uint64_t until_s;
};

// Where a root stands between its first ceremony and its retirement: root_lifecycle.h.
struct Lifecycle {
  // All but the first are what people decided, and no failure. `removed`: of a node's own share.
  enum class State : std::uint8_t { active, drill, retiring, retired, removed };
  State state = State::active;
  std::uint64_t epoch = 0;
  bool is_imported = false;
  std::uint64_t shares_since_s = 0;   // unix time; 0: nobody says, or there are none
  std::uint64_t refresh_every_s = 0;  // 0: no timer
  std::vector<Missing> missing_from_refresh{};
  std::vector<Notice> notices{};               // the worst first
  std::uint64_t certificate_until_s = 0;       // of an X.509 root; 0: none is known
  std::optional<std::size_t> reshares_left{};  // of an RSA root: at least so many

  bool is_in_use() const { return state == State::active; }
};
std::string name(Lifecycle::State state);
std::string formatted(Lifecycle::State state);
// `epoch 7, shares 3 days old, due every 7 days, at least 12 reshares left`
std::string format_shares(const Lifecycle& lifecycle, std::uint64_t now_s);

// A ceremony or a retirement that lacks only the word of a node's operator.
struct Unaccepted {
  std::string id;  // its beginning
  std::string what;
  std::string root;
  std::string node;
  std::uint64_t until_s = 0;

  std::string command() const { return "quorate root accept " + id + " --nodes " + node; }
};
std::string formatted(const Unaccepted& unaccepted, std::uint64_t now_s);

struct Root {
  std::string name;
  std::string purpose;
  std::uint32_t threshold = 0;
  std::uint32_t members = 0;
  // How many members can sign now; a node knows of itself alone, and leaves it out.
  std::optional<std::uint32_t> usable;
  std::vector<Missing> missing;  // the others
  Lifecycle lifecycle{};
  std::vector<Issued> issued{};  // what ends first stands first

  // How many spare nodes it has. Below 0: that many members are missing.
  std::int64_t spare() const {
    return std::int64_t{usable.value_or(threshold)} - std::int64_t{threshold};
  }
};

struct Cosigner {
  std::string node;
  std::uint64_t records;  // of the ledger that it put its name under
};

struct Ledger {
  std::uint64_t records = 0;
  std::string root;  // in hex
  std::vector<Cosigner> cosigners;
};

struct Node {
  std::string name;
  std::string operator_name;
  std::string version;
  bool is_reachable = false;
  std::string problem;        // why not, or what else is wrong with it; empty: nothing
  std::string custody;        // `pkcs11`, `file (not an HSM)`
  std::string custody_state;  // `ready`, or what is wrong and what to do
  std::optional<Ledger> ledger;
  bool is_rewritten = false;  // it showed a smaller ledger than before, or another
  std::vector<Unaccepted> unaccepted{};
  std::vector<wire::HealthFault> faults{};
  std::vector<wire::ReplicaHealth> replicas{};  // none on SQLite

  bool has_custody() const { return custody_state == wire::custody_ready; }
};

// A request that only approvals are missing for.
struct Waiting {
  std::string request;  // the beginning of its id
  std::string about;
  std::uint64_t until_s = 0;  // unix time: when it can't be completed any more
  std::uint64_t since_s = 0;
  // All empty on a public page.
  std::string requester{};
  std::vector<std::string> approved_by{};
  std::vector<std::string> may_approve{};
  std::vector<std::string> declined_by{};

  std::string command() const { return "quorate approve " + request; }
};

// Of a node: the first two now, the others since its start.
struct Connections {
  std::uint64_t clients = 0;
  std::uint64_t guests = 0;
  std::uint64_t guests_admitted = 0;
  std::uint64_t guests_displaced = 0;  // closed to make room for another
  std::uint64_t turned_away = 0;       // unknown keys
};

// A document that closes the door when it is too old.
struct Document {
  enum class Kind : std::uint8_t { bundle, revocation };
  Kind kind;
  std::uint64_t number;   // its version, or number
  std::uint64_t until_s;  // unix time
};

// A node's looks for ACME, by method and by `seen` or the refusal's code.
using ValidationCounts = std::map<std::pair<std::string, std::string>, std::uint64_t>;

// What somebody should do something about, in words.
struct Problem {
  Weight weight;
  std::string message;
};

// A metric that only one program has.
struct Figure {
  enum class Kind : std::uint8_t { gauge, counter };
  struct Value {
    std::vector<std::pair<std::string, std::string>> labels;
    std::uint64_t number;
  };
  std::string name;
  Kind kind;
  std::string help;
  std::vector<Value> values = {};
};

// What only one program has to show.
struct Extras {
  std::vector<Problem>
      causes;  // they stand before what follows from them, such as a root that is down
  std::vector<Problem> problems;
  std::string title;  // of the facts, on the page
  std::vector<std::pair<std::string, std::string>> facts;
  std::vector<Figure> figures;
};

struct Overview {
  std::string name;   // of the node, or the gateway
  std::string about;  // one line: what it is, and whose
  std::string version;
  std::uint64_t now_ms = 0;
  std::uint64_t started_ms = 0;  // 0: seen from outside, by a client that decides nothing
  std::string disk_problem;      // a write to its own disk failed since then; empty: none did
  wire::Health own;              // of a node that shows itself
  std::vector<Root> roots;
  std::vector<Node> nodes;
  std::vector<Document> documents;
  std::vector<Waiting> waiting;
  Tally tally;
  Extras extras;
  ValidationCounts validations{};
  std::optional<Connections> connections{};
  bool is_partial = false;  // members were not asked, or turn the asker away: they may well sign
};

// Whether the node's own line among the problems says why it is missing.
bool is_reported_for_node(const Missing& missing, const std::vector<Node>& nodes);

// The worst first. A node that is out of service is one problem, which names the roots that it
// leaves without a spare node or unable to sign; other roots in one state share a line.
std::vector<Problem> problems_of(const Overview& overview);
// The faults of these nodes alone. What several have alike is one line: `alpha, bravo: ...`.
std::vector<Problem> problems_of(const std::vector<Node>& nodes);

// What a status begins with where no root has enough usable members. A node whose clock is off is
// not usable, but signs those requests that its clock still takes for valid.
std::string outage_headline(const auto& nodes) {
  for (const auto& node : nodes) {
    for (const wire::HealthFault& fault : node.faults) {
      if (fault.code == wire::FaultCode::clock_off) return "Nothing can be signed reliably.";
    }
  }
  return "Nothing can be signed.";
}

using text::format_span;

// Faults that follow from what a node reports and from the time: the same for its own page, its
// log, and a client.

// The reported faults, and then warnings of lists and bundles that end soon, have ended, are dated
// ahead or fill up.
std::vector<wire::HealthFault> faults_of(const wire::Health& reported, std::uint64_t now_s);

// What most of these clocks say; there is at least one. Of two in the middle the one nearer to
// `own_s`.
std::uint64_t median_time(std::vector<std::uint64_t> times_s, std::uint64_t own_s);

// `2 h ahead of`, `5 min behind`; empty where the clocks are as close as requests need them to be.
std::string format_clock_error(std::uint64_t time_s, std::uint64_t agreed_s);

// A node's replicas in words: the same on the pages, in `quorate status` and at the node's machine.

// Those that it reports. A replica without its database knows only how things were, so then every
// state is `unknown`.
std::vector<wire::ReplicaHealth> replicas_of(const wire::Health& reported);

bool is_serving(const wire::ReplicaHealth& replica);

// `serving`, `silent for 3 min`, `waiting for proofs`. `server_s` is the clock of the database's
// server.
std::string format_state(const wire::ReplicaHealth& replica, std::uint64_t server_s);

// `a serving, b silent for 3 min`, each with its release where those differ.
std::string format_replicas(const std::vector<wire::ReplicaHealth>& replicas);

}  // namespace quorate::status
