// A `std::unique_ptr` for objects that a C library allocates: `Owned<EVP_PKEY, EVP_PKEY_free>`.

#pragma once

#include <memory>

namespace quorate {

template <auto release>
struct Released {
  template <typename T>
  void operator()(T* object) const {
    release(object);
  }
};

template <typename T, auto release>
using Owned = std::unique_ptr<T, Released<release>>;

}  // namespace quorate
