#include "client/gateway/path_readings.h"

#include <algorithm>
#include <vector>

#include "platform/http/message.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"

namespace quorate::gateway {
namespace {

constexpr std::size_t max_readings = 64;
constexpr std::size_t max_readings_size = 4 * http::target_limit;  // strangers cause this work

// As Java's servlets do.
std::string without_parameters(std::string_view path) {
  std::string out;
  for (const std::string_view segment : split(path.substr(1), '/'))
    out.append("/").append(segment.substr(0, segment.find(';')));
  return out;
}

std::string with_single_slashes(std::string path) {
  path.erase(
      std::unique(path.begin(), path.end(), [](char a, char b) { return a == '/' && b == '/'; }),
      path.end());
  return path;
}

// A parser of URLs takes `//a/b` for the path `/b` of the host `a`.
std::string without_authority(const std::string& path) {
  if (!path.starts_with("//")) return path;
  const std::size_t slash = path.find('/', path.find_first_not_of('/'));
  return slash == path.npos ? "/" : path.substr(slash);
}

// Lenient decoders leave a `%` that begins no escape as it is.
std::string with_stray_percents_escaped(std::string_view path) {
  std::string out;
  for (std::size_t i = 0; i < path.size(); ++i) {
    out += path[i];
    if (path[i] == '%' &&
        (i + 2 >= path.size() || hex_value(path[i + 1]) < 0 || hex_value(path[i + 2]) < 0))
      out += "25";
  }
  return out;
}

bool could_mean_anything(std::string_view path) {
  const auto is_dots = [](std::string_view segment) {
    return segment.starts_with('.') && segment.find_first_not_of(". ") == segment.npos;
  };
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7f; };
  // Some servers decode %u002e.
  return std::ranges::any_of(split(path, '/'), is_dots) || std::ranges::any_of(path, is_control) ||
         !utf8::is_valid(path) || in_lower_case(path).find("%u00") != std::string::npos;
}

}  // namespace

std::optional<std::set<std::string>> readings_of(std::string_view written) {
  std::set<std::string> readings;
  std::set<std::string> seen;
  std::size_t size = 0;
  // Each step may follow any other, since several programs may handle the path in turn.
  for (std::vector<std::string> pending = {std::string(written)}; !pending.empty();) {
    const std::string path = std::move(pending.back());
    pending.pop_back();
    if (!seen.insert(path).second) continue;
    size += path.size();
    if (seen.size() > max_readings || size > max_readings_size || could_mean_anything(path))
      return std::nullopt;
    const std::string escaped = with_stray_percents_escaped(path);
    for (const auto& decoded : {http::percent_decode(escaped), http::decode_but_slashes(escaped)}) {
      readings.insert(decoded.value());
      pending.push_back(decoded.value());
    }
    std::ranges::replace(pending.emplace_back(path), '\\', '/');
    pending.insert(pending.end(),
                   {without_parameters(path), with_single_slashes(path), without_authority(path)});
    for (const char end : {';', '?', '#'}) pending.push_back(path.substr(0, path.find(end)));
  }
  return readings;
}

}  // namespace quorate::gateway
