#include "tests/node/acme/world.h"

namespace quorate::validation::tested {
namespace {

TEST(ValidationSettings, AServerIsAnAddressAndPerhapsAPort) {
  EXPECT_EQ(parse_server("10.0.0.53").value(), (prober::Endpoint{{10, 0, 0, 53}, 53}));
  EXPECT_EQ(parse_server("::1@5353").value().port, 5353);
  for (const char* text : {"", "dns.example", "10.0.0.53:53", "10.0.0.0/8", "10.0.0.53@",
                           "10.0.0.53@0", "10.0.0.53@65536", "[::1]"})
    EXPECT_THAT(parse_server(text), FailsWith(Code::configuration)) << text;
}

TEST(ValidationSettings, AZoneHasOneSpelling) {
  EXPECT_EQ(parse_zone("Corp.Example.").value(), "corp.example");
  for (const char* text : {"", ".", "*.corp.example", "a..b", "a b"})
    EXPECT_THAT(parse_zone(text), FailsWith(Code::configuration)) << text;
}

TEST(ValidationSettings, AnchorsAreReadAsZoneFilesHaveThem) {
  const std::string half(32, 'a');
  const std::string key = "257 3 15 sgIJksLUXszXUlQFlcVEiZvCjmHGc/JaF5OYsq/zl5g=";
  EXPECT_EQ(parse_anchors("; ours\r\n. 3600 IN DS 1 8 2 ( " + half + "\n\t" + half +
                          " )\ncorp.test.\tDNSKEY\t" + key + " ;{id = 49585 (ksk)}")
                .value(),
            ". 3600 IN DS 1 8 2 " + half + " " + half + "\ncorp.test. DNSKEY " + key + "\n");
}

TEST(ValidationSettings, AnAnchorThatWouldProtectNothingIsRefused) {
  const std::string digest(64, 'a');
  for (const std::string& text :
       {std::string("; none\n"), std::string("corp.test. A 10.0.0.1"), ". DS 1 99 2 " + digest,
        ". DS 1 8 9 " + digest, ". DS 1 8 2 " + digest + "a", ". DS 1 8 2 ( " + digest})
    EXPECT_THAT(parse_anchors(text), FailsWith(Code::configuration)) << text;
}

TEST(ValidationSettings, TheLargestFitIntoAProbe) {
  const std::string label(63, 'a');
  const std::string name = label + "." + label + "." + label + "." + label.substr(2);
  World world;
  prober::DnsSettings& dns = world.settings.dns;
  dns.resolvers.assign(prober::servers_limit, {ip("2001:db8::53"), 53});
  dns.zones.assign(prober::zones_limit, {name, dns.resolvers});
  dns.unsigned_zones.assign(prober::unsigned_limit, name);
  dns.anchors.assign(prober::anchors_limit, 'a');
  EXPECT_THAT(check(world.settings), IsOk());
  EXPECT_THAT(world.look(), IsOk());
  dns.zones.push_back(dns.zones.front());
  EXPECT_THAT(check(world.settings), FailsWith(Code::configuration));
}

}  // namespace
}  // namespace quorate::validation::tested
