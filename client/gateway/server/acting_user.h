// Root works in the service's folders only as the service's user. It would otherwise leave files
// that the service can't read, and follow links that a thief of the gateway has laid.

#pragma once

#include <filesystem>
#include <memory>

#include "crypto/base/result.h"

namespace quorate::gateway {

class ActingUser {
 public:
  // Until the result is destroyed, the process is the owner of `path`, or of the nearest folder
  // above it that exists. Null if that is root, or if the process is not root's. Fails with `io`.
  static Result<std::unique_ptr<ActingUser>> owner_of(const std::filesystem::path& path);
  ~ActingUser();
  ActingUser(const ActingUser&) = delete;
  ActingUser& operator=(const ActingUser&) = delete;

 private:
  ActingUser() = default;
};

}  // namespace quorate::gateway
