#include "node/setup/folder.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <limits>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/os/durable.h"
#include "platform/os/open_file.h"
#include "platform/os/process_info.h"
#include "platform/text/read_json.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"
#include "proto/oidc/provider_keys.h"

namespace quorate::setup {

using nlohmann::json;

// Which files of a node's directory are read.

inline constexpr const char* config_file = "node.toml";
inline constexpr const char* policy_file = "policy.toml";
inline constexpr const char* policy_folder = "policy.d/";

// Fails with `configuration`, also for a pipe and above the limit.
Result<std::string> read_limited(const std::filesystem::path& file, std::size_t limit);

// policy.toml and the drop-ins, as far as they exist. Files that `trial` names are not read.
Result<Texts> read_policy_texts(const std::filesystem::path& directory, const Changes& trial,
                                std::vector<std::string>& warnings);

namespace fs = std::filesystem;

namespace {

using PinnedKeys = std::map<std::string, std::string>;

// What messages call a file. A drop-in's name is whatever somebody typed.
std::string called(const fs::path& directory, const std::string& path) {
  return (directory / printable(path)).string();
}

// Of editors, patch, and package managers.
bool is_leftover(std::string_view name) {
  constexpr std::array<std::string_view, 12> endings = {
      "~",    "#",    ".bak",      ".old",      ".orig",      ".rej",
      ".swp", ".tmp", ".dpkg-old", ".dpkg-new", ".dpkg-dist", ".save"};
  return name.starts_with('.') || name.starts_with('#') ||
         std::ranges::any_of(endings, [&](std::string_view end) { return name.ends_with(end); });
}

// Whether the path is FOLDER/NAME.toml, where NAME is not hidden. `folder` ends with a slash.
bool is_drop_in(std::string_view path, std::string_view folder) {
  if (!path.starts_with(folder) || !path.ends_with(".toml")) return false;
  const std::string_view name = path.substr(folder.size());
  return name.find('/') == std::string_view::npos && !is_leftover(name);
}

// The drop-ins of one folder, ascending by path.
Result<std::vector<policy::Source>> sources_in(const Texts& texts, const std::string& folder,
                                               std::size_t max_files, const fs::path& directory) {
  std::vector<policy::Source> sources;
  for (auto at = texts.upper_bound(folder); at != texts.end() && at->first.starts_with(folder);
       ++at) {
    if (!is_drop_in(at->first, folder)) {
      return fail(Code::configuration,
                  called(directory, at->first) + ": expected " + folder + "NAME.toml");
    }
    sources.push_back({called(directory, at->first), at->second});
  }
  if (sources.size() <= max_files) return sources;
  return fail(Code::configuration,
              called(directory, folder) + " has " + std::to_string(sources.size()) +
                  " files, and a node reads at most " + std::to_string(max_files));
}

Result<std::vector<PersonFile>> people_in(const Texts& texts, const fs::path& directory) {
  QUORATE_TRY(const auto sources, sources_in(texts, people_folder, max_people, directory));
  std::vector<PersonFile> people;
  people.reserve(sources.size());
  for (const policy::Source& source : sources) {
    QUORATE_TRY(PersonFile person, parse_person(source.text, source.file));
    people.push_back(std::move(person));
  }
  // As paths, bob-2.toml stands before bob.toml.
  std::ranges::sort(people, {}, &PersonFile::name);
  return people;
}

// Without the key sets that it pins.
Result<node::PolicyFiles> policy_in(const Texts& texts, std::span<const PersonFile> people,
                                    const fs::path& directory) {
  node::PolicyFiles files;
  const auto text = texts.find(policy_file);
  if (text == texts.end()) return files;
  policy::DropIns drop_ins{{}, people, texts.contains(people_folder) || !people.empty()};
  QUORATE_TRY(drop_ins.policies, sources_in(texts, policy_folder, max_policy_files, directory));
  QUORATE_TRY(files.policy,
              policy::Policy::load(text->second, called(directory, policy_file), drop_ins));
  files.issuers = files.policy.issuers();
  return files;
}

Status read_issuers_files(const fs::path& directory, const Changes& trial,
                          node::PolicyFiles& files) {
  for (oidc::Issuer& issuer : files.issuers) {
    // As with the PIN's file: relative to the node's directory.
    std::error_code failed;
    if (!issuer.ca_file.empty()) issuer.ca_file = fs::absolute(directory / issuer.ca_file, failed);
    if (const Status fits = check_file_size(issuer.ca_file, oidc::ca_file_limit); !fits)
      return fail(Code::configuration, fits.error().message);
    if (!issuer.is_pinned()) continue;
    const auto changed = trial.find(issuer.keys_file);
    if (changed == trial.end()) {
      QUORATE_TRY(files.pinned_keys[issuer.name],
                  read_limited(directory / issuer.keys_file, oidc::largest_document));
    } else if (changed->second) {
      files.pinned_keys[issuer.name] = *changed->second;
    } else {
      return fail(Code::configuration, called(directory, issuer.keys_file) +
                                           " can't be removed: it holds the keys of the issuer " +
                                           issuer.name);
    }
  }
  return Done{};
}

Digest digest_of(const Folder& folder) {
  encoding::Writer out;
  for (const auto* texts : {&folder.texts, &folder.policy.pinned_keys}) {
    out.u64(texts->size());
    for (const auto& [name, text] : *texts)
      out.blob(bytes_of(name)).raw(encoding::hash("node-file", bytes_of(text)));
  }
  return encoding::hash("node-files", out.bytes());
}

// All but the pinned key sets and the digest.
Result<Folder> folder_of(Texts texts, const fs::path& directory,
                         std::vector<std::string> warnings) {
  Folder folder;
  folder.texts = std::move(texts);
  folder.warnings = std::move(warnings);
  const auto text = folder.texts.find(config_file);
  if (text == folder.texts.end())
    return fail(Code::configuration, called(directory, config_file) + " is missing");
  QUORATE_TRY(folder.people, people_in(folder.texts, directory));
  QUORATE_TRY(folder.config,
              config::parse(text->second, called(directory, config_file), folder.people));
  QUORATE_TRY(folder.policy, policy_in(folder.texts, folder.people, directory));

  folder.warnings.insert(folder.warnings.end(), folder.config.warnings.begin(),
                         folder.config.warnings.end());
  if (!folder.texts.contains(policy_file) && folder.texts.size() > 1) {
    folder.warnings.push_back(called(directory, policy_file) +
                              " is missing, so this node signs nothing, whatever people.d and "
                              "policy.d say");
  }
  for (const config::Client& client : folder.config.clients) {
    if (client.person.empty() || client.person == client.name ||
        folder.policy.policy.has_person(client.person) || folder.person(client.person) != nullptr)
      continue;
    folder.warnings.push_back(client.location + ": the client " + client.name + " belongs to " +
                              client.person +
                              ", whom the policy does not know; it can still connect");
  }
  return folder;
}

Result<Texts> read_all_texts(const fs::path& directory, const Changes& trial,
                             std::vector<std::string>& warnings) {
  std::optional<std::string> config;
  if (const auto changed = trial.find(config_file); changed != trial.end()) {
    config = changed->second;
  } else {
    QUORATE_TRY(config, read_limited(directory / config_file, settings::file_limit));
  }
  QUORATE_TRY(Texts texts, read_policy_texts(directory, trial, warnings));
  if (config) texts.emplace(config_file, *std::move(config));
  return texts;
}

// Beside the drop-ins, a folder may hold this many other files.
constexpr std::size_t max_other_files = 100'000;

}  // namespace

const PersonFile* Folder::person(std::string_view name) const {
  const auto found = std::ranges::lower_bound(people, name, {}, &PersonFile::name);
  return found != people.end() && found->name == name ? &*found : nullptr;
}

Result<Texts> read_texts(const fs::path& directory) {
  std::vector<std::string> warnings;
  return read_all_texts(directory, {}, warnings);
}

Result<Folder> load_folder(const fs::path& directory, const Changes& trial) {
  std::vector<std::string> warnings;
  QUORATE_TRY(Texts texts, read_all_texts(directory, trial, warnings));
  QUORATE_TRY(Folder folder, folder_of(std::move(texts), directory, std::move(warnings)));
  QUORATE_CHECK(read_issuers_files(directory, trial, folder.policy));
  folder.digest = digest_of(folder);
  return folder;
}

Result<node::PolicyFiles> load_policy(const fs::path& directory) {
  std::vector<std::string> warnings;
  QUORATE_TRY(const Texts texts, read_policy_texts(directory, {}, warnings));
  QUORATE_TRY(const std::vector<PersonFile> people, people_in(texts, directory));
  QUORATE_TRY(node::PolicyFiles files, policy_in(texts, people, directory));
  QUORATE_CHECK(read_issuers_files(directory, {}, files));
  return files;
}

Result<Folder> parse_folder(Texts texts, const PinnedKeys& pinned_keys) {
  QUORATE_TRY(Folder folder, folder_of(std::move(texts), {}, {}));
  folder.policy.pinned_keys = pinned_keys;
  folder.digest = digest_of(folder);
  return folder;
}

Result<node::PolicyFiles> parse_policy(const Texts& texts, const PinnedKeys& pinned_keys) {
  QUORATE_TRY(const std::vector<PersonFile> people, people_in(texts, {}));
  QUORATE_TRY(node::PolicyFiles files, policy_in(texts, people, {}));
  files.pinned_keys = pinned_keys;
  return files;
}

namespace fs = std::filesystem;

namespace {

// Only "no such file": whatever else hides a file must not read as its absence.
bool is_absent(const fs::path& path) {
  struct stat status{};
  return ::lstat(path.c_str(), &status) != 0 && errno == ENOENT;
}

Result<std::set<std::string>> names_in(const fs::path& folder) {
  std::set<std::string> names;
  std::error_code failed;
  for (fs::directory_iterator entry(folder, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    names.insert(entry->path().filename().string());
    if (names.size() > max_people + max_other_files)
      return fail(Code::configuration, folder.string() + " has too many files: the limit is " +
                                           std::to_string(max_people + max_other_files));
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
  const fs::path folder_path = reading.directory / folder.substr(0, folder.size() - 1);
  if (is_absent(folder_path)) return false;
  QUORATE_TRY(const std::set<std::string> names, names_in(folder_path));
  for (const std::string& name : names) {
    const std::string path = folder + name;
    if (is_leftover(name) || reading.trial.contains(path)) continue;
    if (!is_drop_in(path, folder)) {
      reading.warnings.push_back((folder_path / printable(name)).string() +
                                 " is not read: its name does not end in .toml");
      continue;
    }
    Result<std::string> text = read_limited(folder_path / name, limit);
    if (!text && is_absent(folder_path / name)) continue;  // removed since the folder was listed
    if (!text) return Unexpected(std::move(text).error());
    reading.size += text->size();
    if (reading.size > drop_ins_size_limit) {
      return fail(Code::configuration, folder_path.string() +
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

Status replace_file(const fs::path& file, const std::string& text) {
  const fs::path hidden = file.parent_path() / ("." + file.filename().string() + "." +
                                                std::to_string(::getpid()) + ".tmp");
  struct stat before{};
  const mode_t mode = ::stat(file.c_str(), &before) == 0 ? before.st_mode & 0777 : 0644;
  return write_replacing(file, bytes_of(text), mode, Umask::ignored, hidden);
}

constexpr std::size_t report_limit = std::size_t{64} * 1024;
constexpr std::size_t error_limit = 4096;

std::optional<std::uint64_t> start_of(pid_t id) {
  const std::optional<os::ProcessInfo> info = os::process_info(id);
  return info ? std::optional(info->start_time) : std::nullopt;
}

}  // namespace

Unexpected<Error> unreadable(const fs::path& file, const Error& cause) {
  if (cause.code != Code::io || file.filename() != config_file)
    return fail(Code::configuration, cause.message);
  const std::string typed = file.parent_path();
  return fail(Code::configuration,
              cause.message + "; give the node's directory, which is usually /var/lib/quorate/" +
                  (encoding::is_name(typed) ? typed : "NAME") +
                  ". `quorate-node init` makes a new one");
}

Result<std::string> read_limited(const fs::path& file, std::size_t limit) {
  Result<std::string> text = read_path(file, limit, Pipes::refused);
  return text ? std::move(text) : unreadable(file, text.error());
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
      return fail(Code::io,
                  "`" + printable(path) + "` is not a file in " + directory.string() +
                      ": the path leads outside it or is invalid, so nothing was written");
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
    QUORATE_CHECK(replace_file(file, *text));  // syncs its folder
  }
  for (const fs::path& folder : touched) QUORATE_CHECK(sync_folder(folder));
  return Done{};
}

Process this_process() { return {::getpid(), start_of(::getpid()).value_or(0)}; }

bool is_running(const Process& process) {
  return process.id > 0 && start_of(static_cast<pid_t>(process.id)) == process.start_ticks;
}

std::string format(const ReloadReport& report) {
  const json out = {{"pid", report.process.id},
                    {"start_ticks", report.process.start_ticks},
                    {"count", report.count},
                    {"at_ms", report.at_ms},
                    {"digest", to_hex(report.digest)},
                    {"error", report.error.substr(0, error_limit)},
                    {"needs_restart", report.needs_restart}};
  // An error may quote a file that is not UTF-8.
  return out.dump(-1, ' ', false, json::error_handler_t::replace) + "\n";
}

Result<ReloadReport> parse_reload_report(std::string_view text) {
  const json in = json_or_null(text);
  const auto malformed = [] {
    return fail(Code::malformed,
                "not a node's report of a reload: the file is damaged or from another release; the "
                "node rewrites it when it starts or reloads");
  };
  if (!in.is_object()) return malformed();
  const auto field = [&](const char* key) { return in.value(key, json()); };
  for (const char* key : {"pid", "start_ticks", "count", "at_ms"}) {
    if (!field(key).is_number_unsigned()) return malformed();
  }
  if (!field("digest").is_string() || !field("error").is_string() ||
      !field("needs_restart").is_array() ||
      field("pid").get<std::uint64_t>() > std::uint64_t{std::numeric_limits<pid_t>::max()}) {
    return malformed();
  }
  ReloadReport report;
  report.process = {field("pid").get<std::int64_t>(), field("start_ticks").get<std::uint64_t>()};
  report.count = field("count").get<std::uint64_t>();
  report.at_ms = field("at_ms").get<std::uint64_t>();
  QUORATE_TRY(report.digest, from_hex_exactly<32>(field("digest").get<std::string>()));
  report.error = field("error").get<std::string>();
  for (const json& key : in.at("needs_restart")) {
    if (!key.is_string()) return malformed();
    report.needs_restart.push_back(key.get<std::string>());
  }
  return report;
}

Status write_reload_report(const std::filesystem::path& directory, const ReloadReport& report) {
  return write(directory, {{reload_report_file, format(report)}});
}

Result<std::optional<ReloadReport>> read_reload_report(const std::filesystem::path& directory) {
  const std::filesystem::path file = directory / reload_report_file;
  std::error_code failed;
  if (!std::filesystem::exists(file, failed) && !failed) return {};
  QUORATE_TRY(const std::string text, read_path(file, report_limit, Pipes::refused));
  Result<ReloadReport> report = parse_reload_report(text);
  if (!report) return fail(Code::malformed, file.string() + ": " + report.error().message);
  return std::optional(*std::move(report));
}

}  // namespace quorate::setup
