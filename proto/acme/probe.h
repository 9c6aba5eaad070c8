// What a node asks of `quorate-prober`, which speaks DNS, HTTP and TLS to strangers in its place.
// node/prober/server.h has the layout.
//
// A connection to the prober's Unix socket carries one probe and its answer, each as
// `u32 length ‖ bytes`. The node keeps the connection open until the answer is there. If it closes
// the connection sooner, the prober gives the probe up.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::prober {

// Of a probe or an answer, without the length in front.
inline constexpr std::size_t message_limit = std::size_t{64} * 1024;
inline constexpr std::uint32_t max_timeout_ms = 10'000;
// A connection that takes longer to open has failed.
inline constexpr std::uint32_t connect_timeout_ms = 2'000;

// Together these keep a query below message_limit.
inline constexpr std::size_t servers_limit = 8;  // resolvers, and the servers of one zone
inline constexpr std::size_t zones_limit = 64;
inline constexpr std::size_t unsigned_limit = 32;
inline constexpr std::size_t anchors_limit = std::size_t{16} * 1024;  // bytes

struct Endpoint {
  Bytes address;       // 4 or 16 bytes
  std::uint16_t port;  // not 0

  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

// `10.0.3.7`, `2001:db8::1`. The address has 4 or 16 bytes.
std::string address_text(ByteView address);

// At most 253 lower-case letters, digits, hyphens, underscores and dots, in labels of 1 to 63.
bool is_dns_name(std::string_view text);
// Whether the name is the zone's own, or below it. The root is "".
bool is_within(std::string_view name, std::string_view zone);

struct Zone {
  std::string name;
  std::vector<Endpoint> servers;  // at least one

  friend bool operator==(const Zone&, const Zone&) = default;
};

// The prober has no settings, so each query brings them.
struct DnsSettings {
  std::vector<Endpoint> resolvers{};
  std::vector<Zone> zones{};  // asked at their own servers
  std::string anchors{};      // DS or DNSKEY records, one in a line; without any, no DNSSEC
  std::vector<std::string> unsigned_zones{};

  friend bool operator==(const DnsSettings&, const DnsSettings&) = default;
};

enum class RecordType : std::uint16_t { a = 1, txt = 16, aaaa = 28, caa = 257 };

struct Query {
  std::string name;
  RecordType type;
  DnsSettings dns{};
  std::vector<std::string> closed{};  // ADDRESS/LENGTH: no delegation is followed into these

  friend bool operator==(const Query&, const Query&) = default;
};

// One GET. No redirect is followed, and no certificate verified.
struct Get {
  Endpoint to;
  bool is_tls;
  std::string host;  // a DNS name, or an address as a URL has it: `[2001:db8::1]`
  std::string path;  // begins with `/`; letters, digits and /._-

  friend bool operator==(const Get&, const Get&) = default;
};

// A TLS handshake that offers `acme-tls/1` (RFC 8737).
struct Handshake {
  Endpoint to;
  std::string server_name;

  friend bool operator==(const Handshake&, const Handshake&) = default;
};

struct Probe {
  std::variant<Query, Get, Handshake> what;
  std::uint32_t timeout_ms;  // 1 to max_timeout_ms: by then the prober answers

  friend bool operator==(const Probe&, const Probe&) = default;
};

// Whom the probe connects to. Null for a query.
const Endpoint* destination(const Probe& probe);

Bytes encode(const Probe& probe);
// `malformed`, `too_large`.
Result<Probe> decode_probe(ByteView bytes);

// What `quorate-prober` answers. A node trusts it no further than the stranger whom it spoke to:
// every text in here may hold any bytes.

inline constexpr std::size_t body_limit = 1024;
inline constexpr std::size_t header_limit = std::size_t{16} * 1024;
inline constexpr std::size_t records_limit = 1024;  // also of a certificate's names

enum class Failure : std::uint8_t {
  dns = 1,        // no server gave an answer
  bogus,          // DNSSEC does not hold
  not_connected,  // refused, no route, or not within connect_timeout_ms
  timeout,        // the probe's own time is over
  closed,         // the connection ended before the answer did
  tls,            // the handshake failed
  malformed,      // no HTTP, or a record or certificate that breaks its format
  long_header,    // above header_limit
  too_large,      // a body above body_limit, or more than an answer holds
  prober,         // the prober's own fault: it has no memory or sockets, or can't use the settings
};

// To a query for A or AAAA. Empty, like the next two, where the name has no such record or does
// not exist.
struct Addresses {
  std::vector<Bytes> records;  // 4 or 16 bytes each

  friend bool operator==(const Addresses&, const Addresses&) = default;
};

struct Texts {
  std::vector<std::string> records;  // the strings of each are joined

  friend bool operator==(const Texts&, const Texts&) = default;
};

// RFC 8659 section 4.1.
struct Caa {
  std::uint8_t flags;
  std::string tag;  // 1 to 255 bytes
  std::string value;

  friend bool operator==(const Caa&, const Caa&) = default;
};

struct CaaSet {
  std::vector<Caa> records;

  friend bool operator==(const CaaSet&, const CaaSet&) = default;
};

struct Page {
  std::uint16_t status;    // 100 to 999
  std::string location{};  // empty if there was none
  std::string body{};      // read only if the status is 200

  friend bool operator==(const Page&, const Page&) = default;
};

// A GeneralName. The value is empty unless the tag is 2 (a host) or 7 (an address).
struct AltName {
  std::uint8_t tag;
  Bytes value;

  friend bool operator==(const AltName&, const AltName&) = default;
};

// id-pe-acmeIdentifier.
struct AcmeExtension {
  bool is_critical;
  Bytes value;  // extnValue: the DER of an OCTET STRING, if the server keeps the rules

  friend bool operator==(const AcmeExtension&, const AcmeExtension&) = default;
};

// What a server presented in a handshake of TLS 1.2 or later.
struct Presented {
  std::string alpn{};  // empty if none was agreed
  std::vector<AltName> names{};
  std::optional<AcmeExtension> extension{};

  friend bool operator==(const Presented&, const Presented&) = default;
};

using Answer = std::variant<Failure, Addresses, Texts, CaaSet, Page, Presented>;

// From the RDATA of each record that a query found. Failure::malformed where one breaks its format.
Answer answer_of_records(RecordType type, const std::vector<ByteView>& records);

// What decode_answer() would refuse for its size is written as Failure::too_large.
Bytes encode(const Answer& answer);
// `malformed`, `too_large`. Whether it fits the probe is for the caller to check.
Result<Answer> decode_answer(ByteView bytes);

}  // namespace quorate::prober
