#include "proto/acme/method.h"

#include "crypto/base/invariant.h"

namespace quorate::acme {

std::string_view name(Method method) {
  switch (method) {
    case Method::http_01: return "http-01";
    case Method::dns_01: return "dns-01";
    case Method::tls_alpn_01: return "tls-alpn-01";
    case Method::dns_persist_01: return "dns-persist-01";
  }
  QUORATE_INVARIANT(false);
}

std::optional<Method> method_named(std::string_view name) {
  for (const Method method : all_methods) {
    if (acme::name(method) == name) return method;
  }
  return std::nullopt;
}

std::optional<Method> method_of_number(std::uint32_t number) {
  if (number < 1 || number > all_methods.size()) return std::nullopt;
  return static_cast<Method>(number);
}

bool is_wildcard(const x509::Name& name) {
  return name.type == x509::NameType::host && text_of(name.value).starts_with("*.");
}

Methods methods_for(const x509::Name& name) {
  constexpr Methods by_connection = bit(Method::http_01) | bit(Method::tls_alpn_01);
  constexpr Methods by_dns = bit(Method::dns_01) | bit(Method::dns_persist_01);
  if (name.type == x509::NameType::address) return by_connection;
  return is_wildcard(name) ? by_dns : by_connection | by_dns;
}

}  // namespace quorate::acme
