#include "client/gateway/server/format.h"

#include <limits>

#include "platform/text/joined.h"
#include "proto/attestation/lint.h"

namespace quorate::gateway {
namespace {

std::string line_of(const Route& route) {
  const std::string methods = joined(route.methods, ",");
  return "  " + (methods.empty() ? "any method" : methods) + " " + route.pattern() + "   takes " +
         route.action + " on " + route.resource + "\n";
}

}  // namespace

std::filesystem::path absolute_socket(const Config& config, const std::filesystem::path& folder) {
  std::error_code unknown;
  return std::filesystem::absolute(folder / config.socket_file, unknown).lexically_normal();
}

namespace {

std::string places(const Config& config, const std::filesystem::path& folder) {
  const std::string socket =
      config.socket_file.empty() ? "" : absolute_socket(config, folder).string();
  if (config.listen_port == 0) return socket;
  return socket + (socket.empty() ? "" : " and ") + config.listen_host + ":" +
         std::to_string(config.listen_port);
}

}  // namespace

std::string formatted(const Config& config, const TrustState& trust_state,
                      const std::filesystem::path& folder, std::uint64_t now_s) {
  std::string out = config.name + ", asked at " + places(config, folder) + "\n\n";
  for (const Route& route : config.routes) out += line_of(route);
  out += "  anything else   nobody\n";
  if (config.ssh) {
    out += "  ssh   takes " + config.ssh->action + " on " + config.ssh->resource +
           " beside the certificate\n";
    if (config.socket_file.empty()) out += "  but sshd can't ask: that takes a `socket`\n";
  }
  for (const ssh::PublicKey& root : config.tls_roots)
    out += "  tls   takes the person's own client certificate by " + root.fingerprint() + "\n";
  for (const std::string& note : config.notes) out += "warning: " + note + "\n";
  out += "\n" + attestation::formatted(attestation::lint(trust_state.policy), trust_state.policy) +
         "\n";
  if (!config.needs_bundle) out += "Trust bundles are not checked.\n";
  if (!config.needs_revocation) out += "Nobody can be revoked: there is no revocation list.\n";
  const std::uint64_t until = trust_state.open_until_s();
  if (until <= now_s) {
    out += "Nobody is let in: the trust bundle or the revocation list is missing, or too old.\n";
  } else if (until != std::numeric_limits<std::uint64_t>::max()) {
    out += "In " + std::to_string((until - now_s) / 60) +
           " minutes nobody is let in any more, unless a newer bundle or list comes.\n";
  }
  return out;
}

}  // namespace quorate::gateway
