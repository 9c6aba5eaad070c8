// The inside of Core. The comments say which file has what.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "client/acme/challenges.h"
#include "client/acme/config.h"
#include "client/acme/core.h"
#include "client/acme/nonces.h"
#include "client/acme/order.h"
#include "client/acme/rate_limits.h"

namespace quorate::front_end {

// The core's many deadlines, behind the driver's one timer.

// What is to be looked at: one that has a number, or one of the last four.
enum class Subject {
  call,
  opening,
  validation,
  issuance,
  node_validations,
  resuming,
  sweep,
  minute
};
using TimerKey = std::pair<Subject, std::uint64_t>;

class Timers {
 public:
  // In place of an earlier time for that key.
  void set(TimerKey key, std::uint64_t at_ms) {
    cancel(key);
    times_.emplace(key, at_ms);
    queue_.emplace(at_ms, key);
  }

  void cancel(TimerKey key) {
    const auto found = times_.find(key);
    if (found == times_.end()) return;
    queue_.erase({found->second, key});
    times_.erase(found);
  }

  std::optional<std::uint64_t> next_ms() const {
    return queue_.empty() ? std::nullopt : std::optional(queue_.begin()->first);
  }

  std::optional<TimerKey> take_due(std::uint64_t now_ms) {
    if (queue_.empty() || queue_.begin()->first > now_ms) return std::nullopt;
    const TimerKey key = queue_.begin()->second;
    cancel(key);
    return key;
  }

 private:
  std::map<TimerKey, std::uint64_t> times_;
  std::set<std::pair<std::uint64_t, TimerKey>> queue_;
};

// What is under way with the nodes. It lives in memory alone: after a crash validations and
// issuances begin again from the store, and the client of an opening orders again.

// One member's part in an opening. While it has neither stamp nor refusal, it is waited for.
struct Stamper {
  Member member;
  std::optional<ed25519::Signature> stamp = {};
  acme::Methods methods = 0;
  std::uint8_t views = 0;
  std::optional<NodeFailure> last_failure = {};
};

// A new order, while the nodes of one root after the other are asked to stamp it.
struct Opening {
  HttpCallId http_call = 0;
  const Profile* profile = nullptr;
  OrderRow row;
  acme::OrderParams terms;
  std::uint64_t wanted_end_s = 0;  // the terms' end is sooner if the root's chain is
  std::size_t next_source = 0;
  std::size_t threshold = 0;
  std::vector<Stamper> stampers;
  std::uint64_t deadline_ms = 0;
  bool is_settled = false;  // the rest can't change the outcome, and get a little longer
  std::vector<NodeFailure> earlier_failures;  // at the roots that were given up
};

// One witness's part in a validation.
struct Validator {
  enum class Step { queued, in_flight, resting, saw, gave_up };

  NodeKey node;
  std::string name;
  std::uint8_t views;
  Step step = Step::queued;
  std::optional<std::uint64_t> first_call_ms = {};
  std::uint64_t again_ms = 0;  // while it rests
  std::size_t misses = 0;      // how often it looked and found no proof
  std::optional<NodeFailure> last_failure = {};
  acme::ValidationResult result = {};
};

// A challenge that was answered.
struct Validation {
  Id order;
  std::uint8_t name_index;
  acme::Method method;
  std::string root;
  std::size_t threshold;
  std::string subscriber;
  std::vector<Validator> validators = {};
  std::optional<HttpCallId> http_call = {};  // waits for the outcome, until `answer_ms`
  std::uint64_t answer_ms = 0;
  std::optional<std::uint64_t> closes_ms = {};  // once enough have seen it
};

// How often each node, by its name, did not sign an order.
using Failures = std::map<std::string, std::size_t>;

// An order that is being signed.
struct Issuance {
  RequestSignature call;  // without its number and timeout
  ssh::PublicKey root_key;
  CertificateRow certificate;  // without `der`
  std::optional<HttpCallId> http_call = {};
  std::uint64_t answer_ms = 0;
  std::uint64_t deadline_ms = 0;
  std::optional<std::uint64_t> next_call_ms = {};  // none while an ask is out
  std::vector<NodeFailure> node_failures = {};
  Failures failures = {};
};

// For whom an ask is out.
struct CallOrigin {
  Subject subject;
  std::uint64_t number;
  NodeKey node = {};
  std::string subscriber = {};  // of a validation
};

// A POST whose signature, URL and nonce hold.
struct Post {
  HttpCallId http_call;
  std::string subscriber;
  jose::Jws jws;
  acme::AccountKey key;
  std::optional<Account> account;  // where `kid` named one
  Json payload;                    // an object; null for a POST-as-GET
};

// None: the answer is given later.
using Reply = OrProblem<std::optional<http::Answer>>;
using PathParts = std::vector<std::string_view>;

// Null where the member is absent or null, as clients in Go write what they leave out.
const Json* member_of(const Json& object, const char* key);
// Empty where it is absent.
OrProblem<std::string> text_member(const Json& object, const char* key);
// The key that a JWS carries, if it is one that accounts may have and has signed the JWS.
OrProblem<acme::AccountKey> embedded_key(const jose::Jws& jws);

class Engine {
 public:
  Engine(Config config, Store& store, Entropy& entropy);
  std::vector<Action> handle(Time now, std::vector<Event> events);
  Snapshot snapshot();

