// What `quorate-gateway init` has been told and has learned, and the files that follow from it.

#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "proto/policy/gateway_policy.h"

namespace quorate::gateway {

struct SiteSetup {
  std::string app;  // HOST:PORT; empty for SSH
  std::string tls_certificate;
  std::string tls_key;
};

struct QuorumSetup {
  std::string name;
  std::string key;  // of its access root, in hex
};

// Kept in gateway-init.json, so that a later run needs only what is new.
struct Setup {
  std::string name;
  std::string proxy;
  std::map<std::string, SiteSetup> sites;  // by URL
  std::string group;
  std::string issuer_url;
  std::string client_id;
  std::vector<std::string> claims;
  std::vector<std::string> email_domains;
  std::vector<std::string> scopes;
  // Learned from the nodes.
  std::vector<QuorumSetup> quorums;
  std::string first_bundle;  // SHA-256, in hex
  std::string root;          // the bundle's name for the first quorum's access root
  std::string issuer_name;
  std::vector<std::string> ssh_roots;
};

// As the package has them.
struct GatewayPaths {
  std::filesystem::path top;
  std::filesystem::path settings = top / "etc/quorate";
  std::filesystem::path state = top / "var/lib/quorate-gateway";
  std::filesystem::path socket = top / "run/quorate-gateway/socket";
  std::filesystem::path setup = settings / "gateway-init.json";
  std::filesystem::path secret = settings / "gateway.secret";
};

struct GeneratedFile {
  std::filesystem::path path;
  std::string text;
};

std::vector<std::string> proxy_names();
// gateway.toml, the policy, and then the proxy's files. `sites` are those of `setup`.
std::vector<GeneratedFile> files_of(const Setup& setup, const std::vector<attestation::Site>& sites,
                                    const GatewayPaths& paths);

}  // namespace quorate::gateway
