// A search comes to the same result from the selected records as from all, on random ledgers.

#include <gtest/gtest.h>

#include <random>

#include "client/revocation/inventory.h"
#include "crypto/base/hex.h"
#include "tests/client/revocation/ledgers.h"
#include "tests/support/spilled.h"

namespace quorate::revocation::test {
namespace {

class RandomLedgers : public ::testing::TestWithParam<unsigned>, protected Quorum {
 protected:
  RandomLedgers() {
    for (int i = 0; i < 60; ++i) add_request();
    // Enough for her key to be entered in their place, unless somebody else uses it.
    for (std::size_t i = 0; i <= certificates_of_a_key; ++i) {
      const TestRequest one = ask_ssh(today, hour, 9);
      sign(one, with_key("alice", one, 9));
    }
    if (below(2) == 0) sign(ask_ssh(today, hour, 9), {"bob"});
    // So that no other request is selected only for being the last of its kind.
    for (const char* name : {"alice", "bob", "carol", "dave"}) {
      for (const TestRequest& one : {ask_ssh(today - one_day, hour, 8), ask_tls(today - 2 * hour)})
        sign(one, {name});
    }
  }

  std::size_t below(std::size_t limit) { return draw() % limit; }
  template <typename T>
  T any(std::initializer_list<T> choices) {
    return choices.begin()[below(choices.size())];
  }
  std::string somebody() { return any({"alice", "bob", "carol", "dave"}); }

  TestRequest ask_any() {
    const std::uint64_t time_s = today - any<std::uint64_t>({0, 1, 3, 50, 900, 9000}) * hour;
    const std::uint64_t ttl_s = any<std::uint64_t>({1, 2, 48, 2000}) * hour;
    const auto key = any({alices_key, bobs_key, laptop_key});
    if (below(8) == 0) return ask_serial(below(3));
    if (below(2) == 0) return ask_ssh(time_s, ttl_s, key, any({Kind::ssh_user, Kind::ssh_host}));
    const x509::Name name =
        x509::parse_name(any({"www.corp.example", "mail.corp.example", "*.corp.example"})).value();
    return call(Kind::x509, time_s,
                x509::Leaf{{ssh_key(key).blob(), {}, ""},
                           {name},
                           {time_s, time_s + ttl_s},
                           any({x509::Usages::client, x509::Usages::server})});
  }

  void add_request() {
    const TestRequest one = asked.emplace_back(ask_any());
    const Said usual =
        below(2) == 0 ? Said{somebody()} : with_key(somebody(), one, any({alices_key, bobs_key}));
    for (Node* node : {&alpha, &bravo, &charlie}) {
      const std::size_t fate = below(24);
      if (fate == 0) node->approve(one, erased());
      if (fate == 1) node->approve(one, {somebody()});
      if (fate == 2) node->approve(one, erased()).decision = ledger::Decision::refuse;
      if (fate > 6) node->approve(one, usual);
    }
  }

  std::string result_of(const CertificateQuery& sought) {
    const SearchReport report = search(sought);
    nlohmann::json all;
    for (const auto* list : {&report.found.certificates, &report.found.names, &report.certain}) {
      for (const RevocationEntry& one : *list) all.push_back({one.value, one.until});
      all.push_back("end");
    }
    for (const auto& one : report.found.in_doubt) all.push_back({one.certificate, one.ledgers});
    for (const auto& one : report.found.gaps) all.push_back(one.why);
    const Certificates::Remarks& said = report.remarks;
    all.push_back({said.about, said.x509_serials, said.refuted, said.issued, said.servers,
                   said.of_same_keys, said.of_unknown_roots, report.people.names()});
    if (sought.revoked.empty()) all.push_back(said.last_ends);
    if (std::ranges::any_of(sought.revoked, names_one_certificate))
      all.push_back(said.with_erased_serials);
    return all.dump(1);
  }

  std::string result_of(const CertificateFilter& filter) {
    revocation::Inventory inventory(roots, today, earliest_end_s(filter, today));
    select_records([&](const Select& select) { return select_for(filter, today, select); });
    read_ledgers([&](const auto& ledger, const auto& one) { inventory.see(ledger, one); });
    const auto listing = inventory.finish([](auto, const auto&) { return false; }).value();
    const Selected shown = select_certificates(listing.certificates, filter, today).value();
    nlohmann::json all{shown.lapsed, shown.unconfirmed};
    for (InventoryEntry& one : testing::all_of(shown.shown)) {
      all.push_back({one.id(), one.who, one.names, one.ends_s, one.ledgers, one.refused_by,
                     one.is_confirmed, name(one.state), one.replaced_by});
    }
    for (const auto& one : listing.gaps) all.push_back(one.why);
    return all.dump(1);
  }

  template <typename Question>
  void compare(const Question& question) {
    has_index = false;
    const std::string of_all = result_of(question);
    has_index = true;
    EXPECT_EQ(result_of(question), of_all);
    fewest = std::min(fewest, selected.value().size());
  }
  void TearDown() override { EXPECT_LT(fewest, 2 * alpha.records.size()) << "of three ledgers"; }

  std::size_t fewest = SIZE_MAX;  // records that were selected
  std::mt19937 draw{GetParam()};
  std::vector<TestRequest> asked;
};

TEST_P(RandomLedgers, RevokeFindsTheSame) {
  compare(CertificateQuery{});
  compare(person("alice"));
  compare(person("carol"));
  compare(
      CertificateQuery{{{RevocationType::key, ssh_key(bobs_key).fingerprint()}}, below(2) == 0});
  for (const TestRequest& one : {asked[0], asked[1], asked[2]}) {
    const auto type = is_x509(one.fields.kind) ? RevocationType::person : RevocationType::serial;
    compare(CertificateQuery{{{type, one.value()}}});
    compare(CertificateQuery{{{RevocationType::request, to_hex(one.id)}}});
  }
}

TEST_P(RandomLedgers, CertsListsTheSame) {
  compare(CertificateFilter{});
  for (const bool takes_all : {false, true}) {
    compare(CertificateFilter{.who = somebody(), .takes_all = takes_all});
    compare(CertificateFilter{.name = "WWW.corp.example", .takes_all = takes_all});
    compare(CertificateFilter{.who = "bob", .name = "login", .takes_all = takes_all});
    compare(CertificateFilter{.who = somebody(), .ending_s = 3 * one_day, .takes_all = takes_all});
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomLedgers, ::testing::Range(0U, 4U));

}  // namespace
}  // namespace quorate::revocation::test
