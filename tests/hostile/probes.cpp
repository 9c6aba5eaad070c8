// What a node sends to its prober, and what a prober that was taken over might answer.

#include "proto/acme/probe.h"
#include "proto/encoding/layout.h"
#include "tests/hostile/table.h"

namespace quorate::hostile {

Table probes() {
  using prober::Get;
  using prober::Query;
  const prober::Endpoint to{{10, 0, 3, 7}, 80};
  const auto made = [](auto what) { return prober::encode(prober::Probe{std::move(what), 1000}); };
  const auto query = [&](prober::DnsSettings dns) {
    return made(Query{"a.example", prober::RecordType::caa, std::move(dns), {"::/96"}});
  };
  const Bytes get = made(Get{to, true, "[2001:db8::1]", "/a"});
  Table table{"probe",
              [](ByteView input) { return code_of(prober::decode_probe(input)); },
              {get, query({{to}, {{"example", {to}}}, ". DS\n", {"a.example"}}),
               made(prober::Handshake{to, "a.example"})},
              {}};
  const auto row = [&](const char* what, Bytes input, Code code = Code::malformed) {
    table.rows.push_back({what, std::move(input), code});
  };
  row("nothing", {});
  row("version 2", with_byte(get, 0, 2));
  row("a timeout of days", with_byte(get, 1, 1));
  row("no time at all", prober::encode(prober::Probe{Get{to, false, "a", "/"}, 0}));
  row("an unknown kind", with_byte(get, 5, 4));
  row("2 for TLS", with_byte(get, 16, 2));
  row("a byte too few", without_last(get));
  row("a byte behind", followed_by(get, {0}));
  row("an address of 5 bytes", made(Get{{{10, 0, 3, 7, 0}, 80}, false, "a", "/"}));
  row("port 0", made(Get{{to.address, 0}, false, "a", "/"}));
  row("a host with a user", made(Get{to, false, "a@b", "/"}));
  row("a host with a port", made(Get{to, false, "[::1]:[1]", "/"}));
  row("a path without a slash", made(Get{to, false, "a", "a"}));
  row("a path with a blank", made(Get{to, false, "a", "/ HTTP/1.0"}));
  row("a server name with an empty label", made(prober::Handshake{to, "a..example"}));
  row("the record type ANY", made(Query{"a", prober::RecordType{255}}));
  row("a zone without a server", query({.zones = {{"example", {}}}}));
  row("anchors with a zero", query({.anchors = std::string(1, '\0')}));
  row("nine resolvers", query({.resolvers = std::vector(9, to)}), Code::too_large);
  row("64 KiB and more", followed_by(get, Bytes(prober::message_limit)), Code::too_large);
  return table;
}

Table probe_answers() {
  using encoding::Writer;
  const Bytes page = prober::encode(prober::Page{200, "", "a"});
  const Bytes presented = prober::encode(prober::Presented{"acme-tls/1", {{2, {'a'}}}});
  Table table{"prober's answer",
              [](ByteView input) { return code_of(prober::decode_answer(input)); },
              {page, presented, prober::encode(prober::Failure::prober),
               prober::encode(prober::Addresses{{Bytes(4), Bytes(16)}}),
               prober::encode(prober::CaaSet{{{128, "issue", ""}}}),
               prober::encode(prober::Texts{std::vector<std::string>(70'000)})},
              {}};
  const auto row = [&](const char* what, Bytes input, Code code = Code::malformed) {
    table.rows.push_back({what, std::move(input), code});
  };
  row("nothing", {});
  row("kind 0", with_byte(page, 0, 0));
  row("kind 7", with_byte(page, 0, 7));
  row("failure 0", {1, 0});
  row("failure 11", {1, 11});
  row("a byte too few", without_last(page));
  row("a byte behind", followed_by(page, {0}));
  row("status 99", with_byte(page, 2, 99));
  row("an address of 5 bytes", prober::encode(prober::Addresses{{Bytes(5)}}));
  row("a CAA record without a tag", prober::encode(prober::CaaSet{{{0, "", "a"}}}));
  row("an extension's mark of 3", with_byte(presented, presented.size() - 1, 3));
  row("fewer records than it counts", Writer().u8(3).count(2).blob({}).bytes());
  row("1,025 records", Writer().u8(3).count(1025).bytes(), Code::too_large);
  row("a body above 1 KiB", Writer().u8(5).u16(200).blob({}).blob(Bytes(1025)).bytes(),
      Code::too_large);
  row("64 KiB and more", Writer().u8(3).count(1).blob(Bytes(prober::message_limit)).bytes(),
      Code::too_large);
  return table;
}

}  // namespace quorate::hostile
