#include "proto/statement/release.h"

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/encoding/sha256.h"
#include "proto/release/apt.h"
#include "proto/release/git_tag.h"
#include "proto/release/lines.h"
#include "proto/release/rpm.h"
#include "proto/release/sums.h"
#include "proto/statement/kinds.h"

namespace quorate::statement {
namespace {

constexpr std::uint8_t wide_offset = 26;

// Also true for a body that can't be read: parse() then says what is wrong with it.
bool has_narrow_body(const Statement& statement) {
  if (const auto* file = std::get_if<minisign::File>(&statement.body)) return is_narrow(*file);
  if (const auto* info = std::get_if<nix::PathInfo>(&statement.body)) return is_narrow(*info);
  if (!std::holds_alternative<ReleaseText>(statement.body)) return true;
  const auto holds = [](const auto& read) { return !read || read->is_narrow; };
  const std::string_view text = release_text(statement);
  if (statement.kind == Kind::apt) return holds(release::parse_apt(text));
  if (statement.kind == Kind::git) return holds(release::parse_tag(text));
  if (statement.kind == Kind::sums) return holds(release::parse_sums(text));
  return statement.kind != Kind::rpm || holds(release::parse_rpm_header(bytes_of(text)));
}

Status check_openpgp_time(const Statement& statement) {
  if (statement.not_before <= UINT32_MAX) return Done{};
  return fail(Code::validity_not_allowed,
              "the request's not_before is after February 2106, the last date that an OpenPGP "
              "signature can hold; check the requester's clock");
}

struct TextFormat final : FormatOf<ReleaseText> {
  Result<Body> read(Reader& in, Kind /*kind*/) const override {
    QUORATE_TRY(const ByteView text, in.blob(largest_statement, "the text"));
    return ReleaseText{owned(text)};
  }

  void write(Writer& out, const Statement& statement) const override {
    out.blob(body(statement).text);
  }

  Status check_form(const Statement& statement) const override {
    return check_release_text(statement.kind, body(statement).text);
  }

  Status check_fields(const Statement& statement, const RootKey& /*root*/) const override {
    QUORATE_CHECK(check_openpgp_time(statement));
    if (statement.kind != Kind::apt) return Done{};
    QUORATE_TRY(const release::AptRelease apt, release::parse_apt(release_text(statement)));
    if (apt.date > statement.not_before) {
      return fail(Code::validity_not_allowed,
                  "the Release file's Date is later than the request; check the clock of the "
                  "machine that made the file");
    }
    if (apt.valid_until && *apt.valid_until <= apt.date)
      return fail(Code::validity_not_allowed, "the Release file's Valid-Until must be after Date");
    if (apt.field("Signed-By")) {
      return fail(Code::field_not_allowed,
                  "a Release file must not have Signed-By, which can stop all later updates; name "
                  "the key in the "
                  "clients' sources instead");
    }
    return Done{};
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& root) const override {
    return openpgp_draft(statement, root.key).message;
  }

  // The names on the left are ours: no text passes for another field of the request.
  void describe(Lines& out, const Statement& statement) const override {
    const std::string_view text = release_text(statement);
    if (statement.kind == Kind::apt) {
      release::AptRelease apt = *release::parse_apt(text);
      for (auto& [name, value] : apt.fields)
        out.emplace_back("field", printable(name.append(": ").append(value)));
    } else if (statement.kind == Kind::git) {
      const release::GitTag tag = *release::parse_tag(text);
      for (const std::string_view line : split(tag.message, '\n')) {
        if (!line.empty()) out.emplace_back("message", printable(line));
      }
      out.emplace_back("tagger", printable(tag.tagger));
      // Last, so that no long message pushes them off the screen.
      out.emplace_back("tag", printable(tag.name));
      out.emplace_back(tag.type == "commit" ? tag.type : "tagged " + tag.type, tag.object);
    } else if (statement.kind == Kind::sums) {
      const release::Sums sums = *release::parse_sums(text);
      for (const release::ListedFile& file : sums.files)
        out.emplace_back("file", file.hash + "  " + printable(file.name));
    } else if (statement.kind == Kind::repomd) {
      for (const std::string_view line : split(text, '\n')) {
        if (!line.empty()) out.emplace_back("line", printable(release::without_blanks(line)));
      }
    } else {
      out.emplace_back("package", release::parse_rpm_header(bytes_of(text))->full_name());
    }
    out.emplace_back("SHA-256 of it all", to_hex(encoding::sha256({body(statement).text})));
  }
};

constexpr std::uint8_t wide_self_signature = 48;
constexpr std::uint8_t primary_bit = 0x80;

struct SelfSignatureFormat final : FormatOf<openpgp::SelfSignature> {
  Result<Body> read(Reader& in, Kind /*kind*/) const override {
    openpgp::SelfSignature out;
    QUORATE_TRY(const std::uint8_t action, in.u8("what is said of the key"));
    out.revoked = static_cast<openpgp::Revoked>(action & (primary_bit - 1));
    out.is_primary = (action & primary_bit) != 0;
    QUORATE_TRY(out.created, in.u64("created"));
    QUORATE_TRY(out.time, in.u64("the time"));
    QUORATE_TRY(out.expires, in.u64("expires"));
    QUORATE_TRY(const std::uint16_t size, in.count(openpgp::user_id_limit, "the user id"));
    QUORATE_TRY(const ByteView user_id, in.raw(size, "the user id"));
    out.user_id = quorate::text_of(user_id);
    return out;
  }

