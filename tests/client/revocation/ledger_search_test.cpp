// Whose a certificate is when ledgers disagree, whether enough were read, and what a typed serial
// means.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "client/revocation/ledger_search.h"
#include "tests/client/revocation/ledgers.h"
#include "tests/support/temporary_folder.h"

namespace quorate::revocation::test {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

class Whose : public ::testing::Test, protected Quorum {};

TEST_F(Whose, IsSettledByAThresholdOfLedgers) {
  const TestRequest hers = sign(ask_tls(), {"alice"});
  charlie.approve(hers, {"bob"});
  EXPECT_THAT(values(search(person("alice")).certain), ElementsAre(hers.value()));
}

TEST_F(Whose, IsSettledByHerSignatureIfEnoughPoliciesGaveHerTheKey) {
  const TestRequest hers = ask_tls();
  alpha.approve(hers, with_key("alice", hers, alices_key));
  bravo.approve(hers, with_key("bob", hers, alices_key));
  for (Node* node : all()) node->load_people({{"bob", bobs_key}});
  EXPECT_THAT(values(search(person("alice")).certain), ElementsAre(hers.value()));
}

TEST_F(Whose, IsNotHersBecauseOnePolicyGivesHerHisKey) {
  alpha.load_people({{"alice", bobs_key}});
  const TestRequest his = ask_tls();
  alpha.approve(his, with_key("alice", his, bobs_key));
  bravo.approve(his, with_key("bob", his, bobs_key));
  const SearchReport report = search(person("alice"));
  EXPECT_THAT(report.found.certificates, IsEmpty());
  EXPECT_THAT(report.found.in_doubt, IsEmpty());
  EXPECT_THAT(report.remarks.refuted, ElementsAre(Pair("alpha", 1U)));
  EXPECT_THAT(values(entries(person("bob"))), ElementsAre(his.value()));
}

TEST_F(Whose, IsNotHersByHerSignatureOfAnotherRequest) {
  alpha.approve(ask_tls(), with_key("alice", ask_tls(), alices_key));
  EXPECT_THAT(entries(), IsEmpty());
  EXPECT_THAT(search(person("alice")).remarks.refuted, ElementsAre(Pair("alpha", 1U)));
}

TEST_F(Whose, IsInDoubtIfLedgersDisagreeAboutAToken) {
  const TestRequest one = ask_tls();
  alpha.approve(one, {"alice"});
  alpha.approve(one, {"alice"});  // one ledger has one vote
  delta.approve(one, {"alice"});  // and who is no member has none
  bravo.approve(one, {"bob"});
  const revocation::Found found = search(person("alice")).found;
  EXPECT_THAT(found.certificates, IsEmpty());
  ASSERT_EQ(found.in_doubt.size(), 1U);
  EXPECT_EQ(found.in_doubt.front().certificate, one.typed());
  EXPECT_THAT(found.in_doubt.front().ledgers,
              ElementsAre(Pair("alpha", "alice"), Pair("bravo", "bob")));
}

TEST_F(Whose, IsHersOnTheWordOfOneLedgerButNotWithoutLimit) {
  for (std::size_t i = 0; i < entries_of_one_ledger + 1; ++i) {
    const TestRequest proven = ask_tls();
    bravo.approve(proven, with_key("alice", proven, alices_key));
  }
  for (std::size_t i = 0; i < entries_of_one_ledger + 7; ++i) alpha.approve(ask_tls(), {"alice"});
  const SearchReport report = search(person("alice"));
  EXPECT_EQ(report.certain.size(), entries_of_one_ledger + 1);
  EXPECT_EQ(report.found.certificates.size(), 2 * entries_of_one_ledger + 1);
  EXPECT_EQ(report.found.in_doubt.size(), 7U);
}

// Each of alpha's approvals has ended by its own profile, so no index finds it, but together they
// live.
TEST_F(Whose, IsNotHersByApprovalsThatWereSelectedWithoutThoseOfOtherLedgers) {
  const TestRequest his = ask_tls();
  for (Node* node : {&bravo, &charlie}) {
    node->approve(his, {"bob"});
    node->approve(ask_tls(today - 2 * hour), {"bob"});
  }
  for (const auto& [ttl_s, age_s] : {std::pair(100 * one_day, 101 * one_day), {0, 2 * hour}}) {
    const std::string profile = nlohmann::json{{"x509", {{"max_validity", ttl_s}}}}.dump();
    alpha.approve(his, {"alice", {}, statement::requester_evidence, 1, false}).profile =
        alpha.salted_hash(bytes_of(profile));
    alpha.records.back().time_ms = (today - age_s) * 1000;
  }
  EXPECT_THAT(entries(), IsEmpty());
}

TEST_F(Whose, IsInDoubtIfAMadeUpRequestChoosesHisSerial) {
  sign(ask_serial(42), {"bob"});
  const TestRequest made_up = ask_serial(42);
  alpha.approve(made_up, with_key("alice", made_up, alices_key));
  EXPECT_THAT(entries(), IsEmpty());
  EXPECT_EQ(search(person("alice")).found.in_doubt.size(), 1U);
}

class Gaps : public ::testing::Test, protected Quorum {
 protected:
  // Of `tls`, as `EPOCH MISSING...`.
  Values gaps(const CertificateQuery& sought = person("alice")) {
    Values out;
    const SearchReport report = search(sought);
    for (const Gap& gap : report.found.gaps) {
      if (gap.root != "tls") continue;
      out.push_back(std::to_string(gap.epoch));
      for (const std::string& node : gap.missing) out.back() += " " + node;
    }
    return out;
  }
};

TEST_F(Gaps, AreWhereAThresholdCouldHaveSignedUnseen) {
  charlie.is_read = false;
  EXPECT_THAT(gaps(), IsEmpty());
  bravo.is_fresh = false;
  EXPECT_THAT(gaps(), ElementsAre("1 bravo charlie"));
}

TEST_F(Gaps, AreNotClosedByANodeThatDoesNotHoldTheList) {
  charlie.is_read = false;
  counted.at(point(tls_root_key).bytes()).erase(bravo.identity);
  EXPECT_THAT(gaps(), ElementsAre("1 bravo charlie"));
}

TEST_F(Gaps, AreNotClosedByALedgerThatBeganAnewUntilAYearHasPassed) {
  bravo.first_epoch = reshare(today - one_day, {&alpha, &bravo, &charlie}).members.epoch;
  EXPECT_THAT(gaps(), IsEmpty());
  alpha.is_read = false;
  EXPECT_THAT(gaps(), ElementsAre(std::to_string(today - one_day) + " alpha bravo"));
  bravo.confirmed_s = today - longest_certificate_s;
  EXPECT_THAT(gaps(), IsEmpty());
}

TEST_F(Gaps, OfFormerMembersAreClosedByOldCopiesThatShowThemLeave) {
  const auto refreshed = reshare(2, {&alpha, &bravo, &charlie});
  const auto next = reshare(today - one_day, {&delta, &echo});
  for (Node* node : {&alpha, &bravo, &charlie}) {
    node->is_fresh = false;
    node->enter(refreshed, today - 2 * one_day);
  }
  alpha.enter(next, today - one_day);
  EXPECT_THAT(gaps(), ElementsAre("2 bravo charlie"));
  bravo.enter(next, today - one_day);
  EXPECT_THAT(gaps(), IsEmpty());
}

TEST_F(Gaps, LastLongerForARootThatSignsLeavesOfManyYears) {
  for (Node* node : {&alpha, &bravo, &charlie}) node->is_read = false;
  reshare(today - 2 * longest_certificate_s, {&delta, &echo});
  EXPECT_THAT(gaps(), IsEmpty());
  statement::Statement fields = ask_tls(today + 825 * one_day).fields;
  fields.kind = Kind::x509_long;
  delta.approve({fields}, {"bob"});
  EXPECT_THAT(gaps(), ::testing::Contains("1 alpha bravo charlie"));
}

TEST_F(Gaps, EndWhenNoCertificateOfThatEpochCanBeValid) {
  for (Node* node : {&alpha, &bravo, &charlie}) node->is_read = false;
  const auto next = reshare(today - longest_certificate_s + 1, {&delta, &echo});
  EXPECT_THAT(gaps(), ElementsAre("1 alpha bravo charlie"));
  ++now_s;
  EXPECT_THAT(gaps(), IsEmpty());
  delta.enter(next, today);
  EXPECT_THAT(gaps(), IsEmpty()) << "one node's word";
  echo.enter(next, today);
  EXPECT_THAT(gaps(), ElementsAre("1 alpha bravo charlie")) << "the activation was put off";
}

TEST_F(Gaps, AreRecentEpochsThatCannotBeTracedBack) {
  constexpr std::uint64_t long_ago = today - 2 * longest_certificate_s;
  roots.pasts.back() = {{}, false};
  reshare(long_ago, {&delta, &echo});
  reshare(today - one_day, {&delta, &echo});
  EXPECT_THAT(gaps(), ElementsAre(std::to_string(today - one_day)));
  roots.pasts.back().traced_from = long_ago;
  EXPECT_THAT(gaps(), IsEmpty());
}

TEST_F(Gaps, AreLivingCertificatesWithoutANameThatMayHaveBeenSigned) {
  const TestRequest one = ask_tls();
  alpha.approve(one, erased());
  EXPECT_THAT(gaps(), IsEmpty()) << "all ledgers were read, and one approval signs nothing";
  bravo.approve(one, erased());
  EXPECT_THAT(gaps(), ElementsAre("1"));
  charlie.approve(one, {"bob"});
  EXPECT_THAT(gaps(), IsEmpty());
}

TEST_F(Gaps, CountOnlyWhereSomethingSoughtCouldHide) {
  const TestRequest one = sign(ask_ssh(), {"bob"});
  bravo.is_read = charlie.is_read = false;
  EXPECT_THAT(search({{{RevocationType::request, to_hex(one.id)}}}).found.gaps, IsEmpty());
  EXPECT_EQ(search({{{RevocationType::request, to_hex(ask_ssh().id)}}}).found.gaps.size(), 2U);
  CertificateQuery key{{{RevocationType::key, ssh_key(alices_key).fingerprint()}}};
  EXPECT_EQ(search(key).found.gaps.size(), 1U) << "the KRL has the key itself";
  key.takes_issued = true;
  EXPECT_EQ(search(key).found.gaps.size(), 2U);
}

class Passes : public ::testing::Test, protected Quorum {};

TEST_F(Passes, AreThreeOnlyWhereLedgersDifferAndFindTheSameInTemporaryFiles) {
  sign(ask_ssh(), {"alice"});
  sign(ask_ssh(), {"bob"});
  sign(ask_ssh(), erased());
  EXPECT_EQ(entries().size(), 1U);
  EXPECT_EQ(passes, 2) << "for the people, and for their certificates";

  const TestRequest contested = ask_ssh();
  alpha.approve(contested, {"bob"});
  bravo.approve(contested, {"alice"});
  const revocation::Found in_memory = search(person("alice")).found;
  EXPECT_EQ(passes, 5);
  const quorate::testing::TemporaryFolder folder;
  room = {folder.path().string(), 1};
  const revocation::Found spilled = search(person("alice")).found;
  ASSERT_EQ(spilled.certificates.size(), 1U);
  EXPECT_EQ(spilled.certificates[0].value, in_memory.certificates.at(0).value);
  ASSERT_EQ(spilled.in_doubt.size(), 1U);
  EXPECT_THAT(spilled.in_doubt[0].ledgers,
              ElementsAre(Pair("alpha", "bob"), Pair("bravo", "alice")));
  EXPECT_EQ(spilled.gaps.size(), 1U) << "of the erased one";
}

class Typed : public ::testing::Test, protected Quorum {
 protected:
  using Verdict = TypedId::Verdict;
  TypedId check(const std::string& text, const std::set<statement::RootId>& open = {}) {
    const std::optional<Reading> serial = read_x509_serial(text, roots.x509, today).value();
    const Reading read = serial ? *serial : read_revocable(text, roots.ssh).value();
    const SearchReport report = search({{read.what}, false, false, {read.as_decimal}});
    return check_typed_id(read, report, open);
  }
};

TEST_F(Typed, AnX509SerialStaysForAsLongAsAnyLeafLives) {
  const std::string text = roots.x509.front().name + ":" + std::string(32, 'a');
  const Reading read = read_x509_serial(text, roots.x509, today).value().value();
  EXPECT_GE(read.valid_before.value(), today + 3650 * x509::day_s);
}

// By long division, where the product multiplies.
std::string in_decimal(Bytes number) {
  std::string digits;
  while (std::ranges::any_of(number, [](std::uint8_t byte) { return byte != 0; })) {
    unsigned rest = 0;
    for (std::uint8_t& byte : number) {
      rest = rest * 256 + byte;
      byte = static_cast<std::uint8_t>(rest / 10);
      rest %= 10;
    }
    digits.insert(digits.begin(), static_cast<char>('0' + rest));
  }
  return digits;
}

TEST_F(Typed, IdsOfAnyAgeAreKnown) {
  const TestRequest old = sign(ask_ssh(today - 900 * one_day), {"bob"});
  const TestRequest pending = ask_tls();
  alpha.approve(pending, {"bob"}).decision = ledger::Decision::pending;
  for (const std::string& text :
       {old.typed(), to_hex(old.id), to_hex(pending.id), sign(ask_tls(), {"bob"}).typed()}) {
    EXPECT_EQ(check(text).verdict, Verdict::known) << text;
  }
}

TEST_F(Typed, IdsThatNoLedgerHasAreRefusedUnlessInsistedOnOrNobodyCanTell) {
  const TestRequest never = ask_tls();
  const Values texts = {never.typed(), ask_ssh().typed(), to_hex(never.id)};
  for (const std::string& text : texts) {
    EXPECT_EQ(check(text).verdict, Verdict::unknown) << text;
    EXPECT_EQ(check((text == texts.back() ? "request:" : "serial:") + text).verdict,
              Verdict::unchecked);
  }
  EXPECT_EQ(check(never.typed(), {never.fields.root_id}).verdict, Verdict::unchecked);
  bravo.is_read = charlie.is_read = false;
  for (const std::string& text : texts) EXPECT_EQ(check(text).verdict, Verdict::unchecked) << text;
}

TEST_F(Typed, X509SerialsInDecimalOrUnderTheWrongRootAreRefusedWithTheirRightForm) {
  roots.x509.push_back({"old-tls", point(4).bytes(), ssh_key(4), true});
  const TestRequest one = sign(ask_tls(), {"bob"});
  const x509::Serial serial = x509::derived_serial(one.fields.root_id, one.id);
  for (const std::string& text :
       {"tls:" + in_decimal(serial), "serial:tls:" + in_decimal(serial),
        "old-tls:" + in_decimal(serial), "serial:old-tls:" + to_hex(serial)}) {
    const TypedId checked = check(text, {point(4).bytes()});
    EXPECT_EQ(checked.verdict, Verdict::mistyped) << text;
    EXPECT_EQ(checked.meant, one.typed());
  }
  const x509::Serial other = x509::derived_serial(one.fields.root_id, ask_tls().id);
  EXPECT_EQ(check("serial:tls:" + in_decimal(other)).verdict, Verdict::unknown);
}

class Retiring : public ::testing::Test, protected Quorum {};

TEST_F(Retiring, LearnsWhenTheLastCertificateEndsThatIsNotTheRootsOwn) {
  sign(ask_tls(today + 30 * one_day), {"bob"});
  sign(ask_tls(today + one_day), {"bob"});
  sign(call(Kind::x509_root, today, x509::RootCertificate{{today, today + 300 * one_day}}),
       {"admin"});
  EXPECT_EQ(search({}).remarks.last_ends.at(point(tls_root_key).bytes()), today + 30 * one_day);
}

}  // namespace
}  // namespace quorate::revocation::test
