#include "client/operations/audit/explain.h"

#include <map>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/characters.h"
#include "platform/text/joined.h"
#include "platform/text/lower_case.h"
#include "platform/text/utf8.h"

namespace quorate::operations {
namespace {

constexpr const char* where_ids_are = "`quorate audit verify` shows the findings and their ids";

CommandResult<std::string> read_finding_id(const std::string& typed) {
  const bool is_hex = std::ranges::all_of(typed, [](char c) { return hex_value(c) >= 0; });
  if (is_hex && typed.size() >= audit::finding_id_digits) return in_lower_case(typed);
  return usage("\"" + printable(typed) + "\" is not the id of a finding, which has " +
                   std::to_string(audit::finding_id_digits) + " hex digits",
               where_ids_are);
}

CommandResult<Done> check_one_line(const std::string& option, const std::string& text) {
  const bool is_blank = text.find_first_not_of(' ') == std::string::npos;
  if (!is_blank && text.size() <= audit::explanation_text_limit && utf8::is_printable(text))
    return Done{};
  return usage(option + " takes one line of printable text, of at most " +
               std::to_string(audit::explanation_text_limit) + " bytes");
}

using FindingsByDigest = std::map<std::string, audit::Finding>;

CommandResult<std::string> digest_named(const FindingsByDigest& all, const std::string& id) {
  std::vector<std::string> digests;
  for (auto one = all.lower_bound(id); one != all.end() && one->first.starts_with(id); ++one)
    digests.push_back(one->first);
  if (digests.empty()) return usage("no finding has the id " + id, where_ids_are);
  if (digests.size() > 1)
    return usage("several findings have the id " + id, "name one in full: " + joined(digests));
  if (!audit::can_be_explained(all.at(digests.front()).kind)) {
    return usage("the finding " + id + " is a damaged copy, which the audit has to leave out",
                 "move that node's files away, and run `quorate audit pull`");
  }
  return digests.front();
}

}  // namespace

CommandResult<std::vector<ExplainedFinding>> explain_findings(const Client& client,
                                                              const ExplainParams& params) {
  QUORATE_CHECK(check_one_line("--reason", params.reason));
  QUORATE_CHECK(check_one_line("--by", params.who));
  QUORATE_TRY(const Verification verification, verify_ledgers(client));
  FindingsByDigest all;
  std::vector<std::string> ids;
  std::set<std::string> beginnings;
  for (const std::string& typed : params.ids) {
    QUORATE_TRY(const std::string id, read_finding_id(typed));
    beginnings.insert(ids.emplace_back(id).substr(0, audit::finding_id_digits));
  }
  const auto keep_if_named = [&](const audit::Finding& finding) {
    if (beginnings.contains(id_of(finding))) all.emplace(to_hex(digest_of(finding)), finding);
  };
  QUORATE_CHECK(verification.findings.each(keep_if_named));
  for (const ExplainedFinding& one : verification.explained) keep_if_named(one.finding);
  std::set<std::string> digests;
  for (const std::string& id : ids) {
    QUORATE_TRY(std::string digest, digest_named(all, id));
    digests.insert(std::move(digest));
  }
  const audit::Explanations explanations(client.home().audit());
  const audit::Explanation explanation{params.who, now_s(), params.reason};
  std::vector<ExplainedFinding> explained;
  for (const std::string& digest : digests) {
    QUORATE_CHECK(explanations.keep(all.at(digest), explanation));
    explained.push_back({all.at(digest), explanation});
  }
  return explained;
}

CommandResult<std::vector<std::string>> undo_explanations(const Client& client,
                                                          const std::vector<std::string>& ids) {
  const audit::Explanations explanations(client.home().audit());
  std::set<std::string> digests;
  for (const std::string& typed : ids) {
    QUORATE_TRY(const std::string id, read_finding_id(typed));
    const std::vector<std::string> found = explanations.beginning_with(id);
    if (found.empty())
      return usage("no finding with the id " + id + " is explained", where_ids_are);
    digests.insert(found.begin(), found.end());
  }
  std::vector<std::string> undone;
  for (const std::string& digest : digests) {
    QUORATE_CHECK(explanations.remove(digest));
    undone.push_back(digest.substr(0, audit::finding_id_digits));
  }
  return undone;
}

}  // namespace quorate::operations
