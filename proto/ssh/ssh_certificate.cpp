#include "proto/ssh/ssh_certificate.h"

#include <algorithm>
#include <array>
#include <set>

#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/encoding/sha256.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/network.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::ssh {
namespace {

struct CertificateKind {
  KeyKind kind;
  std::string_view name;
  int key_strings;  // how many strings of the public blob follow its type
};

constexpr std::array certificate_kinds = {
    CertificateKind{KeyKind::ed25519, "ssh-ed25519-cert-v01@openssh.com", 1},
    CertificateKind{KeyKind::rsa, "ssh-rsa-cert-v01@openssh.com", 2},
    CertificateKind{KeyKind::ecdsa, "ecdsa-sha2-nistp256-cert-v01@openssh.com", 2},
    CertificateKind{KeyKind::ecdsa_p384, "ecdsa-sha2-nistp384-cert-v01@openssh.com", 2},
    CertificateKind{KeyKind::ecdsa_p521, "ecdsa-sha2-nistp521-cert-v01@openssh.com", 2},
    CertificateKind{KeyKind::fido_ed25519, "sk-ssh-ed25519-cert-v01@openssh.com", 2},
    CertificateKind{KeyKind::fido_ecdsa, "sk-ecdsa-sha2-nistp256-cert-v01@openssh.com", 3},
};

std::string_view certificate_name(KeyKind kind) {
  for (const CertificateKind& known : certificate_kinds) {
    if (known.kind == kind) return known.name;
  }
  QUORATE_INVARIANT(false);
}

ByteArray<32> derived(std::string_view label, const ByteArray<32>& root_id,
                      const ByteArray<32>& request_id) {
  constexpr ByteArray<5> nul_and_id_length = {0, 0, 0, 0, 32};
  return encoding::sha256({bytes_of(label), nul_and_id_length, root_id, request_id});
}

Bytes principals_of(const CertificateFields& fields) {
  Writer list;
  for (const std::string& principal : fields.principals) list.text(principal);
  return std::move(list).bytes();
}

// A flag's data is empty; a value is a string inside the string.
void write(Writer& list, const Option& option) {
  list.text(option.name);
  list.string(option.value.empty() ? Bytes() : Writer().text(option.value).bytes());
}

Bytes critical_of(const CertificateFields& fields) {
  Writer list;
  for (const Option& option : fields.critical) write(list, option);
  return std::move(list).bytes();
}

Bytes extensions_of(const CertificateFields& fields) {
  Writer list;
  for (const std::string& extension : fields.extensions) write(list, split_extension(extension));
  return std::move(list).bytes();
}

// The public blob back from the certificate, where its fields stand after another type name.
Result<Bytes> read_subject(Reader& reader, const CertificateKind& kind) {
  Writer subject;
  subject.text(type_name(kind.kind));
  for (int i = 0; i < kind.key_strings; ++i) {
    QUORATE_TRY(const ByteView part, reader.string(public_blob_limit, "the subject's key"));
    subject.string(part);
  }
  return std::move(subject).bytes();
}

Result<std::vector<std::string>> read_principals(ByteView list) {
  Reader reader(list);
  std::vector<std::string> principals;
  while (reader.left() > 0) {
    QUORATE_TRY(std::string principal, reader.text(principal_limit, "a principal"));
    principals.push_back(std::move(principal));
  }
  return principals;
}

Result<std::vector<Option>> read_options(ByteView list) {
  Reader reader(list);
  std::vector<Option> options;
  while (reader.left() > 0) {
    Option option;
    QUORATE_TRY(option.name, reader.text(option_name_limit, "an option's name"));
    QUORATE_TRY(const ByteView data, reader.string(option_value_limit + 4, "an option's data"));
    if (!data.empty()) {
      Reader inside(data);
      QUORATE_TRY(option.value, inside.text(option_value_limit, "an option's value"));
      QUORATE_CHECK(inside.finish("an option's value"));
    }
    options.push_back(std::move(option));
  }
  return options;
}

// A value that is there and empty, or a name with a `=`, comes out otherwise when the certificate
// is built again, and is refused then.
Result<std::vector<std::string>> read_extensions(ByteView list) {
  QUORATE_TRY(const std::vector<Option> options, read_options(list));
  std::vector<std::string> extensions;
  extensions.reserve(options.size());
  for (const Option& option : options) {
    extensions.push_back(option.value.empty() ? option.name : option.name + "=" + option.value);
  }
  return extensions;
}

Result<CertificateType> read_type(Reader& reader) {
  QUORATE_TRY(const std::uint32_t type, reader.u32("the certificate's type"));
  switch (type) {
    case 1: return CertificateType::user;
    case 2: return CertificateType::host;
    default:
      return fail(Code::malformed,
                  "malformed SSH certificate: the certificate's type is neither 1 nor 2");
  }
}

Result<ByteArray<32>> read_nonce(Reader& reader) {
  ByteArray<32> nonce;
  QUORATE_TRY(const ByteView bytes, reader.string(certificate_limit, "the nonce"));
  if (bytes.size() != nonce.size())
    return fail(Code::malformed,
                "unsupported SSH certificate: its nonce does not have 32 bytes, so Quorate did not "
                "issue it");
  std::copy(bytes.begin(), bytes.end(), nonce.begin());
  return nonce;
}

Result<CertificateKind> read_kind(Reader& reader) {
  QUORATE_TRY(const ByteView name, reader.string(certificate_limit, "the certificate's type"));
  for (const CertificateKind& known : certificate_kinds) {
    if (known.name == text_of(name)) return known;
  }
  return fail(Code::key_not_allowed,
              "this is not an SSH certificate for an Ed25519, ECDSA, RSA or FIDO key");
}

Result<PublicKey> read_ca(Reader& reader) {
  QUORATE_TRY(const ByteView blob, reader.string(public_blob_limit, "the CA's key"));
  QUORATE_TRY(PublicKey ca, PublicKey::parse(blob));
  if (is_fido(ca.kind()))
    return fail(Code::key_not_allowed, "unsupported SSH certificate: its CA key is a FIDO key");
  return ca;
}

// From the layout to fields; whether they keep the rules comes after.
Result<ParsedCertificate> read(Reader& reader) {
  QUORATE_TRY(const CertificateKind kind, read_kind(reader));
  QUORATE_TRY(const auto nonce, read_nonce(reader));
  CertificateFields fields{};
  QUORATE_TRY(fields.subject, read_subject(reader, kind));
  QUORATE_TRY(const std::uint64_t serial, reader.u64("the serial"));
  QUORATE_TRY(fields.type, read_type(reader));
  QUORATE_TRY(fields.key_id, reader.text(key_id_limit, "the key id"));
  QUORATE_TRY(const ByteView principals, reader.string(certificate_limit, "the principals"));
  QUORATE_TRY(fields.principals, read_principals(principals));
  QUORATE_TRY(fields.valid_after, reader.u64("valid_after"));
  QUORATE_TRY(fields.valid_before, reader.u64("valid_before"));
  QUORATE_TRY(const ByteView critical, reader.string(certificate_limit, "the critical options"));
  QUORATE_TRY(fields.critical, read_options(critical));
  QUORATE_TRY(const ByteView extensions, reader.string(certificate_limit, "the extensions"));
  QUORATE_TRY(fields.extensions, read_extensions(extensions));
  QUORATE_TRY(const ByteView reserved, reader.string(certificate_limit, "the reserved field"));
  if (!reserved.empty())
    return fail(Code::malformed, "unsupported SSH certificate: the reserved field is not empty");
  QUORATE_TRY(PublicKey ca, read_ca(reader));
  return ParsedCertificate{std::move(fields), nonce, serial, std::move(ca), {}, false};
}

Status refuse_sha1(ByteView signature_blob) {
  QUORATE_TRY(const ByteView name,
              Reader(signature_blob).string(certificate_limit, "the signature's name"));
  if (text_of(name) == type_name(KeyKind::rsa)) {
    return fail(Code::signature_invalid,
                "the SSH certificate's CA signed it with SHA-1 (ssh-rsa), which sshd refuses");
  }
  return Done{};
}

enum class OptionKind { flag, command, addresses };

struct KnownOption {
  std::string_view name;
  OptionKind kind;
};

constexpr std::array known_critical = {
    KnownOption{"force-command", OptionKind::command},
    KnownOption{"source-address", OptionKind::addresses},
    KnownOption{"verify-required", OptionKind::flag},
};

constexpr std::array<std::string_view, 6> known_extensions = {"no-touch-required",
                                                              "permit-X11-forwarding",
                                                              "permit-agent-forwarding",
                                                              "permit-port-forwarding",
                                                              "permit-pty",
                                                              "permit-user-rc"};

const KnownOption* find_critical(std::string_view name) {
  const auto* found = std::find_if(known_critical.begin(), known_critical.end(),
                                   [name](const KnownOption& known) { return known.name == name; });
  return found == known_critical.end() ? nullptr : found;
}

Unexpected<Error> malformed(std::string message) {
  return fail(Code::malformed, std::move(message));
}

Status check_count(std::size_t count, std::size_t limit, std::string_view subject) {
  if (count > limit) {
    return fail(Code::too_large, "the SSH certificate has " + std::to_string(count) + " " +
                                     std::string(subject) + ", but may have at most " +
                                     std::to_string(limit));
  }
  return Done{};
}

Status check_text(std::string_view text, std::size_t limit, std::string_view subject) {
  if (text.size() > limit) {
    return fail(Code::too_large, std::string(subject) + " has " + std::to_string(text.size()) +
                                     " characters, but may have at most " + std::to_string(limit));
  }
  if (!is_printable(text)) {
    return malformed(std::string(subject) + " must be printable ASCII");
  }
  return Done{};
}

Status check_name(std::string_view text, std::size_t limit, std::string_view subject) {
  if (text.empty()) return malformed(std::string(subject) + " is empty");
  return check_text(text, limit, subject);
}

// An empty list would mean "anybody" to one reader and "nobody" to another; a user's pattern or a
// comma would be read as one by programs that are less exact than sshd.
Status check_principals(const std::vector<std::string>& principals, CertificateType type) {
  if (principals.empty()) return malformed("a certificate needs at least one principal");
  QUORATE_CHECK(check_count(principals.size(), principals_limit, "principals"));
  std::set<std::string_view> seen;
  for (const std::string& principal : principals) {
    QUORATE_CHECK(check_name(principal, principal_limit, "a principal"));
    if (!is_principal(principal, type)) {
      return malformed("the principal " + principal + " has a character outside A-Za-z0-9._@:+-" +
                       (type == CertificateType::host ? ", and `*` only as in *.example.com" : ""));
    }
    if (principals.size() > 1 && !seen.insert(principal).second) {
      return malformed("the principal " + principal + " is there twice");
    }
  }
  return Done{};
}

Status check_addresses(std::string_view list) {
  for (const std::string_view entry : split(list, ',')) {
    if (!Network::parse(entry)) {
      return malformed("in source-address, " + std::string(entry) +
                       " is not ADDRESS/LENGTH with all bits after LENGTH zero");
    }
  }
  return Done{};
}

Status check_value(const Option& option) {
  const KnownOption* known = find_critical(option.name);
  if (known == nullptr) return Done{};  // check_rules() refuses it with a code of its own
  const bool wants_value = known->kind != OptionKind::flag;
  if (wants_value == option.value.empty()) {
    return malformed("the option " + option.name +
                     (wants_value ? " needs a value" : " is a flag and has no value"));
  }
  if (known->kind == OptionKind::addresses) return check_addresses(option.value);
  return Done{};
}

// sshd reads options in any order, and one that stands there twice; so order is ours to keep.
Status check_order(std::string_view before, std::string_view name) {
  if (name <= before) {
    return malformed("the option " + std::string(name) +
                     " is out of order: options must be sorted, without duplicates");
  }
  return Done{};
}

Status check_critical(const std::vector<Option>& options) {
  QUORATE_CHECK(check_count(options.size(), options_limit, "critical options"));
  std::string_view before;
  for (const Option& option : options) {
    QUORATE_CHECK(check_name(option.name, option_name_limit, "a critical option's name"));
    QUORATE_CHECK(check_text(option.value, option_value_limit, "a critical option's value"));
    QUORATE_CHECK(check_order(before, option.name));
    QUORATE_CHECK(check_value(option));
    before = option.name;
  }
  return Done{};
}

Status check_extensions(const std::vector<std::string>& extensions) {
  QUORATE_CHECK(check_count(extensions.size(), options_limit, "extensions"));
  std::string before;
  for (const std::string& extension : extensions) {
    const Option option = split_extension(extension);
    QUORATE_CHECK(check_name(option.name, option_name_limit, "an extension's name"));
    QUORATE_CHECK(check_text(option.value, option_value_limit, "an extension's value"));
    QUORATE_CHECK(check_order(before, option.name));
    if (extension.ends_with('=') && option.value.empty()) {
      return malformed("the extension " + option.name + " has a value that is empty");
    }
    // ssh-keygen shows a flag with data as if all were well; sshd then denies the login.
    if (!option.value.empty() && !is_option_of_others(option.name)) {
      return malformed("the extension " + option.name + " is a flag and has no value");
    }
    before = option.name;
  }
  return Done{};
}

}  // namespace

