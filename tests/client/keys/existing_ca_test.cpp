#include <gmock/gmock.h>
#include <ctime>

#include "client/keys/certificate_files.h"
#include "client/keys/existing_ca.h"
#include "crypto/base/hex.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "tests/support/shell_test.h"

namespace quorate::x509 {

namespace {

using ::testing::HasSubstr;

class CaOfOpenssl : public testing::ShellTest {
 protected:
  static std::uint64_t now_s() { return static_cast<std::uint64_t>(std::time(nullptr)); }

  Result<ExistingCa> make(const std::string& options = "") const {
    sh("openssl req -x509 -newkey ed25519 -nodes -keyout key -out ca -subj /CN=Old " + options);
    return read_existing_ca(bytes_of(content("ca")), now_s());
  }
  std::string scope_of(const std::string& constraints) const {
    const auto ca = make("-addext 'nameConstraints=" + constraints + "'");
    return ca ? text(ca->issuer.terms.scope) : ca.error().message;
  }
  // The serials, or why not.
  std::string crl(const Issuer& issuer, const std::string& before = ":",
                  const std::string& options = "") const {
    folder.write("conf",
                 "[ca]\ndefault_ca=ca\ndatabase=index\ndefault_md=default\ncrlnumber=number\ncrl_"
                 "extensions=more\n[more]\n");
    const std::string file = sh(
        R"(revoke() { printf 'R\t400101000000Z\t250101000000Z,keyCompromise\t%s\t-\t/CN=a\n' "$@" >index; }; revoke 01 80FF; echo 01 >number; )" +
        before + "; openssl ca -config conf -cert ca -keyfile key -gencrl -crldays 1 " + options);
    const auto serials = read_old_crl(bytes_of(file), issuer, now_s());
    if (!serials) return serials.error().message;
    std::string all;
    for (const Serial& serial : *serials) all += to_hex(serial) + " ";
    return all;
  }
};

TEST_F(CaOfOpenssl, KeepsItsKeyIdAndAtMost25Years) {
  const CaConstraints terms =
      make("-days 36500 -addext subjectKeyIdentifier=0102").value().issuer.terms;
  EXPECT_EQ(to_hex(terms.key_id), "0102");
  EXPECT_EQ(terms.validity.valid_before - terms.validity.valid_after, max_root_validity_s);
  EXPECT_FALSE(make("-addext basicConstraints=CA:true,pathlen:0").value().allows_issuing);
}

TEST_F(CaOfOpenssl, IsRefusedWhereNoQuorumCouldCarryOn) {
  EXPECT_THAT(make("-addext basicConstraints=CA:false").error().message,
              HasSubstr("not a CA certificate"));
  EXPECT_THAT(make("-newkey ec -pkeyopt ec_paramgen_curve:P-256").error().message,
              HasSubstr("neither RSA"));
  EXPECT_THAT(read_existing_ca(bytes_of(content("ca")), now_s() + 31 * day_s).error().message,
              HasSubstr("expired"));
}

TEST_F(CaOfOpenssl, ComesWithItsParentsInAnyOrderAndInheritsTheirConstraints) {
  const std::string ca = "openssl req -x509 -newkey ed25519 -nodes ";
  sh(ca + "-keyout top.key -out top -subj /CN=Top -days 10 " +
     "-addext 'nameConstraints=permitted;DNS:a.example,permitted;IP:10.0.0.0/255.0.0.0'");
  sh(ca + "-keyout other.key -out other -subj /CN=Other");
  const ExistingCa alone = make("-CA top -CAkey top.key").value();
  EXPECT_EQ(text(alone.inherited), "any");
  const ExistingCa whole = read_existing_ca(bytes_of(sh("cat top ca top")), now_s()).value();
  EXPECT_EQ(pem_of(whole.chain.certificates), sh("cat ca top"));
  EXPECT_EQ(text(whole.inherited), "a.example, 10.0.0.0/8");
  EXPECT_LT(common_validity(whole.chain).valid_before, now_s() + 11 * day_s);
  EXPECT_THAT(read_existing_ca(bytes_of(sh("cat ca top")), now_s() + 11 * day_s).error().message,
              HasSubstr("above the CA's has expired"));
  EXPECT_THAT(read_existing_ca(bytes_of(sh("cat ca other")), now_s()).error().message,
              HasSubstr("CN=Other is not part"));
}

TEST_F(CaOfOpenssl, TakesThePlaceOfItsOldCertificateBehindALeafAndNowhereElse) {
  sh("openssl req -x509 -newkey ed25519 -nodes -keyout top.key -out top -subj /CN=Top");
  const ssh::PublicKey key = make("-CA top -CAkey top.key").value().issuer.key;
  sh("openssl req -x509 -key key -subj /CN=Old -CA top -CAkey top.key -out new");
  const std::vector<Bytes> sent = documents_in(certificate_label, bytes_of(content("new"))).value();
  const std::string trusted = "</cert><ca>\n" + content("ca");
  EXPECT_EQ(with_chain("\n", sent, key), "\n" + content("new"));
  EXPECT_EQ(with_chain("\n" + sh("cat ca top") + trusted, sent, key),
            "\n" + sh("cat new top") + trusted);
  EXPECT_EQ(without_chain("\n" + sh("cat ca top") + trusted, key), "\n" + content("top") + trusted);
  EXPECT_EQ(without_chain("\n" + content("ca"), key), "\n");
}

TEST_F(CaOfOpenssl, HasItsConstraintsAsAScopeOrIsRefused) {
  EXPECT_EQ(scope_of("permitted;DNS:.Corp.example"), "corp.example, 0.0.0.0/0, ::/0");
  EXPECT_EQ(
      scope_of("permitted;DNS:a.example,permitted;email:a.example,permitted;IP:10.0.0.0/255.0.0.0"),
      "a.example, @a.example, 10.0.0.0/8");
  EXPECT_EQ(scope_of("permitted;DNS:a.example,excluded;IP:0.0.0.0/0.0.0.0,excluded;IP:::/::"),
            "a.example");
  EXPECT_THAT(scope_of("permitted;DNS:a.example,excluded;DNS:b.a.example"),
              HasSubstr("exclude b.a.example"));
  EXPECT_THAT(scope_of("permitted;URI:a.example"), HasSubstr("other names"));
  EXPECT_THAT(scope_of("permitted;email:a.example"), HasSubstr("no host"));
}

TEST_F(CaOfOpenssl, GivesItsRevocationsFromAWholeAndCurrentCrlAlone) {
  const Issuer namesake = make().value().issuer;
  const Issuer ca = make().value().issuer;
  EXPECT_EQ(crl(ca), "01 80ff ");
  EXPECT_EQ(crl(ca, ": >index", "| openssl crl -outform DER"), "");
  EXPECT_THAT(crl(namesake), HasSubstr("not signed by"));
  EXPECT_THAT(crl(ca, ":", "-crl_nextupdate 20250101000000Z"), HasSubstr("nextUpdate"));
  EXPECT_THAT(crl(ca, "echo 2.5.29.27=DER:020101 >>conf"), HasSubstr("delta"));
  EXPECT_THAT(crl(ca, "echo 1.2.3=critical,DER:0500 >>conf"), HasSubstr("1.2.3"));
  EXPECT_THAT(crl(ca, "echo FF00000000000000 >number"), HasSubstr("crlNumber"));
  EXPECT_THAT(crl(ca, "revoke $(seq 1000 5000)"), HasSubstr("4001 entries"));
}

}  // namespace

}  // namespace quorate::x509
