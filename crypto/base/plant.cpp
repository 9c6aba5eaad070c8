#include "crypto/base/plant.h"

#include <algorithm>
#include <array>

namespace quorate::plant {
namespace {

struct Named {
  Bug bug;
  std::string_view name;
  std::string_view former = name;
};

constexpr auto all = std::to_array<Named>({
    {Bug::nonce_kept_after_use, "nonce_kept_after_use", "B01"},
    {Bug::nonces_on_disk, "nonces_on_disk", "B02"},
    {Bug::late_commit, "late_commit", "B04"},
    {Bug::rollback_journal, "rollback_journal", "B05"},
    {Bug::synchronous_normal, "synchronous_normal", "B06"},
    {Bug::unchecked_journal_mode, "unchecked_journal_mode", "B07"},
    {Bug::reopen_after_failed_sync, "reopen_after_failed_sync", "B08"},
    {Bug::unchecked_threshold, "unchecked_threshold", "B09"},
    {Bug::unchecked_possession, "unchecked_possession", "B10"},
    {Bug::transcript_without_deals, "transcript_without_deals", "B11"},
    {Bug::confirmed_by_threshold, "confirmed_by_threshold", "B12"},
    {Bug::unstored_share, "unstored_share", "B15"},
    {Bug::blame_last, "blame_last", "B17"},
    {Bug::blame_nobody, "blame_nobody", "B18"},
    {Bug::no_reconnect, "no_reconnect", "B19"},
    {Bug::extra_byte, "extra_byte", "B20"},
    {Bug::binding_without_commitments, "binding_without_commitments", "B21"},
    {Bug::any_signer, "any_signer", "B22"},
    {Bug::identity_point, "identity_point", "B23"},
    {Bug::unchecked_partial, "unchecked_partial", "B24"},
    {Bug::trusted_keyid, "trusted_keyid", "B26"},
    {Bug::roots_as_operators, "roots_as_operators", "B27"},
    {Bug::truncated_request_id, "truncated_request_id", "B28"},
    {Bug::unchecked_clock, "unchecked_clock", "B29"},
    {Bug::forgetful_audit, "forgetful_audit", "B30"},
    {Bug::receipt_before_commit, "receipt_before_commit", "B31"},
    {Bug::session_freed_early, "session_freed_early", "B32"},
    {Bug::deadline_per_byte, "deadline_per_byte", "B33"},
    {Bug::order_by_address, "order_by_address", "B34"},
    {Bug::hidden_clock, "hidden_clock", "B35"},
    {Bug::no_backoff, "no_backoff", "B36"},
    {Bug::limits_by_wall_clock, "limits_by_wall_clock", "B37"},
    {Bug::refresh_with_constant, "refresh_with_constant", "B13"},
    {Bug::old_share_keys_kept, "old_share_keys_kept", "B14"},
    {Bug::share_destroyed_at_confirm, "share_destroyed_at_confirm", "B16"},
    {Bug::old_epoch_with_new_share, "old_epoch_with_new_share", "B25"},
    {Bug::unchecked_dealt_constant, "unchecked_dealt_constant", "B38"},
    {Bug::unchecked_eviction, "unchecked_eviction", "B39"},
    {Bug::key_destroyed_early, "key_destroyed_early", "B40"},
    {Bug::approval_binds, "approval_binds"},
    {Bug::holders_uncounted, "holders_uncounted"},
    {Bug::keeper_ends_root, "keeper_ends_root"},
    {Bug::no_room_for_people, "no_room_for_people"},
    {Bug::retiring_stops_crl, "retiring_stops_crl"},
    {Bug::fork_unmerged, "fork_unmerged"},
    {Bug::holder_of_any_epoch, "holder_of_any_epoch"},
    {Bug::timer_adds, "timer_adds"},
    {Bug::ledgers_read_early, "ledgers_read_early"},
    {Bug::ledger_gap_ignored, "ledger_gap_ignored"},
    {Bug::one_ledger_decides, "one_ledger_decides"},
    {Bug::lists_not_handed_over, "lists_not_handed_over"},
    {Bug::names_not_handed_over, "names_not_handed_over"},
    {Bug::retirement_not_handed_over, "retirement_not_handed_over"},
    {Bug::note_at_deal, "note_at_deal"},
    {Bug::stayers_do_not_wait, "stayers_do_not_wait"},
    {Bug::waiting_gives_note, "waiting_gives_note"},
    {Bug::one_note_vouches, "one_note_vouches"},
    {Bug::no_late_takeover, "no_late_takeover"},
    {Bug::two_full_lists, "two_full_lists"},
    {Bug::clock_drops_entries, "clock_drops_entries"},
    {Bug::clock_blocks_lists, "clock_blocks_lists"},
    {Bug::crl_without_batch, "crl_without_batch"},
    {Bug::crl_number_falls, "crl_number_falls"},
    {Bug::short_reshare_coefficients, "short_reshare_coefficients"},
    {Bug::stamp_unchecked, "stamp_unchecked"},
    {Bug::sighting_unbound, "sighting_unbound"},
    {Bug::own_sighting_unchecked, "own_sighting_unchecked"},
    {Bug::witness_twice, "witness_twice"},
    {Bug::jwk_unchecked, "jwk_unchecked"},
    {Bug::finalize_url_unchecked, "finalize_url_unchecked"},
    {Bug::csr_subset, "csr_subset"},
    {Bug::statement_not_rebuilt, "statement_not_rebuilt"},
    {Bug::proof_by_prefix, "proof_by_prefix"},
    {Bug::redirect_unchecked, "redirect_unchecked"},
    {Bug::resolved_twice, "resolved_twice"},
    {Bug::caa_fails_open, "caa_fails_open"},
    {Bug::revoker_unchecked, "revoker_unchecked"},
    {Bug::serials_survive_rollback, "serials_survive_rollback"},
    {Bug::prunes_by_clock, "prunes_by_clock"},
    {Bug::horizon_forgotten, "horizon_forgotten"},
    {Bug::segment_not_synced, "segment_not_synced"},
    {Bug::rows_deleted_first, "rows_deleted_first"},
    {Bug::convicts_unsigned, "convicts_unsigned"},
    {Bug::unchecked_path, "unchecked_path"},
    {Bug::blames_by_named_r, "blames_by_named_r"},
    {Bug::refuser_left_out, "refuser_left_out"},
    {Bug::unproved_connection, "unproved_connection"},
    {Bug::serves_before_proofs, "serves_before_proofs"},
    {Bug::shows_without_turn, "shows_without_turn"},
    {Bug::hello_outside_turn, "hello_outside_turn"},
    {Bug::bucket_cached, "bucket_cached"},
    {Bug::revoked_approver_counts, "revoked_approver_counts"},
    {Bug::revoked_account_orders, "revoked_account_orders"},
    {Bug::inbox_not_reread, "inbox_not_reread"},
    {Bug::any_operator_agrees, "any_operator_agrees"},
    {Bug::first_rival_wins, "first_rival_wins"},
    {Bug::changes_not_handed_over, "changes_not_handed_over"},
    {Bug::claim_forgotten, "claim_forgotten"},
    {Bug::bundle_without_operator, "bundle_without_operator"},
    {Bug::proposer_unchecked, "proposer_unchecked"},
    {Bug::founded_by_threshold, "founded_by_threshold"},
    {Bug::canary, "canary"},
});

Bug planted = Bug::none;  // NOLINT(*-avoid-non-const-global-variables): of the whole process

}  // namespace

std::optional<Bug> bug_named(std::string_view name) {
  const auto* const found = std::find_if(all.begin(), all.end(), [&](const Named& entry) {
    return entry.name == name || entry.former == name;
  });
  return found == all.end() ? std::nullopt : std::optional(found->bug);
}

std::string_view name(Bug bug) {
  const auto* const found =
      std::find_if(all.begin(), all.end(), [&](const Named& entry) { return entry.bug == bug; });
  return found == all.end() ? "none" : found->name;
}

// These are defined even without `QUORATE_PLANT`, because the simulator's group implementation
// always calls `is_planted()`. No release program links this file.
void plant(Bug bug) { planted = bug; }
bool is_planted(Bug bug) { return planted == bug; }

}  // namespace quorate::plant
