// Whose approvals count, and whether they are enough: k different people, none of them the
// requester under any key, nobody in two rules.

#include "node/policy/approvals.h"

#include <algorithm>
#include <map>

#include "node/policy/rules.h"
#include "proto/encoding/protocol.h"

namespace quorate::policy {

using statement::Approver;

namespace {

// The issuers that know the requester, where nothing else does: of somebody without an entry of
// theirs nobody can tell that he is not the requester.
std::vector<std::string> only_known_to(const Case& context) {
  std::vector<std::string> issuers;
  if (context.contents.person(context.facts.evidence.person) != nullptr) return issuers;
  for (const statement::Requester& requester : context.facts.evidence.requesters) {
    if (requester.token && context.contents.names_people(requester.token->issuer)) {
      issuers.push_back(requester.token->issuer);
    }
  }
  return issuers;
}

bool is_known_to_all(const Person& person, const std::vector<std::string>& issuers) {
  return std::all_of(issuers.begin(), issuers.end(),
                     [&](const std::string& issuer) { return person.is_known_to(issuer); });
}

bool is_good_enough(const Approver& approver, Evidence evidence) {
  if (evidence == Evidence::key) return true;
  if (!approver.fido || !approver.fido->touched()) return false;
  return evidence != Evidence::key_verified || approver.fido->person_verified();
}

bool is_recent(const Approver& approver, const ApprovalRule& rule, std::uint64_t now_s) {
  const std::uint64_t time = approver.approval.time;
  return time >= now_s || now_s - time <= rule.within_s;
}

enum class Verdict { counts, too_old, does_not_fit };

Verdict evaluate_approver(const Approver& approver, const ApprovalRule& rule, const Case& context) {
  if (!is_member(approver.person, rule.groups, context.contents) ||
      !is_good_enough(approver, rule.evidence)) {
    return Verdict::does_not_fit;
  }
  return is_recent(approver, rule, context.facts.now_s) ? Verdict::counts : Verdict::too_old;
}

// Why an approval serves no rule at all; none where it may.
std::optional<Error> ruled_out(const Approver& approver, const Case& context) {
  const std::string by = reasons::of_an_approval + approver.person;
  if (const Status on_time = statement::check_approval_time(approver.approval, context.facts.now_s);
      !on_time) {
    return Error{Code::approval_expired, by + ": " + on_time.error().message};
  }
  if (approver.person == context.facts.evidence.person) {
    return Error{Code::approval_by_requester,
                 by + " does not count: nobody can approve their own request, under whichever key"};
  }
  if (context.facts.is_revoked && context.facts.is_revoked(approver.person, approver.key)) {
    return Error{Code::revoked, by + " does not count: the person or the key is revoked"};
  }
  const Person* person = context.contents.person(approver.person);
  if (person == nullptr || !is_known_to_all(*person, only_known_to(context))) {
    return Error{Code::approval_missing,
                 by + " does not count: only a token identifies the requester, and the approver "
                      "has no `oidc` entry of its issuer to tell them apart"};
  }
  return std::nullopt;
}

// Why an approval that is not ruled out did not count in the end.
Error passed_over(const Approver& approver, const Case& context) {
  const std::string by = reasons::of_an_approval + approver.person;
  for (const ApprovalRule& rule : context.profile.approvals) {
    if (evaluate_approver(approver, rule, context) == Verdict::too_old) {
      return {Code::approval_expired, by + " is older than the " + format_duration(rule.within_s) +
                                          " that profile " + context.profile.name + " allows"};
    }
  }
  return {Code::approval_missing, by + " does not count: the approver's group or key fits no open "
                                       "approval rule, or they were already counted"};
}

// One of the people who approved: for each rule that he could serve, by which approval.
struct Candidate {
  std::string person;
  std::map<std::size_t, std::size_t> approval_for;
};

std::vector<Candidate> candidates_of(const Case& context) {
  std::vector<Candidate> out;
  const auto& approvers = context.facts.evidence.approvers;
  for (std::size_t i = 0; i < approvers.size(); ++i) {
    if (ruled_out(approvers[i], context)) continue;
    auto found = std::ranges::find_if(
        out, [&](const Candidate& candidate) { return candidate.person == approvers[i].person; });
    if (found == out.end()) found = out.insert(out.end(), Candidate{approvers[i].person, {}});
    for (std::size_t rule = 0; rule < context.profile.approvals.size(); ++rule) {
      if (evaluate_approver(approvers[i], context.profile.approvals[rule], context) ==
          Verdict::counts) {
        found->approval_for.emplace(rule, i);
      }
    }
  }
  return out;
}

// "1 more approval by carol or dave with a touched key": who could complete the request.
std::string still_needed(const Case& context, const std::vector<Candidate>& candidates,
                         const Assignment& assignment) {
  std::vector<std::string> excluded = {context.facts.evidence.person};
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    if (assignment.rule_of[i]) excluded.push_back(candidates[i].person);
  }
  std::string out;
  for (std::size_t i = 0; i < context.profile.approvals.size(); ++i) {
    if (assignment.lacking[i] == 0) continue;
    const ApprovalRule& rule = context.profile.approvals[i];
    const std::vector<std::string> issuers = only_known_to(context);
    std::vector<std::string> people;
    for (const Person& person : context.contents.persons) {
      const bool is_excluded = std::ranges::find(excluded, person.name) != excluded.end();
      const bool has_key =
          rule.evidence == Evidence::key ? !person.keys.empty() : person.has_fido_key();
      if (!is_excluded && has_key && is_member(person.name, rule.groups, context.contents) &&
          is_known_to_all(person, issuers)) {
        people.push_back(person.name);
      }
    }
    out += (out.empty() ? "" : ", and ") + std::to_string(assignment.lacking[i]) +
           (assignment.lacking[i] == rule.count ? "" : " more") +
           (assignment.lacking[i] == 1 ? " approval" : " approvals") + " by " + either(people) +
           with_evidence(rule.evidence);
    if (people.size() < assignment.lacking[i])
      out += reasons::too_few_approvers + listed(rule.groups) + " can approve this)";
  }
  return out;
}

// Kuhn's algorithm: a place that finds nobody free asks somebody to move to another place.
class Matching {
 public:
  Matching(const std::vector<std::vector<std::size_t>>& fits, std::vector<std::size_t> indexes)
      : fits_(fits), rule_of_slot_(std::move(indexes)), index_of_(fits.size()) {}

