// Signs a Nix binary cache, with one request for each store path. Each .narinfo is replaced
// atomically, so the next run continues one that was interrupted.

#include <algorithm>
#include <atomic>
#include <future>

#include "client/home/file.h"
#include "client/operations/releases/release_key.h"
#include "client/operations/releases/sign_files.h"
#include "client/rpc/node_connections.h"

namespace quorate::operations {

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
  CacheSigner(Client& client, const ceremony::EpochRecord& record, const SignParams& params)
      : client_(client), record_(record), params_(params) {}

  CommandResult<Done> sign_all(std::span<const Path> files) {
    QUORATE_TRY(driver::NodeConnections* const quorum, client_.quorum());
    while (lanes_.size() + 1 < std::min(most_lanes, files.size())) {
      QUORATE_TRY(Client lane, Client::open(client_.options(), client_.observer()));
      QUORATE_TRY(driver::NodeConnections* const its_own, lane.quorum());
      its_own->expect_several_signings();
      quorum->expect_several_signings();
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

  const SignedCache& result() const { return result_; }

 private:
  void note_failure(const Path& file, CommandError what) {
    what = about_file(file, std::move(what));
    client_.observer().explain(what);
    result_.failed.push_back({file, Unexpected(std::move(what))});
  }

  CommandResult<Done> add(const Path& file) {
    QUORATE_TRY(ReleaseInput input, read_release(statement::Kind::nix, file));
    QUORATE_TRY(SigningJob job, release_job(client_, record_, params_, std::move(input)));
    QUORATE_TRY(request::Request request,
                make_request(client_, job.statement, {.is_left_out = true}));
    jobs_.push_back(std::move(job));
    requests_.push_back(std::move(request));
    return Done{};
  }

  // Whether every other path would fail in the same way.
  static bool concerns_all(const CommandError& what) {
    return what.code != "pending" &&
           std::ranges::count(what.nodes, name(Code::field_not_allowed), &NodeOutcome::code) == 0;
  }

  CommandResult<Done> sign_group(std::span<const Path> files) {
    jobs_.clear();
    requests_.clear();
    for (const Path& file : files) {
      if (CommandResult<Done> added = add(file); !added)
        note_failure(file, std::move(added).error());
    }
    QUORATE_CHECK(add_key_evidence(client_, params_.request.credentials, requests_));
    std::vector<std::optional<CommandResult<Signed>>> outcomes(jobs_.size());
    std::atomic<std::size_t> next = 0;
    const auto work = [&](Client& lane) {
      for (std::size_t i = next++; i < jobs_.size() && !is_hopeless_; i = next++) {
        const auto& outcome = outcomes[i].emplace(sign_prepared(
            lane, record_, params_.request.credentials.token, jobs_[i], requests_[i]));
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
        ++result_.signed_now;
      } else {
        note_failure(jobs_[i].target, outcomes[i]->error());
      }
    }
    return Done{};
  }

  Client& client_;
  const ceremony::EpochRecord& record_;
  const SignParams& params_;
  std::vector<Client> lanes_;     // beside client_: each has connections and a thread of its own
  std::vector<SigningJob> jobs_;  // of the group under way
  std::vector<request::Request> requests_;
  std::atomic<bool> is_hopeless_ = false;
  SignedCache result_;
};

}  // namespace

CommandResult<SignedCache> sign_cache(Client& client, const ceremony::EpochRecord& record,
                                      const SignParams& params) {
  if (params.request.credentials.is_left_out) return usage("--unsigned works only with --save");
  QUORATE_TRY(const std::string key_name, nix_key_name(client, record, params.written.key_name));
  QUORATE_TRY(std::vector<Path> files, find_narinfos(params.files));
  const std::size_t before = std::erase_if(
      files, [&](const Path& file) { return has_signature(file, key_name, record.group_key()); });
  CacheSigner signer(client, record, params);
  if (!files.empty()) QUORATE_CHECK(signer.sign_all(files));
  SignedCache out = signer.result();
  out.signed_before = before;
  out.not_signed = files.size() - out.signed_now;
  return out;
}

}  // namespace quorate::operations
