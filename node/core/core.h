// One signer node, without a socket: a decoded message, the asking client's key and the time go in,
// an answer comes out. What it needs of the world (token, database, randomness) was injected, so
// the same class runs in production, in one thread of a test, and in the simulator.
//
//   QUORATE_TRY(auto core, Core::start(parts, now, word));
//   std::vector<std::optional<Answer>> answers = core->handle(asks, now);
//   for (const oidc::Fetch& fetch : core->take_fetches()) ...   // get providers' keys
//   ValidationActions actions = core->take_validation_actions();            // probe, and answer looks
//
// One call at a time. What is handed over together shares one sync of the disk. When handle()
// returns a partial signature, its verdict is durable, and stands in the ledger that its receipt
// shows.
//
// Where several processes share the database, each has a core, and each call that needs the database
// is one turn at its lock (sharing.h).

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "crypto/base/plant.h"
#include "node/acme/challenge_validation.h"
#include "node/ceremony/ceremonies.h"
#include "node/config/config.h"
#include "node/core/admission.h"
#include "node/core/cards.h"
#include "node/core/inbox.h"
#include "node/core/message.h"
#include "node/core/parts.h"
#include "node/core/passes.h"
#include "node/core/rsa_work.h"
#include "node/custody/custody.h"
#include "node/ledger/cosigner.h"
#include "node/ledger/journal.h"
#include "node/ledger/ledger.h"
#include "node/ledger/maintenance.h"
#include "node/ledger/stored_verdicts.h"
#include "node/policy/policy.h"
#include "node/revocation/held_trust.h"
#include "node/store/roots.h"
#include "platform/containers/background_jobs.h"
#include "platform/containers/rate_limiter.h"
#include "proto/encoding/protocol.h"
#include "proto/oidc/id_token_verifier.h"
#include "proto/oidc/provider_keys.h"
#include "proto/statement/request.h"
#include "proto/wire/cards.h"

namespace quorate::node {

struct Asked {
  ed25519::Point client;
  Ask ask;
  layout::Protocol protocol = layout::Protocol::v3;  // of its channel
  std::uint64_t tag = 0;  // of a Validate: the caller's own number, which its EndedValidation has
};

Answer answer_of(const EndedValidation& ended);

// A step of an RSA ceremony that waits for its arithmetic.
struct PostponedStep {
  std::size_t place;  // among the asks
  BackgroundJob job;
};

class Core {
 public:
  static constexpr std::size_t fresh_pairs = 2;  // that come with each answer

  // Reads what the store holds, takes it to the newest layout (node/ledger/migration.h), ends what
  // expired, and records the start. Fails with `io`, with
  // `ledger_rewritten`, with `configuration` for pinned keys that are broken, and with
  // `clock_behind` unless the operator accepted the clock.
  //
  // A replica fails as Server::lock() does, too. One that may not serve yet starts all the same, says
  // why to whoever asks, and records its start as soon as it may.
  static Result<std::unique_ptr<Core>> start(const Parts& parts, PolicyFiles policy, const Now& now,
                                             ClockWord word);
  ~Core();
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  // For the program and for tests; one call at a time, as with handle().
  ledger::Ledger& ledger() { return *ledger_; }

  // One answer for each ask, in their order. Nothing in an answer's place: a provider's keys are
  // being fetched; ask again once fetched() was told what came of it. Without any ask it does what
  // time alone brings: ceremonies expire, roots retire.
  //
  // Nothing in the place of a Validate: it is under way, and ends in take_validation_actions(). Do not
  // ask again.
  //
  // With `deferred`, RSA partials are left to the caller, and a PartialAnswer with the verdict alone
  // stands in the place of each. With `put_off`, long arithmetic of ceremonies is, too: nothing
  // stands in the place of such a step; ask again after its background job
  // (platform/containers/background_jobs.h).
  std::vector<std::optional<Answer>> handle(std::span<const Asked> asks, const Now& now,
                                            std::vector<RsaWork>* deferred = nullptr,
                                            std::vector<PostponedStep>* postponed = nullptr);
  // For a long CRL or KRL, which handle() would otherwise build itself. It changes no answer.
  std::optional<BackgroundJob> job_before(const Ask& ask);

