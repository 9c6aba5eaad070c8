// gateway.toml: what a gateway is called, whose word opens its door, and which request asks for
// what. Read strictly; every error (`configuration`) names the file, the line and what was
// expected.
//
//   name = "https://gw.example.com"      the audience: what an attestation must name, to the letter
//   socket = "/run/quorate-gateway/socket"    where our group may ask; no TLS here
//   listen = "127.0.0.1:8180"            as well, or instead: loopback, or a network of its own
//   policy = "policy.toml"               proto/attestation/policy.h
//   memory = "gateway.db"                paths are relative to this file
//   trusted = ["10.0.0.7", "10.1.0.0/16"]   who may ask on `listen`; loopback if left out
//   certificate_header = "X-Client-Cert" a client certificate that a proxy has seen
//   skew = "60s"
//   not_demanded = ["bundle"]            of `bundle` and `revocation`: what is done without
//
//   [trust]                              docs/protocol/lists-and-bundles.md; unless both are not
//                                        demanded
//   first = "64 hex digits"              SHA-256 of the first bundle
//   folder = "trust"                     or `url`, with `ca_file` for a private web server;
//                                        or `quorum`, a client home whose nodes are asked
//   refresh = "1m"
//
//   [[route]]                            which request asks for what: routes.h
//
//   [[site]]                             where the tokens of `quorate access` count
//   url = "https://git.example.com"
//   bearer = true
//
//   [ssh]                                for sshd: see authorizer.cpp
//   roots = ["ssh-ed25519 AAAA…"]        whose certificates need an attestation beside them
//   resource = "ssh/bastion"             and after it the account: ssh/bastion/root
//   action = "login"
//   audience = "ssh://bastion.example.com"    for `quorate access`; it counts beside `name`
//
//   [tls]                                see proofs.h
//   roots = ["ssh-rsa AAAA…"]            whose client certificates count; left out: anybody's
//
//   [login]  [status]                    sections of those modules, which read them

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/gateway/routes.h"
#include "crypto/base/result.h"
#include "platform/text/settings.h"
#include "proto/attestation/site.h"
#include "proto/encoding/labelled.h"
#include "proto/ssh/network.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::gateway {

struct TrustSettings {
  encoding::Hash first;
  std::string folder;  // this or `url`; with `quorum` it is that home's trust folder
  std::string url;     // ends with a slash
  std::string ca_file;
  std::uint64_t refresh_s = 60;
  std::string quorum;
};

struct SshSettings {
  std::vector<ssh::PublicKey> roots;
  std::string resource;
  std::string action;
  std::string audience;  // may be empty
};

struct Config {
  std::string name;
  std::string socket_file;  // one of the two may be empty
  std::string listen_host;
  std::uint16_t listen_port = 0;
  std::string policy_file;
  std::string memory_file;
  std::vector<ssh::Network> trusted;
  std::string certificate_header;  // lower case; empty: certificates are not looked at
  std::uint64_t skew_s = 60;
  bool needs_bundle = true;
  bool needs_revocation = true;
  std::optional<TrustSettings> trust;
  std::vector<Route> routes;
  std::vector<attestation::Site> bearer_sites;
  std::optional<SshSettings> ssh;
  std::vector<ssh::PublicKey> tls_roots;
  // What may mean something else than it seems to, each with file and line: for whoever starts or
  // checks the gateway.
  std::vector<std::string> notes;
  // For the modules of the same names, which read them and call finish().
  std::optional<settings::Section> login;
  std::optional<settings::Section> status;
  std::map<std::string, std::string> provider_names;  // by URL; whoever reads [login] fills it

  // Whether the word of whoever is at this address counts.
  bool trusts(std::string_view peer) const;
  // find_route() among its own.
  Result<const Route*> route(std::string_view method, std::string_view host,
                             std::string_view path) const;
};

// `file` is what errors call it, and what paths are relative to.
Result<Config> parse(std::string_view text, const std::string& file);

// Texts of gateway.toml. Inside client/gateway only.

inline Result<std::string> some_text(settings::Section& section, std::string_view key) {
  constexpr std::size_t longest = 1024;
  QUORATE_TRY(std::string text, section.text(key));
  if (text.empty() || text.size() > longest) return section.expected(key, "1 to 1,024 characters");
  return text;
}

// A complaint that stops nothing.
inline std::string remark(const settings::Section& section, std::string_view key,
                          std::string_view expectation) {
  return section.expected(key, expectation).value().message;
}

}  // namespace quorate::gateway
