// quorate ssh-cert beside the stock ssh-keygen: the same arguments ask for the same certificate, or
// are refused with what to write instead. What is asked for is read from saved requests: no node is
// needed for that.

#include <gmock/gmock.h>

#include <cstdlib>
#include <sstream>

#include "client/home/files.h"
#include "client/home/request_file.h"
#include "crypto/base/hex.h"
#include "proto/ssh/ssh_certificate.h"
#include "tests/client/cli/command_line.h"
#include "tests/client/cli/saved_request.h"
#include "tests/support/saved_as.h"

namespace quorate::cli {
namespace {

using ::testing::HasSubstr;

class SshCert : public CommandLine {
 protected:
  SshCert() {
    pin_root(home, "users", "ssh-user-ca");
    pin_root(home, "hosts", "ssh-host-ca");
    make_key(home / "ca");
    make_key(home / "k");
  }

  // Words are parted at blanks, as a shell does where nothing is quoted.
  Ended call(const std::string& line) const {
    std::istringstream in("ssh-cert --force --unsigned --save " + request.string() + " " + line +
                          " " + key);
    std::vector<std::string> words;
    for (std::string word; in >> word;) words.push_back(word);
    std::vector<const char*> arguments;
    arguments.reserve(words.size());
    for (const std::string& word : words) arguments.push_back(word.c_str());
    return quorate(arguments);
  }

  ssh::CertificateFields asked(const std::string& line) const {
    const Ended ended = call(line);
    EXPECT_EQ(ended.exit, 0) << line << "\n" << ended.complaints;
    if (ended.exit != 0) return {};
    const auto saved = home::read_request(request).value();
    return std::get<statement::SshCertificate>(statement::decode(saved.statement)->body);
  }

  ssh::CertificateFields by_ssh_keygen(const std::string& line) const {
    const std::string command = "cd " + home.string() +
                                " && rm -f k-cert.pub && ssh-keygen -q -z 1 -s ca " + line +
                                " k.pub";
    // NOLINTNEXTLINE(cert-env33-c,concurrency-mt-unsafe): the stock tool is the judge
    EXPECT_EQ(std::system(command.c_str()), 0) << command;
    const std::string text = home::read_file(home / "k-cert.pub", 65536).value();
    const auto parsed = ssh::ParsedCertificate::parse_line(text);
    EXPECT_TRUE(parsed.has_value()) << line << ": " << parsed.error().message;
    return parsed ? parsed->fields : ssh::CertificateFields{};
  }

