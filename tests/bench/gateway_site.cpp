// quorate-gateway-site DIR PORT: a gateway's files, and an attestation by two of three Ed25519
// roots with its holder's certificate, as headers for wrk. For script/bench, which needs no quorum
// to see how fast a door opens.

#include <sodium.h>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <string>

#include "crypto/base/hex.h"
#include "proto/attestation/dsse_envelope.h"
#include "tests/client/gateway/alices_certificate.h"
#include "tests/support/gateway_fixture.h"

namespace {

using quorate::testing::GatewayFixture;
using quorate::testing::Roots;

void write(const std::string& file, const std::string& text) { std::ofstream(file) << text; }

std::string ed25519_root(const std::string& name) {
  return GatewayFixture::root(name, "ed25519",
                              quorate::to_hex(Roots::instance().key(name).public_key().bytes()));
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3 || sodium_init() < 0) {
    static_cast<void>(std::fputs("usage: quorate-gateway-site DIR PORT\n", stderr));
    return 2;
  }
  const std::string folder = std::string(argv[1]) + "/";
  write(folder + "policy.toml",
        ed25519_root("asia") + ed25519_root("eu") + ed25519_root("us") +
            "[require]\nrule = \"2 of (asia, eu, us)\"\ndistinct_operators = 2\n");
  write(folder + "gateway.toml",
        "name = \"gw.example\"\nlisten = \"127.0.0.1:" + std::string(argv[2]) +
            "\"\npolicy = \"policy.toml\"\nmemory = \"gateway.db\"\ncertificate_header = "
            "\"x-client-cert\"\n"
            "not_demanded = [\"bundle\", \"revocation\"]\n[[route]]\npath = \"/*\"\n"
            "resource = \"wiki\"\naction = \"read\"\n");
  GatewayFixture person;
  const auto now = static_cast<std::uint64_t>(std::time(nullptr));
  person.statement.erase("nonce");
  person.statement["res"] = "wiki";
  person.statement["iat"] = person.statement["nbf"] = now;
  person.statement["exp"] = now + 3600;
  person.statement["cnf"] = {{"x5t#S256", quorate::testing::alices_thumbprint}};
  const std::string envelope = quorate::attestation::write(person.envelope());
  std::printf("Quorate-Attestation: %s\nX-Client-Cert: %s\n",
              quorate::testing::base64url(envelope).c_str(), quorate::testing::alices_certificate);
  return 0;
}
