// The ACME server (RFC 8555, RFC 9773) without sockets, threads or clocks:
// docs/protocol/acme-front-end.md.
//
//   QUORATE_TRY(const auto store, Store::open(folder));
//   Core core(config, *store, entropy);
//   perform(core.handle(now, {RootKnown{...}}));      the first call takes up what a crash cut off
//   perform(core.handle(now, all_events_that_wait));  and so on, from one thread at a time
//
// Accounts are free, so limits count for each subscriber's address, with IPv6 for its /64, and
// begin again at each start. These are fixed:
//
//   a request's body                     64 KiB
//   names in an order                    100, and 400 divided by the nodes that must see them
//   contacts of an account               10, of 320 bytes each, without control characters
//   orders listed for an account         the newest 100, without the invalid ones
//   a revocation request's JWS           6 KiB beside its certificate
//   /revocations/ROOT above 16 KiB       30 answers in a minute to one address
//   looks at one node                    32 at once; of one address 8, and 300 in a minute
//   challenges answered and not decided  50,000; of one address 2,000
//
// Where an order has too many names for the validation results of all nodes, a node that does not
// sign is replaced by another. Unknown members of a payload are ignored, except in finalize and
// revoke.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "client/acme/config.h"
#include "client/acme/store.h"
#include "crypto/base/entropy.h"
#include "platform/http/message.h"
#include "proto/encoding/labelled.h"
#include "proto/statement/revocation_entries.h"
#include "proto/x509/fields.h"

