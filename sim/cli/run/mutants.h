// The planted bugs, and whether the swarm finds each of them by the promise that it breaks.
//
// What each bug is. script/docs makes docs/contributing/planted-bugs.md of this list.
//
// - nonce_kept_after_use: a nonce pair leaves the pool a second after its answer, not before it,
//   and is not written down as spent
// - nonces_on_disk: the pool is written into the database whenever pairs are made, and read back at
//   a start; nothing is written down as spent
// - late_commit: answers leave while their transaction is still open; it is committed before the
//   next asks are handled
// - rollback_journal: the database runs on `journal_mode=DELETE`, `synchronous=FULL`, without
//   exclusive locking
// - synchronous_normal: the database runs on WAL with `synchronous=NORMAL`
// - unchecked_journal_mode: no exclusive locking is asked for, and the answer to `journal_mode=WAL`
//   is ignored: a VFS without shared memory answers `delete`
// - reopen_after_failed_sync: after a sync that failed the same file is closed, opened again and
//   used
// - unchecked_threshold: a deal may hold more commitments than t
// - unchecked_possession: a deal's proof of possession may be wrong
// - transcript_without_deals: the transcript leaves out the deals, and the sums that follow from
//   them
// - confirmed_by_threshold: a certificate with the confirms of t members makes a root active
// - unstored_share: a member confirms while its new share is in memory only, and stores it when the
//   epoch becomes active
// - blame_last: when a signature fails, whoever answered last is convicted
// - blame_nobody: no partial is ever checked: the same members are asked again
// - convicts_unsigned: a wrong partial is evidence, whether or not its identity signature holds
// - unchecked_path: a wrong partial of a brief answer is evidence, whether or not its path leads to
//   the signed root
// - blames_by_named_r: a node that named a wrong R is convicted
// - refuser_left_out: a node that refuses another's bad commitment is left out, and nobody
//   remembers whose it was
// - no_reconnect: a node whose connection broke once is never asked again
// - extra_byte: asked a second time for one request, a node signs a byte more
// - binding_without_commitments: the binding factors leave out the list of commitments
// - any_signer: index 0, a repeated index and an index that is not a member's may sign
// - identity_point: the identity parses as a point
// - unchecked_partial: custody computes wrong partials, and the node sends them unchecked
// - trusted_keyid: a signature's `keyid` decides which root vouches, whichever root's key made it
// - roots_as_operators: two roots of one operator count as two operators
// - truncated_request_id: an approval is bound to the first byte of a request's id
// - unchecked_clock: the node judges by its clock alone, however far that was set back
// - forgetful_audit: an audit forgets what it pulled before, and what others cosigned
// - receipt_before_commit: a receipt is made before its batch is committed, and given out although
//   the commit failed
// - session_freed_early: the coordinator frees a session when its time is over, and a late answer
//   meets it
// - deadline_per_byte: the deadline of an incoming frame begins anew with every byte
// - order_by_address: the order of equal candidates depends on where they lie in memory
// - hidden_clock: the time in a record depends on a clock of the machine's own
// - no_backoff: a node that is busy is asked again at once
// - limits_by_wall_clock: the node's limits count by the wall clock
// - refresh_with_constant: a refresh's deal may have t commitments, and the constant counts
// - old_share_keys_kept: share keys of older epochs stay in the HSM
// - share_destroyed_at_confirm: the old share's key goes at the confirm, before there is a
//   certificate
// - old_epoch_with_new_share: after a start between confirm and certificate the node signs the old
//   epoch with the new share
// - unchecked_dealt_constant: what a dealer reshares is not compared with its share in the base
// - unchecked_eviction: any certificate that leaves a node out takes its share
// - key_destroyed_early: the importer destroys the key as soon as it has the certificate
// - short_reshare_coefficients: an RSA reshare draws coefficients of 8 bits
// - approval_binds: a node demands the entries of a list that it only approved
// - holders_uncounted: `revoke` ends with 0 however few members hold the list
// - keeper_ends_root: a keeper may revoke an administrator, or a root's key
// - no_room_for_people: certificates may fill the whole list
// - retiring_stops_crl: a root that is being retired signs no CRL
// - fork_unmerged: `revoke` takes any newest list for its own
// - holder_of_any_epoch: a member that has left the root counts as a holder
// - timer_adds: a profile's `adds` is ignored
// - ledgers_read_early: ledgers are read before the person is listed
// - ledger_gap_ignored: `revoke` ends with 0 however few ledgers it read
// - one_ledger_decides: one ledger is enough to say whose a certificate is
// - lists_not_handed_over: a hand-over drops the lists
// - names_not_handed_over: a hand-over drops the released names
// - retirement_not_handed_over: a hand-over drops the retirements
// - note_at_deal: an old member gives its note while it still signs
// - stayers_do_not_wait: only newcomers wait for a hand-over
// - waiting_gives_note: a member that waits deals, and gives a note
// - one_note_vouches: one note is enough to bring a revocation root
// - no_late_takeover: a hand-over can't be finished in a later epoch
// - two_full_lists: a renewal begins no batch for another root's certificates
// - clock_drops_entries: a node keeps no list whose entries seem to have ended
// - clock_blocks_lists: no list may be issued before one of a wrong clock
// - crl_without_batch: a CRL leaves out the certificates in batches
// - crl_number_falls: a CRL's number ignores the mark of a wrong clock
// - stamp_unchecked: a node looks and signs for an ACME order that it did not stamp
// - sighting_unbound: a validation result's signature covers neither the order nor the place
// - own_sighting_unchecked: a node signs on the validation results of other members alone
// - witness_twice: a witness that stands twice counts twice
// - jwk_unchecked: any account key may finalize an order
// - finalize_url_unchecked: a finalize request serves for any order of its account
// - csr_subset: a CSR may lack names of its order
// - statement_not_rebuilt: the statement is not compared with the one that follows from order and
//   CSR
// - proof_by_prefix: a page that begins with the token is the proof, whatever account it names
// - redirect_unchecked: a redirect may lead to any path and host
// - resolved_twice: a node checks a host's address, resolves it again, and connects to the second
//   answer
// - caa_fails_open: a CAA query that fails allows the order
// - revoker_unchecked: any key may revoke a certificate
// - serials_survive_rollback: a serial stays taken in memory after its transaction was rolled back
// - prunes_by_clock: rows are pruned by the clock, not by the horizon
// - horizon_forgotten: every start lowers the horizon to the clock, as only `--accept-clock` may
// - segment_not_synced: a segment's leaves are written under their final name, and never synced
// - rows_deleted_first: a segment's rows are deleted before its files are durable
// - unproved_connection: a replica does not compare the database with its proof file
// - serves_before_proofs: a replica serves before all others have given their proofs
// - shows_without_turn: a turn that has only read does not commit, so it shows what no standby has
// - hello_outside_turn: a step of a ceremony holds the lock only while it writes
// - bucket_cached: a replica keeps rate limits in memory from one turn to the next
// - revoked_approver_counts: the approval of a revoked person counts. It takes approvals and
//   revocation in one run
// - revoked_account_orders: a revoked ACME account gets certificates. It takes ACME and revocation
// - inbox_not_reread: a replica does not read the pending requests that another has stored. It
//   takes replicas and approvals
// - any_operator_agrees: a node signs a change for any member of `operators`, not only for its own
// - first_rival_wins: of two entries with one number, a node applies the one that came first
// - changes_not_handed_over: a new member drops the changes that a hand-over brings
// - claim_forgotten: a node does not remember which claim it has signed for an invitation
// - bundle_without_operator: a following node signs a trust bundle without its own operator
// - proposer_unchecked: another operator can take the proposer's place in a request that waits
// - founded_by_threshold: a set-up goes on after t approvals of the first change, not after all
//
// Some of these need an explanation:
//
// - `convicts_unsigned`, `unchecked_path`, `blames_by_named_r` and `refuser_left_out`: each takes a
//   rare lie, since a liar draws one of many strategies. So `mutants` gives their runs one liar
//   with the strategy that the table names, and the seed draws the rest. That shows that the oracle
//   sees them, not how soon an ordinary swarm would. `refuser_left_out` also takes fewer than 2t
//   nodes, and a brief request after all has healed with the liar in its first session.
// - `reopen_after_failed_sync`: it takes a commit whose sync fails. If only the emptying of the log
//   fails, SQLite keeps the log and copies all of it again, so nothing is lost even with the bug.
//   The workload `years` plays both cases.
// - `transcript_without_deals`: leaving t, the order of members or the kind out of the transcript
//   would do no harm, because the ceremony's id is a hash over all three. But without the deals,
//   two members can confirm two different keys with signatures over the same transcript.
// - `unchecked_possession`: a rogue key succeeds only if at most t-1 honest members remain. So in
//   some runs the adversary has more nodes than the quorum can spare, though never t. It may then
//   stop everything, and no liveness is promised, but it must not be able to forge.
// - `any_signer`: an honest node's answer in such a session uses fresh nonces, so P1a finds
//   nothing. P6 catches it, because an honest node must not join such a session at all.
// - `truncated_request_id`: with eight bytes, an attacker would need 2^64 tries. With one byte, the
//   same mistake is found in 256.
// - `unchecked_clock`: the oracle goes by the node's own records, so a request that expired before
//   the node's last record must stay expired. A node that has recorded nothing since its clock went
//   wrong can't know better, with or without the bug.
// - `forgetful_audit`: a starting node does not compare its ledger with what others cosigned. That
//   is the audit's job, so the bug is there.
// - `deadline_per_byte`: this is in the TLS connection, which the simulator replaces with its own
//   links. So the connection's own test catches it.
// - `limits_by_wall_clock`: a limit that a wrong clock keeps in force disappears at the next start,
//   and whoever corrects a clock often restarts the node too. That would hide the bug. So P5 also
//   requires that nobody is refused who stays within a limit, measured by the time that the node
//   has been running.
//
// One bug can't be planted in a core: two processes that share a pool of nonces. A test host can
// play that with node/custody/planted.h, and also a machine that is resumed from a memory image.

#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crypto/base/plant.h"
#include "sim/cli/run/swarm.h"

namespace quorate::sim {

struct Mutant {
  plant::Bug bug;
  std::set<std::string> properties;  // any of which is a catch
  std::string where;                 // empty: the swarm finds it; otherwise who does
  // The strategy of the one liar that its runs have, where few seeds would draw what it takes.
  // Empty: liars and strategies are as the seed draws them.
  std::string liar{};
};

const std::vector<Mutant>& mutants();

struct MutantResult {
  const Mutant* mutant;
  std::uint64_t seeds = 0;        // until it was caught; or all that were tried
  std::optional<Seed> caught_by;  // nothing: it got away
  std::string property;
  std::string what;
};

struct MutantOptions {
  std::uint64_t max_seeds = 2000;
  unsigned jobs = 1;
  std::set<std::string> without_kinds;  // of faults: what gets away then is seen by them alone
  // About once a second.
  std::function<void(const Mutant& mutant, const SwarmReport& interim)> watch{};
};

// One after the other. `progress` is told of each result.
std::vector<MutantResult> try_mutants(const std::vector<Mutant>& which,
                                      const MutantOptions& options,
                                      const std::function<void(const MutantResult&)>& progress);

}  // namespace quorate::sim
