// What a requester chooses of a certificate: the bodies of statements of kinds 8, 20 and 21.

#pragma once

#include <string>
#include <vector>

#include "proto/x509/name.h"
#include "proto/x509/validity.h"

namespace quorate::x509 {

enum class Usages : std::uint8_t { server = 1, client = 2, both = 3 };
constexpr bool has_server(Usages usages) { return usages != Usages::client; }
constexpr bool has_client(Usages usages) { return usages != Usages::server; }
// `server`, `client`, `server and client`
std::string_view text(Usages usages);

inline constexpr std::size_t organizations_limit = 4;
inline constexpr std::size_t attribute_limit = 64;

// To whom a certificate is given.
struct Holder {
  Bytes key;  // an SSH public key blob; key.h makes one of a SubjectPublicKeyInfo
  std::vector<std::string> organizations;
  std::string common_name;  // may be empty

  friend bool operator==(const Holder&, const Holder&) = default;
};

struct Leaf {
  Holder holder;
  std::vector<Name> names;
  Validity validity;
  Usages usages = Usages::server;

  friend bool operator==(const Leaf&, const Leaf&) = default;
};

// For servers only, and with no CA below it.
struct IssuingCa {
  Holder holder;
  Scope scope;  // never empty
  Validity validity;

  friend bool operator==(const IssuingCa&, const IssuingCa&) = default;
};

struct RootCertificate {
  Validity validity;

  friend bool operator==(const RootCertificate&, const RootCertificate&) = default;
};

// An organization or common name: 1 to 64 letters, digits, single blanks between them, and ._@:*-
bool is_attribute(std::string_view text);
// Whether some verifier would take this common name for a server's name or address.
bool looks_like_host(std::string_view common_name);

// `malformed`, `too_large`. Times and the quality of the key are judged with the statement.
[[nodiscard]] Status check_form(const Leaf& leaf);
[[nodiscard]] Status check_form(const IssuingCa& ca);

// The writers are for what check_form() passed; the readers look at the layout alone.
void write(layout::Writer& out, const Leaf& leaf);
void write(layout::Writer& out, const IssuingCa& ca);
void write(layout::Writer& out, const RootCertificate& root);
[[nodiscard]] Result<Leaf> read_leaf(layout::Reader& in);
[[nodiscard]] Result<IssuingCa> read_issuing_ca(layout::Reader& in);

}  // namespace quorate::x509
