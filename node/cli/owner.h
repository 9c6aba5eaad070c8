// A node's folder belongs to the user that the node runs as. When root runs a command on it, the
// command becomes that user: what it writes is then the node's own, and nothing in the folder can
// lead it to a file that only root may touch.
//
//   QUORATE_TRY(text, read_text(input));                  what the command line names comes first
//   QUORATE_TRY(Deputy output, OwnerProcess::for_output(directory, file));
//   QUORATE_CHECK(become_owner(directory));
//   ...
//   QUORATE_CHECK(output.run(bytes_of(text)));

#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::node {

// For a directory that is absent from a folder like /tmp.
enum class IfAbsent { fail, make };

// For good, with that user's groups and no others. Does nothing unless root runs the command and
// the folder is another user's, and its files are not root's. A folder that is absent goes by the
// nearest one above it. Fails with `io`, also if the command stays root, and others can write to
// the folder or own a link on the way to it.
Status become_owner(const std::filesystem::path& directory, IfAbsent if_absent = IfAbsent::fail);

// One job that needs the caller's own rights after become_owner(): signing with root's key, or
// writing into root's folder. A child process keeps those rights, and can do nothing but that job,
// once. Where the user does not change there is no child. Start it before any thread.
class OwnerProcess {
 public:
  using Job = std::function<Result<Bytes>(ByteView input)>;

  static Result<OwnerProcess> start(const std::filesystem::path& directory, Job job);
  // Its job is to put the input into `file`, whole or not at all; an empty name or `-` is standard
  // output. Fails at once where the file's folder can't be written.
  static Result<OwnerProcess> for_output(const std::filesystem::path& directory,
                                         const std::string& file);

  OwnerProcess(OwnerProcess&& other) noexcept;
  OwnerProcess& operator=(OwnerProcess&&) = delete;
  OwnerProcess(const OwnerProcess&) = delete;
  OwnerProcess& operator=(const OwnerProcess&) = delete;
  ~OwnerProcess();

  Result<Bytes> run(ByteView input);

 private:
  OwnerProcess(Job job, pid_t child, OpenFile line);

  Job job_;
  pid_t child_;  // -1: there is none
  OpenFile line_;
};

}  // namespace quorate::node
