// Deliberate bugs that can be switched on to prove that the simulator detects them. Each is written
// at the place where a programmer could make that mistake, usually in one line:
//
//   if (QUORATE_PLANTED(no_backoff)) return 0;
//
// A longer bug has its body in the module's planted.h, to keep the real code readable:
//
//   QUORATE_IF_PLANTED(nonces_on_disk, Planted::save_nonces(*this));
//
// Without -DQUORATE_PLANT=ON, the first macro is the constant `false`, the second does nothing, and
// the planted.h files are empty. A release therefore contains none of the bugs.
// docs/contributing/planted-bugs.md describes each bug and the property that catches it.

#pragma once

#include <optional>
#include <string_view>

#include "planting.h"

namespace quorate::plant {

enum class Bug {
  none,
  nonce_kept_after_use,
  nonces_on_disk,
  late_commit,
  rollback_journal,
  synchronous_normal,
  unchecked_journal_mode,
  reopen_after_failed_sync,
  unchecked_threshold,
  unchecked_possession,
  transcript_without_deals,
  confirmed_by_threshold,
  unstored_share,
  blame_last,
  blame_nobody,
  no_reconnect,
  extra_byte,
  binding_without_commitments,
  any_signer,
  identity_point,
  unchecked_partial,
  trusted_keyid,
  roots_as_operators,
  truncated_request_id,
  unchecked_clock,
  forgetful_audit,
  receipt_before_commit,
  session_freed_early,
  deadline_per_byte,
  order_by_address,
  hidden_clock,
  no_backoff,
  limits_by_wall_clock,
  refresh_with_constant,
  old_share_keys_kept,
  share_destroyed_at_confirm,
  old_epoch_with_new_share,
  unchecked_dealt_constant,
  unchecked_eviction,
  key_destroyed_early,
  approval_binds,
  holders_uncounted,
  keeper_ends_root,
  no_room_for_people,
  retiring_stops_crl,
  fork_unmerged,
  holder_of_any_epoch,
  timer_adds,
  ledgers_read_early,
  ledger_gap_ignored,
  one_ledger_decides,
  lists_not_handed_over,
  names_not_handed_over,
  retirement_not_handed_over,
  note_at_deal,
  stayers_do_not_wait,
  waiting_gives_note,
  one_note_vouches,
  no_late_takeover,
  two_full_lists,
  clock_drops_entries,
  clock_blocks_lists,
  crl_without_batch,
  crl_number_falls,
  short_reshare_coefficients,
  stamp_unchecked,
  sighting_unbound,
  own_sighting_unchecked,
  witness_twice,
  jwk_unchecked,
  finalize_url_unchecked,
  csr_subset,
  statement_not_rebuilt,
  proof_by_prefix,
  redirect_unchecked,
  resolved_twice,
  caa_fails_open,
  revoker_unchecked,
  serials_survive_rollback,
  prunes_by_clock,
  horizon_forgotten,
  segment_not_synced,
  rows_deleted_first,
  convicts_unsigned,
  unchecked_path,
  blames_by_named_r,
  refuser_left_out,
  unproved_connection,
  serves_before_proofs,
  shows_without_turn,
  hello_outside_turn,
  bucket_cached,
  revoked_approver_counts,
  revoked_account_orders,
  inbox_not_reread,
  any_operator_agrees,
  first_rival_wins,
  changes_not_handed_over,
  claim_forgotten,
  bundle_without_operator,
  proposer_unchecked,
  founded_by_threshold,
  canary,  // a property that fails after an hour of virtual time
};

// Looks up a bug by name, or by the numeric alias (such as `B24`) that scripts and saved runs may
// use. Returns nullopt if there is no such bug.
std::optional<Bug> bug_named(std::string_view name);
std::string_view name(Bug bug);

#if QUORATE_PLANT
// Activates `bug` for the whole process, replacing any bug that was active.
void plant(Bug bug);
bool is_planted(Bug bug);
#define QUORATE_PLANTED(bug) (::quorate::plant::is_planted(::quorate::plant::Bug::bug))
#define QUORATE_IF_PLANTED(bug, ...) \
  do {                               \
    if (QUORATE_PLANTED(bug)) {      \
      __VA_ARGS__;                   \
    }                                \
  } while (false)
#else
#define QUORATE_PLANTED(bug) (false)
#define QUORATE_IF_PLANTED(bug, ...) static_cast<void>(0)
#endif

}  // namespace quorate::plant
