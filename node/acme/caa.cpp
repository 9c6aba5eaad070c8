#include "node/acme/caa.h"

#include <algorithm>

#include "platform/text/strings.h"

namespace quorate::validation {
namespace {

constexpr std::uint8_t critical_flag = 0x80;

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

// A label of an issuer, or the tag of a parameter.
bool is_caa_token(std::string_view word) {
  return !word.empty() && is_made_of(word, Letters::any_case, "-") && word.front() != '-' &&
         word.back() != '-';
}

// Null where it is absent, or there twice.
const std::string* only_parameter(const IssueValue& value, const std::string& tag) {
  return value.parameters.count(tag) == 1 ? &value.parameters.find(tag)->second : nullptr;
}

bool names_account(const Task& task, const IssueValue& value) {
  const std::string* uri = only_parameter(value, "accounturi");
  return uri != nullptr && uri->ends_with("/acct/" + task.thumbprint);
}

bool allows_method(const Task& task, const IssueValue& value) {
  if (!value.parameters.contains("validationmethods")) return true;
  const std::string* list = only_parameter(value, "validationmethods");
  if (list == nullptr) return false;
  const std::vector<std::string_view> methods = split(*list, ',');
  return std::ranges::find(methods, acme::name(task.method)) != methods.end();
}

// How far a value gets; the reason is that of the one which gets furthest.
enum class Fit { other_issuer, other_account, other_method, allows };

Fit fit_of(const Task& task, std::string_view text) {
  const std::optional<IssueValue> value = parse_issue_value(text);
  if (!value || value->issuer.empty() || value->issuer != in_lower_case(task.identity))
    return Fit::other_issuer;
  if ((task.pinning == Pinning::caa || value->parameters.contains("accounturi")) &&
      !names_account(task, *value))
    return Fit::other_account;
  return allows_method(task, *value) ? Fit::allows : Fit::other_method;
}

}  // namespace

std::optional<IssueValue> parse_issue_value(std::string_view text) {
  IssueValue value{in_lower_case(without_blanks(take_until(text, ';'))), {}};
  if (!value.issuer.empty() && !std::ranges::all_of(split(value.issuer, '.'), is_caa_token))
    return std::nullopt;
  if (without_blanks(text).empty()) return value;
  for (const std::string_view parameter : split(text, ';')) {
    const std::size_t equals = parameter.find('=');
    if (equals == std::string_view::npos) return std::nullopt;
    const std::string_view tag = without_blanks(parameter.substr(0, equals));
    const std::string_view content = without_blanks(parameter.substr(equals + 1));
    if (!is_caa_token(tag) ||
        !std::ranges::all_of(content, [](char c) { return c > ' ' && c <= '~'; }))
      return std::nullopt;
    value.parameters.emplace(in_lower_case(tag), content);
  }
  return value;
}

Status check_caa(const Task& task, const std::vector<prober::Caa>& records,
                 const std::string& owner) {
  const auto forbid = [&owner](const std::string& detail) {
    return fail(Code::caa_forbids, "the CAA records of " + owner + " " + detail);
  };
  std::vector<std::string_view> issue;
  std::vector<std::string_view> issuewild;
  for (const prober::Caa& record : records) {
    const std::string tag = in_lower_case(record.tag);
    if (tag == "issue") {
      issue.emplace_back(record.value);
    } else if (tag == "issuewild") {
      issuewild.emplace_back(record.value);
    } else if (tag != "iodef" && (record.flags & critical_flag) != 0) {
      return forbid("have a critical tag that is unknown here");
    }
  }
  const auto& relevant = acme::is_wildcard(task.name) && !issuewild.empty() ? issuewild : issue;
  if (relevant.empty()) {
    if (task.pinning == Pinning::none) return Done{};
    return fail(Code::caa_forbids, "a CAA record must name this account by `accounturi`, and " +
                                       x509::text(task.name) + " has none");
  }
  Fit best = Fit::other_issuer;
  for (const std::string_view text : relevant) best = std::max(best, fit_of(task, text));
  switch (best) {
    case Fit::other_issuer: return forbid("do not allow " + task.identity);
    case Fit::other_account:
      return forbid("have no `accounturi` that ends in /acct/" + task.thumbprint);
    case Fit::other_method: return forbid("do not allow " + std::string(acme::name(task.method)));
    case Fit::allows: break;
  }
  return Done{};
}

bool is_persistent_proof(const Task& task, std::string_view record) {
  const std::optional<IssueValue> value = parse_issue_value(record);
  if (!value || value->issuer.empty() || value->issuer != in_lower_case(task.identity) ||
      !names_account(task, *value))
    return false;
  const auto same_tag = [](const auto& a, const auto& b) { return a.first == b.first; };
  if (std::adjacent_find(value->parameters.begin(), value->parameters.end(), same_tag) !=
      value->parameters.end())
    return false;
  if (const std::string* until = only_parameter(*value, "persistuntil")) {
    const std::optional<std::uint64_t> last_s = whole_number(*until);
    if (!last_s || *last_s < task.time_s) return false;
  }
  const std::string* policy = only_parameter(*value, "policy");
  return !acme::is_wildcard(task.name) ||
         (policy != nullptr && in_lower_case(*policy) == "wildcard");
}

}  // namespace quorate::validation
