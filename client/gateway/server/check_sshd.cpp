#include "client/gateway/server/check_sshd.h"

#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "client/gateway/server/doors.h"
#include "platform/os/spawning.h"
#include "platform/text/settings.h"

namespace quorate::gateway {
namespace {

Result<std::string> written_to(const OpenFile& file) {
  ::lseek(file.number(), 0, SEEK_SET);
  return read_all(file, "what `sshd -T` says", 4 * settings::file_limit);
}

std::string last_line(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

struct Said {
  std::string out;
  std::string err;
};

Result<Said> run_sshd(const std::vector<std::string>& words) {
  // Not pipes: it could fill one while we wait for the other.
  const OpenFile out(::memfd_create("out", MFD_CLOEXEC));
  const OpenFile err(::memfd_create("err", MFD_CLOEXEC));
  if (out.number() < 0 || err.number() < 0) {
    return fail(Code::io, "no temporary file: " + std::generic_category().message(errno));
  }
  process::Spawning spawning;
  spawning.give(out, STDOUT_FILENO);
  spawning.give(err, STDERR_FILENO);
  spawning.give_no_input();
  pid_t child = -1;
  if (const int error = spawning.run(words, child); error != 0) {
    return fail(Code::tool_failed,
                "can't run " + words.front() + ": " + std::generic_category().message(error));
  }
  const std::optional<int> status = process::wait_for(child);
  Said said;
  QUORATE_TRY(said.out, written_to(out));
  QUORATE_TRY(said.err, written_to(err));
  if (status && WIFEXITED(*status) && WEXITSTATUS(*status) == 0) return said;
  return fail(Code::tool_failed, "`sshd -T` says: " + last_line(said.err) +
                                     (::geteuid() == 0 ? "" : " (only root may ask it)"));
}

// Where systems have it; an ordinary user's PATH lacks these.
std::string path_of_sshd() {
  constexpr const char* usual = "/usr/sbin/sshd";
  constexpr const char* own = "/usr/local/sbin/sshd";
  return ::access(usual, X_OK) != 0 && ::access(own, X_OK) == 0 ? own : usual;
}

std::string format_findings(const SshdFindings& found, const std::string& about) {
  std::string out;
  if (found.doors.empty()) {
    out = "sshd lets nobody in" + about + " without asking the gateway.\n";
  } else {
    out = "sshd lets people in" + about + " without asking the gateway:\n";
    for (const OpenDoor& door : found.doors) {
      out += "\n  " + door.what + "\n";
      for (const std::string& line : door.close) out += "      " + line + "\n";
    }
    out +=
        "\nThe lines under each finding close that way in. sshd uses the first value that it "
        "reads, so put them right below `Match all` in deploy/sshd/quorate.conf.\n";
  }
  if (!found.takes_certificates) {
    out += "No certificate gets anybody in: `TrustedUserCAKeys` names no root.\n";
  }
  return out;
}

}  // namespace

Result<SshdChecked> check_sshd(const SshdAsked& asked) {
  QUORATE_CHECK(check_file_size(asked.file, settings::file_limit));
  std::vector<std::string> words = {path_of_sshd(), "-T", "-ddd"};
  if (!asked.file.empty()) words.insert(words.end(), {"-f", asked.file});
  std::string about;
  for (const std::string& connection : asked.connections) {
    words.insert(words.end(), {"-C", connection});
    about += (about.empty() ? " for " : ",") + connection;
  }
  QUORATE_TRY(Said said, run_sshd(words));
  std::error_code unknown;
  const SshdCommand command{std::filesystem::read_symlink("/proc/self/exe", unknown), asked.socket};
  QUORATE_TRY(const SshdFindings found,
              open_doors({std::move(said.out), std::move(said.err),
                          asked.connections.empty() ? SshdReport::About::anybody
                                                    : SshdReport::About::one_connection},
                         command));
  return SshdChecked{format_findings(found, about), found.doors.empty()};
}

}  // namespace quorate::gateway
