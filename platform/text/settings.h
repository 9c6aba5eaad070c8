// TOML that a person wrote. Unknown keys and words are errors, because a misspelt one would
// silently mean something else; and every error (`configuration`) says where it is and what belongs
// there:
// "node.toml:12: `longest`: expected a duration like "24h"".
//
//   QUORATE_TRY(Section file, Section::parse(text, "node.toml"));
//   QUORATE_TRY(const std::string name, file.text("name"));
//   QUORATE_TRY(std::vector<Section> people, file.sections("person"));
//   ...
//   QUORATE_CHECK(file.finish());        // refuses what was not asked for
//
// Reads no file: the caller brings the text.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "platform/text/address.h"

namespace quorate::settings {

// One text of a list.
struct Item {
  std::string text;
  std::size_t line;
};

// "20/1h": so many in so long.
struct Rate {
  std::uint64_t count;
  std::uint64_t seconds;
};

using NameList = std::vector<std::string_view>;

// "; did you mean `forbidden`?": where somebody who wrote this may have meant one of these words,
// in another case, with a slip or two, or only begun. Empty where none is close.
std::string did_you_mean(std::string_view written, const NameList& choices);

// The text as TOML writes it, in quotes: for files that programs write.
std::string in_quotes(std::string_view text);

// The TOML in a mail or a chat: without the text and the code fence around it, and the marks of a
// quotation. Lines keep their numbers, and no line with a key or a section is left out.
std::string pasted_toml(std::string_view text);

// The most that a program reads of such a file.
inline constexpr std::size_t file_limit = std::size_t{16} * 1024 * 1024;
// In all of a file.
inline constexpr std::size_t max_section_count = 100'000;
// Of one name. Their readers may compare each with all before it.
inline constexpr std::size_t usual_sections = 10'000;

class Section {
 public:
  // Any line ends, and a byte-order mark; UTF-16 is refused by name. What is nested too deeply, or
  // has too many values, is refused before it is parsed.
  static Result<Section> parse(std::string_view text, const std::string& file);

  Section(const Section&) = delete;
  Section& operator=(const Section&) = delete;
  Section(Section&&) noexcept;
  Section& operator=(Section&&) noexcept;
  ~Section();

  bool has(std::string_view key) const;
  // Of sections whose keys are the writer's own, ascending.
  std::vector<std::string> keys() const;

  Result<std::string> text(std::string_view key);
  Result<std::string> text_or(std::string_view key, std::string_view otherwise);
  // A text of which `holds` is true. `rule` says in words what is expected.
  Result<std::string> text(std::string_view key, bool (*holds)(std::string_view),
                           std::string_view rule);
  // `min_value` <= value <= `max_value`. T can hold both.
  template <typename T = std::int64_t>
  Result<T> integer(std::string_view key, std::int64_t min_value, std::int64_t max_value) {
    QUORATE_TRY(const std::int64_t value, integer_between(key, min_value, max_value));
    return static_cast<T>(value);
  }
  template <typename T>
  Result<T> integer_or(std::string_view key, std::int64_t min_value, std::int64_t max_value,
                       T otherwise) {
    if (!has(key)) return otherwise;
    return integer<T>(key, min_value, max_value);
  }

  // An array of such; empty where the key is absent.
  Result<std::vector<std::int64_t>> integers(std::string_view key, std::int64_t min_value,
                                             std::int64_t max_value);
  // An array of strings; empty where the key is absent.
  Result<std::vector<std::string>> texts(std::string_view key);
  Result<std::vector<Item>> items(std::string_view key);
  // None where the key is absent.
  Result<std::optional<std::string>> text_if_present(std::string_view key);
  // `true` or `false`; none where the key is absent.
  Result<std::optional<bool>> truth_if_present(std::string_view key);
  Result<bool> truth_or(std::string_view key, bool otherwise);
  // HOST:PORT. The error shows `example`.
  Result<Address> address(std::string_view key, std::string_view example, Brackets brackets);
  // [key], or `key = { … }`
  Result<Section> section(std::string_view key);
  // [[key]], or `key = [{ … }, …]`; none where the key is absent. More than `usual_sections` are
  // for a caller whose work grows no faster than their number.
  Result<std::vector<Section>> sections(std::string_view key,
                                        std::size_t max_count = usual_sections);
  // "90s", "30m", "24h", "7d": in seconds.
  Result<std::uint64_t> duration_s(std::string_view key);
  Result<std::uint64_t> duration_s_or(std::string_view key, std::uint64_t otherwise);
  // "512B", "64KiB", "10MiB", "4GiB".
  Result<std::uint64_t> size_bytes(std::string_view key);
  // "20/1h".
  Result<Rate> rate(std::string_view key);

  // Refuses keys that nobody asked for.
  Status finish() const;

  // For rules of the caller's own about the value of `key`, or about the section itself.
  [[nodiscard]] Unexpected<Error> expected(std::string_view key,
                                           std::string_view expectation) const;
  // The same about one item of a list, which may stand lines below the key.
  [[nodiscard]] Unexpected<Error> expected(std::string_view key, const Item& item,
                                           std::string_view expectation) const;
  // For a text that must be one of these words: "expected key, oidc or key+oidc, not `Oidc`; did
  // you mean `oidc`?"
  [[nodiscard]] Unexpected<Error> expected_keyword(std::string_view key, const Item& written,
                                                   const NameList& choices) const;
  [[nodiscard]] Unexpected<Error> expected_keyword(std::string_view key, const std::string& written,
                                                   const NameList& choices) const;
  [[nodiscard]] Unexpected<Error> wrong(std::string_view problem) const;
  // Where the key stands, or the section that lacks it.
  std::size_t line_of(std::string_view key) const;
  std::size_t line() const;

 private:
  struct Position;
  explicit Section(std::unique_ptr<Position> position);
  Result<std::int64_t> integer_between(std::string_view key, std::int64_t min_value,
                                       std::int64_t max_value);
  std::unique_ptr<Position> position_;
};

// `[web]`: where a program serves its status page and its metrics.
struct Web {
  Address listen;
  // Whoever reaches the address may read them. Without this word it must be a loopback address.
  bool is_public = false;

  friend bool operator==(const Web&, const Web&) = default;
};
// None where the file has no such section. The other two are as for Section::address().
Result<std::optional<Web>> read_web(Section& file, std::string_view example, Brackets brackets);

}  // namespace quorate::settings
