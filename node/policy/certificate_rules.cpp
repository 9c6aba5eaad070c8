// What a profile says alike of SSH's certificates and X.509's.

#include <algorithm>

#include "node/policy/rules.h"
#include "proto/ssh/key_fields.h"
#include "proto/statement/x509.h"

namespace quorate::policy {

namespace {

std::size_t bits_of(ByteView modulus) {
  std::size_t bits = modulus.size() * 8;
  for (std::uint8_t top = 0x80; !modulus.empty() && top != 0 && (modulus[0] & top) == 0;
       top = static_cast<std::uint8_t>(top >> 1)) {
    --bits;
  }
  return bits;
}

bool allows(const SubjectKey& rule, const ssh::PublicKey& key) {
  if (rule.kind != key.kind()) return false;
  if (rule.kind != ssh::KeyKind::rsa) return true;
  const Result<ssh::KeyFields> fields = ssh::read_key_fields(key.blob());
  return fields && bits_of(fields->modulus) >= rule.least_bits;
}

}  // namespace

Check check_max_validity(const Case& asked) {
  const Profile& profile = asked.profile;
  const std::optional<x509::Validity> validity = validity_of(asked.facts.statement);
  if (!validity) return std::nullopt;
  const std::uint64_t longest =
      profile.ssh ? profile.ssh->max_validity_s : profile.x509->max_validity_s;
  // Counted from the statement's not_before, so that a backdated start does not turn "24 h" into a
  // refusal.
  const std::uint64_t begin = asked.facts.statement.not_before;
  const std::uint64_t end = validity->valid_before;
  if (end <= begin || end - begin <= longest) return std::nullopt;
  return breach(asked, profile.ssh ? "ssh.max_validity" : "x509.max_validity",
                Code::validity_not_allowed,
                "profile " + profile.name + " allows at most " + format_duration(longest) +
                    "; this asks for " + format_duration(end - begin));
}

Check check_subject_key(const Case& asked) {
  const Profile& profile = asked.profile;
  if (!profile.ssh && !profile.x509) return std::nullopt;
  const statement::Statement& statement = asked.facts.statement;
  const Result<ssh::PublicKey> key = ssh::PublicKey::parse(
      profile.ssh ? std::get<statement::SshCertificate>(statement.body).subject
                  : holder_of(statement)->key);
  const auto& kinds = profile.ssh ? profile.ssh->subject_keys : profile.x509->subject_keys;
  if (key && std::any_of(kinds.begin(), kinds.end(),
                         [&](const SubjectKey& rule) { return allows(rule, *key); })) {
    return std::nullopt;
  }
  return breach(
      asked, profile.ssh ? "ssh.subject_keys" : "x509.subject_keys", Code::key_not_allowed,
      "the subject's key" +
          (key ? " (" + std::string(ssh::type_name(key->kind())) + ")" : std::string()) +
          " is not of a kind that profile " + profile.name + " allows: " + listed(texts_of(kinds)));
}

}  // namespace quorate::policy
