#include "proto/policy/sections.h"

#include <algorithm>

#include "platform/text/strings.h"

namespace quorate::policy {
namespace {

using Lines = std::vector<std::string_view>;

Lines lines_of(std::string_view text) { return text.empty() ? Lines() : split(text, '\n'); }

std::set<std::string_view> texts_of(const std::vector<SectionText>& sections) {
  std::set<std::string_view> texts;
  for (const SectionText& section : sections) texts.insert(section.text);
  return texts;
}

std::string mark_lines(const Lines& before, const Lines& after) {
  const auto [first_gone, first_new] = std::ranges::mismatch(before, after);
  const auto [last_gone, last_new] =
      std::mismatch(before.rbegin(), std::reverse_iterator(first_gone), after.rbegin(),
                    std::reverse_iterator(first_new));
  std::string out;
  const auto add = [&](const char* mark, auto line, auto end) {
    for (; line != end; ++line) out.append(mark).append(*line) += '\n';
  };
  add("    ", before.begin(), first_gone);
  add("  - ", first_gone, last_gone.base());
  add("  + ", first_new, last_new.base());
  add("    ", last_new.base(), after.end());
  return out + "\n";
}

}  // namespace

Result<settings::Section> SectionText::parse() const {
  QUORATE_TRY(settings::Section top, settings::Section::parse(text, "the policy"));
  QUORATE_TRY(std::vector<settings::Section> inner, top.sections(type, 1));
  if (inner.empty())
    return fail(Code::configuration,
                "expected a section in this part of the policy, like [[profile]], but found none");
  return std::move(inner.front());
}

std::string SectionText::title() const {
  Result<settings::Section> section = parse();
  if (!section) return std::string(type);
  return std::string(type) + " " +
         section->text(type == "successor" ? "root" : "name").value_or("");
}

std::vector<SectionText> split_sections(std::string_view policy) {
  std::vector<SectionText> sections = {{"", 1, policy.substr(0, 0)}};
  std::size_t number = 0;
  for (const std::string_view line : split(policy, '\n')) {
    ++number;
    std::string bare(line.substr(0, line.find('#')));
    std::erase_if(bare, [](char c) { return c == ' ' || c == '\t'; });
    if (bare.empty()) continue;
    for (const std::string_view type : {"issuer", "person", "group", "profile", "successor"}) {
      if (bare == "[[" + std::string(type) + "]]") sections.push_back({type, number, line});
    }
    sections.back().text = {sections.back().text.data(), line.data() + line.size()};
  }
  return sections;
}

std::vector<SectionText> agreed_sections(const changes::Head& head) {
  std::optional<std::vector<SectionText>> agreed;
  for (const auto& [hash, entry] : head.entries) {
    if (!has_known_form(entry)) return {};
    const std::vector<SectionText> own = split_sections(entry.attributes.begin()->value);
    if (!agreed) agreed = own;
    const std::set<std::string_view> texts = texts_of(own);
    std::erase_if(*agreed,
                  [&](const SectionText& candidate) { return !texts.contains(candidate.text); });
  }
  return agreed.value_or(std::vector<SectionText>());
}

std::string policy_of(const changes::Head& head) {
  if (!head.agreed.empty()) return head.agreed.begin()->value;
  std::string policy;
  for (const SectionText& section : agreed_sections(head)) policy.append(section.text) += "\n\n";
  return policy;
}

std::string with_sections(std::string policy, std::string_view added) {
  for (const SectionText& section : split_sections(added)) {
    if (section.type.empty()) continue;
    const std::vector<SectionText> present = split_sections(policy);
    const auto old = std::ranges::find(present, section.title(), &SectionText::title);
    if (old == present.end()) {
      policy.append("\n").append(section.text) += '\n';
    } else {
      policy.replace(static_cast<std::size_t>(old->text.data() - policy.data()), old->text.size(),
                     section.text);
    }
  }
  return policy;
}

std::string without_sections(std::string_view policy, const std::set<std::string>& titles) {
  std::string out;
  const char* begin = policy.data();  // of the comments before the next section
  for (const SectionText& section : split_sections(policy)) {
    const char* const end = section.text.data() + section.text.size();
    if (!titles.contains(section.title())) out.append(begin, end);
    begin = end;
  }
  return out.append(begin, policy.data() + policy.size());
}

std::string format_difference(std::string_view before, std::string_view after) {
  const std::vector<SectionText> old_sections = split_sections(before);
  const std::vector<SectionText> new_sections = split_sections(after);
  const std::set<std::string_view> old_texts = texts_of(old_sections);
  const std::set<std::string_view> new_texts = texts_of(new_sections);
  std::multimap<std::string, std::string_view> removed;
  for (const SectionText& section : old_sections) {
    if (!new_texts.contains(section.text)) removed.emplace(section.title(), section.text);
  }
  std::string out;
  for (const SectionText& section : new_sections) {
    if (old_texts.contains(section.text)) continue;
    const auto old = removed.extract(section.title());
    out += mark_lines(lines_of(old ? old.mapped() : ""), lines_of(section.text));
  }
  for (const auto& [title, text] : removed) out += mark_lines(lines_of(text), {});
  return out;
}

std::string group_section(const std::string& name) {
  return "[[group]]\nname = " + settings::in_quotes(name) + "\n";
}

std::string toml_list(const std::vector<std::string>& texts) {
  std::vector<std::string> quoted;
  quoted.reserve(texts.size());
  for (const std::string& text : texts) quoted.push_back(settings::in_quotes(text));
  return "[" + joined(quoted) + "]";
}

std::string with_line_feeds(std::string_view text) {
  std::string plain(text::without_bom(text));
  replace_all(plain, "\r\n", "\n");
  replace_all(plain, "\r", "\n");
  return plain;
}

}  // namespace quorate::policy