  // One slice of pruning, erasing or archiving, if any is due. True: more is due. Call it after
  // batches, and at least once a minute.
  bool maintain(const Now& now);
  Maintenance::Figures storage() { return maintenance_.figures(); }
  std::size_t recent_batch() const { return maintenance_.recent_batch(); }

  // As handle(), for one Stamp or Validate. It leaves out what time alone brings, which may write.
  std::optional<Answer> handle_acme(const Asked& asked, const Now& now);
  // What looks need done, after any Validate and after each probed(): node/acme/challenge_validation.h.
  ValidationActions take_validation_actions() { return validations_.take_actions(); }
  void probed(std::uint64_t ticket, const Result<Bytes>& answer, const Now& now);
  // Whether the prober's socket takes connections. Until it is told otherwise, the core assumes so.
  void prober_checked(Status reached) { prober_ = std::move(reached); }

  // Of the roots that are active here, for Custody::rsa_check().
  std::vector<custody::RsaShareRef> rsa_shares() const;

  // Which providers' keys are to be fetched, over the node's own connections; and what came of it.
  // The error says what is wrong with a provider, for the log.
  std::vector<oidc::Fetch> take_fetches();
  Status fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, const Now& now);

  // All or nothing: where it fails, the policy before stays in force, and Description says why.
  // What changes is recorded.
  Status reload(Result<PolicyFiles> files, const Now& now);
  // The same for the policy and the configuration together. Keys that need a restart keep their
  // values (config::apply_changes()), and the result names them. A client that is gone is refused
  // from the next ask on, and its nonces are dropped.
  Result<std::vector<std::string>> reload_all(Result<NodeFiles> files, const Now& now);

  // The configuration in force. A reload changes it, so only the core's thread may read it.
  const config::NodeConfig& config() const { return config_; }
  // Who may connect, as a copy for other threads. Take a new one after each reload.
  Admission admission() const;
  // Refuses what a guest has no pass for, as handle() would, and changes nothing. So the program can
  // keep such asks out of its counters and its recording.
  Answered<Done> may_ask(const Asked& asked, const Now& now) const;

  // The requests that have begun to wait for approvals since the last call, without their bytes.
  // Each is returned once, after it is durable. All texts are printable ASCII.
  std::vector<inbox::PendingRequest> take_newly_pending();

  // None: the node does not know where it is reached. A reload may change it.
  const std::optional<layout::Signed>& own_card() const { return cards_.own(); }
  // Those of other nodes that clients brought. Each node signed its own, so a name in one is that
  // node's own claim: show the key beside it.
  std::vector<card::NodeCard> known_cards() const { return cards_.of_others(); }

  // What an operator should hear of, since the last call: lists and bundles that split, a disk that
  // failed.
  std::vector<std::string> take_alarms();

  // What a Description says of the node's health. Alone on its database, a node writes nothing for
  // this and asks no token. A replica takes a turn: call it each second, or the others hear nothing.
  health::Health report_health(const Now& now);
  // Whether another replica has changed roots, ceremonies or what waits for people, since the last call.
  bool take_news_of_roots();
  // What a Description has in the states of its roots: shares that are lost, damaged, or wait for a
  // hand-over. For the log.
  std::vector<health::Fault> faults_of_shares() const;

  // Records the stop. Nothing may be handled afterwards.
  Status stop(const Now& now);

 private:
  struct Root : HeldRoot {
    std::optional<frost::Quorum> quorum;  // of a root that signs in sessions
    std::map<std::pair<store::SeenClient::Why, ByteArray<32>>, store::SeenClient> seen{};
  };
  struct Judged;  // judge.h
  struct Session;
  struct Entry;
  struct Batch;
  struct Planted;  // planted.h
  class Sharing;   // sharing.h
  using Slots = std::vector<std::optional<Answer>>;

