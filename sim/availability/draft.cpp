#include "sim/availability/draft.h"

#include <nlohmann/json.hpp>

namespace quorate::sim::availability {
namespace {

// TOML takes JSON's strings.
std::string in_quotes(const std::string& text) { return nlohmann::json(text).dump(); }

}  // namespace

std::string draft(const std::string& title, std::size_t threshold,
                  const std::vector<DraftMember>& members) {
  std::string toml = "title = " + in_quotes(title) + R"(
# The failure rates below are guesses. Put in your own, and then delete the next line.
guessed = true
root = { threshold = )" +
                     std::to_string(threshold) + R"( }
load = { rate = "1/s" }
)";
  bool is_first = true;
  for (const DraftMember& member : members) {
    const auto note = [&](const char* words) {
      return is_first ? std::string("  # ") + words + "\n" : "\n";
    };
    toml += "\n[[node]]\nname     = " + in_quotes(member.name) + "\n";
    if (!member.operator_name.empty())
      toml += "operator = " + in_quotes(member.operator_name) + "\n";
    toml += "site     = " + in_quotes("site-of-" + member.name) +
            note("give nodes in one place the same site") + "mtbf     = \"180d\"" +
            note("how long the machine stays up, on average") + "mttr     = \"4h\"" +
            note("how long it then stays down") + "hsm_mtbf = \"2y\"" +
            note("the same for its HSM") + "hsm_mttr = \"2d\"\njitter   = \"3ms\"\n" +
            "rtt      = \"20ms\"" + note("the round trip from your clients");
    is_first = false;
  }
  return toml + R"(
# A failure of all nodes that have this site or operator:
#
# [[shared]]
# name = )" +
         in_quotes("site-of-" + members.front().name) + R"(
# kind = "site"
# mtbf = "2y"
# mttr = "8h"
)";
}

}  // namespace quorate::sim::availability