 private:
  // engine.cpp: events, timers, and the disk's failures.
  void on(Requested& event);
  void on(RootKnown& event);
  void on(Stamped& event);
  void on(Validated& event);
  void on(Refused& event);
  void on(Silent& event);
  void on(SignatureCreated& event);
  void on(SigningFailed& event);
  void on(ListsFetched& event);
  void on(Tick& event);
  void wake(TimerKey key);
  void each_minute();
  void resume();
  void start_over(const Error& error);
  NodeCallId expect_answer(CallOrigin call_origin, std::uint64_t timeout_ms);
  std::optional<CallOrigin> take_call_origin(NodeCallId call);
  void on_no(const CallOrigin& call_origin, NodeFailure response);
  void respond(HttpCallId http_call, const OrProblem<http::Answer>& answer);
  void log(Log::Level level, std::string_view text);
  // The root of these terms, if it is known and can be asked.
  OrProblem<const Root*> root_of(const acme::OrderParams& params) const;
  Documents documents() const { return {config_.url, config_.identity, now_.unix_s}; }

  // routes.cpp: from a request to the function that serves it.
  Reply serve(HttpCallId http_call, const http::Request& request);
  Reply serve_open(const PathParts& path, const std::string& subscriber);
  Reply serve_post(const Post& post, const PathParts& path, const Profile& profile);
  OrProblem<Post> authenticate(HttpCallId http_call, const http::Request& request);
  OrProblem<Account> account_of_url(std::string_view url);
  OrProblem<Done> spend_nonce(const jose::Jws& jws);
  OrProblem<Done> charge(Allowance& allowance, const Post& post, std::string_view noun,
                         std::uint64_t weight = 1) const;
  std::string subscriber_in(const http::Request& request) const;
  // For new orders and accounts. What is under way goes on, and so do revocations.
  OrProblem<Done> check_capacity();
  OrProblem<StoredOrder> own_order(const Post& post, std::string_view id);
  http::Answer directory(const std::string& prefix) const;

  // accounts.cpp
  Reply new_account(const Post& post);
  OrProblem<Invitation> invitation_for(const Post& post);
  Reply update_account(const Post& post);
  Reply list_orders(const Post& post);
  Reply change_key(const Post& post);
  std::string account_url(const Id& account) const;
  http::Answer account_answer(unsigned status, const Account& account, Json body = {}) const;

  // new_order.cpp
  Reply new_order(const Post& post, const Profile& usual);
  void try_next_root(std::uint64_t number);
  void on_stamp(const CallOrigin& call_origin, const Stamped& stamped);
  void advance_opening(std::uint64_t number);
  void leave_root(std::uint64_t number);
  OrProblem<http::Answer> open_order(Opening& opening);
  void end_opening(std::uint64_t number, const OrProblem<http::Answer>& answer);

  // challenges.cpp
  Reply serve_authorization(const Post& post, const PathParts& path);
  Reply answer_challenge(const Post& post, StoredOrder& order, std::size_t index,
                         acme::Method method);
  void deactivate(StoredOrder& order, std::size_t index);
  void fail_order(StoredOrder& order, const Problem& problem);

