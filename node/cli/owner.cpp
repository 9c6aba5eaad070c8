#include "node/cli/owner.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <optional>
#include <vector>

#include "node/custody/memory.h"
#include "node/server/directory.h"
#include "platform/os/process.h"

namespace quorate::node {

namespace fs = std::filesystem;

namespace {

constexpr gid_t no_group = 65534;
constexpr std::size_t deputy_limit = std::size_t{64} * 1024 * 1024;
// The first byte of what goes to a deputy, or comes back.
constexpr char is_whole = '+';
constexpr char has_failed = '-';

struct PathStep {
  fs::path step_path;
  struct stat status;
};

// Each folder and link that leads to the directory, from the top, as far as they exist.
struct ResolvedPath {
  std::vector<PathStep> steps;
  fs::path absent;  // the first that does not
};

Result<ResolvedPath> resolve_directory(const fs::path& directory) {
  constexpr int max_symlinks = 40;
  std::error_code failed;
  const fs::path whole = fs::absolute(directory, failed);
  if (failed)
    return fail(Code::io,
                "can't make an absolute path of `" + directory.string() + "`: " + failed.message());
  std::deque<fs::path> rest(whole.begin(), whole.end());
  ResolvedPath walk;
  fs::path current;
  for (int links = 0; !rest.empty();) {
    const fs::path part = std::move(rest.front());
    rest.pop_front();
    if (part.empty()) continue;
    const fs::path next = part == "."    ? current
                          : part == ".." ? current.parent_path()
                                         : current / part;
    struct stat status{};
    if (::lstat(next.c_str(), &status) != 0) {
      // It would lead back to folders that were not looked at.
      if (std::ranges::count(rest, fs::path("..")) > 0) return cannot("find", next.string());
      walk.absent = next;
      break;
    }
    walk.steps.push_back({next, status});
    if (!S_ISLNK(status.st_mode)) {
      current = next;
      continue;
    }
    const fs::path target = current / fs::read_symlink(next, failed);
    if (failed || ++links > max_symlinks)
      return fail(Code::io, "can't follow the link " + next.string() +
                                ": it is unreadable, or the path has a loop or more than 40 links");
    rest.insert(rest.begin(), target.begin(), target.end());
  }
  if (walk.steps.empty()) return cannot("find", directory.string());
  return walk;
}

bool is_shared(const struct stat& status) {
  return S_ISDIR(status.st_mode) && ((status.st_mode & S_IWOTH) != 0 ||
                                     ((status.st_mode & S_IWGRP) != 0 && status.st_gid != 0));
}

// Whose node it is, where root made it in a folder that was there before.
bool has_files_of_root(const ResolvedPath& walk) {
  const auto is_roots = [&](const char* file) {
    struct stat status{};
    return ::lstat((walk.steps.back().step_path / file).c_str(), &status) == 0 &&
           S_ISREG(status.st_mode) && status.st_uid == 0;
  };
  // A replica may have no node.db.
  return walk.absent.empty() && (is_roots("node.db") || is_roots(replica_lock_file)) &&
         is_roots("node.toml");
}

// The folder's files choose a library to load and a program to run. A command that stays root
// trusts the owners of the folder and of those above it, who can swap it. It refuses only other
// users' links, and a folder that others can write to.
Result<std::optional<struct stat>> other_owner(const fs::path& directory) {
  if (::geteuid() != 0) return std::optional<struct stat>();
  QUORATE_TRY(const ResolvedPath walk, resolve_directory(directory));
  const struct stat& folder = walk.steps.back().status;
  const auto refusal = [&](const PathStep& step, const char* cause) {
    return fail(Code::io, "refusing to work as root on " + directory.string() + ", because " +
                              step.step_path.string() + cause);
  };
  if (folder.st_uid != 0 && !has_files_of_root(walk)) return std::optional(folder);
  for (const PathStep& step : walk.steps) {
    if (S_ISLNK(step.status.st_mode) && step.status.st_uid != 0 &&
        step.status.st_uid != folder.st_uid)
      return refusal(step, " is a link that belongs to another user: name the folder itself");
  }
  // A user's folder can often be written by that user's own group.
  const bool is_open = folder.st_uid == 0 ? is_shared(folder) : (folder.st_mode & S_IWOTH) != 0;
  if (walk.absent.empty() && is_open)
    return refusal(walk.steps.back(), " can be written by others: run `chmod go-w` on it");
  return std::optional<struct stat>();
}

// Where everybody can make the absent folder, somebody else might do so after it was looked for.
Status claim_if_shared(const fs::path& directory, IfAbsent if_absent) {
  if (::geteuid() != 0) return Done{};
  QUORATE_TRY(const ResolvedPath walk, resolve_directory(directory));
  const struct stat& above = walk.steps.back().status;
  if (walk.absent.empty() || above.st_uid != 0 || !is_shared(above)) return Done{};
  if (if_absent == IfAbsent::fail)
    return fail(Code::io, "there is no folder " + walk.absent.string());
  if (::mkdir(walk.absent.c_str(), 0700) != 0) return cannot("make", walk.absent.string());
  return Done{};
}

// With its length in front, so that a part is never taken for the whole.
bool send_framed(const OpenFile& line, char mark, std::string_view content) {
  const std::string frame = mark + std::to_string(content.size()) + "\n" + std::string(content);
  for (std::string_view rest = frame; !rest.empty();) {
    const ssize_t sent = ::send(line.number(), rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EINTR) return false;
    if (sent > 0) rest.remove_prefix(static_cast<std::size_t>(sent));
  }
  return ::shutdown(line.number(), SHUT_WR) == 0;
}

Result<Bytes> receive_framed(const OpenFile& line) {
  QUORATE_TRY(const std::string frame, read_all(line, "the helper process", deputy_limit));
  const std::size_t head = frame.find('\n');
  if (head == std::string::npos || head == 0 ||
      frame.substr(1, head - 1) != std::to_string(frame.size() - head - 1))
    return fail(Code::io,
                "the helper process of this command ended without a complete answer: it crashed or "
                "was killed");
  const std::string content = frame.substr(head + 1);
  if (frame.front() != is_whole) return fail(Code::io, content);
  return Bytes(content.begin(), content.end());
}

[[noreturn]] void serve_once(const OpenFile& line, const OwnerProcess::Job& job) {
  if (const Result<Bytes> input = receive_framed(line)) {
    const Result<Bytes> output = job(*input);
    if (output) {
      send_framed(line, is_whole, text_of(*output));
    } else {
      send_framed(line, has_failed, output.error().message);
    }
  }
  ::_exit(0);
}

// A rename would replace the device or the pipe itself.
bool is_written_in_place(const std::string& file) {
  std::error_code ignored;
  return file.starts_with("/dev/fd/") || file.starts_with("/dev/std") ||
         file.starts_with("/proc/") || fs::is_other(fs::symlink_status(file, ignored));
}

Result<Bytes> write_output(const std::string& file, ByteView content) {
  if (!is_written_in_place(file)) {
    QUORATE_CHECK(write_replacing(file, bytes_of(text_of(content)), 0644));
    return Bytes();
  }
  const OpenFile opened(::open(file.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
  if (opened.number() < 0 || !write_all(opened.number(), content)) return cannot("write", file);
  return Bytes();
}

}  // namespace

Status become_owner(const fs::path& directory, IfAbsent if_absent) {
  QUORATE_CHECK(claim_if_shared(directory, if_absent));
  QUORATE_TRY(const std::optional<struct stat> folder, other_owner(directory));
  if (!folder) return Done{};
  const uid_t user = folder->st_uid;
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 16384> texts{};
  (void)::getpwuid_r(user, &entry, texts.data(), texts.size(), &found);
  gid_t group = folder->st_gid != 0 ? folder->st_gid : no_group;
  if (found != nullptr) group = entry.pw_gid;
  // Its other groups may be what lets it use the HSM.
  const int joined_groups =
      found != nullptr ? ::initgroups(entry.pw_name, group) : ::setgroups(0, nullptr);
  if (joined_groups != 0 || ::setresgid(group, group, group) != 0 ||
      ::setresuid(user, user, user) != 0)
    return cannot("become the owner of", directory.string());
  if (::setuid(0) == 0) return fail(Code::io, "can't drop root privileges permanently");
  if (found != nullptr) {  // PKCS#11 modules look for their files there
    // NOLINTBEGIN(concurrency-mt-unsafe): there is no other thread yet
    ::setenv("HOME", entry.pw_dir, 1);
    ::setenv("USER", entry.pw_name, 1);
    ::setenv("LOGNAME", entry.pw_name, 1);
    // NOLINTEND(concurrency-mt-unsafe)
  }
  // A change of user resets whether others may look into the process.
  return custody::lock_down_process();
}

Result<OwnerProcess> OwnerProcess::start(const fs::path& directory, Job job) {
  QUORATE_TRY(const std::optional<struct stat> folder, other_owner(directory));
  if (!folder) return OwnerProcess(std::move(job), -1, OpenFile());
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return cannot("start", "a helper process");
  OpenFile parent_end(ends[0]);
  const OpenFile child_end(ends[1]);
  const pid_t child = ::fork();
  if (child < 0) return cannot("start", "a helper process");
  if (child == 0) {
    parent_end.close_now();
    serve_once(child_end, job);
  }
  return OwnerProcess({}, child, std::move(parent_end));
}

Result<OwnerProcess> OwnerProcess::for_output(const fs::path& directory, const std::string& file) {
  if (file.empty() || file == "-") {
    const auto to_terminal = [](ByteView content) -> Result<Bytes> {
      (void)std::fwrite(content.data(), 1, content.size(), stdout);  // judged at the program's end
      return Bytes();
    };
    return OwnerProcess(to_terminal, -1, OpenFile());
  }
  std::error_code ignored;
  if (fs::is_directory(file, ignored)) return fail(Code::io, file + " is a folder; name a file");
  const fs::path folder = fs::absolute(file, ignored).parent_path();
  // `init` has yet to make its directory.
  const bool will_be_created = fs::weakly_canonical(folder / "", ignored) ==
                               fs::weakly_canonical(fs::absolute(directory, ignored) / "", ignored);
  if (!is_written_in_place(file) && !will_be_created && ::access(folder.c_str(), W_OK) != 0)
    return cannot("write", file);
  return start(directory, [file](ByteView content) { return write_output(file, content); });
}

OwnerProcess::OwnerProcess(Job job, pid_t child, OpenFile line)
    : job_(std::move(job)), child_(child), line_(std::move(line)) {}

OwnerProcess::OwnerProcess(OwnerProcess&& other) noexcept
    : job_(std::move(other.job_)),
      child_(std::exchange(other.child_, -1)),
      line_(std::move(other.line_)) {}

OwnerProcess::~OwnerProcess() {
  if (child_ < 0) return;
  line_.close_now();  // which ends it
  os::wait_for(child_);
}

Result<Bytes> OwnerProcess::run(ByteView input) {
  if (child_ < 0) return job_(input);
  if (!send_framed(line_, is_whole, text_of(input))) return cannot("reach", "the helper process");
  return receive_framed(line_);
}

}  // namespace quorate::node
