// What a signature becomes, as stock tools read it.

#pragma once

#include <string>

#include "client/cli/base/arguments.h"
#include "client/cli/base/signing.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/statement/statement.h"

namespace quorate::cli {

struct Artifact {
  std::string text;  // the file's content
};

// The statement's kind is one of the certificates', or `file`. `comment` goes to the end of a
// certificate's line.
Artifact artifact_of(const ceremony::EpochRecord& record, const statement::Statement& statement,
                     const Signature& signature, const std::string& comment);

enum class Overwrite { no, yes };

// Asked before anything is signed, so that no signature is made for nothing: `usage` where the file
// exists and must stay. "-" is standard output.
[[nodiscard]] CommandResult<Done> check_target(const Path& path, Overwrite overwrite);
[[nodiscard]] CommandResult<Done> write_artifact(const Artifact& artifact, const Path& path,
                                                 Overwrite overwrite);

// Puts the request into its file and `written` into the JSON; or for "-" the request itself into
// both, as `artifact`.
[[nodiscard]] CommandResult<Done> put_request(const Console& console,
                                              const request::Request& request, const Path& file,
                                              Overwrite overwrite, Json& json);

// What is said about an artifact that was written.
struct Delivered {
  std::string words;
  Json json;
};
[[nodiscard]] CommandResult<Delivered> write_out(const Client& client,
                                                 const ceremony::EpochRecord& record,
                                                 const statement::Statement& statement,
                                                 const Signature& signature,
                                                 const Artifact& artifact, const Path& target,
                                                 Overwrite overwrite);
// The same, for one that the caller has written.
Delivered written_to(const Path& target, const ceremony::EpochRecord& record,
                     const statement::Statement& statement, const Signature& signature);
// As the result of the command.
[[nodiscard]] CommandResult<Exit> tell(const Console& console,
                                       const CommandResult<Delivered>& delivered);
// write_out(), and says it.
[[nodiscard]] CommandResult<Exit> deliver(const Client& client, const ceremony::EpochRecord& record,
                                          const statement::Statement& statement,
                                          const Signature& signature, const Artifact& artifact,
                                          const Path& target, Overwrite overwrite);

// --save: the request in a file, nothing sent.
[[nodiscard]] CommandResult<Exit> save_request(const Client& client,
                                               const request::Request& request, const Path& file,
                                               Overwrite overwrite);

}  // namespace quorate::cli
