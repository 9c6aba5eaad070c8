// acme.toml: a configuration, or the line that is wrong.

#include "client/acme/config.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void acme_config(ByteView input) {
  const auto config = front_end::parse_config(text_of(input), "acme.toml");
  if (!config) return refused_file(config.error(), "acme.toml");
  printable(config->url);  // it stands in headers
  QUORATE_INVARIANT(!config->profiles.empty());
  for (const front_end::Profile& profile : config->profiles) {
    QUORATE_INVARIANT(config->profile(profile.name) == &profile && !profile.from.empty());
    for (const auto& source : profile.from) QUORATE_INVARIANT(config->root(source.root) != nullptr);
  }
}

}  // namespace quorate::fuzz
