// What ledgers add to a list when somebody is revoked, and that this never fills it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "client/revocation/next_list.h"
#include "tests/client/revocation/ledgers.h"

namespace quorate::revocation::test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

class Entered : public ::testing::Test, protected Quorum {};

TEST_F(Entered, IsALeafOfManyYearsUntilItsEndAlsoLongAfterItWasSigned) {
  const std::uint64_t end = today + 3000 * one_day;
  statement::Statement fields = ask_tls(end).fields;
  fields.kind = Kind::x509_long;
  sign({fields}, {"alice"});
  now_s += 400 * one_day;
  const std::vector<RevocationEntry> list = entries();
  ASSERT_EQ(list.size(), 1U);
  EXPECT_EQ(list.front().until, end - 1 + 8 * one_day);
}

TEST_F(Entered, IsEachLivingX509CertificateWithItsOwnEndAndNoKeyInTheirPlace) {
  for (std::size_t i = 0; i <= certificates_of_a_key; ++i) {
    for (const std::uint64_t end : {today - 2 * hour, today + hour}) sign(ask_tls(end), {"alice"});
  }
  const std::vector<RevocationEntry> list = entries();
  ASSERT_EQ(list.size(), certificates_of_a_key + 1);
  EXPECT_TRUE(certificate_in(list.front()));
  EXPECT_EQ(list.front().until, today + hour - 1 + 8 * one_day);
}

TEST_F(Entered, IsNeverARootsOwnCertificate) {
  const x509::RootCertificate body{{today - one_day, today + one_day}};
  const TestRequest former = call(Kind::x509_root, today, body);
  const TestRequest held = call(Kind::x509_root, today, body);
  roots.x509.front().own_serial = x509::derived_serial(held.fields.root_id, held.id);
  Said lie{"alice"};
  lie.has_statement = false;
  for (const TestRequest* one : {&held, &former})
    alpha.approve(*one, lie).kind = static_cast<std::uint8_t>(Kind::x509);
  bravo.approve(former, {"admin"});
  const revocation::Found found = search(person("alice")).found;
  EXPECT_THAT(found.certificates, IsEmpty());
  EXPECT_THAT(found.in_doubt, IsEmpty());
}

TEST_F(Entered, AreTheCertificatesThatThePersonAskedFor) {
  const TestRequest hers = sign(ask_ssh(today - hour, 8 * hour), {"alice"});
  sign(ask_ssh(today - hour, 8 * hour), {"bob"});
  alpha.approve(ask_ssh(), {"alice"}).decision = ledger::Decision::refuse;
  const SearchReport report = search(person("alice"));
  ASSERT_THAT(values(report.found.certificates), ElementsAre(hers.value()));
  EXPECT_EQ(report.found.certificates.front().until, today + 7 * hour + clock_tolerance_s);
  EXPECT_EQ(report.remarks.about.at(hers.value()), "requested by alice, for login");
}

TEST_F(Entered, IsTheChosenSerialOfTheStatementWhateverKindALedgerClaims) {
  const TestRequest chosen = ask_serial(42);
  Said bare{"alice"};
  bare.has_statement = false;
  alpha.approve(chosen, bare);
  charlie.approve(chosen, bare).kind = static_cast<std::uint8_t>(Kind::ssh_user);
  EXPECT_EQ(search(person("alice")).found.gaps.size(), 1U) << "its serial is erased";
  bravo.approve(chosen, {"alice"});
  const revocation::Found found = search(person("alice")).found;
  EXPECT_THAT(values(found.certificates), ElementsAre(serial_value(chosen.fields.root_id, 42)));
  EXPECT_THAT(found.gaps, IsEmpty());
}

TEST_F(Entered, IsTheCertificateOfARequest) {
  const TestRequest one = sign(ask_ssh(today, hour, laptop_key, Kind::ssh_host), {"bob"});
  sign(ask_ssh(today, hour, laptop_key, Kind::ssh_host), {"bob"});
  EXPECT_THAT(values(entries({{{RevocationType::request, to_hex(one.id)}}})),
              ElementsAre(one.value()));
}

TEST_F(Entered, IsNothingThatHasExpiredEverywhere) {
  sign(ask_ssh(today - 9 * hour - clock_tolerance_s, 8 * hour), {"alice"});
  const TestRequest nearly =
      sign(ask_ssh(today - 8 * hour - clock_tolerance_s + 1, 8 * hour), {"alice"});
  EXPECT_THAT(values(entries()), ElementsAre(nearly.value()))
      << "where sshd's clock is behind, it is still good";
}