ByteArray<32> derived_nonce(const ByteArray<32>& root_id, const ByteArray<32>& request_id) {
  return derived("quorate/ssh-nonce/v1", root_id, request_id);
}

std::uint64_t derived_serial(const ByteArray<32>& root_id, const ByteArray<32>& request_id) {
  const ByteArray<32> digest = derived("quorate/ssh-serial/v1", root_id, request_id);
  std::uint64_t serial = 0;
  for (std::size_t i = 0; i < sizeof serial; ++i) serial = serial << 8 | digest[i];
  return serial == 0 ? 1 : serial;
}

Result<Bytes> to_be_signed(const CertificateFields& fields, const PublicKey& ca,
                           const ByteArray<32>& nonce, std::uint64_t serial) {
  QUORATE_CHECK(check(fields, ca));
  if (serial == 0)
    return fail(Code::malformed,
                "the SSH certificate has the serial 0, which Quorate neither issues nor accepts");
  QUORATE_TRY(const KeyFields subject, read_key_fields(fields.subject));
  const std::size_t type_size = 4 + type_name(subject.kind).size();
  constexpr std::size_t usual_size = 512;
  Writer out(usual_size);
  out.text(certificate_name(subject.kind))
      .string(nonce)
      .raw(ByteView(fields.subject).subspan(type_size))
      .u64(serial)
      .u32(static_cast<std::uint32_t>(fields.type))
      .text(fields.key_id)
      .string(principals_of(fields))
      .u64(fields.valid_after)
      .u64(fields.valid_before)
      .string(critical_of(fields))
      .string(extensions_of(fields))
      .string({})  // reserved
      .string(ca.blob());
  return std::move(out).bytes();
}

