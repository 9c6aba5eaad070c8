// One signer node, without a socket: a decoded message, the asking client's key and the time go in,
// an answer comes out. What it needs of the world (token, database, randomness) was injected, so
// the same class runs in production, in one thread of a test, and in the simulator.
//
//   QUORATE_TRY(auto core, Core::start(parts, now, word));
//   std::vector<std::optional<Answer>> answers = core->handle(asks, now);
//   for (const oidc::Fetch& fetch : core->take_fetches()) ...   // get providers' keys
//   ValidationActions actions = core->take_validation_actions();            // probe, and answer
//
// One call at a time. What is handed over together shares one sync of the disk. When handle()
// returns a partial signature, its verdict is durable, and stands in the ledger that its receipt
// shows.
//
// The core routes each ask to a part, and owns what the parts share. The end of the class lists the
// parts, and what each is given.
//
// Where several processes share the database, each has a core, and each call that needs the database
// is one turn at its lock (sharing.h).

#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "node/core/audit.h"
#include "node/core/ceremony_asks.h"
#include "node/core/describe.h"
#include "node/core/signing.h"

namespace quorate::node {

// A step of an RSA ceremony that waits for its arithmetic.
struct PostponedStep {
  std::size_t place;  // among the asks
  BackgroundJob job;
};

class Core {
 public:
  // Reads what the store holds, takes it to the newest layout (node/ledger/migration.h), ends what
  // expired, and records the start. Fails with `io`, with
  // `ledger_rewritten`, with `configuration` for pinned keys that are broken, and with
  // `clock_behind` unless the operator accepted the clock.
  //
  // A replica fails as Server::lock() does, too. One that may not serve yet starts all the same, says
  // why to whoever asks, and records its start as soon as it may.
  static Result<std::unique_ptr<Core>> start(const Parts& parts, PolicyFiles policy, const Now& now,
                                             ClockWord clock_confirmation);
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
  // stands in the place of each. With `postponed`, long arithmetic of ceremonies is, too: nothing
  // stands in the place of such a step; ask again after its background job
  // (platform/containers/background_jobs.h).
  std::vector<std::optional<Answer>> handle(std::span<const Asked> asks, const Now& now,
                                            std::vector<RsaWork>* deferred = nullptr,
                                            std::vector<PostponedStep>* postponed = nullptr);
  // For a long CRL or KRL, which handle() would otherwise build itself. It changes no answer.
  std::optional<BackgroundJob> job_before(const Ask& ask) { return judge_.job_before(ask); }

  // One slice of pruning, erasing or archiving, if any is due. True: more is due. Call it after
  // batches, and at least once a minute.
  bool maintain(const Now& now);
  Result<std::map<std::string, std::uint64_t>> revoked_names() {
    return held_trust_.revoked_names();
  }
  Maintenance::Figures storage() { return maintenance_.figures(); }
  std::size_t recent_batch() const { return maintenance_.recent_batch(); }

  // As handle(), for one Stamp or Validate. It leaves out what time alone brings, which may write.
  std::optional<Answer> handle_acme(const Asked& incoming, const Now& now);
  // What validations need done, after any Validate and after each probed(): node/acme/challenge_validation.h.
  ValidationActions take_validation_actions() { return acme_.take_actions(); }
  void probed(std::uint64_t ticket, const Result<Bytes>& answer, const Now& now) {
    acme_.probed(ticket, answer, now);
  }
  // Whether the prober's socket takes connections. Until it is told otherwise, the core assumes so.
  void prober_checked(Status reached) { acme_.prober_checked(std::move(reached)); }

  // Of the roots that are active here, for Custody::rsa_check().
  std::vector<custody::RsaShareRef> rsa_shares() const { return roots_.rsa_shares(); }

  // Which providers' keys are to be fetched, over the node's own connections; and what came of it.
  // The error says what is wrong with a provider, for the log.
  std::vector<oidc::Fetch> take_fetches() { return policy_.take_fetches(); }
  Status fetched(std::uint64_t ticket, const Result<oidc::Documents>& answer, const Now& now) {
    return policy_.fetched(ticket, answer, now);
  }

  // All or nothing: where it fails, the policy before stays in force, and Description says why.
  // What changes is recorded.
  Status reload(Result<PolicyFiles> files, const Now& now) {
    return reload(std::move(files), config_, now);
  }
  // The same for the policy and the configuration together. Keys that need a restart keep their
  // values (config::apply_changes()), and the result names them. A client that is gone is refused
  // from the next ask on, and its nonces are dropped.
  Result<std::vector<std::string>> reload_all(Result<NodeFiles> files, const Now& now);

