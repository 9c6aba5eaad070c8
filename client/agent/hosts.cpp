#include "client/agent/hosts.h"

#include <sstream>

#include "proto/ssh/key_text.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::agent {
namespace {

// Hosts have certificates that ParsedCertificate refuses, such as those without a serial.
Result<Bytes> authority_of(ByteView certificate, const ssh::PublicKey& subject) {
  const std::size_t key_size = subject.blob().size() - 4 - ssh::type_name(subject.kind()).size();
  ssh::Reader in(certificate);
  for (const char* field : {"the type", "the nonce"})
    QUORATE_CHECK(in.string(ssh::no_limit, field));
  QUORATE_CHECK(in.raw(key_size + 8 + 4, "the key, serial and type"));
  for (const char* field : {"the id", "the names"}) QUORATE_CHECK(in.string(ssh::no_limit, field));
  QUORATE_CHECK(in.raw(8 + 8, "the validity"));
  for (const char* field : {"the options", "the extensions", "the reserved field"}) {
    QUORATE_CHECK(in.string(ssh::no_limit, field));
  }
  QUORATE_TRY(const ByteView ca, in.string(ssh::no_limit, "the CA's key"));
  return Bytes(ca.begin(), ca.end());
}

}  // namespace

Hosts Hosts::all() {
  Hosts hosts;
  hosts.of_others_ = Destination::ours;
  return hosts;
}

Hosts Hosts::listed(std::string_view text) {
  Hosts hosts;
  hosts.of_others_ = Destination::elsewhere;
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines >> std::ws, line);) {
    constexpr std::string_view marker = "@cert-authority";
    if (line.starts_with(marker)) line.erase(0, marker.size());
    if (line.starts_with("@revoked")) continue;
    if (auto key = ssh::read_key_line(line)) hosts.keys_.insert(std::move(key->blob));
  }
  return hosts;
}

Destination Hosts::destination(const Bytes& host_key) const {
  if (of_others_ != Destination::elsewhere) return of_others_;
  if (host_key.empty()) return Destination::unknown;
  if (keys_.contains(host_key)) return Destination::ours;
  const Result<ssh::PublicKey> plain = ssh::plain_key(host_key);
  if (!plain) return Destination::elsewhere;
  const Result<Bytes> ca = authority_of(host_key, *plain);
  const bool is_listed = keys_.contains(plain->blob()) || (ca && keys_.contains(*ca));
  return is_listed ? Destination::ours : Destination::elsewhere;
}

}  // namespace quorate::agent