Result<Bytes> plain_key_blob(ByteView blob) {
  Reader reader(blob);
  const Result<CertificateKind> kind = read_kind(reader);
  if (!kind) return Bytes(blob.begin(), blob.end());
  QUORATE_CHECK(reader.string(certificate_limit, "the nonce"));
  return read_subject(reader, *kind);
}

Result<PublicKey> plain_key(ByteView blob) {
  QUORATE_TRY(const Bytes plain, plain_key_blob(blob));
  return PublicKey::parse(plain);
}

Bytes certificate(ByteView to_be_signed, ByteView signature_blob) {
  return Writer().raw(to_be_signed).string(signature_blob).bytes();
}

Result<ParsedCertificate> ParsedCertificate::parse(ByteView blob) {
  if (blob.size() > certificate_limit) {
    return fail(Code::too_large, "the SSH certificate being read has " +
                                     std::to_string(blob.size()) + " bytes, but may have at most " +
                                     std::to_string(certificate_limit));
  }
  Reader reader(blob);
  QUORATE_TRY(ParsedCertificate parsed, read(reader));
  const ByteView signed_part = blob.first(blob.size() - reader.left());
  QUORATE_TRY(const ByteView signature, reader.string(certificate_limit, "the signature"));
  QUORATE_CHECK(reader.finish("the certificate"));
  parsed.signature.assign(signature.begin(), signature.end());

  QUORATE_CHECK(check_form(parsed.fields));
  QUORATE_CHECK(refuse_sha1(parsed.signature));
  QUORATE_TRY(const Bytes rebuilt,
              ssh::to_be_signed(parsed.fields, parsed.ca, parsed.nonce, parsed.serial));
  if (!std::equal(rebuilt.begin(), rebuilt.end(), signed_part.begin(), signed_part.end())) {
    return fail(Code::malformed,
                "the SSH certificate is not canonically encoded, so Quorate did not issue it");
  }
  const auto verification = verify(parsed.ca, parsed.signature, signed_part);
  if (!verification && verification.error().code != Code::signature_invalid) {
    return Unexpected(verification.error());
  }
  parsed.signature_valid = verification.has_value();
  return parsed;
}

