// quorate sign over a binary cache of Nix: one request for each store path. Each .narinfo is replaced
// whole, so a run that broke off goes on where it was.

#include <algorithm>
#include <atomic>
#include <future>

#include "client/cli/sign_release.h"
#include "client/home/file.h"
#include "client/operations/releases/release_key.h"

namespace quorate::cli {

namespace {

// One run of ssh-keygen signs so many requests; no more are held in memory.
constexpr std::size_t paths_together = 500;
// Half of the connections that a node allows one client.
constexpr std::size_t most_lanes = 4;
// A node gives one person 6,000 signatures in any minute.
constexpr std::size_t groups_a_minute = 11;

CommandResult<std::vector<Path>> find_narinfos(const std::vector<std::string>& places) {
  std::vector<Path> files;
  for (const std::string& place : places) {
    const Path path = place.starts_with("file://") ? place.substr(7) : place;
    if (home::is_there(path)) {
      files.push_back(path);
      continue;
    }
    if (!home::is_there(path / "nix-cache-info")) {
      return usage(place + " is neither a .narinfo nor a folder with nix-cache-info",
                   "`nix copy --to file:///FOLDER` makes a cache");
    }
    std::error_code failed;
    for (std::filesystem::directory_iterator at(path, failed), end; at != end;
         at.increment(failed)) {
      if (at->path().extension() == ".narinfo") files.push_back(at->path());
    }
    if (failed) return command_error({Code::io, "can't list " + place + ": " + failed.message()});
  }
  std::ranges::sort(files);
  files.erase(std::unique(files.begin(), files.end()), files.end());
  return files;
}

bool has_signature(const Path& file, const std::string& key_name, const ed25519::Point& key) {
  const auto narinfo =
      nix::parse_narinfo(home::read_file(file, statement::largest_statement).value_or(""));
  return narinfo && std::ranges::any_of(narinfo->signatures, [&](const nix::Named& one) {
           return one.name == key_name &&
                  ed25519::verifies(key, bytes_of(fingerprint(narinfo->info)), one.bytes);
         });
}

class CacheSigner {
 public:
  CacheSigner(Client& client, const ceremony::EpochRecord& record, const SignArguments& arguments)
      : client_(client), record_(record), arguments_(arguments) {}

  CommandResult<Done> sign_all(std::span<const Path> files) {
    QUORATE_TRY(driver::NodeConnections* const quorum, client_.quorum());
    while (lanes_.size() + 1 < std::min(most_lanes, files.size())) {
      QUORATE_TRY(Client lane, Client::open(client_.options(), client_.observer()));
      lanes_.push_back(std::move(lane));
    }
    std::vector<std::uint64_t> ended_ms;
    while (!files.empty() && !is_hopeless_) {
      client_.observer().progress(std::to_string(files.size()) + " store paths left");
      if (ended_ms.size() >= groups_a_minute) {
        const std::uint64_t ago_ms =
            driver::NodeConnections::now_ms() - ended_ms[ended_ms.size() - groups_a_minute];
        if (ago_ms < 60'000) quorum->run_for(driver::Milliseconds(60'000 - ago_ms));
      }
      const auto group = files.first(std::min(files.size(), paths_together));
      QUORATE_CHECK(sign_group(group));
      files = files.subspan(group.size());
      ended_ms.push_back(driver::NodeConnections::now_ms());
    }
    return Done{};
  }

  Exit report(std::size_t wanted, std::size_t before) const {
    const std::size_t left = wanted - signed_;
    console_of(client_).result(
        "store paths: " + std::to_string(signed_) + " signed, " + std::to_string(before) +
            " signed before" + (left == 0 ? "\n" : ", " + std::to_string(left) + " NOT signed\n"),
        {{"root", record_.root},
         {"signed", signed_},
         {"signed_before", before},
         {"not_signed", left},
         {"failed", failed_}});
    return exit_;
  }

 private:
  void note_failure(const Path& file, CommandError what) {
    if (what.what.find(file.string()) == std::string::npos)
      what.what.insert(0, file.string() + ": ");
    client_.observer().explain(what);
    if (exit_ == Exit::done) exit_ = what.exit;
    failed_.push_back(json_of(what));
    failed_.back()["file"] = file.string();
  }

  CommandResult<Done> add(const Path& file) {
    QUORATE_TRY(ReleaseInput input, read_release(statement::Kind::nix, file));
    QUORATE_TRY(Wanted wanted, want_release(client_, record_, arguments_, std::move(input)));
    QUORATE_TRY(
        request::Request request,
        make_request(client_, wanted.statement, {.key = {}, .token = {}, .is_left_out = true}));
    wanted_.push_back(std::move(wanted));
    requests_.push_back(std::move(request));
    return Done{};
  }

  // Whether it would be the same for every other path.
  static bool concerns_all(const CommandError& what) {
    return what.code != "pending" &&
           std::ranges::count(what.nodes, name(Code::field_not_allowed), &NodeOutcome::code) == 0;
  }

  CommandResult<Done> sign_group(std::span<const Path> files) {
    wanted_.clear();
    requests_.clear();
    for (const Path& file : files) {
      if (CommandResult<Done> added = add(file); !added)
        note_failure(file, std::move(added).error());
    }
    QUORATE_CHECK(add_key_evidence(client_, arguments_.credentials, requests_));
    std::vector<std::optional<CommandResult<Delivered>>> outcomes(wanted_.size());
    std::atomic<std::size_t> next = 0;
    const auto work = [&](Client& lane) {
      for (std::size_t i = next++; i < wanted_.size() && !is_hopeless_; i = next++) {
        const auto& outcome = outcomes[i].emplace(sign_wanted(
            lane, record_, arguments_.credentials, wanted_[i], requests_[i], Overwrite::yes));
        if (!outcome && concerns_all(outcome.error())) is_hopeless_ = true;
      }
    };
    std::vector<std::future<void>> others;
    others.reserve(lanes_.size());
    for (Client& lane : lanes_)
      others.push_back(std::async(std::launch::async, work, std::ref(lane)));
    work(client_);
    for (std::future<void>& other : others) other.get();
    for (std::size_t i = 0; i < outcomes.size(); ++i) {
      if (!outcomes[i]) continue;
      if (*outcomes[i]) {
        ++signed_;
      } else {
        note_failure(wanted_[i].target, outcomes[i]->error());
      }
    }
    return Done{};
  }

  Client& client_;
  const ceremony::EpochRecord& record_;
  const SignArguments& arguments_;
  std::vector<Client> lanes_;   // beside client_: each has connections and a thread of its own
  std::vector<Wanted> wanted_;  // of the group under way
  std::vector<request::Request> requests_;
  std::atomic<bool> is_hopeless_ = false;
  std::size_t signed_ = 0;
  Json failed_ = Json::array();
  Exit exit_ = Exit::done;
};

}  // namespace

CommandResult<Exit> sign_cache(Client& client, const ceremony::EpochRecord& record,
                               const SignArguments& arguments) {
  if (arguments.credentials.is_left_out)
    return usage("--unsigned is for requests that --save keeps");
  QUORATE_TRY(const std::string key_name, nix_key_name(client, record, arguments.written.key_name));
  QUORATE_TRY(std::vector<Path> files, find_narinfos(arguments.files));
  const std::size_t before = std::erase_if(
      files, [&](const Path& file) { return has_signature(file, key_name, record.group_key()); });
  CacheSigner signer(client, record, arguments);
  if (!files.empty()) QUORATE_CHECK(signer.sign_all(files));
  return signer.report(files.size(), before);
}

}  // namespace quorate::cli
