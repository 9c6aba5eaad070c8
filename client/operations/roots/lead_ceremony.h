// A ceremony from the command line: the proposal, people's signatures, the rounds, the pin.

#pragma once

#include <optional>
#include <set>

#include "client/operations/roots/signers.h"
#include "client/operations/roots/survey.h"
#include "client/driver/leading.h"
#include "proto/ceremony/format.h"

namespace quorate::cli {

// How long a command waits for a ceremony's members and their operators, unless --timeout says.
inline constexpr double usual_timeout_s = 60;

inline constexpr std::string_view no_spare_member =
    "quorate: warning: every member is needed for every signature: when one is gone, so is the "
    "root;"
    " take more members, or a lower threshold";

struct CeremonyParams {
  ceremony::Proposal proposal;     // for when none is under way
  std::optional<Signers> signers;  // none: a refresh that needs no administrators
  std::set<ed25519::Point> without_share{};
  driver::Holder holder{};
};

// Leads the ceremony until every member has its record active, and pins that. One for the same wish
// that broke off is resumed instead: operators have accepted it, and members that have confirmed may
// enter no other. Where that turns out spoiled, the new one is led after all.
[[nodiscard]] CommandResult<ceremony::EpochRecord> lead_ceremony(Client& client,
                                                                 const Survey& survey,
                                                                 const CeremonyParams& params);

struct RootParams {
  std::string name;
  std::string purpose;
  std::uint16_t threshold;
  std::vector<std::string> members;  // names of the roster, in the order of their numbers
  Signers signers;
  Bytes terms{};  // of an X.509 root
};

[[nodiscard]] CommandResult<ceremony::EpochRecord> create_root(Client& client,
                                                               const RootParams& params);

// The commands of `quorate root` beside `create`.
void add_root_deal(CLI::App& root, Chosen& chosen);
void add_root_import(CLI::App& root, Chosen& chosen);
void add_root_refresh(CLI::App& root, Chosen& chosen);
void add_root_reshare(CLI::App& root, Chosen& chosen);
void add_root_accept(CLI::App& root, Chosen& chosen);
void add_root_retire(CLI::App& root, Chosen& chosen);

// --threshold and --members.
void add_quorum(CLI::App& command, std::uint16_t& threshold, std::vector<std::string>& members);

// Of the roster, and of the roots that are pinned.
ceremony::Names known_names(const Client& client);

}  // namespace quorate::cli
