// Roots that sign whatever they are shown: the payload itself is not what it must be.

#include "crypto/base/hex.h"
#include "proto/encoding/labelled.h"
#include "tests/proto/attestation/attacks.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;
using testing::GatewayFixture;

constexpr Reason malformed = Reason::malformed;

// Both roots vouch for exactly these bytes.
Decision signed_as_it_is(GatewayFixture& fixture, const std::string& payload) {
  Envelope envelope{std::string(statement::access_type), Bytes(payload.begin(), payload.end()), {}};
  for (const std::string& name : fixture.signers) {
    envelope.signatures.push_back({name, fixture.vouch(name, envelope.payload)});
  }
  return fixture.decide(envelope);
}

// The text of the payload is changed, with `req` as it was.
Call text(const std::function<void(std::string&)>& change) {
  return [=](GatewayFixture& fixture) {
    std::string payload(text_of(fixture.payload()));
    change(payload);
    return signed_as_it_is(fixture, payload);
  };
}

Call replaced(const std::string& from, const std::string& to) {
  return text([=](std::string& payload) {
    const std::size_t at = payload.find(from);
    if (at == std::string::npos) throw std::runtime_error("the payload has no " + from);
    payload.replace(at, from.size(), to);
  });
}

std::vector<Attack> payload_forms() {
  return {
      {"an empty payload", malformed, text([](std::string& p) { p.clear(); })},
      {"a payload that is not JSON", malformed, text([](std::string& p) { p = "let alice in"; })},
      {"a payload that is a list", malformed, text([](std::string& p) { p = "[" + p + "]"; })},
      {"a payload with a blank", malformed, replaced("\"aud\":", "\"aud\": ")},
      {"a payload with a line feed behind it", malformed, text([](std::string& p) { p += '\n'; })},
      {"a payload whose keys don't ascend", malformed,
       text([](std::string& p) { p = "{\"z\":1," + p.substr(1); })},
      {"a payload with a member twice", malformed,
       replaced("\"act\":\"read\"", "\"act\":\"read\",\"act\":\"read\"")},
      {"a payload with an escape that need not be", malformed,
       replaced("\"read\"", "\"r\\u0065ad\"")},
      {"a payload with a float", malformed, replaced("\"v\":1", "\"v\":1.0")},
      {"a payload with an exponent", malformed, replaced("\"v\":1", "\"v\":1e0")},
      {"a payload with a number of 400 digits", malformed,
       replaced("\"v\":1", "\"v\":1" + std::string(400, '0'))},
      {"a payload with invalid UTF-8", malformed, replaced("\"read\"", "\"re\xc0\xaf\"")},
      {"a payload nested 1,000 deep", malformed, text([](std::string& p) {
         p = "{\"a\":" + std::string(1000, '[') + std::string(1000, ']') + "," + p.substr(1);
       })},
  };
}

std::vector<Attack> requests() {
  return {
      {"a payload without req", malformed,
       [](GatewayFixture& fixture) { return signed_as_it_is(fixture, fixture.statement.dump()); }},
      {"the req of another payload", malformed, replaced("\"act\":\"read\"", "\"act\":\"rear\"")},
      {"a req in capitals", malformed, text([](std::string& p) {
         const std::size_t at = p.find("\"req\":\"") + 7;
         for (std::size_t i = at; i < at + 64; ++i) {
           if (p[i] >= 'a') p[i] = static_cast<char>(p[i] - 'a' + 'A');
         }
       })},
      {"a req of 63 digits", malformed,
       text([](std::string& p) { p.erase(p.find("\"req\":\"") + 7, 1); })},
      {"a req that is a number", malformed,
       text([](std::string& p) { p.replace(p.find("\"req\":\"") + 6, 66, "7"); })},
      {"a req in another place", malformed,
       [](GatewayFixture& fixture) {
         const std::string without = fixture.statement.dump();
         const std::string req = to_hex(encoding::hash("access", bytes_of(without)));
         return signed_as_it_is(fixture, "{\"req\":\"" + req + "\"," + without.substr(1));
       }},
      {"a req within pol", malformed,
       [](GatewayFixture& fixture) {
         const std::string without = fixture.statement.dump();
         const std::string req = to_hex(encoding::hash("access", bytes_of(without)));
         std::string payload = without;
         payload.insert(payload.find("\"sha256\"", payload.find("\"pol\"")),
                        "\"req\":\"" + req + "\",");
         return signed_as_it_is(fixture, payload);
       }},
  };
}

std::vector<Attack> fields() {
  std::vector<Attack> all;
  const GatewayFixture fixture;
  for (const auto& [field, value] : fixture.statement.items()) {
    if (field == "nonce") continue;  // may be missing
    const std::string name = field;
    all.push_back({"no " + name, malformed, saying([=](json& s) { s.erase(name); })});
    all.push_back({name + " that is null", malformed, saying([=](json& s) { s[name] = nullptr; })});
  }
  const std::vector<Attack> more = {
      {"a field more", malformed, saying([](json& s) { s["admin"] = true; })},
      {"version 2", malformed, saying([](json& s) { s["v"] = 2; })},
      {"version \"1\"", malformed, saying([](json& s) { s["v"] = "1"; })},
      {"no audience", malformed, saying([](json& s) { s["aud"] = json::array(); })},
      {"an audience that is a text", malformed, saying([](json& s) { s["aud"] = "gw.example"; })},
      {"17 audiences", malformed,
       saying([](json& s) { s["aud"] = std::vector<std::string>(17, "gw.example"); })},
      {"two keys to be proved", malformed,
       saying([](json& s) { s["cnf"]["jkt"] = std::string(43, 'A'); })},
      {"a key to be proved of a kind to come", malformed,
       saying([](json& s) { s["cnf"] = {{"pin", "1234"}}; })},
      {"no key to be proved", malformed, saying([](json& s) { s["cnf"] = json::object(); })},
      {"an end that is negative", malformed, saying([](json& s) { s["exp"] = -1; })},
      {"an end in the year 285,428,751", malformed,
       saying([](json& s) { s["exp"] = std::uint64_t{1} << 53; })},
      {"a jti of 127 bits", malformed,
       saying([](json& s) { s["jti"] = "0123456789abcdef0123456789abcde"; })},
  };
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

}  // namespace

std::vector<Attack> attacks_on_the_statement() {
  std::vector<Attack> all;
  for (const std::vector<Attack>& some : {payload_forms(), requests(), fields()}) {
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

}  // namespace quorate::attestation
