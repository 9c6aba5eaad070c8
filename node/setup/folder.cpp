#include "node/setup/folder.h"

#include <algorithm>
#include <utility>

#include "crypto/base/printable.h"
#include "node/setup/files.h"
#include "platform/os/open_file.h"
#include "platform/text/settings.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/writer.h"
#include "proto/oidc/key_set.h"

namespace quorate::folder {

namespace fs = std::filesystem;

namespace {

using PinnedKeys = std::map<std::string, std::string>;

// What messages call a file. A drop-in's name is whatever somebody typed.
std::string called(const fs::path& directory, const std::string& path) {
  return (directory / printable(path)).string();
}

// The drop-ins of one folder, ascending by path.
Result<std::vector<policy::Source>> sources_in(const Texts& texts, const std::string& folder,
                                               std::size_t most, const fs::path& directory) {
  std::vector<policy::Source> sources;
  for (auto at = texts.upper_bound(folder); at != texts.end() && at->first.starts_with(folder);
       ++at) {
    if (!is_drop_in(at->first, folder)) {
      return fail(Code::configuration,
                  called(directory, at->first) + ": expected " + folder + "NAME.toml");
    }
    sources.push_back({called(directory, at->first), at->second});
  }
  if (sources.size() <= most) return sources;
  return fail(Code::configuration, called(directory, folder) + " has " +
                                       std::to_string(sources.size()) +
                                       " files, and a node reads at most " + std::to_string(most));
}

Result<std::vector<PersonFile>> people_in(const Texts& texts, const fs::path& directory) {
  QUORATE_TRY(const auto sources, sources_in(texts, people_folder, most_people, directory));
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
  QUORATE_TRY(drop_ins.policies, sources_in(texts, policy_folder, most_policy_files, directory));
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
                                           " holds the keys of the issuer " + issuer.name);
    }
  }
  return Done{};
}

Digest digest_of(const Folder& folder) {
  layout::Writer out;
  for (const auto* texts : {&folder.texts, &folder.policy.pinned_keys}) {
    out.u64(texts->size());
    for (const auto& [name, text] : *texts)
      out.blob(bytes_of(name)).raw(layout::hash("node-file", bytes_of(text)));
  }
  return layout::hash("node-files", out.bytes());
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
    folder.warnings.push_back(client.place + ": the client " + client.name + " belongs to " +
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

}  // namespace

const PersonFile* Folder::person(std::string_view name) const {
  const auto found = std::ranges::lower_bound(people, name, {}, &PersonFile::name);
  return found != people.end() && found->name == name ? &*found : nullptr;
}

Result<Texts> read_texts(const fs::path& directory) {
  std::vector<std::string> warnings;
  return read_all_texts(directory, {}, warnings);
}

Result<Folder> load(const fs::path& directory, const Changes& trial) {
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

Result<Folder> parse(Texts texts, const PinnedKeys& pinned_keys) {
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

}  // namespace quorate::folder
