#include "proto/status/root_lifecycle.h"

#include <algorithm>
#include <map>
#include <set>

#include "crypto/rsa/resharing.h"
#include "platform/text/strings.h"
#include "proto/ceremony/format.h"
#include "proto/ceremony/proposal.h"

namespace quorate::status {
namespace {

using ceremony::format_minute;
using NameSet = std::set<std::string>;

// Of those that are not 0; the smaller of two in the middle.
std::uint64_t median(std::vector<std::uint64_t> values) {
  std::erase(values, std::uint64_t{0});
  std::ranges::sort(values);
  return values.empty() ? 0 : values[(values.size() - 1) / 2];
}

bool is_drill(const ceremony::TakenRetirement& accepted) {
  return accepted.retirement.what == ceremony::Retirement::What::drill;
}

std::string format_end(const ceremony::TakenRetirement& accepted, const std::string& root) {
  if (is_drill(accepted)) return " until " + format_minute(accepted.ends);
  if (accepted.ends != ceremony::ends_on_confirmation)
    return ", shares destroyed " + format_minute(accepted.ends);
  return ", according to a hand-over; those shares stay until their operators agree to `quorate "
         "root retire " +
         root + "`";
}

bool has_lost_share(const Holder& holder) {
  return holder.state == wire::RootState::share_missing ||
         holder.state == wire::RootState::rolled_back;
}

class LifecycleChecker {
 public:
  LifecycleChecker(const ceremony::EpochRecord& record, const std::vector<Holder>& holders,
                   std::uint64_t now_s)
      : record_(record), holders_(holders), now_s_(now_s) {
    for (const Holder& holder : holders) {
      if (holder.is_member) members_.push_back(&holder);
    }
  }

  Lifecycle run(bool is_imported) {
    run_state_.epoch = record_.members.epoch;
    run_state_.is_imported = is_imported;
    run_state_.state = state();
    if (is_imported)
      add_notice(Weight::note, NoticeCode::imported, "", std::string(imported_message));
    if (record_.origin() == ceremony::Origin::dealt)
      add_notice(Weight::note, NoticeCode::dealt, "", std::string(dealt_message));
    for (const Holder& holder : holders_) inspect(holder);
    if (run_state_.state != Lifecycle::State::removed) inspect_retirements();
    if (run_state_.state != Lifecycle::State::removed &&
        run_state_.state != Lifecycle::State::retired) {
      inspect_releases();
      inspect_refresh();
      inspect_age();
      inspect_reshares();
    }
    inspect_custody();
    std::ranges::stable_sort(run_state_.notices, {}, &Notice::weight);
    return std::move(run_state_);
  }

 private:
  bool is_one_node() const { return holders_.size() == 1; }

  void add_notice(Weight weight, Notice::AnyCode code, std::string node, std::string message) {
    run_state_.notices.push_back({weight, std::move(code), std::move(node), std::move(message)});
  }

  // Turned off once the members that are left could not sign.
  Lifecycle::State state() const {
    if (members_.empty()) return Lifecycle::State::removed;
    const std::size_t spare = is_one_node() ? 0 : members_.size() - record_.members.threshold;
    std::size_t retired = 0;
    std::size_t for_good = 0;
    std::size_t off = 0;
    for (const Holder* member : members_) {
      const bool is_retired = member->state == wire::RootState::retired;
      if (!is_retired && member->state != wire::RootState::retiring) continue;
      const auto is_final = [this](const ceremony::TakenRetirement& accepted) {
        return !is_drill(accepted) && !accepted.is_taken_back && accepted.retirement.from <= now_s_;
      };
      ++off;
      if (is_retired) ++retired;
      if (is_retired || std::ranges::any_of(member->lifecycle.retirements, is_final)) ++for_good;
    }
    if (retired > spare) return Lifecycle::State::retired;
    if (for_good > spare) return Lifecycle::State::retiring;
    return off > spare ? Lifecycle::State::drill : Lifecycle::State::active;
  }