  void write(Writer& out, const Statement& statement) const override {
    const openpgp::SelfSignature& self = body(statement);
    out.u8(static_cast<std::uint8_t>(static_cast<int>(self.revoked) |
                                     (self.is_primary ? primary_bit : 0)));
    out.u64(self.created).u64(self.time).u64(self.expires);
    out.count(self.user_id.size()).raw(bytes_of(self.user_id));
  }

  Status check_texts(const Statement& statement) const override { return check_form(statement); }
  Status check_form(const Statement& statement) const override {
    return openpgp::check_form(body(statement));
  }

  Status check_fields(const Statement& statement, const RootKey& /*root*/) const override {
    QUORATE_CHECK(check_openpgp_time(statement));
    return openpgp::check_times(body(statement), statement.not_before);
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& root) const override {
    return openpgp_draft(statement, root.key).message;
  }

  void describe(Lines& out, const Statement& statement) const override {
    const openpgp::SelfSignature& self = body(statement);
    out.emplace_back("key created", utc(self.created));
    out.emplace_back("dated", utc(self.time));
    if (self.revoked != openpgp::Revoked::no) {
      out.emplace_back("REVOKES the key as", name(self.revoked));
      return;
    }
    if (self.user_id.empty()) {
      out.emplace_back("certifies", "the key itself, in a direct-key signature");
    } else {
      out.emplace_back(self.is_primary ? "primary user id" : "user id", printable(self.user_id));
    }
    out.emplace_back("key expires", self.expires == 0 ? "never" : utc(self.expires));
  }
};

struct MinisignFormat final : FormatOf<minisign::File> {
  Result<Body> read(Reader& in, Kind kind) const override {
    minisign::File out;
    QUORATE_TRY(out.blake2b, in.array<64>("the file's hash"));
    QUORATE_TRY(out.size, in.u64("the file's size"));
    const std::size_t limit =
        kind == Kind::minisign ? minisign::narrow_comment_limit : minisign::comment_limit;
    QUORATE_TRY(const std::uint16_t size, in.count(limit, "the comment"));
    QUORATE_TRY(const ByteView comment, in.raw(size, "the comment"));
    out.comment = quorate::text_of(comment);
    return out;
  }

  void write(Writer& out, const Statement& statement) const override {
    const minisign::File& file = body(statement);
    out.raw(file.blake2b).u64(file.size).count(file.comment.size()).raw(bytes_of(file.comment));
  }

  Status check_texts(const Statement& statement) const override { return check_form(statement); }
  Status check_form(const Statement& statement) const override {
    return minisign::check_comment(body(statement).comment);
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& /*root*/) const override {
    return owned(body(statement).blake2b);
  }

  void describe(Lines& out, const Statement& statement) const override {
    const minisign::File& file = body(statement);
    out.emplace_back("BLAKE2b-512", to_hex(file.blake2b));
    out.emplace_back("size", std::to_string(file.size) + " bytes");
    out.emplace_back("trusted comment", printable(file.comment));
  }
};

struct NixFormat final : FormatOf<nix::PathInfo> {
  Result<Body> read(Reader& in, Kind /*kind*/) const override {
    nix::PathInfo out;
    QUORATE_TRY(out.path, in.text(nix::path_limit, "the store path"));
    QUORATE_TRY(out.nar_hash, in.array<32>("the NAR's hash"));
    QUORATE_TRY(out.nar_size, in.u64("the NAR's size"));
    QUORATE_TRY(const std::uint16_t references, in.count(UINT16_MAX, "the references"));
    for (std::uint16_t i = 0; i < references; ++i) {
      QUORATE_TRY(out.references.emplace_back(), in.text(nix::path_limit, "a reference"));
    }
    return out;
  }

