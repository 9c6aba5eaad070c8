// Kinds 30 to 32. OpenSSL makes the certificates that are read, and reads those that are built.

#include <gmock/gmock.h>

#include <fstream>

#include "crypto/base/printable.h"
#include "proto/statement/root_id.h"
#include "proto/statement/statement.h"
#include "proto/statement/x509.h"
#include "proto/x509/key.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "tests/support/known_answers.h"
#include "tests/support/result.h"
#include "tests/support/shell_test.h"

namespace quorate::statement {

namespace {

using ::testing::ElementsAre;
using x509::AttributeType;
using x509::Usages;

class WideLeaf : public testing::ShellTest {
 protected:
  static constexpr std::uint64_t begin = 1'800'000'000;

  static ssh::PublicKey key_called(const char* name) {
    return x509::key_of(testing::bytes(testing::known_answers("x509.json", "roots")[name]["spki"]))
        .value();
  }
  static x509::Leaf leaf(const std::string& common_name, const std::vector<std::string>& names,
                         Usages usages) {
    x509::Leaf out{{key_called("rsa").blob(), {}, common_name}, {}, {begin, begin + 60}, usages};
    for (const std::string& name : names) out.names.push_back(x509::parse_name(name).value());
    return out;
  }
  Statement asking(const x509::Leaf& body) const {
    return {
        kind_for(body), root_id_of(issuer_.key).value(), "tls", "", {}, begin, begin + 60, body};
  }
  Result<Bytes> built(const Statement& asked) const {
    QUORATE_TRY(const Bytes bytes, compose(asked));
    QUORATE_TRY(const Statement again, decode(bytes));
    EXPECT_EQ(again, asked);
    for (const auto& [field, words] : describe(again)) EXPECT_TRUE(is_printable(words)) << field;
    return certificate_to_be_signed(again, issuer_);
  }

