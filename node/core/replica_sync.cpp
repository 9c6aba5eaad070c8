#include "node/core/replica_sync.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"

namespace quorate::node {

using replication::Length;

// The journal must tolerate the clock skew between any two serving replicas. Otherwise a record
// written by one could make the other refuse requests with `clock_behind`.
static_assert(2 * replication::Replica::max_clock_difference_ms <= Journal::max_lag_ms);

namespace {

// Hashes the settings on which replicas must agree, so that a response does not depend on which
// replica a client reaches. Different releases compare this hash during an upgrade, so the encoding
// must never change.
encoding::Hash hash_of_settings(const policy::Policy& policy,
                                const std::map<std::string, std::string>& pinned_keys,
                                const config::NodeConfig& config) {
  encoding::Writer out;
  out.raw(policy.file_hash()).u64(pinned_keys.size());
  for (const auto& [issuer, keys] : pinned_keys) out.blob(bytes_of(issuer)).blob(bytes_of(keys));
  std::map<ed25519::Point, const config::Client*> clients;
  for (const config::Client& client : config.clients) clients.emplace(client.identity, &client);
  out.u64(clients.size());
  for (const auto& [identity, client] : clients) {
    out.raw(identity.bytes()).blob(bytes_of(client->person)).count(client->roles.size());
    for (const config::ClientRole role : client->roles) out.str(name(role));
  }
  out.u64(config.people.keys().size());
  for (const auto& [key, person] : config.people.keys()) {
    out.blob(key.blob()).blob(bytes_of(person));
    for (const auto role : {config::PersonRole::administrator, config::PersonRole::operator_})
      out.u8(config.people.has_role(person, role) ? 1 : 0);
  }
  out.u64(config.administrators_needed).u64(config.refresh_every_s).u64(config.retire_wait_s);
  out.u64(config.keep_texts_s).u64(config.archive_after_s);
  // The address is included because each replica signs the node's card, and clients use the newest.
  const settings::Address listened{config.listen_host, config.listen_port};
  out.blob(bytes_of(config.address.value_or(listened).text()));
  if (config.follow) out.raw(*config.follow);
  return encoding::hash("replica-settings", out.bytes());
}

// Returns whether the call may wait a long time for the HSM. Any ceremony step may, except fetching
// a signed transcript.
bool is_long_step(const ClientCall& incoming) {
  const auto* const step = std::get_if<CeremonyCall>(&incoming.call);
  return step != nullptr && !std::holds_alternative<ceremony::call::Fetch>(*step);
}

}  // namespace

Result<LockForStart> LockForStart::take(sql::Database& database) {
  sql::Server* const server = database.server();
  // The idle timeout is generous because reading long revocation lists takes seconds.
  if (server != nullptr) QUORATE_CHECK(server->lock({.wait_ms = 2000, .idle_ms = 120'000}));
  return LockForStart(server);
}

LockForStart::~LockForStart() {
  if (server_ != nullptr) server_->unlock();
}

Core::ReplicaSync::ReplicaSync(Core& core, std::unique_ptr<replication::Replica> replica,
                               ClockConfirmation clock_confirmation)
    : core_(core),
      replica_(std::move(replica)),
      confirmation_(clock_confirmation),
      settings_(hash_of_settings(core.policy_.files().policy, core.policy_.files().pinned_keys,
                                 core.config_)) {}

Result<std::unique_ptr<Core::ReplicaSync>> Core::ReplicaSync::open(
    Core& core, ClockConfirmation clock_confirmation) {
  const Parts& parts = core.parts_;
  QUORATE_INVARIANT(parts.replica.has_value());
  QUORATE_TRY(auto replica, replication::Replica::open(parts.store.database(), *core.ledger_,
                                                       parts.entropy, *parts.replica));
  return std::unique_ptr<ReplicaSync>(
      new ReplicaSync(core, std::move(replica), clock_confirmation));
}

Status Core::ReplicaSync::try_to_start(const Now& now) {
  Status started =
      serve(Length::usual, now, [](const LockedTransaction&) { return Status(Done{}); });
  if (started) return started;
  const Code code = started.error().code;
  return code == Code::clock_behind || code == Code::ledger_rewritten ? started : Status(Done{});
}

Status Core::ReplicaSync::in_locked_transaction(Length length, const Now& now, const Work& work) {
  QUORATE_TRY(const LockedTransaction transaction, replica_->begin(settings_, length, now.wall_ms));
  stale_ |= transaction.stale;
  core_.store_.forget_transaction();
  Status done = work(transaction);
  core_.store_.forget_transaction();
  Status ended = replica_->end();
  if (!ended) {
    is_memory_durable_ = false;
    return ended;
  }
  if (done) is_memory_durable_ = true;
  return done;
}

Status Core::ReplicaSync::serve(Length length, const Now& now, const Work& work) {
  Status served =
      in_locked_transaction(length, now, [&](const LockedTransaction& transaction) -> Status {
        QUORATE_CHECK(prepare_to_serve(transaction, now));
        return work(transaction);
      });
  if (served) {
    served_at_ms_ = ticks(now);
  } else if (ticks(now) - served_at_ms_ >= replication::Replica::silent_ms) {
    // This replica has been out of sync for so long that the others may have ended the epoch of its
    // open shares.
    core_.parts_.custody.close_all_shares();
  }
  return served;
}

Status Core::ReplicaSync::prepare_to_serve(const LockedTransaction& transaction, const Now& now) {
  const bool sets_settings = !has_started_ && (transaction.may_set_settings || was_reloaded_);
  if (transaction.settings != settings_ && !sets_settings) {
    return fail(Code::busy,
                "this replica's policy, clients or `address` are not those in force at the node: "
                "give all replicas the same, and reload each");
  }
  QUORATE_CHECK(read_again(now));
  if (!has_started_) {
    QUORATE_CHECK(core_.begin_serving(now, confirmation_));
    has_started_ = true;
    ends_with_stop_ = false;
  }
  // Another replica may have recorded its stop. A start record must come next, because auditors
  // treat any other record after a stop as a forgery.
  if (ends_with_stop_) QUORATE_CHECK(write_start(now));
  // Loading the roots comes last because it may write. This is also where an idle replica drops the
  // shares of ended epochs.
  if (core_.roots_.are_old() || core_.ceremonies_.awaits_key() || core_.ceremonies_.are_keys_left())
    return core_.roots_.load(now);
  return Done{};
}

// Reloads the state that other replicas have changed, without writing. Anything that fails to load
// stays marked as stale.
Status Core::ReplicaSync::read_again(const Now& now) {
  if (stale_.ledger) QUORATE_CHECK(follow_ledger());
  // Signed changes are always stored with a ledger record, so a changed ledger may mean new
  // changes.
  if (std::exchange(stale_.ledger, false)) core_.policy_.mark_stale();
  QUORATE_CHECK(core_.policy_.refresh());
  if (std::exchange(stale_.trust, false)) {
    core_.trust_store_.read_again();
    // Verify the lists now, because a later locked transaction may have less time. A failure is
    // reported when the lists are next used.
    (void)core_.trust_store_.trusted();
    has_replica_changes_ = true;
  }
  if (stale_.roots) {
    core_.roots_.mark_old();
    core_.handovers_.read_again();
    QUORATE_CHECK(core_.ceremonies_.read_again(now.wall_ms));
    has_replica_changes_ = true;
  }
  stale_.roots = false;
  if (stale_.inbox && !QUORATE_PLANTED(inbox_not_reread)) QUORATE_CHECK(core_.pending_.load());
  stale_.inbox = false;
  if (stale_.cards) {
    QUORATE_CHECK(core_.cards_.load());
    has_replica_changes_ = true;  // a new node's card supplies its name for waiting proposals
  }
  stale_.cards = false;
  return Done{};
}

// Adopts the newest record time and the pruning horizon, and notes whether the ledger ends with a
// stop record.
Status Core::ReplicaSync::follow_ledger() {
  if (!has_started_) return Done{};  // `begin_serving()` reads the times and records a start
  QUORATE_TRY(const ledger::Tree tree, core_.ledger_->tree());
  if (tree.size > 0) {
    QUORATE_TRY(const ledger::Leaf last, core_.ledger_->leaf(tree.size - 1));
    core_.journal_.note_record_of(last.record.time_ms);
    ends_with_stop_ = std::holds_alternative<ledger::Stop>(last.record.body);
  }
  QUORATE_CHECK(core_.maintenance_.read_again());
  core_.journal_.set_horizon_ms(core_.maintenance_.horizon_ms());
  return Done{};
}

Status Core::ReplicaSync::write_start(const Now& now) {
  QUORATE_TRY(store::Transaction transaction, core_.store_.begin());
  QUORATE_CHECK(core_.record_start(now));
  QUORATE_CHECK(transaction.commit());
  ends_with_stop_ = false;
  return Done{};
}

Slots Core::ReplicaSync::handle(std::span<const ClientCall> calls, const Now& now,
                                std::vector<RsaWork>* deferred,
                                std::vector<PostponedStep>* postponed) {
  const bool is_long = std::ranges::any_of(calls, [&](const ClientCall& incoming) {
    return is_long_step(incoming) && !core_.clients_.is_guest(incoming.client);
  });
  Slots slots;
  std::vector<RsaWork> rsa_work;
  std::vector<PostponedStep> waiting;
  const Status served =
      serve(is_long ? Length::ceremony : Length::usual, now, [&](const LockedTransaction&) {
        slots = core_.answer_all(calls, now, deferred != nullptr ? &rsa_work : nullptr,
                                 postponed != nullptr ? &waiting : nullptr);
        return Status(Done{});
      });
  if (served) {
    if (deferred != nullptr) std::ranges::move(rsa_work, std::back_inserter(*deferred));
    if (postponed != nullptr) std::ranges::move(waiting, std::back_inserter(*postponed));
    return slots;
  }
  Slots refusals(calls.size());
  for (std::size_t index = 0; index < calls.size(); ++index) {
    // A validation that has started responds when it ends, and must not get a second response here.
    const bool has_begun =
        !slots.empty() && !slots[index] && std::holds_alternative<Validate>(calls[index].call);
    if (!has_begun) refusals[index] = answer_unserved(calls[index], served.error(), now);
  }
  return refusals;
}

std::optional<Answer> Core::ReplicaSync::handle_acme(const ClientCall& incoming, const Now& now) {
  return std::move(handle({&incoming, 1}, now, nullptr, nullptr).front());
}

// Builds the response to a call that this replica could not serve. A `Describe` learns the reason,
// but no state that a database failover could still undo.
Answer Core::ReplicaSync::answer_unserved(const ClientCall& incoming, const Error& reason,
                                          const Now& now) const {
  if (core_.clients_.is_guest(incoming.client)) {
    // Guests do not get the real message, because it names database servers and replicas.
    return Refused{
        refusal({reason.code, "this node can't serve requests now; its operator can see why"})};
  }
  // Avoid `rolled_back`, which makes a leader abandon the ceremony. This ceremony can continue once
  // the database is back.
  if (reason.code == Code::rolled_back && std::holds_alternative<CeremonyCall>(incoming.call))
    return Refused{refusal({Code::ledger_unavailable, reason.message})};
  const auto* const call = std::get_if<Describe>(&incoming.call);
  // Older clients get a refusal, because they would read an empty root list as a node without
  // roots.
  if (call == nullptr || !call->with_replicas) return Refused{refusal(reason)};
  Description description = core_.describer_.describe_from_memory(incoming.client, *call, now);
  if (!is_memory_durable_) description.roots.clear();
  description.health = health_unserved(reason, now);
  return description;
}

wire::Health Core::ReplicaSync::health_unserved(const Error& reason, const Now& now) const {
  wire::Health out{now.wall_ms / 1000, replica_->faults()};
  if (wire::refusing(out.faults, "") == nullptr) {
    const Error cause = refusal(reason).error;
    out.faults.insert(out.faults.begin(), {cause.code, "", cause.message, true});
  }
  out.replicas = replica_->all();
  return out;
}

void Core::ReplicaSync::add_health(wire::Health& health, const Describe& call) const {
  for (wire::HealthFault& fault : replica_->faults()) health.faults.push_back(std::move(fault));
  if (call.with_replicas) health.replicas = replica_->all();
}

wire::Health Core::ReplicaSync::report_health(const Now& now) {
  wire::Health out;
  const Status served = serve(Length::usual, now, [&](const LockedTransaction&) {
    out = core_.health_.report(now);
    return Status(Done{});
  });
  if (!served) return health_unserved(served.error(), now);
  add_health(out, {.with_replicas = true});
  return out;
}

bool Core::ReplicaSync::maintain(const Now& now) {
  const Maintenance::Time time = time_for_maintenance(now);
  if (!has_started_ || !core_.maintenance_.is_due(time)) return false;
  bool has_worked = false;
  bool is_more_due = false;
  const Status served = serve(Length::usual, now, [&](const LockedTransaction& transaction) {
    has_worked = transaction.is_keeper;
    if (has_worked) {
      is_more_due = core_.work_on_maintenance(now);
    } else {
      core_.maintenance_.watch(time);
    }
    return Status(Done{});
  });
  if (served && has_worked) return is_more_due;
  core_.maintenance_.stand_by(time);
  return false;
}

// A replica that may not serve must not write, so it raises an alarm instead of recording its stop.
Status Core::ReplicaSync::stop(const Now& now) {
  if (!has_started_) return Done{};
  bool may_write = false;
  Status stopped = serve(Length::usual, now, [&](const LockedTransaction&) {
    may_write = true;
    return core_.record_stop(now);
  });
  if (stopped || may_write) return stopped;
  core_.alarms_.push_back("the stop is not recorded: " + stopped.error().message);
  return Done{};
}

Status Core::ReplicaSync::take_policy(PolicyFiles files, const config::NodeConfig& config,
                                      const Now& now) {
  const encoding::Hash next = hash_of_settings(files.policy, files.pinned_keys, config);
  if (!has_started_) {
    QUORATE_CHECK(core_.policy_.take_unrecorded(std::move(files)));
    settings_ = next;
    was_reloaded_ = true;
    return Done{};
  }
  PolicyFiles before = core_.policy_.files();
  const encoding::Hash hash_before = settings_;
  Status reloaded = in_locked_transaction(
      Length::usual, now, [&](const LockedTransaction& transaction) -> Status {
        if (transaction.settings == settings_) {
          QUORATE_CHECK(prepare_to_serve(transaction, now));
          settings_ = next;
          return core_.policy_.take(std::move(files), [this] { return set_settings(); }, now);
        }
        QUORATE_CHECK(read_again(now));
        QUORATE_CHECK(core_.policy_.take_unrecorded(std::move(files)));
        settings_ = next;
        // This replica's old policy was not the one in force, so it cannot record a policy change.
        // If the new settings differ from the node's, it records a start, which names the whole
        // policy.
        return transaction.settings == next ? Status(Done{}) : write_start(now);
      });
  if (reloaded) return reloaded;
  // Restore the old settings. If the commit took effect despite the error, this replica now differs
  // from the node, and refuses calls with that reason.
  settings_ = hash_before;
  QUORATE_CHECK(core_.policy_.take_unrecorded(std::move(before)));
  return reloaded;
}

}  // namespace quorate::node