Result<ParsedCertificate> ParsedCertificate::parse_line(std::string_view line) {
  QUORATE_TRY(const Line parts, from_line(line, certificate_limit));
  return parse(parts.blob);
}

Option split_extension(std::string_view extension) {
  const std::size_t equals = extension.find('=');
  if (equals == std::string_view::npos) return {std::string(extension), ""};
  return {std::string(extension.substr(0, equals)), std::string(extension.substr(equals + 1))};
}

bool is_option_of_others(std::string_view name) {
  const std::size_t at = name.find('@');
  return at != std::string_view::npos && at > 0 && at + 1 < name.size() &&
         name.size() <= option_name_limit && is_printable(name) &&
         name.find_first_of(" =") == std::string_view::npos;
}

bool is_critical_option(std::string_view name) {
  return find_critical(name) != nullptr || is_option_of_others(name);
}

bool is_extension(std::string_view name) {
  return std::ranges::find(known_extensions, name) != known_extensions.end() ||
         is_option_of_others(name);
}

bool is_principal(std::string_view text, CertificateType type) {
  if (text.size() > principal_limit) return false;
  if (type == CertificateType::host && text.starts_with("*.")) text.remove_prefix(2);
  return !text.empty() && is_made_of(text, Letters::any_case, "._@:+-");
}

