// `Core` holds all the decision logic of one signer node. It takes decoded calls, each with the
// calling client's key, and the time, and returns responses. It opens no socket and reads no clock,
// and its HSM, database and entropy are injected through `Parts`. The same class therefore runs in
// production, in a single-threaded test and in the simulator.
//
//   QUORATE_TRY(auto core, Core::start(parts, policy, now, clock_confirmation));
//   std::vector<std::optional<Answer>> answers = core->handle(asks, now);
//   for (const oidc::Fetch& fetch : core->take_fetches()) ...     // fetch OIDC provider keys
//   ValidationActions actions = core->take_validation_actions();  // run ACME probes
//
// The central invariant is that when `handle()` returns a partial signature, the approving verdict
// is already durable, and appears in the ledger that its receipt refers to. Signing requests that
// are passed in together are batched to share one disk sync. An audit of that path should start at
// signing.h, and continue with request_validator.h and verdict_writer.h.
//
// The core routes each call to a component, and owns the state that the components share. The
// member list at the end of the class shows what each component can access. The class is not
// thread-safe.
//
// If several processes (replicas) share one database, each has its own core, and every method that
// needs the database runs under the database server's lock. See replica_sync.h.

#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "node/core/audit.h"
#include "node/core/ceremony_calls.h"
#include "node/core/describe.h"
#include "node/core/signing.h"

namespace quorate::node {

// A step of an RSA ceremony that cannot complete until `job` has done its slow arithmetic.
struct PostponedStep {
  std::size_t call_index;  // index of the call in the batch
  containers::BackgroundJob job;
};

class Core {
 public:
  // Loads the stored state, migrates it to the newest layout (node/ledger/migration.h), ends
  // expired ceremonies, and records the start in the ledger. Fails with:
  // - `io` if the database fails;
  // - `ledger_rewritten` if the ledger fails its integrity check;
  // - `configuration` if an issuer's pinned keys are invalid;
  // - `clock_behind` if the clock is behind the stored state, unless the operator has confirmed it.
  //
  // A replica can also fail with the errors of `Server::lock()`. A replica that may not serve yet
  // still starts. It refuses calls with the reason, and records its start as soon as it may serve.
  static Result<std::unique_ptr<Core>> start(const Parts& parts, PolicyFiles policy, const Now& now,
                                             ClockConfirmation clock_confirmation);
  ~Core();
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  // Exposes the ledger to the program and to tests. It must not be used concurrently with the core.
  ledger::Ledger& ledger() { return *ledger_; }

  // Processes a batch of calls, and returns one slot for each, in order. Even an empty batch
  // triggers time-driven work, such as expiring ceremonies and retiring roots.
  //
  // A slot is left empty in three cases:
  // - The call needs an OIDC provider's keys. Submit it again after passing the result of the fetch
  //   to `fetched()`.
  // - The call is a `Validate` that has started. Do not submit it again: its result will come from
  //   `take_validation_actions()`.
  // - `postponed` is not null, and the call is a ceremony step that needs slow arithmetic. Run the
  //   job that was appended to `postponed` (platform/containers/background_jobs.h), then submit the
  //   call again.
  //
  // If `deferred` is not null, RSA partial signatures are not computed here. The work is appended
  // to `deferred`, and the slot holds a placeholder `PartialAnswer` with only the verdict.
  std::vector<std::optional<Answer>> handle(std::span<const ClientCall> calls, const Now& now,
                                            std::vector<RsaWork>* deferred = nullptr,
                                            std::vector<PostponedStep>* postponed = nullptr);
  // Returns a job that builds the long CRL or KRL that `call` needs, if any. Running it first saves
  // `handle()` that work, and does not affect the response.
  std::optional<containers::BackgroundJob> job_before(const Call& call) {
    return validator_.job_before(call);
  }

  // Does one short slice of pruning, erasing or archiving, if any is due. Returns true if more is
  // due. Call it after each batch, and at least once a minute.
  bool maintain(const Now& now);
  Result<std::map<std::string, std::uint64_t>> revoked_names() {
    return trust_store_.revoked_names();
  }
  Maintenance::Figures storage() { return maintenance_.figures(); }
  std::size_t recent_batch() const { return maintenance_.recent_batch(); }

