#include <pty.h>
#include <sys/wait.h>
#include <unistd.h>

#include "platform/os/open_file.h"
#include "tests/client/keys/workshop.h"

namespace quorate::keys {
namespace {

class KeyPassphrases : public Workshop {
 protected:
  struct Seen {
    std::string screen;
    int ended = 0;
    bool echoes = false;  // afterwards
  };

  // Runs it on a terminal of its own, and types one answer at each prompt.
  static Seen on_terminal(const std::function<void()>& run,
                          const std::vector<std::string>& answers) {
    int number = -1;
    const pid_t child = ::forkpty(&number, nullptr, nullptr, nullptr);
    if (child == 0) {
      static_cast<void>(::signal(SIGINT, SIG_DFL));  // a job in the background ignores it
      run();
      ::_exit(0);
    }
    const OpenFile terminal(number);
    Seen seen;
    std::size_t typed = 0;
    for (char c = 0; ::read(number, &c, 1) == 1;) {
      seen.screen += c;
      if (!seen.screen.ends_with(": ")) continue;
      const std::string answer = typed < answers.size() ? answers[typed++] : "\4";
      EXPECT_GT(::write(number, answer.data(), answer.size()), 0);
    }
    ::waitpid(child, &seen.ended, 0);
    termios mode{};
    seen.echoes = ::tcgetattr(number, &mode) == 0 && (mode.c_lflag & ECHO) != 0;
    return seen;
  }
  Seen type(const std::vector<std::string>& answers) const {
    return on_terminal([&] { folder.write("said", said(read_key_file({locked}))); }, answers);
  }

  std::filesystem::path locked = folder.write("locked", known_file("pkcs8"));
};

TEST_F(KeyPassphrases, AWrongOneIsNamedInEveryFormat) {
  for (const char* wrong : {"pw \n", ""}) {
    folder.write("pw", wrong);
    for (const char* format : {"openssh", "pkcs8", "openpgp", "minisign", "tauri"}) {
      EXPECT_THAT(outcome(known_file(format)), HasSubstr("wrong passphrase")) << format;
    }
  }
}

TEST_F(KeyPassphrases, AFileGivesItsFirstLine) {
  const auto with = [&](const std::string& text) {
    return said(read_key_file({locked, folder.write("pw", text)}));
  };
  for (const char* text : {"pw", "pw\r\n", "\xef\xbb\xbfpw\n", "pw\nmore\n"}) {
    EXPECT_EQ(with(text), known_public);
  }
  EXPECT_THAT(with(testing::utf16("pw", "\xff\xfe", true)), HasSubstr("UTF-16"));
  EXPECT_THAT(with(std::string(100'000, 'a')), HasSubstr("at most 2048"));
  EXPECT_THAT(said(read_key_file({locked, folder / "none"})), HasSubstr("none: No such file"));
  folder.write("locked", sh("openssl pkcs8 -topk8 -in locked -passin pass:pw -passout pass:"));
  EXPECT_EQ(with(""), known_public);
}

TEST_F(KeyPassphrases, TheTerminalIsAskedThreeTimesWithoutEcho) {
  const Seen seen = type({"first guess\n", "\n", "pw\n"});
  EXPECT_EQ(content("said"), known_public);
  EXPECT_THAT(seen.screen, AllOf(HasSubstr("Try again"), Not(HasSubstr("first guess"))));
  EXPECT_TRUE(seen.echoes);
  type({"a\n", "b\n", "c\n", "pw\n"});
  EXPECT_THAT(content("said"), HasSubstr("three times"));
}

TEST_F(KeyPassphrases, GivingUpLeavesTheTerminalAsItWas) {
  const Seen interrupted = type({"p\3"});
  EXPECT_EQ(WTERMSIG(interrupted.ended), SIGINT);
  EXPECT_TRUE(interrupted.echoes);
  EXPECT_TRUE(type({"\4"}).echoes);
  EXPECT_THAT(content("said"), HasSubstr("no passphrase was given"));
}

TEST_F(KeyPassphrases, WithoutATerminalTheOptionIsNamed) {
  const pid_t child = ::fork();
  if (child == 0) {
    ::setsid();
    folder.write("said", said(read_key_file({locked})));
    ::_exit(0);
  }
  ::waitpid(child, nullptr, 0);
  EXPECT_THAT(content("said"), HasSubstr("--passphrase-file"));
}

TEST_F(KeyPassphrases, TheReaderWritesToNoTerminalAndNoFile) {
  const std::string command = "true | '" + places::programs() +
                              "/../libexec/quorate/quorate-read-key' '" +
                              folder.write("nix", known_file("nix")).string() + "' ''";
  EXPECT_THAT(sh(command + " | cat"), HasSubstr("Nix"));
  EXPECT_EQ(sh(command + "; test $? = 2"), "");
  const Seen seen = on_terminal([&] { sh(command + " >/dev/tty; echo $?"); }, {});
  EXPECT_EQ(seen.screen, "");
  EXPECT_EQ(content("out"), "2\n");
}

}  // namespace
}  // namespace quorate::keys
