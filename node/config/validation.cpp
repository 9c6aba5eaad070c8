#include "node/config/validation.h"

#include <algorithm>

namespace quorate::config {

namespace {

constexpr std::size_t networks_limit = 1024;

template <typename T>
Result<std::vector<T>> read_parsed(settings::Section& section, std::string_view key,
                                   std::string_view what, std::size_t most,
                                   Result<T> (*parse_one)(std::string_view)) {
  QUORATE_TRY(const std::vector<settings::Item> items, section.items(key));
  if (items.size() > most)
    return section.expected(key, "at most " + std::to_string(most) + " entries");
  std::vector<T> out;
  for (const settings::Item& item : items) {
    Result<T> one = parse_one(item.text);
    if (!one)
      return section.expected(key, item, std::string(what) + " (" + one.error().message + ")");
    out.push_back(*std::move(one));
  }
  return out;
}

Result<std::vector<probe::Zone>> read_zones(settings::Section& parent) {
  std::vector<probe::Zone> zones;
  if (!parent.has("zones")) return zones;
  QUORATE_TRY(settings::Section section, parent.section("zones"));
  const std::vector<std::string> keys = section.keys();
  if (keys.size() > probe::zones_limit)
    return parent.expected("zones", "at most " + std::to_string(probe::zones_limit) + " zones");
  for (const std::string& key : keys) {
    Result<std::string> zone = validation::parse_zone(key);
    if (!zone) return section.expected(key, "a zone (" + zone.error().message + ")");
    if (std::ranges::count(zones, *zone, &probe::Zone::name) > 0)
      return section.expected(key, "each zone once");
    QUORATE_TRY(
        std::vector<probe::Endpoint> servers,
        read_parsed(section, key, "addresses", probe::servers_limit, validation::parse_server));
    if (servers.empty()) return section.expected(key, "the address of at least one server");
    zones.push_back({*std::move(zone), std::move(servers)});
  }
  return zones;
}

Result<std::uint16_t> read_port(settings::Section& section, std::string_view key,
                                std::uint16_t otherwise) {
  if (!section.has(key)) return otherwise;
  QUORATE_TRY(const std::int64_t port, section.integer(key, 1, UINT16_MAX));
  return static_cast<std::uint16_t>(port);
}

// An empty `anchors` would turn DNSSEC off without a word.
Result<std::string> read_path_or(settings::Section& section, std::string_view key,
                                 std::string_view otherwise) {
  QUORATE_TRY(std::string path, section.text_or(key, otherwise));
  if ((path.empty() && section.has(key)) || path.find('\0') != std::string::npos)
    return section.expected(key, "a path");
  return path;
}

}  // namespace

Status read_validation(settings::Section& file, NodeConfig& config) {
  if (!file.has("validation")) return Done{};
  QUORATE_TRY(settings::Section section, file.section("validation"));
  validation::Settings read;
  QUORATE_TRY(read.dns.resolvers, read_parsed(section, "resolvers", "addresses",
                                              probe::servers_limit, validation::parse_server));
  QUORATE_TRY(read.dns.zones, read_zones(section));
  QUORATE_TRY(config.anchors_file, read_path_or(section, "anchors", ""));
  QUORATE_TRY(read.dns.unsigned_zones, read_parsed(section, "unsigned", "zones",
                                                   probe::unsigned_limit, validation::parse_zone));
  QUORATE_TRY(read.reach,
              read_parsed(section, "reach", "networks", networks_limit, validation::parse_network));
  QUORATE_TRY(read.prober,
              read_path_or(section, "prober", validation::default_prober(config.name)));
  QUORATE_TRY(read.http_port, read_port(section, "http_port", read.http_port));
  QUORATE_TRY(read.tls_port, read_port(section, "tls_port", read.tls_port));
  QUORATE_TRY(const auto ports, section.integers("redirect_ports", 1, UINT16_MAX));
  for (const std::int64_t port : ports)
    read.redirect_ports.push_back(static_cast<std::uint16_t>(port));
  QUORATE_CHECK(section.finish());
  if (const Status usable = validation::check(read); !usable)
    return section.wrong(usable.error().message);
  config.validation_as_read = read;
  config.validation = std::move(read);
  return Done{};
}

}  // namespace quorate::config