  Core(const Parts& parts, std::unique_ptr<ledger::Ledger> ledger, trust::HeldTrust held_trust,
       std::uint64_t latest_ms);

  // A start, and its records, which belong into a transaction.
  Status begin_serving(const Now& now, ClockWord word);
  Status record_start(const Now& now);
  // The public calls, where no other process writes meanwhile.
  Slots answer_all(std::span<const Asked> asks, const Now& now, std::vector<RsaWork>* deferred,
                   std::vector<PostponedStep>* postponed);
  bool work_on_maintenance(const Now& now);
  health::Health own_health(const Now& now);
  Status record_stop(const Now& now);
  static Maintenance::Time time_for_maintenance(const Now& now);

  // policy.cpp. `config` will be in force together with the policy.
  Status reload(Result<PolicyFiles> files, const config::NodeConfig& config, const Now& now);
  // `beside` is written in the same transaction.
  Status take_policy(PolicyFiles files, const std::function<Status()>& beside, const Now& now);
  Status take_policy_unrecorded(PolicyFiles files);
  void put_in_force(PolicyFiles files);
  // `from`: the first leaf under which those before them are no longer in force.
  Status record_people(const std::string& before, const std::string& now_json, std::uint64_t from,
                       const Now& now);
  Status keep_profiles(const policy::Policy& policy, std::uint64_t from);

  void expire_ceremonies(const Now& now);
  Answer answer(const ed25519::Point& client, const Describe& ask, const Now& now);
  Answer answer_without_disk(const Asked& asked, const Error& failure, const Now& now);
  Answer answer(const ed25519::Point& client, const CeremonyAsk& ask, const Now& now,
                std::optional<BackgroundJob>* job);
  Answer answer(const ed25519::Point& client, const History& ask, const Now& now);
  Answer answer(const ed25519::Point& client, const Cosign& ask, const Now& now);

  // describe.cpp
  Description describe_from_memory(const ed25519::Point& client, const Describe& ask,
                                   const Now& now) const;
  details::Details details_for(const ed25519::Point& client) const;
  std::vector<details::Successor> successors() const;

  // cards.cpp
  Answer answer(const ed25519::Point& client, const CardsAsk& ask, const Now& now);
  Result<std::vector<ed25519::Point>> partners(std::uint64_t now_s);

  // guests.cpp. Every ask passes admit() first.
  bool is_guest(const ed25519::Point& client) const;
  Answered<Done> admit(const Asked& asked, const Now& now);
  std::optional<Answer> answer_visit(const ed25519::Point& client, const Visit& ask,
                                     const Now& now);
  Answered<GuestPass> judge_visit(const ed25519::Point& client, const Visit& ask, const Now& now);
  bool is_for_logins(const std::string& root) const;
  Description describe_to_guest(const Describe& ask, const Now& now) const;

  // letters.cpp. None of it belongs into a transaction.
  std::optional<Answer> answer_inbox(const ed25519::Point& client, const InboxAsk& ask,
                                     const Now& now);
  Answered<PendingRequests> open_inbox(const ed25519::Point& client, const InboxAsk& ask,
                                       const Now& now);
  void note_pending(const Entry& entry, const Now& now);
  Answered<Done> take_pending(const ed25519::Point& client, request::Request brought,
                              const Now& now);
  Status store_pending(const ed25519::Point& client, const Judged& judged,
                       std::vector<KeptApproval> approvals, const Now& now);
  Status record_token(const ed25519::Point& client, Judged judged, const Now& now);
  Answered<Done> take_decline(const ed25519::Point& client, const ByteArray<32>& id,
                              const Decline& decline, const Now& now);
  bool is_administrator(const ssh::PublicKey& key) const;
  std::vector<KeptApproval> approvals_to_keep(const Judged& judged, std::uint64_t now_s) const;
  Result<std::vector<KeptApproval>> standing_approvals(const StoredRequest& pending,
                                                       std::uint64_t now_s);
  Result<std::vector<std::string>> approvers_under(const std::string& profile);
  Result<inbox::PendingRequest> pending_of(const StoredRequest& kept,
                                           const std::vector<std::string>& approvers,
                                           std::uint64_t now_s);
  Result<std::vector<inbox::PendingRequest>> pending_for(const ed25519::Point& client, ByteView id,
                                                         const Now& now);
  Result<Bytes> request_with_approvals(const StoredRequest& kept, std::uint64_t now_s);