  void inspect(const Holder& holder) {
    if (!holder.record || holder.state == wire::RootState::retired) return;
    const std::string& node_name = holder.name;
    const std::string repair =
        "`quorate root repair " + record_.root + " --lost " + node_name + "`";
    if (holder.lifecycle.forgotten_epoch != 0) {
      add_notice(Weight::alarm, NoticeCode::forgotten_epoch, node_name,
                 "AN EPOCH WAS CONFIRMED IN THE NAME OF " + node_name +
                     ", WHICH DOES NOT REMEMBER IT (epoch " +
                     std::to_string(holder.lifecycle.forgotten_epoch) +
                     "). If its database was restored from a backup: " + repair +
                     ". If not, somebody else has its identity key: reshare without it");
    }
    // Who has left the epoch since, or is behind, holds no signature up by waiting.
    if (holder.state == wire::RootState::handover_pending && holder.is_member &&
        holder.record == record_) {
      add_notice(
          is_one_node() ? Weight::broken : Weight::worn, holder.state, node_name,
          node_name +
              " waits for the hand-over of a reshare, and signs nothing until then: `quorate "
              "root handover " +
              record_.root + "`");
    }
    if (has_lost_share(holder)) {
      if (!holder.is_member || run_state_.state == Lifecycle::State::retired) return;
      add_notice(is_one_node() ? Weight::broken : Weight::worn, holder.state, node_name,
                 node_name +
                     (holder.state == wire::RootState::rolled_back
                          ? " runs on an old copy of its database: "
                          : " has lost its share: ") +
                     repair);
    } else if (!holder.is_member && holder.state != wire::RootState::removed &&
               is_newer(record_, *holder.record)) {
      add_notice(
          Weight::worn, NoticeCode::left_out_with_share, node_name,
          node_name + " was left out, and still has its share of epoch " +
              std::to_string(holder.record->members.epoch) +
              (holder.is_older_release
                   ? ": upgrade it, and it gives the share up"
                   : ": it gives that up only for a reshare that its own administrators signed"));
    } else if (run_state_.state == Lifecycle::State::retired && holder.is_member &&
               holder.state == wire::RootState::active) {
      add_notice(Weight::note, NoticeCode::not_retired, node_name,
                 node_name + " has not retired it, and still has its share");
    }
  }

  void inspect_retirements() {
    std::map<std::pair<NoticeCode, std::string>, NameSet> nodes;  // by code and words
    NameSet turned_away;
    bool has_begun = false;
    for (const Holder* member : members_) {
      turned_away.insert(member->lifecycle.turned_away.begin(),
                         member->lifecycle.turned_away.end());
      for (const ceremony::TakenRetirement& accepted : member->lifecycle.retirements) {
        has_begun = has_begun || accepted.retirement.from <= now_s_;
        if (accepted.is_taken_back || accepted.ends <= now_s_ ||
            member->state == wire::RootState::retired)
          continue;
        const std::string message =
            " from " + format_minute(accepted.retirement.from) + format_end(accepted, record_.root);
        nodes[{is_drill(accepted) ? NoticeCode::drill : NoticeCode::retiring, message}].insert(
            member->name);
      }
    }
    for (const auto& [description, at] : nodes) {
      add_notice(Weight::worn, description.first, "",
                 std::string(name(description.first)) + " at " + joined(at) + description.second +
                     "; `quorate root retire " + record_.root + " --take-back` ends it");
    }
    if (!has_begun && turned_away.empty()) return;
    add_notice(Weight::note, NoticeCode::turned_away, "",
               "turned away by the last drill or retirement: " +
                   (turned_away.empty() ? "nobody" : joined(turned_away)));
  }