  const std::filesystem::path request = home / "k.request";
  const std::string key = (home / "k.pub").string();
};

// A minute for each of the two to run; both count from when they do.
void expect_same_time(std::uint64_t ours, std::uint64_t theirs, const std::string& what) {
  EXPECT_LE(ours > theirs ? ours - theirs : theirs - ours, 120u) << what;
}

void expect_same(ssh::CertificateFields ours, const ssh::CertificateFields& theirs,
                 const std::string& what) {
  expect_same_time(ours.valid_after, theirs.valid_after, what);
  expect_same_time(ours.valid_before, theirs.valid_before, what);
  ours.valid_after = theirs.valid_after;
  ours.valid_before = theirs.valid_before;
  EXPECT_EQ(ours.type, theirs.type) << what;
  EXPECT_EQ(ours.key_id, theirs.key_id) << what;
  EXPECT_EQ(ours.principals, theirs.principals) << what;
  EXPECT_EQ(ours.critical, theirs.critical) << what;
  EXPECT_EQ(ours.extensions, theirs.extensions) << what;
  EXPECT_EQ(ours, theirs) << what;
}

TEST_F(SshCert, TheSameArgumentsAskForTheSameCertificate) {
  setenv("TZ", "Asia/Kolkata", 1);  // NOLINT(concurrency-mt-unsafe): one thread
  for (const std::string options :
       {"-n alice", "-n alice,deploy", "-n alice -O clear",
        "-n alice -O force-command=/bin/true -O clear -O source-address=10.0.0.0/8,::1/128",
        "-n alice -O source-address=10.0.0.0/8 -O clear -O permit-pty",
        "-n alice -O permit-pty -O clear", "-n alice -O no-pty -O No-X11-Forwarding",
        "-n alice -O no-pty -O PERMIT-PTY", "-n alice -O Force-Command=/bin/true",
        "-n alice -O critical:force-command=/bin/true", "-n alice -O verify-required",
        "-n alice -O no-touch-required", "-n alice -O no-touch-required -O clear",
        "-n alice -O extension:login@github.com=alice -O clear",
        "-n alice -O extension:login@github.com=alice -O extension:mark@example.com",
        "-n alice -O critical:only@example.com=a=b -O critical:flag@example.com"}) {
    const std::string line = "-I id -V +8h " + options;
    expect_same(asked("--root users " + line), by_ssh_keygen(line), line);
  }
  for (const std::string validity :
       {"+8h", "+8H", "+1d12h", "+90m", "+1w2d3h4m5s", "-5m:+8h", "+1h:+2h", "20300101:20300102",
        "203001010530Z:20300102053015", "+0s:20300101", "0x70dbd880:0x70dd2a00"}) {
    const std::string line = "-I id -n alice -V " + validity;
    expect_same(asked("--root users " + line), by_ssh_keygen(line), line);
  }
  for (const std::string options : {"-h -n db1.example.com", "-h -n *.example.com,10.1.2.3",
                                    "-n db1.example.com -h -O clear"}) {
    const std::string line = "-I id -V +8h " + options;
    expect_same(asked("--root hosts " + line), by_ssh_keygen(line), line);
  }
  unsetenv("TZ");  // NOLINT(concurrency-mt-unsafe): one thread
}

TEST_F(SshCert, CertifiesTheSameKeyHoweverItWasSaved) {
  const std::string line = "--root users -I id -V +8h -n alice";
  const std::string file = home::read_file(home / "k.pub", 65536).value();
  testing::expect_same_from_others(file, testing::Blanks::separate, [&](const std::string& text) {
    folder.write("k.pub", text);
    const Ended ended = call(line);
    return ended.exit == 0 ? to_hex(asked(line).subject) : "refused: " + ended.complaints;
  });
  folder.write("k.pub", "---- BEGIN SSH2 PUBLIC KEY ----\nAAAA\n---- END SSH2 PUBLIC KEY ----\n");
  const Ended other = call(line);
  EXPECT_EQ(other.exit, 2);
  EXPECT_THAT(other.complaints, HasSubstr("`ssh-keygen -i -f FILE`"));
}

TEST_F(SshCert, WritesTheLengthThatASingleAddressHas) {
  expect_same(
      asked("--root users -I id -V +8h -n alice -O source-address=10.1.2.3,::1,10.0.0.0/8"),
      by_ssh_keygen("-I id -V +8h -n alice -O source-address=10.1.2.3/32,::1/128,10.0.0.0/8"),
      "source-address");
}

// What ssh-keygen(1) says of `clear` is that it clears permissions, and this is none.
TEST_F(SshCert, KeepsEveryRestrictionThatWasAskedFor) {
  const auto fields = asked("--root users -I id -V +8h -n alice -O verify-required -O clear");
  EXPECT_EQ(fields.critical, (std::vector<ssh::Option>{{"verify-required", ""}}));
  EXPECT_TRUE(fields.extensions.empty());
}

TEST_F(SshCert, TakesEveryPrincipalAndSaysSoInItsHelp) {
  EXPECT_EQ(asked("--root users -I id -V +8h -n alice -n deploy").principals,
            (std::vector<std::string>{"alice", "deploy"}));
  EXPECT_THAT(quorate({"ssh-cert", "--help"}).out, HasSubstr("several -n add up"));
}

TEST_F(SshCert, RefusesWhatItCantDoAndSaysWhatToWrite) {
  struct Refused {
    std::string line;
    std::string message;
  };
  for (const Refused& refused : std::vector<Refused>{
           {"-V +8h -s ca", "--root NAME"},
           {"-V +8h -U", "--key"},
           {"-V +8h -D /usr/lib/pkcs11.so", "-D is not supported here"},
           {"-V +8h -z 5", "serial number"},
           {"-V +8h -f k", "end of the line"},
           {"-V +8h -t rsa-sha2-256", "-t is not supported here"},
           {"-V +8h -C comment", "-C is not supported here"},
           {"-V +8h -N secret", "passphrase"},
           {"-V +8h -Y sign", "`quorate sign`"},
           {"-V +8h -q", ">/dev/null"},
           {"-V +8h -h", "ssh-host-ca"},
           {"-V -1h:+8h", "write -5m:+8h"},
           {"-V 20200101Z:+8h", "write -5m:+8h"},
           {"-V 20200101Z:20990101", "write -5m:20990101"},
           {"-V always:+8h", "write -5m:+8h"},
           {"-V 0x1:+8h", "write -5m:+8h"},
           {"-V always:forever", "-5m:+8h"},
           {"-V +8h -O source-address=10.1.2.3/16", "write 10.1.0.0/16"},
           {"-V +8h -O source-address=2001:db8::1/32", "write 2001:db8::/32"},
           {"-V +8h -O source-address=bastion", "10.0.0.0/8"},
           {"-V +8h -O source-address=10.0.0.0/8 -O source-address=11.0.0.0/8", "with commas"},
           {"-V +8h -O extension:login", "login@github.com"},
           {"-V +8h -O extension:login@github.com=", "without `=`"},
           {"-V +8h -O critical:permit-pty", "not a valid option name"}}) {
    const Ended ended = call("--root users -I id -n alice " + refused.line);
    EXPECT_EQ(ended.exit, 2) << refused.line;
    EXPECT_THAT(ended.complaints, HasSubstr(refused.message)) << refused.line;
  }
  const Ended host = call("--root hosts -I id -n a.example.com -V +8h -O permit-pty");
  EXPECT_EQ(host.exit, 2);
  EXPECT_THAT(host.complaints, HasSubstr("no options"));
}

TEST_F(SshCert, SaysThatAHostsNameInCapitalsNeverMatches) {
  EXPECT_THAT(call("--root hosts -I id -V +8h -n DB1.example.com").complaints,
              HasSubstr("write db1.example.com"));
  EXPECT_EQ(call("--root hosts -I id -V +8h -n db1.example.com").complaints, "");
}

// A script that wants a host's certificate must not go on as if it had one.
TEST_F(SshCert, MinusHIsHelpOnlyWhereItStandsAlone) {
  const Ended help = quorate({"ssh-cert", "-h"});
  EXPECT_EQ(help.exit, 0);
  EXPECT_EQ(help.out, quorate({"ssh-cert", "--help"}).out);
  EXPECT_EQ(asked("-h -I id -n db1").type, ssh::CertificateType::host);
}

}  // namespace
}  // namespace quorate::cli
