// The part of `quorate dev up` that `--acme` adds.

#pragma once

#include "client/cli/base/arguments.h"
#include "client/operations/dev/acme.h"

namespace quorate::cli {

struct AcmeArguments {
  bool is_wanted = false;
  std::optional<std::uint16_t> http_port;
  std::optional<std::uint16_t> tls_port;
  std::string resolver;

  // `params`, with what was typed in the place of its values.
  dev::AcmeParams over(const dev::AcmeParams& params) const;
};

void add_acme_options(CLI::App& command, AcmeArguments& arguments);
[[nodiscard]] CommandResult<Done> check_acme_options(const AcmeArguments& arguments);

// What the quorum was made with. Fails with `usage` if the arguments ask for something else.
[[nodiscard]] CommandResult<std::optional<dev::AcmeSetup>> acme_of(const AcmeArguments& arguments,
                                                                   const dev::Place& place);

// The root `acme`, which is dealt to all nodes unless it exists.
[[nodiscard]] CommandResult<ceremony::EpochRecord> deal_acme_root(Client& client,
                                                                  const dev::Place& place,
                                                                  std::uint16_t threshold);

std::string format_acme(const dev::Place& place, const dev::AcmeSetup& setup,
                        const std::vector<dev::LocalService>& services);
Json json_of_acme(const dev::Place& place, const dev::AcmeSetup& setup,
                  const std::vector<dev::LocalService>& services);

}  // namespace quorate::cli
