// What `root deal`, `root import` and `dealer` share: a ceremony whose one deal is made by somebody who has
// the whole key, in this process or on a machine without a network.

#pragma once

#include "client/ceremony_leader/rsa_dealer.h"
#include "client/operations/roots/lead_ceremony.h"
#include "client/operations/roots/terms.h"

namespace quorate::cli {

struct DealingOptions {
  RootParams params;
  std::optional<std::uint16_t> threshold;
  TermsOptions terms;
  std::string dealer;         // --dealer
  std::optional<Path> dealt;  // --dealt: then the name is enough
};

void add_dealing_options(CLI::App& command, DealingOptions& options, const std::string& purposes);
// Without its terms. `usage` where purpose, threshold or members are missing.
[[nodiscard]] CommandResult<RootParams> root_params(const DealingOptions& options);

// Before a key is read or made, and before there are threads: no core dumps, and locked memory.
[[nodiscard]] CommandResult<Done> protect_secrets(const Console& console);
std::function<void(const rsa::Progress&)> prime_progress(const Console& console);

// 64 digits as `quorate dealer` shows them, or the file that it leaves.
[[nodiscard]] CommandResult<ed25519::Point> typed_dealer(const std::string& typed);

// Of a dealer on this machine. The home keeps it until the root is made, since operators may take days.
[[nodiscard]] Result<ed25519::SigningKey> local_dealer(const Client& client,
                                                       const std::string& root);

// Leads the whole ceremony. `deal` is called at most once for a proposal: the home keeps what it gave.
[[nodiscard]] CommandResult<ceremony::EpochRecord> lead_and_deal(Client& client,
                                                                 const Survey& survey,
                                                                 const ceremony::Proposal& proposal,
                                                                 const Signers& signers,
                                                                 const driver::Holder& deal);

// Leads it until the dealer is needed, writes NAME.to-dealer, and says what comes next. Gives a record
// only where the deal has been brought before.
[[nodiscard]] CommandResult<std::optional<ceremony::EpochRecord>> lead_to_dealer(
    Client& client, const Survey& survey, const ceremony::Proposal& proposal,
    const Signers& signers);

// Goes on from there with the dealer's file, which must answer a proposal of this home.
[[nodiscard]] CommandResult<ceremony::EpochRecord> lead_dealt(Client& client,
                                                              const std::string& root,
                                                              ceremony::Kind kind,
                                                              const Path& file);

// `usage` where a key of this format may not get this purpose.
[[nodiscard]] CommandResult<Done> check_past(const std::string& purpose, const std::string& format);

void add_dealer(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