  // The configuration in force. A reload changes it, so only the core's thread may read it.
  const config::NodeConfig& config() const { return config_; }
  // Who may connect, as a copy for other threads. Take a new one after each reload, and whenever
  // changes_revision() has grown.
  Admission admission() const;
  std::uint64_t changes_revision() const { return policy_.revision(); }
  // Refuses what a guest has no pass for, as handle() would, and changes nothing. So the program can
  // keep such asks out of its counters and its recording.
  Answered<Done> may_ask(const Asked& incoming, const Now& now) const {
    return guests_.may_ask(incoming, now);
  }

  // The requests that have begun to wait for approvals since the last call, without their bytes.
  // Each is returned once, after it is durable. All texts are printable ASCII.
  std::vector<inbox::PendingRequest> take_newly_pending() { return pending_.take_new(); }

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
  // Whether another replica has changed roots, ceremonies, cards or revocation lists since the last call.
  bool take_replica_changes();
  // What a Description has in the states of its roots: shares that are lost, damaged, or wait for a
  // hand-over. For the log.
  std::vector<health::Fault> faults_of_shares() const { return roots_.faults_of_shares(); }

  // Records the stop. Nothing may be handled afterwards.
  Status stop(const Now& now);

 private:
  class Sharing;  // sharing.h

  Core(const Parts& parts, std::unique_ptr<ledger::Ledger> ledger, trust::HeldTrust held_trust,
       std::uint64_t latest_ms);

  // A start, and its records, which belong into a transaction.
  Status begin_serving(const Now& now, ClockWord clock_confirmation);
  Status record_start(const Now& now);
  void update_packs();
  // The public calls, where no other process writes meanwhile.
  Slots answer_all(std::span<const Asked> asks, const Now& now, std::vector<RsaWork>* deferred,
                   std::vector<PostponedStep>* postponed);
  bool work_on_maintenance(const Now& now);
  Status record_stop(const Now& now);
  // `config` will be in force together with the policy.
  Status reload(Result<PolicyFiles> files, const config::NodeConfig& config, const Now& now);

  // For an ask that is no part of a batch of signatures. `job` as for Ceremonies::answer().
  std::optional<Answer> answer(const Asked& incoming, const Now& now,
                               std::optional<BackgroundJob>* job);
  void expire(const Now& now);

  // What the parts share.
  config::NodeConfig config_;
  Parts parts_;  // with `config_`
  store::Store& store_ = parts_.store;
  std::unique_ptr<ledger::Ledger> ledger_;
  Journal journal_;
  trust::HeldTrust held_trust_;
  std::vector<std::string> alarms_;
  StoredVerdicts verdicts_{store_, *ledger_, journal_, parts_.identity};
  Maintenance maintenance_{store_, *ledger_, parts_.segments};
  Ceremonies ceremonies_{
      config_,
      parts_.identity,
      store_,
      parts_.custody,
      journal_,
      held_trust_,
      [this](const ssh::PublicKey& key) { return policy_.shared_operator(key); }};
  HandOvers handovers_{parts_.identity, store_, held_trust_, ceremonies_};
  Cards cards_{store_, parts_.identity, parts_.cosigner.public_key()};
  PolicyInForce policy_{store_, *ledger_, journal_};
  Clients clients_{config_, policy_, parts_.identity.public_key()};
  Roots roots_{config_, store_, parts_.custody, journal_, ceremonies_, held_trust_};

  // The parts. Each uses only those before it.
  Judge judge_{
      config_, parts_.identity.public_key(), store_, journal_, verdicts_, held_trust_, policy_,
      roots_};
  VerdictWriter verdict_writer_{store_, journal_, verdicts_, held_trust_, policy_.policy()};
  Guests guests_{clients_, policy_.policy(), roots_, judge_};
  PendingRequests pending_{config_,          clients_, store_, journal_,
                           policy_.policy(), roots_,   judge_, verdict_writer_};
  Signing signing_{config_.limits, clients_,        parts_.identity, store_,
                   parts_.custody, parts_.spread,   journal_,        roots_,
                   judge_,         verdict_writer_, pending_};
  AcmeOrders acme_{config_,           clients_,       parts_.identity,
                   store_.database(), parts_.custody, journal_,
                   policy_.policy(),  roots_,         judge_};
  Publishing publishing_{config_,     clients_, store_, journal_, policy_,
                         held_trust_, roots_,   cards_, alarms_};
  CeremonyAsks ceremony_asks_{clients_,   journal_, policy_,    ceremonies_,
                              handovers_, roots_,   publishing_};
  Audit audit_{clients_, parts_.cosigner, store_, *ledger_, roots_};
  HealthCheck health_{config_,      clients_,    store_.database(), journal_,
                      maintenance_, held_trust_, policy_,           roots_,
                      judge_,       acme_};
  Describer describer_{parts_,  clients_, *ledger_, journal_, held_trust_, ceremonies_,
                       policy_, roots_,   cards_,   pending_, health_};

  std::uint64_t expired_ms_ = 0;      // when expire() last went through
  std::unique_ptr<Sharing> sharing_;  // null where the database is this process's alone
};

}  // namespace quorate::node
