#include "client/operations/join/set_defaults.h"

#include "client/operations/base/validity.h"
#include "platform/text/utf8.h"

namespace quorate::operations {
namespace {

CommandResult<std::string> key_file_to_store(const home::Home& home, const std::string& typed) {
  // Not every shell expands the ~ of key=~/.ssh/id_ed25519, and the file may have it.
  const std::optional<std::string> user = home::Environment::of_process().home;
  const bool is_users = user && typed.starts_with("~/");
  const Path file = is_users ? Path(*user) / typed.substr(2) : Path(typed);
  if (!home::is_there(file)) {
    return usage("there is no key file " + utf8::printable(typed),
                 "name a private key, or the .pub file of one that an agent holds");
  }
  if (is_users) return typed;
  std::error_code failed;
  const Path whole = std::filesystem::absolute(file, failed);
  if (failed) return command_error(Error{Code::io, "can't tell the working directory"});
  const bool is_in_home = std::filesystem::equivalent(whole.parent_path(), home.folder(), failed);
  return (is_in_home ? whole.filename() : whole).string();
}

Status check_default_validity(const home::DefaultChange& change) {
  if (change.key == "x509_validity") {
    QUORATE_CHECK(x509_validity(change.value, now_s()));
  } else if (change.key == "ssh_user_validity" || change.key == "ssh_host_validity") {
    QUORATE_CHECK(parse_certificate_validity(change.value, now_s()));
  }
  return Done{};
}

}  // namespace

CommandResult<home::Defaults> set_defaults(const home::Home& home,
                                           std::vector<home::DefaultChange> changes) {
  for (home::DefaultChange& change : changes) {
    if (change.value.empty()) continue;
    QUORATE_CHECK(check_default_validity(change));
    if (change.key == "key" || change.key == "admin_key" || change.key == "approver_key") {
      QUORATE_TRY(change.value, key_file_to_store(home, change.value));
    }
  }
  if (!changes.empty()) {
    if (Status changed = home::change_defaults(home, changes); !changed)
      return command_error(std::move(changed).error(), "`quorate defaults` lists the defaults");
  }
  QUORATE_TRY(home::Defaults now, home::load_defaults(home));
  return now;
}

}  // namespace quorate::operations