  // publish.cpp. What is called take_… belongs into a transaction.
  Answer answer(const ed25519::Point& client, const Publish& ask, const Now& now);
  Answer answer(const ed25519::Point& client, const Held& ask, const Now& now);
  Answer answer(const ed25519::Point& client, const Give& ask, const Now& now);
  Answer answer(const ed25519::Point& client, const Take& ask, const Now& now);
  Result<trust::Taken> take_published(const ed25519::Point& client, const Publish& ask,
                                      const Now& now);

  // acme.cpp
  struct Time;
  std::optional<Answer> answer_acme(const Asked& asked, const Now& now);
  bool is_front_end(const ed25519::Point& client) const;
  Answered<Stamped> stamp(const ed25519::Point& client, const Stamp& ask, const Now& now);
  Answered<Done> begin_validation(const Asked& asked, const Now& now);
  // `trial` is the statement that would follow from the order.
  Answered<const Root*> root_for_order(const statement::Statement& trial, const Now& now);
  Answered<const policy::AcmeRules*> judge_order(const acme::Terms& terms,
                                                 const statement::Statement& trial, const Now& now);
  Status identify_subscriber(Judged& judged, const Root& root, const Time& time);
  std::optional<health::Fault> fault_of_prober() const;

  // trial.cpp
  Answer answer(const ed25519::Point& client, const Trial& ask, const Now& now);
  Status try_for_anybody(const Root& root, std::optional<statement::Kind> kind);
  Status try_for_key(const Root& root, const Trial& ask, const ssh::PublicKey& key, const Now& now);

  // health.cpp
  struct ProviderFetch {  // an issuer's last
    std::uint64_t ticket = 0;
    std::string failure{};  // of the last that ended; empty: it went well
    std::uint64_t failed_ms = 0;
  };
  Status add_health_of_roots(health::Health& out, const Now& now);
  Status add_lists(health::Health& out, std::uint64_t now_s);
  std::optional<health::Fault> fault_of_root(const ceremony::EpochRecord& record,
                                             bool is_list_stale, std::uint64_t split) const;
  struct RefusedCrl {
    Code code;
    std::uint64_t at_ms;
  };
  std::optional<health::Fault> fault_of_crl(const ceremony::EpochRecord& record,
                                            std::uint64_t now_ms) const;
  // Of faults that show only when somebody asks.
  void note_crl(const Judged& judged, const Root& root, std::uint64_t now_ms);
  void note_pinned_keys(const Judged& judged, std::uint64_t now_ms);

  // roots.cpp
  Status load_roots(const Now& now);
  void note_client(const Asked& asked, const Now& now);
  std::uint64_t time_s(const Now& now) const;
  RootLine line_of(const Root& root, std::uint64_t now_s) const;
  // The root that signs in this epoch; or why not. `request` is null for commitments.
  Answered<const Root*> find_root(const RootId& id, std::uint64_t epoch, const Bytes* request,
                                  const Now& now) const;

  [[nodiscard]] std::optional<Commitments> fresh_commitments(const Root& root,
                                                             const ed25519::Point& client,
                                                             const Now& now);
  Answered<const Root*> admit_commit(const ed25519::Point& client, const Commit& ask,
                                     const Now& now);
  void answer_commits(std::span<const Asked> asks, std::span<const std::size_t> indexes,
                      const Now& now, Slots& slots);
  Refused refused(Refusal refusal) const { return Refused{std::move(refusal)}; }
  template <typename T>
  Answer or_refused(Result<T> result) const {
    if (!result) return refused(refusal(result.error()));
    return *std::move(result);
  }