  void inspect_releases() {
    NameSet clients;
    for (const Holder* member : members_) {
      clients.insert(member->lifecycle.old_clients.begin(), member->lifecycle.old_clients.end());
      if (!member->is_older_release) continue;
      add_notice(Weight::note, wire::FaultCode::older_release, member->name,
                 member->name + " is of an older release: upgrade it before a refresh or reshare");
    }
    if (clients.empty()) return;
    add_notice(
        Weight::note, NoticeCode::old_clients, "",
        "clients of an older release, which a new epoch would leave behind: " + joined(clients));
  }

  void inspect_refresh() {
    std::vector<std::uint64_t> since;
    std::vector<std::uint64_t> every;
    for (const Holder* member : members_) {
      if (member->record == record_) since.push_back(member->lifecycle.not_before);
      every.push_back(member->refresh_every_s);
    }
    run_state_.shares_since_s = median(since);
    // Whatever node.toml says, a node takes part in one timed refresh a day.
    if (const std::uint64_t every_s = median(every); every_s != 0) {
      run_state_.refresh_every_s = std::max(every_s, ceremony::timed_refresh_window_s);
    }
    for (const Holder* member : members_) {
      std::string reason = missing_reason(*member);
      if (!reason.empty())
        run_state_.missing_from_refresh.push_back({member->name, std::move(reason)});
    }
  }

  std::string missing_reason(const Holder& member) const {
    const bool takes_part = member.problem == name(wire::RootState::retiring) ||
                            member.problem == name(wire::RootState::handover_pending);
    if (!member.problem.empty() && !takes_part) return member.problem;
    if (member.is_older_release) return "of an older release";
    if (run_state_.refresh_every_s == 0) return "";
    if (member.refresh_every_s == 0) return "no refresh_every in its node.toml";
    if (member.refresh_every_s <= run_state_.refresh_every_s) return "";
    return "its refresh_every is " + format_span(member.refresh_every_s);
  }

  void inspect_age() {
    if (!run_state_.is_in_use() || run_state_.shares_since_s == 0 ||
        run_state_.refresh_every_s == 0)
      return;
    if (run_state_.shares_since_s >= now_s_) return;
    const std::uint64_t age_s = now_s_ - run_state_.shares_since_s;
    const std::uint64_t beyond = (age_s - 1) / run_state_.refresh_every_s;
    NameSet missing;
    for (const Missing& absent : run_state_.missing_from_refresh)
      missing.insert(absent.node + " (" + absent.why + ")");
    const std::string missing_text = "missing from the refresh: " + joined(missing);
    if (beyond == 1 && !missing.empty())
      add_notice(Weight::note, NoticeCode::refresh_waits, "", missing_text);
    if (beyond < 2) return;
    const std::string otherwise =
        is_one_node()
            ? "`quorate status` shows who is missing from the refresh"
            : "no member is missing: check quorate-refresh.timer, or run `quorate root refresh " +
                  record_.root + "`";
    add_notice(Weight::worn, NoticeCode::shares_old, "",
               "shares are " + format_span(age_s) + " old; " +
                   (missing.empty() ? otherwise : missing_text));
    if (beyond >= 3) propose_reshare();
  }

  // Only without those that can't sign, and never with a lower threshold: that is for people to
  // weigh.
  void propose_reshare() {
    NameSet staying;
    NameSet leaving;
    for (const Holder* member : members_) {
      if (!member->was_queried) return;
      (member->problem.empty() && !member->is_older_release ? staying : leaving)
          .insert(member->name);
    }
    const std::size_t threshold = record_.members.threshold;
    if (leaving.empty() || staying.size() < threshold) return;
    add_notice(
        Weight::worn, NoticeCode::reshare_without, "",
        "to do without " + joined(leaving) + ": `quorate root reshare " + record_.root +
            " --threshold " + std::to_string(threshold) + " --members " + joined(staying, ",") +
            "`" +
            (staying.size() == threshold ? "; add a node to these, or it has no spare node" : ""));
  }

