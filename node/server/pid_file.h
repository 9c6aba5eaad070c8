#pragma once

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <utility>

namespace quorate::node {

// DIR/pid, for whoever wants to stop exactly this node; gone when it ends well.
class PidFile {
 public:
  explicit PidFile(std::filesystem::path file) : file_(std::move(file)) {
    std::ofstream(file_) << ::getpid() << '\n';
  }
  ~PidFile() {
    std::error_code ignored;
    std::filesystem::remove(file_, ignored);
  }
  PidFile(const PidFile&) = delete;
  PidFile& operator=(const PidFile&) = delete;

 private:
  std::filesystem::path file_;
};

}  // namespace quorate::node
