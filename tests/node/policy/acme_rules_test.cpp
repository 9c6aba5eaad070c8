// Profiles with [profile.acme].

#include <gmock/gmock.h>

#include "node/policy/format.h"
#include "tests/node/policy/example.h"

namespace quorate::policy {

namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

// The examples of RFC 7638 and RFC 8037.
constexpr const char* web_thumb = "NzbLsXh8uDCcd-6MNwXF4W_7noWXFZAfHkxZsRGC9Xs";
constexpr const char* other_thumb = "kPrK_qmxVWaYVA9wwBF6Iuo3vVzz7TxHCTwXBygrS4k";
constexpr const char* corp_names = "dns = ['**.corp.example'], ip = ['10.0.0.0/8']";

std::string web_people() {
  return example() + "[[person]]\nname = 'web'\nacme = ['" + web_thumb +
         "']\n[[group]]\nname = 'servers'\nmembers = ['web', 'alice']\n";
}

// `acme` is empty for a profile without the section.
std::string servers_profile(const std::string& name, const std::string& acme,
                            const std::string& names = corp_names) {
  const bool has_groups = acme.empty() || acme.find("listed") != std::string::npos;
  return "[[profile]]\nname = '" + name + "'\nroot = 'tls'\nstatement = 'x509'\n" +
         (has_groups ? "requester = { groups = ['servers'] }\n" : "") +
         "x509 = { usages = ['server'], max_validity = '90d', " + names + " }\n" +
         (acme.empty() ? "" : "acme = { " + acme + " }\n");
}

std::string acme_file(const std::string& acme, const std::string& names = corp_names) {
  return web_people() + servers_profile("acme", acme, names);
}

struct Ordered {
  std::vector<std::string> names = {"a.b.corp.example"};
  RequestPath request_path = RequestPath::finalize;
  std::string profile = "acme";
  std::string thumb = other_thumb;
  Bytes key = plain_key(99).blob();
  std::uint64_t days = 90;
};

// Who comes by RequestPath::direct is alice.
Decision validate_order(const Policy& policy, const Ordered& order,
                        const Limits& limits = NoLimits()) {
  x509::Leaf leaf{{order.key, {}, ""}, {}, {noon - 60, noon + order.days * x509::day_s}};
  for (const std::string& name : order.names) leaf.names.push_back(x509::parse_name(name).value());
  const statement::Statement asked{statement::Kind::x509, {},  "tls", order.profile, {}, noon,
                                   noon + 3600,           leaf};
  const statement::VerifiedEvidence who =
      order.request_path == RequestPath::direct
          ? requested_by_alice()
          : statement::VerifiedEvidence{policy.person_of_account(order.thumb), {}, {}};
  Facts facts{asked, who, noon};
  facts.request_path = order.request_path;
  return policy.evaluate(facts, limits);
}

TEST(AcmeRules, AnyAccountGetsWhatTheRulesForCertificatesAllow) {
  const Policy policy = load(acme_file("accounts = 'any'"));
  EXPECT_EQ(reason(validate_order(policy, {.names = {"a.b.corp.example", "10.0.0.1"}})), "");
  for (const char* name : {"corp.example", "*.corp.example", "example.com", "11.0.0.1"})
    EXPECT_EQ(code(validate_order(policy, {.names = {name}})), Code::name_not_allowed) << name;
  EXPECT_EQ(code(validate_order(policy, {.days = 91})), Code::validity_not_allowed);
}

TEST(AcmeRules, AnOrderIsJudgedByAllButTheKey) {
  const Policy policy = load(acme_file("accounts = 'any'"));
  EXPECT_EQ(reason(validate_order(policy, {.request_path = RequestPath::order, .key = {}})), "");
  EXPECT_EQ(code(validate_order(policy, {.key = {}})), Code::key_not_allowed);
  EXPECT_EQ(
      code(validate_order(policy, {.names = {"example.com"}, .request_path = RequestPath::order})),
      Code::name_not_allowed);
}

TEST(AcmeRules, OrdersAndOtherRequestsNeverShareAProfile) {
  const Policy policy = load(acme_file("accounts = 'listed'") + servers_profile("plain", ""));
  for (const RequestPath request_path : {RequestPath::order, RequestPath::finalize}) {
    EXPECT_EQ(reason(validate_order(policy, {.request_path = request_path, .thumb = web_thumb})),
              "");
    EXPECT_EQ(code(validate_order(
                  policy, {.request_path = request_path, .profile = "plain", .thumb = web_thumb})),
              Code::requester_not_allowed);
    for (const char* profile : {"", "other", "engineer-ssh"})
      EXPECT_EQ(
          code(validate_order(
              policy, {.request_path = request_path, .profile = profile, .thumb = web_thumb})),
          Code::profile_unknown);
  }
  // alice is in the groups of both.
  EXPECT_EQ(code(validate_order(policy, {.request_path = RequestPath::direct})),
            Code::requester_not_allowed);
  EXPECT_EQ(
      validate_order(policy, {.request_path = RequestPath::direct, .profile = ""}).profile_name,
      "plain");
  EXPECT_THAT(added_warnings(policy), Not(Contains(HasSubstr("must always name"))));
  EXPECT_EQ(policy.acme_rules("tls", "plain"), nullptr);
  EXPECT_EQ(policy.acme_rules("files", "acme"), nullptr);
}

TEST(AcmeRules, AListedAccountIsItsPerson) {
  const Policy policy = load(acme_file("accounts = 'listed'", "dns = ['{person}.corp.example']"));
  EXPECT_EQ(reason(validate_order(policy, {.names = {"web.corp.example"}, .thumb = web_thumb})),
            "");
  EXPECT_EQ(code(validate_order(policy, {.names = {"alice.corp.example"}, .thumb = web_thumb})),
            Code::name_not_allowed);
  const Decision stranger = validate_order(policy, {.names = {"web.corp.example"}});
  EXPECT_EQ(code(stranger), Code::requester_not_allowed);
  EXPECT_THAT(reason(stranger), HasSubstr(std::string("ACME:") + other_thumb));
}

TEST(AcmeRules, GroupsWithoutAnAccountGiveAWarningAndNoCertificate) {
  const Policy policy =
      load(replaced(acme_file("accounts = 'listed'"), "['servers']", "['engineers']"));
  EXPECT_THAT(added_warnings(policy),
              Contains(HasSubstr("nobody in engineers has an `acme` account")));
  EXPECT_EQ(code(validate_order(policy, {.thumb = web_thumb})), Code::requester_not_allowed);
}

TEST(AcmeRules, PinningByCaaLeavesNoAddress) {
  const Policy policy = load(acme_file("accounts = 'caa', identity = 'ca.example'"));
  EXPECT_TRUE(policy.acme_rules("tls", "acme")->caa_must_pin_account());
  EXPECT_EQ(reason(validate_order(policy, {})), "");
  EXPECT_EQ(code(validate_order(policy, {.names = {"a.corp.example", "10.0.0.1"}})),
            Code::name_not_allowed);
}

TEST(AcmeRules, ViewsLieBetweenTheThresholdAndAllMembers) {
  for (const auto& [views, needed] : std::map<std::string, std::uint32_t>{{"", 3},
                                                                          {", views = 1", 3},
                                                                          {", views = 4", 4},
                                                                          {", views = 9", 5},
                                                                          {", views = 'all'", 5}}) {
    const Policy policy = load(acme_file("accounts = 'any'" + views));
    EXPECT_EQ(policy.acme_rules("tls", "acme")->views_needed(3, 5), needed) << views;
  }
}

TEST(AcmeRules, APersistentRecordCountsOnlyWhereItIsNamed) {
  const auto bits = [](const std::string& methods) {
    const Policy policy = load(acme_file("accounts = 'any', identity = 'ca.example'" + methods));
    return policy.acme_rules("tls", "acme")->method_bits();
  };
  EXPECT_EQ(bits(""), 0b01110U);
  EXPECT_EQ(bits(", methods = ['dns-persist-01', 'http-01']"), 0b10010U);
}

struct WaitsOfBuckets final : Limits {
  std::map<std::string, std::uint64_t> waits_ms;
  Result<std::uint64_t> wait_ms(const Charge& charge) const override {
    return waits_ms.contains(charge.bucket) ? waits_ms.at(charge.bucket) : 0;
  }
};

TEST(AcmeRules, EachNameHasARateOfItsOwnWhoeverAsks) {
  const Policy policy = load(acme_file("accounts = 'any', per_name = '3/1h'"));
  const Ordered both{.names = {"a.corp.example", "b.corp.example"}};
  const std::vector<Charge> taken = validate_order(policy, both).charges;
  ASSERT_EQ(taken.size(), 3U);
  EXPECT_EQ(taken[0].rate, (Rate{5000, 86'400}));
  EXPECT_EQ(taken[2].rate, (Rate{3, 3600}));
  WaitsOfBuckets limits;
  limits.waits_ms = {{taken[1].bucket, 1000}, {taken[2].bucket, 120'000}};
  const Decision refused = validate_order(policy, both, limits);
  EXPECT_EQ(reason(refused),
            "profile acme allows 3 in 1 h for the name b.corp.example; ask again in 2 min");
  EXPECT_THAT(refused.charges, IsEmpty());
  EXPECT_EQ(
      code(validate_order(
          policy,
          {.names = {"a.corp.example"}, .request_path = RequestPath::order, .thumb = web_thumb},
          limits)),
      Code::rate_limited);
  EXPECT_EQ(reason(validate_order(policy, {.names = {"c.corp.example"}}, limits)), "");
}

TEST(AcmeRules, TheHashCoversTheSectionWithItsDefaults) {
  const Policy policy = load(acme_file("accounts = 'any'"));
  EXPECT_THAT(canonical_json(policy.contents().profiles.back()),
              AllOf(HasSubstr(R"({"acme":{"accounts":"any","identity":null,)"
                              R"("methods":["http-01","dns-01","tls-alpn-01"],)"
                              R"("per_name":{"count":20,"seconds":86400},"views":null},)"),
                    HasSubstr(R"("per_profile":{"count":5000,"seconds":86400})"),
                    HasSubstr(R"("requester":null)")));
  EXPECT_EQ(load(acme_file("accounts = 'any', per_name = '20/24h'")).policies(), policy.policies());
  EXPECT_THAT(
      differences(policy, load(replaced(acme_file("accounts = 'any', views = 'all'"), web_thumb,
                                        other_thumb))),
      ElementsAre(HasSubstr("person web.acme: "), "profile acme.acme.views: none -> \"all\""));
  EXPECT_THAT(load(example()).people_json(), Not(HasSubstr("acme")));
}

TEST(AcmeRules, TheDescriptionSaysWhoMustProveWhat) {
  EXPECT_THAT(
      formatted(load(acme_file("accounts = 'listed', methods = ['dns-01'], views = 'all'"))),
      AllOf(HasSubstr("an ACME account of web that proves control of each name\n"),
            HasSubstr("  proof         dns-01\n  seen by       all members\n"),
            HasSubstr("  each name     20 in 1 d\n  in all        5000 in 1 d\n")));
}

TEST(AcmeRules, WarnsOfAnyAccountOfManyViewsAndOfARootThatSignsForClients) {
  EXPECT_THAT(added_warnings(load(acme_file("accounts = 'listed', views = 2"))), IsEmpty());
  EXPECT_THAT(added_warnings(load(acme_file("accounts = 'listed', views = 3"))),
              ElementsAre(HasSubstr("above the threshold")));
  const std::string any = acme_file("accounts = 'any'");
  EXPECT_THAT(added_warnings(load(any)), ElementsAre(HasSubstr("takes any ACME account")));
  const std::string clients =
      replaced(servers_profile("people", "", "common_name = '{person}'"), "'server'", "'client'");
  EXPECT_THAT(added_warnings(load(any + clients)), Contains(HasSubstr("for clients (people)")));
  EXPECT_THAT(added_warnings(load(any + replaced(clients, "'tls'", "'other'"))),
              Not(Contains(HasSubstr("for clients"))));
}

TEST(AcmeRules, WarnsWhereAnyAccountGetsNamesThatAnotherProfilePins) {
  const std::string any =
      acme_file("accounts = 'any'", "dns = ['*.corp.example', 'web.lan'], ip = ['10.1.0.0/16']");
  for (const auto& [names, are_shared] :
       std::map<std::string, bool>{{"dns = ['db.corp.example']", true},
                                   {"dns = ['**.example']", true},
                                   {"dns = ['{person}.lan']", true},
                                   {"ip = ['10.0.0.0/8']", true},
                                   {"ip = ['10.1.2.3']", true},
                                   {"dns = ['*.db.corp.example', 'corp.example']", false},
                                   {"dns = ['x{person}.lan']", false},
                                   {"ip = ['10.2.0.0/16']", false}}) {
    const Policy policy = load(any + servers_profile("pinned", "accounts = 'listed'", names));
    EXPECT_EQ(::testing::Value(added_warnings(policy), Contains(HasSubstr("profile pinned pins"))),
              are_shared)
        << names;
  }
}

TEST(AcmeRules, WhatNoOrderCanMeetDoesNotLoad) {
  const std::string any = acme_file("accounts = 'any'");
  const std::string pinned = acme_file("accounts = 'listed'");
  const auto beside = [&](const std::string& rule) {
    return replaced(any, "x509 = { ", "x509 = { " + rule + ", ");
  };
  for (const auto& [text, key] : std::vector<std::pair<std::string, std::string>>{
           {acme_file("views = 2"), "accounts"},
           {acme_file("accounts = 'caa'"), "accounts"},
           {acme_file("accounts = 'any', methods = ['dns-persist-01']"), "methods"},
           {acme_file("accounts = 'any', views = '3'"), "views"},
           {acme_file("accounts = 'any'", "dns = ['{person}.lan']"), "dns"},
           {acme_file("accounts = 'listed'", "dns = ['{oidc.sub}.lan']"), "dns"},
           {replaced(any, "'any'", "'listed'"), "requester"},
           {replaced(pinned, "'listed'", "'any'"), "requester"},
           {replaced(pinned, "['servers']", "['servers'], evidence = 'key'"), "evidence"},
           {any + "life = '1h'\n", "life"},
           {any + "approval = [{ count = 1, groups = ['engineers'] }]\n", "approval"},
           {replaced(any, "'server'", "'client'"), "usages"},
           {replaced(any, "'x509'", "'crl'"), "acme"},
           {beside("email = ['a@corp.example']"), "email"},
           {beside("organizations = ['staff']"), "organizations"},
           {beside("common_name = 'web'"), "common_name"},
           {any + "[[person]]\nname = 'twin'\nacme = ['" + web_thumb + "']\n", "acme"}}) {
    const Result<Policy> policy = Policy::load(text, "policy.toml");
    ASSERT_FALSE(policy.has_value()) << text;
    EXPECT_THAT(policy.error().message, ::testing::ContainsRegex("`" + key + "`(:| is missing)"));
  }
}

}  // namespace
}  // namespace quorate::policy
