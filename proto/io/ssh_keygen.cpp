#include "proto/io/ssh_keygen.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "platform/os/process.h"

namespace quorate::io {

namespace {

constexpr std::size_t output_limit = std::size_t{64} * 1024;

std::string reason(int error) { return std::generic_category().message(error); }

Status fill(const OpenFile& file, ByteView content) {
  if (!write_all(file.number(), content)) return cannot("fill", "a temporary file");
  return Done{};
}

std::string content_of(const OpenFile& file) {
  std::string out(output_limit, '\0');
  const ssize_t bytes_read = ::pread(file.number(), out.data(), out.size(), 0);
  out.resize(bytes_read < 0 ? 0 : static_cast<std::size_t>(bytes_read));
  return out;
}

// What the tool said, on one line and fit for a terminal.
std::string one_line(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  std::string out;
  for (const char c : text) {
    if (c == '\r') continue;
    out += c == '\n' ? "; " : std::string(1, c < 0x20 || c > 0x7e ? '?' : c);
  }
  return out;
}

Unexpected<Error> does_not_start(const std::string& tool, int error) {
  if (error != ENOENT) {
    return fail(Code::tool_failed, tool + " does not start: " + reason(error));
  }
  return fail(Code::tool_failed, tool +
                                     " is not installed; it comes with OpenSSH (Debian: `apt "
                                     "install openssh-client`)");
}

// The tool would read all of a wrong file, and of the .pub beside it, before it gives up.
Status check_key(const std::filesystem::path& key) {
  if (::access(key.c_str(), R_OK) != 0)
    return fail(Code::configuration, "can't read the key " + key.string() + ": " + reason(errno));
  for (const std::string& file : {key.string(), key.string() + ".pub"}) {
    if (const Status fits = check_file_size(file, key_file_limit); !fits)
      return fail(
          Code::configuration,
          fits.error().message + "; it is too large for an SSH key, so check the key's path");
  }
  return Done{};
}

// On a terminal the tool speaks for itself: it asks for a touch there, and must be seen at once.
Result<OpenFile> listen_to(os::Spawning& spawning) {
  if (::isatty(STDERR_FILENO) == 1) return OpenFile();
  QUORATE_TRY(OpenFile complaints, temporary_file());
  spawning.give(complaints, STDERR_FILENO);
  return complaints;
}

// What the tool made, before it travels: nodes would refuse the whole request for less.
Result<ssh::Sshsig> read_signature(const ToSign& to_sign, const std::string& armour) {
  Result<ssh::Sshsig> signature = ssh::Sshsig::parse_armour(armour);
  if (!signature) {
    return fail(Code::tool_failed,
                to_sign.tool +
                    " wrote something that is not an SSH signature: " + signature.error().message);
  }
  const Result<ssh::Verification> verified =
      ssh::verify(*signature, to_sign.name_space, to_sign.message);
  if (verified) return signature;
  return fail(Code::tool_failed, "the signature that " + to_sign.tool + " made with " +
                                     to_sign.key.string() +
                                     " would be refused: " + verified.error().message);
}

Unexpected<Error> did_not_sign(const std::string& tool, const std::filesystem::path& key,
                               const OpenFile& complaints) {
  const std::string error_output = complaints.number() >= 0
                                       ? ": " + one_line(content_of(complaints))
                                       : "; its own message is above";
  // The agent's protocol gives no reason. What went to a terminal, we have not seen.
  const bool may_be_agent = complaints.number() >= 0
                                ? error_output.find("agent refused operation") != std::string::npos
                                : key.extension() == ".pub";
  const char* const advice =
      may_be_agent ? "; an agent signs only logins with a key that was added with `ssh-add -h`: if "
                     "this one was, add it without -h, or use another key"
                   : "";
  return fail(Code::tool_failed,
              tool + " did not sign with " + key.string() + error_output + advice);
}

// For what the tool reads and writes by name; gone with all that is in it.
class ScratchFolder {
 public:
  ScratchFolder() {
    std::error_code ignored;
    std::string name = (std::filesystem::temp_directory_path(ignored) / "quorate-XXXXXX").string();
    if (::mkdtemp(name.data()) != nullptr) path_ = name;
  }
  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;
  ~ScratchFolder() {
    std::error_code ignored;
    if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
  }

  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;  // empty: it could not be made
};

std::string file_content(const std::filesystem::path& path) {
  const OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return file.number() < 0 ? "" : content_of(file);
}

}  // namespace

Result<SshKeygen> SshKeygen::start(ToSign to_sign) {
  QUORATE_CHECK(check_key(to_sign.key));
  QUORATE_TRY(const OpenFile in, temporary_file(to_sign.message));
  QUORATE_TRY(Pipe out, open_pipe());
  os::Spawning spawning;
  spawning.give(in, STDIN_FILENO);
  spawning.give(out.writing, STDOUT_FILENO);
  QUORATE_TRY(OpenFile complaints, listen_to(spawning));
  pid_t child = -1;
  const int error = spawning.run(
      {to_sign.tool, "-q", "-Y", "sign", "-n", to_sign.name_space, "-f", to_sign.key.string()},
      child);
  if (error != 0) return does_not_start(to_sign.tool, error);
  return SshKeygen(std::move(to_sign), child, std::move(out.reading), std::move(complaints));
}

SshKeygen::SshKeygen(ToSign to_sign, pid_t child, OpenFile out, OpenFile complaints)
    : to_sign_(std::move(to_sign)),
      child_(child),
      out_(std::move(out)),
      complaints_(std::move(complaints)) {}

SshKeygen::SshKeygen(SshKeygen&& other) noexcept
    : to_sign_(std::move(other.to_sign_)),
      child_(std::exchange(other.child_, -1)),
      out_(std::move(other.out_)),
      complaints_(std::move(other.complaints_)) {}

SshKeygen::~SshKeygen() {
  if (child_ < 0) return;
  ::kill(child_, SIGTERM);
  os::wait_for(child_);
}

Result<ssh::Sshsig> SshKeygen::wait() {
  if (child_ < 0)
    return fail(Code::internal, "ssh-keygen was waited for twice; this is a bug, please report it");
  ::fcntl(out_.number(), F_SETFL, 0);  // an event loop leaves it non-blocking
  const Result<std::string> armour = read_all(out_, to_sign_.tool, output_limit);
  out_.close_now();
  const int status = os::wait_for(std::exchange(child_, -1)).value_or(0);
  if (!WIFEXITED(status) || WEXITSTATUS(status) != 0) {
    return did_not_sign(to_sign_.tool, to_sign_.key, complaints_);
  }
  return read_signature(to_sign_, armour.value_or(""));
}

Result<ssh::Sshsig> sign_with_ssh_keygen(ToSign to_sign) {
  QUORATE_TRY(SshKeygen signing, SshKeygen::start(std::move(to_sign)));
  return signing.wait();
}

Result<std::vector<ssh::Sshsig>> sign_each_with_ssh_keygen(const std::string& name_space,
                                                           const std::filesystem::path& key,
                                                           const std::vector<Bytes>& messages,
                                                           const std::string& tool) {
  QUORATE_CHECK(check_key(key));
  const ScratchFolder folder;
  if (folder.path().empty()) {
    return fail(Code::io, "can't make a folder for temporary files: " + reason(errno));
  }
  std::vector<std::string> arguments = {tool, "-q",       "-Y", "sign",
                                        "-n", name_space, "-f", key.string()};
  const std::size_t first = arguments.size();
  for (const Bytes& message : messages) {
    arguments.push_back((folder.path() / std::to_string(arguments.size() - first)).string());
    const OpenFile file(
        ::open(arguments.back().c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (file.number() < 0) return fail(Code::io, "can't write " + arguments.back());
    QUORATE_CHECK(fill(file, message));
  }
  os::Spawning spawning;
  QUORATE_TRY(const OpenFile complaints, listen_to(spawning));
  pid_t child = -1;
  if (const int error = spawning.run(arguments, child); error != 0)
    return does_not_start(tool, error);
  const int status = os::wait_for(child).value_or(0);
  if (!WIFEXITED(status) || WEXITSTATUS(status) != 0) return did_not_sign(tool, key, complaints);
  std::vector<ssh::Sshsig> signatures;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    QUORATE_TRY(ssh::Sshsig signature, read_signature({name_space, key, messages[i], tool},
                                                      file_content(arguments[first + i] + ".sig")));
    signatures.push_back(std::move(signature));
  }
  return signatures;
}

}  // namespace quorate::io
