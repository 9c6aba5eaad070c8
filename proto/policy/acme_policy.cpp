#include "proto/policy/acme_policy.h"

#include "proto/policy/sections.h"

namespace quorate::policy {

using settings::in_quotes;

namespace {

bool is_ip_address(const std::string& host) {
  return host.find(':') != std::string::npos ||
         host.find_first_not_of("0123456789.") == std::string::npos;
}

std::string x509_profile(const std::string& name, const std::string& root) {
  return "[[profile]]\nname = " + in_quotes(name) + "\nroot = " + in_quotes(root) +
         "\nstatement = \"x509\"\n";
}

std::string usual_pattern(const std::string& host) {
  if (is_ip_address(host)) return "**.internal";
  const std::size_t dot = host.find('.');
  return dot == std::string::npos ? host : "**" + host.substr(dot);
}

}  // namespace

std::string front_end_profile(const AcmeSettings& acme) {
  const bool is_ipv6 = acme.host.find(':') != std::string::npos;
  const std::string allowed = is_ip_address(acme.host)
                                  ? "ip = " + toml_list({acme.host + (is_ipv6 ? "/128" : "/32")})
                                  : "dns = " + toml_list({acme.host});
  return x509_profile(acme.name, acme.root) + "requester = { groups = " + toml_list({acme.name}) +
         " }\nx509 = { usages = [\"server\"], " + allowed +
         ", max_validity = \"31d\" }\nlimits = { per_requester = \"50/1d\" }\n";
}

std::string orders_profile(const AcmeSettings& acme) {
  return x509_profile(acme.profile, acme.root) + "x509 = { usages = [\"server\"], dns = " +
         toml_list(acme.dns.empty() ? std::vector{usual_pattern(acme.host)} : acme.dns) +
         ", max_validity = \"90d\" }\nacme = { accounts = \"any\"" +
         (acme.identity.empty() ? "" : ", identity = " + in_quotes(acme.identity)) + " }\n";
}

std::string renewal_profile(const std::string& root, const std::vector<std::string>& front_ends) {
  return "[[profile]]\nname = \"renew-the-list\"\nroot = " + in_quotes(root) +
         "\nstatement = \"revocation\"\nrequester = { groups = [\"timers\"] }\n"
         "revocation = { adds = \"x509\", front_ends = " +
         toml_list(front_ends) + " }\n";
}

std::vector<std::string> front_ends_in(std::string_view policy) {
  std::set<std::string> all;
  for (const SectionText& text : split_sections(policy)) {
    Result<settings::Section> section = text.parse();
    if (section) section = section->section("revocation");
    if (!section) continue;
    if (const auto urls = section->texts("front_ends")) all.insert(urls->begin(), urls->end());
  }
  return {all.begin(), all.end()};
}

}  // namespace quorate::policy
