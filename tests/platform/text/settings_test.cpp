// What TOML itself refuses, and what people are told to do about it.

#include "platform/text/settings.h"

#include <gmock/gmock.h>
#include <rapidcheck/gtest.h>

#include "tests/support/result.h"

namespace quorate::settings {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::StartsWith;

std::string refusal(const std::string& text) {
  const Result<Section> section = Section::parse(text, "a.toml");
  if (section) return "accepted";
  EXPECT_EQ(section.error().code, Code::configuration);
  return section.error().message;
}

TEST(Settings, ABackslashInDoubleQuotesIsExplained) {
  for (const std::string name : {"CORP\\alice", "CORP\\users", "C:\\xavier", "CORP\\eve"}) {
    EXPECT_THAT(refusal("\nkey = \"" + name + "\"\n"),
                AllOf(StartsWith("a.toml:2: not TOML: "),
                      HasSubstr("write '…' around a text with backslashes")));
    EXPECT_EQ(refusal("key = '" + name + "'\n"), "accepted");
  }
}

TEST(Settings, AFileInAnotherEncodingIsNamed) {
  EXPECT_THAT(refusal("# M\xfcller\nkey = 1\n"),
              AllOf(StartsWith("a.toml:1: not TOML: "), HasSubstr("save it as UTF-8")));
}

// git and grep see one line where an editor shows two.
TEST(Settings, ACarriageReturnHidesNoLine) {
  EXPECT_THAT(refusal("a = 1\n# old\r[issuer]\nb = 2\n"),
              AllOf(HasSubstr("line 2 "), HasSubstr("carriage return")));
  for (const std::string text : {"a = 1\r# old\rb = 2\r", "a = 1\r\r\nb = 2\r\r\n"}) {
    Result<Section> section = Section::parse(text, "a.toml");
    ASSERT_TRUE(section.has_value()) << section.error().message;
    EXPECT_TRUE(section->has("b"));
  }
}

std::string dotted(const std::string& part, std::size_t count) {
  std::string key = part;
  for (std::size_t i = 1; i < count; ++i) key += "." + part;
  return key;
}

TEST(Settings, AKeyOfTooManyPartsIsRefusedBeforeItFillsTheStack) {
  EXPECT_EQ(refusal(dotted("a", 16) + " = 1.5\n"), "accepted");
  for (const std::string& key :
       {dotted("a", 17), dotted("a", 40'000), dotted(" a ", 40'000), dotted("\"=\\\"#\"", 40'000),
        dotted("',\\'", 40'000), dotted("''", 40'000)}) {
    for (const std::string& line :
         {key + " = 1", "[" + key + "]", "[[" + key + "]]", "b = [{ " + key + " = 1 }]",
          "b = { c = \"\"\"#\"\"\"\", d = '''#'''', " + key + " = 1 }"}) {
      EXPECT_THAT(refusal("# it's \"\"\"\n" + line + "\n"),
                  AllOf(StartsWith("a.toml:2: "), HasSubstr("at most 16 parts")))
          << line.substr(0, 60);
    }
  }
}

TEST(Settings, ListsAreNestedSixteenLevelsDeepAtMost) {
  const auto nested = [](std::size_t levels) {
    return "# [[[\nb = '[[['\na = " + std::string(levels, '[') + std::string(levels, ']') + "\n";
  };
  EXPECT_EQ(refusal(nested(16)), "accepted");
  EXPECT_THAT(refusal(nested(17)), AllOf(StartsWith("a.toml:3: "), HasSubstr("16 levels")));
}

TEST(Settings, ThirtyThousandPeopleAreWithinTheLimits) {
  std::string text;
  for (int i = 0; i < 30'000; ++i)
    text += "[[person]]\nname = 'a'\nkeys = ['a', 'b']\noidc = [{ issuer = 'a', subject = 'b' }]\n";
  Result<Section> file = Section::parse(text, "a.toml");
  ASSERT_TRUE(file.has_value()) << file.error().message;
  EXPECT_TRUE(file->sections("person", max_section_count).has_value());
  EXPECT_FALSE(file->sections("person").has_value());
}

TEST(Settings, AMessageQuotesOnlyTheBeginningOfALongKey) {
  const Result<Section> file = Section::parse(std::string(100'000, 'a') + " = 1\n", "a.toml");
  ASSERT_TRUE(file.has_value());
  EXPECT_LT(file->finish().error().message.size(), 2100U);
}

TEST(Settings, DotsInTextsCommentsAndNumbersAreNoPartsOfAKey) {
  const std::string dots = dotted("a", 100);
  std::string numbers;
  for (int i = 0; i < 100; ++i) numbers += "1.5, ";
  for (const std::string& text :
       {"# " + dots, "'" + dots + "' = 1", "b = \"\\\"" + dots + "\"",
        "b = '''\n'" + dots + "\n'''", "b = \"\"\"\n\\\"\"\"" + dots + "\"\"\"",
        "b = [" + numbers + "]"}) {
    EXPECT_EQ(refusal(text), "accepted") << text;
  }
}

RC_GTEST_PROP(SettingsProperty, ATextInQuotesIsReadAgain, ()) {
  const auto text = *rc::gen::container<std::string>(rc::gen::inRange('\x01', '\x7f'));
  Result<Section> section = Section::parse("key = " + in_quotes(text) + "\n", "a.toml");
  RC_ASSERT(section.has_value());
  RC_ASSERT(section->text("key").value() == text);
}

TEST(Durations, AreWrittenAsOtherToolsWriteThem) {
  const auto read = [](const std::string& text) {
    return Section::parse("life = \"" + text + "\"", "x").value().duration_s("life").value_or(0);
  };
  EXPECT_EQ(read("1y"), 365U * 86'400);
  EXPECT_EQ(read("2w"), 14U * 86'400);
  EXPECT_EQ(read("1h30m"), 5400U);
  EXPECT_EQ(read("1.5h"), 5400U);
  EXPECT_EQ(read("12h0m0s"), 43'200U);
  for (const char* wrong : {"1h30", "6M", "6mo", "1500ms", "1.h", "1..5h", "h", "9999999999y"})
    EXPECT_EQ(read(wrong), 0U) << wrong;
}

TEST(PasteMarks, StayInsideOfStrings) {
  const std::string inner = "a\u00a0b\n```\n";
  auto file = Section::parse("```toml\nx\u00a0= \"\"\"" + inner + "\"\"\"\n```\n", "x").value();
  EXPECT_EQ(file.text("x").value(), inner);
  EXPECT_EQ(file.line_of("x"), 2U);
}

}  // namespace
}  // namespace quorate::settings
