// What `quorate-prober` answers. A node trusts it no further than the stranger whom it spoke to:
// every text in here may hold any bytes.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/acme/probe.h"

namespace quorate::probe {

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
[[nodiscard]] Result<Answer> decode_answer(ByteView bytes);

}  // namespace quorate::probe
