// Kinds 11 to 17, by which software is released: docs/reference/protocol-releases.md. What takes a Statement here
// takes one that parse() made.

#pragma once

#include <map>
#include <optional>

#include "proto/statement/statement.h"

namespace quorate::statement {

constexpr bool is_release(Kind kind) { return kind >= Kind::apt && kind <= Kind::nix; }
constexpr bool is_openpgp(Kind kind) {
  return kind >= Kind::apt && kind <= Kind::openpgp_certificate;
}
// Whether released_names() has any.
constexpr bool has_names(Kind kind) {
  return (kind >= Kind::git && kind <= Kind::rpm) || kind == Kind::nix;
}

// What a root of this purpose signs, if it is one for releases.
std::optional<Kind> release_kind(std::string_view root_purpose);

// The text of kinds 11 to 14.
std::string_view release_text(const Statement& statement);
// The part of parse() that looks at such a text.
[[nodiscard]] Status check_release_text(Kind kind, ByteView text);

// Of kinds 11 to 15.
openpgp::Draft openpgp_draft(const Statement& statement);

// What an approving node remembers: from a tag to its object, from a file, a package or a store path to
// its hash, in hex. Behind a NAR's stands that of all that is signed: references are content, too.
std::map<std::string, std::string> released_names(const Statement& statement);

// minisign's second signature has a verdict of its own, under this id: to auditors one request with two
// documents is a fraud.
RequestId comment_request_id(const RequestId& request, ByteView first);

// The type of `held` under which auditors get the statement of an approved request.
inline constexpr std::string_view kept_statement_type = "statement";

}  // namespace quorate::statement
