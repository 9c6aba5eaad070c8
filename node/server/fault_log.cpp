#include "node/server/fault_log.h"

namespace quorate::node {

FaultLog::News FaultLog::update(const std::vector<health::Fault>& faults) {
  News news;
  const auto before = std::exchange(said_, {});
  for (const health::Fault& fault : faults) {
    const auto [key, is_first] = said_.emplace(fault.code, fault.root);
    if (is_first && !before.contains(*key)) news.begun.push_back(fault);
  }
  for (const auto& [code, root] : before) {
    if (!said_.contains({code, root}))
      news.over.push_back(code + (root.empty() ? "" : " of root " + root) + " is over");
  }
  return news;
}

}  // namespace quorate::node
