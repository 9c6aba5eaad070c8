// What ACME adds to revoking: subscribers' own requests, and the certificates of an account.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "client/revocation/next_list.h"
#include "client/revocation/subscribers.h"
#include "proto/acme/finalize.h"
#include "proto/acme/revocation.h"
#include "proto/statement/statement.h"
#include "tests/client/revocation/ledgers.h"
#include "tests/support/acme_subscriber.h"
#include "tests/support/result.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::revocation::test {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class AcmeAccounts : public ::testing::Test, protected Quorum {
 protected:
  struct Ordered {
    TestRequest asked;
    Bytes evidence;

    Said as(const std::string& name) const { return {name, evidence}; }
  };

  Ordered order_by(const testing::Subscriber& account) {
    acme::OrderParams terms{point(tls_root_key).bytes(),
                            "tls",
                            "acme",
                            account.account(),
                            {},
                            today - ++requests,
                            today + 30 * one_day,
                            x509::Usages::server,
                            {x509::parse_name("www.corp.example").value()}};
    const acme::Stamp stamp = acme::make_stamp(testing::numbered_key(21), terms);
    const acme::Order order = acme::make_order(std::move(terms), {stamp});
    const std::string jws =
        account.finalize(order, testing::csr_for(server.key, order.terms.names));
    const acme::Evidence evidence{
        order, account.jwk(), jws, {testing::witness_of(testing::numbered_key(21), order)}};
    return {{acme::check_finalize(order, account.jwk(), jws).value()}, acme::encode(evidence)};
  }
  static std::string name_of(const testing::Subscriber& account) {
    return acme::requester_name(account.account());
  }

  Bytes certificate_of(const TestRequest& asked) const {
    const Bytes unsigned_part =
        statement::to_be_signed(asked.fields, issuer.key, x509::encode(issuer.terms)).value();
    return x509::assemble(unsigned_part, issuer.key,
                          testing::numbered_key(tls_root_key).sign(unsigned_part));
  }
  Result<RevocationEntry> ask_to_revoke(const TestRequest& asked, const testing::Subscriber& by,
                                        const std::string& profile) const {
    const acme::RevocationRequest request{
        by.jwk(), by.revoke(certificate_of(asked), acme::key_compromise), profile};
    return entry_for_subscriber(acme::encode(request), "tls", issuer, now_s);
  }

  testing::SeededEntropy entropy{1};
  const testing::Subscriber owner{entropy};
  const testing::Subscriber stranger{entropy};
  const testing::Subscriber server{entropy};
  const x509::Issuer issuer{
      ssh_key(tls_root_key),
      {x509::der_of(x509::Attributes{{x509::AttributeType::common_name, "Root"}}),
       {},
       {today - one_day, today + 365 * one_day},
       x509::Issuing::none,
       {},
       ""}};
};

TEST_F(AcmeAccounts, AThumbIsReadAsANameThatMustBeKnownAndAShortOneIsRefused) {
  const Reading read = read_revocable(name_of(owner), {}).value();
  EXPECT_EQ(read.what.value, name_of(owner));
  EXPECT_EQ(read.form, Reading::Form::name);
  EXPECT_EQ(code_of(read_revocable(name_of(owner).substr(0, 40), {})), Code::usage);
}

TEST_F(AcmeAccounts, AnAccountsCertificatesAreFoundAndNoOthers) {
  const Ordered own = order_by(owner);
  const Ordered other = order_by(stranger);
  sign(own.asked, own.as(name_of(owner)));
  sign(other.asked, other.as(name_of(stranger)));
  const SearchReport report = search(person(name_of(owner)));
  EXPECT_THAT(values(report.found.certificates), ElementsAre(own.asked.value()));
  EXPECT_TRUE(report.people.knows(name_of(owner)));
  EXPECT_FALSE(report.people.is_of_the_past(name_of(owner)));
}

TEST_F(AcmeAccounts, TheyAreFoundWhereLedgersHaveThePersonWhoseAccountItIs) {
  const Ordered own = order_by(owner);
  sign(own.asked, own.as("alice"));
  EXPECT_THAT(values(entries(person(name_of(owner)))), ElementsAre(own.asked.value()));
  EXPECT_THAT(values(entries(person("alice"))), ElementsAre(own.asked.value()));
}

TEST_F(AcmeAccounts, OneLedgerWithTheOrderOutweighsAnotherThatLies) {
  const Ordered own = order_by(owner);
  alpha.approve(own.asked, own.as(name_of(owner)));
  bravo.approve(own.asked, own.as(name_of(stranger)));
  EXPECT_THAT(values(entries(person(name_of(owner)))), ElementsAre(own.asked.value()));
}

TEST_F(AcmeAccounts, OneLedgerCanNotGiveAnAccountAnothersCertificate) {
  const Ordered other = order_by(stranger);
  alpha.approve(other.asked, other.as(name_of(owner)));
  bravo.approve(other.asked, order_by(stranger).as(name_of(stranger)));
  const revocation::Found found = search(person(name_of(owner))).found;
  EXPECT_THAT(found.certificates, IsEmpty());
  EXPECT_THAT(found.in_doubt, IsEmpty());
}

TEST_F(AcmeAccounts, TheAccountOrTheCertificatesKeyRevokesTheCertificateAndNobodyElse) {
  const TestRequest asked = order_by(owner).asked;
  const RevocationEntry by_account = ask_to_revoke(asked, owner, "acme").value();
  EXPECT_EQ(by_account.value, asked.value());
  EXPECT_EQ(by_account.until, today + 30 * one_day - 1 + 8 * one_day);
  EXPECT_EQ(ask_to_revoke(asked, server, "").value().value, asked.value());
  EXPECT_EQ(code_of(ask_to_revoke(asked, stranger, "acme")), Code::requester_not_allowed);
  EXPECT_EQ(code_of(ask_to_revoke(asked, stranger, "")), Code::requester_not_allowed);
}