namespace quorate::front_end {

// What goes into the front end's core, and what comes out.

struct Time {
  std::uint64_t unix_s = 0;
  std::uint64_t steady_ms = 0;  // never goes back; WakeAt counts in it
};

using HttpCallId = std::uint64_t;  // the driver's number for an HTTP request, each once
using NodeCallId = std::uint64_t;  // the core's number for something that it asked for, each once
using NodeKey = ByteArray<32>;     // a node's identity key

// The most that the driver reads of a request's body.
inline constexpr std::size_t body_limit = std::size_t{64} * 1024;

struct Member {
  std::string name;  // in the roster
  NodeKey key{};
  // Whether it has the feature `acme` and would sign with this root now, as far as the driver
  // knows. For the snapshot alone: orders ask every member.
  bool answers = false;
};

// A root in its newest epoch.
struct Root {
  std::string name;  // of its [[root]], and at its nodes
  ByteArray<32> id{};
  x509::Issuer issuer;
  std::uint16_t threshold = 0;
  std::vector<Member> members;
  // In DER, what follows a certificate in its chain. That is the root's own certificate; under a
  // parent it is x509::intermediates() of its chain. While it is empty the root gets no orders.
  std::vector<Bytes> chain;
  std::uint64_t chain_ends_s = UINT64_MAX;  // the first end in it, or of the parent above it
};

// Events.

// Gets exactly one Respond. `request.peer` is the caller's address. For HEAD the server drops the
// body.
struct Requested {
  HttpCallId http_call;
  http::Request request;
};
// For each root as soon as it is known, best before the first request; and whenever any of it
// changes.
struct RootKnown {
  Root root;
};
// Each ask gets one answer, at the latest Silent after its `timeout_ms`. The core has timers of
// its own, and passes over an answer that it no longer waits for. It verifies every signature.
struct Stamped {
  NodeCallId call;
  Bytes stamp;
  std::uint32_t methods;
  std::uint32_t views;
};
struct Validated {
  NodeCallId call;
  encoding::Signed result;
};
struct Refused {  // to RequestStamp or RequestValidation
  NodeCallId call;
  std::uint32_t code;
  std::string reason;  // as it came
  std::uint32_t wait_s = 0;
};
// No connection, no feature `acme`, no answer in time, or one that does not decode. Say it at once
// where the node is known to be down: then no order waits for it.
struct Silent {
  NodeCallId call;
  std::string why;
};
struct SignatureCreated {
  NodeCallId call;
  Bytes signature;  // signing::Finished::signature
};
// What one node said, where it did not do as it was asked.
struct NodeFailure {
  std::string node;        // its name
  std::uint32_t code = 0;  // of its refusal; 0: it was silent, unreachable, or lied
  std::string reason;
  std::uint32_t wait_s = 0;
};
struct SigningFailed {
  NodeCallId call;
  std::vector<NodeFailure> nodes;  // leave out those that were not asked, or did nothing wrong
};
// All that the verified lists and batches in this root's home and at its nodes revoke. Where
// fetching failed, send nothing.
struct ListsFetched {
  std::string root;
  std::shared_ptr<const statement::Entries> entries;
};
struct Tick {};  // the time of WakeAt has come

using Event = std::variant<Requested, RootKnown, Stamped, Validated, Refused, Silent,
                           SignatureCreated, SigningFailed, ListsFetched, Tick>;

// Actions.

struct Respond {
  HttpCallId http_call;
  http::Answer answer;
};
struct RequestStamp {
  NodeCallId call;
  std::string root;
  NodeKey node;
  Bytes terms;
  std::uint64_t timeout_ms;
};
// A node takes up to 10 s over it, so it must not stand before a stamp or a signature on a
// connection. At most `validations_per_node` are under way at one node.
struct RequestValidation {
  NodeCallId call;
  std::string root;
  NodeKey node;
  Bytes order;
  std::uint32_t name_index;
  std::uint32_t method;
  std::uint64_t timeout_ms;
};
inline constexpr std::size_t validations_per_node = 32;
// For a signing::Task whose `names` are these validators alone. Gets SignatureCreated or
// SigningFailed.
struct RequestSignature {
  NodeCallId call;
  std::string root;
  std::vector<NodeKey> validators;
  Bytes request;  // statement::encode()
  statement::RequestId request_id;
  Bytes to_be_signed;
  std::uint64_t timeout_ms;
};
struct FetchLists {  // at the start, and then every minute
  std::string root;
};
struct WakeAt {  // in place of any earlier WakeAt
  std::uint64_t steady_ms;
};
struct Log {
  enum class Level { info, warning, error };
  Level level;
  std::string text;  // one line of printable ASCII
};

using Action = std::variant<Respond, RequestStamp, RequestValidation, RequestSignature, FetchLists,
                            WakeAt, Log>;

// The figures behind the front end's metrics and status page. Counters begin at the start, and
// those that settings and members make possible are there from then on, at 0.

struct RootFigures {
  std::string name;
  bool is_ready = false;  // an order would be signed now: enough members answer, and it has a chain
  std::uint32_t needed = 0;  // members: its threshold, or more by their `views`; 0 while unknown
  std::vector<Member> members = {};
  std::optional<std::uint64_t> leave_by_s = {};
  std::optional<std::uint64_t> oldest_revocation_s = {};  // when the oldest that waits was made
  std::vector<std::string> stranded = {};  // its profiles of which all roots have `leave_by`
};

struct OrderCount {
  std::string profile;
  std::string root;     // empty for `unavailable`
  std::string outcome;  // `issued`, `failed`; at its opening `refused`, `unavailable`
  std::uint64_t count = 0;
};

// Some nodes saw a proof, and this one ended on `caa_forbids` or `proof_absent`.
struct DifferingViews {
  std::string node;
  std::string method;  // `http-01`, ...
  std::uint64_t count = 0;
  bool is_recent = false;  // the last time was within a day
};

// Certificates in their last sixth, with no newer one for their names.
struct Unrenewed {
  std::string profile;
  std::uint64_t count = 0;
};

struct Snapshot {
  std::vector<RootFigures> roots;  // in the order of acme.toml
  std::vector<OrderCount> orders;
  std::vector<DifferingViews> views_differ;
  std::vector<Unrenewed> unrenewed;
  std::size_t validations = 0;  // under way
  std::size_t signings = 0;
  std::string store_problem;  // why no order can be stored now; else empty
};

class Engine;

class Core {
 public:
  // `store` and `entropy` outlive it.
  Core(Config config, Store& store, Entropy& entropy);
  ~Core();
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  // Whatever the events wrote is durable when it returns, by one sync: so give it all that wait.
  // Where the disk fails, every open request gets 503, and the core goes on from what is stored.
  [[nodiscard]] std::vector<Action> handle(Time now, std::vector<Event> events);

  // As of the last handle(). Its cost does not depend on what is stored.
  Snapshot snapshot();

 private:
  std::unique_ptr<Engine> engine_;
};

}  // namespace quorate::front_end