  void inspect_reshares() {
    if (!run_state_.is_in_use()) return;
    run_state_.reshares_left = reshares_left(record_);
    std::string warning = warning_of_reshares(record_.root, run_state_.reshares_left);
    if (!warning.empty())
      add_notice(Weight::worn, NoticeCode::few_reshares_left, "", std::move(warning));
  }

  void inspect_custody() {
    NameSet files;
    for (const Holder& holder : holders_) {
      const bool has_destroyed = holder.record && (holder.record->members.epoch > 1 ||
                                                   holder.state == wire::RootState::retired);
      if (has_destroyed && holder.custody.starts_with("file")) files.insert(holder.name);
    }
    if (files.empty()) return;
    add_notice(Weight::note, NoticeCode::best_effort, "",
               "custody file at " + joined(files) +
                   " destroys old shares by best effort: a copy of the disk may still open them");
  }

  const ceremony::EpochRecord& record_;
  const std::vector<Holder>& holders_;
  std::uint64_t now_s_;
  std::vector<const Holder*> members_;
  Lifecycle run_state_;
};

}  // namespace

Lifecycle compute_lifecycle(const ceremony::EpochRecord& record, bool is_imported,
                            const std::vector<Holder>& holders, std::uint64_t now_s) {
  return LifecycleChecker(record, holders, now_s).run(is_imported);
}

Lifecycle compute_lifecycle(const Holder& self, std::uint64_t now_s) {
  return compute_lifecycle(*self.record, self.lifecycle.is_imported(), {self}, now_s);
}

std::optional<std::size_t> reshares_left(const ceremony::EpochRecord& record) {
  if (record.algorithm() != ceremony::Algorithm::rsa) return std::nullopt;
  return rsa::reshares_left(record.rsa_key().sharing);
}

std::string warning_of_reshares(const std::string& root, std::optional<std::size_t> left) {
  constexpr std::size_t few = 3;
  if (!left || *left > few) return "";
  return (*left == 0 ? "RSA shares grow, and root " + root + " allows no further reshare or repair"
                     : "RSA shares grow, and root " + root + " may have only " +
                           std::to_string(*left) + " of its reshares or repairs left") +
         "; after the last no member can be replaced: make its successor with `quorate root deal`";
}

std::vector<Unaccepted> unaccepted_at(const std::string& node,
                                      const std::vector<ceremony::Waiting>& waiting,
                                      std::uint64_t now_s) {
  std::vector<Unaccepted> out;
  for (const ceremony::Waiting& pending : waiting) {
    if (pending.not_after <= now_s) continue;
    out.push_back(
        {ceremony::short_id(pending.id), pending.what, pending.root, node, pending.not_after});
  }
  return out;
}

void add_certificate_end(Lifecycle& lifecycle, const std::string& root, const x509::Ending& ending,
                         std::uint64_t now_s) {
  constexpr std::uint64_t year_s = std::uint64_t{365} * 86'400;
  const std::uint64_t until_s = ending.until_s;
  lifecycle.certificate_until_s = until_s;
  if (!lifecycle.is_in_use() || until_s > now_s + year_s) return;
  if (until_s == 0) {
    lifecycle.notices.push_back(
        {Weight::worn, NoticeCode::uncertified, "",
         "its own certificate is missing: `quorate root certify " + root + "` makes it"});
  } else {
    const bool has_ended = until_s <= now_s;
    // Nobody has said whether clients still use a certificate that was not kept.
    const bool is_broken = has_ended && ending.of != x509::Ending::Of::not_kept;
    lifecycle.notices.push_back(
        {is_broken ? Weight::broken : Weight::worn, NoticeCode::certificate_ends, "",
         "its " + std::string(x509::text(ending.of)) + (has_ended ? " ENDED on " : " ends on ") +
             format_minute(until_s) + ": " + x509::how_to_renew(ending.of, root)});
  }
  std::ranges::stable_sort(lifecycle.notices, {}, &Notice::weight);
}

}  // namespace quorate::status
