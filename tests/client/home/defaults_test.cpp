#include "client/home/defaults.h"

#include <gtest/gtest.h>

#include "client/home/files.h"
#include "tests/support/temporary_folder.h"

namespace quorate::home {
namespace {

TEST(HomeDefaults, AChangeKeepsCommentsAndReplacesAListOfSeveralLines) {
  const std::vector<DefaultChange> changes = {{"principals", "bob,deploy"}, {"name", ""}};
  EXPECT_EQ(with_changes("# mine\nprincipals = [\n  \"a\",\n]\nname = \"bob\"\n", changes).value(),
            "# mine\nprincipals = [\"bob\", \"deploy\"]\n#name =\n");
}

TEST(HomeDefaults, AValueStaysOneValue) {
  const std::vector<DefaultChange> quoted = {{"namespace", "a\" #\\"}};
  EXPECT_EQ(parse_defaults(with_changes("", quoted).value(), "f").value().name_space, "a\" #\\");
  const std::vector<DefaultChange> two_lines = {{"namespace", "a\nname = \"eve\""}};
  EXPECT_EQ(with_changes("", two_lines).error().code, Code::usage);
}

TEST(HomeDefaults, OneWrongChangeWritesNone) {
  const testing::TemporaryFolder folder;
  const Home own(folder.path());
  const std::vector<DefaultChange> changes = {{"name", "bob"}, {"sign_rot", "files"}};
  EXPECT_EQ(change_defaults(own, changes).error().code, Code::usage);
  EXPECT_FALSE(is_there(own.defaults()));
}

TEST(HomeDefaults, AMisspeltKeyInTheFileIsAnError) {
  EXPECT_EQ(parse_defaults("nmae = \"bob\"\n", "f").error().code, Code::configuration);
}

TEST(HomeDefaults, KeysFallBackToTheDefaultsAndAnOptionComesFirst) {
  const testing::TemporaryFolder folder;
  const Home own(folder.path());
  const Path mine = folder.write("mine", "");
  const Path other = folder.write("other", "");
  folder.write("defaults.toml", "key = \"mine\"\n");
  EXPECT_EQ(own.requester_key({}).value(), mine);
  EXPECT_EQ(own.approver_key({}).value(), mine);
  EXPECT_EQ(own.requester_key(other).value(), other);
  EXPECT_FALSE(own.administrator_key({}).has_value());
}

}  // namespace
}  // namespace quorate::home
