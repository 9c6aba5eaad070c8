// Evidence by people's own keys: stock `ssh-keygen -Y sign` makes it, so that keys in an agent,
// with a passphrase or on a FIDO token work as they always do, and no private key is ever read
// here.
//
//   QUORATE_TRY(SshKeygen signing, SshKeygen::start({requester_namespace, key, statement}));
//   ... connect, ask for commitments ...
//   QUORATE_TRY(const ssh::Sshsig evidence, signing.wait());
//
// The tool asks for a passphrase or a touch on the terminal by itself.

#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/os/open_file.h"
#include "proto/ssh/sshsig.h"

namespace quorate::io {

inline constexpr std::size_t key_file_limit = std::size_t{1024} * 1024;

struct ToSign {
  std::string name_space;     // statement::requester_namespace, ceremony::proposal_namespace, ...
  std::filesystem::path key;  // a private key, or a public one whose other half an agent holds
  Bytes message;
  std::string tool = "ssh-keygen";  // looked for in PATH
};

// The tool at work. Dropped before wait(), it is told to end and waited for.
class SshKeygen {
 public:
  // Fails with `tool_failed` (the tool does not start, or is not installed), `configuration` (no
  // such key), `io`.
  static Result<SshKeygen> start(ToSign to_sign);

  SshKeygen(SshKeygen&& other) noexcept;
  SshKeygen& operator=(SshKeygen&&) = delete;
  SshKeygen(const SshKeygen&) = delete;
  SshKeygen& operator=(const SshKeygen&) = delete;
  ~SshKeygen();

  // Becomes readable when the tool has signed or ended, so that an event loop can wait for that.
  // The caller neither reads nor closes it.
  int output() const { return out_.number(); }

  // Waits for the end. The signature was parsed strictly and verified, under its own key, over the
  // message and in the namespace. Fails with `tool_failed`; the message holds what the tool said,
  // unless it said that to the terminal itself. Call it once.
  Result<ssh::Sshsig> wait();

 private:
  SshKeygen(ToSign to_sign, pid_t child, OpenFile out, OpenFile complaints);

  ToSign to_sign_;
  pid_t child_;          // -1 when it was waited for
  OpenFile out_;         // a pipe from its standard output
  OpenFile complaints_;  // its standard error; none where that is the terminal
};

// start() and wait() in one.
Result<ssh::Sshsig> sign_with_ssh_keygen(ToSign to_sign);

// A signature for each of the messages, by one run of the tool: it asks for a passphrase once, and
// a FIDO key for a touch each time. Fails as start() and wait() do, for all of them.
Result<std::vector<ssh::Sshsig>> sign_each_with_ssh_keygen(const std::string& name_space,
                                                           const std::filesystem::path& key,
                                                           const std::vector<Bytes>& messages,
                                                           const std::string& tool = "ssh-keygen");

}  // namespace quorate::io
