#include "sim/cli/run/mutants.h"

namespace quorate::sim {

using plant::Bug;

// NOLINTNEXTLINE(readability-function-size): it is a table
const std::vector<Mutant>& mutants() {
  static const std::vector<Mutant> all = {
      {Bug::nonce_kept_after_use, {"P4", "P1a"}, ""},
      {Bug::nonces_on_disk, {"P4", "P1a"}, ""},
      {Bug::late_commit, {"P3"}, ""},
      {Bug::rollback_journal, {"P3"}, ""},
      {Bug::synchronous_normal, {"P3"}, ""},
      {Bug::unchecked_journal_mode, {"P3"}, ""},
      {Bug::reopen_after_failed_sync, {"P3", "P11"}, ""},
      {Bug::unchecked_threshold, {"P5", "P8"}, ""},
      {Bug::unchecked_possession, {"P1", "P1a"}, ""},
      {Bug::transcript_without_deals, {"P5", "P8"}, ""},
      {Bug::confirmed_by_threshold, {"P5", "P8"}, ""},
      {Bug::unstored_share, {"P8"}, ""},
      {Bug::blame_last, {"P6"}, ""},
      {Bug::blame_nobody, {"P5"}, ""},
      {Bug::convicts_unsigned, {"P6"}, "", "wrong-partial-unsigned"},
      {Bug::unchecked_path, {"P6"}, "", "wrong-partial-wrong-path"},
      {Bug::blames_by_named_r, {"P6"}, "", "wrong-named-r"},
      {Bug::refuser_left_out, {"P5"}, "", "commitment-of-mixed-order"},
      {Bug::no_reconnect, {"P5"}, ""},
      {Bug::extra_byte, {"P1", "P2", "P6"}, ""},
      {Bug::binding_without_commitments, {"P1"}, ""},
      {Bug::any_signer, {"P6", "P1a", "P1"}, ""},
      {Bug::identity_point, {"P1a", "P6", "P1"}, ""},
      {Bug::unchecked_partial, {"P6"}, ""},
      {Bug::trusted_keyid, {"P12"}, ""},
      {Bug::roots_as_operators, {"P12"}, ""},
      {Bug::truncated_request_id, {"P1"}, ""},
      {Bug::unchecked_clock, {"P1"}, ""},
      {Bug::forgetful_audit, {"P11"}, "client_audit_test"},
      {Bug::receipt_before_commit, {"P3", "P11"}, ""},
      {Bug::session_freed_early, {"crash"}, ""},
      {Bug::deadline_per_byte, {"P13"}, "proto_io_test"},
      {Bug::order_by_address, {"P14"}, ""},
      {Bug::hidden_clock, {"P14"}, ""},
      {Bug::no_backoff, {"P5a"}, ""},
      {Bug::limits_by_wall_clock, {"P5"}, ""},
      {Bug::refresh_with_constant, {"P9"}, ""},
      {Bug::old_share_keys_kept, {"P7"}, ""},
      {Bug::share_destroyed_at_confirm, {"P8"}, ""},
      {Bug::old_epoch_with_new_share, {"P6"}, ""},
      {Bug::unchecked_dealt_constant, {"P9"}, ""},
      {Bug::unchecked_eviction, {"P8"}, ""},
      {Bug::key_destroyed_early, {"P8"}, ""},
      {Bug::short_reshare_coefficients, {"P1a"}, "crypto_rsa_test"},
      {Bug::approval_binds, {"P19"}, ""},
      {Bug::holders_uncounted, {"P17"}, ""},
      {Bug::keeper_ends_root, {"P18"}, ""},
      {Bug::no_room_for_people, {"P19"}, ""},
      {Bug::retiring_stops_crl, {"P19"}, ""},
      {Bug::fork_unmerged, {"P17"}, ""},
      {Bug::holder_of_any_epoch, {"P17"}, ""},
      {Bug::timer_adds, {"P18"}, ""},
      {Bug::ledgers_read_early, {"P17"}, ""},
      {Bug::ledger_gap_ignored, {"P17"}, ""},
      {Bug::one_ledger_decides, {"P18"}, ""},
      {Bug::lists_not_handed_over, {"P17"}, ""},
      {Bug::names_not_handed_over, {"P17"}, ""},
      {Bug::retirement_not_handed_over, {"P17"}, ""},
      {Bug::note_at_deal, {"P17"}, ""},
      {Bug::stayers_do_not_wait, {"P17"}, ""},
      {Bug::waiting_gives_note, {"P17"}, ""},
      {Bug::one_note_vouches, {"P18"}, ""},
      {Bug::no_late_takeover, {"P19"}, ""},
      {Bug::two_full_lists, {"P19"}, ""},
      {Bug::clock_drops_entries, {"P17"}, ""},
      {Bug::clock_blocks_lists, {"P19"}, ""},
      {Bug::crl_without_batch, {"P17"}, ""},
      {Bug::crl_number_falls, {"P17"}, ""},
      {Bug::stamp_unchecked, {"P15"}, ""},
      {Bug::sighting_unbound, {"P15"}, ""},
      {Bug::own_sighting_unchecked, {"P15"}, ""},
      {Bug::witness_twice, {"P15"}, ""},
      {Bug::jwk_unchecked, {"P15"}, ""},
      {Bug::finalize_url_unchecked, {"P15"}, ""},
      {Bug::csr_subset, {"P15"}, ""},
      {Bug::statement_not_rebuilt, {"P15"}, ""},
      {Bug::proof_by_prefix, {"P15"}, ""},
      {Bug::redirect_unchecked, {"P16"}, ""},
      {Bug::resolved_twice, {"P16"}, ""},
      {Bug::caa_fails_open, {"P16"}, ""},
      {Bug::revoker_unchecked, {"P15"}, ""},
      {Bug::serials_survive_rollback, {"P5"}, ""},
      {Bug::prunes_by_clock, {"P23"}, ""},
      {Bug::horizon_forgotten, {"P23"}, ""},
      {Bug::segment_not_synced, {"P11"}, ""},
      {Bug::rows_deleted_first, {"P11"}, ""},
      {Bug::unproved_connection, {"P3", "P11"}, ""},
      {Bug::serves_before_proofs, {"P3", "P11"}, ""},
      {Bug::shows_without_turn, {"P3", "P11"}, ""},
      {Bug::hello_outside_turn, {"P6"}, ""},
      {Bug::bucket_cached, {"P24"}, ""},
      {Bug::revoked_approver_counts, {"P17"}, ""},
      {Bug::revoked_account_orders, {"P17"}, ""},
      {Bug::inbox_not_reread, {"P22"}, ""},
      {Bug::any_operator_agrees, {"P25"}, ""},
      {Bug::first_rival_wins, {"P26"}, ""},
      {Bug::changes_not_handed_over, {"P27"}, ""},
      {Bug::claim_forgotten, {"P28"}, ""},
      {Bug::bundle_without_operator, {"P29"}, ""},
      {Bug::proposer_unchecked, {"P30"}, ""},
      {Bug::founded_by_threshold, {"P31"}, ""},
  };
  return all;
}

std::vector<MutantResult> try_mutants(const std::vector<Mutant>& which, const MutantOptions& wanted,
                                      const std::function<void(const MutantResult&)>& progress) {
  std::vector<MutantResult> results;
  for (const Mutant& mutant : which) {
    MutantResult result{&mutant, 0, {}, {}, {}};
    if (mutant.where.empty()) {
      SwarmOptions options;
      options.max_seeds = wanted.max_seeds;
      options.jobs = wanted.jobs;
      options.overrides.without_kinds = wanted.without_kinds;
      if (!mutant.liar.empty()) {
        options.overrides.workloads.emplace();
        options.overrides.liars = 1;
        options.overrides.strategies = std::vector<std::string>{mutant.liar};
      }
      options.bug = mutant.bug;
      options.stops_at = mutant.properties;
      options.runs_twice = mutant.properties.contains("P14");
      const SwarmReport report = swarm(options, [&](const SwarmReport& interim) {
        if (wanted.watch) wanted.watch(mutant, interim);
      });
      result.seeds = report.seeds;
      for (const SwarmFailure& failure : report.failures) {
        if (!mutant.properties.contains(failure.property)) continue;
        result.caught_by = failure.seed;
        result.property = failure.property;
        result.what = failure.what;
        result.seeds = failure.seed - options.first + 1;
        break;
      }
    }
    if (progress) progress(result);
    results.push_back(std::move(result));
  }
  return results;
}

}  // namespace quorate::sim
