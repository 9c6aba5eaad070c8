// `Expected` holds either a value or an error. It is a subset of C++23's `std::expected`.
//
//   Expected<Signature, Fault> aggregate(...) {
//     if (is_wrong) return Unexpected(Fault{...});
//     return signature;
//   }
//
// Most code uses it through `Result` (result.h). We implement it ourselves because nearly every
// function returns one: `tl::expected` instantiates seven base classes per type, which costs a
// quarter of the compile time.

#pragma once

#include <new>
#include <type_traits>
#include <utility>

#include "crypto/base/invariant.h"

namespace quorate {

// Wraps an error so that it converts to a failed `Expected`.
template <typename E>
class Unexpected {
 public:
  explicit Unexpected(const E& error) : error_(error) {}
  explicit Unexpected(E&& error) : error_(std::move(error)) {}

  E& value() { return error_; }
  const E& value() const { return error_; }

 private:
  E error_;
};

// Throws std::logic_error.
[[noreturn]] void throw_for_missing_value();
// NOLINTBEGIN(*-multi-level-implicit-pointer-conversion): placement new, where T is a pointer
template <typename T, typename E>
class Expected {  // NOLINT(*-special-member-functions): one assignment does for both
 public:
  using value_type = T;
  using error_type = E;

  // NOLINTBEGIN(google-explicit-constructor): a function returns its value or its error as it is
  Expected() : value_(), has_value_(true) {}
  template <typename U = T>
    requires(!std::is_base_of_v<Expected, std::remove_cvref_t<U>> && std::is_convertible_v<U, T>)
  Expected(U&& value)  // NOLINT(bugprone-forwarding-reference-overload): it is constrained
      : value_(std::forward<U>(value)), has_value_(true) {}
  Expected(Unexpected<E>&& error) : error_(std::move(error.value())), has_value_(false) {}
  Expected(const Unexpected<E>& error) : error_(error.value()), has_value_(false) {}
  // These two accept a convertible error or value, such as one alternative of a variant.
  template <typename F>
    requires(!std::is_same_v<F, E> && std::is_convertible_v<F, E>)
  Expected(Unexpected<F> error) : error_(std::move(error.value())), has_value_(false) {}
  template <typename U>
    requires(!std::is_same_v<U, T> && std::is_convertible_v<U, T>)
  Expected(Expected<U, E> other) : has_value_(other.has_value()) {
    if (has_value_) {
      ::new (&value_) T(*std::move(other));
    } else {
      ::new (&error_) E(std::move(other).error());
    }
  }
  // NOLINTEND(google-explicit-constructor)

  Expected(const Expected& other)
    requires std::is_copy_constructible_v<T>
      : has_value_(other.has_value_) {
    if (has_value_) {
      ::new (&value_) T(other.value_);
    } else {
      ::new (&error_) E(other.error_);
    }
  }
  Expected(Expected&& other) noexcept { take(other); }
  // Takes `other` by value, because the source may be part of the object that is destroyed here.
  Expected& operator=(Expected other) noexcept {
    destroy();
    take(other);
    return *this;
  }
  ~Expected() { destroy(); }

  bool has_value() const { return has_value_; }
  explicit operator bool() const { return has_value_; }

  // These accessors abort the process if the requested value or error is absent.
  T* operator->() { return &**this; }
  const T* operator->() const { return &**this; }
  T& operator*() & {
    QUORATE_INVARIANT(has_value_);
    return value_;
  }
  const T& operator*() const& {
    QUORATE_INVARIANT(has_value_);
    return value_;
  }
  T&& operator*() && { return std::move(**this); }
  E& error() & {
    QUORATE_INVARIANT(!has_value_);
    return error_;
  }
  const E& error() const& {
    QUORATE_INVARIANT(!has_value_);
    return error_;
  }
  E&& error() && { return std::move(error()); }

  // `value()` throws instead of aborting, so that a failing test does not stop the other tests.
  T& value() & {
    if (!has_value_) throw_for_missing_value();
    return value_;
  }
  const T& value() const& {
    if (!has_value_) throw_for_missing_value();
    return value_;
  }
  T&& value() && { return std::move(value()); }

  template <typename U = T>
  T value_or(U&& otherwise) const& {
    return has_value_ ? value_ : static_cast<T>(std::forward<U>(otherwise));
  }
  template <typename U = T>
  T value_or(U&& otherwise) && {
    return has_value_ ? std::move(value_) : static_cast<T>(std::forward<U>(otherwise));
  }

  // A failed `Expected` compares unequal to every value.
  template <typename U>
    requires(!std::is_base_of_v<Expected, U>)
  bool operator==(const U& value) const {
    return has_value_ && value_ == value;
  }

 private:
  void take(Expected& other) noexcept {
    has_value_ = other.has_value_;
    if (has_value_) {
      ::new (&value_) T(std::move(other.value_));
    } else {
      ::new (&error_) E(std::move(other.error_));
    }
  }
  void destroy() noexcept {
    if (has_value_) {
      value_.~T();
    } else {
      error_.~E();
    }
  }

  union {
    std::remove_const_t<T> value_;
    E error_;
  };
  bool has_value_;
};  // NOLINTEND(*-multi-level-implicit-pointer-conversion)

}  // namespace quorate
