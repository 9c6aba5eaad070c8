#include <gtest/gtest.h>

#include "client/keys/applicant.h"
#include "proto/x509/subject.h"
#include "tests/support/shell_test.h"

namespace quorate::x509 {

namespace {

using TypedSubject = testing::ShellTest;

TEST_F(TypedSubject, HasTheBytesThatOpensslGivesIt) {
  const std::string csr =
      sh("openssl req -new -utf8 -newkey ed25519 -nodes -keyout key -outform DER -subj "
         "'/C=DE/O=Zoë, Inc./CN=a=b'");
  for (const char* typed :
       {R"(C=DE, O=Zoë, Inc., CN=a\=b)", R"(/C=DE/O=Zoë, Inc./CN=a\=b/)",
        R"(c = DE,o = "Zoë, Inc.",commonName="a=b" )", R"(C=DE, O=Zo\C3\AB\, Inc., CN=a\3db)"}) {
    EXPECT_NE(csr.find(text_of(typed_subject(typed).value())), std::string::npos) << typed;
  }
}

TEST_F(TypedSubject, IsRefusedWhereItIsUnclear) {
  for (const char* typed :
       {"", "CN=", "CN=a+O=b", "O=a/CN=b", "CN=\"a", "CN=a\\00b", "X=a", "CN=\xff"})
    EXPECT_FALSE(typed_subject(typed)) << typed;
}

TEST(TypedAttributes, KeepTheirOrder) {
  using enum AttributeType;
  EXPECT_EQ(
      typed_attributes("CN=alice, UID=a, organizationName=Zoë, Inc., S=NRW").value(),
      (Attributes{
          {common_name, "alice"}, {user_id, "a"}, {organization, "Zoë, Inc."}, {state, "NRW"}}));
  EXPECT_TRUE(typed_attributes("/").value().empty());
  for (const char* typed : {"alice", "CN=a, CN=b", "C=Germany", "X=a"})
    EXPECT_FALSE(typed_attributes(typed)) << typed;
}

TEST(TypedName, KeepsTheCaseOfUrisAndUpns) {
  EXPECT_EQ(text(typed_name("uri:spiffe://corp.example/Api").value()),
            "URI:spiffe://corp.example/Api");
  EXPECT_EQ(text(typed_name("UPN:Alice@CORP.example").value()), "UPN:Alice@CORP.example");
}

TEST(TypedName, DoesNotEndAtANul) {
  EXPECT_FALSE(typed_name(std::string("ü.example") + '\0' + ".other.example"));
}

}  // namespace

}  // namespace quorate::x509
