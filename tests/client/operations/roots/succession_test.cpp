#include "client/operations/roots/succession.h"

#include "client/operations/roots/trust_file.h"
#include "tests/client/operations/roots/four_nodes.h"

namespace quorate::operations {
namespace {

class RootSuccession : public FourNodes {
 protected:
  void name_successor(std::size_t index, std::uint64_t renewals_from = 0) {
    snapshot_.answers[index].description->details->successors.push_back(
        {old_.root, new_.root, new_.root_id(), renewals_from});
  }

  std::string trusted(const EpochRecord& asked) const {
    const auto roots = trusted_with(roster_, snapshot_, {old_, new_}, asked);
    if (!roots) return roots.error().code.text();
    std::vector<std::string> names;
    for (const EpochRecord& record : *roots) names.push_back(record.root);
    return joined(names);
  }

  EpochRecord old_ = root("hosts", "ssh-host-ca");
  EpochRecord new_ = root("hosts-2", "ssh-host-ca");
};

TEST_F(RootSuccession, OneMemberAndAnOutsiderCannotMakeVerifiersTrustARoot) {
  name_successor(0);
  name_successor(3);
  EXPECT_EQ(trusted(old_), "hosts");
}

TEST_F(RootSuccession, BothRootsAreTrustedUntilTheOldOneIsRetired) {
  name_successor(0);
  name_successor(1);
  EXPECT_EQ(trusted(old_), "hosts, hosts-2");
  EXPECT_EQ(trusted(new_), "hosts, hosts-2");
  retire(old_);
  EXPECT_EQ(trusted(old_), "hosts-2");
}

TEST_F(RootSuccession, NoFileIsMadeIfASilentMemberCouldChangeIt) {
  stop(1);
  EXPECT_EQ(trusted(old_), "hosts");
  name_successor(0);
  EXPECT_EQ(trusted(old_), "too_few_nodes");
  EXPECT_EQ(trusted(new_), "too_few_nodes");
}

TEST_F(RootSuccession, RenewalsMoveWhenAThresholdHaveDecided) {
  name_successor(0, 100);
  name_successor(1);
  EXPECT_EQ(succession_of(snapshot_, old_).agreed.value().renewals_from, 0U);
  name_successor(2, 300);
  EXPECT_EQ(succession_of(snapshot_, old_).agreed.value().renewals_from, 300U);
}

TEST_F(RootSuccession, AnX509SuccessorHasTheSameScopeAndItsOwnSubjectAndCrl) {
  EpochRecord tls = root("tls", "x509-ca");
  tls.terms = terms_of({"O=Acme, CN=Acme Root 9",
                        {"corp.example"},
                        "+10y",
                        "http://pki.corp.example/q/tls.crl.der"},
                       tls.purpose)
                  .value();
  RootParams asked{"tls-2", "", {}, {}};
  const RootParams like = params_like(asked, tls, {tls}, roster_).value();
  EXPECT_EQ(joined(like.members), "alpha, bravo, charlie");
  EXPECT_EQ(like.terms.subject, "O=Acme, CN=Acme Root 10");
  EXPECT_EQ(joined(like.terms.scope), "corp.example");
  EXPECT_EQ(like.terms.crl, "http://pki.corp.example/q/tls-2.crl.der");
  asked.terms.subject = "O=Acme, CN=Acme Root 9";
  EXPECT_FALSE(params_like(asked, tls, {tls}, roster_));
}

TEST_F(RootSuccession, EachVerifierGetsItsOwnFormAndAPatternAddsNoKey) {
  EXPECT_EQ(trust_lines({old_, new_}, "hosts", "*.corp.example").value(),
            "@cert-authority *.corp.example " + old_.public_key().line("hosts") +
                "\n@cert-authority *.corp.example " + new_.public_key().line("hosts-2") + "\n");
  EXPECT_TRUE(trust_lines({root("files-2", "file")}, "files", "")
                  .value()
                  .starts_with("files ssh-ed25519 "));
  EXPECT_TRUE(
      trust_lines({root("users", "ssh-user-ca")}, "users", "").value().starts_with("ssh-ed25519 "));
  EXPECT_FALSE(trust_lines({old_}, "hosts", "* ssh-ed25519"));
  EXPECT_FALSE(trust_lines({old_}, "hosts", "a\nb"));
  EXPECT_FALSE(trust_lines({root("archive", "apt")}, "archive", ""));
}

TEST_F(RootSuccession, TheMembersOfAnotherRootCannotDeclareItAPredecessor) {
  old_ = root("lab", "ssh-host-ca", {1, 2, 3});
  name_successor(2);
  name_successor(3);
  EXPECT_EQ(trusted(new_), "hosts-2");
  name_successor(0);
  EXPECT_EQ(trusted(new_), "lab, hosts-2");
  stop(0);
  EXPECT_EQ(trusted(new_), "too_few_nodes");
}

}  // namespace
}  // namespace quorate::operations