  // Handles a single `Stamp` or `Validate`. Unless the node has replicas, this skips the
  // time-driven work of `handle()`, which may write to disk.
  std::optional<Answer> handle_acme(const ClientCall& incoming, const Now& now);
  // Returns the ACME probes to send and the validations that have ended. Call it after each
  // `Validate` and each `probed()`. See node/acme/challenge_validation.h.
  ValidationActions take_validation_actions() { return acme_.take_actions(); }
  void probed(std::uint64_t ticket, const Result<Bytes>& answer, const Now& now) {
    acme_.probed(ticket, answer, now);
  }
  // Reports whether the prober's socket accepts connections. The core initially assumes that it
  // does.
  void prober_checked(Status reached) { acme_.prober_checked(std::move(reached)); }

  // Returns the shares of this node's active RSA roots, for `Custody::rsa_check()`.
  std::vector<custody::RsaShareRef> rsa_shares() const { return roots_.rsa_shares(); }

  // `take_fetches()` returns the OIDC provider keys that the driver must fetch, over the node's own
  // connections. The driver passes each result to `fetched()`, whose error describes the provider's
  // problem for the log.
  std::vector<oidc::Fetch> take_fetches() { return policy_.take_fetches(); }
  Status fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, const Now& now) {
    return policy_.fetched(ticket, answer, now);
  }

  // Replaces the policy atomically, and records any change in the ledger. On failure, the previous
  // policy stays in force and `Description::policy_error` gives the reason.
  Status reload(Result<PolicyFiles> files, const Now& now) {
    return reload(std::move(files), config_, now);
  }
  // Like `reload()`, but replaces the policy and the configuration together. Settings that need a
  // restart keep their old values (`config::apply_changes()`), and their names are returned. A
  // removed client loses its access from the next call on, and its nonces are dropped.
  Result<std::vector<std::string>> reload_all(Result<NodeFiles> files, const Now& now);

  // The configuration in force. A reload changes it, so only the core's thread may read it.
  const config::NodeConfig& config() const { return config_; }
  // Returns a snapshot of who may connect, for use on other threads. Take a new snapshot after each
  // reload, and whenever `changes_revision()` has increased.
  Admission admission() const;
  std::uint64_t changes_revision() const { return policy_.revision(); }
  // Applies the restrictions on guests and invitation tokens as `handle()` would, but without side
  // effects. This lets the program keep such refused calls out of its counters and its recording.
  Answered<Done> check_call_allowed(const ClientCall& incoming, const Now& now) const {
    return guests_.check_call_allowed(incoming, now);
  }

  // Returns summaries of the requests that began to wait for approvals since this method was last
  // called. Each is returned once, after it is durable. All strings are printable ASCII.
  std::vector<wire::PendingRequest> take_newly_pending() { return pending_.take_new(); }

  // Returns this node's signed card, or nothing if it cannot make one, for example because it does
  // not know its own address. A reload may change the card.
  const std::optional<encoding::Signed>& own_card() const { return cards_.own(); }
  // Returns the cards of other nodes that clients have delivered. Cards are self-signed, so the
  // name in a card is only that node's claim. Always display the key next to it.
  std::vector<wire::NodeCard> known_cards() const { return cards_.of_others(); }

  // Returns and clears the warnings for the operator, such as conflicting revocation lists or trust
  // bundles, or a disk failure.
  std::vector<std::string> take_alarms();

  // Returns the health report that a `Description` contains. A node without replicas neither writes
  // nor contacts the HSM for this. On a replica, the method takes the database lock and doubles as
  // the heartbeat that the other replicas see, so call it every second.
  wire::Health report_health(const Now& now);
  // Returns whether another replica has changed roots, ceremonies, cards or revocation lists since
  // this method was last called.
  bool take_replica_changes();
  // Returns, for the log, the shares that are lost, damaged or waiting for a hand-over. A
  // `Description` reports the same problems in `RootLine::state`.
  std::vector<wire::HealthFault> faults_of_shares() const { return roots_.faults_of_shares(); }

  // Records the shutdown in the ledger. No call may be handled afterwards.
  Status stop(const Now& now);

