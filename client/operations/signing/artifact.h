// Turns a signature into the file that stock tools read, or saves a request for later.
// The target "-" means no file: the caller takes the text from the result.

#pragma once

#include "client/operations/signing/request_signature.h"

namespace quorate::operations {

// For a certificate, a CRL or an SSH file signature. `comment` ends the line of an SSH certificate.
std::string artifact_of(const ceremony::EpochRecord& record, const statement::Statement& statement,
                        const Signature& signature, const std::string& comment = "");

enum class Overwrite { no, yes };

// Fails with `usage` if the file exists and must stay; a private key always must. Call it before
// signing, so that no signature is made for nothing.
[[nodiscard]] CommandResult<Done> check_target(const Path& path, Overwrite overwrite);
// Fails with `usage` if the target is one of the files that the command reads, by whatever name.
// Among those, "-" is standard input.
[[nodiscard]] CommandResult<Done> check_is_no_input(const Path& target,
                                                    std::vector<std::optional<Path>> inputs,
                                                    const Credentials& credentials);
// Writes a file that everybody may read. `path` is not "-".
[[nodiscard]] CommandResult<Done> write_public_file(std::string_view text, const Path& path,
                                                    Overwrite overwrite);

// What a root signed, and where it went.
struct Signed {
  ceremony::EpochRecord record;
  statement::Statement statement;
  Signature signature;
  Path target;
  std::string artifact = {};             // empty if the signature went into an existing file
  std::optional<Path> inline_file = {};  // apt's InRelease
  std::optional<Path> list = {};         // the list of hashes that was signed
};
// Warns of nodes that lied or refused, and writes the artifact to its target.
[[nodiscard]] CommandResult<Signed> write_out(const Observer& observer, Signed made,
                                              Overwrite overwrite);

struct SavedRequest {
  request::Request request;
  Path target;
};
[[nodiscard]] CommandResult<SavedRequest> save_request(SavedRequest saved, Overwrite overwrite);

// Quotes a file's name for a command that a message suggests, if a shell needs that.
std::string shell_word(const std::string& text);

}  // namespace quorate::operations
