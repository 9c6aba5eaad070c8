// For tests of what platform/containers holds.

#pragma once

#include <vector>

#include "platform/containers/external_sort.h"

namespace quorate::testing {

template <typename Value>
std::vector<Value> all_of(const containers::Sorted<Value>& sorted) {
  std::vector<Value> all;
  sorted.each([&](Value one) { all.push_back(std::move(one)); }).value();
  return all;
}

}  // namespace quorate::testing