 private:
  class ReplicaSync;  // replica sync, defined in replica_sync.h

  Core(const Parts& parts, std::unique_ptr<ledger::Ledger> ledger,
       revocation::TrustStore trust_store, std::uint64_t latest_ms);

  // `begin_serving()` runs the startup sequence. `record_start()` writes the ledger records of a
  // start, and must be called inside a transaction.
  Status begin_serving(const Now& now, ClockConfirmation clock_confirmation);
  Status record_start(const Now& now);
  void update_packs();
  // These three implement `handle()`, `maintain()` and `stop()`. They require that no other process
  // writes to the database meanwhile.
  Slots answer_all(std::span<const ClientCall> calls, const Now& now,
                   std::vector<RsaWork>* deferred, std::vector<PostponedStep>* postponed);
  bool work_on_maintenance(const Now& now);
  Status record_stop(const Now& now);
  // `config` is the configuration that will be in force together with the new policy.
  Status reload(Result<PolicyFiles> files, const config::NodeConfig& config, const Now& now);

  // Routes any call other than `SignCall` and `Commit`, which are batched, to its component. See
  // `Ceremonies::answer()` for `job`.
  std::optional<Answer> answer(const ClientCall& incoming, const Now& now,
                               std::optional<containers::BackgroundJob>* job);
  void expire(const Now& now);

  // State that the components share.
  config::NodeConfig config_;
  Parts parts_;  // its `config` refers to `config_`
  store::Store& store_ = parts_.store;
  std::unique_ptr<ledger::Ledger> ledger_;
  Journal journal_;
  revocation::TrustStore trust_store_;
  std::vector<std::string> alarms_;
  StoredVerdicts verdicts_{store_, *ledger_, journal_, parts_.identity};
  Maintenance maintenance_{store_, *ledger_, parts_.segments};
  Ceremonies ceremonies_{
      config_,
      parts_.identity,
      store_,
      parts_.custody,
      journal_,
      trust_store_,
      [this](const ssh::PublicKey& key) { return policy_.shared_operator(key); }};
  HandOvers handovers_{parts_.identity, store_, trust_store_, ceremonies_};
  Cards cards_{store_, parts_.identity, parts_.cosigner.public_key()};
  PolicyInForce policy_{store_, *ledger_, journal_};
  Clients clients_{config_, policy_, parts_.identity.public_key()};
  Roots roots_{config_, store_, parts_.custody, journal_, ceremonies_, trust_store_};

  // The components. Each depends only on members declared before it.
  RequestValidator validator_{
      config_, parts_.identity.public_key(), store_, journal_, verdicts_, trust_store_, policy_,
      roots_};
  VerdictWriter verdict_writer_{store_, journal_, verdicts_, trust_store_, policy_.policy()};
  Guests guests_{clients_, policy_.policy(), roots_, validator_};
  PendingRequests pending_{config_,          clients_, store_,     journal_,
                           policy_.policy(), roots_,   validator_, verdict_writer_};
  Signing signing_{config_.limits, clients_,        parts_.identity, store_,
                   parts_.custody, parts_.spread,   journal_,        roots_,
                   validator_,     verdict_writer_, pending_};
  AcmeOrders acme_{config_,  clients_,         parts_.identity, store_.database(), parts_.custody,
                   journal_, policy_.policy(), roots_,          validator_};
  Publishing publishing_{config_,      clients_, store_, journal_, policy_,
                         trust_store_, roots_,   cards_, alarms_};
  CeremonyCalls ceremony_calls_{clients_,   journal_, policy_,    ceremonies_,
                                handovers_, roots_,   publishing_};
  Audit audit_{clients_, parts_.cosigner, store_, *ledger_, roots_};
  HealthCheck health_{config_, clients_, store_.database(), journal_, maintenance_, trust_store_,
                      policy_, roots_,   validator_,        acme_};
  Describer describer_{parts_,  clients_, *ledger_, journal_, trust_store_, ceremonies_,
                       policy_, roots_,   cards_,   pending_, health_};

  std::uint64_t expired_ms_ = 0;               // when `expire()` last succeeded
  std::unique_ptr<ReplicaSync> replica_sync_;  // null unless this process is a replica
};

}  // namespace quorate::node
