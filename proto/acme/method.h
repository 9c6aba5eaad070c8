// The ways in which somebody proves that he controls a name.

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "proto/x509/name.h"

namespace quorate::acme {

// The numbers are signed, and travel.
enum class Method : std::uint8_t { http_01 = 1, dns_01 = 2, tls_alpn_01 = 3, dns_persist_01 = 4 };
inline constexpr std::array all_methods = {Method::http_01, Method::dns_01, Method::tls_alpn_01,
                                           Method::dns_persist_01};

// `http-01`, `dns-01`, `tls-alpn-01`, `dns-persist-01`
std::string_view name(Method method);
std::optional<Method> method_named(std::string_view name);
std::optional<Method> method_of_number(std::uint32_t number);

// A set of methods, as it travels: 1 << m for method m.
using Methods = std::uint32_t;
constexpr Methods bit(Method method) { return Methods{1} << static_cast<unsigned>(method); }
constexpr bool has(Methods methods, Method method) { return (methods & bit(method)) != 0; }

bool is_wildcard(const x509::Name& name);
// Wildcards take the two methods of DNS, addresses the other two, and hosts all.
Methods methods_for(const x509::Name& name);

}  // namespace quorate::acme
