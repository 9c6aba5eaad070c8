// repomd.xml, the index of an rpm repository, which dnf checks with `repo_gpgcheck=1`.

#pragma once

#include <string_view>

#include "crypto/base/result.h"

namespace quorate::release {

// Whether it is meant as one, and not as a package or its header.
bool looks_like_repomd(std::string_view text);

// `malformed` unless it is one element `repomd` in printable UTF-8, without anything by which dnf
// could read other text than an approver does: comments, entities, another encoding.
[[nodiscard]] Status check_repomd(std::string_view text);

}  // namespace quorate::release