TEST_F(Entered, AreAFewOfAnHourEachHoweverManyThereWere) {
  for (std::uint64_t ago = 0; ago < 500; ++ago) sign(ask_ssh(today - 1 - ago * hour), {"alice"});
  EXPECT_EQ(entries().size(), 2U)
      << "the one that is good, and the one before it for clocks that are behind";
}

TEST_F(Entered, ForTheLongestIfNobodyKnowsItsEnd) {
  const TestRequest one = ask_ssh(today - 9 * one_day);
  Said bare{"alice"};
  bare.has_statement = false;
  alpha.approve(one, bare);
  EXPECT_GE(entries().at(0).until, today - 9 * one_day + longest_certificate_s);
  bravo.approve(one, {"alice"});
  EXPECT_THAT(entries(), IsEmpty());
}

TEST_F(Entered, ForAsLongAsItsProfileAllowsIfOnlyThatIsKnown) {
  const auto approve = [&](const TestRequest& asked, const std::string& validity) {
    Said bare{"alice"};
    bare.has_statement = false;
    const std::string profile = R"({"ssh":{"max_validity":)" + validity + "}}";
    alpha.approve(asked, bare).profile = alpha.salted_hash(bytes_of(profile));
    return asked.value();
  };
  const std::string yesterday = approve(ask_ssh(today - 23 * hour), "86400");
  approve(ask_ssh(today - 26 * hour), "86400");
  const std::string endless = approve(ask_ssh(today - 26 * hour), "18446744073709551615");
  EXPECT_THAT(values(entries()), UnorderedElementsAre(yesterday, endless));
}

TEST_F(Entered, IsOneKeyForManyCertificates) {
  const auto get = [&](std::size_t count, std::uint8_t key, const std::string& who) {
    for (std::size_t i = 0; i < count; ++i) {
      const TestRequest asked = ask_ssh(today - hour, 8 * hour + i, key);
      sign(asked, with_key(who, asked, key));
    }
  };
  constexpr std::size_t many = certificates_of_a_key + 1;
  get(many, laptop_key, "alice");
  ASSERT_THAT(values(entries()), ElementsAre(ssh_key(laptop_key).fingerprint()));
  EXPECT_EQ(entries().front().until, today + 7 * hour + many - 1 + clock_tolerance_s);
  get(many, bobs_key, "alice");
  EXPECT_EQ(entries().size(), 1 + many) << "the second key is bob's";
  get(1, laptop_key, "carol");
  EXPECT_EQ(entries().size(), 2 * many) << "carol uses the first, too";
}

TEST_F(Entered, IsNoKeyOnTheWordOfOneLedger) {
  for (std::size_t i = 0; i <= certificates_of_a_key; ++i) alpha.approve(ask_ssh(), {"alice"});
  for (const RevocationEntry& entry : entries()) EXPECT_EQ(entry.type, RevocationType::serial);
  EXPECT_EQ(entries().size(), certificates_of_a_key + 1);
}

TEST_F(Entered, UntilItsEndWhateverTimeAndRootOneLedgerHas) {
  const TestRequest real = ask_ssh(today - hour, 300 * one_day);
  alpha.approve(real, {"alice"}).root_id = point(tls_root_key).bytes();
  alpha.approve(real, {"alice"});
  alpha.records.back().time_ms = (today - 360 * one_day) * 1000;
  bravo.approve(real, {"alice"});
  ASSERT_THAT(values(entries()), ElementsAre(real.value()));
  EXPECT_EQ(entries().front().until, today - hour + 300 * one_day + clock_tolerance_s);
}

TEST_F(Entered, IsNothingOfARootThatNobodyKnows) {
  sign(ask_ssh(), {"alice"});
  roots.ssh.clear();
  EXPECT_THAT(entries(), IsEmpty());
  EXPECT_EQ(search(person("alice")).remarks.of_unknown_roots, 1U);
}

TEST_F(Entered, IsWhatAKeyRequestedOnlyIfThatIsAskedFor) {
  const TestRequest hers = ask_tls();
  sign(hers, with_key("alice", hers, alices_key));
  const TestRequest his = ask_tls();
  bravo.approve(his, with_key("bob", his, bobs_key));
  alpha.approve(his, with_key("alice", hers, alices_key));  // her signature of another request
  CertificateQuery stolen{{{RevocationType::key, ssh_key(alices_key).fingerprint()}}};
  EXPECT_THAT(entries(stolen), IsEmpty());
  EXPECT_EQ(search(stolen).remarks.issued, 1U);
  stolen.takes_issued = true;
  EXPECT_THAT(values(entries(stolen)), ElementsAre(hers.value()));
  EXPECT_EQ(search(stolen).remarks.issued, 0U);
}

