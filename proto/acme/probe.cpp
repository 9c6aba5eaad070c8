#include "proto/acme/probe.h"

#include <algorithm>
#include <array>

#include <arpa/inet.h>

#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "platform/text/characters.h"
#include "platform/text/split.h"
#include "proto/acme/read_each.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::probe {
namespace {

constexpr std::uint8_t probe_version = 1;
constexpr std::size_t name_limit = 253;
constexpr std::size_t path_limit = 255;
constexpr std::size_t closed_limit = 32;
constexpr std::size_t network_limit = 49;

enum class ProbeKind : std::uint8_t { query = 1, get, handshake };

void write_endpoint(layout::Writer& out, const Endpoint& endpoint) {
  out.blob(endpoint.address).u16(endpoint.port);
}

void write_servers(layout::Writer& out, const std::vector<Endpoint>& servers) {
  out.count(servers.size());
  for (const Endpoint& server : servers) write_endpoint(out, server);
}

void write_texts(layout::Writer& out, const std::vector<std::string>& texts) {
  out.count(texts.size());
  for (const std::string& text : texts) out.text(text);
}

void write_what(layout::Writer& out, const Query& query) {
  out.u8(static_cast<std::uint8_t>(ProbeKind::query));
  out.text(query.name).u16(static_cast<std::uint16_t>(query.type));
  write_servers(out, query.dns.resolvers);
  out.count(query.dns.zones.size());
  for (const Zone& zone : query.dns.zones) write_servers(out.text(zone.name), zone.servers);
  out.blob(bytes_of(query.dns.anchors));
  write_texts(out, query.dns.unsigned_zones);
  write_texts(out, query.closed);
}

void write_what(layout::Writer& out, const Get& get) {
  write_endpoint(out.u8(static_cast<std::uint8_t>(ProbeKind::get)), get.to);
  out.u8(get.is_tls ? 1 : 0).text(get.host).text(get.path);
}

void write_what(layout::Writer& out, const Handshake& handshake) {
  write_endpoint(out.u8(static_cast<std::uint8_t>(ProbeKind::handshake)), handshake.to);
  out.text(handshake.server_name);
}

Result<Endpoint> read_endpoint(layout::Reader& in) {
  QUORATE_TRY(const ByteView address, in.blob(16, "an address"));
  QUORATE_TRY(const std::uint16_t port, in.u16("a port"));
  if ((address.size() != 4 && address.size() != 16) || port == 0)
    return fail(Code::malformed, "an address has 4 or 16 bytes, and a port is not 0");
  return Endpoint{Bytes(address.begin(), address.end()), port};
}

Result<std::string> read_dns_name(layout::Reader& in) {
  QUORATE_TRY(std::string name, in.text(name_limit, "a name"));
  if (!is_dns_name(name)) return fail(Code::malformed, "`" + name + "` is no DNS name");
  return name;
}

Result<Zone> read_zone(layout::Reader& in) {
  Zone zone;
  QUORATE_TRY(zone.name, read_dns_name(in));
  QUORATE_TRY(zone.servers, read_each(in, servers_limit, "a zone's servers", read_endpoint));
  if (zone.servers.empty()) return fail(Code::malformed, zone.name + " has no server");
  return zone;
}

Result<std::string> read_closed(layout::Reader& in) {
  QUORATE_TRY(std::string network, in.text(network_limit, "a network"));
  if (network.empty() || !is_made_of(network, Letters::lower_case, ".:/"))
    return fail(Code::malformed, "`" + network + "` is no network");
  return network;
}

Result<Query> read_query(layout::Reader& in) {
  Query query{};
  QUORATE_TRY(query.name, read_dns_name(in));
  QUORATE_TRY(const std::uint16_t type, in.u16("the record type"));
  query.type = RecordType{type};
  if (query.type != RecordType::a && query.type != RecordType::aaaa &&
      query.type != RecordType::txt && query.type != RecordType::caa)
    return fail(Code::malformed, "the record type is A, AAAA, TXT or CAA");
  DnsSettings& dns = query.dns;
  QUORATE_TRY(dns.resolvers, read_each(in, servers_limit, "the resolvers", read_endpoint));
  QUORATE_TRY(dns.zones, read_each(in, zones_limit, "the zones", read_zone));
  QUORATE_TRY(const ByteView anchors, in.blob(anchors_limit, "the anchors"));
  dns.anchors = text_of(anchors);
  if (!std::ranges::all_of(dns.anchors, [](char c) { return is_printable(c) || c == '\n'; }))
    return fail(Code::malformed, "the anchors are lines of printable ASCII");
  QUORATE_TRY(dns.unsigned_zones, read_each(in, unsigned_limit, "unsigned zones", read_dns_name));
  QUORATE_TRY(query.closed, read_each(in, closed_limit, "the closed networks", read_closed));
  return query;
}

Result<Get> read_get(layout::Reader& in) {
  Get get{};
  QUORATE_TRY(get.to, read_endpoint(in));
  QUORATE_TRY(const std::uint8_t is_tls, in.u8("the choice of TLS"));
  if (is_tls > 1) return fail(Code::malformed, "the choice of TLS is 0 or 1");
  get.is_tls = is_tls == 1;
  QUORATE_TRY(get.host, in.text(name_limit, "the host"));
  const bool is_ipv6 = get.host.starts_with('[') && get.host.ends_with(']') &&
                       get.host.find_first_not_of("0123456789abcdef:.", 1) == get.host.size() - 1;
  if (!is_ipv6 && !is_dns_name(get.host))
    return fail(Code::malformed, "`" + get.host + "` is no host");
  QUORATE_TRY(get.path, in.text(path_limit, "the path"));
  if (!get.path.starts_with('/') || !is_made_of(get.path, Letters::any_case, "/._-"))
    return fail(Code::malformed, "a path begins with /, and has letters, digits and /._-");
  return get;
}

Result<Handshake> read_handshake(layout::Reader& in) {
  Handshake handshake{};
  QUORATE_TRY(handshake.to, read_endpoint(in));
  QUORATE_TRY(handshake.server_name, read_dns_name(in));
  return handshake;
}

}  // namespace

