// The commands that take no options, and what goes with approvals from afar, as far as they need no
// node.

#include <gmock/gmock.h>

#include "client/cli/request.h"
#include "client/home/request_file.h"
#include "client/operations/certificates/usual_names.h"
#include "client/operations/requests/complete.h"
#include "client/operations/signing/failure.h"
#include "client/operations/signing/request_signature.h"
#include "crypto/base/hex.h"
#include "tests/client/cli/command_line.h"
#include "tests/client/cli/saved_request.h"

namespace quorate::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class Daily : public CommandLine {
 protected:
  Daily() {
    pin_root(home, "users", "ssh-user-ca");
    pin_root(home, "hosts", "ssh-host-ca");
    pin_root(home, "files", "file");
    make_key(home / "requester");
  }

  Ended try_saving(std::vector<const char*> words) const {
    words.insert(words.end(), {"--force", "--unsigned", "--save", file.c_str()});
    return quorate(words);
  }

  statement::Statement saved_by(const std::vector<const char*>& words) const {
    const Ended ended = try_saving(words);
    EXPECT_EQ(ended.exit, 0) << ended.complaints;
    return load_request(file).value().statement;
  }

  const Path file = home / "daily.request";
  const Path key = home / "requester.pub";
};

TEST_F(Daily, SshCertAloneAsksForTheHomesKeyAndNameAtTheOnlyRootThatFits) {
  folder.write("defaults.toml", "name = \"bob\"\n");
  const statement::Statement asked = saved_by({"ssh-cert"});
  const auto& fields = std::get<statement::SshCertificate>(asked.body);
  EXPECT_EQ(asked.root, "users");
  EXPECT_EQ(fields.subject, public_half(key).value().blob());
  EXPECT_EQ(fields.key_id, "bob");
  EXPECT_THAT(fields.principals, ElementsAre("bob"));
  EXPECT_EQ(fields.valid_before - asked.not_before, 8U * 3600);
}

TEST_F(Daily, AnOptionGoesBeforeADefaultAndADefaultBeforeWhatIsUsual) {
  pin_root(home, "users-2", "ssh-user-ca");
  folder.write("defaults.toml",
               "name = \"bob\"\nprincipals = [\"deploy\"]\nssh_user_root = \"users-2\"\n"
               "ssh_user_validity = \"+2h\"\n");
  const statement::Statement usual = saved_by({"ssh-cert"});
  EXPECT_EQ(usual.root, "users-2");
  EXPECT_THAT(std::get<statement::SshCertificate>(usual.body).principals, ElementsAre("deploy"));
  EXPECT_EQ(std::get<statement::SshCertificate>(usual.body).valid_before - usual.not_before, 7200U);
  const statement::Statement typed =
      saved_by({"ssh-cert", "--root", "users", "-n", "root", "-V", "+1h"});
  EXPECT_EQ(typed.root, "users");
  EXPECT_THAT(std::get<statement::SshCertificate>(typed.body).principals, ElementsAre("root"));
  EXPECT_EQ(std::get<statement::SshCertificate>(typed.body).valid_before - typed.not_before, 3600U);
}

TEST_F(Daily, AnEmptyValueIsNotTakenForTheDefault) {
  folder.write("defaults.toml", "name = \"bob\"\n");
  EXPECT_THAT(try_saving({"sign", "--root", "", key.c_str()}).complaints,
              HasSubstr("--root is empty"));
  for (const char* command : {"ssh-cert", "x509-cert"}) {
    EXPECT_THAT(try_saving({command, "--root", ""}).complaints, HasSubstr("--root is empty"));
    EXPECT_THAT(try_saving({command, "-V", ""}).complaints, HasSubstr("-V is empty"));
  }
  EXPECT_THAT(try_saving({"ssh-cert", "-I", ""}).complaints, HasSubstr("the key id is empty"));
}

TEST_F(Daily, AHostGetsTheRootAndTheNamesForHosts) {
  folder.write("defaults.toml", "name = \"web\"\nhost_principals = [\"web.corp.example\"]\n");
  const statement::Statement asked = saved_by({"ssh-cert", "--host", key.c_str()});
  EXPECT_EQ(asked.root, "hosts");
  EXPECT_THAT(std::get<statement::SshCertificate>(asked.body).principals,
              ElementsAre("web.corp.example"));
}

TEST_F(Daily, WithoutANameTheMessageSaysWhatToType) {
  const Ended user = try_saving({"ssh-cert"});
  EXPECT_EQ(user.exit, 2);
  EXPECT_THAT(user.complaints, HasSubstr("quorate defaults principals="));
  const Ended host = try_saving({"ssh-cert", "--host", key.c_str()});
  EXPECT_EQ(host.exit, 2);
  EXPECT_THAT(host.complaints, HasSubstr("quorate defaults host_principals="));
}

