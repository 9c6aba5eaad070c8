#include "proto/acme/probe.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>

#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/acme/order.h"
#include "proto/encoding/layout.h"

namespace quorate::prober {
namespace {

constexpr std::uint8_t probe_version = 1;
constexpr std::size_t name_limit = 253;
constexpr std::size_t path_limit = 255;
constexpr std::size_t closed_limit = 32;
constexpr std::size_t network_limit = 49;

enum class ProbeKind : std::uint8_t { query = 1, get, handshake };

void write_endpoint(encoding::Writer& out, const Endpoint& endpoint) {
  out.blob(endpoint.address).u16(endpoint.port);
}

void write_servers(encoding::Writer& out, const std::vector<Endpoint>& servers) {
  out.count(servers.size());
  for (const Endpoint& server : servers) write_endpoint(out, server);
}

void write_texts(encoding::Writer& out, const std::vector<std::string>& texts) {
  out.count(texts.size());
  for (const std::string& text : texts) out.text(text);
}

void write_what(encoding::Writer& out, const Query& query) {
  out.u8(static_cast<std::uint8_t>(ProbeKind::query));
  out.text(query.name).u16(static_cast<std::uint16_t>(query.type));
  write_servers(out, query.dns.resolvers);
  out.count(query.dns.zones.size());
  for (const Zone& zone : query.dns.zones) write_servers(out.text(zone.name), zone.servers);
  out.blob(bytes_of(query.dns.anchors));
  write_texts(out, query.dns.unsigned_zones);
  write_texts(out, query.closed);
}

void write_what(encoding::Writer& out, const Get& get) {
  write_endpoint(out.u8(static_cast<std::uint8_t>(ProbeKind::get)), get.to);
  out.u8(get.is_tls ? 1 : 0).text(get.host).text(get.path);
}

void write_what(encoding::Writer& out, const Handshake& handshake) {
  write_endpoint(out.u8(static_cast<std::uint8_t>(ProbeKind::handshake)), handshake.to);
  out.text(handshake.server_name);
}

Result<Endpoint> read_endpoint(encoding::Reader& in) {
  QUORATE_TRY(const ByteView address, in.blob(16, "an address"));
  QUORATE_TRY(const std::uint16_t port, in.u16("a port"));
  if ((address.size() != 4 && address.size() != 16) || port == 0)
    return fail(Code::malformed,
                "in the request to the prober, a server's IP address must have 4 or 16 bytes, and "
                "its port must not be 0");
  return Endpoint{Bytes(address.begin(), address.end()), port};
}

Result<std::string> read_dns_name(encoding::Reader& in) {
  QUORATE_TRY(std::string name, in.text(name_limit, "a name"));
  if (!is_dns_name(name)) return fail(Code::malformed, "`" + name + "` is not a DNS name");
  return name;
}

Result<Zone> read_zone(encoding::Reader& in) {
  Zone zone;
  QUORATE_TRY(zone.name, read_dns_name(in));
  QUORATE_TRY(zone.servers, read_each(in, servers_limit, "a zone's servers", read_endpoint));
  if (zone.servers.empty())
    return fail(Code::malformed, "the DNS zone " + zone.name + " has no name server");
  return zone;
}

Result<std::string> read_closed(encoding::Reader& in) {
  QUORATE_TRY(std::string network, in.text(network_limit, "a network"));
  if (network.empty() || !is_made_of(network, Letters::lower_case, ".:/"))
    return fail(Code::malformed, "`" + network + "` is not an IP network in CIDR notation");
  return network;
}

Result<Query> read_query(encoding::Reader& in) {
  Query query{};
  QUORATE_TRY(query.name, read_dns_name(in));
  QUORATE_TRY(const std::uint16_t type, in.u16("the record type"));
  query.type = RecordType{type};
  if (query.type != RecordType::a && query.type != RecordType::aaaa &&
      query.type != RecordType::txt && query.type != RecordType::caa)
    return fail(Code::malformed,
                "the node asked the prober for a DNS query whose record type must be A, AAAA, TXT "
                "or CAA, not " +
                    std::to_string(type));
  DnsSettings& dns = query.dns;
  QUORATE_TRY(dns.resolvers, read_each(in, servers_limit, "the resolvers", read_endpoint));
  QUORATE_TRY(dns.zones, read_each(in, zones_limit, "the zones", read_zone));
  QUORATE_TRY(const ByteView anchors, in.blob(anchors_limit, "the anchors"));
  dns.anchors = text_of(anchors);
  if (!std::ranges::all_of(dns.anchors, [](char c) { return is_printable(c) || c == '\n'; }))
    return fail(Code::malformed, "the DNSSEC trust anchors must be lines of printable ASCII");
  QUORATE_TRY(dns.unsigned_zones, read_each(in, unsigned_limit, "unsigned zones", read_dns_name));
  QUORATE_TRY(query.closed, read_each(in, closed_limit, "the closed networks", read_closed));
  return query;
}

Result<Get> read_get(encoding::Reader& in) {
  Get get{};
  QUORATE_TRY(get.to, read_endpoint(in));
  QUORATE_TRY(const std::uint8_t is_tls, in.u8("the TLS flag"));
  if (is_tls > 1)
    return fail(Code::malformed,
                "the node's HTTP request to the prober has a TLS flag other than 0 or 1");
  get.is_tls = is_tls == 1;
  QUORATE_TRY(get.host, in.text(name_limit, "the host"));
  const bool is_ipv6 = get.host.starts_with('[') && get.host.ends_with(']') &&
                       get.host.find_first_not_of("0123456789abcdef:.", 1) == get.host.size() - 1;
  if (!is_ipv6 && !is_dns_name(get.host))
    return fail(
        Code::malformed,
        "`" + get.host +
            "` in the node's HTTP request to the prober is neither a DNS name nor an IPv6 address");
  QUORATE_TRY(get.path, in.text(path_limit, "the path"));
  if (!get.path.starts_with('/') || !is_made_of(get.path, Letters::any_case, "/._-"))
    return fail(Code::malformed,
                "the path in the node's HTTP request to the prober must begin with /, and have "
                "only letters, digits and /._-; the sender is faulty or malicious");
  return get;
}

Result<Handshake> read_handshake(encoding::Reader& in) {
  Handshake handshake{};
  QUORATE_TRY(handshake.to, read_endpoint(in));
  QUORATE_TRY(handshake.server_name, read_dns_name(in));
  return handshake;
}

constexpr std::size_t tag_limit = 255;  // of CAA, and a protocol of ALPN

// In the order of Answer's alternatives.
enum class AnswerKind : std::uint8_t { failure = 1, addresses, texts, caa, page, presented };

void write_item(encoding::Writer& out, const Bytes& address) { out.blob(address); }
void write_item(encoding::Writer& out, const std::string& text) { out.blob(bytes_of(text)); }
void write_item(encoding::Writer& out, const AltName& name) { out.u8(name.tag).blob(name.value); }
void write_item(encoding::Writer& out, const Caa& caa) {
  out.u8(caa.flags).blob(bytes_of(caa.tag)).blob(bytes_of(caa.value));
}

// One more than the limit is enough to be refused, and fits the count.
template <typename Item>
void write_each(encoding::Writer& out, const std::vector<Item>& items) {
  const std::size_t count = std::min(items.size(), records_limit + 1);
  out.count(count);
  for (std::size_t i = 0; i < count; ++i) write_item(out, items[i]);
}

void write_body(encoding::Writer& out, Failure failure) {
  out.u8(static_cast<std::uint8_t>(failure));
}
void write_body(encoding::Writer& out, const Addresses& found) { write_each(out, found.records); }
void write_body(encoding::Writer& out, const Texts& found) { write_each(out, found.records); }
void write_body(encoding::Writer& out, const CaaSet& found) { write_each(out, found.records); }
void write_body(encoding::Writer& out, const Page& page) {
  out.u16(page.status).blob(bytes_of(page.location)).blob(bytes_of(page.body));
}
void write_body(encoding::Writer& out, const Presented& presented) {
  write_each(out.blob(bytes_of(presented.alpn)), presented.names);
  if (!presented.extension) {
    out.u8(0);
    return;
  }
  out.u8(presented.extension->is_critical ? 2 : 1).blob(presented.extension->value);
}

Bytes written(const Answer& answer) {
  encoding::Writer out;
  out.u8(static_cast<std::uint8_t>(answer.index() + 1));
  std::visit([&out](const auto& body) { write_body(out, body); }, answer);
  return std::move(out).bytes();
}

Result<std::string> read_string(encoding::Reader& in, std::size_t limit, std::string_view field) {
  QUORATE_TRY(const ByteView bytes, in.blob(limit, field));
  return std::string(text_of(bytes));
}

Result<Bytes> read_address(encoding::Reader& in) {
  QUORATE_TRY(const ByteView address, in.blob(16, "an address"));
  if (address.size() != 4 && address.size() != 16)
    return fail(Code::malformed, "an IP address in the prober's response must have 4 or 16 bytes");
  return Bytes(address.begin(), address.end());
}

Result<std::string> read_txt(encoding::Reader& in) {
  return read_string(in, message_limit, "a TXT record");
}

Result<Caa> read_caa(encoding::Reader& in) {
  Caa caa{};
  QUORATE_TRY(caa.flags, in.u8("a CAA record's flags"));
  QUORATE_TRY(caa.tag, read_string(in, tag_limit, "a CAA record's tag"));
  if (caa.tag.empty())
    return fail(Code::malformed, "the prober's response has a CAA record with an empty tag");
  QUORATE_TRY(caa.value, read_string(in, message_limit, "a CAA record's value"));
  return caa;
}

Result<AltName> read_alt_name(encoding::Reader& in) {
  QUORATE_TRY(const std::uint8_t tag, in.u8("a name's tag"));
  QUORATE_TRY(const ByteView value, in.blob(message_limit, "a name"));
  return AltName{tag, Bytes(value.begin(), value.end())};
}

Result<Answer> read_failure(encoding::Reader& in) {
  QUORATE_TRY(const std::uint8_t failure, in.u8("the failure"));
  if (Failure{failure} < Failure::dns || Failure{failure} > Failure::prober)
    return fail(Code::malformed,
                "the prober's response has the unknown failure code " + std::to_string(failure));
  return Answer(Failure{failure});
}

Result<Answer> read_page(encoding::Reader& in) {
  Page page{};
  QUORATE_TRY(page.status, in.u16("the status"));
  if (page.status < 100 || page.status > 999)
    return fail(Code::malformed, "the prober's response has an HTTP status outside 100 to 999");
  QUORATE_TRY(page.location, read_string(in, header_limit, "the location"));
  QUORATE_TRY(page.body, read_string(in, body_limit, "the body"));
  return Answer(std::move(page));
}

Result<Answer> read_presented(encoding::Reader& in) {
  Presented presented;
  QUORATE_TRY(presented.alpn, read_string(in, tag_limit, "the protocol"));
  QUORATE_TRY(presented.names, read_each(in, records_limit, "the names", read_alt_name));
  QUORATE_TRY(const std::uint8_t mark, in.u8("the extension's mark"));
  if (mark > 2)
    return fail(Code::malformed,
                "the prober's response has an acmeIdentifier extension flag other than 0, 1 or 2");
  if (mark != 0) {
    QUORATE_TRY(const ByteView value, in.blob(message_limit, "the extension"));
    presented.extension = AcmeExtension{mark == 2, Bytes(value.begin(), value.end())};
  }
  return Answer(std::move(presented));
}

template <typename Set, typename Item>
Result<Answer> read_records(encoding::Reader& in, Result<Item> (*read_item)(encoding::Reader&)) {
  QUORATE_TRY(std::vector<Item> records, read_each(in, records_limit, "the records", read_item));
  return Answer(Set{std::move(records)});
}

Result<Answer> read_body(encoding::Reader& in) {
  QUORATE_TRY(const std::uint8_t kind, in.u8("the answer's kind"));
  switch (AnswerKind{kind}) {
    case AnswerKind::failure: return read_failure(in);
    case AnswerKind::addresses: return read_records<Addresses>(in, read_address);
    case AnswerKind::texts: return read_records<Texts>(in, read_txt);
    case AnswerKind::caa: return read_records<CaaSet>(in, read_caa);
    case AnswerKind::page: return read_page(in);
    case AnswerKind::presented: return read_presented(in);
  }
  return fail(Code::malformed,
              "the prober's response has the unknown type " + std::to_string(kind));
}

// A length byte and so many bytes, taken from the front: RFC 1035's <character-string>.
std::optional<std::string_view> take_string(ByteView& rest) {
  if (rest.empty() || rest.size() <= rest.front()) return std::nullopt;
  const std::string_view text = text_of(rest.subspan(1, rest.front()));
  rest = rest.subspan(1 + text.size());
  return text;
}

Answer addresses_of(const std::vector<ByteView>& records, std::size_t size) {
  Addresses found;
  for (const ByteView record : records) {
    if (record.size() != size) return Failure::malformed;
    found.records.emplace_back(record.begin(), record.end());
  }
  return found;
}

Answer texts_of(const std::vector<ByteView>& records) {
  Texts found;
  for (ByteView rest : records) {
    std::string& joined = found.records.emplace_back();
    while (!rest.empty()) {
      const std::optional<std::string_view> text = take_string(rest);
      if (!text) return Failure::malformed;
      joined += *text;
    }
  }
  return found;
}

Answer caa_of(const std::vector<ByteView>& records) {
  CaaSet found;
  for (const ByteView record : records) {
    if (record.empty()) return Failure::malformed;
    ByteView rest = record.subspan(1);
    const std::optional<std::string_view> tag = take_string(rest);
    if (!tag || tag->empty()) return Failure::malformed;
    found.records.push_back({record.front(), std::string(*tag), std::string(text_of(rest))});
  }
  return found;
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
  encoding::Writer out;
  out.u8(probe_version).u32(probe.timeout_ms);
  std::visit([&out](const auto& alternative) { write_what(out, alternative); }, probe.what);
  return std::move(out).bytes();
}

Result<Probe> decode_probe(ByteView bytes) {
  if (bytes.size() > message_limit)
    return fail(
        Code::too_large,
        "the node's request to the prober is larger than 64 KiB; if the node's DNS settings for "
        "ACME (zones, trust anchors) are not that large, the sender is faulty");
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint8_t version, in.u8("the version"));
  if (version != probe_version)
    return fail(Code::malformed,
                "the node's request to the prober has version " + std::to_string(version) +
                    ", not 1; run quorate-node and quorate-prober from the same release");
  Probe probe{Query{}, 0};
  QUORATE_TRY(probe.timeout_ms, in.u32("the timeout"));
  if (probe.timeout_ms == 0 || probe.timeout_ms > max_timeout_ms)
    return fail(Code::malformed,
                "the timeout in the node's request to the prober must be 1 to 10,000 ms; no "
                "setting controls it, so the sender is faulty or from another release");
  QUORATE_TRY(const std::uint8_t kind, in.u8("the probe's kind"));
  if (ProbeKind{kind} == ProbeKind::query) {
    QUORATE_TRY(probe.what, read_query(in));
  } else if (ProbeKind{kind} == ProbeKind::get) {
    QUORATE_TRY(probe.what, read_get(in));
  } else if (ProbeKind{kind} == ProbeKind::handshake) {
    QUORATE_TRY(probe.what, read_handshake(in));
  } else {
    return fail(Code::malformed, "the node's request to the prober has the unknown type " +
                                     std::to_string(kind) +
                                     "; run quorate-node and quorate-prober from the same release");
  }
  QUORATE_CHECK(in.finish("the probe"));
  return probe;
}

Answer answer_of_records(RecordType type, const std::vector<ByteView>& records) {
  switch (type) {
    case RecordType::a: return addresses_of(records, 4);
    case RecordType::aaaa: return addresses_of(records, 16);
    case RecordType::txt: return texts_of(records);
    case RecordType::caa: break;
  }
  return caa_of(records);
}

Bytes encode(const Answer& answer) {
  Bytes bytes = written(answer);
  const Result<Answer> again = decode_answer(bytes);
  if (!again && again.error().code == Code::too_large) return written(Failure::too_large);
  return bytes;
}

Result<Answer> decode_answer(ByteView bytes) {
  if (bytes.size() > message_limit)
    return fail(Code::too_large, "the prober's response is larger than 64 KiB");
  encoding::Reader in(bytes);
  QUORATE_TRY(Answer answer, read_body(in));
  QUORATE_CHECK(in.finish("the answer"));
  return answer;
}

}  // namespace quorate::prober
