#include "proto/statement/release.h"

#include "crypto/base/hex.h"
#include "proto/layout/sha256.h"
#include "proto/release/apt.h"
#include "proto/release/git_tag.h"
#include "proto/release/rpm.h"
#include "proto/release/sums.h"

namespace quorate::statement {

std::optional<Kind> release_kind(std::string_view root_purpose) {
  for (const Kind kind : {Kind::apt, Kind::git, Kind::sums, Kind::rpm, Kind::minisign, Kind::nix}) {
    if (purpose(kind) == root_purpose) return kind;
  }
  return std::nullopt;
}

std::string_view release_text(const Statement& statement) {
  return quorate::text_of(std::get<ReleaseText>(statement.body).text);
}

Status check_release_text(Kind kind, ByteView text) {
  if (kind == Kind::apt) QUORATE_CHECK(release::parse_apt(quorate::text_of(text)));
  if (kind == Kind::git) QUORATE_CHECK(release::parse_tag(quorate::text_of(text)));
  if (kind == Kind::sums) QUORATE_CHECK(release::parse_sums(quorate::text_of(text)));
  if (kind == Kind::rpm) QUORATE_CHECK(release::parse_rpm_header(text));
  return Done{};
}

Status check_release_fields(const Statement& statement) {
  if (is_openpgp(statement.kind) && statement.not_before > UINT32_MAX)
    return fail(Code::validity_not_allowed, "OpenPGP has no times after 2106");
  if (const auto* self = std::get_if<openpgp::SelfSignature>(&statement.body))
    return openpgp::check_times(*self, statement.not_before);
  if (statement.kind != Kind::apt) return Done{};
  QUORATE_TRY(const release::AptRelease apt, release::parse_apt(release_text(statement)));
  if (apt.date > statement.not_before) {
    return fail(Code::validity_not_allowed,
                "Date is later than the request: is the clock right where Release was made?");
  }
  if (apt.valid_until && *apt.valid_until <= apt.date)
    return fail(Code::validity_not_allowed, "Valid-Until must be after Date");
  if (apt.field("Signed-By")) {
    return fail(Code::field_not_allowed,
                "Signed-By: in a Release it can stop all later updates; name the key in the "
                "clients' sources instead");
  }
  return Done{};
}

openpgp::Draft openpgp_draft(const Statement& statement) {
  if (const auto* self = std::get_if<openpgp::SelfSignature>(&statement.body))
    return draft_of(*self, statement.root_id);
  const bool is_text = statement.kind == Kind::apt || statement.kind == Kind::sums;
  return draft_of(is_text ? openpgp::Type::text : openpgp::Type::binary,
                  bytes_of(release_text(statement)),
                  static_cast<std::uint32_t>(statement.not_before));
}

std::map<std::string, std::string> released_names(const Statement& statement) {
  if (!has_names(statement.kind)) return {};
  if (const auto* info = std::get_if<nix::PathInfo>(&statement.body))
    return {{info->hash_part(),
             to_hex(info->nar_hash) + to_hex(layout::sha256({bytes_of(fingerprint(*info))}))}};
  const std::string_view text = release_text(statement);
  if (statement.kind == Kind::sums) return *release::parse_sums(text);
  if (statement.kind == Kind::rpm)
    return {{release::parse_rpm_header(bytes_of(text))->full_name(),
             to_hex(layout::sha256({bytes_of(text)}))}};
  const release::GitTag tag = *release::parse_tag(text);
  return {{tag.name, tag.object}};
}

RequestId comment_request_id(const RequestId& request, ByteView first) {
  return layout::hash("comment", {request, first});
}

}  // namespace quorate::statement
