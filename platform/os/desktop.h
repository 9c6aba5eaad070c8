// The desktop of the person who runs a command: how it shows a web page, and whether it is Windows.

#pragma once

#include <cstdlib>

namespace quorate::os {

inline bool is_set(const char* variable) {
  const char* const value = std::getenv(variable);  // NOLINT(concurrency-mt-unsafe): never set
  return value != nullptr && *value != '\0';
}

inline bool is_wsl() { return is_set("WSL_DISTRO_NAME"); }

// `opener` is the program that opens a URL. has_screen() says whether the person would see that.
#ifdef __APPLE__
inline constexpr const char* opener = "open";
inline bool has_screen() { return !is_set("SSH_CONNECTION"); }
#else
inline constexpr const char* opener = "xdg-open";
inline bool has_screen() { return is_set("DISPLAY") || is_set("WAYLAND_DISPLAY"); }
#endif

}  // namespace quorate::os