TEST_F(Entered, AreNoServersCertificatesIfTheyAreKept) {
  const TestRequest client = sign(ask_tls(), {"alice"});
  const TestRequest user = sign(ask_ssh(), {"alice"});
  const TestRequest server = sign(ask_tls(today + hour, x509::Usages::server), {"alice"});
  const TestRequest host = sign(ask_ssh(today, hour, laptop_key, Kind::ssh_host), {"alice"});
  EXPECT_EQ(entries().size(), 4U);
  CertificateQuery sought = person("alice");
  sought.keeps_servers = true;
  EXPECT_THAT(values(entries(sought)), UnorderedElementsAre(client.value(), user.value()));
  EXPECT_THAT(search(sought).remarks.kept_servers,
              UnorderedElementsAre(HasSubstr(server.typed()), HasSubstr(host.typed())));
}

TEST_F(Entered, IsARenewalOnlyWithItsKeyAndElseItIsNamed) {
  const TestRequest first = sign(ask_tls(), {"bob"});
  const TestRequest renewal = sign(ask_tls(today + one_day), {"bob"});
  sign(ask_tls(today + one_day, x509::Usages::client, bobs_key), {"bob"});
  CertificateQuery sought = person(first.value());
  EXPECT_THAT(entries(sought), IsEmpty());
  EXPECT_THAT(search(sought).remarks.of_same_keys, ElementsAre(renewal.typed()));
  sought.revoked.push_back({RevocationType::key, ssh_key(laptop_key).fingerprint()});
  EXPECT_THAT(values(entries(sought)), ElementsAre(renewal.value()));
  EXPECT_THAT(search(sought).remarks.of_same_keys, IsEmpty());
}

// Her name, an address, a key and her certificates.
std::vector<RevocationEntry> entries_of_a_leaver(const std::string& name, std::uint64_t now_s,
                                                 const std::vector<RevocationEntry>& certificates) {
  const std::uint64_t until = now_s + 3650 * one_day;
  const ledger::Hash drawn = ledger::salted_hash({}, bytes_of(name));
  std::vector<RevocationEntry> out = {
      {RevocationType::person, until, name},
      {RevocationType::person, until, name + "@department.example.com"},
      {RevocationType::key, until, "SHA256:" + to_hex(drawn).substr(0, 42) + "A"}};
  std::uint64_t serial = 0;
  for (std::size_t i = 0; i < 7; ++i) serial = (serial + drawn[i]) << 8U;
  for (const RevocationEntry& one : certificates) {
    out.push_back(
        {one.type, one.until - today + now_s, serial_value(point(ssh_root_key).bytes(), ++serial)});
  }
  return out;
}

// Of 1,000 people who get a certificate each morning, 150 leave every year, all on one day. Entries
// leave the list after ten years.
TEST_F(Entered, OfPeopleWhoLeaveNeverFillsTheList) {
  for (std::uint64_t ago = 0; ago < 5; ++ago)
    sign(ask_ssh(today - hour / 2 - ago * one_day, one_day), {"alice"});
  const std::vector<RevocationEntry> certificates = entries();
  ASSERT_EQ(certificates.size(), 2U) << "today's, and yesterday's for clocks that are behind";
  const statement::RootId list_root = point(3).bytes();
  std::optional<SignedList> newest;
  std::size_t largest = 0;
  for (std::uint64_t year = 0; year < 13; ++year) {
    const std::uint64_t now = today + year * 365 * one_day;
    std::vector<RevocationEntry> wanted;
    for (std::uint64_t i = 0; i < 150; ++i) {
      const auto more = entries_of_a_leaver("firstname-lastname-" + std::to_string(year * 365 + i),
                                            now, certificates);
      wanted.insert(wanted.end(), more.begin(), more.end());
    }
    for (std::uint64_t issued = now;; ++issued) {
      ASSERT_LT(issued, now + 20);
      revocation::KnownLists lists(statement::ListRoots{{list_root, ssh_key(3)}});
      if (newest) lists.add(*newest);
      const auto next = next_list(lists, wanted, {list_root, "revoked", issued, one_day});
      ASSERT_TRUE(next.has_value()) << next.error().message;
      ASSERT_THAT(next->over_capacity, IsEmpty());
      if (!next->is_needed) break;
      newest = SignedList{list_root,
                          statement::list_document(next->payload),
                          {std::string(statement::revocation_type), next->payload, {}},
                          statement::parse_revocation(next->payload).value()};
      largest = std::max(largest, next->payload.size());
    }
  }
  EXPECT_LT(largest, statement::largest_statement * 3 / 4);
}

}  // namespace
}  // namespace quorate::revocation::test
