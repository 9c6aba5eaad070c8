#include "client/gateway/server/init/files.h"

#include <algorithm>

#include "platform/text/strings.h"
#include "proto/attestation/policy.h"
#include "proto/policy/login_policy.h"
#include "proto/policy/sections.h"
#include "proxy_examples.h"

namespace quorate::gateway {
namespace {

using attestation::Site;
using policy::toml_list;
using settings::in_quotes;

std::string_view example_of(const Setup& setup) {
  const auto found = std::ranges::find(proxy_examples, setup.proxy, &ProxyExample::proxy);
  return found == proxy_examples.end() ? "" : found->text;
}

// Behind these proxies applications see the cookie.
const char* login_lifetime(const Setup& setup) {
  return setup.proxy == "traefik" || setup.proxy == "ingress-nginx" ? "1h" : "12h";
}

std::string key_line(const std::string& key, const std::string& text) {
  return key + " = " + in_quotes(text) + "\n";
}

std::string login_section(const Setup& setup, const std::vector<std::string>& urls,
                          const GatewayPaths& paths) {
  std::vector<std::string> homes;
  homes.reserve(setup.quorums.size());
  for (const QuorumSetup& quorum : setup.quorums) homes.push_back(paths.state / quorum.name);
  std::vector<std::string> scopes = setup.scopes;
  scopes.insert(scopes.begin(), "email");
  return "\n[login]\n" + key_line("provider", setup.issuer_name) +
         key_line("label", std::string(split(setup.issuer_url, '/').at(2))) +
         key_line("url", setup.issuer_url) + key_line("client_id", setup.client_id) +
         key_line("secret_file", paths.secret) + policy::default_algorithms +
         "scopes = " + toml_list(scopes) + "\nemail_domains = " + toml_list(setup.email_domains) +
         "\nsites = " + toml_list(urls) + "\nquorums = " + toml_list(homes) + "\n" +
         key_line("life", login_lifetime(setup));
}

std::string settings_text(const Setup& setup, const std::vector<Site>& sites,
                          const GatewayPaths& paths) {
  const bool is_trial = setup.proxy == "none";
  std::string text =
      key_line("name", setup.name) +
      (is_trial ? key_line("listen", sites.front().host) : key_line("socket", paths.socket));
  if (!is_trial && example_of(setup).find(":8180") != std::string_view::npos)
    text += key_line("listen", "127.0.0.1:8180");
  text += key_line("policy", "gateway-policy.toml") +
          key_line("memory", paths.state / "memory.db") + "\n[trust]\n" +
          key_line("first", setup.first_bundle) +
          key_line("quorum", paths.state / setup.quorums.front().name) +
          key_line("refresh", is_trial ? "2s" : "1m");
  std::vector<std::string> web_urls;
  for (const Site& site : sites) {
    const std::string permission = key_line("resource", policy::resource_of(site)) +
                                   key_line("action", policy::action_of(site));
    if (site.is_ssh()) {
      text += "\n[ssh]\nroots = " + toml_list(setup.ssh_roots) + "\n" +
              key_line("audience", site.url) + permission;
      continue;
    }
    web_urls.push_back(site.url);
    text +=
        "\n[[route]]\n" + key_line("host", site.host_name()) + key_line("path", "/*") + permission;
    if (!setup.group.empty())
      text += "\n[[site]]\n" + key_line("url", site.url) + "bearer = true\n";
  }
  return setup.issuer_url.empty() || web_urls.empty()
             ? text
             : text + login_section(setup, web_urls, paths);
}

// With several quorums it lists their keys, or the first one's bundle could replace the others.
std::string policy_text(const Setup& setup) {
  std::vector<std::string> names;
  std::string roots;
  for (const QuorumSetup& quorum : setup.quorums) {
    names.push_back(quorum.name);
    roots += attestation::root_section(quorum.name, quorum.key);
  }
  const bool is_alone = names.size() == 1;
  return "[require]\n" + key_line("rule", is_alone ? setup.root : joined(names, " and ")) +
         key_line("login_life", login_lifetime(setup)) + (is_alone ? "" : roots);
}

std::string filled_in(std::string_view example, const Setup& setup, const Site& site,
                      const GatewayPaths& paths) {
  std::string text;
  for (const std::string_view line : split(example, '\n')) {
    const std::size_t begin = text.size();
    text.append(line).append("\n");
    if (!setup.group.empty() && line.ends_with("  # bearer")) text.erase(text.find('#', begin), 1);
  }
  const SiteSetup& own = setup.sites.at(site.url);
  // No route leads to the application of a host that has only SSH.
  const std::string app = own.app.empty() ? "127.0.0.1:9" : own.app;
  const std::size_t colon = app.rfind(':');
  const std::string name = site.host_name();
  if (name != site.host) {
    const std::string port = site.host.substr(name.size() + 1);
    for (const char* before : {"listen ", "port_value: ", "bind :", "wiki.example.com:"})
      replace_all(text, before + std::string("443"), before + port);
    replace_all(text, "set $site $host;", "set $site $host:$server_port;");
    replace_all(text, "\nwiki.example.com {", "\nwiki.example.com:" + port + " {");
  }
  replace_all(text, "wiki.example.com", name);
  if (!own.tls_key.empty()) {
    replace_all(text, "/etc/ssl/certs/" + name + ".pem", own.tls_certificate);
    replace_all(text, "/etc/ssl/private/" + name + ".key", own.tls_key);
    replace_all(text, "\n" + site.host + " {",
                "\n" + site.host + " {\n\ttls " + own.tls_certificate + " " + own.tls_key);
  }
  replace_all(text, "127.0.0.1:8080", app);
  replace_all(text, "127.0.0.1, port_value: 8080",
              app.substr(0, colon) + ", port_value: " + app.substr(colon + 1));
  replace_all(text, "/run/quorate-gateway/socket", paths.socket.string());
  return text;
}

}  // namespace

std::vector<std::string> proxy_names() {
  std::vector<std::string> names = {"none"};
  for (const ProxyExample& example : proxy_examples) names.emplace_back(example.proxy);
  return names;
}

std::vector<GeneratedFile> files_of(const Setup& setup, const std::vector<Site>& sites,
                                    const GatewayPaths& paths) {
  std::vector<GeneratedFile> files = {
      {paths.settings / "gateway.toml", settings_text(setup, sites, paths)},
      {paths.settings / "gateway-policy.toml", policy_text(setup)}};
  std::string_view example = example_of(setup);
  if (example.empty()) return files;
  if (setup.proxy == "nginx") {
    // Without the default server, which another file may have. Each site checks its own name.
    const std::size_t begin = example.find("\nupstream ");
    files.push_back({paths.top / "etc/nginx/conf.d/quorate.conf",
                     filled_in(example.substr(begin, example.find("\n# Whoever calls us") - begin),
                               setup, sites.front(), paths)});
    example.remove_prefix(example.rfind("\nserver {"));
  } else if (setup.proxy == "caddy") {
    files.push_back({paths.top / "etc/caddy/quorate.caddy", ""});
  }
  const bool has_one_file = files.size() == 3;
  const std::string extension(
      std::ranges::find(proxy_examples, setup.proxy, &ProxyExample::proxy)->extension);
  for (const Site& site : sites) {
    if (site.is_ssh() && setup.sites.contains(site.web_url())) continue;
    if (!has_one_file)
      files.push_back({paths.settings / (setup.proxy + "-" + site.host_name() + extension), ""});
    files.back().text += filled_in(example, setup, site, paths);
  }
  return files;
}

}  // namespace quorate::gateway