Status check_form(const CertificateFields& fields) {
  // Only the layout: check_rules() tests the key's numbers, which takes far longer.
  if (const auto subject = read_key_fields(fields.subject);
      !subject && subject.error().code != Code::key_not_allowed) {
    return fail(subject.error().code, "the key to be certified: " + subject.error().message);
  }
  QUORATE_CHECK(check_name(fields.key_id, key_id_limit, "the key id"));
  QUORATE_CHECK(check_principals(fields.principals, fields.type));
  QUORATE_CHECK(check_critical(fields.critical));
  QUORATE_CHECK(check_extensions(fields.extensions));
  if (fields.type == CertificateType::host &&
      !(fields.critical.empty() && fields.extensions.empty())) {
    return malformed("a host certificate may have neither critical options nor extensions");
  }
  return Done{};
}

Status check_rules(const CertificateFields& fields, const PublicKey& ca) {
  if (fields.subject == ca.blob()) {
    return fail(
        Code::subject_is_ca_key,
        "the key to be certified is the CA's own key; pass the user's or host's public key");
  }
  if (fields.valid_after >= fields.valid_before) {
    return fail(Code::validity_not_allowed,
                "the SSH certificate's valid_after must be before valid_before");
  }
  QUORATE_TRY(const PublicKey subject, PublicKey::parse(fields.subject));
  for (const Option& option : fields.critical) {
    if (!is_critical_option(option.name)) {
      return fail(Code::option_not_allowed, "the critical option " + option.name + " is unknown");
    }
  }
  for (const std::string& extension : fields.extensions) {
    if (!is_extension(split_extension(extension).name)) {
      return fail(Code::option_not_allowed, "the extension " + extension + " is not supported");
    }
  }
  return Done{};
}

Status check(const CertificateFields& fields, const PublicKey& ca) {
  QUORATE_CHECK(check_form(fields));
  return check_rules(fields, ca);
}

}  // namespace quorate::ssh
