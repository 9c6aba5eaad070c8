#include "proto/statement/template.h"

#include <algorithm>
#include <array>

namespace quorate::statement {
namespace {

struct NamedPlaceholder {
  std::string_view name;
  Template::Placeholder placeholder;
};
constexpr std::array<NamedPlaceholder, 6> named_placeholders = {
    {{"person", Template::Placeholder::person},
     {"account", Template::Placeholder::own_account},
     {"oidc.sub", Template::Placeholder::subject},
     {"oidc.email", Template::Placeholder::email},
     {"oidc.email.local", Template::Placeholder::email_local},
     {"oidc.account", Template::Placeholder::account}}};

std::optional<Template::Placeholder> placeholder_named(std::string_view name) {
  for (const NamedPlaceholder& entry : named_placeholders) {
    if (entry.name == name) return entry.placeholder;
  }
  return std::nullopt;
}

const Identity::Value& value_of(Template::Placeholder placeholder, const Identity& identity) {
  switch (placeholder) {
    case Template::Placeholder::email: return identity.email;
    case Template::Placeholder::email_local: return identity.email_local;
    case Template::Placeholder::account: return identity.account;
    case Template::Placeholder::own_account: return identity.own_account;
    case Template::Placeholder::subject:
    case Template::Placeholder::person: break;
  }
  return identity.subject;
}

}  // namespace

std::optional<Template> Template::parse(std::string_view text) {
  Template out;
  out.text_ = text;
  while (!text.empty()) {
    const std::size_t open = text.find_first_of("{}");
    Piece piece{std::string(text.substr(0, open)), std::nullopt};
    if (open == std::string_view::npos) {
      text = {};
    } else {
      const std::size_t close = text.find('}', open);
      if (text[open] != '{' || close == std::string_view::npos) return std::nullopt;
      piece.placeholder = placeholder_named(text.substr(open + 1, close - open - 1));
      if (!piece.placeholder) return std::nullopt;
      text.remove_prefix(close + 1);
    }
    out.pieces_.push_back(std::move(piece));
  }
  return out;
}

std::string Template::literal() const {
  std::string out;
  for (const Piece& piece : pieces_) out += piece.literal;
  return out;
}

bool Template::has(Placeholder placeholder) const {
  return std::ranges::any_of(
      pieces_, [placeholder](const Piece& piece) { return piece.placeholder == placeholder; });
}

bool Template::needs_token() const {
  return has(Placeholder::subject) || has(Placeholder::email) || has(Placeholder::email_local) ||
         has(Placeholder::account);
}

Result<std::string> Template::fill(const Identity& identity) const {
  std::string out;
  for (const Piece& piece : pieces_) {
    out += piece.literal;
    if (!piece.placeholder) continue;
    if (*piece.placeholder == Placeholder::person) {
      out += identity.person;
      continue;
    }
    const Identity::Value& value = value_of(*piece.placeholder, identity);
    if (value.text.empty()) {
      return fail(Code::field_not_allowed,
                  "`" + text_ + "` can't be filled: " +
                      (value.missing.empty() ? "the request has no token" : value.missing));
    }
    out += value.text;
  }
  return out;
}

}  // namespace quorate::statement
