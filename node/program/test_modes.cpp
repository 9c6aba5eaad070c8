#include "node/program/test_modes.h"

#include <spdlog/spdlog.h>

namespace quorate::node {

Status begin_test_modes(const RunOptions& options, const std::string& host,
                        const std::function<Result<bool>()>& is_loopback) {
  const auto check_address = [&](const std::string& who) -> Status {
    QUORATE_TRY(const bool is_near, is_loopback());
    if (is_near) return Done{};
    return fail(Code::configuration, who + " listens on a loopback address only, not on " + host);
  };
#if QUORATE_PLANT
  if (options.planted != plant::Bug::none) {
    QUORATE_CHECK(check_address("a node with a planted bug"));
    plant::plant(options.planted);
    spdlog::critical("PLANTED BUG {}: this node is made to be broken; trust nothing that it signs",
                     plant::name(options.planted));
  }
#endif
  if (!options.rude) return Done{};
  if (options.rude->seat >= options.rude->nodes || options.rude->unwell >= options.rude->nodes) {
    return fail(
        Code::configuration,
        "--rude takes SEED SEAT NODES UNWELL, and both SEAT and UNWELL are less than NODES");
  }
  return check_address("a rude node");
}

}  // namespace quorate::node
