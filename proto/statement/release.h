// Kinds 11 to 17 and 44, by which software is released: docs/protocol/releases.md. What takes a
// Statement here takes one that parse() made.

#pragma once

#include <map>
#include <optional>

#include "proto/statement/statement.h"

namespace quorate::statement {

constexpr bool is_release(Kind kind) {
  return (kind >= Kind::apt && kind <= Kind::nix) || kind == Kind::repomd;
}
constexpr bool is_openpgp(Kind kind) {
  return (kind >= Kind::apt && kind <= Kind::openpgp_certificate) || kind == Kind::repomd;
}
// Whether release_text() is one that people can read.
constexpr bool has_lines(Kind kind) {
  return (kind >= Kind::apt && kind <= Kind::sums) || kind == Kind::repomd;
}
// Whether released_names() has any.
constexpr bool has_names(Kind kind) {
  return (kind >= Kind::git && kind <= Kind::rpm) || kind == Kind::nix;
}

// Older nodes read only the narrow form of a release (proto/release/lines.h). Any other body is
// wide, and has a number of its own in the statement's bytes, so that those nodes say
// `unknown_kind`: 37 for 11, and so on to 43 for 17; 48 for a self-signature that is not
// is_plain().
// That is all the difference: a Statement and a verdict have the first number.
std::uint8_t written_kind(const Statement& statement);
Kind meant_kind(std::uint8_t written);

// What a root of this purpose signs, if it is one for releases. A root for rpm signs `repomd` too.
std::optional<Kind> release_kind(std::string_view root_purpose);

// The text of kinds 11 to 14 and 44.
std::string_view release_text(const Statement& statement);
// The part of parse() that looks at such a text.
Status check_release_text(Kind kind, ByteView text);

// Of kinds 11 to 15 and 44.
openpgp::Draft openpgp_draft(const Statement& statement, const ssh::PublicKey& root);

// What an approving node remembers: from a tag to its object, from a file, a package or a store
// path to its hash, in hex; a file's name is its release::remembered_name(). Behind a NAR's stands
// that of all that is signed: references are content, too.
std::map<std::string, std::string> released_names(const Statement& statement);

// minisign's second signature has a verdict of its own, under this id: to auditors one request with
// two documents is a fraud.
RequestId comment_request_id(const RequestId& request, ByteView first);

// The type of `held` under which auditors get the statement of an approved request.
inline constexpr std::string_view stored_statement_type = "statement";

}  // namespace quorate::statement
