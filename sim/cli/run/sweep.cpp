#include "sim/cli/run/sweep.h"

#include <memory>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "sim/cli/run/revocation_runs.h"
#include "sim/cli/run/sweep_epochs.h"
#include "sim/cli/run/sweep_quorum.h"
#include "sim/cli/run/years_runs.h"

namespace quorate::sim {
namespace {

constexpr std::size_t failures_told = 5;

ceremony_leader::Plan plan_of(SweepQuorum& quorum) {
  return quorum.setting().propose("files", "file", SweepQuorum::threshold, quorum.members(),
                                  quorum.now_s());
}

// Three members make a root; afterwards it signs.
class Dkg final : public SweepScenario {
 public:
  explicit Dkg(Seed seed) : quorum_(seed), plan_(plan_of(quorum_)), empty_(quorum_.save()) {}

  SweptRun run(const std::optional<CrashPoint>& point) override {
    quorum_.begin(empty_, point);
    const auto root = quorum_.create_root(plan_);
    std::vector<std::vector<Bytes>> active;
    for (std::size_t i = 0; i < SweepQuorum::size; ++i) active.push_back(quorum_.roots_of(i));
    for (std::size_t i = 0; i < SweepQuorum::size; ++i) {
      if (active[i] != active[0]) quorum_.corrupt("not all members have the same roots active");
      if (active[i].size() != (root ? 1U : 0U)) {
        quorum_.corrupt(root ? "a root was finished that a member has not active"
                             : "a ceremony failed, and a member has its root active");
      }
    }
    if (!root) quorum_.corrupt("the ceremony failed, though everybody came back");
    return quorum_.end();
  }

 private:
  SweepQuorum quorum_;
  ceremony_leader::Plan plan_;
  SweepQuorum::Saved empty_;
};

// A quorum with a root, and a few requests to it.
class WithRoot : public SweepScenario {
 protected:
  WithRoot(Seed seed, std::size_t requests) : quorum_(seed) {
#if QUORATE_PLANT
    // The root would still be in an open transaction when the disks are saved.
    const bool is_late = QUORATE_PLANTED(late_commit);
    if (is_late) plant::plant(plant::Bug::none);
#endif
    const ceremony_leader::Plan plan = plan_of(quorum_);
    quorum_.begin(quorum_.save(), std::nullopt, "before");
    const auto root = quorum_.create_root(plan);
    QUORATE_INVARIANT(root.has_value());
    for (std::size_t i = 0; i < requests; ++i) {
      const statement::Statement asked = quorum_.setting().file(*root, quorum_.now_s());
      requests_.push_back(quorum_.setting().request(i, *root, asked, quorum_.setting().requester(),
                                                    0, quorum_.now_s()));
    }
    saved_ = quorum_.save();
#if QUORATE_PLANT
    if (is_late) plant::plant(plant::Bug::late_commit);
#endif
  }

  SweepQuorum quorum_;
  std::vector<Request> requests_;
  SweepQuorum::Saved saved_;
};

class Signing final : public WithRoot {
 public:
  explicit Signing(Seed seed) : WithRoot(seed, 4) {}

  SweptRun run(const std::optional<CrashPoint>& point) override {
    quorum_.begin(saved_, point);
    for (const Request& request : requests_) quorum_.sign(request, 0, 1);
    quorum_.sign(requests_.front(), 1, 2);  // the same again: by what stands
    return quorum_.end();
  }
};

// A sync fails once, and the ledger goes on under a new name.
class LedgerCopy final : public WithRoot {
 public:
  explicit LedgerCopy(Seed seed) : WithRoot(seed, 3) {}

