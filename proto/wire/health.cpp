#include "proto/wire/health.h"

namespace quorate::health {

const Fault* refusing(const std::vector<Fault>& faults, std::string_view root) {
  for (const Fault& fault : faults) {
    if (fault.refuses && (fault.root.empty() || fault.root == root)) return &fault;
  }
  return nullptr;
}

}  // namespace quorate::health
