// What ledgers add to a list when somebody is revoked, and that this never fills it.

#include "client/trust/certificates.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "client/trust/next_list.h"
#include "crypto/base/hex.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/ssh/ssh_key.h"
#include "tests/support/signed_trust.h"

namespace quorate::trust {
namespace {

using statement::Kind;
using statement::RevocationEntry;
using statement::RevocationType;

constexpr std::uint64_t today = 1'800'000'000;
constexpr std::uint64_t hour = 3600;
constexpr std::uint64_t one_day = 24 * hour;
const statement::RootId root_id = testing::numbered_key(1).public_key().bytes();
const statement::RootId other_root = testing::numbered_key(2).public_key().bytes();
const RootIds ssh_roots = {{"ssh-users", root_id}, {"ssh-others", other_root}};

ssh::PublicKey laptop(std::uint8_t number = 7) {
  return ssh::PublicKey::of(testing::numbered_key(number).public_key());
}

// An approval in a ledger, with the statement that was approved.
struct Approved {
  Bytes statement;
  record::Record record;

  std::string serial() const {
    const auto& request = std::get<record::Verdict>(record.body).request_id;
    return serial_value(root_id, ssh::derived_serial(root_id, request));
  }
};

Approved approve(std::uint64_t time_s, std::uint64_t life_s, const ssh::PublicKey& key = laptop(),
                 Kind kind = Kind::ssh_user) {
  static std::uint64_t count = 0;
  const auto type =
      kind == Kind::ssh_user ? ssh::CertificateType::user : ssh::CertificateType::host;
  statement::Statement asked{
      kind,
      root_id,
      "ssh-users",
      "",
      {},
      time_s,
      time_s + hour,
      statement::SshCertificate{type, key.blob(), "a", {"alice"}, time_s, time_s + life_s, {}, {}}};
  for (std::uint64_t left = ++count, at = 0; left > 0; left >>= 8) {
    asked.nonce[at++] = static_cast<std::uint8_t>(left);
  }
  Approved out{statement::encode(asked), {}};
  record::Verdict verdict{};
  verdict.request_id = statement::request_id(out.statement);
  verdict.root_id = root_id;
  verdict.kind = static_cast<std::uint8_t>(kind);
  verdict.decision = record::Decision::approve;
  out.record = {{}, time_s * 1000, verdict};
  return out;
}

KnownPeople people() {
  KnownPeople known;
  known.see_policy(
      bytes_of(R"({"persons":[{"keys":[")" + laptop(9).fingerprint() + R"("],"name":"bob"}]})"));
  return known;
}

const std::vector<Revocable> alice = {{RevocationType::person, "alice"}};

std::vector<std::string> values(const std::vector<RevocationEntry>& entries) {
  std::vector<std::string> out;
  for (const RevocationEntry& entry : entries) out.push_back(entry.value);
  return out;
}
using Values = std::vector<std::string>;

// As a ledger has it that calls it a leaf's, whatever it is.
Approved approve_x509(Kind kind, statement::Body body) {
  Approved out = approve(today - one_day, hour);
  statement::Statement asked = statement::parse(out.statement).value();
  asked.kind = kind;
  asked.body = std::move(body);
  out.statement = encode(asked);
  auto& verdict = std::get<record::Verdict>(out.record.body);
  verdict.kind = static_cast<std::uint8_t>(Kind::x509);
  verdict.request_id = statement::request_id(out.statement);
  return out;
}

TEST(X509Certificates, EachThatLivesIsEnteredWithItsOwnEndAndNoKeyInTheirPlace) {
  Certificates certificates(alice, today, {}, {{"tls", root_id, laptop(1)}});
  for (std::size_t i = 0; i <= certificates_of_a_key; ++i) {
    for (const std::uint64_t end : {today - 2 * hour, today + hour}) {
      const Approved one = approve_x509(
          Kind::x509,
          x509::Leaf{
              {laptop().blob(), {}, "alice"}, {}, {today - one_day, end}, x509::Usages::client});
      certificates.see(one.record, {{"alice"}, true, &one.statement});
    }
  }
  const std::vector<RevocationEntry> list = certificates.entries(people()).list;
  ASSERT_EQ(list.size(), certificates_of_a_key + 1);
  EXPECT_TRUE(certificate_in(list.front()));
  EXPECT_EQ(list.front().until, today + hour - 1 + 8 * one_day);
}

TEST(X509Certificates, NoLedgerGetsTheRootsOwnOntoTheList) {
  const x509::RootCertificate body{{today - one_day, today + one_day}};
  const Approved former = approve_x509(Kind::x509_root, body);
  const Approved held = approve_x509(Kind::x509_root, body);
  const x509::Serial serial = x509::derived_serial(root_id, statement::request_id(held.statement));
  Certificates certificates(alice, today, {}, {{"tls", root_id, laptop(1), false, serial}});
  certificates.see(held.record, {{"alice"}, true, nullptr});
  certificates.see(former.record, {{"alice"}, true, nullptr});
  certificates.see(former.record, {{"admin"}, true, &former.statement});
  EXPECT_EQ(values(certificates.entries(people()).list), Values());
}

TEST(Certificates, GoWithThePersonWhoAskedForThem) {
  const Approved hers = approve(today - hour, 8 * hour);
  const Approved his = approve(today - hour, 8 * hour);
  Approved refused = approve(today - hour, 8 * hour);
  std::get<record::Verdict>(refused.record.body).decision = record::Decision::refuse;
  Certificates certificates(alice, today, ssh_roots);
  certificates.see(hers.record, {{"alice"}, true, &hers.statement});
  certificates.see(his.record, {{"bob"}, true, &his.statement});
  certificates.see(refused.record, {{"alice"}, true, &refused.statement});
  const std::vector<RevocationEntry> entries = certificates.entries(people()).list;
  EXPECT_EQ(values(entries), Values{hers.serial()});
  EXPECT_EQ(entries.at(0).until, today + 7 * hour + clock_tolerance_s);
}

TEST(Certificates, AChosenSerialIsTakenFromTheStatementWhateverKindALedgerClaims) {
  Approved lie = approve(today, hour);
  statement::Statement asked = statement::parse(lie.statement).value();
  asked.kind = Kind::ssh_user_chosen;
  asked.chosen = {{}, 42};
  const Bytes bytes = statement::encode(asked);
  std::get<record::Verdict>(lie.record.body).request_id = statement::request_id(bytes);
  record::Record honest = lie.record;
  std::get<record::Verdict>(honest.body).kind = static_cast<std::uint8_t>(asked.kind);

  Certificates certificates(alice, today, ssh_roots);
  certificates.see(honest, {{"alice"}, true, nullptr});
  EXPECT_EQ(values(certificates.entries(people()).list), Values{});
  EXPECT_EQ(certificates.entries(people()).without_serial, 1U);
  certificates.see(lie.record, {{"alice"}, true, nullptr});
  EXPECT_EQ(certificates.entries(people()).without_serial, 1U);
  certificates.see(honest, {{"alice"}, true, &bytes});
  certificates.see(lie.record, {{"alice"}, true, nullptr});
  EXPECT_EQ(values(certificates.entries(people()).list), Values{serial_value(root_id, 42)});
}

TEST(Certificates, GoWithTheirRequest) {
  const Approved one = approve(today, hour, laptop(), Kind::ssh_host);
  const Approved other = approve(today, hour, laptop(), Kind::ssh_host);
  const std::string request = to_hex(std::get<record::Verdict>(one.record.body).request_id);
  Certificates certificates({{RevocationType::request, request}}, today, ssh_roots);
  certificates.see(one.record, {{"bob"}, true, &one.statement});
  certificates.see(other.record, {{"bob"}, true, &other.statement});
  EXPECT_EQ(values(certificates.entries(people()).list), Values{one.serial()});
}

TEST(Certificates, ThatHaveExpiredNeedNoEntry) {
  const Approved over = approve(today - 9 * hour - clock_tolerance_s, 8 * hour);
  const Approved nearly = approve(today - 8 * hour - clock_tolerance_s + 1, 8 * hour);
  Certificates certificates(alice, today, ssh_roots);
  certificates.see(over.record, {{"alice"}, true, &over.statement});
  certificates.see(nearly.record, {{"alice"}, true, &nearly.statement});
  EXPECT_EQ(values(certificates.entries(people()).list), Values{nearly.serial()})
      << "where sshd's clock is behind, it is still good";
}

TEST(Certificates, OfAnHourEachAreAFewHoweverManyThereWere) {
  Certificates certificates(alice, today, ssh_roots);
  for (std::uint64_t ago = 0; ago < 5'600; ++ago) {
    const Approved one = approve(today - 1 - ago * hour, hour);
    certificates.see(one.record, {{"alice"}, true, &one.statement});
  }
  EXPECT_EQ(certificates.entries(people()).list.size(), 2u)
      << "the one that is good, and the one before it for clocks that are behind";
}

TEST(Certificates, OfWhichNobodyKnowsTheEndCountForTheLongest) {
  const Approved one = approve(today - 9 * one_day, hour);
  Certificates certificates(alice, today, ssh_roots);
  certificates.see(one.record, {{"alice"}, true, nullptr});
  EXPECT_GE(certificates.entries(people()).list.at(0).until,
            today - 9 * one_day + longest_certificate_s);
  certificates.see(one.record, {{}, false, &one.statement});  // another node kept it
  EXPECT_TRUE(certificates.entries(people()).list.empty());
}

TEST(Certificates, OfWhichOnlyTheProfileIsKnownLastAsLongAsItAllows) {
  const std::string text = R"({"name":"people","ssh":{"max_validity":86400}})";
  const Bytes profile(text.begin(), text.end());
  const Approved yesterday = approve(today - 23 * hour, hour);
  const Approved before = approve(today - 26 * hour, hour);
  Certificates certificates(alice, today, ssh_roots);
  for (const Approved* one : {&yesterday, &before}) {
    certificates.see(one->record, {{"alice"}, true, nullptr, &profile});
  }
  EXPECT_EQ(values(certificates.entries(people()).list), Values{yesterday.serial()});
}

TEST(Certificates, OneKeyStandsForMany) {
  Certificates certificates(alice, today, ssh_roots);
  const auto get = [&](std::size_t count, const ssh::PublicKey& key, const std::string& who) {
    for (std::size_t i = 0; i < count; ++i) {
      const Approved one = approve(today - hour, 8 * hour + i, key);
      certificates.see(one.record, {{who}, true, &one.statement});
    }
  };
  constexpr std::size_t many = certificates_of_a_key + 1;
  get(many, laptop(7), "alice");
  const std::vector<RevocationEntry> entries = certificates.entries(people()).list;
  EXPECT_EQ(values(entries), Values{laptop(7).fingerprint()});
  EXPECT_EQ(entries.at(0).until, today + 7 * hour + many - 1 + clock_tolerance_s);
  EXPECT_EQ(certificates.entries(KnownPeople()).list.size(), many)
      << "nobody can tell whose key it is";

  get(many, laptop(9), "alice");
  EXPECT_EQ(certificates.entries(people()).list.size(), 1 + many) << "the second key is bob's";
  get(1, laptop(7), "carol");
  EXPECT_EQ(certificates.entries(people()).list.size(), 2 * many) << "carol uses the first, too";
}

TEST(Certificates, ThatNoLedgerHasANameForAreCounted) {
  const Approved one = approve(today, hour);
  const Approved over = approve(today - 2 * one_day, hour);
  Certificates certificates(alice, today, ssh_roots);
  certificates.see(one.record, {{}, false, nullptr});
  certificates.see(one.record, {{}, false, &one.statement});  // in another ledger
  certificates.see(over.record, {{}, false, &over.statement});
  EXPECT_EQ(certificates.nameless(), 1u);
  certificates.see(one.record, {{"bob"}, true, nullptr});
  EXPECT_EQ(certificates.nameless(), 0u);
}

// What one node writes into its ledger to keep a certificate off the list.
TEST(Certificates, AreNotHiddenByALedgerWithAnotherRoot) {
  const Approved real = approve(today - hour, 8 * hour);
  Approved lie = real;
  std::get<record::Verdict>(lie.record.body).root_id = other_root;
  for (const Bytes* shown : std::initializer_list<const Bytes*>{nullptr, &lie.statement}) {
    Certificates certificates(alice, today, ssh_roots);
    certificates.see(lie.record, {{"alice"}, true, shown, nullptr, "liar"});
    certificates.see(real.record, {{"alice"}, true, &real.statement, nullptr, "honest"});
    const Values found = values(certificates.entries(people()).list);
    EXPECT_NE(std::ranges::find(found, real.serial()), found.end());
    EXPECT_EQ(found.size(), shown == nullptr ? 2u : 1u) << "a request says which root it is for";
  }
}

TEST(Certificates, StandUntilTheirEndWhateverTimeOneLedgerHas) {
  const Approved real = approve(today - hour, 300 * one_day);
  Approved lie = real;
  lie.record.time_ms = (today - 360 * one_day) * 1000;
  Certificates certificates(alice, today, ssh_roots);
  certificates.see(lie.record, {{"alice"}, true, &lie.statement, nullptr, "liar"});
  certificates.see(real.record, {{"alice"}, true, &real.statement, nullptr, "honest"});
  EXPECT_EQ(certificates.entries(people()).list.at(0).until,
            today - hour + 300 * one_day + clock_tolerance_s);
}

TEST(Certificates, StandAlsoWhereAProfileAllowsMoreThanThereIs) {
  const std::string text = R"({"name":"people","ssh":{"max_validity":18446744073709551615}})";
  const Bytes profile(text.begin(), text.end());
  const Approved one = approve(today - 2 * hour, 3 * hour);
  Certificates certificates(alice, today, ssh_roots);
  certificates.see(one.record, {{"alice"}, true, nullptr, &profile});
  EXPECT_EQ(values(certificates.entries(people()).list), Values{one.serial()});
}

TEST(Certificates, OfRootsThatNobodyKnowsAreCountedAndNotEntered) {
  const Approved one = approve(today, hour);
  Certificates certificates(alice, today, {{"ssh-others", other_root}});
  certificates.see(one.record, {{"alice"}, true, &one.statement});
  EXPECT_TRUE(certificates.entries(people()).list.empty());
  EXPECT_EQ(certificates.of_unknown_roots(), 1u);
}

TEST(Certificates, ThatOneLedgerAloneHasDoNotFillTheList) {
  Certificates certificates(alice, today, ssh_roots);
  Values real;
  for (std::size_t i = 0; i < entries_of_one_ledger + 1; ++i) {
    const Approved one = approve(today, hour);
    real.push_back(one.serial());
    for (const char* node : {"alpha", "bravo"}) {
      certificates.see(one.record, {{"alice"}, true, nullptr, nullptr, node});
    }
  }
  for (std::size_t i = 0; i < entries_of_one_ledger + 7; ++i) {
    const Approved one = approve(today, hour);
    certificates.see(one.record, {{"alice"}, true, nullptr, nullptr, "liar"});
  }
  const Certificates::Entries entries = certificates.entries(people());
  EXPECT_EQ(entries.list.size(), real.size() + entries_of_one_ledger);
  EXPECT_EQ(entries.left_out, (std::map<std::string, std::size_t>{{"liar", 7}}));
  const Values found = values(entries.list);
  for (const std::string& serial : real) {
    EXPECT_NE(std::ranges::find(found, serial), found.end()) << serial;
  }
}

// Of 1,000 people who get a certificate each morning, 150 leave every year, all on one day, and
// each is entered with the nodes' name, an address and a key. Entries leave the list after ten years.
TEST(Certificates, OfPeopleWhoLeaveNeverFillTheList) {
  constexpr std::uint64_t year = 365 * one_day;
  constexpr int leavers = 150;
  constexpr int years = 13;
  std::vector<statement::RevocationContents> held;
  std::size_t largest = 0;
  for (std::uint64_t now = today; now < today + years * year; now += year) {
    std::vector<RevocationEntry> waiting;
    for (int i = 0; i < leavers; ++i) {
      const std::string name =
          "firstname-lastname-" +
          std::to_string((now - today) / one_day + static_cast<std::uint64_t>(i));
      Certificates certificates({{RevocationType::person, name}}, now, ssh_roots);
      for (std::uint64_t ago = 0; ago < 5; ++ago) {
        const Approved one = approve(now - hour / 2 - ago * one_day, 24 * hour);
        certificates.see(one.record, {{name}, true, &one.statement});
      }
      const std::vector<RevocationEntry> found = certificates.entries(people()).list;
      ASSERT_EQ(found.size(), 2u) << "today's, and yesterday's for clocks that are behind";
      waiting.insert(waiting.end(), found.begin(), found.end());
      const std::uint64_t until = now + 10 * year;
      waiting.push_back({RevocationType::person, until, name});
      waiting.push_back({RevocationType::person, until, name + "@department.example.com"});
      const Bytes drawn = approve(now, hour).statement;
      waiting.push_back({RevocationType::key, until,
                         "SHA256:" + to_hex(statement::request_id(drawn)).substr(0, 42) + "A"});
    }
    for (std::uint64_t issued = now; !waiting.empty(); ++issued) {
      const auto next = next_list(held, waiting, {"revoked", issued, issued + one_day});
      ASSERT_TRUE(next.has_value()) << next.error().message;
      held = {statement::parse_revocation(*next).value()};
      largest = std::max(largest, next->size());
    }
  }
  EXPECT_LT(largest, statement::largest_statement * 3 / 4);
}

}  // namespace
}  // namespace quorate::trust