  bool fill(std::size_t index) {
    std::vector<bool> visited(fits_.size());
    return fill(index, visited);
  }
  const std::vector<std::optional<std::size_t>>& slots_by_person() const { return index_of_; }

 private:
  bool fill(std::size_t index, std::vector<bool>& visited) {
    for (std::size_t person = 0; person < fits_.size(); ++person) {
      const auto& rules = fits_[person];
      if (visited[person] ||
          std::find(rules.begin(), rules.end(), rule_of_slot_[index]) == rules.end()) {
        continue;
      }
      visited[person] = true;
      if (!index_of_[person] || fill(*index_of_[person], visited)) {
        index_of_[person] = index;
        return true;
      }
    }
    return false;
  }

  const std::vector<std::vector<std::size_t>>& fits_;
  std::vector<std::size_t> rule_of_slot_;  // the rule that each place belongs to
  std::vector<std::optional<std::size_t>> index_of_;
};

}  // namespace

Approvals check_approvals(const Case& context) {
  const std::vector<Candidate> candidates = candidates_of(context);
  std::vector<std::vector<std::size_t>> fits;
  for (const Candidate& candidate : candidates) {
    std::vector<std::size_t> rules;
    for (const auto& [rule, approval] : candidate.approval_for) rules.push_back(rule);
    fits.push_back(std::move(rules));
  }
  std::vector<std::uint64_t> counts;
  for (const ApprovalRule& rule : context.profile.approvals) counts.push_back(rule.count);
  const Assignment assignment = assign(fits, counts);

  Approvals out;
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    if (const auto rule = assignment.rule_of[i]) {
      out.counted.push_back(candidates[i].approval_for.at(*rule));
    }
  }
  std::sort(out.counted.begin(), out.counted.end());
  if (assignment.is_complete()) return out;

  const std::string needed =
      "profile " + context.profile.name + " needs " + still_needed(context, candidates, assignment);
  const auto lacking = std::find_if(assignment.lacking.begin(), assignment.lacking.end(),
                                    [](std::uint64_t many) { return many > 0; });
  const auto rule = static_cast<std::size_t>(lacking - assignment.lacking.begin());
  out.lacking =
      Breach{{Code::approval_missing, needed}, "approval", context.profile.approvals[rule].line};
  const auto& approvers = context.facts.evidence.approvers;
  for (std::size_t i = 0; i < approvers.size(); ++i) {
    if (std::find(out.counted.begin(), out.counted.end(), i) != out.counted.end()) continue;
    const std::optional<Error> error = ruled_out(approvers[i], context);
    const Error first = error ? *error : passed_over(approvers[i], context);
    out.lacking->error = {first.code, first.message + "; " + needed};
    break;
  }
  return out;
}

bool Assignment::is_complete() const {
  return std::all_of(lacking.begin(), lacking.end(), [](std::uint64_t many) { return many == 0; });
}

Assignment assign(const std::vector<std::vector<std::size_t>>& fits,
                  const std::vector<std::uint64_t>& counts) {
  std::vector<std::size_t> indexes;
  for (std::size_t rule = 0; rule < counts.size(); ++rule) {
    indexes.insert(indexes.end(), counts[rule], rule);
  }
  Assignment out{std::vector<std::optional<std::size_t>>(fits.size()), counts};
  Matching matching(fits, indexes);
  for (std::size_t index = 0; index < indexes.size(); ++index) {
    if (matching.fill(index)) --out.lacking[indexes[index]];
  }
  for (std::size_t person = 0; person < fits.size(); ++person) {
    if (const auto slot = matching.slots_by_person()[person]) out.rule_of[person] = indexes[*slot];
  }
  return out;
}

}  // namespace quorate::policy
