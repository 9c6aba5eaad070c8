#include "client/gateway/server/acting_user.h"

#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include "crypto/base/invariant.h"
#include "platform/os/open_file.h"

namespace quorate::gateway {

Result<std::unique_ptr<ActingUser>> ActingUser::owner_of(const std::filesystem::path& path) {
  std::error_code ignored;
  std::filesystem::path folder;
  struct stat owner{};
  for (folder = std::filesystem::absolute(path, ignored); folder.has_relative_path();
       folder = folder.parent_path()) {
    if (::lstat(folder.c_str(), &owner) == 0 &&
        (!S_ISLNK(owner.st_mode) || owner.st_uid != 0 || ::stat(folder.c_str(), &owner) == 0))
      break;
  }
  std::unique_ptr<ActingUser> acting;
  if (::geteuid() != 0 || owner.st_uid == 0) return acting;
  acting.reset(new ActingUser);
  // Programs that it starts lose the saved ids.
  if (::setgroups(0, nullptr) != 0 || ::setresgid(owner.st_gid, owner.st_gid, 0) != 0 ||
      ::setresuid(owner.st_uid, owner.st_uid, 0) != 0)
    return cannot("become the owner of", folder.string());
  return acting;
}

ActingUser::~ActingUser() {
  QUORATE_INVARIANT(::setresuid(0, 0, 0) == 0 && ::setresgid(0, 0, 0) == 0);
}

}  // namespace quorate::gateway