  // sign.cpp: the order of docs/protocol/signing.md.
  void begin_signing(Batch& batch, std::size_t place, const ed25519::Point& client,
                     const SignAsk& ask, const Now& now, Slots& slots);
  void decode_commitments(Batch& batch, std::span<const Asked> asks);
  void read_ahead(const Batch& batch, std::span<const Asked> asks, const Now& now);
  Result<Session> check_session(const Root& root, const ed25519::Point& client,
                                Result<std::vector<frost::Commitment>> commitments, const Now& now);
  custody::Clocks clocks_for_pairs(const Now& now) const;
  Answered<Done> check_limits(const Entry& entry, const Now& now);
  void count_stranger(const Entry& entry, const Now& now);
  void commit_batch(Batch& batch, const Now& now, Slots& slots);
  void refuse_batch(Batch& batch, const Refused& answer, Slots& slots);
  void answer_durable(Batch& batch, const Now& now, Slots& slots);
  Refused refused_by(const Judged& judged) const;
  Refused refused_after_approval(Entry& entry, const Error& error, const Now& now);
  void sign_partials(std::span<Entry* const> entries, const Now& now, Slots& slots);

  // sign_rsa.cpp
  void sign_rsa(const Batch& batch, std::span<Entry* const> entries, Slots& slots) const;

  // judge.cpp
  struct Time {
    std::uint64_t wall_ms;       // to judge by: never behind what was recorded
    std::uint64_t monotonic_ms;  // of the providers' keys
  };
  [[nodiscard]] Judged judge(const Root& root, const ed25519::Point& client, const SignAsk& ask,
                             const Time& time);
  // As a signature in the active epoch would be judged. Nothing is written, charged or noted.
  Answered<Judged> judge_unsigned(const ed25519::Point& client, const Bytes& request,
                                  const RootId& root_id, const Now& now);
  Status judge_into(Judged& judged, const Root& root, const SignAsk& ask, const Time& time);
  Status judge_form(Judged& judged, const Root& root, const SignAsk& ask, std::uint64_t time_ms);
  Status identify_requester(Judged& judged, const Time& time);
  Status judge_requester(Judged& judged, const Root& root, const Time& time);
  Status find_stored_approval(Judged& judged, std::uint64_t time_ms);
  Status judge_policy(Judged& judged, std::uint64_t time_ms, policy::ListAdds adds);
  Status judge_list(Judged& judged, std::uint64_t time_ms);
  Result<bool> is_revoked(const std::string& person, const std::optional<ssh::PublicKey>& key);
  Status check_not_revoked(const std::string& person,
                           const std::optional<ssh::PublicKey>& key = std::nullopt);
  Result<Bytes> to_be_signed(const Judged& judged);

  // protected_entries.cpp
  // To each entry, what it is.
  using ProtectedEntries = std::map<std::pair<statement::RevocationType, std::string>, std::string>;
  Result<ProtectedEntries> protected_entries();
  Result<bool> is_backed_by_administrator(const Judged& judged, std::uint64_t now_s);
  Status check_protected(const Judged& judged, const std::vector<statement::RevocationEntry>& added,
                         std::uint64_t now_s);

  // release.cpp
  static Status judge_first_signature(Judged& judged, const Root& root, ByteView first);
  Status remember_release(const Judged& judged, std::uint64_t time_ms);

  // root_certificate.cpp
  Status judge_self_signature(Judged& judged, const Root& root, std::uint64_t time_ms);
  Status count_administrators(Judged& judged, std::size_t needed, std::uint64_t time_ms);
  Result<openpgp::Certificate> certificate_of(const Root& root, std::uint64_t created);
  Result<trust::Taken> take_certificate(const Publish& ask);
  Result<Holding> held_certificate(const Held& ask);

