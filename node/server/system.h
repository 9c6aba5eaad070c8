// Reading and writing the files in a node's directory, which the core must not do itself.

#pragma once

#include <filesystem>
#include <string>

#include "crypto/base/result.h"
#include "node/config/config.h"
#include "platform/os/open_file.h"
#include "platform/text/settings.h"

namespace quorate::node {

// Fails with `configuration` and the name of the file, also above the limit. Only a file that
// was named on the command line may be a pipe.
[[nodiscard]] Result<std::string> read_text(const std::filesystem::path& file,
                                            Pipes pipes = Pipes::refused,
                                            std::size_t limit = settings::file_limit);
// With the clients and roles of people.d.
[[nodiscard]] Result<config::NodeConfig> read_config(const std::filesystem::path& directory);
// Reads the file `anchors` of [validation], and finds the prober's path from the node's folder.
// Fails with `configuration`.
[[nodiscard]] Status complete_validation(config::NodeConfig& config,
                                         const std::filesystem::path& directory);

// Refuses to write over anything. Durable when it returns. Fails with `io`.
[[nodiscard]] Status write_new(const std::filesystem::path& file, std::string_view content,
                               unsigned mode);
// Whole or not at all, and durable when it returns. Fails with `io`.
[[nodiscard]] Status write_replacing(const std::filesystem::path& file, std::string_view content,
                                     unsigned mode);

}  // namespace quorate::node
