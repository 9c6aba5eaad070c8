#include "proto/statement/statement.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "crypto/base/base64url.h"
#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "proto/encoding/protocol.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/kinds.h"
#include "proto/statement/release.h"
#include "proto/statement/root_id.h"
#include "proto/statement/x509.h"

namespace quorate::statement {
namespace {

Status check_name(std::string_view name, std::string_view field) {
  if (encoding::is_name(name)) return Done{};
  return fail(Code::malformed,
              std::string(field) + " must be 1 to 63 of a-z, 0-9 and -, not beginning with -");
}

Result<Kind> read_kind(Reader& in, std::size_t statement_size) {
  QUORATE_TRY(const std::uint8_t kind, in.u8("the kind"));
  if (statement_size > size_limit(kind)) {
    return fail(Code::too_large,
                reasons::statement_too_large + std::to_string(size_limit(kind)) + " bytes");
  }
  const Kind known = meant_kind(kind);
  if (find_kind(known) == nullptr) {
    return fail(Code::unknown_kind, reasons::unknown_kind + std::to_string(kind) + " of statement");
  }
  return known;
}

Result<Statement> read_layout(ByteView statement) {
  if (statement.size() > largest_statement) {
    return fail(Code::too_large, "the statement is too large: it may have at most 768 KiB");
  }
  Reader in(statement);
  QUORATE_TRY(const std::uint8_t version, in.u8("the version"));
  if (version != 1) {
    return fail(Code::malformed, "unknown statement version " + std::to_string(version) +
                                     ": the request is damaged, or was made by a newer release");
  }
  Statement out{};
  QUORATE_TRY(out.kind, read_kind(in, statement.size()));
  QUORATE_TRY(out.root_id, in.array<32>("the root id"));
  QUORATE_TRY(out.root, in.name("the root's name"));
  QUORATE_TRY(out.profile, in.name_or_empty("the profile"));
  QUORATE_TRY(out.nonce, in.array<16>("the nonce"));
  QUORATE_TRY(out.not_before, in.u64("not_before"));
  QUORATE_TRY(out.not_after, in.u64("not_after"));
  QUORATE_TRY(out.body, info_of(out.kind).format().read(in, Kind{statement[1]}));
  if (has_chosen_serial(out.kind)) {
    ChosenSerial& chosen = out.chosen.emplace();
    QUORATE_TRY(chosen.nonce, in.array<32>("the certificate's nonce"));
    QUORATE_TRY(chosen.serial, in.u64("the serial"));
  }
  QUORATE_CHECK(in.finish("the statement"));
  return out;
}

}  // namespace

const KindInfo* find_kind(Kind kind) {
  const auto* found = std::ranges::find(kinds, kind, &KindInfo::kind);
  return found == kinds.end() ? nullptr : found;
}

const KindInfo& info_of(Kind kind) {
  const KindInfo* info = find_kind(kind);
  QUORATE_INVARIANT(info != nullptr);
  return *info;
}

const BodyFormat& format_of(const Statement& statement) {
  const BodyFormat& format = info_of(statement.kind).format();
  QUORATE_INVARIANT(format.holds(statement.body));
  return format;
}

std::size_t size_limit(std::uint8_t kind) {
  const KindInfo* info = find_kind(meant_kind(kind));
  return info != nullptr ? info->size_limit : usual_size_limit;
}

std::string_view purpose(Kind kind) { return info_of(kind).purpose; }

bool fits_purpose(Kind kind, std::string_view root_purpose) {
  if (kind != Kind::openpgp_certificate) return purpose(kind) == root_purpose;
  const std::optional<Kind> signed_kind = release_kind(root_purpose);
  return signed_kind && is_openpgp(*signed_kind);
}

bool allows_rsa_without_constraints(std::string_view root_purpose) {
  return fits_purpose(Kind::openpgp_certificate, root_purpose) ||
         fits_purpose(Kind::cosign, root_purpose);
}

std::string_view title(Kind kind) {
  const KindInfo* info = find_kind(kind);
  return info != nullptr ? info->title : "statement of a newer kind";
}

Result<Statement> parse(ByteView statement) {
  QUORATE_TRY(Statement out, read_layout(statement));
  if (out.not_before > last_second || out.not_after > last_second) {
    return fail(Code::malformed, "invalid request: not_before or not_after is after the year 9999");
  }
  if (out.not_before >= out.not_after) {
    return fail(Code::malformed,
                "the request's validity window is empty: not_before must be before not_after");
  }
  if (out.chosen && (out.chosen->serial == 0 || out.chosen->serial > last_chosen_serial)) {
    return fail(Code::malformed,
                "a chosen serial must be 1 to " + std::to_string(last_chosen_serial));
  }
  QUORATE_CHECK(format_of(out).check_form(out));
  if (const std::uint8_t kind = written_kind(out); kind != statement[1])
    return fail(Code::malformed,
                "malformed request: a statement with this body must have the kind " +
                    std::to_string(kind) + "; this is a bug in the program that made the request");
  return out;
}

Status check_text(std::string_view text, std::size_t limit, std::string_view field) {
  if (text.size() > limit) {
    return fail(Code::too_large,
                std::string(field) + " may have at most " + std::to_string(limit) + " characters");
  }
  if (!is_printable(text)) {
    return fail(Code::malformed, std::string(field) + " must be printable ASCII");
  }
  return Done{};
}

Status check_time(const Statement& statement, std::uint64_t now_s) {
  if (now_s < statement.not_before && statement.not_before - now_s > clock_skew_s) {
    return fail(Code::not_yet, "the request is not valid yet: the requester's clock is " +
                                   text::format_span(statement.not_before - now_s) +
                                   " ahead of this one");
  }
  if (now_s >= statement.not_after)
    return fail(Code::expired,
                "the request has expired: it is " +
                    text::format_span(now_s - std::min(now_s, statement.not_before)) +
                    " old, or the requester's clock is that far behind this one");
  return Done{};
}

Status check_lifetime(const Statement& statement) {
  if (statement.not_after - statement.not_before > max_request_lifetime_s) {
    return fail(Code::life, "a request may be valid for at most seven days");
  }
  return Done{};
}

Status check_backdating(std::uint64_t valid_after, const Statement& statement) {
  if (!is_backdated_too_far(valid_after, statement.not_before)) return Done{};
  return fail(Code::validity_not_allowed,
              "the certificate is backdated too far: valid_after is more than 300 s before the "
              "statement's not_before");
}

Status check_fields(const Statement& statement, const ssh::PublicKey& root) {
  return format_of(statement).check_fields(statement, {root, {}});
}

Result<Statement> decode(ByteView statement) {
  QUORATE_TRY(Statement out, parse(statement));
  if (is_x509(out.kind)) {
    QUORATE_CHECK(check_lifetime(out));
    QUORATE_CHECK(check_x509_fields(out));
    return out;
  }
  // The id of an RSA root is no key, and no field of these kinds is judged by the key.
  QUORATE_TRY(const ssh::PublicKey root,
              is_openpgp(out.kind) || out.kind == Kind::cosign
                  ? Result<ssh::PublicKey>(ssh::PublicKey::of_rsa_root(out.root_id))
                  : ed25519_root(out.root_id));
  QUORATE_CHECK(check_lifetime(out));
  QUORATE_CHECK(check_fields(out, root));
  return out;
}

Bytes encode(const Statement& statement) {
  QUORATE_INVARIANT(has_chosen_serial(statement.kind) == statement.chosen.has_value());
  Writer out;
  out.u8(1).u8(written_kind(statement)).raw(statement.root_id);
  out.str(statement.root).str(statement.profile).raw(statement.nonce);
  out.u64(statement.not_before).u64(statement.not_after);
  format_of(statement).write(out, statement);
  if (statement.chosen) out.raw(statement.chosen->nonce).u64(statement.chosen->serial);
  return std::move(out).bytes();
}

Result<Bytes> compose(const Statement& statement) {
  QUORATE_CHECK(check_name(statement.root, "the root's name"));
  if (!statement.profile.empty()) QUORATE_CHECK(check_name(statement.profile, "the profile"));
  QUORATE_CHECK(format_of(statement).check_texts(statement));
  Bytes bytes = encode(statement);
  QUORATE_CHECK(decode(bytes));
  return bytes;
}

RequestId request_id(ByteView statement) { return encoding::hash("request", statement); }

std::string format_key(ByteView blob) {
  const Result<ssh::PublicKey> key = ssh::PublicKey::parse(blob);
  if (!key) return "a key that may not be certified: " + to_hex(blob);
  return std::string(ssh::type_name(key->kind())) + " " + key->fingerprint();
}

void describe_payload(Lines& out, ByteView payload) {
  using nlohmann::json;
  constexpr int one_line = -1;
  const json value = json::parse(text_of(payload), nullptr, false);
  for (const auto& [name, field] : value.items()) {
    const std::string escaped = json(name).dump(one_line, ' ', true);
    out.emplace_back(escaped.substr(1, escaped.size() - 2), field.dump(one_line, ' ', true));
  }
}

std::vector<std::pair<std::string, std::string>> describe(const Statement& statement) {
  Lines out;
  out.emplace_back("request id", to_hex(request_id(encode(statement))));
  out.emplace_back("what", title(statement.kind));
  out.emplace_back("root", statement.root);
  out.emplace_back("root id", to_hex(statement.root_id));
  out.emplace_back("profile", statement.profile.empty() ? "the one that fits" : statement.profile);
  out.emplace_back("not before", utc(statement.not_before));
  out.emplace_back("not after", utc(statement.not_after));
  out.emplace_back("nonce", to_hex(statement.nonce));
  format_of(statement).describe(out, statement);
  return out;
}

Result<Bytes> to_be_signed(const Statement& statement, const ssh::PublicKey& root, ByteView terms) {
  QUORATE_CHECK(check_fields(statement, root));
  return format_of(statement).to_be_signed(statement, {root, terms});
}

Unexpected<Error> list_is_missing() {
  return fail(Code::field_not_allowed,
              "a KRL or CRL request can't be processed on its own, without the revocation list "
              "that it names; KRLs and CRLs are made by `quorate revoke`");
}

std::string token_nonce(const Statement& statement) {
  if (const auto* access = std::get_if<Access>(&statement.body)) {
    return to_base64url(encoding::document(pae(access_type, with_req(access->payload))));
  }
  return to_base64url(request_id(encode(statement)));
}

std::string token_audience(std::string_view nonce) {
  return std::string(token_audience_label) + std::string(nonce);
}

}  // namespace quorate::statement
