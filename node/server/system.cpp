#include "node/server/system.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <vector>

#include "node/setup/folder.h"

namespace quorate::node {
namespace {

// With room for comments: the records themselves have a smaller limit.
constexpr std::size_t anchors_file_limit = std::size_t{1024} * 1024;

Status write_durably(int descriptor, std::string_view content) {
  if (!write_all(descriptor, bytes_of(content))) return fail(Code::io, "writing failed");
  if (::fsync(descriptor) != 0) return fail(Code::io, "syncing failed");
  return Done{};
}

Status sync_folder_of(const std::filesystem::path& file) {
  const std::filesystem::path folder = file.has_parent_path() ? file.parent_path() : ".";
  const OpenFile opened(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (opened.number() < 0 || ::fsync(opened.number()) != 0) return cannot("sync", folder.string());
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
  // A mistake in the policy must not keep an operator from the ledger, or from a ceremony.
  QUORATE_TRY(const folder::Texts texts, folder::read_texts(directory));
  std::vector<config::PersonFile> people;
  for (const auto& [path, content] : texts) {
    if (!path.starts_with(folder::people_folder) || path == folder::people_folder) continue;
    QUORATE_TRY(config::PersonFile person,
                folder::parse_person(content, (directory / path).string()));
    people.push_back(std::move(person));
  }
  return config::parse(text, file, people);
}

Status complete_validation(config::NodeConfig& config, const std::filesystem::path& directory) {
  if (!config.validation) return Done{};
  validation::Settings& read = *config.validation;
  read.prober = (directory / read.prober).string();
  if (config.anchors_file.empty()) return Done{};
  const std::filesystem::path file = directory / config.anchors_file;
  QUORATE_TRY(const std::string text, read_text(file, Pipes::refused, anchors_file_limit));
  Result<std::string> anchors = validation::parse_anchors(text);
  if (!anchors) return fail(Code::configuration, file.string() + ": " + anchors.error().message);
  read.dns.anchors = *std::move(anchors);
  return validation::check(read);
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

Status write_replacing(const std::filesystem::path& file, std::string_view content, unsigned mode) {
  // Its ending keeps the node from reading it as one of its files.
  const std::filesystem::path beside = std::filesystem::path(file).concat(".new");
  ::unlink(beside.c_str());  // what a crash left
  const OpenFile opened(::open(beside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
  if (opened.number() < 0) return cannot("write", file.string());
  if (!write_durably(opened.number(), content) || ::rename(beside.c_str(), file.c_str()) != 0) {
    Unexpected<Error> failure = cannot("write", file.string());
    ::unlink(beside.c_str());
    return failure;
  }
  return sync_folder_of(file);
}

}  // namespace quorate::node
