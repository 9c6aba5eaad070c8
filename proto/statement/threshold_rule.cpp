#include "proto/statement/threshold_rule.h"

#include <algorithm>
#include <numeric>

#include "proto/encoding/layout.h"

namespace quorate::statement {
namespace {

// More parts than there may be roots can't be met by anybody; 4 digits are enough to say so.
constexpr std::size_t digits_limit = 4;

bool is_blank(char c) { return c == ' ' || c == '\t'; }
bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_word(char c) { return (c >= 'a' && c <= 'z') || is_digit(c) || c == '-'; }

}  // namespace

// By descent; `at_` only moves forward.
class Rule::Parser {
 public:
  explicit Parser(std::string_view text) : text_(text) {}

  Result<Rule> whole() {
    Rule out;
    QUORATE_TRY(out.whole_, rule(0));
    if (at_ != text_.size()) return expected("`and`, or the rule's end");
    out.names_ = std::move(names_);
    return out;
  }

 private:
  Result<Term> rule(std::size_t depth) {
    Term all;
    do {
      QUORATE_TRY(Term next, term(depth));
      all.parts.push_back(std::move(next));
    } while (take_word("and"));
    all.needed = all.parts.size();
    return all;
  }

  Result<Term> term(std::size_t depth) {
    const std::size_t begin = skip_blanks();
    const std::string word = take_word();
    if (word.empty()) return expected("a name or a number");
    // `2` may be a root's name, too; what follows decides.
    const bool is_number = std::all_of(word.begin(), word.end(), is_digit);
    if (is_number && take_word("of")) return counted(word, begin, depth);
    if (!encoding::is_name(word) || word == "of" || word == "and") {
      return wrong(begin, "`" + word + "` is not a root's name");
    }
    if (!names_.insert(word).second) return wrong(begin, word + " is in the rule twice");
    Term out;
    out.name = word;
    return out;
  }

  Result<Term> counted(const std::string& number, std::size_t begin, std::size_t depth) {
    if (depth == rule_depth_limit) {
      return fail(Code::too_large, "the threshold rule is nested more than 8 deep");
    }
    if (number.size() > digits_limit || (number.size() > 1 && number.front() == '0')) {
      return wrong(begin, "`" + number + "` is not a count: decimal, without leading zeros");
    }
    if (!take('(')) return expected("`(`");
    Term out;
    out.needed = std::stoul(number);
    do {
      QUORATE_TRY(Term part, rule(depth + 1));
      out.parts.push_back(std::move(part));
    } while (take(','));
    if (!take(')')) return expected("`,` or `)`");
    if (out.needed == 0 || out.needed > out.parts.size()) {
      return wrong(begin, number + " of " + std::to_string(out.parts.size()) +
                              (out.needed == 0 ? " demands nothing" : " can't be met"));
    }
    return out;
  }

  std::size_t skip_blanks() {
    while (at_ < text_.size() && is_blank(text_[at_])) ++at_;
    return at_;
  }
  bool take(char wanted) {
    skip_blanks();
    const bool is_there = at_ < text_.size() && text_[at_] == wanted;
    if (is_there) {
      ++at_;
      skip_blanks();
    }
    return is_there;
  }
  std::string take_word() {
    const std::size_t begin = skip_blanks();
    while (at_ < text_.size() && is_word(text_[at_])) ++at_;
    std::string out(text_.substr(begin, at_ - begin));
    skip_blanks();
    return out;
  }
  bool take_word(std::string_view wanted) {
    const std::size_t before = at_;
    if (take_word() == wanted) return true;
    at_ = before;
    return false;
  }
  static Unexpected<Error> wrong(std::size_t position, const std::string& problem) {
    return fail(Code::malformed, "the rule, byte " + std::to_string(position + 1) + ": " + problem);
  }
  Unexpected<Error> expected(const std::string& expectation) const {
    return wrong(at_, "expected " + expectation);
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::set<std::string> names_;
};

Result<Rule> Rule::parse(std::string_view text) {
  if (text.size() > rule_length_limit)
    return fail(Code::too_large, "the threshold rule is too long: it may have at most " +
                                     std::to_string(rule_length_limit) + " bytes");
  return Parser(text).whole();
}

bool Rule::is_met(const std::set<std::string>& vouched) const { return is_met(whole_, vouched); }

bool Rule::is_met(const Term& term, const std::set<std::string>& vouched) {
  if (!term.name.empty()) return vouched.contains(term.name);
  const auto met = std::count_if(term.parts.begin(), term.parts.end(),
                                 [&](const Term& part) { return is_met(part, vouched); });
  return static_cast<std::size_t>(met) >= term.needed;
}

std::size_t Rule::fewest(const Term& term) {
  if (!term.name.empty()) return 1;
  std::vector<std::size_t> minimums;
  for (const Term& part : term.parts) minimums.push_back(fewest(part));
  std::sort(minimums.begin(), minimums.end());
  const auto end = minimums.begin() + static_cast<std::ptrdiff_t>(term.needed);
  return std::accumulate(minimums.begin(), end, std::size_t{0});
}

// Chooses for one term, and leaves the rest of the choice to `next`.
class Rule::Walk {
 public:
  explicit Walk(const Take& callback) : take_(callback) {}

  using Next = std::function<More()>;

  More choose(const Term& term, const Next& next) {
    if (term.name.empty()) return choose(term, 0, term.needed, next);
    chosen_.insert(term.name);
    const More more = next();
    chosen_.erase(term.name);
    return more;
  }
  More take() { return take_(chosen_); }

 private:
  // `needed` of the parts from `begin` on.
  More choose(const Term& term, std::size_t begin, std::size_t needed, const Next& next) {
    if (needed == 0) return next();
    const More more =
        choose(term.parts[begin], [&] { return choose(term, begin + 1, needed - 1, next); });
    const bool can_do_without = term.parts.size() - begin > needed;
    if (more == More::no || !can_do_without) return more;
    return choose(term, begin + 1, needed, next);
  }

  const Take& take_;
  std::set<std::string> chosen_;
};

void Rule::each_smallest(const Take& callback) const {
  Walk walk(callback);
  walk.choose(whole_, [&] { return walk.take(); });
}

}  // namespace quorate::statement
