// States and codes that appear as names on the wire, in JSON and in messages.
//
// Comparing such a name with a string literal lets a typo compile. A plain enum is not enough
// either, because a newer node may send a name that this release does not know, and that name must
// still be shown and passed on. An `OpenEnum` therefore stores the name, but can be compared only
// with enumerators:
//
//   QUORATE_NAMED_ENUM(RootState, active, retired);
//
//   const auto state = OpenEnum<RootState>::from_text(message.state());
//   if (state == RootState::retired) ...
//   print(state.text());

#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace quorate {

template <typename T, typename... Types>
concept OneOf = (std::same_as<T, Types> || ...);

// Holds an enumerator of one of `Enums`, an unknown name, or nothing. Each enum needs a function
// `name()`. Enumerators of different enums are equal if they have the same name.
template <typename... Enums>
class OpenEnum {
 public:
  OpenEnum() = default;

  template <OneOf<Enums...> Enum>
  OpenEnum(Enum value)  // NOLINT(google-explicit-constructor): loses nothing
      : text_(name(value)) {}

  template <OneOf<Enums...>... Subset>
  OpenEnum(const OpenEnum<Subset...>& other)  // NOLINT(google-explicit-constructor): as above
      : text_(other.text()) {}

  // Accepts any text. A caller that got it from a peer must make it printable first.
  static OpenEnum from_text(std::string_view text) {
    OpenEnum result;
    result.text_ = text;
    return result;
  }

  const std::string& text() const { return text_; }
  bool empty() const { return text_.empty(); }

  friend bool operator==(const OpenEnum&, const OpenEnum&) = default;

  template <OneOf<Enums...> Enum>
  friend bool operator==(const OpenEnum& left, Enum right) {
    return left.text_ == name(right);
  }

 private:
  std::string text_;
};

// These two functions implement QUORATE_NAMED_ENUM. `list` has the form "active, retired".
consteval std::size_t count_enumerators(std::string_view list) {
  std::size_t count = 1;
  for (const char c : list) count += c == ',' ? 1 : 0;
  return count;
}

template <std::size_t count>
consteval std::array<std::string_view, count> split_enumerators(std::string_view list) {
  std::array<std::string_view, count> names{};
  std::size_t index = 0;
  std::size_t begin = 0;
  for (std::size_t end = 0; end <= list.size(); ++end) {
    if (end < list.size() && list[end] != ',') continue;
    while (list[begin] == ' ') ++begin;
    names[index++] = list.substr(begin, end - begin);
    begin = end + 1;
  }
  return names;
}

}  // namespace quorate

// Defines `enum class Type`, and a function `name()` that returns an enumerator's identifier. The
// identifiers are then part of the product's interface, so renaming one breaks compatibility.
// Enumerators can't have initializers.
#define QUORATE_NAMED_ENUM(Type, ...)                                                           \
  enum class Type : std::uint8_t { __VA_ARGS__ };                                               \
  inline std::string_view name(Type value) {                                                    \
    static constexpr auto names =                                                               \
        ::quorate::split_enumerators<::quorate::count_enumerators(#__VA_ARGS__)>(#__VA_ARGS__); \
    return names.at(static_cast<std::size_t>(value));                                           \
  }                                                                                             \
  static_assert(true, "requires a semicolon after the macro")
