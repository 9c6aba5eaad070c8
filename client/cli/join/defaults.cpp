// quorate defaults: shows and changes what commands take where no option says it.

#include <algorithm>

#include "client/cli/join/join.h"
#include "client/operations/join/set_defaults.h"
#include "platform/text/utf8.h"

namespace quorate::cli {
namespace {

CommandResult<Exit> run_defaults(const std::vector<std::string>& assignments, const Common& common,
                                 const Console& console) {
  std::vector<home::DefaultChange> changes;
  for (const std::string& one : assignments) {
    const std::size_t sign = one.find('=');
    if (sign == std::string::npos) {
      return usage("expected KEY=VALUE, not " + utf8::printable(one),
                   "`quorate defaults` lists the keys; KEY= unsets one");
    }
    changes.push_back({one.substr(0, sign), one.substr(sign + 1)});
  }
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  QUORATE_TRY(const home::Defaults now, set_defaults(home, changes));

  constexpr std::size_t key_width = 19;
  std::string text;
  Json values = Json::object();
  for (const home::DefaultKey& one : home::default_keys()) {
    const std::string value = value_of(now, one.key);
    if (!value.empty()) values[std::string(one.key)] = value;
    const auto is_its = [&](const home::DefaultChange& change) { return change.key == one.key; };
    if (!changes.empty() && std::ranges::none_of(changes, is_its)) continue;
    text += padded(one.key, key_width) +
            (value.empty() ? "(not set: " + std::string(one.what) + ")" : utf8::printable(value)) +
            "\n";
  }
  console.result(text, {{"file", home.defaults().string()}, {"defaults", values}});
  return Exit::done;
}

}  // namespace

void add_defaults(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "defaults", "Show or change what commands take where no option says it",
      "  quorate defaults\n"
      "  quorate defaults ssh_user_root=ssh-users principals=bob,deploy ssh_user_validity=+8h\n"
      "  quorate defaults principals=            unsets it");
  auto& assignments = bind_command(command, chosen, run_defaults, Nodes::home);
  add_places(command, {"CHANGE", "KEY=VALUE sets a default, and KEY= unsets it"}, assignments);
}

}  // namespace quorate::cli
