#include "node/server/test_modes.h"

#include <spdlog/spdlog.h>

#include "platform/net/place.h"

namespace quorate::node {

Status begin_test_modes(const RunOptions& options, const std::string& host) {
  const auto check_address = [&](const std::string& who) -> Status {
    QUORATE_TRY(const listener::Place place, listener::resolve(host, 0));
    if (place.address.address().is_loopback()) return Done{};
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

void start_rudeness(server::RudeService& rude, server::Server& listening, std::uint64_t seed) {
  spdlog::warn(
      "RUDE, with seed {}: this node will answer late, refuse and go offline now and then; its "
      "decisions and signatures are unchanged",
      seed);
  rude.watch([&rude, &listening](server::RudeService::Presence presence) {
    if (presence == server::RudeService::Presence::away) {
      spdlog::warn("rude: away; so far {}", rude.summary());
      listening.stay_away();
    } else {
      spdlog::warn("rude: back");
      listening.come_back();
    }
  });
}

}  // namespace quorate::node