  void write(Writer& out, const Statement& statement) const override {
    const nix::PathInfo& info = body(statement);
    out.text(info.path).raw(info.nar_hash).u64(info.nar_size).count(info.references.size());
    for (const std::string& reference : info.references) out.text(reference);
  }

  Status check_texts(const Statement& statement) const override { return check_form(statement); }
  Status check_form(const Statement& statement) const override {
    return nix::check_form(body(statement));
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& /*root*/) const override {
    return owned(bytes_of(fingerprint(body(statement))));
  }

  void describe(Lines& out, const Statement& statement) const override {
    const nix::PathInfo& info = body(statement);
    out.emplace_back("store path", info.path);
    out.emplace_back("NAR's SHA-256", to_hex(info.nar_hash));
    out.emplace_back("NAR's size", std::to_string(info.nar_size) + " bytes");
    for (const std::string& reference : info.references) out.emplace_back("refers to", reference);
  }
};

}  // namespace

const BodyFormat& text_format() { return instance<TextFormat>; }
const BodyFormat& self_signature_format() { return instance<SelfSignatureFormat>; }
const BodyFormat& minisign_format() { return instance<MinisignFormat>; }
const BodyFormat& nix_format() { return instance<NixFormat>; }

std::uint8_t written_kind(const Statement& statement) {
  const auto* self = std::get_if<openpgp::SelfSignature>(&statement.body);
  if (self != nullptr && !self->is_plain()) return wide_self_signature;
  const int offset = has_narrow_body(statement) ? 0 : wide_offset;
  return static_cast<std::uint8_t>(static_cast<int>(statement.kind) + offset);
}

Kind meant_kind(std::uint8_t written) {
  if (written == wide_self_signature) return Kind::openpgp_certificate;
  const auto narrow = static_cast<Kind>(static_cast<std::uint8_t>(written - wide_offset));
  const bool is_wide =
      narrow >= Kind::apt && narrow <= Kind::nix && narrow != Kind::openpgp_certificate;
  return is_wide ? narrow : Kind{written};
}

std::optional<Kind> release_kind(std::string_view root_purpose) {
  for (const KindInfo& info : kinds) {
    if (is_release(info.kind) && !info.name.empty() && info.purpose == root_purpose)
      return info.kind;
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
  if (kind == Kind::repomd) QUORATE_CHECK(release::check_repomd(quorate::text_of(text)));
  return Done{};
}

openpgp::Draft openpgp_draft(const Statement& statement, const ssh::PublicKey& root) {
  if (const auto* self = std::get_if<openpgp::SelfSignature>(&statement.body))
    return draft_of(*self, root);
  const bool is_text = statement.kind == Kind::apt || statement.kind == Kind::sums;
  return draft_of(root, is_text ? openpgp::Type::text : openpgp::Type::binary,
                  bytes_of(release_text(statement)),
                  static_cast<std::uint32_t>(statement.not_before));
}

std::map<std::string, std::string> released_names(const Statement& statement) {
  if (!has_names(statement.kind)) return {};
  if (const auto* info = std::get_if<nix::PathInfo>(&statement.body))
    return {{info->hash_part(),
             to_hex(info->nar_hash) + to_hex(encoding::sha256({bytes_of(fingerprint(*info))}))}};
  const std::string_view text = release_text(statement);
  if (statement.kind == Kind::sums) {
    const release::Sums sums = *release::parse_sums(text);
    std::map<std::string, std::string> names;
    for (const release::ListedFile& file : sums.files)
      names.emplace(remembered_name(file.name, file.function), file.hash);
    return names;
  }
  if (statement.kind == Kind::rpm)
    return {{release::parse_rpm_header(bytes_of(text))->full_name(),
             to_hex(encoding::sha256({bytes_of(text)}))}};
  const release::GitTag tag = *release::parse_tag(text);
  return {{tag.name, tag.object}};
}

RequestId comment_request_id(const RequestId& request, ByteView first) {
  return encoding::hash("comment", {request, first});
}

}  // namespace quorate::statement
