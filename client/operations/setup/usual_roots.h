// Creates the roots that the nodes' usual profiles are written for, and all that must exist beside
// them: the first bundle and lists, the home's defaults, and the files to hand out. What exists is
// kept, so the same call can be repeated after any failure.

#pragma once

#include "client/operations/roots/create.h"
#include "client/operations/roots/open_ceremonies.h"
#include "client/operations/trust/propose_bundle.h"

namespace quorate::operations {

struct UsualRootsParams {
  std::string domain;
  std::optional<std::uint16_t> threshold;  // none: a majority of the members
  std::vector<std::string> members;        // none: the roster's nodes
  std::vector<std::string> without;        // names of roots to leave out
  CaConstraintParams terms;                // of `tls`; its scope has the domain as well
  std::uint16_t modulus_bits = 3072;
  Signers signers;
  Credentials credentials;  // for the bundle and the lists
  WaitPolicy wait_policy = WaitPolicy::timeout;
  std::optional<Path> folder;  // none: QUORUM-public
};

// Each root as it would be created. Fails with `usage`, and asks nothing.
CommandResult<std::vector<RootParams>> usual_roots(const UsualRootsParams& params,
                                                   const home::Roster& roster);

struct SetUpRoots {
  struct Root {
    EpochRecord record;
    bool is_new;
  };
  std::vector<Root> roots{};
  std::uint64_t bundle_version = 0;
  statement::Hash bundle_hash{};
  std::uint64_t list_number = 0;
  Path folder{};
  struct File {
    Path path;
    std::string use;
  };
  std::vector<File> files{};
};
// Call protect_secrets() first, unless `tls` is left out: its key is dealt in this process.
CommandResult<SetUpRoots> set_up_roots(Client& client, UsualRootsParams params);

// One of its steps: makes `out.roots` the home's defaults, and writes their files into
// `out.folder`.
CommandResult<Done> write_public_files(Client& client, const std::string& domain, SetUpRoots& out);

}  // namespace quorate::operations
