// Tells the log of each fault once when it comes, and once when it is over.

#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "proto/wire/health.h"

namespace quorate::node {

class FaultLog {
 public:
  struct News {
    std::vector<health::Fault> begun;
    std::vector<std::string> over;  // lines
  };
  // `faults`: all that there are now. One is the same as long as its code and root are.
  News update(const std::vector<health::Fault>& faults);

 private:
  std::set<std::pair<std::string, std::string>> said_;
};

}  // namespace quorate::node