  // x509.cpp
  Result<trust::Taken> take_x509_root(const Publish& ask, std::uint64_t now_s);
  Result<trust::Taken> take_x509_chain(const Publish& ask, std::uint64_t now_s);
  Result<std::optional<x509::SignedChain>> stored_chain(const RootId& id);
  Result<bool> is_known_from_terms(const x509::Chain& chain, const Root& root);
  Status remember_server(const Judged& judged, std::uint64_t now_s);
  Status add_certificates(RootLine& line, const RootId& id, std::uint64_t now_s);

  // audit.cpp
  Status check_auditor(const ed25519::Point& client) const;
  Result<Holding> held_statement(const ed25519::Point& client, const Held& ask);

  // verdict.cpp
  Status write_verdict(Batch& batch, Entry& entry, std::uint64_t time_ms, const Now& now);
  Status write_new_verdict(Entry& entry, std::uint64_t revocation, const Now& now);
  Status renew_approval(StoredVerdict before, const Judged& judged);
  Status apply_approval(const Entry& entry, std::uint64_t time_ms);
  static const StoredVerdict* written_before(const Judged& judged, std::uint64_t revocation);
  [[nodiscard]] bool may_record(const Judged& judged, const Now& now);
  Status flush_refusals(const Now& now);

  config::NodeConfig config_;
  Parts parts_;  // with `config_`
  std::unique_ptr<ledger::Ledger> ledger_;
  ledger::Cosigner cosigner_;
  Journal journal_;
  StoredVerdicts verdicts_;
  Maintenance maintenance_;
  trust::HeldTrust held_trust_;
  Ceremonies ceremonies_;
  HandOvers handovers_;
  Cards cards_;
  Inbox inbox_;
  std::vector<ByteArray<32>> newly_pending_;  // their ids
  Passes passes_;
  policy::Policy policy_ = policy::Policy::none();
  std::vector<oidc::Issuer> issuers_;
  std::map<std::string, std::string> pinned_keys_;
  std::string policy_trouble_;  // why a newer policy is not in force; empty: none was brought
  oidc::Providers providers_;
  std::map<std::string, ProviderFetch> provider_fetches_;  // by the issuer's name
  std::set<std::string> stale_issuers_;  // whose pinned keys lacked that of a token
  std::map<RootId, RefusedCrl> refused_crls_;
  std::vector<std::string> alarms_;
  std::map<RootId, Root> roots_;
  bool are_roots_old_ = false;     // the store may hold others
  RateLimiter sessions_;           // per request id and client
  RateLimiter commits_;            // per client
  RateLimiter pairs_;              // that it asked for, per client
  RateLimiter strangers_;          // requests that showed nobody's evidence, per client
  RateLimiter refused_publishes_;  // per client
  RateLimiter idle_publishes_;     // per client
  RateLimiter notes_;              // per client
  RateLimiter fetches_;            // per client
  RateLimiter certificates_;       // that were refused, per client
  RateLimiter unapproved_;         // refusals and pendings, per person
  RateLimiter all_refusals_;
  RateLimiter approvals_;           // per person: what would grow the disk without end
  RateLimiter stamps_;              // per client
  RateLimiter asked_validations_;   // per client
  RateLimiter validation_results_;  // to verify, per client
  RateLimiter brought_cards_;       // per client, as the next two
  RateLimiter brought_requests_;
  RateLimiter inbox_asks_;
  RateLimiter trials_;  // per client
  Validations validations_;
  Status prober_ = Done{};
  std::uint64_t uncounted_refusals_ =
      0;  // since `uncounted_since_ms_`, without a record of their own
  std::uint64_t ceremonies_expired_ms_ = 0;  // when that was last looked at
  std::uint64_t uncounted_since_ms_ = 0;
  std::unique_ptr<Sharing> sharing_;  // null where the database is this process's alone
};

}  // namespace quorate::node
