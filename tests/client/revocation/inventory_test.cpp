#include "client/revocation/inventory.h"

#include <gmock/gmock.h>

#include "tests/client/revocation/ledgers.h"
#include "tests/support/spilled.h"
#include "tests/support/temporary_folder.h"

namespace quorate::revocation {
namespace {

using revocation::test::hour;
using revocation::test::one_day;
using revocation::test::today;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

class InventoryTest : public ::testing::Test {
 protected:
  Listing listing(const CertificateFilter& filter = {}) {
    Inventory inventory(quorum.roots, today, earliest_end_s(filter, today),
                        {folder.path().string(), 1});
    quorum.select_records(
        [&](const Select& select) { return select_for(filter, quorum.now_s, select); });
    quorum.read_ledgers([&](const auto& ledger, const auto& one) { inventory.see(ledger, one); });
    return inventory
        .finish([&](statement::RevocationType, const std::string& value) {
          return revoked.contains(value);
        })
        .value();
  }
  Selected selected(const CertificateFilter& filter = {}) {
    return select_certificates(listing(filter).certificates, filter, today).value();
  }
  std::vector<InventoryEntry> listed(const CertificateFilter& filter = {}) {
    return testing::all_of(selected(filter).shown);
  }
  // `who state` of each, in their order.
  std::vector<std::string> shown(const CertificateFilter& filter = {}) {
    std::vector<std::string> out;
    for (const InventoryEntry& one : listed(filter))
      out.push_back((one.who.empty() ? "erased" : one.who[0]) + " " + std::string(name(one.state)));
    return out;
  }
  // For www.corp.example.
  revocation::test::TestRequest ask_server(std::uint64_t issued_s, std::uint64_t ends_s) {
    statement::Statement fields = quorum.ask_tls(ends_s, x509::Usages::server).fields;
    fields.not_before = issued_s;
    fields.not_after = issued_s + hour;
    std::get<x509::Leaf>(fields.body).validity.valid_after = issued_s;
    return {fields};
  }