std::string address_text(ByteView address) {
  QUORATE_INVARIANT(address.size() == 4 || address.size() == 16);
  std::array<char, INET6_ADDRSTRLEN> out{};
  inet_ntop(address.size() == 16 ? AF_INET6 : AF_INET, address.data(), out.data(), out.size());
  return out.data();
}

bool is_dns_name(std::string_view text) {
  return text.size() <= name_limit && is_made_of(text, Letters::lower_case, "-_.") &&
         std::ranges::all_of(split(text, '.'), [](std::string_view label) {
           return !label.empty() && label.size() <= 63;
         });
}

bool is_within(std::string_view name, std::string_view zone) {
  return zone.empty() || name == zone || name.ends_with("." + std::string(zone));
}

const Endpoint* destination(const Probe& probe) {
  if (const auto* get = std::get_if<Get>(&probe.what)) return &get->to;
  const auto* handshake = std::get_if<Handshake>(&probe.what);
  return handshake != nullptr ? &handshake->to : nullptr;
}

Bytes encode(const Probe& probe) {
  layout::Writer out;
  out.u8(probe_version).u32(probe.timeout_ms);
  std::visit([&out](const auto& what) { write_what(out, what); }, probe.what);
  return std::move(out).bytes();
}

Result<Probe> decode_probe(ByteView bytes) {
  if (bytes.size() > message_limit) return fail(Code::too_large, "a probe has at most 64 KiB");
  layout::Reader in(bytes);
  QUORATE_TRY(const std::uint8_t version, in.u8("the version"));
  if (version != probe_version) return fail(Code::malformed, "the probe's version is not 1");
  Probe probe{Query{}, 0};
  QUORATE_TRY(probe.timeout_ms, in.u32("the timeout"));
  if (probe.timeout_ms == 0 || probe.timeout_ms > longest_timeout_ms)
    return fail(Code::malformed, "a probe's timeout is 1 to 10,000 ms");
  QUORATE_TRY(const std::uint8_t kind, in.u8("the probe's kind"));
  if (ProbeKind{kind} == ProbeKind::query) {
    QUORATE_TRY(probe.what, read_query(in));
  } else if (ProbeKind{kind} == ProbeKind::get) {
    QUORATE_TRY(probe.what, read_get(in));
  } else if (ProbeKind{kind} == ProbeKind::handshake) {
    QUORATE_TRY(probe.what, read_handshake(in));
  } else {
    return fail(Code::malformed, "the probe's kind is unknown");
  }
  QUORATE_CHECK(in.finish("the probe"));
  return probe;
}

}  // namespace quorate::probe
