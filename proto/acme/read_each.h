// Inside this module: a list of the layout, item by item.

#pragma once

#include <string_view>
#include <vector>

#include "proto/encoding/reader.h"

namespace quorate::probe {

template <typename Item>
Result<std::vector<Item>> read_each(layout::Reader& in, std::size_t limit, std::string_view field,
                                    Result<Item> (*read_item)(layout::Reader&)) {
  QUORATE_TRY(const std::uint16_t count, in.count(limit, field));
  std::vector<Item> items;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(Item item, read_item(in));
    items.push_back(std::move(item));
  }
  return items;
}

}  // namespace quorate::probe
