#include "client/home/home.h"

#include <cstdlib>

#include "client/home/defaults.h"
#include "client/home/file.h"

namespace quorate::home {

namespace {

std::optional<std::string> variable(const char* name) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): read before there is a second thread; nobody sets any
  const char* value = std::getenv(name);
  if (value == nullptr || *value == '\0') return std::nullopt;
  return value;
}

// `usual` may be in an agent or on a token: then only its public half is here.
Result<Path> key(const std::optional<Path>& option, const Path& usual, std::string_view what,
                 std::string_view option_name, std::string_view default_name) {
  if (option) {
    if (is_there(*option)) return *option;
    return fail(Code::configuration, "there is no key file " + option->string());
  }
  Path public_half = usual;
  public_half += ".pub";
  if (is_there(usual)) return usual;
  if (is_there(public_half)) return public_half;
  return fail(Code::configuration,
              "there is no key to " + std::string(what) + " at " + usual.string() +
                  "; make one with `ssh-keygen -t ed25519 -f " + usual.string() +
                  "`, or name yours with " + std::string(option_name) +
                  ", or for good with `quorate defaults " + std::string(default_name) + "=FILE`");
}

Result<Defaults> defaults_unless(const std::optional<Path>& option, const Home& home) {
  if (option) return Defaults{};
  return load_defaults(home);
}

}  // namespace

Environment Environment::of_process() {
  return {variable("QUORATE_HOME"), variable("XDG_CONFIG_HOME"), variable("HOME")};
}

Result<Home> Home::locate(const std::optional<Path>& option, const Environment& environment) {
  const auto is_set = [](const std::optional<std::string>& value) {
    return value && !value->empty();
  };
  if (option) return Home(*option);
  if (is_set(environment.quorate_home)) return Home(Path(*environment.quorate_home));
  // XDG: a path that is not absolute is to be ignored.
  if (is_set(environment.xdg_config_home) && Path(*environment.xdg_config_home).is_absolute()) {
    return Home(Path(*environment.xdg_config_home) / "quorate");
  }
  if (is_set(environment.home)) return Home(Path(*environment.home) / ".config" / "quorate");
  return fail(Code::configuration,
              "the client's home folder is not set: give --home, or set QUORATE_HOME");
}

Result<Path> Home::requester_key(const std::optional<Path>& option) const {
  QUORATE_TRY(const Defaults set, defaults_unless(option, *this));
  return key(option, set.key.value_or(folder_ / "requester"), "ask with", "--key", "key");
}

Result<Path> Home::approver_key(const std::optional<Path>& option) const {
  QUORATE_TRY(const Defaults set, defaults_unless(option, *this));
  const Path own = folder_ / "approver";
  const bool has_own = is_there(own) || is_there(own.string() + ".pub");
  const Path usual = has_own ? own : set.key.value_or(folder_ / "requester");
  return key(option, set.approver_key.value_or(usual), "approve with", "--key", "approver_key");
}

Result<Path> Home::administrator_key(const std::optional<Path>& option) const {
  QUORATE_TRY(const Defaults set, defaults_unless(option, *this));
  return key(option, set.admin_key.value_or(folder_ / "admin"), "sign proposals with",
             "--admin-key", "admin_key");
}

}  // namespace quorate::home
