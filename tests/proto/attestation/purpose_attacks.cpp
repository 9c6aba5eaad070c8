// A sound attestation for another gateway, another thing, or somebody else.

#include "tests/proto/attestation/attacks.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;
using testing::GatewayFixture;
using testing::Roots;
using Confirmation = statement::AccessPayload::Confirmation;

std::vector<Attack> audiences() {
  const auto for_gateway = [](const std::string& name) {
    return saying([=](json& s) { s["aud"] = {name}; });
  };
  return {
      {"another gateway", Reason::audience, for_gateway("gw2.example")},
      {"our name in capitals", Reason::audience, for_gateway("GW.example")},
      {"a beginning of our name", Reason::audience, for_gateway("gw.exampl")},
      {"a name that begins with ours", Reason::audience, for_gateway("gw.example.evil.example")},
      {"a name that ends with ours", Reason::audience, for_gateway("evil-gw.example")},
      {"our name with a trailing dot", Reason::audience, for_gateway("gw.example.")},
      {"our name with a blank", Reason::audience, for_gateway("gw.example ")},
      {"our name with a NUL", Reason::audience, for_gateway(std::string("gw.example\0", 11))},
      {"our name with a Cyrillic letter", Reason::audience, for_gateway("gw.ex\xd0\xb0mple")},
      {"our name in full-width letters", Reason::audience,
       for_gateway("\xef\xbd\x87\xef\xbd\x97.example")},
      {"our name with a soft hyphen", Reason::audience, for_gateway("gw.exam\xc2\xadple")},
      {"our name as a URL", Reason::audience, for_gateway("https://gw.example")},
      {"our name with a port", Reason::audience, for_gateway("gw.example:443")},
      {"a pattern", Reason::audience, for_gateway("*.example")},
      {"an empty name", Reason::audience, for_gateway("")},
      {"our name among others in one text", Reason::audience, for_gateway("a gw.example b")},
      {"two gateways, where each could be used once", Reason::audience,
       saying([](json& s) { s["aud"] = {"gw.example", "gw2.example"}; })},
      {"a gateway that does not know its own name", Reason::audience,
       [](GatewayFixture& fixture) {
         fixture.context.audience = Unknown{};
         return fixture.decide();
       }},
  };
}

std::vector<Attack> resources() {
  const auto resource = [](const std::string& other) {
    return saying([=](json& s) { s["res"] = other; });
  };
  const auto action = [](const std::string& other) {
    return saying([=](json& s) { s["act"] = other; });
  };
  return {
      {"another resource", Reason::resource, resource("https://wiki.example/salaries")},
      {"the folder above", Reason::resource, resource("https://wiki.example/")},
      {"what begins with the resource", Reason::resource,
       resource("https://wiki.example/reports/../salaries")},
      {"the resource with a slash", Reason::resource, resource("https://wiki.example/reports/")},
      {"the resource in capitals", Reason::resource, resource("https://wiki.example/Reports")},
      {"the resource, escaped", Reason::resource, resource("https://wiki.example/%72eports")},
      {"any resource", Reason::resource, resource("*")},
      {"no resource", Reason::resource, resource("")},
      {"another action", Reason::resource, action("write")},
      {"any action", Reason::resource, action("*")},
      {"two actions in one", Reason::resource, action("read,write")},
      {"a gateway that does not know what is asked for", Reason::resource,
       [](GatewayFixture& fixture) {
         fixture.context.resource = Unknown{};
         return fixture.decide();
       }},
      {"a gateway that does not know the action", Reason::resource,
       [](GatewayFixture& fixture) {
         fixture.context.action = Unknown{};
         return fixture.decide();
       }},
  };
}

std::vector<Attack> holders() {
  const auto held = [](const std::set<PossessedKey>& keys) {
    return [=](GatewayFixture& fixture) {
      fixture.context.possessed_keys = keys;
      return fixture.decide();
    };
  };
  const std::string thumbprint(43, 'A');
  return {
      {"a thief without any key", Reason::possession, held({})},
      {"a thief with a key of his own", Reason::possession,
       held({{Confirmation::ssh, Roots::instance().fingerprint("eve")}})},
      {"a key proved by other means than named", Reason::possession,
       held({{Confirmation::jkt, Roots::instance().fingerprint("alice")}})},
      {"a certificate where a DPoP key is named", Reason::possession,
       [=](GatewayFixture& fixture) {
         fixture.statement["cnf"] = {{"jkt", thumbprint}};
         fixture.context.possessed_keys =
             std::set<PossessedKey>{{Confirmation::x5t_s256, thumbprint}};
         return fixture.decide();
       }},
      {"a DPoP key where a certificate is named", Reason::possession,
       [=](GatewayFixture& fixture) {
         fixture.statement["cnf"] = {{"x5t#S256", thumbprint}};
         fixture.context.possessed_keys = std::set<PossessedKey>{{Confirmation::jkt, thumbprint}};
         return fixture.decide();
       }},
      {"a gateway that looked for no proof", Reason::possession,
       [](GatewayFixture& fixture) {
         fixture.context.possessed_keys = Unknown{};
         return fixture.decide();
       }},
  };
}

}  // namespace

std::vector<Attack> attacks_on_what_it_is_for() {
  std::vector<Attack> all;
  for (const std::vector<Attack>& some : {audiences(), resources(), holders()}) {
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

}  // namespace quorate::attestation