  SweptRun run(const std::optional<CrashPoint>& point) override {
    quorum_.begin(saved_, point);
    quorum_.sign(requests_[0], 0, 1);
    if (quorum_.host(0).is_up()) quorum_.host(0).disk.fail_syncs();
    quorum_.sign(requests_[1], 0, 1);
    quorum_.sign(requests_[2], 0, 1);
    return quorum_.end();
  }
};

struct Named {
  const char* name;
  std::function<std::unique_ptr<SweepScenario>(Seed)> make;
};

Named of_changes(const char* name, const SweptChanges& what) {
  return {name, [what](Seed seed) { return sweep_of_changes(seed, what); }};
}

Named of_command(const char* name, lists::SweptCommand command) {
  return {name, [command](Seed seed) { return sweep_of_command(seed, command); }};
}

const std::vector<Named>& scenarios() {
  using Kind = Change::Kind;
  const auto change = [](Kind kind) { return Change{std::string(name(kind)), 0, kind}; };
  static const std::vector<Named> all = {
      {"dkg", [](Seed seed) { return std::make_unique<Dkg>(seed); }},
      {"ledger-copy", [](Seed seed) { return std::make_unique<LedgerCopy>(seed); }},
      {"signing", [](Seed seed) { return std::make_unique<Signing>(seed); }},
      of_changes("refresh", {2, 3, 3, {change(Kind::refresh)}}),
      // 3 of 5 become 4 of 7: two leave, four come, and every operator is waited for.
      of_changes("reshare", {3,
                             5,
                             9,
                             {{.id = "reshare",
                               .kind = Kind::reshare,
                               .words_after = 100 * millisecond,
                               .members = {2, 3, 4, 5, 6, 7, 8},
                               .threshold = 4}}}),
      of_changes("repair", {2, 3, 3, {change(Kind::repair)}}),
      of_changes("import", {2, 3, 3, {change(Kind::import)}}),
      of_changes("retire",
                 {2, 3, 3, {change(Kind::drill), change(Kind::take_back), change(Kind::retire)}}),
      of_command("revoke", lists::SweptCommand::revoke),
      of_command("reshare-handover", lists::SweptCommand::reshare),
      of_command("repair-handover", lists::SweptCommand::repair),
      {"archive", sweep_of_archive},
      {"migration", sweep_of_migration},
  };
  return all;
}

void count_run(SweepReport& report, const SweptRun& run, const std::string& where) {
  ++report.runs;
  report.lost += run.lost.empty() ? 0U : 1U;
  report.corrupt += run.corrupt.empty() ? 0U : 1U;
  for (const std::string& what : {run.lost, run.corrupt}) {
    if (!what.empty() && report.failures.size() < failures_told) {
      report.failures.push_back(where + what);
    }
  }
}

}  // namespace

SweepReport sweep(SweepScenario& scenario, std::string_view name, Cut cut, std::uint64_t most,
                  const SweepProgress& progress) {
  SweepReport report{std::string(name), cut, 0, 0, 0, 0, {}};
  const SweptRun whole = scenario.run(std::nullopt);
  count_run(report, whole, "without a crash: ");
  std::uint64_t all = 0;
  for (const std::uint64_t operations : whole.operations) all += operations;
  report.points = all;
  const std::uint64_t runs =
      most == 0 ? all : std::min(all, std::max<std::uint64_t>(most / scenario.weight(), 1));
  // Where they are few, each kind of cut has others.
  const std::uint64_t shift =
      scenario.weight() > 1 ? (static_cast<std::uint64_t>(cut) + 1) * all / 6 : 0;
  for (std::uint64_t i = 0; i < runs; ++i) {
    std::uint64_t place = (i * all + shift) / runs;
    std::size_t host = 0;
    while (place >= whole.operations[host]) place -= whole.operations[host++];
    const CrashPoint point{host, place + 1, cut};
    const SweptRun run = scenario.run(point);
    QUORATE_INVARIANT(run.was_cut);  // up to the crash it is the same run
    count_run(report, run, scenario.place(point) + ": ");
    if (progress) progress(report, runs);
  }
  return report;
}

Result<SweepReport> sweep(std::string_view name, Cut cut, Seed seed, std::uint64_t most,
                          const SweepProgress& progress) {
  std::string known;
  for (const Named& one : scenarios()) {
    if (name == one.name) {
      const std::unique_ptr<SweepScenario> scenario = one.make(seed);
      return sweep(*scenario, name, cut, most, progress);
    }
    known += std::string(known.empty() ? "" : ", ") + one.name;
  }
  return fail(Code::usage, "there is no sweep named " + std::string(name) + "; there are " + known);
}

std::vector<std::string> sweep_names() {
  std::vector<std::string> names;
  for (const Named& one : scenarios()) names.emplace_back(one.name);
  return names;
}

}  // namespace quorate::sim
