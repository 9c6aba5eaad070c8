#include "client/cli/wrapper/gpg_call.h"

#include <algorithm>

#include "platform/text/lower_case.h"
#include "platform/text/split.h"
#include "proto/release/lines.h"

namespace quorate::wrapper {

namespace {

bool is_among(std::string_view option, std::string_view options) {
  return std::ranges::count(split(options, ' '), option) > 0;
}

// About gpg's own keys and terminal, or what the root's purpose decides.
constexpr std::string_view idle_flags =
    "-q -t -v --batch --no-batch --quiet --verbose --no-verbose --no-tty --no-greeting "
    "--no-secmem-warning --no-permission-warning "
    "--no-options --no-default-keyring --no-auto-check-trustdb --use-agent --no-use-agent "
    "--textmode --no-emit-version --no-comments --utf8-strings";
constexpr std::string_view idle_values =
    "--digest-algo --personal-digest-preferences --homedir --keyring --secret-keyring "
    "--keyid-format --pinentry-mode --passphrase --passphrase-file";
constexpr std::string_view used_values = "-u --local-user --default-key -o --output --status-fd";

bool takes_value(std::string_view option) {
  return is_among(option, idle_values) || is_among(option, used_values);
}

std::string key_named(std::string_view text) {
  release::skip(text, "0x");
  std::string digits = in_upper_case(text);
  std::erase(digits, ' ');
  if (digits.ends_with('!')) digits.pop_back();
  return digits;
}

void take(GpgCall& call, const std::string& option, const std::string& value) {
  using Form = GpgCall::Form;
  if (is_among(option, "-s --sign")) {
    call.form = std::max(call.form, Form::message);
  } else if (is_among(option, "-b --detach-sign --detach-sig --detach")) {
    call.form = Form::detached;
  } else if (is_among(option, "--clearsign --clear-sign")) {
    call.form = Form::clear;
  } else if (is_among(option, "-a --armor --armour --no-armor --no-armour")) {
    call.is_armoured = !option.starts_with("--no");
  } else if (is_among(option, "-u --local-user")) {
    call.keys.push_back(key_named(value));
  } else if (option == "--default-key") {
    call.default_key = key_named(value);
  } else if (is_among(option, "-o --output")) {
    call.output = value;
  } else if (option == "--status-fd") {
    call.status_fd = value;
  } else if (option == "--yes") {
    call.overwrites = true;
  } else if (!is_among(option, idle_flags) && !is_among(option, idle_values)) {
    call.unknown.push_back(option);
  }
}

}  // namespace

GpgCall parse_gpg_call(const std::vector<std::string>& words) {
  GpgCall call;
  bool has_options = true;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    const auto next = [&] { return i + 1 < words.size() ? words[++i] : ""; };
    if (!has_options || word.size() < 2 || word[0] != '-') {
      call.files.push_back(word);
    } else if (word == "--") {
      has_options = false;
    } else if (word[1] == '-') {
      const std::string option = word.substr(0, word.find('='));
      take(call, option,
           option != word        ? word.substr(option.size() + 1)
           : takes_value(option) ? next()
                                 : "");
    } else {
      for (std::size_t at = 1; at < word.size(); ++at) {
        const std::string option = {'-', word[at]};
        if (takes_value(option)) {
          take(call, option, at + 1 < word.size() ? word.substr(at + 1) : next());
          break;
        }
        take(call, option, "");
      }
    }
  }
  if (call.keys.empty() && !call.default_key.empty()) call.keys = {call.default_key};
  return call;
}

}  // namespace quorate::wrapper
