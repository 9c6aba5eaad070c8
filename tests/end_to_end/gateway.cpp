#include "tests/end_to_end/gateway.h"

#include <ctime>
#include <stdexcept>

#include "proto/attestation/dsse_envelope.h"
#include "proto/ssh/ssh_key.h"
#include "tests/end_to_end/port.h"
#include "tests/support/places.h"

namespace quorate::testing {

GatewayTest::GatewayTest() : port_(free_port()) {
  person_.require =
      "[require]\nrule = \"2 of (alpha, carol, corp-idp, eu, hsm, old-ca, us)\"\nsingle_use = "
      "true\n";
  shell_.write("corp.json", Roots::instance().jwks());
  shell_.write("policy.toml", person_.roots + person_.require);
  shell_("ssh-keygen -q -t ed25519 -N '' -C alice -f id");
  toml_ = "name = \"gw.example\"\nlisten = \"127.0.0.1:" + port_ +
          "\"\nsocket = \"socket\"\npolicy = \"policy.toml\"\nmemory = \"gateway.db\"\n"
          "not_demanded = [\"bundle\", \"revocation\"]\n"
          "[[route]]\npath = \"/admin/*\"\nresource = \"wiki/admin\"\naction = \"read\"\n"
          "[[route]]\npath = \"/*\"\nresource = \"wiki\"\naction = \"read\"\n";
}

void GatewayTest::start_gateway() {
  shell_.write("gateway.toml", toml_);
  gateway_.emplace(
      shell_,
      std::vector<std::string>{places::programs() + "/quorate-gateway", "run", "gateway.toml"},
      port_, "gateway.log");
}

void GatewayTest::stop_gateway(int signal) {
  gateway_->end(signal);
  gateway_.reset();
}

std::string GatewayTest::attest(const std::string& resource,
                                const std::vector<std::string>& roots) {
  const auto now = static_cast<std::uint64_t>(std::time(nullptr));
  const auto key = ssh::PublicKey::parse_line(shell_.read("id.pub"));
  if (!key) throw std::runtime_error(key.error().message);
  const std::string number = std::to_string(++attestations_);
  nlohmann::json& statement = person_.statement;
  statement.erase("nonce");
  statement["jti"] = std::string(32 - number.size(), '0') + number;
  statement["iat"] = statement["nbf"] = now;
  statement["exp"] = now + 300;
  statement["res"] = resource;
  statement["cnf"] = {{"ssh", key->fingerprint()}};
  person_.signers = roots;
  const std::string file = "attestation-" + number + ".json";
  shell_.write(file, attestation::write(person_.envelope()));
  return file;
}

std::string GatewayTest::open_session(const std::string& site, const std::string& attestation) {
  // As docs/use/gateway-by-hand.md has it.
  return shell_(
             "set -e\n"
             "challenge=$(curl -sS -X POST " +
             site +
             "/quorate/challenge)\n"
             "signature=$(printf 'gw.example\\n%s\\n' \"$challenge\" |\n"
             "  ssh-keygen -q -Y sign -n quorate-possession -f id | grep -v -e ----- | tr -d "
             "'\\n')\n"
             "curl -sS --data-binary @" +
             attestation +
             " -H \"Quorate-Challenge: $challenge\" \\\n"
             "  -H \"Quorate-Signature: $signature\" " +
             site + "/quorate/attestation | tr -d '\\n'")
      .out;
}

std::string GatewayTest::get(const std::string& url, const std::string& options) const {
  const Ended ended = shell_("curl -sS -o body -w '%{http_code}' " + options + " " + url);
  return ended.out + ended.complaints + " " + shell_.read("body");
}

}  // namespace quorate::testing
