// How a ceremony's outcome reads.

#include "client/ceremony/leader.h"
#include "client/signing/reason.h"
#include "crypto/base/invariant.h"

namespace quorate::ceremony_leader {

std::string_view name(Conduct conduct) {
  switch (conduct) {
    case Conduct::fine: return "fine";
    case Conduct::silent: return "silent";
    case Conduct::unreachable: return "unreachable";
    case Conduct::refused: return "refused";
    case Conduct::aborted: return "aborted";
    case Conduct::malformed: return "malformed";
    case Conduct::guilty: return "guilty";
  }
  return "unknown";
}

std::string text(const MemberReport& report) {
  std::string out = report.name + ' ' + std::string(name(report.conduct));
  if (report.code != 0) out += ": " + coordinator::code_name(report.code);
  if (!report.reason.empty()) out += ": " + report.reason;
  return out;
}

std::string Leader::missing() const {
  std::string names;
  for (const auto& [who, member] : members_) {
    if (!is_missing(member)) continue;
    names += names.empty() ? "" : ", ";
    names += (member.lacks_operator.empty() ? "" : "the operator of ") + member.name;
  }
  return names;
}

void Leader::say_progress() {
  std::size_t asked = 0;
  std::size_t done = 0;
  for (const auto& [who, member] : members_) {
    if (step_ == Step::deal ? !member.dealer || member.is_left_out : !member.receives) continue;
    ++asked;
    if (!is_missing(member)) ++done;
  }
  std::string text = std::to_string(done) + " of " + std::to_string(asked);
  switch (step_) {
    case Step::fetch: text += " have said what they have"; break;
    case Step::hello: text += " take part"; break;
    case Step::opening: text += " have given the dealer random bytes"; break;
    case Step::deal: text += " have dealt their shares"; break;
    case Step::check: text += " have checked their shares"; break;
    case Step::confirm: text += " have confirmed"; break;
    case Step::activate: text += " have the root active"; break;
    case Step::evidence: QUORATE_INVARIANT(false);
  }
  if (const std::string names = missing(); !names.empty()) text += "; waiting for " + names;
  if (text == said_) return;
  said_ = text;
  actions_.emplace_back(Progress{std::move(text)});
}

MemberReport Leader::report_of(const Member& member) {
  const auto line = [&](Conduct conduct, std::uint32_t code, const std::string& reason) {
    return MemberReport{member.number, member.name, conduct, code, reason};
  };
  if (member.conduct != Conduct::fine) return line(member.conduct, member.code, member.reason);
  if (member.lost) return line(Conduct::unreachable, 0, *member.lost);
  if (!member.lacks_operator.empty() && !member.was_dismissed) {
    return line(Conduct::refused, number(Code::operator_missing), member.lacks_operator);
  }
  if (member.asked || member.ask_again_at) return line(Conduct::silent, 0, member.reason);
  return line(Conduct::fine, 0, "");
}

Report Leader::report() const {
  Report report{broken_.value_or(Error{Code::timed_out, "the ceremony is not complete"}),
                {},
                evidence_,
                {},
                is_spoiled_};
  for (const auto& [who, member] : members_) report.members.push_back(report_of(member));
  if (step_ == Step::activate) report.certificate = certificate();
  return report;
}

Finished Leader::result() const {
  Finished finished{certificate(), *record_, {}, evidence_};
  for (const auto& [who, member] : members_) {
    if (is_missing(member) || member.conduct != Conduct::fine)
      finished.remarks.push_back(report_of(member));
  }
  return finished;
}

}  // namespace quorate::ceremony_leader
