// quorate-gateway-site DIR PORT N: a gateway's files, with the sessions of N people, each vouched
// for by two of three Ed25519 roots. Prints their cookies. For script/bench, which so needs no
// quorum.

#include <sodium.h>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <string>

#include "client/gateway/login/cookies.h"
#include "client/gateway/login/sessions.h"
#include "crypto/base/base64url.h"
#include "crypto/base/hex.h"
#include "platform/text/strings.h"
#include "proto/attestation/dsse_envelope.h"
#include "tests/support/gateway_fixture.h"
#include "tests/support/seeded_entropy.h"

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
  if (argc != 4 || sodium_init() < 0) {
    static_cast<void>(std::fputs("usage: quorate-gateway-site DIR PORT N\n", stderr));
    return 2;
  }
  const std::string folder = std::string(argv[1]) + "/";
  write(folder + "policy.toml",
        ed25519_root("asia") + ed25519_root("eu") + ed25519_root("us") +
            "[require]\nrule = \"2 of (asia, eu, us)\"\ndistinct_operators = 2\n");
  write(
      folder + "gateway.toml",
      "name = 'gw.example'\nlisten = '127.0.0.1:" + std::string(argv[2]) +
          "'\npolicy = 'policy.toml'\nmemory = 'gateway.db'\nnot_demanded = ['bundle', "
          "'revocation']\n"
          "[[route]]\npath = '/*'\nresource = 'wiki'\naction = 'read'\n"
          "[login]\nprovider = 'corp'\nurl = 'https://id.invalid'\nclient_id = 'gw'\npublic_client "
          "= true\n"
          "algorithms = ['ES256']\nsites = ['https://wiki.example']\nquorums = ['../q/client']\n");
  using namespace quorate;
  GatewayFixture person;
  const auto now = static_cast<std::uint64_t>(std::time(nullptr));
  person.statement.erase("nonce");
  person.statement.update({{"v", 2},
                           {"res", {"wiki"}},
                           {"act", {"read"}},
                           {"iat", now},
                           {"nbf", now},
                           {"exp", now + 3600},
                           {"cnf", {{"jkt", std::string(43, 'A')}}}});
  quorate::testing::SeededEntropy entropy(1);
  const auto memory = gateway::Memory::open(folder + "gateway.db").value();
  QUORATE_INVARIANT(memory->begin(now).has_value());
  for (std::uint64_t i = whole_number(argv[3]).value_or(0); i > 0; --i) {
    const std::string address = "person-" + std::to_string(i) + "@corp.example";
    person.statement["sub"] = {{"id", address},
                               {"email", address},
                               {"groups", {"eng"}},
                               {"idp", "https://id.invalid"},
                               {"idp_sub", std::to_string(i)}};
    const login::CookieSecret cookie = login::draw_cookie(entropy);
    const auto access = statement::parse_access(bytes_of(person.statement.dump())).value();
    const auto session =
        login::Session::of("https://wiki.example", access, attestation::write(person.envelope()));
    QUORATE_INVARIANT(
        login::Sessions(*memory).open(login::cookie_id(cookie), "", session).has_value());
    std::printf("__Host-quorate-session=%s\n", to_base64url(cookie.expose()).c_str());
  }
  return memory->commit() ? 0 : 1;
}