TEST_F(Daily, SignTakesTheHomesNamespaceUnlessOneIsTyped) {
  folder.write("defaults.toml", "namespace = \"git\"\n");
  const statement::Statement asked = saved_by({"sign", key.c_str()});
  EXPECT_EQ(asked.root, "files");
  EXPECT_EQ(std::get<statement::File>(asked.body).name_space, "git");
  EXPECT_EQ(
      std::get<statement::File>(saved_by({"sign", "-n", "file", key.c_str()}).body).name_space,
      "file");
}

TEST_F(Daily, ARequestThatIsOnlySavedIsNotWaitedFor) {
  EXPECT_EQ(try_saving({"sign", "--wait", key.c_str()}).exit, 2);
  EXPECT_FALSE(home::is_there(file));
}

TEST_F(Daily, AKeptRequestIsFoundByItsOwnIdAndNotByItsFilesName) {
  const home::Home mine(home);
  const statement::Request kept = a_request(a_statement(), "");
  const std::string id = to_hex(statement::request_id(kept.statement));
  const Path path = mine.requests() / (id.substr(0, 16) + ".request");
  save(path, kept);
  EXPECT_EQ(stored_request(mine, id.substr(0, 4)).value(), path);
  EXPECT_EQ(stored_request(mine, id).value(), path);
  EXPECT_EQ(stored_request(mine, id.substr(0, 16) + (id[16] == '0' ? "1" : "0")).value(),
            std::nullopt);
}

TEST_F(Daily, NoEvidenceIsAddedToARequestThatWasMadeElsewhere) {
  const Ended ended = quorate({"request", "sign", "3fa94c01", "--key", key.c_str()});
  EXPECT_EQ(ended.exit, 2);
  EXPECT_THAT(ended.complaints, HasSubstr("was not made here"));
}

TEST_F(Daily, DeclineRefusesWhatIsNoIdAndShowsItAsText) {
  const Ended ended = quorate({"decline", "x\x1b[2J"});
  EXPECT_EQ(ended.exit, 2);
  EXPECT_THAT(ended.complaints, HasSubstr("`x\\x1b[2J` is not a request ID"));
}

TEST(UsualHostName, IsInTheScopesOnlyDomain) {
  x509::Scope scope = {x509::parse_base("10.0.0.0/8").value()};
  EXPECT_EQ(host_in_scope("web", scope), std::nullopt);
  scope.push_back(x509::parse_base("corp.example").value());
  EXPECT_EQ(host_in_scope("web", scope), "web.corp.example");
  scope.push_back(x509::parse_base("lab.example").value());
  EXPECT_EQ(host_in_scope("web", scope), std::nullopt);
}

TEST(RequestLife, IsADayButNoLongerThanTheCertificateAndAnHourAtLeast) {
  statement::Statement asked = a_statement();
  EXPECT_EQ(lifetime_for_approvals(asked, UINT64_MAX), 86'400U);
  statement::SshCertificate fields{};
  fields.valid_before = asked.not_before + 7'200;
  asked.body = fields;
  EXPECT_EQ(lifetime_for_approvals(asked, 86'400), 7'200U);
  EXPECT_EQ(lifetime_for_approvals(asked, 60), 3'600U);
}

TEST(RequestLife, ShrinksToWhatTheProfileAllowsAndOnlyForThatRefusal) {
  CommandError refusal{Exit::refused, operations::CommandCode::refused, "", ""};
  refusal.nodes = {operations::node_outcome(
      {frost::Identifier::make(1).value(), "alpha", signing::SignerStatus::refused,
       number(Code::life), "profile p allows requests that live at most 90 min; this",
       std::nullopt})};
  EXPECT_EQ(shorter_lifetime(refusal, 86'400), 5'400U);
  EXPECT_EQ(shorter_lifetime(refusal, 3'600), std::nullopt);
  refusal.nodes[0].code = Code::rate_limited;
  EXPECT_EQ(shorter_lifetime(refusal, 86'400), std::nullopt);
}

TEST(RequestList, NamesPeopleAndMarksWhatTooFewNodesSay) {
  signing::PendingSummary one{.nodes = {"alpha"}, .root = "releases", .what = "release.tar"};
  EXPECT_THAT(format_waiting({one}, 0), HasSubstr("NOT confirmed, listed by alpha"));
  one.is_confirmed = true;
  one.requester = "bob";
  one.may_approve = {"carol", "dave"};
  const std::string text = format_waiting({one}, 0);
  EXPECT_THAT(text, HasSubstr("0000000000000000  waiting  bob, "));
  EXPECT_THAT(text, HasSubstr("for releases: release.tar\n  may approve: carol, dave; "));
}

}  // namespace
}  // namespace quorate::cli
