#include "platform/postgres/url.h"

#include <gtest/gtest.h>

#include "tests/support/result.h"
#include "tests/support/temporary_folder.h"

namespace quorate::postgres {
namespace {

TEST(PostgresPassword, IsReadAsEditorsSaveIt) {
  const testing::TemporaryFolder folder;
  for (const char* saved : {" a b ", " a b \n", " a b \r\n\r\n", "\xef\xbb\xbf a b \n"}) {
    const Password password = read_password(folder.write("password", saved)).value();
    EXPECT_STREQ(text_of(password.expose()).data(), " a b ");
  }
}

TEST(PostgresPassword, IsRefusedWhereTheFileHoldsNoneOrMore) {
  const testing::TemporaryFolder folder;
  for (const std::string& saved :
       {std::string("\n"), std::string("sesame\nmore\n"), std::string("\xff\xfes\0t\0", 6),
        std::string("sesame\0a", 8), std::string(max_password_file_length + 1, 's')}) {
    const Result<Password> password = read_password(folder.write("password", saved));
    ASSERT_EQ(code_of(password), Code::configuration);
    EXPECT_NE(password.error().message.find(folder.path()), std::string::npos);
    EXPECT_EQ(password.error().message.find("sesame"), std::string::npos);
  }
  EXPECT_EQ(code_of(read_password(folder / "absent")), Code::configuration);
  EXPECT_EQ(code_of(read_password(folder.path())), Code::configuration);
}

}  // namespace
}  // namespace quorate::postgres
