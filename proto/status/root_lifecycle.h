// What nodes say of a root's life, added up: how old its shares are, who holds a refresh up,
// whether it was turned off, and what somebody should do. A node adds up its own word, a client
// everybody's.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "proto/ceremony/epoch_record.h"
#include "proto/ceremony/retirement.h"
#include "proto/status/overview.h"
#include "proto/x509/chain.h"

namespace quorate::status {

// Said wherever such a root is shown.
inline constexpr std::string_view imported_message =
    "imported: whoever held this key before can still sign alone";
inline constexpr std::string_view dealt_message =
    "dealt: this key was whole on one machine once, and nothing proves that it was wiped";

// One node's word on one root.
struct Holder {
  std::string name;
  bool is_member = false;                         // of the epoch that is shown
  std::string problem{};                          // why it can't sign in that epoch
  std::optional<ceremony::EpochRecord> record{};  // none: it is away, or does not have the root
  OpenEnum<wire::RootState> state{};
  ceremony::RootLifecycle lifecycle{};
  std::uint64_t refresh_every_s = 0;
  std::string custody{};
  bool is_older_release = false;
  bool was_queried = true;  // else nobody knows whether it is away
};

// `holders`: every member, and whoever else has the root. Ages and intervals are the members'
// median, so that one node can't hide that shares are old.
Lifecycle compute_lifecycle(const ceremony::EpochRecord& record, bool is_imported,
                            const std::vector<Holder>& holders, std::uint64_t now_s);
// As one node sees it. `self.record` is there.
Lifecycle compute_lifecycle(const Holder& self, std::uint64_t now_s);

// How many reshares or repairs the root has left at least. None: there is no limit.
std::optional<std::size_t> reshares_left(const ceremony::EpochRecord& record);
// What to say where they are few; else empty.
std::string warning_of_reshares(const std::string& root, std::optional<std::size_t> left);

// For a root with terms: when what it has signed stops verifying. Adds a notice from a year before.
void add_certificate_end(Lifecycle& lifecycle, const std::string& root, const x509::Ending& ending,
                         std::uint64_t now_s);

// Without those whose time is over.
std::vector<Unaccepted> unaccepted_at(const std::string& node,
                                      const std::vector<ceremony::Waiting>& waiting,
                                      std::uint64_t now_s);

}  // namespace quorate::status
