#include "proto/attestation/lint.h"

#include "platform/text/joined.h"

namespace quorate::attestation {
namespace {

// Beyond that people stop reading.
constexpr std::size_t most_listed = 8;

// "a, b and c"; of many the first few.
std::string listed(const std::vector<std::string>& items) {
  std::string out;
  const std::size_t shown = std::min(items.size(), most_listed);
  for (std::size_t i = 0; i < shown; ++i) {
    const bool is_last = i + 1 == items.size();
    out += (i == 0 ? "" : is_last ? " and " : ", ") + items[i];
  }
  if (shown < items.size()) out += " and " + std::to_string(items.size() - shown) + " more";
  return out;
}

std::vector<std::string> sums(const std::vector<std::set<std::string>>& sets) {
  std::vector<std::string> out;
  for (const std::set<std::string>& set : sets) {
    out.push_back(joined(set, " + "));
  }
  return out;
}

// "no single root can grant access; eu + corp-idp together can"
std::string verdict(const std::string& kind, const std::vector<std::string>& single,
                    const std::vector<std::set<std::string>>& pairs) {
  std::string out;
  if (single.empty()) {
    out = "no single " + kind + " can grant access";
  } else {
    out = listed(single) + (single.size() == 1 ? " can" : " can each") + " grant access alone";
  }
  if (!pairs.empty()) return out + "; " + listed(sums(pairs)) + " together can\n";
  return out + (single.empty() ? ", nor can any two\n" : "\n");
}

}  // namespace

std::string formatted(const Lint& lint, const Policy& policy) {
  std::string out = verdict("root", lint.single_roots, lint.pairs);
  out += verdict("operator", lint.single_operators, lint.operator_pairs);
  out += "at least " + std::to_string(lint.fewest) + " of " +
         std::to_string(policy.roots().size()) + " roots must vouch";
  if (policy.distinct_operators() > 1) {
    out += ", of " + std::to_string(policy.distinct_operators()) + " operators";
  }
  out += "\n";
  const std::vector<std::string>& needed = lint.indispensable;
  if (needed.empty()) {
    out += "any one root may be down\n";
  } else {
    out += "nobody gets in while " + std::string(needed.size() == 1 ? "" : "one of ") +
           listed(needed) + " is down\n";
  }
  for (const std::string& note : lint.notes) out += "note: " + note + "\n";
  return out;
}

}  // namespace quorate::attestation
