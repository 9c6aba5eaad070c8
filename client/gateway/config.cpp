#include "client/gateway/config.h"

#include <algorithm>
#include <utility>

#include "crypto/base/hex.h"
#include "platform/http/message.h"
#include "platform/text/address.h"
#include "platform/text/strings.h"
#include "proto/attestation/verify.h"
#include "proto/ssh/key_text.h"

namespace quorate::gateway {
namespace {

using settings::Section;

constexpr std::uint64_t max_refresh_s = 86'400;

// Where it is asked: at one place, or at both.
Status read_listen(Section& file, Config& config) {
  QUORATE_TRY(config.socket_file, file.text_or("socket", ""));
  if (!file.has("listen")) {
    if (!config.socket_file.empty()) return Done{};
    return file.wrong(
        "expected `socket`, a file, or `listen`, HOST:PORT: where the gateway listens");
  }
  QUORATE_TRY(const settings::Address address,
              file.address("listen", "127.0.0.1:8180", settings::Brackets::may_be_missing));
  config.listen_host = address.host;
  config.listen_port = address.port;
  return Done{};
}

Status read_trusted(Section& file, Config& config) {
  QUORATE_TRY(std::vector<settings::Item> items, file.items("trusted"));
  if (!file.has("trusted")) items = {{"127.0.0.0/8", 0}, {"::1/128", 0}};
  for (const settings::Item& item : items) {
    const Result<ssh::Network> network = ssh::Network::read(item.text);
    if (!network) {
      return file.expected("trusted", item, "addresses and networks; " + network.error().message);
    }
    config.trusted.push_back(*network);
  }
  if (items.empty() && config.listen_port != 0) {
    config.notes.push_back(remark(file, "trusted",
                                  "the callers that may use `listen`; an empty list allows nobody, "
                                  "and without the key only this machine may"));
  }
  return Done{};
}

// In this header a proxy puts the client's own certificate, of which TLS has proved the key.
Status read_certificate_header(Section& file, Config& config) {
  QUORATE_TRY(std::string header, file.text_or("certificate_header", ""));
  config.certificate_header = in_lower_case(header);
  const std::string& name = config.certificate_header;
  const bool is_name = std::ranges::all_of(
      name, [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-'; });
  if (!is_name) return file.expected("certificate_header", "a header's name");
  if (name == "client-cert-chain") {
    config.notes.push_back(
        remark(file, "certificate_header",
               "\"client-cert\": the chain header of RFC 9440 is refused, because "
               "the client did not prove that it holds those keys"));
  }
  return Done{};
}

Status read_not_demanded(Section& file, Config& config) {
  QUORATE_TRY(const std::vector<settings::Item> items, file.items("not_demanded"));
  for (const settings::Item& item : items) {
    if (item.text == "bundle") {
      config.needs_bundle = false;
    } else if (item.text == "revocation") {
      config.needs_revocation = false;
    } else {
      return file.expected_keyword("not_demanded", item, {"bundle", "revocation"});
    }
  }
  return Done{};
}

Status read_trust(Section& file, Config& config) {
  if (!file.has("trust")) {
    if (!config.needs_bundle && !config.needs_revocation) return Done{};
    return file.wrong(
        "expected [trust], with the first trust bundle's hash and where bundles and revocation "
        "lists"
        " are; or not_demanded = [\"bundle\", \"revocation\"], to do without them");
  }
  QUORATE_TRY(Section section, file.section("trust"));
  TrustSettings trust;
  QUORATE_TRY(const std::string first, section.text("first"));
  const auto hash = from_hex_exactly<32>(first);
  if (!hash) return section.expected("first", "64 hex digits: the SHA-256 of the first bundle");
  trust.first = *hash;
  QUORATE_TRY(trust.folder, section.text_or("folder", ""));
  QUORATE_TRY(trust.url, section.text_or("url", ""));
  QUORATE_TRY(trust.ca_file, section.text_or("ca_file", ""));
  QUORATE_TRY(trust.quorum, section.text_or("quorum", ""));
  if (int{!trust.folder.empty()} + int{!trust.url.empty()} + int{!trust.quorum.empty()} != 1) {
    return section.wrong("expected either `folder` or `url`, or else `quorum`");
  }
  if (!trust.quorum.empty()) trust.folder = trust.quorum + "/trust";
  if (!trust.url.empty() && !trust.url.starts_with("https://")) {
    return section.expected("url", "the https URL of a folder");
  }
  if (!trust.url.empty() && !trust.url.ends_with('/')) trust.url += '/';
  QUORATE_TRY(trust.refresh_s, section.duration_s_or("refresh", 60));
  if (trust.refresh_s == 0 || trust.refresh_s > max_refresh_s) {
    return section.expected("refresh", "a duration from 1s to 1d");
  }
  if (!trust.quorum.empty() && trust.refresh_s > statement::longest_access_s / 4)
    return section.expected("refresh",
                            "at most 15m, since the nodes' confirmation is valid for an hour");
  QUORATE_CHECK(section.finish());
  config.trust = std::move(trust);
  return Done{};
}

// Beside routes for one host, a route for any is what a foreign name in the request would choose.
Status read_routes(Section& file, Config& config) {
  QUORATE_TRY(std::vector<Section> routes, file.sections("route"));
  for (Section& section : routes) {
    QUORATE_TRY(Route route, read_route(section, config.notes));
    if (!config.routes.empty() &&
        config.routes.front().host.has_value() != route.host.has_value()) {
      return section.wrong("expected `host` in every [[route]], or in none");
    }
    config.routes.push_back(std::move(route));
  }
  return Done{};
}

Result<std::vector<ssh::PublicKey>> read_root_keys(Section& section) {
  std::vector<ssh::PublicKey> keys;
  QUORATE_TRY(const std::vector<settings::Item> roots, section.items("roots"));
  for (const settings::Item& item : roots) {
    const auto key = ssh::read_key(item.text);
    if (!key) {
      return section.expected(
          "roots", item,
          "what `quorate root show NAME --format ssh` prints (" + key.error().message + ")");
    }
    keys.push_back(*key);
  }
  if (keys.empty()) return section.expected("roots", "at least one root's public key");
  return keys;
}

Status read_tls(Section& file, Config& config) {
  if (!file.has("tls")) return Done{};
  QUORATE_TRY(Section section, file.section("tls"));
  QUORATE_TRY(config.tls_roots, read_root_keys(section));
  if (config.certificate_header.empty())
    config.notes.push_back(remark(
        section, "roots",
        "`certificate_header` with [tls]: without it the proxy can't pass on a certificate"));
  return section.finish();
}

Status read_bearer_sites(Section& file, Config& config) {
  QUORATE_TRY(std::vector<Section> sections, file.sections("site"));
  for (Section& section : sections) {
    QUORATE_TRY(const std::string url, section.text("url"));
    const auto site = attestation::parse_site(url);
    if (!site || site->is_ssh())
      return section.expected("url", "https://HOST or https://HOST:PORT (http only on loopback)");
    if (site->url == config.name)
      return section.expected(
          "url", "a value other than the gateway's `name`, which is accepted at all of its sites");
    QUORATE_TRY(const bool takes_tokens, section.truth_or("bearer", false));
    QUORATE_CHECK(section.finish());
    // Some proxies pass on whatever port a visitor writes into `Host`.
    if (takes_tokens && std::ranges::count(config.bearer_sites, site->host_name(),
                                           &attestation::Site::host_name) > 0)
      return section.expected(
          "url", "a host that no other [[site]] has: tokens can't be restricted to a port");
    if (takes_tokens) config.bearer_sites.push_back(*site);
  }
  return Done{};
}

Status read_ssh(Section& file, Config& config) {
  if (!file.has("ssh")) return Done{};
  QUORATE_TRY(Section section, file.section("ssh"));
  SshSettings settings;
  QUORATE_TRY(settings.roots, read_root_keys(section));
  QUORATE_TRY(settings.resource, some_text(section, "resource"));
  if (settings.resource.ends_with('/')) {
    config.notes.push_back(remark(section, "resource",
                                  "no trailing slash: the attestation would have to name " +
                                      settings.resource + "/ACCOUNT, with a double slash"));
  }
  QUORATE_TRY(settings.action, some_text(section, "action"));
  if (section.has("audience")) {
    QUORATE_TRY(const std::string url, section.text("audience"));
    const auto site = attestation::parse_site(url);
    if (!site || !site->is_ssh()) return section.expected("audience", "ssh://HOST");
    settings.audience = site->url;
  }
  QUORATE_CHECK(section.finish());
  config.ssh = std::move(settings);
  return Done{};
}

// For another module to read, where it is there.
Status leave(Section& file, std::string_view key, std::optional<Section>& destination) {
  if (!file.has(key)) return Done{};
  QUORATE_TRY(Section section, file.section(key));
  destination.emplace(std::move(section));
  return Done{};
}

}  // namespace

bool Config::trusts(std::string_view peer) const {
  if (peer == http::local_peer) return true;  // whom the socket's file let in
  const Result<ssh::Network> address = ssh::Network::read(peer);
  return address && std::any_of(trusted.begin(), trusted.end(), [&](const ssh::Network& network) {
           return network.contains(*address);
         });
}

Result<const Route*> Config::route(std::string_view method, std::string_view host,
                                   std::string_view path) const {
  return find_route(routes, method, host, path);
}

Result<Config> parse(std::string_view text, const std::string& file_name) {
  QUORATE_TRY(Section file, Section::parse(text, file_name));
  Config config;
  QUORATE_TRY(config.name, some_text(file, "name"));
  QUORATE_CHECK(read_listen(file, config));
  QUORATE_TRY(config.policy_file, some_text(file, "policy"));
  QUORATE_TRY(config.memory_file, some_text(file, "memory"));
  if (config.memory_file == ":memory:") {
    // SQLite would take that at its word, and forget with a restart what was used once.
    config.memory_file = "./:memory:";
    config.notes.push_back(
        remark(file, "memory",
               "a file name; `:memory:` would be a file too, not SQLite's in-memory database"));
  }
  QUORATE_CHECK(read_trusted(file, config));
  QUORATE_CHECK(read_certificate_header(file, config));
  QUORATE_TRY(config.skew_s, file.duration_s_or("skew", 60));
  if (config.skew_s > attestation::max_skew_s) return file.expected("skew", "at most 5m");
  QUORATE_CHECK(read_not_demanded(file, config));
  QUORATE_CHECK(read_trust(file, config));
  QUORATE_CHECK(read_routes(file, config));
  for (std::string& note : notes_on(config.routes, file_name)) {
    config.notes.push_back(std::move(note));
  }
  QUORATE_CHECK(read_bearer_sites(file, config));
  QUORATE_CHECK(read_ssh(file, config));
  QUORATE_CHECK(read_tls(file, config));
  QUORATE_CHECK(leave(file, "login", config.login));
  QUORATE_CHECK(leave(file, "status", config.status));
  QUORATE_CHECK(file.finish());
  return config;
}

}  // namespace quorate::gateway