  x509::Issuer issuer_ =
      x509::Issuer::of(key_called("ed25519"),
                       testing::bytes(testing::known_answers("x509.json", "terms")["ed25519"]))
          .value();
};

TEST_F(WideLeaf, IsAskedForOnlyWhereKind8CannotSayIt) {
  EXPECT_EQ(kind_for(leaf("db", {"db", "10.0.0.1"}, Usages::both)), Kind::x509);
  EXPECT_EQ(kind_for(leaf("alice@corp.example", {}, Usages::client)), Kind::x509);
  for (const x509::Leaf& wide :
       {leaf("alice.smith", {}, Usages::client), leaf("Jürgen", {}, Usages::client),
        leaf("My Server", {"db"}, Usages::server),
        leaf("", {"my_app.corp.example"}, Usages::server),
        leaf("", {"URI:spiffe://corp.example/a"}, Usages::both),
        leaf("", {"UPN:alice@CORP.EXAMPLE"}, Usages::client)}) {
    Statement asked = asking(wide);
    EXPECT_EQ(asked.kind, Kind::x509_wide);
    EXPECT_THAT(built(asked), IsOk()) << certified_names(asked);
    asked.kind = Kind::x509;
    EXPECT_THAT(compose(asked), FailsWith(Code::malformed)) << certified_names(asked);
  }
}

TEST_F(WideLeaf, LastsMoreThan366DaysOnlyInAKindThatSaysSo) {
  x509::Leaf body = leaf("", {"db"}, Usages::server);
  body.validity.valid_before = begin + 366 * x509::day_s;
  EXPECT_EQ(kind_for(body), Kind::x509);
  ++body.validity.valid_before;
  Statement asked = asking(body);
  EXPECT_EQ(asked.kind, Kind::x509_long);
  EXPECT_THAT(built(asked), IsOk());
  asked.kind = Kind::x509_wide;
  EXPECT_THAT(built(asked), FailsWith(Code::validity_not_allowed));
  body.validity.valid_before = begin + 3654 * x509::day_s;
  EXPECT_THAT(built(asking(body)), FailsWith(Code::validity_not_allowed));
}

TEST_F(WideLeaf, ARequesterCannotChooseALaterKind) {
  Statement usual = asking(leaf("db", {"db"}, Usages::server));
  for (const Kind kind : {Kind::x509_wide, Kind::x509_long}) {
    usual.kind = kind;
    EXPECT_THAT(built(usual), FailsWith(Code::malformed));
  }
  Statement brief = asking(leaf("My Server", {"db"}, Usages::server));
  brief.kind = Kind::x509_long;
  EXPECT_THAT(built(brief), FailsWith(Code::malformed));
}

TEST_F(WideLeaf, AServerWithoutAHostHasNoInternationalOneAsItsCommonName) {
  for (const char* name : {"www。bank。example", "bücher.example"})
    EXPECT_THAT(built(asking(leaf(name, {"10.0.0.1"}, Usages::server))),
                FailsWith(Code::malformed));
  EXPECT_THAT(built(asking(leaf("Drucker Büro", {"10.0.0.1"}, Usages::server))), IsOk());
}

TEST_F(WideLeaf, HasNothingThatCouldDeceive) {
  for (const std::string& name :
       std::vector<std::string>{std::string("a\0b", 3), "a\nb", "a\xe2\x80\xaez", "a\xe2\x80\x8bz",
                                "\xc3", "alice ", "x/CN=admin", "x, CN=admin", "J\\xc3\\xbcrgen"})
    EXPECT_THAT(built(asking(leaf(name, {}, Usages::client))), FailsWith(Code::malformed))
        << ::testing::PrintToString(name);
  for (const x509::Attribute& more : {x509::Attribute{AttributeType::common_name, "admin"},
                                      x509::Attribute{AttributeType::country, "Germany"},
                                      x509::Attribute{AttributeType{99}, "a"}}) {
    x509::Leaf body = leaf("alice", {}, Usages::client);
    body.holder.subject.push_back(more);
    EXPECT_THAT(built(asking(body)), FailsWith(Code::malformed)) << more.value;
  }
  EXPECT_THAT(built(asking(leaf("*", {"10.0.0.1"}, Usages::server))), FailsWith(Code::malformed));
  for (const char* name :
       {"URI:", "URI:spiffe://", "URI:spiffe://corp.example@evil.example/", "URI:spiffe://a/b/../c",
        "URI:spiffe://a/b%2fc", "URI:spiffe://a//b", "URI:spiffe://A/b", "URI:spiffe://a/b,URI:c",
        "URI:spiffe://a:/b", "URI:spiffe://a?b", "UPN:alice", "UPN:a@b@corp.example"})
    EXPECT_THAT(x509::parse_name(name), FailsWith(Code::malformed)) << name;
}

TEST_F(WideLeaf, StaysWithinTheScopeAlsoWhereNameConstraintsDoNotBind) {
  issuer_.terms.scope = {x509::parse_base("corp.example").value(),
                         x509::parse_base("10.0.0.0/8").value()};
  for (const x509::Leaf& within :
       {leaf("", {"URI:spiffe://eu.corp.example/a", "UPN:a@CORP.example"}, Usages::client),
        leaf("alice.smith", {"alice.corp.example"}, Usages::client),
        leaf("Jürgen Müller", {}, Usages::client),
        leaf("ilo", {"ilo.corp.example"}, Usages::server),
        leaf("Web.Corp.Example", {"www.corp.example"}, Usages::server)})
    EXPECT_THAT(built(asking(within)), IsOk()) << certified_names(asking(within));
  x509::Leaf with_mailbox = leaf("alice", {}, Usages::client);
  with_mailbox.holder.subject.push_back({AttributeType::mailbox, "alice@evil.example"});
  for (const x509::Leaf& outside :
       {leaf("", {"URI:spiffe://evil.example/corp.example"}, Usages::client),
        leaf("", {"URI:urn:corp.example"}, Usages::client),
        leaf("", {"UPN:a@evil.example"}, Usages::client), leaf("alice.smith", {}, Usages::client),
        leaf("bank.example", {"www.corp.example"}, Usages::server),
        leaf("intranet", {"10.0.0.1"}, Usages::server),
        leaf("10.0.0.1", {"10.0.0.1"}, Usages::server), with_mailbox})
    EXPECT_THAT(built(asking(outside)), FailsWith(Code::name_not_allowed))
        << certified_names(asking(outside));
}

TEST_F(WideLeaf, SaysToOpenSslWhatItsCertificateAndItsCsrSaid) {
  const std::string request =
      "openssl req -new -utf8 -newkey ed25519 -nodes -keyout key -outform DER -subj "
      "'/DC=example/C=DE/ST=Baden-Württemberg/L=Ulm/street=Weg 1/postalCode=89073/O=Example, Inc."
      "/OU=R&D/OU=Ops/title=Dr./GN=Jürgen/SN=Müller/UID=jm/serialNumber=7/CN=my_app.corp.example"
      "/name=EasyRSA/emailAddress=a@corp.example' -addext extendedKeyUsage=serverAuth,clientAuth "
      "-addext 'subjectAltName=DNS:my_app.corp.example,IP:10.0.0.1,URI:spiffe://corp.example/a,"
      "otherName:msUPN;UTF8:a@corp.example'";
  const x509::DeclaredFields said =
      x509::read_fields(bytes_of(sh(request + " -x509 | tee old"))).value();
  const x509::DeclaredFields asked = x509::read_fields(bytes_of(sh(request))).value();
  EXPECT_TRUE(said.lost.empty());
  EXPECT_EQ(asked.subject, said.subject);
  EXPECT_EQ(asked.names, said.names);

  const x509::Leaf body{{key_called("rsa").blob(), said.subject},
                        said.names,
                        {begin, begin + 60},
                        said.usages.value()};
  const Bytes made = x509::assemble(built(asking(body)).value(), issuer_.key, Bytes(64));
  std::ofstream(folder / "new") << text_of(made);
  const std::string show =
      "openssl x509 -inform DER -noout -subject -nameopt utf8,show_type,sep_multiline "
      "-ext subjectAltName -in ";
  EXPECT_EQ(sh(show + "new"), sh(show + "old"));
  EXPECT_EQ(body.usages, Usages::both);
}

TEST_F(WideLeaf, WhatNoLeafCanSayIsNamed) {
  const x509::DeclaredFields said =
      x509::read_fields(
          bytes_of(sh("openssl req -new -newkey ed25519 -nodes -keyout key -outform DER -subj "
                      "/businessCategory=Bank/CN=a -addext subjectAltName=DNS:DB,DNS:db,RID:1.2.3 "
                      "-addext extendedKeyUsage=codeSigning -addext basicConstraints=CA:true "
                      "-addext nsComment=a")))
          .value();
  EXPECT_THAT(said.lost, ElementsAre("businessCategory=Bank", "a name of the type registeredID",
                                     "the usage codeSigning"));
  EXPECT_EQ(x509::text(said.names), "db");
  EXPECT_TRUE(said.is_ca);
  EXPECT_FALSE(said.usages);
  EXPECT_THAT(said.other_extensions, ElementsAre("nsComment"));
}

}  // namespace

}  // namespace quorate::statement