  // challenges.cpp
  std::uint64_t begin_validation(const StoredOrder& order, std::size_t index, const Root& root);
  void send_validations();
  void on_validation(const CallOrigin& call_origin,
                     const std::variant<encoding::Signed, NodeFailure>& answer);
  void advance_validation(std::uint64_t number);
  void accept_name(std::uint64_t number);
  void reject_name(std::uint64_t number);
  void count_differing_views(const Validation& validation);
  void answer_waiting_call(Validation& validation);
  void end_validation(std::uint64_t number);

  // issuance.cpp
  Reply finalize(const Post& post, StoredOrder order);
  OrProblem<Issuance> prepare_issuance(const StoredOrder& order, const std::string& jwk,
                                       const std::string& jws, const Failures& failures = {});
  bool replace_validations(Issuance& issuance, const std::vector<NodeFailure>& failed);
  void begin_issuance(Issuance issuance);
  void resume_issuance(StoredOrder& order);
  void advance_issuance(std::uint64_t number);
  void on_signature(std::uint64_t number, ByteView signature);
  void on_no_signature(std::uint64_t number, std::vector<NodeFailure> nodes);
  void fail_issuance(std::uint64_t number, const Problem& problem);
  void end_issuance(std::uint64_t number, const OrProblem<http::Answer>& answer);
  Reply download(const Post& post, std::string_view id);

  // revocations.cpp
  Reply revoke(const Post& post);
  std::vector<std::string> profiles_to_try(const Root& root, ByteView serial);
  OrProblem<Done> check_key_in_use(const acme::AccountKey& key);
  Reply waiting_revocations(std::string_view root, const std::string& subscriber);
  const std::string& requests_to_hand_out(const Id& root);
  void drop_what_is_listed(const Root& root);
  // Whether the newest list of this root's own home has it, at least until then.
  bool is_listed(const Root& root, ByteView serial, std::uint64_t until_s) const;
  std::optional<CertificateRow> certificate_named(std::string_view certificate_id);
  Reply renewal_information(std::string_view certificate_id);

  const Config config_;
  Store& store_;
  Entropy& entropy_;
  Nonces nonces_;
  Allowance accounts_;
  Allowance orders_;
  Allowance certificates_;
  Allowance revocations_;
  Allowance large_answers_{{30, 60}};  // at /revocations/ROOT

  Time now_;
  std::vector<Action> actions_;
  Timers timers_;
  std::optional<std::uint64_t> wake_ms_;  // what the driver's timer is set to

  std::map<std::string, Root, std::less<>> roots_;
  std::map<std::string, std::shared_ptr<const statement::Entries>> lists_;
  // By root: the body of /revocations/ROOT until it changes, and the last late certificate that was
  // looked for on the list.
  std::map<Id, std::string> handed_out_;
  std::map<Id, std::uint64_t> compared_late_;

  struct OpenHttpCall {
    bool needs_nonce;
    bool is_head;
  };
  std::map<HttpCallId, OpenHttpCall> http_calls_;
  std::map<HttpCallId, OpenHttpCall> answered_;  // in this batch, which may yet fail
  std::uint64_t last_number_ = 0;                // of asks and work
  std::map<NodeCallId, CallOrigin> call_origins_;
  std::map<std::uint64_t, Opening> openings_;
  std::map<std::uint64_t, Validation> validations_;
  std::map<std::pair<Id, std::size_t>, std::uint64_t> validation_numbers_;  // by order and place
  std::map<std::string, std::size_t> validations_by_subscriber_;
  std::map<NodeKey, ValidationQueue> validation_queues_;
  std::map<std::uint64_t, Issuance> issuances_;
  std::set<Id> being_signed_;

  // What the last stamps said, by root and the nodes' profile.
  std::map<std::string, std::map<std::string, std::size_t>> enough_;
  std::map<std::tuple<std::string, std::string, std::string>, std::uint64_t> order_counts_;
  struct Differences {
    std::uint64_t count = 0;
    std::uint64_t last_s = 0;
  };
  std::map<std::pair<std::string, std::string>, Differences> differing_views_;
};

}  // namespace quorate::front_end
