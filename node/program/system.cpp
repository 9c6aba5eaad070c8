#include "node/program/system.h"

#include <fcntl.h>
#include <unistd.h>

namespace quorate::node {
namespace {

Status write_durably(int descriptor, std::string_view content) {
  if (!write_all(descriptor, bytes_of(content))) return fail(Code::io, "writing failed");
  if (::fsync(descriptor) != 0) return fail(Code::io, "syncing failed");
  return Done{};
}

}  // namespace

Result<std::string> read_text(const std::filesystem::path& file, Pipes pipes, std::size_t limit) {
  Result<std::string> text = read_path(file, limit, pipes);
  if (text) return text;
  const bool lacks_node = text.error().code == Code::io && file.filename() == "node.toml";
  return fail(
      Code::configuration,
      text.error().message + (lacks_node ? "; `quorate-node init` makes a node's directory" : ""));
}

Result<config::NodeConfig> read_config(const std::filesystem::path& directory) {
  const std::string file = (directory / "node.toml").string();
  QUORATE_TRY(const std::string text, read_text(file));
  return config::parse(text, file);
}

Status write_new(const std::filesystem::path& file, std::string_view content, unsigned mode) {
  const int descriptor = ::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (descriptor < 0) {
    return fail(Code::io, "can't create " + file.string() + " (it may exist already)");
  }
  Status written = write_durably(descriptor, content);
  if (::close(descriptor) != 0 && written) written = fail(Code::io, "closing failed");
  if (!written) return fail(Code::io, file.string() + ": " + written.error().message);
  return Done{};
}

}  // namespace quorate::node