  testing::TemporaryFolder folder;  // all goes through temporary files
  revocation::test::Quorum quorum;
  std::set<std::string> revoked;
  const CertificateFilter ending{.ending_s = 30 * one_day};
};

TEST_F(InventoryTest, ListsEachCertificateOnceWithItsOwnEndAndNames) {
  const revocation::test::TestRequest ssh =
      quorum.sign(quorum.ask_ssh(today, 40 * one_day), {"alice"});
  quorum.sign(ask_server(today, today + one_day), {"www"});
  const Listing all = listing();
  EXPECT_THAT(all.gaps, IsEmpty());
  const std::vector<InventoryEntry> found = listed();
  ASSERT_THAT(found, SizeIs(2));
  EXPECT_EQ(found[0].kind, CertificateKind::x509_server);
  EXPECT_THAT(found[0].names, ElementsAre("www.corp.example"));
  EXPECT_EQ(found[1].id(), ssh.typed());
  EXPECT_EQ(found[1].ends_s, today + 40 * one_day);
  EXPECT_THAT(found[1].names, ElementsAre("login"));
  EXPECT_THAT(found[1].ledgers, ElementsAre("alpha", "bravo"));
  EXPECT_TRUE(found[1].is_confirmed);
}

TEST_F(InventoryTest, SelectsByPersonNameAndRoot) {
  quorum.sign(quorum.ask_ssh(), {"alice"});
  quorum.sign(ask_server(today, today + one_day), {"www"});
  EXPECT_THAT(shown({.who = "alice"}), ElementsAre("alice valid"));
  EXPECT_THAT(shown({.name = "WWW.corp.example"}), ElementsAre("www valid"));
  EXPECT_THAT(shown({.root = "ssh-users"}), ElementsAre("alice valid"));
  EXPECT_THAT(shown({.who = "alice", .root = "tls"}), IsEmpty());
}

TEST_F(InventoryTest, NeitherALoginNorWhatWasRenewedMustBeRenewed) {
  quorum.sign(quorum.ask_ssh(), {"alice"});
  quorum.sign(ask_server(today - one_day, today + one_day), {"www"});
  EXPECT_THAT(shown(ending), ElementsAre("www valid"));
  quorum.sign(ask_server(today, today + 90 * one_day), {"www"});
  EXPECT_THAT(shown(ending), IsEmpty());
  EXPECT_THAT(shown({.who = "www"}), ElementsAre("www replaced", "www valid"));
}

TEST_F(InventoryTest, OneNodeCannotMakeUpARenewal) {
  quorum.sign(ask_server(today - one_day, today + one_day), {"www"});
  quorum.charlie.approve(ask_server(today, today + 90 * one_day), {"www"});
  EXPECT_THAT(shown(ending), ElementsAre("www valid"));
  EXPECT_THAT(inventory_metrics(listing(), today).value(),
              HasSubstr("} " + std::to_string(today + one_day) + "\n"));
}

TEST_F(InventoryTest, ShowsWhatTheListRevokes) {
  revoked.insert(quorum.sign(quorum.ask_ssh(), {"alice"}).value());
  revoked.insert(quorum.sign(ask_server(today, today + one_day), {"www"}).value());
  EXPECT_THAT(shown(), ElementsAre("alice revoked", "www revoked"));
  EXPECT_THAT(inventory_metrics(listing(), today).value(), Not(HasSubstr("www")));
}

TEST_F(InventoryTest, KeepsWhatHasEndedOnlyIfItIsAskedFor) {
  const revocation::test::TestRequest old = quorum.ask_ssh(today - 2 * one_day);
  quorum.alpha.approve(old, revocation::test::erased());
  quorum.bravo.approve(old, {"alice"});
  quorum.charlie.approve(old, revocation::test::erased());
  EXPECT_EQ(listing().certificates.size(), 0u);
  EXPECT_THAT(shown({.takes_all = true}), ElementsAre("alice ended"));
}

TEST_F(InventoryTest, CountsServersThatEndedWithoutARenewal) {
  quorum.sign(ask_server(today - 9 * one_day, today - one_day), {"www"});
  EXPECT_EQ(selected(ending).lapsed, 1u);
  quorum.sign(ask_server(today, today + one_day), {"www"});
  EXPECT_EQ(selected(ending).lapsed, 0u);
}

TEST_F(InventoryTest, KeepsAsUncertainWhatTheOthersSayTheyRefused) {
  const revocation::test::TestRequest asked = quorum.ask_ssh();
  quorum.alpha.approve(asked, {"bob"});
  ASSERT_THAT(listed(), SizeIs(1));
  EXPECT_FALSE(listed()[0].is_confirmed);
  for (revocation::test::Node* node : {&quorum.bravo, &quorum.charlie})
    node->approve(asked, {"bob"}).decision = ledger::Decision::refuse;
  ASSERT_THAT(listed(), SizeIs(1));
  EXPECT_FALSE(listed()[0].is_confirmed);
  EXPECT_THAT(listed()[0].refused_by, ElementsAre("bravo", "charlie"));
}

TEST_F(InventoryTest, WaitingForApprovalsIsNoRefusal) {
  const revocation::test::TestRequest asked = quorum.ask_ssh();
  quorum.alpha.approve(asked, {"bob"});
  for (revocation::test::Node* node : {&quorum.bravo, &quorum.charlie})
    node->approve(asked, {"bob"}).decision = ledger::Decision::pending;
  ASSERT_THAT(listed(), SizeIs(1));
  EXPECT_THAT(listed()[0].refused_by, IsEmpty());
}

TEST_F(InventoryTest, IsIncompleteWithTooFewLedgers) {
  quorum.alpha.is_read = false;
  EXPECT_THAT(inventory_metrics(listing(), today).value(),
              HasSubstr("quorate_issued_certificates_complete 1\n"));
  quorum.bravo.is_read = false;
  EXPECT_THAT(inventory_metrics(listing(), today).value(),
              HasSubstr("quorate_issued_certificates_complete 0\n"));
}

TEST_F(InventoryTest, IsIncompleteWhereLivingCertificatesWereErased) {
  quorum.sign(quorum.ask_ssh(), revocation::test::erased());
  EXPECT_THAT(shown(), ElementsAre("erased valid"));
  EXPECT_THAT(listing().gaps, SizeIs(1));
}

TEST_F(InventoryTest, ARequestersNameStaysOneLabel) {
  quorum.sign(ask_server(today, today + one_day), {"a\"} 1\nb"});
  const std::string text = inventory_metrics(listing(), today).value();
  EXPECT_THAT(text,
              HasSubstr(R"({root="tls",kind="x509-server",name="www.corp.example",who="a\"} 1)"));
  EXPECT_THAT(text, Not(HasSubstr("\nb")));
}

}  // namespace
}  // namespace quorate::revocation
