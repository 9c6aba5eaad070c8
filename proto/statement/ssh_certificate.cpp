// Statements that ask for an SSH user or host certificate.

#include "crypto/base/invariant.h"
#include "platform/text/strings.h"
#include "proto/statement/kinds.h"

namespace quorate::statement {
namespace {

ssh::CertificateType certificate_type(Kind kind) {
  return plain_kind(kind) == Kind::ssh_user ? ssh::CertificateType::user
                                            : ssh::CertificateType::host;
}

struct SshFormat final : FormatOf<SshCertificate> {
  Result<Body> read(Reader& in, Kind kind) const override {
    SshCertificate out{};
    out.type = certificate_type(kind);
    QUORATE_TRY(const ByteView subject, in.blob(ssh::public_blob_limit, "the subject key"));
    out.subject = owned(subject);
    QUORATE_TRY(out.key_id, in.text(ssh::key_id_limit, "the key id"));
    QUORATE_TRY(const std::uint16_t principals, in.count(ssh::principals_limit, "the principals"));
    for (std::uint16_t i = 0; i < principals; ++i) {
      QUORATE_TRY(out.principals.emplace_back(), in.text(ssh::principal_limit, "a principal"));
    }
    QUORATE_TRY(out.valid_after, in.u64("valid_after"));
    QUORATE_TRY(out.valid_before, in.u64("valid_before"));
    QUORATE_TRY(const std::uint16_t options, in.count(ssh::options_limit, "the critical options"));
    for (std::uint16_t i = 0; i < options; ++i) {
      ssh::Option& option = out.critical.emplace_back();
      QUORATE_TRY(option.name, in.text(ssh::option_name_limit, "a critical option's name"));
      QUORATE_TRY(option.value, in.text(ssh::option_value_limit, "a critical option's value"));
    }
    QUORATE_TRY(const std::uint16_t extensions, in.count(ssh::options_limit, "the extensions"));
    for (std::uint16_t i = 0; i < extensions; ++i) {
      QUORATE_TRY(out.extensions.emplace_back(), in.text(ssh::extension_limit, "an extension"));
    }
    return out;
  }

  void write(Writer& out, const Statement& statement) const override {
    const SshCertificate& certificate = body(statement);
    QUORATE_INVARIANT(certificate.type == certificate_type(statement.kind));
    out.blob(certificate.subject).text(certificate.key_id).count(certificate.principals.size());
    for (const std::string& principal : certificate.principals) out.text(principal);
    out.u64(certificate.valid_after).u64(certificate.valid_before);
    out.count(certificate.critical.size());
    for (const ssh::Option& option : certificate.critical) out.text(option.name).text(option.value);
    out.count(certificate.extensions.size());
    for (const std::string& extension : certificate.extensions) out.text(extension);
  }

  Status check_texts(const Statement& statement) const override { return check_form(statement); }
  Status check_form(const Statement& statement) const override {
    return ssh::check_form(body(statement));
  }

  Status check_fields(const Statement& statement, const RootKey& root) const override {
    Status rules = ssh::check_rules(body(statement), root.key);
    // Our rule about time stands between theirs, in the order of the codes.
    const bool is_before_times = !rules && rules.error().code == Code::subject_is_ca_key;
    if (!is_before_times) QUORATE_CHECK(check_backdating(body(statement).valid_after, statement));
    return rules;
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& root) const override {
    const RequestId id = request_id(encode(statement));
    const ByteArray<32> nonce =
        statement.chosen ? statement.chosen->nonce : ssh::derived_nonce(statement.root_id, id);
    return ssh::to_be_signed(body(statement), root.key, nonce, serial_of(statement, id));
  }

  void describe(Lines& out, const Statement& statement) const override {
    const SshCertificate& certificate = body(statement);
    out.emplace_back("subject key", format_key(certificate.subject));
    out.emplace_back("key id", certificate.key_id);
    out.emplace_back("principals", joined_or(certificate.principals, "none"));
    out.emplace_back("valid after", utc(certificate.valid_after));
    out.emplace_back("valid before", utc(certificate.valid_before));
    for (const ssh::Option& option : certificate.critical) {
      out.emplace_back("critical option",
                       option.value.empty() ? option.name : option.name + " " + option.value);
    }
    std::vector<std::string> flags;
    for (const std::string& extension : certificate.extensions) {
      const auto [name, value] = ssh::split_extension(extension);
      if (value.empty()) {
        flags.push_back(name);
      } else {
        out.emplace_back("extension", name + " " + value);  // alone: a value may have a comma
      }
    }
    out.emplace_back("extensions", joined_or(flags, "none"));
    if (!statement.chosen) return;
    out.emplace_back("chosen serial", std::to_string(statement.chosen->serial));
    out.emplace_back("chosen nonce", to_hex(statement.chosen->nonce));
  }
};

}  // namespace

const BodyFormat& ssh_format() { return instance<SshFormat>; }

std::uint64_t serial_of(const Statement& statement, const RequestId& id) {
  return statement.chosen ? statement.chosen->serial : ssh::derived_serial(statement.root_id, id);
}

}  // namespace quorate::statement
