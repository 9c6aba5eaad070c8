// quorate sign with a root for releases, whose purpose says the format.

#pragma once

#include "client/cli/release_output.h"
#include "client/cli/several_files.h"
#include "client/operations/releases/release_input.h"

namespace quorate::cli {

struct SignArguments {
  std::string root;
  std::string name_space = "file";
  std::string profile;
  std::vector<std::string> files;
  Credentials credentials;
  std::optional<Path> save;
  std::string life;
  std::string comment;
  ReleaseOptions written;

  Overwrite overwrite() const { return written.is_forced ? Overwrite::yes : Overwrite::no; }
  std::vector<ForOneFile> for_one_file(const ClientOptions& common) const;
};

[[nodiscard]] CommandResult<Exit> sign_release(Client& client, const ceremony::EpochRecord& record,
                                               const SignArguments& arguments);

// The statement, and what becomes of its signature.
[[nodiscard]] CommandResult<Wanted> want_release(const Client& client,
                                                 const ceremony::EpochRecord& record,
                                                 const SignArguments& arguments,
                                                 ReleaseInput input);

// sign_cache.cpp: every .narinfo of these files and folders that the root has not signed.
[[nodiscard]] CommandResult<Exit> sign_cache(Client& client, const ceremony::EpochRecord& record,
                                             const SignArguments& arguments);

}  // namespace quorate::cli
