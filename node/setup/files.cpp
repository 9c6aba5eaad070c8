#include "node/setup/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <set>

#include "crypto/base/printable.h"
#include "platform/os/open_file.h"
#include "platform/text/settings.h"

namespace quorate::folder {

namespace fs = std::filesystem;

namespace {

// Beside the drop-ins, a folder may hold this many other files.
constexpr std::size_t most_other_files = 100'000;

// Of editors, patch, and package managers.
bool is_leftover(std::string_view name) {
  constexpr std::array<std::string_view, 12> endings = {
      "~",    "#",    ".bak",      ".old",      ".orig",      ".rej",
      ".swp", ".tmp", ".dpkg-old", ".dpkg-new", ".dpkg-dist", ".save"};
  return name.starts_with('.') || name.starts_with('#') ||
         std::ranges::any_of(endings, [&](std::string_view end) { return name.ends_with(end); });
}

// Only "no such file": whatever else hides a file must not read as its absence.
bool is_absent(const fs::path& path) {
  struct stat status {};
  return ::lstat(path.c_str(), &status) != 0 && errno == ENOENT;
}

Result<std::set<std::string>> names_in(const fs::path& folder) {
  std::set<std::string> names;
  std::error_code failed;
  for (fs::directory_iterator entry(folder, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    names.insert(entry->path().filename().string());
    if (names.size() > most_people + most_other_files)
      return fail(Code::configuration, folder.string() + " has too many files");
  }
  if (failed)
    return fail(Code::configuration, "can't read " + folder.string() + ": " + failed.message());
  return names;
}

struct Reading {
  const fs::path& directory;
  const Changes& trial;
  std::vector<std::string>& warnings;
  Texts texts{};
  std::size_t size = 0;  // of the drop-ins
};

// False if the folder does not exist.
Result<bool> read_drop_ins(const std::string& folder, std::size_t limit, Reading& reading) {
  const fs::path place = reading.directory / folder.substr(0, folder.size() - 1);
  if (is_absent(place)) return false;
  QUORATE_TRY(const std::set<std::string> names, names_in(place));
  for (const std::string& name : names) {
    const std::string path = folder + name;
    if (is_leftover(name) || reading.trial.contains(path)) continue;
    if (!is_drop_in(path, folder)) {
      reading.warnings.push_back((place / printable(name)).string() +
                                 " is not read: its name does not end in .toml");
      continue;
    }
    Result<std::string> text = read_limited(place / name, limit);
    if (!text && is_absent(place / name)) continue;  // removed since the folder was listed
    if (!text) return Unexpected(std::move(text).error());
    reading.size += text->size();
    if (reading.size > drop_ins_size_limit) {
      return fail(Code::configuration, place.string() +
                                           ": people.d and policy.d together have more than " +
                                           std::to_string(drop_ins_size_limit >> 20) + " MiB");
    }
    reading.texts.emplace(path, *std::move(text));
  }
  return true;
}

bool stays_inside(const fs::path& path) {
  return path.is_relative() && path.has_filename() &&
         std::none_of(path.begin(), path.end(), [](const fs::path& part) { return part == ".."; });
}

Status sync_folder(const fs::path& folder) {
  const OpenFile open(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (open.number() < 0 || ::fsync(open.number()) != 0) return cannot("sync", folder.string());
  return Done{};
}

Status replace_file(const fs::path& file, const std::string& text) {
  const fs::path hidden = file.parent_path() / ("." + file.filename().string() + "." +
                                                std::to_string(::getpid()) + ".tmp");
  struct stat before {};
  const mode_t mode = ::stat(file.c_str(), &before) == 0 ? before.st_mode & 0777 : 0644;
  (void)::unlink(hidden.c_str());  // of a killed process that had this id
  const OpenFile out(::open(hidden.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (out.number() >= 0 && write_all(out.number(), bytes_of(text)) &&
      ::fchmod(out.number(), mode) == 0 && ::fsync(out.number()) == 0 &&
      std::rename(hidden.c_str(), file.c_str()) == 0) {
    return Done{};
  }
  const Status failed = cannot("write", file.string());
  (void)::unlink(hidden.c_str());
  return failed;
}

}  // namespace

bool is_drop_in(std::string_view path, std::string_view folder) {
  if (!path.starts_with(folder) || !path.ends_with(".toml")) return false;
  const std::string_view name = path.substr(folder.size());
  return name.find('/') == std::string_view::npos && !is_leftover(name);
}

Result<std::string> read_limited(const fs::path& file, std::size_t limit) {
  Result<std::string> text = read_path(file, limit, Pipes::refused);
  if (text) return text;
  const bool lacks_node = text.error().code == Code::io && file.filename() == config_file;
  return fail(
      Code::configuration,
      text.error().message + (lacks_node ? "; `quorate-node init` makes a node's directory" : ""));
}

Result<Texts> read_policy_texts(const fs::path& directory, const Changes& trial,
                                std::vector<std::string>& warnings) {
  Reading reading{directory, trial, warnings};
  std::error_code failed;
  if (!trial.contains(policy_file) && (fs::exists(directory / policy_file, failed) || failed)) {
    QUORATE_TRY(reading.texts[policy_file],
                read_limited(directory / policy_file, settings::file_limit));
  }
  QUORATE_CHECK(read_drop_ins(policy_folder, settings::file_limit, reading));
  QUORATE_TRY(bool has_people, read_drop_ins(people_folder, person_file_limit, reading));
  for (const auto& [path, text] : trial) {
    if (!text) continue;
    const bool is_person = is_drop_in(path, people_folder);
    has_people = has_people || is_person;
    if (is_person || path == policy_file || is_drop_in(path, policy_folder))
      reading.texts[path] = *text;
  }
  if (has_people) reading.texts[people_folder] = "";
  return std::move(reading.texts);
}

Status write(const fs::path& directory, const Changes& changes) {
  for (const auto& [path, text] : changes) {
    if (!stays_inside(path) || path.find('\0') != std::string::npos)
      return fail(Code::io, "`" + printable(path) + "` is not a file in " + directory.string());
  }
  std::set<fs::path> touched;
  for (const auto& [path, text] : changes) {
    const fs::path file = directory / path;
    const fs::path folder = file.parent_path();
    if (!text) {
      if (::unlink(file.c_str()) == 0) {
        touched.insert(folder);
      } else if (errno != ENOENT) {
        return cannot("remove", file.string());
      }
      continue;
    }
    if (folder != directory && ::mkdir(folder.c_str(), 0755) == 0) touched.insert(directory);
    QUORATE_CHECK(replace_file(file, *text));
    touched.insert(folder);
  }
  for (const fs::path& folder : touched) QUORATE_CHECK(sync_folder(folder));
  return Done{};
}

}  // namespace quorate::folder
