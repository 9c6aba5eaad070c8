#include "client/operations/login/last_login.h"

#include "client/home/file.h"
#include "platform/text/settings.h"

namespace quorate::operations {
namespace {

constexpr std::size_t last_login_limit = std::size_t{64} * 1024;

home::Path last_login_file(const home::Home& home) { return home.folder() / "login.toml"; }

}  // namespace

LastLogin for_issuer(LastLogin last, const std::string& issuer) {
  if (last.issuer == issuer) return last;
  return {.provider = std::move(last.provider),
          .issuer = issuer,
          .names = std::move(last.names),
          .key = std::move(last.key)};
}

Result<LastLogin> load_last_login(const home::Home& home) {
  const home::Path path = last_login_file(home);
  LastLogin last;
  if (!home::is_there(path)) return last;
  QUORATE_TRY(const std::string text, home::read_file(path, last_login_limit));
  QUORATE_TRY(settings::Section file, settings::Section::parse(text, path.string()));
  QUORATE_TRY(last.provider, file.text_or("provider", ""));
  QUORATE_TRY(last.issuer, file.text_or("issuer", ""));
  QUORATE_TRY(last.names.principal, file.text_or("user", ""));
  QUORATE_TRY(last.names.key_id, file.text_or("key_id", ""));
  QUORATE_TRY(last.key, file.text_or("key", ""));
  QUORATE_TRY(last.access.ca_file, file.text_or("ca_file", ""));
  QUORATE_TRY(last.access.client_secret, file.text_or("client_secret", ""));
  if (file.has("port")) {
    QUORATE_TRY(const std::int64_t port, file.integer("port", 1, UINT16_MAX));
    last.access.port = static_cast<std::uint16_t>(port);
  }
  QUORATE_TRY(const std::optional<bool> device_flow, file.truth_if_present("device_flow"));
  last.has_useless_device_flow = !device_flow.value_or(true);
  QUORATE_CHECK(file.finish());
  return last;
}

Status store_last_login(const home::Home& home, const LastLogin& last) {
  std::string text = "# Written by `quorate login`, for the next time. You may delete this file.\n";
  const auto add = [&](const std::string& key, const std::string& value) {
    if (!value.empty()) text += key + " = " + settings::in_quotes(value) + "\n";
  };
  add("provider", last.provider);
  add("issuer", last.issuer);
  add("user", last.names.principal);
  add("key_id", last.names.key_id);
  add("key", last.key);
  add("ca_file", last.access.ca_file);
  add("client_secret", last.access.client_secret);
  if (last.access.port != usual_login_port)
    text += "port = " + std::to_string(last.access.port) + "\n";
  if (last.has_useless_device_flow) text += "device_flow = false\n";
  return home::write_file(last_login_file(home), text, 0600, home::Existing::replace);
}

}  // namespace quorate::operations