// A list has room for 20 certificates, one list adds 8, and a root has room for 60.
class SubscribersHalf : public ::testing::Test {
 protected:
  using Entries = std::vector<RevocationEntry>;

  SubscribersHalf() {
    const std::size_t size = statement::size_on_list(certificates(1, 1).front());
    terms.limits.bytes_with_certificates = 20 * size;
    terms.limits.bytes_with_others = 22 * size;
    terms.limits.added_bytes = 10 * size;
    terms.limits.certificates_of_a_root = 60;
  }

  static Entries certificates(std::uint8_t first, std::uint8_t last, std::uint8_t root = 9) {
    Entries all;
    for (std::uint8_t serial = first; serial <= last; ++serial) {
      all.push_back({RevocationType::person, today + one_day,
                     statement::entry_value({point(root).bytes(), x509::Serial{serial}})});
    }
    return all;
  }
  NextList sign(const Entries& wanted, bool wants_batches = false) {
    ListOptions next{terms.list_root, "people", terms.now_s, one_day};
    next.limits = terms.limits;
    if (wants_batches) next.batching = Batching::always;
    NextList list = next_list(lists, wanted, next).value();
    for (const Bytes& batch : list.batches) EXPECT_TRUE(lists.add_batch(batch));
    lists.add(
        lists.verify(testing::signed_list(nlohmann::json::parse(text_of(list.payload)))).value());
    return list;
  }
  // As the timer does, until it takes no more.
  Admitted fill(const Entries& asked) {
    for (int round = 0; round < 20; ++round) {
      Admitted admitted = admit_subscribers(lists, asked, terms);
      if (admitted.entries.empty()) return admitted;
      const NextList list = sign(admitted.entries, admitted.wants_batches);
      EXPECT_THAT(list.over_capacity, IsEmpty());
      EXPECT_LT(list.payload.size(), terms.limits.bytes_with_others / 2 + 192);
    }
    ADD_FAILURE() << "it never has enough";
    return {};
  }
  std::size_t revoked(std::uint8_t root = 9) const {
    return lists.entries(terms.list_root).count_certificates(point(root).bytes(), terms.now_s);
  }

  static statement::ListRoots list_roots() {
    statement::ListRoots roots;
    roots.emplace(point(testing::revocation_key).bytes(), ssh_key(testing::revocation_key));
    return roots;
  }
  revocation::KnownLists lists{list_roots()};
  AdmissionOptions terms{point(testing::revocation_key).bytes(), today, 0};
};

TEST_F(SubscribersHalf, TheyFillHalfOfTheListAndTheRestStaysForOthers) {
  EXPECT_EQ(fill(certificates(1, 40)).over_capacity, 29U);
  EXPECT_EQ(revoked(), 11U);
  EXPECT_THAT(sign(certificates(100, 106)).over_capacity, IsEmpty());
  EXPECT_EQ(revoked(), 18U);
}

TEST_F(SubscribersHalf, WithBatchesTheyFillHalfOfTheirOwnRootsRoomAlone) {
  sign(certificates(200, 200), true);
  EXPECT_EQ(fill(certificates(1, 40)).over_capacity, 11U);
  EXPECT_EQ(revoked(), 30U);
  EXPECT_EQ(fill(certificates(1, 5, 8)).over_capacity, 0U);
  EXPECT_EQ(revoked(8), 5U);
}

TEST_F(SubscribersHalf, EntriesThatHaveEndedGiveTheirRoomBack) {
  fill(certificates(1, 40));
  terms.now_s += one_day;
  Entries later = certificates(50, 50);
  later.front().until += one_day;
  EXPECT_THAT(admit_subscribers(lists, later, terms).entries, SizeIs(1));
}

TEST_F(SubscribersHalf, AnEntryThatEndsBeforeItsCertificateIsExtended) {
  Entries asked = certificates(1, 1);
  sign(asked);
  asked.front().until += one_day;
  EXPECT_THAT(admit_subscribers(lists, asked, terms).entries, SizeIs(1));
  sign(asked);
  EXPECT_THAT(admit_subscribers(lists, asked, terms).entries, IsEmpty());
}

TEST_F(SubscribersHalf, TheyWaitUntilTheirOwnLastListIsOldEnough) {
  terms.gap_s = default_gap_s;
  terms.last_list_s = terms.now_s;
  terms.now_s += default_gap_s - 1;
  sign({});
  const Admitted early = admit_subscribers(lists, certificates(1, 2), terms);
  EXPECT_THAT(early.entries, IsEmpty());
  EXPECT_EQ(early.postponed, 2U);
  ++terms.now_s;
  EXPECT_THAT(admit_subscribers(lists, certificates(1, 2), terms).entries, SizeIs(2));
}

TEST_F(SubscribersHalf, OnlyCertificatesThatAreNotListedAreEnteredEachOnce) {
  sign(certificates(1, 1));
  Entries asked = certificates(1, 2);
  asked.push_back(certificates(2, 2).front());
  asked.push_back({RevocationType::person, today + one_day, "alice"});
  EXPECT_EQ(values(admit_subscribers(lists, asked, terms).entries), values(certificates(2, 2)));
}

}  // namespace
}  // namespace quorate::revocation::test
