// Profiles of X.509 certificates, issuing CAs and CRLs.

#include <gmock/gmock.h>

#include "node/policy/format.h"
#include "proto/statement/x509.h"
#include "tests/node/policy/example.h"

namespace quorate::policy {

namespace {

using ::testing::HasSubstr;
using x509::Usages;

std::string tls_profile(const std::string& kind, const std::string& rules,
                        const std::string& evidence = "key") {
  return example() + "[[profile]]\nname = 'tls'\nroot = 'tls'\nstatement = '" + kind +
         "'\nrequester = { groups = ['engineers'], evidence = '" + evidence + "' }\n" +
         (kind == "crl" ? "" : "[profile.x509]\nmax_validity = '90d'\n") + rules;
}

x509::Leaf leaf_for(const std::vector<std::string>& names, Usages usages = Usages::server,
                    const std::string& common_name = "") {
  x509::Leaf leaf{
      {plain_key(99).blob(), {}, common_name}, {}, {noon - 60, noon + 90 * x509::day_s}, usages};
  for (const std::string& name : names) leaf.names.push_back(x509::parse_name(name).value());
  return leaf;
}

// `signed`, or the code and the key that decided.
std::string tls_verdict(const Policy& policy, const statement::Body& body,
                        const statement::VerifiedEvidence& who = requested_by_alice()) {
  const auto* leaf = std::get_if<x509::Leaf>(&body);
  const auto kind = leaf != nullptr ? statement::kind_for(*leaf) : statement::Kind::issuing_ca;
  const Decision decision = judge(policy, {kind, {}, "tls", "", {}, noon, noon + 3600, body}, who);
  if (decision.status) return "signed";
  return std::string(name(*code(decision))) + decision.rule.substr(decision.rule.rfind(' '));
}

TEST(X509Rules, AStarStandsForOneLabelAndIsNoWildcardUnlessSaid) {
  const std::string rules =
      "usages = ['server']\ndns = ['*.corp.example', 'db']\nip = ['10.0.0.0/8']\n";
  const Policy policy = load(tls_profile("x509", rules));
  EXPECT_EQ(
      tls_verdict(policy, leaf_for({"a.corp.example", "db", "10.1.2.3"}, Usages::server, "db")),
      "signed");
  for (const auto& [name, key] :
       std::map<std::string, std::string>{{"corp.example", "dns"},
                                          {"a.b.corp.example", "dns"},
                                          {"a.xcorp.example", "dns"},
                                          {"*.a.corp.example", "dns"},
                                          {"*.corp.example", "wildcards"},
                                          {"11.0.0.1", "ip"},
                                          {"a00::1", "ip"},
                                          {"a@b.corp.example", "email"}}) {
    EXPECT_EQ(tls_verdict(policy, leaf_for({"db", name})), "name_not_allowed x509." + key) << name;
  }
  EXPECT_EQ(tls_verdict(load(tls_profile("x509", rules + "wildcards = true")),
                        leaf_for({"*.corp.example"})),
            "signed");
}

TEST(X509Rules, APlaceFillsExactlyOneLabel) {
  const Policy policy =
      load(tls_profile("x509", "usages = ['server']\ndns = ['{oidc.sub}.corp.example']", "oidc"));
  const auto verdict = [&](const std::string& subject, const std::string& host) {
    return tls_verdict(policy, leaf_for({host}),
                       requested_by(by_token("corp:" + subject, subject, {{"groups", {"eng"}}})));
  };
  EXPECT_EQ(verdict("eve", "eve.corp.example"), "signed");
  EXPECT_EQ(verdict("db.bob", "db.bob.corp.example"), "name_not_allowed x509.dns");
  EXPECT_EQ(verdict("*", "db.corp.example"), "name_not_allowed x509.dns");
}

TEST(X509Rules, AClientIsWhoTheEvidenceSays) {
  const Policy policy = load(tls_profile("x509",
                                         "usages = ['client']\ncommon_name = '{person}'\nemail = "
                                         "['{person}@corp.example']\norganizations = ['staff']"));
  x509::Leaf leaf = leaf_for({"alice@corp.example"}, Usages::client, "alice");
  leaf.holder.subject = x509::attributes_of({"staff"}, "alice");
  EXPECT_EQ(tls_verdict(policy, leaf), "signed");
  leaf.holder.subject = x509::attributes_of({"staff", "system:masters"}, "alice");
  EXPECT_EQ(tls_verdict(policy, leaf), "name_not_allowed x509.organizations");
  EXPECT_EQ(tls_verdict(policy, leaf_for({}, Usages::client, "bob")),
            "name_not_allowed x509.common_name");
  EXPECT_EQ(tls_verdict(policy, leaf_for({"bob@corp.example"}, Usages::client, "alice")),
            "name_not_allowed x509.email");
  EXPECT_EQ(tls_verdict(policy, leaf_for({"alice"}, Usages::both, "alice")),
            "option_not_allowed x509.usages");
}

TEST(X509Rules, AProfileAllowsOnlyTheUnusualNamesThatItNames) {
  const std::string rules = "usages = ['server']\ndns = ['*.corp.example'";
  const Policy plain = load(tls_profile("x509", rules + "]"));
  const Policy wide = load(tls_profile(
      "x509", rules +
                  ", '**.eu.example', '*.internal', '*']\nunderscores = true\n"
                  "uri = ['spiffe://corp.example/*/{person}']\nupn = ['{person}@corp.example']"));
  const auto verdict = [](const Policy& policy, const std::string& name) {
    return tls_verdict(policy, leaf_for({"db.corp.example", name}));
  };
  for (const auto& [name, key] :
       std::map<std::string, std::string>{{"my_app.corp.example", "underscores"},
                                          {"a.b.c.eu.example", "dns"},
                                          {"nas.internal", "dns"},
                                          {"ilo", "dns"},
                                          {"URI:spiffe://corp.example/web/alice", "uri"},
                                          {"UPN:alice@corp.example", "upn"}}) {
    EXPECT_EQ(verdict(plain, name), "name_not_allowed x509." + key) << name;
    EXPECT_EQ(verdict(wide, name), "signed") << name;
  }
  for (const char* name : {"eu.example", "a.xeu.example", "a.b.internal", "*.a.eu.example",
                           "URI:spiffe://corp.example/web/bob",
                           "URI:spiffe://corp.example/a/b/alice", "UPN:bob@corp.example"})
    EXPECT_THAT(verdict(wide, name), HasSubstr("name_not_allowed")) << name;
}

TEST(X509Rules, ASubjectHasOnlyWhatTheProfileLists) {
  const Policy policy = load(tls_profile("x509",
                                         "usages = ['server']\ndns = ['db']\norganizations = "
                                         "['Müller, Inc.']\nsubject = ['c=DE', 'OU={person}']"));
  x509::Leaf leaf = leaf_for({"db"});
  leaf.holder.subject = {{x509::AttributeType::country, "DE"},
                         {x509::AttributeType::organization, "Müller, Inc."},
                         {x509::AttributeType::unit, "alice"}};
  EXPECT_EQ(tls_verdict(policy, leaf), "signed");
  leaf.holder.subject.back().value = "DE";
  EXPECT_EQ(tls_verdict(policy, leaf), "name_not_allowed x509.subject");
}

TEST(X509Rules, AServersCommonNameBringsNoOtherHostAlong) {
  const std::string rules = "usages = ['server']\ndns = ['*.corp.example']\nip = ['10.0.0.0/8']\n";
  const Policy plain = load(tls_profile("x509", rules));
  const Policy any = load(tls_profile("x509", rules + "common_names = ['**']"));
  const auto called = [](const char* common_name, const char* name = "db.corp.example") {
    return leaf_for({name}, Usages::server, common_name);
  };
  EXPECT_EQ(tls_verdict(plain, called("DB.Corp.Example")), "signed");
  EXPECT_EQ(tls_verdict(plain, called("server")), "name_not_allowed x509.common_names");
  EXPECT_EQ(tls_verdict(any, called("server")), "signed");
  EXPECT_EQ(tls_verdict(any, called("bank.example")), "name_not_allowed x509.dns");
  EXPECT_EQ(tls_verdict(any, called("intranet", "10.0.0.1")), "name_not_allowed x509.dns");
}

TEST(X509Rules, ATokenBringsUnusualNamesOnlyWhereTheProfileSaysSo) {
  const auto verdict = [](const std::string& rules, const std::string& subject,
                          const x509::Leaf& leaf) {
    return tls_verdict(load(tls_profile("x509", "usages = ['client']\n" + rules, "oidc")), leaf,
                       requested_by(by_token("corp:" + subject, subject, {{"groups", {"eng"}}})));
  };
  const std::string rules = "common_name = '{oidc.sub}'\n";
  for (const char* subject : {"alice.smith", "Jürgen"}) {
    const x509::Leaf leaf = leaf_for({}, Usages::client, subject);
    EXPECT_EQ(verdict(rules, subject, leaf), "name_not_allowed x509.common_name");
    EXPECT_EQ(verdict(rules + "free_placeholders = true", subject, leaf), "signed");
  }
  for (const char* subject : {"**", "a/b"}) {
    EXPECT_EQ(verdict("uri = ['spiffe://corp.example/{oidc.sub}']", subject,
                      leaf_for({"URI:spiffe://corp.example/a/b"}, Usages::client)),
              "name_not_allowed x509.uri");
  }
}

TEST(X509Rules, AHostDoesNotBecomeTheUserOfItsName) {
  const Policy policy =
      load(tls_profile("x509", "usages = ['server', 'client']\ndns = ['postgres']"));
  EXPECT_EQ(tls_verdict(policy, leaf_for({"postgres"}, Usages::both)), "signed");
  for (const Usages usages : {Usages::both, Usages::client})
    EXPECT_EQ(tls_verdict(policy, leaf_for({"postgres"}, usages, "postgres")),
              "name_not_allowed x509.common_name");
}

TEST(X509Rules, TheUsageChoosesBetweenProfilesWhereOnlyOneHasIt) {
  const std::string limited = "\n[profile.limits]\nper_requester = '10/1d'\n";
  const std::string text =
      tls_profile("x509", "usages = ['server']\ndns = ['db']\n" + limited) +
      "[[profile]]\nname = 'people'\nroot = 'tls'\nstatement = 'x509'\nrequester = { groups = "
      "['engineers'] }\n[profile.x509]\nmax_validity = '90d'\ncommon_name = '{person}'\n";
  const Policy apart = load(text + "usages = ['client']" + limited);
  EXPECT_EQ(tls_verdict(apart, leaf_for({"db"})), "signed");
  EXPECT_EQ(tls_verdict(apart, leaf_for({}, Usages::client, "alice")), "signed");
  EXPECT_EQ(warnings(apart), warnings(load(example())));
  const Policy overlapping = load(text + "usages = ['client', 'server']\ndns = ['web']" + limited);
  EXPECT_EQ(tls_verdict(overlapping, leaf_for({"db"})), "profile_unknown requester");
  EXPECT_NE(warnings(overlapping), warnings(apart));
}

TEST(X509Rules, ValidityAndKeyComeBeforeNames) {
  const Policy policy =
      load(tls_profile("x509", "usages = ['server']\ndns = ['db']\nsubject_keys = ['ecdsa-p256']"));
  x509::Leaf leaf = leaf_for({"web"});
  EXPECT_EQ(tls_verdict(policy, leaf), "key_not_allowed x509.subject_keys");
  ++leaf.validity.valid_before;
  EXPECT_EQ(tls_verdict(policy, leaf), "validity_not_allowed x509.max_validity");
}

TEST(X509Rules, AnIssuingCaStaysWithinTheWidestScopeAndIsApproved) {
  const Policy policy =
      load(tls_profile("issuing-ca",
                       "dns = ['k8s.corp.example']\nip = ['10.1.0.0/16']\ncommon_name = "
                       "'Issuing'\n[[profile.approval]]\ncount = 1\ngroups = ['engineers']"));
  const auto with_base = [](const char* base) {
    return x509::IssuingCa{
        {plain_key(99).blob(), {}, "Issuing"},
        {x509::parse_base("a.b.k8s.corp.example").value(), x509::parse_base(base).value()},
        {noon, noon + 60}};
  };
  statement::VerifiedEvidence approved = requested_by_alice();
  approved.approvers.push_back(approval("bob", bob_key()));
  EXPECT_EQ(tls_verdict(policy, with_base("10.1.2.0/24"), approved), "signed");
  EXPECT_THAT(tls_verdict(policy, with_base("10.1.2.0/24")), HasSubstr("approval_missing"));
  for (const char* base : {"corp.example", "xk8s.corp.example", "@k8s.corp.example", "10.0.0.0/8"})
    EXPECT_THAT(tls_verdict(policy, with_base(base), approved), HasSubstr("name_not_allowed"))
        << base;
}

TEST(X509Rules, WhatCouldNotMeanWhatItSaysDoesNotLoad) {
  const std::vector<std::array<std::string, 3>> wrong = {
      {"x509", "dns = ['db']", "usages"},
      {"x509", "usages = ['code']", "usages"},
      {"x509", "usages = ['server']", "needs `dns` or `ip`"},
      {"x509", "usages = ['client']", "needs `common_name`"},
      {"x509", "usages = ['server']\ndns = ['DB.example']", "lower case"},
      {"x509", "usages = ['server']\ndns = ['db*.corp.example']", "not `db*.corp.example`"},
      {"x509", "usages = ['server']\ndns = ['10.0.0.1']", "not `10.0.0.1`"},
      {"x509", "usages = ['server']\nip = ['10.0.0.1/8']", "write 10.0.0.0/8"},
      {"x509", "usages = ['client']\nemail = ['*@corp.example']", "exact mailboxes"},
      {"x509", "usages = ['client']\ncommon_name = '{oidc.email}'", "includes no ID token"},
      {"x509", "usages = ['server']\ndns = ['**']", "not `**`"},
      {"x509", "usages = ['client']\nuri = ['spiffe://*.example/a']", "in the path alone"},
      {"x509", "usages = ['client']\nuri = ['spiffe://corp.example*']", "in the path alone"},
      {"x509", "usages = ['client']\nupn = ['*@corp.example']", "exact UPNs"},
      {"x509", "subject = ['CN=admin']", "`common_name`"},
      {"x509", "subject = ['C=Germany']", "two capitals"},
      {"x509", "subject = ['OU=*']", "not a wildcard"},
      {"x509", "organizations = [\"a\\u202eb\"]", "visible characters"},
      {"issuing-ca", "uri = ['spiffe://a/b']", "no such key"},
      {"x509", "subject_keys = ['sk-ed25519']", "FIDO"},
      {"issuing-ca", "usages = ['client']", "for mutual TLS"},
      {"issuing-ca", "dns = ['*.corp.example']", "without `*.`"},
      {"issuing-ca", "dns = ['corp.example']", "needs `common_name`"},
      {"issuing-ca", "dns = ['corp.example']\ncommon_name = 'CA'", "[[profile.approval]]"},
      {"crl", "[profile.x509]", "no such section"}};
  for (const auto& [kind, rules, words] : wrong) {
    const Result<Policy> policy = Policy::load(tls_profile(kind, rules), "policy.toml");
    EXPECT_THAT(policy ? "it loads" : policy.error().message, HasSubstr(words)) << rules;
  }
}

TEST(X509Rules, EveryKeyIsInTheHashAndInWords) {
  const std::string rules = "usages = ['server']\ndns = ['*.corp.example']\n";
  const Policy plain = load(tls_profile("x509", rules));
  for (const char* more :
       {"wildcards = true", "ip = ['::1']", "email = ['a@b.example']",
        "common_name = 'a.corp.example'", "organizations = ['a']", "underscores = true",
        "uri = ['urn:a:*']", "upn = ['a@b.example']", "subject = ['C=DE']", "common_names = ['a']",
        "free_placeholders = true", "subject_keys = ['ed25519']"}) {
    const Policy other = load(tls_profile("x509", rules + more));
    EXPECT_NE(other.policies(), plain.policies()) << more;
    const auto before_hash = [](const std::string& words) {
      return words.substr(0, words.rfind("hash"));
    };
    EXPECT_NE(before_hash(formatted(other)), before_hash(formatted(plain))) << more;
  }
  EXPECT_EQ(load(tls_profile("crl", "")).policies(),
            load(tls_profile("crl", "[profile.limits]\nper_requester = '100/1d'")).policies());
}

TEST(X509Rules, MoreThanCanBeRevokedIsWorthAWarning) {
  const std::string rules = "usages = ['server']\ndns = ['db']\n[profile.limits]\nper_requester = ";
  EXPECT_EQ(warnings(load(tls_profile("x509", rules + "'22/1d'"))), warnings(load(example())));
  EXPECT_THAT(warnings(load(tls_profile("x509", rules + "'23/1d'"))),
              ::testing::Contains(HasSubstr("2070 certificates at once")));
  EXPECT_THAT(warnings(load(tls_profile("x509", "usages = ['server']\ndns = ['db']"))),
              ::testing::Contains(HasSubstr("has no `per_requester`")));
}

}  // namespace

}  // namespace quorate::policy
